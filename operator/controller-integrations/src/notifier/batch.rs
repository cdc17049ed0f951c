//! Decides which queued messages a chat service gets next, as one request. Pure.
//!
//! One commit can affect hundreds of Workspaces, and a message for each would flood the channel. Messages with the same
//! event in one *wave* (the Workspaces that work on one change, see `waves`) therefore form a *group*.
//!
//! The message of a group's first Workspace is sent immediately. The other messages are *held* in the *outbox*, the
//! queue in the Notifier's status. They are *released*, and sent as one summary, when the wave ends or the group
//! *stalls*. A group stalls if no further Workspace has joined it for some time.
//!
//! The groups are not stored, so a restart can change how messages are combined, but cannot lose or repeat a message.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{Notification, NotifierEvent};
use jiff::Timestamp;

use super::{
    facts::WorkspaceFacts,
    outbox::is_full,
    waves::{Remainder, Wave, Waves},
};

/// The shortest time that a group waits for another Workspace. It exceeds the default time between two polls of a source.
const MIN_STALL: Duration = Duration::from_secs(6 * 60);
/// The longest time that a group waits for another Workspace. It equals the default `timeout` of a run.
const MAX_STALL: Duration = Duration::from_secs(3600);
/// The waiting time that a group gets for each Workspace of its wave that is still working.
const STALL_PER_WORKSPACE: Duration = Duration::from_secs(60);

/// The messages that are held together.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Group {
    wave: Wave,
    event: NotifierEvent,
}

#[derive(Default)]
pub(super) struct Batcher {
    waves: Waves,
    /// The group of each queued message, by message ID. A reminder that a plan still awaits approval has no group.
    groups: BTreeMap<String, Group>,
    /// The name of the first Workspace of each group. `None` if that Workspace was reported before this task started.
    first: BTreeMap<Group, Option<String>>,
    /// When each Workspace joined each group, which is the time of its first message there. Further messages of the
    /// same Workspace do not make the group wait longer.
    joined: BTreeMap<(Group, String), Timestamp>,
    /// The groups whose messages are not sent yet.
    held: BTreeSet<Group>,
}

impl Batcher {
    /// Decides which groups are held. Returns when to observe again.
    ///
    /// The first `stored` messages of `outbox` were queued before this observation. A failure is reported only after a
    /// grace period, and `expected` names the Workspaces that have failed but are still in that period.
    pub(super) fn observe(
        &mut self,
        outbox: &[Notification],
        stored: usize,
        workspaces: &BTreeMap<String, WorkspaceFacts>,
        expected: &BTreeSet<&str>,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let new = outbox
            .iter()
            .filter(|message| !message.reminder && !self.groups.contains_key(&message.id));
        let reporting = new.map(|message| message.workspace.as_str()).collect();
        self.waves.observe(workspaces, &reporting, expected, now);
        let members = self.assign_groups(outbox);

        // Forget the waves that have ended. Only a wave that is still in progress has a remainder.
        let remainders = self.waves.remainders();
        self.first.retain(|group, _| remainders.contains_key(&group.wave));
        self.joined
            .retain(|(group, _), _| remainders.contains_key(&group.wave));

        // A full outbox releases its largest group.
        let largest = members.iter().max_by_key(|(_, messages)| messages.len());
        let overflowing = if is_full(outbox) {
            largest.map(|(group, _)| *group)
        } else {
            None
        };

        self.held.clear();
        let mut due = Vec::new();
        for (group, messages) in members {
            let Some(remainder) = remainders.get(&group.wave) else {
                continue;
            };
            let is_urgent = self.is_urgent(group, &messages, &outbox[..stored]);
            let times = self.join_times(group, &messages);
            let stalls_at = stall_time(group.wave, remainder, &times);

            if !is_urgent && overflowing != Some(group) && now < stalls_at {
                self.held.insert(group);
                due.push(stalls_at);
                due.extend(remainder.shrinks_at);
            }
        }
        due.into_iter().min()
    }

