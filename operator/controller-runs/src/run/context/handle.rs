//! The link between a run and its executor: state and progress go out, confirmation and cancellation come in.

use std::{
    sync::atomic::{AtomicUsize, Ordering},
    time::Duration,
};

use ashlar_api::{ChangeSet, ProgressStatus};
use ashlar_controller_model::{
    changes::change_set::{self, CREATE, DELETE, INVOKE, UPDATE},
    reporting::{contradiction::Contradiction, message::Redactor},
    run::{
        measurements::Measurements,
        request::{RunInfo, RunKind},
        result::{RunError, RunResult},
        run_state::{Run, RunState, StopCause},
        transcript::Transcript,
    },
    states::state::api_int,
};
use ashlar_controller_telemetry::{
    operation::{Operation, action},
    trace::RunTrace,
};
use ashlar_diag::{Diags, Sources};
use ashlar_port::{Activity, Event, Progress, StopFlag, Task};
use ashlar_runner::until_stopped;
use parking_lot::Mutex;
use tokio::{sync::Notify, time::timeout};

use super::log_line::log_line;

/// How long a run holds the state lock while it waits for confirmation.
const CONFIRMATION_TIMEOUT: Duration = Duration::from_secs(120);
/// The maximum number of operations in `status.run.progress.current`.
const MAX_CURRENT: usize = 10;
const MAX_PROVISIONER_LOG_BYTES: usize = 1 << 20;
/// At shutdown, providers are asked to cancel their operations this long before the run's process is killed.
const CANCEL_LEAD_MS: u64 = 45_000;
/// At shutdown, providers are killed this long before the run's process is, which leaves time to save the state.
const KILL_LEAD_MS: u64 = 15_000;

pub(crate) struct RunHandle {
    /// Set when the run is cancelled, times out or loses the state lock.
    pub(crate) stop: StopFlag,
    kind: RunKind,
    inner: Mutex<Inner>,
    confirmed: Notify,
    on_change: Box<dyn Fn() + Send + Sync>,
    provisioner_log_bytes: AtomicUsize,
    trace: Option<RunTrace>,
}

#[derive(Default)]
struct Inner {
    state: RunState,
    /// The progress that the next report copies to `state`.
    progress: ProgressStatus,
    /// Whether the run has left the queue.
    is_admitted: bool,
    timed_out: bool,
    shut_down: bool,
    transcript: Transcript,
    /// The number of log lines at the last report.
    reported_lines: usize,
    completed: ChangeSet,
    is_destroy_prevented: bool,
    contradiction: Option<Contradiction>,
}

impl RunHandle {
    pub(crate) fn new(kind: RunKind, on_change: impl Fn() + Send + Sync + 'static) -> Self {
        Self {
            stop: StopFlag::new(),
            kind,
            inner: Mutex::default(),
            confirmed: Notify::new(),
            on_change: Box::new(on_change),
            provisioner_log_bytes: AtomicUsize::new(0),
            trace: None,
        }
    }

    pub(crate) fn with_trace(self, trace: Option<RunTrace>) -> Self {
        Self { trace, ..self }
    }

    pub(crate) fn state(&self) -> RunState {
        self.inner.lock().state.clone()
    }

    /// The run as the reconciler sees it now.
    pub(crate) fn to_run(&self, info: RunInfo) -> Run {
        let inner = self.inner.lock();
        Run {
            info,
            state: inner.state.clone(),
            transcript: inner.transcript.clone(),
            is_job: false,
            pending: None,
            needs_quick_poll: false,
        }
    }

    /// The creations, updates and deletions that have succeeded, except those of deposed objects.
    pub(in crate::run) fn completed(&self) -> ChangeSet {
        change_set::bounded(&self.inner.lock().completed, change_set::MAX_BYTES)
    }

    /// Records that this run failed to plan a destroy, and that the configuration sets `prevent_destroy`. Retries will
    /// fail too until that setting is removed.
    pub(in crate::run) fn note_prevented_destroy(&self) {
        self.inner.lock().is_destroy_prevented = true;
    }

    pub(in crate::run) fn is_destroy_prevented(&self) -> bool {
        self.inner.lock().is_destroy_prevented
    }

