//! Validates provisioners against the built-in schemas.
//!
//! Behavior reference: Terraform `node_resource_validate.go` (`validateProvisioner`), `builtin/provisioners`.

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::Body;
use ashlar_value::Value;

use super::scope::StaticScope;
use crate::model::Provisioner;
use crate::model::provisioner::{connection_schema, provisioner_schema};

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

/// Validates a provisioner and its connection. `outer` is the `connection` block of the resource.
pub(super) fn check_provisioner(
    provisioner: &Provisioner,
    outer: Option<&Body>,
    scope: &StaticScope<'_, '_>,
    diags: &mut Diags,
) {
    let config = provisioner_schema(&provisioner.kind)
        .and_then(|schema| scope.decode(&provisioner.body, schema, diags));
    diags.extend(config.and_then(|config| check_alternatives(&provisioner.kind, &config)));

    if let Some(connection) = provisioner.effective_connection(outer) {
        scope.decode(&connection, connection_schema(), diags);
    }
}

/// Checks the arguments of which exactly one must be set.
fn check_alternatives(kind: &str, config: &Value) -> Option<Diag> {
    const ONE_ORIGIN: &str = "Exactly one of source and content must be set.";
    // One list serves all provisioner types, because each schema contains only that type's arguments.
    let alternatives = ["content", "inline", "script", "scripts", "source"]
        .into_iter()
        .filter_map(|name| config.attr(name));
    match (kind, alternatives.filter(|value| !value.is_null()).count()) {
        ("file", 0) => Some(Diag::error(
            "Must provide one of 'source' or 'content'",
            ONE_ORIGIN,
        )),
        ("file", 2..) => Some(Diag::error("Cannot set both 'source' and 'content'", ONE_ORIGIN)),
        ("remote-exec", 0 | 2..) => Some(Diag::error(
            "Invalid remote-exec provisioner configuration",
            "Give the commands in a single argument: either inline, script or scripts.",
        )),
        _ => None,
    }
}
