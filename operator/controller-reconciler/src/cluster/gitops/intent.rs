//! Decides whether the deletion of a Workspace is a removal, or part of a rename, a move or a re-creation. Pure.
//!
//! An *owner* is an Application, a Kustomization or a Helm release. It *desires* the Workspaces that its manifests
//! contain, and *prunes* (deletes) those that they no longer contain. It *claims* a deleted Workspace by applying it
//! again. An owner is *behind* if it has not seen the revision that caused the prune.
//!
//! A *successor* is a Workspace that continues with the state of the deleted one. *Evidence* is any sign that the
//! deletion is not a removal. With evidence, the destroy needs approval.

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
/// error only once it has lasted for another three minutes. An owner that is still behind after `MAX_BEHIND` is assumed
/// not to be working.
const MAX_BEHIND: SignedDuration = SignedDuration::from_secs(600);

/// A deleted Workspace, and what the operator knows about it without asking a tool.
pub(crate) struct Deletion<'a> {
    pub(crate) workspace: &'a Workspace,
    /// The Workspaces of its namespace. This must be the list that was searched for a successor. With a newer list, a
    /// successor that was created in between would count as neither found nor missing.
    pub(crate) local: &'a [Workspace],
    pub(crate) terminating: Option<&'a TerminatingNamespace>,
    /// The owners that its labels and annotations named before the deletion. Empty if this process did not see them.
    pub(crate) earlier_trackers: &'a [Tracker],
    /// Whether the deletion is so recent that the owner's status may not show the prune yet.
    pub(crate) is_recent: bool,
    pub(crate) now: Timestamp,
    /// A cached list of all Applications or Kustomizations is used only if it is not older than this time.
    pub(crate) listed_since: Timestamp,
}

/// The namespace of a deleted Workspace, if it is being deleted too.
pub(crate) struct TerminatingNamespace {
    pub(crate) metadata: ObjectMeta,
    /// The names of the Workspaces whose states have been moved from this namespace to the operator's.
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
    /// The Workspace was pruned by a revision that `owner` has not seen yet. That revision may have moved the manifest
    /// to `owner`, so the destroy waits, at most until the time `until`.
    Behind { owner: ObjectKey, until: Timestamp },
    /// Its owner no longer desires it.
    Removed,
}

/// Why the resources of a deleted Workspace may still be wanted.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum SuccessorEvidence {
    /// This owner desires the Workspace.
    Listed(ObjectKey),
    /// This Application desires a Workspace with this name, which does not exist yet. The Application's status does not
    /// show which state that Workspace will use, so it may be the successor.
    MissingWorkspace(ObjectKey, String),
    /// This owner has failed, so its status does not show what it desires. It is either the Workspace's own, or another
    /// one that may have received the manifest.
    NotCompared(ObjectKey),
    /// This HelmRelease is not being deleted, but its Helm release is uninstalled or unreadable. Flux uninstalls a release
    /// before it retries an installation, and if the name of the chart or of the release changes.
    MayReinstall(ObjectKey),
    /// A sync has applied the Workspace again after its deletion.
    ClaimedAgain,
    /// This Kustomization has applied the terminating Namespace again. It cannot apply a Workspace there until the old
    /// Namespace is gone.
    ClaimedNamespace(ObjectKey),
    /// The Workspace with this name, in the same Application, waits to take over the state of a third one. That is a
    /// rename, so the deleted Workspace may have been renamed too.
    Sibling(String),
    /// `successor` looks like the successor, but uses a different state.
    OtherState {
        successor: ObjectKey,
        /// The fields that `successor` needs in order to use the deleted Workspace's state. `None` if it is in another
        /// namespace.
        correction: Option<String>,
    },
    /// An earlier reconcile found evidence, and no owner has shown a removal since. The evidence outlasts its owner, so
    /// that deleting a stuck Application does not start the destroy.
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
    /// The owner is not being deleted. Holds the time at which it last compared its manifests with the cluster.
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

    /// Whether an owner has yet to create the Workspace `desired`, for the first time or again. It is then unknown
    /// which state that Workspace will use.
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
    /// Whether the owner has withdrawn a claim that it made at the time `claimed`. It has if it is being deleted, or
    /// has compared its manifests since. Call this only for an owner that does not list the Workspace.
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
            Self::MayReinstall(owner) => format!(
                "{owner} still exists, but its Helm release is uninstalled or unreadable, so it may install this Workspace again."
            ),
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

    // `secretSuffix` is immutable, so a user corrects a successor that names the wrong state by deleting it and
    // creating it again. Earlier evidence stays valid while such a Workspace is awaited.
    let mut desired = read().flat_map(|finding| &finding.desired);
    if was_desired(deletion.workspace) && desired.any(|key| deletion.awaits_creation(key)) {
        return Intent::Desired(SuccessorEvidence::Earlier);
    }

    // In a cascade, the owner is being deleted together with its objects.
    let is_cascade = owners.contains(&Owner::Terminating {
        deletes_objects: true,
    });
    if let Some(owner) = read().find_map(|finding| finding.behind.clone()) {
        // Earlier evidence stays valid while another owner is behind. A cascade ends that, unless that owner is a
        // Kustomization: it may still have failed, and does not show this while it retries or applies the fix.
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

/// Finds evidence in the Workspaces themselves: a new claim on the deleted one, or a sibling that is being renamed.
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

/// Finds a *sibling*: another Workspace of the same Application that waits to take over the state of a third one.
///
/// A sibling shows that a rename is in progress, so the successor of the deleted Workspace may be yet to come. This
/// applies only to Argo CD. Flux and Helm apply before they prune, so their successors already exist.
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
        others().any(|third| {
            third.metadata.name != sibling.metadata.name && secret_of(third).as_ref() == Some(&secret)
        })
    };
    others().find(|sibling| is_waiting(sibling) && shares_state(sibling))
}

/// Whether the last reconcile found evidence.
fn was_desired(workspace: &Workspace) -> bool {
    workspace.status.as_ref().and_then(still_desired).is_some()
}

/// The condition `StillDesired`, if the last reconcile found evidence.
pub(super) fn still_desired(status: &WorkspaceStatus) -> Option<&Condition> {
    let mut conditions = status.conditions.iter();
    conditions.find(|condition| condition.type_ == STILL_DESIRED && condition.status == "True")
}
