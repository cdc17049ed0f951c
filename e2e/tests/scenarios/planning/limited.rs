//! `Observe` mode, partial plans and requested replacements.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, message, reason};
use serde_json::{Value, json};

use crate::kiln;

fn manifest(namespace: &Namespace, size: i64, mode: &str, policy: &str, plan: Value) -> String {
    let module = format!(
        "resource \"kiln_pot\" \"a\" {{\n  name = \"a\"\n  size = {size}\n}}\n\
         resource \"kiln_pot\" \"b\" {{\n  name = \"b\"\n  size = {size}\n}}\n"
    );
    let spec =
        json!({"mode": mode, "approval": {"policy": policy}, "plan": plan, "deletionPolicy": "Destroy"});
    kiln::workspace(namespace, &module, spec)
}

/// Waits until the Workspace is Ready at its current generation.
fn wait_ready(namespace: &Namespace, what: &str) -> Result<Value> {
    let generation = namespace.workspace(kiln::NAME)?["metadata"]["generation"].clone();
    namespace.wait(kiln::NAME, what, |workspace| {
        let is_ready = workspace["status"]["observedGeneration"] == generation
            && condition(workspace, "Ready").as_deref() == Some("True");
        is_ready.then(|| workspace.clone())
    })
}

// Guards: guarantee every-apply-passes-the-gate
#[test]
fn observe_mode_records_drift_and_partial_plans_are_reported() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "limited")?;
    let _operator = Operator::start(&namespace, &[])?;
    let world = &namespace.world;
    namespace.apply(&manifest(&namespace, 1, "Manage", "Auto", json!({})))?;
    wait_ready(&namespace, "the pots are created")?;

    // The plan shows the drift, which is recorded in the state after approval. The edit to the module is not applied.
    let mut pot = world.pot("pot-a-1")?;
    pot["attributes"]["glaze"] = json!("green");
    world.put_pot("pot-a-1", &pot)?;
    namespace.apply(&manifest(&namespace, 2, "Observe", "Manual", json!({})))?;
    let digest = namespace.pending(kiln::NAME, "")?;
    let waiting = namespace.workspace(kiln::NAME)?;
    let plan = &waiting["status"]["plan"];
    assert_eq!(
        (&plan["kind"], &plan["summary"]["drift"]),
        (&json!("Refresh"), &json!(1))
    );
    assert_eq!(plan["changes"][0]["address"], "kiln_pot.a");
    namespace.approve(kiln::NAME, &digest)?;
    let observed = wait_ready(&namespace, "the drift is recorded in the state")?;
    assert_eq!(reason(&observed, "Ready").as_deref(), Some("Observed"));
    assert_eq!(world.pot("pot-a-1")?["attributes"]["glaze"], "green");
    assert_eq!(world.count("start", "update", "")?, 0);

    // Only one of two changes is planned and applied, and the Ready message reports this. The earlier approval is removed
    // before the policy changes to `Auto`.
    namespace.patch(kiln::NAME, &json!({"spec": {"approval": {"approvedPlan": null}}}))?;
    let limited = json!({"targets": ["kiln_pot.b"]});
    namespace.apply(&manifest(&namespace, 3, "Manage", "Auto", limited))?;
    let partial = namespace.wait(kiln::NAME, "the partial plan is applied", |workspace| {
        let plan = &workspace["status"]["plan"];
        let is_ready = plan["partial"] == true
            && plan["standing"] == "Applied"
            && condition(workspace, "Ready").as_deref() == Some("True");
        is_ready.then(|| workspace.clone())
    })?;
    let text = message(&partial, "Ready");
    assert!(text.contains("partial plan"), "{text}");
    let sizes = |id: &str| Ok::<_, anyhow::Error>(world.pot(id)?["attributes"]["size"].clone());
    assert_eq!((sizes("pot-a-1")?, sizes("pot-b-1")?), (json!(1), json!(3)));

    // An invalid address is rejected, and the error names the field.
    namespace.apply(&manifest(
        &namespace,
        3,
        "Manage",
        "Auto",
        json!({"exclude": ["kiln_pot"]}),
    ))?;
    let stalled = namespace.wait_for(kiln::NAME, "Stalled", "True")?;
    let text = message(&stalled, "Stalled");
    assert!(text.contains("spec.plan.exclude"), "{text}");

    // Deleting the Workspace destroys all resources, including excluded ones.
    namespace.apply(&manifest(
        &namespace,
        3,
        "Manage",
        "Auto",
        json!({"exclude": ["kiln_pot.a"]}),
    ))?;
    wait_ready(&namespace, "the Workspace is Ready with a partial plan")?;
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", kiln::NAME, "--wait=false"])?;
    namespace.wait_gone(kiln::NAME)?;
    assert_eq!(world.pots()?, Vec::<String>::new());
    Ok(())
}

// Guards: guarantee every-change-is-intended
#[test]
fn a_requested_replacement_is_applied_once() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "replace")?;
    let _operator = Operator::start(&namespace, &[])?;
    let (a, b) = ("kiln_pot.a", "kiln_pot.b");
    let steps = [
        (json!([]), ["pot-a-1", "pot-b-1"]),
        (json!([a]), ["pot-a-2", "pot-b-1"]),
        (json!([a]), ["pot-a-2", "pot-b-1"]),
        (json!([a, b]), ["pot-a-2", "pot-b-2"]),
        (json!([b]), ["pot-a-2", "pot-b-2"]),
        (json!([a, b, "kiln_pot.typo"]), ["pot-a-3", "pot-b-2"]),
    ];
    // The size changes in each step, so that every step is planned and applied.
    for (size, (replace, pots)) in (1..).zip(steps) {
        namespace.apply(&manifest(
            &namespace,
            size,
            "Manage",
            "Auto",
            json!({"replace": replace}),
        ))?;
        wait_ready(&namespace, "the plan is applied")?;
        assert_eq!(namespace.world.pots()?, pots, "step {size}");
    }
    let warnings = &namespace.workspace(kiln::NAME)?["status"]["plan"]["warnings"];
    assert!(warnings.to_string().contains("kiln_pot.typo"), "{warnings}");
    Ok(())
}
