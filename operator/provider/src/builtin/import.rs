//! Imports a `terraform_data` resource, or moves a `null_resource` to one.
//!
//! Behavior reference: Terraform 1.15.5 `internal/builtin/providers/terraform/resource_data.go`.

use ashlar_port::{ImportKey, ImportRequest, ImportedObject, MoveRequest, MovedObject, ProviderDiag};
use ashlar_value::{Data, Type, Value, json};

use super::common::{check_resource_type, error};

/// Converts the state of a `null_resource`. Its `triggers` become `triggers_replace`.
pub(super) fn move_state(request: &MoveRequest<'_>) -> Result<MovedObject, ProviderDiag> {
    if let Some(error) = check_resource_type(request.kind) {
        return Err(error);
    }

    let provider = request.source_provider;
    let kind = request.source_kind;
    let unsupported = |part: &str| {
        let detail = format!(
            "Expected a null_resource of hashicorp/null as the origin of this move, but found {kind} of \
             {provider}. terraform_data has no conversion for that type."
        );
        error(format!("Unsupported source {part} for move operation"), detail)
    };
    if !provider.ends_with("/hashicorp/null") {
        return Err(unsupported("provider"));
    }
    if kind != "null_resource" {
        return Err(unsupported("resource type"));
    }

    let state = from_null_resource(request.json).map_err(|detail| error("Invalid stored object", detail))?;
    Ok(MovedObject {
        state: Some(state),
        ..MovedObject::default()
    })
}

fn from_null_resource(stored: &[u8]) -> Result<Value, String> {
    let ty = Type::object([("id", Type::String), ("triggers", Type::map(Type::String))]);
    let state = json::decode(stored, &ty).map_err(|error| {
        format!(
            "Failed to decode the state of the null_resource: {}.",
            error.message
        )
    })?;

    let attribute = |name| state.as_entries()?.get(name);
    let id = attribute("id").ok_or("The state of the null_resource is null.")?;
    let triggers = attribute("triggers").and_then(Value::as_entries).cloned();
    let triggers = triggers.map_or(Value::null(Type::Dynamic), Value::object_of);
    Ok(object(id.clone(), triggers))
}

/// Imports any ID, as an object whose other attributes are null.
pub(super) fn import(request: &ImportRequest<'_>) -> Result<ImportedObject, ProviderDiag> {
    if let Some(error) = check_resource_type(request.kind) {
        return Err(error);
    }

    let id = match request.of {
        ImportKey::Id(id) => Value::string(id),
        ImportKey::Identity(identity) => match identity.data() {
            Data::Object(attributes) => attributes.get("id").cloned().unwrap_or_else(Value::dynamic),
            _ => {
                return Err(error(
                    "Invalid identity",
                    "The identity of a terraform_data resource must be an object with an id attribute.",
                ));
            }
        },
    };
    Ok(ImportedObject {
        kind: request.kind.to_owned(),
        state: Some(object(id, Value::null(Type::Dynamic))),
        private: Vec::new(),
        identity: None,
    })
}

/// Returns a `terraform_data` object whose `input` and `output` are null.
fn object(id: Value, triggers_replace: Value) -> Value {
    let null = || Value::null(Type::Dynamic);
    Value::object([
        ("id", id),
        ("input", null()),
        ("output", null()),
        ("triggers_replace", triggers_replace),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_valid_null_resource_can_be_moved() {
        let moved = |source_provider, source_kind, json: &str| {
            let request = MoveRequest {
                source_provider,
                source_kind,
                kind: "terraform_data",
                version: 0,
                json: json.as_bytes(),
                private: &[],
                identity: None,
            };
            move_state(&request)
                .map(|moved| moved.state.unwrap())
                .map_err(|diag| diag.summary)
        };
        let null = "forge.test/hashicorp/null";
        for (triggers, want) in [
            ("null", Value::null(Type::Dynamic)),
            (
                r#"{"glaze": "blue"}"#,
                Value::object([("glaze", Value::string("blue"))]),
            ),
        ] {
            let json = format!(r#"{{"id": "7", "triggers": {triggers}}}"#);
            assert_eq!(
                moved(null, "null_resource", &json),
                Ok(object(Value::string("7"), want))
            );
        }
        for (provider, kind, json, want) in [
            (
                "forge.test/not-hashicorp/null",
                "kiln_pot",
                "{",
                "Unsupported source provider",
            ),
            (null, "kiln_pot", "{", "Unsupported source resource type"),
            (null, "null_resource", "{", "Invalid stored object"),
            (null, "null_resource", "null", "Invalid stored object"),
        ] {
            let summary = moved(provider, kind, json).unwrap_err();
            assert!(summary.starts_with(want), "{summary}");
        }
    }
}
