//! Decides whether the deletion of a Workspace is a removal, or part of a rename, a move or a re-creation. Pure.
//!
//! An *owner* is an Application, a Kustomization or a Helm release. It *desires* the Workspaces that its manifests contain, and
//! *claims* a deleted Workspace by applying it again. An owner is *behind* if it has not seen the revision that caused the prune.

use ashlar_api::{Workspace, WorkspaceStatus};
use ashlar_controller_model::reporting::bookkeeping::RecordedEvidence;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::{ResourceExt, api::ObjectMeta};

use super::tracker::{Tracker, claimed_at, has_same_application};
use crate::cluster::{dependencies::dependents::secret_of, watches::index::ObjectKey};

/// The type of the condition that records evidence.
pub(crate) const STILL_DESIRED: &str = "StillDesired";

/// How long a destroy waits for an owner that is behind. By default, Argo CD polls every three minutes, and reports an
/// error only at the first poll three minutes after it occurred. An owner that is still behind after this time is not
/// working.
const MAX_BEHIND: SignedDuration = SignedDuration::from_secs(600);

/// A deleted Workspace, and what the operator knows about it without asking a tool.
pub(crate) struct Deletion<'a> {
    pub(crate) workspace: &'a Workspace,
    /// The Workspaces of its namespace. Use the list that was searched for a successor, or one could appear unnoticed.
    pub(crate) local: &'a [Workspace],
    pub(crate) terminating: Option<&'a TerminatingNamespace>,
    /// Its trackers before the deletion. Empty if this process did not see them.
    pub(crate) earlier_trackers: &'a [Tracker],
    /// Whether its owner has had no time to report a prune.
    pub(crate) is_recent: bool,
    pub(crate) now: Timestamp,
    /// A list of all Applications or Kustomizations from before this time is not used.
    pub(crate) listed_since: Timestamp,
}

/// The namespace of a deleted Workspace, if it is being deleted too.
pub(crate) struct TerminatingNamespace {
    pub(crate) metadata: ObjectMeta,
    /// The names of the Workspaces whose states have been moved out of it.
    pub(crate) state_owners: Vec<String>,
}

/// What the GitOps tools intend with the deletion of a Workspace.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Intent {
    /// The Workspace is not tracked, its owner is unreadable, or nothing was read.
    #[default]
    NoEvidence,
    /// There is evidence of a rename, a move or a re-creation.
    Desired(SuccessorEvidence),
    /// A request failed, so evidence may exist.
    Failed(String),
    /// The Workspace was pruned, but `owner` has not seen that revision, which may have moved the manifest there.
    Behind { owner: ObjectKey, until: Timestamp },
    /// Its owner no longer desires it.
    Removed,
}

/// Why the resources of a deleted Workspace may still be wanted.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum SuccessorEvidence {
    /// This owner desires the Workspace.
    Listed(ObjectKey),
    /// This Application desires a Workspace with this name, which does not exist. Its status does not show that one's state.
    MissingWorkspace(ObjectKey, String),
    /// The Workspace's owner, or another one that may have received the manifest, failed. Its status does not show what it desires.
    NotCompared(ObjectKey),
    /// A sync has applied the Workspace again after its deletion.
    ClaimedAgain,
    /// This Kustomization applied the terminating Namespace, and applies no Workspace until that is gone.
    ClaimedNamespace(ObjectKey),
    /// This Workspace of the same Application waits for the state of another one.
    Sibling(String),
    /// This Workspace looks like the successor, but has another state.
    OtherState {
        successor: ObjectKey,
        /// The fields that would name the deleted Workspace's state. `None` if the successor is in another namespace.
        correction: Option<String>,
    },
    /// There was evidence, and no owner has shown a removal since. Deleting a stuck Application must not start the destroy.
    Earlier,
}

/// What one tool shows.
#[derive(Debug, Default, PartialEq)]
pub(super) struct ToolFinding {
    pub(super) owner: Owner,
    pub(super) evidence: Option<SuccessorEvidence>,
    /// Another owner that has not seen the revision of the prune.
    pub(super) behind: Option<ObjectKey>,
    /// The Workspaces that the owner desires, and those that other owners desire in the same namespace.
    pub(super) desired: Vec<ObjectKey>,
    /// When the owner's latest sync began, if the tool reports it.
    pub(super) sync_started: Option<Timestamp>,
}

