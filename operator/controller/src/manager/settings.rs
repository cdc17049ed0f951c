//! Builds the settings of runs from the operator's flags, and prepares their directories.

use std::{
    ffi::OsString,
    fs::File,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::{Context as _, anyhow, ensure};
use ashlar_controller_runs::run::{
    context::env::SharedResources,
    inputs::{
        credentials::CredentialStore,
        workdir::{self, Workdirs},
    },
};
use ashlar_provider::{
    Launcher, ProcessLimits, Sandbox, SandboxMode, SchemaCache, WarmPool, container_memory_limit,
};
use ashlar_provisioner::{LocalExecPolicy, ProvisionerPolicy};
use ashlar_runner::{AllowedProviders, GracePeriods, Settings};
use ashlar_sources::{EgressPolicy, Fetcher};
use ashlar_store::kube::Presence;
use kube::Client;

use super::{
    args::{OperatorArgs, ProcessArgs},
    installer::installer,
};

const LOCAL_EXEC_DISABLED: &str = "local-exec provisioners are disabled, because they run commands in the operator's \
    Pod. An administrator can enable them with --allow-local-exec (allowLocalExec in the chart).";

/// The directory of `--work-dir`, which this process uses exclusively until the value is dropped.
pub(super) struct WorkRoot {
    runs: PathBuf,
    pub(super) credentials: PathBuf,
    markers: PathBuf,
    providers: PathBuf,
    _lock: File,
}

impl WorkRoot {
    pub(super) fn claim(path: &Path) -> anyhow::Result<Self> {
        let root = create_directory(path)?;
        let lock = File::create(root.join("lock"))
            .with_context(|| format!("--work-dir {} is not writable", root.display()))?;
        lock.try_lock().with_context(|| {
            format!(
                "another operator is using {}; give each its own --work-dir",
                root.display()
            )
        })?;

        // Removes what a killed process left behind.
        let recreate = |name| {
            workdir::remove(&root.join(name));
            create_directory(&root.join(name))
        };
        Ok(Self {
            runs: recreate("run")?,
            credentials: recreate("credentials")?,
            // The files that mark plans in progress must survive a restart, so this directory is not emptied.
            markers: create_directory(&root.join("active"))?,
            // The name is short, because the directory holds Unix sockets, whose paths have a length limit.
            providers: recreate("p")?,
            _lock: lock,
        })
    }
}

fn create_directory(path: &Path) -> anyhow::Result<PathBuf> {
    std::fs::create_dir_all(path)
        .and_then(|()| path.canonicalize())
        .with_context(|| format!("failed to create directory {}", path.display()))
}

/// The validated part of [`SharedResources`] that needs no cluster.
pub(super) struct LocalSettings {
    runner: Settings,
    fetcher: Fetcher,
    grace_periods: GracePeriods,
    workdirs: Arc<Workdirs>,
    markers: PathBuf,
    plan_files_limit: u64,
    read_only: Vec<PathBuf>,
}

impl LocalSettings {
    pub(super) fn new(args: &OperatorArgs, work: &WorkRoot) -> anyhow::Result<Self> {
        Ok(Self {
            runner: runner(args, work)?,
            fetcher: fetcher(args)?,
            grace_periods: grace_periods(args),
            workdirs: Workdirs::new(work.runs.clone(), args.processes.bounds().user),
            markers: work.markers.clone(),
            plan_files_limit: u64::from(args.processes.plan_files_mib) << 20,
            read_only: args.read_only.clone(),
        })
    }

    /// Completes the settings with the clients. The result has no sidecars and reuses no provider processes; the
    /// operator adds both, and a reusable Job adds the reuse.
    pub(super) fn into_resources(
        self,
        client: Client,
        cached_client: Client,
        presence: Presence,
        credentials: CredentialStore,
    ) -> SharedResources {
        SharedResources {
            client,
            cached_client,
            account_client: None,
            markers: self.markers,
            presence,
            runner: self.runner,
            grace_periods: self.grace_periods,
            workdirs: self.workdirs,
            plan_files_limit: self.plan_files_limit,
            read_only: self.read_only,
            sidecars: Default::default(),
            pool: None,
            sharing: None,
            fetcher: self.fetcher.into(),
            credentials,
            apply_credentials: None,
            active_runs: Default::default(),
            precedence: Default::default(),
        }
    }
}

fn runner(args: &OperatorArgs, work: &WorkRoot) -> anyhow::Result<Settings> {
    Ok(Settings {
        installer: installer(args, create_directory(&args.cache_dir)?)?,
        pinned_versions: Default::default(),
        allowed_providers: AllowedProviders(args.allowed_providers.clone()),
        scratch: work.providers.clone(),
        writable: args.writable.clone(),
        launcher: Launcher {
            program: std::env::current_exe().context("failed to locate the operator's executable")?,
            arguments: launcher_arguments(args)?,
        },
        fence: if args.require_fence {
            SandboxMode::Required
        } else {
            SandboxMode::BestEffort
        },
        bounds: process_limits(&args.processes)?,
        inherit_environment: false,
        provisioners: ProvisionerPolicy {
            programs: if args.allow_local_exec {
                LocalExecPolicy::Fenced
            } else {
                LocalExecPolicy::Refused(LOCAL_EXEC_DISABLED)
            },
            reach: EgressPolicy::restricted(args.sources.permit_networks.clone()),
            agent: None,
        },
        turns: Default::default(),
        evaluation: args.evaluation.settings(),
        schemas: Arc::new(SchemaCache::with_directory(args.cache_dir.join("schemas"))),
        // Each run sets the remaining fields for its own Workspace.
        states: None,
        credentials: None,
        warm: None,
        sidecars: Default::default(),
    })
}

/// Resolves symbolic links, if the path exists.
fn resolve(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| path.to_owned())
}

