//! The images under other users and with a shell.

use anyhow::Result;
use serde_json::json;

use crate::environment::publish;
use crate::installation::{Installation, helm};
use crate::workspace::Workspace;

/// Asks a Go provider, which embeds no time zones.
fn check_user_and_time_zones() -> Result<()> {
    let module = r#"
terraform {
  required_providers {
    snoop = { source = "studio/snoop" }
  }
}
data "snoop_env" "own" {}
output "found" { value = "${data.snoop_env.own.user} ${data.snoop_env.own.zone}" }
"#;
    let workspace = Workspace::create(
        "lookups",
        &json!({"source": {"inline": {"files": {"main.tf": module}}}}),
    )?;
    workspace.apply(&workspace.pending_plan()?)?;
    assert_eq!(workspace.output("found")?, "nonroot Europe/Berlin");
    Ok(())
}

#[test]
fn default_image_runs_with_an_arbitrary_uid() -> Result<()> {
    // The IDs that OpenShift's admission assigns: a user from the namespace's range, in the root group.
    let installation = Installation::new(&[
        "podSecurityContext.runAsUser=null,podSecurityContext.runAsGroup=null",
        "podSecurityContext.fsGroup=1000680000,securityContext.runAsUser=1000680000",
    ])?;
    let pod = installation.pods()?.remove(0);
    assert_eq!(pod["spec"]["securityContext"].get("runAsGroup"), None);
    assert_eq!(
        pod["spec"]["containers"][0]["securityContext"]["runAsUser"],
        1_000_680_000
    );
    check_user_and_time_zones()?;
    helm("test ashlar", &[])?;

    let workspace = Workspace::quickstart()?;
    workspace.apply(&workspace.pending_plan()?)
}

#[test]
fn shell_image_runs_local_exec_and_external_scripts() -> Result<()> {
    let installation = Installation::new(&["image.tag=shell", "allowLocalExec=true"])?;
    let licences = installation.exec("find /licenses -type f -size +1")?;
    for name in ["LICENSE", "THIRD-PARTY-NOTICES", "debian/libc6", "debian/bash"] {
        assert!(licences.contains(name), "{name} is not in {licences}");
    }
    assert_eq!(installation.exec("id -un")?.trim(), "nonroot");

    let workspace = Workspace::create(
        "scripts",
        &json!({"source": {"git": {"url": publish("scripts")?}}}),
    )?;
    workspace.apply(&workspace.pending_plan()?)?;
    assert_eq!(workspace.output("during_plan")?, "committed");
    assert_eq!(workspace.output("during_apply")?, "written by 65532");
    Ok(())
}
