//! `terraform_remote_state`: the root outputs of another state.
//!
//! The caller's [`RemoteStateReader`] decides which states are readable and which outputs are sensitive.
//!
//! Behavior reference: Terraform 1.15.5 `internal/builtin/providers/terraform/data_source_state.go`.

use ashlar_backend::{INVALID, attribute_error, decode};
use ashlar_port::{BackendLocation, Deferred, ProviderDiag, ProviderResponse, RemoteStateReader};
use ashlar_value::{Dialect, Type, Value};

use super::common::{failure, get};

const DEFAULT_WORKSPACE: &str = "default";

/// Validates the arguments that are already known, without reading the state.
pub(super) fn validate(config: &Value, dialect: Dialect) -> Vec<ProviderDiag> {
    let is_final = get(config, "backend").is_known() && get(config, "config").is_wholly_known();
    let backend_error = if is_final {
        location(config, dialect).err()
    } else {
        object_argument(config, "config", INVALID).err()
    };
    let defaults_error = object_argument(config, "defaults", "Invalid default values").err();
    backend_error.into_iter().chain(defaults_error).collect()
}

/// Returns an argument that must be an object or a map. A value whose type is not known yet is accepted.
fn object_argument(config: &Value, name: &str, summary: &str) -> Result<Value, ProviderDiag> {
    let value = get(config, name);
    match value.ty() {
        Type::Object(_) | Type::Map(_) | Type::Dynamic => Ok(value),
        _ => {
            let detail = format!("Write {name} as key-value pairs in braces: {name} = {{ key = value }}.");
            Err(attribute_error(name, summary, detail))
        }
    }
}

/// Decodes the location of the state from the `backend` and `config` arguments.
fn location(config: &Value, dialect: Dialect) -> Result<BackendLocation, ProviderDiag> {
    let backend = get(config, "backend");
    let arguments = object_argument(config, "config", INVALID)?;
    decode(backend.as_str().map_or("", |name| &**name), &arguments, dialect)
}

pub(super) async fn read(
    config: &Value,
    states: &dyn RemoteStateReader,
    dialect: Dialect,
) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
    match try_read(config, states, dialect).await {
        Ok(value) => ProviderResponse::ok((Some(value), None)),
        Err(diag) => failure(diag),
    }
}

async fn try_read(
    config: &Value,
    states: &dyn RemoteStateReader,
    dialect: Dialect,
) -> Result<Value, ProviderDiag> {
    let location = location(config, dialect)?;
    let workspace = get(config, "workspace");
    let workspace = workspace.as_str().map_or(DEFAULT_WORKSPACE, |name| &**name);

    let stored = match &location {
        BackendLocation::Basic(location) => states.outputs(location, workspace).await,
        BackendLocation::Object(backend) => states.object_outputs(backend, workspace).await,
        BackendLocation::Hcp(backend) => states.hcp_outputs(backend, workspace).await,
        _ => Err("This backend cannot be read.".to_owned()),
    };
    let stored = stored.map_err(|reason| attribute_error("backend", "Error loading state error", reason))?;
    let Some(stored) = stored else {
        let detail = format!(
            "The backend has no state for workspace {workspace:?}. Check the workspace and config \
             arguments."
        );
        let summary = "Unable to find remote state";
        return Err(attribute_error("workspace", summary, detail));
    };

    let defaults = get(config, "defaults");
    let mut outputs = defaults.as_entries().cloned().unwrap_or_default();
    outputs.extend(stored);

    let mut read = config.as_entries().cloned().unwrap_or_default();
    read.insert("outputs".into(), Value::object_of(outputs));
    Ok(Value::object_of(read))
}

#[cfg(test)]
mod tests {
    use std::{collections::BTreeMap, sync::Arc};

    use ashlar_port::{ClusterAccess, RemoteStateLocation};
    use async_trait::async_trait;

    use super::*;

    /// One state with one output.
    struct SingleState;

