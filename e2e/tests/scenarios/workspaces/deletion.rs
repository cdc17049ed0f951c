//! Deleting a Workspace together with its inputs or its namespace.

mod imports;
mod keys;
mod obstacles;
mod protection;
mod settings;
mod states;

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message};
use ashlar_testkit::process;
use serde_json::{Value, json};

use crate::{fleet::Fleet, workspaces::unattended::pot};

const MODULE: &str = r#"
terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
variable "name" {}
resource "kiln_pot" "a" { name = var.name }
output "id" { value = kiln_pot.a.id }
"#;

fn run(namespace: &Namespace, line: &str) -> Result<String> {
    namespace.kubectl(&Vec::from_iter(line.split(' ')))
}

/// Installs a release that protects a new namespace. Returns that namespace and the release's.
fn protected(bench: &Bench, prefix: &str) -> Result<(Namespace, Namespace)> {
    let tenant = Namespace::without_release(bench, prefix)?;
    let values = [
        format!("watchNamespaces={{{}}}", tenant.name),
        "protectNamespaces=true,identity.serviceAccounts=optional,jobs.mode=optional".to_owned(),
    ];
    let system = Namespace::with_values(bench, "system", &values)?;
    Ok((tenant, system))
}

fn delete_namespace(namespace: &Namespace) -> Result<String> {
    run(
        namespace,
        &format!("delete namespace {} --wait=false", namespace.name),
    )
}

fn wait_namespace_gone(namespace: &Namespace) -> Result<()> {
    eventually("the namespace is gone", || {
        Ok(namespace.get("namespace", &namespace.name)?.is_none())
    })
}

/// Creates a Workspace whose source and credentials are objects of the same name. `remote` has the provider's objects.
///
/// If the name starts with `encrypted`, the Secret also has the key of the state.
fn create(namespace: &Namespace, remote: &Namespace, name: &str, mut spec: Value) -> Result<()> {
    if name.starts_with("encrypted") {
        spec["state"] = json!({"encryption": {"secretRef": {"name": name}, "activeKey": "key"}});
    }
    spec["source"] = json!({"configMapRef": {"name": name}});
    spec["variables"] = json!([{"name": "name", "value": name}]);
    spec["env"] =
        json!([{"name": "KILN_DIR", "valueFrom": {"secretKeyRef": {"name": name, "key": "directory"}}}]);
    spec["outputs"] = json!({"secretRef": {"name": format!("{name}-outputs")}});
    spec["approval"] = json!({"policy": "Auto"});
    let metadata = json!({"name": name});
    let items = [
        json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"main.tf": MODULE}}),
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": {"directory": remote.world.path(), "key": name.repeat(8)}}),
        json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": metadata, "spec": spec}),
    ];
    namespace.apply_all(items)
}

