//! The admission policies that protect namespaces, and the annotations that they read.

use anyhow::{Result, ensure};
use ashlar_e2e::{Bench, Namespace, Operator, eventually};
use serde_json::json;

use super::{create, delete_namespace, protected, run, wait_namespace_gone};
use crate::team::assert_fails;

const CONTROLLERS: [&str; 2] = [
    "system:serviceaccount:kube-system:namespace-controller",
    "system:serviceaccount:kube-system:generic-garbage-collector",
];
const HELD: &str = "Ashlar is deleting the Workspaces";

fn annotation(system: &Namespace, name: &str) -> String {
    format!("ashlar-{}.ashlar.dev/{name}", system.name)
}

fn is_annotated(tenant: &Namespace, key: &str) -> Result<bool> {
    let namespace = tenant.get("namespace", &tenant.name)?.unwrap_or_default();
    Ok(namespace["metadata"]["annotations"][key].is_string())
}

fn try_delete(tenant: &Namespace, object: &str, user: &str) -> Result<String> {
    run(tenant, &format!("delete {object} --dry-run=server --as={user}"))
}

/// Waits until deleting the namespace is rejected with this text, or is allowed.
pub(super) fn wait_verdict(tenant: &Namespace, rejection: Option<&str>) -> Result<()> {
    let line = format!("delete namespace {} --dry-run=server", tenant.name);
    eventually(rejection.unwrap_or("the deletion is allowed"), || {
        Ok(match (run(tenant, &line), rejection) {
            (Err(error), Some(text)) => error.to_string().contains(text),
            (result, None) => result.is_ok(),
            (Ok(_), Some(_)) => false,
        })
    })
}

/// Deletes a namespace whose Workspace `app` then awaits the approval of its destroy. Returns the plan's digest.
fn start_destroy(tenant: &Namespace, system: &Namespace) -> Result<String> {
    create(tenant, system, "app", json!({"deletionPolicy": "Destroy"}))?;
    tenant.wait_reason("app", "Applied")?;
    tenant.patch("app", &json!({"spec": {"approval": {"policy": "Manual"}}}))?;
    delete_namespace(tenant)?;
    tenant.pending("app", "")
}

// Guards: guarantee every-deletion-ends, admission namespace-deletion/blocked
#[test]
fn a_namespace_cannot_be_deleted_while_a_destroy_could_not_finish_there() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "blocked")?;
    let _operator = Operator::start(&system, &[])?;
    create(&tenant, &system, "app", json!({"deletionPolicy": "Destroy"}))?;
    tenant.wait_reason("app", "Applied")?;
    // No run starts while the settings change.
    tenant.patch("app", &json!({"spec": {"suspend": true}}))?;

    let token = json!([{"name": "token", "serviceAccountToken": {}}]);
    let config = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "ProviderConfig", "metadata": {"name": "cloud"},
        "spec": {"provider": "forge.test/studio/kiln", "credentialFiles": token},
    });
    tenant.apply(&config.to_string())?;
    for (field, value, need) in [
        ("execution", json!({"mode": "Job"}), "Workspace app needs Jobs"),
        ("credentialFiles", token, "token for spec.credentialFiles"),
        (
            "providers",
            json!({"configRefs": [{"name": "cloud"}]}),
            "token for ProviderConfig cloud",
        ),
    ] {
        tenant.patch("app", &json!({"spec": {field: value}}))?;
        wait_verdict(&tenant, Some(need))?;
        tenant.patch("app", &json!({"spec": {field: null}}))?;
        wait_verdict(&tenant, None)?;
    }

    let set_rule = |resource_type: &str| {
        let rule =
            json!({"name": "review", "effect": "RequireApproval", "changes": {"types": [resource_type]}});
        let selector = json!({"matchLabels": {"kubernetes.io/metadata.name": tenant.name}});
        let policy = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": tenant.name},
            "spec": {"namespaceSelector": selector, "rules": [rule]},
        });
        tenant.apply(&policy.to_string())
    };
    let need = format!("PlanApprovals if rule {}/review matches", tenant.name);
    for (resource_type, rejection) in [
        ("kiln_*", Some(&*need)),
        ("aws_vpc", None),
        ("kiln_pot", Some(&*need)),
    ] {
        set_rule(resource_type)?;
        wait_verdict(&tenant, rejection)?;
    }
    assert_fails(delete_namespace(&tenant), "spec.deletionPolicy to Retain");
    tenant.patch("app", &json!({"spec": {"deletionPolicy": "Retain"}}))?;
    wait_verdict(&tenant, None)?;
    delete_namespace(&tenant)?;
    wait_namespace_gone(&tenant)?;
    assert_eq!(system.world.pots()?, ["pot-app-1"]);
    Ok(())
}

