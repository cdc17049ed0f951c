//! `onboard`, `create`, `cutover` and `recover`, run by users who have only the generated permissions.

use std::{os::unix::fs::symlink, process::Command};

use anyhow::{Result, ensure};
use ashlar_e2e::Hosts;
use ashlar_testkit::object_server::ObjectServer;
use serde_json::{Value, json};

use crate::team::{APP, Team, assert_fails};

const STATE_SECRET: &str = "tfstate-default-app";

/// Stores a state with the output `size`, and returns the module that it belongs to.
fn existing_stack(server: &ObjectServer, key: &str) -> String {
    let state = json!({
        "version": 4, "terraform_version": "1.15.5", "serial": 7, "lineage": key, "resources": [],
        "outputs": {"size": {"value": 3, "type": "number"}},
    });
    server.put(&format!("states/{key}"), state.to_string().into_bytes());
    format!(
        r#"
variable "size" {{ type = number }}
output "size" {{ value = var.size }}
terraform {{
  backend "s3" {{
    bucket         = "states"
    region         = "eu-west-1"
    use_path_style = true
    endpoints      = {{ s3 = "{}" }}
  }}
}}
"#,
        server.url()
    )
}

fn create_credentials(team: &Team) -> Result<()> {
    let keys = json!({"AWS_ACCESS_KEY_ID": "CANARY-ID", "AWS_SECRET_ACCESS_KEY": "CANARY-KEY"});
    let secret =
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "aws"}, "stringData": keys});
    team.namespace.apply(&secret.to_string())
}

fn inline_spec(server: &ObjectServer, key: &str) -> Value {
    let env = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]
        .map(|name| json!({"name": name, "valueFrom": {"secretKeyRef": {"name": "aws", "key": name}}}));
    json!({
        "source": {"inline": {"files": {"main.tf": existing_stack(server, key)}}}, "env": env,
        "variables": [{"name": "size", "value": 3}], "state": {"backend": {"config": {"key": key}}},
    })
}

/// Runs `create` as the administrator, in the checkout of the repository `infra`.
fn create(team: &Team, hosts: &Hosts, options: &str) -> Result<String> {
    let directory = tempfile::tempdir()?;
    let plugin = directory.path().join("kubectl-ashlar");
    symlink(&team.namespace.bench.ashlar, &plugin)?;
    let url = format!("http://me:CANARY@{}/git/infra.git", hosts.address("http"));
    let output = Command::new(plugin)
        .args(["create", "--name", APP, "-n", &team.namespace.name, "--url", &url])
        .args(options.split(' '))
        .current_dir(hosts.path("work/infra"))
        .output()?;
    assert!(!format!("{output:?}").contains("CANARY"), "{output:?}");
    ensure!(output.status.success(), "{output:?}");
    Ok(String::from_utf8(output.stdout)?)
}

#[test]
fn an_onboarded_team_creates_a_workspace_and_cuts_over() -> Result<()> {
    let team = Team::new("generators", &["identity.serviceAccounts=required"])?;
    let (namespace, dana) = (&team.namespace, team.user("dana"));
    let (hosts, server) = (Hosts::start()?, ObjectServer::start()?);
    let name = &namespace.name;
    namespace.apply(&dana.plugin(&format!(
        "onboard {name} --role-prefix ashlar-{name} --secret aws --output-secret app:out --editor user:dana --approver user:dana"
    ))?)?;
    let account = format!("system:serviceaccount:{name}:terraform");
    assert_fails(
        team.user(&account)
            .kubectl(&format!("get secret {STATE_SECRET}"), ""),
        "forbidden",
    );
    assert_fails(
        team.user(&account).kubectl("create secret generic other", ""),
        "forbidden",
    );

    hosts.commit(
        "infra",
        &[
            ("app/main.tf", &existing_stack(&server, "prod")),
            ("envs/prod.tfvars", "size = 3"),
        ],
    )?;
    let options = "app --var-file envs/prod.tfvars --backend-config key=prod --env-from aws --service-account terraform";
    assert_fails(create(&team, &hosts, options), "create it, or list them");
    create_credentials(&team)?;
    dana.kubectl("apply -f -", &create(&team, &hosts, options)?)?;
    assert_eq!(dana.plugin("plan app")?, "No changes.\n");

    assert_fails(
        team.user("bob").plugin("cutover app --yes"),
        "Nothing was changed",
    );
    assert_fails(dana.kubectl("ashlar cutover app", "no\n"), "was withdrawn");
    assert_eq!(namespace.kubectl(&["get", "operations", "-o", "name"])?, "");
    assert!(namespace.get("secret", STATE_SECRET)?.is_none());

    team.user("author").patch(json!({
        "metadata": {"annotations": {"ashlar.dev/author": "author"}},
        "spec": {"outputs": {"secretRef": {"name": "out"}}},
    }))?;
    let review = dana.kubectl("ashlar cutover app --replica", "yes\n")?;
    assert!(review.contains("s3://states/prod"), "{review}");
    let workspace = namespace.workspace(APP)?;
    assert_eq!(workspace["spec"]["mode"], "Manage");
    assert_eq!(workspace["status"]["state"]["lineage"], "prod");
    assert_eq!(workspace["status"]["replica"]["phase"], "Current");
    let outputs = namespace.get("secret", "out")?.unwrap_or_default();
    assert_eq!(outputs["data"]["size"], "Mw==", "expected 3 in Base64");
    assert_eq!(dana.plugin("cutover app --replica")?, "");

    // Only an administrator can give the account another Secret.
    let variable = json!({"name": "OTHER", "valueFrom": {"secretKeyRef": {"name": "other", "key": "key"}}});
    for (spec, reason, option) in [
        (
            json!({"outputs": {"secretRef": {"name": "other"}}}),
            "OutputsFailed",
            "--output-secret app:other",
        ),
        (json!({"env": [variable]}), "Unreadable", "--secret"),
    ] {
        dana.patch(json!({"spec": spec}))?;
        namespace.wait_reason(APP, reason)?;
        let explanation = dana.plugin("explain app")?;
        assert!(
            explanation.contains("A cluster administrator") && explanation.contains(option),
            "{explanation}"
        );
    }
    Ok(())
}

