//! Real providers are reused for identical inputs, and never after a failure.

use std::{collections::BTreeMap, fs, sync::Arc, time::Duration};

use ashlar_addr::Provider as Address;
use ashlar_port::{Provider, Providers};
use ashlar_provider::{Binary, Plugins, SchemaCache, StopReason, WarmLimits, WarmPool};

use crate::{
    KILN, launcher, mirror,
    setup::{
        directories::{self, TestDirectories},
        values::{assert_no_diags, config, text},
    },
};

struct Setup {
    directories: TestDirectories,
    binary: Binary,
    schemas: Arc<SchemaCache>,
    pool: Arc<WarmPool>,
}

impl Setup {
    fn new(limits: WarmLimits) -> Self {
        let directories = TestDirectories::new();
        let binary = directories.binary(mirror(), &address()).into();
        Self {
            directories,
            binary,
            schemas: Arc::default(),
            pool: WarmPool::new(limits),
        }
    }

    /// Creates a run of `tenant` with `variable` in its environment.
    fn run(&self, tenant: &str, variable: &str) -> Plugins {
        let variables = vec![
            ("KILN_DIR".into(), self.directories.work_dir().into()),
            ("MORE".into(), variable.into()),
        ];
        let options = directories::options(self.directories.launch(launcher(), variables));
        let binaries = BTreeMap::from([(address(), self.binary.clone())]);
        directories::plugins(binaries, options, self.schemas.clone()).with_pool(
            self.pool.clone(),
            tenant.into(),
            Arc::new(()),
        )
    }

    fn running(&self) -> usize {
        self.directories.running()
    }

    async fn until_running(&self, count: usize) {
        let reached = async {
            while self.running() != count {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        };
        let reached = tokio::time::timeout(Duration::from_secs(60), reached).await;
        assert!(reached.is_ok(), "{} processes run, not {count}", self.running());
    }
}

fn address() -> Address {
    KILN.parse().unwrap()
}

/// Reuses or starts a configured provider, as the engine does. Also returns whether it was reused.
async fn provider(run: &Plugins) -> (Arc<dyn Provider>, bool) {
    let schema = run
        .schema(&address())
        .await
        .unwrap_or_else(|diags| panic!("{diags}"));
    let settings = config(&schema.provider.block, &[]);
    if let Some((provider, diags)) = run.configured(&address(), &settings, false).await {
        assert_no_diags(diags);
        return (provider, true);
    }
    let provider = run
        .start(&address())
        .await
        .unwrap_or_else(|diags| panic!("{diags}"));
    assert_no_diags(provider.validate_provider(&settings).await);
    assert_no_diags(provider.configure(&settings, false).await);
    (provider, false)
}

#[tokio::test(flavor = "multi_thread")]
async fn next_run_of_a_tenant_reuses_its_processes() {
    let setup = Setup::new(WarmLimits::default());
    for index in 0..5 {
        let run = setup.run("a", "x");
        let (plain, configured) = (run.plain(&address()).await.unwrap(), provider(&run).await);
        assert_eq!(configured.1, index > 0);
        let schema = run.schema(&address()).await.unwrap();
        let block = &schema.resources.get("kiln_pot").unwrap().block;
        let pot = config(block, &[("name", text("a"))]);
        assert_no_diags(plain.validate_resource("kiln_pot", &pot).await);
        plain.close().await;
        configured.0.close().await;
        // A second close has no effect.
        configured.0.close().await;
        run.close().await;
        assert_eq!(setup.running(), 2);
    }
    assert_eq!(setup.pool.metrics().started_total(), 2);
    assert_eq!(setup.pool.metrics().reused_total(), 8);
    assert_eq!(setup.pool.metrics().process_counts(), (0, 2));
    setup.pool.close().await;
    assert_eq!(setup.running(), 0, "closing the pool stops all processes");
    let run = setup.run("a", "x");
    let (provider, _) = provider(&run).await;
    provider.close().await;
    setup.until_running(0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn process_is_not_shared_concurrently_or_across_tenants() {
    let setup = Setup::new(WarmLimits::default());
    let run = setup.run("a", "x");
    let (first, _) = provider(&run).await;
    let (second, was_reused) = provider(&run).await;
    assert!(!was_reused, "the first one is in use");
    first.close().await;
    second.close().await;
    let other = setup.run("b", "x");
    let (others, was_reused) = provider(&other).await;
    assert!(!was_reused);
    others.close().await;
    // The same tenant with another variable.
    let again = setup.run("a", "y");
    setup.until_running(1).await;
    let (fresh, was_reused) = provider(&again).await;
    assert!(!was_reused);
    fresh.close().await;
    assert_eq!(setup.pool.metrics().stopped_total(StopReason::Tenant), 2);
    setup.pool.evict_tenant("a");
    setup.pool.evict_tenant("b");
    setup.until_running(0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn stopped_or_canceled_process_is_not_reused() {
    let setup = Setup::new(WarmLimits::default());
    let run = setup.run("a", "x");
    let (stopped, _) = provider(&run).await;
    stopped.stop().await;
    stopped.close().await;
    let (single_use, was_reused) = provider(&run).await;
    assert!(!was_reused, "the process received a stop request");
    single_use.keep_apart();
    single_use.close().await;
    let (dropped, was_reused) = provider(&run).await;
    assert!(!was_reused, "the configuration must not outlive the run");
    drop(dropped);
    setup.until_running(0).await;
    let (canceled, _) = provider(&run).await;
    let schema = run.schema(&address()).await.unwrap();
    let pot = config(&schema.resources.get("kiln_pot").unwrap().block, &[]);
    let call = canceled.validate_resource("kiln_pot", &pot);
    // Cancel the call before its response arrives.
    assert!(tokio::time::timeout(Duration::ZERO, call).await.is_err());
    canceled.close().await;
    let (last, was_reused) = provider(&run).await;
    assert!(!was_reused, "a call was canceled");
    last.close().await;
    let metrics = setup.pool.metrics();
    for (reason, count) in [
        (StopReason::Stopped, 2),
        (StopReason::Unkept, 1),
        (StopReason::Failed, 1),
    ] {
        assert_eq!(metrics.stopped_total(reason), count, "{reason:?}");
    }
    assert_eq!(metrics.process_counts(), (0, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn crashed_idle_process_is_not_reused() {
    let setup = Setup::new(WarmLimits::default());
    let run = setup.run("a", "x");
    let (first, _) = provider(&run).await;
    first.close().await;
    let mut killed = 0;
    for task in fs::read_dir("/proc/self/task").unwrap() {
        let children = fs::read_to_string(task.unwrap().path().join("children")).unwrap_or_default();
        for pid in children.split_whitespace() {
            let variables = fs::read(format!("/proc/{pid}/environ")).unwrap_or_default();
            let work_dir = setup.directories.work_dir();
            let is_ours = String::from_utf8_lossy(&variables).contains(work_dir.to_str().unwrap());
            if is_ours {
                let pid = rustix::process::Pid::from_raw(pid.parse().unwrap()).unwrap();
                rustix::process::kill_process(pid, rustix::process::Signal::KILL).unwrap();
                killed += 1;
            }
        }
    }
    assert_eq!(killed, 1);
    setup.until_running(0).await;
    let (second, was_reused) = provider(&run).await;
    assert!(!was_reused);
    second.close().await;
    assert_eq!(setup.pool.metrics().stopped_total(StopReason::Crashed), 1);
    let metrics = setup.pool.metrics().exposition();
    assert!(
        metrics.contains("\nashlar_provider_restarted_total 1\n"),
        "{metrics}"
    );
}
