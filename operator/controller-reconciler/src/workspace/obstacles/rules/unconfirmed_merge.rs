//! A plan with deletions that no preview showed needs approval while the Git host cannot confirm how they were merged.
//!
//! A pull request keeps its successful commit status when its target branch is changed. It can then be merged without a
//! preview for the new target, and only the Git host knows whether that has happened.

use ashlar_api::{Reason, escape_line};

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(error) = &observed.findings.unconfirmed_merge else {
        return Vec::new();
    };
    if !observed.deletes_objects() {
        return Vec::new();
    }

    let message = escape_line(&format!(
        "The plan has deletions that no preview showed, and they may have been merged with the status of \
         another target branch. {error:.300}"
    ));
    let advice = "The operator asks the Git host again. See the Repository's Ready condition.";
    vec![Obstacle::needs_approval(
        Reason::DeletionNotPreviewed,
        message,
        advice,
    )]
}
