//! Plugins that crash, hang or try to outlive the operator.

use std::{fs, path::Path, time::Duration};

use ashlar_testkit::testbed::kiln::World;
use serde_json::json;

use crate::{
    KILN, alive,
    setup::{
        change::{Object, apply, plan, validated_config},
        values::text,
    },
    until,
    workspace::{Workspace, configured, write_program},
};

#[tokio::test(flavor = "multi_thread")]
async fn a_crash_is_an_error_that_names_the_provider() {
    let workspace = Workspace::new();
    let plugins = workspace.plugins(&[KILN]);
    let provider = configured(&plugins, KILN).await;
    let faults = json!([{"op": "plan_create", "crash": true}]);
    World::open(workspace.work_dir()).faults(&faults).unwrap();
    let settings = validated_config(&*provider, "kiln_pot", &[("name", text("a"))]).await;
    let response = plan(&*provider, "kiln_pot", &Object::absent(&settings), &settings).await;
    assert_eq!(response.diags[0].summary, "Plugin did not respond");
    assert!(
        response.diags[0]
            .detail
            .contains("forge.test/studio/kiln stopped"),
        "{:?}",
        response.diags
    );
    assert!(response.value.state.is_none());
    // Later calls fail too.
    let diags = provider.validate_resource("kiln_pot", &settings).await;
    assert_eq!(diags[0].summary, "Plugin did not respond");
    until(|| workspace.running() == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn timeout_kills_the_process() {
    let mut workspace = Workspace::new();
    workspace
        .variables
        .push(("KILN_SLOW".into(), "600000:create kiln_pot a".into()));
    workspace.timeouts.apply = Duration::from_millis(500);
    let plugins = workspace.plugins(&[KILN]);
    let provider = configured(&plugins, KILN).await;
    let settings = validated_config(&*provider, "kiln_pot", &[("name", text("a"))]).await;
    let response = apply(&*provider, "kiln_pot", &Object::absent(&settings), &settings).await;
    assert!(
        response.diags[0]
            .detail
            .contains("did not respond to ApplyResourceChange"),
        "{:?}",
        response.diags
    );
    until(|| workspace.running() == 0).await;
}

fn pid_in(path: &Path) -> Option<String> {
    fs::read_to_string(path)
        .ok()
        .map(|pid| pid.trim().to_owned())
        .filter(|pid| !pid.is_empty())
}

/// Runs `script` until its handshake times out, and returns the process IDs that it wrote to `pids`. On a busy machine, the
/// script may need a longer timeout to get that far.
async fn pids_after_timeout(script: &str) -> String {
    for seconds in [1, 5, 60] {
        let mut workspace = Workspace::new();
        workspace.handshake = Duration::from_secs(seconds);
        workspace
            .assert_start_fails(script, "it did not complete the handshake")
            .await;
        if let Some(pids) = pid_in(&workspace.work_dir().join("pids")) {
            return pids;
        }
    }
    panic!("the script wrote no process ID");
}

#[tokio::test(flavor = "multi_thread")]
async fn process_group_is_killed() {
    let pids = pids_after_timeout("sleep 600 & echo $! $$ > pids; wait").await;
    until(|| !pids.split(' ').any(alive)).await;
}

/// The descendant leaves both its process group and its session.
#[tokio::test(flavor = "multi_thread")]
async fn detached_descendant_is_killed() {
    let leave = "setsid --fork sh -c 'echo $$ > pids; exec sleep 600'; while ! test -s pids; do :; done";
    let pid = pids_after_timeout(&format!("{leave}; sleep 600")).await;
    until(|| !alive(&pid)).await;

    let workspace = Workspace::new();
    workspace
        .assert_start_fails(&format!("{leave}; exit 3"), "it exited before the handshake")
        .await;
    let pid = pid_in(&workspace.work_dir().join("pids")).unwrap();
    until(|| !alive(&pid)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn detached_descendant_is_killed_when_the_operator_exits() {
    let workspace = Workspace::new();
    let plugin = workspace.work_dir().join("plugin");
    write_program(
        &plugin,
        "setsid --fork sh -c 'echo $$ > child; exec sleep 600'\necho $$ > own\nexec sleep 600",
    );
    let mut launch = tokio::process::Command::new(env!("CARGO_BIN_EXE_ashlar-launch"));
    launch.args([
        "--supervise",
        "--parent",
        &std::process::id().to_string(),
        "--write",
    ]);
    launch.arg(workspace.work_dir()).arg("--").arg(&plugin);
    launch
        .current_dir(workspace.work_dir())
        .stdin(std::process::Stdio::piped());
    let mut supervisor = launch.spawn().unwrap();
    let files = ["own", "child"].map(|file| workspace.work_dir().join(file));
    until(|| files.iter().all(|file| pid_in(file).is_some())).await;
    let pids = files.map(|file| pid_in(&file).unwrap());
    assert!(pids.iter().all(|pid| alive(pid)));
    // The kernel closes this pipe when the operator dies.
    drop(supervisor.stdin.take());
    until(|| !pids.iter().any(|pid| alive(pid))).await;
    supervisor.wait().await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plugin_dies_with_its_operator() {
    let workspace = Workspace::new();
    let plugin = workspace.work_dir().join("plugin");
    write_program(&plugin, "echo $$ > own\nexec sleep 600");
    let script = format!(
        "{} --no-fence --parent $$ -- {} & wait",
        env!("CARGO_BIN_EXE_ashlar-launch"),
        plugin.display()
    );
    let mut operator = tokio::process::Command::new("sh")
        .arg("-c")
        .arg(script)
        .current_dir(workspace.work_dir())
        .spawn()
        .unwrap();
    until(|| pid_in(&workspace.work_dir().join("own")).is_some()).await;
    let pid = pid_in(&workspace.work_dir().join("own")).unwrap();
    assert!(alive(&pid));
    operator.kill().await.unwrap();
    until(|| !alive(&pid)).await;
}
