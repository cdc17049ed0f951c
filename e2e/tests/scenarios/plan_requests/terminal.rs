//! What a user sees of a local plan, and what the plan leaves untouched.

use anyhow::Result;
use ashlar_e2e::Namespace;
use rand::Rng;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

use super::{Checkout, Printed, block_reads, create_app, plan, slow_read, wait_until_removed};
use crate::{
    kiln::with_providers,
    team::{APP, Team, assert_fails},
    workspaces::unattended::{pot, pots},
};

const PASSWORD: &str = "CANARY-in-a-secret";
const VARIABLE: &str = "variable \"password\" {}\n";

// Guards: guarantee a-submitted-plan-changes-nothing-and-hides-nothing, guarantee secrets-stay-secret
#[test]
fn a_local_plan_is_reviewed_like_any_other_and_changes_nothing() -> Result<()> {
    let team = Team::new("local-plan", &[])?;
    let (namespace, author) = (&team.namespace, team.user("author"));
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}, "stringData": {"password": PASSWORD}});
    namespace.apply(&secret.to_string())?;
    let variable =
        json!({"name": "password", "valueFrom": {"secretKeyRef": {"name": "login", "key": "password"}}});
    let applied = format!("{VARIABLE}{}", pots("a b"));
    create_app(&team, &applied, json!({"variables": [variable]}))?;

    let rules = json!([{"name": "no-gold", "effect": "Deny", "changes": {"types": ["kiln_pot"]}, "expression": "change.actions == ['create'] && change.after.name == 'gold'"}]);
    team.set_policy(json!({"rules": rules}))?;
    let pending = with_providers(&format!("{VARIABLE}{}", pots("a b c")));
    let spec =
        json!({"approval": {"policy": "Manual"}, "source": {"inline": {"files": {"main.tf": pending}}}});
    namespace.patch(APP, &json!({"spec": spec}))?;
    let digest = namespace.pending(APP, "")?;
    let before = footprint(namespace)?;

    let checkout = Checkout::with_module(&applied)?;
    let local = |options: &str| {
        plan(
            &author,
            format!("{APP} {} {options}", checkout.option()).trim_end(),
            "",
        )
    };
    local("")?.expect(0, &["No changes."]);

    checkout.write(
        "main.tf",
        with_providers(&format!("{VARIABLE}{}", pot("a", "glaze = var.password"))),
    )?;
    let texts = [
        "Plan: 0 to add, 1 to change, 1 to destroy.",
        "(sensitive value)",
        "cannot be approved",
        "approval",
    ];
    local("")?.expect(2, &texts).expect_no(PASSWORD);
    local("-o markdown")?
        .expect(2, &["**Destroy** `kiln_pot.b`", "```diff"])
        .expect_no(PASSWORD);
    let document = local("-o json")?.expect(2, &[]).expect_no(PASSWORD).json()?;
    assert_eq!(
        document["resource_changes"][1]["change"]["actions"],
        json!(["delete"])
    );
    assert!(
        author
            .plugin(&format!("plan {APP} {}", checkout.option()))
            .is_ok()
    );

    checkout.write("gold.tf", pot("gold", "glaze = \"gold\""))?;
    local("")?.expect(1, &["no-gold"]);

    let path = checkout.write("gold.tf", format!("\n{}", pot("gold", "glaze = var.missing")))?;
    local("")?.expect(
        1,
        &[
            "undeclared input variable",
            &format!("{path}:4"),
            "glaze = var.missing",
        ],
    );

    checkout.write("gold.tf", "\nresource {")?;
    local("")?.expect(1, &["Unclosed configuration block", &format!("{path}:2")]);

    let mut noise = vec![0; 1 << 20];
    rand::rng().fill_bytes(&mut noise);
    checkout.write("gold.tf", "")?;
    checkout.write("build/function.zip", &noise)?;
    local("")?.expect(1, &["1024 KiB  ", "build/function.zip", ".terraformignore"]);
    checkout.write(".terraformignore", "build/\n")?;
    checkout.write(".terraform/provider", &noise)?;
    checkout.write("terraform.tfstate", &noise)?;
    local("")?.expect(2, &["1 to destroy", "ignores them: build"]);

    let approval = json!({"workspace": APP, "digest": "submitted:0", "approver": "bob"});
    assert_fails(team.user("bob").create_approval(approval), "spec.digest");
    wait_until_removed(namespace)?;
    assert_eq!(footprint(namespace)?, before);
    assert!(!team.operator_log()?.contains(PASSWORD));

    team.user("bob").approve(&digest)?;
    team.wait_applied(2)?;
    assert_eq!(namespace.world.pots()?, ["pot-a-1", "pot-b-1", "pot-c-1"]);
    Ok(())
}

/// The Workspace's plan and holds, its Runs, and the versions of its state and lock.
fn footprint(namespace: &Namespace) -> Result<Value> {
    let status = namespace.workspace(APP)?["status"].take();
    let mut versions = json!({});
    for kind in ["secrets", "leases", "runs"] {
        for object in namespace.list(kind)? {
            let name = object["metadata"]["name"].as_str().unwrap_or_default();
            if kind == "runs" || name.contains("tfstate-") {
                versions[format!("{kind}/{name}")] = object["metadata"]["resourceVersion"].clone();
            }
        }
    }
    Ok(json!([
        status["plan"],
        status["holds"],
        status["outputs"],
        versions,
        namespace.world.pots()?
    ]))
}

#[test]
fn ctrl_c_stops_the_plan_and_its_job() -> Result<()> {
    let team = Team::new(
        "local-cancel",
        &["jobs.mode=required", "jobs.shareProviderSecret=true"],
    )?;
    let namespace = &team.namespace;
    create_app(&team, &pots("a"), json!({}))?;
    block_reads(namespace)?;
    let checkout = Checkout::with_module(&(pots("a") + &slow_read("local")))?;

    let command = team
        .user("author")
        .spawn(&format!("plan {APP} {}", checkout.option()))?;
    namespace.world.wait_blocked("read_data", "local")?;
    let job = namespace
        .list("jobs")?
        .into_iter()
        .find(|job| job["spec"]["activeDeadlineSeconds"].is_number());
    let seconds = |field: &str| job.as_ref()?["spec"][field].as_i64();
    assert!(
        seconds("activeDeadlineSeconds")
            .zip(seconds("ttlSecondsAfterFinished"))
            .is_some_and(|(active, finished)| active + finished < 3600),
        "{job:?}"
    );
    assert_fails(team.user("viewer").kubectl("get planrequests", ""), "forbidden");

    kill_process(Pid::from_child(&command), Signal::INT)?;
    Printed::from(command.wait_with_output()?).expect(1, &["cancelled"]);
    wait_until_removed(namespace)
}
