//! One Workspace as a row of a list.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{
    ApprovalState, DriftStatus, PlanSummary, Reason, RunPhase, Standing, Workspace, WorkspaceKey,
    WorkspaceStatus,
};
use ashlar_client::{drift, plan, workspace};
use jiff::Timestamp;
use kube::{ResourceExt, api::ObjectMeta};

use super::text::{clip, words};

const MAX_MESSAGE_CHARACTERS: usize = 240;

/// What a Workspace needs, most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Health {
    Uncertain,
    Approval,
    Failed,
    Blocked,
    Drifted,
    Running,
    Waiting,
    Suspended,
    Ready,
}

impl Health {
    pub(crate) const ALL: [Self; 9] = [
        Self::Uncertain,
        Self::Approval,
        Self::Failed,
        Self::Blocked,
        Self::Drifted,
        Self::Running,
        Self::Waiting,
        Self::Suspended,
        Self::Ready,
    ];

    /// The value in a URL, the label, and the CSS class of its color.
    fn names(self) -> [&'static str; 3] {
        match self {
            Self::Uncertain => ["uncertain", "Uncertain changes", "danger"],
            Self::Approval => ["approval", "Needs approval", "warning"],
            Self::Failed => ["failed", "Failed", "danger"],
            Self::Blocked => ["blocked", "Blocked", "danger"],
            Self::Drifted => ["drifted", "Drifted", "accent"],
            Self::Running => ["running", "Running", "info"],
            Self::Waiting => ["waiting", "Waiting", "neutral"],
            Self::Suspended => ["suspended", "Suspended", "neutral"],
            Self::Ready => ["ready", "Ready", "success"],
        }
    }

    pub(crate) fn id(self) -> &'static str {
        self.names()[0]
    }

    pub(crate) fn label(self) -> &'static str {
        self.names()[1]
    }

    pub(crate) fn tone(self) -> &'static str {
        self.names()[2]
    }

    pub(crate) fn needs_person(self) -> bool {
        self <= Self::Drifted
    }

    fn of(workspace: &Workspace, status: &WorkspaceStatus) -> Self {
        let has = |ty: &str, value: &str| {
            status
                .conditions
                .iter()
                .any(|own| own.type_ == ty && own.status == value)
        };
        let reason = workspace::ready(status).and_then(|ready| Reason::parse(&ready.reason));
        let approval = status.approval.as_ref().map(|approval| approval.state);
        let run = status.run.as_ref();
        use Reason::{
            AwaitingWindow, ChangesDeferred, DependencyNotReady, DependentsExist, Frozen, LockHeld, PlanOnly,
        };
        let is_waiting = matches!(
            reason,
            Some(
                AwaitingWindow
                    | Frozen
                    | PlanOnly
                    | DependencyNotReady
                    | DependentsExist
                    | LockHeld
                    | ChangesDeferred
            )
        );
        match () {
            _ if run.is_some_and(|run| run.phase == RunPhase::Ended && !run.uncertain.is_empty()) => {
                Self::Uncertain
            }
            _ if run.is_some_and(|run| matches!(run.phase, RunPhase::Applying | RunPhase::Stopping)) => {
                Self::Running
            }
            _ if has("AwaitingApproval", "True") => Self::Approval,
            _ if workspace.spec.suspend => Self::Suspended,
            // A retry replaces the failure in `Ready`. After a failed apply, the next plan clears `lastFailure`.
            _ if status.last_failure.is_some() && !has("Ready", "True") => Self::Failed,
            _ if matches!(approval, Some(ApprovalState::Denied | ApprovalState::Rejected)) => Self::Blocked,
            _ if workspace::is_working(workspace) => Self::Running,
            _ if (has("Ready", "False") && !is_waiting) || has("SourceReady", "False") => Self::Failed,
            _ if has("Drifted", "True") => Self::Drifted,
            _ if has("Ready", "True") => Self::Ready,
            _ => Self::Waiting,
        }
    }
}

/// The numbers of a plan's changes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Counts {
    pub(crate) add: i64,
    pub(crate) change: i64,
    pub(crate) destroy: i64,
    /// The rest of the one-line summary, such as imports.
    pub(crate) others: String,
}

impl Counts {
    /// Reads the one-line summary, which is all that Runs and previews have.
    pub(crate) fn parse(text: &str) -> Self {
        let mut rest = text;
        let [add, change, destroy] = ['+', '~', '-'].map(|sign| {
            let after = rest.trim_start().strip_prefix(sign).unwrap_or_default();
            let (digits, others) =
                after.split_at(after.find(|c: char| !c.is_ascii_digit()).unwrap_or(after.len()));
            digits.parse().inspect(|_| rest = others).unwrap_or(0)
        });
        Self {
            add,
            change,
            destroy,
            others: rest.trim_start_matches([' ', ',']).to_owned(),
        }
    }

