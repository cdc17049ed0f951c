//! Decisions that outlive a plan's digest: rejections, cancellations, state edits and missing objects.

use anyhow::Result;
use ashlar_e2e::{condition, eventually, message, reason};
use ashlar_testkit::process;
use serde_json::{Value, json};

use crate::{
    kiln::NAME,
    workspaces::unattended::{Unattended, assert_warning, causes, holds, pot, pots, ready},
};

#[track_caller]
fn assert_held(workspace: &Value, expected: &str) {
    assert_eq!(ready(workspace), "AwaitingApproval");
    assert_eq!(
        reason(workspace, "AwaitingApproval").as_deref(),
        Some("ChangesHeld")
    );
    assert_eq!(holds(workspace), [expected]);
}

fn stored_record(app: &Unattended) -> Result<String> {
    let secret = app
        .namespace()
        .get("secret", "tfstate-default-pots")?
        .unwrap_or_default();
    Ok(secret["metadata"]["annotations"].to_string())
}

// Guards: guarantee a-rejection-lasts
#[test]
fn a_rejected_deletion_waits_for_approval_in_every_later_plan() -> Result<()> {
    let app = Unattended::start("rejected", &pots("a b c"), json!({}))?;
    let held = "ApprovalRejected: delete kiln_pot.b";
    app.team.set_policy(json!({"freeze": true}))?;
    assert_eq!(ready(&app.push(&pots("a c"))?), "Frozen");
    assert_eq!(ready(&app.decide("bob", "reject")?), "ApprovalRejected");
    app.team.set_policy(json!({"freeze": false}))?;
    let workspace = app.push(&pots("a c"))?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1 pot-c-1");
    assert_held(&workspace, held);
    assert!(message(&workspace, "Ready").contains("rejected by bob: delete kiln_pot.b"));

    // A plan in another account lacks the deletion, but does not end the hold.
    app.rotate("other")?;
    app.commit(&pots("a c"))?;
    app.rotate("")?;
    assert_held(&app.reconcile()?, held);
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1 pot-c-1");

    // A replacement destroys the object too, and safeguards do not govern rejections.
    app.edit(json!({"approval": {"safeguards": "Disabled"}}))?;
    assert_held(&app.push(&(pots("a c") + &pot("b", r#"clay = "white""#)))?, held);

    // The state restores the hold to a Workspace that has lost its status and its PlanApprovals.
    eventually("the hold is stored", || {
        Ok(stored_record(&app)?.contains("ApprovalRejected"))
    })?;
    app.namespace()
        .kubectl(&["delete", "planapprovals,workspaces", "--all"])?;
    app.commit(&pots("a c"))?;
    app.create()?;
    assert_held(&app.settled(|_| true)?, held);

    // A revert ends the hold, after which the same change is ordinary again.
    assert!(holds(&app.push(&pots("a b c"))?).is_empty());
    eventually("the hold is removed", || {
        Ok(!stored_record(&app)?.contains("ApprovalRejected"))
    })?;
    assert_eq!(ready(&app.push(&pots("a c"))?), "Applied");
    assert_eq!(app.objects()?, "pot-a-1 pot-c-1");
    Ok(())
}

#[test]
fn a_rejection_counts_after_its_plan_was_replaced() -> Result<()> {
    let module = r#"resource "terraform_data" "time" { input = plantimestamp() }"#;
    let closed = json!([{"name": "never", "kind": "Deny", "schedule": "* * * * *", "duration": "1h"}]);
    let app = Unattended::start("late", &pots("a b"), json!({"applyWindows": closed}))?;
    let first = app.push(&(pots("a") + module))?["status"]["plan"]["digest"].take();
    assert_ne!(
        app.push(&(pots("a") + module))?["status"]["plan"]["digest"],
        first
    );
    let digest = first.as_str().unwrap_or_default();
    app.team
        .user("carol")
        .plugin(&format!("reject {NAME} --digest {digest} --yes"))?;
    let workspace = app.edit(json!({"applyWindows": null}))?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    assert_held(
        &workspace,
        "ApprovalRejected: create terraform_data.time, delete kiln_pot.b",
    );

    // A targeted plan does not show that the change is gone.
    let workspace = app.edit(json!({"plan": {"targets": ["kiln_pot.a"]}}))?;
    assert_eq!(
        (ready(&workspace), holds(&workspace).len()),
        ("NoChanges".to_owned(), 1)
    );
    assert_eq!(
        ready(&app.edit(json!({"plan": {"targets": null}}))?),
        "AwaitingApproval"
    );
    app.decide("bob", "approve")?;
    assert!(holds(&app.namespace().wait_reason(NAME, "Applied")?).is_empty());
    assert_eq!(app.objects()?, "pot-a-1");
    Ok(())
}

// Guards: guarantee a-cancellation-lasts
#[test]
fn cancelled_deletions_wait_for_a_request() -> Result<()> {
    // The pots are destroyed one at a time, `c` first.
    let module = pots("a") + &pot("b", "depends_on = [kiln_pot.a]") + &pot("c", "depends_on = [kiln_pot.b]");
    let app = Unattended::start("cancelled", &module, json!({}))?;
    app.namespace().world.block("delete", "c")?;
    app.commit("")?;
    app.namespace().request(NAME, "remove")?;
    app.namespace().world.wait_blocked("delete", "c")?;
    app.team.user("admin").cancel_blocked_apply(NAME)?;
    assert_eq!(ready(&app.settled(|_| true)?), "Cancelled");
    let workspace = app.rotate("")?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    assert_held(&workspace, "Cancelled: delete kiln_pot.a, delete kiln_pot.b");
    assert_eq!(ready(&app.reconcile()?), "Applied");
    assert_eq!(app.objects()?, "");
    Ok(())
}

// Guards: guarantee undoing-a-state-edit-needs-approval
#[test]
fn a_state_edit_holds_what_would_undo_it() -> Result<()> {
    let app = Unattended::start("edited", &pots("a b"), json!({}))?;
    let workspace = app.operate("state mv", "kiln_pot.a kiln_pot.main")?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    assert_held(&workspace, "StateEdited: create kiln_pot.a, delete kiln_pot.main");
    assert_eq!(
        causes(&workspace),
        ["create kiln_pot.a StateEdit", "delete kiln_pot.main StateEdit"]
    );
    let renamed = pots("a").replace(r#""kiln_pot" "a""#, r#""kiln_pot" "main""#);
    let workspace = app.push(&(renamed.clone() + &pots("b")))?;
    assert_eq!(
        (ready(&workspace), holds(&workspace).len()),
        ("NoChanges".to_owned(), 0)
    );

    assert_eq!(
        causes(&app.operate("taint", "kiln_pot.b")?),
        ["replace kiln_pot.b Request"]
    );
    assert_eq!(app.objects()?, "pot-a-1 pot-b-2");
    assert_held(
        &app.operate("state rm", "kiln_pot.b")?,
        "StateEdited: create kiln_pot.b",
    );
    assert_eq!(ready(&app.operate("import", "kiln_pot.b pot-b-2")?), "NoChanges");

    // The state can also be edited without an Operation.
    let arguments = [
        "state",
        "rm",
        "--namespace",
        &app.namespace().name,
        "--suffix",
        NAME,
        "kiln_pot.b",
    ];
    eventually("the state is unlocked", || {
        Ok(process::output(app.namespace().bench.cli().args(arguments)).is_ok())
    })?;
    assert_held(&app.reconcile()?, "StateEdited: create kiln_pot.b");
    app.team.set_policy(json!({"rules": [{"name": "edits", "effect": "Deny", "changes": {}, "expression": "change.cause == 'StateEdit'"}]}))?;
    app.edit(json!({"approval": {"safeguards": "Disabled"}}))?;
    app.namespace().wait_reason(NAME, "PolicyDenied")?;
    app.team.set_policy(json!({"rules": []}))?;
    app.namespace().wait_reason(NAME, "Applied")?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-2 pot-b-3");

    // The state can be edited while it has no Workspace.
    app.namespace()
        .kubectl(&["delete", "workspace", NAME, "--timeout=120s"])?;
    process::output(app.namespace().bench.cli().args(arguments))?;
    app.create()?;
    assert_held(&app.settled(|_| true)?, "StateEdited: create kiln_pot.b");
    Ok(())
}

#[test]
fn restoring_an_earlier_state_does_not_duplicate_objects() -> Result<()> {
    let app = Unattended::start("rollback", &pots("a"), json!({}))?;
    let serial = app.namespace().workspace(NAME)?["status"]["state"]["serial"].to_string();
    app.push(&pots("a b"))?;
    let workspace = app.operate("state restore", &serial)?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    assert_held(&workspace, "StateEdited: create kiln_pot.b");
    Ok(())
}

// Guards: guarantee ashlar-detects-wrong-accounts
#[test]
fn another_account_does_not_recreate_everything() -> Result<()> {
    let file = r#"resource "local_file" "note" {
  filename = "main.tf"
  content  = "discarded"
}"#;
    let app = Unattended::start("account", &(pots("a b") + file), json!({}))?;
    let other = app.namespace().world.path().join("other");
    // A file that replaces the source is missing in every plan.
    assert_eq!(ready(&app.rotate("")?), "Applied");
    app.push(&pots("a b"))?;

    let workspace = app.rotate("other")?;
    assert!(!other.join("objects/kiln_pot").exists());
    assert_held(&workspace, "ObjectsMissing: create kiln_pot.a, create kiln_pot.b");
    for mode in ["Observe", "Destroy"] {
        assert_eq!(
            ready(&app.edit(json!({"mode": mode}))?),
            "AwaitingApproval",
            "{mode}"
        );
    }
    app.edit(json!({"mode": "Manage"}))?;
    let workspace = app.rotate("")?;
    assert_eq!(
        (ready(&workspace), holds(&workspace).len()),
        ("NoChanges".to_owned(), 0)
    );

    // With the same inputs, a missing object is ordinary drift, even if there is also a new commit.
    app.namespace().world.break_pot("pot-a-1")?;
    assert_eq!(causes(&app.push(&pots("a b"))?), ["create kiln_pot.a Missing"]);
    assert_eq!(app.objects()?, "pot-a-2 pot-b-1");

    // A provider block selects an account too.
    let block = format!("provider \"kiln\" {{ dir = {other:?} }}\n");
    assert_eq!(ready(&app.push(&(block + &pots("a b")))?), "AwaitingApproval");
    assert_eq!(
        ready(&app.edit(json!({"approval": {"safeguards": "Disabled"}}))?),
        "Applied"
    );
    assert!(other.join("objects/kiln_pot/pot-a-1.json").exists());
    Ok(())
}

#[test]
fn missing_objects_are_held_after_new_inputs_or_if_none_of_several_is_found() -> Result<()> {
    let app = Unattended::start("missing", &pots("global regional"), json!({}))?;
    let world = &app.namespace().world;
    let pots_before = [world.pot("pot-global-1")?, world.pot("pot-regional-1")?];
    world.break_pot("pot-regional-1")?;
    assert_held(&app.rotate("")?, "ObjectsMissing: create kiln_pot.regional");
    world.put_pot("pot-regional-1", &pots_before[1])?;
    assert_eq!(ready(&app.reconcile()?), "NoChanges");

    // The same credentials have lost their access.
    world.break_pot("pot-global-1")?;
    world.break_pot("pot-regional-1")?;
    assert_held(
        &app.reconcile()?,
        "ObjectsMissing: create kiln_pot.global, create kiln_pot.regional",
    );
    world.put_pot("pot-global-1", &pots_before[0])?;
    world.put_pot("pot-regional-1", &pots_before[1])?;

    // A plan that waits, or only observes, also shows that new inputs find every object.
    app.team.set_policy(json!({"freeze": true}))?;
    assert_eq!(ready(&app.push(&pots("global regional new"))?), "Frozen");
    assert_eq!(ready(&app.rotate("")?), "Frozen");
    world.break_pot("pot-regional-1")?;
    assert!(holds(&app.reconcile()?).is_empty());
    world.put_pot("pot-regional-1", &pots_before[1])?;
    app.edit(json!({"mode": "Observe"}))?;
    app.rotate("")?;
    world.break_pot("pot-regional-1")?;
    let workspace = app.reconcile()?;
    assert_eq!((&*ready(&workspace), holds(&workspace).len()), ("Frozen", 0));
    Ok(())
}

#[test]
fn a_rejection_outlasts_a_deletion_during_a_users_lock() -> Result<()> {
    let app = Unattended::start("locked", &pots("a b"), json!({"approval": {"policy": "Manual"}}))?;
    let namespace = app.namespace();
    app.push(&pots("a"))?;
    let set_holder = |holder: Value| {
        let patch = json!({"spec": {"holderIdentity": holder}}).to_string();
        namespace.kubectl(&[
            "patch",
            "lease",
            "lock-tfstate-default-pots",
            "--type=merge",
            "--patch",
            &patch,
        ])
    };
    set_holder(json!("dana"))?;
    app.decide("bob", "reject")?;
    namespace.kubectl(&["delete", "workspace", NAME, "--wait=false"])?;
    namespace.wait(NAME, "the deletion waits for the lock", |workspace| {
        let is_deleting = workspace["metadata"]["deletionTimestamp"].is_string();
        (is_deleting && condition(workspace, "Ready").is_some() && ready(workspace) == "LockHeld")
            .then_some(())
    })?;
    set_holder(Value::Null)?;
    namespace.wait_gone(NAME)?;
    app.create()?;
    assert_held(&app.settled(|_| true)?, "ApprovalRejected: delete kiln_pot.b");
    Ok(())
}

// Guards: guarantee ashlar-detects-wrong-accounts
#[test]
fn objects_that_were_dropped_in_another_account_are_not_duplicated() -> Result<()> {
    let app = Unattended::start("dropped", &pots("a b"), json!({"mode": "Observe"}))?;
    app.rotate("other")?;
    app.decide("bob", "approve")?;
    app.settled(|status| status["state"]["resourceCount"] == 0)?;
    app.rotate("")?;
    let workspace = app.edit(json!({"mode": "Manage"}))?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    assert_held(&workspace, "ObjectsMissing: create kiln_pot.a, create kiln_pot.b");
    Ok(())
}

#[test]
fn an_object_in_another_account_does_not_vouch_for_it() -> Result<()> {
    let targeted = json!({"plan": {"targets": ["kiln_pot.new"]}});
    let app = Unattended::start("vouch", &pots("a b"), targeted)?;
    app.rotate("other")?;
    assert_eq!(ready(&app.push(&pots("a b new"))?), "Applied");
    let workspace = app.edit(json!({"plan": {"targets": null}}))?;
    assert_held(&workspace, "ObjectsMissing: create kiln_pot.a, create kiln_pot.b");
    Ok(())
}

// Guards: guarantee a-rejection-lasts
#[test]
fn a_rejection_follows_its_object_through_a_move_or_a_recreation() -> Result<()> {
    let app = Unattended::start("follows", &pots("a"), json!({"approval": {"policy": "Manual"}}))?;
    app.push(&pot("a", "size = 99"))?;
    app.decide("carol", "reject")?;
    app.edit(json!({"approval": {"policy": "Auto"}}))?;
    app.namespace().world.break_pot("pot-a-1")?;
    assert_held(&app.reconcile()?, "ApprovalRejected: update kiln_pot.a");
    assert_eq!(app.objects()?, "");
    assert_eq!(ready(&app.push(&pots("b"))?), "Applied");

    app.edit(json!({"approval": {"policy": "Manual"}, "mode": "Destroy"}))?;
    app.decide("carol", "reject")?;
    app.edit(json!({"approval": {"policy": "Auto"}}))?;
    let renamed = pots("b").replace(r#""kiln_pot" "b""#, r#""kiln_pot" "z""#);
    let workspace = app.push(&(renamed + "moved {\n  from = kiln_pot.b\n  to   = kiln_pot.z\n}\n"))?;
    assert_held(
        &workspace,
        "ApprovalRejected: delete kiln_pot.b, delete kiln_pot.z",
    );
    assert_eq!(app.objects()?, "pot-b-1");
    Ok(())
}

#[test]
fn a_rejection_follows_an_earlier_or_later_state_move() -> Result<()> {
    let app = Unattended::start("renamed", &pots("a b"), json!({"approval": {"policy": "Manual"}}))?;
    let resized = pot("a", "size = 99") + &pot("b", "size = 99");
    let digest = app.push(&resized)?["status"]["plan"]["digest"].take();
    let digest = digest.as_str().unwrap_or_default();
    app.edit(json!({"suspend": true, "approval": {"policy": "Auto"}}))?;
    app.operate("state mv", "kiln_pot.a kiln_pot.y")?;
    app.team
        .user("carol")
        .plugin(&format!("reject {NAME} --digest {digest} --yes"))?;
    app.operate("state mv", "kiln_pot.b kiln_pot.z")?;
    app.commit(
        &resized
            .replace(r#"pot" "a""#, r#"pot" "y""#)
            .replace(r#"pot" "b""#, r#"pot" "z""#),
    )?;
    assert_held(
        &app.edit(json!({"suspend": false}))?,
        "ApprovalRejected: update kiln_pot.y, update kiln_pot.z",
    );
    Ok(())
}

#[test]
fn destroy_false_is_held_as_a_forget_and_outlasts_the_workspace() -> Result<()> {
    let module =
        |clay: &str| pot("a", &format!("clay = {clay:?}\nlifecycle {{ destroy = false }}")) + &pots("b");
    let app = Unattended::start("forgets", &module("red"), json!({"deletionPolicy": "Destroy"}))?;
    app.edit(json!({"approval": {"policy": "Manual"}}))?;
    app.push(&module("white"))?;
    app.decide("carol", "reject")?;
    app.edit(json!({"approval": {"policy": "Auto"}}))?;
    assert_held(
        &app.push(&module("white"))?,
        "ApprovalRejected: create kiln_pot.a, forget kiln_pot.a",
    );

    app.push(&module("red"))?;
    app.namespace()
        .kubectl(&["delete", "workspace", NAME, "--timeout=120s"])?;
    assert_eq!(app.objects()?, "pot-a-1");
    Ok(())
}

// Guards: guarantee a-retained-object-is-not-destroyed-silently
#[test]
fn deleting_an_object_that_opentofu_retained_needs_approval() -> Result<()> {
    let retained = |name, glaze| {
        pot(
            name,
            &format!("glaze = \"{glaze}\"\nlifecycle {{ destroy = false }}"),
        )
    };
    let app = Unattended::start("marked", &pots("c"), json!({"dialect": "OpenTofu"}))?;
    app.push(&(retained("a", "red") + &retained("b", "red") + &pots("c")))?;

    // In the Terraform dialect, ordinary changes need no approval, and an update keeps the mark.
    app.edit(json!({"dialect": "Terraform"}))?;
    assert_eq!(
        ready(&app.push(&(pots("b") + &retained("a", "blue")))?),
        "Applied"
    );
    let objects = app.objects()?;
    assert_eq!(objects.split(' ').count(), 2, "{objects}");

    let workspace = app.push(&pots("b"))?;
    assert_held(&workspace, "ObjectsRetained: delete kiln_pot.a");
    assert_warning(&workspace, "Retained objects will be destroyed");
    let text = message(&workspace, "Ready");
    assert!(
        text.contains("delete kiln_pot.a") && text.contains("spec.dialect"),
        "{text}"
    );
    let review = app.explain()?;
    assert!(review.contains("Retained objects will be destroyed"), "{review}");

    // The remedy ends the hold. The plan forgets `a`, and `b` stays marked.
    app.edit(json!({"suspend": true}))?;
    app.commit(&retained("b", "red"))?;
    let workspace = app.edit(json!({"suspend": false, "dialect": "OpenTofu"}))?;
    assert_eq!(
        (ready(&workspace), holds(&workspace)),
        ("Applied".to_owned(), vec![])
    );
    assert_eq!(app.objects()?, objects);

    // The destroy of a deleted Workspace waits too, and an approval permits it.
    app.edit(json!({"dialect": "Terraform", "deletionPolicy": "Destroy"}))?;
    app.push(&pots("b"))?;
    app.namespace()
        .kubectl(&["delete", "workspace", NAME, "--wait=false"])?;
    let workspace = app.settled(|status| status["plan"]["kind"] == "Destroy")?;
    assert_held(&workspace, "ObjectsRetained: delete kiln_pot.b");
    assert_eq!(app.objects()?, objects);
    app.team.user("bob").plugin(&format!(
        "approve {NAME} --digest {} --yes",
        workspace["status"]["plan"]["digest"].as_str().unwrap_or_default()
    ))?;
    app.namespace().wait_gone(NAME)?;
    assert_eq!(Some(app.objects()?.as_str()), objects.split(' ').next());
    Ok(())
}
