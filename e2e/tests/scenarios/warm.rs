//! Provider process reuse. A Workspace's next run starts no provider, and no process outlives its Workspace or the
//! operator.

use std::{collections::BTreeMap, net::TcpListener};

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator, eventually, scrape};
use serde_json::json;

fn workspace(name: &str) -> String {
    let module = "resource \"random_pet\" \"it\" {}\n\
                  resource \"tls_private_key\" \"it\" {\n  algorithm = \"ED25519\"\n}\n";
    json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": name},
        "spec": {
            "source": {"inline": {"files": {"main.tf": module}}},
            "approval": {"policy": "Auto"},
        },
    })
    .to_string()
}

/// Returns the operator's provider metrics, keyed by name and labels.
fn metrics(address: &str) -> Result<BTreeMap<String, u64>> {
    let page = scrape(address)?;
    let lines = page.lines().filter(|line| line.starts_with("ashlar_provider_"));
    lines
        .map(|line| {
            let (name, value) = line.rsplit_once(' ').context("the metric has no value")?;
            Ok((name.to_owned(), value.parse()?))
        })
        .collect()
}

#[test]
fn the_next_plan_of_a_workspace_starts_no_provider() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "warm")?;
    let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string();
    let operator = Operator::start(&namespace, &["--metrics-address", &address])?;
    namespace.apply(&workspace("pets"))?;
    namespace.wait_for("pets", "Ready", "True")?;
    let before = metrics(&address)?;
    let value = |all: &BTreeMap<String, u64>, name: &str| all.get(name).copied().unwrap_or_default();
    const STARTED: &str = "ashlar_provider_started_total";
    const REUSED: &str = "ashlar_provider_reused_total";
    const IN_USE: &str = "ashlar_provider_processes{state=\"in_use\"}";
    const IDLE: &str = "ashlar_provider_processes{state=\"idle\"}";
    assert!(
        value(&before, REUSED) > 0,
        "the apply must reuse the plan's providers: {before:?}"
    );

    namespace.request("pets", "once-more")?;
    let wait_until = |what: &str, reached: &dyn Fn(&BTreeMap<String, u64>) -> bool| -> Result<()> {
        eventually(what, || Ok(reached(&metrics(&address)?)))
            .with_context(|| format!("the metrics are {:?}", metrics(&address)))
    };
    wait_until("the next plan has reused the idle providers", &|all| {
        value(all, REUSED) >= value(&before, REUSED) + 2 && value(all, IN_USE) == 0
    })?;
    namespace.wait_for("pets", "Ready", "True")?;
    let after = metrics(&address)?;
    assert_eq!(value(&after, STARTED), value(&before, STARTED), "{after:?}");
    assert_eq!(value(&after, STARTED), 2, "one per provider: {after:?}");
    assert_eq!(value(&after, IDLE), 2, "{after:?}");

    namespace.kubectl(&["delete", "workspaces.ashlar.dev", "pets"])?;
    namespace.wait_gone("pets")?;
    wait_until("the deleted Workspace's providers have stopped", &|all| {
        value(all, IDLE) == 0
    })?;
    assert!(operator.stop()?.success());
    Ok(())
}
