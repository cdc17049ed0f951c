//! The state's replica: outages, other writers, encryption and recovery.

use anyhow::Result;
use ashlar_e2e::{eventually, message};
use ashlar_testkit::process;
use serde_json::{Value, json};

use crate::{
    events::wait_event,
    s3_stack::{LOCK, SECRET, STATE, Stack, credentials},
    team::{APP, assert_fails},
};

fn replicated() -> Value {
    json!({
        "approval": {"policy": "Auto", "safeguards": "Disabled"},
        "state": {"replica": {}, "ignoreExternal": true},
    })
}

// Guards: guarantee the-replica-follows-the-state
#[test]
fn the_replica_follows_every_save_and_catches_up_after_an_outage() -> Result<()> {
    let stack = Stack::start("replica", &[])?;
    let namespace = stack.namespace();
    stack.objects.set_unavailable(true);
    stack.create(replicated())?;
    namespace.wait_reason(APP, "BackendFailed")?;
    stack.lock();
    stack.objects.set_unavailable(false);
    namespace.wait_reason(APP, "ReplicaLocked")?;
    stack.objects.delete(LOCK);
    stack.assert_replicated(1)?;

    stack.objects.set_unavailable(true);
    stack.resize(2, "Applied")?;
    stack.wait_replica("ReplicaUnreachable")?;
    stack.objects.set_unavailable(false);
    stack.assert_replicated(2)?;
    stack.objects.delete(STATE);
    namespace.request(APP, "1")?;
    eventually("the replica is written again", || Ok(stack.object().is_ok()))?;

    stack.edit(json!({"suspend": true}), "Suspended")?;
    stack
        .team
        .user("author")
        .plugin("taint app terraform_data.a[0]")?;
    eventually("the edit is replicated", || {
        Ok(stack.object()?.to_string().contains("tainted"))
    })?;
    stack.edit(json!({"suspend": false, "deletionPolicy": "Destroy"}), "Applied")?;
    namespace.kubectl(&["delete", "workspace", APP, "--timeout=120s"])?;
    assert_eq!(stack.object()?["resources"], json!([]));
    Ok(())
}

#[test]
fn an_apply_is_replicated_while_it_runs_and_after_it_fails() -> Result<()> {
    let stack = Stack::start("replica-apply", &["allowLocalExec=true"])?;
    let namespace = stack.namespace();
    let module = r#"
resource "terraform_data" "last" {
  depends_on = [terraform_data.a]
  provisioner "local-exec" { command = "until [ -e SIGNAL ]; do sleep 0.2; done; exit 1" }
}"#;
    let signal = namespace.world.path().join("signal");
    let mut spec = replicated();
    spec["approval"] = json!({});
    spec["source"]["inline"]["files"]["last.tf"] = json!(module.replace("SIGNAL", &signal.to_string_lossy()));
    stack.create(spec)?;
    let digest = namespace.pending(APP, "")?;
    namespace.approve(APP, &digest)?;
    eventually("the first resource is replicated", || {
        Ok(stack
            .object()
            .is_ok_and(|state| state["resources"][0]["name"] == "a"))
    })?;
    std::fs::write(signal, "")?;
    namespace.pending(APP, &digest)?;
    let status = stack.wait_replica("Replicated")?["status"].take();
    assert_eq!(stack.object()?["serial"], status["state"]["serial"]);
    Ok(())
}