// Guards: guarantee every-deletion-ends
#[test]
fn every_order_propagation_and_policy_ends_as_configured() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "prune")?;
    let _operator = Operator::start(&namespace, &[])?;
    let mut cases = Vec::new();
    for policy in ["Destroy", "Retain"] {
        for cascade in ["background", "foreground"] {
            for first in ["inputs", "encrypted-inputs", "syntax", "workspace"] {
                cases.push((
                    format!("{first}-{cascade}-{}", policy.to_lowercase()),
                    policy,
                    cascade,
                ));
            }
        }
    }
    for (name, ..) in &cases {
        create(&namespace, &namespace, name, json!({}))?;
    }
    // The policy changes after the apply, when the stored plan still has an owner.
    for (name, policy, _) in &cases {
        namespace.wait_reason(name, "Applied")?;
        // A Workspace that is deleted first waits for an approval, by which time its inputs are gone too.
        let approval = json!({"policy": if name.starts_with("workspace") { "Manual" } else { "Auto" }});
        namespace.patch(
            name,
            &json!({"spec": {"deletionPolicy": policy, "approval": approval}}),
        )?;
    }
    for (name, policy, cascade) in &cases {
        namespace.wait_reason(name, "Applied")?;
        let inputs = format!("delete secret/{name} configmap/{name}");
        let workspace = format!("delete workspace {name} --cascade={cascade} --wait=false");
        let syntax = format!(r#"patch configmap {name} --patch={{"data":{{"bad.tf":"{{"}}}}"#);
        let steps = match name.split('-').next() {
            Some("workspace") => [workspace, inputs],
            Some("syntax") => [syntax, workspace],
            _ => [inputs, workspace],
        };
        steps
            .iter()
            .try_for_each(|line| run(&namespace, line).map(drop))?;
        if name.starts_with("workspace") && *policy == "Destroy" {
            // The copy of the inputs has the same digest, so the plan stays valid.
            let digest = namespace.pending(name, "")?;
            // With an owner, a delayed garbage collector could still delete the Plan.
            let plan = run(
                &namespace,
                &format!("get workspace {name} --output=jsonpath={{.status.plan.diff.name}}"),
            )?;
            let owners = format!(
                "get plans.ashlar.dev/{} --output=jsonpath={{.metadata.ownerReferences}}",
                plan.trim()
            );
            assert_eq!(run(&namespace, &owners)?.trim(), "");
            namespace.approve(name, &digest)?;
        }
    }
    cases
        .iter()
        .try_for_each(|(name, ..)| namespace.wait_gone(name))?;
    eventually("no Plan or Run remains", || {
        let names = run(&namespace, "get plans.ashlar.dev,runs.ashlar.dev --output=name")?;
        Ok(names.trim().is_empty())
    })?;

    let retained = BTreeSet::from_iter(cases.iter().filter(|case| case.1 == "Retain").map(|case| &case.0));
    let expected = |prefix: &str, suffix: &str| {
        Vec::from_iter(retained.iter().map(|name| format!("{prefix}{name}{suffix}")))
    };
    assert_eq!(namespace.world.pots()?, expected("pot-", "-1"));
    let states = run(&namespace, "get secrets --selector=tfstate --output=name")?;
    assert_eq!(
        Vec::from_iter(states.lines()),
        expected("secret/tfstate-default-", "")
    );
    eventually("only the retained states have other Secrets", || {
        let names = run(
            &namespace,
            "get secrets --selector=app.kubernetes.io/managed-by=ashlar --output=name",
        )?;
        Ok(names
            .lines()
            .all(|name| name == "secret/ashlar-key" || name.ends_with("-retain")))
    })
}

