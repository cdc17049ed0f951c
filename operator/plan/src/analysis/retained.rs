//! Finds the deletions of *retained* objects, which the stored state marks with `skip_destroy`.
//!
//! OpenTofu writes that mark for `lifecycle { destroy = false }`. A plan still destroys such an object if it has the
//! Terraform dialect, which does not follow the mark, or if its configuration overrides the mark. The plan keeps those
//! actions, and gets a warning.

use std::collections::HashSet;

use ashlar_addr::Mode as ResourceMode;
use ashlar_diag::Diag;
use ashlar_state::object_id;
use ashlar_value::Dialect;

use crate::model::{Change, Mode, Plan};

impl Plan {
    /// The changes that destroy an object for which the stored state records `lifecycle { destroy = false }`.
    pub fn retained_deletions(&self) -> Vec<&Change> {
        let moved = self.retained_ids_moved_by_destroy();
        let is_retained = |change: &&Change| {
            // The refresh can remove the mark, so the refreshed state alone is not enough.
            let refreshed = self.prior_state.object(&change.address, change.deposed);
            let address = change.previous_address.as_ref().unwrap_or(&change.address);
            let was_marked = match self.previous_state.object(address, change.deposed) {
                Some(stored) => stored.skip_destroy,
                None => refreshed.is_some_and(|object| moved.contains(&object_id(object))),
            };
            was_marked || refreshed.is_some_and(|object| object.skip_destroy)
        };

        let deletions = self.changes.iter().filter(|change| change.action.destroys());
        let managed =
            deletions.filter(|change| change.address.resource.resource.mode == ResourceMode::Managed);
        managed.filter(is_retained).collect()
    }

    /// The IDs of the retained objects that a destroy may have moved. Its changes have no previous addresses. `None`
    /// stands for every object without an ID.
    fn retained_ids_moved_by_destroy(&self) -> HashSet<Option<String>> {
        if self.options.mode != Mode::Destroy {
            return HashSet::new();
        }
        self.previous_state
            .objects()
            .filter(|(address, deposed, object)| {
                object.skip_destroy && self.prior_state.object(address, *deposed).is_none()
            })
            .map(|(.., object)| object_id(object))
            .collect()
    }
}

pub(crate) fn warning(plan: &Plan) -> Option<Diag> {
    let deletions = plan.retained_deletions();
    if deletions.is_empty() {
        return None;
    }

    let cause = match plan.options.dialect {
        Dialect::Terraform => {
            "only the OpenTofu dialect follows that record. If the configuration is written for OpenTofu, select \
             that dialect with --dialect or spec.dialect"
        }
        Dialect::OpenTofu => "the configuration overrides that record",
    };
    // A destroy ignores `removed` blocks.
    let blocks = match plan.options.mode {
        Mode::Destroy => "resource blocks",
        Mode::Normal | Mode::RefreshOnly => "resource or removed blocks",
    };
    let lines = deletions
        .iter()
        .map(|change| format!("\n - {}", change.subject()));
    let detail = format!(
        "The state records lifecycle {{ destroy = false }} for the following objects, but {cause}. To keep the \
         objects, set destroy = false in their {blocks}:{}",
        lines.collect::<String>()
    );
    Some(Diag::warning("Retained objects will be destroyed", detail))
}