#[test]
fn a_cutover_waits_for_an_approver_and_leaves_the_spec_to_git() -> Result<()> {
    let (team, server) = (Team::new("cutover-git", &[])?, ObjectServer::start()?);
    let (namespace, author) = (&team.namespace, team.user("author"));
    create_credentials(&team)?;
    let mut spec = inline_spec(&server, "prod");
    spec["mode"] = json!("PlanOnly");
    namespace.apply_workspace(APP, &spec)?;
    namespace.kubectl(&[
        "label",
        "workspace",
        APP,
        "kustomize.toolkit.fluxcd.io/name=infra",
    ])?;
    namespace.wait_reason(APP, "NoChanges")?;
    assert_fails(author.plugin("cutover app --timeout 0s"), "Repeat this command");
    let digest = namespace.pending(APP, "")?;
    assert_fails(
        author.plugin("cutover app --yes --timeout 0s"),
        "Another user must approve",
    );
    team.user("bob").approve(&digest)?;
    namespace.wait(APP, "the status names the remaining step", |workspace| {
        ashlar_e2e::message(workspace, "Ready")
            .contains("The cut-over is not finished")
            .then_some(())
    })?;
    let explanation = author.plugin("explain app")?;
    assert!(
        explanation.contains("  kubectl ashlar cutover app -n") && !explanation.contains("up to date"),
        "{explanation}"
    );
    let printed = author.plugin("cutover app --replica")?;
    assert!(
        printed.contains("mode: Manage") && printed.contains("replica:"),
        "{printed}"
    );
    assert_eq!(
        namespace.wait_reason(APP, "NoChanges")?["spec"]["mode"],
        "PlanOnly"
    );
    assert!(namespace.get("secret", STATE_SECRET)?.is_some());
    assert_eq!(
        namespace
            .kubectl(&["get", "operations", "-o", "name"])?
            .lines()
            .count(),
        1
    );
    Ok(())
}

#[test]
fn recovering_a_namespace_follows_dependencies_and_replaces_no_state() -> Result<()> {
    let (team, server) = (Team::new("recover-all", &[])?, ObjectServer::start()?);
    let (namespace, bob) = (&team.namespace, team.user("bob"));
    create_credentials(&team)?;
    team.grant("bob", "state-admin")?;
    for name in [APP, "network"] {
        let mut spec = inline_spec(&server, name);
        spec["state"]["replica"] = json!({});
        if name == APP {
            spec["approval"] = json!({"policy": "Auto"});
            spec["variables"][0] =
                json!({"name": "size", "valueFrom": {"outputRef": {"name": "network", "output": "size"}}});
        }
        namespace.apply_workspace(name, &spec)?;
    }
    bob.plugin("recover --all --yes")?;
    for name in [APP, "network"] {
        assert_eq!(bob.plugin(&format!("plan {name}"))?, "No changes.\n");
        assert_eq!(namespace.workspace(name)?["status"]["state"]["lineage"], name);
    }
    assert_eq!(bob.plugin("recover --all --yes")?, "");
    assert_fails(bob.plugin("recover app"), "Nothing was changed");
    Ok(())
}
