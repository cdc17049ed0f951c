//! The few fields of an Argo CD Application that the operator uses. Pure.
//!
//! Argo CD *compares* an Application when it renders the manifests and lists their objects in `status.resources`. A
//! *sync* applies those manifests, and *prunes* the objects that the manifests no longer contain. The sync reports its
//! results in `status.operationState`. Either part of the status can be the newer one, so an `Entry` combines what both
//! say about one object.
//!
//! `argo` uses the result to find out why a Workspace was deleted, and `sync_wait` to find out what a sync waits for.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde_json::Value;

use super::{
    json::{self, items, string, text},
    source::{Source, has_failed_hydration},
    tracker::Instance,
};
use crate::cluster::watches::index::ObjectKey;

/// The prefix of the finalizers with which Argo CD deletes an Application's objects.
const CASCADE_FINALIZER: &str = "resources-finalizer.argocd.argoproj.io";
const IN_CLUSTER: [&str; 2] = ["https://kubernetes.default.svc", "in-cluster"];
/// The types of the conditions that explain the sync status `Unknown`.
const COMPARISON_ERRORS: [&str; 3] = ["ComparisonError", "InvalidSpecError", "UnknownError"];

/// An Argo CD Application. It does not implement `Debug`, because a URL can contain credentials.
pub(super) struct Application {
    /// The kind, namespace and name of the Application.
    pub(super) key: ObjectKey,
    /// The namespace of the Argo CD instance that manages it.
    controller_namespace: Option<String>,
    pub(super) project: Option<String>,
    /// The address or name of the destination. `None` if it is the Application's own cluster, or is missing.
    pub(super) cluster: Option<String>,
    /// The namespace of the destination.
    pub(super) destination: Option<String>,
    /// The namespace of the destination, and those of all objects in `status.resources`.
    pub(super) namespaces: BTreeSet<String>,
    pub(super) deleted_at: Option<Timestamp>,
    /// Whether it is being deleted, and deletes its objects too.
    pub(super) cascades: bool,
    /// Whether the last comparison with the manifests succeeded.
    pub(super) is_compared: bool,
    /// Whether the last comparison or hydration failed. Before the first comparison, this and `is_compared` are both false.
    pub(super) has_failed: bool,
    /// Since when the comparison has failed with the same message.
    pub(super) failed_since: Option<Timestamp>,
    /// When Argo CD last resolved the sources for a comparison.
    pub(super) compared_at: Option<Timestamp>,
    pub(super) sources: Vec<Source>,
    pub(super) is_syncing: bool,
    /// When the latest sync began.
    pub(super) sync_started: Option<Timestamp>,
    /// The Application's Workspaces. While a sync runs, the list also has the other objects that are out of sync. It is
    /// empty for an Application without Workspaces.
    pub(super) entries: Vec<Entry>,
}

/// An item of `status.resources`.
pub(super) struct Entry {
    pub(super) group: String,
    pub(super) key: ObjectKey,
    /// Whether the Application's manifests contain the object.
    pub(super) is_desired: bool,
    pub(super) requires_pruning: bool,
    /// Whether a sync may have pruned the object since the comparison.
    pub(super) may_be_pruned: bool,
    /// Whether the object differs from its manifest, and the running sync has not applied that manifest.
    pub(super) is_unapplied: bool,
    /// Whether the running sync waits for the object to become healthy, or to be deleted.
    pub(super) is_awaited: bool,
}

impl Application {
    pub(super) fn decode(object: &Value) -> Self {
        let metadata = &object["metadata"];
        let spec = &object["spec"];
        let status = &object["status"];

        let target = &spec["destination"];
        let destination = text(&target["namespace"]);
        let namespaces = items(&status["resources"])
            .iter()
            .filter_map(|item| text(&item["namespace"]));
        let cluster = text(&target["server"])
            .or(text(&target["name"]))
            .map(|cluster| cluster.trim_end_matches('/'))
            .filter(|cluster| !IN_CLUSTER.contains(cluster));

        let deleted_at = json::time(&metadata["deletionTimestamp"]);
        let mut finalizers = items(&metadata["finalizers"]).iter().filter_map(text);

        let has_failed = status["sync"]["status"] == "Unknown";
        let is_compared = match text(&status["sync"]["status"]) {
            Some(_) => !has_failed,
            None => status["resources"].is_array(),
        };
        let errors = items(&status["conditions"]).iter().filter(|condition| {
            has_failed && text(&condition["type"]).is_some_and(|name| COMPARISON_ERRORS.contains(&name))
        });

        Self {
            key: json::key("Application", metadata, ""),
            controller_namespace: string(&status["controllerNamespace"]),
            project: string(&spec["project"]),
            cluster: cluster.map(str::to_owned),
            destination: destination.map(str::to_owned),
            namespaces: namespaces.chain(destination).map(str::to_owned).collect(),
            deleted_at,
            cascades: deleted_at.is_some() && finalizers.any(|name| name.starts_with(CASCADE_FINALIZER)),
            is_compared,
            has_failed: has_failed || has_failed_hydration(spec, status),
            failed_since: errors
                .filter_map(|error| json::time(&error["lastTransitionTime"]))
                .max(),
            compared_at: json::time(&status["reconciledAt"]),
            sources: Source::decode_all(spec, status),
            is_syncing: status["operationState"]["phase"] == "Running",
            sync_started: json::time(&status["operationState"]["startedAt"]),
            entries: entries(status, destination.unwrap_or_default()),
        }
    }

