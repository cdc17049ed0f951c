//! The world that the test providers manage: a directory of JSON objects and a log of provider calls.

use std::path::Path;

use anyhow::{Context, bail};
use serde_json::{Map, Value as Json, json};

/// Applies one entry of a step's `world` list.
pub(super) fn edit(world: &Path, edit: &Json) -> anyhow::Result<()> {
    let (kind, args) = edit
        .as_object()
        .and_then(|edit| edit.iter().next())
        .context("a world edit must be a non-empty object")?;
    let path = || {
        let id = args["id"].as_str().unwrap_or_default().replace('/', "~");
        world
            .join("objects")
            .join(args["type"].as_str().unwrap_or_default())
            .join(format!("{id}.json"))
    };
    match kind.as_str() {
        "faults" => std::fs::write(world.join("faults.json"), args.to_string())?,
        "create" => {
            let mut attributes = json!({ "id": args["id"], "name": args["name"] });
            merge(&mut attributes, &args["attributes"]);
            let object = json!({
                "id": args["id"], "type": args["type"], "name": args["name"], "attributes": attributes,
            });
            std::fs::create_dir_all(
                path()
                    .parent()
                    .context("the object path has no parent directory")?,
            )?;
            std::fs::write(path(), object.to_string())?;
        }
        "set" => {
            let mut object: Json = serde_json::from_slice(&std::fs::read(path())?)?;
            merge(&mut object["attributes"], &args["attributes"]);
            std::fs::write(path(), object.to_string())?;
        }
        "delete" => std::fs::remove_file(path())?,
        other => bail!("unknown world edit {other:?}: expected create, set, delete or faults"),
    }
    Ok(())
}

fn merge(into: &mut Json, from: &Json) {
    if let (Some(into), Some(from)) = (into.as_object_mut(), from.as_object()) {
        into.extend(from.iter().map(|(name, value)| (name.clone(), value.clone())));
    }
}

/// Lists the existing objects as `TYPE/ID`, sorted.
pub(super) fn objects(world: &Path) -> anyhow::Result<Vec<Json>> {
    let mut found = Vec::new();
    let root = world.join("objects");
    if root.is_dir() {
        for kind in std::fs::read_dir(&root)? {
            let kind = kind?;
            for object in std::fs::read_dir(kind.path())? {
                let name = object?.file_name().to_string_lossy().into_owned();
                let id = name.strip_suffix(".json").unwrap_or(&name);
                found.push(format!("{}/{id}", kind.file_name().to_string_lossy()));
            }
        }
    }
    found.sort();
    Ok(found.into_iter().map(Json::from).collect())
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

/// A call's number, its fields, and the sequence numbers of its start and end.
type Started = (Json, Map<String, Json>, u64, Option<u64>);

/// Parses lines of the call log, pairing each start event with its end event.
pub(super) fn calls(lines: &[String]) -> anyhow::Result<Vec<Call>> {
    let mut started: Vec<Started> = Vec::new();
    for line in lines {
        let entry: Json = serde_json::from_str(line).context("parsing the provider call log")?;
        let seq = entry["seq"].as_u64().unwrap_or_default();
        if entry["event"] == "start" {
            let fields = entry.as_object().cloned().unwrap_or_default();
            started.push((entry["call"].clone(), fields, seq, None));
        } else if let Some(call) = started
            .iter_mut()
            .find(|call| call.0 == entry["call"] && call.3.is_none())
        {
            call.3 = Some(seq);
            call.1.insert("result".to_owned(), entry["result"].clone());
            for name in ["id", "key"] {
                if entry[name].as_str().is_some_and(|text| !text.is_empty()) {
                    call.1.insert(name.to_owned(), entry[name].clone());
                }
            }
        }
    }
    Ok(started
        .into_iter()
        .map(|(_, fields, start, end)| describe(&fields, (start, end)))
        .collect())
}

fn describe(fields: &Map<String, Json>, span: (u64, Option<u64>)) -> Call {
    let text = |name: &str| fields.get(name).and_then(Json::as_str).unwrap_or_default();
    let op = text("op").to_owned();
    let mut parts = [op.clone(), text("type").to_owned(), text("key").to_owned()];
    if ["create", "update", "delete", "read"].contains(&op.as_str()) && !text("id").is_empty() {
        parts[2] = text("id").to_owned();
    }
    if op == "configure" {
        let region = text("region");
        parts[1] = if region.is_empty() {
            text("provider").to_owned()
        } else {
            format!("{}/{region}", text("provider"))
        };
    }
    let label = parts
        .iter()
        .filter(|part| !part.is_empty())
        .cloned()
        .collect::<Vec<_>>()
        .join(" ");
    let mut entry =
        json!({ "call": label, "result": fields.get("result").cloned().unwrap_or_else(|| "none".into()) });
    if !text("region").is_empty() {
        entry["region"] = text("region").into();
    }
    let mut detail = fields
        .get("detail")
        .and_then(Json::as_object)
        .cloned()
        .unwrap_or_default();
    detail.retain(|_, value| !value.is_null() && *value != "");
    if op == "configure" {
        detail.remove("region");
    }
    if !detail.is_empty() {
        entry["detail"] = Json::Object(detail);
    }
    Call {
        op,
        label,
        span,
        entry,
    }
}
