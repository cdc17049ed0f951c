//! The operator as a process: wires the controller, runs it until it is told to end, and ends in order.

use std::{
    collections::BTreeMap,
    fs::File,
    path::{Path, PathBuf},
    sync::{Arc, atomic::AtomicBool},
    time::Duration,
};

use anyhow::{Context as _, anyhow};
use ashlar_diag::Diags;
use ashlar_provider::{Bounds, Fence, Launcher, Sandbox, SchemaCache, WarmPool};
use ashlar_provisioner::{LocalPrograms, Rules};
use ashlar_runner::{Patience, Settings};
use ashlar_sources::{Fetcher, Reach};
use ashlar_store::kube::{OperatorKey, Presence};
use futures::channel::mpsc;
use kube::{Client, Config};
use tokio::{
    signal::unix::{SignalKind, signal},
    sync::{Semaphore, watch},
    task::JoinSet,
};

use crate::{
    args::{OperatorArgs, ProcessArgs},
    context::{Context, Pokes},
    events::Events,
    flux::Kinds,
    http::{self, Readiness},
    index::Index,
    installing,
    message::{Secrets, errors},
    pass::pass,
    polls::Polls,
    registry::{Registry, Sight},
    watches::{control, watch_sources},
    workdir::{self, Workdirs},
};

/// Looks at states at once.
const LOOKS: usize = 8;
/// How long the API server may be silent in a call.
const CALL_LIMIT: Duration = Duration::from_secs(60);

/// Runs the operator until SIGTERM or SIGINT. Then nothing new is started; providers at work finish, their results are
/// kept, and locks are given back before it returns.
pub async fn run(args: OperatorArgs) -> anyhow::Result<()> {
    let stopping = stopped()?;
    // Invalid settings stop the process before it creates anything in the cluster.
    let (settings, run_folder, _own) = settings(&args)?;
    report_sandbox(&args);
    let sidecars = args.offered_sidecars()?;
    let fetcher = fetcher(&args)?;
    let warm = args.warm.limits().map(WarmPool::new);
    let readiness = Readiness::new(namespaces(&args));
    let _servers = http::serve([
        (args.health_address, http::probes(readiness.clone())),
        (args.metrics_address, http::metrics(warm.clone())),
    ])
    .await?;
    let mut config = Config::infer().await.context("the cluster is not told")?;
    let watching = Client::try_from(config.clone()).context("the cluster cannot be reached")?;
    // A call that is never answered must not hold up a run; a watch may be silent for long.
    config.read_timeout = Some(CALL_LIMIT);
    let client = Client::try_from(config).context("the cluster cannot be reached")?;
    let name = args.replica_id.clone().unwrap_or_else(host_name);
    let presence = Presence::announce(&client, &args.operator_namespace, &name)
        .await
        .map_err(told)?;
    let key = OperatorKey::load_or_create(&client, &args.operator_namespace, &args.key_secret)
        .await
        .map_err(told)?;
    let mut pokes = BTreeMap::new();
    let mut poked = Vec::new();
    for namespace in namespaces(&args) {
        let (sender, receiver) = mpsc::unbounded();
        pokes.insert(namespace.clone(), sender);
        poked.push((namespace, receiver));
    }
    let context = Arc::new(Context {
        events: Events::new(client.clone(), presence.id()),
        inherited_retries: Default::default(),
        settings,
        // A call that is soon at its end is let be; a provider that is asked to stop breaks off in the middle.
        patience: Patience {
            ask_after_ms: u64::from(args.provider_grace) * 500,
            end_after_ms: Some(u64::from(args.provider_grace) * 1000),
        },
        workdirs: Workdirs::new(run_folder, args.processes.bounds().user),
        plan_files_limit: u64::from(args.processes.plan_files_mib) << 20,
        sidecars,
        warm,
        client,
        key,
        presence,
        registry: Arc::new(Registry::default()),
        index: Arc::new(Index::default()),
        fetcher,
        fetch_permits: Arc::new(Semaphore::new(args.concurrency_fetch.into())),
        polls: Polls::default(),
        kinds: Kinds::default(),
        cross_namespace: args.sources.allow_cross_namespace_refs,
        looks: Semaphore::new(LOOKS),
        plan_permits: Arc::new(Semaphore::new(args.concurrency_plan.into())),
        apply_permits: Arc::new(Semaphore::new(args.concurrency_apply.into())),
        locks: Default::default(),
        pokes: Pokes(Arc::new(pokes)),
        draining: AtomicBool::new(false),
    });
    tracing::info!(replica = context.presence.id(), "the operator starts");
    let mut beside = JoinSet::new();
    if let Some(warm) = &context.warm {
        beside.spawn(warm.clone().tend());
    }
    let sources = watch_sources(&context, &watching, &namespaces(&args));
    control(&context, &watching, poked, stopping, &readiness).await;
    drop(sources);
    tracing::info!("the operator waits for its runs");
    context.registry.drain().await;
    if let Some(warm) = &context.warm {
        warm.close().await;
    }
    drop(beside);
    publish_last(&context).await;
    context.presence.clone().leave().await.map_err(told)?;
    tracing::info!("the operator has ended");
    Ok(())
}

