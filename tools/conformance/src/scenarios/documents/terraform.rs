//! Runs a scenario step in Terraform and collects the `show -json` output for its plan and state.

use anyhow::Context;
use serde_json::{Value as Json, json};

use super::has_state;
use crate::scenarios::{
    random::{TerraformCli, plan_flags, var_flags},
    step::{Fixture, strings},
};

const PLAN_FILE: &str = "plan.bin";

/// Runs one step in the fixture's working directory. A document that Terraform cannot show is null.
pub(super) fn step(
    terraform: &TerraformCli,
    fixture: &Fixture,
    step: &Json,
    first: bool,
) -> anyhow::Result<Json> {
    fixture.prepare(step)?;
    let plan_file = fixture.work.join(PLAN_FILE);
    if plan_file.exists() {
        std::fs::remove_file(&plan_file)?;
    }
    let mut out = json!({ "step": step["name"] });
    let succeeds = |args: &[String]| -> anyhow::Result<bool> {
        let args: Vec<&str> = args.iter().map(String::as_str).collect();
        let output = terraform.command(fixture, step, &args).output();
        Ok(output.context("running Terraform")?.status.success())
    };
    let owned = |args: &[&str]| args.iter().map(|arg| (*arg).to_owned()).collect::<Vec<_>>();
    if (first || step["files"].is_object()) && !succeeds(&owned(&["init", "-input=false"]))? {
        return Ok(out);
    }
    match step["action"].as_str().context("the step has no action")? {
        "validate" => {}
        "command" => {
            succeeds(&strings(&step["argv"]))?;
        }
        action => {
            let mut plan = owned(&["plan", "-input=false", "-out=plan.bin"]);
            match action {
                "destroy" => plan.push("-destroy".to_owned()),
                "refresh-only" => plan.push("-refresh-only".to_owned()),
                _ => {}
            }
            plan.extend(plan_flags(step));
            let plan_succeeded = succeeds(&plan)?;
            if plan_file.exists() {
                out["plan"] = show(terraform, fixture, step, Some(PLAN_FILE))?;
            }
            if plan_succeeded && action != "plan" && step["options"]["plan_only"] != true {
                let mut apply = owned(&["apply", "-input=false"]);
                if let Some(limit) = step["options"]["parallelism"].as_u64() {
                    apply.push(format!("-parallelism={limit}"));
                }
                apply.extend(var_flags(&step["options"]["apply_vars"]));
                apply.push(PLAN_FILE.to_owned());
                succeeds(&apply)?;
            }
        }
    }
    if has_state(step) {
        out["state"] = show(terraform, fixture, step, None)?;
    }
    Ok(out)
}

fn show(
    terraform: &TerraformCli,
    fixture: &Fixture,
    step: &Json,
    file: Option<&str>,
) -> anyhow::Result<Json> {
    let mut args = vec!["show", "-json"];
    args.extend(file);
    let output = terraform
        .command(fixture, step, &args)
        .output()
        .context("running Terraform")?;
    if !output.status.success() {
        return Ok(Json::Null);
    }
    Ok(serde_json::from_slice(&output.stdout)?)
}
