//! Updates that fail, although the provider returns the planned values.

use anyhow::Result;
use ashlar_e2e::{condition, eventually, message};
use ashlar_testkit::testbed::kiln::UpdateFailure;
use serde_json::json;

use crate::{
    kiln::{self, NAME},
    terraform::Terraform,
    workspaces::unattended::{Unattended, assert_warning, causes, pots, ready, role},
};

/// One role for a readable, an unreadable and a write-only argument.
fn three_roles(version: u32) -> String {
    let write_only = format!("password_wo = \"hidden-{version}\"\n  password_wo_version = {version}");
    role("limited", &format!("connection_limit = {version}"))
        + &role("stored", &format!("password = \"secret-{version}\""))
        + &role("written", &write_only)
        + "output \"password\" {\n  value = kilnv5_role.stored.password\n  sensitive = true\n}\n"
}

// Guards: guarantee a-failed-update-is-not-done
#[test]
fn a_failed_edit_is_applied_under_report_and_ignore() -> Result<()> {
    let detection = json!({"mode": "Report", "ignore": [{"address": "kilnv5_role.*"}]});
    let app = Unattended::start(
        "failed-edit",
        &three_roles(1),
        json!({"driftDetection": detection, "outputs": {"secretRef": {"name": "login"}}}),
    )?;
    let (namespace, world) = (app.namespace(), &app.namespace().world);

    world.fail_updates("", UpdateFailure::Unreachable)?;
    assert_eq!(ready(&app.push(&three_roles(2))?), "ApplyFailed");
    eventually("the edit is retried", || {
        Ok(world.count("start", "update", "stored")? >= 2)
    })?;
    let workspace = namespace.wait_reason(NAME, "ApplyFailed")?;
    assert_eq!(
        causes(&workspace),
        ["limited", "stored", "written"].map(|name| format!("update kilnv5_role.{name} Configuration"))
    );
    assert_warning(&workspace, "cannot read these attributes: password.");
    assert!(!workspace["status"].to_string().contains("secret-"));
    let published = || {
        namespace.kubectl(&[
            "get",
            "secret/login",
            "-o=go-template={{base64decode .data.password}}",
        ])
    };
    assert_eq!(published()?, "secret-1");

    let terraform = Terraform::new(namespace, NAME, &kiln::with_providers(&three_roles(2)))?;
    assert!(terraform.run(&["show"])?.contains("kilnv5_role.stored"));

    world.recover()?;
    namespace.wait_reason(NAME, "Applied")?;
    assert_eq!(world.role("limited")?.connection_limit, 2);
    assert_eq!(world.role("stored")?.password, "secret-2");
    assert_eq!(world.role("written")?.password, "hidden-2");
    assert_eq!(ready(&app.reconcile()?), "NoChanges");
    assert_eq!(published()?, "secret-2");
    assert!(!terraform.run(&["state", "pull"])?.contains("ashlar_"));
    Ok(())
}

#[test]
fn a_failed_rename_ends_with_one_object_at_any_stage() -> Result<()> {
    let stages = [
        ("a", UpdateFailure::Unreachable),
        ("b", UpdateFailure::RolledBack),
        ("c", UpdateFailure::RenameUnanswered),
        ("d", UpdateFailure::AfterRename),
        ("e", UpdateFailure::AfterWrite),
    ];
    let module = |version: &str| {
        format!(
            r#"
resource "kilnv5_role" "each" {{
  for_each = toset(["a", "b", "c", "d", "e"])
  name     = "${{each.key}}-{version}"
  password = "{version}"
}}"#
        )
    };
    let app = Unattended::start("failed-rename", &module("old"), json!({}))?;
    let world = &app.namespace().world;

    for (key, stage) in stages {
        world.fail_updates(&format!("{key}-new"), stage)?;
    }
    assert_eq!(ready(&app.push(&module("new"))?), "ApplyFailed");
    world.recover()?;
    app.namespace().wait_reason(NAME, "Applied")?;

    let roles = world.roles()?.into_iter();
    let roles: Vec<_> = roles.map(|role| (role.name, role.password)).collect();
    assert_eq!(
        roles,
        stages.map(|(key, _)| (format!("{key}-new"), "new".to_owned()))
    );
    let log = world.log()?;
    let creations = log
        .iter()
        .filter(|entry| entry.event == "start" && entry.op == "create");
    assert_eq!(creations.count(), stages.len());
    Ok(())
}

#[test]
fn a_failed_correction_stays_one_and_an_excluded_update_blocks_readiness() -> Result<()> {
    let module = |password: &str| {
        pots("a")
            + &role(
                "db",
                &format!("connection_limit = 1\n  password = \"{password}\""),
            )
    };
    let app = Unattended::start("unconfirmed", &module("old"), json!({"retryInterval": "1h"}))?;
    let world = &app.namespace().world;

    world.edit_role("db", "connection_limit", json!(9))?;
    world.fail_updates("db", UpdateFailure::Unreachable)?;
    assert_eq!(ready(&app.reconcile()?), "ApplyFailed");
    app.edit(json!({"driftDetection": {"mode": "Report"}}))?;
    let workspace = app.reconcile()?;
    assert_eq!(causes(&workspace), ["update kilnv5_role.db Drift"]);
    assert_eq!(condition(&workspace, "Drifted").as_deref(), Some("True"));
    assert_eq!(world.count("start", "update", "db")?, 1);

    // `Observe` mode does not make the failed edit look like one that was applied.
    assert_eq!(ready(&app.push(&module("new"))?), "ApplyFailed");
    app.edit(json!({"mode": "Observe"}))?;
    assert_eq!(ready(&app.reconcile()?), "UpdateUnconfirmed");
    app.edit(json!({"mode": "Manage"}))?;
    let workspace = app.reconcile()?;
    assert_eq!(ready(&workspace), "ApplyFailed");
    assert!(workspace["status"]["plan"]["recurring"].is_null());

    let workspace = app.edit(json!({"plan": {"targets": ["kiln_pot.a"]}}))?;
    assert_eq!(ready(&workspace), "UpdateUnconfirmed", "{workspace:#}");
    assert!(message(&workspace, "Ready").contains("kilnv5_role.db"));
    let explanation = app.explain()?;
    assert!(
        explanation.contains("untaint pots kilnv5_role.db"),
        "{explanation}"
    );

    world.edit_role("db", "password", json!("new"))?;
    app.operate("untaint", "kilnv5_role.db")?;
    app.namespace().wait_for(NAME, "Ready", "True").map(drop)
}
