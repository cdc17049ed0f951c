//! The documents that `state show --json` prints. They contain sensitive values in plain text.
//!
//! Behavior reference: Terraform `internal/command/views/show.go`, OpenTofu `internal/command/views/state.go`.

use ashlar_diag::{Diag, Sources};
use ashlar_value::Dialect;
use serde_json::{Value as Json, json};

use super::diagnostic_json::diagnostic;

const FORMAT_VERSION: &str = "1.0";

/// The document for an instance. `state` is the output of `show --json` for a state that has only this instance.
pub(crate) fn found(state: Json, dialect: Dialect) -> Json {
    if dialect == Dialect::OpenTofu {
        return state;
    }

    let mut module = &state["values"]["root_module"];
    while let Some(child) = module["child_modules"].get(0) {
        module = child;
    }
    json!({ "format_version": FORMAT_VERSION, "resource": module["resources"][0], "diagnostics": [] })
}

/// Terraform's document for an instance that cannot be shown. Its `resource` has only the mandatory fields.
pub(crate) fn failed(error: &Diag) -> Json {
    json!({
        "format_version": FORMAT_VERSION,
        "resource": { "provider_name": "", "schema_version": 0 },
        "diagnostics": [diagnostic(error, &Sources::new())],
    })
}
