//! Describes what a Workspace has done with a merged pull request. The messages appear in a comment that can be public,
//! so they name condition reasons but never quote an error.
//!
//! The *outcome* is stored in the Workspace's *entry*, which is its preview in the PullRequest's status. Two steps of
//! the Repository's task call [`Merge::outcome`]: `observe` to learn which facts it must still read, and `decide` to
//! record the result.

use std::collections::BTreeSet;

use ashlar_api::{
    MergeOutcome, MergePhase, PlanKind, PlanStatus, PullRequestStatus, Reason, Standing, Workspace,
    WorkspacePreview, approval_progress, escape_line,
};
use ashlar_controller_model::previews::pull_request::difference;
use ashlar_report::basis::Caveat;
use ashlar_status::{ReasonClass, StatusView};

use super::{
    merged::is_followed,
    observation::{LastApply, MergeFacts},
    target::Targets,
};
use crate::preview::chain::Chain;

/// The message for every step of a run. One message covers all steps, because each new message would edit the comment.
const RUNNING: &str = "Planning or applying.";

/// A merged pull request whose Workspaces have not all finished.
pub(crate) struct Merge {
    head: String,
    /// Which Workspaces read the outputs of which others.
    chain: Chain,
    /// The Workspaces that have no final outcome.
    unfinished: BTreeSet<String>,
}

/// A field of `MergeFacts` that the outcome depends on, but that the caller has not read yet.
#[derive(Debug, PartialEq)]
pub(crate) enum MissingFact {
    CurrentInputs,
    LastApply,
}

impl Merge {
    pub(crate) fn new(status: &PullRequestStatus, targets: &Targets) -> Self {
        let followed = status.workspaces.iter().filter(|entry| is_followed(entry));
        Self {
            head: status.head_commit.clone(),
            chain: Chain::for_outcomes(&targets.workspaces_on(&status.target_branch)),
            unfinished: followed.map(|entry| entry.name.clone()).collect(),
        }
    }

    /// The outcome for a Workspace that has fetched the merge. If it depends on a fact that `facts` lacks, the error
    /// names that fact, so that the caller can read it and ask again.
    pub(crate) fn outcome(
        &self,
        workspace: &Workspace,
        entry: &WorkspacePreview,
        facts: MergeFacts,
    ) -> Result<MergeOutcome, MissingFact> {
        let progress = Progress {
            workspace,
            entry,
            head: &self.head,
        };
        // Assume at first that the last apply was after the merge. The end of this function verifies that, if it matters.
        let presumed = progress.describe(LastApply::AfterMerge);

        // A dependent looks up to date until it reads the new outputs of its dependencies. Its outcome must not become
        // final before then. The approval of its preview stops counting once the outcome is final, so it could not
        // approve the plan with the new outputs.
        let looks_finished = matches!(presumed.phase, MergePhase::Applied | MergePhase::UpToDate);
        if looks_finished && self.chain.is_dependent(&entry.name) && !progress.has_applied_current_preview() {
            if self
                .chain
                .upstreams(&entry.name)
                .any(|(name, _)| self.unfinished.contains(name))
            {
                return Ok(outcome(
                    MergePhase::InProgress,
                    "Waiting for its dependencies to apply the merge.",
                ));
            }
            if !facts.has_current_inputs.ok_or(MissingFact::CurrentInputs)? {
                return Ok(outcome(MergePhase::InProgress, RUNNING));
            }
        }

        // Only the outcome `Applied` depends on whether the last apply was before or after the merge.
        if presumed.phase == MergePhase::Applied {
            return Ok(progress.describe(facts.last_apply.ok_or(MissingFact::LastApply)?));
        }
        Ok(presumed)
    }
}

pub(crate) fn outcome(phase: MergePhase, message: &str) -> MergeOutcome {
    MergeOutcome {
        phase,
        message: escape_line(message),
    }
}

/// A Workspace that has fetched the merge of `head`, with its entry.
struct Progress<'a> {
    workspace: &'a Workspace,
    entry: &'a WorkspacePreview,
    head: &'a str,
}

