//! The number of processes that several Workspaces and their runs start.

use ashlar_port::Providers;
use ashlar_provider::WarmLimits;
use tokio::task::JoinSet;

use crate::{
    fleet::{Fleet, kiln},
    until,
};

/// Requests the schema in eight concurrent runs. Each task returns whether it succeeded.
fn request_schemas(fleet: &Fleet) -> JoinSet<bool> {
    let runs = (0..8).map(|tenant| fleet.run(&tenant.to_string()));
    runs.map(|run| async move { run.schema(&kiln()).await.is_ok() })
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_runs_share_one_schema_request() {
    let fleet = Fleet::new(WarmLimits::default());
    assert_eq!(request_schemas(&fleet).join_all().await, [true; 8]);
    assert_eq!(fleet.starts().len(), 1);
    assert_eq!(fleet.directories.running(), 0, "the schema process serves no run");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_schema_request_fails_only_its_own_run() {
    let fleet = Fleet::new(WarmLimits::default());
    fleet.on_first_start("exit 3");
    let results = request_schemas(&fleet).join_all().await;
    assert_eq!(results.iter().filter(|succeeded| **succeeded).count(), 7);
    assert_eq!(fleet.starts().len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancelled_schema_request_blocks_no_other_run() {
    let fleet = Fleet::new(WarmLimits::default());
    fleet.on_first_start("exec sleep 600");
    let run = fleet.run("first");
    let first = tokio::spawn(async move { run.schema(&kiln()).await.is_ok() });
    until(|| fleet.starts().len() == 1).await;
    let others = request_schemas(&fleet);
    first.abort();
    assert_eq!(others.join_all().await, [true; 8]);
    assert_eq!(fleet.starts().len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_workspace_has_one_process_per_configuration() {
    let fleet = Fleet::new(WarmLimits::default());
    assert_eq!(fleet.plan("a", "pot").await, 1);
    assert_eq!(fleet.plan("a", "pot").await, 0);
    assert_eq!(
        fleet.plan("a", "other").await,
        1,
        "a new request needs an unconfigured process"
    );
    assert_eq!(fleet.plan("a", "other").await, 0);
    assert_eq!(fleet.pool.metrics().process_counts(), (0, 1));
    assert_eq!(fleet.directories.running(), 1);
    fleet.pool.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn workspaces_do_not_share_validation_results() {
    let fleet = Fleet::new(WarmLimits::default());
    fleet.plan("a", "pot").await;
    fleet.plan("b", "other").await;
    assert_eq!(fleet.plan("b", "pot").await, 1);
    fleet.pool.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_fleet_larger_than_the_pool_reuses_some_processes() {
    let fleet = Fleet::new(WarmLimits {
        all: 3,
        ..WarmLimits::default()
    });
    for expected in [[1, 1, 1, 1, 1], [0, 0, 1, 1, 1], [0, 0, 1, 1, 1]] {
        let mut started = Vec::new();
        for tenant in ["a", "b", "c", "d", "e"] {
            started.push(fleet.plan(tenant, "pot").await);
        }
        assert_eq!(started, expected);
    }
    assert_eq!(
        fleet.plan("e", "pot").await,
        0,
        "the latest Workspace is retained too"
    );
    fleet.pool.close().await;
}
