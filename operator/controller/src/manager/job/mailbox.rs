//! The Job's side of its *mailbox*: the Secret from which it reads the request and commands, and to which it writes reports.

use std::{pin::pin, time::Duration};

use anyhow::{Context as _, ensure};
use ashlar_controller_model::{
    kubernetes::field_manager::patch_params,
    reporting::message::api_error,
    run::{
        job::{self, JobReport, key, variable},
        request::RunInfo,
        run_state::RunState,
    },
};
use ashlar_controller_runs::executor::{Executor, in_process::InProcessExecutor};
use futures::StreamExt;
use k8s_openapi::api::core::v1::Secret;
use kube::{
    Api, Client, ResourceExt,
    api::{DeleteParams, Patch, Preconditions},
    runtime::{WatchStreamExt, watcher::watch_object},
};
use serde_json::json;
use tokio::{sync::Notify, time::Instant};

const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// A NetworkPolicy or a service mesh can need a moment to admit a new Pod.
const OPEN_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a report is retried during an API server outage.
const REPORT_TIMEOUT: Duration = Duration::from_secs(3600);

pub(super) struct Mailbox {
    api: Api<Secret>,
    /// The Secret as it was when the Pod started.
    pub(super) secret: Secret,
}

impl Mailbox {
    pub(super) async fn open(client: &Client) -> anyhow::Result<Self> {
        let api = Api::<Secret>::default_namespaced(client.clone());
        let name = required(variable::SECRET)?;

        let secret = retry(OPEN_TIMEOUT, || api.get(&name))
            .await
            .context("failed to read the Job's Secret")?;
        ensure!(
            secret.uid() == Some(required(variable::SECRET_UID)?),
            "a later run has replaced this one"
        );
        Ok(Self { api, secret })
    }

    /// Writes the first report. Fails if the run is cancelled, or if the Secret already has a report.
    ///
    /// Kubernetes can start two Pods for one Job. The write is conditional, so only one of them executes the run.
    pub(super) async fn claim(&self) -> anyhow::Result<()> {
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

    /// Writes a report whenever `changed` is notified, until the run has a result.
    pub(super) async fn report_until_finished(
        &self,
        executor: &InProcessExecutor,
        run: &RunInfo,
        changed: &Notify,
    ) -> anyhow::Result<()> {
        let name = self.secret.name_any();
        let params = patch_params();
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

            // The Workspace is gone, so no operator will collect the result and delete the Secret.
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

    /// Passes the operator's confirmation or cancellation to the run. Returns only on an error.
    pub(super) async fn follow_commands(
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
