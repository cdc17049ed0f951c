//! Decides when one task may send the first message of the outbox. Pure.
//!
//! The task *claims* the message in the status, and sends it only once that status is stored. Another task sends it again
//! only after the claim has expired. Every method that edits the status can be repeated after a write with an unknown result.

use std::time::Duration;

use ashlar_api::{Notification, NotifierStatus};
use ashlar_controller_model::time::status_time_after;
use ashlar_notify::Outcome;
use jiff::Timestamp;

use super::outbox::{self, MAX_ATTEMPTS};

const CLAIM_DURATION: Duration = Duration::from_secs(45);
/// The timeout of a request, and the time to record its outcome.
const ATTEMPT_DURATION: Duration = Duration::from_secs(30);

pub(super) struct Sender {
    /// Unique among all tasks that ever serve the Notifier.
    id: String,
    /// The pause after each request.
    interval: Duration,
    resume_at: Timestamp,
    last: Option<Attempt>,
}

struct Attempt {
    message_id: String,
    number: i32,
    /// `None` while the request is in progress.
    outcome: Option<Outcome>,
}

impl Sender {
    pub(super) fn new(id: String, interval: Duration, now: Timestamp) -> Self {
        Self {
            id,
            interval,
            // The previous task may have just sent a message.
            resume_at: now + interval,
            last: None,
        }
    }

    /// Adds the outcome of the last attempt to the status, unless it is already there. Call this before other edits.
    pub(super) fn record(&self, status: &mut NotifierStatus, now: Timestamp) {
        let (Some(attempt), Some(message)) = (&self.last, status.outbox.first()) else {
            return;
        };
        let is_same = attempt.message_id == message.id;
        let Some(outcome) = attempt.outcome.as_ref().filter(|_| is_same) else {
            return;
        };
        let is_latest = message.attempts == attempt.number && self.has_claim(status);
        match outcome {
            Outcome::Delivered => outbox::deliver(status),
            Outcome::Rejected(error) if is_latest => outbox::fail(status, error, now),
            Outcome::Unavailable { error, retry_after } if is_latest => {
                outbox::retry(status, error, *retry_after, now)
            }
            Outcome::Rejected(_) | Outcome::Unavailable { .. } => {}
        }
    }

    /// Claims the first message if it is due.
    pub(super) fn claim(&self, status: &mut NotifierStatus, now: Timestamp) {
        if self.is_sending() || self.sendable(status, now).is_some() {
            return;
        }
        // A claim that was never used is renewed without counting as an attempt.
        self.release(status);
        while self.next_due(status).is_some_and(|due| due <= now)
            && let Some(message) = status.outbox.first_mut()
        {
            if message.attempts < MAX_ATTEMPTS {
                message.attempts += 1;
                message.sender = Some(self.id.clone());
                message.next_attempt_at = Some(status_time_after(now, CLAIM_DURATION));
                return;
            }
            outbox::fail(status, "The operator was stopped during the last attempt.", now);
        }
    }

    /// Withdraws a claim for which no request was started.
    pub(super) fn release(&self, status: &mut NotifierStatus) {
        if !self.is_sending()
            && self.has_claim(status)
            && let Some(message) = status.outbox.first_mut()
        {
            message.attempts -= 1;
            message.sender = None;
            message.next_attempt_at = None;
        }
    }

    /// Returns the message to send now, given a status that is known to be stored. [`Self::finish`] must follow.
    pub(super) fn start<'a>(
        &mut self,
        stored: &'a NotifierStatus,
        now: Timestamp,
    ) -> Option<&'a Notification> {
        let message = self.sendable(stored, now).filter(|_| !self.is_sending())?;
        self.last = Some(Attempt {
            message_id: message.id.clone(),
            number: message.attempts,
            outcome: None,
        });
        Some(message)
    }

    pub(super) fn finish(&mut self, outcome: Outcome, now: Timestamp) {
        self.resume_at = now + self.interval;
        if let Some(attempt) = &mut self.last {
            attempt.outcome = Some(outcome);
        }
    }

    /// When the first message can be claimed. `None` if there is none, or a request is in progress.
    pub(super) fn next_due(&self, status: &NotifierStatus) -> Option<Timestamp> {
        let message = status.outbox.first().filter(|_| !self.is_sending())?;
        match &message.next_attempt_at {
            Some(due) if !self.has_claim(status) => Some(due.0.max(self.resume_at)),
            _ => Some(self.resume_at),
        }
    }

    pub(super) fn has_claim(&self, status: &NotifierStatus) -> bool {
        let first = status.outbox.first();
        first.is_some_and(|message| message.sender.as_ref() == Some(&self.id))
    }

    /// The first message, if this task's claim outlasts an attempt that starts now.
    fn sendable<'a>(&self, status: &'a NotifierStatus, now: Timestamp) -> Option<&'a Notification> {
        let message = status.outbox.first().filter(|_| self.has_claim(status))?;
        (message.next_attempt_at.as_ref()?.0 >= now + ATTEMPT_DURATION).then_some(message)
    }

    fn is_sending(&self) -> bool {
        self.last
            .as_ref()
            .is_some_and(|attempt| attempt.outcome.is_none())
    }
}