    pub(in crate::run) fn note_contradiction(&self, contradiction: Contradiction) {
        self.inner.lock().contradiction = Some(contradiction);
    }

    pub(in crate::run) fn contradiction(&self) -> Option<Contradiction> {
        self.inner.lock().contradiction.clone()
    }

    pub(in crate::run) fn note_admitted(&self) {
        self.inner.lock().is_admitted = true;
    }

    pub(crate) fn is_queued(&self) -> bool {
        let inner = self.inner.lock();
        inner.state == RunState::Started && !inner.is_admitted
    }

    /// Adds a line to the log of the Run.
    pub(in crate::run) fn log(&self, line: &str) {
        self.inner.lock().transcript.push(ashlar_clock::now(), line);
    }

    pub(in crate::run) fn set_diagnostics(&self, diags: &Diags, sources: &Sources, redactor: &Redactor) {
        let diagnostics = redactor.diagnostics(diags, sources);
        let transcript = &mut self.inner.lock().transcript;
        transcript.diagnostics = diagnostics;
        transcript.timeline.fail_postconditions(diags);
    }

    pub(in crate::run) fn measure(&self, record: impl FnOnce(&mut Measurements)) {
        record(&mut self.inner.lock().transcript.measurements);
    }

    /// Publishes the progress if it changed. It is not published continuously, because each change is a status update.
    pub(crate) fn report(&self) {
        let inner = &mut *self.inner.lock();
        let RunState::Running {
            progress, stopping, ..
        } = &mut inner.state
        else {
            return;
        };

        let mut latest = inner.progress.clone();
        latest.current.truncate(MAX_CURRENT);
        latest.total = latest.total.max(latest.done);
        let cause = if inner.timed_out {
            Some(StopCause::Timeout)
        } else {
            self.stop.is_set().then_some(StopCause::Cancelled)
        };

        // Only an apply has a Run object while it is in progress, so new log lines of other runs need no update.
        let lines = inner.transcript.line_count();
        let has_new_lines = matches!(self.kind, RunKind::Apply(_)) && lines != inner.reported_lines;
        if latest != *progress || cause != *stopping || has_new_lines {
            *progress = latest;
            *stopping = cause;
            inner.reported_lines = lines;
            (self.on_change)();
        }
    }

    /// Stops the run because of `spec.timeout`, unless it is already stopping.
    pub(in crate::run) fn time_out(&self) {
        self.inner.lock().timed_out = !self.stop.is_set();
        self.stop.set();
        self.report();
    }

    /// Stops the run because its process is shutting down. `grace` is the time until the process is killed, if it is known.
    pub(crate) fn shut_down(&self, grace: Option<Duration>) {
        self.inner.lock().shut_down = true;
        match grace {
            Some(grace) => {
                let grace_ms = u64::try_from(grace.as_millis()).unwrap_or(u64::MAX);
                // With a short grace period, providers still get half of it to finish, and a quarter to cancel.
                let cancel_after_ms = grace_ms.saturating_sub(CANCEL_LEAD_MS).max(grace_ms / 2);
                let kill_after_ms = grace_ms.saturating_sub(KILL_LEAD_MS).max(grace_ms / 4 * 3);
                self.stop.set_with_grace(cancel_after_ms, kill_after_ms);
            }
            None => self.stop.set(),
        }
    }

    pub(in crate::run) fn was_shut_down(&self) -> bool {
        self.inner.lock().shut_down
    }

    pub(in crate::run) fn timed_out(&self) -> bool {
        self.inner.lock().timed_out
    }

    pub(crate) fn is_finished(&self) -> bool {
        matches!(self.inner.lock().state, RunState::Finished(_))
    }

    pub(crate) fn finish(&self, result: RunResult) {
        let now = ashlar_clock::now();
        if let Some(trace) = &self.trace {
            trace.finish(&result, now);
        }
        self.inner.lock().transcript.finished_at = Some(now);
        self.transition(RunState::Finished(Box::new(result)));
    }

    /// Confirms the run. The state changes before the run wakes up, so that the reconciler never confirms twice.
    pub(crate) fn confirm(&self) {
        let mut inner = self.inner.lock();
        if let RunState::AwaitingConfirmation { lock_id } = &inner.state {
            inner.state = RunState::Running {
                lock_id: lock_id.clone(),
                progress: ProgressStatus::default(),
                stopping: None,
            };
            inner.transcript.started_at = Some(ashlar_clock::now());
            self.confirmed.notify_one();
        }
    }

