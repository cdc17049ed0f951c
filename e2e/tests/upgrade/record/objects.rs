//! Saves the objects of a cluster as a fixture.

use std::path::Path;

use anyhow::Result;
use serde_json::{Value, json};

use crate::{
    ensure_portable,
    support::{
        MIRROR_PLACEHOLDER, decode, installation::Installation, items, job, members, poll, resource_name,
        text, write, write_json,
    },
};

/// Lists the objects of these comma-separated kinds, except those that Helm or Kubernetes creates.
pub(crate) fn list(cluster: &Installation, kinds: &str) -> Result<Vec<Value>> {
    cluster.list(&[
        kinds,
        "--selector=owner!=helm,app.kubernetes.io/managed-by!=Helm",
        "--field-selector=metadata.name!=default,metadata.name!=kube-root-ca.crt",
        "--show-managed-fields",
    ])
}

/// Like [`list`], but waits until the objects of deleted owners are garbage collected.
pub(crate) fn list_with_owners(cluster: &Installation, kinds: &str) -> Result<Vec<Value>> {
    poll("the objects of the deleted Workspaces are gone", || {
        let objects = list(cluster, kinds)?;
        Ok(has_all_owners(&objects).then_some(objects))
    })
}

fn has_all_owners(objects: &[Value]) -> bool {
    let mut owners = objects
        .iter()
        .flat_map(|object| items(&object["metadata"]["ownerReferences"]));
    owners.all(|owner| {
        objects
            .iter()
            .any(|object| object["metadata"]["uid"] == owner["uid"])
    })
}

/// Saves the objects with their UIDs and field managers, and a summary of each state.
pub(crate) fn save(cluster: &Installation, objects: &[Value], output: &Path) -> Result<()> {
    let mirror = cluster.build.mirror()?.to_string_lossy();
    let mut states = json!({});
    for mut object in objects.iter().cloned() {
        // A Job's address and token are valid only for this control plane.
        if job::is_secret(&object) {
            object["data"]["kubeconfig"] = json!("");
        }
        let name = text(&object["metadata"]["name"])?;
        // One line per object: these files are data, and most of it is encoded.
        let line = format!("{object}\n").replace(&*mirror, MIRROR_PLACEHOLDER);
        ensure_portable(name, line.as_bytes())?;
        if object["kind"] == "Secret" {
            for (_, value) in members(&object["data"]) {
                ensure_portable(name, &decode(value)?)?;
            }
        }
        if name.starts_with("tfstate-") && object["data"]["tfstate"].is_string() {
            states[name] = cluster.state(name)?;
        }
        write(
            &output.join(format!("objects/{}/{name}.json", resource_name(&object)?)),
            line,
        )?;
    }
    write_json(&output.join("states.json"), &states)
}
