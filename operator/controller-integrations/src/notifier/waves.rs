//! Finds the Workspaces that work on the same change. Pure.
//!
//! A *wave* has the Workspaces that become busy together, and the dependents that follow them. It ends when all of them
//! are idle. Unrelated work that starts later forms another wave, so neither delays the other's messages. Waves are not
//! stored: after a restart, all busy Workspaces form one.
//!
//! `batch` uses the waves to combine chat messages into summaries. For example, a commit that makes 50 Workspaces plan
//! starts one wave. A Workspace leaves the wave once it has been idle for [`GAP`]. `batch` holds back the messages of
//! the wave until the last Workspace has left.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use jiff::Timestamp;

use super::{activity::Phase, facts::WorkspaceFacts};

/// How long an idle Workspace stays in its wave, and how long a wave waits for the next unrelated Workspace. This bridges
/// pauses that no status shows, such as between two edits of one GitOps sync, or before a dependent notices new outputs.
const GAP: Duration = Duration::from_secs(20);
/// How long a wave accepts *unrelated* Workspaces, which depend on no member of a wave. At the default `interval`,
/// every Workspace starts one drift check within this time.
const MAX_GATHERING: Duration = Duration::from_secs(11 * 60);
/// How long a Workspace can wait for a dependency that is missing or that the Notifier does not select. After this
/// time, the Workspace counts as blocked.
const MAX_UNEXPLAINED_WAIT: Duration = Duration::from_secs(30 * 60);

/// A wave is identified by the time at which it began.
pub(super) type Wave = Timestamp;

#[derive(Default)]
pub(super) struct Waves {
    /// The Workspaces that are in a wave, by name.
    members: BTreeMap<String, Member>,
    /// The latest wave, and when it last accepted an unrelated Workspace.
    gathering: Option<(Wave, Timestamp)>,
    /// The revisions of each source that Workspaces follow, by the hash of the source.
    sources: BTreeMap<u32, Revisions>,
    /// When each Workspace began to wait for a dependency. A fetch or plan in between does not end the wait.
    waiting_since: BTreeMap<String, Timestamp>,
}

struct Member {
    wave: Wave,
    /// When the idle Workspace leaves its wave. `None` while it is busy.
    leaves_at: Option<Timestamp>,
    awaits_dependency: bool,
}

/// A Workspace that follows a source.
struct Follower<'a> {
    name: &'a String,
    revision: &'a String,
    planned_at: Option<Timestamp>,
}

/// Ranks a revision by how likely it is the latest of its source, because revisions have no order of their own. The fields
/// are compared in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Recency<'a> {
    /// Whether a Workspace has fetched it since the last observation.
    is_new: bool,
    was_latest: bool,
    planned_at: Option<Timestamp>,
    revision: &'a String,
}

/// The revisions that the Workspaces of one source have.
struct Revisions {
    latest: String,
    /// The revision of each Workspace, by name.
    fetched: BTreeMap<String, String>,
}

/// What remains of a wave.
#[derive(Default)]
pub(super) struct Remainder {
    /// The number of busy Workspaces that do not wait for another.
    pub(super) working: u32,
    /// When the next idle Workspace leaves.
    pub(super) shrinks_at: Option<Timestamp>,
}

impl Waves {
    /// Updates which Workspaces are in which wave.
    ///
    /// `reporting` names the Workspaces with a new message, and `expected` those whose message is still to come: they
    /// have failed, but a failure is reported only after a grace period.
    pub(super) fn observe(
        &mut self,
        workspaces: &BTreeMap<String, WorkspaceFacts>,
        reporting: &BTreeSet<&str>,
        expected: &BTreeSet<&str>,
        now: Timestamp,
    ) {
        let updated = self.update_sources(workspaces);
        // A new revision is another change. The followers of its source leave their wave, even if they are still busy
        // with the previous revision, and join a wave again below.
        let is_updated = |facts: &WorkspaceFacts| {
            facts
                .activity
                .source
                .is_some_and(|source| updated.contains(&source))
        };
        self.members.retain(|name, member| match workspaces.get(name) {
            Some(facts) => !is_updated(facts) && member.leaves_at.is_none_or(|time| time > now),
            None => *member.leaves_at.get_or_insert(now + GAP) > now,
        });

        let overdue = self.update_waits(workspaces, now);
        let blocked = blocked(workspaces, overdue);
        let mut joining = Vec::new();
        // All Workspaces that join now get the same wave. If any of them depends on a member of a wave,
        // it is the latest such wave.
        let mut upstream = None;
        for (name, facts) in workspaces {
            let awaits_dependency = facts.activity.phase == Phase::AwaitingDependency;
            let is_busy = facts.activity.phase == Phase::Working
                || (awaits_dependency && !blocked.contains(name.as_str()))
                || expected.contains(name.as_str())
                || self.is_behind(facts);
            let is_active = is_busy || reporting.contains(name.as_str());
            let leaves_at = (!is_busy).then(|| now + GAP);

            if let Some(member) = self.members.get_mut(name) {
                // An idle member keeps the time at which it leaves.
                if is_active || member.leaves_at.is_none() {
                    member.leaves_at = leaves_at;
                }
                member.awaits_dependency = awaits_dependency;
            } else if is_active || is_updated(facts) {
                let dependencies = facts.activity.dependencies.iter();
                upstream = upstream.max(dependencies.filter_map(|name| self.wave_of(name)).max());
                joining.push((name, leaves_at, awaits_dependency));
            }
        }

        for (name, leaves_at, awaits_dependency) in joining {
            let wave = upstream.unwrap_or_else(|| self.gather(now));
            self.members.insert(
                name.clone(),
                Member {
                    wave,
                    leaves_at,
                    awaits_dependency,
                },
            );
        }
    }

