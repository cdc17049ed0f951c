//! Several Workspaces in one namespace, whose objects have the Workspaces' names.

use anyhow::{Result, bail};
use ashlar_e2e::{Bench, Namespace, Operator};
use serde_json::{Value, json};

use crate::{kiln, workspaces::unattended::pot};

pub(crate) struct Fleet {
    _operator: Operator,
    pub(crate) namespace: Namespace,
}

/// A module with one object and its `id`. With `is_dependent`, the object uses the variable `id`.
pub(crate) fn module(name: &str, is_dependent: bool) -> String {
    let (variable, glaze) = if is_dependent {
        ("variable \"id\" {}\n", "glaze = var.id")
    } else {
        ("", "")
    };
    format!(
        "{variable}{}output \"id\" {{ value = kiln_pot.{name}.id }}\n",
        pot(name, glaze)
    )
}

/// The spec of a Workspace that takes the variable `id` from another.
pub(crate) fn uses(name: &str) -> Value {
    json!({"variables": [{"name": "id", "valueFrom": {"outputRef": {"name": name, "output": "id"}}}]})
}

impl Fleet {
    pub(crate) fn start(prefix: &str, values: &[&str]) -> Result<Self> {
        let values = Vec::from_iter(values.iter().map(ToString::to_string));
        let namespace = Namespace::with_values(&Bench::open()?, prefix, &values)?;
        Ok(Self {
            _operator: Operator::start(&namespace, &[])?,
            namespace,
        })
    }

    /// Writes a Workspace. It is approved automatically and destroyed on deletion, unless `spec` says otherwise.
    pub(crate) fn write(&self, name: &str, module: &str, mut spec: Value) -> Result<()> {
        for (field, default) in [
            ("approval", json!({"policy": "Auto"})),
            ("deletionPolicy", json!("Destroy")),
        ] {
            if spec[field].is_null() {
                spec[field] = default;
            }
        }
        let mut manifest: Value = serde_json::from_str(&kiln::workspace(&self.namespace, module, spec))?;
        manifest["metadata"]["name"] = name.into();
        self.namespace.apply(&manifest.to_string())
    }

    pub(crate) fn create(&self, name: &str, module: &str, spec: Value) -> Result<Value> {
        self.write(name, module, spec)?;
        self.namespace.wait_reason(name, "Applied")
    }

    pub(crate) fn edit(&self, name: &str, spec: Value) -> Result<()> {
        self.namespace.patch(name, &json!({"spec": spec}))
    }

    pub(crate) fn kubectl(&self, line: &str) -> Result<String> {
        self.namespace.kubectl(&Vec::from_iter(line.split(' ')))
    }

    pub(crate) fn put_secret(&self, name: &str, data: &Value) -> Result<()> {
        let secret =
            json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data});
        self.namespace.apply(&secret.to_string())
    }

    /// Deletes a Workspace and waits until it is gone.
    pub(crate) fn remove(&self, name: &str) -> Result<()> {
        self.kubectl(&format!("delete workspace {name} --wait=false"))?;
        self.namespace.wait_gone(name)
    }

    pub(crate) fn objects(&self) -> Result<String> {
        Ok(self.namespace.world.pots()?.join(" "))
    }

    /// The `key` or the `region` of each call of this operation, in order.
    pub(crate) fn calls(&self, operation: &str, field: &str) -> Result<String> {
        let mut calls = self.namespace.world.log()?;
        calls.retain(|entry| entry.event == "start" && entry.op == operation);

        let mut values = Vec::new();
        for call in calls {
            values.push(match field {
                "key" => call.key,
                "region" => call.region,
                _ => bail!("unknown field {field:?}: expected key or region"),
            });
        }
        values.retain(|value| !value.is_empty());
        Ok(values.join(" "))
    }
}
