//! Retains the encrypted outputs of upstream previews for their dependents. Pure.
//!
//! A *dependent* reads the outputs of an *upstream* Workspace, and can be previewed with the values that the upstream's
//! preview has planned. Those values are stored under the *basis* of that preview, which identifies its inputs, so that
//! outdated values are never found.
//!
//! The outputs exist only in this process's memory, so a user cannot supply a value by editing a Kubernetes object. If
//! they are gone, for example after a restart, the module `listing` repeats the upstream's preview.

use std::collections::BTreeMap;

use ashlar_api::WorkspacePreview;
use ashlar_controller_model::previews::planned_outputs::PlannedOutputs;
use ashlar_report::basis::ChangedOutputs;

use super::{entry, supply::Supply};

/// The planned outputs for one proposed change, such as a pull request. The key is the name of the upstream Workspace
/// and the basis of its preview.
#[derive(Default)]
pub(super) struct OutputCache(BTreeMap<(String, String), PlannedOutputs>);

impl OutputCache {
    /// Stores the outputs of the preview whose result `entry` has just recorded. They are stored only if the preview
    /// changes an output that a dependent reads.
    pub(super) fn insert(&mut self, entry: &WorkspacePreview, outputs: PlannedOutputs) {
        if ChangedOutputs::of(entry).is_some() {
            self.0.insert((entry.name.clone(), entry.basis.clone()), outputs);
        }
    }

    pub(super) fn get(&self, name: &str, basis: &str) -> Option<&PlannedOutputs> {
        self.0.get(&(name.to_owned(), basis.to_owned()))
    }

    /// The planned outputs that a dependent's preview receives, by upstream Workspace. The map is empty if the preview
    /// uses the current outputs. Returns `None` if required outputs are unavailable, so that the preview cannot start.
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