    pub(super) fn wave_of(&self, workspace: &str) -> Option<Wave> {
        self.members.get(workspace).map(|member| member.wave)
    }

    /// The waves that have not ended.
    pub(super) fn remainders(&self) -> BTreeMap<Wave, Remainder> {
        let mut remainders = BTreeMap::<Wave, Remainder>::new();
        for member in self.members.values() {
            let remainder = remainders.entry(member.wave).or_default();
            if member.leaves_at.is_none() && !member.awaits_dependency {
                remainder.working += 1;
            }
            remainder.shrinks_at = remainder.shrinks_at.into_iter().chain(member.leaves_at).min();
        }
        remainders
    }

    /// Returns the Workspaces that have waited too long for a dependency, although all of their dependencies that the
    /// Notifier selects are ready.
    fn update_waits<'a>(
        &mut self,
        workspaces: &'a BTreeMap<String, WorkspaceFacts>,
        now: Timestamp,
    ) -> Vec<&'a str> {
        let phase = |name: &String| {
            workspaces
                .get(name)
                .map_or(Phase::Ready, |facts| facts.activity.phase)
        };
        self.waiting_since
            .retain(|name, _| matches!(phase(name), Phase::Working | Phase::AwaitingDependency));

        let mut overdue = Vec::new();
        for (name, WorkspaceFacts { activity, .. }) in workspaces {
            let are_dependencies_ready = || {
                activity
                    .dependencies
                    .iter()
                    .all(|name| phase(name) == Phase::Ready)
            };
            if activity.phase == Phase::AwaitingDependency && are_dependencies_ready() {
                let since = *self.waiting_since.entry(name.clone()).or_insert(now);
                if since + MAX_UNEXPLAINED_WAIT <= now {
                    overdue.push(name.as_str());
                }
            }
        }
        overdue
    }

    /// The wave for a Workspace that has no dependency in a wave: the latest wave if it still accepts unrelated
    /// Workspaces, and otherwise a new one.
    fn gather(&mut self, now: Timestamp) -> Wave {
        let open = self
            .gathering
            .filter(|&(wave, last)| now < last + GAP && now < wave + MAX_GATHERING);
        let wave = open.map_or(now, |(wave, _)| wave);
        self.gathering = Some((wave, now));
        wave
    }

    /// Whether another Workspace with the same source has fetched a later revision. This one then counts as busy,
    /// because its next poll will find that revision.
    fn is_behind(&self, facts: &WorkspaceFacts) -> bool {
        let revisions = facts.activity.source.and_then(|source| self.sources.get(&source));
        revisions.is_some_and(|revisions| facts.revision.as_ref() != Some(&revisions.latest))
    }

    /// Returns the shared sources that have a new revision.
    fn update_sources(&mut self, workspaces: &BTreeMap<String, WorkspaceFacts>) -> BTreeSet<u32> {
        let mut followers = BTreeMap::<u32, Vec<_>>::new();
        for (name, facts) in workspaces {
            if let (Some(source), Some(revision)) = (facts.activity.source, &facts.revision) {
                followers.entry(source).or_default().push(Follower {
                    name,
                    revision,
                    planned_at: facts.activity.planned_at,
                });
            }
        }

        let before = std::mem::take(&mut self.sources);
        let mut updated = BTreeSet::new();
        for (source, followers) in followers {
            let known = before.get(&source);
            let Some(latest) = followers.iter().map(|follower| follower.recency(known)).max() else {
                continue;
            };
            if latest.is_new && followers.len() > 1 {
                updated.insert(source);
            }

            let fetched = followers
                .iter()
                .map(|follower| (follower.name.clone(), follower.revision.clone()));
            let revisions = Revisions {
                latest: latest.revision.clone(),
                fetched: fetched.collect(),
            };
            self.sources.insert(source, revisions);
        }
        updated
    }
}

impl Follower<'_> {
    /// `known` is the last observation of the source.
    fn recency(&self, known: Option<&Revisions>) -> Recency<'_> {
        let was_latest = known.is_some_and(|known| known.latest == *self.revision);
        // A revision is new only if this Workspace had another one of the same source before. A Workspace that was just
        // resumed, or moved to this source, can have an old revision.
        let previous = known.and_then(|known| known.fetched.get(self.name));
        let has_fetched = previous.is_some_and(|previous| previous != self.revision);

        Recency {
            is_new: has_fetched && !was_latest,
            was_latest,
            planned_at: self.planned_at,
            revision: self.revision,
        }
    }
}

/// The Workspaces that are blocked or `overdue`, and those that wait for one of them, directly or indirectly.
///
/// A wave does not wait for these Workspaces, because they may continue only after a user has read a held message.
fn blocked<'a>(workspaces: &'a BTreeMap<String, WorkspaceFacts>, overdue: Vec<&'a str>) -> BTreeSet<&'a str> {
    // The waiting dependents of each Workspace.
    let mut waiting = BTreeMap::<&str, Vec<&str>>::new();
    let mut open = overdue;
    for (name, facts) in workspaces {
        match facts.activity.phase {
            Phase::Blocked => open.push(name.as_str()),
            Phase::AwaitingDependency => {
                for dependency in &facts.activity.dependencies {
                    waiting.entry(dependency).or_default().push(name);
                }
            }
            Phase::Ready | Phase::Working => {}
        }
    }

    let mut blocked = BTreeSet::new();
    while let Some(name) = open.pop() {
        blocked.insert(name);
        open.extend(waiting.remove(name).unwrap_or_default());
    }
    blocked
}
