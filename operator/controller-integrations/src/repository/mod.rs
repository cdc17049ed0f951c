//! The task of a Repository: follows its pull requests, previews them, and reports on the Git host.
//!
//! | Step | Result |
//! |---|---|
//! | `poll`, `transition` | One PullRequest for each open pull request, and its state after a merge or close |
//! | `previews` | For each Workspace, a task (`evaluate`) that compares its files and plans them |
//! | `chain`, `supply` | The order of the previews, and the `planned_outputs` that each dependent gets |
//! | `entry`, `basis`, `listing` | Each task's `evaluation` in the status, and whether it is still current |
//! | `checks`, `check_state` | The results of the checks that each plan requires |
//! | `coverage`, `verdict` | The Workspaces that are not covered, and the result |
//! | `forecasts` | The obstacles that each preview would meet after a merge |
//! | `outcome` | What the Workspaces did after a merge |
//! | `publish`, `report`, `statuses` | The comment and the commit statuses |
//!
//! `store` reads and writes the PullRequests. `webhook` serves any replica's port, and only wakes this task.

mod background;
mod basis;
mod caveat;
mod chain;
mod check_state;
mod checks;
mod comment;
mod connection;
mod coverage;
mod entry;
mod evaluate;
mod evaluation;
#[cfg(test)]
mod examples;
mod extracts;
mod failure;
mod forecasts;
mod gate;
mod listing;
mod merge_search;
mod merged;
mod omissions;
mod origin;
mod outcome;
mod places;
mod planned_outputs;
mod poll;
mod previews;
mod publish;
mod reach;
mod removal;
mod report;
mod status;
mod statuses;
mod store;
mod supply;
mod target;
mod transition;
mod trees;
mod verdict;
pub mod webhook;

use std::{collections::BTreeSet, time::Duration};

use ashlar_api::Repository;
use ashlar_clock::{Instant, sleep_until};
use ashlar_controller_model::message::api_error;
use ashlar_controller_reconciler::{
    cluster::{custom, index::ObjectKey},
    policy::Problem,
};
use futures::{FutureExt, future::BoxFuture};
use kube::ResourceExt;

pub use self::gate::GateReader;
use self::{
    connection::Connection, forecasts::Forecasts, previews::Previews, publish::Publisher, status::Health,
    store::Store, target::Targets,
};
use crate::task::Task;

const API_RETRY: Duration = Duration::from_secs(2);
/// Covers changes that no watch reports.
const MAX_SLEEP: Duration = Duration::from_secs(60);
/// A step visits every Workspace, and a push causes an event for each. A pause that grows with their number collects these
/// events, so that the work does not grow with its square.
const PAUSE_PER_WORKSPACE: Duration = Duration::from_millis(1);
const MAX_PAUSE: Duration = Duration::from_secs(2);

struct Worker<'a> {
    task: &'a Task,
    repository: Repository,
    connection: Connection,
    targets: Targets,
    store: Store,
    previews: Previews,
    forecasts: Forecasts,
    publisher: Publisher,
}

pub fn serve(task: Task) -> BoxFuture<'static, ()> {
    async move {
        match task.object::<Repository>().await {
            Ok(Some(repository)) => run(&task, repository).await,
            Ok(None) => {}
            Err(error) => tracing::warn!(error = api_error(&error), "failed to read the Repository"),
        }
    }
    .boxed()
}

async fn run(task: &Task, repository: Repository) {
    let changes = task.context().changes.subscribe(filter(task, &repository));
    let mut worker = Worker {
        task,
        connection: Connection::new(&repository),
        targets: Targets::new(&repository),
        store: Store::default(),
        previews: Previews::new(task),
        forecasts: Forecasts::default(),
        publisher: Publisher::default(),
        repository,
    };
    let mut changed = BTreeSet::new();
    let work = async {
        loop {
            changed.extend(changes.take());
            let wake_at = match worker.step(&changed).await {
                Ok(wake_at) => wake_at,
                Err(error) => {
                    tracing::warn!(
                        error = api_error(&error),
                        "failed to update the pull requests; retrying"
                    );
                    tokio::time::sleep(API_RETRY).await;
                    continue;
                }
            };
            changed.clear();
            let count = u32::try_from(worker.targets.all().len()).unwrap_or(u32::MAX);
            sleep_until(wake_at.min(Instant::now() + MAX_PAUSE.min(PAUSE_PER_WORKSPACE * count))).await;
            tokio::select! {
                () = changes.changed() => {}
                () = worker.previews.finished() => {}
                () = sleep_until(wake_at) => {}
            }
        }
    };
    tokio::select! {
        () = task.stopped() => {}
        () = work => {}
    }
    worker.previews.shut_down().await;
}

