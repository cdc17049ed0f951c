//! The main loop of a reusable Job: watches for the runs that the operator assigns, and executes them concurrently.
//!
//! A run that cannot start soon is *declined*, and the operator gives it a Pod of its own. When the Job is idle, old,
//! full or terminated, it *closes*, so that it gets no further runs. After its last run, it deletes its Secret, and with
//! that itself.

use std::{
    collections::{BTreeMap, BTreeSet},
    pin::pin,
    sync::Arc,
    time::Duration,
};

use anyhow::{Context as _, ensure};
use ashlar_controller_model::run::{
    job::{self, Assignment, JobReport, JobStop, REUSABLE_LABEL, key},
    request::{RunAction, RunRequest},
    result::RunError,
    run_state::RunState,
};
use ashlar_controller_runs::run::{
    queue::{CheckPolicy, FairQueue},
    reuse::sharing::Sharing,
};
use ashlar_provider::{Sandbox, SandboxMode};
use futures::StreamExt;
use k8s_openapi::api::core::v1::Secret;
use kube::{
    ResourceExt,
    runtime::{WatchStreamExt, watcher},
};
use parking_lot::Mutex;
use tokio::{
    task::JoinSet,
    time::{Instant, sleep_until, timeout},
};

use super::{lifetime::Lifetime, mailbox::Mailbox, worker::Worker};
use crate::manager::{process::release_free_memory, settings::warm_pool};

/// A Pod's resources are sized for one run, so few execute concurrently. With two slots, one hanging plan delays no other.
const PLAN_SLOTS: usize = 2;
/// Drift checks have their own slots: one, and this many more while CPU and memory are free.
const EXTRA_CHECK_SLOTS: usize = 3;
/// How long a plan waits for a slot. A Pod of its own would take about as long to start.
const MAX_PLAN_WAIT: Duration = Duration::from_secs(2);
/// How long a drift check waits for a slot, or a quarter of its interval if that is longer.
const MIN_CHECK_WAIT: Duration = Duration::from_secs(30);
/// How long the Job stays after a plan, which another edit often follows.
const IDLE_AFTER_PLAN: Duration = Duration::from_secs(120);
/// How long the Job stays after a periodic run. It covers the gaps between checks that became due together.
const IDLE_AFTER_CHECK: Duration = Duration::from_secs(5);

struct ReusableJob {
    worker: Worker,
    plans: Arc<FairQueue>,
    checks: Arc<FairQueue>,
    /// A lock for each Workspace's name. Two runs with the same name would use the same directories.
    workspaces: Mutex<BTreeMap<String, Arc<tokio::sync::Mutex<()>>>>,
}

/// Executes the assigned runs until the Job ends. `own` is the Job's own Secret.
pub(super) async fn serve(mut worker: Worker, own: &Mailbox) -> anyhow::Result<()> {
    let assignment = job::decode(&own.secret, key::ASSIGNMENT).context("the Job's Secret is incomplete")?;
    let sandbox = Sandbox::probe().check_providers();
    match &sandbox {
        Ok(()) => share_providers(&mut worker)?,
        Err(error) => tracing::warn!("this Job executes only one run: {error}"),
    }

    let extra = CheckPolicy {
        extra_slots: EXTRA_CHECK_SLOTS,
        shares_providers: false,
    };
    let pool = worker.resources.pool.clone();
    let job = Arc::new(ReusableJob {
        worker,
        plans: FairQueue::new(PLAN_SLOTS),
        checks: FairQueue::with_checks(1, extra, None),
        workspaces: Mutex::default(),
    });

    let mut maintenance = JoinSet::new();
    maintenance.spawn(job.checks.clone().adapt(pool.clone()));
    maintenance.spawn(release_free_memory());
    if let Some(pool) = &pool {
        maintenance.spawn(pool.clone().run_eviction());
    }

    let mut started = JobReport::default();
    started.transcript.started_at = Some(ashlar_clock::now());
    own.claim(&started).await?;
    let result = job
        .take_runs(own, &assignment, Lifetime::new(sandbox.is_ok(), Instant::now()))
        .await;
    if let Some(pool) = &pool {
        pool.close().await;
    }
    result?;

    // This fails if the operator has deleted the Secret first.
    if let Err(error) = own.delete().await {
        tracing::debug!("failed to delete the Job's Secret: {error:#}");
    }
    Ok(())
}

/// Enables the reuse of provider processes, and requires the sandbox for every program.
fn share_providers(worker: &mut Worker) -> anyhow::Result<()> {
    let resources = Arc::get_mut(&mut worker.resources).context("a run has already started")?;
    resources.runner.fence = SandboxMode::Required;
    resources.pool = warm_pool(&worker.args)?;
    resources.sharing = worker.args.warm.warm_share_for_checks.then(Sharing::default);
    Ok(())
}

