//! How a Workspace selects and reads its workspace.

use anyhow::Result;
use ashlar_e2e::output;
use ashlar_testkit::hcp::{HcpServer, OUTPUTS_TOKEN};
use serde_json::json;

use super::{RESOURCES, VARIABLE, module, start_team, state, terraform_apply, trial, wait_message, warnings};
use crate::team::assert_fails;

const REMOTE: &str = "backend \"remote\"";

#[test]
fn each_selector_gives_terraform_workspace_the_value_that_terraform_gives_it() -> Result<()> {
    let server = HcpServer::start(&["a-prod", "b-prod", "c-prod", "d-prod", "e-prod", "f-prod"])?;
    let team = start_team(&server, "hcp-selectors")?;
    for (name, block, workspaces, selected, value) in [
        ("a", "cloud", "name = 'a-prod'", None, "a-prod"),
        (
            "b",
            "cloud",
            "tags = ['b']\nproject = 'b'",
            Some("b-prod"),
            "b-prod",
        ),
        ("c", "cloud", "tags = { stack = 'c' }", Some("c-prod"), "c-prod"),
        ("d", "cloud", "", Some("d-prod"), "d-prod"),
        ("e", REMOTE, "name = 'e-prod'", None, "default"),
        ("f", REMOTE, "prefix = 'f-'", Some("prod"), "prod"),
    ] {
        let module = module(&server, block, &workspaces.replace('\'', "\""));
        let applied = terraform_apply(&server, &module, selected)?;
        assert!(applied.ends_with(&format!("workspace = {value:?}")), "{applied}");
        team.namespace.apply_workspace(name, &trial(&module, value))?;
        assert_eq!(warnings(&team.namespace.wait_reason(name, "NoChanges")?), "null");
    }
    Ok(())
}

#[test]
fn a_workspace_with_its_own_state_needs_neither_a_token_nor_the_name() -> Result<()> {
    let server = HcpServer::start(&["app-prod"])?;
    let team = start_team(&server, "hcp-own")?;
    let mut spec = trial(&module(&server, "cloud", "name = \"app-prod\""), "default");
    (spec["env"], spec["mode"], spec["approval"]) = (json!([]), json!("Manage"), json!({"policy": "Auto"}));
    for (index, state) in [json!({"ignoreExternal": true}), json!({}), json!({"backend": {}})]
        .into_iter()
        .enumerate()
    {
        spec["state"] = state;
        spec["source"]["inline"]["files"]["b.tf"] = json!(format!("output \"b\" {{ value = {index} }}"));
        team.namespace.apply_workspace("app", &spec)?;
        assert_eq!(
            output(&team.namespace.wait_reason("app", "Applied")?, "workspace")?,
            "default"
        );
    }
    Ok(())
}

#[test]
fn a_wrong_selection_or_token_is_never_an_empty_state() -> Result<()> {
    let server = HcpServer::start(&["app-prod", "app-new", "db-prod"])?;
    server.service().workspace("app-prod").state = state("app-prod");
    let team = start_team(&server, "hcp-errors")?;
    let namespace = &team.namespace;
    let cloud = |workspaces: &str, workspace: &str| trial(&module(&server, "cloud", workspaces), workspace);
    let (named, tagged) = ("name = \"app-prod\"", "tags = [\"app\"]");
    let managed = |workspace: &str| {
        let mut spec = cloud(tagged, workspace);
        spec["mode"] = json!("Manage");
        spec["state"]["ignoreExternal"] = json!(true);
        spec
    };
    let with_token = |token: &str| {
        let mut spec = managed("app-prod");
        spec["env"] = json!([{"name": VARIABLE, "value": token}]);
        spec
    };
    let mut variables = trial(&format!("terraform {{\ncloud {{}}\n}}\n{RESOURCES}"), "default");
    variables["env"] = json!([
        variables["env"][0], {"name": "TF_CLOUD_HOSTNAME", "value": server.hostname()},
        {"name": "TF_CLOUD_ORGANIZATION", "value": "acme"}, {"name": "TF_WORKSPACE", "value": "app-prod"},
    ]);
    let cases = [
        (
            "renamed",
            cloud(named, "default"),
            "spec.terraformWorkspace: \"app-prod\"",
        ),
        ("variables", variables, "To keep the names of the resources"),
        (
            "unselected",
            cloud(tagged, "default"),
            "include: app-new, app-prod.",
        ),
        (
            "untagged",
            cloud(tagged, "db-prod"),
            "may belong to another stack",
        ),
        ("empty", cloud(tagged, "app-new"), "There is no state in hcp://"),
        ("occupied", managed("app-prod"), "kubectl ashlar cutover"),
        ("hidden", managed("app-typo"), "or the token cannot read it"),
        ("outputs", with_token(OUTPUTS_TOKEN), "read state versions;"),
        ("anonymous", with_token(""), "There is no token"),
    ];
    for (name, spec, _) in &cases {
        namespace.apply_workspace(name, spec)?;
    }
    for (name, _, expected) in cases {
        wait_message(namespace, name, expected)?;
    }
    assert_fails(
        team.user("author").plugin("cutover occupied --replica --yes"),
        "Omit --replica",
    );
    assert_fails(
        team.user("author").plugin("cutover renamed --yes"),
        "To keep the names of the resources",
    );

    let mut typed = trial(RESOURCES, "app-prod");
    let config =
        json!({"hostname": server.hostname(), "organization": "acme", "workspaces": "{ prefix = \"app-\" }"});
    typed["state"]["backend"] = json!({"type": "remote", "config": config});
    namespace.apply_workspace("typed", &typed)?;
    assert!(warnings(&namespace.wait_reason("typed", "PlanOnly")?).contains("If any module uses that value"));
    Ok(())
}
