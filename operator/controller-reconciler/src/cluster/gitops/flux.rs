//! Finds what the Flux Kustomizations show about a deleted Workspace.
//!
//! The Workspace's *own* Kustomization is the one that its labels name; `tracker` is the key in those labels. A *peer*
//! is another Kustomization to which the same commit may have moved the Workspace's manifest.
//!
//! The result is a *finding*, which `intent` combines with those of the other tools; see the [parent module](super).
//! The finding has *evidence* that the deletion is a rename or a move in three cases:
//!
//! - A Kustomization's inventory lists the Workspace.
//! - A peer has failed. Its inventory is then outdated, so the peer may have the manifest without listing it.
//! - A Kustomization has applied the terminating namespace again.
//!
//! A peer that has yet to apply the commit is *behind*, and the destroy waits for it.

use std::collections::BTreeSet;

use jiff::Timestamp;
use kube::{Client, api::ObjectMeta};
use serde_json::Value;

use super::{
    intent::{Deletion, Owner, SuccessorEvidence, ToolFinding},
    json::{self, items, string, text},
    lists::Lists,
    tracker::{Tracker, synced_at, trackers},
};
use crate::cluster::{dependencies::key_of, watches::index::ObjectKey};

/// An ID in the inventory is `NAMESPACE_NAME_GROUP_KIND`.
const WORKSPACE_SUFFIX: &str = "_ashlar.dev_Workspace";
/// The reasons of `Ready` after a failure that precedes the update of the inventory.
const APPLY_FAILURES: [&str; 2] = ["BuildFailed", "ReconciliationFailed"];

pub(super) struct Kustomization {
    pub(super) key: ObjectKey,
    /// Its state as the owner of the Workspaces that name it: active, terminating or unreadable.
    role: Owner,
    /// Whether it applies to the cluster of a kubeconfig.
    is_remote: bool,
    is_suspended: bool,
    is_ready: bool,
    is_reconciling: bool,
    has_failed: bool,
    /// Since when it has failed to apply the same manifests. The time comes from `status.history`, because each retry
    /// resets the time of `Ready`. The history omits failed builds, so they have no time.
    failed_since: Option<Timestamp>,
    source: Option<ObjectKey>,
    applied_revision: Option<String>,
    /// The last revision that it has begun to apply.
    attempted_revision: Option<String>,
    target_namespace: Option<String>,
    /// The namespaces in the inventory.
    applied_namespaces: BTreeSet<String>,
    /// The Workspaces in the inventory, as `NAMESPACE_NAME`.
    workspaces: Vec<String>,
}

impl Kustomization {
    pub(super) fn decode(object: &Value) -> Self {
        let spec = &object["spec"];
        let status = &object["status"];
        let key = json::key("Kustomization", &object["metadata"], "");
        let source = &spec["sourceRef"];

        let entries = items(&status["inventory"]["entries"]).iter();
        let ids: Vec<_> = entries.filter_map(|entry| text(&entry["id"])).collect();
        let namespaces = ids.iter().copied().filter_map(|id| id.split('_').next());
        let workspaces = ids.iter().filter_map(|id| id.strip_suffix(WORKSPACE_SUFFIX));

        let mut conditions = items(&status["conditions"]).iter();
        let ready = conditions.find(|condition| condition["type"] == "Ready");
        let reason = ready.and_then(|ready| text(&ready["reason"]));

        let applied_revision = string(&status["lastAppliedRevision"]);
        let latest = &status["history"][0];
        let is_failing = latest["lastReconciledStatus"] == "ReconciliationFailed"
            && latest["metadata"]["revision"] == status["lastAttemptedRevision"];

        Self {
            role: decode_role(object, ready),
            is_remote: spec["kubeConfig"].is_object(),
            is_suspended: spec["suspend"] == true,
            is_ready: ready.is_some_and(|ready| ready["status"] == "True"),
            is_reconciling: ready.is_some_and(|ready| ready["status"] == "Unknown"),
            has_failed: reason.is_some_and(|reason| APPLY_FAILURES.contains(&reason)),
            failed_since: json::time(&latest["firstReconciled"]).filter(|_| is_failing),
            source: text(&source["kind"]).map(|kind| json::key(kind, source, &key.namespace)),
            attempted_revision: string(&status["lastAttemptedRevision"]).or(applied_revision.clone()),
            applied_revision,
            target_namespace: string(&spec["targetNamespace"]),
            applied_namespaces: namespaces.map(str::to_owned).collect(),
            workspaces: workspaces.map(str::to_owned).collect(),
            key,
        }
    }