    pub(super) fn is_named_by(&self, instance: &Instance) -> bool {
        let namespace = instance.namespace.as_ref().or(self.controller_namespace.as_ref());
        self.key.name == instance.name && namespace.is_none_or(|namespace| *namespace == self.key.namespace)
    }

    /// Pairs each source of this Application with each source of `other` that may be the same.
    pub(super) fn shared_sources<'a>(
        &'a self,
        other: &'a Self,
    ) -> impl Iterator<Item = (&'a Source, &'a Source)> {
        let pairs = self
            .sources
            .iter()
            .flat_map(move |own| other.sources.iter().map(move |source| (own, source)));
        pairs.filter(|(own, source)| own.is_shared_with(source))
    }

    pub(super) fn workspaces(&self) -> impl Iterator<Item = &Entry> + Clone {
        self.entries.iter().filter(|entry| entry.is_workspace())
    }

    pub(super) fn workspace(&self, key: &ObjectKey) -> Option<&Entry> {
        self.workspaces().find(|entry| entry.key == *key)
    }
}

impl Entry {
    /// Whether the entry is one of Ashlar's Workspaces. Other operators also have a kind with this name.
    fn is_workspace(&self) -> bool {
        self.key.kind == "Workspace" && matches!(&*self.group, "ashlar.dev" | "")
    }
}

fn entries(status: &Value, default_namespace: &str) -> Vec<Entry> {
    let resources = items(&status["resources"]);
    if !resources.iter().any(|item| item["kind"] == "Workspace") {
        return Vec::new();
    }

    let sync = LatestSync::decode(status);
    resources
        .iter()
        .filter(|item| item["kind"] == "Workspace" || (sync.is_running && item["status"] != "Synced"))
        .map(|item| sync.entry(item, default_namespace))
        .collect()
}

/// The running or last sync of an Application, from `status.operationState`.
struct LatestSync<'a> {
    is_running: bool,
    /// The result for each object that it has applied or pruned.
    results: &'a [Value],
    /// Whether the Application has compared a revision other than the one that this sync applies.
    has_later_revision: bool,
    prunes_uncompared_revision: bool,
}

impl<'a> LatestSync<'a> {
    fn decode(status: &'a Value) -> Self {
        let operation = &status["operationState"];
        let synced = &operation["syncResult"];
        let differs = |field: &str| {
            let applied = &synced[field];
            let compared = &status["sync"][field];
            !applied.is_null() && !compared.is_null() && applied != compared
        };

        Self {
            // While a failed sync waits for its retry, its phase is still `Running`, but `finishedAt` is set.
            is_running: operation["phase"] == "Running" && operation["finishedAt"].is_null(),
            results: items(&synced["resources"]),
            has_later_revision: differs("revision") || differs("revisions"),
            prunes_uncompared_revision: prunes_uncompared_revision(status),
        }
    }

    /// Combines an item of `status.resources` with this sync's result for it.
    fn entry(&self, item: &Value, default_namespace: &str) -> Entry {
        let result = self.results.iter().find(|result| is_same_object(result, item));
        let is_pruned = result.is_some_and(|result| result["status"] == "Pruned");
        let is_pending = match result {
            Some(result) => is_pruned || result["hookPhase"] == "Running",
            // A sync stores no results until it has applied its first wave. Until then, it may be waiting for any
            // object.
            None => self.results.is_empty(),
        };

        let kind = text(&item["kind"]).unwrap_or_default();
        let namespace = if kind == "Workspace" {
            default_namespace
        } else {
            ""
        };
        let requires_pruning = item["requiresPruning"] == true;
        let is_desired = !requires_pruning && item["hook"] != true;
        Entry {
            group: string(&item["group"]).unwrap_or_default(),
            key: json::key(kind, item, namespace),
            is_desired,
            requires_pruning,
            may_be_pruned: self.prunes_uncompared_revision || is_pruned,
            is_unapplied: is_desired
                && item["status"] != "Synced"
                && (result.is_none() || self.has_later_revision),
            is_awaited: self.is_running && is_pending,
        }
    }
}

fn is_same_object(one: &Value, other: &Value) -> bool {
    let mut fields = ["name", "kind", "namespace", "group"].into_iter();
    fields.all(|field| text(&one[field]) == text(&other[field]))
}

/// Whether the latest sync prunes for a revision that the Application has not compared yet.
///
/// A manual sync resolves the latest revision itself, and the status describes that revision only after the next
/// comparison.
fn prunes_uncompared_revision(status: &Value) -> bool {
    let operation = &status["operationState"];
    let requested = &operation["operation"]["sync"];
    let is_same = |field: &str| !requested[field].is_null() && requested[field] == status["sync"][field];
    let times = json::time(&operation["finishedAt"]).zip(json::time(&status["reconciledAt"]));
    let was_compared_later = times.is_some_and(|(finished, compared)| compared > finished);

    let is_compared = is_same("revision") || is_same("revisions") || was_compared_later;
    requested["prune"] == true && !is_compared
}
