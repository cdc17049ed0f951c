//! A plan that deletes objects needs approval if the source could not be checked for a newer revision. The commit that
//! causes the deletions may already have been reverted.

use ashlar_api::Reason;

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let is_unverified = observed
        .source
        .as_ref()
        .is_some_and(|source| source.is_unverified);
    if !is_unverified || !observed.deletes_objects() {
        return Vec::new();
    }

    let revision = observed.revision.as_deref().unwrap_or_default();
    let message = format!(
        "The plan deletes or replaces objects, and the source could not be checked for a revision newer \
         than {revision:.150}."
    );
    let advice = "Fix any error in the SourceReady condition or the Flux source, or check that revision.";
    vec![Obstacle::needs_approval(
        Reason::SourceUnverified,
        message,
        advice,
    )]
}
