//! The facts about a Workspace on which a decision is based. They contain no sensitive values.
//!
//! `observe` builds an [`Observation`], and `obstacles` and `decide` read nothing else.
//!
//! `task` derives the Workspace's most urgent work from these facts.

pub(crate) mod task;

use ashlar_api::{
    Approval, Basis, ChangeSet, DeletionPolicy, Hold, Mode, PlanKind, Reason, Safeguards, Standing,
    WorkspaceKey, plugin_command,
};
use ashlar_controller_model::{
    reporting::contradiction::Contradiction,
    run::{request::RunKind, result::HeldLock},
    settings::inputs::InputError,
    states::state_conflict::Conflict,
};
use ashlar_store::StateOwner;
use jiff::Timestamp;

use crate::{
    cluster::{
        dependencies::Blocker,
        gitops::{intent::Intent, sync_wait::SyncWait},
    },
    policy::{Findings, Problem},
    workspace::suspension::verdict::Suspension,
};

/// Everything that the gate knows about a Workspace in one reconcile.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Observation {
    // The object and its spec.
    pub(crate) key: WorkspaceKey,
    pub(crate) now: Timestamp,
    pub(crate) generation: i64,
    pub(crate) mode: Mode,
    pub(crate) suspended: bool,
    /// Set if the suspension has a record of who requested it and why. A GitOps sync cannot end such a suspension.
    pub(crate) suspension: Option<Suspension>,
    /// Whether the `Drifted` condition is reported.
    pub(crate) detects_drift: bool,

    // Runs, and requests for them.
    /// The active run of this replica.
    pub(crate) run: Option<RunKind>,
    /// Whether the spec changed, or the Workspace was deleted, after that run started.
    pub(crate) is_run_outdated: bool,
    /// Whether a user has cancelled the run.
    pub(crate) is_cancelled: bool,
    /// Whether this replica is shutting down, or has lost the Workspace to another.
    pub(crate) draining: bool,
    /// The last failure, unless a later run succeeded.
    pub(crate) failure: Option<Failure>,
    /// When the next periodic plan is due.
    pub(crate) due: Option<Timestamp>,
    /// Whether an immediate plan was requested.
    pub(crate) requested: bool,
    /// The addresses in a new `ashlar.dev/settled` annotation, with which a user acknowledges uncertain changes.
    pub(crate) settled: Vec<String>,
    /// The next Operation that edits the state.
    pub(crate) operation: Option<ObservedOperation>,

    // The source and the inputs.
    /// The input digest. `None` if the inputs were not read: during a run, or if `unreadable` is set.
    pub(crate) inputs: Option<Result<String, InputError>>,
    /// `None` if nothing needs to be fetched.
    pub(crate) source: Option<ObservedSource>,
    /// The fetched revision.
    pub(crate) revision: Option<String>,
    /// Whether the Workspace uses a Flux source now, but used another kind of source for its last apply.
    pub(crate) is_new_to_flux: bool,
    /// Whether an `outputRef` could not be read.
    pub(crate) has_unreadable_outputs: bool,
    /// Why the state or the inputs could not be read.
    pub(crate) unreadable: Option<String>,
    /// What a person must correct, if `unreadable` does not end by itself.
    pub(crate) misconfiguration: Option<Misconfiguration>,

    // The state.
    /// The stored state. It is meaningful only if [`Self::is_reliable`] holds.
    pub(crate) state: ObservedState,
    /// Whether plans use the state in the module's backend, because the Workspace has none.
    pub(crate) is_trial: bool,
    /// Whether a cut-over has copied the state, but the mode is still `PlanOnly`.
    pub(crate) has_unfinished_cutover: bool,
    /// The name of another existing Workspace that owns the state. `unreadable` is then set too.
    pub(crate) state_owner: Option<String>,
    /// Set if this Workspace, or one of its dependencies, waits to take over a state whose owner belongs to the same
    /// Argo CD Application as this Workspace. This Workspace cannot be ready until the Application prunes that owner.
    /// The value is a sentence for the status.
    pub(crate) awaited_prune: Option<String>,
    /// Set if the stored state is neither the state in the status nor a later version of it.
    pub(crate) conflict: Option<Conflict>,
    /// Set if the last run found the state locked.
    pub(crate) lock: Option<LockWait>,
    pub(crate) replica: ObservedReplica,
    /// Whether the state may be outdated, because the Workspace did not create it and has yet to compare it with the
    /// replica.
    pub(crate) awaits_comparison: bool,
    /// Why the outputs Secret or ConfigMap is not up to date.
    pub(crate) outputs_error: Option<OutputsFailure>,

    // The latest plan, and the decisions of users and policies about it.
    /// The latest plan. It can be pending, empty or applied.
    pub(crate) plan: Option<ObservedPlan>,
    /// Set if `plan` is the preview of this pull request, and not yet the Workspace's own plan.
    pub(crate) pull_request: Option<i64>,
    /// The digest of the last applied plan. Until an apply has succeeded, it is `status.fallbackPlan`. A destroy can be
    /// planned from that plan when the inputs are gone.
    pub(crate) last_applied: Option<String>,
    /// The value of `spec.approval`.
    pub(crate) approval: Approval,
    /// The rules, checks, approvals and windows that apply to the Workspace and its pending plan.
    pub(crate) findings: Findings,
    /// The digests of the plans whose approvals were used, and cannot be used again.
    pub(crate) consumed_approvals: Vec<String>,
    /// The digests of the plans whose applies were interrupted, and whose remaining changes are the pending plan. Their
    /// approvals also cover the pending plan.
    pub(crate) continues: Vec<String>,
    pub(crate) correction: Correction,
    /// Set if the apply identity has contradicted a plan, and no later plan has read anything else.
    pub(crate) contradiction: Option<Contradiction>,
    /// Whether a cancellation has left a *hold*, which makes the cancelled changes need approval in later plans. A
    /// request for a plan ends such a hold.
    pub(crate) has_cancelled_hold: bool,
    /// The state stores a copy of the holds and of the namespaces in `shareWith`. If that copy is outdated, this is the
    /// time at which to update it.
    pub(crate) store_holds_at: Option<Timestamp>,
    /// Why the PlanApprovals could not be read. One of them may be a rejection whose hold is not yet stored with the
    /// state. This is `None` if the state is empty or not writable, because it then cannot store holds.
    pub(crate) unread_rejections: Option<String>,

    // Dependencies and dependents.
    /// Why the dependencies keep the Workspace from planning or applying.
    pub(crate) blocker: Option<Blocker>,
    /// Whether a dependency was removed after the latest plan.
    pub(crate) has_unplanned_dependencies: bool,
    /// The Workspaces that must be destroyed first. They are read only if this one is to be destroyed.
    pub(crate) dependents: Vec<WorkspaceKey>,
    /// The states that were left by a *handover* and may use this Workspace's resources. A handover completes the
    /// deletion of a Workspace without a destroy, so that another Workspace can take over its state.
    pub(crate) handed_over_dependents: Vec<String>,
    /// The namespaces that have dependents, but are no longer in `spec.outputs.shareWith`. They cannot delay the
    /// destroy.
    pub(crate) unshared_dependents: Vec<String>,
    /// The other Workspaces that name the state. They are read only if this one is to be destroyed.
    pub(crate) state_sharers: Vec<String>,

    // Deletion.
    pub(crate) deleting: bool,
    pub(crate) has_finalizer: bool,
    /// The effective deletion policy. It is `Retain` after a handover, whatever the spec says.
    pub(crate) deletion_policy: DeletionPolicy,
    pub(crate) deletion_protection: bool,
    /// Whether a user has ended the deletion with `kubectl ashlar handover`.
    pub(crate) is_handed_over: bool,
    pub(crate) is_namespace_terminating: bool,
    /// The result of a finalize run that has just finished.
    pub(crate) finalization: Option<Result<(), String>>,
    /// The Workspace that takes over the state of this deleted one.
    pub(crate) successor: Option<StateOwner>,
    /// Until when the destroy waits for a successor to be created.
    pub(crate) successor_deadline: Option<Timestamp>,

    // GitOps tools.
    /// What the GitOps tools that track this deleted Workspace intend. It is read only after `successor_deadline`, and
    /// only if `spec.approval.safeguards` is enabled.
    pub(crate) intent: Intent,
    /// Whether the Workspace and an Argo CD sync wait for each other. The answer depends on the obstacle that `decide`
    /// selects. This field is therefore set after the decision, and affects only the status and the schedule.
    pub(crate) sync_wait: SyncWait,
}

