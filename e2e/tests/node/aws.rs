//! A network and a Lambda function from git, with the AWS provider against moto.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_e2e::message;
use ashlar_testkit::process;
use ashlar_testkit::testbed::moto::{self, Moto};
use serde_json::{Value, json};

use crate::environment::{apply_manifest, git, kubectl, publish, variable, wait_for};
use crate::identity::apply_as_account;
use crate::installation::Installation;
use crate::workspace::Workspace;

const MOTO_PORT: u16 = 5000;
const BACKEND: &str = "terraform {\n  backend \"kubernetes\" { secret_suffix = \"service\" }\n}\n";

#[test]
#[ignore = "needs the AWS provider, which CI does not install"]
fn long_plan_survives_a_pod_restart_and_converges() -> Result<()> {
    let installation = Installation::new(&["identity.serviceAccounts=optional"])?;
    let moto = start_moto()?;
    let url = publish("service")?;
    let env = moto
        .env()
        .map(|(name, value)| json!({"name": name, "value": value}));
    let workspace = Workspace::create("service", &json!({"source": {"git": {"url": url}}, "env": env}))?;
    let plan = workspace.pending_plan()?;

    let old_pod = installation.pods()?.remove(0);
    installation.restart()?;
    assert_ne!(
        installation.pods()?[0]["metadata"]["uid"],
        old_pod["metadata"]["uid"]
    );
    workspace.apply(&plan)?;

    let uploaded = format!(
        "terraform_data.archive[\"{}\"]",
        workspace.output("uploaded_checksum")?
    );
    let changes = plan["changes"].as_array().context("the plan has no changes")?;
    assert!(
        changes.iter().any(|change| change["address"] == uploaded),
        "{uploaded} is not in {plan:#}"
    );

    let second = workspace.replan()?;
    assert_eq!(second["standing"], "Empty", "{second:#}");
    ensure_terraform_plans_no_changes(&url, &moto)?;
    // This shares the installation, because installing the provider takes a minute.
    ensure_open_ssh_is_shown_and_denied(&json!(env))?;
    ensure_namespaces_assume_their_own_roles(&moto, "InProcess")
}

#[test]
#[ignore = "needs the AWS provider, which CI does not install"]
fn long_jobs_assume_the_roles_of_their_namespaces() -> Result<()> {
    let _installation = Installation::new(&["identity.serviceAccounts=required,jobs.mode=optional"])?;
    ensure_namespaces_assume_their_own_roles(&start_moto()?, "Job")
}

/// The Workspaces have no static credentials.
fn ensure_namespaces_assume_their_own_roles(moto: &Moto, mode: &str) -> Result<()> {
    let module = r#"
        provider "aws" { region = "us-east-1" }
        data "aws_caller_identity" "self" {}
        output "arn" { value = data.aws_caller_identity.self.arn }
    "#;
    let teams = ["a", "b"].map(|team| format!("{}-{team}", mode.to_lowercase()));
    for team in &teams {
        kubectl(&format!("create namespace {team}"))?;
        let role = format!("arn:aws:iam::123456789012:role/{team}");
        let env = moto.web_identity_env().chain([("AWS_ROLE_ARN", &*role)]);
        let token = json!({"name": "token", "env": "AWS_WEB_IDENTITY_TOKEN_FILE", "serviceAccountToken": {"audience": "sts.amazonaws.com"}});
        let config = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "ProviderConfig", "metadata": {"name": team, "namespace": team},
            "spec": {
                "provider": "hashicorp/aws", "credentialFiles": [token],
                "env": Vec::from_iter(env.map(|(name, value)| json!({"name": name, "value": value}))),
            },
        });
        apply_manifest(&config)?;
        let spec = json!({"execution": {"mode": mode}, "providers": {"configRefs": [{"name": team}]}});
        let arn = apply_as_account(team, module, spec)?["outputs"][0]["value"].to_string();
        ensure!(arn.contains(&format!("assumed-role/{team}/")), "{arn}");
    }
    let [first, second] = &teams;
    apply_manifest(&json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "borrower", "namespace": second},
        "spec": {
            "source": {"inline": {"files": {"main.tf": module}}}, "serviceAccountName": "infra",
            "execution": {"mode": mode}, "providers": {"configRefs": [{"name": first}]},
        },
    }))?;
    let is_missing = r#"--for=jsonpath={.status.conditions[0].reason}=InputMissing"#;
    kubectl(&format!(
        "--namespace={second} wait workspace/borrower {is_missing}"
    ))?;
    kubectl(&format!("--namespace={second} delete workspace borrower")).map(drop)
}

