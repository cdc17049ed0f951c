//! An apply reads its providers' credentials again, and keeps its approval if that fails.

use anyhow::Result;
use ashlar_e2e::{eventually, message};
use serde_json::{Value, json};

use super::{LOGIN, PASSWORDS, Site, run_check};
use crate::{team::User, workspaces::unattended::pot};

// Guards: guarantee an-approval-survives-a-rotation
#[test]
fn a_late_apply_and_destroy_use_new_credentials_in_the_operator_and_in_a_job() -> Result<()> {
    let site = Site::start("renewal", &["jobs.mode=optional".to_owned()])?;
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let names = ["local", "job"];
    for (name, execution) in names.into_iter().zip([json!({}), json!({"mode": "Job"})]) {
        let spec = json!({"execution": execution, "deletionPolicy": "Destroy"});
        site.put(name, &format!("{LOGIN}{}", pot(name, "")), spec)?;
    }

    for name in names {
        let digest = namespace.pending(name, "")?;
        assert_eq!(run_check(namespace, name)?, digest);
        world.expire_logins()?;
        site.apply(name, &digest)?;

        // With an expired password, the provider would report the deletion without making it.
        let destroy = site.delete(name, &digest)?;
        site.assert_unpublished(|text| text.contains(PASSWORDS))?;
        world.expire_logins()?;
        namespace.approve(name, &destroy)?;
        namespace.wait_gone(name)?;
        assert_eq!(world.count("finish", "create", name)?, 1);
        assert_eq!(world.pots()?, [""; 0]);
    }
    Ok(())
}

// Guards: guarantee a-cancellation-lasts
#[test]
fn an_outage_before_the_first_change_keeps_the_approval_until_a_cancellation() -> Result<()> {
    let site = Site::start("outage", &[])?;
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let fail_apply = |name: &str| {
        site.put(name, &format!("{LOGIN}{}", pot(name, "")), json!({}))?;
        let digest = namespace.pending(name, "")?;
        world.faults(&json!([{"op": "read_data", "summary": "Sealed", "detail": "Try again later."}]))?;
        namespace.approve(name, &digest)?;
        namespace.wait(name, "the failure is reported", |workspace| {
            message(workspace, "Ready").contains("Sealed").then_some(())
        })?;
        anyhow::Ok(digest)
    };

    let digest = fail_apply("kept")?;
    assert_eq!(namespace.workspace("kept")?["status"]["spentPlans"], Value::Null);
    world.release()?;
    site.wait_applied("kept", &digest)?;

    let digest = fail_apply("cancelled")?;
    namespace.kubectl(&[
        "create",
        "rolebinding",
        "admin",
        "--clusterrole=cluster-admin",
        "--user=admin",
    ])?;
    User::new(namespace, "admin").plugin("cancel cancelled")?;
    world.release()?;
    namespace.wait_reason("cancelled", "Cancelled")?;
    namespace.request("cancelled", "again")?;
    namespace.pending("cancelled", &digest)?;
    assert_eq!(world.pots()?, ["pot-kept-1"]);
    Ok(())
}

// Guards: guarantee ordinary-work-needs-no-approval
#[test]
fn a_session_that_ends_in_a_reused_process_loses_no_object_and_fails_no_write() -> Result<()> {
    let site = Site::start("session", &[])?;
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let module = "variable \"glaze\" {}\nprovider \"kiln\" { session = \"missing\" }\n".to_owned()
        + &pot("a", "glaze = var.glaze");
    let put = |policy: &str, glaze: &str| {
        let variables = json!([{"name": "glaze", "value": glaze}]);
        site.put(
            "app",
            &module,
            json!({"approval": {"policy": policy}, "interval": "60s", "variables": variables}),
        )
    };
    let wait_glaze = |glaze: &str| {
        eventually("the pot is written", || {
            Ok(world
                .attributes("pot-a-1")
                .is_some_and(|pot| pot["glaze"] == glaze))
        })?;
        namespace.wait_for("app", "Ready", "True")
    };

    put("Auto", "red")?;
    wait_glaze("red")?;
    run_check(namespace, "app")?;
    world.expire_logins()?;
    run_check(namespace, "app")?;
    assert_eq!(namespace.workspace("app")?["status"]["plan"]["standing"], "Empty");

    put("Manual", "blue")?;
    let digest = namespace.pending("app", "")?;
    world.expire_logins()?;
    namespace.approve("app", &digest)?;
    wait_glaze("blue")?;

    let writes = world
        .log()?
        .into_iter()
        .filter(|entry| entry.is_change() && entry.event == "finish");
    let writes = Vec::from_iter(writes.map(|entry| format!("{} {}", entry.op, entry.result)));
    assert_eq!(writes, ["create ok", "update ok"]);
    Ok(())
}

#[test]
fn a_plan_that_only_removes_an_output_is_applied_with_new_credentials() -> Result<()> {
    let site = Site::start("no-effects", &[])?;
    let module = LOGIN
        .replace("data.", "ephemeral.")
        .replace("data \"", "ephemeral \"")
        + &pot("a", "");
    site.put(
        "app",
        &format!("{module}output \"old\" {{ value = 1 }}\n"),
        json!({}),
    )?;
    let first = site.namespace.pending("app", "")?;
    site.apply("app", &first)?;

    site.put("app", &module, json!({}))?;
    let digest = site.namespace.pending("app", &first)?;
    site.namespace.world.expire_logins()?;
    site.apply("app", &digest)
}
