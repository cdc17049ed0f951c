//! Counts the operator's requests in the API server's audit log.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead as _, BufReader};
use std::path::Path;

use anyhow::{Context, Result};
use ashlar_testkit::testbed::OPERATOR_NAMESPACE;
use serde::Deserialize;

/// Request counts by a label such as `patch workspaces/status`.
pub(super) type Counts = BTreeMap<String, usize>;

#[derive(Default)]
pub(super) struct Requests {
    /// Watches, API discovery, and Leases in the operator's namespace.
    pub(super) fixed: Counts,
    /// All other requests.
    pub(super) workspace: Counts,
}

impl Requests {
    pub(super) fn workspace_total(&self) -> usize {
        self.workspace.values().sum()
    }

    fn add(&mut self, line: &[u8]) -> Result<()> {
        let event: Event = serde_json::from_slice(line).context("cannot parse the audit log")?;
        let is_watch = event.verb == "watch";
        // A watch is logged when it starts and again when it ends.
        if is_watch && event.stage != "ResponseStarted" {
            return Ok(());
        }
        let object = &event.object_ref;
        let resource = object.resource.as_deref().unwrap_or(&event.request_uri);
        let mut label = format!("{} {resource}", event.verb);
        if let Some(subresource) = &object.subresource {
            label = format!("{label}/{subresource}");
        }
        if event.response_status.code >= 400 {
            label = format!("{label} ({})", event.response_status.code);
        }
        let is_replica_lease = resource == "leases" && object.namespace == OPERATOR_NAMESPACE;
        let is_discovery = object.resource.is_none();
        let counts = if is_watch || is_discovery || is_replica_lease {
            &mut self.fixed
        } else {
            &mut self.workspace
        };
        *counts.entry(label).or_default() += 1;
        Ok(())
    }
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Event {
    stage: String,
    verb: String,
    #[serde(rename = "requestURI")]
    request_uri: String,
    object_ref: ObjectRef,
    response_status: ResponseStatus,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ObjectRef {
    resource: Option<String>,
    subresource: Option<String>,
    namespace: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ResponseStatus {
    code: u16,
}

/// Follows the log as it grows.
pub(super) struct AuditLog {
    reader: BufReader<File>,
    partial_line: Vec<u8>,
    requests: Requests,
}

impl AuditLog {
    pub(super) fn open(path: &Path) -> Result<Self> {
        let file = File::open(path).with_context(|| format!("cannot read {}", path.display()))?;
        Ok(Self {
            reader: BufReader::new(file),
            partial_line: Vec::new(),
            requests: Requests::default(),
        })
    }

    /// Returns the requests since the last [`Self::take`].
    pub(super) fn read(&mut self) -> Result<&Requests> {
        while self.reader.read_until(b'\n', &mut self.partial_line)? > 0 && self.partial_line.ends_with(b"\n")
        {
            self.requests.add(&self.partial_line)?;
            self.partial_line.clear();
        }
        Ok(&self.requests)
    }

    /// Like [`Self::read`], and resets the counts.
    pub(super) fn take(&mut self) -> Result<Requests> {
        self.read()?;
        Ok(std::mem::take(&mut self.requests))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn fixed_traffic_is_counted_separately() {
        let mut requests = Requests::default();
        for (stage, verb, resource, namespace, code) in [
            ("ResponseStarted", "watch", "workspaces", "", 200),
            ("ResponseComplete", "watch", "workspaces", "", 200),
            ("ResponseComplete", "update", "leases", OPERATOR_NAMESPACE, 200),
            ("ResponseComplete", "update", "leases", "team", 200),
            ("ResponseComplete", "get", "secrets", OPERATOR_NAMESPACE, 404),
        ] {
            let event = json!({
                "stage": stage, "verb": verb, "responseStatus": {"code": code},
                "objectRef": {"resource": resource, "namespace": namespace},
            });
            requests.add(event.to_string().as_bytes()).unwrap();
        }
        let once = |labels: [&str; 2]| Counts::from(labels.map(|label| (label.to_owned(), 1)));
        assert_eq!(requests.fixed, once(["watch workspaces", "update leases"]));
        assert_eq!(requests.workspace, once(["update leases", "get secrets (404)"]));
    }
}
