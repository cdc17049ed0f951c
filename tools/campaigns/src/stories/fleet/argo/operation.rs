//! One sync of an Application, wave by wave. Pure.
//!
//! As in Argo CD, the tasks are derived from the live objects again in each pass. A pruned Workspace that is gone has no
//! task, so the waves of the remaining prunes can change during a sync.

use std::collections::{BTreeMap, BTreeSet};

use super::SyncFlags;
use super::resource::{Cluster, Health, Request, Resource, Revision, compare};

#[derive(Default)]
pub(super) struct Options {
    pub(super) flags: SyncFlags,
    pub(super) prune_last: bool,
    pub(super) is_automated: bool,
}

pub(super) struct Operation {
    pub(super) options: Options,
    /// A later commit does not change a sync that is running.
    pub(super) revision: Revision,
    pub(super) phase: Phase,
    pub(super) message: String,
    pub(super) started_at: String,
    pub(super) finished_at: Option<String>,
    /// The tasks that have started, by the name of the Workspace.
    pub(super) results: BTreeMap<String, Outcome>,
    /// The Workspaces that a forced sync has deleted, and creates as soon as they are gone.
    pub(super) recreating: BTreeSet<String>,
    /// The sync waits for the health of a Workspace that no longer exists. Only its termination ends that.
    pub(super) is_abandoned: bool,
    has_started_last_wave: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Phase {
    Running,
    Succeeded,
    Failed,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Outcome {
    /// The Workspace has been neither Healthy nor Degraded since.
    Applied,
    Healthy,
    Degraded,
    Pruned,
    PruneSkipped,
}

/// A resource and the wave in which it is applied or pruned.
type Task<'a> = (i64, &'a Resource<'a>);

impl Options {
    pub(super) fn manual(flags: SyncFlags) -> Self {
        Self {
            flags,
            ..Self::default()
        }
    }

    /// Self-heal selects the `resources` that differ. An empty list means all.
    pub(super) fn automated(resources: Vec<String>) -> Self {
        Self {
            flags: SyncFlags {
                prune: true,
                resources,
                ..SyncFlags::default()
            },
            prune_last: false,
            is_automated: true,
        }
    }
}

impl Operation {
    pub(super) fn new(options: Options, revision: Revision, time: &str) -> Self {
        Self {
            options,
            revision,
            phase: Phase::Running,
            message: String::new(),
            started_at: time.to_owned(),
            finished_at: None,
            results: BTreeMap::new(),
            recreating: BTreeSet::new(),
            is_abandoned: false,
            has_started_last_wave: false,
        }
    }

    /// Starts the next wave, unless the sync has to wait. The last wave waits for neither health nor deletions.
    pub(super) fn advance(&mut self, application: &str, cluster: &Cluster, time: &str) -> Vec<Request> {
        let manifests = self.revision.manifests.clone();
        let mut requests = Vec::new();
        if self.recreating.is_empty() {
            let mut resources = compare(application, &manifests, cluster);
            let selected = &self.options.flags.resources;
            resources
                .retain(|resource| selected.is_empty() || selected.iter().any(|name| name == resource.name));
            let tasks = schedule(&resources, self.options.prune_last);
            if self.waits(&tasks) {
                return requests;
            }
            if self.results.values().any(|outcome| *outcome == Outcome::Degraded) {
                self.end(Phase::Failed, "a Workspace is Degraded", time);
                return requests;
            }
            requests = self.start_wave(&tasks);
        } else {
            for (name, manifest) in manifests {
                if !cluster.contains_key(&name) && self.recreating.remove(&name) {
                    requests.push(Request::Replace(manifest));
                }
            }
        }
        if self.has_started_last_wave && self.recreating.is_empty() {
            self.end(Phase::Succeeded, "successfully synced", time);
        }
        requests
    }

    pub(super) fn end(&mut self, phase: Phase, message: &str, time: &str) {
        (self.phase, self.is_abandoned) = (phase, false);
        self.message = message.to_owned();
        self.finished_at = Some(time.to_owned());
    }

    /// Records the health of the applied Workspaces. A sync with several waves waits for that first, and then for deletions.
    fn waits(&mut self, tasks: &[Task<'_>]) -> bool {
        let has_waves = tasks.iter().any(|(wave, _)| *wave != tasks[0].0);
        let (mut unhealthy, mut terminating) = (Vec::new(), Vec::new());
        for &(_, resource) in tasks {
            let Some(outcome) = self.results.get_mut(resource.name) else {
                continue;
            };
            match (*outcome, resource.health()) {
                (Outcome::Applied, Health::Healthy) => *outcome = Outcome::Healthy,
                (Outcome::Applied, Health::Degraded) => *outcome = Outcome::Degraded,
                (Outcome::Applied, _) if has_waves => unhealthy.push(resource),
                (Outcome::Pruned, _) if resource.is_terminating() => terminating.push(resource),
                _ => {}
            }
        }
        self.is_abandoned = unhealthy.iter().any(|resource| resource.live.is_none());
        let (subject, first) = match (unhealthy.first(), terminating.first()) {
            (Some(first), _) => ("healthy state", first),
            (None, Some(first)) => ("deletion", first),
            (None, None) => return false,
        };
        self.message = format!("waiting for {subject} of ashlar.dev/Workspace/{}", first.name);
        true
    }

    /// Within a wave, the prunes come first.
    fn start_wave(&mut self, tasks: &[Task<'_>]) -> Vec<Request> {
        let mut pending = tasks.to_vec();
        pending.retain(|(_, resource)| !self.results.contains_key(resource.name));
        let next = pending.iter().map(|(wave, _)| *wave).min();
        self.has_started_last_wave = pending.iter().all(|(wave, _)| Some(*wave) == next);
        pending.retain(|(wave, _)| Some(*wave) == next);
        pending.sort_by_key(|(_, resource)| resource.target.is_some());
        let (flags, mut requests) = (&self.options.flags, Vec::new());
        for (_, resource) in pending {
            let name = resource.name.to_owned();
            let (outcome, request) = match resource.target {
                None if !flags.prune => (Outcome::PruneSkipped, None),
                None if resource.is_terminating() => (Outcome::Pruned, None),
                None => (Outcome::Pruned, Some(Request::Prune(name.clone()))),
                Some(_) if flags.replace && flags.force && resource.live.is_some() => {
                    self.recreating.insert(name.clone());
                    (Outcome::Applied, Some(Request::Delete(name.clone())))
                }
                Some(target) if flags.replace => (Outcome::Applied, Some(Request::Replace(target.clone()))),
                Some(target) => (Outcome::Applied, Some(Request::Apply(target.clone()))),
            };
            self.results.insert(name, outcome);
            requests.extend(request);
        }
        requests
    }
}

/// The waves that have prunes exchange them in reverse order. With `PruneLast`, all prunes share a wave after the others.
fn schedule<'a>(resources: &'a [Resource<'a>], prune_last: bool) -> Vec<Task<'a>> {
    let prunes = resources.iter().filter(|resource| resource.target.is_none());
    let waves = BTreeSet::from_iter(prunes.map(|resource| resource.wave()));
    let reversed = BTreeMap::from_iter(waves.iter().copied().zip(waves.iter().rev().copied()));
    let last = resources.iter().map(|resource| resource.wave()).fold(0, i64::max) + 1;
    let mut tasks = Vec::new();
    for resource in resources {
        let wave = match resource.target {
            Some(_) => resource.wave(),
            None if prune_last => last,
            None => reversed[&resource.wave()],
        };
        tasks.push((wave, resource));
    }
    tasks
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::fleet::argo::fake::Fake;
    use crate::stories::fleet::event::SyncPolicy;

    const PAIR: [(&str, i64); 2] = [("net", 0), ("app", 1)];
    const RENAMED: [(&str, i64); 2] = [("net2", 0), ("app2", 1)];

    #[test]
    fn a_wave_waits_until_the_previous_one_is_healthy() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &[]);
        assert_eq!(fake.commit(&PAIR), "apply net");
        assert_eq!(fake.report("net", Health::Suspended), "");
        assert_eq!(
            fake.message(),
            "waiting for healthy state of ashlar.dev/Workspace/net"
        );
        assert_eq!(fake.report("net", Health::Healthy), "apply app");
        assert_eq!(fake.phase(), Phase::Succeeded);
    }

    #[test]
    fn a_degraded_workspace_fails_the_sync() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &[]);
        fake.commit(&PAIR);
        assert_eq!(fake.report("net", Health::Degraded), "");
        assert_eq!(fake.phase(), Phase::Failed);
    }

    #[test]
    fn prunes_are_reversed_and_hold_the_next_wave() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &PAIR);
        assert_eq!(fake.commit(&RENAMED), "prune app, apply net2");
        assert_eq!(fake.report("net2", Health::Healthy), "");
        assert_eq!(fake.message(), "waiting for deletion of ashlar.dev/Workspace/app");
        assert_eq!(fake.remove("app"), "prune net");
        assert_eq!(fake.remove("net"), "apply app2");
    }

    #[test]
    fn prune_last_waits_for_the_successors_and_prunes_everything_together() {
        let policy = SyncPolicy {
            prune_last: true,
            replace: false,
        };
        let mut fake = Fake::deploy(policy, &PAIR);
        assert_eq!(fake.commit(&RENAMED), "apply net2");
        assert_eq!(fake.report("net2", Health::Healthy), "apply app2");
        assert_eq!(fake.report("app2", Health::Healthy), "prune app, prune net");
        assert_eq!(fake.phase(), Phase::Succeeded);
    }

    #[test]
    fn a_forced_sync_creates_a_workspace_once_it_is_gone() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &PAIR);
        let flags = SyncFlags {
            replace: true,
            force: true,
            ..SyncFlags::default()
        };
        assert_eq!(fake.sync(flags), "delete net");
        assert_eq!(fake.remove("net"), "replace net");
        assert_eq!(fake.report("net", Health::Healthy), "delete app");
        assert_eq!(fake.phase(), Phase::Running);
        assert_eq!(fake.remove("app"), "replace app");
        assert_eq!(fake.phase(), Phase::Succeeded);
    }

    #[test]
    fn a_sync_waits_forever_for_an_applied_workspace_that_disappears() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &[]);
        fake.commit(&PAIR);
        assert!(!fake.operation().is_abandoned);
        assert_eq!(fake.remove("net"), "");
        assert!(fake.operation().is_abandoned);
    }
}
