//! A state always has a successor: through a rename, a restore, and an adoption from another tool.

use std::os::unix::process::CommandExt as _;

use anyhow::Result;
use ashlar_e2e::{eventually, message, reason};
use serde_json::{Value, json};

use crate::{
    events::wait_event,
    fleet::{Fleet, module, uses},
    workspaces::unattended::{holds, pots},
};

const STATE: &str = "tfstate-default-old";

fn state(fleet: &Fleet) -> Result<Value> {
    Ok(fleet.namespace.get("secret", STATE)?.unwrap_or_default())
}

#[test]
fn a_successor_receives_the_state_and_falls_back_only_on_a_plan_that_finds_every_object() -> Result<()> {
    let fleet = Fleet::start("renamed", &[])?;
    let namespace = &fleet.namespace;
    fleet.create("old", &pots("a b"), json!({}))?;
    let mut spec = json!({"state": {"secretSuffix": "old"}, "retryInterval": "1h"});
    fleet.write("new", &pots("a b"), spec.clone())?;
    fleet.remove("old")?;
    namespace.wait_reason("new", "NoChanges")?;
    assert_eq!(fleet.objects()?, "pot-a-1 pot-b-1");
    wait_event(namespace, "", "StateHandedOver")?;

    let fallback = || anyhow::Ok(namespace.workspace("new")?["status"]["fallbackPlan"].take());
    spec["approval"] = json!({"policy": "Manual"});
    fleet.write("new", &pots("a c"), spec.clone())?;
    let complete = namespace.pending("new", "")?;
    assert_eq!(fallback()?, complete);
    // A state that was handed over is not another tool's, so its deletions are not held.
    assert!(holds(&namespace.workspace("new")?).is_empty());

    namespace.world.break_pot("pot-b-1")?;
    fleet.write("new", &pots("a b c"), spec)?;
    namespace.pending("new", &complete)?;
    assert_eq!(fallback()?, complete);
    Ok(())
}

// Guards: guarantee no-object-is-orphaned-or-duplicated, guarantee outputs-last-as-long-as-the-resources
#[test]
fn a_cautious_rename_keeps_the_resources_and_the_outputs_secret() -> Result<()> {
    let fleet = Fleet::start("cautious", &[])?;
    let (namespace, text) = (&fleet.namespace, module("a", false));
    let spec = |mode: &str| {
        let outputs = json!({"secretRef": {"name": "out"}});
        json!({"mode": mode, "state": {"secretSuffix": "old"}, "outputs": outputs, "retryInterval": "1h"})
    };
    let outputs = || {
        let metadata = namespace.get("secret", "out")?.unwrap_or_default()["metadata"].take();
        anyhow::Ok(json!([metadata["uid"], metadata["ownerReferences"][0]["name"]]))
    };
    fleet.create("old", &text, spec("Manage"))?;
    let uid = outputs()?[0].take();
    fleet.write("new", &text, spec("PlanOnly"))?;
    namespace.wait_reason("new", "AwaitingHandover")?;
    fleet.kubectl("delete workspace old --wait=false")?;
    let waiting = namespace.wait_reason("old", "AwaitingApproval")?;
    assert_eq!(
        reason(&waiting, "AwaitingApproval").as_deref(),
        Some("StateInUse")
    );

    fleet.edit("new", json!({"mode": "Manage", "deletionPolicy": "Retain"}))?;
    namespace.wait_gone("old")?;
    namespace.wait_reason("new", "NoChanges")?;
    assert_eq!(outputs()?, json!([uid, "new"]));

    fleet.write("third", &text, spec("Manage"))?;
    fleet.remove("new")?;
    assert_eq!(outputs()?, json!([uid, "third"]));
    assert_eq!(fleet.objects()?, "pot-a-1");
    Ok(())
}

