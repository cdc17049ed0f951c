//! Workspaces whose module uses the test provider `kiln`.

use ashlar_e2e::Namespace;
use ashlar_testkit::testbed::kiln::BOTH_PROVIDERS;
use serde_json::{Value, json};

/// The name of the Workspace that [`workspace`] returns.
pub(crate) const NAME: &str = "pots";

pub(crate) const PROVIDERS: &str = r#"
terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
"#;

/// Returns the module with a `required_providers` block. It lists `kilnv5` only if the module uses it.
pub(crate) fn with_providers(module: &str) -> String {
    let providers = if module.contains("kilnv5_") {
        BOTH_PROVIDERS
    } else {
        PROVIDERS
    };
    format!("{providers}{module}")
}

/// Returns the manifest of a Workspace with this module. The fields of `spec` override the defaults.
pub(crate) fn workspace(namespace: &Namespace, module: &str, spec: Value) -> String {
    let mut merged = json!({
        "source": {"inline": {"files": {"main.tf": with_providers(module)}}},
        "env": [{"name": "KILN_DIR", "value": namespace.world.path()}],
        "retryInterval": "2s",
    });
    if let (Some(merged), Value::Object(spec)) = (merged.as_object_mut(), spec) {
        merged.extend(spec);
    }
    json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": NAME},
        "spec": merged,
    })
    .to_string()
}