/// The state's replica, which is a copy in an external backend. The default value means that there is nothing
/// to do.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ObservedReplica {
    /// When to check the replica, and to write it if necessary.
    pub(crate) check_at: Option<Timestamp>,
    /// Whether the replica may be outdated, and no run has tried to write it for the current spec and inputs.
    pub(crate) has_untried_write: bool,
    /// Whether the last attempt to reach it failed.
    pub(crate) is_unreachable: bool,
    /// Set if it has another writer's state or lock.
    pub(crate) other_writer: Option<Problem>,
    /// Why it is unreachable, or why its settings are invalid.
    pub(crate) error: Option<String>,
}

/// Why the outputs Secret or ConfigMap could not be written.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OutputsFailure {
    pub(crate) message: String,
    pub(crate) cause: OutputsCause,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum OutputsCause {
    /// A request failed, and may succeed later.
    Request,
    /// The spec conflicts with the outputs, with an existing object, or with the installation.
    Spec,
    /// The API server rejected the write. If the Workspace has a ServiceAccount, the value is the option of
    /// `kubectl ashlar onboard` that permits the write.
    Forbidden(Option<String>),
}

/// An Operation that edits the state.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ObservedOperation {
    /// The input digest of its plan.
    pub(crate) inputs: Result<String, InputError>,
    /// Whether it imports an object or a whole state, and therefore needs the configuration and credentials.
    pub(crate) imports: bool,
    /// Whether it can replace a state that is lost or is not the expected one.
    pub(crate) restores: bool,
}

