//! The manifests that cases commit. Each method returns a changed copy.

use ashlar_testkit::testbed::kiln;
use serde_json::{Value, json};

use super::case::Case;

/// A pot's ID counts the pots that have had its name, so `pot-net-1` has never been created again.
const MODULE: &str = r#"
variable "name" { default = "NAME" }
variable "glaze" { default = "plain" }
variable "extra" { default = null }
resource "kiln_pot" "this" {
  name  = var.name
  glaze = var.glaze
}
output "id" { value = kiln_pot.this.id }
"#;

#[derive(Clone)]
pub(crate) struct Manifest(pub(crate) Value);

impl Manifest {
    /// A Workspace with `Auto` and `Destroy`. Its pot and its outputs Secret and ConfigMap have its name.
    pub(crate) fn workspace(case: &Case, name: &str) -> Self {
        Self(json!({
            "apiVersion": "ashlar.dev/v1alpha1",
            "kind": "Workspace",
            "metadata": {"name": name},
            "spec": {
                "source": kiln::source(&MODULE.replace("NAME", name)),
                "env": [{"name": "KILN_DIR", "value": case.world.path()}],
                "approval": {"policy": "Auto"},
                "deletionPolicy": "Destroy",
                "outputs": {"secretRef": {"name": name}, "configMapRef": {"name": name}},
                "retryInterval": "5s",
            },
        }))
    }

    /// The Workspace `net` in wave 0, and `app` in wave 1, which uses its output.
    pub(crate) fn net_and_app(case: &Case) -> (Self, Self) {
        let app = Self::workspace(case, "app").using("net").in_wave(1);
        (Self::workspace(case, "net"), app)
    }

    pub(crate) fn secret(name: &str, data: Value) -> Self {
        Self(json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data}))
    }

    /// An object in wave 1, which makes a sync wait for the Workspaces in wave 0.
    pub(crate) fn later_wave() -> Self {
        Self(json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "later"}})).in_wave(1)
    }

    /// Applies a JSON merge patch.
    pub(crate) fn patched(&self, patch: Value) -> Self {
        let mut copy = self.clone();
        merge(&mut copy.0, patch);
        copy
    }

    pub(crate) fn with_spec(&self, patch: Value) -> Self {
        self.patched(json!({"spec": patch}))
    }

    pub(crate) fn in_wave(&self, wave: i32) -> Self {
        self.patched(json!({"metadata": {"annotations": {"argocd.argoproj.io/sync-wave": wave.to_string()}}}))
    }

    pub(crate) fn manual(&self) -> Self {
        self.with_spec(json!({"approval": {"policy": "Manual"}}))
    }

    /// The successor, which names the same state and output objects.
    pub(crate) fn renamed(&self, name: &str) -> Self {
        let state = json!({"secretSuffix": self.0["metadata"]["name"]});
        self.patched(json!({"metadata": {"name": name}, "spec": {"state": state}}))
    }

    /// A change of the glaze updates the pot in place.
    pub(crate) fn with_glaze(&self, glaze: &str) -> Self {
        self.with_spec(json!({"variables": [{"name": "glaze", "value": glaze}]}))
    }

    pub(crate) fn with_glaze_from(&self, source: Value) -> Self {
        self.with_spec(json!({"variables": [{"name": "glaze", "valueFrom": source}]}))
    }

    /// Makes the glaze the ID of another Workspace's pot.
    pub(crate) fn using(&self, dependency: &str) -> Self {
        self.with_glaze_from(json!({"outputRef": {"name": dependency, "output": "id"}}))
    }

    pub(super) fn file_name(&self) -> String {
        let text = |pointer| {
            self.0
                .pointer(pointer)
                .and_then(Value::as_str)
                .unwrap_or_default()
        };
        format!("{}-{}.json", text("/kind"), text("/metadata/name"))
    }
}

fn merge(target: &mut Value, patch: Value) {
    match (target, patch) {
        (Value::Object(fields), Value::Object(changes)) => {
            for (name, change) in changes {
                if change.is_null() {
                    fields.remove(&name);
                } else {
                    merge(fields.entry(name).or_insert(Value::Null), change);
                }
            }
        }
        (target, patch) => *target = patch,
    }
}
