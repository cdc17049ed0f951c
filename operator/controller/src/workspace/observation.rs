//! The facts about a Workspace on which a decision is based. They contain no sensitive values.

use ashlar_api::{ApprovalMethod, Basis, DeletionPolicy, Mode, PlanKind, Reason, Standing, WorkspaceKey};
use ashlar_store::StateOwner;
use jiff::Timestamp;

use crate::{
    cluster::dependencies::Blocker,
    model::{inputs::InputError, request::RunKind, result::HeldLock, state_conflict::Conflict},
    policy::{Obstacle, Quorum, Verdict},
};

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Observation {
    pub(super) now: Timestamp,
    pub(super) generation: i64,
    pub(super) deleting: bool,
    pub(super) has_finalizer: bool,
    pub(super) deletion_policy: DeletionPolicy,
    pub(super) is_namespace_terminating: bool,
    pub(super) deletion_protection: bool,
    pub(super) suspended: bool,
    pub(super) mode: Mode,
    pub(super) gate: Gate,
    /// What policies, approvals and windows mean for the pending plan.
    pub(super) verdict: Verdict,
    /// The active run of this replica.
    pub(super) run: Option<RunKind>,
    /// Whether the spec changed, or the Workspace was deleted, after that run started.
    pub(super) is_run_outdated: bool,
    /// The result of a finalize run that has just finished.
    pub(super) finalization: Option<Result<(), String>>,
    /// Whether this replica is shutting down, or has handed the Workspace over to another.
    pub(super) draining: bool,
    /// The input digest. `None` if the inputs were not read: during a run, or if `unreadable` is set.
    pub(super) inputs: Option<Result<String, InputError>>,
    /// `None` if nothing needs to be fetched.
    pub(super) source: Option<ObservedSource>,
    /// Meaningful only if [`Self::is_reliable`] holds.
    pub(super) state: ObservedState,
    /// Why the state or the inputs could not be read.
    pub(super) unreadable: Option<String>,
    /// Set if the stored state is neither the state in the status nor a later version of it.
    pub(super) conflict: Option<Conflict>,
    pub(super) plan: Option<ObservedPlan>,
    /// The digest of the last applied plan. A destroy can be planned from it when the inputs are gone.
    pub(super) last_applied: Option<String>,
    /// The last failure, unless a later run succeeded.
    pub(super) failure: Option<Failure>,
    /// When the next periodic plan is due.
    pub(super) due: Option<Timestamp>,
    /// Whether an immediate plan was requested.
    pub(super) requested: bool,
    pub(super) lock: Option<LockWait>,
    pub(super) consumed_approvals: Vec<String>,
    /// The addresses in a new `ashlar.dev/settled` annotation.
    pub(super) settled: Vec<String>,
    /// The next Operation that edits the state.
    pub(super) operation: Option<ObservedOperation>,
    /// Whether a user has cancelled the run.
    pub(super) is_cancelled: bool,
    /// If the state's copy of the holds is outdated, when to update it.
    pub(super) store_holds_at: Option<Timestamp>,
    /// The digests of the interrupted plans whose approvals cover the pending one.
    pub(super) continues: Vec<String>,
    /// Whether the pending plan only corrects drift, which is not to be corrected without approval.
    pub(super) withholds_correction: bool,
    /// Whether the `Drifted` condition is reported.
    pub(super) detects_drift: bool,
    pub(super) blocker: Option<Blocker>,
    /// The Workspaces that must be destroyed first. They are read only if this one is to be destroyed.
    pub(super) dependents: Vec<WorkspaceKey>,
    /// Whether a dependency was removed after the latest plan.
    pub(super) has_unplanned_dependencies: bool,
    /// Whether an `outputRef` could not be read.
    pub(super) has_unreadable_outputs: bool,
    /// The Workspace that takes over the state of this deleted one.
    pub(super) successor: Option<StateOwner>,
    /// Until when the destroy waits for a successor to be created.
    pub(super) successor_deadline: Option<Timestamp>,
    /// Why the outputs Secret or ConfigMap is not up to date.
    pub(super) outputs_error: Option<String>,
    pub(super) replica: ObservedReplica,
}

/// The state's replica. The default value means that there is nothing to do.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct ObservedReplica {
    /// When to check it, and to write it if necessary.
    pub(super) check_at: Option<Timestamp>,
    /// Whether it may be outdated, and no run has tried to write it for the current spec and inputs.
    pub(super) has_untried_write: bool,
    /// Whether the last attempt to reach it failed.
    pub(super) is_unreachable: bool,
    /// Set if it has another writer's state or lock.
    pub(super) hold: Option<Obstacle>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct ObservedOperation {
    /// The input digest of its plan.
    pub(super) inputs: Result<String, InputError>,
    /// Whether it imports an object or a whole state, and therefore needs the configuration and credentials.
    pub(super) imports: bool,
    pub(super) restores: bool,
}

