//! [`StatusView`], and its answers about conditions, obstacles, the plan and the run.
//!
//! A status can lag behind the spec. Methods whose names contain `current` ignore a status that describes an earlier spec.
//! The others return what the operator last reported.

use std::sync::LazyLock;

use ashlar_api::{
    ApprovalState, CheckResult, DriftStatus, Obstacle, PlanStatus, Reason, RecurringStatus, RuleResult,
    RunPhase, Standing, Workspace, WorkspaceStatus,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, ObjectMeta};

use crate::reason::{ReasonClass, Work};

const TRUE: &str = "True";
const FALSE: &str = "False";
const UNKNOWN: &str = "Unknown";

/// The status of a Workspace that the operator has not reconciled yet.
static UNOBSERVED: LazyLock<WorkspaceStatus> = LazyLock::new(WorkspaceStatus::default);

/// The typed view of one Workspace's status.
///
/// Whether a Workspace is suspended also depends on its spec, so [`Workspace::is_suspended`] answers that.
#[derive(Clone, Copy, Debug)]
pub struct StatusView<'a> {
    pub(crate) status: &'a WorkspaceStatus,
    /// The generation of the spec, which can be newer than the one that the status describes.
    generation: Option<i64>,
    pub(crate) is_deleted: bool,
}

impl<'a> StatusView<'a> {
    /// The view of a Workspace, which may not have a status yet.
    pub fn of(workspace: &'a Workspace) -> Self {
        let status = workspace.status.as_ref().unwrap_or(&UNOBSERVED);
        Self::new(&workspace.metadata, status)
    }

    /// The view of a status that was decoded separately from its Workspace's metadata.
    pub fn new(metadata: &ObjectMeta, status: &'a WorkspaceStatus) -> Self {
        Self {
            status,
            generation: metadata.generation,
            is_deleted: metadata.deletion_timestamp.is_some(),
        }
    }

    /// The view of a status alone. It assumes that the spec has not changed since, and that the Workspace is not deleted.
    pub fn of_status(status: &'a WorkspaceStatus) -> Self {
        Self {
            status,
            generation: Some(status.observed_generation),
            is_deleted: false,
        }
    }

    /// The fields that need no interpretation, such as counts and digests.
    pub fn fields(self) -> &'a WorkspaceStatus {
        self.status
    }

    /// Whether the status describes the current spec.
    pub fn is_current(self) -> bool {
        self.generation == Some(self.status.observed_generation)
    }

    /// Whether the Workspace is being deleted.
    pub fn is_deleted(self) -> bool {
        self.is_deleted
    }
}

/// The `Ready` condition, which summarizes the Workspace.
impl<'a> StatusView<'a> {
    /// The `Ready` condition.
    pub fn ready(self) -> Option<&'a Condition> {
        self.condition("Ready")
    }

    /// `Ready`, if it describes the current spec.
    pub fn current_ready(self) -> Option<&'a Condition> {
        self.ready()
            .filter(|ready| ready.observed_generation == self.generation)
    }

    /// `Ready`, if it is false. The Workspace has then failed, or is waiting.
    pub fn not_ready(self) -> Option<&'a Condition> {
        self.condition_with("Ready", FALSE)
    }

    /// The reason of `Ready`, unless this version does not know it.
    pub fn reason(self) -> Option<Reason> {
        Reason::parse(&self.ready()?.reason)
    }

    /// The class of the reason of `Ready`.
    pub fn class(self) -> Option<ReasonClass> {
        self.ready().map(|ready| ReasonClass::parse(&ready.reason))
    }

    /// Like [`Self::class`], if `Ready` describes the current spec.
    pub fn current_class(self) -> Option<ReasonClass> {
        self.current_ready()
            .map(|ready| ReasonClass::parse(&ready.reason))
    }

    /// Whether `Ready` is true, for a reason that this version knows. A suspended or drifted Workspace can be ready.
    pub fn is_ready(self) -> bool {
        self.condition_with("Ready", TRUE).is_some() && self.class() != Some(ReasonClass::Unrecognized)
    }

    /// Whether `Ready` is unknown, as it is during a run.
    pub(crate) fn is_readiness_unknown(self) -> bool {
        self.condition_with("Ready", UNKNOWN).is_some()
    }

    /// Whether the operator has yet to process the spec, or is working towards a plan or the results of its checks.
    pub fn is_preparing_plan(self) -> bool {
        matches!(
            self.current_class(),
            None | Some(ReasonClass::Working(
                Work::Preparing | Work::Planning | Work::Checking
            ))
        )
    }

    /// Whether the operator cannot compute the Workspace's inputs. The status then still shows the inputs of an earlier
    /// revision.
    pub fn has_outdated_inputs(self) -> bool {
        self.class().is_some_and(ReasonClass::has_outdated_inputs)
    }
}

/// The other conditions.
impl<'a> StatusView<'a> {
    /// Whether the Workspace has a problem that a user must fix.
    pub fn is_stalled(self) -> bool {
        self.condition_with("Stalled", TRUE).is_some()
    }

    /// Whether the operator is working on the Workspace, or will try again.
    pub fn is_reconciling(self) -> bool {
        self.condition_with("Reconciling", TRUE).is_some()
    }

