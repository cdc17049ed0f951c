//! Reads a Notifier and its inputs, writes its status, and sends its requests.
//!
//! [`Worker::update`] runs whenever an input changes or a timer is due. The `Tracker` queues messages in the status,
//! in a list called the *outbox*. The `Sender` *claims* the next messages by marking them with this task's ID. An
//! *attempt*, which is one HTTP request, starts only after that claim is stored, so that no other replica sends the
//! same messages meanwhile.

use std::{collections::BTreeSet, future::pending, sync::Arc, time::Duration};

use ashlar_api::{Notifier, NotifierSpec, NotifierStatus, NotifierType, Reason};
use ashlar_controller_model::{reporting::message::api_error, settings::inputs::ObjectData};
use ashlar_controller_reconciler::{
    cluster::{
        requests::{api_errors::failed_to, custom},
        watches::index::ObjectKey,
    },
    policy::Problem,
};
use ashlar_notify::{Destination, DestinationError, Outcome, Request, send_interval};
use ashlar_sources::ApiRequest;
use jiff::Timestamp;
use tokio::{task::JoinHandle, time::Instant};

use super::{
    outbox,
    selection::Selection,
    sender::Sender,
    tracker::{MAX_WORKSPACES, Tracker},
    transitions::Rules,
};
use crate::{
    condition::ready_condition,
    task::{Services, Task},
};

/// The longest time between two updates, so that a change that no watch reported is found.
const IDLE_DELAY: Duration = Duration::from_secs(60);
const READ_RETRY_DELAY: Duration = Duration::from_secs(5);
/// How long a stopping task tries to record its last attempt.
const STOP_TIMEOUT: Duration = Duration::from_secs(120);
const STOP_RETRY_DELAY: Duration = Duration::from_millis(500);
/// The size limit of a response. It is generous although the body is ignored, because a larger response is an error
/// and would make a successful delivery look like a failure.
const MAX_RESPONSE_BYTES: usize = 1 << 20;

pub(super) struct Worker<'a> {
    task: &'a Task,
    spec: NotifierSpec,
    generation: Option<i64>,
    selection: Selection,
    tracker: Tracker,
    sender: Sender,
    /// The request in progress. It has a task of its own, so that it continues during an update.
    attempt: Option<JoinHandle<Outcome>>,
    /// Whether [`Self::stop`] must write the status, to record an attempt's outcome or to release an unused claim on a
    /// message. It is set before a claim is written, because a write that fails can still take effect.
    has_open_attempt: bool,
    /// The Secret of the last attempt, or the one with which the task started. If the current Secret differs, a failed
    /// message is retried immediately.
    used_secret: Option<ObjectData>,
}

impl<'a> Worker<'a> {
    pub(super) async fn new(task: &'a Task, notifier: Notifier) -> Self {
        let Notifier { metadata, spec, .. } = notifier;
        let used_secret = read_secret(task, &spec).await.ok();
        let now = ashlar_clock::now();
        let created_at = metadata.creation_timestamp.map_or(now, |time| time.0);
        // A restarted container has the same replica ID, but does not know how the attempt before the restart ended.
        // The ID includes the time, so that this task does not mistake the claim of that attempt for its own.
        let id = format!("{}/{}", task.context().options.replica, now.as_microsecond());
        Self {
            task,
            generation: metadata.generation,
            selection: Selection::new(spec.selector.clone().unwrap_or_default()),
            tracker: Tracker::new(&task.uid, Rules::new(&spec, created_at)),
            sender: Sender::new(id, send_interval(spec.ty), now),
            attempt: None,
            has_open_attempt: false,
            used_secret,
            spec,
        }
    }

