//! Plans a PlanRequest that has no report, and writes the result to its status.

use std::{
    collections::BTreeMap,
    slice,
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_api::{
    PlanRequestPhase, PlanRequestStatus, PreviewPhase, Reason, Submission, Workspace, WorkspacePreview,
};
use ashlar_controller_model::{
    gate::check::CheckScope, kubernetes::workspace_ref::WorkspaceRef, previews::preview::ChangeKind,
};
use ashlar_controller_reconciler::{
    policy::Problem,
    workspace::proposal::{Author, ForecastFacts, ForecastSubject, Upstream},
};
use ashlar_controller_runs::executor::preview::ProgressSender;
use ashlar_report::{basis::ShortHash, check_state::is_in_progress};
use jiff::Timestamp;
use tokio::sync::watch;

use super::{
    preview::{RequestRef, SubmittedPreview},
    status::{save, status},
};
use crate::{
    preview::{
        chain::Chain,
        checks_io,
        entry::{self, DecidedPlans},
        evaluation::Evaluation,
        listing::{Listing, WorkspaceBasis},
        planner::ProposedChange,
        tasks::PreviewTasks,
        tracker::PreviewTracker,
    },
    task::Task,
};

/// How often the status shows progress, and checks and retries are looked at.
const STEP_INTERVAL: Duration = Duration::from_secs(1);
/// Each update of the status stores the whole request again, so a large one shows its progress less often.
const MAX_WRITTEN_BYTES_PER_SECOND: usize = 64 << 10;

/// The preview of a request without a report, and its checks. Unlike that of a pull request, it is not kept up to date.
pub(super) struct Planning<'a> {
    task: &'a Task,
    tracker: PreviewTracker,
    previews: PreviewTasks<()>,
    entry: WorkspacePreview,
    /// The Workspace that was planned.
    workspace: Option<Arc<Workspace>>,
}

impl<'a> Planning<'a> {
    pub(super) fn new(task: &'a Task) -> Self {
        Self {
            task,
            tracker: PreviewTracker::default(),
            previews: PreviewTasks::new(),
            entry: WorkspacePreview::default(),
            workspace: None,
        }
    }

    /// `bytes` is the size of the request.
    pub(super) async fn run(
        &mut self,
        workspace: String,
        expires_at: Timestamp,
        bytes: usize,
    ) -> kube::Result<()> {
        let basis = WorkspaceBasis::default();
        let listing = Listing {
            change: ShortHash::default(),
            pause: None,
            bases: BTreeMap::from([(workspace.as_str(), &basis)]),
            chain: Chain::for_previews(&[]),
        };
        self.entry.name.clone_from(&workspace);
        let (progress, latest_progress) = watch::channel(None);
        let mut saved = status(self.task, PlanRequestPhase::Accepted, expires_at);
        let mut next = saved.clone();
        let save_interval = Duration::from_secs((bytes / MAX_WRITTEN_BYTES_PER_SECOND) as u64);
        let mut saved_at = Instant::now();

        loop {
            for ((), evaluation) in self.previews.take_results() {
                self.record(evaluation, &mut next);
            }
            self.advance_checks(&listing).await;

            let entries = slice::from_mut(&mut self.entry);
            self.tracker
                .reset_outdated(&listing, entries, DecidedPlans::Known(&[]));
            self.entry
                .submission
                .get_or_insert_with(Submission::default)
                .plan_request
                .clone_from(&self.task.name);
            let is_finished = !is_in_progress(&self.entry) && self.entry.phase != PreviewPhase::Waiting;
            if is_finished {
                self.forecast().await;
                next.phase = PlanRequestPhase::Finished;
            } else {
                self.start_due(&listing, &progress).await;
            }

            next.progress.clone_from(&latest_progress.borrow());
            next.preview = Some(self.entry.clone());
            if next != saved && (is_finished || saved_at.elapsed() >= save_interval) {
                save(self.task, &next, None).await?;
                saved_at = Instant::now();
                saved.clone_from(&next);
            }
            if is_finished {
                self.end().await;
                return Ok(());
            }

            tokio::select! {
                () = self.previews.finished() => {}
                () = tokio::time::sleep(STEP_INTERVAL) => {}
            }
        }
    }

