//! Trying a Workspace against the module's backend, and taking that state over.

use anyhow::Result;
use ashlar_e2e::message;
use serde_json::{Value, json};

use crate::{
    s3_stack::{LOCK, SECRET, STATE, Stack},
    team::APP,
};

// Guards: guarantee every-apply-passes-the-gate
#[test]
fn a_trial_only_reads_and_its_plan_is_never_applied() -> Result<()> {
    let stack = Stack::start("trial", &[])?;
    let namespace = stack.namespace();
    stack.create(json!({
        "mode": "PlanOnly", "approval": {"policy": "Auto"}, "state": {"ignoreExternal": true},
        "outputs": {"secretRef": {"name": "outputs"}},
    }))?;
    let missing = namespace.wait_reason(APP, "BackendFailed")?;
    assert!(message(&missing, "Ready").contains("no state in s3://states/app.tfstate"));
    stack.lock();
    stack.put_state("first", 7, 1);
    let status = namespace.wait_reason(APP, "NoChanges")?["status"].take();
    assert_eq!(status["backend"]["serial"], 7);
    assert!(status["state"].is_null());

    stack.put_state("first", 8, 2);
    namespace.request(APP, "1")?;
    let status = namespace.wait_reason(APP, "PlanOnly")?["status"].take();
    assert_eq!(status["plan"]["summary"]["deletes"], 1);
    let stopped = stack.edit(json!({"mode": "Manage"}), "StateElsewhere")?;
    assert!(message(&stopped, "Ready").contains("kubectl ashlar cutover"));
    assert!(namespace.get("secret", SECRET)?.is_none() && namespace.get("secret", "outputs")?.is_none());

    stack.objects.delete(LOCK);
    stack.request("author", "copy", "Cutover")?;
    stack
        .team
        .wait_held("After adopting another tool's state, the plan would delete", 1)?;
    let requests = stack.objects.requests();
    assert!(
        requests
            .iter()
            .all(|(method, _)| method == "GET" || method == "HEAD")
    );
    Ok(())
}

#[test]
fn a_cutover_copies_only_the_approved_version_of_an_unlocked_state() -> Result<()> {
    let stack = Stack::start("cutover", &[])?;
    let (namespace, bob) = (stack.namespace(), stack.team.user("bob"));
    stack.put_state("first", 7, 2);
    stack.create(json!({"mode": "PlanOnly"}))?;
    stack.request("author", "copy", "Cutover")?;
    let first = namespace.pending(APP, "")?;
    assert!(
        bob.plugin("plan app")?
            .contains("s3://states/app.tfstate at serial 7")
    );
    stack.lock();
    bob.plugin(&format!("approve app --digest {first} --yes"))?;
    stack.wait_operation("copy", "dana@laptop")?;
    stack.put_state("first", 8, 1);
    stack.objects.delete(LOCK);
    let second = namespace.pending(APP, &first)?;
    assert!(namespace.get("secret", SECRET)?.is_none());
    bob.plugin(&format!("approve app --digest {second} --yes"))?;
    stack.wait_operation("copy", "Succeeded")?;
    namespace.wait_reason(APP, "NoChanges")?;
    let status = stack.edit(json!({"mode": "Manage"}), "NoChanges")?["status"].take();
    assert_eq!(status["state"]["lineage"], "first");
    assert!(status["backend"].is_null() && status["holds"].is_null());
    stack.request("author", "again", "Cutover")?;
    stack.wait_operation("again", "already has a state")?;

    // The copied version is still known after an apply without a replica.
    stack.edit(json!({"approval": {"policy": "Auto"}}), "NoChanges")?;
    stack.resize(3, "Applied")?;
    assert_eq!(stack.object()?["serial"], 8);
    stack.edit(json!({"state": {"replica": {}}}), "Applied")?;
    stack.assert_replicated(3)
}

#[test]
fn jobs_copy_and_replicate_a_state() -> Result<()> {
    let stack = Stack::start("cutover-jobs", &["jobs.mode=default"])?;
    stack.put_state("first", 7, 1);
    stack.create(json!({"approval": {"policy": "Auto"}, "state": {"replica": {}}}))?;
    stack.request("author", "copy", "Cutover")?;
    stack.assert_replicated(1)?;
    assert!(stack.resize(2, "Applied")?["status"]["lastJob"].is_string());
    stack.assert_replicated(2)
}

