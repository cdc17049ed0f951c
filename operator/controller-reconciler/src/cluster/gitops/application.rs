//! The few fields of an Argo CD Application that the operator uses. Pure.

use std::collections::BTreeSet;

use ashlar_controller_model::origin::repository;
use jiff::Timestamp;
use serde_json::Value;

use super::{
    json::{self, items, string, text},
    tracker::Instance,
};
use crate::cluster::index::ObjectKey;

/// The prefix of the finalizers with which Argo CD deletes an Application's objects.
const CASCADE_FINALIZER: &str = "resources-finalizer.argocd.argoproj.io";
const IN_CLUSTER: [&str; 2] = ["https://kubernetes.default.svc", "in-cluster"];
/// The types of the conditions that explain the sync status `Unknown`.
const COMPARISON_ERRORS: [&str; 3] = ["ComparisonError", "InvalidSpecError", "UnknownError"];
/// The default branch, whose name the status does not show.
const HEAD: &str = "HEAD";

/// It does not implement `Debug`, because a URL can contain credentials.
pub(super) struct Application {
    pub(super) key: ObjectKey,
    controller_namespace: Option<String>,
    pub(super) project: Option<String>,
    /// The address or name of the destination. `None` if it is the Application's own cluster, or is missing.
    pub(super) cluster: Option<String>,
    /// The namespace of the destination.
    pub(super) destination: Option<String>,
    /// That namespace, and those of all entries.
    pub(super) namespaces: BTreeSet<String>,
    pub(super) deleted_at: Option<Timestamp>,
    pub(super) cascades: bool,
    /// Whether the last comparison with the manifests succeeded.
    pub(super) is_compared: bool,
    /// Whether it failed. Before the first comparison, neither is true.
    pub(super) has_failed: bool,
    /// Since when it has failed with the same message.
    pub(super) failed_since: Option<Timestamp>,
    /// When it last resolved its sources for a comparison.
    pub(super) compared_at: Option<Timestamp>,
    pub(super) sources: Vec<Source>,
    pub(super) is_syncing: bool,
    /// When the latest sync began.
    pub(super) sync_started: Option<Timestamp>,
    /// Its Workspaces. If it has any, also the other objects that the running sync has not applied.
    pub(super) entries: Vec<Entry>,
}

pub(super) struct Source {
    url: String,
    target_revision: String,
    /// The revision that was compared.
    pub(super) revision: Option<String>,
}

/// An item of `status.resources`.
pub(super) struct Entry {
    pub(super) group: String,
    pub(super) key: ObjectKey,
    pub(super) is_desired: bool,
    pub(super) requires_pruning: bool,
    /// Whether a sync may have pruned it since the comparison.
    pub(super) may_be_pruned: bool,
    /// Whether it differs from its manifest, and the running sync has not applied that manifest.
    pub(super) is_unapplied: bool,
    /// Whether the running sync waits for its health or its deletion.
    pub(super) is_awaited: bool,
}

impl Application {
    pub(super) fn decode(object: &Value) -> Self {
        let (metadata, spec, status) = (&object["metadata"], &object["spec"], &object["status"]);
        let target = &spec["destination"];
        let (destination, resources) = (text(&target["namespace"]), items(&status["resources"]));
        let namespaces = resources.iter().filter_map(|item| text(&item["namespace"]));
        let cluster = text(&target["server"]).or(text(&target["name"]));
        let cluster = cluster.map(|cluster| cluster.trim_end_matches('/'));
        let mut finalizers = items(&metadata["finalizers"]).iter().filter_map(text);
        let deleted_at = json::time(&metadata["deletionTimestamp"]);
        let has_failed = status["sync"]["status"] == "Unknown";
        let errors = items(&status["conditions"]).iter().filter(|condition| {
            has_failed && text(&condition["type"]).is_some_and(|name| COMPARISON_ERRORS.contains(&name))
        });
        Self {
            key: json::key("Application", metadata, ""),
            controller_namespace: string(&status["controllerNamespace"]),
            project: string(&spec["project"]),
            cluster: cluster
                .filter(|name| !IN_CLUSTER.contains(name))
                .map(str::to_owned),
            destination: destination.map(str::to_owned),
            namespaces: namespaces.chain(destination).map(str::to_owned).collect(),
            deleted_at,
            cascades: deleted_at.is_some() && finalizers.any(|name| name.starts_with(CASCADE_FINALIZER)),
            is_compared: text(&status["sync"]["status"])
                .map_or(status["resources"].is_array(), |code| code != "Unknown"),
            has_failed,
            failed_since: errors
                .filter_map(|error| json::time(&error["lastTransitionTime"]))
                .max(),
            compared_at: json::time(&status["reconciledAt"]),
            sources: sources(spec, &status["sync"]),
            is_syncing: status["operationState"]["phase"] == "Running",
            sync_started: json::time(&status["operationState"]["startedAt"]),
            entries: entries(status, destination.unwrap_or_default()),
        }
    }