    /// Starts a run that needs no confirmation.
    pub(in crate::run) fn begin(&self) {
        self.inner.lock().transcript.started_at = Some(ashlar_clock::now());
        self.transition(RunState::Running {
            lock_id: None,
            progress: ProgressStatus::default(),
            stopping: None,
        });
    }

    /// Waits until the reconciler has checked the run's precondition.
    pub(in crate::run) async fn await_confirmation(&self, lock_id: Option<&str>) -> Result<(), RunError> {
        self.transition(RunState::AwaitingConfirmation {
            lock_id: lock_id.map(str::to_owned),
        });

        let confirmation = timeout(CONFIRMATION_TIMEOUT, self.confirmed.notified());
        match until_stopped(&self.stop, confirmation).await {
            Some(Ok(())) if !self.stop.is_set() => {
                (self.on_change)();
                return Ok(());
            }
            Some(Err(_)) => tracing::warn!("the run was not confirmed in time; releasing the state lock"),
            _ => {}
        }
        Err(RunError::Abandoned)
    }

    /// Sets the expected number of operations.
    pub(in crate::run) fn set_total(&self, total: usize) {
        self.inner.lock().progress.total = api_int(total);
        self.report();
    }

    fn transition(&self, state: RunState) {
        self.inner.lock().state = state;
        (self.on_change)();
    }

    fn started(&self, operation: String) {
        self.inner.lock().progress.current.push(operation);
    }

    fn ended(&self, operation: String, counts_as_done: bool) {
        let progress = &mut self.inner.lock().progress;
        if let Some(index) = progress.current.iter().position(|current| *current == operation) {
            progress.current.swap_remove(index);
        }
        progress.done += i64::from(counts_as_done);
    }

    fn record_completed(&self, task: &Task) {
        let action = match (task.activity, task.deposed) {
            (Activity::Create, None) => CREATE,
            (Activity::Update, None) => UPDATE,
            (Activity::Delete, None) => DELETE,
            _ => return,
        };
        change_set::insert(&mut self.inner.lock().completed, action, &task.address);
    }

    /// Adds the start or the end of an operation to the run's timeline.
    fn record_step(&self, event: &Event) {
        let start = |address: String, action| {
            let transcript = &mut self.inner.lock().transcript;
            let offset = transcript
                .started_at
                .map(|start| ashlar_clock::now().duration_since(start));
            let offset_ms = api_int(offset.unwrap_or_default().as_millis());
            transcript.timeline.start(&address, action, offset_ms);
        };
        let end = |address: String, action, failed, elapsed_ms| {
            let timeline = &mut self.inner.lock().transcript.timeline;
            timeline.end(&address, action, failed, elapsed_ms);
        };

        match event {
            Event::Started { task, .. } => start(task.to_string(), action(task.activity)),
            Event::Completed { task, elapsed_ms, .. } | Event::Failed { task, elapsed_ms } => {
                let failed = matches!(event, Event::Failed { .. });
                end(task.to_string(), action(task.activity), failed, *elapsed_ms);
            }
            Event::ActionStarted(invoked) => start(invoked.to_string(), INVOKE),
            Event::ActionEnded {
                invoked,
                failed,
                elapsed_ms,
            } => end(invoked.to_string(), INVOKE, *failed, *elapsed_ms),
            _ => {}
        }
    }

    /// Whether the activity counts as progress. An apply counts its changes, and a plan counts its reads.
    fn counts(&self, activity: Activity) -> bool {
        let applying = matches!(self.kind, RunKind::Apply(_));
        match activity {
            Activity::Create | Activity::Update | Activity::Delete => applying,
            Activity::Open | Activity::Renew | Activity::Close | Activity::Find | Activity::Import => false,
            _ => !applying,
        }
    }

    fn measure_operation(&self, operation: &Operation<'_>) {
        if let Some(trace) = &self.trace {
            trace.record(operation, ashlar_clock::now());
        }
        let operations = &mut self.inner.lock().transcript.measurements.operations;
        let durations = operations.entry(operation.action().to_owned()).or_default();
        durations.observe(operation.elapsed_ms);
    }

