//! `terraform_remote_state` with the `remote` backend.

use std::{fs, process::Command};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, output};
use ashlar_testkit::hcp::{HcpServer, OUTPUTS_TOKEN, TOKEN};
use serde_json::{Value, json};

use super::{VARIABLE, project, run, start_team, state, terraform_apply, trial, wait_message};

/// A server, and a module that reads its workspace `app-prod` by name and by prefix.
fn start() -> Result<(HcpServer, String)> {
    let server = HcpServer::start(&[])?;
    server.service().workspace("app-prod").state = state("vpc");
    let module = r#"
data "terraform_remote_state" "name" {
  backend = "remote"
  config  = { hostname = "HOST", organization = "acme", workspaces = { name = "app-prod" } }
}
data "terraform_remote_state" "prefix" {
  backend   = "remote"
  workspace = "prod"
  config    = { hostname = "HOST", organization = "acme", workspaces = { prefix = "app-" } }
}
output "read" { value = "${data.terraform_remote_state.name.outputs.workspace}+${data.terraform_remote_state.prefix.outputs.workspace}" }
"#;
    let module = module.replace("HOST", &server.hostname());
    Ok((server, module))
}

fn reader(module: &str) -> Value {
    let mut spec = trial(module, "default");
    spec["mode"] = json!("Manage");
    spec["state"] = json!({});
    spec["approval"] = json!({"policy": "Auto"});
    spec
}

#[test]
fn the_cli_sends_the_token_only_to_its_host_and_prints_no_signed_url() -> Result<()> {
    let (server, module) = start()?;
    assert!(terraform_apply(&server, &module, None)?.contains("vpc+vpc"));
    server.service().leaks = 0;
    let (directory, bench) = (project(&module)?, Bench::open()?);
    let check = |variable: &str, value: &str, expected: &str| {
        let mut command = Command::new(&bench.ashlar);
        let result = run(
            &server,
            command.env(variable, value),
            directory.path(),
            "plan -no-color",
        );
        let text = result.unwrap_or_else(|error| error.to_string());
        assert!(
            text.contains(expected) && !text.contains("CANARY"),
            "{expected}: {text}"
        );
    };
    let login = format!("credentials {:?} {{ token = {TOKEN:?} }}", server.hostname());
    fs::write(directory.path().join("login.tfrc"), login)?;
    // At least one of the two reads is rejected more often than a failed request is retried.
    server.service().limited_requests = 5;
    check("TF_CLI_CONFIG_FILE", "login.tfrc", "vpc+vpc");
    check("TF_TOKEN_other_test", TOKEN, "There is no token");
    check(VARIABLE, "CANARY-expired", "returned 401");
    check(VARIABLE, OUTPUTS_TOKEN, "read state versions;");

    let storage = server.service().storage_url.clone();
    for redirects in [true, false] {
        server.service().redirects_downloads = redirects;
        for (url, expected) in [
            (format!("{storage}-expired"), "returned 401"),
            (storage.replace("https", "http"), "does not use HTTPS"),
            (storage.clone(), "vpc+vpc"),
        ] {
            server.service().storage_url = url;
            check("TF_TOKEN_LOCALHOST", TOKEN, expected);
        }
    }
    server.service().workspace("app-prod").state.clear();
    check(VARIABLE, TOKEN, "Unable to find remote state");
    server.service().api_url = storage;
    check(VARIABLE, TOKEN, "only to its own host");
    assert_eq!(server.service().leaks, 0);
    Ok(())
}

#[test]
fn the_address_policy_applies() -> Result<()> {
    let (_server, module) = start()?;
    let values = ["sources.permittedNetworks={192.0.2.0/24}".to_owned()];
    let namespace = Namespace::with_values(&Bench::open()?, "hcp-blocked", &values)?;
    let _operator = Operator::start(&namespace, &[])?;
    let mut spec = reader(&module);
    spec["env"] = json!([{"name": VARIABLE, "value": TOKEN}]);
    namespace.apply_workspace("reader", &spec)?;
    wait_message(&namespace, "reader", "loopback address")
}

#[test]
fn the_operator_uses_the_token_of_the_workspace_and_limits_the_size() -> Result<()> {
    let (server, module) = start()?;
    let team = start_team(&server, "hcp-reader")?;
    let (namespace, mut spec) = (&team.namespace, reader(&module));
    namespace.apply_workspace("reader", &spec)?;
    assert_eq!(
        output(&namespace.wait_reason("reader", "Applied")?, "read")?,
        "vpc+vpc"
    );
    spec["env"] = json!([]);
    namespace.apply_workspace("anonymous", &spec)?;
    wait_message(namespace, "anonymous", "There is no token")?;
    server.service().workspace("app-prod").state = vec![b' '; 9 << 20];
    namespace.request("reader", "large")?;
    wait_message(namespace, "reader", "exceeds the limit")
}