    fn record(&mut self, mut evaluation: Evaluation, status: &mut PlanRequestStatus) {
        if let Evaluation::Submitted(_, details) = &mut evaluation {
            status.diagnostics = std::mem::take(&mut details.diagnostics);
            self.workspace = details.workspace.take();
        }
        let scope = self.workspace.as_ref().map(|workspace| CheckScope {
            workspace: WorkspaceRef::of(workspace),
            pull_request: Some(self.task.name.clone()),
        });

        let name = self.entry.name.clone();
        let entries = slice::from_mut(&mut self.entry);
        if let Some(phase) =
            self.tracker
                .record_result(entries, &name, evaluation, scope, ashlar_clock::now())
        {
            self.task.context().metrics().integrations.record_preview(phase);
        }
        // Only the edits of a pull request can be accepted.
        self.entry.unpreviewed_edits = None;
        // A user is waiting for the error, and can submit the plan again.
        if self.entry.reason.is_some() {
            self.entry.retry_at = None;
        }
    }

    async fn advance_checks(&mut self, listing: &Listing<'_>) {
        if self.entry.checks.is_empty() {
            return;
        }
        let Some(rules) = checks_io::read_rules(self.task).await else {
            let problem = Problem::new(Reason::Unreadable, "The PlanPolicies are unreadable or invalid.");
            return entry::record(&mut self.entry, problem.into(), ashlar_clock::now());
        };

        let rules = checks_io::check_rules(self.task, &rules).await;
        let entries = slice::from_mut(&mut self.entry);
        let answers = checks_io::advance(self.task, self.tracker.due_checks(listing, entries, &rules)).await;
        self.tracker.record_checks(listing, entries, &rules, &answers);
    }

    async fn start_due(&mut self, listing: &Listing<'_>, progress: &ProgressSender) {
        let task = self.task;
        let entries = slice::from_ref(&self.entry);
        checks_io::release(task, &self.tracker.stop_outdated(entries).exports).await;

        let now = ashlar_clock::now();
        let is_due = |entry: &WorkspacePreview| entry.retry_at.as_ref().is_none_or(|time| time.0 <= now);
        for preview in self.tracker.start_due(listing, entries, is_due) {
            let preview = SubmittedPreview {
                services: task.services.clone(),
                output_states: Default::default(),
                request: RequestRef {
                    namespace: task.namespace.clone(),
                    name: task.name.clone(),
                    uid: task.uid.clone(),
                },
                change: ProposedChange {
                    kind: ChangeKind::PlanRequest,
                    name: task.name.clone(),
                    uid: task.uid.clone(),
                    revision: String::new(),
                    author: Author::Submitter,
                    expires_at: None,
                },
                preview,
                merge: None,
                progress: progress.clone(),
            };
            self.previews.start((), |cancellation| preview.run(cancellation));
        }
    }

    /// Records what the gate would require of the plan.
    async fn forecast(&mut self) {
        let context = self.task.context();
        let Some(workspace) = self
            .workspace
            .as_ref()
            .filter(|_| entry::has_forecast(&self.entry))
        else {
            return;
        };

        let facts = ForecastFacts {
            workspace,
            admission: &context.options.admission,
            policies: &context.read_policies(&self.task.namespace).await,
            reviews: &Ok(Vec::new()),
            upstream: &Upstream::read(context, workspace).await,
            is_new_to_flux: &Ok(false),
            requests: Vec::new(),
            now: ashlar_clock::now(),
        };
        let forecast = facts.forecast(ForecastSubject {
            request: None,
            entry: &self.entry,
            drift: entry::recorded_drift(&self.entry),
            previews: &[],
        });
        self.entry.obstacles = forecast.obstacles;
    }

    /// Stops the run and the checks.
    pub(super) async fn end(&mut self) {
        self.previews.cancel_all();
        while self.tracker.has_running() {
            self.previews.finished().await;
            for ((), evaluation) in self.previews.take_results() {
                self.record(evaluation, &mut PlanRequestStatus::default());
            }
        }
        checks_io::release(self.task, &self.tracker.stop_outdated(&[]).exports).await;
        self.workspace = None;
    }
}
