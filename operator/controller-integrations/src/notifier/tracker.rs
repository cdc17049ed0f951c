//! Updates the records of all selected Workspaces, and queues their messages in the same status. Pure.
//!
//! The worker calls [`Tracker::observe`] in each update of a Notifier. A *record* says what was last reported about one
//! Workspace, and is a line of `status.workspaces`. A *transition* is a difference between that record and the
//! Workspace's current facts; see `transitions`. Its messages wait in `status.outbox` until they are sent.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{NotifierEvent, NotifierStatus};
use jiff::Timestamp;

use super::{
    batch::Batcher,
    facts::WorkspaceFacts,
    outbox::{self, MAX_QUEUED},
    record::Record,
    transitions::{Comparison, Rules, Timers},
};

/// The size limit of `status.workspaces`. With a full outbox, the Notifier stays below etcd's limit of 1.5 MiB.
pub(super) const MAX_WORKSPACES: usize = 5000;

pub(super) struct Tracker {
    notifier_uid: String,
    rules: Rules,
    /// The grace periods in progress, by the UID of the Workspace.
    timers: BTreeMap<String, Timers>,
    /// Combines messages into summaries. `None` for a Webhook, which gets each message separately.
    batcher: Option<Batcher>,
}

impl Tracker {
    pub(super) fn new(notifier_uid: &str, rules: Rules) -> Self {
        Self {
            notifier_uid: notifier_uid.to_owned(),
            batcher: rules.is_chat.then(Batcher::default),
            rules,
            timers: BTreeMap::new(),
        }
    }

    /// Compares each Workspace with its record, and adds the new records and messages to `status`.
    ///
    /// Returns the time at which the next message becomes due, assuming that no Workspace changes. If the caller does
    /// not store `status`, the next call queues the same messages again.
    pub(super) fn observe(
        &mut self,
        status: &mut NotifierStatus,
        workspaces: &BTreeMap<String, WorkspaceFacts>,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let lines = std::mem::take(&mut status.workspaces);
        let mut records: BTreeMap<_, _> = lines.iter().filter_map(|line| Record::decode(line)).collect();
        if self.rules.is_chat {
            withdraw_requests(status, workspaces, &mut records, now);
        }
        // If one reminder is due in a chat, others are sent early, so that they share its summary.
        let joins_reminders = self.rules.is_chat && self.is_any_reminder_due(workspaces, &records, now);

        // If there are too many Workspaces, those that already have a record take precedence. A Workspace that lost its
        // record would later repeat its messages.
        let recorded = workspaces
            .values()
            .filter(|facts| records.contains_key(facts.uid.as_str()));
        let mut capacity = MAX_WORKSPACES.saturating_sub(recorded.count());

        let queued_before = status.outbox.len();
        let mut timers = std::mem::take(&mut self.timers);
        // The Workspaces with a failure that is still in its grace period, and so is not reported yet.
        let mut expecting_failure = BTreeSet::new();
        let mut due: Option<Timestamp> = None;
        for (name, facts) in workspaces {
            let record = records.get(facts.uid.as_str()).copied();
            match record {
                None if capacity == 0 => continue,
                None => capacity -= 1,
                Some(_) => {}
            }

            let comparison = Comparison {
                name,
                facts,
                rules: &self.rules,
                joins_reminders,
                now,
            };
            let mut record = record.unwrap_or_else(|| comparison.first_record());
            let next = comparison.compare(record, timers.remove(&facts.uid).unwrap_or_default());

            // If the messages do not fit into the outbox, the transition is deferred: the record stays unchanged, so a
            // later call finds the transition again.
            //
            // During a long outage, deferring would hide every event that ends before the outbox has space. A Webhook
            // whose deliveries are failing therefore does not defer, and `push` records its messages as failed.
            let can_defer = self.rules.is_chat || status.last_error.is_none();
            if !can_defer || status.outbox.len() + next.messages.len() <= MAX_QUEUED {
                record = next.record;
                for message in next.messages {
                    outbox::push(status, &self.notifier_uid, message);
                }
            }

            status.workspaces.push(record.encode(name, &facts.uid));
            if next.expects_failure {
                expecting_failure.insert(name.as_str());
            }
            self.timers.insert(facts.uid.clone(), next.timers);
            due = due.into_iter().chain(next.due).min();
        }

        let batcher = self.batcher.as_mut();
        let held_until = batcher.and_then(|batcher| {
            batcher.observe(&status.outbox, queued_before, workspaces, &expecting_failure, now)
        });
        due.into_iter().chain(held_until).min()
    }

    fn is_any_reminder_due(
        &self,
        workspaces: &BTreeMap<String, WorkspaceFacts>,
        records: &BTreeMap<&str, Record>,
        now: Timestamp,
    ) -> bool {
        workspaces.values().any(|facts| {
            let record = records.get(facts.uid.as_str());
            record.is_some_and(|record| self.rules.is_reminder_due(facts, record, now))
        })
    }

    /// The IDs of the messages for the next HTTP request. For a chat service, call `observe` with `status` first.
    pub(super) fn batch(&self, status: &NotifierStatus) -> BTreeSet<String> {
        match &self.batcher {
            Some(batcher) => batcher.next(&status.outbox),
            None => status
                .outbox
                .iter()
                .take(1)
                .map(|message| message.id.clone())
                .collect(),
        }
    }
}

/// Removes each queued request for approval whose plan no longer awaits approval.
///
/// Also resets the Workspace's record, so that the request is sent if the same plan awaits approval again.
fn withdraw_requests(
    status: &mut NotifierStatus,
    workspaces: &BTreeMap<String, WorkspaceFacts>,
    records: &mut BTreeMap<&str, Record>,
    now: Timestamp,
) {
    // The first message's `next_attempt_at` pauses the whole outbox during a delivery or a backoff. Nothing is sent
    // before that time, so nothing has to be withdrawn yet.
    let paused_until = status
        .outbox
        .first()
        .and_then(|message| message.next_attempt_at.as_ref());
    if paused_until.is_some_and(|time| time.0 > now) {
        return;
    }

    // The UIDs of the Workspaces whose request stays.
    let mut current = BTreeSet::new();
    let mut withdrawn = Vec::new();
    // Of two requests for one plan, the later one stays.
    status.outbox.reverse();
    status.outbox.retain(|message| {
        if message.event != NotifierEvent::AwaitingApproval {
            return true;
        }
        let Some(facts) = workspaces.get(&message.workspace) else {
            return false;
        };
        if facts.gate.is(message.event) && facts.plan.digest == message.digest {
            return current.insert(&facts.uid);
        }
        withdrawn.push((facts, message.reminder));
        false
    });
    status.outbox.reverse();

    // Reset the records of the withdrawn requests. A record is left unchanged if its Workspace still has a queued
    // request, or if the plan was or is denied.
    for (facts, is_reminder) in withdrawn {
        if let Some(record) = records.get_mut(facts.uid.as_str())
            && !current.contains(&facts.uid)
            && record.gate_denial == 0
            && !facts.gate.is(NotifierEvent::Denied)
        {
            if is_reminder {
                record.gate_reported_at = 0;
            } else {
                record.clear_gate();
            }
        }
    }
}
