//! If the operator cannot read Applications, a Workspace that a sync could destroy unasked says how to protect it.

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::support::{Application, Case, Manifest, items};

/// The warning that names the protecting field.
fn warning(workspace: &Value) -> Option<&str> {
    let mut warnings = items(&workspace["status"]["warnings"])
        .iter()
        .filter_map(Value::as_str);
    warnings.find(|warning| warning.contains("spec.deletionProtection"))
}

fn expect_no_warning(case: &Case, name: &str) -> Result<()> {
    let workspace = case.wait_ready(name)?;
    ensure!(warning(&workspace).is_none(), "Workspace {name} has the warning");
    Ok(())
}

pub(super) fn exposed_workspace(case: &Case) -> Result<()> {
    let [net, app, dns] = ["net", "app", "dns"].map(|name| Manifest::workspace(case, name));
    let retained = dns.with_spec(json!({"deletionPolicy": "Retain"}));
    let infra = Application::deploy(case, &[&net, &app, &retained])?;
    for name in ["net", "app"] {
        case.wait(name, "has the warning", |workspace| warning(workspace).is_some())?;
    }
    expect_no_warning(case, "dns")?;

    let dismissal = json!({"ashlar.dev/dismissed-warnings": "ApplicationUnreadable"});
    infra.push(&[
        &net.with_spec(json!({"deletionProtection": true})),
        &app.patched(json!({"metadata": {"annotations": dismissal}})),
        &retained,
    ])?;
    for name in ["net", "app"] {
        case.wait(name, "has lost the warning", |workspace| {
            warning(workspace).is_none()
        })?;
    }
    infra.wait_ready()
}

pub(super) fn none_if_applications_are_readable(case: &Case) -> Result<()> {
    Application::deploy(case, &[&Manifest::workspace(case, "net")])?;
    expect_no_warning(case, "net")
}