    /// Whether the operator is working on the Workspace now. A drift check or a wait for a retry does not count.
    pub fn is_progressing(self) -> bool {
        let reconciling = self.condition_with("Reconciling", TRUE);
        reconciling.is_some_and(|condition| condition.reason == Reason::Progressing.as_str())
    }

    /// The `AwaitingApproval` condition, whose reason says why the plan needs approval.
    pub fn approval_request(self) -> Option<&'a Condition> {
        self.condition_with("AwaitingApproval", TRUE)
    }

    /// The `Applied` condition, if the last apply failed. It remains until an apply succeeds or a plan is empty.
    ///
    /// An apply that a user cancelled also makes the condition false, but has not failed.
    pub fn failed_apply(self) -> Option<&'a Condition> {
        self.condition_with("Applied", FALSE)
            .filter(|applied| applied.reason != Reason::Cancelled.as_str())
    }

    /// The `SourceReady` condition, if it is false. `Ready` can still be true, because a failed poll of the source does
    /// not change it.
    pub fn failed_source(self) -> Option<&'a Condition> {
        self.condition_with("SourceReady", FALSE)
    }

    /// The `Replicated` condition, if it is false. `Ready` can still be true.
    pub fn failed_replica(self) -> Option<&'a Condition> {
        self.condition_with("Replicated", FALSE)
    }

    /// Whether the last drift check found drift that is not ignored.
    pub fn is_drifted(self) -> bool {
        self.condition_with("Drifted", TRUE).is_some()
    }

    /// Whether the status has the result of a drift check. It has none if drift detection is disabled.
    pub fn reports_drift(self) -> bool {
        self.condition("Drifted").is_some()
    }

    fn condition(self, type_: &str) -> Option<&'a Condition> {
        self.status
            .conditions
            .iter()
            .find(|condition| condition.type_ == type_)
    }

    fn condition_with(self, type_: &str, value: &str) -> Option<&'a Condition> {
        self.condition(type_)
            .filter(|condition| condition.status == value)
    }
}

/// The plan, its obstacles and the run.
impl<'a> StatusView<'a> {
    /// The obstacles, or none if the status describes an earlier spec.
    pub fn current_obstacles(self) -> &'a [Obstacle] {
        if self.is_current() {
            &self.status.obstacles
        } else {
            &[]
        }
    }

    /// How the latest plan has fared at the gate.
    pub fn approval_state(self) -> Option<ApprovalState> {
        self.status.approval.as_ref().map(|approval| approval.state)
    }

    /// The latest plan, if it has changes that are not applied yet. Its inputs may be outdated.
    pub fn pending_plan(self) -> Option<&'a PlanStatus> {
        self.status
            .plan
            .as_ref()
            .filter(|plan| plan.standing == Standing::Pending)
    }

    /// The drift that the Workspace has not corrected or recorded yet.
    pub fn pending_drift(self) -> Option<&'a DriftStatus> {
        self.pending_plan()?.drift.as_ref()
    }

    /// Whether the current inputs are applied, and the pending plan has only changes that return after every apply.
    pub fn has_only_recurring_changes(self) -> bool {
        let (Some(plan), Some(inputs)) = (self.pending_plan(), &self.status.inputs) else {
            return false;
        };
        let is_only_recurring = |recurring: &RecurringStatus| recurring.covers(plan.drift.as_ref());
        self.is_current()
            && plan.basis.inputs == inputs.digest
            && plan.recurring.as_ref().is_some_and(is_only_recurring)
    }

    /// Whether an apply of the plan with this digest has started. Such a plan is never applied again, although it remains
    /// pending if the apply fails.
    pub fn has_apply_started(self, digest: &str) -> bool {
        self.status.spent_plans.iter().any(|spent| spent == digest)
    }

    /// The rules that match the latest plan, or could not be evaluated for it.
    pub fn rule_results(self) -> &'a [RuleResult] {
        let rules = self.status.plan.as_ref().and_then(|plan| plan.rules.as_ref());
        rules.map_or(&[], |rules| &rules.results)
    }

    /// The check results for the plan with this digest. The status can also contain results for an earlier plan.
    pub fn checks_of(self, digest: &str) -> impl Iterator<Item = &'a CheckResult> {
        self.status
            .checks
            .iter()
            .filter(move |check| check.digest == digest)
    }

    /// Whether an apply is in progress, even if it is stopping.
    pub fn is_applying(self) -> bool {
        self.status.run.as_ref().is_some_and(|run| match run.phase {
            RunPhase::Applying => true,
            // A plan can be stopping too. Only an apply sets `name`, which names its Run object.
            RunPhase::Stopping => run.name.is_some(),
            RunPhase::Fetching | RunPhase::Planning | RunPhase::Ended => false,
        })
    }

    /// Whether a run was cancelled or has timed out, and is waiting for its operations to finish.
    pub fn is_stopping(self) -> bool {
        self.status
            .run
            .as_ref()
            .is_some_and(|run| run.phase == RunPhase::Stopping)
    }

    /// Whether the last run has ended with changes whose outcome is unknown.
    pub fn has_uncertain_changes(self) -> bool {
        let run = self.status.run.as_ref();
        run.is_some_and(|run| run.phase == RunPhase::Ended && !run.uncertain.is_empty())
    }
}
