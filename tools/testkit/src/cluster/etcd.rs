//! Reads and writes a control plane's etcd directly, through its JSON gateway. That bypasses admission and finalizers.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use super::Cluster;
use crate::http;

/// The API server's keys are in this range, which excludes its end.
const REGISTRY: [&str; 2] = ["/registry/", "/registry0"];

/// The etcd of a control plane.
pub struct Etcd {
    port: u16,
}

impl Cluster {
    /// A client for the control plane's etcd.
    pub fn storage(&self) -> Etcd {
        Etcd {
            port: self.settings.ports.etcd,
        }
    }
}

impl Etcd {
    /// Stores an object. The API server reads JSON for built-in kinds too.
    pub fn put(&self, key: &str, object: &str) -> Result<()> {
        let request = json!({"key": BASE64_STANDARD.encode(key), "value": BASE64_STANDARD.encode(object)});
        self.call("put", &request)
            .with_context(|| format!("cannot store {key}"))?;
        Ok(())
    }

    /// Deletes an object, if it exists.
    pub(super) fn delete(&self, key: &str) -> Result<()> {
        self.call("deleterange", &json!({"key": BASE64_STANDARD.encode(key)}))
            .with_context(|| format!("cannot delete {key}"))?;
        Ok(())
    }

    /// The keys of all objects.
    pub(super) fn keys(&self) -> Result<BTreeSet<String>> {
        let [start, end] = REGISTRY.map(|key| BASE64_STANDARD.encode(key));
        let response = self.call(
            "range",
            &json!({"key": start, "range_end": end, "keys_only": true}),
        )?;

        let mut keys = BTreeSet::new();
        for entry in response["kvs"].as_array().into_iter().flatten() {
            let key = entry["key"].as_str().context("etcd returned no key")?;
            keys.insert(String::from_utf8(BASE64_STANDARD.decode(key)?)?);
        }
        Ok(keys)
    }

    fn call(&self, method: &str, request: &Value) -> Result<Value> {
        let reply = http::send(
            self.port,
            &format!("POST /v3/kv/{method}"),
            &[],
            &request.to_string(),
        )?;
        ensure!(reply.status == 200, "etcd rejected the request: {}", reply.text());
        Ok(serde_json::from_slice(&reply.body)?)
    }
}
