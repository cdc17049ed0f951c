//! The process in a Job's Pod: executes one run, and exchanges its state and commands with the operator through a Secret.

pub(super) mod orphans;
mod provider_cache;
pub(super) mod settings;

use std::{path::PathBuf, pin::pin, sync::Arc, time::Duration};

use anyhow::{Context as _, ensure};
use ashlar_api::ServiceAccountToken;
use ashlar_controller_model::{
    field_manager::patch_params,
    job::{self, JobReport, key, token_file, variable},
    kubeconfig::{cluster_entry, kubeconfig},
    message::api_error,
    request::{RunInfo, RunRequest},
    run_state::RunState,
};
use ashlar_controller_runs::{
    executor::{
        Executor,
        in_process::{ConcurrencyLimits, InProcessExecutor},
    },
    run::{credentials::CredentialStore, env::SharedResources, queue::FairQueue},
};
use ashlar_provisioner::LocalExecPolicy;
use ashlar_store::kube::{Payload, Presence, WorkspaceKeys};
use futures::StreamExt;
use k8s_openapi::api::core::v1::Secret;
use kube::{
    Api, Client, Config, ResourceExt,
    api::{DeleteParams, Patch, Preconditions},
    config::Kubeconfig,
    runtime::{WatchStreamExt, watcher::watch_object},
};
use serde_json::json;
use tokio::{sync::Notify, time::Instant};

use super::{
    args::OperatorArgs,
    export::Exporter,
    process::{clients, shutdown_signal, store_error},
    settings::{LocalSettings, WorkRoot},
};

const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// How long a report is retried during an API server outage.
const REPORT_TIMEOUT: Duration = Duration::from_secs(3600);

/// Executes the run that the operator has prepared for this Pod. The exit status does not depend on the run's result.
pub async fn run_job(mut args: OperatorArgs) -> anyhow::Result<()> {
    let mut shutdown = shutdown_signal().context("failed to install signal handlers")?;
    // Providers run as the same user. Without Landlock, they could otherwise read this process's token and memory.
    #[cfg(target_os = "linux")]
    rustix::process::set_dumpable_behavior(rustix::process::DumpableBehavior::NotDumpable)?;
    let config = load_config(&required(variable::KUBECONFIG)?).await?;
    let (client, watch_client) = clients(config.clone())?;
    let namespace = client.default_namespace();
    let mailbox = Mailbox::open(&client).await?;
    let unreadable = "the request has an unknown format; the Job's image must have the operator's version";
    let payload: Payload = job::decode(&mailbox.secret, key::REQUEST).context(unreadable)?;
    let keys: WorkspaceKeys = job::decode(&mailbox.secret, key::WORKSPACE_KEYS).context(unreadable)?;
    let bytes = payload.read(&client, namespace).await.map_err(store_error)?;
    // The decoder's message could quote a secret.
    let request: RunRequest = rmp_serde::from_slice(&bytes).ok().context(unreadable)?;
    let run = request.info.clone();

    // The operator's volumes exist here only if the administrator has mounted them in Jobs too.
    args.writable.retain(|directory| directory.exists());
    let work = WorkRoot::claim(&args.work_dir)?;
    let mut resources = resources(&args, &work, &config, &client, &request).await?;
    provider_cache::connect(&mut resources.runner, &args.providers, &mailbox.secret);
    let changed = Arc::new(Notify::new());
    let notify = changed.clone();
    let limits = ConcurrencyLimits {
        fetch: FairQueue::new(1),
        replicate: FairQueue::new(1),
        plan: FairQueue::new(1),
        apply: FairQueue::new(1),
    };
    let traces = args.otlp_endpoint.as_deref().map(Exporter::traces).transpose()?;
    let spans = traces.as_ref().map(|traces| traces.queue.clone());
    let executor = InProcessExecutor::new(Arc::new(resources), limits, spans, move |_| notify.notify_one());
    mailbox.claim().await?;
    executor.start(request, keys).await?;

    let stop_on_signal = async {
        drop(shutdown.wait_for(|requested| *requested).await);
        executor.drain(args.shutdown_period()).await;
        std::future::pending().await
    };
    let result = tokio::select! {
        result = mailbox.report_until_finished(&executor, &run, &changed) => result,
        result = mailbox.follow_commands(watch_client, &executor, &run) => result,
        result = stop_on_signal => result,
    };
    executor.drain(None).await;
    if let Some(traces) = traces {
        traces.close().await;
    }
    result
}

fn required(name: &str) -> anyhow::Result<String> {
    std::env::var(name)
        .ok()
        .with_context(|| format!("{name} is not set; only the operator starts this command, in a Job"))
}

async fn load_config(text: &str) -> anyhow::Result<Config> {
    let kubeconfig = Kubeconfig::from_yaml(text)
        .ok()
        .context("the Job's kubeconfig is invalid")?;
    Ok(Config::from_custom_kubeconfig(kubeconfig, &Default::default()).await?)
}