/// The directories with the data of the operator or of Workspaces, which no program may read.
fn private_directories(args: &OperatorArgs) -> Vec<PathBuf> {
    let mut directories = vec![args.work_dir.as_path(), args.cache_dir.as_path()];
    directories.extend(args.sources.source_cache_dir.as_deref());
    directories.extend(args.providers.provider_secret_dir.as_deref());
    directories.extend(["/var/run/secrets", "/proc"].map(Path::new));
    directories.into_iter().map(resolve).collect()
}

/// Adds the directories of `--read-only` to the sandbox of every program.
fn launcher_arguments(args: &OperatorArgs) -> anyhow::Result<Vec<OsString>> {
    let private = private_directories(args);

    let mut arguments = vec!["launch".into()];
    for directory in &args.read_only {
        let resolved = resolve(directory);
        if let Some(private) = private
            .iter()
            .find(|private| private.starts_with(&resolved) || resolved.starts_with(private))
        {
            anyhow::bail!(
                "--read-only {} (readOnlyFolders in the chart) overlaps {}, which has the data of the operator or of other \
                 Workspaces; name only the directory of the tool",
                directory.display(),
                private.display()
            );
        }
        arguments.extend(["--read".into(), directory.into()]);
    }
    Ok(arguments)
}

/// Divides `--provider-grace` into two periods. A provider that is asked to stop abandons its operation, so it first
/// gets half of the time to finish undisturbed. It is then asked to stop, and is killed when the time is up.
fn grace_periods(args: &OperatorArgs) -> GracePeriods {
    let millis = u64::from(args.provider_grace) * 1000;
    GracePeriods {
        ask_after_ms: millis / 2,
        end_after_ms: Some(millis),
    }
}

/// The downloader for sources. Tenants choose source URLs, so it denies loopback and link-local addresses.
fn fetcher(args: &OperatorArgs) -> anyhow::Result<Fetcher> {
    let sources = &args.sources;
    let cache = sources
        .source_cache_dir
        .clone()
        .unwrap_or_else(|| args.cache_dir.join("sources"));
    Fetcher::new(
        cache,
        sources.limits(),
        EgressPolicy::restricted(sources.permit_networks.clone()),
    )
    .map(|fetcher| fetcher.with_public_registry(sources.public_registry))
    .context("failed to set up source downloads")
}

fn process_limits(args: &ProcessArgs) -> anyhow::Result<ProcessLimits> {
    let bounds = args.bounds();
    ensure!(
        bounds.user.is_none() || rustix::process::geteuid().is_root(),
        "--provider-uid requires the operator to run as root; the chart's providers.uid value configures both"
    );

    bounds.cgroup.prepare().map_err(|error| anyhow!(
            "failed to set up cgroups for providers ({error}); make the operator's cgroup writable, or remove the \
             --provider-cgroup-* flags (providers.cgroup in the chart)"))?;
    Ok(bounds)
}

pub(super) fn warm_pool(args: &OperatorArgs) -> anyhow::Result<Option<Arc<WarmPool>>> {
    let limits = args.warm.limits();
    ensure!(
        limits.is_some() || !args.warm.warm_share_for_checks,
        "--warm-share-for-checks needs process reuse; set --warm-idle (warmProviders.idleSeconds in the chart) above 0"
    );
    Ok(limits.map(|limits| WarmPool::new(limits.within(container_memory_limit()))))
}

/// Logs the sandbox level. A missing sandbox does not stop the operator, because sidecars and the built-in provider need none.
pub(super) fn report_sandbox(args: &OperatorArgs) {
    let sandbox = Sandbox::probe();
    match sandbox.check_providers() {
        Ok(()) => tracing::info!(%sandbox, "probed the provider sandbox"),
        Err(error) if args.require_fence => tracing::error!(%sandbox, "providers cannot start: {error}"),
        Err(_) => tracing::warn!(%sandbox, "providers run without a complete sandbox"),
    }
    for limitation in sandbox.limitations() {
        tracing::warn!("the provider sandbox is limited: {limitation}");
    }

    if args.allow_local_exec
        && let Err(error) = sandbox.check_local_exec()
    {
        tracing::error!("{error}");
    }
}
