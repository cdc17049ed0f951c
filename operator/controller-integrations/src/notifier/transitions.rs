//! Compares the facts about one Workspace with its record, and decides which messages are due. Pure.
//!
//! The *facts* are what the Workspace's status shows now (see `facts`). The *record* has hashes of what was last
//! reported about the Workspace (see `record`), so that no message is sent twice. Some conditions often end by
//! themselves. They are reported only if they last for a *grace period*.
//!
//! `tracker` calls [`Comparison::compare`] for each Workspace, and stores the new record together with the messages.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{Notification, NotifierEvent, NotifierSpec, NotifierType, Reason};
use ashlar_controller_model::reporting::time::{spec_duration, status_time, status_time_after};
use ashlar_status::Failure;
use jiff::Timestamp;

use super::{
    facts::{Details, Finding, Resources, WorkspaceFacts},
    gate::{Gate, StoppedPlan},
    health::{Health, grace_period},
    record::{APPLY_FAILED, Record},
};

/// How long a plan must await approval before that is reported. The approval from a merged pull request can arrive just
/// after the plan.
const APPROVAL_GRACE: Duration = Duration::from_secs(5);
/// The age up to which a Workspace without a record counts as new, so that its last apply is reported. An older Workspace
/// lacks a record because it was only just selected, for example by a new label.
const NEW_WORKSPACE_AGE: Duration = Duration::from_secs(3600);
/// The reminder interval if `spec.remindAfter` cannot be parsed.
const FALLBACK_REMINDER_SECONDS: u64 = 24 * 3600;

/// The settings of a Notifier that decide on messages.
pub(super) struct Rules {
    /// Whether people read the messages, rather than a program.
    pub(super) is_chat: bool,
    events: Vec<NotifierEvent>,
    remind_after: Option<Duration>,
    created_at: Timestamp,
}

impl Rules {
    pub(super) fn new(spec: &NotifierSpec, created_at: Timestamp) -> Self {
        Self {
            is_chat: spec.ty != NotifierType::Webhook,
            events: spec.events.clone(),
            remind_after: spec
                .remind_after
                .as_deref()
                .map(|text| spec_duration(text, FALLBACK_REMINDER_SECONDS, 1)),
            created_at,
        }
    }

    pub(super) fn is_reminder_due(&self, facts: &WorkspaceFacts, record: &Record, now: Timestamp) -> bool {
        let (Gate::Closed(plan), Some(delay)) = (facts.gate, self.remind_after) else {
            return false;
        };
        plan.event == NotifierEvent::AwaitingApproval
            && plan.is_reported(record, self.is_chat)
            && gate_reported_at(record) + delay <= now
    }

    fn wants(&self, event: NotifierEvent) -> bool {
        self.events.contains(&event)
    }
}

/// When the conditions with a grace period were first seen. They are not stored, so a restart only delays their messages.
#[derive(Default)]
pub(super) struct Timers {
    /// The hash of the plan that awaits approval, and when it was first seen.
    approval: Option<(u32, Timestamp)>,
    /// When each class of failure was first seen, by its bit in [`Record::failures`].
    failures: BTreeMap<u32, Timestamp>,
}

/// The result of observing one Workspace.
#[derive(Default)]
pub(super) struct Transition {
    pub(super) record: Record,
    pub(super) timers: Timers,
    /// The messages to queue. They get their IDs in the outbox.
    pub(super) messages: Vec<Notification>,
    /// When a message becomes due if the Workspace does not change.
    pub(super) due: Option<Timestamp>,
    /// Whether a failure is in its grace period.
    pub(super) expects_failure: bool,
}

/// Compares one Workspace with its record. Each kind of event has a method that adds its messages and updates the record.
pub(super) struct Comparison<'a> {
    pub(super) name: &'a str,
    pub(super) facts: &'a WorkspaceFacts,
    pub(super) rules: &'a Rules,
    /// Whether this Notifier posts to a chat, and the approval reminder of any Workspace is due. Other reminders that
    /// have waited for half of their interval are then sent early. They all share one summary message, and are due
    /// together from then on.
    pub(super) joins_reminders: bool,
    pub(super) now: Timestamp,
}

