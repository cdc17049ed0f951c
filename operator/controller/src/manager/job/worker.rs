//! Executes a run in a Job, with the operator's own executor.

use std::{
    future::pending,
    sync::{Arc, OnceLock},
    time::Duration,
};

use ashlar_api::ServiceAccountToken;
use ashlar_controller_model::{
    kubernetes::kubeconfig::{cluster_entry, kubeconfig},
    run::{
        job::{self, JobReport, JobStop, key, token_file, variable},
        request::RunRequest,
    },
};
use ashlar_controller_runs::{
    executor::{
        Executor,
        in_process::{ConcurrencyLimits, InProcessExecutor},
    },
    run::{
        context::env::{JobResources, SharedResources},
        inputs::credentials::{CredentialStore, TokenSource},
        queue::FairQueue,
    },
};
use ashlar_controller_telemetry::otlp::TraceSpan;
use ashlar_provisioner::LocalExecPolicy;
use ashlar_store::kube::{Presence, WorkspaceKeys, request_client};
use kube::{Client, ResourceExt};
use serde_json::json;
use tokio::sync::{Notify, mpsc::Sender, watch};

use super::{
    mailbox::{Mailbox, load_config, required},
    provider_cache::ProviderCache,
    storage,
};
use crate::manager::{
    args::OperatorArgs,
    settings::{LocalSettings, WorkRoot},
};

/// If a queue starts no run for this long, its slots may be held by runs that hang.
const MAX_STALL: Duration = Duration::from_secs(30);

/// The resources that the runs of a Job share.
pub(super) struct Worker {
    pub(super) args: OperatorArgs,
    pub(super) resources: Arc<SharedResources>,
    provider_cache: ProviderCache,
    spans: Option<Sender<TraceSpan>>,
    /// Becomes true when the Pod is terminated.
    pub(super) shutdown: watch::Receiver<bool>,
}

impl Worker {
    /// `own` is the Secret that owns the Job.
    pub(super) async fn new(
        args: OperatorArgs,
        work: &WorkRoot,
        own: &Mailbox,
        spans: Option<Sender<TraceSpan>>,
        shutdown: watch::Receiver<bool>,
    ) -> anyhow::Result<Self> {
        let store = |tokens| {
            CredentialStore::new(work.credentials.clone(), &own.config, tokens)
                .with_owner(args.processes.bounds().user)
        };
        let projected = TokenSource::Projected(required(variable::TOKENS)?.into());
        // Only a Pod that has verified its Secret uses its own account as an apply identity.
        let (tokens, apply_tokens) = match args.jobs.job_pin {
            Some(_) => {
                let ordinary = job::decode(&own.secret, key::ORDINARY_TOKENS).unwrap_or_default();
                (TokenSource::Given(ordinary), Some(projected))
            }
            None => (projected, None),
        };
        let credentials = store(tokens.clone());
        let presence = Presence::of_job(&own.secret.name_any());
        // Unlike the operator, a Job has no cache of API objects, so the plain client takes the cached one's place.
        let mut resources = LocalSettings::new(&args, work)?.into_resources(
            own.client.clone(),
            own.client.clone(),
            presence,
            credentials,
        );
        resources.account_client = account_client(own, &tokens).await?;
        resources.apply_credentials = apply_tokens.map(store);

        // In a Job, `local-exec` runs without the sandbox, because the Pod provides the isolation. Only an apply runs
        // provisioners, and an apply never shares its Pod.
        if args.allow_local_exec {
            resources.runner.provisioners.programs = LocalExecPolicy::Allowed;
        }

        Ok(Self {
            provider_cache: ProviderCache::connect(&resources.runner, &args.providers, &own.secret),
            resources: Arc::new(resources),
            args,
            spans,
            shutdown,
        })
    }

    /// Claims a run, executes it and reports its result. If the run is still in `queue` after `max_wait`, or when that
    /// queue has stalled, it is declined instead. Returns why the Job has stopped the run, if it has.
    pub(super) async fn execute(
        &self,
        mailbox: &Mailbox,
        request: RunRequest,
        keys: WorkspaceKeys,
        queue: Arc<FairQueue>,
        max_wait: Option<Duration>,
    ) -> anyhow::Result<Option<JobStop>> {
        let run = request.info.clone();
        let job = JobResources {
            client: mailbox.client.clone(),
            presence: Presence::of_job(&run.job_name()),
            runner: self
                .provider_cache
                .for_run(&self.resources.runner, &mailbox.secret),
            storage: storage::limits(&self.args),
        };
        let changed = Arc::new(Notify::new());
        let notify = changed.clone();
        let limits = ConcurrencyLimits::uniform(queue.clone());
        let executor =
            InProcessExecutor::new(self.resources.clone(), limits, self.spans.clone(), move |_| {
                notify.notify_one()
            })
            .in_job(job);

        mailbox.claim(&JobReport::default()).await?;
        executor.start(request, keys).await?;

        // These two futures never complete. After they have stopped the run, the mailbox must still report its result.
        let stopped = OnceLock::new();
        let stop_on_signal = async {
            drop(self.shutdown.clone().wait_for(|requested| *requested).await);
            stopped.get_or_init(|| JobStop::Terminated);
            executor.drain(self.args.shutdown_period()).await;
            pending().await
        };
        let decline_if_late = async {
            if let Some(max_wait) = max_wait {
                let _ = tokio::time::timeout(max_wait, queue.stalled(MAX_STALL)).await;
                if executor.is_queued(&run) {
                    stopped.get_or_init(|| JobStop::Declined);
                    executor.cancel(&run).await?;
                }
            }
            pending().await
        };
        let result = tokio::select! {
            result = mailbox.report_until_finished(&executor, &run, &changed, &stopped) => result,
            result = mailbox.follow_commands(&executor, &run) => result,
            result = stop_on_signal => result,
            result = decline_if_late => result,
        };

        executor.drain(None).await;
        result.map(|()| stopped.get().copied())
    }
}

/// The client that acts as `spec.serviceAccountName`. The Pod has a token of that account, so it needs no impersonation.
/// Returns `None` if the Pod has no token, because its Workspaces name no ServiceAccount.
async fn account_client(own: &Mailbox, tokens: &TokenSource) -> anyhow::Result<Option<Client>> {
    let file = token_file(&ServiceAccountToken::default());
    let user = match tokens {
        TokenSource::Given(tokens) => json!({"token": tokens.get(&file)}),
        TokenSource::Projected(directory) if directory.join(&file).exists() => {
            json!({"tokenFile": directory.join(file)})
        }
        TokenSource::Projected(_) | TokenSource::Requested => return Ok(None),
    };

    let text = kubeconfig(&cluster_entry(&own.config), own.client.default_namespace(), &user);
    Ok(Some(request_client(load_config(&text).await?)?))
}
