//! Edits and Operations meet the latest commit, and a destroy does not wait for it.

use std::{fs, thread, time::Duration};

use anyhow::Result;
use ashlar_e2e::{eventually, message, reason};
use serde_json::{Value, json};

use crate::{
    kiln::{self, NAME},
    team::assert_fails,
    workspaces::unattended::{Unattended, pot, pots, ready},
};

/// Exceeds the time in the queue after which the operator checks the source again.
const LONG_WAIT: Duration = Duration::from_secs(6);

fn set_reachable(app: &Unattended, is_reachable: bool) -> Result<()> {
    let mut paths = ["git/pots.git", "git/away.git"].map(|path| app.hosts.path(path));
    if is_reachable {
        paths.reverse();
    }
    Ok(fs::rename(&paths[0], &paths[1])?)
}

// Guards: guarantee edits-use-the-latest-commit
#[test]
fn a_rename_with_a_state_move_replaces_nothing() -> Result<()> {
    let app = Unattended::start("renamed", &pots("a"), json!({"suspend": true}))?;
    app.operate("state mv", "kiln_pot.a kiln_pot.main")?;
    app.commit(&pots("a").replace(r#""kiln_pot" "a""#, r#""kiln_pot" "main""#))?;
    assert_eq!(ready(&app.edit(json!({"suspend": false}))?), "NoChanges");
    assert_eq!(app.objects()?, "pot-a-1");
    Ok(())
}

// Guards: guarantee edits-use-the-latest-commit
#[test]
fn edits_and_imports_use_the_latest_commit() -> Result<()> {
    let app = Unattended::start("latest", &pots("a"), json!({}))?;
    let module = "variable \"glaze\" {}\n".to_owned() + &pot("a", "glaze = var.glaze");
    app.commit(&module)?;
    assert_eq!(
        ready(&app.edit(json!({"variables": [{"name": "glaze", "value": "green"}]}))?),
        "Applied"
    );

    let mut other = app.namespace().world.pot("pot-a-1")?;
    (other["id"], other["name"]) = (json!("pot-b-1"), json!("b"));
    (other["attributes"]["id"], other["attributes"]["name"]) = (json!("pot-b-1"), json!("b"));
    app.namespace().world.put_pot("pot-b-1", &other)?;
    let revision = app.commit(&(module + &pot("b", "glaze = var.glaze")))?;
    assert_eq!(ready(&app.operate("import", "kiln_pot.b pot-b-1")?), "NoChanges");
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");

    assert_fails(app.operate("import", "kiln_pot.c pot-b-1"), &revision);
    let workspace =
        app.edit(json!({"variables": [{"name": "glaze", "value": "green"}, {"name": "typo", "value": 1}]}))?;
    assert!(message(&workspace, "Ready").contains(&revision), "{workspace:#}");
    Ok(())
}

#[test]
fn a_deletion_that_is_reverted_during_a_freeze_is_not_applied() -> Result<()> {
    let app = Unattended::start("reverted", &pots("a b"), json!({}))?;
    app.team.set_policy(json!({"freeze": true}))?;
    assert_eq!(ready(&app.push(&pots("a"))?), "Frozen");
    app.commit(&pots("a b"))?;
    app.team.set_policy(json!({"freeze": false}))?;
    app.settled(|status| status["plan"]["standing"] != "Pending")?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    Ok(())
}

// Guards: guarantee edits-use-the-latest-commit
#[test]
fn a_queued_deletion_is_applied_only_if_the_branch_still_has_it() -> Result<()> {
    let app = Unattended::start_with("queued", &["concurrency.apply=1"], &pots("a b"), json!({}))?;
    let namespace = app.namespace();

    for (blocker, is_reverted) in [("first", true), ("second", false)] {
        // Another Workspace takes the only slot.
        namespace
            .world
            .faults(&json!([{"op": "create", "block": true}]))?;
        let manifest = kiln::workspace(namespace, &pots(blocker), json!({"approval": {"policy": "Auto"}}));
        let mut manifest: Value = serde_json::from_str(&manifest)?;
        manifest["metadata"]["name"] = blocker.into();
        namespace.apply(&manifest.to_string())?;
        eventually("the queue is full", || {
            Ok(namespace.world.count("blocked", "create", blocker)? == 1)
        })?;

        app.commit(&pots("a"))?;
        namespace.request(NAME, blocker)?;
        namespace.wait(NAME, "the deletion is planned", |workspace| {
            (workspace["status"]["plan"]["standing"] == "Pending").then_some(())
        })?;
        if is_reverted {
            app.commit(&pots("a b"))?;
        }
        thread::sleep(LONG_WAIT);
        namespace.world.faults(&json!([]))?;

        app.settled(|status| status["plan"]["standing"] != "Pending")?;
        assert_eq!(app.objects()?.contains("pot-b-1"), is_reverted);
    }
    Ok(())
}

#[test]
fn an_import_only_reads_its_object() -> Result<()> {
    let app = Unattended::start("reads", &pots("a b"), json!({"suspend": true}))?;
    app.operate("state rm", "kiln_pot.b")?;
    // A full plan would move one object, replace the other, and fail.
    let moved = pots("a").replace(r#""kiln_pot" "a""#, r#""kiln_pot" "z""#)
        + "moved {\n  from = kiln_pot.a\n  to   = kiln_pot.z\n}\n";
    let arguments = "clay = \"porcelain\"\nsize = kiln_pot.new.size\nlifecycle { prevent_destroy = true }";
    // The Operation's ID takes precedence, and no block is evaluated.
    let imports =
        ["b", "undeclared"].map(|name| format!("import {{\n  to = kiln_pot.{name}\n  id = \"x\"\n}}\n"));
    app.commit(&(moved + &pots("new") + &pot("b", arguments) + &imports.concat()))?;
    let workspace = app.operate("import", "kiln_pot.b pot-b-1")?;
    assert_eq!(workspace["status"]["state"]["resourceCount"], 2);
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");

    let counted = "resource \"kiln_pot\" \"z\" {\n  count = 2\n  name = \"a\"\n}\n";
    app.commit(&format!(
        "{counted}moved {{\n  from = kiln_pot.a\n  to   = kiln_pot.z\n}}\n"
    ))?;
    assert_fails(
        app.operate("import", "kiln_pot.z[1] pot-b-1"),
        "Apply the move first",
    );
    app.operate("state rm", "kiln_pot.a").map(drop)
}

// Guards: guarantee edits-use-the-latest-commit
#[test]
fn an_unreachable_source_holds_deletions_but_not_a_destroy() -> Result<()> {
    let module = r#"
variable "count_of" { default = 2 }
resource "kiln_pot" "a" {
  count = var.count_of
  name  = "a${count.index}"
}"#;
    let count = |count: u32| json!({"variables": [{"name": "count_of", "value": count}]});
    let app = Unattended::start("unreachable", module, json!({}))?;
    set_reachable(&app, false)?;
    assert_eq!(ready(&app.edit(count(3))?), "Applied");
    let workspace = app.edit(count(2))?;
    assert_eq!(app.objects()?, "pot-a0-1 pot-a1-1 pot-a2-1");
    assert_eq!(
        reason(&workspace, "AwaitingApproval").as_deref(),
        Some("SourceUnverified")
    );
    set_reachable(&app, true)?;
    app.namespace().wait_reason(NAME, "Applied")?;
    assert_eq!(app.objects()?, "pot-a0-1 pot-a1-1");

    // Not even a source that was never fetched delays the destroy.
    set_reachable(&app, false)?;
    app.edit(json!({"mode": "Destroy", "source": {"git": {"ref": {"branch": "other"}}}}))?;
    app.namespace().wait_reason(NAME, "Destroyed")?;
    assert_eq!(app.objects()?, "");
    Ok(())
}

#[test]
fn a_failed_check_still_counts_after_the_operation() -> Result<()> {
    let app = Unattended::start("tainted", &pots("a"), json!({}))?;
    set_reachable(&app, false)?;
    let workspace = app.operate("taint", "kiln_pot.a")?;
    assert_eq!(
        reason(&workspace, "AwaitingApproval").as_deref(),
        Some("SourceUnverified")
    );
    assert_eq!(app.objects()?, "pot-a-1");
    Ok(())
}

#[test]
fn an_unreachable_source_does_not_lift_prevent_destroy() -> Result<()> {
    let app = Unattended::start("protected", &pot("a", ""), json!({}))?;
    let workspace = app.push(&pot("a", "lifecycle { prevent_destroy = true }"))?;
    assert_eq!(ready(&workspace), "NoChanges");
    set_reachable(&app, false)?;
    app.edit(json!({"mode": "Destroy", "source": {"git": {"ref": {"branch": "other"}}}}))?;
    let workspace = app.namespace().wait_reason(NAME, "PlanFailed")?;
    assert!(message(&workspace, "Ready").contains("prevent_destroy on kiln_pot.a"));
    assert_eq!(app.objects()?, "pot-a-1");
    Ok(())
}