async fn resources(
    args: &OperatorArgs,
    work: &WorkRoot,
    config: &Config,
    client: &Client,
    request: &RunRequest,
) -> anyhow::Result<SharedResources> {
    let tokens = PathBuf::from(required(variable::TOKENS)?);
    let credentials = CredentialStore::new(work.credentials.clone(), config, Some(tokens.clone()))
        .with_owner(args.processes.bounds().user);
    let presence = Presence::of_job(&request.info.job_name());
    let mut resources = LocalSettings::new(args, work)?.into_resources(
        [client.clone(), client.clone()],
        presence,
        credentials,
    );
    // The Pod provides the isolation for `local-exec`.
    if args.allow_local_exec {
        resources.runner.provisioners.programs = LocalExecPolicy::Allowed;
    }
    if request.settings.service_account.is_some() {
        let user = json!({"tokenFile": tokens.join(token_file(&ServiceAccountToken::default()))});
        let text = kubeconfig(&cluster_entry(config), client.default_namespace(), &user);
        let config = load_config(&text).await?;
        resources.account_client = Some(clients(config)?.0);
    }
    Ok(resources)
}

/// The Job's side of its Secret.
struct Mailbox {
    api: Api<Secret>,
    secret: Secret,
}

impl Mailbox {
    async fn open(client: &Client) -> anyhow::Result<Self> {
        let api = Api::<Secret>::default_namespaced(client.clone());
        let name = required(variable::SECRET)?;
        // A NetworkPolicy or a service mesh can need a moment to admit a new Pod.
        let secret = retry(Duration::from_secs(30), || api.get(&name))
            .await
            .context("failed to read the Job's Secret")?;
        ensure!(
            secret.uid() == Some(required(variable::SECRET_UID)?),
            "a later run has replaced this one"
        );
        Ok(Self { api, secret })
    }

    /// Kubernetes can start two Pods for one Job. Only the first to report executes the run.
    async fn claim(&self) -> anyhow::Result<()> {
        let is_taken = [key::REPORT, key::CANCELLED]
            .iter()
            .any(|key| job::entry(&self.secret, key).is_some());
        ensure!(!is_taken, "the run was cancelled, or another Pod has started it");
        let report = JobReport {
            state: RunState::Started,
            transcript: Default::default(),
        };
        let mut patch = job::patch(&self.secret, key::REPORT, &report);
        patch["metadata"]["resourceVersion"] = json!(self.secret.resource_version());
        let claimed = self
            .api
            .patch(&self.secret.name_any(), &patch_params(), &Patch::Merge(patch))
            .await;
        claimed.map(drop).context("failed to claim the run")
    }

    async fn report_until_finished(
        &self,
        executor: &InProcessExecutor,
        run: &RunInfo,
        changed: &Notify,
    ) -> anyhow::Result<()> {
        let (name, params) = (self.secret.name_any(), patch_params());
        loop {
            changed.notified().await;
            let current = executor
                .run(&run.workspace.uid)
                .context("the run has disappeared")?;
            let is_finished = current.result().is_some();
            let report = JobReport {
                state: current.state,
                transcript: current.transcript,
            };
            let patch = Patch::Merge(job::patch(&self.secret, key::REPORT, &report));
            let secret = retry(REPORT_TIMEOUT, || self.api.patch(&name, &params, &patch))
                .await
                .context("failed to report to the operator")?;
            if !is_finished {
                continue;
            }
            if job::entry(&secret, key::ORPHANED).is_some() {
                let only_this = Preconditions {
                    uid: secret.uid(),
                    resource_version: None,
                };
                self.api
                    .delete(&name, &DeleteParams::background().preconditions(only_this))
                    .await?;
            }
            return Ok(());
        }
    }

    /// Returns only on an error.
    async fn follow_commands(
        &self,
        client: Client,
        executor: &InProcessExecutor,
        run: &RunInfo,
    ) -> anyhow::Result<()> {
        let mut versions = pin!(
            watch_object(Api::<Secret>::default_namespaced(client), &self.secret.name_any())
                .default_backoff()
        );
        while let Some(version) = versions.next().await {
            let Ok(secret) = version else { continue };
            let secret = secret.filter(|secret| secret.uid() == self.secret.uid());
            let has = |command| {
                secret
                    .as_ref()
                    .is_some_and(|secret| job::entry(secret, command).is_some())
            };
            if secret.is_none() || has(key::CANCELLED) || has(key::ORPHANED) {
                executor.cancel(run).await?;
            } else if has(key::CONFIRMED) {
                executor.confirm(run).await?;
            }
        }
        anyhow::bail!("the watch of the Job's Secret has ended")
    }
}

/// Repeats a request while the API server is unreachable or overloaded.
async fn retry<T, F: Future<Output = kube::Result<T>>>(
    limit: Duration,
    request: impl Fn() -> F,
) -> anyhow::Result<T> {
    let deadline = Instant::now() + limit;
    loop {
        let error = match request().await {
            Ok(value) => return Ok(value),
            Err(error) => error,
        };
        let is_permanent =
            matches!(&error, kube::Error::Api(status) if status.code < 500 && status.code != 429);
        ensure!(
            !is_permanent && Instant::now() < deadline,
            "{}",
            api_error(&error)
        );
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}