    /// Queues the new messages, writes the status, and starts a request if one is due.
    ///
    /// Returns the time until the next update, or `None` if the Notifier was edited or deleted.
    pub(super) async fn update(&mut self, changed: BTreeSet<ObjectKey>) -> kube::Result<Option<Duration>> {
        self.selection.note_changes(changed);
        let notifier = self.task.object::<Notifier>().await?;
        let Some(notifier) = notifier.filter(|notifier| notifier.metadata.generation == self.generation)
        else {
            return Ok(None);
        };

        let mut status = notifier.status.clone().unwrap_or_default();
        self.sender.record(&mut status, ashlar_clock::now());
        if self.spec.suspend {
            let message = "No messages are sent. Set spec.suspend to false to resume.";
            self.describe(&mut status, Some(&Problem::new(Reason::Suspended, message)));
            write(self.task, notifier, &status).await?;
            return Ok(Some(IDLE_DELAY));
        }

        let secret = read_secret(self.task, &self.spec).await;
        let is_new_secret = secret
            .as_ref()
            .is_ok_and(|data| Some(data) != self.used_secret.as_ref());
        if is_new_secret || status.observed_generation != self.generation {
            outbox::retry_now(&mut status);
        }

        let destination = self.destination(&secret);
        let refreshed = self.selection.refresh(self.task, &status.workspaces).await;
        // The current Workspaces are needed to decide whether a chat message is outdated, or should be combined with
        // others into a summary. While they are unreadable, only a Notifier of type `Webhook` therefore sends.
        let can_send = destination.is_ok() && (refreshed.is_ok() || self.spec.ty == NotifierType::Webhook);
        let now = ashlar_clock::now();
        let (observe_at, selection_problem) = match refreshed {
            Ok(()) => self.observe(&mut status, now),
            Err(error) => (
                None,
                Some(Problem::unreadable(failed_to("read the Workspaces")(error))),
            ),
        };

        let batch = self.tracker.batch(&status);
        let has_batch = can_send && !batch.is_empty();
        if has_batch {
            self.sender.claim(&mut status, &batch, now);
        }
        self.has_open_attempt |= self.sender.has_claim(&status);

        let problems = [destination.as_ref().err(), selection_problem.as_ref()];
        self.describe(&mut status, problems.into_iter().flatten().next());
        write(self.task, notifier, &status).await?;
        self.selection.note_written(&status.workspaces);
        self.has_open_attempt = self.sender.has_claim(&status);

        let now = ashlar_clock::now();
        if let Ok(destination) = &destination
            && let Some(request) = self.start_request(destination, &status, now)
        {
            self.attempt = Some(tokio::spawn(send(self.task.services.clone(), request)));
            self.used_secret = secret.ok();
        }

        let send_at = if has_batch {
            self.sender.next_due(&status)
        } else {
            None
        };
        let is_unreadable = |problem: &Problem| problem.reason == Reason::Unreadable;
        let longest = if problems.into_iter().flatten().any(is_unreadable) {
            READ_RETRY_DELAY
        } else {
            IDLE_DELAY
        };
        let due = observe_at.into_iter().chain(send_at).min();
        let delay = due.map(|due| due.max(now).duration_since(now).unsigned_abs());
        Ok(Some(delay.map_or(longest, |delay| delay.min(longest))))
    }

    /// Begins an attempt for the messages that this task has claimed in `stored`, if there are any.
    fn start_request(
        &mut self,
        destination: &Destination,
        stored: &NotifierStatus,
        now: Timestamp,
    ) -> Option<Request> {
        let messages = self.sender.start(stored, now)?;
        let first = messages.first()?;
        let namespace = &self.task.namespace;
        let console = self.task.services.console.as_ref();

        let summary = destination.summary(namespace, messages, console);
        Some(summary.unwrap_or_else(|| destination.request(namespace, first, console, now)))
    }

    fn destination(&self, secret: &Result<ObjectData, Problem>) -> Result<Destination, Problem> {
        let data = secret.as_ref().map_err(Problem::clone)?;
        Destination::from_secret(self.spec.ty, data).map_err(|error| {
            let reason = match error {
                DestinationError::MissingUrl => Reason::InputMissing,
                DestinationError::InvalidUrl | DestinationError::InvalidSigningKey => {
                    Reason::InvalidConfiguration
                }
            };
            Problem::new(reason, format!("Secret {:?} {error}.", self.spec.secret_ref.name))
        })
    }

    /// Queues a message for each reportable change in the Workspaces. Returns the time at which the next message is
    /// due. Also returns a problem if the Notifier selects more Workspaces than it can report.
    fn observe(
        &mut self,
        status: &mut NotifierStatus,
        now: Timestamp,
    ) -> (Option<Timestamp>, Option<Problem>) {
        let workspaces = self.selection.workspaces();
        let due = self.tracker.observe(status, workspaces, now);
        let problem = (workspaces.len() > MAX_WORKSPACES).then(|| {
            let message = format!(
                "Only {MAX_WORKSPACES} of the {} selected Workspaces are reported. Divide them among Notifiers with spec.selector.",
                workspaces.len()
            );
            Problem::new(Reason::InvalidConfiguration, message)
        });
        (due, problem)
    }

