//! Determines a Workspace's *task*, which is its most urgent work, and whether its latest plan is valid for that task.
//! The rules of the gate and `decide` both use these functions.

use ashlar_api::{DeletionPolicy, Mode, PlanKind, Reason, Standing};
use ashlar_controller_model::{
    run::request::{Cause, plan_kind},
    settings::inputs::InputError,
};

use super::{Observation, ObservedOperation, ObservedPlan};

/// The most urgent work, if no run is active.
#[derive(Debug, PartialEq)]
pub(crate) enum Task<'a> {
    /// Remove a deleted Workspace without destroying anything. Its state is *released*: left for another Workspace, or
    /// deleted if it is empty.
    Release,
    /// Plan and apply this edit of the state.
    Operation(&'a ObservedOperation),
    /// Encrypt the state again with the active key.
    Reencrypt,
    /// Record that a user has checked the changes at these addresses, whose outcome was unknown after an interruption.
    Settle(Vec<String>),
    /// Create a plan of this kind, and apply it.
    Converge(PlanKind),
}

/// Where a plan takes its configuration and inputs from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PlanFrom {
    Spec,
    /// The last applied plan, which a destroy uses if the source or an input is gone.
    LastApplied,
}

impl Observation {
    pub(crate) fn task(&self) -> Task<'_> {
        if self.deleting && !self.needs_destroy() {
            return Task::Release;
        }

        // A *conflict* means that the stored state is neither the one in the status nor a later version of it. The only
        // Operation that can then run is one that restores the state.
        if let Some(operation) = &self.operation
            && (operation.restores || self.conflict.is_none())
        {
            return Task::Operation(operation);
        }

        if self.state.needs_reencryption && !self.is_read_only() {
            return Task::Reencrypt;
        }

        let mut settled = self.state.uncertain.clone();
        settled.retain(|address| self.settled.contains(address));
        if !settled.is_empty() && self.mode != Mode::PlanOnly {
            return Task::Settle(settled);
        }