// Guards: guarantee outputs-last-as-long-as-the-resources
#[test]
fn outputs_outlast_a_foreground_deletion_and_a_handover_but_not_the_resources() -> Result<()> {
    let fleet = Fleet::start("handover", &[])?;
    let (namespace, text) = (&fleet.namespace, module("a", false));
    let outputs = json!({"secretRef": {"name": "out"}, "configMapRef": {"name": "out"}});
    let spec = json!({"state": {"secretSuffix": "old"}, "outputs": outputs});
    let uids = || fleet.kubectl("get secret/out configmap/out --output=jsonpath={.items[*].metadata.uid}");
    fleet.create("old", &text, spec.clone())?;
    let original = uids()?;

    // Without a dependent that blocks it, the foreground deletion can end before the garbage collector reaches the outputs.
    let owner = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "name": "old",
        "uid": namespace.workspace("old")?["metadata"]["uid"], "blockOwnerDeletion": true,
    });
    let metadata = json!({"name": "blocker", "ownerReferences": [owner], "finalizers": ["example.com/keep"]});
    namespace.apply_all([json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata})])?;

    fleet.edit("old", json!({"approval": {"policy": "Manual"}}))?;
    fleet.kubectl("delete workspace old --cascade=foreground --wait=false")?;
    namespace.pending("old", "")?;
    eventually(
        "the garbage collector has removed the Workspace from the owners",
        || {
            let owners = "--output=jsonpath={.items[*].metadata.ownerReferences[*].kind}";
            Ok(fleet
                .kubectl(&format!("get secret/out configmap/out {owners}"))?
                .trim()
                == "Lease Lease")
        },
    )?;
    fleet.kubectl(r#"patch configmap blocker --patch={"metadata":{"finalizers":null}}"#)?;

    let mut plugin = namespace.bench.cli();
    plugin
        .arg0("kubectl-ashlar")
        .args(["handover", "old", "-n", &namespace.name]);
    ashlar_testkit::process::output(&mut plugin)?;
    assert!(
        state(&fleet)?["metadata"]["annotations"]
            .to_string()
            .contains("handedOver")
    );

    fleet.write("new", &text, spec)?;
    namespace.wait_reason("new", "NoChanges")?;
    assert_eq!((uids()?, &*fleet.objects()?), (original, "pot-a-1"));
    fleet.remove("new")?;
    eventually("the outputs are deleted", || {
        Ok(namespace.get("secret", "out")?.is_none() && namespace.get("configmap", "out")?.is_none())
    })
}

#[test]
fn a_renamed_dependency_keeps_its_dependents() -> Result<()> {
    let fleet = Fleet::start("inherited", &[])?;
    let namespace = &fleet.namespace;
    let patch_old =
        |patch: Value| fleet.kubectl(&format!("patch workspace old --type=json --patch=[{patch}]"));
    fleet.create("old", &module("net", false), json!({}))?;
    fleet.create("app", &module("app", true), uses("old"))?;
    // Another controller's finalizer makes the former owner outlast the handover.
    patch_old(json!({"op": "add", "path": "/metadata/finalizers/-", "value": "example.com/keep"}))?;
    fleet.write(
        "new",
        &module("net", false),
        json!({"state": {"secretSuffix": "old"}}),
    )?;
    fleet.kubectl("delete workspace old --wait=false")?;
    namespace.wait_reason("new", "NoChanges")?;
    fleet.kubectl("delete workspace new --wait=false")?;
    assert!(message(&namespace.wait_reason("new", "DependentsExist")?, "Ready").contains("/app"));

    patch_old(json!({"op": "remove", "path": "/metadata/finalizers"}))?;
    namespace.wait_gone("old")?;
    fleet.edit("new", json!({"interval": "1h"}))?;
    namespace.wait_reason("new", "DependentsExist")?;
    fleet.remove("app")?;
    namespace.wait_gone("new")?;
    assert_eq!(fleet.calls("delete", "key")?, "app net");
    assert_eq!(fleet.objects()?, "");
    Ok(())
}

