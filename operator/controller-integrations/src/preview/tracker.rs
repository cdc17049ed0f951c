//! Decides which previews of one change start and stop, and records their results. Pure.
//!
//! A *change* is a proposal such as a pull request. Its status has one *entry* for each Workspace, which describes that
//! Workspace's preview. The entry's *basis* identifies the inputs of the preview. A result counts only if the entry
//! still has the basis with which the preview started. A `Listing` has the current inputs of all previews, and an entry
//! that does not match them is *outdated*.
//!
//! The tracker holds only the data that a restart may lose: which previews are running, their planned outputs, and the
//! plans that are being checked. For a change that is merged or closed, the caller passes an empty list of entries,
//! which makes all work for that change outdated.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{PreviewPhase, RunCheck, WorkspacePreview};
use ashlar_controller_model::{
    gate::check::{CheckProgress, CheckRequest, CheckScope},
    previews::planned_outputs::PlannedOutputs,
};
use ashlar_report::check_state::CheckState;
use jiff::Timestamp;

use super::{
    checks::{CheckRules, CheckedPlans, Export},
    entry::{self, DecidedPlans},
    evaluation::Evaluation,
    listing::Listing,
    planned_outputs::OutputCache,
    supply::Supplies,
};

#[derive(Default)]
pub(crate) struct PreviewTracker {
    /// By the name of the Workspace. A preview starts only after its predecessor has ended.
    running: BTreeMap<String, Running>,
    outputs: OutputCache,
    checks: CheckedPlans,
}

struct Running {
    /// The basis of the entry when the preview started.
    basis: String,
    is_cancelled: bool,
}

/// A preview to start.
pub(crate) struct DuePreview {
    pub(crate) workspace: String,
    /// The digest of the previous preview.
    pub(crate) earlier_digest: Option<String>,
    /// Whether a user has allowed the preview of an untrusted change.
    pub(crate) has_permission: bool,
    /// The planned outputs of each upstream Workspace that changes an output that this Workspace reads. If there are
    /// any, the Workspace is affected even if its files are unchanged.
    pub(crate) upstream_outputs: BTreeMap<String, PlannedOutputs>,
    /// The outputs whose planned values dependents read.
    pub(crate) read_outputs: Vec<String>,
}

/// New results of a preview's checks.
pub(crate) struct CheckUpdate {
    /// The name of the preview's Run object, in which the results are also recorded.
    pub(crate) run: Option<String>,
    pub(crate) checks: Vec<RunCheck>,
    /// The phase of the preview, if these results have just made that phase final.
    pub(crate) decided_phase: Option<PreviewPhase>,
}

/// The work for outdated entries that must end.
pub(crate) struct OutdatedWork {
    /// The Workspaces whose previews are to be cancelled.
    pub(crate) previews: Vec<String>,
    /// The *exports* to delete, which are the copies of plans that were stored for checks. Delete them before the next
    /// preview starts, because the new export can have the same digest as an old one.
    pub(crate) exports: Vec<Export>,
}

impl PreviewTracker {
    pub(crate) fn has_running(&self) -> bool {
        !self.running.is_empty()
    }

    /// Whether no work is left to end.
    pub(crate) fn is_idle(&self) -> bool {
        self.running.is_empty() && self.checks.is_empty()
    }

    /// Records how a preview ended, unless it was cancelled or its entry has a new basis. Returns the entry's phase if
    /// no check can still change it.
    pub(crate) fn record_result(
        &mut self,
        entries: &mut [WorkspacePreview],
        workspace: &str,
        evaluation: Evaluation,
        scope: Option<CheckScope>,
        now: Timestamp,
    ) -> Option<PreviewPhase> {
        let running = self
            .running
            .remove(workspace)
            .filter(|running| !running.is_cancelled);
        let awaiting = entry::find_mut(entries, workspace)
            .filter(|entry| running.is_some_and(|running| running.basis == entry.basis));

        let Some(entry) = awaiting else {
            // The result is dropped. If the run has exported a plan, register the export so that it is deleted.
            let export = Export {
                digest: evaluation.exported_digest()?.to_owned(),
                scope: scope?,
            };
            self.checks.discard(workspace, export);
            return None;
        };

        let outputs = evaluation.planned_outputs().cloned();
        entry::record(entry, evaluation, now);
        if let Some(outputs) = outputs {
            self.outputs.insert(entry, outputs);
        }
        self.checks.adopt(entry, || scope);
        final_phase(entry)
    }

