//! The first plan from a Flux source needs approval if it deletes objects. A Flux artifact can lack files that the
//! repository has, and the plan would then delete their resources.

use ashlar_api::Reason;

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let may_lack_files = observed.is_new_to_flux && observed.deletes_objects();
    if !may_lack_files || !observed.has_safeguards() {
        return Vec::new();
    }

    let message = "The plan deletes or replaces objects, and is the first from a Flux source.";
    let advice = "Flux omits symbolic links and ignored files, so check that none is missing.";
    vec![Obstacle::needs_approval(Reason::SourceChanged, message, advice)]
}
