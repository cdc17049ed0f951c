//! Changes that return after every apply, and renewals that a provider asks for.

use anyhow::Result;
use ashlar_e2e::{condition, message, output};
use serde_json::{Value, json};

use crate::{
    kiln::NAME,
    workspaces::unattended::{Unattended, assert_warning, causes, pots, ready, role},
};

const ALWAYS: &str = "resource \"terraform_data\" \"always\" { triggers_replace = timestamp() }\n";

fn versions(workspace: &Value) -> usize {
    workspace["status"]["stateHistory"].as_array().map_or(0, Vec::len)
}

// Guards: guarantee reported-drift-stays
#[test]
fn a_recurring_change_is_named_and_is_not_an_edit() -> Result<()> {
    let ignore = json!([{"address": "kiln_pot.a", "attributes": ["glaze"]}]);
    let app = Unattended::start(
        "recurring",
        &pots("a"),
        json!({"driftDetection": {"ignore": ignore}}),
    )?;
    let module = pots("a") + ALWAYS + &role("db", r#"comment = "Mixed Case""#);
    let updates = || app.namespace().world.count("start", "update", "db");
    app.push(&module)?;

    // `Auto` applies such changes, but they neither revert ignored drift nor fill the history.
    app.drift("pot-a-1", "glaze", json!("blue"))?;
    app.reconcile()?;
    let before = versions(&app.reconcile()?);
    let workspace = app.reconcile()?;
    assert_eq!((ready(&workspace).as_str(), updates()?), ("Applied", 3));
    assert_eq!(app.attribute("pot-a-1", "glaze")?, "blue");
    assert_eq!(versions(&workspace), before);
    assert_warning(
        &workspace,
        "kilnv5_role.db (comment). The last apply wrote the same value",
    );
    let explanation = app.explain()?;
    assert!(
        explanation.contains("terraform_data.always (triggers_replace). The value differs in every plan"),
        "{explanation}"
    );

    app.edit(json!({"driftDetection": {"mode": "Report"}}))?;
    let workspace = app.reconcile()?;
    assert_eq!((ready(&workspace).as_str(), updates()?), ("NoChanges", 3));
    assert_eq!(condition(&workspace, "Drifted").as_deref(), Some("False"));

    let ignore = json!([{"address": "kiln_pot.a"}, {"address": "terraform_data.always"}, {"address": "kilnv5_role.db"}]);
    app.edit(json!({"driftDetection": {"mode": "Correct", "ignore": ignore}}))?;
    for _ in 0..2 {
        let workspace = app.reconcile()?;
        assert_eq!((ready(&workspace).as_str(), updates()?), ("NoChanges", 3));
    }

    // An edit is still applied.
    assert_eq!(ready(&app.push(&(module + &pots("b")))?), "Applied");
    Ok(())
}

#[test]
fn ignored_drift_stays_after_the_first_apply_and_in_a_recreated_workspace() -> Result<()> {
    let spec = json!({"driftDetection": {"ignore": [{"address": "kiln_pot.a"}]}});
    let app = Unattended::start("first", &(pots("a") + ALWAYS), spec.clone())?;

    app.drift("pot-a-1", "glaze", json!("blue"))?;
    assert_eq!(ready(&app.reconcile()?), "Applied");
    assert_eq!(app.attribute("pot-a-1", "glaze")?, "blue");

    app.namespace().kubectl(&["delete", "workspace", NAME])?;
    app.create_with(spec)?;
    app.namespace().wait_reason(NAME, "Applied")?;
    assert_eq!(app.attribute("pot-a-1", "glaze")?, "blue");
    Ok(())
}

#[test]
fn the_first_check_recognizes_a_value_that_the_server_has_normalized() -> Result<()> {
    let module = role("db", r#"comment = "Mixed Case""#);
    let app = Unattended::start(
        "normalized",
        &module,
        json!({"driftDetection": {"mode": "Report"}}),
    )?;

    let workspace = app.reconcile()?;
    assert_eq!(ready(&workspace), "NoChanges");
    assert_warning(&workspace, "kilnv5_role.db (comment)");
    assert_eq!(app.namespace().world.count("start", "update", "db")?, 0);
    Ok(())
}

#[test]
fn a_new_token_or_plan_time_recurs_and_a_changed_data_source_does_not() -> Result<()> {
    let app = Unattended::start(
        "tokens",
        &pots("a"),
        json!({"driftDetection": {"mode": "Report"}}),
    )?;
    let image = app.namespace().world.path().join("image");
    std::fs::write(&image, "first")?;
    app.push(&format!(
        r#"
data "kiln_login" "registry" {{ name = "registry" }}
resource "terraform_data" "token" {{ input = data.kiln_login.registry.password }}
resource "terraform_data" "time" {{ input = plantimestamp() }}
data "local_file" "image" {{ filename = {image:?} }}
resource "terraform_data" "server" {{ input = [data.local_file.image.content, plantimestamp()] }}"#
    ))?;

    let workspace = app.reconcile()?;
    assert_eq!(ready(&workspace), "NoChanges", "{workspace:#}");
    assert_warning(
        &workspace,
        "terraform_data.token (input). The value probably comes from a data source",
    );

    std::fs::write(&image, "second")?;
    assert_eq!(ready(&app.reconcile()?), "Applied");
    Ok(())
}

#[test]
fn an_output_that_follows_a_refreshed_attribute_is_stored_under_report() -> Result<()> {
    let module = pots("a") + "output \"revision\" { value = kiln_pot.a.revision }";
    let app = Unattended::start(
        "refreshed",
        &module,
        json!({"driftDetection": {"mode": "Report"}}),
    )?;

    app.drift("pot-a-1", "revision", json!(7))?;
    let workspace = app.reconcile()?;
    assert_eq!(output(&workspace, "revision")?, 7);
    assert!(
        workspace["status"]["plan"]["recurring"].is_null(),
        "{workspace:#}"
    );
    Ok(())
}

#[test]
fn a_recurring_change_blocks_only_the_dependents_of_its_outputs() -> Result<()> {
    let outputs =
        "output \"constant\" { value = 1 }\noutput \"changing\" { value = terraform_data.always.id }\n";
    let module = format!("{ALWAYS}{outputs}");
    let app = Unattended::start("unblocked", &module, json!({"approval": {"policy": "Manual"}}))?;
    let namespace = app.namespace();
    let write_dependent = |name: &str, offset: u32| {
        let module =
            format!("variable \"input\" {{}}\noutput \"result\" {{ value = [var.input, {offset}] }}");
        let variable = json!({"name": "input", "valueFrom": {"outputRef": {"name": NAME, "output": name}}});
        let spec = json!({
            "source": {"inline": {"files": {"main.tf": module}}}, "variables": [variable], "approval": {"policy": "Auto"},
        });
        namespace.apply_workspace(name, &spec)
    };

    assert_eq!(ready(&app.reconcile()?), "AwaitingApproval");
    write_dependent("constant", 1)?;
    write_dependent("changing", 1)?;
    let applied = namespace.wait_reason("constant", "Applied")?;
    assert_eq!(output(&applied, "result")?, json!([1, 1]));
    namespace.wait_reason("changing", "DependencyNotReady")?;

    // A commit that has not been applied blocks every dependent.
    assert_eq!(ready(&app.push(&(module + &pots("a")))?), "AwaitingApproval");
    write_dependent("constant", 2)?;
    namespace.wait_reason("constant", "DependencyNotReady").map(drop)
}

#[test]
fn repeated_outside_edits_are_drift_and_a_renewal_is_not_an_outside_edit() -> Result<()> {
    let module = pots("a") + "resource \"kilnv5_cert\" \"site\" { name = \"site\" }\n";
    let app = Unattended::start("renewal", &module, json!({}))?;
    let world = &app.namespace().world;

    let mut workspace = Value::Null;
    for _ in 0..3 {
        app.drift("pot-a-1", "glaze", json!("blue"))?;
        workspace = app.reconcile()?;
        assert_eq!(causes(&workspace), ["update kiln_pot.a Drift"]);
        assert_eq!(app.attribute("pot-a-1", "glaze")?, "red");
    }
    assert_warning(&workspace, "Drift keeps returning");

    app.edit(json!({"driftDetection": {"mode": "Report"}}))?;
    world.age_cert(&world.ids("kilnv5_cert")?[0])?;
    let workspace = app.reconcile()?;
    assert_eq!(
        message(&workspace, "Drifted"),
        "A renewal is due, so the provider asks to replace kilnv5_cert.site."
    );
    assert_warning(
        &workspace,
        "kilnv5_cert.site. The provider reports that a renewal is due",
    );

    let workspace = app.edit(json!({"driftDetection": {"ignore": [{"address": "kilnv5_cert.*"}]}}))?;
    assert_eq!(ready(&workspace), "NoChanges");
    assert_warning(
        &workspace,
        "kilnv5_cert.site. The provider reports that a renewal is due",
    );
    Ok(())
}
