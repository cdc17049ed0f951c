//! Outages during which the provider reports existing objects as missing.

use std::{thread::sleep, time::Duration};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually};
use ashlar_testkit::testbed::kiln::OutageDeletes;
use serde_json::json;

use crate::{
    kiln::{self, NAME},
    team::User,
    workspaces::unattended::{Unattended, assert_warning, causes, holds, pot, pots, ready},
};

// Guards: guarantee a-missing-object-keeps-its-record
#[test]
fn a_failed_or_cancelled_recreation_keeps_the_record() -> Result<()> {
    let module = pots("a other") + &pot("b", "depends_on = [kiln_pot.a]");
    let app = Unattended::start("outage", &module, json!({"retryInterval": "1h"}))?;
    let (namespace, world) = (app.namespace(), &app.namespace().world);
    world.require_unique_names()?;
    let assert_recovers = || {
        world.release()?;
        assert_eq!(ready(&app.reconcile()?), "NoChanges");
        assert_eq!(app.objects()?, "pot-a-1 pot-b-1 pot-other-1");
        anyhow::Ok(())
    };

    // The creation of `a` fails, so that of `b` does not start.
    for name in ["a", "b"] {
        world.begin_outage(name, OutageDeletes::Fail)?;
    }
    assert_eq!(ready(&app.reconcile()?), "ApplyFailed");
    assert_warning(&app.reconcile()?, "did not recreate kiln_pot.a, kiln_pot.b");
    app.edit(json!({"mode": "Observe"}))?;
    assert_eq!(ready(&app.reconcile()?), "AwaitingApproval");
    app.edit(json!({"mode": "Manage"}))?;
    assert_recovers()?;

    world.begin_outage("a", OutageDeletes::Fail)?;
    world.block("create", "a")?;
    namespace.request(NAME, "blocked")?;
    world.wait_blocked("create", "a")?;
    app.team.user("admin").cancel_blocked_apply(NAME)?;
    assert_recovers()?;

    // An object that is really gone is recreated by the retry.
    world.break_pot("pot-a-1")?;
    world.begin_outage("a", OutageDeletes::Fail)?;
    app.edit(json!({"retryInterval": "1s"}))?;
    assert_eq!(ready(&app.reconcile()?), "ApplyFailed");
    world.recover()?;
    namespace.wait_reason(NAME, "Applied")?;
    assert_eq!(app.objects()?, "pot-a-2 pot-b-1 pot-other-1");
    Ok(())
}

#[test]
fn a_killed_recreation_keeps_the_record_and_stays_uncertain() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "killed")?;
    let operator = Operator::start(&namespace, &[])?;
    let world = &namespace.world;
    let module = pots("gone other") + &pot("hidden", "depends_on = [kiln_pot.gone]");
    namespace.apply(&kiln::workspace(
        &namespace,
        &module,
        json!({"approval": {"policy": "Auto"}}),
    ))?;
    namespace.wait_reason(NAME, "Applied")?;

    world.break_pot("pot-gone-1")?;
    world.begin_outage("hidden", OutageDeletes::Fail)?;
    world.block("create", "gone")?;
    namespace.request(NAME, "again")?;
    world.wait_blocked("create", "gone")?;
    operator.kill()?;
    world.release()?;
    let _operator = Operator::start_after_crash(&namespace, &[])?;

    let workspace = namespace.wait(NAME, "a new plan waits", |workspace| {
        let is_planned = workspace["status"]["plan"]["standing"] == "Pending";
        (is_planned && ready(workspace) == "UncertainChanges").then(|| workspace.clone())
    })?;
    assert_eq!(causes(&workspace), ["create kiln_pot.gone Missing"]);
    assert_eq!(
        workspace["status"]["run"]["uncertain"][0]["address"],
        "kiln_pot.gone"
    );

    let admin = User::new(&namespace, "admin");
    namespace.kubectl(&[
        "create",
        "rolebinding",
        "admin",
        "--clusterrole=cluster-admin",
        "--user=admin",
    ])?;
    eventually("the role is granted", || {
        Ok(admin.plugin(&format!("explain {NAME}")).is_ok())
    })?;
    admin.plugin(&format!("resolve {NAME} kiln_pot.gone --import=pot-gone-2"))?;
    namespace.wait_for(NAME, "Ready", "True")?;
    assert_eq!(world.pots()?, ["pot-gone-2", "pot-hidden-1", "pot-other-1"]);
    Ok(())
}

