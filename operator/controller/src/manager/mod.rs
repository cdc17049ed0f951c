//! The operator process: validates its settings, wires the reconciler to an executor, and shuts down gracefully.

pub(crate) mod args;
pub(crate) mod evaluation;
mod export;
mod http;
mod installer;
pub(crate) mod job;
mod process;
mod provider_cache;
mod rescue;
mod retained_states;
mod settings;
pub(crate) mod uninstall;
mod validation;
mod watches;

use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use anyhow::Context as _;
use ashlar_controller_integrations::{
    repository::{HostReviews, webhook},
    task::Services,
};
use ashlar_controller_model::{kubeconfig::cluster_entry, workspace_ref::WorkspaceRef};
use ashlar_controller_reconciler::{
    cluster::{
        cache::ApiCache,
        membership::Membership,
        protection::{NamespaceProtection, ProtectionSettings},
        service_accounts::{ServiceAccountMode, ServiceAccounts},
        trigger::{ReconcileTrigger, Scope},
    },
    resolve::{
        Capabilities,
        execution::{JobMode, JobPolicy},
        preview::PreviewPolicy,
    },
    workspace::{
        context::{Context, Options},
        reconcile,
    },
};
use ashlar_controller_runs::{
    executor::{
        Executor,
        dispatch::Dispatcher,
        in_process::{ConcurrencyLimits, InProcessExecutor},
        job::JobExecutor,
        preview::PreviewExecutor,
    },
    run::{
        credentials::CredentialStore,
        env::SharedResources,
        queue::{CheckPolicy, FairQueue},
        sharing::Sharing,
    },
};
use ashlar_controller_telemetry::{metrics::Metrics, otlp::TraceSpan};
use ashlar_provider::{WarmPool, container_memory_limit};
use ashlar_sources::{ApiClient, EgressPolicy};
use ashlar_store::kube::{OperatorKey, Presence};
use kube::{Client, Config};
use tokio::{sync::watch, task::JoinSet};

use self::{
    args::OperatorArgs,
    export::Exporter,
    http::Readiness,
    process::{clients, shutdown_signal, store_error},
    settings::{LocalSettings, WorkRoot},
    watches::Watches,
};