    /// Returns the messages of each group. A message stays in the group that it first had.
    fn assign_groups<'a>(&mut self, outbox: &'a [Notification]) -> BTreeMap<Group, Vec<&'a Notification>> {
        let known = std::mem::take(&mut self.groups);

        let mut members = BTreeMap::<Group, Vec<&Notification>>::new();
        for message in outbox.iter().filter(|message| !message.reminder) {
            let current = || {
                let wave = self.waves.wave_of(&message.workspace)?;
                Some(Group {
                    wave,
                    event: message.event,
                })
            };
            if let Some(group) = known.get(&message.id).copied().or_else(current) {
                self.groups.insert(message.id.clone(), group);
                members.entry(group).or_default().push(message);
            }
        }
        members
    }

    /// Whether the group must be sent without waiting, because it has a message of its first Workspace or a message that is
    /// being retried. The first call for a group records which Workspace is its first.
    fn is_urgent(&mut self, group: Group, messages: &[&Notification], stored: &[Notification]) -> bool {
        let first = self.first.entry(group).or_insert_with(|| match messages {
            // This task sees the group for the first time, but at least two of its messages were already queued. An
            // earlier task must have held them, which it does only after reporting the group's first Workspace.
            [_, second, ..] if stored.contains(second) => None,
            _ => messages.first().map(|message| message.workspace.clone()),
        });

        messages
            .iter()
            .any(|message| message.attempts > 0 || first.as_ref() == Some(&message.workspace))
    }

    /// When the Workspace of each message joined the group.
    fn join_times(&mut self, group: Group, messages: &[&Notification]) -> Vec<Timestamp> {
        let times = messages.iter().map(|message| {
            let key = (group, message.workspace.clone());
            *self.joined.entry(key).or_insert(message.time.0)
        });
        times.collect()
    }

    /// The IDs of the messages for the next request, as of the last observation.
    pub(super) fn next(&self, outbox: &[Notification]) -> BTreeSet<String> {
        let group = |message: &Notification| self.groups.get(&message.id);
        let is_due = |message: &Notification| group(message).is_none_or(|group| !self.held.contains(group));
        let Some(due) = outbox.iter().position(is_due) else {
            return BTreeSet::new();
        };

        // A held message must not arrive after a later one that overrides it, as `Failed` after `Recovered` would. If
        // the due message overrides held messages of its Workspace, the earliest of them is therefore sent first.
        let mut first = &outbox[due];
        for earlier in outbox[..due].iter().rev() {
            if earlier.workspace == first.workspace && overridden(first.event).contains(&earlier.event) {
                first = earlier;
            }
        }

        // The request has every released message with the same event as `first`. The group of `first` counts as
        // released. A message is left out if it overrides an earlier message that stays in the outbox.
        let mut batch = BTreeSet::new();
        let mut skipped = BTreeSet::new();
        for message in outbox {
            let is_same_kind = message.event == first.event && message.reminder == first.reminder;
            let is_released = is_due(message) || group(message) == group(first);
            let would_overtake = overridden(message.event)
                .iter()
                .any(|event| skipped.contains(&(&message.workspace, *event)));

            if is_same_kind && is_released && !would_overtake {
                batch.insert(message.id.clone());
            } else {
                skipped.insert((&message.workspace, message.event));
            }
        }
        batch
    }
}

/// The time at which a group stalls, unless another Workspace joins it first. `times` has the time at which each
/// Workspace joined. The group waits longer if its wave has been slow so far, or has many Workspaces still working.
fn stall_time(wave: Wave, remainder: &Remainder, times: &[Timestamp]) -> Timestamp {
    let latest = times.iter().copied().max().unwrap_or(wave);
    let began = times.iter().copied().fold(wave, Timestamp::min);
    let age = latest.duration_since(began).unsigned_abs();

    let patience = (2 * age).max(STALL_PER_WORKSPACE * remainder.working);
    latest + patience.clamp(MIN_STALL, MAX_STALL)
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