/// The Application, Kustomization or release that the Workspace's tracker names.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Owner {
    /// The tool does not track the Workspace.
    Untracked,
    #[default]
    Unreadable,
    /// It is not being deleted, and was last compared with its manifests at this time.
    Active(Option<Timestamp>),
    Terminating {
        deletes_objects: bool,
    },
}

impl Deletion<'_> {
    /// Whether the Workspace with this name is yet to be created, and so may be a successor.
    ///
    /// In a terminating namespace, all Workspaces are deleted and may be created again. A name then counts as missing
    /// unless its Workspace is known to have another state.
    pub(super) fn is_missing(&self, name: &str) -> bool {
        let found = self.local.iter().find(|other| other.name_any() == name);
        match (found, self.terminating) {
            (found, None) => found.is_none(),
            (Some(other), Some(_)) => secret_of(other) == secret_of(self.workspace),
            (None, Some(namespace)) => !namespace.state_owners.iter().any(|owner| owner == name),
        }
    }

    /// Whether an owner has to create this desired Workspace, for the first time or again. Its next spec is then unknown.
    fn awaits_creation(&self, desired: &ObjectKey) -> bool {
        let is_deleted = |other: &Workspace| {
            other.name_any() == desired.name && other.metadata.deletion_timestamp.is_some()
        };
        if self.workspace.metadata.namespace.as_ref() != Some(&desired.namespace) {
            return false;
        }
        self.is_missing(&desired.name) || (self.terminating.is_none() && self.local.iter().any(is_deleted))
    }

    /// Whether a failure that began at this time is too old to come from the revision that pruned the Workspace.
    pub(super) fn is_unrelated_failure(&self, since: Option<Timestamp>) -> bool {
        let deleted = self.workspace.metadata.deletion_timestamp.as_ref();
        let times = since.zip(deleted);
        times.is_some_and(|(since, deleted)| deleted.0.duration_since(since) > MAX_BEHIND)
    }
}

impl Owner {
    /// Whether the owner has withdrawn a claim that it made at the time `claimed`: it is being deleted, or has compared
    /// its manifests since. Call this only for an owner that does not list the Workspace.
    pub(super) fn has_withdrawn(self, claimed: Timestamp) -> bool {
        match self {
            Self::Terminating { .. } => true,
            Self::Active(compared) => compared > Some(claimed),
            Self::Untracked | Self::Unreadable => false,
        }
    }
}

impl Intent {
    pub(crate) fn evidence(&self) -> Option<&SuccessorEvidence> {
        match self {
            Self::Desired(evidence) => Some(evidence),
            Self::NoEvidence | Self::Failed(_) | Self::Behind { .. } | Self::Removed => None,
        }
    }
}

impl SuccessorEvidence {
    /// What the next reconcile needs to know about this evidence.
    pub(crate) fn to_record(&self) -> RecordedEvidence {
        match self {
            Self::OtherState { successor, .. } => RecordedEvidence::Lookalike(successor.clone()),
            _ => RecordedEvidence::Other,
        }
    }

    pub(crate) fn message(&self) -> String {
        match self {
            Self::Listed(owner) => format!(
                "{owner} still desires this Workspace, so the deletion may be a move or a forced sync."
            ),
            Self::MissingWorkspace(owner, name) => format!(
                "{owner} has not yet created Workspace {:?}, which may take over this state.",
                format!("{name:.253}")
            ),
            Self::NotCompared(owner) if owner.kind == "Application" => {
                format!("{owner} cannot compare its manifests, so it may desire this Workspace.")
            }
            Self::NotCompared(owner) => {
                format!("{owner} cannot build or apply its manifests, so it may desire this Workspace.")
            }
            Self::ClaimedAgain => {
                "A sync applied this Workspace after its deletion, so the deletion may be a move or may have been reverted."
                    .to_owned()
            }
            Self::ClaimedNamespace(owner) => format!(
                "{owner} applied the namespace after its deletion, so it may also desire this Workspace."
            ),
            Self::Sibling(name) => format!(
                "Workspace {name:?} of the same Application awaits a handover, so this one may have been renamed too."
            ),
            Self::OtherState { successor, correction } => {
                let cause = match correction {
                    Some(_) => "it names another state",
                    None => "a state does not follow a Workspace to another namespace",
                };
                format!("{successor} may replace this one, but {cause}. It may therefore create duplicate resources.")
            }
            Self::Earlier => {
                "This Workspace or a successor was still desired after the deletion, and nothing shows that this has changed."
                    .to_owned()
            }
        }
    }
}

