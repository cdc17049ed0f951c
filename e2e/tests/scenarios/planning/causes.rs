//! The cause of each change, and how the drift settings respond to it.

use anyhow::Result;
use serde_json::{Value, json};

use crate::{
    kiln::NAME,
    workspaces::unattended::{Unattended, causes, pot, pots, ready},
};

fn warns_about_ignored_drift(workspace: &Value) -> bool {
    let warnings = workspace["status"]["plan"]["warnings"].to_string();
    warnings.contains("reverts ignored drift: kiln_pot.a (glaze)")
}

// Guards: guarantee reported-drift-stays
#[test]
fn reported_drift_stays_until_a_user_changes_something() -> Result<()> {
    let module = |size: u32| {
        let echo = "data \"kiln_pot\" \"outside\" { name = kiln_pot.b.name }\n";
        pots("a")
            + &pot(
                "b",
                &format!("size = {size}\n  lifecycle {{ ignore_changes = [glaze] }}"),
            )
            + echo
            + &pot("c", "glaze = data.kiln_pot.outside.glaze")
    };
    let app = Unattended::start(
        "report",
        &module(1),
        json!({"driftDetection": {"mode": "Report"}}),
    )?;
    app.drift("pot-a-1", "glaze", json!("blue"))?;
    assert_eq!(causes(&app.reconcile()?).len(), 1);
    assert_eq!(ready(&app.rotate("")?), "DriftDetected");
    assert_eq!(ready(&app.push(&module(1))?), "DriftDetected");
    app.edit(json!({"suspend": true}))?;
    app.operate("taint", "kiln_pot.b")?;
    app.operate("untaint", "kiln_pot.b")?;
    let workspace = app.edit(json!({"suspend": false}))?;
    assert_eq!(ready(&workspace), "DriftDetected");
    assert_eq!(causes(&workspace), ["update kiln_pot.a Drift"]);

    // A data source is not a user.
    app.drift("pot-b-1", "glaze", json!("grey"))?;
    assert_eq!(ready(&app.rotate("")?), "AwaitingApproval");
    assert_eq!(app.attribute("pot-a-1", "glaze")?, "blue");

    assert_eq!(ready(&app.push(&module(2))?), "Applied");
    assert_eq!(app.attribute("pot-a-1", "glaze")?, "red");
    Ok(())
}

#[test]
fn the_time_of_a_plan_is_not_an_edit() -> Result<()> {
    let module = pots("a") + r#"resource "terraform_data" "time" { input = plantimestamp() }"#;
    let app = Unattended::start("time", &module, json!({"driftDetection": {"mode": "Report"}}))?;
    app.drift("pot-a-1", "glaze", json!("blue"))?;
    app.rotate("")?;
    app.push(&module)?;
    assert_eq!(app.attribute("pot-a-1", "glaze")?, "blue");
    assert_eq!(ready(&app.push(&(pots("b") + &module))?), "Applied");
    Ok(())
}

#[test]
fn outputs_are_not_edits() -> Result<()> {
    let module = pots("a") + "variable \"size\" { default = 1 }\n" + &pot("b", "size = var.size");
    let app = Unattended::start("outputs", &module, json!({"driftDetection": {"mode": "Report"}}))?;
    let publish = |size: u32| {
        let files = json!({"main.tf": format!("output \"size\" {{ value = {size} }}")});
        let spec = json!({"source": {"inline": {"files": files}}, "approval": {"policy": "Auto"}});
        let manifest = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "up"}, "spec": spec});
        app.namespace().apply(&manifest.to_string())
    };
    publish(1)?;
    app.namespace().wait_reason("up", "Applied")?;
    let reference = json!({"outputRef": {"name": "up", "output": "size"}});
    app.edit(json!({"variables": [{"name": "size", "valueFrom": reference}]}))?;
    app.drift("pot-a-1", "glaze", json!("blue"))?;
    publish(2)?;
    app.namespace().wait_reason(NAME, "AwaitingApproval")?;
    publish(1)?;
    app.namespace().wait_reason(NAME, "DriftDetected")?;
    assert_eq!(
        ready(&app.push(&(module + "output \"new\" { value = 1 }"))?),
        "AwaitingApproval"
    );
    assert_eq!(app.attribute("pot-a-1", "glaze")?, "blue");
    Ok(())
}

#[test]
fn a_misspelled_attribute_causes_a_warning() -> Result<()> {
    let ignore = json!([{"address": "kiln_pot.a", "attributes": ["glaze", "sise"], "preserve": true}]);
    let app = Unattended::start("typo", &pots("a"), json!({"driftDetection": {"ignore": ignore}}))?;
    let plan = app.reconcile()?["status"]["plan"].to_string();
    assert!(
        plan.contains("the attribute sise, which kiln_pot.a does not have"),
        "{plan}"
    );
    Ok(())
}

#[test]
fn observed_drift_is_still_drift_in_manage_mode() -> Result<()> {
    let app = Unattended::start("observed", &pots("a"), json!({"mode": "Observe"}))?;
    app.drift("pot-a-1", "glaze", json!("blue"))?;
    assert_eq!(ready(&app.reconcile()?), "Observed");
    let workspace = app.edit(json!({"mode": "Manage", "driftDetection": {"mode": "Report"}}))?;
    assert_eq!(ready(&workspace), "DriftDetected");
    assert_eq!(app.attribute("pot-a-1", "glaze")?, "blue");
    Ok(())
}

