//! A Terragrunt stack moves to Ashlar without an edit, with the real Terragrunt and moto.

use std::{
    env,
    os::unix::fs::symlink,
    path::Path,
    process::{Command, Output},
};

use anyhow::{Result, ensure};
use ashlar_e2e::{Bench, Hosts, eventually, message};
use ashlar_testkit::{
    testbed::moto::Moto,
    tools::{self, Group},
};
use serde_json::json;
use tempfile::TempDir;

use crate::team::Team;

const ROOT: &str = r#"
locals { common = read_terragrunt_config(find_in_parent_folders("common.hcl")).locals }
remote_state {
  backend  = "s3"
  generate = { path = "backend.tf", if_exists = "overwrite_terragrunt" }
  config = {
    bucket         = "states"
    key            = "${path_relative_to_include()}/terraform.tfstate"
    region         = "us-east-1"
    endpoints      = { s3 = "URL" }
    use_path_style = true
    use_lockfile   = true

    skip_bucket_enforced_tls = true
    skip_bucket_root_access  = true
    s3_bucket_tags           = { owner = "platform" }
  }
}
generate "settings" {
  path      = "settings.tf"
  if_exists = "overwrite"
  contents  = <<-EOF
    locals {
      stage = "${upper(local.common.stage)}"
      token = sensitive("Bearer ${local.common.token}")
    }
  EOF
}
inputs = { undeclared = 1, size = 1 }
"#;
const COMMON: &str = r#"
locals {
  stage = "prod"
  token = get_env("TOKEN")
}
"#;
const NETWORK_UNIT: &str = r#"
include "root" { path = find_in_parent_folders("root.hcl") }
terraform { source = "../../modules//network" }
inputs = { zones = ["a", "b"] }
"#;
const NETWORK: &str = r#"
variable "zones" { type = list(string) }
resource "terraform_data" "network" { triggers_replace = [local.stage, var.zones] }
output "subnets" { value = [for zone in var.zones : "subnet-${zone}"] }
"#;
const APP_UNIT: &str = r#"
include "root" { path = find_in_parent_folders("root.hcl") }
terraform { source = "${get_repo_root()}/modules/app" }
dependency "network" { config_path = "../network" }
inputs = merge({ subnets = dependency.network.outputs.subnets }, { password = run_cmd("printenv", "TOKEN") })
"#;
const APP: &str = r#"
variable "subnets" { type = list(string) }
variable "size" { type = number }
variable "password" {
  default   = "unset"
  sensitive = true
}
resource "terraform_data" "server" {
  count            = var.size
  triggers_replace = [var.subnets, var.password, local.token]
}
output "subnets" { value = join(",", var.subnets) }
"#;

/// A user's checkout and programs.
struct Workstation {
    hosts: Hosts,
    moto: Moto,
    home: TempDir,
}

impl Workstation {
    fn new(ashlar: &Path) -> Result<Self> {
        let tools = tools::build(&[Group::Terraform, Group::Terragrunt, Group::Moto])?;
        let (hosts, moto, home) = (Hosts::start()?, Moto::start(&tools)?, tempfile::tempdir()?);
        symlink(tools.path("ASHLAR_TERRAGRUNT")?, home.path().join("terragrunt"))?;
        symlink(tools.path("ASHLAR_TERRAFORM")?, home.path().join("terraform"))?;
        symlink(ashlar, home.path().join("kubectl-ashlar"))?;
        hosts.commit(
            "infra",
            &[
                ("live/root.hcl", &ROOT.replace("URL", &moto.url)),
                ("live/common.hcl", COMMON),
                ("live/network/terragrunt.hcl", NETWORK_UNIT),
                ("live/app/terragrunt.hcl", APP_UNIT),
                ("live/app/terraform.tfvars", "size = 2"),
                ("modules/network/main.tf", NETWORK),
                ("modules/app/main.tf", APP),
            ],
        )?;
        Ok(Self { hosts, moto, home })
    }

    fn command(&self, unit: &str, line: &str) -> Result<Command> {
        let mut command = Command::new("env");
        command
            .args(line.split(' '))
            .current_dir(self.hosts.path(&format!("work/infra/live/{unit}")))
            .env_clear()
            .env(
                "PATH",
                format!("{}:{}", self.home.path().display(), env::var("PATH")?),
            )
            .env("HOME", self.home.path())
            .env("AWS_ENDPOINT_URL", &self.moto.url)
            .envs([
                ("AWS_EC2_METADATA_DISABLED", "true"),
                ("CHECKPOINT_DISABLE", "1"),
                ("TOKEN", "CANARY"),
            ]);
        Ok(command)
    }

    fn terragrunt(&self, unit: &str, line: &str) -> Result<String> {
        let output = succeed(
            self.command(unit, &format!("terragrunt {line} --non-interactive"))?
                .env("TG_DOWNLOAD_DIR", self.home.path().join("cache"))
                .envs([
                    ("TG_TF_PATH", "terraform"),
                    ("AWS_ACCESS_KEY_ID", "test"),
                    ("AWS_SECRET_ACCESS_KEY", "test"),
                ]),
        )?;
        Ok(String::from_utf8(output.stdout)?)
    }

