//! Decides which queued messages a chat service gets next, as one request. Pure.
//!
//! The first Workspace of a wave to have an event is reported immediately. The others stay in the outbox until the wave ends or
//! stalls. This state is not stored, so a restart can change how messages are combined, but cannot lose or repeat one.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{Notification, NotifierEvent};
use jiff::Timestamp;

use super::{
    facts::Facts,
    outbox::is_full,
    waves::{Remainder, Wave, Waves},
};

/// Longer than the default time between two polls of a source.
const MIN_STALL: Duration = Duration::from_secs(6 * 60);
/// The default `timeout` of a run.
const MAX_STALL: Duration = Duration::from_secs(3600);
const STALL_PER_WORKSPACE: Duration = Duration::from_secs(60);

/// The messages that are held together.
type Group = (Wave, NotifierEvent);

#[derive(Default)]
pub(super) struct Batcher {
    waves: Waves,
    /// By message ID. A reminder has no group.
    groups: BTreeMap<String, Group>,
    /// The first Workspace of each group. `None` if an earlier task reported it.
    first: BTreeMap<Group, Option<String>>,
    /// When each Workspace first had the event of a group. A repetition does not extend the wait.
    joined: BTreeMap<(Group, String), Timestamp>,
    held: BTreeSet<Group>,
}

impl Batcher {
    /// The first `stored` messages were queued before this observation. Returns when to observe again.
    pub(super) fn observe(
        &mut self,
        outbox: &[Notification],
        stored: usize,
        workspaces: &BTreeMap<String, Facts>,
        expected: &BTreeSet<&str>,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let known = std::mem::take(&mut self.groups);
        let messages = || outbox.iter().filter(|message| !message.reminder);
        let new = messages().filter(|message| !known.contains_key(&message.id));
        let reporting = new.map(|message| message.workspace.as_str()).collect();
        self.waves.observe(workspaces, &reporting, expected, now);

        let mut members = BTreeMap::<Group, Vec<&Notification>>::new();
        for message in messages() {
            let current = || Some((self.waves.wave_of(&message.workspace)?, message.event));
            if let Some(group) = known.get(&message.id).copied().or_else(current) {
                self.groups.insert(message.id.clone(), group);
                members.entry(group).or_default().push(message);
            }
        }
        let largest = members.iter().max_by_key(|(_, messages)| messages.len());
        let overflowing = largest.map(|(group, _)| *group).filter(|_| is_full(outbox));
        let remainders = self.waves.remainders();
        self.first.retain(|(wave, _), _| remainders.contains_key(wave));
        self.joined
            .retain(|((wave, _), _), _| remainders.contains_key(wave));
        self.held.clear();
        let mut due = Vec::new();
        for (group, messages) in members {
            let Some(remainder) = remainders.get(&group.0) else {
                continue;
            };
            let first = self.first.entry(group).or_insert_with(|| {
                let was_held = messages
                    .get(1)
                    .is_some_and(|second| outbox[..stored].contains(second));
                messages
                    .first()
                    .filter(|_| !was_held)
                    .map(|message| message.workspace.clone())
            });
            let is_urgent = messages
                .iter()
                .any(|message| message.attempts > 0 || first.as_ref() == Some(&message.workspace));
            let times = Vec::from_iter(messages.iter().map(|message| {
                let key = (group, message.workspace.clone());
                *self.joined.entry(key).or_insert(message.time.0)
            }));
            let stalls_at = stall_time(group.0, remainder, &times);
            if !is_urgent && overflowing != Some(group) && now < stalls_at {
                self.held.insert(group);
                due.extend(remainder.shrinks_at.into_iter().chain([stalls_at]));
            }
        }
        due.into_iter().min()
    }

    /// The IDs of the messages for the next request, as of the last observation.
    pub(super) fn next(&self, outbox: &[Notification]) -> BTreeSet<String> {
        let group = |message: &Notification| self.groups.get(&message.id);
        let is_due = |message: &Notification| group(message).is_none_or(|group| !self.held.contains(group));
        let Some(due) = outbox.iter().position(is_due) else {
            return BTreeSet::new();
        };
        // A message releases those that it overrides.
        let first = outbox[..due].iter().rfold(&outbox[due], |later, earlier| {
            match earlier.workspace == later.workspace && overridden(later.event).contains(&earlier.event) {
                true => earlier,
                false => later,
            }
        });
        let (mut batch, mut skipped) = (BTreeSet::new(), BTreeSet::new());
        for message in outbox {
            if (message.event, message.reminder) == (first.event, first.reminder)
                && (is_due(message) || group(message) == group(first))
                && !overridden(message.event)
                    .iter()
                    .any(|event| skipped.contains(&(&message.workspace, *event)))
            {
                batch.insert(message.id.clone());
            } else {
                skipped.insert((&message.workspace, message.event));
            }
        }
        batch
    }
}

/// When a group stops waiting, unless another Workspace joins it. A slow wave, or one with much work left, gets more time.
fn stall_time(wave: Wave, remainder: &Remainder, times: &[Timestamp]) -> Timestamp {
    let latest = times.iter().copied().max().unwrap_or(wave);
    let began = times.iter().copied().fold(wave, Timestamp::min);
    let age = latest.duration_since(began).unsigned_abs();
    latest
        + (2 * age)
            .max(STALL_PER_WORKSPACE * remainder.working)
            .clamp(MIN_STALL, MAX_STALL)
}

/// The earlier events of a Workspace that would mislead a reader if they arrived after this one.
fn overridden(event: NotifierEvent) -> &'static [NotifierEvent] {
    use NotifierEvent::{Applied, AwaitingApproval, Denied, Drifted, Failed, Recovered, UncertainChanges};
    match event {
        AwaitingApproval => &[Denied],
        Applied => &[Denied, Drifted, Failed, UncertainChanges],
        Failed => &[Applied, Failed, Recovered],
        Recovered => &[Failed, Recovered, UncertainChanges],
        Drifted | UncertainChanges => &[Applied],
        Denied => &[],
    }
}