#[test]
fn a_successor_keeps_the_dependents_of_an_owner_that_was_removed_without_a_handover() -> Result<()> {
    let fleet = Fleet::start("unhanded", &[])?;
    let namespace = &fleet.namespace;
    // The state's record is written differently if the first plan is pending.
    for (old, extra, reason) in [("net", "", "NoChanges"), ("dns", "extra", "AwaitingApproval")] {
        let (new, app) = (format!("{old}2"), format!("{old}app"));
        fleet.create(old, &module(old, false), json!({}))?;
        fleet.create(&app, &module(&app, true), uses(old))?;
        // The operator would restore the finalizer of a Workspace that is not being deleted.
        fleet.kubectl(&format!("delete workspace {old} --wait=false"))?;
        namespace.wait_reason(old, "DependentsExist")?;
        namespace.patch(old, &json!({"metadata": {"finalizers": null}}))?;
        let spec = json!({"state": {"secretSuffix": old}, "approval": {"policy": "Manual"}});
        fleet.write(&new, &(module(old, false) + &pots(extra)), spec)?;
        namespace.wait_reason(&new, reason)?;
        fleet.kubectl(&format!("delete workspace {new} --wait=false"))?;
        let waiting = namespace.wait_reason(&new, "DependentsExist")?;
        assert!(message(&waiting, "Ready").contains(&app), "{waiting:#}");
    }
    Ok(())
}

#[test]
fn renamed_workspaces_are_destroyed_after_their_producer_is_gone() -> Result<()> {
    let fleet = Fleet::start("unapplied", &[])?;
    let namespace = &fleet.namespace;
    fleet.create("net", &module("net", false), json!({"deletionPolicy": "Retain"}))?;
    let rename = |old: &str, new: &str, text: &str, policy: &str| {
        fleet.create(old, text, uses("net"))?;
        let mut spec = uses("net");
        spec["state"] = json!({"secretSuffix": old});
        spec["approval"] = json!({"policy": policy});
        fleet.write(new, text, spec)?;
        fleet.remove(old)?;
        anyhow::Ok(namespace.wait_reason(new, "NoChanges")?["status"].take())
    };
    let app = rename("former", "app", &module("app", true), "Auto")?;
    assert!(
        app["lastAppliedPlan"].is_null() && app["fallbackPlan"].is_string(),
        "{app:#}"
    );
    let only_outputs = "variable \"id\" {}\noutput \"id\" { value = var.id }\n";
    let facts = rename("old", "facts", only_outputs, "Manual")?;
    fleet.remove("net")?;

    namespace.wait_reason("app", "DependencyNotReady")?;
    fleet.remove("app")?;
    assert_eq!(fleet.objects()?, "pot-net-1");

    fleet.kubectl("delete workspace facts --wait=false")?;
    let destroy = namespace.pending("facts", "")?;
    assert_eq!(
        namespace.workspace("facts")?["status"]["fallbackPlan"],
        facts["plan"]["digest"]
    );
    namespace.approve("facts", &destroy)?;
    namespace.wait_gone("facts")?;
    assert!(state(&fleet)?.is_null());
    Ok(())
}

#[test]
fn a_failed_first_apply_is_destroyed_after_its_producer_is_gone() -> Result<()> {
    let fleet = Fleet::start("partial", &[])?;
    let namespace = &fleet.namespace;
    fleet.create("net", &module("net", false), json!({"deletionPolicy": "Retain"}))?;
    let fault = json!({"op": "create", "key": "brittle", "summary": "The kiln is cold"});
    namespace.world.faults(&json!([fault]))?;
    let mut spec = uses("net");
    spec["retryInterval"] = "1h".into();
    fleet.write("app", &(module("app", true) + &pots("brittle")), spec)?;
    namespace.wait_reason("app", "ApplyFailed")?;
    assert_eq!(fleet.objects()?, "pot-app-1 pot-net-1");
    fleet.remove("net")?;
    fleet.remove("app")?;
    assert_eq!(fleet.objects()?, "pot-net-1");
    Ok(())
}

// Guards: guarantee no-object-is-orphaned-or-duplicated
#[test]
fn a_renamed_workspace_stops_but_a_new_environment_does_not() -> Result<()> {
    let fleet = Fleet::start("abandoned", &[])?;
    let text = module("a", true);
    let spec = |id: &str| json!({"deletionPolicy": "Retain", "variables": [{"name": "id", "value": id}]});
    fleet.create("old", &text, spec("production"))?;
    fleet.remove("old")?;
    fleet.write("new", &text, spec("production"))?;
    let stopped = fleet.namespace.wait_reason("new", "StateElsewhere")?;
    assert!(message(&stopped, "Ready").contains(&format!(
        "state adopt new --from {}/{STATE}",
        fleet.namespace.name
    )));
    fleet.create("staging", &text, spec("staging"))?;
    fleet.edit("new", json!({"state": {"ignoreExternal": true}}))?;
    fleet.namespace.wait_reason("new", "Applied").map(drop)
}

