//! Real providers that fail against their real servers. Each scenario compares the status with the server's objects.

mod generated_password;
mod helm;
mod kubernetes;
mod postgres;
mod trial;
mod vault;

use std::{path::Path, process::Command};

use anyhow::Result;
use ashlar_e2e::{Bench, tool};
use ashlar_testkit::testbed::{
    gateway::Gateway,
    postgres::{PASSWORD, Postgres},
    vault::{ROOT_TOKEN, Vault},
};
use serde_json::{Value, json};

use crate::workspaces::unattended::Unattended;

/// Starts a Workspace that manages nothing of interest yet, and can use the providers in `mirror`.
///
/// `spec` has further fields. A failed apply is retried only when the test requests a plan.
fn start(prefix: &str, mirror: &Path, mut spec: Value) -> Result<Unattended> {
    let mirrors = format!(
        "providerMirrors={{{},{}}}",
        Bench::open()?.mirror.display(),
        mirror.display()
    );
    spec["retryInterval"] = json!("1h");
    Unattended::start_with(
        prefix,
        &[&mirrors],
        r#"resource "terraform_data" "first" {}"#,
        spec,
    )
}

/// A gateway to the API server of the scenarios.
fn target_cluster() -> Result<Gateway> {
    let mut kubectl = Command::new(tool("ASHLAR_KUBECTL")?);
    kubectl.env("KUBECONFIG", Bench::open()?.kubeconfig);
    Gateway::kubernetes(kubectl)
}

fn vault_provider(server: &Vault) -> String {
    format!(
        "provider \"vault\" {{\n  address = \"{}\"\n  token = \"{ROOT_TOKEN}\"\n}}\n",
        server.url()
    )
}

/// Creates the superuser `terraform`, and returns a provider block that signs in as that user.
fn postgres_provider(server: &Postgres) -> Result<String> {
    server.query(&format!(
        "CREATE ROLE terraform SUPERUSER LOGIN PASSWORD '{PASSWORD}'"
    ))?;
    Ok(format!(
        r#"
provider "postgresql" {{
  host      = "127.0.0.1"
  port      = {}
  username  = "terraform"
  password  = "{PASSWORD}"
  superuser = false
}}
"#,
        server.port
    ))
}
