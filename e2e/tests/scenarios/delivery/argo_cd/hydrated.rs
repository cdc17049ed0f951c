//! Two Applications whose source hydrators render one dry branch, each to its own branch.

use anyhow::Result;
use serde_json::json;

use super::support::{Application, Case, Manifest};

/// Each Application keeps this object, so that its hydrated directory is never empty.
fn settings(name: &str) -> Manifest {
    Manifest(json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}))
}

/// One commit removes `net` from the old Application, and with `is_move` adds it to the new one. Returns the new one
/// once the destroy waits for it.
fn prune(case: &Case, is_move: bool) -> Result<Application<'_>> {
    let (net, first, second) = (Manifest::workspace(case, "net"), settings("old"), settings("new"));
    let old = Application::create_hydrated(case, "old", &[&first, &net])?;
    old.wait_ready()?;
    let new = Application::create_hydrated(case, "new", &[&second])?;

    old.write(&[&first]);
    if is_move {
        new.write(&[&second, &net]);
    }
    case.commit()?;
    old.hydrate()?;
    case.wait_delayed_by("net", &new.name)?;
    case.expect_pots(&["pot-net-1"])?;
    Ok(new)
}

pub(super) fn move_to_a_late_application(case: &Case) -> Result<()> {
    let new = prune(case, true)?;
    new.hydrate()?;
    case.hand_over("net")?;
    new.wait_ready()?;
    case.expect_pots(&["pot-net-1"])
}

pub(super) fn removal_with_a_late_application(case: &Case) -> Result<()> {
    prune(case, false)?.hydrate()?;
    case.wait_gone("net")?;
    case.expect_pots(&[])
}