        Task::Converge(self.plan_kind())
    }

    /// The kind of the Workspace's own plans.
    pub(crate) fn plan_kind(&self) -> PlanKind {
        if self.deleting {
            PlanKind::Destroy
        } else {
            plan_kind(self.mode)
        }
    }

    /// Whether the task is the Workspace's ordinary work of planning and applying.
    pub(crate) fn is_converging(&self) -> bool {
        matches!(self.task(), Task::Converge(_))
    }

    /// Whether a destroy plan must be applied before the Workspace can be removed.
    fn needs_destroy(&self) -> bool {
        // A Workspace does not destroy a *foreign* state, which is one that it has not taken ownership of. But if its
        // own state was replaced by a foreign one (a conflict), its resources may still exist, and need a destroy.
        let not_owned = self.state.foreign && self.conflict.is_none();

        self.deletion_policy == DeletionPolicy::Destroy
            && self.mode.changes_infrastructure()
            && !not_owned
            && self.successor.is_none()
            && !self.is_state_empty()
    }

    pub(crate) fn is_state_empty(&self) -> bool {
        self.is_reliable() && self.state.entry_count == 0 && self.state.uncertain.is_empty()
    }

    /// Whether `Destroy` mode has nothing left to destroy, so that a missing input does not matter.
    pub(crate) fn is_destroyed_without_inputs(&self) -> bool {
        self.task() == Task::Converge(PlanKind::Destroy)
            && self.lacks_input()
            && self.is_state_empty()
            && !self.deleting
            && (!self.requested || self.last_applied.is_none())
    }

    /// The input digest of the task's plan, and where that plan takes its configuration from. `None` if the task needs
    /// no plan, or the inputs were not read.
    pub(crate) fn task_inputs(&self) -> Option<Result<(String, PlanFrom), &InputError>> {
        match self.task() {
            Task::Operation(operation) => {
                let inputs = operation.inputs.as_ref();
                Some(inputs.map(|digest| (digest.clone(), PlanFrom::Spec)))
            }
            Task::Converge(_) if !self.is_destroyed_without_inputs() => self.select_inputs(),
            _ => None,
        }
    }

    /// Chooses between the spec and the last applied plan as the basis of the next plan.
    ///
    /// If the source or an input is unavailable, a destroy uses the last applied plan, because inputs are often deleted
    /// together with their Workspace.
    fn select_inputs(&self) -> Option<Result<(String, PlanFrom), &InputError>> {
        let inputs = self.inputs.as_ref()?;
        let are_inputs_gone =
            inputs.is_err() && (self.deleting || self.lacks_input() || self.is_source_unavailable());

        if self.plan_kind() == PlanKind::Destroy
            && let Some(fallback) = self.last_applied_inputs()
            && (are_inputs_gone || self.is_revision_unavailable(&fallback))
        {
            return Some(Ok((fallback, PlanFrom::LastApplied)));
        }

        Some(inputs.as_ref().map(|digest| (digest.clone(), PlanFrom::Spec)))
    }

    /// The input digest of a plan that is created from the last applied plan. The format is stored in the
    /// status.
    ///
    /// An edit or a new revision must still invalidate such a plan, so the digest includes the generation and the
    /// current input digest. It omits both if the Workspace is being deleted and its inputs are unavailable.
    pub(crate) fn last_applied_inputs(&self) -> Option<String> {
        let plan = self.last_applied.as_ref()?;
        let inputs = self.inputs_digest();
        if inputs.is_none() && self.deleting {
            return Some(format!("recorded:{plan}"));
        }

        let inputs = inputs.unwrap_or_default();
        Some(format!("recorded:{plan}:{}:{inputs}", self.generation))
    }

    fn lacks_input(&self) -> bool {
        matches!(&self.inputs, Some(Err(error)) if error.is_missing())
    }

    /// Whether the wanted revision could not be fetched, as opposed to not having been tried.
    fn is_source_unavailable(&self) -> bool {
        match (&self.inputs, &self.source) {
            (Some(Err(InputError::SourceFailed(_))), Some(source)) => source.retry_at.is_some(),
            (Some(Err(InputError::SourceNotReady(_))), _) => true,
            _ => false,
        }
    }

    /// Whether a destroy plan failed to load the fetched revision, so that the destroy falls back to the last applied
    /// plan. `fallback` is the input digest of the plan that is created in this way. The result remains true while that
    /// plan is the latest one, or has failed and awaits a retry.
    fn is_revision_unavailable(&self, fallback: &str) -> bool {
        let has_failed = self.failure.as_ref().is_some_and(|failure| {
            let awaits_retry = failure.inputs.as_deref() == Some(fallback) && failure.until > self.now;
            failure.reason == Reason::SourceFailed || awaits_retry
        });
        let has_fallback_plan = self
            .plan
            .as_ref()
            .is_some_and(|plan| plan.kind == PlanKind::Destroy && plan.basis.inputs == fallback);

        self.source.is_some() && (has_failed || has_fallback_plan)
    }

    /// Whether the current spec is completely applied.
    pub(crate) fn is_up_to_date(&self) -> bool {
        let Some(inputs) = self.inputs_digest() else {
            return false;
        };
        let Ok(plan) = self.valid_plan(self.plan_kind(), inputs) else {
            return false;
        };

        let is_applied = plan.standing != Standing::Pending && !plan.defers;
        is_applied && self.is_reliable() && self.failure.is_none()
    }

    /// The pending plan, if it is valid for the task and was checked against the current rules.
    pub(crate) fn current_plan(&self) -> Option<&ObservedPlan> {
        let kind = match self.task() {
            Task::Operation(_) => PlanKind::Operation,
            _ => self.plan_kind(),
        };
        let (inputs, _) = self.task_inputs()?.ok()?;
        let plan = self.valid_plan(kind, &inputs).ok()?;

        let is_current = plan.standing == Standing::Pending && !self.findings.is_outdated;
        is_current.then_some(plan)
    }

    /// The latest plan if it is still valid, or else why a new one is needed.
    pub(crate) fn valid_plan(&self, kind: PlanKind, inputs: &str) -> Result<&ObservedPlan, Cause> {
        let plan = self.plan.as_ref().ok_or(Cause::NeverPlanned)?;
        let basis = &plan.basis;

        if plan.kind != kind && plan.kind == PlanKind::Operation {
            return Err(Cause::StateChanged);
        }
        // A deletion must destroy every resource, so a targeted plan does not suffice.
        if plan.kind != kind || (self.deleting && plan.partial) {
            return Err(Cause::ModeChanged);
        }
        if basis.inputs != inputs || plan.has_outdated_references {
            return Err(Cause::InputsChanged);
        }

        let has_same_state = basis.lineage == self.state.lineage
            && basis.serial == self.state.serial
            && basis.begun_plan == self.state.begun_plan;
        // Cancelling an apply that has not begun leaves the state unchanged, but consumes the approval. A new plan is
        // then needed too.
        let is_consumed =
            plan.standing == Standing::Pending && self.consumed_approvals.contains(&plan.digest);
        if !has_same_state || is_consumed {
            return Err(Cause::StateChanged);
        }

        Ok(plan)
    }
}
