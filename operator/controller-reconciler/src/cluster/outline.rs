//! Lists Workspaces, including those that the API server accepted but the operator cannot decode.
//!
//! Such a Workspace still names a state, and its resources still use those of its dependencies.

use ashlar_api::{
    DeletionPolicy, Dependency, InputKind, KeyRef, Mode, Outputs, RunPhase, RunStatus, StateSettings,
    ValueSource, Variable, Workspace, WorkspaceSpec, WorkspaceStatus,
};
use kube::{
    Client, Resource,
    api::{ListParams, ObjectMeta},
    core::Request,
};
use serde::Deserialize;
use serde_json::value::RawValue;

use super::identity::validated_metadata;

/// The Workspaces of a namespace. Each one that cannot be decoded is replaced by its [`Outline`].
pub(crate) async fn list(client: &Client, namespace: &str) -> kube::Result<Vec<Workspace>> {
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

pub(super) fn decode(text: &str) -> serde_json::Result<Workspace> {
    serde_json::from_str::<Workspace>(text)
        .or_else(|_| serde_json::from_str::<Outline>(text).map(Outline::into_workspace))
}

/// The fields that relate a Workspace to others. None has an enum or a value of unlimited depth.
#[derive(Deserialize)]
struct Outline {
    #[serde(deserialize_with = "validated_metadata")]
    metadata: ObjectMeta,
    #[serde(default)]
    spec: Spec,
    status: Option<Status>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    deletion_policy: String,
    terraform_workspace: Option<String>,
    state: Option<State>,
    depends_on: Vec<Dependency>,
    variables: Vec<Input>,
    env: Vec<Input>,
    credential_files: Vec<Input>,
    variables_from: Vec<Object>,
    outputs: Option<Outputs>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct State {
    secret_suffix: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Input {
    value_from: Option<ValueSource>,
}

#[derive(Deserialize)]
struct Object {
    kind: String,
    name: String,
}

#[derive(Deserialize)]
struct Status {
    #[serde(default)]
    dependencies: Vec<String>,
}

impl Outline {
    /// The result is in `PlanOnly` mode, because the operator applies nothing for it. It reports a run with an unknown outcome,
    /// because it may have resources. All of its references become variables.
    fn into_workspace(self) -> Workspace {
        let spec = self.spec;
        let inputs = [spec.variables, spec.env, spec.credential_files];
        let inputs = inputs.into_iter().flatten().filter_map(|input| input.value_from);
        let references = inputs.chain(spec.variables_from.into_iter().map(Object::into_source));
        let variables = references.map(|source| Variable {
            value_from: Some(source),
            ..Variable::default()
        });
        let status = WorkspaceStatus {
            dependencies: self.status.map(|status| status.dependencies).unwrap_or_default(),
            run: Some(RunStatus {
                phase: RunPhase::Ended,
                name: None,
                started_at: None,
                progress: None,
                uncertain: Vec::new(),
            }),
            ..WorkspaceStatus::default()
        };
        let spec = WorkspaceSpec {
            mode: Mode::PlanOnly,
            deletion_policy: match spec.deletion_policy.as_str() {
                "Destroy" => DeletionPolicy::Destroy,
                _ => DeletionPolicy::Retain,
            },
            terraform_workspace: spec.terraform_workspace.unwrap_or_else(|| "default".to_owned()),
            state: spec.state.map(|state| StateSettings {
                secret_suffix: state.secret_suffix,
                ..StateSettings::default()
            }),
            depends_on: spec.depends_on,
            variables: variables.collect(),
            outputs: spec.outputs,
            ..WorkspaceSpec::default()
        };
        Workspace {
            metadata: self.metadata,
            spec,
            status: Some(status),
        }
    }
}

impl Object {
    fn into_source(self) -> ValueSource {
        let is_secret = self.kind == InputKind::Secret.as_str();
        let key = KeyRef {
            name: self.name,
            ..KeyRef::default()
        };
        ValueSource {
            secret_key_ref: is_secret.then(|| key.clone()),
            config_map_key_ref: (!is_secret).then_some(key),
            output_ref: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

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
}
