//! Validates provisioners against the built-in schemas.
//!
//! Behavior reference: Terraform `node_resource_validate.go` (`validateProvisioner`), `builtin/provisioners`.

use ashlar_diag::{Diag, Diags};
use ashlar_eval::decode_block;
use ashlar_syntax::Body;
use ashlar_value::Value;

use super::scope::StaticScope;
use crate::model::{
    Provisioner,
    provisioner::{connection_schema, provisioner_schema},
};

/// Reports an unsupported provisioner type. This check runs before any evaluation.
pub(super) fn check_provisioner_type(provisioner: &Provisioner) -> Option<Diag> {
    if provisioner_schema(&provisioner.kind).is_some() {
        return None;
    }
    let detail = format!(
        "Provisioner {:?} is not supported. Use local-exec, remote-exec or file.",
        &*provisioner.kind
    );
    Some(Diag::error("Missing required provisioner plugin", detail))
}

/// Validates a provisioner and its connection. `scope` must define `self`.
pub(super) fn check_provisioner(
    provisioner: &Provisioner,
    resource_connection: Option<&Body>,
    scope: &StaticScope<'_, '_>,
) -> Diags {
    let Some(schema) = provisioner_schema(&provisioner.kind) else {
        return Diags::new();
    };
    let (value, mut diags) = decode_block(&provisioner.body, schema, scope);
    let value = scope.warn_deprecated_in_block(value, &provisioner.body, schema, &mut diags);
    let is_set = |name: &str| {
        value
            .attr(name)
            .is_some_and(|value: Value| !(value.is_known() && value.is_null()))
    };
    let count = |names: &[&str]| names.iter().filter(|name| is_set(name)).count();
    if !diags.has_errors() {
        let error = match &*provisioner.kind {
            "remote-exec" if count(&["inline", "script", "scripts"]) != 1 => Some((
                "Invalid remote-exec provisioner configuration",
                "Exactly one of inline, script and scripts must be set.",
            )),
            "file" if count(&["source", "content"]) == 2 => Some((
                "Cannot set both 'source' and 'content'",
                "Exactly one of source and content must be set.",
            )),
            "file" if count(&["source", "content"]) == 0 => Some((
                "Must provide one of 'source' or 'content'",
                "Exactly one of source and content must be set.",
            )),
            _ => None,
        };
        if let Some((summary, detail)) = error {
            diags.push(Diag::error(summary, detail));
        }
    }
    if let Some(connection) = provisioner.effective_connection(resource_connection) {
        let (value, errors) = decode_block(&connection, connection_schema(), scope);
        diags.extend(errors);
        scope.warn_deprecated_in_block(value, &connection, connection_schema(), &mut diags);
    }
    diags
}