/// Logs the sandbox level. A missing sandbox does not stop the operator, because sidecars and the built-in provider need none.
fn report_sandbox(args: &OperatorArgs) {
    let sandbox = Sandbox::probe();
    match sandbox.check_providers() {
        Ok(()) => tracing::info!(%sandbox, "probed the provider sandbox"),
        Err(error) if args.require_fence => tracing::error!(%sandbox, "providers cannot start: {error}"),
        Err(_) => tracing::warn!(%sandbox, "providers run without a complete sandbox"),
    }
    if args.allow_local_exec
        && let Err(error) = sandbox.check_local_exec()
    {
        tracing::error!("{error}");
    }
}

/// `None` stands for all.
fn namespaces(args: &OperatorArgs) -> Vec<Option<String>> {
    if args.namespaces.is_empty() {
        vec![None]
    } else {
        let mut named: Vec<_> = args.namespaces.iter().cloned().map(Some).collect();
        named.sort();
        named.dedup();
        named
    }
}

/// Results of the last runs still go into statuses.
async fn publish_last(context: &Arc<Context>) {
    for (uid, reference) in context.registry.left() {
        let Sight::Ended(_) = context.registry.look(&uid) else {
            continue;
        };
        for _ in 0..3 {
            match pass(reference.clone(), context.clone()).await {
                Ok(_) => break,
                Err(error) => {
                    tracing::warn!(%error, name = reference.name, "the result of a run is not shown yet")
                }
            }
        }
    }
}

/// What fetches sources. Whoever writes a Workspace chooses where from: not from this machine and the cloud's own places.
fn fetcher(args: &OperatorArgs) -> anyhow::Result<Fetcher> {
    let folder = &args.sources.source_cache_dir;
    let folder = folder.clone().unwrap_or_else(|| args.cache_dir.join("sources"));
    let reach = Reach::guarded(args.sources.permit_networks.clone());
    Fetcher::new(folder, args.sources.limits(), reach).context("sources cannot be fetched")
}

/// Makes the folders. The work folder is this process's own as long as it keeps the file.
fn settings(args: &OperatorArgs) -> anyhow::Result<(Settings, PathBuf, File)> {
    let make = |path: &Path| {
        std::fs::create_dir_all(path)
            .with_context(|| format!("the folder {} cannot be made", path.display()))?;
        path.canonicalize()
            .with_context(|| format!("the folder {} cannot be found", path.display()))
    };
    let work = make(&args.work_dir)?;
    let own = File::create(work.join("lock")).context("the work folder cannot be written to")?;
    own.try_lock().with_context(|| {
        format!(
            "another operator works in {}: give each its own --work-dir",
            work.display()
        )
    })?;
    // What a process that was killed left there, which nobody else removes.
    for left in ["run", "p"] {
        workdir::remove(&work.join(left));
    }
    let run_folder = make(&work.join("run"))?;
    let settings = Settings {
        installer: installing::installer(args, make(&args.cache_dir)?)?,
        scratch: make(&work.join("p"))?,
        writable: args.writable.clone(),
        launcher: Launcher {
            program: std::env::current_exe().context("this program's own file cannot be found")?,
            arguments: vec!["launch".into()],
        },
        fence: if args.require_fence {
            Fence::Required
        } else {
            Fence::BestEffort
        },
        bounds: bounds(&args.processes)?,
        inherit_environment: false,
        provisioners: Rules {
            programs: if args.allow_local_exec {
                LocalPrograms::Fenced
            } else {
                LocalPrograms::Refused(
                    "A local-exec provisioner would run a program inside the operator. Whoever runs the operator can allow \
                     that with --allow-local-exec (the chart's allowLocalExec).",
                )
            },
            reach: Reach::guarded(args.sources.permit_networks.clone()),
            agent: None,
        },
        // Each namespace has its own: see `Context::settings_in`.
        states: None,
        warm: None,
        // Each namespace has its own of them: see `Context::settings_for`.
        sidecars: Default::default(),
        turns: Default::default(),
        schemas: Arc::new(SchemaCache::kept_in(args.cache_dir.join("schemas"))),
    };
    Ok((settings, run_folder, own))
}

/// What providers are held to. The kernel lets nobody but root start them as another user.
fn bounds(args: &ProcessArgs) -> anyhow::Result<Bounds> {
    let bounds = args.bounds();
    if bounds.user.is_some() && !rustix::process::geteuid().is_root() {
        return Err(anyhow!(
            "providers can have a user of their own only where the operator runs as root: run it so, or leave --provider-uid out \
             (the chart's providers.uid does both)"
        ));
    }
    bounds.cgroup.prepare().map_err(|error| {
        anyhow!(
            "providers cannot be given control groups ({error}): run the operator where it may write to its own control group, or \
             leave --provider-cgroup-* out (providers.cgroup in the chart)"
        )
    })?;
    Ok(bounds)
}

/// Becomes true on the first signal to end.
fn stopped() -> anyhow::Result<watch::Receiver<bool>> {
    let mut terminate = signal(SignalKind::terminate()).context("signals cannot be received")?;
    let mut interrupt = signal(SignalKind::interrupt()).context("signals cannot be received")?;
    let (sender, receiver) = watch::channel(false);
    tokio::spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        // Nobody listens once the operator has ended.
        let _ = sender.send(true);
    });
    Ok(receiver)
}

fn host_name() -> String {
    rustix::system::uname().nodename().to_string_lossy().into_owned()
}

fn told(diags: Diags) -> anyhow::Error {
    anyhow!(errors(&diags, &Default::default(), &Secrets::default()))
}