    /// Runs `create` without AWS credentials, applies the Workspace, and returns the notes.
    fn create(&self, team: &Team, unit: &str) -> Result<String> {
        let line = format!(
            "kubectl-ashlar create -n {} --url http://{}/git/infra.git --env-from aws",
            team.namespace.name,
            self.hosts.address("http")
        );
        let output = succeed(
            self.command(unit, &line)?
                .env("KUBECONFIG", env::var("KUBECONFIG")?),
        )?;
        assert!(!format!("{output:?}").contains("CANARY"), "{output:?}");
        team.user("author")
            .kubectl("apply -f -", &String::from_utf8(output.stdout)?)?;
        Ok(String::from_utf8(output.stderr)?)
    }
}

fn succeed(command: &mut Command) -> Result<Output> {
    let output = command.output()?;
    ensure!(output.status.success(), "{output:?}");
    Ok(output)
}

fn create_secret(team: &Team, name: &str, keys: &[&str]) -> Result<()> {
    let data: serde_json::Value = keys.iter().map(|key| (*key, "CANARY")).collect();
    let secret =
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data});
    team.namespace.apply(&secret.to_string())
}

#[test]
fn a_stack_goes_from_a_trial_to_an_applied_commit() -> Result<()> {
    let team = Team::new("terragrunt", &[])?;
    let (namespace, user) = (&team.namespace, Workstation::new(&team.namespace.bench.ashlar)?);
    team.grant("bob", "editor")?;
    let bob = team.user("bob");
    user.terragrunt("network", "apply -auto-approve --backend-bootstrap")?;
    user.terragrunt("app", "apply -auto-approve")?;

    create_secret(&team, "aws", &["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"])?;
    user.create(&team, "network")?;
    let notes = user.create(&team, "app")?;
    for text in [
        "Cut over the dependencies first",
        ": password.",
        "the environment: terragrunt_token.",
    ] {
        assert!(notes.contains(text), "{notes}");
    }
    let created = succeed(&mut user.command("..", "git clean -ndx")?)?;
    assert!(created.stdout.is_empty(), "{created:?}");

    for (unit, keys) in [
        ("network", &["terragrunt_token"][..]),
        ("app", &["terragrunt_token", "password"]),
    ] {
        let name = format!("live-{unit}");
        let secret = format!("{name}-inputs");
        namespace.wait(&name, "a missing Secret", |workspace| {
            message(workspace, "Ready").contains(&secret).then_some(())
        })?;
        create_secret(&team, &secret, keys)?;
        assert_eq!(
            namespace.wait_reason(&name, "NoChanges")?["spec"]["mode"],
            "PlanOnly"
        );
        let applied = user.terragrunt(unit, "apply -auto-approve")?;
        assert!(applied.contains("0 added, 0 changed, 0 destroyed"), "{applied}");
        bob.plugin(&format!("cutover {name} --replica --yes"))?;
    }

    user.hosts.commit(
        "infra",
        &[("modules/network/main.tf", &NETWORK.replace("subnet-", "net-"))],
    )?;
    namespace.request("live-network", "commit")?;
    for name in ["live-network", "live-app"] {
        let digest = namespace.pending(name, "")?;
        bob.plugin(&format!("approve {name} --digest {digest} --yes"))?;
        namespace.wait_reason(name, "Applied")?;
    }
    eventually("the replica has the commit", || {
        Ok(user.terragrunt("app", "output subnets")?.contains("net-a,net-b"))
    })
}

#[test]
fn an_autoinclude_file_leaks_nothing_whether_or_not_terragrunt_merges_it() -> Result<()> {
    let user = Workstation::new(&Bench::open()?.ashlar)?;
    let autoinclude = "inputs = { zones = [get_env(\"TOKEN\")] }";
    user.hosts.commit(
        "infra",
        &[("live/network/terragrunt.autoinclude.hcl", autoinclude)],
    )?;

    // Before version 1.1, only this experiment merges the file.
    for (variable, is_merged) in [("TG_EXPERIMENT=stack-dependencies ", true), ("", false)] {
        let line = format!("{variable}kubectl-ashlar create --url https://git.test/infra.git");
        let output = succeed(&mut user.command("network", &line)?)?;
        assert!(!format!("{output:?}").contains("CANARY"), "{output:?}");
        let (manifest, notes) = (
            String::from_utf8(output.stdout)?,
            String::from_utf8(output.stderr)?,
        );
        assert_eq!(manifest.contains("key: zones"), is_merged, "{manifest}");
        assert_eq!(
            notes.contains("terragrunt.autoinclude.hcl"),
            !is_merged,
            "{notes}"
        );
    }
    Ok(())
}