impl Observation {
    /// Whether the state and the inputs were read, and the state is the expected one.
    pub(crate) fn is_reliable(&self) -> bool {
        self.unreadable.is_none() && self.conflict.is_none()
    }

    /// Whether nothing but an approved plan may write the state, because another tool may be managing it.
    pub(crate) fn is_read_only(&self) -> bool {
        self.mode == Mode::PlanOnly || (self.mode == Mode::Observe && self.state.foreign)
    }

    /// Whether `spec.approval.safeguards` is enabled, so that suspicious plans need approval under every
    /// policy.
    pub(crate) fn has_safeguards(&self) -> bool {
        self.approval.safeguards.unwrap_or_default() == Safeguards::Enabled
    }

    /// The record of the suspension, if a GitOps sync can rename or recreate this Workspace. The Workspace that then
    /// takes over the state must inherit the suspension.
    pub(crate) fn inheritable_suspension(&self) -> Option<&str> {
        let suspension = self.suspension.as_ref()?;
        suspension.is_tracked.then_some(&*suspension.record)
    }

    /// Whether the deletion must store a handover or a suspension with the state.
    pub(crate) fn must_record_release(&self) -> bool {
        self.is_handed_over || self.inheritable_suspension().is_some()
    }

    /// The latest plan, if it has changes and is not applied. It may be out of date.
    pub(crate) fn pending_plan(&self) -> Option<&ObservedPlan> {
        self.plan
            .as_ref()
            .filter(|plan| plan.standing == Standing::Pending)
    }

    /// Whether the pending plan is a destroy.
    pub(crate) fn has_pending_destroy(&self) -> bool {
        self.pending_plan()
            .is_some_and(|plan| plan.kind == PlanKind::Destroy)
    }

