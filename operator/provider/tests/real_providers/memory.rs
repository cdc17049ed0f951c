//! Provider starts in a container that lacks memory, and the error after an out-of-memory kill.

use std::{sync::Arc, time::Duration};

use ashlar_diag::Diags;
use ashlar_port::{Provider, Providers};
use ashlar_provider::{MemoryGate, Plugins, StopReason, WarmLimits};
use rustix::process::{Pid, Signal, kill_process};
use tokio::task::JoinHandle;

use crate::{
    fleet::{Fleet, LIMIT, kiln},
    setup::values::config,
    until,
    workspace::Workspace,
};

const HINT: &str = "ran out of memory. Raise the memory limit";

fn start(run: &Arc<Plugins>) -> JoinHandle<Result<Arc<dyn Provider>, Diags>> {
    let run = run.clone();
    tokio::spawn(async move { run.start(&kiln()).await })
}

async fn started(run: &Arc<Plugins>) -> Arc<dyn Provider> {
    start(run).await.unwrap().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_start_waits_until_memory_is_available() {
    let fleet = Fleet::new(WarmLimits::default());
    let _active = started(&fleet.run("a")).await;
    fleet.set_memory_usage(LIMIT);
    let (cancelled, waiting) = (start(&fleet.run("b")), start(&fleet.run("c")));
    until(|| fleet.gate.waiting() == 2).await;
    cancelled.abort();
    until(|| fleet.gate.waiting() == 1).await;
    assert_eq!(fleet.pool.metrics().started_total(), 1);
    fleet.set_memory_usage(0);
    waiting.await.unwrap().unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_starting_process_reserves_memory() {
    let fleet = Fleet::new(WarmLimits::default());
    fleet.on_first_start("exec sleep 600");
    fleet.set_memory_usage(LIMIT / 2);
    let starting = start(&fleet.run("a"));
    until(|| fleet.starts().len() == 1).await;
    // A rewritten binary has another schema, so the next run does not wait for the first request.
    fleet.on_first_start("true");
    let waiting = start(&fleet.run("b"));
    until(|| fleet.gate.waiting() == 1).await;
    starting.abort();
    waiting.await.unwrap().unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn idle_processes_are_stopped_to_free_memory() {
    let fleet = Fleet::new(WarmLimits::default());
    fleet.plan("a", "pot").await;
    fleet.set_memory_usage(LIMIT);
    let _provider = started(&fleet.run("b")).await;
    assert_eq!(fleet.pool.metrics().stopped_total(StopReason::Memory), 1);
    assert_eq!(fleet.directories.running(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn runs_that_wait_for_each_other_do_not_deadlock() {
    let fleet = Fleet::new(WarmLimits::default());
    let (older, newer) = (fleet.run("a"), fleet.run("b"));
    let (first, _other) = (started(&older).await, started(&newer).await);
    fleet.set_memory_usage(LIMIT);
    let waiting = start(&newer);
    until(|| fleet.gate.waiting() == 1).await;
    let second = started(&older).await;
    assert_eq!(fleet.gate.waiting(), 1, "only one run exceeds the budget");
    first.close().await;
    second.close().await;
    waiting.await.unwrap().unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn after_the_maximum_wait_only_runs_with_processes_continue() {
    let mut fleet = Fleet::new(WarmLimits::default());
    fleet.gate = MemoryGate::for_cgroup(fleet.directories.path(""), Duration::ZERO);
    let active = fleet.run("a");
    let _providers = (started(&active).await, started(&fleet.run("b")).await);
    fleet.set_memory_usage(LIMIT);
    let error = fleet.run("c").start(&kiln()).await.err().unwrap().to_string();
    for part in [
        "Insufficient memory",
        "studio/kiln",
        "1024 MiB",
        "resources.limits.memory",
    ] {
        assert!(error.contains(part), "{error}");
    }
    started(&active).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sigkill_is_reported_as_a_likely_lack_of_memory() {
    Workspace::new().assert_start_fails("kill -9 $$", HINT).await;
    for (signal, has_hint) in [(Signal::KILL, true), (Signal::ABORT, false)] {
        let fleet = Fleet::new(WarmLimits::default());
        let provider = started(&fleet.run("a")).await;
        let settings = config(&provider.schema().await.unwrap().provider.block, &[]);
        kill_process(Pid::from_raw(fleet.starts().pop().unwrap()).unwrap(), signal).unwrap();
        until(|| fleet.directories.running() == 0).await;
        let diags = provider.configure(&settings, false).await;
        assert_eq!(diags[0].detail.contains(HINT), has_hint, "{}", diags[0].detail);
    }
}
