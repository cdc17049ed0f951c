//! Orders the attempts that wait for a slot on this replica. This module does no I/O.
//!
//! An *attempt* is one Job of a check. A *slot* is the capacity to run one such Job, within a limit that all replicas
//! share.
//!
//! The next slot goes to the namespace with the fewest running checks, and among those to the one that was served longest ago.
//! Within a namespace, the plans of Workspaces precede previews.
//!
//! An attempt starts only when its Workspace is reconciled. When a slot is free, the queue therefore makes an *offer*: it names the
//! Workspace to reconcile. The attempt answers by entering the queue again.

use std::collections::BTreeMap;

use ashlar_controller_model::gate::check::CheckScope;
use jiff::{SignedDuration, Timestamp};

/// How long an attempt has to answer an offer before it is removed from the queue. Its Workspace may have been
/// suspended, or moved to another replica.
const TURN_TIMEOUT: SignedDuration = SignedDuration::from_secs(15);
/// How long an attempt stays in the queue after its last call of `enter`. An attempt that is still waiting calls
/// `enter` several times in this period.
const IDLE_TIMEOUT: SignedDuration = SignedDuration::from_secs(120);
/// The minimum time between offers to an attempt that fails to use them.
const OFFER_INTERVAL: SignedDuration = SignedDuration::from_secs(2);

#[derive(Default)]
pub(crate) struct Queue {
    /// In the order of arrival.
    waiting: Vec<Entry>,
    /// When each namespace last got a slot.
    served_at: BTreeMap<String, Timestamp>,
}

struct Entry {
    job: String,
    /// Identifies the *scope* whose plan is checked: a Workspace, or one of its previews.
    scope_id: String,
    /// The namespace and name of the Workspace.
    workspace: (String, String),
    is_preview: bool,
    /// When the attempt last entered the queue.
    seen_at: Timestamp,
    /// The time of an unanswered offer.
    offered_at: Option<Timestamp>,
    /// The time of the latest offer, whether or not it was answered.
    last_offered_at: Option<Timestamp>,
}

/// The lowest rank gets the next slot. The fields are compared in order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// How many checks of the same namespace are running, or are ahead in the queue.
    checks_ahead: usize,
    served_at: Option<Timestamp>,
    /// The position in the order of arrival.
    index: usize,
}

/// The use of slots by all replicas.
pub(crate) struct Load {
    pub(crate) limit: usize,
    /// For each running check, the namespace of its Workspace.
    pub(crate) running: Vec<String>,
}

impl Queue {
    pub(crate) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    pub(crate) fn contains(&self, job: &str) -> bool {
        self.waiting.iter().any(|entry| entry.job == job)
    }

    pub(crate) fn enter(&mut self, job: &str, scope_id: &str, scope: &CheckScope, now: Timestamp) {
        match self.waiting.iter_mut().find(|entry| entry.job == job) {
            Some(entry) => {
                entry.seen_at = now;
                entry.offered_at = None;
            }
            None => self.waiting.push(Entry {
                job: job.to_owned(),
                scope_id: scope_id.to_owned(),
                workspace: (scope.workspace.namespace.clone(), scope.workspace.name.clone()),
                is_preview: scope.pull_request.is_some(),
                seen_at: now,
                offered_at: None,
                last_offered_at: None,
            }),
        }
        self.expire(now);
    }

    /// Removes an attempt that has had its turn.
    pub(crate) fn serve(&mut self, job: &str, now: Timestamp) {
        if let Some(index) = self.waiting.iter().position(|entry| entry.job == job) {
            let (namespace, _) = self.waiting.remove(index).workspace;
            self.served_at.insert(namespace, now);
        }

        // `served_at` only matters while attempts compete, so drop its older entries once the queue is empty.
        if self.is_empty() {
            self.served_at.retain(|_, time| *time == now);
        }
    }

    /// Removes the attempts of a scope, except those in `jobs`.
    pub(crate) fn retain(&mut self, scope_id: &str, jobs: &[String]) {
        self.waiting
            .retain(|entry| entry.scope_id != scope_id || jobs.contains(&entry.job));
    }

    pub(crate) fn has_turn(&self, job: &str, load: &Load) -> bool {
        self.next(load)
            .into_iter()
            .any(|index| self.waiting[index].job == job)
    }