impl ReusableJob {
    /// Starts each assigned run. Returns when the Job is closed and has no run.
    async fn take_runs(
        self: Arc<Self>,
        own: &Mailbox,
        assignment: &Assignment,
        mut lifetime: Lifetime,
    ) -> anyhow::Result<()> {
        let config = watcher::Config::default().labels(&format!("{REUSABLE_LABEL}={}", assignment.uid));
        let mut events = pin!(watcher(own.watch_api.clone(), config).default_backoff());
        let mut shutdown = self.worker.shutdown.clone();
        let mut runs = JoinSet::new();
        let mut seen = BTreeSet::new();
        let mut is_listed = false;
        let mut is_close_requested = false;

        while !(lifetime.is_closed() && runs.is_empty()) {
            let closes_at = lifetime.closes_at(!runs.is_empty(), Instant::now());
            let must_close = tokio::select! {
                Some(event) = events.next() => match event {
                    Ok(watcher::Event::Apply(secret) | watcher::Event::InitApply(secret)) => {
                        let is_new = is_unclaimed(&secret, assignment) && seen.insert(secret.uid());
                        if is_new && !*shutdown.borrow() {
                            runs.spawn(self.clone().take(secret.clone(), lifetime.accept(Instant::now())));
                        }
                        is_close_requested |= is_closing(&secret, assignment);
                        // The runs that were assigned before the Job was closed may come later in the first list.
                        is_listed && is_close_requested
                    }
                    Ok(watcher::Event::Delete(secret)) => secret.metadata.uid.as_ref() == Some(&assignment.uid),
                    Ok(watcher::Event::InitDone) => {
                        is_listed = true;
                        is_close_requested
                    }
                    // The watch retries by itself.
                    Ok(watcher::Event::Init) | Err(_) => false,
                },
                Some(ended) = runs.join_next() => match ended.map_err(anyhow::Error::from).flatten() {
                    Ok(Some(idle_period)) => {
                        lifetime.extend(idle_period, Instant::now());
                        false
                    }
                    Ok(None) => true,
                    Err(error) => {
                        tracing::warn!("failed to execute a run: {error:#}");
                        true
                    }
                },
                () = sleep_until(closes_at), if !lifetime.is_closed() => true,
                _ = async { shutdown.wait_for(|requested| *requested).await.is_ok() }, if !lifetime.is_closed() => true,
            };

            if must_close
                && lifetime.close()
                && let Err(error) = own.close().await
            {
                tracing::debug!("failed to close the Job: {error:#}");
            }
        }

        ensure!(is_listed, "failed to list the Secrets of the Job's runs");
        Ok(())
    }

    /// Executes the run with this Secret. Returns how long the Job should stay afterwards, or `None` if it has declined
    /// the run.
    async fn take(self: Arc<Self>, secret: Secret, is_accepted: bool) -> anyhow::Result<Option<Duration>> {
        let kubeconfig = job::entry(&secret, key::KUBECONFIG).context("the run's Secret is incomplete")?;
        let uid = secret.uid().unwrap_or_default();
        let mailbox = Mailbox::open(&String::from_utf8_lossy(kubeconfig), &secret.name_any(), &uid).await?;

        let result = self.execute(&mailbox, is_accepted).await;
        if result.is_err() {
            // The operator would otherwise wait for the run until the Job's other runs have ended.
            let _ = timeout(MIN_CHECK_WAIT, mailbox.report(&declined())).await;
        }
        result
    }

    async fn execute(&self, mailbox: &Mailbox, is_accepted: bool) -> anyhow::Result<Option<Duration>> {
        let (request, keys) = mailbox.read_request().await?;

        // The Workspace's previous run may still be finishing.
        let name = request.info.workspace.name.clone();
        let workspace = self.workspaces.lock().entry(name).or_default().clone();
        let turn = timeout(MAX_PLAN_WAIT, workspace.lock()).await;
        if turn.is_err() || !is_accepted || !request.is_for_reusable_job() {
            return mailbox.claim(&declined()).await.map(|()| None);
        }

        let idle_period = if request.is_periodic() {
            IDLE_AFTER_CHECK
        } else {
            IDLE_AFTER_PLAN
        };
        let (queue, max_wait) = self.queue_for(&request);
        let stopped = self
            .worker
            .execute(mailbox, request, keys, queue, Some(max_wait))
            .await?;
        Ok(stopped.is_none().then_some(idle_period))
    }

    /// The run's queue, and how long the run may wait in it.
    fn queue_for(&self, request: &RunRequest) -> (Arc<FairQueue>, Duration) {
        match &request.action {
            RunAction::Plan(params) if request.info.is_low_priority => {
                let interval = params.check.map(|check| check.interval).unwrap_or_default();
                (self.checks.clone(), MIN_CHECK_WAIT.max(interval / 4))
            }
            RunAction::Plan(_) => (self.plans.clone(), MAX_PLAN_WAIT),
            // A check of the state's replica starts no provider, so it needs no slot.
            _ => (FairQueue::new(1), MIN_CHECK_WAIT),
        }
    }
}

fn declined() -> JobReport {
    JobReport {
        state: RunState::failed(RunError::Abandoned),
        stopped: Some(JobStop::Declined),
        ..JobReport::default()
    }
}

/// Whether the Secret holds a run that the operator has assigned to this Job, and that has not started.
fn is_unclaimed(secret: &Secret, assignment: &Assignment) -> bool {
    let has = |key| job::entry(secret, key).is_some();
    job::decode(secret, key::ASSIGNMENT).as_ref() == Some(assignment)
        && has(key::REQUEST)
        && !has(key::REPORT)
        && !has(key::CANCELLED)
}

/// Whether the Secret is the Job's own, and says that the Job is closed.
fn is_closing(secret: &Secret, assignment: &Assignment) -> bool {
    secret.metadata.uid.as_ref() == Some(&assignment.uid) && job::entry(secret, key::CLOSED).is_some()
}
