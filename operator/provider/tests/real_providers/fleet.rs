//! Several Workspaces that share a schema cache, a pool and a simulated cgroup, with a record of every process start.

use std::{collections::BTreeMap, fs, sync::Arc, time::Duration};

use ashlar_addr::Provider as Address;
use ashlar_port::{Provider, ProviderDiag, Providers};
use ashlar_provider::{
    BlockType, LaunchOptions, MemoryGate, Plugins, SandboxMode, SchemaCache, WarmLimits, WarmPool,
};

use crate::{
    KILN, launcher, mirror,
    setup::{
        directories::{self, TestDirectories},
        values::{assert_no_diags, config, text},
    },
    workspace::write_program,
};

/// The memory limit of the simulated cgroup.
pub(crate) const LIMIT: u64 = 1 << 30;

pub(crate) struct Fleet {
    pub(crate) directories: TestDirectories,
    pub(crate) pool: Arc<WarmPool>,
    pub(crate) gate: Arc<MemoryGate>,
    schemas: Arc<SchemaCache>,
}

pub(crate) fn kiln() -> Address {
    KILN.parse().unwrap()
}

impl Fleet {
    pub(crate) fn new(limits: WarmLimits) -> Self {
        let directories = TestDirectories::new();
        fs::write(directories.path("memory.max"), LIMIT.to_string()).unwrap();
        let fleet = Self {
            pool: WarmPool::new(limits),
            gate: MemoryGate::for_cgroup(directories.path(""), Duration::from_secs(3600)),
            schemas: Arc::default(),
            directories,
        };
        fleet.set_memory_usage(0);
        fleet.on_first_start("true");
        fleet
    }

    /// Makes the provider's first process run a shell command before it becomes kiln.
    pub(crate) fn on_first_start(&self, command: &str) {
        let (first, starts) = (self.directories.path("first"), self.directories.path("starts"));
        let binary = self.directories.binary(mirror(), &kiln());
        let script = format!(
            "mkdir {first:?} 2>/dev/null && first=1\necho $$ >> {starts:?}\n\
             if [ -n \"$first\" ]; then {command}; fi\nexec {binary:?}"
        );
        write_program(&self.directories.path("provider"), &script);
    }

    pub(crate) fn set_memory_usage(&self, bytes: u64) {
        // The gate must not see a partly written file.
        fs::write(self.directories.path("next"), bytes.to_string()).unwrap();
        fs::rename(
            self.directories.path("next"),
            self.directories.path("memory.current"),
        )
        .unwrap();
    }

    /// The IDs of all processes so far, including those that only returned a schema.
    pub(crate) fn starts(&self) -> Vec<i32> {
        let starts = fs::read_to_string(self.directories.path("starts")).unwrap_or_default();
        starts.lines().map(|pid| pid.parse().unwrap()).collect()
    }

    pub(crate) fn run(&self, tenant: &str) -> Arc<Plugins> {
        let variables = vec![("KILN_DIR".into(), self.directories.work_dir().into())];
        let options = directories::options(LaunchOptions {
            // A sandboxed schema process could not record its start.
            fence: SandboxMode::Off,
            ..self.directories.launch(launcher(), variables)
        });
        let binaries = BTreeMap::from([(kiln(), self.directories.path("provider").into())]);
        let plugins = directories::plugins(binaries, options, self.schemas.clone());
        let plugins = plugins.with_pool(self.pool.clone(), tenant.into(), Arc::new(()));
        Arc::new(plugins.with_memory_gate(self.gate.clone()))
    }

    /// Validates a pot and configures the provider, as a plan does. Returns the number of processes started for runs.
    pub(crate) async fn plan(&self, tenant: &str, pot: &str) -> u64 {
        let before = self.pool.metrics().started_total();
        let run = self.run(tenant);
        assert_no_diags(validate(&run, pot).await);
        configured(&run).await.close().await;
        run.close().await;
        self.pool.metrics().started_total() - before
    }
}

async fn validate(run: &Plugins, name: &str) -> Vec<ProviderDiag> {
    let (address, mut started) = (kiln(), None);
    let schema = run.schema(&address).await.unwrap();
    let pot = config(
        &schema.resources.get("kiln_pot").unwrap().block,
        &[("name", text(name))],
    );
    let unconfigured = async { Ok(started.insert(run.plain(&address).await?).clone()) };
    let request = BlockType::Resource("kiln_pot");
    let diags = run.validate(&address, request, &pot, unconfigured).await;
    if let Some(provider) = started {
        run.release_unconfigured(&address, provider).await;
    }
    diags.unwrap()
}

async fn configured(run: &Plugins) -> Arc<dyn Provider> {
    let schema = run.schema(&kiln()).await.unwrap();
    let settings = config(&schema.provider.block, &[]);
    if let Some((provider, _)) = run.configured(&kiln(), &settings, false).await {
        return provider;
    }
    let provider = run.start(&kiln()).await.unwrap();
    assert_no_diags(provider.configure(&settings, false).await);
    provider
}
