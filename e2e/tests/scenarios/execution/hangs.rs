//! Runs that hang in one namespace do not stall another. `cargo xtask bench isolation` measures the delay.

use std::{cell::RefCell, net::TcpListener};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually};
use serde_json::json;

use crate::kiln::{self, NAME, PROVIDERS};

const SLOTS: usize = 2;

/// Returns the namespace that hangs, the other namespace, the operator's namespace, and the operator.
fn start() -> Result<(Namespace, Namespace, Namespace, Operator)> {
    let bench = Bench::open()?;
    let hanging = Namespace::without_release(&bench, "hanging")?;
    let other = Namespace::without_release(&bench, "other")?;
    let worlds = [&hanging, &other].map(|namespace| namespace.world.path().display().to_string());
    let values = [
        format!("watchNamespaces={{{},{}}}", hanging.name, other.name),
        format!("writableFolders={{{}}}", worlds.join(",")),
        format!("concurrency.plan={SLOTS},concurrency.apply={SLOTS},jobs.mode=disabled"),
    ];
    let system = Namespace::with_values(&bench, "system", &values)?;
    let operator = Operator::start(&system, &[])?;
    Ok((hanging, other, system, operator))
}

fn apply_change(namespace: &Namespace) -> Result<()> {
    let spec = json!({"approval": {"policy": "Auto"}, "interval": "30s"});
    namespace.apply(&kiln::workspace(
        namespace,
        r#"resource "kiln_pot" "a" { name = "a" }"#,
        spec,
    ))?;
    namespace.wait_for(NAME, "Ready", "True").map(drop)
}

#[test]
fn a_change_is_applied_while_the_backends_of_another_namespace_hang() -> Result<()> {
    let (hanging, other, _system, operator) = start()?;
    let server = TcpListener::bind("127.0.0.1:0")?;
    server.set_nonblocking(true)?;
    let spec = json!({
        "source": {"inline": {"files": {"main.tf": "terraform {\n  backend \"http\" {}\n}"}}},
        "state": {"backend": {"config": {"address": format!("http://{}", server.local_addr()?)}}},
        "mode": "PlanOnly",
    });
    let names = Vec::from_iter((0..=SLOTS).map(|index| format!("w{index}")));
    names
        .iter()
        .try_for_each(|name| hanging.apply_workspace(name, &spec))?;
    let connections = RefCell::new(Vec::new());
    eventually("every plan slot waits for the backend", || {
        connections
            .borrow_mut()
            .extend(server.incoming().map_while(Result::ok));
        Ok(connections.borrow().len() >= SLOTS)
    })?;

    apply_change(&other)?;
    for name in &names {
        assert_eq!(hanging.workspace(name)?["status"].get("lastFailure"), None);
    }
    operator.kill()
}

#[test]
fn changes_and_checks_continue_while_the_providers_of_another_namespace_hang() -> Result<()> {
    let (hanging, other, _system, operator) = start()?;
    let calls = [("resource", "create"), ("data", "read_data")];
    hanging
        .world
        .faults(&json!(calls.map(|(_, call)| json!({"op": call, "block": true}))))?;
    for (block, call) in calls {
        let module = format!(r#"{PROVIDERS}{block} "kiln_pot" "a" {{ name = "a" }}"#);
        let spec = json!({
            "source": {"inline": {"files": {"main.tf": module}}},
            "env": [{"name": "KILN_DIR", "value": hanging.world.path()}],
            "approval": {"policy": "Auto"},
        });
        for index in 0..=SLOTS {
            hanging.apply_workspace(&format!("{block}-{index}"), &spec)?;
        }
        eventually("every slot waits for a provider", || {
            Ok(hanging.world.count("blocked", call, "a")? >= SLOTS)
        })?;
    }

    apply_change(&other)?;
    other.world.break_pot(&other.world.pots()?[0])?;
    eventually("a check has corrected the drift", || {
        Ok(other.world.count("finish", "create", "a")? == 2)
    })?;
    for (_, call) in calls {
        assert_eq!(hanging.world.count("blocked", call, "a")?, SLOTS);
    }
    operator.kill()
}