    /// Sets the Notifier's conditions. `problem` takes precedence over a failed delivery.
    fn describe(&self, status: &mut NotifierStatus, problem: Option<&Problem>) {
        let last_error = status.last_error.clone().map(|error| {
            if outbox::is_full(&status.outbox) {
                format!("{error} The outbox is full, so new events may not be reported.")
            } else {
                error
            }
        });
        let failure = last_error.map(|error| Problem::new(Reason::DeliveryFailed, error));

        let health = problem
            .or(failure.as_ref())
            .map_or(Ok("The Notifier is ready to send messages."), Err);
        let ready = ready_condition(&status.conditions, health, self.generation, ashlar_clock::now());
        self.task.report_health(&ready);
        status.conditions = vec![ready];
        status.observed_generation = self.generation;
    }

    /// Waits until the request in progress ends, and forever if there is none. It is safe to cancel.
    pub(super) async fn attempt_ended(&mut self) {
        let Some(attempt) = &mut self.attempt else {
            return pending().await;
        };

        let outcome = attempt.await.unwrap_or_else(|_| Outcome::Unavailable {
            error: "The request ended unexpectedly.".to_owned(),
            retry_after: None,
        });
        if let Outcome::Unavailable { error, .. } | Outcome::Rejected(error) = &outcome {
            tracing::warn!(%error, "failed to send a notification");
        }

        self.attempt = None;
        self.has_open_attempt = true;
        self.sender.finish(outcome, ashlar_clock::now());
    }

    /// Finishes and records the attempt in progress, so that the next task does not repeat it.
    pub(super) async fn stop(mut self) {
        if self.attempt.is_some() {
            self.attempt_ended().await;
        }

        let deadline = Instant::now() + STOP_TIMEOUT;
        while self.has_open_attempt
            && let Err(error) = self.record_last_attempt().await
        {
            if Instant::now() >= deadline {
                tracing::warn!(
                    error = api_error(&error),
                    "failed to record a notification; it may be repeated"
                );
                break;
            }
            tokio::time::sleep(STOP_RETRY_DELAY).await;
        }
    }

    async fn record_last_attempt(&self) -> kube::Result<()> {
        let Some(notifier) = self.task.object::<Notifier>().await? else {
            return Ok(());
        };
        let mut status = notifier.status.clone().unwrap_or_default();
        self.sender.record(&mut status, ashlar_clock::now());
        write(self.task, notifier, &status).await
    }
}

async fn read_secret(task: &Task, spec: &NotifierSpec) -> Result<ObjectData, Problem> {
    task.secret(&spec.secret_ref.name, "spec.secretRef").await
}

/// Writes the status if it differs. Fails with a conflict if `notifier` is outdated.
async fn write(task: &Task, mut notifier: Notifier, status: &NotifierStatus) -> kube::Result<()> {
    let before = notifier.status.take().unwrap_or_default();
    if before == *status {
        return Ok(());
    }

    notifier.status = Some(status.clone());
    let context = task.context();
    custom::replace_status(&context.client, notifier).await?;
    context.metrics().integrations.record_notifications(
        status.delivered.abs_diff(before.delivered),
        status.failed.abs_diff(before.failed),
    );
    Ok(())
}

async fn send(services: Arc<Services>, request: Request) -> Outcome {
    let mut post = ApiRequest::new(http::Method::POST, &request.url)
        .with_secret_url()
        .json(request.body)
        .authorities(request.authorities)
        .response_limit(MAX_RESPONSE_BYTES);
    for (name, value) in request.headers {
        post = post.header(name, &value);
    }

    match services.http.send(post).await {
        Ok(response) => Outcome::of_response(response.status, response.retry_after()),
        Err(error) if error.is_transient() => Outcome::Unavailable {
            error: error.to_string(),
            retry_after: None,
        },
        Err(error) => Outcome::Rejected(error.to_string()),
    }
}
