//! What the operator reports: events, probes, and the status of objects that it cannot decode.

use std::{io::Write, net::TcpStream};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually};
use serde_json::{Value, json};

use crate::events::wait_event;

fn auto(module: &str) -> Value {
    json!({"approval": {"policy": "Auto"}, "source": {"inline": {"files": {"main.tf": module}}}})
}

#[test]
fn each_plan_has_its_own_events() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "events")?;
    let _operator = Operator::start(&namespace, &[])?;
    for (count, summary, counts) in [
        (2, "+2 ~0 -0", "2 added, 0 changed, 0"),
        (1, "+0 ~0 -1", "0 added, 0 changed, 1"),
    ] {
        namespace.apply_workspace(
            "w",
            &auto(&format!(
                "resource \"terraform_data\" \"a\" {{ count = {count} }}"
            )),
        )?;
        let applied = namespace.wait_reason("w", "Applied")?;
        let digest = applied["status"]["lastAppliedPlan"].as_str().unwrap_or_default();
        wait_event(&namespace, "reason=Planned", &format!("{digest}: {summary}"))?;
        let text = format!("{digest} was applied: {counts}");
        wait_event(&namespace, "reason=Applied", &text)?;
    }
    Ok(())
}

#[test]
fn an_undecodable_workspace_affects_only_itself() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "undecodable")?;
    let spec = |value: Value| {
        let mut spec = auto("variable \"v\" {}\nresource \"terraform_data\" \"a\" {}");
        spec["variables"] = json!([{"name": "v", "value": value}]);
        spec
    };
    let nested =
        |wrap: fn(Value) -> Value| spec((0..130).fold(json!("literal-value"), |inner, _| wrap(inner)));
    // A nested map also nests metadata.managedFields.
    namespace.apply_workspace("map", &nested(|inner| json!({"k": inner})))?;
    namespace.apply_workspace("list", &nested(|inner| json!([inner])))?;
    let operator = Operator::start(&namespace, &[])?;
    namespace.apply_workspace("edited", &spec(json!("literal-value")))?;
    namespace.wait_reason("edited", "Applied")?;
    namespace.apply_workspace(
        "edited",
        &spec(json!({"$serde_json::private::Number": "literal-value"})),
    )?;
    for name in ["map", "list", "edited"] {
        eventually("the variable is named in the Stalled condition", || {
            let query = "jsonpath={.status.conditions[?(@.type=='Stalled')].message}";
            Ok(namespace
                .kubectl(&["get", "asw", name, "-o", query])?
                .contains("\"v\" in spec.variables"))
        })?;
    }
    namespace.apply_workspace("map", &spec(json!(1)))?;
    namespace.wait_reason("map", "Applied")?;
    namespace.kubectl(&["delete", "asw", "edited", "--timeout=120s"])?;
    assert!(namespace.get("secret", "tfstate-default-edited")?.is_some());
    assert!(!std::fs::read_to_string(operator.log())?.contains("literal-value"));
    Ok(())
}

#[test]
fn a_restart_with_new_settings_retries_a_failed_plan() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "settings")?;
    let operator = Operator::start(&namespace, &[])?;
    let module =
        "resource \"terraform_data\" \"a\" {\n  provisioner \"local-exec\" { command = \"true\" }\n}";
    namespace.apply_workspace("w", &auto(module))?;
    namespace.wait_reason("w", "InvalidConfiguration")?;
    let _operator = operator.restart(&namespace, &["--allow-local-exec"])?;
    assert_eq!(
        namespace.wait_reason("w", "Applied")?["status"]["state"]["resourceCount"],
        1
    );
    Ok(())
}

#[test]
fn the_operator_is_ready_only_if_it_can_list_workspaces() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "probes")?;
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let status = |path: &str| {
        let mut stream = TcpStream::connect(&address).ok()?;
        stream
            .write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes())
            .ok()?;
        std::io::read_to_string(stream)
            .ok()?
            .split(' ')
            .nth(1)?
            .parse::<u16>()
            .ok()
    };
    let operator = Operator::start(
        &namespace,
        &["--health-address", &address, "--namespace", "default"],
    )?;
    eventually("the list is denied", || {
        Ok(std::fs::read_to_string(operator.log())?.contains("failed to watch Workspaces"))
    })?;
    assert_eq!(
        ["/healthz", "/readyz", "/metrics"].map(status),
        [200, 503, 404].map(Some)
    );
    let operator = operator.restart(
        &namespace,
        &["--health-address", &address, "--metrics-address", &address],
    )?;
    eventually("the operator is ready", || Ok(status("/readyz") == Some(200)))?;
    assert_eq!(status("/metrics"), Some(200));
    assert!(std::fs::read_to_string(operator.log())?.contains("Landlock available"));
    Ok(())
}