/// Runs the operator until SIGTERM or SIGINT.
///
/// After the signal no run starts. Provider operations in progress finish, their results are stored, and the state locks are
/// released before this function returns.
pub async fn run(args: OperatorArgs) -> anyhow::Result<()> {
    let mut shutdown = shutdown_signal().context("failed to install signal handlers")?;
    // Invalid settings stop the process before it creates anything in the cluster.
    let work = WorkRoot::claim(&args.work_dir)?;
    let run_settings = LocalSettings::new(&args, &work)?;
    settings::report_sandbox(&args);
    let sidecars = args.offered_sidecars()?;
    let warm_limits = args.warm.limits();
    let shared_checks = args.warm.warm_share_for_checks;
    anyhow::ensure!(
        warm_limits.is_some() || !shared_checks,
        "--warm-share-for-checks needs process reuse; set --warm-idle (warmProviders.idleSeconds in the chart) above 0"
    );
    let pool = warm_limits.map(|limits| WarmPool::new(limits.within(container_memory_limit())));
    let metrics = Arc::new(Metrics::new(pool.clone()));
    let traces = args.otlp_endpoint.as_deref().map(Exporter::traces).transpose()?;
    let events = args.events_address.as_deref().map(Exporter::events).transpose()?;
    let scopes = scopes(&args);
    let readiness = Readiness::new(scopes.clone());
    let _servers = http::serve([
        (args.health_address, http::probes(readiness.clone())),
        (args.metrics_address, http::metrics(metrics.clone())),
    ])
    .await?;

    let config = Config::infer()
        .await
        .context("failed to load a kubeconfig or in-cluster configuration")?;
    let credentials = CredentialStore::new(work.credentials.clone(), &config, None);
    let job_settings = (args.jobs.jobs != JobMode::Disabled)
        .then(|| job::settings::source(&args, cluster_entry(&config)))
        .transpose()?;
    let (client, watch_client) = clients(config)?;
    let cache = ApiCache::default();
    let (client, cached_client) = (cache.uncached(&client), cache.cached(&client));
    let name = args.replica_id.clone().unwrap_or_else(host_name);
    let presence = Presence::announce(&client, &args.operator_namespace, &name)
        .await
        .map_err(store_error)?;
    let key = OperatorKey::load_or_create(&client, &args.operator_namespace, &args.key_secret)
        .await
        .map_err(store_error)?;

    let (trigger, requests) = ReconcileTrigger::new(&scopes);
    let resources = Arc::new(SharedResources {
        sidecars: sidecars.clone(),
        pool: pool.clone(),
        sharing: shared_checks.then(Sharing::default),
        ..run_settings.into_resources(
            [client.clone(), cached_client.clone()],
            presence.clone(),
            credentials,
        )
    });
    let plans = plan_queue(&args, &metrics);
    let executor = executor(
        &args,
        resources.clone(),
        plans.clone(),
        &metrics,
        traces.as_ref(),
        trigger.clone(),
    );
    let provider_cache = provider_cache::start(&args.jobs, &key, &cached_client, &resources.runner).await?;
    let (tickets, _provider_cache) = provider_cache.unzip();
    let jobs = job_settings.map(|settings| {
        // "jobs" is not a valid UID, so no Workspace has the same keys.
        let keys = key.workspace("jobs");
        Arc::new(JobExecutor {
            client: client.clone(),
            cached_client: cached_client.clone(),
            sign: Box::new(move |bytes: &[u8]| keys.keyed_hash(bytes)),
            settings,
            tickets,
        })
    });
    let dispatcher: Arc<dyn Executor> = match jobs.clone() {
        None => executor.clone(),
        Some(jobs) => Arc::new(Dispatcher {
            local: executor.clone(),
            jobs,
        }),
    };
    let previews = PreviewExecutor {
        resources,
        plans: FairQueue::with_metrics(args.concurrency_preview.into(), Some(metrics.queue("preview"))),
        comparisons: FairQueue::new(args.concurrency_preview.into()),
        jobs,
    };
    let http = ApiClient::new(EgressPolicy::restricted(args.sources.permit_networks.clone()))
        .context("failed to set up the client for Git hosts and notifications")?;
    let protection = namespace_protection(&args, &client, &scopes);
    let options = Options {
        replica: presence.id().to_owned(),
        protects_namespaces: args.protect_namespaces,
        namespace_protection: protection.clone(),
        operator_namespace: args.operator_namespace.clone(),
        capabilities: Capabilities {
            sidecars,
            shared_checks,
            jobs: JobPolicy {
                mode: args.jobs.jobs,
                allowed_images: args.jobs.job_allowed_images.clone(),
            },
            previews: PreviewPolicy {
                requires_identity: args.previews_require_identity,
                requires_jobs: args.previews_require_jobs,
            },
        },
        service_accounts: ServiceAccounts::new(
            &client,
            args.service_accounts,
            args.service_account_names.clone(),
        )
        .await
        .context("failed to determine the operator's username")?,
        allow_cross_namespace_refs: args.sources.allow_cross_namespace_refs,
        admission_policy: args.approvals.admission_policy.clone(),
        admission: ashlar_controller_reconciler::policy::Admission {
            restricts_spec: args.approvals.restricted_spec,
            automation_users: args.approvals.automation_users.clone(),
        },
        require_policy_access: args.approvals.require_policy_access,
        review_reader: Some(Arc::new(HostReviews {
            client: client.clone(),
            http: http.clone(),
        })),
        metrics,
        notifications: events.as_ref().map(|events| events.queue.clone()),
    };
    let context = Arc::new(Context::new(
        client.clone(),
        cached_client,
        key.clone(),
        dispatcher,
        options,
    ));
    let services = Arc::new(Services {
        context: context.clone(),
        http,
        previews,
        console: args.console_url.clone(),
        serves_webhooks: args.webhook_address.is_some(),
        label_selector: args.watch_label_selector.clone(),
    });
    let _webhooks = http::serve([(
        args.webhook_address,
        webhook::router(services.clone(), scopes.clone()),
    )])
    .await?;

    tracing::info!(replica = presence.id(), "starting the operator");
    let mut maintenance: JoinSet<_> = pool.iter().map(|pool| pool.clone().run_eviction()).collect();
    maintenance.spawn(plans.adapt(pool.clone()));
    maintenance.spawn(process::release_free_memory());
    let counts = args
        .metrics_address
        .iter()
        .map(|_| retained_states::report(context.clone(), scopes.clone()));
    let _retained_states: JoinSet<_> = counts.collect();
    let _protection_watches = protection
        .as_ref()
        .map(|protection| protection.watch(&watch_client));
    let annotating: JoinSet<_> = protection
        .iter()
        .map(|protection| protection.clone().maintain())
        .collect();
    let mut membership = Membership::new(&client, &args.operator_namespace, &group(&args, &scopes), &name);
    // Find the other replicas first, or this replica would briefly claim every Workspace.
    membership.observe(&context.ownership).await;
    let (stop_watches, watches_stopped) = watch::channel(false);
    let watches = Watches {
        context: context.clone(),
        client: watch_client,
        cache,
        trigger,
        readiness: readiness.clone(),
        service_accounts: args.service_accounts != ServiceAccountMode::Disabled,
        jobs: args.jobs.jobs != JobMode::Disabled,
        rescue: args.protect_namespaces.then(|| {
            Arc::new(rescue::StateRescue {
                client: client.clone(),
                key,
                presence: presence.clone(),
                operator_namespace: args.operator_namespace.clone(),
                binding: args.rescue_binding.clone(),
                scopes: scopes.clone(),
                pending: Default::default(),
            })
        }),
        label_selector: args.watch_label_selector.clone(),
        shutdown: watches_stopped,
    };
    let grace = args
        .shutdown_grace
        .map(|seconds| Duration::from_secs(seconds.into()));
    let (stop_tasks, tasks_stopped) = watch::channel(false);
    let tasks = watches.serve_integrations(&services, &scopes, &tasks_stopped);
    let lifecycle = async {
        let serve = async {
            // A replica that cannot list Workspaces must not take any from the others.
            tokio::select! {
                () = readiness.wait() => {}
                () = membership.follow(&context.ownership) => {}
            }
            membership.maintain(&context.ownership).await
        };
        tokio::select! {
            () = serve => {}
            _ = shutdown.wait_for(|requested| *requested) => {}
        }
        tracing::info!("shutting down; waiting for active runs");
        // Stop annotating namespaces now, to avoid competing with a new replica that has other settings.
        drop(annotating);
        let hand_over = async {
            context.draining.store(true, Ordering::SeqCst);
            stop_tasks.send_replace(true);
            membership.leave().await;
            tasks.join_all().await;
        };
        // The reconciler keeps running meanwhile, and publishes each result when its run finishes.
        tokio::join!(biased; executor.drain(grace), hand_over);
        stop_watches.send_replace(true);
    };
    tokio::join!(watches.run(requests), lifecycle);

    // A reconcile that was in progress may have started another run.
    executor.drain(grace).await;
    if let Some(pool) = &pool {
        pool.close().await;
    }
    for workspace in executor.workspaces() {
        report_last_run(&context, &workspace).await;
    }
    if let Some(protection) = &protection {
        protection.flush().await;
    }
    presence.leave().await.map_err(store_error)?;
    if let Some(traces) = traces {
        traces.close().await;
    }
    if let Some(events) = events {
        events.close().await;
    }
    tracing::info!("the operator has stopped");
    Ok(())
}