/// Combines the findings of the tools. Evidence from one tool counts even if the request to another has failed.
pub(super) fn decide(findings: &[Result<ToolFinding, String>], deletion: &Deletion<'_>) -> Intent {
    let read = || findings.iter().flatten();
    if let Some(evidence) = read().find_map(|finding| finding.evidence.clone()) {
        return Intent::Desired(evidence);
    }
    if let Some(error) = findings.iter().find_map(|finding| finding.as_ref().err()) {
        return Intent::Failed(error.clone());
    }

    // From here on, an active owner is one that no longer desires the Workspace.
    let owners: Vec<_> = read()
        .map(|finding| finding.owner)
        .filter(|owner| *owner != Owner::Untracked)
        .collect();
    if let Some(evidence) = find_in_workspaces(&owners, deletion) {
        return Intent::Desired(evidence);
    }

    // `secretSuffix` is immutable, so a successor that named the wrong state is deleted and created again.
    let mut desired = read().flat_map(|finding| &finding.desired);
    if was_desired(deletion.workspace) && desired.any(|key| deletion.awaits_creation(key)) {
        return Intent::Desired(SuccessorEvidence::Earlier);
    }

    let is_cascade = owners.contains(&Owner::Terminating {
        deletes_objects: true,
    });
    if let Some(owner) = read().find_map(|finding| finding.behind.clone()) {
        // A Kustomization does not show its failure while it retries, or while it applies the fix.
        if was_desired(deletion.workspace) && (!is_cascade || owner.kind == "Kustomization") {
            return Intent::Desired(SuccessorEvidence::Earlier);
        }

        let deleted_at = deletion.workspace.metadata.deletion_timestamp.as_ref();
        let until = deleted_at.and_then(|time| time.0.checked_add(MAX_BEHIND).ok());
        if let Some(until) = until
            && until > deletion.now
        {
            return Intent::Behind { owner, until };
        }
    }

    if is_cascade || owners.iter().any(|owner| matches!(owner, Owner::Active(_))) {
        Intent::Removed
    } else if was_desired(deletion.workspace) {
        Intent::Desired(SuccessorEvidence::Earlier)
    } else {
        Intent::NoEvidence
    }
}

/// The evidence that needs no access to an owner.
fn find_in_workspaces(owners: &[Owner], deletion: &Deletion<'_>) -> Option<SuccessorEvidence> {
    if let Some(claimed) = claimed_at(&deletion.workspace.metadata, deletion.earlier_trackers) {
        // Any of the owners may have made the claim.
        if owners.is_empty() || !owners.iter().all(|owner| owner.has_withdrawn(claimed)) {
            return Some(SuccessorEvidence::ClaimedAgain);
        }
    }

    if owners
        .iter()
        .any(|owner| matches!(owner, Owner::Terminating { .. }))
    {
        return None;
    }
    find_sibling(deletion).map(|sibling| SuccessorEvidence::Sibling(sibling.name_any()))
}

/// Finds another Workspace of the same Application that waits for a state that a third Workspace names.
///
/// Flux and Helm apply before they prune, so only a sibling in an Application suggests a successor that is yet to come.
fn find_sibling<'a>(deletion: &Deletion<'a>) -> Option<&'a Workspace> {
    let own = &deletion.workspace.metadata;
    let others = || {
        deletion
            .local
            .iter()
            .filter(|other| other.metadata.name != own.name)
    };

    let is_waiting = |sibling: &Workspace| {
        let lacks_state = sibling.status.iter().all(|status| status.state.is_none());
        lacks_state
            && sibling.metadata.deletion_timestamp.is_none()
            && has_same_application(own, &sibling.metadata)
    };
    let shares_state = |sibling: &Workspace| {
        let Some(secret) = secret_of(sibling) else {
            return false;
        };
        others().any(|owner| {
            owner.metadata.name != sibling.metadata.name && secret_of(owner).as_ref() == Some(&secret)
        })
    };
    others().find(|sibling| is_waiting(sibling) && shares_state(sibling))
}

/// Whether the last reconcile found evidence.
fn was_desired(workspace: &Workspace) -> bool {
    workspace.status.as_ref().and_then(still_desired).is_some()
}

/// The condition, if the last reconcile found evidence.
pub(super) fn still_desired(status: &WorkspaceStatus) -> Option<&Condition> {
    let mut conditions = status.conditions.iter();
    conditions.find(|condition| condition.type_ == STILL_DESIRED && condition.status == "True")
}
