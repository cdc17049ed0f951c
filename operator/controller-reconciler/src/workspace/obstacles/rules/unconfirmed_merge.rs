//! A commit status outlasts a change of the target branch, so only the Git host knows whether a merge was previewed.

use ashlar_api::{Reason, escape_line};

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let error = observed.findings.unconfirmed_merge.as_ref();
    Vec::from_iter(error.filter(|_| observed.deletes_objects()).map(|error| {
        let message = format!(
            "The plan has deletions that no preview showed, and they may have been merged with the status of another \
             target branch. {error:.300}"
        );
        let remedy = "The operator asks the Git host again. See the Repository's Ready condition.";
        Obstacle::needs_approval(Reason::DeletionNotPreviewed, escape_line(&message), remedy)
    }))
}
