//! Provider process reuse. A Workspace's next run starts no provider unless it must see the present, and no process
//! outlives its Workspace or the operator.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator, eventually, scrape};
use serde_json::json;

use crate::{
    kiln::{self, NAME},
    providers::shared_checks::{check, make_due},
};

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
    let address = ashlar_testkit::ports::reserve()?.to_string();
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

    namespace.patch("pets", &json!({"spec": {"mode": "Observe"}}))?;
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

const POT: &str = r#"
variable "glaze" { default = "blue" }
resource "kiln_pot" "it" {
  name  = "it"
  glaze = var.glaze
}
"#;

pub(crate) fn wait_handled(namespace: &Namespace, name: &str, token: &str) -> Result<()> {
    namespace.wait(name, "the request is handled", |workspace| {
        (workspace["status"]["lastHandledReconcileAt"] == token).then_some(())
    })
}

/// Each process is configured once.
pub(crate) fn processes(namespace: &Namespace) -> Result<usize> {
    namespace.world.count("start", "configure", "")
}

#[test]
fn a_request_or_an_infrequent_check_starts_a_new_process() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "renewal")?;
    let _operator = Operator::start(&namespace, &[])?;
    let glaze = |value: &str| json!({"variables": [{"name": "glaze", "value": value}]});
    namespace.apply(&kiln::workspace(&namespace, POT, json!({})))?;
    let first = namespace.pending(NAME, "")?;
    namespace.request(NAME, "pending")?;
    wait_handled(&namespace, NAME, "pending")?;
    assert_eq!(processes(&namespace)?, 2, "a request while a plan is pending");
    namespace.approve(NAME, &first)?;
    namespace.wait_reason(NAME, "Applied")?;
    namespace.patch(NAME, &json!({"spec": glaze("red")}))?;
    namespace.pending(NAME, &first)?;
    assert_eq!(
        processes(&namespace)?,
        3,
        "an approved apply, whose process the next edit reuses"
    );

    let metadata = json!({"annotations": {"ashlar.dev/requestedAt": "edit"}});
    namespace.patch(NAME, &json!({"metadata": metadata, "spec": glaze("green")}))?;
    wait_handled(&namespace, NAME, "edit")?;
    assert_eq!(processes(&namespace)?, 4, "a request together with an edit");

    namespace.world.block("read", "")?;
    make_due(&namespace, NAME)?;
    namespace.world.wait_blocked("read", "")?;
    assert_eq!(processes(&namespace)?, 5, "a check");
    namespace.request(NAME, "check")?;
    namespace.world.release()?;
    wait_handled(&namespace, NAME, "check")?;
    assert_eq!(processes(&namespace)?, 6, "a request during a check");

    let earlier = namespace.pending(NAME, "")?;
    namespace.patch(NAME, &json!({"spec": {"suspend": true}}))?;
    namespace.wait_reason(NAME, "Suspended")?;
    make_due(&namespace, NAME)?;
    let mut spec = glaze("white");
    spec["suspend"] = json!(false);
    namespace.patch(NAME, &json!({"spec": spec}))?;
    namespace.pending(NAME, &earlier)?;
    assert_eq!(processes(&namespace)?, 7, "an edit while a check is due");
    Ok(())
}

#[test]
fn a_check_does_not_return_to_a_shared_process_from_before_a_request() -> Result<()> {
    let values = ["warmProviders.shareForChecks=true".to_owned()];
    let namespace = Namespace::with_values(&Bench::open()?, "renewal-shared", &values)?;
    let _operator = Operator::start(&namespace, &[])?;
    let spec = json!({"approval": {"policy": "Auto"}, "interval": "2m"});
    namespace.apply(&kiln::workspace(&namespace, POT, spec))?;
    namespace.wait_for(NAME, "Ready", "True")?;
    // The first check after an apply is private.
    for _ in 0..3 {
        check(&namespace, NAME)?;
    }
    assert_eq!(processes(&namespace)?, 2, "one private and one shared");
    namespace.request(NAME, "now")?;
    wait_handled(&namespace, NAME, "now")?;
    for _ in 0..2 {
        check(&namespace, NAME)?;
    }
    assert_eq!(processes(&namespace)?, 4, "one more of each");
    Ok(())
}