    /// Starts to track the plan of each entry that has checks. This covers entries that another operator process
    /// recorded, for example before a restart.
    pub(crate) fn adopt_checks(
        &mut self,
        entries: &[WorkspacePreview],
        scope_of: impl Fn(&str) -> Option<CheckScope>,
    ) {
        for entry in entries {
            self.checks.adopt(entry, || scope_of(&entry.name));
        }
    }

    /// Returns the requests to send to the checker. Outdated entries get none, because their checks are about to be
    /// stopped.
    pub(crate) fn due_checks(
        &self,
        listing: &Listing<'_>,
        entries: &[WorkspacePreview],
        rules: &CheckRules,
    ) -> Vec<CheckRequest> {
        let current = listing.current(entries).into_iter().flatten();
        current
            .filter_map(|entry| self.checks.due_request(entry, rules))
            .collect()
    }

    /// Records the checker's answers to [`Self::due_checks`]. `answers` is keyed by the name of the Workspace.
    pub(crate) fn record_checks(
        &mut self,
        listing: &Listing<'_>,
        entries: &mut [WorkspacePreview],
        rules: &CheckRules,
        answers: &BTreeMap<String, CheckProgress>,
    ) -> Vec<CheckUpdate> {
        let current = listing.current(entries).into_iter().flatten();
        let current: BTreeSet<String> = current.map(|entry| entry.name.clone()).collect();

        let mut updates = Vec::new();
        for entry in entries.iter_mut().filter(|entry| current.contains(&entry.name)) {
            let was_decided = final_phase(entry).is_some();
            if self.checks.update(entry, rules, answers.get(&entry.name)) {
                updates.push(CheckUpdate {
                    run: entry.run.clone(),
                    checks: entry.checks.iter().map(RunCheck::from).collect(),
                    decided_phase: if was_decided { None } else { final_phase(entry) },
                });
            }
        }
        updates
    }

    /// Resets the entries that do not match `listing`. Also resets an upstream entry if a dependent needs its planned
    /// outputs and the tracker no longer has them, so that the upstream preview runs again.
    pub(crate) fn reset_outdated(
        &self,
        listing: &Listing<'_>,
        entries: &mut [WorkspacePreview],
        decided: DecidedPlans<'_>,
    ) {
        listing.update(entries, &self.outputs, decided);
    }

    /// Ends the work that none of the `entries` is waiting for.
    pub(crate) fn stop_outdated(&mut self, entries: &[WorkspacePreview]) -> OutdatedWork {
        self.outputs.prune(entries);

        let mut previews = Vec::new();
        for (name, running) in &mut self.running {
            let is_awaited = entry::find(entries, name).is_some_and(|entry| entry.basis == running.basis);
            if !is_awaited && !running.is_cancelled {
                running.is_cancelled = true;
                previews.push(name.clone());
            }
        }

        OutdatedWork {
            previews,
            exports: self.checks.take_outdated(entries),
        }
    }

    /// Notes that the caller has cancelled every running preview.
    pub(crate) fn record_cancellation(&mut self) {
        for running in self.running.values_mut() {
            running.is_cancelled = true;
        }
    }

    /// Returns the previews that can start, and counts them as running. `is_due` selects among the unfinished entries.
    pub(crate) fn start_due(
        &mut self,
        listing: &Listing<'_>,
        entries: &[WorkspacePreview],
        mut is_due: impl FnMut(&WorkspacePreview) -> bool,
    ) -> Vec<DuePreview> {
        let supplies = Supplies::of(&listing.chain, entries);

        let mut due = Vec::new();
        for entry in entries.iter().filter(|entry| entry::is_unfinished(entry)) {
            if self.running.contains_key(&entry.name) || !is_due(entry) {
                continue;
            }
            let Some(upstream_outputs) = self.outputs.resolve(supplies.get(&entry.name)) else {
                continue;
            };

            let running = Running {
                basis: entry.basis.clone(),
                is_cancelled: false,
            };
            self.running.insert(entry.name.clone(), running);
            due.push(DuePreview {
                workspace: entry.name.clone(),
                earlier_digest: entry.plans().next().map(|plan| plan.digest.clone()),
                has_permission: entry.allowed_by.is_some(),
                upstream_outputs,
                read_outputs: listing.chain.read_outputs(&entry.name).cloned().collect(),
            });
        }
        due
    }
}

/// The entry's phase, unless a check can still deny its plan.
fn final_phase(entry: &WorkspacePreview) -> Option<PreviewPhase> {
    (CheckState::of(entry) == CheckState::Decided).then_some(entry.phase)
}