// Guards: guarantee the-replica-follows-the-state, guarantee no-other-writer-is-overwritten
// Guards: guarantee a-recovery-is-reviewed
#[test]
fn another_writer_holds_the_apply_until_a_user_chooses_a_state() -> Result<()> {
    let stack = Stack::start("replica-conflict", &[])?;
    let namespace = stack.namespace();
    stack.create(replicated())?;
    stack.assert_replicated(1)?;
    let own = stack.object()?;
    stack.put_state(own["lineage"].as_str().unwrap_or_default(), 50, 4);
    let held = stack.resize(2, "ReplicaConflict")?;
    assert_eq!(held["status"]["state"]["serial"], own["serial"]);
    assert_eq!(stack.object()?["serial"], 50);
    assert_eq!(stack.team.applies()?.len(), 1);
    stack.objects.delete(STATE);
    namespace.wait_reason(APP, "Applied")?;
    stack.assert_replicated(2)?;

    stack.put_state("other", 1, 4);
    namespace.request(APP, "1")?;
    stack.wait_replica("ReplicaConflict")?;
    assert_fails(
        stack.request("author", "recover", "Recover"),
        "needs the verb recover",
    );
    stack.request("admin", "other-stack", "Recover")?;
    stack.wait_operation("other-stack", "probably belongs to another stack")?;
    stack.put_state(own["lineage"].as_str().unwrap_or_default(), 60, 4);
    stack.request("admin", "recover", "Recover")?;
    stack
        .team
        .wait_held("After a recovery by admin, the plan would delete", 3)?;
    stack.assert_replicated(4)?;

    // Other changes than those of the first plan need approval too, and the approval outlasts a lock.
    stack.resize(5, "AwaitingApproval")?;
    stack.lock();
    namespace.approve(APP, &namespace.pending(APP, "")?)?;
    assert!(message(&namespace.wait_reason(APP, "ReplicaLocked")?, "Ready").contains("dana@laptop"));
    stack.objects.delete(LOCK);
    assert!(namespace.wait_reason(APP, "Applied")?["status"]["holds"].is_null());
    stack.assert_replicated(5)
}

#[test]
fn a_destroy_without_inputs_leaves_the_former_location_and_warns() -> Result<()> {
    let stack = Stack::start("replica-moved", &[])?;
    let namespace = stack.namespace();
    let source = |key: &str| {
        let module = stack.backend_block(key) + "resource \"terraform_data\" \"a\" {}";
        json!({"inline": {"files": {"main.tf": module}}})
    };
    let mut spec = replicated();
    spec["source"] = source("app.tfstate");
    spec["deletionPolicy"] = json!("Destroy");
    spec["env"] = credentials();
    namespace.apply_workspace(APP, &spec)?;
    stack.wait_replica("Replicated")?;
    stack.edit(json!({"source": source("moved.tfstate")}), "NoChanges")?;
    let moved = namespace.wait(APP, "the replica has moved", |workspace| {
        (workspace["status"]["replica"]["location"] == "s3://states/moved.tfstate").then(|| workspace.clone())
    })?;
    assert_eq!(
        moved["status"]["replica"]["formerLocation"],
        "s3://states/app.tfstate"
    );
    wait_event(
        namespace,
        "type=Warning",
        "from s3://states/app.tfstate to s3://states/moved.tfstate",
    )?;
    let former = stack.object()?;
    let missing = json!({"inline": null, "configMapRef": {"name": "missing"}});
    stack.edit(json!({"source": missing}), "InputMissing")?;
    namespace.kubectl(&["delete", "workspace", APP, "--timeout=120s"])?;
    assert_eq!(stack.object()?, former);
    wait_event(namespace, "", "its replica was not updated")
}

#[test]
fn a_lost_secret_or_workspace_is_recovered_without_changes() -> Result<()> {
    let stack = Stack::start("replica-recover", &[])?;
    let namespace = stack.namespace();
    stack.create(replicated())?;
    stack.assert_replicated(1)?;
    let resources = stack.object()?["resources"].take();
    let recover = |name: &str, reason: &str| {
        assert!(message(&namespace.wait_reason(APP, reason)?, "Ready").contains("kubectl ashlar recover"));
        stack.request("admin", name, "Recover")?;
        assert!(namespace.wait_reason(APP, "NoChanges")?["status"]["holds"].is_null());
        stack.assert_replicated(1)
    };
    namespace.kubectl(&["delete", "secret", SECRET])?;
    namespace.request(APP, "1")?;
    recover("secret", "Unreadable")?;

    namespace.kubectl(&["delete", "workspace", APP, "--timeout=120s"])?;
    namespace.kubectl(&["delete", "secret", SECRET])?;
    stack.create(replicated())?;
    recover("workspace", "StateElsewhere")?;
    assert_eq!(stack.object()?["resources"], resources);

    namespace.kubectl(&["delete", "secret", SECRET])?;
    stack.put_state("rebuilt", 1, 1);
    namespace.request(APP, "2")?;
    recover("lineage", "Unreadable")?;
    assert_eq!(stack.object()?["lineage"], "rebuilt");
    Ok(())
}