    #[async_trait]
    impl RemoteStateReader for SingleState {
        async fn outputs(
            &self,
            location: &RemoteStateLocation,
            workspace: &str,
        ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String> {
            let existing = RemoteStateLocation::Local {
                path: Some("there".to_owned()),
                workspace_folder: None,
            };
            if *location != existing {
                return Err("It cannot be read.".to_owned());
            }
            let outputs = BTreeMap::from([("o".into(), Value::string("stored"))]);
            Ok((workspace == DEFAULT_WORKSPACE).then_some(outputs))
        }
    }

    fn null() -> Value {
        Value::null(Type::Dynamic)
    }

    fn config(backend: &str, arguments: Value, defaults: Value, workspace: Value) -> Value {
        Value::object([
            ("backend", Value::string(backend)),
            ("config", arguments),
            ("defaults", defaults),
            ("outputs", null()),
            ("workspace", workspace),
        ])
    }

    fn local(path: &str) -> Value {
        Value::object([("path", Value::string(path))])
    }

    async fn check(config: &Value, expected: Result<Value, &str>) {
        let response = read(config, &SingleState, Dialect::Terraform).await;
        match expected {
            Ok(outputs) => {
                assert!(response.diags.is_empty(), "{:?}", response.diags);
                assert!(get(&response.value.0.unwrap(), "outputs") == outputs);
            }
            Err(summary) => assert_eq!(response.diags[0].summary, summary),
        }
    }

    #[tokio::test]
    async fn outputs_win_over_defaults() {
        let defaults = Value::object([("o", Value::string("default")), ("d", Value::string("default"))]);
        let both = Value::object([("o", Value::string("stored")), ("d", Value::string("default"))]);
        check(&config("local", local("there"), defaults, null()), Ok(both)).await;
        let alone = Value::object([("o", Value::string("stored"))]);
        check(&config("local", local("there"), null(), null()), Ok(alone)).await;
    }

    #[tokio::test]
    async fn unreadable_state_is_an_error() {
        let blue = Value::string("blue");
        check(
            &config("local", local("there"), null(), blue),
            Err("Unable to find remote state"),
        )
        .await;
        check(
            &config("local", local("elsewhere"), null(), null()),
            Err("Error loading state error"),
        )
        .await;
        for (backend, arguments) in [
            ("consul", null()),
            ("gcs", null()),
            ("s3", null()),
            ("local", Value::string("x")),
            ("kubernetes", null()),
            (
                "kubernetes",
                Value::object([
                    ("host", Value::string("x")),
                    ("secret_suffix", Value::string("s")),
                ]),
            ),
        ] {
            check(&config(backend, arguments, null(), null()), Err(INVALID)).await;
        }
        let empty = config("local", local(""), null(), null());
        check(&empty, Err("Invalid local state file path")).await;
    }

    #[test]
    fn decodes_cluster_access() {
        let arguments = Value::object([
            ("secret_suffix", Value::string("s")),
            ("labels", Value::object([("a", Value::string("b"))])),
            ("config_path", Value::string("~/k")),
            ("config_paths", Value::tuple(vec![Value::string("x")])),
            ("config_context", Value::string("c")),
            ("in_cluster_config", Value::bool(false)),
        ]);
        let actual = location(
            &config("kubernetes", arguments, null(), null()),
            Dialect::Terraform,
        )
        .unwrap();
        let expected = RemoteStateLocation::Kubernetes {
            namespace: None,
            suffix: "s".to_owned(),
            access: ClusterAccess {
                config_path: Some("~/k".to_owned()),
                config_paths: vec!["x".to_owned()],
                context: Some("c".to_owned()),
                in_cluster: Some(false),
            },
        };
        assert_eq!(actual, BackendLocation::Basic(expected));
        let invalid = Value::object([
            ("secret_suffix", Value::string("s")),
            ("config_paths", Value::string("x")),
        ]);
        assert!(location(&config("kubernetes", invalid, null(), null()), Dialect::Terraform).is_err());
    }

    #[test]
    fn validation_accepts_unknown_arguments() {
        let unknown = Value::object([("path", Value::unknown(Type::String))]);
        assert!(validate(&config("local", unknown, null(), null()), Dialect::Terraform).is_empty());
        let actual = validate(
            &config("s3", null(), Value::string("x"), null()),
            Dialect::Terraform,
        );
        assert_eq!(actual.len(), 2);
    }
}
