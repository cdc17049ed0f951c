//! A deletion from a revision that may be outdated could already have been reverted.

use ashlar_api::Reason;

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let source = observed
        .source
        .as_ref()
        .filter(|source| source.is_unverified && observed.deletes_objects());
    Vec::from_iter(source.map(|_| {
        let message = format!(
            "The plan deletes or replaces objects, and the source could not be checked for a revision newer than {:.150}.",
            observed.revision.as_deref().unwrap_or_default()
        );
        Obstacle::needs_approval(Reason::SourceUnverified, message, "Fix any error in the SourceReady condition or the Flux source, or check that revision.")
    }))
}
