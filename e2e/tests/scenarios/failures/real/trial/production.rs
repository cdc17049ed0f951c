//! A team whose operator is installed with `values-production.yaml`, and set up as the production guide describes.

use anyhow::Result;
use ashlar_e2e::eventually;
use ashlar_testkit::{
    release,
    tools::{self, Group},
};
use serde_json::{Value, json};

use crate::team::{APP, Team};

pub(super) struct Production {
    pub(super) team: Team,
}

impl Production {
    /// Only `provider` is allowed.
    pub(super) fn start(provider: &str) -> Result<Self> {
        let tools = tools::build(&[Group::TrialProviders])?;
        let mut values = release::production_values()?;
        values.push(format!("providers.allowed={{hashicorp/{provider}}}"));
        values.push(format!(
            "providerMirrors={{{}}}",
            tools.path("ASHLAR_TRIAL_MIRROR")?.display()
        ));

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