#[test]
fn a_workspace_that_is_restored_before_its_state_waits_for_it() -> Result<()> {
    let fleet = Fleet::start("restored", &[])?;
    let namespace = &fleet.namespace;
    fleet.create("old", &module("a", false), json!({"deletionPolicy": "Retain"}))?;
    eventually("the marker is set", || {
        Ok(namespace.workspace("old")?["metadata"]["annotations"]["ashlar.dev/has-state"].is_string())
    })?;
    let [workspace, secret] = [namespace.workspace("old")?, state(&fleet)?].map(|mut object| {
        let metadata = object["metadata"].take();
        object["metadata"] =
            Value::from_iter(["name", "labels", "annotations"].map(|field| (field, metadata[field].clone())));
        object.to_string()
    });
    fleet.remove("old")?;
    fleet.kubectl(&format!("delete secret {STATE} ashlar-journal-default-old"))?;
    namespace.apply(&workspace)?;
    namespace.wait_reason("old", "StateElsewhere")?;
    namespace.apply(&secret)?;
    namespace.wait_reason("old", "NoChanges")?;
    assert_eq!(fleet.objects()?, "pot-a-1");
    Ok(())
}

#[test]
fn another_tools_state_is_only_read_in_plan_only_mode_and_its_deletions_are_held() -> Result<()> {
    let fleet = Fleet::start("adopted", &[])?;
    let namespace = &fleet.namespace;
    fleet.create("old", &pots("a b"), json!({"deletionPolicy": "Retain"}))?;
    fleet.remove("old")?;
    // Terraform's backend stores none of Ashlar's annotations.
    let patch = r#"[{"op":"replace","path":"/metadata/annotations","value":{"encoding":"gzip"}}]"#;
    fleet.kubectl(&format!("patch secret {STATE} --type=json --patch={patch}"))?;
    fleet.kubectl("delete secret ashlar-journal-default-old")?;
    let before = state(&fleet)?;

    fleet.put_secret("keys", &json!({"a": "k".repeat(32)}))?;
    let encryption = json!({"secretRef": {"name": "keys"}, "activeKey": "a"});
    let spec = |mode: &str| json!({"mode": mode, "state": {"encryption": encryption}});
    fleet.write("old", &pots("a"), spec("PlanOnly"))?;
    namespace.wait_reason("old", "PlanOnly")?;
    fleet.remove("old")?;
    assert_eq!(state(&fleet)?, before);

    fleet.write("old", &pots("a"), spec("Manage"))?;
    let digest = namespace.pending("old", "")?;
    assert_eq!(
        holds(&namespace.workspace("old")?),
        ["StateAdopted: delete kiln_pot.b"]
    );
    namespace.approve("old", &digest)?;
    namespace.wait_reason("old", "Applied")?;
    fleet.write("old", "", spec("Manage"))?;
    eventually("later deletions need no approval", || {
        Ok(fleet.objects()?.is_empty())
    })
}

#[test]
fn a_successor_that_is_created_after_the_prune_takes_over() -> Result<()> {
    let fleet = Fleet::start("late", &[])?;
    let namespace = &fleet.namespace;
    for name in ["manual", "synced"] {
        fleet.create(name, &module(name, false), json!({"retryInterval": "1h"}))?;
    }
    fleet.edit("manual", json!({"approval": {"policy": "Manual"}}))?;
    fleet.kubectl("annotate workspace synced argocd.argoproj.io/tracking-id=app")?;
    for (name, reason) in [("manual", "AwaitingApproval"), ("synced", "Progressing")] {
        fleet.kubectl(&format!("delete workspace {name} --wait=false"))?;
        namespace.wait_reason(name, reason)?;
        let (successor, spec) = (format!("{name}2"), json!({"state": {"secretSuffix": name}}));
        fleet.write(&successor, &module(name, false), spec)?;
        namespace.wait_reason(&successor, "NoChanges")?;
    }
    assert_eq!(fleet.calls("delete", "key")?, "");
    Ok(())
}