    /// Whether the pending plan deletes or replaces objects, although it is not a destroy.
    pub(crate) fn deletes_objects(&self) -> bool {
        self.pending_plan()
            .is_some_and(|plan| plan.deletes && plan.kind == PlanKind::Apply)
    }

    /// A command of the kubectl plugin for this Workspace.
    pub(crate) fn command(&self, verb: &str, arguments: &[&str]) -> String {
        plugin_command(verb, &self.key, arguments)
    }

    /// The sentence that offers a handover in place of the pending destroy, if the Workspace is being deleted.
    pub(crate) fn handover_offer(&self) -> Option<String> {
        let command = self.command("handover", &[]);
        (self.deleting && self.has_pending_destroy())
            .then(|| format!("You can also keep the resources with `{command}`."))
    }

    /// A command that shows or approves the pending plan. If the plan is a preview, the command names its pull request.
    pub(crate) fn plan_command(&self, verb: &str, arguments: &[&str]) -> String {
        let Some(pull_request) = self.pull_request else {
            return self.command(verb, arguments);
        };

        let number = pull_request.to_string();
        let arguments = [&["--pull-request", &number], arguments].concat();
        self.command(verb, &arguments)
    }

    /// The input digest, if the inputs were read and are complete.
    pub(crate) fn inputs_digest(&self) -> Option<&str> {
        self.inputs.as_ref()?.as_deref().ok()
    }
}

/// What drift means for the pending plan.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum Correction {
    /// The approval policy decides.
    #[default]
    Allowed,
    /// The plan reverts drift that is not to be reverted automatically, and waits for an approval.
    NeedsApproval,
    /// The plan only reverts such drift, or repeats changes that always return. It is not applied automatically, and the
    /// Workspace stays ready.
    Withheld,
}

/// A source that needs a fetch: how recent its fetched revision is, and when to fetch it again.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ObservedSource {
    pub(crate) freshness: Freshness,
    /// Whether the root module is in the spec or a ConfigMap.
    pub(crate) is_inline: bool,
    /// When a failed fetch is retried.
    pub(crate) retry_at: Option<Timestamp>,
    /// Whether a reconcile was requested after the last fetch.
    pub(crate) requested: bool,
    /// Whether the branch or tag must be checked for a new revision before the next step, because of an edit of the
    /// spec or an Operation.
    pub(crate) needs_check: bool,
    /// Whether the fetched revision is not confirmed to be current: a required check of the branch or tag has not
    /// succeeded yet, or a Flux source is not up to date.
    pub(crate) is_unverified: bool,
    /// Concerns only a source that the operator polls.
    pub(crate) recheck: Recheck,
    /// Why the source is not ready. After a failed poll, the last revision can still be planned.
    pub(crate) error: Option<InputError>,
}

impl ObservedSource {
    /// Whether a newer revision is known, and no attempt to fetch it has failed.
    pub(crate) fn awaits_fetch(&self) -> bool {
        self.freshness == Freshness::Outdated && self.retry_at.is_none()
    }

    /// Whether the fetched revision may have been reverted, and no pending fetch would find out before an apply. This
    /// happens if the check of the branch or tag has failed, or if a Flux source is not up to date.
    pub(crate) fn may_be_reverted(&self) -> bool {
        self.is_unverified && !self.needs_check && self.freshness != Freshness::Outdated
    }
}

/// The progress of a second check of the branch or tag.
///
/// A commit can be reverted while its plan waits. After such a wait, the source is fetched again before the apply if
/// the plan deletes objects or relies on the approval of a preview.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Recheck {
    /// The Workspace has not waited since the last fetch, or has applied the fetched revision.
    #[default]
    NotNeeded,
    /// The check starts when nothing else stops the apply. A poll that fails before then does not count as the check.
    Due,
    Started,
    Failed,
}

