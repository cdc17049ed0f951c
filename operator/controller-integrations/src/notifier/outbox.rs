//! The queue in a Notifier's status. Pure.
//!
//! The messages of the current request are at the front, and are *claimed*: their `sender` names the task that sends them.
//! No further request starts before the `nextAttemptAt` of the first message, so that field pauses the whole queue.

use std::time::Duration;

use ashlar_api::{FailedNotification, Notification, NotifierStatus, escape_line, truncate_to};
use ashlar_controller_model::reporting::time::{status_time, status_time_after};
use jiff::Timestamp;
use serde_json::json;
use sha2::{Digest, Sha256};

/// The size limit of `status.outbox`.
pub(super) const MAX_QUEUED: usize = 500;
/// The size limit of `status.failures`.
const MAX_FAILURES: usize = 20;
/// The delays between this many attempts add up to about 14 minutes.
pub(super) const MAX_ATTEMPTS: i32 = 10;
const MAX_BACKOFF: Duration = Duration::from_secs(300);
const MAX_RETRY_AFTER: Duration = Duration::from_secs(600);
const MAX_ERROR_BYTES: usize = 400;
/// The most messages that one status of a Workspace can cause.
const MAX_EVENTS_PER_WORKSPACE: usize = 6;

/// Whether the events of one more Workspace may not fit.
pub(super) fn is_full(outbox: &[Notification]) -> bool {
    outbox.len() > MAX_QUEUED - MAX_EVENTS_PER_WORKSPACE
}

/// Gives the message its ID, and queues it. If the outbox is full, the message is recorded as failed instead.
pub(super) fn push(status: &mut NotifierStatus, notifier_uid: &str, mut message: Notification) {
    // A reminder is dropped if a message about the same Workspace, event and plan is still queued. Reminders would
    // otherwise fill the queue during an outage.
    let is_same = |queued: &Notification| {
        queued.workspace == message.workspace
            && queued.event == message.event
            && queued.digest == message.digest
    };
    if message.reminder && status.outbox.iter().any(is_same) {
        return;
    }

    // The counts, the Workspace and the event make the ID unique. The time keeps it unique if the status is reset.
    let seed = json!([
        notifier_uid,
        status.delivered,
        status.failed,
        status.outbox.len(),
        message.workspace,
        message.event,
        message.time
    ]);
    message.id = format!("msg_{:.32}", hex::encode(Sha256::digest(seed.to_string())));

    if status.outbox.len() < MAX_QUEUED {
        status.outbox.push(message);
    } else {
        let error = format!("The outbox already has {MAX_QUEUED} messages.");
        let now = message.time.0;
        report_failure(status, message, error, now);
    }
}

/// Removes the messages that `selects` matches, and counts them as delivered.
pub(super) fn deliver(status: &mut NotifierStatus, selects: impl Fn(&Notification) -> bool) {
    for _ in remove(status, selects) {
        status.delivered = status.delivered.saturating_add(1);
        status.last_error = None;
    }
}

/// Removes the messages that `selects` matches, and records them in `status.failures`.
pub(super) fn fail(
    status: &mut NotifierStatus,
    selects: impl Fn(&Notification) -> bool,
    error: &str,
    now: Timestamp,
) {
    for message in remove(status, selects) {
        status.last_error = Some(shorten(error));
        report_failure(status, message, shorten(error), now);
    }
}

/// Schedules another attempt for the claimed messages. A message that has had all its attempts fails instead.
pub(super) fn retry(status: &mut NotifierStatus, error: &str, retry_after: Option<Duration>, now: Timestamp) {
    let claimed = status.outbox.iter().filter(|message| message.sender.is_some());
    let attempts = claimed.map(|message| message.attempts).max().unwrap_or(0);

    let mut delay = retry_after.unwrap_or_default().min(MAX_RETRY_AFTER);
    if attempts < MAX_ATTEMPTS {
        let backoff = Duration::from_secs(2_u64.saturating_pow(attempts.unsigned_abs()));
        delay = delay.max(backoff.min(MAX_BACKOFF));
        status.last_error = Some(shorten(&format!(
            "Attempt {attempts} of {MAX_ATTEMPTS} failed. {error}"
        )));
    } else {
        let error = format!("All {MAX_ATTEMPTS} attempts failed. {error}");
        fail(status, |message| message.attempts >= MAX_ATTEMPTS, &error, now);
    }

    clear_claim(status);
    // The time on the first message pauses the whole queue. So a `Retry-After` is respected even if the claimed
    // messages have just been removed as failed.
    if let Some(message) = status.outbox.first_mut() {
        message.next_attempt_at = (!delay.is_zero()).then(|| status_time_after(now, delay));
    }
}

/// Ends the backoff, because a change to the configuration may have fixed its cause.
pub(super) fn retry_now(status: &mut NotifierStatus) {
    status.last_error = None;
    if let Some(message) = status.outbox.first_mut()
        && message.sender.is_none()
    {
        message.next_attempt_at = None;
    }
}

pub(super) fn clear_claim(status: &mut NotifierStatus) {
    for message in &mut status.outbox {
        message.sender = None;
        message.next_attempt_at = None;
    }
}

fn remove(status: &mut NotifierStatus, selects: impl Fn(&Notification) -> bool) -> Vec<Notification> {
    status.outbox.extract_if(.., |message| selects(message)).collect()
}

fn report_failure(status: &mut NotifierStatus, message: Notification, error: String, now: Timestamp) {
    let failure = FailedNotification {
        id: message.id,
        workspace: message.workspace,
        event: message.event,
        error,
        time: status_time(now),
    };

    status.failed = status.failed.saturating_add(1);
    status.failures.insert(0, failure);
    status.failures.truncate(MAX_FAILURES);
}

fn shorten(error: &str) -> String {
    truncate_to(&escape_line(error), MAX_ERROR_BYTES)
}