fn ensure_open_ssh_is_shown_and_denied(env: &Value) -> Result<()> {
    let spec = json!({"source": {"inline": {"files": {"main.tf": include_str!("open-ssh.tf")}}}, "env": env});
    let workspace = Workspace::create("ssh", &spec)?;
    workspace.pending_plan()?;
    let directory = tempfile::tempdir()?;
    let plugin = directory.path().join("kubectl-ashlar");
    std::os::unix::fs::symlink(variable("ASHLAR_BIN")?, &plugin)?;
    let diff = process::output(Command::new(plugin).args(["plan", "ssh"]))?;
    ensure!(
        diff.contains("+ \"0.0.0.0/0\",") && diff.contains("= 22\n"),
        "{diff}"
    );

    kubectl("apply --filename=examples/policies/no-open-ssh.yaml")?;
    let denial = wait_for("the denial", || {
        let object = workspace.get()?;
        Ok((object["status"]["approval"]["state"] == "Denied").then(|| message(&object, "Ready").to_owned()))
    })?;
    kubectl("delete planpolicy no-open-ssh")?;
    for address in [
        "aws_security_group.s",
        "aws_security_group_rule.s",
        "aws_vpc_security_group_ingress_rule.s",
    ] {
        ensure!(
            denial.contains(&format!("matches {address}: Port 22")),
            "{denial}"
        );
    }
    Ok(())
}

/// Plans a new clone against the Workspace's state Secret.
fn ensure_terraform_plans_no_changes(url: &str, moto: &Moto) -> Result<()> {
    let clone = tempfile::tempdir()?;
    process::output(git().args(["clone", url]).arg(clone.path()))?;
    fs::write(clone.path().join("backend.tf"), BACKEND)?;
    terraform(moto, clone.path(), "init")?;
    terraform(moto, clone.path(), "plan -detailed-exitcode -lock-timeout=1m").map(drop)
}

/// Starts moto on the node's address, which Pods can reach.
pub(crate) fn start_moto() -> Result<Moto> {
    let node = variable("ASHLAR_NODE_ADDRESS")?.parse()?;
    let options = moto::Options {
        address: Some(SocketAddr::new(node, MOTO_PORT)),
        variables: &[("MOTO_EC2_LOAD_DEFAULT_AMIS", "false")],
        log: Some(Path::new("/var/log/moto.log")),
    };
    Moto::start_with(Path::new(&variable("ASHLAR_MOTO")?), &options)
}

/// Runs Terraform against moto, and returns its standard output.
pub(crate) fn terraform(moto: &Moto, directory: &Path, line: &str) -> Result<String> {
    let output = Command::new(variable("ASHLAR_TERRAFORM")?)
        .args(line.split(' '))
        .current_dir(directory)
        .env_clear()
        .envs(moto.env())
        .envs([("TF_CLI_ARGS", "-no-color"), ("TF_INPUT", "false")])
        .env("HOME", directory)
        .env("TF_CLI_CONFIG_FILE", variable("ASHLAR_CLOUD_TERRAFORM_CONFIG")?)
        .env("KUBE_CONFIG_PATH", variable("KUBECONFIG")?)
        .output()?;

    let text = String::from_utf8(output.stdout)?;
    ensure!(
        output.status.success(),
        "terraform {line}: {}\n{text}{}",
        output.status,
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(text)
}