impl Comparison<'_> {
    pub(super) fn compare(&self, record: Record, timers: Timers) -> Transition {
        let mut next = Transition {
            record,
            timers,
            ..Transition::default()
        };

        // If one status shows several events, they have happened in this order.
        self.apply(&mut next);
        self.recovery(&mut next);
        self.drift(&mut next);
        if let Health::Failing(failure) = self.facts.health {
            self.failure(&mut next, failure);
        }
        self.uncertain(&mut next);
        self.gate(&mut next);

        next.messages.retain(|message| self.rules.wants(message.event));
        next
    }

    /// The record of a Workspace that is seen for the first time.
    ///
    /// Unless the Workspace is new, its last apply is marked as reported, because it happened before the
    /// Notifier selected it.
    pub(super) fn first_record(&self) -> Record {
        let created_at = self.facts.created_at;
        let is_new = created_at >= self.rules.created_at && self.now < created_at + NEW_WORKSPACE_AGE;
        let past_apply = if is_new {
            None
        } else {
            self.facts.last_apply.as_ref()
        };
        Record {
            applied: past_apply.map_or(0, |apply| apply.hash),
            ..Record::default()
        }
    }

    fn apply(&self, next: &mut Transition) {
        let last_apply = self.facts.last_apply.as_ref();
        let Some(apply) = last_apply.filter(|apply| apply.hash != next.record.applied) else {
            return;
        };

        // An automatic apply can correct drift before this task has seen it. The drift is then reported
        // together with the apply.
        if let Some(drift) = apply.drift.filter(|drift| drift.hash != next.record.drift) {
            next.messages.push(self.drift_message(drift));
        }
        next.messages
            .push(self.message(NotifierEvent::Applied, apply.reason, &apply.details));

        next.record.applied = apply.hash;
        // If the same drift is found after this apply, it has happened again.
        next.record.drift = 0;
        next.record.failures &= !APPLY_FAILED;
    }

    fn recovery(&self, next: &mut Transition) {
        let (reason, is_recovery) = match self.facts.health {
            Health::UpToDate(reason) => (reason, true),
            Health::Planned(reason) => (reason, next.record.failures & APPLY_FAILED == 0),
            Health::Failing(_) | Health::Unknown => return,
        };

        next.timers.failures.clear();
        if is_recovery && next.record.failures != 0 {
            next.messages
                .push(self.message(NotifierEvent::Recovered, reason, &self.facts.plan));
            next.record.failures = 0;
        }
    }

    fn failure(&self, next: &mut Transition, failure: Failure) {
        if !self.rules.wants(NotifierEvent::Failed) && !self.rules.wants(NotifierEvent::Recovered) {
            return;
        }

        let bit = 1 << failure.class.id;
        let since = *next.timers.failures.entry(bit).or_insert(self.now);
        if next.record.failures & bit == 0 && self.is_due(next, since + grace_period(failure)) {
            // Unless the apply failed, the latest plan is older than the failure, and unrelated to it.
            let details = if failure.is_of_apply {
                self.facts.plan.clone()
            } else {
                Details {
                    revision: self.facts.revision.clone(),
                    ..Details::default()
                }
            };
            next.messages
                .push(self.message(NotifierEvent::Failed, failure.reason, &details));
            next.record.failures |= bit;
        }

        next.expects_failure = next.record.failures & bit == 0;
        if failure.is_of_apply && next.record.failures != 0 {
            next.record.failures |= APPLY_FAILED;
        }
    }

    fn drift(&self, next: &mut Transition) {
        match self.facts.drift {
            Finding::Present(drift) if self.rules.wants(NotifierEvent::Drifted) => {
                if drift.hash != next.record.drift {
                    next.messages.push(self.drift_message(drift));
                }
                next.record.drift = drift.hash;
            }
            Finding::Present(_) | Finding::Absent => next.record.drift = 0,
            Finding::Unknown => {}
        }
    }

    /// Reports *uncertain changes*, whose outcome is unknown after an interrupted apply.
    fn uncertain(&self, next: &mut Transition) {
        let event = NotifierEvent::UncertainChanges;
        let Resources { count, hash } = match self.facts.uncertain {
            Finding::Present(changes) if self.rules.wants(event) => changes,
            Finding::Present(_) | Finding::Absent => return next.record.clear_uncertain(),
            Finding::Unknown => return,
        };

        // The list of uncertain changes shrinks while a user resolves them. A shorter list therefore needs no further
        // message, unless it comes from another apply. `attempt` identifies the last apply that started.
        let record = &mut next.record;
        let attempt = self.facts.last_attempt;
        // In the record of an earlier release, `uncertain_attempt` is zero.
        let is_same_or_unknown_attempt = [0, attempt].contains(&record.uncertain_attempt);
        // An Operation that resolves a change counts as a new attempt, but the remaining list is not new.
        let is_same_apply = self.facts.is_after_operation || is_same_or_unknown_attempt;
        let is_being_resolved = is_same_apply && count < record.uncertain_count;
        if hash != record.uncertain && !is_being_resolved {
            next.messages.push(Notification {
                resources: Some(count.into()),
                ..self.message(event, Reason::UncertainChanges, &Details::default())
            });
        }

        record.uncertain = hash;
        record.uncertain_count = count;
        record.uncertain_attempt = attempt;
    }

    /// Reports a plan that awaits approval or is denied, and sends the reminders for an approval.
    fn gate(&self, next: &mut Transition) {
        let timer = next.timers.approval.take();
        let plan = match self.facts.gate {
            Gate::Closed(plan) if self.rules.wants(plan.event) => plan,
            Gate::Closed(_) | Gate::Open => return next.record.clear_gate(),
            Gate::Unknown => return,
        };

        let StoppedPlan {
            event, reason, hash, ..
        } = plan;
        let is_reported = plan.is_reported(&next.record, self.rules.is_chat);
        let remind_after = match event {
            NotifierEvent::AwaitingApproval => self.rules.remind_after,
            _ => None,
        };

        // A reminder is due after its interval, a new request after its grace period, and a new denial immediately.
        let due = if is_reported {
            plan.record(&mut next.record);
            let Some(interval) = remind_after else { return };
            let delay = if self.joins_reminders {
                interval / 2
            } else {
                interval
            };
            gate_reported_at(&next.record) + delay
        } else if event == NotifierEvent::AwaitingApproval {
            let since = match timer {
                Some((timed_plan, since)) if timed_plan == hash => since,
                _ => self.now,
            };
            next.timers.approval = Some((hash, since));
            since + APPROVAL_GRACE
        } else {
            self.now
        };
        if !self.is_due(next, due) {
            return;
        }

        next.messages.push(Notification {
            reminder: is_reported,
            ..self.message(event, reason, &self.facts.plan)
        });

        let reported_at = status_time_after(self.now, Duration::ZERO).0;
        plan.record(&mut next.record);
        next.record.gate_reported_at = u32::try_from(reported_at.as_second()).unwrap_or(u32::MAX);
        if let Some(delay) = remind_after {
            next.schedule(reported_at + delay);
        }
    }

    /// Whether `due` has passed. If not, the next observation is scheduled for it.
    fn is_due(&self, next: &mut Transition, due: Timestamp) -> bool {
        if due > self.now {
            next.schedule(due);
        }
        due <= self.now
    }

    fn drift_message(&self, drift: Resources) -> Notification {
        Notification {
            resources: Some(drift.count.into()),
            ..self.message(NotifierEvent::Drifted, Reason::DriftDetected, &self.facts.plan)
        }
    }

    fn message(&self, event: NotifierEvent, reason: Reason, details: &Details) -> Notification {
        Notification {
            id: String::new(),
            workspace: self.name.to_owned(),
            event,
            reason: reason.as_str().to_owned(),
            time: status_time(self.now),
            reminder: false,
            digest: details.digest.clone(),
            changes: details.changes.clone(),
            resources: None,
            revision: details.revision.clone(),
            attempts: 0,
            sender: None,
            next_attempt_at: None,
        }
    }
}

impl Transition {
    fn schedule(&mut self, due: Timestamp) {
        self.due = Some(self.due.map_or(due, |other| other.min(due)));
    }
}

fn gate_reported_at(record: &Record) -> Timestamp {
    Timestamp::UNIX_EPOCH + Duration::from_secs(record.gate_reported_at.into())
}
