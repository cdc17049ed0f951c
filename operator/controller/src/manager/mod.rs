//! The operator process: validates its settings, wires the reconciler to an executor, and shuts down gracefully.
//!
//! Each Workspace has one owner among the live replicas. Ownership only divides the work. If replicas disagree about an
//! owner, the state's Lease still prevents concurrent runs. Every replica maintains the annotations of namespaces and
//! the status of other kinds.
//!
//! | Module | Purpose |
//! |---|---|
//! | `args`, `evaluation` | The flags |
//! | `settings`, `installer` | Turn the flags into the settings of runs and of provider installation |
//! | `lifecycle` | Runs the started operator, and stops its parts in order |
//! | `watches` | Watches the cluster, and triggers reconciles |
//! | `validation` | Writes the status of PlanPolicies, provider configurations, and objects without a Workspace |
//! | `rescue`, `retained_states` | Move the states out of deleted namespaces, and count the states without a Workspace |
//! | `access` | Reports whether this replica can list and watch its objects |
//! | `http`, `export` | Serve the probes and metrics, and send traces and events |
//! | `checks` | Starts the checker for the checks of PlanPolicies |
//! | `job` | The process in a Job's Pod, and the settings that it inherits |
//! | `provider_cache` | Sends the operator's providers and schemas to Jobs |
//! | `process` | API clients, signals, the test clock and the heap |
//! | `uninstall` | The chart's pre-delete hook |

mod access;
pub(crate) mod args;
pub(crate) mod checks;
pub(crate) mod evaluation;
mod export;
mod http;
mod installer;
pub(crate) mod job;
mod lifecycle;
mod process;
mod provider_cache;
mod rescue;
mod retained_states;
mod settings;
pub(crate) mod uninstall;
mod validation;
mod watches;

use std::{collections::BTreeMap, sync::Arc};

use anyhow::Context as _;
use ashlar_addr::Provider;
use ashlar_controller_integrations::{
    repository::{GateReader, webhook},
    task::Services,
};
use ashlar_controller_model::{gate::check::Checker, kubernetes::kubeconfig::cluster_entry};
use ashlar_controller_reconciler::{
    cluster::{
        inputs::service_accounts::ServiceAccounts,
        protection::{NamespaceProtection, ProtectionSettings},
        requests::cache::ApiCache,
        watches::trigger::ReconcileTrigger,
    },
    resolve::{
        Capabilities,
        execution::{JobMode, JobPolicy},
        preview::PreviewPolicy,
    },
    workspace::context::{Context, Options},
};
use ashlar_controller_runs::{
    executor::{
        Executor,
        dispatch::Dispatcher,
        in_process::{ConcurrencyLimits, InProcessExecutor},
        job::{JobExecutor, QuotaQueue, Reuse},
        preview::PreviewExecutor,
    },
    run::{
        context::env::SharedResources,
        inputs::credentials::{CredentialStore, TokenSource},
        queue::{CheckPolicy, FairQueue},
        reuse::sharing::Sharing,
    },
};
use ashlar_controller_telemetry::{metrics::Metrics, otlp::TraceSpan, problems::Unwatched, queue::Lane};
use ashlar_provider::Sidecar;
use ashlar_sources::{ApiClient, EgressPolicy};
use ashlar_store::kube::{OperatorKey, Presence};
use futures::future::OptionFuture;
use kube::{Client, Config};
use tokio::sync::mpsc;

use self::{
    args::OperatorArgs,
    checks::CheckSettings,
    export::Exporter,
    http::Readiness,
    lifecycle::Operator,
    process::{clients, follow_test_clock, shutdown_signal, store_error},
    settings::{LocalSettings, WorkRoot, warm_pool},
};

