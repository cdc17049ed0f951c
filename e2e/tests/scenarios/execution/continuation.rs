//! An interrupted apply continues under its approval, but only with changes that were approved.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message};
use serde_json::json;

use crate::{kiln, team::User};

fn module(name: &str) -> String {
    format!(
        r#"
resource "kiln_pot" "first" {{ name = "{name}-first" }}
resource "kiln_pot" "slow" {{
  name  = "{name}"
  glaze = kiln_pot.first.id
}}
resource "kiln_pot" "last" {{
  name  = "{name}-last"
  glaze = kiln_pot.slow.id
}}"#
    )
}

fn write(namespace: &Namespace, name: &str, module: &str) -> Result<()> {
    let mut workspace: serde_json::Value =
        serde_json::from_str(&kiln::workspace(namespace, module, json!({})))?;
    workspace["metadata"]["name"] = json!(name);
    namespace.apply(&workspace.to_string())
}

#[test]
fn the_remaining_changes_need_no_new_approval() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "continue")?;
    let (world, admin) = (&namespace.world, User::new(&namespace, "admin"));
    namespace.kubectl(&[
        "create",
        "rolebinding",
        "admin",
        "--clusterrole=cluster-admin",
        "--user=admin",
    ])?;
    let operator = Operator::start(&namespace, &[])?;
    let creating = ["absent", "created", "drifted", "revoked"];
    for name in creating.into_iter().chain(["deleting"]) {
        write(&namespace, name, &module(name))?;
    }
    let first = namespace.pending("deleting", "")?;
    namespace.approve("deleting", &first)?;
    namespace.wait_reason("deleting", "Applied")?;
    write(&namespace, "deleting", "")?;
    let slow = creating
        .map(|name| ("create", name))
        .into_iter()
        .chain([("delete", "deleting")]);
    for (operation, name) in slow.clone() {
        world.block(operation, name)?;
    }
    let digests = slow
        .clone()
        .map(|(_, name)| Ok((name, namespace.pending(name, &first)?)));
    for (name, digest) in digests.collect::<Result<Vec<_>>>()? {
        match name {
            "created" => drop(admin.plugin(&format!("approve {name} --digest {digest} --yes"))?),
            _ => namespace.approve(name, &digest)?,
        }
    }
    for (operation, name) in slow {
        world.wait_blocked(operation, name)?;
    }
    operator.kill()?;
    world.release()?;
    // Of the five interrupted calls, only those of `created` and `deleting` have taken effect.
    for name in ["absent", "drifted", "revoked"] {
        world.break_pot(&format!("pot-{name}-1"))?;
    }
    world.break_pot("pot-drifted-first-1")?;
    namespace.patch("revoked", &json!({"spec": {"approval": {"approvedPlan": null}}}))?;
    let _operator = Operator::start_after_crash(&namespace, &[])?;

    // A refresh shows that the uncertain deletion succeeded.
    namespace.wait_reason("deleting", "Applied")?;
    for name in creating {
        let workspace = namespace.wait_reason(name, "AwaitingApproval")?;
        assert_eq!(
            workspace["status"]["continuation"]["remainder"].is_null(),
            name == "drifted",
            "{workspace:#}"
        );
        assert_eq!(
            workspace["status"]["run"]["uncertain"][0]["address"],
            "kiln_pot.slow"
        );
    }
    for name in ["drifted", "revoked"] {
        namespace.kubectl(&["annotate", "workspace", name, "ashlar.dev/settled=kiln_pot.slow"])?;
        namespace.wait(name, "a new approval is needed", |workspace| {
            (workspace["status"]["run"].is_null() && workspace["status"]["approval"]["state"] == "Pending")
                .then_some(())
        })?;
    }
    for (name, finding) in [("absent", "--absent"), ("created", "--import=pot-created-1")] {
        admin.plugin(&format!("resolve {name} kiln_pot.slow {finding}"))?;
        let digest = namespace.wait(name, "the Operation has a plan", |workspace| {
            let plan = &workspace["status"]["plan"];
            plan["digest"]
                .as_str()
                .filter(|_| plan["kind"] == "Operation")
                .map(str::to_owned)
        })?;
        admin.plugin(&format!("approve {name} --digest {digest} --yes"))?;
        namespace.wait_reason(name, "Applied")?;
    }
    assert_eq!(
        world.pots()?.join(" "),
        "pot-absent-2 pot-absent-first-1 pot-absent-last-1 pot-created-1 pot-created-first-1 pot-created-last-1 pot-revoked-first-1"
    );
    let continued = namespace.kubectl(&["get", "runs", "-o=jsonpath={.items[*].spec.approval.continues}"])?;
    assert_eq!(continued.split_whitespace().count(), 3);
    Ok(())
}

#[test]
fn an_apply_reports_its_progress_and_timeout_and_then_continues() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "timeout")?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.world.block("create", "a")?;
    // A run that times out before it reaches the blocked call is retried.
    let spec = json!({"timeout": "10s"});
    namespace.apply(&kiln::workspace(&namespace, &module("a"), spec))?;
    let digest = namespace.pending(kiln::NAME, "")?;
    namespace.approve(kiln::NAME, &digest)?;
    namespace.world.wait_blocked("create", "a")?;
    namespace.wait(kiln::NAME, "the progress names the resource", |workspace| {
        // The plan of a retried run can lack the first resource.
        let total = workspace["status"]["plan"]["summary"]["creates"].as_i64()?;
        let progress = json!({"done": total - 2, "total": total, "current": ["kiln_pot.slow"]});
        (workspace["status"]["run"]["progress"] == progress).then_some(())
    })?;
    let stopping = namespace.wait_reason(kiln::NAME, "Stopping")?;
    assert_eq!(stopping["status"]["run"]["phase"], "Stopping");
    assert!(message(&stopping, "Ready").contains("spec.timeout"));
    let query = "-o=jsonpath={.metadata.managedFields[*].manager}";
    let managers = namespace.kubectl(&["get", "asw", kiln::NAME, query])?;
    assert!(
        managers.contains("ashlar") && !managers.contains("unknown"),
        "{managers}"
    );

    namespace.world.release()?;
    let workspace = namespace.wait(kiln::NAME, "the rest is applied or needs approval", |workspace| {
        let plan = &workspace["status"]["plan"];
        let is_waiting = workspace["status"]["approval"]["state"] == "Pending";
        (plan["digest"] != digest && (is_waiting || plan["standing"] == "Applied")).then(|| workspace.clone())
    })?;
    assert_eq!(
        namespace.world.pots()?,
        ["pot-a-1", "pot-a-first-1", "pot-a-last-1"],
        "{workspace:#}"
    );
    Ok(())
}