// Guards: admission keep-inputs/inputs
#[test]
fn inputs_are_kept_from_the_garbage_collector_only_in_a_terminating_namespace() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "owned")?;
    let operator = Operator::start(&system, &[])?;
    let key = annotation(&system, "has-workspaces");
    create(&tenant, &system, "other", json!({}))?;
    eventually("the namespace is annotated", || is_annotated(&tenant, &key))?;
    for user in CONTROLLERS {
        try_delete(&tenant, "secret/other", user)?;
    }
    let uid = run(
        &tenant,
        "create service clusterip owner --clusterip=None --output=jsonpath={.metadata.uid}",
    )?;
    let owner = json!({"apiVersion": "v1", "kind": "Service", "name": "owner", "uid": uid});
    let metadata = json!({"name": "owned", "ownerReferences": [owner]});
    tenant.apply(&json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata}).to_string())?;

    let digest = start_destroy(&tenant, &system)?;
    eventually("the owner is gone", || {
        Ok(tenant.get("service", "owner")?.is_none())
    })?;
    for user in CONTROLLERS {
        assert_fails(try_delete(&tenant, "secret/owned", user), HELD);
    }

    // An earlier release wrote no annotation.
    operator.stop()?;
    eventually("the namespace reports the finalizer", || {
        let namespace = tenant.get("namespace", &tenant.name)?.unwrap_or_default();
        Ok(namespace["status"]
            .to_string()
            .contains("ashlar.dev/workspace in"))
    })?;
    run(&tenant, &format!("annotate namespace {} {key}-", tenant.name))?;
    assert_fails(try_delete(&tenant, "secret/owned", CONTROLLERS[0]), HELD);

    let _operator = Operator::start(&system, &[])?;
    eventually("the annotation is restored", || is_annotated(&tenant, &key))?;
    tenant.approve("app", &digest)?;
    wait_namespace_gone(&tenant)?;
    assert!(!system.world.pots()?.contains(&"pot-app-1".to_owned()));
    Ok(())
}

#[test]
fn a_namespace_without_workspaces_or_states_does_not_wait_for_the_operator() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "emptied")?;
    let operator = Operator::start(&system, &[])?;
    create(&tenant, &system, "app", json!({"deletionPolicy": "Destroy"}))?;
    tenant.wait_reason("app", "Applied")?;
    let key = annotation(&system, "has-workspaces");
    eventually("the namespace is annotated", || is_annotated(&tenant, &key))?;
    run(&tenant, "delete workspace app")?;
    operator.stop()?;
    delete_namespace(&tenant)?;
    wait_namespace_gone(&tenant)
}

/// An earlier release wrote no annotations, and a chart upgrade replaces the policies before the new operator starts.
// Guards: admission keep-states/role-binding, admission keep-states/secrets
#[test]
fn the_operator_keeps_its_permissions_in_a_namespace_without_annotations() -> Result<()> {
    for has_workspace in [true, false] {
        let (tenant, system) = protected(&Bench::open()?, "unannotated")?;
        let operator = Operator::start(&system, &[])?;
        create(&tenant, &system, "app", json!({}))?;
        tenant.wait_reason("app", "Applied")?;
        if !has_workspace {
            run(&tenant, "delete workspace app")?;
        }
        operator.stop()?;
        run(
            &tenant,
            &format!(
                "annotate namespace {} {}-",
                tenant.name,
                annotation(&system, "has-workspaces")
            ),
        )?;
        delete_namespace(&tenant)?;

        let cause = if has_workspace {
            "ashlar.dev/workspace in"
        } else {
            "Ashlar has not moved the states"
        };
        eventually("the namespace names the cause", || {
            let namespace = tenant.get("namespace", &tenant.name)?.unwrap_or_default();
            let has_role = tenant.get("role", "ashlar-workspaces")?.is_some();
            Ok(namespace["status"].to_string().contains(cause) && has_role == has_workspace)
        })?;
        let binding = format!("rolebinding/ashlar-{}-rescue", system.name);
        assert_fails(
            try_delete(&tenant, &binding, CONTROLLERS[0]),
            "ValidatingAdmissionPolicy",
        );

        let _operator = Operator::start(&system, &[])?;
        wait_namespace_gone(&tenant)?;
        let states = run(&system, "get secrets --selector=tfstate --output=name")?;
        assert_eq!(states.lines().count(), 1, "{states}");
    }
    Ok(())
}

