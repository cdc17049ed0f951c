//! A stack with a `cloud` block, from `kubectl ashlar create` to an applied commit.

use std::{os::unix::fs::symlink, process::Command};

use anyhow::Result;
use ashlar_e2e::{Hosts, output};
use ashlar_testkit::{hcp::HcpServer, process};
use serde_json::json;

use super::{module, start_team, terraform_apply, wait_message, warnings};
use crate::team::{APP, Team, assert_fails};

const NAME: &str = "app-prod";

fn create(team: &Team, hosts: &Hosts) -> Result<String> {
    let directory = tempfile::tempdir()?;
    let plugin = directory.path().join("kubectl-ashlar");
    symlink(&team.namespace.bench.ashlar, &plugin)?;
    let url = format!("http://{}/git/infra.git", hosts.address("http"));
    process::output(
        Command::new(plugin)
            .args([
                "create",
                "app",
                "--name",
                APP,
                "--env-from",
                "hcp",
                "--url",
                &url,
                "-n",
                &team.namespace.name,
            ])
            .current_dir(hosts.path("work/infra")),
    )
}

#[test]
fn a_stack_with_a_cloud_block_is_adopted_without_an_edit() -> Result<()> {
    let (server, hosts) = (HcpServer::start(&[NAME])?, Hosts::start()?);
    let module = module(&server, "cloud", &format!("name = {NAME:?}"));
    hosts.commit("infra", &[("app/main.tf", &module)])?;
    terraform_apply(&server, &module, None)?;
    server.service().workspace(NAME).is_locked = true;
    assert_fails(
        terraform_apply(&server, &module, None),
        "Error acquiring the state lock",
    );
    server.service().writes = 0;
    server.service().leaks = 0;

    let team = start_team(&server, "hcp-cutover")?;
    let (namespace, author) = (&team.namespace, team.user("author"));
    author.kubectl("apply -f -", &create(&team, &hosts)?)?;
    author.patch(json!({"spec": {"approval": {"policy": "Auto"}, "retryInterval": "2s"}}))?;
    let trial = namespace.wait_reason(APP, "NoChanges")?;
    let location = format!("hcp://{}/acme/{NAME}", server.hostname());
    assert_eq!(trial["status"]["backend"]["location"], location);
    assert_eq!(warnings(&trial), "null");

    assert_fails(author.plugin("cutover app --replica --yes"), "Omit --replica");
    assert_fails(author.plugin("cutover app --yes --timeout 2s"), "tfe_outputs");
    wait_message(namespace, APP, "locked by user-dana")?;
    assert!(warnings(&namespace.workspace(APP)?).contains("tfe_outputs"));
    assert!(namespace.workspace(APP)?["status"]["state"].is_null());

    // The copy and its plan finish before the command is repeated, so that plan is created in `PlanOnly` mode.
    server.service().workspace(NAME).is_locked = false;
    namespace.wait(APP, "the copied state is planned", |workspace| {
        warnings(workspace).contains("No lock was found").then_some(())
    })?;
    author.plugin("cutover app --yes")?;
    assert!(warnings(&namespace.wait_reason(APP, "NoChanges")?).contains("No lock was found"));

    server.service().workspace(NAME).is_locked = true;
    let second = format!("{module}resource \"terraform_data\" \"second\" {{}}\n");
    hosts.commit("infra", &[("app/main.tf", &second)])?;
    namespace.request(APP, "second")?;
    let applied = namespace.wait_reason(APP, "Applied")?;
    assert_eq!(applied["status"]["state"]["resourceCount"], 2);
    assert_eq!(output(&applied, "workspace")?, NAME);
    assert_eq!(warnings(&applied), "null");
    assert_eq!(server.service().writes, 0);
    assert_eq!(server.service().leaks, 0);

    // A run that was not stopped applies the next commit first.
    server.service().workspace(NAME).is_locked = false;
    let third = format!("{second}resource \"terraform_data\" \"third\" {{}}\n");
    terraform_apply(&server, &third, None)?;
    hosts.commit("infra", &[("app/main.tf", &third)])?;
    namespace.request(APP, "third")?;
    wait_message(namespace, APP, "Another tool wrote the state")?;
    assert!(!team.operator_log()?.contains("CANARY"));
    Ok(())
}
