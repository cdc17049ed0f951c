//! Updates the records of all selected Workspaces, and queues their messages in the same status. Pure.

use std::collections::BTreeMap;

use ashlar_api::NotifierStatus;
use jiff::Timestamp;

use super::{
    facts::Facts,
    outbox,
    record::Record,
    transitions::{Observation, Rules, Timers},
};

/// The size limit of `status.workspaces`. With a full outbox, the Notifier stays below etcd's limit of 1.5 MiB.
pub(super) const MAX_WORKSPACES: usize = 5000;

pub(super) struct Tracker {
    notifier_uid: String,
    rules: Rules,
    /// By the UID of the Workspace.
    timers: BTreeMap<String, Timers>,
}

impl Tracker {
    pub(super) fn new(notifier_uid: &str, rules: Rules) -> Self {
        Self {
            notifier_uid: notifier_uid.to_owned(),
            rules,
            timers: BTreeMap::new(),
        }
    }

    /// Returns when a message becomes due if no Workspace changes. If `status` is not stored, the next call queues the messages again.
    pub(super) fn observe(
        &mut self,
        status: &mut NotifierStatus,
        workspaces: &BTreeMap<String, Facts>,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let lines = std::mem::take(&mut status.workspaces);
        let records: BTreeMap<_, _> = lines.iter().filter_map(|line| Record::decode(line)).collect();
        let mut timers = std::mem::take(&mut self.timers);
        // A Workspace keeps its record when there are too many, because a new record repeats its messages.
        let recorded = workspaces
            .values()
            .filter(|facts| records.contains_key(facts.uid.as_str()));
        let mut capacity = MAX_WORKSPACES.saturating_sub(recorded.count());
        let mut due: Option<Timestamp> = None;
        for (name, facts) in workspaces {
            let record = records.get(facts.uid.as_str()).copied();
            match record {
                None if capacity == 0 => continue,
                None => capacity -= 1,
                Some(_) => {}
            }
            let observation = Observation {
                name,
                facts,
                rules: &self.rules,
                now,
            };
            let next = observation.compare(record, timers.remove(&facts.uid).unwrap_or_default());
            status.workspaces.push(next.record.encode(name, &facts.uid));
            for message in next.messages {
                outbox::push(status, &self.notifier_uid, message);
            }
            self.timers.insert(facts.uid.clone(), next.timers);
            due = due.into_iter().chain(next.due).min();
        }
        due
    }
}