/// Runs the operator until SIGTERM or SIGINT.
///
/// After the signal no run starts. Provider operations in progress finish, their results are stored, and the state locks are
/// released before this function returns.
pub async fn run(args: OperatorArgs) -> anyhow::Result<()> {
    let shutdown = shutdown_signal().context("failed to install signal handlers")?;

    // Invalid settings stop the process before it creates anything in the cluster.
    if let Some(path) = &args.test_clock {
        follow_test_clock(path)?;
    }
    let work = WorkRoot::claim(&args.work_dir)?;
    let run_settings = LocalSettings::new(&args, &work)?;
    settings::report_sandbox(&args);
    let sidecars = args.offered_sidecars()?;
    let checks = CheckSettings::new(&args)?;

    let pool = warm_pool(&args)?;
    let metrics = Arc::new(Metrics::new(pool.clone()));
    let traces = args.otlp_endpoint.as_deref().map(Exporter::traces).transpose()?;
    let events = args.events_address.as_deref().map(Exporter::events).transpose()?;

    // The probes and metrics are served before the first request to the cluster.
    let scopes = args.scopes();
    let readiness = Readiness::new(scopes.clone());
    for scope in &scopes {
        metrics
            .problems
            .set_unwatched(scope.clone(), Some(Unwatched::Workspaces));
    }
    let _servers = http::serve([
        (args.health_address, http::probes(readiness.clone())),
        (args.metrics_address, http::metrics(metrics.clone())),
    ])
    .await?;

    let config = Config::infer()
        .await
        .context("failed to load a kubeconfig or in-cluster configuration")?;
    let credentials = CredentialStore::new(work.credentials.clone(), &config, TokenSource::Requested)
        .with_owner(args.processes.bounds().user);
    let job_settings = (args.jobs.jobs != JobMode::Disabled)
        .then(|| job::settings::source(&args, cluster_entry(&config)))
        .transpose()?;
    let (client, watch_client) = clients(config)?;
    let cache = ApiCache::default();
    let cached_client = cache.cached(&client);
    let client = cache.uncached(&client);

    let name = args.replica_id.clone().unwrap_or_else(host_name);
    let presence = Presence::announce(&client, &args.operator_namespace, &name).await;
    let presence = presence.map_err(store_error)?;
    let key = OperatorKey::load_or_create(&client, &args.operator_namespace, &args.key_secret).await;
    let key = key.map_err(store_error)?;

    let (trigger, requests) = ReconcileTrigger::new(&scopes);
    let resources = Arc::new(SharedResources {
        sidecars: sidecars.clone(),
        pool: pool.clone(),
        sharing: args.warm.warm_share_for_checks.then(Sharing::default),
        ..run_settings.into_resources(
            client.clone(),
            cached_client.clone(),
            presence.clone(),
            credentials,
        )
    });

    let plans = plan_queue(&args, &metrics);
    let spans = traces.as_ref().map(|traces| traces.queue.clone());
    let executor = executor(&args, &resources, &plans, &metrics, spans, trigger.clone());

    let provider_cache = provider_cache::start(&args.jobs, &key, &cached_client, &resources.runner).await?;
    let (tickets, _provider_cache) = provider_cache.unzip();
    let jobs = job_settings.map(|settings| {
        // The key that signs for Jobs is derived like the keys of a Workspace, with "jobs" in place of the UID. That is
        // not a valid UID, so no Workspace has the same keys.
        let keys = key.workspace("jobs");
        let trigger = trigger.clone();
        Arc::new(JobExecutor {
            client: client.clone(),
            cached_client: cached_client.clone(),
            sign: Box::new(move |bytes: &[u8]| keys.keyed_hash(bytes)),
            settings,
            tickets,
            reuse: args.jobs.job_reuse.then(Reuse::default),
            quota: QuotaQueue::new(client.clone(), watch_client.clone(), move |workspace| {
                trigger.send(&workspace.namespace, &workspace.name);
            }),
        })
    });
    let dispatcher = dispatcher(executor.clone(), jobs.clone());

    let previews = PreviewExecutor {
        resources,
        plans: FairQueue::with_metrics(
            args.concurrency_preview.into(),
            Some(metrics.queue(Lane::Preview)),
        ),
        comparisons: FairQueue::new(args.concurrency_preview.into()),
        jobs,
    };

    let http = ApiClient::new(EgressPolicy::restricted(args.sources.permit_networks.clone()))
        .context("failed to set up the client for Git hosts and notifications")?;
    let checks = OptionFuture::from(checks.map(|checks| checks.start(&client, &key))).await;
    let (checker, _checks) = checks.transpose()?.unzip();

    let options = Options {
        checker: checker.clone().map(|checker| checker as Arc<dyn Checker>),
        notifications: events.as_ref().map(|events| events.queue.clone()),
        revision_reader: Some(previews.resources.clone()),
        ..options(&args, &client, &http, &presence, sidecars, metrics).await?
    };
    let context = Context::new(client, cached_client, key.clone(), dispatcher, options);
    let services = Arc::new(Services {
        context: Arc::new(context),
        http,
        previews,
        console: args.console_url.clone(),
        serves_webhooks: args.webhook_address.is_some(),
        label_selector: args.watch_label_selector.clone(),
    });

    let _progress =
        checker.map(|checker| checks::forward_progress(&checker, services.context.clone(), trigger.clone()));
    let webhooks = webhook::router(
        services.clone(),
        scopes.clone(),
        args.checks.checks_namespace.clone(),
    );
    let _webhooks = http::serve([(args.webhook_address, webhooks)]).await?;

    let operator = Operator {
        args,
        name,
        services,
        watch_client,
        cache,
        key,
        presence,
        readiness,
        executor,
        plans,
        pool,
    };
    operator.serve(trigger, requests, shutdown).await?;

    OptionFuture::from(traces.map(Exporter::close)).await;
    OptionFuture::from(events.map(Exporter::close)).await;
    tracing::info!("the operator has stopped");
    Ok(())
}

