//! What a preview receives and what it leaves untouched, and whether its digest still equals that of the real plan.

mod apply_identity;
mod dependents;
mod flux;
mod forks;
mod identity;
mod interference;
mod logins;
mod manifests;

use anyhow::Result;
use ashlar_e2e::{Namespace, eventually};
use serde_json::{Value, json};

/// Creates a ProviderConfig for a test provider, with the provider's name.
fn create_provider_config(namespace: &Namespace, provider: &str, mut spec: Value) -> Result<()> {
    spec["provider"] = json!(format!("forge.test/studio/{provider}"));
    let config = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "ProviderConfig", "metadata": {"name": provider}, "spec": spec,
    });
    namespace.apply(&config.to_string())
}

/// A data source whose read [`block_reads`] delays. `key` identifies it in the provider's log.
fn slow_read(key: &str) -> String {
    format!("data \"kiln_echo\" \"slow\" {{\n  input = \"{key}\"\n}}\n")
}

/// Withholds the response to every [`slow_read`] until the faults are replaced.
fn block_reads(namespace: &Namespace) -> Result<()> {
    let fault = json!({"op": "read_data", "type": "kiln_echo", "block": true});
    namespace.world.faults(&json!([fault]))
}

fn wait_blocked(namespace: &Namespace, key: &str) -> Result<()> {
    eventually(&format!("a preview is reading {key:?}"), || {
        Ok(namespace.world.count("blocked", "read_data", key)? > 0)
    })
}