/// Selects the objects whose changes wake the task.
fn filter(task: &Task, repository: &Repository) -> impl Fn(&ObjectKey) -> bool + use<> {
    let (namespace, spec) = (task.namespace.clone(), &repository.spec);
    let secrets = (spec.secret_ref.iter()).chain(spec.webhook.iter().map(|webhook| &webhook.secret_ref));
    let secrets = Vec::from_iter(secrets.map(|secret| secret.name.clone()));
    move |key| match &*key.kind {
        "PlanPolicy" => true,
        "Namespace" => key.name == namespace,
        _ if key.namespace != namespace => false,
        "Secret" => secrets.contains(&key.name),
        kind => matches!(
            kind,
            "Repository" | "Workspace" | "PlanApproval" | "PullRequest" | "Operation" | "GitRepository"
        ),
    }
}

impl Worker<'_> {
    /// Does whatever is due, and returns when to continue. After an error, it is repeated with the same changes.
    async fn step(&mut self, changed: &BTreeSet<ObjectKey>) -> kube::Result<Instant> {
        let task = self.task;
        self.forecasts.expire(&task.namespace, changed);
        if let Some(current) = task.object::<Repository>().await? {
            // The spec is that of this task's generation.
            self.repository.status = current.status;
        }
        if self.connection.update(task, &self.repository).await {
            // The new token may be allowed to write the reports that were rejected.
            for tracked in self.store.requests.values_mut() {
                (tracked.progress.retry_at, tracked.progress.problem) = (None, None);
            }
        }
        let latest = Instant::now() + MAX_SLEEP;
        let result = if self.connection.host().is_some() {
            self.follow_requests(changed).await
        } else {
            // These changes are not seen, so everything is read again later.
            (self.targets, self.store) = (Targets::new(&self.repository), Store::default());
            self.previews.cancel_all();
            Ok(latest)
        };
        let is_conflict =
            |error: &&kube::Error| matches!(error, kube::Error::Api(status) if status.code == 409);
        let error = result.as_ref().err().filter(|error| !is_conflict(error));
        let health = Health {
            connection: &self.connection,
            targets: &self.targets,
            store: &self.store,
            api_problem: error.map(|error| {
                let message = format!("Failed to update the PullRequests: {}.", api_error(error));
                Problem::unreadable(message)
            }),
        };
        status::update(task, &self.repository, &health).await?;
        Ok(result?.min(latest))
    }

    async fn follow_requests(&mut self, changed: &BTreeSet<ObjectKey>) -> kube::Result<Instant> {
        let Self {
            task,
            repository,
            connection,
            targets,
            store,
            previews,
            forecasts,
            publisher,
        } = self;
        // A new revision is often a merge, which must be known before its pull request is previewed again.
        if targets.refresh(task, changed).await? {
            connection.poll_soon();
            for tracked in store.requests.values_mut() {
                tracked.is_state_current = false;
            }
        }
        store.refresh(task, changed).await?;
        // After a restart, the poll can close a pull request whose checks still have to be stopped.
        previews.checks.adopt(targets, store);
        // No watch reports a Repository in another shard.
        if connection.is_poll_due()
            || changed
                .iter()
                .any(|key| key.kind == "Repository" && key.name != task.name)
        {
            let all =
                custom::list::<Repository>(&task.context().cached_client, Some(&task.namespace)).await?;
            let rival = all.iter().find(|other| statuses::are_rivals(repository, other));
            connection.rival = rival.map(ResourceExt::name_any);
        }
        if connection.is_poll_due() {
            poll::run(task, repository, connection, targets, store).await?;
            publisher
                .audit(task, repository, connection, targets, store)
                .await;
        }
        targets.resolve_branches(connection.default_branch.as_deref(), &connection.branch_commits);
        let retry_at = previews
            .update(task, repository, connection, targets, store)
            .await?;
        let has_host = connection.healthy_host().is_some();
        forecasts.update(task, targets, store, has_host).await;
        outcome::follow(task, connection, targets, store).await;
        store.save(task).await?;
        let publish_at = publisher
            .publish(task, repository, connection, targets, store)
            .await?;
        store.prune(task, repository, &previews.active_requests()).await?;
        let failures = store.requests.values().flat_map(|tracked| &tracked.failure);
        let retries = failures
            .filter(|failure| !failure.is_due())
            .map(|failure| failure.retry_at);
        let due = retries.chain(retry_at).chain(publish_at);
        Ok(due.fold(connection.poll_at(), Instant::min))
    }
}