    /// Adds the moves, which the one-line summary omits.
    pub(crate) fn of(summary: &PlanSummary) -> Self {
        match summary.moves {
            0 => Self::parse(&summary.text),
            moves => Self::parse(&format!("{}, {moves} moved", summary.text)),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Summary {
    pub(crate) key: WorkspaceKey,
    pub(crate) labels: BTreeMap<String, String>,
    pub(crate) health: Health,
    pub(crate) reason: String,
    pub(crate) message: String,
    pub(crate) since: Option<Timestamp>,
    /// The digest and the counts of a plan that is not applied yet.
    pub(crate) pending: Option<(String, Counts)>,
    /// The approvals that count towards every requirement.
    pub(crate) approvals: usize,
    pub(crate) is_deleted: bool,
    pub(crate) resources: i64,
    pub(crate) dependencies: BTreeSet<WorkspaceKey>,
    pub(crate) drift: Option<DriftStatus>,
}

impl Summary {
    pub(crate) fn of(workspace: &Workspace) -> Self {
        let absent = WorkspaceStatus::default();
        let status = workspace.status.as_ref().unwrap_or(&absent);
        let (key, health) = (workspace::key(workspace), Health::of(workspace, status));
        let (reason, message) = explanation(status, health);
        let plan = plan::current(workspace).ok();
        let pending = plan.filter(|plan| plan.standing == Standing::Pending);
        let changed_at = workspace::ready(status).map(|ready| ready.last_transition_time.0);
        Self {
            labels: workspace.labels().clone(),
            health,
            reason: words(reason),
            message: clip(message, MAX_MESSAGE_CHARACTERS),
            since: changed_at.max(pending.map(|plan| plan.created_at.0)),
            pending: pending.map(|plan| (plan.digest.clone(), Counts::of(&plan.summary))),
            approvals: status.approval.as_ref().map_or(0, |approval| {
                approval
                    .approvers
                    .iter()
                    .filter(|approver| approver.message.is_none())
                    .count()
            }),
            is_deleted: workspace.metadata.deletion_timestamp.is_some(),
            resources: status.state.as_ref().map_or(0, |state| state.resource_count),
            dependencies: workspace.spec.dependencies(&key.namespace),
            drift: drift::pending(workspace).filter(|drift| drift.count > 0).cloned(),
            key,
        }
    }

    pub(crate) fn undecodable(metadata: &ObjectMeta) -> Self {
        let [name, namespace] =
            [&metadata.name, &metadata.namespace].map(|text| text.as_deref().unwrap_or_default());
        Self {
            key: WorkspaceKey::new(name, None, namespace),
            labels: metadata.labels.clone().unwrap_or_default(),
            health: Health::Failed,
            reason: "Unreadable".to_owned(),
            message: "This version of Ashlar cannot decode the Workspace. Inspect it with kubectl."
                .to_owned(),
            since: None,
            pending: None,
            approvals: 0,
            is_deleted: metadata.deletion_timestamp.is_some(),
            resources: 0,
            dependencies: BTreeSet::new(),
            drift: None,
        }
    }
}

/// The reason and message that explain `health`. `Ready` can be true despite a failed poll, and unknown during a retry.
pub(crate) fn explanation(status: &WorkspaceStatus, health: Health) -> (&str, &str) {
    let find = |ty: &str, value: &str| {
        let condition = status
            .conditions
            .iter()
            .find(|own| own.type_ == ty && own.status == value)?;
        Some((&*condition.reason, &*condition.message))
    };
    let failure = status
        .last_failure
        .as_ref()
        .map(|failure| (&*failure.reason, &*failure.message));
    let specific = match health {
        // The rest of the message explains how to approve without the console.
        Health::Approval => find("AwaitingApproval", "True").map(|(reason, message)| {
            (
                reason,
                message
                    .rsplit_once(" Use `kubectl")
                    .map_or(message, |(start, _)| start),
            )
        }),
        Health::Uncertain => Some((
            "UncertainChanges",
            "A run was interrupted, and some of its changes may have taken effect.",
        )),
        Health::Suspended => Some((
            "Suspended",
            "No plan or apply starts until the Workspace is resumed.",
        )),
        Health::Failed => find("Ready", "False")
            .or(failure)
            .or(find("SourceReady", "False")),
        _ => None,
    };
    let ready = workspace::ready(status).map(|ready| (&*ready.reason, &*ready.message));
    specific
        .or(ready)
        .unwrap_or(("Pending", "The operator has not processed this Workspace yet."))
}

#[cfg(test)]
mod tests {
    use ashlar_api::WorkspaceSpec;
    use serde_json::json;

    use super::*;

    #[test]
    fn conditions_determine_what_a_workspace_needs() {
        for (conditions, expected) in [
            ("", Health::Running),
            ("Ready=True:NoChanges", Health::Ready),
            ("Ready=Unknown:Planning", Health::Running),
            (
                "Ready=False:AwaitingApproval AwaitingApproval=True:ManualApproval",
                Health::Approval,
            ),
            ("Ready=False:InputMissing", Health::Failed),
            ("Ready=False:AReasonOfALaterRelease", Health::Failed),
            (
                "Ready=True:NoChanges SourceReady=False:SourceFailed",
                Health::Failed,
            ),
            (
                "Ready=True:DriftDetected Drifted=True:DriftDetected",
                Health::Drifted,
            ),
            ("Ready=False:AwaitingWindow", Health::Waiting),
        ] {
            let parsed = conditions.split_whitespace().map(|text| {
                let parts = Vec::from_iter(text.split(['=', ':']));
                json!({"type": parts[0], "status": parts[1], "reason": parts[2], "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"})
            });
            let mut workspace = Workspace::new("app", WorkspaceSpec::default());
            workspace.status = serde_json::from_value(json!({"conditions": Vec::from_iter(parsed)})).unwrap();
            assert_eq!(Summary::of(&workspace).health, expected, "{conditions}");
        }
    }

    #[test]
    fn a_summary_loses_no_words() {
        for (text, expected) in [
            ("+1 ~20 -3", (1, 20, 3, "")),
            ("+0 ~0 -0, 2 imported", (0, 0, 0, "2 imported")),
            ("1 to move", (0, 0, 0, "1 to move")),
        ] {
            let counts = Counts::parse(text);
            assert_eq!(
                (counts.add, counts.change, counts.destroy, &*counts.others),
                expected
            );
        }
    }
}