impl Progress<'_> {
    fn view(&self) -> StatusView<'_> {
        StatusView::of(self.workspace)
    }

    fn describe(&self, last_apply: LastApply) -> MergeOutcome {
        if last_apply != LastApply::BeforeMerge
            && let Some(applied) = self.applied_preview()
        {
            return applied;
        }

        let of_plan = self.current_plan().and_then(|plan| match plan.standing {
            Standing::Pending => self.of_pending_plan(plan),
            _ => self.of_finished_plan(plan, last_apply),
        });
        of_plan.unwrap_or_else(|| self.of_readiness())
    }

    fn has_applied_current_preview(&self) -> bool {
        let last_applied = self.view().fields().last_applied_plan.as_ref();
        self.entry
            .plan
            .as_ref()
            .is_some_and(|preview| last_applied == Some(&preview.digest))
    }

    /// Whether the Workspace's plan defers changes, so that another round of planning follows it.
    fn is_deferring(&self) -> bool {
        self.view()
            .fields()
            .plan
            .as_ref()
            .is_some_and(|plan| !plan.deferred.is_empty())
    }

    /// The outcome if the last applied plan equals a preview of the merged commit, and no deferred changes remain.
    fn applied_preview(&self) -> Option<MergeOutcome> {
        if self.is_deferring() || Caveat::Deferred.applies_to(self.entry) {
            return None;
        }

        let last_applied = self.view().fields().last_applied_plan.as_ref()?;
        let mut previews = self.entry.plans();
        let preview =
            previews.find(|preview| preview.head_commit == self.head && preview.digest == *last_applied)?;
        Some(outcome(
            MergePhase::Applied,
            &format!("The previewed plan ({}) was applied.", preview.summary),
        ))
    }

    /// The Workspace's plan, if it is for the current inputs.
    fn current_plan(&self) -> Option<&PlanStatus> {
        let status = self.view().fields();
        let plan = status.plan.as_ref()?;
        let is_current =
            plan.basis.inputs == status.inputs.as_ref()?.digest && !self.view().has_outdated_inputs();
        (is_current && plan.kind != PlanKind::Operation).then_some(plan)
    }

    /// The outcome for a plan that was applied or has no changes.
    ///
    /// These outcomes are final, and resolve a rejection of the preview. Returns `None` while the Workspace is not
    /// ready, because `plan` may still be from before the merge.
    fn of_finished_plan(&self, plan: &PlanStatus, last_apply: LastApply) -> Option<MergeOutcome> {
        let view = self.view();
        if !view.is_ready() || view.class() == Some(ReasonClass::Suspended) || self.is_deferring() {
            return None;
        }

        Some(if plan.partial || plan.kind == PlanKind::Refresh {
            outcome(
                MergePhase::NotApplied,
                "The Workspace's plans are partial or refresh-only, so changes may remain.",
            )
        } else if plan.standing == Standing::Applied && last_apply == LastApply::AfterMerge {
            outcome(
                MergePhase::Applied,
                &format!("A new plan ({}) was applied.", plan.summary.text),
            )
        } else {
            outcome(MergePhase::UpToDate, "There is nothing to apply.")
        })
    }

    fn of_pending_plan(&self, plan: &PlanStatus) -> Option<MergeOutcome> {
        let view = self.view();
        if view.is_plan_only() {
            return Some(outcome(
                MergePhase::NotApplied,
                "The Workspace is in PlanOnly mode.",
            ));
        }

        match view.veto() {
            Some(Reason::CheckInconclusive) => Some(outcome(
                MergePhase::Blocked,
                "A check of the plan is inconclusive.",
            )),
            Some(veto) => Some(outcome(
                MergePhase::Blocked,
                &format!("The plan is blocked ({}).", veto.as_str()),
            )),
            None if view.class() == Some(ReasonClass::NeedsApproval) => Some(outcome(
                MergePhase::AwaitingApproval,
                &self.explain_missing_approval(plan),
            )),
            None => None,
        }
    }

    fn explain_missing_approval(&self, plan: &PlanStatus) -> String {
        let status = self.view().fields();
        let ignored = status
            .approval
            .as_ref()
            .and_then(|approval| approval.ignored.first());
        let was_previewed = self.entry.plans().any(|preview| preview.digest == plan.digest);
        let other_preview = if was_previewed {
            None
        } else {
            self.entry.plans().next()
        };

        let summary = &plan.summary.text;
        let mut message = match (ignored, other_preview) {
            (Some(ignored), _) => format!("An approval does not count: {}.", ignored.message),
            (None, Some(preview)) if preview.is_provisional() => {
                format!("The preview was provisional, and the plan ({summary}) needs approval.")
            }
            (None, Some(preview)) => {
                format!(
                    "The plan differs from the preview: {}.",
                    difference(preview, self.head, status, plan)
                )
            }
            (None, None) => format!("The plan ({summary}) needs approval."),
        };

        if let Some(progress) = approval_progress(&status.obstacles) {
            message += &format!(" Approvals: {} of {}.", progress.present, progress.required);
        }
        message
    }

    /// The outcome if no plan determines it.
    fn of_readiness(&self) -> MergeOutcome {
        let view = self.view();
        let reason = view
            .ready()
            .map_or(Reason::Progressing.as_str(), |ready| &ready.reason);

        if view.is_stopped_by_error() {
            outcome(MergePhase::Failed, &format!("The Workspace reports {reason}."))
        } else if view.not_ready().is_some() || self.workspace.is_suspended() {
            outcome(
                MergePhase::InProgress,
                &format!("The Workspace is waiting ({reason})."),
            )
        } else {
            outcome(MergePhase::InProgress, RUNNING)
        }
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{Basis, PlanSummary, WorkspaceSpec};
    use serde_json::{Value, json};

    use super::*;

    fn workspace(reason: &str, obstacles: Value) -> Workspace {
        const TIME: &str = "2026-01-01T00:00:00Z";
        let summary = PlanSummary {
            text: "+1 ~0 -0".to_owned(),
            ..PlanSummary::default()
        };
        let basis = Basis::default();
        let status = json!({
            "conditions": [{"type": "Ready", "status": "False", "reason": reason, "message": "", "lastTransitionTime": TIME}],
            "inputs": {"digest": basis.inputs},
            "plan": {"digest": "a", "kind": "Apply", "standing": "Pending", "createdAt": TIME, "summary": summary, "basis": basis},
            "obstacles": obstacles,
        });
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        workspace.status = Some(serde_json::from_value(status).unwrap());
        workspace
    }

    fn outcome_of(workspace: &Workspace, last_apply: LastApply) -> MergeOutcome {
        let progress = Progress {
            workspace,
            entry: &WorkspacePreview::default(),
            head: "head",
        };
        progress.describe(last_apply)
    }

    fn describe(reason: &str, obstacles: Value) -> MergeOutcome {
        outcome_of(&workspace(reason, obstacles), LastApply::AfterMerge)
    }

    #[test]
    fn only_a_complete_apply_after_the_merge_is_named() {
        for (last_apply, deferred, expected) in [
            (LastApply::AfterMerge, json!([]), MergePhase::Applied),
            (LastApply::BeforeMerge, json!([]), MergePhase::UpToDate),
            (LastApply::Unrecorded, json!([]), MergePhase::UpToDate),
            (
                LastApply::AfterMerge,
                json!([{"address": "a.b", "reason": "unknown"}]),
                MergePhase::InProgress,
            ),
        ] {
            let mut workspace = workspace("Applied", json!([]));
            let status = workspace.status.as_mut().unwrap();
            status.conditions[0].status = "True".to_owned();
            let plan = status.plan.as_mut().unwrap();
            (plan.standing, plan.deferred) = (Standing::Applied, serde_json::from_value(deferred).unwrap());
            let found = outcome_of(&workspace, last_apply);
            assert_eq!(found.phase, expected);
        }
    }

    #[test]
    fn the_outcome_counts_approvals_and_quotes_no_obstacle() {
        let obstacle = json!({
            "effect": "NeedsApproval", "reason": "PolicyRequiresApproval", "message": "private", "removedBy": "Approver",
            "remedy": "private", "approvals": {"present": 1, "required": 2},
        });
        assert_eq!(
            describe("AwaitingApproval", json!([obstacle])).message,
            "The plan (+1 ~0 -0) needs approval. Approvals: 1 of 2."
        );
    }

    #[test]
    fn a_check_that_an_approval_overrides_does_not_block() {
        for reason in ["CheckInconclusive", "CheckMaskedValues"] {
            let obstacle = json!({"effect": "NeedsApproval", "reason": reason, "message": "", "removedBy": "Approver", "remedy": ""});
            assert_eq!(
                describe("AwaitingApproval", json!([obstacle])).phase,
                MergePhase::AwaitingApproval
            );
        }
    }

    #[test]
    fn without_obstacles_the_condition_decides() {
        for (reason, phase) in [
            ("AwaitingApproval", MergePhase::AwaitingApproval),
            ("ApprovalRejected", MergePhase::Blocked),
            ("CheckPending", MergePhase::InProgress),
            ("CheckInconclusive", MergePhase::Blocked),
            ("PlanOnly", MergePhase::NotApplied),
        ] {
            assert_eq!(describe(reason, json!([])).phase, phase);
        }
    }
}