// Guards: guarantee no-object-is-orphaned-or-duplicated, guarantee every-deletion-ends
// Guards: admission deletion-protection/protected
#[test]
fn a_deleted_namespace_destroys_or_retains_every_state() -> Result<()> {
    let bench = Bench::open()?;
    let tenant = Namespace::without_release(&bench, "tenant")?;
    let empty = Namespace::without_release(&bench, "former")?;
    let values = [
        format!("watchNamespaces={{{},{}}}", tenant.name, empty.name),
        "protectNamespaces=true,identity.serviceAccounts=optional,jobs.mode=optional".to_owned(),
    ];
    let system = Namespace::with_values(&bench, "system", &values)?;
    let operator = Operator::start(&system, &[])?;
    run(&tenant, "create serviceaccount infra")?;
    run(
        &tenant,
        "annotate serviceaccount infra ashlar.dev/allow-workspaces=true",
    )?;
    run(
        &tenant,
        "create role infra --verb=get,create,update --resource=secrets,configmaps",
    )?;
    run(
        &tenant,
        &format!(
            "create rolebinding infra --role=infra --serviceaccount={}:infra",
            tenant.name
        ),
    )?;
    for (name, spec) in [
        (
            "account",
            json!({"deletionPolicy": "Destroy", "serviceAccountName": "infra"}),
        ),
        ("manual", json!({"deletionPolicy": "Destroy"})),
        (
            "protected",
            json!({"deletionPolicy": "Destroy", "deletionProtection": true}),
        ),
        ("retained", json!({})),
        ("encrypted-job", json!({"deletionPolicy": "Destroy"})),
        ("encrypted", json!({})),
    ] {
        create(&tenant, &system, name, spec)?;
        tenant.wait_reason(name, "Applied")?;
    }
    tenant.patch("manual", &json!({"spec": {"approval": {"policy": "Manual"}}}))?;
    create(&empty, &system, "earlier", json!({}))?;
    empty.wait_reason("earlier", "Applied")?;
    run(&empty, "delete workspace earlier")?;
    let refusal = run(&tenant, "delete workspace protected")
        .unwrap_err()
        .to_string();
    assert!(
        refusal.contains("set spec.deletionProtection to false"),
        "{refusal}"
    );

    // Nothing is lost while the operator is stopped, and the namespace explains why it waits.
    operator.stop()?;
    tenant.patch("encrypted-job", &json!({"spec": {"execution": {"mode": "Job"}}}))?;
    bench.kubectl(&["delete", "namespace", &tenant.name, &empty.name, "--wait=false"])?;
    eventually("the namespace names the cause", || {
        Ok(run(&tenant, &format!("get namespace {} --output=yaml", tenant.name))?.contains("Ashlar"))
    })?;
    let _operator = Operator::start(&system, &[])?;
    tenant.wait_gone("account")?;
    tenant.wait_gone("retained")?;
    tenant.wait("encrypted-job", "the condition names a remedy", |workspace| {
        message(workspace, "Ready").contains("InProcess").then_some(())
    })?;
    tenant.patch(
        "encrypted-job",
        &json!({"spec": {"execution": {"mode": "InProcess"}}}),
    )?;
    tenant.wait_gone("encrypted-job")?;
    let digest = tenant.pending("manual", "")?;
    assert!(
        message(&tenant.wait_reason("protected", "DeletionProtected")?, "Ready")
            .contains("deletionProtection")
    );
    assert_eq!(
        system.world.pots()?,
        [
            "pot-earlier-1",
            "pot-encrypted-1",
            "pot-manual-1",
            "pot-protected-1",
            "pot-retained-1"
        ]
    );
    tenant.approve("manual", &digest)?;
    tenant.patch("protected", &json!({"spec": {"deletionProtection": false}}))?;
    eventually("the namespace is gone", || {
        Ok(
            tenant.get("namespace", &tenant.name)?.is_none()
                && empty.get("namespace", &empty.name)?.is_none(),
        )
    })?;
    assert_eq!(
        system.world.pots()?,
        ["pot-earlier-1", "pot-encrypted-1", "pot-retained-1"]
    );

    let listed = run(
        &system,
        r#"get secrets --selector=tfstate --output=jsonpath={range.items[*]}{.metadata.annotations.ashlar\.dev/moved-from}={.metadata.labels.tfstateSecretSuffix},{end}"#,
    )?;
    assert_eq!(listed.matches(',').count(), 3, "{listed}");
    for name in ["retained", "encrypted"] {
        let suffix = listed
            .split(',')
            .find_map(|entry| entry.strip_prefix(&format!("{}/tfstate-default-{name}=", tenant.name)))
            .context("the state was not retained")?;
        let state = process::output(bench.cli().args([
            "state",
            "pull",
            "--namespace",
            &system.name,
            "--suffix",
            suffix,
        ]))?;
        assert!(state.contains(&format!("pot-{name}-1")), "{state}");
    }
    assert_eq!(
        run(&system, "get secrets --output=name")?
            .matches("ashlar-keys-")
            .count(),
        1
    );
    assert!(!run(&system, "get secrets --output=name")?.contains("ashlar-plan-"));
    eventually("the retained states have no Leases", || {
        Ok(run(&system, "get leases --selector=tfstate --output=name")?.is_empty())
    })
}

// Guards: guarantee lifecycle-rules-are-followed
#[test]
fn a_destroy_without_its_source_keeps_objects_with_destroy_false() -> Result<()> {
    let fleet = Fleet::start("unapplied-skip", &[])?;
    let skip = "lifecycle { destroy = false }";
    let missing = json!({"source": {"inline": null, "configMapRef": {"name": "missing"}}});
    for (name, first) in [("applied", skip), ("added", "")] {
        fleet.create(name, &pot(name, first), json!({}))?;
        fleet.write(name, &(pot(name, skip) + "# edited\n"), json!({}))?;
        fleet.namespace.wait_reason(name, "NoChanges")?;
        fleet.edit(name, missing.clone())?;
        fleet.kubectl(&format!("delete workspace {name} --wait=false"))?;
    }
    fleet.create("broken", &pot("broken", ""), json!({}))?;
    fleet.write("broken", &(pot("broken", skip) + "resource {\n"), json!({}))?;
    fleet.kubectl("delete workspace broken --wait=false")?;

    fleet.namespace.wait_gone("applied")?;
    assert_eq!(fleet.calls("delete", "key")?, "");
    fleet
        .namespace
        .wait("added", "the destroy has stopped", |workspace| {
            message(workspace, "Ready")
                .contains("lacks destroy = false on kiln_pot.")
                .then_some(())
        })?;
    fleet.namespace.wait_reason("broken", "InvalidConfiguration")?;
    fleet.write("broken", &pot("broken", skip), json!({}))?;
    fleet.namespace.wait_gone("broken")?;
    assert_eq!(fleet.calls("delete", "key")?, "");
    Ok(())
}

