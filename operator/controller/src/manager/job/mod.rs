//! The process in a Job's Pod: executes one run, and exchanges its state and commands with the operator through a Secret.
//!
//! | Module | Runs in | Purpose |
//! |---|---|---|
//! | `mailbox` | the Job | Reads the commands from that Secret, and writes the reports to it |
//! | `provider_cache` | the Job | Connects to the operator's provider cache |
//! | `settings` | the operator | The settings that a Job inherits |
//! | `orphans` | the operator | Cleans up the Jobs of deleted Workspaces |

mod mailbox;
pub(super) mod orphans;
mod provider_cache;
pub(super) mod settings;

use std::{path::PathBuf, sync::Arc};

use anyhow::Context as _;
use ashlar_api::ServiceAccountToken;
use ashlar_controller_model::{
    kubernetes::kubeconfig::{cluster_entry, kubeconfig},
    run::{
        job::{self, key, token_file, variable},
        request::RunRequest,
    },
};
use ashlar_controller_runs::{
    executor::{
        Executor,
        in_process::{ConcurrencyLimits, InProcessExecutor},
    },
    run::{context::env::SharedResources, inputs::credentials::CredentialStore, queue::FairQueue},
};
use ashlar_provisioner::LocalExecPolicy;
use ashlar_store::kube::{Payload, Presence, WorkspaceKeys};
use kube::{Client, Config, config::Kubeconfig};
use serde_json::json;
use tokio::sync::Notify;

use self::mailbox::{Mailbox, required};
use super::{
    args::OperatorArgs,
    export::Exporter,
    process::{clients, shutdown_signal, store_error},
    settings::{LocalSettings, WorkRoot},
};

/// Executes the run that the operator has prepared for this Pod. The exit status does not depend on the run's result.
pub async fn run_job(mut args: OperatorArgs) -> anyhow::Result<()> {
    let mut shutdown = shutdown_signal().context("failed to install signal handlers")?;
    // Providers run as the same user. Without Landlock, they could otherwise read this process's token and memory.
    #[cfg(target_os = "linux")]
    rustix::process::set_dumpable_behavior(rustix::process::DumpableBehavior::NotDumpable)?;

    let config = load_config(&required(variable::KUBECONFIG)?).await?;
    let (client, watch_client) = clients(config.clone())?;
    let mailbox = Mailbox::open(&client).await?;
    let (request, keys) = read_request(&client, &mailbox).await?;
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

    // This future never completes. After a signal has stopped the run, the mailbox must still report its result.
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

async fn read_request(client: &Client, mailbox: &Mailbox) -> anyhow::Result<(RunRequest, WorkspaceKeys)> {
    let unreadable = "the request has an unknown format; the Job's image must have the operator's version";
    let payload: Payload = job::decode(&mailbox.secret, key::REQUEST).context(unreadable)?;
    let keys: WorkspaceKeys = job::decode(&mailbox.secret, key::WORKSPACE_KEYS).context(unreadable)?;

    let bytes = payload
        .read(client, client.default_namespace())
        .await
        .map_err(store_error)?;
    // The decoder's error is dropped, because its message could quote a secret.
    let request: RunRequest = rmp_serde::from_slice(&bytes).ok().context(unreadable)?;
    Ok((request, keys))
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
    let settings = LocalSettings::new(args, work)?;
    // Unlike the operator, a Job has no cache of API objects, so the plain client takes the cached one's place.
    let cached_client = client.clone();
    let mut resources = settings.into_resources(client.clone(), cached_client, presence, credentials);

    // In a Job, `local-exec` runs without the sandbox, because the Pod provides the isolation.
    if args.allow_local_exec {
        resources.runner.provisioners.programs = LocalExecPolicy::Allowed;
    }

    // The Pod runs as the Workspace's ServiceAccount, so this client uses the Pod's own token instead of impersonation.
    if request.settings.service_account.is_some() {
        let user = json!({"tokenFile": tokens.join(token_file(&ServiceAccountToken::default()))});
        let text = kubeconfig(&cluster_entry(config), client.default_namespace(), &user);
        let config = load_config(&text).await?;
        let (account_client, _) = clients(config)?;
        resources.account_client = Some(account_client);
    }
    Ok(resources)
}
