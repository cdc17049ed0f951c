//! Classifies every [`Reason`] by what it means to a reader of the status.
//!
//! `Reason` is `#[non_exhaustive]`, so the compiler cannot check a `match` on it in this crate. A constant at the end of
//! this file evaluates [`classify`] for every reason instead, and fails the build if one has no class.

use ashlar_api::Reason;

/// What a reason says about a Workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReasonClass {
    /// The operator is working on the Workspace.
    Working(Work),
    /// The latest plan was applied or has no changes.
    UpToDate,
    /// The resources were destroyed, as the spec or a deletion requested.
    Destroyed,
    /// In `Observe` mode, the state matches the infrastructure.
    Observed,
    /// The Workspace reports drift without correcting it, and stays ready.
    Drifted,
    /// The operator starts no plan or apply until the Workspace is resumed.
    Suspended,
    /// The plan is applied only with an approval.
    NeedsApproval,
    /// The plan is not applied, even with another approval.
    Vetoed(Veto),
    /// Nothing has failed, but the next step cannot start yet.
    Waiting(Wait),
    /// An interrupted run left changes whose outcome a user must check.
    Uncertain,
    /// A run failed, or an error keeps one from starting.
    Failed(FailureClass),
    /// The reason belongs to an event, a hold, a secondary condition or another kind. A Workspace's `Ready` never has it.
    Informational,
    /// A newer operator wrote the reason. Readers must not present it as healthy.
    Unrecognized,
}

/// What the operator is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    /// It updates the stored state, or is about to start a run.
    Preparing,
    /// It fetches the source or creates a plan.
    Planning,
    /// It waits for the checks of a plan.
    Checking,
    /// It applies a plan.
    Applying,
    /// It waits for a cancelled run to end.
    Stopping,
}

/// What forbids a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Veto {
    /// A `Deny` rule or its check matches.
    Rule,
    /// A PlanPolicy could not be evaluated.
    InconclusivePolicy,
    /// The check of a `Deny` rule has no result. The check of a `RequireApproval` rule reports the same reason, but
    /// only makes the plan need approval. To distinguish the two, read the obstacle's `effect`.
    InconclusiveCheck,
    /// An approver rejected the plan.
    Rejection,
}

/// What a Workspace is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// An apply window, or the end of a freeze. The plan has passed the gate.
    Schedule,
    /// A change of `spec.mode`, because `PlanOnly` applies no plan.
    PlanOnly,
    /// A dependency, which has yet to become ready.
    Dependency,
    /// The Workspaces that depend on this one. A user must delete or edit them before the destroy.
    Dependents,
    /// The next plan, because the last one deferred changes.
    NextRound,
}

/// The properties of a reason that reports a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FailureClass {
    /// A number below [`Self::ID_LIMIT`] that no other reason has. Notifiers store it, so it never changes.
    pub id: u32,
    /// Whether the failure is likely to end without a user.
    pub persistence: Persistence,
    /// What the failure affects.
    pub scope: FailureScope,
}

impl FailureClass {
    /// The exclusive upper limit of an ID. A Notifier stores a set of IDs in 32 bits, and uses the highest bit for
    /// another purpose.
    pub const ID_LIMIT: u32 = 31;
}

/// Whether a failure is likely to end without a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    /// It probably needs a user.
    Lasting,
    /// One retry often fixes it.
    Transient,
    /// It ends when another process releases a lock, which can take as long as an apply.
    UntilUnlocked,
}

/// What a failure affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureScope {
    /// One step, such as a plan.
    Step,
    /// Only `Ready`. Plans and applies continue, and the failure shows again when they have ended.
    Readiness,
    /// An apply, which may have changed some resources.
    Apply,
    /// Every run that needs the state lock, which another process holds.
    StateLock,
    /// The inputs cannot be computed, so the status has those of an earlier revision.
    Inputs,
    /// The state or another object cannot be read. No plan starts, and the inputs and obstacles may be incomplete.
    Reading,
    /// No plan starts, even on request, until a user has removed the cause.
    Workspace,
}

