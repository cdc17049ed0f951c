//! The repository and the Workspaces of the benchmark. Only some of the Workspaces call the module that changes.

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, Gitea};
use ashlar_testkit::testbed::{Testbed, Workspace};
use serde_json::{Value, json};

use super::repository::{Trigger, create_workspace};

pub(super) const WORKSPACES: usize = 10;
pub(super) const AFFECTED: usize = 3;
pub(super) const CHANGED_MODULE: &str = "modules/changed/main.tf";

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
  max_retries                 = 3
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

    /// Creates the Workspaces, and waits until they are applied.
    pub(super) fn install(&self, testbed: &mut Testbed, gitea: &Gitea) -> Result<()> {
        self.push_files(gitea)?;
        // One at a time, because each aws process needs hundreds of megabytes.
        for index in 0..WORKSPACES {
            create_workspace(
                testbed,
                gitea,
                &workspace_name(index),
                &self.env,
                Trigger::Webhook,
            )?;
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
