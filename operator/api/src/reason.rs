//! The reasons that the controller reports in conditions, events and `status.lastFailure`.
//!
//! A new reason also needs a class in `ashlar-status`, which does not compile without one.

use serde::{Deserialize, Serialize};

macro_rules! reasons {
    ($(#[doc = $description:literal] $name:ident,)*) => {
        /// The reason of a condition or an event. A released reason is never renamed or removed.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[non_exhaustive]
        pub enum Reason {
            $(#[doc = $description] $name,)*
        }

        impl Reason {
            /// Every reason.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// The value of the `reason` field.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$name => stringify!($name),)*
                }
            }

            /// A one-sentence explanation.
            pub fn description(self) -> &'static str {
                match self {
                    $(Self::$name => $description.trim_start(),)*
                }
            }
        }
    };
}

reasons! {
    /// The controller is working on the Workspace.
    Progressing,
    /// The Workspace is not ready, and the controller will try again.
    ProgressingWithRetry,
    /// The source or its modules are being downloaded.
    Fetching,
    /// A plan is being created.
    Planning,
    /// A plan is being applied.
    Applying,
    /// The run was cancelled or timed out, and is waiting for provider operations to finish.
    Stopping,
    /// The source was fetched, or the plan was applied.
    Succeeded,
    /// A plan with changes was created.
    Planned,
    /// The latest plan was applied.
    Applied,
    /// There are no changes to apply.
    NoChanges,
    /// The latest plan has changes that are not applied yet.
    ChangesPending,
    /// Some changes cannot be planned yet and are deferred to a later plan.
    ChangesDeferred,
    /// The resources were destroyed.
    Destroyed,
    /// In `Observe` mode, the state matches the infrastructure.
    Observed,
    /// The plan has changes, which `PlanOnly` mode does not apply.
    PlanOnly,
    /// Resources changed outside Ashlar.
    DriftDetected,
    /// The last plan found no drift, other than ignored drift.
    NoDriftDetected,
    /// A Workspace that this one depends on is missing or not ready.
    DependencyNotReady,
    /// The Workspace depends on itself, directly or through others.
    DependencyCycle,
    /// The destroy is waiting until the Workspaces that depend on this one have no resources.
    DependentsExist,
    /// The outputs Secret or ConfigMap could not be written.
    OutputsFailed,
    /// The Workspace is suspended, so it is not planned or applied. Operations still run.
    Suspended,
    /// The plan is waiting for approval.
    AwaitingApproval,
    /// The plan needs approval because the approval policy is `Manual`.
    ManualApproval,
    /// The plan needs approval because it does not satisfy `spec.approval.autoWhen`.
    AutoRuleNotMet,
    /// The plan needs approval because of a PlanPolicy.
    PolicyRequiresApproval,
    /// The plan needs approval because it contains a held change.
    ChangesHeld,
    /// The plan deletes or replaces objects, and needs approval because the source could not be checked for a newer revision.
    SourceUnverified,
    /// Changes are held because the state was edited.
    StateEdited,
    /// Changes are held because a provider did not find objects after its inputs changed, or found none of several.
    ObjectsMissing,
    /// Deletions are held because the state comes from another tool.
    StateAdopted,
    /// The plan deletes or replaces objects, and needs approval because it is the first from a Flux source.
    SourceChanged,
    /// A deleted Workspace left its state to the next Workspace that names it.
    StateHandedOver,
    /// An approver rejected the plan.
    ApprovalRejected,
    /// A rule of a PlanPolicy denies the plan.
    PolicyDenied,
    /// A `Deny` rule, a namespace selector or an apply window could not be evaluated.
    PolicyInconclusive,
    /// A `Warn` rule of a PlanPolicy matches the plan.
    PolicyWarning,
    /// The plan is waiting for an apply window.
    AwaitingWindow,
    /// A PlanPolicy has frozen applies.
    Frozen,
    /// `spec.approval.approvedPlan` is not the digest of the current plan.
    DigestRefused,
    /// An approval was ignored because it names another plan.
    ApprovalRefused,
    /// An approved plan was discarded because it could no longer be applied.
    PlanSuperseded,
    /// A referenced Secret, ConfigMap or key does not exist.
    InputMissing,
    /// The Workspace, its Terraform configuration or a variable value is invalid.
    InvalidConfiguration,
    /// The Flux source does not exist or has no artifact.
    SourceNotReady,
    /// The source or one of its modules could not be downloaded.
    SourceFailed,
    /// Planning failed.
    PlanFailed,
    /// The apply failed.
    ApplyFailed,
    /// The run stopped before it finished.
    Interrupted,
    /// A user stopped the run with a `Cancel` Operation.
    Cancelled,
    /// A plan or apply ended together with its operator replica or its Job.
    RunLost,
    /// The Job of a plan or apply could not be created, did not start, or has too little storage.
    JobFailed,
    /// An interrupted run started changes whose outcome is unknown.
    UncertainChanges,
    /// Uncertain changes were acknowledged with the `ashlar.dev/settled` annotation.
    Settled,
    /// The acknowledgement of uncertain changes could not be stored.
    SettleFailed,
    /// An Operation was carried out.
    OperationSucceeded,
    /// An Operation could not be carried out, and changed nothing.
    OperationFailed,
    /// Another process holds the state lock.
    LockHeld,
    /// The state could not be locked, or could not be read after locking.
    LockFailed,
    /// The state, an input, a policy or an approval cannot be read.
    Unreadable,
    /// The stored state has another lineage or an older serial than expected.
    StateConflict,
    /// The Workspace has no state, but its resources may be tracked in another one.
    StateElsewhere,
    /// The Workspace is being deleted, but has `spec.deletionProtection`.
    DeletionProtected,
    /// A deleted Workspace retained its resources despite `deletionPolicy: Destroy`.
    ResourcesRetained,
    /// The operator found no mistake in a PlanPolicy, provider configuration, Repository or Notifier.
    Valid,
    /// The spec has a probable mistake, which `status.warnings` describes.
    SpecWarning,
    /// The Workspace that a PlanApproval or Operation names does not exist.
    WorkspaceNotFound,
    /// The state in the module's backend or in the replica is needed, and could not be read.
    BackendFailed,
    /// A `Cutover` or `Recover` Operation is waiting until another tool releases the backend's lock.
    BackendLocked,
    /// All changes are held because the state was recovered from its replica.
    StateRecovered,
    /// The replica has the latest state.
    Replicated,
    /// The latest state is about to be written to the replica.
    ReplicaPending,
    /// The replica could not be read or written, which does not hold applies.
    ReplicaUnreachable,
    /// Another tool holds the replica's lock, so applies wait.
    ReplicaLocked,
    /// The replica has another writer's state, so applies wait.
    ReplicaConflict,
    /// The replica has another location, and the state at the former one is no longer updated.
    ReplicaMoved,
    /// A Repository's Git host is unreachable, or has limited the rate of requests. The operator tries again.
    HostUnavailable,
    /// A Repository's Git host rejected a request.
    HostRejected,
    /// A Notifier could not deliver its last message.
    DeliveryFailed,
    /// Deletions are held because they follow from a generated file that the operator lost or could not keep.
    FilesLost,
    /// Changes are held because another tool wrote the state in the module's backend after the cut-over.
    BackendChanged,
    /// The destroy needs approval because another Workspace names the state, or may still use its resources.
    StateInUse,
    /// Deletions are held because their pull request was merged with the successful status of another target branch.
    DeletionNotPreviewed,
    /// Approvers ended the hold of a rejected preview.
    RejectionDismissed,
    /// The destroy needs approval because Argo CD, Flux or Helm may still desire the deleted Workspace or a successor.
    StillDesired,
    /// The state belongs to another Workspace, and this one can take it over when that one is deleted.
    AwaitingHandover,
    /// A user ended a suspension that the plugin, the console or an Argo CD action had recorded.
    Resumed,
    /// A sync removed a suspension, and the operator restored it.
    SuspensionRestored,
    /// The Workspace is suspended because the previous Workspace of its state was.
    SuspensionInherited,
    /// An Argo CD action could change the value of a variable.
    LossyVariables,
    /// The plan is waiting for the check of a PlanPolicy rule.
    CheckPending,
    /// The check of a PlanPolicy rule ended without a result, or could not start. The operator tries again.
    CheckInconclusive,
    /// The plan needs approval because a check passed without seeing changed values that the configuration masks.
    CheckMaskedValues,
    /// An update did not succeed, and no plan has repeated or confirmed it.
    UpdateUnconfirmed,
    /// Deletions are held because they only follow from another object that was not found.
    FollowsMissingObject,
    /// Changes are held because they would write a generated ephemeral value to only some of the resources that use it.
    GeneratedValueSplit,
    /// The apply identity reads other provider settings or objects than the identity of the plan.
    ApplyIdentityMismatch,
    /// Deletions are held because the state records `lifecycle { destroy = false }` for their objects.
    ObjectsRetained,
}

impl Reason {
    /// Parses a `reason` field. Returns `None` for a reason that this version does not know.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|reason| reason.as_str() == text)
    }
}
