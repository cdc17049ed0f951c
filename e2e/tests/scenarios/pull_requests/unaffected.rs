//! A preview causes no work in the Workspaces that it does not affect, and still finds each one that it does.

use anyhow::{Context, Result, ensure};
use ashlar_e2e::scrape;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StatusState};
use serde_json::json;

use super::{
    fixture::entry,
    stand_ins::{commit, start_github},
};

const NAMES: [&str; 4] = ["a", "b", "c", "d"];
const ROOT: &str = r#"variable "name" {}
output "has_settings" { value = fileexists("${path.module}/../settings/${var.name}.json") }
output "next" { value = "shared" }
"#;

#[test]
fn a_preview_reconciles_no_workspace_and_notices_a_new_file() -> Result<()> {
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let fixture = start_github(
        "unaffected",
        &[&format!("extraArgs={{--metrics-address,{address}}}")],
    )?;
    let host = &fixture.host;
    commit(host, DEFAULT_BRANCH, &[("app/main.tf", ROOT)])?;
    fixture.create_repository(json!({"pullRequests": {"interval": "1h"}}))?;
    fixture.add_webhook()?;
    for name in NAMES {
        let variable = match name {
            "a" | "b" => json!({"name": "name", "value": name}),
            _ => json!({"name": "name", "valueFrom": {"outputRef": {"name": "a", "output": "next"}}}),
        };
        let spec = json!({
            "source": {"git": {"interval": "24h"}}, "interval": "24h", "approval": {"policy": "Auto"}, "variables": [variable],
        });
        fixture.create_workspace(name, "app", spec)?;
    }
    for name in NAMES {
        fixture.namespace.wait_for(name, "Ready", "True")?;
    }
    let preview = |file: &str, affected: &[&str]| -> Result<()> {
        let head = commit(host, file, &[(&format!("settings/{file}.json"), "{}")])?;
        let number = host.open_pull_request(&NewPullRequest::new(file))?;
        let status = fixture.wait_result(number, &head, "Succeeded")?;
        for name in NAMES {
            let expected = if affected.contains(&name) {
                "Planned"
            } else {
                "Unaffected"
            };
            ensure!(
                entry(&status, name)["phase"] == expected,
                "{name} is not {expected}: {status:#}"
            );
        }
        fixture.wait_status(&head, StatusState::Success).map(drop)
    };
    preview("unused", &[])?;
    let before = reconciles(&address)?;
    preview("b", &["b"])?;
    preview("shared", &["c", "d"])?;
    // Each Workspace may still have had one reconcile left from its apply.
    let added = reconciles(&address)? - before;
    ensure!(added <= NAMES.len(), "two previews caused {added} reconciles");
    Ok(())
}

fn reconciles(address: &str) -> Result<usize> {
    let page = scrape(address)?;
    let value = page
        .lines()
        .find_map(|line| line.strip_prefix("ashlar_reconcile_total{result=\"succeeded\"} "));
    Ok(value.context("the operator reports no reconciles")?.parse()?)
}
