//! A Workspace whose module has an `s3` backend on a local object server.

use anyhow::{Context, Result};
use ashlar_e2e::{Namespace, condition, eventually, reason};
use ashlar_testkit::object_server::ObjectServer;
use serde_json::{Value, json};

use crate::team::{APP, Team};

pub(crate) const STATE: &str = "states/app.tfstate";
pub(crate) const LOCK: &str = "states/app.tfstate.tflock";
pub(crate) const SECRET: &str = "tfstate-default-app";

const BACKEND: &str = r#"
terraform {
  backend "s3" {
    bucket         = "states"
    key            = "KEY"
    region         = "eu-west-1"
    endpoints      = { s3 = "URL" }
    use_path_style = true
    use_lockfile   = true
    max_retries    = 0
  }
}
"#;
const RESOURCES: &str = r#"
variable "size" { default = 1 }
resource "terraform_data" "a" { count = var.size }
output "size" { value = var.size }
"#;

/// The value of `spec.env`.
pub(crate) fn credentials() -> Value {
    json!([
        {"name": "AWS_ACCESS_KEY_ID", "value": "test-access-key"},
        {"name": "AWS_SECRET_ACCESS_KEY", "value": "test-secret-key"},
    ])
}

pub(crate) struct Stack {
    pub(crate) team: Team,
    pub(crate) objects: ObjectServer,
}

impl Stack {
    pub(crate) fn start(prefix: &str, values: &[&str]) -> Result<Self> {
        let team = Team::new(prefix, values)?;
        team.grant("admin", "state-admin")?;
        Ok(Self {
            team,
            objects: ObjectServer::start()?,
        })
    }

    pub(crate) fn namespace(&self) -> &Namespace {
        &self.team.namespace
    }

    pub(crate) fn backend_block(&self, key: &str) -> String {
        BACKEND.replace("URL", &self.objects.url()).replace("KEY", key)
    }

    /// Creates the Workspace with these further fields.
    pub(crate) fn create(&self, mut spec: Value) -> Result<()> {
        spec["source"]["inline"]["files"]["main.tf"] = json!(self.backend_block("overridden") + RESOURCES);
        spec["env"] = credentials();
        spec["state"]["backend"] = json!({"config": {"key": "app.tfstate"}});
        spec["retryInterval"] = json!("2s");
        self.namespace().apply_workspace(APP, &spec)
    }

    /// Patches the spec, and waits until `Ready` has this reason.
    pub(crate) fn edit(&self, spec: Value, reason: &str) -> Result<Value> {
        self.namespace().patch(APP, &json!({"spec": spec}))?;
        self.namespace().wait_reason(APP, reason)
    }

    pub(crate) fn resize(&self, size: usize, reason: &str) -> Result<Value> {
        self.edit(
            json!({"variables": [{"name": "size", "hcl": size.to_string()}]}),
            reason,
        )
    }

    /// Stores the state that another tool would after applying the module with this size.
    pub(crate) fn put_state(&self, lineage: &str, serial: u64, size: usize) {
        let instances = (0..size).map(|index| {
            let attributes =
                json!({"id": format!("id-{index}"), "input": null, "output": null, "triggers_replace": null});
            json!({"index_key": index, "schema_version": 0, "attributes": attributes})
        });
        let state = json!({
            "version": 4, "terraform_version": "1.15.5", "lineage": lineage, "serial": serial,
            "outputs": {"size": {"value": size, "type": "number"}},
            "resources": [{
                "mode": "managed", "type": "terraform_data", "name": "a",
                "provider": "provider[\"terraform.io/builtin/terraform\"]", "instances": Value::from_iter(instances),
            }],
        });
        self.objects.put(STATE, state.to_string().into());
    }

    pub(crate) fn lock(&self) {
        let lock = json!({"ID": "1", "Who": "dana@laptop", "Operation": "OperationTypeApply"});
        self.objects.put(LOCK, lock.to_string().into());
    }

    pub(crate) fn object(&self) -> Result<Value> {
        Ok(serde_json::from_slice(
            &self.objects.get(STATE).context("no object")?,
        )?)
    }

    pub(crate) fn request(&self, user: &str, name: &str, ty: &str) -> Result<String> {
        let operation = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Operation", "metadata": {"name": name},
            "spec": {"workspace": APP, "type": ty, "requester": user},
        });
        self.team
            .user(user)
            .kubectl("create -f -", &operation.to_string())
    }

    /// Waits until the phase or message of an Operation contains `text`.
    pub(crate) fn wait_operation(&self, name: &str, text: &str) -> Result<()> {
        let status =
            || anyhow::Ok(self.namespace().get("operation", name)?.unwrap_or_default()["status"].to_string());
        eventually(text, || Ok(status()?.contains(text))).with_context(|| status().unwrap_or_default())
    }

    pub(crate) fn wait_replica(&self, wanted: &str) -> Result<Value> {
        self.namespace().wait(APP, wanted, |workspace| {
            let found = condition(workspace, "Replicated").and(reason(workspace, "Replicated"))?;
            (found == wanted).then(|| workspace.clone())
        })
    }

    /// Waits until the replica is current, and checks its content.
    pub(crate) fn assert_replicated(&self, size: usize) -> Result<()> {
        let state = self.wait_replica("Replicated")?["status"]["state"].take();
        let object = self.object()?;
        assert_eq!(
            (&object["lineage"], &object["serial"]),
            (&state["lineage"], &state["serial"])
        );
        assert_eq!(object["outputs"]["size"]["value"], size);
        Ok(())
    }
}
