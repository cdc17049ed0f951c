//! A Flux artifact can lack files that the repository has, which would delete their resources.

use ashlar_api::{Reason, Safeguards};

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let has_safeguards = observed.approval.safeguards.unwrap_or_default() == Safeguards::Enabled;
    let message = "The plan deletes or replaces objects, and is the first from a Flux source.";
    let advice = "Flux omits symbolic links and ignored files, so check that none is missing.";
    let applies = observed.is_new_to_flux && has_safeguards && observed.deletes_objects();
    Vec::from_iter(applies.then(|| Obstacle::needs_approval(Reason::SourceChanged, message, advice)))
}
