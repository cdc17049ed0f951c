//! Retains the encrypted outputs of upstream previews for their dependents. Pure.
//!
//! They exist only in this process, so no edit of an object can supply a value. `listing` repeats a preview whose outputs are gone.
//!
//! A *dependent* reads the outputs of an *upstream* Workspace, and can be previewed with the values that the upstream's
//! preview has planned. They are stored under the *basis* of that preview, which identifies its inputs, so that
//! outdated values are never found.

use std::collections::BTreeMap;

use ashlar_api::WorkspacePreview;
use ashlar_controller_model::previews::planned_outputs::PlannedOutputs;

use super::{basis::ChangedOutputs, entry, supply::Supply};

/// The outputs of one change, by the name of the Workspace and the basis of its entry.
#[derive(Default)]
pub(super) struct OutputCache(BTreeMap<(String, String), PlannedOutputs>);

impl OutputCache {
    /// Stores the outputs of the result that `entry` has just recorded, if a dependent reads one that changes.
    pub(super) fn insert(&mut self, entry: &WorkspacePreview, outputs: PlannedOutputs) {
        if ChangedOutputs::of(entry).is_some() {
            self.0.insert((entry.name.clone(), entry.basis.clone()), outputs);
        }
    }

    pub(super) fn get(&self, name: &str, basis: &str) -> Option<&PlannedOutputs> {
        self.0.get(&(name.to_owned(), basis.to_owned()))
    }

    /// The planned outputs for a preview, or `None` if it cannot start.
    pub(super) fn resolve(&self, supply: &Supply) -> Option<BTreeMap<String, PlannedOutputs>> {
        match supply {
            Supply::Current | Supply::OverLimit => Some(BTreeMap::new()),
            Supply::Planned(upstreams) => upstreams
                .iter()
                .map(|(name, basis)| Some((name.clone(), self.get(name, basis)?.clone())))
                .collect(),
            Supply::Pending | Supply::Missing(_) => None,
        }
    }

    /// Discards the outputs of outdated previews.
    pub(super) fn prune(&mut self, entries: &[WorkspacePreview]) {
        self.0
            .retain(|(name, basis), _| entry::find(entries, name).is_some_and(|entry| entry.basis == *basis));
    }
}