#[test]
fn a_successor_with_a_pending_plan_is_destroyed_after_its_inputs_are_gone() -> Result<()> {
    let fleet = Fleet::start("pending", &[])?;
    let namespace = &fleet.namespace;
    fleet.put_secret("keys", &json!({"a": "k".repeat(32)}))?;
    fleet.create("net", &module("net", false), json!({"deletionPolicy": "Retain"}))?;
    let mut spec = uses("net");
    spec["state"] =
        json!({"secretSuffix": "old", "encryption": {"secretRef": {"name": "keys"}, "activeKey": "a"}});
    fleet.create("old", &module("app", true), spec.clone())?;
    spec["approval"] = json!({"policy": "Manual"});
    fleet.write("new", &(module("app", true) + &pots("extra")), spec)?;
    fleet.remove("old")?;
    let first = namespace.pending("new", "")?;
    fleet.remove("net")?;
    fleet.kubectl("delete secret keys")?;
    fleet.kubectl("delete workspace new --wait=false")?;
    namespace.approve("new", &namespace.pending("new", &first)?)?;
    namespace.wait_gone("new")?;
    assert_eq!(fleet.objects()?, "pot-net-1");
    Ok(())
}

#[test]
fn a_successor_that_never_had_the_key_secret_destroys_the_state() -> Result<()> {
    let fleet = Fleet::start("heir", &[])?;
    fleet.put_secret("keys", &json!({"a": "k".repeat(32)}))?;
    let spec = json!({"state": {"secretSuffix": "old", "encryption": {"secretRef": {"name": "keys"}, "activeKey": "a"}}});
    fleet.create("old", &module("a", false), spec.clone())?;
    fleet.kubectl("delete secret keys")?;
    fleet.write("new", &module("a", false), spec)?;
    fleet.namespace.wait_reason("new", "Unreadable")?;
    fleet.remove("old")?;
    assert_eq!(fleet.objects()?, "pot-a-1");
    fleet.remove("new")?;
    assert_eq!(fleet.objects()?, "");
    Ok(())
}

#[test]
fn deletions_are_held_after_a_state_is_pushed_over_a_rejection() -> Result<()> {
    let fleet = Fleet::start("pushed", &[])?;
    let namespace = &fleet.namespace;
    fleet.create("old", &pots("a b"), json!({"deletionPolicy": "Retain"}))?;
    fleet.remove("old")?;
    fleet.write("new", &pots("a"), json!({"approval": {"policy": "Manual"}}))?;
    let first = namespace.pending("new", "")?;
    let run = |line: &str| {
        let mut command = namespace.bench.cli();
        ashlar_testkit::process::output(
            command
                .args(line.split(' '))
                .args(["--namespace", &namespace.name]),
        )
    };
    let mut plugin = namespace.bench.cli();
    plugin.arg0("kubectl-ashlar").args([
        "reject",
        "new",
        "--digest",
        &first,
        "--yes",
        "-n",
        &namespace.name,
    ]);
    ashlar_testkit::process::output(&mut plugin)?;
    eventually("the rejection is stored", || {
        Ok(namespace.get("secret", "tfstate-default-new")?.is_some())
    })?;
    let file = tempfile::NamedTempFile::new()?;
    std::fs::write(&file, run("state pull --suffix old")?)?;
    eventually("the state is pushed", || {
        Ok(run(&format!("state push {} --suffix new", file.path().display())).is_ok())
    })?;
    fleet.edit("new", json!({"approval": {"policy": "Auto"}}))?;
    namespace.pending("new", &first)?;
    assert!(holds(&namespace.workspace("new")?).contains(&"StateAdopted: delete kiln_pot.b".to_owned()));
    assert_eq!(fleet.objects()?, "pot-a-1 pot-b-1");
    Ok(())
}