    fn is_active(&self) -> bool {
        matches!(self.role, Owner::Active(_))
    }

    /// Whether it deploys the same source to the namespace, and has not completed the revision that pruned the Workspace.
    fn lacks_revision_of(&self, own: &Self, namespace: &str) -> bool {
        self.source.is_some()
            && self.source == own.source
            && self.deploys_to(namespace)
            && own.attempted_revision.is_some()
            && self.applied_revision != own.attempted_revision
    }

    /// Whether it has yet to complete an attempt at the revision of `own`.
    ///
    /// With `dependsOn`, a Kustomization applies a revision only after the one that pruned the Workspace is ready.
    fn is_behind(&self, own: &Self) -> bool {
        let differs = self.attempted_revision.is_some() && self.attempted_revision != own.attempted_revision;
        !self.is_suspended && (self.is_reconciling || differs)
    }

    /// Whether this Kustomization may be about to take the place of `own`, which is gone, terminating or without an
    /// inventory. The revision that removed `own` is unknown, so any related Kustomization that is not ready and
    /// deploys to `namespace` counts.
    ///
    /// While `own` exists, a Kustomization is related if it has the same source. Once `own` is gone, its source is
    /// unknown. `targetNamespace` alone shows no relation, because any tenant can set it. A related Kustomization must
    /// then be in the namespace of `tracker` or of the Workspace, or have applied objects to the Workspace's namespace.
    fn may_replace(&self, own: Option<&Self>, tracker: &ObjectKey, namespace: &str) -> bool {
        let is_related = match own {
            Some(own) => own.source == self.source,
            None => {
                self.key.namespace == tracker.namespace
                    || self.key.namespace == namespace
                    || self.applied_namespaces.contains(namespace)
            }
        };
        !self.is_ready && self.deploys_to(namespace) && is_related
    }

    fn desired(&self) -> impl Iterator<Item = ObjectKey> {
        let names = self.workspaces.iter().filter_map(|id| id.split_once('_'));
        names.map(|(namespace, name)| ObjectKey::new("Workspace", namespace, name))
    }

    fn deploys_to(&self, namespace: &str) -> bool {
        self.target_namespace.as_deref() == Some(namespace) || self.applied_namespaces.contains(namespace)
    }

    /// Whether it has failed, so that it may have the Workspace's manifest without listing it. A failure is ignored if
    /// it began long before the deletion and the inventory has no Workspaces.
    fn has_related_failure(&self, deletion: &Deletion<'_>) -> bool {
        let is_unrelated = self.workspaces.is_empty() && deletion.is_unrelated_failure(self.failed_since);
        self.has_failed && !is_unrelated
    }
}

/// Determines whether a Kustomization is terminating, has no inventory, or is active. `ready` is its condition `Ready`.
fn decode_role(object: &Value, ready: Option<&Value>) -> Owner {
    let spec = &object["spec"];
    if object["metadata"]["deletionTimestamp"].is_string() {
        let prunes = match text(&spec["deletionPolicy"]) {
            None | Some("MirrorPrune") => spec["prune"] == true,
            Some(policy) => policy != "Orphan",
        };
        return Owner::Terminating {
            deletes_objects: prunes && spec["suspend"] != true,
        };
    }
    if !object["status"]["inventory"].is_object() {
        return Owner::Unreadable;
    }

    // Every reconcile makes the condition unknown, so it became true at the end of the last one.
    let succeeded = ready.filter(|ready| ready["status"] == "True");
    Owner::Active(succeeded.and_then(|ready| json::time(&ready["lastTransitionTime"])))
}

