//! Restores recorded objects into the etcd of the test's own control plane.
//!
//! The API server assigns a new UID to every object that it creates, but plan encryption, digests and owner references
//! depend on the recorded UIDs.

use std::{
    collections::BTreeSet,
    io::{Read, Write},
    net::TcpStream,
    path::Path,
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};

use crate::support::{
    installation::{Installation, NAMESPACE},
    items, list_files, read_json, text,
};

/// Reads a recorded object. Its Lease has expired and its next plan is due, regardless of this machine's clock.
pub(crate) fn read_object(path: &Path) -> Result<Value> {
    let mut object = read_json(path)?;
    for (pointer, past) in [
        ("/spec/acquireTime", "2020-01-01T00:00:00.000000Z"),
        ("/spec/renewTime", "2020-01-01T00:00:00.000000Z"),
        ("/status/nextRunAt", "2020-01-01T00:00:00Z"),
    ] {
        if let Some(time) = object.pointer_mut(pointer) {
            *time = json!(past);
        }
    }
    // The API server derives the resource version from the etcd revision.
    object["metadata"]
        .as_object_mut()
        .context("the object has no metadata")?
        .remove("resourceVersion");
    Ok(object)
}

pub(crate) fn restore(installation: &Installation, fixture: &Path) -> Result<()> {
    let settings = read_json(&installation.cluster.folder().join("cluster.json"))?;
    let etcd = format!("127.0.0.1:{}", settings["ports"]["etcd"]);
    let mut objects = list_files(&fixture.join("objects"))?
        .iter()
        .map(|path| read_object(path))
        .collect::<Result<Vec<_>>>()?;
    let mut restored = BTreeSet::new();
    while !objects.is_empty() {
        // Owners come first, or the garbage collector would delete their dependents.
        let next = objects.iter().position(|object| {
            items(&object["metadata"]["ownerReferences"])
                .all(|owner| restored.contains(&owner["uid"].to_string()))
        });
        let object = objects.remove(next.context("the fixture lacks the owner of an object")?);
        put(&etcd, &object)?;
        restored.insert(object["metadata"]["uid"].to_string());
    }
    Ok(())
}

/// Writes one object through etcd's JSON gateway. The API server reads JSON for built-in kinds too.
fn put(etcd: &str, object: &Value) -> Result<()> {
    let resource = match text(&object["kind"])? {
        "Workspace" => "ashlar.dev/workspaces",
        "Secret" => "secrets",
        "Lease" => "leases",
        kind => bail!("the etcd prefix of {kind} is unknown"),
    };
    let key = format!(
        "/registry/{resource}/{NAMESPACE}/{}",
        text(&object["metadata"]["name"])?
    );
    let body =
        json!({"key": BASE64_STANDARD.encode(&key), "value": BASE64_STANDARD.encode(object.to_string())})
            .to_string();
    let mut stream = TcpStream::connect(etcd)?;
    stream.set_read_timeout(Some(Duration::from_secs(60)))?;
    write!(
        stream,
        "POST /v3/kv/put HTTP/1.1\r\nHost: {etcd}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    ensure!(
        response.starts_with("HTTP/1.1 200"),
        "etcd rejected {key}: {response}"
    );
    Ok(())
}
