//! The operator with the CRDs of the last release, which drop every newer status field.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, scrape};
use ashlar_testkit::layout;
use serde_json::json;

#[test]
fn a_workspace_keeps_planning_and_applying() -> Result<()> {
    let bench = Bench::private()?;
    let released = layout::root().join("tests/upgrade/v5/interface/crd.yaml");
    bench.kubectl(&[
        "apply",
        "--server-side",
        "--force-conflicts",
        "-f",
        &released.to_string_lossy(),
    ])?;
    let namespace = Namespace::new(&bench, "older-crds")?;
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let _operator = Operator::start(&namespace, &["--metrics-address", &address])?;
    for count in [1, 2] {
        let module = format!("resource \"terraform_data\" \"item\" {{ count = {count} }}");
        let spec =
            json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": "Auto"}});
        namespace.apply_workspace("app", &spec)?;
        let state = namespace.wait("app", "the resources exist", |workspace| {
            let state = &workspace["status"]["state"];
            (state["resourceCount"] == count).then(|| state.clone())
        })?;
        assert_eq!(state.get("addresses"), None);
    }

    // The record of a problem is dropped. That must neither hide the problem, nor make the operator write in a loop.
    namespace.patch(
        "app",
        &json!({"spec": {"variablesFrom": [{"kind": "Secret", "name": "missing"}]}}),
    )?;
    let failing = namespace.wait_reason("app", "InputMissing")?;
    assert_eq!(failing["status"].get("internal"), None);
    eventually("the problem has lasted two seconds", || {
        let metrics = scrape(&address)?;
        let mut ages = metrics
            .lines()
            .filter_map(|line| line.split_once(r#"reason="InputMissing"} "#));
        Ok(ages.any(|(_, age)| age.parse().is_ok_and(|seconds: u64| seconds >= 2)))
    })?;
    assert_eq!(namespace.workspace("app")?["metadata"], failing["metadata"]);
    Ok(())
}
