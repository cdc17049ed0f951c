//! `ashlar plan --compare`: reports whether a plan makes the same changes as one of Terraform's.

use std::{path::Path, process::ExitCode};

use anyhow::{Context, ensure};
use ashlar_api::escape_line;
use ashlar_plan::{
    Plan,
    show::{compare_plans, plan_json},
};
use ashlar_runner::schemas_of_plan;
use serde_json::Value;

use super::status;
use crate::local::session::Session;

const BYTE_ORDER_MARK: &str = "\u{feff}";
const HOW_TO_CREATE: &str =
    "Create it with `terraform plan -out=tfplan` and `terraform show -json tfplan > plan.json`, in UTF-8.";

/// Reads Terraform's plan.
pub(super) fn read(path: &Path) -> anyhow::Result<Value> {
    let name = path.display();
    let bytes = std::fs::read(path).with_context(|| format!("Failed to read {name}"))?;
    let json = bytes.strip_prefix(BYTE_ORDER_MARK.as_bytes()).unwrap_or(&bytes);
    let plan: Value = serde_json::from_slice(json)
        .map_err(|error| anyhow::anyhow!("{name} is not a JSON plan: {error}. {HOW_TO_CREATE}"))?;

    let is_supported = plan["format_version"]
        .as_str()
        .is_some_and(|version| version.starts_with("0.") || version.starts_with("1."));
    ensure!(
        is_supported && plan["planned_values"].is_object(),
        "{name} is not a JSON plan. {HOW_TO_CREATE}"
    );
    ensure!(
        plan["errored"] != true,
        "The plan in {name} is incomplete, because Terraform reported errors. Fix them and plan again."
    );
    Ok(plan)
}

/// Prints the differences. The exit status is 2 if there are any.
pub(super) async fn report(
    session: &Session<'_>,
    terraform: &Value,
    plan: &Plan,
) -> anyhow::Result<ExitCode> {
    let loaded = schemas_of_plan(&session.workdir.settings, &session.workdir.path, plan).await;
    let (_, schemas) = loaded.map_err(session.printer.reporter())?;
    let mut differences = compare_plans(terraform, &plan_json(plan, &schemas));
    // A value that only Ashlar treats as sensitive is still the same change.
    differences.retain(|difference| !difference.is_extra_masking);

    if differences.is_empty() {
        session
            .printer
            .result("\nAshlar would make the same changes as Terraform.\n");
        return Ok(ExitCode::SUCCESS);
    }

    let lines: String = differences
        .iter()
        .map(|difference| format!("  {}\n", escape_line(&difference.to_string())))
        .collect();
    session.printer.result(&format!(
"\nThe plans differ:\n\n{lines}\nCheck that both used the same state, variables, options and provider versions.\n"
));
    Ok(status::has_differences())
}
