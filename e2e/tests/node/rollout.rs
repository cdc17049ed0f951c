//! Upgrades and multiple replicas.

use std::thread;
use std::time::Duration;

use anyhow::{Result, ensure};

use crate::environment::wait_for;
use crate::installation::Installation;
use crate::workspace::Workspace;

#[test]
fn broken_upgrade_fails_and_leaves_the_old_pod_running() -> Result<()> {
    let installation = Installation::new(&[])?;
    let old = installation.pods()?.remove(0);
    // The schema accepts this value, but the container cannot write to its cgroup.
    let upgrade = installation.upgrade(&["providers.cgroup.memoryMiB=512"], "15s");
    let error = upgrade.unwrap_err().to_string();
    assert!(error.contains("UPGRADE FAILED"), "{error}");

    let pods = wait_for("the new Pod to crash", || {
        let pods = installation.pods()?;
        let crashed = pods
            .iter()
            .any(|pod| pod["status"]["containerStatuses"][0]["restartCount"].as_u64() > Some(0));
        Ok(crashed.then_some(pods))
    })?;
    let survivor = pods
        .iter()
        .find(|pod| pod["metadata"]["uid"] == old["metadata"]["uid"])
        .expect("the old Pod was removed");
    assert!(survivor["metadata"]["deletionTimestamp"].is_null());
    assert_eq!(survivor["status"]["containerStatuses"][0]["ready"], true);
    let workspace = Workspace::quickstart()?;
    workspace.apply(&workspace.pending_plan()?)?;

    installation.upgrade(&["providers.cgroup.memoryMiB=0", "metrics.port=9440"], "3m")
}

#[test]
fn two_replicas_do_not_write_to_idle_workspaces() -> Result<()> {
    let installation = Installation::new(&["replicaCount=2"])?;
    assert_eq!(installation.pods()?.len(), 2);
    let workspace = Workspace::quickstart()?;
    let plan = workspace.pending_plan()?;
    ensure_no_writes(&workspace)?;
    workspace.apply(&plan)?;
    ensure_no_writes(&workspace)
}

/// Requires ten seconds without a write. The last writes of a run may fall into the first intervals.
fn ensure_no_writes(workspace: &Workspace) -> Result<()> {
    let version = || {
        workspace
            .get()
            .map(|object| object["metadata"]["resourceVersion"].clone())
    };
    let (mut last, mut quiet, mut changes) = (version()?, 0, 0);
    while quiet < 10 {
        thread::sleep(Duration::from_secs(1));
        let current = version()?;
        if current == last {
            quiet += 1;
        } else {
            (last, quiet, changes) = (current, 0, changes + 1);
            ensure!(changes <= 3, "the replicas keep writing to an idle Workspace");
        }
    }
    Ok(())
}
