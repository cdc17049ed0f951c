//! The pool discards a process after a failed call, or when its configuration changes.

use std::{sync::Arc, time::Duration};

use ashlar_port::{Provider, Providers};
use ashlar_provider::{Plugins, StopReason, WarmLimits, WarmPool};
use ashlar_value::Value;

use crate::{
    drive::drive,
    fixture::Fixture,
    harness::cases,
    mock::Script,
    rpcs::{CALLS, WITHOUT_DIAGNOSTICS},
    setup::values::{config, text},
};

cases![
    process_is_not_reused_after_a_failed_call,
    changed_configuration_evicts_the_previous_process,
    default_limits_are_shorter_than_token_lifetimes,
];

fn run(fixture: &Fixture, pool: &Arc<WarmPool>) -> Plugins {
    fixture
        .plugins()
        .with_pool(pool.clone(), "a".into(), Arc::new(()))
}

async fn settings(fixture: &Fixture, run: &Plugins, region: &str) -> Value {
    let schema = run.schema(fixture.address()).await.unwrap();
    config(&schema.provider.block, &[("region", text(region))])
}

/// Reuses or starts a configured provider, as the engine does. Also returns whether it was reused.
async fn provider(
    fixture: &Fixture,
    run: &Plugins,
    config_address: &str,
    region: &str,
) -> (Arc<dyn Provider>, bool) {
    let settings = settings(fixture, run, region).await;
    if let Some((provider, _)) = run.configured(fixture.address(), &settings, false).await {
        provider.stands_for(config_address);
        return (provider, true);
    }
    let provider = run.start(fixture.address()).await.unwrap();
    provider.stands_for(config_address);
    provider.validate_provider(&settings).await;
    provider.configure(&settings, false).await;
    (provider, false)
}

async fn process_is_not_reused_after_a_failed_call() {
    for rpc in CALLS.iter().filter(|rpc| !WITHOUT_DIAGNOSTICS.contains(&rpc.v6)) {
        // A successful call allows reuse, unless it leaves an ephemeral resource open.
        for (fault, is_reusable) in [("diagnostics", false), ("", rpc.v6 != "OpenEphemeralResource")] {
            let fixture = Fixture::mock(Script {
                fault: format!("{fault} {}", rpc.v6),
                ..Script::healthy(6)
            });
            let pool = WarmPool::new(WarmLimits::default());
            let first = run(&fixture, &pool);
            // `drive` configures with this region as well.
            let (current, _) = provider(&fixture, &first, "provider.model", "north").await;
            let diags = drive(rpc.v6, &*current).await;
            assert_eq!(diags.is_empty(), fault.is_empty(), "{}: {diags:?}", rpc.v6);
            current.close().await;
            first.close().await;
            let is_closing = rpc.v6 == "CloseEphemeralResource";
            let next = run(&fixture, &pool);
            let settings = settings(&fixture, &next, "north").await;
            let again = next.configured(fixture.address(), &settings, false).await;
            assert_eq!(again.is_some(), is_reusable && !is_closing, "{fault} {}", rpc.v6);
            if let Some((again, _)) = again {
                again.close().await;
            }
            next.close().await;
            pool.close().await;
        }
    }
}

async fn changed_configuration_evicts_the_previous_process() {
    let fixture = Fixture::mock(Script::healthy(6));
    let pool = WarmPool::new(WarmLimits::default());
    for (index, token) in ["1", "2", "3"].iter().enumerate() {
        let current = run(&fixture, &pool);
        let (changing, was_reused) = provider(&fixture, &current, "provider.model", token).await;
        assert!(!was_reused);
        let (same, was_reused) = provider(&fixture, &current, "provider.model.alias", "north").await;
        assert_eq!(was_reused, index > 0, "the other configuration is unchanged");
        changing.close().await;
        same.close().await;
        current.close().await;
        assert_eq!(pool.metrics().process_counts(), (0, 2));
        assert_eq!(pool.metrics().stopped_total(StopReason::Tenant), index as u64);
    }
    // The process with the latest configuration was not evicted with its predecessors.
    let last = run(&fixture, &pool);
    let (again, was_reused) = provider(&fixture, &last, "provider.model", "3").await;
    assert!(was_reused);
    again.close().await;
    last.close().await;
    pool.close().await;
}

async fn default_limits_are_shorter_than_token_lifetimes() {
    let shortest = Duration::from_secs(20 * 60);
    let limits = WarmLimits::default();
    assert!(
        limits.age <= shortest / 2 && limits.idle <= limits.age,
        "{limits:?}"
    );
}
