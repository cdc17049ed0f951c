//! Decodes as much of a Workspace as possible. After a rollback, for example, a field can have an unknown value. Pure.

use std::collections::BTreeMap;

use ashlar_api::{PreviewSettings, RepositoryRef, Workspace, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_reconciler::cluster::identity::Identity;
use kube::Resource;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{json, value::RawValue};

type Fields = BTreeMap<String, Box<RawValue>>;

#[derive(Deserialize)]
struct Parts {
    spec: Option<Fields>,
    status: Option<Fields>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Previews {
    repository_ref: RepositoryRef,
}

/// Also returns whether the Workspace is complete. If not, its undecodable fields have their defaults.
pub(crate) fn workspace(text: &str) -> Option<(Workspace, bool)> {
    if let Ok(workspace) = serde_json::from_str(text) {
        return Some((workspace, true));
    }
    let identity: Identity<Workspace> = serde_json::from_str(text).ok()?;
    let parts: Parts = serde_json::from_str(text).ok()?;
    let fields = parts.spec.unwrap_or_default();
    let mut spec: WorkspaceSpec = salvage(&fields);
    if spec.pull_requests.is_none() {
        let previews = fields.get("pullRequests");
        let previews = previews.and_then(|raw| serde_json::from_str::<Previews>(raw.get()).ok());
        spec.pull_requests = previews.map(|previews| PreviewSettings {
            repository_ref: previews.repository_ref,
            ..PreviewSettings::default()
        });
    }
    let workspace = Workspace {
        metadata: identity.meta().clone(),
        spec,
        status: parts.status.as_ref().map(salvage::<WorkspaceStatus>),
    };
    Some((workspace, false))
}

fn salvage<T: Default + Serialize + DeserializeOwned>(fields: &Fields) -> T {
    let mut value = T::default();
    let mut accepted: Fields = serde_json::from_str(&json!(value).to_string()).unwrap_or_default();
    for (name, field) in fields {
        let mut next = accepted.clone();
        next.insert(name.clone(), field.clone());
        if let Ok(decoded) = serde_json::to_string(&next).and_then(|text| serde_json::from_str::<T>(&text)) {
            (value, accepted) = (decoded, next);
        }
    }
    value
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undecodable_workspace_retains_its_source_repository_and_conditions() {
        let ready = json!({
            "type": "Ready", "status": "False", "reason": "InvalidConfiguration", "message": "",
            "lastTransitionTime": "2026-01-01T00:00:00Z",
        });
        let object = json!({
            "metadata": {"name": "app", "namespace": "team"},
            "spec": {
                "mode": "Later", "source": {"git": {"url": "https://h.test/r"}},
                "pullRequests": {"repositoryRef": {"name": "infra"}, "executionMode": "Later"},
            },
            "status": {"conditions": [ready], "run": {"phase": "Later"}},
        });
        let (found, is_complete) = workspace(&object.to_string()).unwrap();
        assert!(!is_complete && found.spec.source.git.is_some());
        assert_eq!(found.spec.pull_requests.unwrap().repository_ref.name, "infra");
        assert_eq!(found.status.unwrap().conditions[0].reason, "InvalidConfiguration");
    }
}
