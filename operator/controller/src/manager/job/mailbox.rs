//! The Job's side of its *mailbox*: the Secret from which it reads the request and commands, and to which it writes reports.

use std::{pin::pin, sync::OnceLock, time::Duration};

use anyhow::{Context as _, ensure};
use ashlar_controller_model::{
    kubernetes::field_manager::patch_params,
    reporting::message::api_error,
    run::{
        job::{self, JobReport, JobStop, key},
        request::{RunInfo, RunRequest},
    },
};
use ashlar_controller_runs::executor::{Executor, in_process::InProcessExecutor};
use ashlar_store::kube::{Payload, WorkspaceKeys};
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

use crate::manager::process::{clients, store_error};

const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// A NetworkPolicy or a service mesh can need a moment to admit a new Pod.
const OPEN_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a report is retried during an API server outage.
const REPORT_TIMEOUT: Duration = Duration::from_secs(3600);

pub(super) struct Mailbox {
    /// These use the storage token that is bound to the Secret.
    pub(super) config: Config,
    pub(super) client: Client,
    api: Api<Secret>,
    pub(super) watch_api: Api<Secret>,
    /// The Secret as it was when it was opened.
    pub(super) secret: Secret,
}

impl Mailbox {
    pub(super) async fn open(kubeconfig: &str, name: &str, uid: &str) -> anyhow::Result<Self> {
        let config = load_config(kubeconfig).await?;
        let (client, watch_client) = clients(config.clone())?;
        let api = Api::<Secret>::default_namespaced(client.clone());

        let secret = retry(OPEN_TIMEOUT, || api.get(name))
            .await
            .context("failed to read the Job's Secret")?;
        ensure!(
            secret.metadata.uid.as_deref() == Some(uid),
            "a later run has replaced this one"
        );
        Ok(Self {
            config,
            client,
            api,
            watch_api: Api::default_namespaced(watch_client),
            secret,
        })
    }

    pub(super) async fn read_request(&self) -> anyhow::Result<(RunRequest, WorkspaceKeys)> {
        let unreadable =
            "the request has an unknown format; the Job's image must have the operator's version";
        let payload: Payload = job::decode(&self.secret, key::REQUEST).context(unreadable)?;
        let keys: WorkspaceKeys = job::decode(&self.secret, key::WORKSPACE_KEYS).context(unreadable)?;

        let bytes = payload
            .read(&self.client, self.client.default_namespace())
            .await
            .map_err(store_error)?;
        // The decoder's error is dropped, because its message could quote a secret.
        let request: RunRequest = rmp_serde::from_slice(&bytes).ok().context(unreadable)?;
        Ok((request, keys))
    }

    /// Writes the first report. Fails if the run is cancelled, or if the Secret already has a report.
    ///
    /// Kubernetes can start two Pods for one Job. The write is conditional, so only one of them executes the run.
    pub(super) async fn claim(&self, report: &JobReport) -> anyhow::Result<()> {
        let name = self.secret.name_any();
        let mut secret = self.secret.clone();
        loop {
            let is_taken = [key::REPORT, key::CANCELLED]
                .iter()
                .any(|key| job::entry(&secret, key).is_some());
            ensure!(!is_taken, "the run was cancelled, or another Pod has started it");

            let mut patch = job::patch(&self.secret, key::REPORT, report);
            patch["metadata"]["resourceVersion"] = json!(secret.resource_version());
            match self.api.patch(&name, &patch_params(), &Patch::Merge(patch)).await {
                Err(kube::Error::Api(status)) if status.code == 409 => secret = self.api.get(&name).await?,
                claimed => return claimed.map(drop).context("failed to claim the run"),
            }
            ensure!(
                secret.uid() == self.secret.uid(),
                "a later run has replaced this one"
            );
        }
    }

    /// Replaces any earlier report.
    pub(super) async fn report(&self, report: &JobReport) -> anyhow::Result<Secret> {
        let patch = Patch::Merge(job::patch(&self.secret, key::REPORT, report));
        let (name, params) = (self.secret.name_any(), patch_params());
        retry(REPORT_TIMEOUT, || self.api.patch(&name, &params, &patch))
            .await
            .context("failed to report to the operator")
    }

    /// Marks this reusable Job as closed, so that the operator assigns it no further runs.
    pub(super) async fn close(&self) -> anyhow::Result<()> {
        let patch = Patch::Merge(job::patch(&self.secret, key::CLOSED, &true));
        let (name, params) = (self.secret.name_any(), patch_params());
        retry(OPEN_TIMEOUT, || self.api.patch(&name, &params, &patch))
            .await
            .map(drop)
    }

    /// Deletes the Secret. The garbage collector then deletes the Job that it owns.
    pub(super) async fn delete(&self) -> anyhow::Result<()> {
        let params = DeleteParams::background().preconditions(Preconditions {
            uid: self.secret.uid(),
            resource_version: None,
        });
        let name = self.secret.name_any();
        retry(OPEN_TIMEOUT, || self.api.delete(&name, &params))
            .await
            .map(drop)
    }

    /// Writes a report whenever `changed` is notified, until the run has a result.
    pub(super) async fn report_until_finished(
        &self,
        executor: &InProcessExecutor,
        run: &RunInfo,
        changed: &Notify,
        stopped: &OnceLock<JobStop>,
    ) -> anyhow::Result<()> {
        loop {
            changed.notified().await;
            let current = executor
                .run(&run.workspace.uid)
                .context("the run has disappeared")?;
            let is_finished = current.result().is_some();

            let report = JobReport {
                state: current.state,
                transcript: current.transcript,
                stopped: stopped.get().copied(),
            };
            let secret = self.report(&report).await?;
            if !is_finished {
                continue;
            }

            // The Workspace is gone, so no operator will collect the result and delete the Secret.
            if job::entry(&secret, key::ORPHANED).is_some() {
                self.delete().await?;
            }
            return Ok(());
        }
    }

    /// Passes the operator's confirmation or cancellation to the run. Returns only on an error.
    pub(super) async fn follow_commands(
        &self,
        executor: &InProcessExecutor,
        run: &RunInfo,
    ) -> anyhow::Result<()> {
        let mut versions =
            pin!(watch_object(self.watch_api.clone(), &self.secret.name_any()).default_backoff());

        while let Some(version) = versions.next().await {
            // An error of the watch is ignored, because the watch retries by itself.
            let Ok(secret) = version else { continue };
            // A missing or replaced Secret also cancels the run.
            let Some(secret) = secret.filter(|secret| secret.uid() == self.secret.uid()) else {
                executor.cancel(run).await?;
                continue;
            };

            let has = |command| job::entry(&secret, command).is_some();
            if has(key::CANCELLED) || has(key::ORPHANED) {
                executor.cancel(run).await?;
            } else if has(key::CONFIRMED) {
                executor.confirm(run).await?;
            }
        }
        anyhow::bail!("the watch of the Job's Secret has ended")
    }
}

pub(super) async fn load_config(text: &str) -> anyhow::Result<Config> {
    let kubeconfig = Kubeconfig::from_yaml(text)
        .ok()
        .context("the Job's kubeconfig is invalid")?;
    Ok(Config::from_custom_kubeconfig(kubeconfig, &Default::default()).await?)
}

/// Reads an environment variable that the operator sets in every Job.
pub(super) fn required(name: &str) -> anyhow::Result<String> {
    std::env::var(name)
        .ok()
        .with_context(|| format!("{name} is not set; only the operator starts this command, in a Job"))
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
