//! A forced sync deletes a Workspace in order to create it again, which destroys nothing.

use anyhow::{Result, ensure};
use serde_json::json;

use super::support::{Application, Case, Manifest, is_terminating, manual_sync};

const FORCE_AND_REPLACE: &str = "--force --replace";

pub(super) fn with_replace(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy(case, &[&net, &app.in_wave(0)])?;
    let before = case.snapshot()?;

    infra.sync(FORCE_AND_REPLACE)?;
    case.wait_still_desired("app")?;
    // The destroy of `net` has no plan while its dependent exists.
    case.wait_reason("net", "DependentsExist")?;
    case.wait_advice("net", "kubectl ashlar handover")?;
    case.expect_unchanged(&before)?;

    case.hand_over("app")?;
    case.follow_advice("net", "kubectl ashlar handover")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn with_an_invalid_field(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy_with(case, manual_sync(), &[&net])?;
    let before = case.snapshot()?;

    infra.push(&[&net.with_spec(json!({"interval": "ten minutes"}))])?;
    infra.sync("--force")?;
    case.hand_over("net")?;
    infra.wait_phase("Failed")?;
    case.expect_unchanged(&before)?;

    infra.push(&[&net])?;
    infra.sync("")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn with_retain(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net").with_spec(json!({"deletionPolicy": "Retain"}));
    let infra = Application::deploy(case, &[&net])?;
    let (original, before) = (case.workspace("net")?, case.snapshot()?);

    infra.sync(FORCE_AND_REPLACE)?;
    case.wait("net", "has been created again", |workspace| {
        workspace["metadata"]["uid"] != original["metadata"]["uid"]
    })?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn with_deletion_protection(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net").with_spec(json!({"deletionProtection": true}));
    let infra = Application::deploy(case, &[&net])?;
    let before = case.snapshot()?;

    infra.sync(FORCE_AND_REPLACE)?;
    infra.wait_phase("Failed")?;
    ensure!(!is_terminating(&case.workspace("net")?), "net has been deleted");
    case.expect_unchanged(&before)
}
