//! The checks that previewed plans require: which are due, what their results mean, and which to stop. Pure.
//!
//! The *checker* runs the Jobs of checks. An *export* is the stored copy of a plan that its checks read. The checker
//! deletes a preview's export when every check has a final result (`Passed` or `Matched`), so a check that is edited
//! later needs a new preview.
//!
//! An *entry* is the preview of one proposed change for one Workspace, in the change's status. Its *basis* identifies
//! the inputs of that preview. `tracker` gets each request from [`CheckedPlans::due_request`], and passes the checker's
//! answer to [`CheckedPlans::update`].

use std::collections::BTreeMap;

use ashlar_api::{CheckPhase, CheckResult, WorkspacePreview};
use ashlar_controller_model::gate::check::{CheckProgress, CheckRequest, CheckRule, CheckScope};
use ashlar_report::{basis::PreviewBasis, check_state::record_checks};

use super::entry;

/// The plans of one change that require checks, by the name of their Workspace.
#[derive(Default)]
pub(super) struct CheckedPlans(BTreeMap<String, CheckedPlan>);

struct CheckedPlan {
    export: Export,
    /// The basis of its entry. It is empty if the plan was never recorded.
    basis: String,
    /// The complete results of the checks. The entry's copy is not enough: if the status is too large, details are
    /// dropped from that copy, and the checker then no longer accepts it as authentic.
    results: Vec<CheckResult>,
    /// The version of the rules for which the checker has nothing left to do.
    finished_version: Option<String>,
}

/// Identifies a plan that a run has exported for its checks.
pub(crate) struct Export {
    pub(crate) scope: CheckScope,
    pub(crate) digest: String,
}

/// The rules of a namespace that have a check.
pub(crate) struct CheckRules {
    pub(crate) rules: Vec<CheckRule>,
    /// Changes with the rules, and with the files that they use.
    pub(crate) version: String,
}

impl CheckedPlans {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Registers the plan of an entry that has checks, even if another process recorded the entry. Does nothing, and
    /// does not call `scope`, if a plan of the same Workspace is already registered.
    pub(super) fn adopt(&mut self, entry: &WorkspacePreview, scope: impl FnOnce() -> Option<CheckScope>) {
        let Some(check) = entry.checks.first() else {
            return;
        };
        if !self.0.contains_key(&entry.name)
            && let Some(scope) = scope()
        {
            let digest = check.digest.clone();
            let plan = CheckedPlan {
                basis: entry.basis.clone(),
                results: entry.checks.clone(),
                ..CheckedPlan::unrecorded(Export { scope, digest })
            };
            self.0.insert(entry.name.clone(), plan);
        }
    }

    /// Registers a plan that no entry awaits any more, so that `take_outdated` returns its export for deletion.
    pub(super) fn discard(&mut self, workspace: &str, export: Export) {
        self.0
            .entry(workspace.to_owned())
            .or_insert(CheckedPlan::unrecorded(export));
    }

    /// What to ask the checker about a current entry, if anything.
    pub(super) fn due_request(&self, entry: &WorkspacePreview, rules: &CheckRules) -> Option<CheckRequest> {
        let plan = self.0.get(&entry.name)?;
        if !plan.belongs_to(entry) || plan.is_finished(rules) {
            return None;
        }
        plan.request(entry, rules)
    }

    /// Updates the checks and the phase of a current entry. `progress` is the answer to [`Self::due_request`].
    ///
    /// Returns whether it has new results.
    pub(super) fn update(
        &mut self,
        entry: &mut WorkspacePreview,
        rules: &CheckRules,
        progress: Option<&CheckProgress>,
    ) -> bool {
        let Some(plan) = self.0.get_mut(&entry.name).filter(|plan| plan.belongs_to(entry)) else {
            // The plan is not registered, so its results cannot be verified. The preview is repeated instead.
            if !entry.checks.is_empty() {
                PreviewBasis::invalidate(entry);
            }
            return false;
        };

        let mut has_new_results = false;
        if !plan.is_finished(rules) {
            // There is no answer if one of the plan's rules no longer exists. In that case, or if the export is gone, the
            // preview is repeated to get a plan that can be checked.
            let Some(progress) = progress.filter(|progress| !progress.is_export_missing) else {
                PreviewBasis::invalidate(entry);
                return false;
            };
            has_new_results = progress.results != plan.results;

            // The checker deletes the Jobs and the export only when a request contains their results. New results therefore
            // need one more request, even if they are final.
            let is_final =
                |result: &CheckResult| matches!(result.phase, CheckPhase::Passed | CheckPhase::Matched);
            let is_finished = !has_new_results && progress.results.iter().all(is_final);
            plan.finished_version = is_finished.then(|| rules.version.clone());
            plan.results.clone_from(&progress.results);
        }

        record_checks(entry, plan.results.clone());
        has_new_results
    }

    /// Removes the plans that none of the `entries` has any more. Their checks must be stopped, and their exports deleted.
    pub(super) fn take_outdated(&mut self, entries: &[WorkspacePreview]) -> Vec<Export> {
        let is_outdated = |name: &String, plan: &mut CheckedPlan| {
            entry::find(entries, name).is_none_or(|entry| !plan.belongs_to(entry))
        };
        self.0
            .extract_if(.., is_outdated)
            .map(|(_, plan)| plan.export)
            .collect()
    }
}

impl CheckedPlan {
    fn unrecorded(export: Export) -> Self {
        Self {
            export,
            basis: String::new(),
            results: Vec::new(),
            finished_version: None,
        }
    }

    fn belongs_to(&self, entry: &WorkspacePreview) -> bool {
        entry.basis == self.basis
            && entry
                .plan
                .as_ref()
                .is_some_and(|plan| plan.digest == self.export.digest)
    }

    fn is_finished(&self, rules: &CheckRules) -> bool {
        self.finished_version.as_ref() == Some(&rules.version)
    }

    /// Returns `None` if a rule that the plan requires no longer exists.
    fn request(&self, entry: &WorkspacePreview, rules: &CheckRules) -> Option<CheckRequest> {
        let rule_of =
            |result: &CheckResult| rules.rules.iter().find(|rule| rule.name == result.rule).cloned();
        Some(CheckRequest {
            scope: self.export.scope.clone(),
            digest: self.export.digest.clone(),
            round: self.basis.clone(),
            rules: self.results.iter().map(rule_of).collect::<Option<_>>()?,
            masked: self.results.iter().find_map(|result| result.masked.clone()),
            diff: entry.plan.as_ref().and_then(|plan| plan.diff.clone()),
            recorded: self.results.clone(),
        })
    }
}

#[cfg(test)]
mod tests;
