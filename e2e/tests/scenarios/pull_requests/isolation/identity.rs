//! Previews with their own ServiceAccount and ProviderConfigs.

use anyhow::Result;
use ashlar_e2e::Namespace;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};
use serde_json::{Value, json};

use super::create_provider_config;
use crate::{
    pull_requests::{
        fixture::Fixture,
        stand_ins::{approve_preview, check_requests, commit, merge, start_gitlab, text, wait_preview},
    },
    team::APP,
    workspaces::unattended::pot,
};

/// A Workspace that has no identity for previews.
const PLAIN: &str = "plain";
const BRANCH: &str = "change";
const MODULE: &str = r#"
terraform {
  required_providers {
    kiln  = { source = "forge.test/studio/kiln" }
    snoop = { source = "forge.test/studio/snoop" }
  }
}
variable "password" {
  sensitive = true
}
resource "kiln_pot" "a" {
  name   = "a"
  secret = var.password
}
"#;
const PROBE_FILE: &str = "app/probe.tf";
const PROBE: &str = r#"
data "snoop_env" "own" {}
output "environment" {
  value = data.snoop_env.own.names
}
"#;

#[test]
fn a_preview_identity_replaces_the_credentials_and_preserves_the_digest() -> Result<()> {
    let values = [
        "identity.serviceAccounts=optional",
        "previews.requireOwnIdentity=true",
    ];
    let fixture = start_gitlab("preview-identity", &values)?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    let plain = "resource \"terraform_data\" \"a\" {}\n";
    commit(
        host,
        DEFAULT_BRANCH,
        &[("app/main.tf", MODULE), ("plain/main.tf", plain)],
    )?;
    fixture.create_workspace(PLAIN, PLAIN, json!({}))?;
    create_app(&fixture, &json!({}))?;
    namespace.pending(PLAIN, "")?;
    fixture.create_repository(json!({}))?;
    let bob = fixture.user("bob", "approver")?;

    let changed = plain.replace("\"a\"", "\"b\"");
    let head = commit(host, BRANCH, &[(PROBE_FILE, PROBE), ("plain/main.tf", &changed)])?;
    let number = host.open_pull_request(&NewPullRequest::new(BRANCH))?;
    for (workspace, expected) in [
        (APP, ":planner\" cannot get resource \"secrets\""),
        (PLAIN, "a preview needs its own credentials"),
    ] {
        let entry = fixture.wait_phase(number, &head, workspace, "Failed")?;
        assert!(text(&entry["message"]).contains(expected), "{entry:#}");
    }

    allow_secrets(namespace, "planner", &["--resource-name=database"])?;
    wait_preview(&fixture, number, &head)?;
    let plan = bob.plugin(&format!("plan {APP} --pull-request {number} -o json"))?;
    let plan: Value = serde_json::from_str(&plan)?;
    let names = plan["output_changes"]["environment"]["after"].to_string();
    for expected in ["PREVIEW_KEY", "PREVIEW_FILE"] {
        assert!(names.contains(expected), "{plan:#}");
    }
    for forbidden in ["PRODUCTION", "KILN_DIR", "TOKEN", "GIT"] {
        assert!(!names.contains(forbidden), "{names}");
    }

    // The probe's output depends on the identity, so it would change the digest.
    let added = pot("b", "secret = var.password");
    let files = [(PROBE_FILE, None), ("app/b.tf", Some(added.as_str()))];
    let head = host.commit(BRANCH, DEFAULT_BRANCH, &files)?;
    let digest = approve_preview(&fixture, &bob, number, &head)?;
    merge(host, number)?;
    fixture.wait_applied(APP, &digest)?;
    assert_eq!(namespace.world.pots()?, ["pot-a-1", "pot-b-1"]);
    check_requests(host)
}

#[test]
fn a_minimal_preview_says_so_and_its_approval_survives_the_merge() -> Result<()> {
    let fixture = start_gitlab("preview-minimal", &["identity.serviceAccounts=optional"])?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    commit(host, DEFAULT_BRANCH, &[("app/main.tf", MODULE)])?;
    create_app(&fixture, &json!({"minimalRefresh": true}))?;
    allow_secrets(namespace, "planner", &["--resource-name=database"])?;
    fixture.create_repository(json!({}))?;
    let bob = fixture.user("bob", "approver")?;

    let head = commit(host, BRANCH, &[("app/b.tf", &pot("b", ""))])?;
    let number = host.open_pull_request(&NewPullRequest::new(BRANCH))?;
    let digest = approve_preview(&fixture, &bob, number, &head)?;
    fixture.wait_comment(number, &["Minimal refresh", "last full check"])?;
    merge(host, number)?;
    fixture.wait_applied(APP, &digest)?;
    assert_eq!(namespace.world.count("finish", "read", "a")?, 0);

    let head = commit(
        host,
        "region",
        &[("app/kiln.tf", "provider \"kiln\" { region = \"south\" }\n")],
    )?;
    let number = host.open_pull_request(&NewPullRequest::new("region"))?;
    fixture.wait_result(number, &head, "Succeeded")?;
    assert!(namespace.world.count("finish", "read", "a")? > 0);
    Ok(())
}