    /// Logs a line of a provisioner's output. The line that crosses the run's limit is replaced by a warning.
    fn log_provisioner(&self, address: &str, provisioner: &str, line: &str) {
        let length = line.len() + 1;
        let logged = self.provisioner_log_bytes.fetch_add(length, Ordering::Relaxed);
        if logged.saturating_add(length) <= MAX_PROVISIONER_LOG_BYTES {
            tracing::info!(target: "ashlar::provisioner", address, provisioner, "{line}");
        } else if logged <= MAX_PROVISIONER_LOG_BYTES {
            tracing::warn!(
                target: "ashlar::provisioner", address, provisioner,
                "provisioner output exceeded {MAX_PROVISIONER_LOG_BYTES} bytes; the rest is not logged"
            );
        }
    }
}

/// Records the engine's events. Only addresses reach the status, because resource IDs and provider output could be
/// sensitive.
impl Progress for RunHandle {
    fn tell(&self, event: Event) {
        log_change(&event);
        if let Some(operation) = Operation::ended_by(&event) {
            self.measure_operation(&operation);
        }
        if let Some(line) = log_line(&event) {
            self.log(&line);
        }
        self.record_step(&event);
        if let Event::Completed { task, .. } = &event {
            self.record_completed(task);
        }

        match event {
            Event::Started { task, .. } => self.started(task.to_string()),
            Event::Completed { task, .. } | Event::Failed { task, .. } => {
                self.ended(task.to_string(), self.counts(task.activity))
            }
            Event::ActionStarted(invoked) => self.started(invoked.to_string()),
            Event::ActionEnded { invoked, .. } => self.ended(invoked.to_string(), true),
            Event::Provisioning { address, provisioner } => {
                self.started(format!("{address} ({provisioner})"))
            }
            Event::Provisioned {
                address, provisioner, ..
            } => self.ended(format!("{address} ({provisioner})"), false),
            Event::ProvisionerSays {
                address,
                provisioner,
                line,
            } => self.log_provisioner(&address.to_string(), &provisioner, &line),
            Event::ActionSays(..) => {}
        }
    }
}

/// Logs the start and end of each change to a resource.
fn log_change(event: &Event) {
    let (task, message) = match event {
        Event::Started { task, .. } => (task, "resource change started"),
        Event::Completed { task, .. } => (task, "resource change completed"),
        Event::Failed { task, .. } => (task, "resource change failed"),
        _ => return,
    };
    if matches!(
        task.activity,
        Activity::Create | Activity::Update | Activity::Delete
    ) {
        tracing::info!(address = task.to_string(), action = ?task.activity, "{message}");
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::PlanKind;
    use futures::FutureExt;

    use super::*;

    #[test]
    fn progress_is_published_only_by_a_report_that_finds_a_change() {
        let (sender, changes) = std::sync::mpsc::channel();
        let handle = RunHandle::new(RunKind::Apply(PlanKind::Apply), move || sender.send(()).unwrap());
        handle.inner.lock().state = RunState::AwaitingConfirmation { lock_id: None };
        handle.confirm();
        let before = handle.state();
        (0..100).for_each(|index| handle.started(format!("a.b[{index}]")));
        assert_eq!(handle.state(), before);
        handle.report();
        handle.report();
        assert_eq!(changes.try_iter().count(), 1);
        let RunState::Running { progress, .. } = handle.state() else {
            panic!("not running")
        };
        assert_eq!(progress.current.len(), MAX_CURRENT);
    }

    #[tokio::test]
    async fn a_run_continues_only_if_it_is_confirmed_while_waiting_and_not_cancelled() {
        for cancelled in [false, true] {
            let handle = RunHandle::new(RunKind::Apply(PlanKind::Apply), || {});
            handle.confirm();
            let mut waiting = Box::pin(handle.await_confirmation(None));
            assert_eq!((&mut waiting).now_or_never(), None, "confirmed before locking");
            if cancelled {
                handle.stop.set();
            }
            handle.confirm();
            assert!(matches!(handle.state(), RunState::Running { .. }));
            assert_eq!(waiting.await.err(), cancelled.then_some(RunError::Abandoned));
        }
    }
}