    /// Offers the free slots to the next attempts, and returns the Workspaces that must be reconciled to answer.
    pub(crate) fn offer(&mut self, load: &Load, now: Timestamp) -> Vec<(String, String)> {
        self.expire(now);

        let mut workspaces = Vec::new();
        for index in self.next(load) {
            let entry = &mut self.waiting[index];
            let is_due = entry
                .last_offered_at
                .is_none_or(|time| now.duration_since(time) >= OFFER_INTERVAL);
            if is_due && entry.offered_at.is_none() {
                entry.last_offered_at = Some(now);
                entry.offered_at = Some(now);
                workspaces.push(entry.workspace.clone());
            }
        }
        workspaces
    }

    fn expire(&mut self, now: Timestamp) {
        self.waiting.retain(|entry| {
            now.duration_since(entry.seen_at) < IDLE_TIMEOUT
                && entry
                    .offered_at
                    .is_none_or(|time| now.duration_since(time) < TURN_TIMEOUT)
        });
    }

    /// The indexes of the attempts that get the free slots.
    fn next(&self, load: &Load) -> Vec<usize> {
        // By namespace, the number of checks that are running or are ahead in the queue.
        let mut ahead = BTreeMap::<&str, usize>::new();
        for namespace in &load.running {
            *ahead.entry(namespace).or_default() += 1;
        }

        let mut entries: Vec<_> = self.waiting.iter().enumerate().collect();
        entries.sort_by_key(|(_, entry)| entry.is_preview);
        let mut ranks = Vec::new();
        for (index, entry) in entries {
            let namespace = entry.workspace.0.as_str();
            let count = ahead.entry(namespace).or_default();
            ranks.push(Rank {
                checks_ahead: *count,
                served_at: self.served_at.get(namespace).copied(),
                index,
            });
            *count += 1;
        }

        ranks.sort_unstable();
        let free = load.limit.saturating_sub(load.running.len());
        ranks.into_iter().take(free).map(|rank| rank.index).collect()
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::Workspace;
    use ashlar_controller_model::kubernetes::workspace_ref::WorkspaceRef;

    use super::*;

    /// The first letter of a name is its namespace. The name of a preview ends with `p`.
    fn enter(queue: &mut Queue, jobs: &[&str]) {
        for job in jobs {
            let mut workspace = WorkspaceRef::of(&Workspace::new(job, Default::default()));
            workspace.namespace = job[..1].to_owned();
            let pull_request = job.ends_with('p').then(String::new);
            queue.enter(
                job,
                job,
                &CheckScope {
                    workspace,
                    pull_request,
                },
                Timestamp::UNIX_EPOCH,
            );
        }
    }

    fn queue() -> Queue {
        let mut queue = Queue::default();
        enter(&mut queue, &["a1", "a2", "a3", "b1"]);
        queue
    }

    fn offer(queue: &mut Queue, limit: usize, running: &str, second: i64) -> String {
        let load = Load {
            limit,
            running: running.chars().map(String::from).collect(),
        };
        let offered = queue.offer(&load, Timestamp::from_second(second).unwrap());
        offered.into_iter().map(|(_, name)| name).collect()
    }

    #[test]
    fn namespaces_take_turns() {
        assert_eq!(offer(&mut queue(), 3, "", 0), "a1b1a2");
        assert_eq!(offer(&mut queue(), 2, "a", 0), "b1");
        assert_eq!(offer(&mut queue(), 2, "ccc", 0), "");
        let mut queue = queue();
        queue.serve("a1", Timestamp::UNIX_EPOCH);
        assert_eq!(offer(&mut queue, 1, "", 0), "b1");
    }

    #[test]
    fn a_preview_gives_way_only_to_its_own_namespace() {
        let mut queue = Queue::default();
        enter(&mut queue, &["ap", "bp", "a1", "a2"]);
        assert_eq!(offer(&mut queue, 4, "", 0), "bpa1a2ap");
    }

    #[test]
    fn an_unused_offer_is_not_repeated_immediately() {
        let mut queue = queue();
        for (second, expected) in [(0, "a1"), (1, ""), (2, "a1")] {
            assert_eq!(offer(&mut queue, 1, "", second), expected);
            enter(&mut queue, &["a1"]);
        }
    }

    #[test]
    fn an_abandoned_attempt_does_not_block_the_queue() {
        let mut queue = queue();
        assert_eq!(
            [0, 14, 15, 120].map(|second| offer(&mut queue, 1, "", second)),
            ["a1", "", "a2", ""]
        );
        assert!(queue.is_empty());
    }
}
