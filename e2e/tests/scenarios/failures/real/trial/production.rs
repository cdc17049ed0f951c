//! A team whose operator is installed with `values-production.yaml`, and set up as the production guide describes.

use std::fs;

use anyhow::Result;
use ashlar_e2e::eventually;
use ashlar_testkit::{
    layout,
    tools::{self, Group},
};
use serde_json::{Value, json};

use crate::team::{APP, Team};

/// The control plane has neither nodes nor the Prometheus Operator. The operator is one local process.
const OMITTED: [&str; 2] = ["replicaCount", "metrics"];

pub(super) struct Production {
    pub(super) team: Team,
}

impl Production {
    /// Only `provider` is allowed.
    pub(super) fn start(provider: &str) -> Result<Self> {
        let file = fs::read_to_string(layout::root().join("charts/ashlar/values-production.yaml"))?;
        let mut values: serde_json::Map<String, Value> = serde_saphyr::from_str(&file)?;
        let tools = tools::build(&[Group::TrialProviders])?;
        values.retain(|name, _| !OMITTED.contains(&name.as_str()));
        values["providers"]["allowed"] = json!([format!("hashicorp/{provider}")]);
        // The mirror has every provider, so no registry is contacted.
        values["providers"]["installation"] = json!([]);
        values.insert(
            "providerMirrors".to_owned(),
            json!([tools.path("ASHLAR_TRIAL_MIRROR")?]),
        );

        let values = Vec::from_iter(values.iter().flat_map(|(name, value)| assignments(name, value)));
        let team = Team::new(provider, &Vec::from_iter(values.iter().map(String::as_str)))?;
        let onboard = format!("onboard {} --secret state-keys", team.namespace.name);
        team.namespace.apply(&team.user("viewer").plugin(&onboard)?)?;
        let key = format!("--from-literal=first={}", "test-only".repeat(4));
        team.namespace
            .kubectl(&["create", "secret", "generic", "state-keys", &key])?;
        Ok(Self { team })
    }

    /// Creates or updates the Workspace as the user `author`. A failed apply is retried only on request.
    pub(super) fn write(&self, module: &str, variables: &Value) -> Result<()> {
        let variables = variables.as_object().into_iter().flatten();
        let spec = json!({
            "source": {"inline": {"files": {"main.tf": module}}},
            "variables": Vec::from_iter(variables.map(|(name, value)| json!({"name": name, "value": value}))),
            "serviceAccountName": "terraform",
            "state": {"encryption": {"secretRef": {"name": "state-keys"}, "activeKey": "first"}},
            "approval": {"policy": "Auto"},
            "deletionPolicy": "Destroy",
            "retryInterval": "1h",
        });
        let manifest = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": APP}, "spec": spec});

        let (author, manifest) = (self.team.user("author"), manifest.to_string());
        eventually("authors are recorded", || {
            let stored = author.kubectl("apply --dry-run=server -o json -f -", &manifest);
            Ok(stored.is_ok_and(|stored| stored.contains("ashlar.dev/author")))
        })?;
        author.kubectl("apply -f -", &manifest).map(drop)
    }
}

/// A value and its descendants in the form of Helm's `--set`.
fn assignments(path: &str, value: &Value) -> Vec<String> {
    match value {
        Value::Object(fields) => {
            let fields = fields.iter();
            fields
                .flat_map(|(name, value)| assignments(&format!("{path}.{name}"), value))
                .collect()
        }
        Value::Array(items) => {
            let items = items.iter().enumerate();
            items
                .flat_map(|(index, value)| assignments(&format!("{path}[{index}]"), value))
                .collect()
        }
        Value::String(text) => vec![format!("{path}={text}")],
        other => vec![format!("{path}={other}")],
    }
}
