//! The operator with the CRDs of the last release, which drop every newer status field.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator};
use ashlar_testkit::layout;
use serde_json::json;

#[test]
fn a_workspace_keeps_planning_and_applying() -> Result<()> {
    let bench = Bench::private("older-crds")?;
    let released = layout::root().join("tests/upgrade/v5/interface/crd.yaml");
    bench.kubectl(&[
        "apply",
        "--server-side",
        "--force-conflicts",
        "-f",
        &released.to_string_lossy(),
    ])?;
    let namespace = Namespace::new(&bench, "older-crds")?;
    let _operator = Operator::start(&namespace, &[])?;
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
    Ok(())
}