impl ReasonClass {
    /// The class of a reason that this version knows.
    pub const fn of(reason: Reason) -> Self {
        match classify(reason) {
            Some(class) => class,
            None => Self::Unrecognized,
        }
    }

    /// The class of the `reason` field of a condition, an obstacle or a failure.
    pub fn parse(reason: &str) -> Self {
        Reason::parse(reason).map_or(Self::Unrecognized, Self::of)
    }

    /// The properties of the failure, if the reason reports one.
    pub fn failure(self) -> Option<FailureClass> {
        match self {
            Self::Failed(failure) => Some(failure),
            _ => None,
        }
    }

    /// Whether the Workspace cannot compute its inputs, so that its status has those of an earlier revision.
    pub fn has_outdated_inputs(self) -> bool {
        matches!(self.scope(), Some(FailureScope::Inputs | FailureScope::Reading))
    }

    /// Whether the gate could not read everything, so that it may not have listed every obstacle.
    pub fn hides_obstacles(self) -> bool {
        self.scope() == Some(FailureScope::Reading)
    }

    /// Whether no plan starts, even if a user requests one.
    pub fn prevents_plans(self) -> bool {
        self == Self::Suspended
            || matches!(
                self.scope(),
                Some(FailureScope::Reading | FailureScope::Workspace)
            )
    }

    /// Whether another process holds the state lock.
    pub fn awaits_state_lock(self) -> bool {
        self.scope() == Some(FailureScope::StateLock)
    }

    fn scope(self) -> Option<FailureScope> {
        self.failure().map(|failure| failure.scope)
    }
}

