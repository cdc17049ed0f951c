//! One ephemeral password that two resources write.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator};
use serde_json::json;

use crate::{
    kiln::{self, NAME},
    workspaces::unattended::{Unattended, assert_warning, holds, pots, ready, role},
};

/// The roles `NAME-server` and `NAME-client` share a password, and have these versions of it.
fn pair(name: &str, versions: [u32; 2]) -> String {
    let is_stored = name == "stored";
    let mut module = format!(
        "ephemeral \"kiln_password\" \"{name}\" {{\n  name = \"{name}\"\n  stored = {is_stored}\n}}\n"
    );
    for (side, version) in ["server", "client"].into_iter().zip(versions) {
        let arguments =
            format!("password_wo = ephemeral.kiln_password.{name}.result\n  password_wo_version = {version}");
        module += &role(&format!("{name}-{side}"), &arguments);
    }
    module
}

fn have_same_password(app: &Unattended, name: &str) -> Result<bool> {
    let password = |side: &str| anyhow::Ok(app.namespace().world.role(&format!("{name}-{side}"))?.password);
    Ok(password("server")? == password("client")?)
}

// Guards: guarantee a-generated-value-is-not-split
#[test]
fn a_retry_or_a_correction_does_not_split_a_generated_password() -> Result<()> {
    let app = Unattended::start("split", &pots("a"), json!({"retryInterval": "1h"}))?;
    let world = &app.namespace().world;
    let module = |versions| pair("made", versions) + &pair("stored", [1, 1]);
    let held = ["GeneratedValueSplit: create kilnv5_role.made-client"];

    world
        .faults(&json!([{"op": "create", "key": "made-client"}, {"op": "create", "key": "stored-client"}]))?;
    assert_eq!(ready(&app.push(&module([1, 1]))?), "ApplyFailed");
    world.recover()?;

    // The plan is still a retry after others that lack its changes.
    app.edit(json!({"mode": "Observe", "plan": {"exclude": ["kilnv5_role.made-client", "kilnv5_role.stored-client"]}}))?;
    app.edit(json!({"mode": "Manage"}))?;
    app.edit(json!({"plan": {"exclude": null}}))?;
    let workspace = app.reconcile()?;
    assert_eq!(ready(&workspace), "AwaitingApproval");
    assert_eq!(holds(&workspace), held);
    assert_warning(&workspace, "but not to kilnv5_role.made-server.password_wo");
    assert!(
        !workspace["status"]["plan"]["warnings"]
            .to_string()
            .contains("stored")
    );

    // The remedy needs no approval.
    assert_eq!(ready(&app.push(&module([2, 2]))?), "Applied");
    assert!(have_same_password(&app, "made")? && have_same_password(&app, "stored")?);

    world.delete_object("kilnv5_role", "stored-client")?;
    assert_eq!(ready(&app.reconcile()?), "Applied");
    world.delete_object("kilnv5_role", "made-client")?;
    assert_eq!(holds(&app.reconcile()?), held);
    assert_eq!(ready(&app.push(&module([3, 3]))?), "Applied");
    assert!(have_same_password(&app, "made")? && have_same_password(&app, "stored")?);

    // An edit that splits the value is the author's decision.
    let workspace = app.push(&module([4, 3]))?;
    assert_eq!(ready(&workspace), "Applied");
    assert_warning(&workspace, "increase the *_wo_version argument of each");
    Ok(())
}

/// Each user has an own password, which reaches the client through a local value and a function.
const PER_USER: &str = r#"
ephemeral "kiln_password" "user" {
  for_each = toset(["ann", "ben"])
  name     = each.key
}
locals {
  logins = { for name, password in ephemeral.kiln_password.user : name => jsonencode({ password = password.result }) }
}
resource "kilnv5_role" "server" {
  for_each            = toset(["ann", "ben"])
  name                = "${each.key}-server"
  password_wo         = ephemeral.kiln_password.user[each.key].result
  password_wo_version = 1
}
resource "kilnv5_role" "client" {
  for_each            = toset(["ann", "ben"])
  name                = "${each.key}-client"
  password_wo         = local.logins[each.key]
  password_wo_version = 1
}
"#;

#[test]
fn each_instance_of_an_ephemeral_resource_is_a_separate_value() -> Result<()> {
    let app = Unattended::start("per-user", PER_USER, json!({}))?;
    let world = &app.namespace().world;

    for name in ["ann-server", "ann-client"] {
        world.delete_object("kilnv5_role", name)?;
    }
    assert_eq!(ready(&app.reconcile()?), "Applied");

    world.delete_object("kilnv5_role", "ben-client")?;
    let workspace = app.reconcile()?;
    assert_eq!(
        holds(&workspace),
        [r#"GeneratedValueSplit: create kilnv5_role.client["ben"]"#]
    );
    assert_warning(&workspace, r#"but not to kilnv5_role.server["ben"].password_wo."#);
    Ok(())
}

#[test]
fn the_approval_of_an_interrupted_apply_does_not_cover_a_split() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "remainder")?;
    let _operator = Operator::start(&namespace, &[])?;
    let world = &namespace.world;
    let client = "name = \"made-client\"";
    let module = pair("made", [1, 1]).replace(
        client,
        &format!("{client}\n  depends_on = [kilnv5_role.made-server]"),
    );
    namespace.apply(&kiln::workspace(&namespace, &module, json!({"timeout": "10s"})))?;

    let whole = namespace.pending(NAME, "")?;
    world.block("create", "made-server")?;
    namespace.approve(NAME, &whole)?;
    world.wait_blocked("create", "made-server")?;
    namespace.wait_reason(NAME, "Stopping")?;
    world.release()?;

    namespace.pending(NAME, &whole)?;
    let workspace = namespace.workspace(NAME)?;
    assert_eq!(
        holds(&workspace),
        ["GeneratedValueSplit: create kilnv5_role.made-client"]
    );
    assert_eq!(world.ids("kilnv5_role")?, ["made-server"]);
    Ok(())
}