    pub(super) fn is_named_by(&self, instance: &Instance) -> bool {
        let namespace = instance.namespace.as_ref().or(self.controller_namespace.as_ref());
        self.key.name == instance.name && namespace.is_none_or(|namespace| *namespace == self.key.namespace)
    }

    /// Its own and the other Application's view of each source that both follow.
    pub(super) fn shared_sources<'a>(
        &'a self,
        other: &'a Self,
    ) -> impl Iterator<Item = (&'a Source, &'a Source)> {
        let pairs = self
            .sources
            .iter()
            .flat_map(move |own| other.sources.iter().map(move |source| (own, source)));
        pairs.filter(|(own, source)| {
            let targets = [&*own.target_revision, &*source.target_revision];
            own.url == source.url && (targets[0] == targets[1] || targets.contains(&HEAD))
        })
    }

    pub(super) fn workspaces(&self) -> impl Iterator<Item = &Entry> + Clone {
        self.entries.iter().filter(|entry| entry.is_workspace())
    }

    pub(super) fn workspace(&self, key: &ObjectKey) -> Option<&Entry> {
        self.workspaces().find(|entry| entry.key == *key)
    }
}

impl Entry {
    /// Other operators also have a kind with this name.
    fn is_workspace(&self) -> bool {
        self.key.kind == "Workspace" && matches!(&*self.group, "ashlar.dev" | "")
    }
}

fn sources(spec: &Value, sync: &Value) -> Vec<Source> {
    let pairs = match items(&spec["sources"]) {
        [] => vec![(&spec["source"], &sync["revision"])],
        sources => {
            let indexed = sources.iter().enumerate();
            Vec::from_iter(indexed.map(|(index, source)| (source, &sync["revisions"][index])))
        }
    };
    Vec::from_iter(pairs.into_iter().filter_map(|(source, revision)| {
        Some(Source {
            url: repository(text(&source["repoURL"])?).to_owned(),
            target_revision: text(&source["targetRevision"]).unwrap_or(HEAD).to_owned(),
            revision: string(revision),
        })
    }))
}

/// A manual sync resolves the latest revision itself, and the status describes that revision only after the next comparison.
fn prunes_uncompared_revision(status: &Value) -> bool {
    let operation = &status["operationState"];
    let requested = &operation["operation"]["sync"];
    let is_same = |field: &str| !requested[field].is_null() && requested[field] == status["sync"][field];
    let times = json::time(&operation["finishedAt"]).zip(json::time(&status["reconciledAt"]));
    let is_compared = is_same("revision")
        || is_same("revisions")
        || times.is_some_and(|(finished, compared)| compared > finished);
    requested["prune"] == true && !is_compared
}

fn entries(status: &Value, default_namespace: &str) -> Vec<Entry> {
    let resources = items(&status["resources"]);
    if !resources.iter().any(|item| item["kind"] == "Workspace") {
        return Vec::new();
    }
    let (operation, sync) = (&status["operationState"], &status["sync"]);
    // Between two attempts, an operation is running and has finished.
    let is_running = operation["phase"] == "Running" && operation["finishedAt"].is_null();
    let synced = &operation["syncResult"];
    let results = items(&synced["resources"]);
    let has_later_revision = ["revision", "revisions"].into_iter().any(|field| {
        let (applied, compared) = (&synced[field], &sync[field]);
        !applied.is_null() && !compared.is_null() && applied != compared
    });
    let prunes_unseen = prunes_uncompared_revision(status);
    let relevant = resources
        .iter()
        .filter(|item| item["kind"] == "Workspace" || (is_running && item["status"] != "Synced"));
    Vec::from_iter(relevant.map(|item| {
        let is_same = |result: &&Value| {
            let mut fields = ["name", "kind", "namespace", "group"].into_iter();
            fields.all(|field| text(&result[field]) == text(&item[field]))
        };
        let result = results.iter().find(is_same);
        let is_pending = |result: &Value| result["status"] == "Pruned" || result["hookPhase"] == "Running";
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
            may_be_pruned: prunes_unseen || result.is_some_and(|result| result["status"] == "Pruned"),
            is_unapplied: is_desired
                && item["status"] != "Synced"
                && (result.is_none() || has_later_revision),
            // A sync stores its first results only after the first wave has been applied.
            is_awaited: is_running && result.map_or(results.is_empty(), is_pending),
        }
    }))
}
