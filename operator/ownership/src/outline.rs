//! Reads Workspaces, including those that the API server accepted but the operator cannot decode, as after a rollback.
//!
//! Such a Workspace must not be overlooked. It still names a state, and its resources still rely on the resources of
//! its dependencies.

use std::collections::BTreeMap;

use ashlar_api::{Mode, RunPhase, RunStatus, Workspace, WorkspaceSpec, WorkspaceStatus};
use kube::{
    Client, Resource,
    api::{ListParams, ObjectMeta},
    core::Request,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{
    json,
    value::{RawValue, to_raw_value},
};

use crate::metadata::validated_metadata;

/// The spec fields that name other objects, each with the keys that hold those names. If such a field cannot be
/// decoded, only these keys are retained. In a list, that applies to each item.
const REFERENCES: [(&str, &[&str]); 7] = [
    ("credentialFiles", &["name", "valueFrom"]),
    ("env", &["name", "valueFrom"]),
    (
        "outputs",
        &["secretRef", "configMapRef", "namespace", "shareWith"],
    ),
    ("pullRequests", &["repositoryRef"]),
    ("state", &["secretSuffix"]),
    ("variables", &["name", "valueFrom"]),
    ("variablesFrom", &["kind", "name"]),
];

/// The values remain unparsed text, because they can be nested more deeply than the JSON parser allows.
type Fields = BTreeMap<String, Box<RawValue>>;

#[derive(Deserialize)]
struct Parts {
    #[serde(deserialize_with = "validated_metadata")]
    metadata: ObjectMeta,
    spec: Option<Fields>,
    status: Option<Fields>,
}

/// The Workspaces of a namespace. Each one that cannot be decoded is replaced by the result of [`decode`].
pub async fn list(client: &Client, namespace: &str) -> kube::Result<Vec<Workspace>> {
    #[derive(Deserialize)]
    struct List {
        items: Vec<Box<RawValue>>,
    }

    let request = Request::new(Workspace::url_path(&(), Some(namespace))).list(&ListParams::default());
    let list: List = client
        .request(request.map_err(kube::Error::BuildRequest)?)
        .await?;

    let workspaces: serde_json::Result<_> = list.items.iter().map(|item| decode(item.get())).collect();
    workspaces.map_err(kube::Error::SerdeError)
}

/// Decodes a Workspace, or builds a cautious stand-in if that is only partly possible.
///
/// The stand-in is in `PlanOnly` mode, because the operator applies nothing for it. Its status reports a run with an
/// unknown outcome, so that callers assume that the Workspace may have resources.
pub fn decode(text: &str) -> serde_json::Result<Workspace> {
    let (mut workspace, is_complete) = salvage(text)?;
    if !is_complete {
        workspace.spec.mode = Mode::PlanOnly;
        workspace.status.get_or_insert_with(WorkspaceStatus::default).run = Some(RunStatus {
            phase: RunPhase::Ended,
            name: None,
            started_at: None,
            progress: None,
            uncertain: Vec::new(),
        });
    }
    Ok(workspace)
}

/// Decodes as much of a Workspace as possible, and returns whether it is complete. Undecodable fields have their defaults.
pub fn salvage(text: &str) -> serde_json::Result<(Workspace, bool)> {
    if let Ok(workspace) = serde_json::from_str(text) {
        return Ok((workspace, true));
    }

    let Parts {
        metadata,
        spec,
        status,
    } = serde_json::from_str(text)?;
    let spec: WorkspaceSpec = salvage_fields(&json!({"source": {}}), spec.unwrap_or_default())?;
    let status = status.map(|fields| salvage_fields::<WorkspaceStatus>(&WorkspaceStatus::default(), fields));

    let workspace = Workspace {
        metadata,
        spec,
        status: status.transpose()?,
    };
    Ok((workspace, false))
}

/// Builds a `T` from `minimal` and from each of the `fields` that can be decoded. `minimal` supplies the fields that
/// `T` requires.
fn salvage_fields<T: DeserializeOwned>(minimal: &impl Serialize, fields: Fields) -> serde_json::Result<T> {
    let required: Fields = convert(minimal)?;
    let mut accepted = required.clone();
    for (name, field) in fields {
        let is_valid = |value: &RawValue| {
            let mut single = required.clone();
            single.insert(name.clone(), value.to_owned());
            convert::<T>(&single).is_ok()
        };
        let value = if is_valid(&field) {
            Some(field)
        } else {
            references(&name, &field, &is_valid)
        };
        if let Some(value) = value {
            accepted.insert(name, value);
        }
    }
    convert(&accepted)
}

/// Reduces a field to its [`REFERENCES`]. Items of a list that remain invalid are dropped.
fn references(name: &str, field: &RawValue, is_valid: &dyn Fn(&RawValue) -> bool) -> Option<Box<RawValue>> {
    let (_, keys) = REFERENCES.into_iter().find(|(own, _)| *own == name)?;
    let reduce = |mut object: Fields| {
        object.retain(|key, _| keys.contains(&key.as_str()));
        object
    };

    let reduced = match serde_json::from_str::<Vec<Fields>>(field.get()) {
        Ok(items) => {
            let mut items: Vec<_> = items.into_iter().map(reduce).collect();
            items.retain(|item| to_raw_value(std::slice::from_ref(item)).is_ok_and(|list| is_valid(&list)));
            to_raw_value(&items)
        }
        Err(_) => {
            let object = serde_json::from_str(field.get()).ok()?;
            to_raw_value(&reduce(object))
        }
    };
    let reduced = reduced.ok()?;
    is_valid(&reduced).then_some(reduced)
}

fn convert<T: DeserializeOwned>(value: &impl Serialize) -> serde_json::Result<T> {
    serde_json::from_str(&serde_json::to_string(value)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undecodable_workspace_keeps_its_state_and_its_references() {
        let nested = "[".repeat(200) + &"]".repeat(200);
        for (mode, value) in [("Future", "1"), ("Manage", nested.as_str())] {
            let output = json!({"outputRef": {"name": "net", "output": "id"}});
            let object = json!({
                "metadata": {"name": "app", "namespace": "team"},
                "spec": {
                    "source": {}, "mode": mode, "state": {"secretSuffix": "old"}, "dependsOn": [{"name": "dns"}],
                    "variables": [{"name": "a", "value": "VALUE"}, {"name": "b", "valueFrom": output}],
                },
                "status": {"dependencies": ["team/db"]},
            });
            let workspace = decode(&object.to_string().replace("\"VALUE\"", value)).unwrap();
            let spec = workspace.spec;
            let names = Vec::from_iter(spec.dependencies("team").into_iter().map(|key| key.name));
            assert_eq!(names, ["dns", "net"]);
            assert_eq!(spec.mode, Mode::PlanOnly);
            assert_eq!(spec.state.unwrap().secret_suffix.as_deref(), Some("old"));
            assert_eq!(workspace.status.unwrap().dependencies, ["team/db"]);
        }
    }

    #[test]
    fn an_unknown_value_loses_no_other_field_or_reference() {
        let ready = json!({
            "type": "Ready", "status": "False", "reason": "InvalidConfiguration", "message": "",
            "lastTransitionTime": "2026-01-01T00:00:00Z",
        });
        let object = json!({
            "metadata": {"name": "app", "namespace": "team"},
            "spec": {
                "mode": "Later", "source": {"git": {"url": "https://h.test/r"}},
                "pullRequests": {"repositoryRef": {"name": "infra"}, "executionMode": "Later"},
                "state": {"secretSuffix": "old", "backend": "Later"},
                "variablesFrom": [{"kind": "Later", "name": "a"}, {"kind": "Secret", "name": "b", "format": "Later"}],
            },
            "status": {"conditions": [ready], "run": {"phase": "Later"}},
        });
        let (Workspace { spec, status, .. }, is_complete) = salvage(&object.to_string()).unwrap();
        assert!(!is_complete && spec.source.git.is_some());
        assert_eq!(spec.terraform_workspace, "default");
        assert_eq!(
            Vec::from_iter(spec.variables_from.iter().map(|from| &*from.name)),
            ["b"]
        );
        assert_eq!(spec.state.unwrap().secret_suffix.as_deref(), Some("old"));
        assert_eq!(spec.pull_requests.unwrap().repository_ref.name, "infra");
        assert_eq!(status.unwrap().conditions[0].reason, "InvalidConfiguration");
    }
}