impl Observation {
    /// Whether the state and the inputs were read, and the state is the expected one.
    pub(super) fn is_reliable(&self) -> bool {
        self.unreadable.is_none() && self.conflict.is_none()
    }

    /// Whether nothing but an approved plan may write the state, because another tool may be managing it.
    pub(super) fn is_read_only(&self) -> bool {
        self.mode == Mode::PlanOnly || (self.mode == Mode::Observe && self.state.foreign)
    }

    /// How the pending plan passes the gate, if it does.
    pub(super) fn approval_method(&self) -> ApprovalMethod {
        let digest = self.plan.as_ref().map(|plan| &plan.digest);
        match &self.gate {
            _ if self.verdict.quorum == Quorum::Met => ApprovalMethod::PlanApproval,
            Gate::Manual(approved) if self.verdict.reviews.is_some() && approved.as_ref() != digest => {
                ApprovalMethod::PullRequestReviews
            }
            Gate::Manual(_) => ApprovalMethod::ApprovedPlan,
            Gate::Auto => ApprovalMethod::Auto,
            Gate::AutoWhen => ApprovalMethod::AutoWhen,
        }
    }

    /// The pending plan, if a user may be reviewing it or have decided on it. A periodic check then tries to retain its digest.
    pub(super) fn reviewed_plan(&self) -> Option<&ObservedPlan> {
        let is_reviewed = match self.verdict.veto.as_ref().map(|veto| veto.reason) {
            Some(reason) => !matches!(reason, Reason::PolicyDenied | Reason::PolicyInconclusive),
            None => self.verdict.quorum != Quorum::NotRequired || self.approval_method().is_reviewed(),
        };
        self.plan
            .as_ref()
            .filter(|plan| is_reviewed && plan.standing == Standing::Pending && self.mode != Mode::PlanOnly)
    }

    pub(super) fn inputs_digest(&self) -> Option<&str> {
        self.inputs.as_ref()?.as_deref().ok()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Gate {
    /// The plan needs approval. Holds `spec.approval.approvedPlan`.
    Manual(Option<String>),
    Auto,
    /// The plan satisfies the `autoWhen` expressions.
    AutoWhen,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ObservedSource {
    pub(super) freshness: Freshness,
    /// When a failed fetch is retried.
    pub(super) retry_at: Option<Timestamp>,
    /// Whether a reconcile was requested after the last fetch.
    pub(super) requested: bool,
    /// Whether the branch or tag must be checked first, because of an edit or an Operation.
    pub(super) needs_check: bool,
    /// Whether the check of the branch or tag has not succeeded yet.
    pub(super) is_unverified: bool,
    /// Why the source is not ready. After a failed poll, the last revision can still be planned.
    pub(super) error: Option<InputError>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Freshness {
    /// The source is up to date and not polled, or it cannot be located.
    #[default]
    NothingToFetch,
    Outdated,
    PollAt(Timestamp),
}

/// The default value means that no state exists.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ObservedState {
    pub(super) lineage: String,
    pub(super) serial: i64,
    /// The number of resource instances and outputs.
    pub(super) entry_count: usize,
    pub(super) has_managed_resources: bool,
    /// Whether it has objects other than those of `terraform_data`.
    pub(super) has_provider_objects: bool,
    /// The digest of the last plan whose apply started.
    pub(super) begun_plan: Option<String>,
    /// The addresses of changes whose outcome is unknown.
    pub(super) uncertain: Vec<String>,
    /// Whether a state exists that this Workspace has not taken ownership of.
    pub(super) foreign: bool,
    /// Whether the state's owner is another Workspace that is being deleted, and may hand the state over.
    pub(super) is_owner_deleted: bool,
    /// Whether the state has yet to be moved out of a terminating namespace.
    pub(super) awaits_move: bool,
    pub(super) needs_reencryption: bool,
}

impl ObservedState {
    /// The reconciler's view of [`crate::model::state::is_absent`].
    pub(super) fn is_absent(&self) -> bool {
        self.entry_count == 0 && (self.lineage.is_empty() || self.begun_plan.is_none())
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ObservedPlan {
    pub(super) digest: String,
    pub(super) kind: PlanKind,
    pub(super) standing: Standing,
    pub(super) basis: Basis,
    /// Whether targets or exclusions limit the plan.
    pub(super) partial: bool,
    /// Whether the plan defers changes.
    pub(super) defers: bool,
    /// Whether the plan only invokes actions.
    pub(super) invokes: bool,
    /// Whether the plan has drift, and `spec.driftDetection.ignore` has changed since it was created.
    pub(super) has_outdated_drift: bool,
    /// Whether a provider setting or a Secret reference has changed since the plan was created.
    pub(super) has_outdated_references: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    pub(super) reason: Reason,
    /// The input digest of the failed run. A settle run has none.
    pub(super) inputs: Option<String>,
    /// The end of the backoff.
    pub(super) until: Timestamp,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct LockWait {
    pub(super) lock: Box<HeldLock>,
    /// When to try to acquire the lock again.
    pub(super) until: Timestamp,
}
