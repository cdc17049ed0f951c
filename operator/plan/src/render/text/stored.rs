//! Renders the objects of a state as HCL blocks, including their computed attributes.

use std::fmt::Write as _;

use ashlar_addr::{DeposedKey, ResourceInstance};
use ashlar_diag::{Diags, Style};
use ashlar_state::{Object, State, Status, decode_object};

use super::{
    compare,
    layout::{self, View},
    output_value,
    painter::Painter,
    resource::header,
};
use crate::{Schemas, model::find_schema, render::show::unreadable_object};

/// Renders the current object of an instance, with a trailing newline. Fails if it is missing or does not match its
/// schema.
pub fn stored_object(
    state: &State,
    address: &ResourceInstance,
    schemas: &Schemas,
    style: Style,
) -> Result<String, Diags> {
    let Some(object) = state.current(address) else {
        let detail = format!("{address} is not in the state.");
        return Err(unreadable_object(address, detail));
    };

    let body = body(state, address, object, schemas, style)?;
    Ok(format!(
        "{}\n{} {body}\n",
        heading(address, None, object),
        header(address)
    ))
}

/// Renders all current and deposed objects and the root outputs, and hides sensitive values. An object that cannot be
/// decoded shows the error in place of its attributes.
pub fn stored_state(state: &State, schemas: &Schemas, style: Style) -> String {
    if state.is_empty() {
        return "The state has no resources or outputs.\n".to_owned();
    }

    let mut out = String::new();
    for (address, deposed, object) in state.objects() {
        if !out.is_empty() {
            out.push('\n');
        }
        let block_header = header(&address);
        let _ = writeln!(out, "{}", heading(&address, deposed, object));
        let _ = match body(state, &address, object, schemas, style) {
            Ok(body) => writeln!(out, "{block_header} {body}"),
            Err(diags) => {
                let details: Vec<&str> = diags.iter().map(|diag| &*diag.detail).collect();
                writeln!(out, "{block_header} {{\n    # ({})\n}}", details.join(" "))
            }
        };
    }

    if !state.outputs.is_empty() {
        out.push_str("\n\nOutputs:\n\n");
    }
    for (name, output) in &state.outputs {
        let value = output_value(&output.value, output.sensitive);
        let node = compare::values([Some(&value); 2]);
        let text = layout::print(&node, View::Plain(0), Painter(style));
        let _ = writeln!(out, "{name} = {text}");
    }
    out
}

/// The line above an object. Behavior reference: Terraform `internal/command/jsonformat/state.go`.
fn heading(address: &ResourceInstance, deposed: Option<DeposedKey>, object: &Object) -> String {
    match (deposed, object.status) {
        (Some(key), _) => format!("# {address}: (deposed object {key})"),
        (None, Status::Tainted) => format!("# {address}: (tainted)"),
        (None, _) => format!("# {address}:"),
    }
}

/// Renders the attributes of an object, with the braces around them.
fn body(
    state: &State,
    address: &ResourceInstance,
    object: &Object,
    schemas: &Schemas,
    style: Style,
) -> Result<String, Diags> {
    let provider = state
        .resources
        .get(&address.resource)
        .map(|resource| &resource.provider.provider);
    let schema = provider.and_then(|provider| find_schema(provider, &address.resource.resource, schemas));
    let Some(schema) = schema.filter(|schema| schema.version == object.schema_version) else {
        let detail = format!(
            "Schema version {} is not available to decode {address}. Apply a refresh-only plan to upgrade the state.",
            object.schema_version
        );
        return Err(unreadable_object(address, detail));
    };

    let value =
        decode_object(object, schema).map_err(|errors| errors.map(|error| error.or_address(address)))?;
    let node = compare::objects([Some(&value); 2], &schema.block, &[]);
    Ok(layout::print(&node, View::Plain(0), Painter(style)))
}