/// The executor for the reconciler. If Jobs are enabled, it passes each run either to a Job or to this process.
fn dispatcher(local: Arc<InProcessExecutor>, jobs: Option<Arc<JobExecutor>>) -> Arc<dyn Executor> {
    match jobs {
        None => local,
        Some(jobs) => Arc::new(Dispatcher { local, jobs }),
    }
}

/// The reconciler's options, without the checker, notifications and the revision reader.
async fn options(
    args: &OperatorArgs,
    client: &Client,
    http: &ApiClient,
    presence: &Presence,
    sidecars: BTreeMap<Provider, Sidecar>,
    metrics: Arc<Metrics>,
) -> anyhow::Result<Options> {
    Ok(Options {
        replica: presence.id().to_owned(),
        protects_namespaces: args.protect_namespaces,
        namespace_protection: namespace_protection(args, client),
        operator_namespace: args.operator_namespace.clone(),
        capabilities: Capabilities {
            sidecars,
            shared_checks: args.warm.warm_share_for_checks,
            reuses_jobs: args.jobs.job_reuse,
            requires_landlock: job::settings::requires_landlock(args),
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
            client,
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
        host_reader: Some(Arc::new(GateReader::new(client.clone(), http.clone()))),
        revision_reader: None,
        checker: None,
        metrics,
        notifications: None,
    })
}

/// The queue of plans. "Checks" here are the periodic drift checks, not the checks of PlanPolicies.
fn plan_queue(args: &OperatorArgs, metrics: &Metrics) -> Arc<FairQueue> {
    /// By default, periodic checks get this many additional slots for each slot of `--concurrency-plan`.
    const CHECK_SLOTS_PER_PLAN_SLOT: u16 = 4;
    /// If `--concurrency-plan` is below this, checks get no additional slots by default, because the administrator may
    /// have lowered it to protect a cloud API.
    const MIN_SLOTS_FOR_EXTRA_CHECKS: u16 = 8;

    let slots = args.concurrency_plan;
    let default_extra_slots = if slots < MIN_SLOTS_FOR_EXTRA_CHECKS {
        0
    } else {
        slots * CHECK_SLOTS_PER_PLAN_SLOT
    };
    let checks = CheckPolicy {
        extra_slots: args.concurrency_check.unwrap_or(default_extra_slots).into(),
        shares_providers: args.warm.warm_share_for_checks,
    };
    FairQueue::with_checks(slots.into(), checks, Some(metrics.queue(Lane::Plan)))
}

fn executor(
    args: &OperatorArgs,
    resources: &Arc<SharedResources>,
    plans: &Arc<FairQueue>,
    metrics: &Metrics,
    spans: Option<mpsc::Sender<TraceSpan>>,
    trigger: ReconcileTrigger,
) -> Arc<InProcessExecutor> {
    let slots = |lane, count: u16| FairQueue::with_metrics(count.into(), Some(metrics.queue(lane)));
    let limits = ConcurrencyLimits {
        fetch: slots(Lane::Fetch, args.concurrency_fetch),
        replicate: slots(Lane::Replicate, args.concurrency_fetch),
        plan: plans.clone(),
        apply: slots(Lane::Apply, args.concurrency_apply),
    };
    Arc::new(InProcessExecutor::new(
        resources.clone(),
        limits,
        spans,
        move |workspace| trigger.send(&workspace.namespace, &workspace.name),
    ))
}

/// Annotates namespaces for the chart's admission policies. `None` without `--namespace-annotation-prefix`.
fn namespace_protection(args: &OperatorArgs, client: &Client) -> Option<Arc<NamespaceProtection>> {
    let settings = ProtectionSettings {
        prefix: args.namespace_annotation_prefix.clone()?,
        operator_namespace: args.operator_namespace.clone(),
        scopes: args.scopes(),
        label_selector: args.watch_label_selector.clone(),
        jobs_by_default: matches!(args.jobs.jobs, JobMode::Default | JobMode::Required),
    };
    Some(Arc::new(NamespaceProtection::new(client.clone(), settings)))
}

fn host_name() -> String {
    rustix::system::uname().nodename().to_string_lossy().into_owned()
}
