//! Pairs an Application's manifests with the live Workspaces, and compares them. Pure.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::stories::api::text;
use crate::stories::fleet::manifest::SYNC_WAVE;

const TRACKING_ID: &str = "argocd.argoproj.io/tracking-id";

/// Workspaces by name, with their tracking IDs.
pub(super) type Manifests = BTreeMap<String, Value>;
/// The live Workspaces of the namespace, by name.
pub(super) type Cluster = BTreeMap<String, Live>;

/// One Application's part of a commit.
#[derive(Clone)]
pub(super) struct Revision {
    pub(super) number: usize,
    pub(super) manifests: Manifests,
}

pub(super) struct Live {
    pub(super) object: Value,
    pub(super) health: Health,
}

/// From the best to the worst.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(super) enum Health {
    Healthy,
    Suspended,
    Progressing,
    Missing,
    Degraded,
}

/// A Workspace that an Application desires, tracks, or both.
pub(super) struct Resource<'a> {
    pub(super) name: &'a str,
    pub(super) target: Option<&'a Value>,
    pub(super) live: Option<&'a Live>,
}

/// A write to a Workspace.
#[derive(Debug)]
pub(super) enum Request {
    /// Like `kubectl apply`.
    Apply(Value),
    /// Like `kubectl replace`, or `kubectl create` if the Workspace does not exist.
    Replace(Value),
    /// The foreground deletion of a prune or a cascade.
    Prune(String),
    /// The background deletion with which `kubectl replace --force` begins.
    Delete(String),
}

/// Adds the annotation with which `application` recognizes its object.
pub(super) fn track(manifest: &Value, application: &str) -> Value {
    let (namespace, name) = (
        text(&manifest["metadata"]["namespace"]),
        text(&manifest["metadata"]["name"]),
    );
    let mut tracked = manifest.clone();
    tracked["metadata"]["annotations"][TRACKING_ID] =
        json!(format!("{application}:ashlar.dev/Workspace:{namespace}/{name}"));
    tracked
}

/// A manifest is paired with the live object of its name, even if another Application tracks that object.
pub(super) fn compare<'a>(
    application: &str,
    manifests: &'a Manifests,
    cluster: &'a Cluster,
) -> Vec<Resource<'a>> {
    let mut resources = Vec::from_iter(manifests.iter().map(|(name, target)| Resource {
        name,
        target: Some(target),
        live: cluster.get(name),
    }));
    for (name, live) in cluster {
        if live.is_tracked_by(application) && !manifests.contains_key(name) {
            resources.push(Resource {
                name,
                target: None,
                live: Some(live),
            });
        }
    }
    resources.sort_by_key(|resource| resource.name);
    resources
}

/// Whether `live` has every field of `target`. Additional fields, such as defaults, are no difference.
fn contains(live: &Value, target: &Value) -> bool {
    match target {
        Value::Object(fields) => fields.iter().all(|(key, value)| contains(&live[key], value)),
        Value::Array(wanted) => {
            let found = live.as_array().map(Vec::as_slice).unwrap_or_default();
            found.len() == wanted.len()
                && found
                    .iter()
                    .zip(wanted)
                    .all(|(live, target)| contains(live, target))
        }
        scalar => live == scalar,
    }
}

pub(super) fn wave_of(object: &Value) -> i64 {
    text(&object["metadata"]["annotations"][SYNC_WAVE])
        .parse()
        .unwrap_or(0)
}

pub(super) fn is_terminating(object: &Value) -> bool {
    object["metadata"]["deletionTimestamp"].is_string()
}

impl Live {
    pub(super) fn is_tracked_by(&self, application: &str) -> bool {
        let id = text(&self.object["metadata"]["annotations"][TRACKING_ID]);
        id.split(':').next() == Some(application)
    }
}

impl Resource<'_> {
    /// A terminating Workspace that matches its manifest is in sync.
    pub(super) fn is_synced(&self) -> bool {
        let both = self.live.zip(self.target);
        both.is_some_and(|(live, target)| contains(&live.object, target))
    }

    pub(super) fn is_terminating(&self) -> bool {
        self.live.is_some_and(|live| is_terminating(&live.object))
    }

    /// The wave in the manifest, or else in the live object.
    pub(super) fn wave(&self) -> i64 {
        self.target
            .or(self.live.map(|live| &live.object))
            .map_or(0, wave_of)
    }

    pub(super) fn health(&self) -> Health {
        self.live.map_or(Health::Missing, |live| live.health)
    }
}
