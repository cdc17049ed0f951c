//! The repository and the Workspaces of the benchmark. Only some of the Workspaces call the module that changes.

use std::net::SocketAddr;

use anyhow::Result;
use ashlar_testkit::git_hosts::{BOT, DEFAULT_BRANCH, GitHost, Gitea};
use ashlar_testkit::testbed::{Testbed, Workspace};
use serde_json::{Value, json};

pub(super) const WORKSPACES: usize = 10;
pub(super) const AFFECTED: usize = 3;
pub(super) const CHANGED_MODULE: &str = "modules/changed/main.tf";
const NAMESPACE: &str = "team";
const REPOSITORY: &str = "infra";
const WEBHOOK_TOKEN: &str = "benchmark";

const RANDOM_MODULE: &str = r#"variable "name" {}

resource "random_pet" "item" {
  count   = 5
  prefix  = var.name
  keepers = { revision = "REVISION" }
}
"#;
const AWS_MODULE: &str = r#"variable "name" {}

resource "aws_cloudwatch_log_group" "item" {
  count = 5
  name  = "${var.name}-${count.index}"
  tags  = { Revision = "REVISION" }
}
"#;
/// It has no `endpoints` block, which the provider needs several seconds to validate.
const AWS_PROVIDER: &str = r#"provider "aws" {
  region                      = "us-east-1"
  access_key                  = "benchmark"
  secret_key                  = "benchmark"
  max_retries                 = 1
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_region_validation      = true
  skip_requesting_account_id  = true
}
"#;

pub(super) struct Workload {
    module: &'static str,
    /// The provider block of each root module.
    provider: &'static str,
    /// The `spec.env` of each Workspace.
    env: Value,
}

impl Workload {
    pub(super) fn random() -> Self {
        Self {
            module: RANDOM_MODULE,
            provider: "",
            env: json!([]),
        }
    }

    /// The provider sends the requests for every service to `endpoint`.
    pub(super) fn aws(endpoint: &str) -> Self {
        Self {
            module: AWS_MODULE,
            provider: AWS_PROVIDER,
            env: json!([
                {"name": "AWS_ENDPOINT_URL", "value": endpoint},
                {"name": "AWS_EC2_METADATA_DISABLED", "value": "true"},
            ]),
        }
    }

    /// The text of a child module. Each revision changes all of its resources.
    pub(super) fn module(&self, revision: u32) -> String {
        self.module.replace("REVISION", &revision.to_string())
    }

    /// Starts the operator, connects it to Gitea, and waits until all Workspaces are applied.
    pub(super) fn install(
        &self,
        testbed: &mut Testbed,
        gitea: &Gitea,
        webhook_address: SocketAddr,
    ) -> Result<()> {
        self.push_files(gitea)?;
        testbed.create_namespace(NAMESPACE)?;
        testbed.start_replicas(1)?;
        create_repository(testbed, gitea)?;
        let url = format!("http://{webhook_address}/hooks/{NAMESPACE}/{REPOSITORY}");
        gitea.add_webhook(&url, WEBHOOK_TOKEN)?;
        // One at a time, because each aws process needs hundreds of megabytes.
        for index in 0..WORKSPACES {
            let name = workspace_name(index);
            let spec = json!({
                "source": {
                    "git": {"url": gitea.url(), "secretRef": {"name": "git"}, "interval": "24h"},
                    "path": format!("stacks/{name}"),
                },
                "pullRequests": {"repositoryRef": {"name": REPOSITORY}},
                "approval": {"policy": "Auto"},
                "env": self.env,
                "interval": "24h",
            });
            testbed.api.create_workspace(NAMESPACE, &name, &spec)?;
            testbed.wait("Workspaces applied", index + 1, |testbed| {
                Ok(testbed.watch.count(Workspace::is_ready))
            })?;
        }
        Ok(())
    }

    fn push_files(&self, gitea: &Gitea) -> Result<()> {
        let roots = Vec::from_iter((0..WORKSPACES).map(|index| {
            let name = workspace_name(index);
            let module = if index < AFFECTED { "changed" } else { "stable" };
            let call = format!(
                "module \"child\" {{\n  source = \"../../modules/{module}\"\n  name   = \"{name}\"\n}}\n"
            );
            (
                format!("stacks/{name}/main.tf"),
                format!("{}{call}", self.provider),
            )
        }));
        let module = self.module(0);
        let mut files = Vec::from_iter(
            roots
                .iter()
                .map(|(path, text)| (path.as_str(), Some(text.as_str()))),
        );
        files.extend([CHANGED_MODULE, "modules/stable/main.tf"].map(|path| (path, Some(module.as_str()))));
        gitea.commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &files).map(drop)
    }
}

fn workspace_name(index: usize) -> String {
    format!("w{index}")
}

/// Only webhooks cause polls during the benchmark.
fn create_repository(testbed: &Testbed, gitea: &Gitea) -> Result<()> {
    let secrets = format!("/api/v1/namespaces/{NAMESPACE}/secrets");
    for (name, data) in [
        ("host", json!({"token": gitea.token()})),
        ("git", json!({"username": BOT, "password": gitea.token()})),
        ("webhook", json!({"token": WEBHOOK_TOKEN})),
    ] {
        testbed
            .api
            .post(&secrets, &json!({"metadata": {"name": name}, "stringData": data}))?;
    }
    let repository = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Repository", "metadata": {"name": REPOSITORY},
        "spec": {
            "provider": "Gitea", "url": gitea.url(), "secretRef": {"name": "host"},
            "webhook": {"secretRef": {"name": "webhook"}}, "pullRequests": {"interval": "24h"},
        },
    });
    let path = format!("/apis/ashlar.dev/v1alpha1/namespaces/{NAMESPACE}/repositories");
    testbed.api.post(&path, &repository)
}