#[test]
fn observe_mode_removes_an_output_that_the_module_no_longer_declares() -> Result<()> {
    let kept = pots("a") + "output \"kept\" { value = 1 }\n";
    let both = kept.clone() + "output \"removed\" { value = 2 }\n";
    let app = Unattended::start("observed-output", &both, json!({"mode": "Observe"}))?;
    let outputs = |workspace: Value| workspace["status"]["outputs"].to_string();
    assert!(outputs(app.reconcile()?).contains("removed"));
    let remaining = outputs(app.push(&kept)?);
    assert!(
        remaining.contains("kept") && !remaining.contains("removed"),
        "{remaining}"
    );
    assert_eq!(app.reconcile()?["status"]["plan"]["standing"], "Empty");
    Ok(())
}

// Guards: guarantee ignored-drift-stays
#[test]
fn a_correction_leaves_ignored_attributes_alone() -> Result<()> {
    let ignore = |preserve: Option<bool>| {
        let mut rule = json!({"address": "kiln_pot.a", "attributes": ["glaze"]});
        preserve
            .into_iter()
            .for_each(|preserve| rule["preserve"] = json!(preserve));
        json!({"driftDetection": {"ignore": [rule]}})
    };
    let module =
        |glaze: &str, others: &str| pot("a", &format!("glaze = {glaze:?}\n  size = 1")) + &pots(others);
    let app = Unattended::start("ignored", &module("red", "b"), ignore(None))?;
    let glazes = || {
        Ok::<_, anyhow::Error>([
            app.attribute("pot-a-1", "glaze")?,
            app.attribute("pot-b-1", "glaze")?,
        ])
    };
    app.drift("pot-a-1", "glaze", json!("blue"))?;
    app.drift("pot-a-1", "size", json!(5))?;
    app.drift("pot-b-1", "glaze", json!("blue"))?;
    assert_eq!(ready(&app.reconcile()?), "Applied");
    assert_eq!(glazes()?, ["blue", "red"]);
    assert_eq!(app.attribute("pot-a-1", "size")?, 1);

    // The state now has the ignored value, which must not look like a change to the configuration.
    assert_eq!(ready(&app.reconcile()?), "NoChanges");
    assert_eq!(ready(&app.push(&module("red", "b"))?), "NoChanges");
    app.namespace().kubectl(&["delete", "workspace", NAME])?;
    app.commit(&module("red", "b"))?;
    app.create_with(ignore(None))?;
    assert_eq!(ready(&app.settled(|_| true)?), "NoChanges");
    assert_eq!(glazes()?, ["blue", "red"]);

    assert!(warns_about_ignored_drift(&app.push(&module("red", "b c"))?));
    assert_eq!(glazes()?, ["red", "red"]);
    app.drift("pot-a-1", "glaze", json!("blue"))?;
    assert_eq!(
        causes(&app.push(&module("green", "b c"))?),
        ["update kiln_pot.a Configuration"]
    );
    assert_eq!(glazes()?, ["green", "red"]);

    app.drift("pot-a-1", "glaze", json!("blue"))?;
    app.edit(ignore(Some(true)))?;
    assert!(!warns_about_ignored_drift(&app.push(&module("green", "b"))?));
    assert_eq!(
        (app.objects()?, glazes()?[0].take()),
        ("pot-a-1 pot-b-1".to_owned(), json!("blue"))
    );
    assert_eq!(ready(&app.edit(ignore(Some(false)))?), "NoChanges");

    // Replacing the object cannot spare its attributes.
    app.drift("pot-a-1", "clay", json!("white"))?;
    let workspace = app.reconcile()?;
    assert_eq!(ready(&workspace), "AwaitingApproval");
    assert!(warns_about_ignored_drift(&workspace));
    Ok(())
}

#[test]
fn reviews_and_rules_see_each_cause() -> Result<()> {
    let module = |size: u32| {
        pots("drifted gone tainted")
            + &pot("edited", &format!("size = {size}"))
            + &pot("follows", "glaze = kiln_pot.gone.id")
            + &pot("mirrors", "glaze = kiln_pot.drifted.color")
    };
    let approval =
        json!({"policy": "AutoWhen", "autoWhen": ["plan.changes.all(c, c.cause in ['Drift', 'StateEdit'])"]});
    let app = Unattended::start("causes", &module(1), json!({"approval": approval}))?;
    app.drift("pot-drifted-1", "glaze", json!("blue"))?;
    assert_eq!(ready(&app.reconcile()?), "Applied");

    app.drift("pot-drifted-1", "glaze", json!("blue"))?;
    app.drift("pot-drifted-1", "color", json!("grey"))?;
    app.namespace().world.break_pot("pot-gone-1")?;
    app.commit(&module(2))?;
    let workspace = app.operate("taint", "kiln_pot.tainted")?;
    assert_eq!(ready(&workspace), "AwaitingApproval");
    let expected = [
        "update kiln_pot.drifted Drift",
        "update kiln_pot.edited Configuration",
        "update kiln_pot.follows Missing",
        "create kiln_pot.gone Missing",
        "update kiln_pot.mirrors Drift",
        "replace kiln_pot.tainted Request",
    ];
    assert_eq!(causes(&workspace), expected);
    let review = app.team.user("bob").plugin("plan pots")?;
    assert!(
        review.contains("Caused by drift:\n  kiln_pot.drifted\n  kiln_pot.mirrors\n"),
        "{review}"
    );
    Ok(())
}