#[test]
fn creations_after_a_cutover_need_approval() -> Result<()> {
    let stack = Stack::start("cutover-stale", &[])?;
    stack.put_state("first", 7, 1);
    stack.create(json!({"mode": "PlanOnly", "approval": {"policy": "Auto"}}))?;
    stack.resize(2, "PlanOnly")?;
    stack.request("author", "copy", "Cutover")?;
    stack.wait_operation("copy", "Succeeded")?;
    // The status names the command that finishes a cut-over, even if the plugin did not begin it.
    stack
        .namespace()
        .wait(APP, "the cut-over is unfinished", |workspace| {
            message(workspace, "Ready")
                .contains("The cut-over is not finished")
                .then_some(())
        })?;
    stack.team.user("author").plugin("cutover app --yes")?;
    let held = stack.namespace().wait_reason(APP, "AwaitingApproval")?;
    assert_eq!(held["status"]["state"]["resourceCount"], 1);
    Ok(())
}

#[test]
fn a_stack_that_returned_to_terraform_is_not_adopted_with_its_outdated_secret() -> Result<()> {
    let stack = Stack::start("cutover-again", &[])?;
    let namespace = stack.namespace();
    stack.put_state("first", 7, 1);
    let auto = json!({"policy": "Auto"});
    stack.create(json!({"approval": auto}))?;
    stack.request("author", "copy", "Cutover")?;
    stack.wait_operation("copy", "Succeeded")?;
    namespace.wait_reason(APP, "NoChanges")?;
    namespace.kubectl(&["delete", "workspace", APP, "--timeout=120s"])?;

    stack.put_state("first", 8, 2);
    let variables = json!([{"name": "size", "hcl": "2"}]);
    stack.create(json!({"mode": "PlanOnly", "approval": auto, "variables": variables}))?;
    let stopped = namespace.wait_reason(APP, "BackendFailed")?;
    assert!(message(&stopped, "Ready").contains("has changes (serial 8)"));
    stack.edit(json!({"mode": "Manage"}), "BackendFailed")?;
    stack.edit(json!({"state": {"replica": {}}}), "ReplicaConflict")?;
    stack.request("admin", "recover", "Recover")?;
    assert_eq!(
        namespace.wait_reason(APP, "NoChanges")?["status"]["state"]["resourceCount"],
        2
    );
    Ok(())
}

// Guards: guarantee no-other-writer-is-overwritten
#[test]
fn a_later_terraform_apply_holds_the_next_apply() -> Result<()> {
    let stack = Stack::start("cutover-later", &[])?;
    let namespace = stack.namespace();
    let warnings = |workspace: &Value| workspace["status"]["plan"]["warnings"].to_string();
    stack.put_state("first", 7, 1);
    stack.create(json!({"approval": {"policy": "Auto"}}))?;
    stack.request("author", "copy", "Cutover")?;
    stack.wait_operation("copy", "Succeeded")?;
    namespace.wait_reason(APP, "NoChanges")?;
    stack.resize(2, "Applied")?;

    // Terraform applies while a plan waits, and leaves a lower serial than Ashlar's.
    let closed = json!([{"name": "never", "kind": "Deny", "schedule": "* * * * *", "duration": "1h"}]);
    stack.edit(json!({"applyWindows": closed}), "Applied")?;
    stack.resize(3, "AwaitingWindow")?;
    stack.put_state("first", 8, 3);
    namespace.patch(APP, &json!({"spec": {"applyWindows": null}}))?;
    let held = namespace.wait(APP, "the plan is held or applied", |workspace| {
        let is_held = message(workspace, "Ready").contains("after the cut-over");
        (is_held || workspace["status"]["state"]["resourceCount"] == 3).then(|| workspace.clone())
    })?;
    assert_eq!(held["status"]["holds"][0]["reason"], "BackendChanged");
    assert!(warnings(&held).contains("s3://states/app.tfstate has changes (serial 8)"));

    // The approval accepts that version, and an outage or an emptied backend only warns.
    namespace.approve(APP, &namespace.pending(APP, "")?)?;
    namespace.wait_reason(APP, "Applied")?;
    assert!(stack.resize(4, "Applied")?["status"]["holds"].is_null());
    stack.objects.set_unavailable(true);
    assert!(warnings(&stack.resize(5, "Applied")?).contains("cannot be checked"));
    stack.objects.set_unavailable(false);
    stack.objects.delete(STATE);
    assert!(warnings(&stack.resize(6, "Applied")?).contains("was emptied"));

    // A recovery also ends the hold.
    stack.put_state("first", 9, 7);
    stack.resize(7, "AwaitingApproval")?;
    namespace.patch(APP, &json!({"spec": {"state": {"replica": {}}}}))?;
    stack.request("admin", "recover", "Recover")?;
    stack.wait_operation("recover", "Succeeded")?;
    assert!(namespace.wait_reason(APP, "NoChanges")?["status"]["holds"].is_null());
    Ok(())
}