#[test]
fn a_replacement_that_only_follows_a_missing_object_needs_approval() -> Result<()> {
    let module = pots("a") + &pot("b", "clay = kiln_pot.a.id");
    let app = Unattended::start("follows", &module, json!({}))?;
    let world = &app.namespace().world;

    world.begin_outage("a", OutageDeletes::Fail)?;
    let workspace = app.reconcile()?;
    assert_eq!(ready(&workspace), "AwaitingApproval");
    assert_eq!(holds(&workspace), ["FollowsMissingObject: delete kiln_pot.b"]);
    world.recover()?;
    let workspace = app.reconcile()?;
    assert_eq!(
        (ready(&workspace).as_str(), holds(&workspace).len()),
        ("NoChanges", 0)
    );
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");

    // An approval that arrives after the outage does not apply the plan.
    world.begin_outage("a", OutageDeletes::Fail)?;
    app.reconcile()?;
    world.recover()?;
    app.decide("bob", "approve")?;
    app.namespace().wait_reason(NAME, "NoChanges")?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");

    // Nor does it count when the same plan returns. The times of approvals and holds are whole seconds.
    sleep(Duration::from_secs(1));
    world.break_pot("pot-a-1")?;
    assert_eq!(ready(&app.reconcile()?), "AwaitingApproval");
    app.decide("bob", "approve")?;
    app.namespace().wait_reason(NAME, "Applied")?;
    assert_eq!(app.objects()?, "pot-a-2 pot-b-2");

    // `Observe` mode removes the object from the state, but its dependent is still protected.
    app.edit(json!({"mode": "Observe"}))?;
    world.break_pot("pot-a-2")?;
    assert_eq!(ready(&app.reconcile()?), "Observed");
    let workspace = app.edit(json!({"mode": "Manage"}))?;
    assert_eq!(holds(&workspace), ["FollowsMissingObject: delete kiln_pot.b"]);
    Ok(())
}

#[test]
fn a_destroy_reads_missing_objects_again() -> Result<()> {
    let spec = json!({"approval": {"policy": "Manual"}, "deletionPolicy": "Destroy"});
    let app = Unattended::start("hidden", &pots("a b"), spec)?;
    let (namespace, world) = (app.namespace(), &app.namespace().world);

    world.begin_outage("a", OutageDeletes::Pretend)?;
    namespace.kubectl(&["delete", "workspace", NAME, "--wait=false"])?;
    let partial = namespace.pending(NAME, "")?;
    world.recover()?;
    namespace.approve(NAME, &partial)?;

    let complete = namespace.pending(NAME, &partial)?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    namespace.approve(NAME, &complete)?;
    namespace.wait_gone(NAME)?;
    assert_eq!(app.objects()?, "");
    Ok(())
}

#[test]
fn a_replacement_whose_failed_deletion_took_effect_is_completed_under_report() -> Result<()> {
    let module = |clay: &str| pot("a", &format!("clay = \"{clay}\"")) + &pots("other");
    let spec = json!({"retryInterval": "1h", "driftDetection": {"mode": "Report"}});
    let app = Unattended::start("lost-deletion", &module("red"), spec)?;
    let world = &app.namespace().world;

    world.faults(&json!([{"op": "delete", "key": "a"}]))?;
    assert_eq!(ready(&app.push(&module("white"))?), "ApplyFailed");
    world.break_pot("pot-a-1")?;
    world.recover()?;

    assert_eq!(ready(&app.reconcile()?), "Applied");
    assert_eq!(app.attribute("pot-a-2", "clay")?, "white");
    Ok(())
}