#[test]
fn an_account_that_is_not_allowed_is_reported_and_retried_once_it_is() -> Result<()> {
    let fixture = start_gitlab("preview-account", &["identity.serviceAccounts=optional"])?;
    let fixture = fixture.restart_with(&["--service-account-names=production"])?;
    commit(&fixture.host, DEFAULT_BRANCH, &[("app/main.tf", MODULE)])?;
    create_app(&fixture, &json!({}))?;
    allow_secrets(&fixture.namespace, "planner", &["--resource-name=database"])?;
    fixture.create_repository(json!({}))?;
    let head = commit(&fixture.host, BRANCH, &[("app/b.tf", &pot("b", ""))])?;
    let number = fixture.host.open_pull_request(&NewPullRequest::new(BRANCH))?;

    let entry = fixture.wait_phase(number, &head, APP, "Failed")?;
    let workspace = fixture.namespace.workspace(APP)?;
    for message in [&entry["message"], &workspace["status"]["warnings"][0]].map(text) {
        assert!(
            message.contains("spec.pullRequests.serviceAccountName must be"),
            "{message}"
        );
        assert!(message.contains("identity.allowedNames"), "{message}");
    }

    let fixture = fixture.restart()?;
    wait_preview(&fixture, number, &head)?;
    fixture.namespace.wait(APP, "the warning is gone", |workspace| {
        workspace["status"]["warnings"].is_null().then_some(())
    })
}

/// Creates and applies a Workspace that runs as `production`. Its previews run as `planner`, which can read no Secret.
fn create_app(fixture: &Fixture<StandIn>, plan: &Value) -> Result<()> {
    let namespace = &fixture.namespace;
    for account in ["production", "planner"] {
        namespace.kubectl(&["create", "serviceaccount", account])?;
        namespace.kubectl(&[
            "annotate",
            "serviceaccount",
            account,
            "ashlar.dev/allow-workspaces=true",
        ])?;
    }
    allow_secrets(namespace, "production", &[])?;
    for name in ["production", "preview", "database"] {
        fixture.create_secret(name, json!({"key": format!("CANARY-{name}")}))?;
    }
    let secret = |name: &str| json!({"secretKeyRef": {"name": name, "key": "key"}});
    let world = json!({"name": "KILN_DIR", "value": namespace.world.path()});
    create_provider_config(namespace, "kiln", json!({"env": [world]}))?;
    let snoop = json!({
        "env": [{"name": "PREVIEW_KEY", "valueFrom": secret("preview")}],
        "credentialFiles": [{"name": "key", "env": "PREVIEW_FILE", "valueFrom": secret("preview")}],
    });
    create_provider_config(namespace, "snoop", snoop)?;
    let spec = json!({
        "serviceAccountName": "production",
        "plan": plan,
        "env": [world, {"name": "PRODUCTION_KEY", "valueFrom": secret("production")}],
        "credentialFiles": [{"name": "key", "env": "PRODUCTION_FILE", "valueFrom": secret("production")}],
        "variables": [{"name": "password", "valueFrom": secret("database")}],
        "pullRequests": {"serviceAccountName": "planner", "configRefs": [{"name": "kiln"}, {"name": "snoop"}]},
    });
    fixture.create_workspace(APP, APP, spec)?;
    fixture.apply_pending(APP).map(drop)
}

/// Lets a ServiceAccount read Secrets. `options` are for `kubectl create role`.
pub(super) fn allow_secrets(namespace: &Namespace, account: &str, options: &[&str]) -> Result<()> {
    let mut arguments = vec!["create", "role", account, "--verb=get", "--resource=secrets"];
    arguments.extend(options);
    namespace.kubectl(&arguments)?;
    let subject = format!("--serviceaccount={}:{account}", namespace.name);
    namespace.kubectl(&["create", "rolebinding", account, "--role", account, &subject])?;
    Ok(())
}
