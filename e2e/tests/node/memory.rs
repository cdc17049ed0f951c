//! Oversized Workspaces under a container memory limit.

use std::time::Instant;

use anyhow::{Result, ensure};
use ashlar_e2e::{message, reason};
use serde_json::{Value, json};

use crate::aws::start_moto;
use crate::environment::{kubectl, wait_for};
use crate::gate::Gate;
use crate::installation::Installation;
use crate::workspace::Workspace;

const OVERSIZED: [(&str, &str); 5] = [
    ("count", r#"resource "terraform_data" "a" { count = 100000000 }"#),
    (
        "modules",
        "module \"a\" {\n source = \"./child\"\n count = 100000000\n}",
    ),
    ("many", r#"resource "terraform_data" "a" { count = 900000 }"#),
    (
        "shared",
        "locals { list = flatten([for a in range(100) : [for b in range(1000) : \"${a}-${b}\"]]) }
         resource \"terraform_data\" \"a\" {\n count = 5000\n input = local.list\n}",
    ),
    (
        "maps",
        "resource \"terraform_data\" \"a\" {\n count = 3000
         input = { for i in range(400) : \"key-${i}\" => \"value-${count.index}-${i}\" }\n}",
    ),
];

fn spec(module: &str) -> Value {
    json!({"source": {"inline": {"files": {"main.tf": module, "child/main.tf": "locals {}"}}}, "approval": {"policy": "Auto"}})
}

fn ensure_no_restart(installation: &Installation) -> Result<()> {
    let status = installation.pods()?[0]["status"]["containerStatuses"][0].clone();
    ensure!(status["restartCount"] == 0, "{status:#}");
    Ok(())
}

#[test]
fn oversized_workspaces_do_not_disturb_an_apply() -> Result<()> {
    let installation =
        Installation::new(&["image.tag=shell,allowLocalExec=true,resources.limits.memory=512Mi"])?;
    let gate = Gate::new()?;
    Workspace::create("neighbor", &spec(&gate.module(0)?))?;
    let create = gate.wait_for_create()?;

    // First one at a time, then all concurrently.
    for batch in OVERSIZED.chunks(1).chain([&OVERSIZED[..]]) {
        let start = Instant::now();
        let workspaces: Result<Vec<_>> = batch
            .iter()
            .map(|(name, module)| Workspace::create(name, &spec(module)))
            .collect();
        for workspace in workspaces? {
            let error = wait_for("the limit", || {
                let object = workspace.get()?;
                Ok(
                    (reason(&object, "Ready").as_deref() == Some("InvalidConfiguration"))
                        .then(|| message(&object, "Ready").to_owned()),
                )
            })?;
            println!("{:.1?}: {error}", start.elapsed());
            ensure!(error.contains("evaluation.max"), "{error}");
        }
        for (name, _) in batch {
            kubectl(&format!("delete workspace {name}"))?;
        }
    }

    create.release()?;
    kubectl("wait workspace/neighbor --for=condition=Ready --timeout=3m")?;
    ensure_no_restart(&installation)
}

#[test]
#[ignore = "needs the AWS provider, which CI does not install"]
fn long_eight_aws_workspaces_plan_in_one_gibibyte() -> Result<()> {
    let installation = Installation::new(&["resources.limits.memory=1Gi"])?;
    let moto = start_moto()?;
    let mut spec = spec(
        "provider \"aws\" { region = \"us-east-1\" }\nresource \"aws_vpc\" \"a\" { cidr_block = \"10.0.0.0/16\" }\ndata \"aws_caller_identity\" \"self\" {}",
    );
    spec["approval"] = json!({});
    spec["env"] = json!(
        moto.env()
            .map(|(name, value)| json!({"name": name, "value": value}))
    );
    let workspaces = ["a", "b", "c", "d", "e", "f", "g", "h"].map(|name| Workspace::create(name, &spec));
    for workspace in workspaces {
        workspace?.pending_plan()?;
    }
    ensure!(
        !kubectl("get events --field-selector=reason=PlanFailed")?.contains("SIGKILL"),
        "a provider was killed"
    );
    ensure_no_restart(&installation)
}
