//! A node whose container runtime blocks Landlock.

use std::fs;

use anyhow::{Result, ensure};
use ashlar_testkit::process;
use serde_json::json;

use crate::installation::{Installation, helm_command};
use crate::workspace::Workspace;

const PROFILES: &str = "/var/lib/kubelet/seccomp";

#[test]
fn helm_test_and_the_first_workspace_name_the_remedy() -> Result<()> {
    let calls = json!({"names": ["landlock_create_ruleset"], "action": "SCMP_ACT_ERRNO"});
    let profile = json!({"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [calls]});
    fs::create_dir_all(PROFILES)?;
    fs::write(format!("{PROFILES}/no-landlock.json"), profile.to_string())?;
    let _installation = Installation::new(&[
        "podSecurityContext.seccompProfile.type=Localhost",
        "podSecurityContext.seccompProfile.localhostProfile=no-landlock.json",
    ])?;

    let workspace = Workspace::quickstart()?;
    let test = process::capture(&mut helm_command("test ashlar --logs")?, process::TIMEOUT)?;
    ensure!(!test.status.success(), "helm test passed without Landlock");
    for report in [
        String::from_utf8(test.stdout)?,
        workspace.wait_for_reason("Ready", "PlanFailed")?,
    ] {
        for remedy in ["requires Landlock", "nodeSelector", "requireFence=false"] {
            ensure!(report.contains(remedy), "{remedy:?} is not in: {report}");
        }
    }
    Ok(())
}