/// Returns the finding for Flux. It reads the Workspace's own Kustomization first, because evidence there makes the
/// list of all others unnecessary.
pub(super) async fn read(
    lists: &Lists<Kustomization>,
    client: &Client,
    tracker: &ObjectKey,
    deletion: &Deletion<'_>,
) -> Result<ToolFinding, String> {
    let workspace = key_of(deletion.workspace);
    let id = format!("{}_{}", workspace.namespace, workspace.name);
    let evidence = |found: &Kustomization| {
        (found.is_active() && found.workspaces.contains(&id))
            .then(|| SuccessorEvidence::Listed(found.key.clone()))
    };

    let named = lists.named(client, &tracker.name, deletion.now).await?;
    let own = named.iter().find(|found| found.key == *tracker);
    let mut finding = ToolFinding {
        owner: own.map_or(Owner::Unreadable, |own| own.role),
        evidence: own.and_then(evidence),
        ..ToolFinding::default()
    };
    if finding.evidence.is_some() {
        return Ok(finding);
    }

    let all = lists.all(client, deletion.listed_since).await?;
    let others = all.iter().filter(|other| {
        other.key != *tracker && !other.is_remote && !matches!(other.role, Owner::Terminating { .. })
    });
    let listed = others.clone().find_map(evidence);
    finding.evidence = listed.or_else(|| find_namespace_claim(&all, &deletion.terminating?.metadata));

    let desired = others.clone().flat_map(Kustomization::desired);
    finding.desired = desired
        .filter(|key| key.namespace == workspace.namespace)
        .collect();

    let peers = match own {
        Some(own) if own.is_active() => {
            finding.desired.extend(own.desired());
            Peers::of_active(own, others, &workspace.namespace, deletion)
        }
        _ => Peers::of_inactive(own, tracker, others, &workspace.namespace, deletion),
    };
    let failure = peers
        .failed
        .map(|other| SuccessorEvidence::NotCompared(other.key.clone()));
    finding.evidence = finding.evidence.or(failure);
    finding.behind = peers.behind.map(|other| other.key.clone());
    Ok(finding)
}

/// The first peer that has failed, and the first that is behind. Either may have the Workspace's manifest, although its
/// inventory does not list the Workspace yet.
struct Peers<'a> {
    failed: Option<&'a Kustomization>,
    behind: Option<&'a Kustomization>,
}

impl<'a> Peers<'a> {
    /// Compares the `others` with the revision of `own`, which pruned the Workspace.
    fn of_active(
        own: &Kustomization,
        others: impl Iterator<Item = &'a Kustomization> + Clone,
        namespace: &str,
        deletion: &Deletion<'_>,
    ) -> Self {
        let mut peers = others.filter(|other| other.lacks_revision_of(own, namespace));
        let failed = peers.clone().find(|other| {
            other.has_related_failure(deletion) && other.attempted_revision == own.attempted_revision
        });
        let behind = peers.find(|other| other.is_behind(own));
        Self { failed, behind }
    }

    /// For an `own` Kustomization that is gone, terminating or without an inventory, so that the revision of the prune is unknown.
    fn of_inactive(
        own: Option<&Kustomization>,
        tracker: &ObjectKey,
        others: impl Iterator<Item = &'a Kustomization> + Clone,
        namespace: &str,
        deletion: &Deletion<'_>,
    ) -> Self {
        let mut peers = others.filter(|other| other.may_replace(own, tracker, namespace));
        let failed = peers.clone().find(|other| {
            // If `own` is gone, its source is unknown, so any failed application in the namespace would be evidence. To
            // avoid that, a peer then counts only if it has Workspaces or has never applied a revision.
            let is_candidate =
                own.is_some() || !other.workspaces.is_empty() || other.applied_revision.is_none();
            is_candidate
                && other.applied_revision != other.attempted_revision
                && other.has_related_failure(deletion)
        });
        let behind = peers.find(|other| !other.is_suspended);
        Self { failed, behind }
    }
}

/// Finds a Kustomization that applied the terminating namespace after its deletion.
///
/// Flux applies a Namespace first, and applies the objects in it only once it is ready. A terminating Namespace is
/// never ready, so the Namespace is the only object that shows the new owner.
fn find_namespace_claim(all: &[Kustomization], namespace: &ObjectMeta) -> Option<SuccessorEvidence> {
    let deleted = namespace.deletion_timestamp.as_ref()?.0;
    // A write in the same second as the deletion counts as later. Flux does not prune an object with another owner's
    // labels, so an earlier write would have prevented the deletion.
    let claimed = synced_at(namespace).filter(|written| *written >= deleted)?;
    let claimant = trackers(namespace)
        .into_iter()
        .find_map(|tracker| match tracker {
            Tracker::Kustomization(key) => Some(key),
            Tracker::Application(_) | Tracker::Release(_) => None,
        })?;

    let found = all.iter().find(|found| found.key == claimant);
    let has_withdrawn = found.is_some_and(|found| found.role.has_withdrawn(claimed));
    (!has_withdrawn).then_some(SuccessorEvidence::ClaimedNamespace(claimant))
}