// Guards: guarantee the-replica-follows-the-state
#[test]
fn an_encrypted_state_is_replicated_only_on_request() -> Result<()> {
    let stack = Stack::start("replica-keys", &[])?;
    let namespace = stack.namespace();
    let key = format!("--from-literal=key={}", "k".repeat(32));
    namespace.kubectl(&["create", "secret", "generic", "keys", &key])?;
    stack.create(replicated())?;
    stack.assert_replicated(1)?;
    let before = stack.object()?;
    let encryption = json!({"secretRef": {"name": "keys"}, "activeKey": "key"});
    stack.edit(json!({"state": {"encryption": encryption}}), "Applied")?;
    stack.resize(2, "Applied")?;
    assert!(message(&stack.wait_replica("InvalidConfiguration")?, "Replicated").contains("allowPlaintext"));
    assert_eq!(stack.object()?, before);
    let secret = namespace.get("secret", SECRET)?.unwrap_or_default();
    let record = secret["metadata"]["annotations"]["ashlar.dev/replica"].as_str();
    assert!(record.is_some_and(|record| !record.contains("hash")));

    // The encrypted record moves with the state, so the outdated replica is no conflict.
    namespace.kubectl(&["delete", "workspace", APP, "--timeout=120s"])?;
    let state = json!({"secretSuffix": "new", "encryption": encryption, "replica": {"allowPlaintext": true}});
    stack.create(json!({"state": state}))?;
    namespace.wait_reason(APP, "StateElsewhere")?;
    let source = format!("{}/{SECRET}", namespace.name);
    let adopt = format!("state adopt app --from {source} --as-group=system:masters");
    stack.team.user("admin").plugin(&adopt)?;
    stack.assert_replicated(2)
}

#[test]
fn a_module_that_encrypts_its_state_is_replicated_only_on_request() -> Result<()> {
    const SETTINGS: &str = "state { method = method.aes_gcm.a }";
    let stack = Stack::start("replica-tofu", &[])?;
    let source = |body: &str| json!({"inline": {"files": {"keys.tf": format!("terraform {{\nencryption {{\n{body}\n}}\n}}")}}});
    let assert_withheld = |size| {
        stack.resize(size, "Applied")?;
        assert_eq!(stack.objects.get(STATE), None);
        assert!(
            message(&stack.wait_replica("InvalidConfiguration")?, "Replicated").contains("allowPlaintext")
        );
        anyhow::Ok(())
    };
    let mut spec = replicated();
    spec["dialect"] = json!("OpenTofu");
    spec["source"] = source(SETTINGS);
    stack.create(spec)?;
    assert_withheld(2)?;
    let env = json!([credentials()[0], credentials()[1], {"name": "TF_ENCRYPTION", "value": SETTINGS}]);
    stack
        .namespace()
        .patch(APP, &json!({"spec": {"source": source(""), "env": env}}))?;
    assert_withheld(3)?;
    stack.namespace().patch(
        APP,
        &json!({"spec": {"state": {"replica": {"allowPlaintext": true}}}}),
    )?;
    stack.assert_replicated(3)
}

#[test]
fn the_replica_omits_what_earlier_terraform_releases_reject() -> Result<()> {
    let stack = Stack::start("replica-portable", &[])?;
    let namespace = stack.namespace();
    let mut spec = replicated();
    spec["source"]["inline"]["files"]["checked.tf"] = json!(
        "variable \"a\" {\ndefault = 1\nvalidation {\ncondition = var.a > 0\nerror_message = \"Low.\"\n}\n}"
    );
    stack.create(spec)?;
    stack.assert_replicated(1)?;
    let portable = stack.object()?;
    assert_eq!(portable["check_results"], Value::Null);

    // Earlier releases of Ashlar replicated the complete state.
    let pull = ["state", "pull", "--namespace", &namespace.name, "--suffix", APP];
    let complete = process::output(namespace.bench.cli().args(pull))?;
    assert!(complete.contains("\"var.a\""), "{complete}");
    stack.objects.put(STATE, complete.into());
    namespace.request(APP, "1")?;
    eventually("the replica is rewritten", || Ok(stack.object()? == portable))?;
    stack.assert_replicated(1)?;

    namespace.kubectl(&["delete", "secret", SECRET])?;
    namespace.request(APP, "2")?;
    namespace.wait_reason(APP, "Unreadable")?;
    stack.request("admin", "recover", "Recover")?;
    namespace.wait_reason(APP, "NoChanges")?;
    stack.assert_replicated(1)
}
