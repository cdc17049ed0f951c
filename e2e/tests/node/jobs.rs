//! Runs in Jobs, on a real kubelet.

use anyhow::{Result, ensure};
use ashlar_e2e::{message, reason};
use serde_json::{Value, json};

use crate::environment::{kubectl, wait_for};
use crate::gate::Gate;
use crate::installation::Installation;
use crate::workspace::Workspace;

/// The second resource needs about 500 MB, but only once the first is created.
const GROWING: &str = r#"
    variable "size" { default = 900000 }
    resource "random_pet" "first" {}
    resource "terraform_data" "large" { input = length([for index in range(500) : format("%${var.size}s", random_pet.first.id)]) }
    output "first" { value = random_pet.first.id }
"#;

fn install() -> Result<Installation> {
    Installation::new(&["jobs.mode=optional,jobs.allowedImages={localhost/ashlar:*},allowLocalExec=true"])
}

fn spec(module: &str, mut execution: Value) -> Value {
    execution["mode"] = json!("Job");
    json!({"source": {"inline": {"files": {"main.tf": module}}}, "execution": execution, "retryInterval": "5s"})
}

/// The create waits until the upgrade is complete, and then takes `seconds` more.
fn create_survives_an_upgrade(seconds: u32) -> Result<()> {
    let installation = install()?;
    kubectl("label namespace default pod-security.kubernetes.io/enforce=restricted --overwrite")?;
    let gate = Gate::new()?;
    let module = gate.module(seconds)?;
    let unschedulable = Workspace::create(
        "slow",
        &spec(&module, json!({"resources": {"requests": {"cpu": 4096}}})),
    )?;
    wait_for("the cause", || {
        Ok(message(&unschedulable.get()?, "Ready")
            .contains("Insufficient cpu")
            .then_some(()))
    })?;
    let workspace = Workspace::create("slow", &spec(&module, json!({"image": "localhost/ashlar:shell"})))?;
    let plan = workspace.pending_plan()?;
    workspace.approve(&plan)?;
    let create = gate.wait_for_create()?;
    let running = wait_for("the apply", || {
        Ok(workspace.get()?["status"]["lock"]["holder"]
            .as_str()
            .map(str::to_owned))
    })?;
    let old_pod = installation.pods()?.remove(0);
    installation.upgrade(&["podAnnotations.upgraded=yes"], "3m")?;
    wait_for("the old Pod to stop", || {
        Ok(installation
            .pods()?
            .iter()
            .all(|pod| pod["metadata"]["uid"] != old_pod["metadata"]["uid"])
            .then_some(()))
    })?;
    ensure!(
        workspace.get()?["status"]["lock"]["holder"] == running,
        "the apply ended before the upgrade"
    );
    create.release()?;
    workspace.apply(&plan)
}

#[test]
fn a_create_completes_across_an_upgrade() -> Result<()> {
    create_survives_an_upgrade(0)
}

#[test]
#[ignore = "measures a create that continues for four minutes after the upgrade"]
fn long_create_completes_across_an_upgrade() -> Result<()> {
    create_survives_an_upgrade(240)
}

#[test]
fn a_job_that_runs_out_of_memory_is_reported_and_loses_nothing() -> Result<()> {
    let _installation = Installation::new(&["jobs.mode=optional,evaluation.maxMemoryMiB=4096"])?;
    let mut spec = spec(GROWING, json!({"resources": {"limits": {"memory": "192Mi"}}}));
    let workspace = Workspace::create("large", &spec)?;
    let plan = workspace.pending_plan()?;
    workspace.approve(&plan)?;
    let lost = wait_for("the failure", || {
        let object = workspace.get()?;
        Ok((reason(&object, "Ready").as_deref() == Some("RunLost")).then_some(object))
    })?;
    ensure!(
        message(&lost, "Ready").contains("ran out of memory (OOMKilled)"),
        "{lost:#}"
    );

    // The killed Job still holds the state lock. Its Lease is made to expire now.
    let expired = json!({"spec": {"renewTime": "2020-01-01T00:00:00.000000Z"}});
    kubectl(&format!(
        "patch lease lock-tfstate-default-large --type=merge --patch={expired}"
    ))?;

    spec["variables"] = json!([{"name": "size", "value": 100}]);
    Workspace::create("large", &spec)?;
    wait_for("a new plan", || {
        Ok(workspace.get()?["status"]["lastFailure"].is_null().then_some(()))
    })?;
    let next = workspace.pending_plan()?;
    ensure!(
        next["changes"].as_array().map(Vec::len) == Some(1)
            && next["changes"][0]["address"] == "terraform_data.large",
        "{next:#}"
    );
    workspace.apply(&next)
}

#[test]
#[ignore = "measures the kubelet's checks of ephemeral storage, which take a minute for each of two Pods"]
fn long_an_eviction_fails_only_the_workspace_that_caused_it() -> Result<()> {
    let limits =
        "jobs.resources.requests.ephemeral-storage=100Mi,jobs.resources.limits.ephemeral-storage=200Mi";
    let _installation = Installation::new(&["image.tag=shell,jobs.mode=required,jobs.reuse=true", limits])?;
    let create = |name, script: &str| {
        let module = format!(
            "resource \"terraform_data\" \"it\" {{}}\ndata \"external\" \"it\" {{ program = [\"sh\", \"-c\", {script:?}] }}"
        );
        Workspace::create(
            name,
            &json!({"source": {"inline": {"files": {"main.tf": module}}}, "retryInterval": "1h"}),
        )
    };
    let bystander = create(
        "bystander",
        "while test -d ../culprit || test $((i += 1)) -lt 20; do sleep 1; done; echo {}",
    )?;
    let culprit = create("culprit", "head -c 300000000 /dev/urandom > large; sleep 600")?;

    let failed = wait_for("the failure", || {
        let object = culprit.get()?;
        Ok(object["status"]["lastFailure"].is_object().then_some(object))
    })?;
    let text = message(&failed, "Ready");
    ensure!(
        text.contains("Job culprit-plan-") && text.contains("ephemeral local storage"),
        "{failed:#}"
    );
    ensure!(failed["status"]["failures"] == 1, "{failed:#}");
    bystander.pending_plan().map(drop)
}
