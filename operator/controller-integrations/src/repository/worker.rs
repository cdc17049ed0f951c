//! The loop of a Repository's task: observe, decide, act, and wait until something changes or is due.
//!
//! One iteration of the loop is a *step*. The *host* is the Git host, such as GitHub.

use std::{collections::BTreeSet, time::Duration};

use ashlar_api::Repository;
use ashlar_clock::{Instant, sleep_until};
use ashlar_controller_model::reporting::message::api_error;
use ashlar_controller_reconciler::{cluster::watches::index::ObjectKey, policy::Problem};
use futures::{FutureExt, future::BoxFuture};

use super::{
    act::{
        Actor,
        status::{self, Health},
    },
    connection::Connection,
    decide::decide,
    model::memory::Memory,
    observe::Observer,
};
use crate::task::Task;

const API_RETRY: Duration = Duration::from_secs(2);
/// The longest time between two steps, so that a change that no watch reports is found.
const MAX_SLEEP: Duration = Duration::from_secs(60);
/// The pause after a step, for each Workspace of the namespace.
///
/// A step visits every Workspace, and a push causes an event for each Workspace, so one step for each event would take
/// quadratic time. The pause lets these events accumulate.
const PAUSE_PER_WORKSPACE: Duration = Duration::from_millis(1);
const MAX_PAUSE: Duration = Duration::from_secs(2);

struct Worker<'a> {
    task: &'a Task,
    repository: Repository,
    connection: Connection,
    memory: Memory,
    observer: Observer<'a>,
    actor: Actor<'a>,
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
    let mut worker = Worker {
        task,
        connection: Connection::new(&repository),
        memory: Memory::default(),
        observer: Observer::new(task, &repository),
        actor: Actor::new(task),
        repository,
    };

    tokio::select! {
        () = task.stopped() => {}
        () = worker.work() => {}
    }
    worker.actor.previews.shut_down().await;
    worker.actor.comparisons.shut_down().await;
}

/// Selects the objects whose changes wake the task.
fn wake_filter(task: &Task, repository: &Repository) -> impl Fn(&ObjectKey) -> bool + use<> {
    let namespace = task.namespace.clone();
    let webhook_secret = repository.spec.webhook.iter().map(|webhook| &webhook.secret_ref);
    let secrets = repository.spec.secret_ref.iter().chain(webhook_secret);
    let secrets: Vec<String> = secrets.map(|secret| secret.name.clone()).collect();

    move |key| match &*key.kind {
        "PlanPolicy" => true,
        "Namespace" => key.name == namespace,
        _ if key.namespace != namespace => false,
        "Secret" => secrets.contains(&key.name),
        "Repository" | "Workspace" | "PlanApproval" | "PullRequest" | "PlanRequest" | "Operation"
        | "GitRepository" => true,
        _ => false,
    }
}

impl Worker<'_> {
    /// Runs steps until the future is dropped.
    async fn work(&mut self) {
        let changes = self
            .task
            .context()
            .changes
            .subscribe(wake_filter(self.task, &self.repository));
        let mut changed = BTreeSet::new();

        loop {
            changed.extend(changes.take());
            let result = self.step(&changed).await;
            self.task.report_attempt(result.is_err());

            let wake_at = match result {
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

            let workspaces = u32::try_from(self.observer.targets.all.len()).unwrap_or(u32::MAX);
            let pause = MAX_PAUSE.min(PAUSE_PER_WORKSPACE * workspaces);
            sleep_until(wake_at.min(Instant::now() + pause)).await;
            tokio::select! {
                () = changes.changed() => {}
                () = self.actor.previews.finished() => {}
                () = self.actor.comparisons.finished() => {}
                () = sleep_until(wake_at) => {}
            }
        }
    }

    /// Does the work that is due, and returns the time of the next step. `changed` contains the objects that have
    /// changed since the last successful step.
    async fn step(&mut self, changed: &BTreeSet<ObjectKey>) -> kube::Result<Instant> {
        if let Some(current) = self.task.object::<Repository>().await? {
            // Only the status is updated. If the spec changes, the supervisor replaces this task.
            self.repository.status = current.status;
        }
        if self.connection.update(self.task, &self.repository).await {
            // With the new token, the host may accept the comments and commit statuses that it rejected.
            self.memory.retry_reports();
        }

        let latest = Instant::now() + MAX_SLEEP;
        let result = if self.connection.host().is_some() {
            self.reconcile(changed).await
        } else {
            self.stand_by();
            Ok(latest)
        };

        let health = Health {
            connection: &self.connection,
            targets: &self.observer.targets,
            memory: &self.memory,
            api_problem: result.as_ref().err().and_then(api_problem),
        };
        status::update(self.task, &self.repository, &health).await?;
        Ok(result?.min(latest))
    }

    async fn reconcile(&mut self, changed: &BTreeSet<ObjectKey>) -> kube::Result<Instant> {
        let Self {
            repository,
            connection,
            memory,
            observer,
            actor,
            ..
        } = self;

        observer
            .read_cluster(repository, connection, memory, changed)
            .await?;
        observer.read_host(repository, connection, memory).await?;
        observer.record_results(memory, actor.previews.take_results());
        for ((number, basis), result) in actor.comparisons.take_results() {
            if let Some(request) = memory.requests.get_mut(&number) {
                request.record_manifests(basis, result, Instant::now());
            }
        }
        let observed = observer.observe(repository, connection, memory).await?;

        let decision = decide(memory, &observed);
        let wake_at = decision.wake_at;

        actor.act(decision, &observed, connection, memory).await?;
        Ok(connection.poll_at().min(wake_at.unwrap_or(connection.poll_at())))
    }

    /// Cancels the previews and discards what was read, while there is no client for the host.
    ///
    /// The task does not follow changes in this state, so it must read everything again once it has a client.
    fn stand_by(&mut self) {
        self.observer = Observer::new(self.task, &self.repository);
        self.memory.forget_requests();
        self.actor.previews.cancel_all();
    }
}

/// The problem to report for a failed API request. `None` for a conflict, because the watch reports the other writer's
/// version and the step is repeated.
fn api_problem(error: &kube::Error) -> Option<Problem> {
    let is_conflict = matches!(error, kube::Error::Api(status) if status.code == 409);
    let message = format!("Failed to update the PullRequests: {}.", api_error(error));
    (!is_conflict).then(|| Problem::unreadable(message))
}
