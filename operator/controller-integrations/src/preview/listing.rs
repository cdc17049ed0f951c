//! Resets the outdated previews of a proposed change, and makes previews wait for the outputs that they need. Pure.
//!
//! A *change* is a proposal such as a pull request. Its status has one *entry* for each Workspace, which records that
//! Workspace's preview. The *basis* of an entry holds hashes of the preview's inputs.
//!
//! A [`Listing`] names the Workspaces that a change could affect, and determines the expected basis of each entry. An
//! entry with another basis is outdated.
//!
//! A *dependent* reads the outputs of an *upstream* Workspace. The dependent's inputs therefore include a [`Supply`]:
//! the current outputs, or the outputs that the upstream's preview has planned.

use std::collections::BTreeMap;

use ashlar_api::WorkspacePreview;
use ashlar_report::basis::{Caveat, PreviewBasis, Selection, ShortHash};

use super::{
    chain::Chain,
    entry::{self, DecidedPlans},
    planned_outputs::OutputCache,
    supply::{Supplies, Supply},
};

/// What a Workspace contributes to the basis of each of its previews.
#[derive(Clone, Default)]
pub(crate) struct WorkspaceBasis {
    /// A hash of the inputs that determine which files the Workspace uses.
    pub(crate) files: ShortHash,
    /// A hash of the inputs that determine the plan for those files.
    pub(crate) plan: ShortHash,
    /// The first characters of the hash of the commit that the Workspace has fetched.
    pub(crate) commit: String,
}

/// The current inputs of all previews of one change.
pub(crate) struct Listing<'a> {
    /// Identifies the content of the change.
    pub(crate) change: ShortHash,
    /// Why the change is not previewed for now, as a sentence.
    pub(crate) pause: Option<&'static str>,
    /// The basis of each Workspace that the change could affect, by name.
    pub(crate) bases: BTreeMap<&'a str, &'a WorkspaceBasis>,
    /// Which of these Workspaces read the outputs of which others.
    pub(crate) chain: Chain,
}

impl Listing<'_> {
    /// The entry of each Workspace in dependency order, or `None` if it is missing or outdated.
    pub(crate) fn current<'e>(&self, entries: &'e [WorkspacePreview]) -> Vec<Option<&'e WorkspacePreview>> {
        let supplies = Supplies::of(&self.chain, entries);
        let by_name: BTreeMap<&str, _> = entries.iter().map(|entry| (&*entry.name, entry)).collect();

        let mut names: Vec<&str> = self.bases.keys().copied().collect();
        self.chain.sort(&mut names, |name| *name);

        let current = |name: &str| {
            let entry = *by_name.get(name)?;
            let expected = self.expected_basis(entry, supplies.get(name))?;
            expected.is_met_by(entry).then_some(entry)
        };
        names.into_iter().map(current).collect()
    }

    /// Resets the outdated entries. `entries` has one entry for each Workspace, and is left in dependency order.
    pub(super) fn update(
        &self,
        entries: &mut [WorkspacePreview],
        outputs: &OutputCache,
        decided: DecidedPlans<'_>,
    ) {
        // Planned outputs are cached only in memory, so a restart loses them. If a dependent still needs lost outputs,
        // the loop invalidates the upstream preview, and the next iteration makes that preview pending. No dependent
        // expects outputs from a pending preview, so the loop ends.
        loop {
            for entry in entries.iter_mut() {
                if !self.chain.is_dependent(&entry.name) {
                    self.update_entry(entry, &Supply::Current, decided);
                }
            }

            let lost = self.update_dependents(entries, outputs, decided);
            if lost.is_empty() {
                break;
            }
            for name in lost {
                if let Some(upstream) = entry::find_mut(entries, &name) {
                    PreviewBasis::invalidate(upstream);
                }
            }
        }

        self.chain.sort(entries, |entry| entry.name.as_str());
    }

    /// Resets the outdated entries of the dependents.
    ///
    /// Returns the upstream Workspaces whose planned outputs a dependent still needs, but which a restart has lost.
    fn update_dependents(
        &self,
        entries: &mut [WorkspacePreview],
        outputs: &OutputCache,
        decided: DecidedPlans<'_>,
    ) -> Vec<String> {
        let mut supplied_count = 0;
        let mut lost = Vec::new();

        for name in &self.chain.order {
            let supply = Supply::next(&self.chain, name, entries, &mut supplied_count);
            let Some(dependent) = entry::find_mut(entries, name) else {
                continue;
            };
            self.update_entry(dependent, &supply, decided);

            if let Supply::Planned(mut upstreams) = supply
                && entry::is_unfinished(dependent)
            {
                upstreams.retain(|upstream, basis| outputs.get(upstream, basis).is_none());
                lost.extend(upstreams.into_keys());
            }
        }
        lost
    }

    fn update_entry(&self, entry: &mut WorkspacePreview, supply: &Supply, decided: DecidedPlans<'_>) {
        let Some(expected) = self.expected_basis(entry, supply) else {
            return;
        };

        if !expected.is_met_by(entry) {
            entry::reset(entry, &expected, decided);
        } else if matches!(supply, Supply::Pending | Supply::Missing(_)) {
            // `Pending` and `Missing` have the same hash, so a switch between them does not make the entry outdated.
            // Clear the message and the caveats, which are stored in the basis. The code below sets those that apply.
            entry.basis = expected.to_string();
            entry::resume(entry);
        } else {
            return;
        }

        if let Some(pause) = self.pause {
            return entry::wait(entry, pause.to_owned());
        }
        match supply {
            Supply::Current | Supply::Planned(_) | Supply::Pending => {}
            Supply::OverLimit => Caveat::OverLimit.add_to(entry),
            Supply::Missing(message) => {
                entry::wait(entry, message.clone());
                Caveat::NotPlanned.add_to(entry);
            }
        }
    }

    /// Returns `None` if the change cannot affect the entry's Workspace.
    fn expected_basis(&self, entry: &WorkspacePreview, supply: &Supply) -> Option<PreviewBasis> {
        let workspace = self.bases.get(&*entry.name)?;
        Some(PreviewBasis {
            selection: Selection {
                change: self.change,
                upstreams: supply.hash(&self.chain, &entry.name),
                files: workspace.files,
                is_allowed: entry.allowed_by.is_some(),
            },
            plan: workspace.plan,
            commit: workspace.commit.clone(),
            is_complete: true,
            ..PreviewBasis::default()
        })
    }
}

#[cfg(test)]
mod tests;