fn plan_queue(args: &OperatorArgs, metrics: &Metrics) -> Arc<FairQueue> {
    let slots = args.concurrency_plan;
    // An administrator who has lowered the limit may be protecting a cloud API.
    let default = if slots < 8 { 0 } else { slots * 4 };
    let checks = CheckPolicy {
        extra_slots: args.concurrency_check.unwrap_or(default).into(),
        shares_providers: args.warm.warm_share_for_checks,
    };
    FairQueue::with_checks(slots.into(), checks, Some(metrics.queue("plan")))
}

fn executor(
    args: &OperatorArgs,
    resources: Arc<SharedResources>,
    plan: Arc<FairQueue>,
    metrics: &Metrics,
    traces: Option<&Exporter<TraceSpan>>,
    trigger: ReconcileTrigger,
) -> Arc<InProcessExecutor> {
    let slots = |lane, count: u16| FairQueue::with_metrics(count.into(), Some(metrics.queue(lane)));
    let limits = ConcurrencyLimits {
        fetch: slots("fetch", args.concurrency_fetch),
        replicate: slots("replicate", args.concurrency_fetch),
        plan,
        apply: slots("apply", args.concurrency_apply),
    };
    let spans = traces.map(|traces| traces.queue.clone());
    Arc::new(InProcessExecutor::new(
        resources,
        limits,
        spans,
        move |workspace| trigger.send(&workspace.namespace, &workspace.name),
    ))
}

fn namespace_protection(
    args: &OperatorArgs,
    client: &Client,
    scopes: &[Scope],
) -> Option<Arc<NamespaceProtection>> {
    let settings = ProtectionSettings {
        prefix: args.namespace_annotation_prefix.clone()?,
        operator_namespace: args.operator_namespace.clone(),
        scopes: scopes.to_vec(),
        label_selector: args.watch_label_selector.clone(),
        jobs_by_default: matches!(args.jobs.jobs, JobMode::Default | JobMode::Required),
    };
    Some(Arc::new(NamespaceProtection::new(client.clone(), settings)))
}

fn scopes(args: &OperatorArgs) -> Vec<Scope> {
    let mut scopes: Vec<_> = args.namespaces.iter().cloned().map(Some).collect();
    scopes.sort();
    scopes.dedup();
    if scopes.is_empty() { vec![None] } else { scopes }
}

/// Identifies the group of replicas that watch the same Workspaces and divide them among themselves.
fn group(args: &OperatorArgs, scopes: &[Scope]) -> String {
    serde_json::json!([args.key_secret, scopes, args.watch_label_selector]).to_string()
}

async fn report_last_run(context: &Context, WorkspaceRef { namespace, name, .. }: &WorkspaceRef) {
    for _ in 0..3 {
        let Err(error) = reconcile(context, namespace, name).await else {
            return;
        };
        tracing::warn!(%error, namespace, name, "failed to record the result of a run");
    }
}

fn host_name() -> String {
    rustix::system::uname().nodename().to_string_lossy().into_owned()
}