/// Whether, and when, the source must be fetched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Freshness {
    /// The source is up to date and not polled, or it cannot be located.
    #[default]
    NothingToFetch,
    /// The wanted revision is not the fetched one.
    Outdated,
    /// The source is up to date as far as is known, and is polled at this time.
    PollAt(Timestamp),
}

/// The facts about the stored state. The default value means that no state exists.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ObservedState {
    pub(crate) lineage: String,
    pub(crate) serial: i64,
    /// The number of resource instances and outputs.
    pub(crate) entry_count: usize,
    pub(crate) has_managed_resources: bool,
    /// Whether it has objects other than those of `terraform_data`.
    pub(crate) has_provider_objects: bool,
    /// The digest of the last plan whose apply started.
    pub(crate) begun_plan: Option<String>,
    /// The addresses of changes whose outcome is unknown.
    pub(crate) uncertain: Vec<String>,
    /// The addresses of the objects whose last update did not succeed.
    pub(crate) unconfirmed: Vec<String>,
    /// Whether a state exists that this Workspace has not taken ownership of.
    pub(crate) foreign: bool,
    /// Whether the state's owner is another Workspace that is being deleted, and may hand the state over.
    pub(crate) is_owner_deleted: bool,
    /// Whether the state has yet to be moved out of a terminating namespace.
    pub(crate) awaits_move: bool,
    pub(crate) needs_reencryption: bool,
}

impl ObservedState {
    /// Whether a state exists and belongs to this Workspace.
    pub(crate) fn is_own(&self) -> bool {
        !self.lineage.is_empty() && !self.foreign
    }

    /// Whether there is no state, or only the empty placeholder that `terraform init` writes. It corresponds to
    /// [`ashlar_controller_model::states::state::is_absent`].
    pub(crate) fn is_absent(&self) -> bool {
        self.entry_count == 0 && (self.lineage.is_empty() || self.begun_plan.is_none())
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ObservedPlan {
    pub(crate) digest: String,
    pub(crate) kind: PlanKind,
    /// Whether the plan is pending, empty or applied.
    pub(crate) standing: Standing,
    /// The inputs and the version of the state from which the plan was created.
    pub(crate) basis: Basis,
    /// Whether targets or exclusions limit the plan.
    pub(crate) partial: bool,
    /// Whether the plan defers changes.
    pub(crate) defers: bool,
    /// Whether the plan only invokes actions.
    pub(crate) invokes: bool,
    /// Whether the plan has drift, and `spec.driftDetection.ignore` has changed since it was created.
    pub(crate) has_outdated_drift: bool,
    /// Whether a provider setting or a Secret reference has changed since the plan was created.
    pub(crate) has_outdated_references: bool,
    /// Whether it deletes or replaces objects.
    pub(crate) deletes: bool,
    pub(crate) reverts_ignored_drift: bool,
    /// Each hold that overlaps the plan, with the changes that they share.
    pub(crate) held: Vec<(Hold, ChangeSet)>,
    /// Whether a hold covers all addresses, because the affected ones are unknown.
    pub(crate) has_unlimited_holds: bool,
}

/// A cause of an unreadable state or input that retries do not remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Misconfiguration {
    /// The API server forbids reading a referenced object.
    ForbiddenInput,
    /// The keys of `spec.state.encryption` are missing or invalid, or the ServiceAccount that reads them is.
    UnusableKeys,
}

/// The failure of the last run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    pub(crate) reason: Reason,
    pub(crate) message: String,
    /// The input digest of the failed run. A settle run, which acknowledges uncertain changes, has none.
    pub(crate) inputs: Option<String>,
    /// Whether a destroy failed, and its configuration protects a resource with `prevent_destroy`.
    pub(crate) is_destroy_prevented: bool,
    /// The end of the backoff.
    pub(crate) until: Timestamp,
}

/// A wait for a state lock that another process holds.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LockWait {
    pub(crate) lock: Box<HeldLock>,
    /// When to try to acquire the lock again.
    pub(crate) until: Timestamp,
}
