//! Converts state formats 1 to 3, which Terraform 0.11 and earlier wrote, to a document in format 4.
//!
//! The old formats list each resource instance under its module, with flat attributes. Their dependencies are dropped,
//! as in Terraform; the next apply records them again.
//!
//! Behavior reference: Terraform `version2_upgrade.go`, `version3_upgrade.go`.

use std::collections::BTreeMap;

use ashlar_diag::{Diag, Diags};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::Deserialize;
use serde_json::{Map, Value as Json, json};

use super::error::{INVALID_FORMAT, describe, truncate};
use super::wire::nullable;

#[derive(Deserialize)]
struct File {
    #[serde(default, deserialize_with = "nullable")]
    serial: u64,
    lineage: Option<String>,
    #[serde(default, deserialize_with = "nullable")]
    modules: Vec<Module>,
}

#[derive(Deserialize)]
struct Module {
    /// "root", followed by the names of module calls.
    #[serde(default, deserialize_with = "nullable")]
    path: Vec<String>,
    #[serde(default, deserialize_with = "nullable")]
    outputs: Map<String, Json>,
    /// By `[data.]TYPE.NAME[.INDEX]`.
    #[serde(default, deserialize_with = "nullable")]
    resources: BTreeMap<String, Instance>,
}

#[derive(Deserialize)]
struct Instance {
    #[serde(default, deserialize_with = "nullable")]
    provider: String,
    primary: Option<Object>,
    #[serde(default, deserialize_with = "nullable")]
    deposed: Vec<Object>,
}

#[derive(Deserialize)]
struct Object {
    #[serde(default, deserialize_with = "nullable")]
    id: String,
    #[serde(default, deserialize_with = "nullable")]
    attributes: BTreeMap<String, String>,
    #[serde(default, deserialize_with = "nullable")]
    meta: Map<String, Json>,
    #[serde(default, deserialize_with = "nullable")]
    tainted: bool,
}

/// Returns the same state in format 4. The result has a separate resource entry for each instance. The reader of format
/// 4 merges the entries of one resource.
pub(crate) fn upgrade(bytes: &[u8], version: u64) -> Result<Vec<u8>, Diags> {
    let file: File = serde_json::from_slice(bytes)
        .map_err(|error| Diag::error(INVALID_FORMAT, describe(bytes, &error)))?;

    let mut resources = Vec::new();
    let mut outputs = Map::new();
    for module in file.modules {
        let calls = match module.path.split_first() {
            Some((root, calls)) if root == "root" => calls,
            None if version == 1 => &[],
            _ => return Err(invalid("module path", &module.path.join("."))),
        };

        let prefix: String = calls.iter().map(|name| format!("module.{name}.")).collect();
        for (key, instance) in module.resources {
            resources.push(upgrade_resource(&prefix, &key, instance, version)?);
        }
        if calls.is_empty() {
            let converted = module
                .outputs
                .into_iter()
                .map(|(name, old)| (name, upgrade_output(old, version)));
            outputs.extend(converted);
        }
    }

    let upgraded = json!({
        "version": 4, "serial": file.serial, "lineage": file.lineage.filter(|lineage| !lineage.is_empty()),
        "outputs": outputs, "resources": resources,
    });
    Ok(upgraded.to_string().into_bytes())
}

fn invalid(field: &str, text: &str) -> Diags {
    let detail = format!(
        "Expected a {field} in this old-format state, but found {:?}. Correct the file or restore it from a backup.",
        truncate(text)
    );
    Diag::error(INVALID_FORMAT, detail).into()
}

fn upgrade_resource(prefix: &str, key: &str, instance: Instance, version: u64) -> Result<Json, Diags> {
    let (mode, address) = match key.strip_prefix("data.") {
        Some(rest) if rest.contains('.') => ("data", rest),
        _ => ("managed", key),
    };
    let mut parts = address.splitn(3, '.');
    let index = parts.clone().nth(2).map(str::parse::<i64>).transpose();
    let (Some(kind), Some(name), Ok(index)) = (parts.next(), parts.next(), index) else {
        return Err(invalid("resource address", key));
    };

    let provider = match &*instance.provider {
        "" => format!("{prefix}provider.{}", kind.split('_').next().unwrap_or(kind)),
        absolute if absolute.contains("provider.") => absolute.to_owned(),
        local => format!("{prefix}provider.{local}"),
    };

    let current = instance.primary.into_iter().map(|object| (String::new(), object));
    let deposed = (1_u32..)
        .map(|number| format!("{number:08x}"))
        .zip(instance.deposed);
    let objects = current
        .chain(deposed)
        .map(|(deposed, old)| upgrade_object(old, index, &deposed, version));

    Ok(json!({
        "module": prefix.trim_end_matches('.'), "mode": mode, "type": kind, "name": name,
        "provider": provider, "instances": objects.collect::<Json>(),
    }))
}