#[test]
fn a_destroy_without_its_source_respects_a_protection_that_was_never_applied() -> Result<()> {
    let fleet = Fleet::start("unapplied-protection", &[])?;
    let protect = "lifecycle { prevent_destroy = true }";
    // The protection itself fails the replacement.
    for (name, change, reason) in [
        ("pending", "size = 9", "AwaitingApproval"),
        ("failed", "clay = \"white\"", ""),
    ] {
        fleet.create(name, &pot(name, ""), json!({}))?;
        let manual = json!({"approval": {"policy": "Manual"}});
        fleet.write(name, &pot(name, &format!("{change}\n{protect}")), manual)?;
        match reason {
            "" => fleet.namespace.wait_for(name, "Planned", "False")?,
            reason => fleet.namespace.wait_reason(name, reason)?,
        };
        let source = json!({"inline": null, "configMapRef": {"name": "missing"}});
        fleet.edit(
            name,
            json!({"mode": "Destroy", "approval": {"policy": "Auto"}, "source": source}),
        )?;
        let ended = fleet
            .namespace
            .wait(name, "the destroy has failed or ended", |workspace| {
                let is_stopped = message(workspace, "Ready")
                    .contains("the last configuration set lifecycle.prevent_destroy");
                (is_stopped || workspace["status"]["state"]["resourceCount"] == 0).then(|| workspace.clone())
            })?;
        assert_eq!(ended["status"]["state"]["resourceCount"], 1, "{name}");
    }
    Ok(())
}

#[test]
fn a_destroy_from_an_earlier_configuration_respects_removed_blocks_and_unloaded_children() -> Result<()> {
    let fleet = Fleet::start("unloaded-skip", &[])?;
    let namespace = &fleet.namespace;
    let call = "module \"m\" { source = \"./m\" }\n";
    let source = |main: &str, body: &str| {
        let child = format!("resource \"terraform_data\" \"a\" {{\n{body}\n}}");
        json!({"inline": {"files": {"main.tf": main, "m/main.tf": child}}})
    };
    let create = |name| {
        let spec =
            json!({"source": source(call, ""), "approval": {"policy": "Auto"}, "deletionPolicy": "Destroy"});
        namespace.apply_workspace(name, &spec)?;
        namespace.wait_reason(name, "Applied")
    };
    for (name, address) in [("module", "module.m"), ("resource", "module.m.terraform_data.a")] {
        create(name)?;
        let removed = format!("removed {{\nfrom = {address}\nlifecycle {{ destroy = false }}\n}}");
        fleet.edit(
            name,
            json!({"source": source(&removed, ""), "approval": {"policy": "Manual"}}),
        )?;
        namespace.wait_reason(name, "AwaitingApproval")?;
        fleet.edit(
            name,
            json!({"source": {"inline": null, "configMapRef": {"name": "missing"}}}),
        )?;
        fleet.kubectl(&format!("delete workspace {name} --wait=false"))?;
        let expected = format!("lacks destroy = false on {address},");
        namespace.wait(name, &expected, |workspace| {
            message(workspace, "Ready").contains(&expected).then_some(())
        })?;
    }
    create("broken")?;
    fleet.edit(
        "broken",
        json!({"source": source(&format!("{call}resource {{"), "lifecycle { destroy = false }")}),
    )?;
    fleet.kubectl("delete workspace broken --wait=false")?;
    namespace.wait_reason("broken", "InvalidConfiguration")?;
    fleet.edit(
        "broken",
        json!({"source": source(&format!("{call}resource {{"), "")}),
    )?;
    namespace.wait_gone("broken")
}
