//! Decides when a Notifier's task may send a batch of messages from the *outbox*, the queue in its status. Pure.
//!
//! The task first *claims* the batch: it writes its ID and an expiry time to each message. It sends the batch only once
//! that status is stored. Another task, for example after a restart, sends the batch again only after the claim has
//! expired. Every method that edits the status can be repeated after a write with an unknown result.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{Notification, NotifierStatus};
use ashlar_controller_model::reporting::time::status_time_after;
use ashlar_notify::Outcome;
use jiff::Timestamp;

use super::outbox::{self, MAX_ATTEMPTS};

/// How long other tasks leave claimed messages alone.
const CLAIM_DURATION: Duration = Duration::from_secs(45);
/// How long an attempt can take: the timeout of its request, plus the time to record the outcome.
const ATTEMPT_DURATION: Duration = Duration::from_secs(30);

pub(super) struct Sender {
    /// Unique among all tasks that ever serve the Notifier.
    id: String,
    /// The pause after each request.
    interval: Duration,
    /// When the pause after the last request ends.
    resume_at: Timestamp,
    last: Option<Attempt>,
}

struct Attempt {
    /// The value of `attempts` that each message had when it was sent, by message ID.
    numbers: BTreeMap<String, i32>,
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
    ///
    /// If this task has a claim for which it started no request, the claim is withdrawn and does not count as an
    /// attempt.
    pub(super) fn record(&self, status: &mut NotifierStatus, now: Timestamp) {
        if let Some(Attempt {
            numbers,
            outcome: Some(outcome),
        }) = &self.last
        {
            let was_sent = |message: &Notification| numbers.contains_key(&message.id);
            // A failure counts only while the status still has this attempt's claim. Otherwise it is already recorded.
            let is_this_attempt =
                |message: &Notification| numbers.get(&message.id) == Some(&message.attempts);
            let is_latest = self.has_claim(status) && status.outbox.first().is_some_and(is_this_attempt);
            match outcome {
                Outcome::Delivered => outbox::deliver(status, was_sent),
                Outcome::Rejected(error) if is_latest => outbox::fail(status, was_sent, error, now),
                Outcome::Unavailable { error, retry_after } if is_latest => {
                    outbox::retry(status, error, *retry_after, now)
                }
                Outcome::Rejected(_) | Outcome::Unavailable { .. } => {}
            }
        }

        if !self.is_sending() && self.has_claim(status) {
            for message in status.outbox.iter_mut().filter(|message| self.owns(message)) {
                message.attempts -= 1;
            }
            outbox::clear_claim(status);
        }
    }

    /// If a request is due, claims the messages whose IDs are in `batch`, and moves them to the front of the outbox.
    pub(super) fn claim(&self, status: &mut NotifierStatus, batch: &BTreeSet<String>, now: Timestamp) {
        if self.next_due(status).is_none_or(|due| due > now) {
            return;
        }

        // A queued message has used all its attempts only if the outcome of the last one was never recorded.
        let error = "The operator was stopped during the last attempt.";
        outbox::fail(status, |message| message.attempts >= MAX_ATTEMPTS, error, now);
        outbox::clear_claim(status);

        for message in status
            .outbox
            .iter_mut()
            .filter(|message| batch.contains(&message.id))
        {
            message.attempts += 1;
            message.sender = Some(self.id.clone());
            message.next_attempt_at = Some(status_time_after(now, CLAIM_DURATION));
        }
        status.outbox.sort_by_key(|message| message.sender.is_none());
    }

    /// Returns the messages to send now, given a status that is known to be stored. [`Self::finish`] must follow.
    pub(super) fn start<'a>(
        &mut self,
        stored: &'a NotifierStatus,
        now: Timestamp,
    ) -> Option<&'a [Notification]> {
        let claimed = stored
            .outbox
            .iter()
            .take_while(|message| self.owns(message))
            .count();
        let batch = &stored.outbox[..claimed];
        let claim_expires_at = batch.first()?.next_attempt_at.as_ref()?.0;
        // Do not start if the claim could expire during the attempt, because another task would then send the messages too.
        if self.is_sending() || claim_expires_at < now + ATTEMPT_DURATION {
            return None;
        }

        self.last = Some(Attempt {
            numbers: batch
                .iter()
                .map(|message| (message.id.clone(), message.attempts))
                .collect(),
            outcome: None,
        });
        Some(batch)
    }

    pub(super) fn finish(&mut self, outcome: Outcome, now: Timestamp) {
        self.resume_at = now + self.interval;
        if let Some(attempt) = &mut self.last {
            attempt.outcome = Some(outcome);
        }
    }

    /// When a batch can be claimed. `None` if the outbox is empty, or a request is in progress.
    pub(super) fn next_due(&self, status: &NotifierStatus) -> Option<Timestamp> {
        if self.is_sending() {
            return None;
        }

        let message = status.outbox.first()?;
        match &message.next_attempt_at {
            Some(due) if !self.has_claim(status) => Some(due.0.max(self.resume_at)),
            _ => Some(self.resume_at),
        }
    }

    pub(super) fn has_claim(&self, status: &NotifierStatus) -> bool {
        status.outbox.first().is_some_and(|message| self.owns(message))
    }

    fn owns(&self, message: &Notification) -> bool {
        message.sender.as_ref() == Some(&self.id)
    }

    fn is_sending(&self) -> bool {
        self.last
            .as_ref()
            .is_some_and(|attempt| attempt.outcome.is_none())
    }
}