fn upgrade_object(mut old: Object, index: Option<i64>, deposed: &str, version: u64) -> Json {
    if version < 3 {
        mark_maps(&mut old.attributes);
    }
    if !old.id.is_empty() && old.attributes.get("id").is_none_or(String::is_empty) {
        old.attributes.insert("id".to_owned(), old.id);
    }

    let schema_version = old.meta.get("schema_version");
    let schema_version =
        schema_version.and_then(|version| version.as_u64().or_else(|| version.as_str()?.parse().ok()));
    if schema_version.is_some() {
        old.meta.remove("schema_version");
    }

    let private = (!old.meta.is_empty()).then(|| STANDARD.encode(Json::Object(old.meta).to_string()));
    json!({
        "index_key": index, "deposed": deposed, "status": old.tainted.then_some("tainted"),
        "schema_version": schema_version, "attributes_flat": old.attributes, "private": private,
    })
}

/// Renames the length keys of maps from `#` to `%`.
///
/// Flat attributes store the length of a collection under its own key, such as `tags.%` for a map or `ports.#` for a
/// list. Before format 3, maps used `#` too, so a map is recognized by an element whose key is not a number. An empty
/// collection could be a list or a map, so its length key is removed.
fn mark_maps(attributes: &mut BTreeMap<String, String>) {
    let is_index = |rest: &str| {
        rest.split('.')
            .next()
            .is_some_and(|first| first.parse::<i64>().is_ok())
    };

    // The length keys that change, each with its replacement, if any.
    let mut edits = Vec::new();
    for key in attributes.keys() {
        let Some(prefix) = key.strip_suffix('#').filter(|prefix| prefix.ends_with('.')) else {
            continue;
        };
        let mut contents = attributes
            .range(prefix.to_owned()..)
            .map_while(|(other, _)| other.strip_prefix(prefix))
            .filter(|rest| !matches!(*rest, "#" | "%"))
            .peekable();

        if contents.peek().is_none() {
            edits.push((key.clone(), None));
        } else if !contents.all(is_index) {
            edits.push((key.clone(), Some(format!("{prefix}%"))));
        }
    }

    for (key, replacement) in edits {
        let length = attributes.remove(&key);
        attributes.extend(replacement.zip(length));
    }
}

/// Converts an output. Format 1 stores only its value. No old format stores its exact type, so the type is inferred.
fn upgrade_output(old: Json, version: u64) -> Json {
    let (value, sensitive) = match version {
        1 => (&old, false),
        _ => (&old["value"], old["sensitive"] == true),
    };
    json!({ "value": value, "type": inferred_type(value), "sensitive": sensitive })
}

/// Infers the type of a JSON value, and returns it in the state file's notation.
///
/// An array or a JSON object is a list or a map if it is not empty and all its members have the same type.
fn inferred_type(value: &Json) -> Json {
    let (collection, members): (_, Vec<&Json>) = match value {
        Json::Array(items) => ("list", items.iter().collect()),
        Json::Object(fields) => ("map", fields.values().collect()),
        _ => return structural_type(value),
    };

    let is_uniform = members
        .windows(2)
        .all(|pair| structural_type(pair[0]) == structural_type(pair[1]));
    match members.first() {
        Some(first) if is_uniform => json!([collection, inferred_type(first)]),
        _ => structural_type(value),
    }
}

/// Like [`inferred_type`], but every array is a tuple and every JSON object is an object.
fn structural_type(value: &Json) -> Json {
    match value {
        Json::Null => "dynamic".into(),
        Json::Bool(_) => "bool".into(),
        Json::Number(_) => "number".into(),
        Json::String(_) => "string".into(),
        Json::Array(items) => {
            let types: Json = items.iter().map(structural_type).collect();
            json!(["tuple", types])
        }
        Json::Object(fields) => {
            let types: Json = fields
                .iter()
                .map(|(name, field)| (name.clone(), structural_type(field)))
                .collect();
            json!(["object", types])
        }
    }
}