#[test]
fn restored_annotations_are_removed_by_the_operator_or_by_the_command_in_the_message() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "restored")?;
    let keys = ["deletion-blocked", "has-workspaces"].map(|name| annotation(&system, name));
    let annotate = format!("annotate namespace {}", tenant.name);
    let restore = || run(&tenant, &format!("{annotate} {}=old {}=true", keys[0], keys[1]));
    restore()?;
    let operator = Operator::start(&system, &[])?;
    eventually("the annotations are removed", || {
        Ok(!is_annotated(&tenant, &keys[0])? && !is_annotated(&tenant, &keys[1])?)
    })?;
    operator.stop()?;

    restore()?;
    let [unblock, release] = keys.each_ref().map(|key| format!("{annotate} {key}-"));
    wait_verdict(&tenant, Some(unblock.as_str()))?;
    run(&tenant, &unblock)?;
    delete_namespace(&tenant)?;
    eventually("the namespace names the command", || {
        let namespace = tenant.get("namespace", &tenant.name)?.unwrap_or_default();
        Ok(namespace["status"].to_string().contains(&release))
    })?;
    run(&tenant, &release)?;
    wait_namespace_gone(&tenant)
}

// Guards: admission annotate-namespaces/own-annotations
#[test]
fn the_operator_can_change_only_its_own_annotations_of_a_namespace() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "confined")?;
    run(&tenant, &format!("annotate namespace {} team=a", tenant.name))?;
    let user = format!("--as=system:serviceaccount:{}:ashlar", system.name);
    let patch = |namespace: &Namespace, metadata: serde_json::Value| {
        let patch = json!({"metadata": metadata}).to_string();
        let options = ["--dry-run=server", "--type=merge", "--patch", &patch, &user];
        namespace.kubectl(&[&["patch", "namespace", namespace.name.as_str()][..], &options[..]].concat())
    };
    let is_denied = |metadata| {
        patch(&tenant, metadata).is_err_and(|error| error.to_string().contains("only its own annotations"))
    };
    eventually("the policy is active", || {
        Ok(is_denied(json!({"labels": {"tier": "dev"}})))
    })?;
    for metadata in [
        json!({"annotations": {"team": "b"}}),
        json!({"annotations": {"team": null}}),
        json!({"annotations": {"other": "a"}}),
        json!({"finalizers": ["example.com/hold"]}),
    ] {
        assert!(is_denied(metadata.clone()), "{metadata}");
    }
    let key = annotation(&system, "has-workspaces");
    let own = json!({"annotations": {key: "true"}});
    patch(&tenant, own.clone())?;
    assert_fails(patch(&system, own), "cannot patch");
    Ok(())
}

#[test]
fn protection_holds_through_a_restart_of_the_api_server() -> Result<()> {
    check_protection_through_restarts(1)
}

#[test]
#[ignore = "measures the first moments after each of 20 starts of the API server"]
fn long_protection_holds_through_api_server_restarts() -> Result<()> {
    check_protection_through_restarts(20)
}

fn check_protection_through_restarts(restarts: usize) -> Result<()> {
    let bench = Bench::private()?;
    let (tenant, system) = protected(&bench, "restarts")?;
    let _operator = Operator::start(&system, &[])?;
    start_destroy(&tenant, &system)?;
    for restart in 1..=restarts {
        bench.restart_api_server()?;
        // Any error protects the object, but only the policy's own message shows that it is active again.
        eventually("the policy denies the deletion", || {
            let mut is_active = true;
            for user in CONTROLLERS {
                let result = try_delete(&tenant, "secret/app", user);
                ensure!(
                    result.is_err(),
                    "{user} could delete a Secret after restart {restart}"
                );
                is_active &= result.is_err_and(|error| error.to_string().contains(HELD));
            }
            Ok(is_active)
        })?;
    }
    for (kind, name) in [
        ("configmap", "app"),
        ("role", "ashlar-workspaces"),
        ("rolebinding", "ashlar-workspaces"),
    ] {
        ensure!(tenant.get(kind, name)?.is_some(), "{kind} {name} was deleted");
    }
    tenant.approve("app", &tenant.pending("app", "")?)?;
    wait_namespace_gone(&tenant)?;
    assert!(system.world.pots()?.is_empty());
    Ok(())
}
