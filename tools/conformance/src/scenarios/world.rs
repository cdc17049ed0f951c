//! The world that the test providers manage: a directory of JSON objects and a log of provider calls.

use std::path::Path;

use anyhow::{Context, bail};
use ashlar_testkit::testbed::kiln::{Entry, World};
use serde_json::{Value as Json, json};

/// Applies one entry of a step's `world` list.
pub(super) fn edit(world: &World, edit: &Json) -> anyhow::Result<()> {
    let (kind, args) = edit
        .as_object()
        .and_then(|edit| edit.iter().next())
        .context("a world edit must be a non-empty object")?;
    let type_name = args["type"].as_str().unwrap_or_default();
    let id = args["id"].as_str().unwrap_or_default();

    match kind.as_str() {
        "faults" => world.faults(args),
        "create" => {
            let mut attributes = json!({ "id": id, "name": args["name"] });
            merge(&mut attributes, &args["attributes"]);
            let object = json!({"id": id, "type": type_name, "name": args["name"], "attributes": attributes});
            world.put_object(type_name, id, &object)
        }
        "set" => {
            let mut object = world.object(type_name, id)?;
            merge(&mut object["attributes"], &args["attributes"]);
            world.put_object(type_name, id, &object)
        }
        "delete" => world.delete_object(type_name, id),
        other => bail!("unknown world edit {other:?}: expected create, set, delete or faults"),
    }
}

fn merge(into: &mut Json, from: &Json) {
    if let (Some(into), Some(from)) = (into.as_object_mut(), from.as_object()) {
        into.extend(from.iter().map(|(name, value)| (name.clone(), value.clone())));
    }
}

/// The size of a file in bytes, or 0 if it does not exist.
pub(super) fn file_size(path: &Path) -> usize {
    std::fs::metadata(path).map_or(0, |metadata| {
        usize::try_from(metadata.len()).unwrap_or(usize::MAX)
    })
}

/// The lines of a file after the byte offset `from`.
pub(super) fn lines_since(path: &Path, from: usize) -> anyhow::Result<Vec<String>> {
    let text = match std::fs::read(path) {
        Ok(bytes) => String::from_utf8(bytes.get(from..).unwrap_or_default().to_vec())?,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => String::new(),
        Err(error) => return Err(error.into()),
    };
    Ok(text.lines().map(str::to_owned).collect())
}

/// A provider call.
pub(super) struct Call {
    /// The operation, such as `create`.
    pub(super) op: String,
    /// The name of the call in `expected.json`: operation, type, and ID or key.
    pub(super) label: String,
    /// The log sequence numbers of the call's start and, if it finished, its end.
    pub(super) span: (u64, Option<u64>),
    /// The call's entry in the `ops` list of `expected.json`.
    pub(super) entry: Json,
}

/// Pairs each start in the provider's log with the end of the same call.
pub(super) fn calls(log: &[Entry]) -> Vec<Call> {
    let (starts, ends): (Vec<&Entry>, Vec<&Entry>) = log.iter().partition(|entry| entry.event == "start");

    let mut calls = Vec::new();
    for start in starts {
        let end = ends.iter().find(|end| end.call == start.call);
        calls.push(describe(start, end.copied()));
    }
    calls
}

fn describe(start: &Entry, end: Option<&Entry>) -> Call {
    let label = label(start, end.unwrap_or(start));
    let result = end.map_or("none", |end| &end.result);
    let mut entry = json!({ "call": label, "result": result });
    if !start.region.is_empty() {
        entry["region"] = json!(start.region);
    }

    let mut detail = start.detail.as_object().cloned().unwrap_or_default();
    detail.retain(|_, value| !value.is_null() && *value != "");
    if start.op == "configure" {
        detail.remove("region");
    }
    if !detail.is_empty() {
        entry["detail"] = Json::Object(detail);
    }

    Call {
        op: start.op.clone(),
        label,
        span: (start.seq, end.map(|end| end.seq)),
        entry,
    }
}

/// The provider may learn the object's ID and key only during the call, so the values at its end take precedence.
fn label(start: &Entry, end: &Entry) -> String {
    let op = start.op.as_str();
    let id = if end.id.is_empty() { &start.id } else { &end.id };
    let key = if end.key.is_empty() { &start.key } else { &end.key };

    let subject = match op {
        "configure" if start.region.is_empty() => start.provider.clone(),
        "configure" => format!("{}/{}", start.provider, start.region),
        _ => start.type_name.clone(),
    };
    let is_named_by_id = (start.is_change() || op == "read") && !id.is_empty();
    let object = if is_named_by_id { id } else { key };

    let mut parts = vec![op, &subject, object];
    parts.retain(|part| !part.is_empty());
    parts.join(" ")
}