/// The class of each reason. Add a new reason here.
const fn classify(reason: Reason) -> Option<ReasonClass> {
    use FailureScope::{Apply, Inputs, Readiness, Reading, StateLock, Step, Workspace};
    use Persistence::{Lasting, Transient, UntilUnlocked};

    let class = match reason {
        Reason::Progressing => ReasonClass::Working(Work::Preparing),
        Reason::Fetching | Reason::Planning => ReasonClass::Working(Work::Planning),
        Reason::CheckPending => ReasonClass::Working(Work::Checking),
        Reason::Applying => ReasonClass::Working(Work::Applying),
        Reason::Stopping => ReasonClass::Working(Work::Stopping),

        Reason::Applied | Reason::NoChanges => ReasonClass::UpToDate,
        Reason::Destroyed => ReasonClass::Destroyed,
        Reason::Observed => ReasonClass::Observed,
        Reason::DriftDetected => ReasonClass::Drifted,
        Reason::Suspended => ReasonClass::Suspended,
        Reason::UncertainChanges => ReasonClass::Uncertain,

        // `Ready` has the first of these reasons. The others say why the plan needs approval.
        Reason::AwaitingApproval
        | Reason::ManualApproval
        | Reason::AutoRuleNotMet
        | Reason::PolicyRequiresApproval
        | Reason::CheckMaskedValues
        | Reason::DigestRefused
        | Reason::ChangesHeld
        | Reason::SourceUnverified
        | Reason::SourceChanged
        | Reason::StateEdited
        | Reason::StateAdopted
        | Reason::StateRecovered
        | Reason::StateInUse
        | Reason::StillDesired
        | Reason::ObjectsMissing
        | Reason::FollowsMissingObject
        | Reason::GeneratedValueSplit
        | Reason::ObjectsRetained
        | Reason::FilesLost
        | Reason::BackendChanged
        | Reason::DeletionNotPreviewed => ReasonClass::NeedsApproval,

        Reason::PolicyDenied => ReasonClass::Vetoed(Veto::Rule),
        Reason::PolicyInconclusive => ReasonClass::Vetoed(Veto::InconclusivePolicy),
        Reason::CheckInconclusive => ReasonClass::Vetoed(Veto::InconclusiveCheck),
        Reason::ApprovalRejected => ReasonClass::Vetoed(Veto::Rejection),

        Reason::AwaitingWindow | Reason::Frozen => ReasonClass::Waiting(Wait::Schedule),
        Reason::PlanOnly => ReasonClass::Waiting(Wait::PlanOnly),
        Reason::DependencyNotReady => ReasonClass::Waiting(Wait::Dependency),
        Reason::DependentsExist => ReasonClass::Waiting(Wait::Dependents),
        Reason::ChangesDeferred => ReasonClass::Waiting(Wait::NextRound),

        // A new failure takes the next unused ID.
        Reason::InvalidConfiguration => failed(0, Lasting, Inputs),
        Reason::PlanFailed => failed(1, Lasting, Step),
        Reason::ApplyFailed => failed(2, Lasting, Apply),
        Reason::JobFailed => failed(3, Lasting, Step),
        Reason::BackendFailed => failed(4, Lasting, Step),
        Reason::Cancelled => failed(5, Lasting, Step),
        Reason::StateConflict => failed(6, Lasting, Workspace),
        Reason::StateElsewhere => failed(7, Lasting, Step),
        Reason::ReplicaConflict => failed(8, Lasting, Step),
        Reason::DependencyCycle => failed(9, Lasting, Step),
        Reason::DeletionProtected => failed(10, Lasting, Workspace),
        Reason::InputMissing => failed(11, Transient, Inputs),
        Reason::SourceNotReady => failed(12, Transient, Inputs),
        Reason::SourceFailed => failed(13, Transient, Inputs),
        Reason::Unreadable => failed(14, Transient, Reading),
        Reason::OutputsFailed => failed(15, Transient, Readiness),
        Reason::Interrupted => failed(16, Transient, Step),
        Reason::RunLost => failed(17, Transient, Step),
        Reason::LockFailed => failed(18, Transient, Step),
        Reason::SettleFailed => failed(19, Transient, Step),
        Reason::LockHeld => failed(20, UntilUnlocked, StateLock),
        Reason::BackendLocked => failed(21, UntilUnlocked, Step),
        Reason::ReplicaLocked => failed(22, UntilUnlocked, Step),
        Reason::AwaitingHandover => failed(23, Transient, Reading),
        Reason::UpdateUnconfirmed => failed(24, Lasting, Readiness),
        Reason::ApplyIdentityMismatch => failed(25, Lasting, Step),

        // Conditions other than `Ready`.
        Reason::ProgressingWithRetry
        | Reason::Succeeded
        | Reason::ChangesPending
        | Reason::NoDriftDetected
        | Reason::Replicated
        | Reason::ReplicaPending
        | Reason::ReplicaUnreachable
        | Reason::Resumed
        | Reason::LossyVariables
        // Events.
        | Reason::Planned
        | Reason::PolicyWarning
        | Reason::SpecWarning
        | Reason::ApprovalRefused
        | Reason::PlanSuperseded
        | Reason::RejectionDismissed
        | Reason::Settled
        | Reason::OperationSucceeded
        | Reason::OperationFailed
        | Reason::ResourcesRetained
        | Reason::StateHandedOver
        | Reason::ReplicaMoved
        | Reason::SuspensionRestored
        | Reason::SuspensionInherited
        // Kinds other than Workspace.
        | Reason::Valid
        | Reason::WorkspaceNotFound
        | Reason::HostUnavailable
        | Reason::HostRejected
        | Reason::DeliveryFailed => ReasonClass::Informational,

        _ => return None,
    };
    Some(class)
}

const fn failed(id: u32, persistence: Persistence, scope: FailureScope) -> ReasonClass {
    ReasonClass::Failed(FailureClass {
        id,
        persistence,
        scope,
    })
}

// Fails the build unless every reason has a class and every failure has an ID of its own.
const _: () = {
    let mut used_ids = 0_u32;
    let mut remaining = Reason::ALL;

    while let [reason, rest @ ..] = remaining {
        let Some(class) = classify(*reason) else {
            panic!("a new reason has no class; add it to `classify`");
        };
        if let ReasonClass::Failed(FailureClass { id, .. }) = class {
            assert!(id < FailureClass::ID_LIMIT, "the ID of a failure is too large");
            assert!(used_ids & (1 << id) == 0, "two failures have the same ID");
            used_ids |= 1 << id;
        }
        remaining = rest;
    }
};
