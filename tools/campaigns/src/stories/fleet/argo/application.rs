//! An Application with automated sync, pruning and self-heal: when it syncs, and how it cascades. Pure.

use super::operation::{Operation, Options, Phase};
use super::resource::{Cluster, Request, Resource, Revision, compare, is_terminating, wave_of};
use crate::stories::fleet::event::{App, SyncPolicy};

pub(super) struct Application {
    pub(super) id: App,
    pub(super) name: String,
    /// The namespace of its Workspaces.
    pub(super) destination: String,
    pub(super) policy: SyncPolicy,
    /// The last commit that it has polled.
    pub(super) revision: Revision,
    /// The current or last sync.
    pub(super) operation: Option<Operation>,
    pub(super) is_deleting: bool,
    /// The differences for which the last self-heal started. Argo CD repeats a self-heal at growing intervals, as during
    /// a deletion, but no such interval ends in a story.
    healed: Vec<String>,
}

impl Application {
    pub(super) fn new(id: App, destination: &str, policy: SyncPolicy, revision: Revision) -> Self {
        Self {
            id,
            name: id.name(destination),
            destination: destination.to_owned(),
            policy,
            revision,
            operation: None,
            is_deleting: false,
            healed: Vec::new(),
        }
    }

    pub(super) fn resources<'a>(&'a self, cluster: &'a Cluster) -> Vec<Resource<'a>> {
        compare(&self.name, &self.revision.manifests, cluster)
    }

    pub(super) fn is_syncing(&self) -> bool {
        self.operation
            .as_ref()
            .is_some_and(|operation| operation.phase == Phase::Running)
    }

    /// Whether its cascade has ended.
    pub(super) fn is_finalized(&self, cluster: &Cluster) -> bool {
        self.is_deleting && !self.is_syncing() && !cluster.values().any(|live| live.is_tracked_by(&self.name))
    }

    /// Neither a cascade nor an automated sync starts while a sync is running.
    pub(super) fn reconcile(&mut self, cluster: &Cluster, time: &str) -> Vec<Request> {
        if !self.is_syncing() {
            if self.is_deleting {
                return self.cascade(cluster);
            }
            self.sync_automatically(cluster, time);
        }
        match &mut self.operation {
            Some(operation) if operation.phase == Phase::Running => {
                operation.advance(&self.name, cluster, time)
            }
            _ => Vec::new(),
        }
    }

    /// Starts a sync of the current revision. The Application's sync options apply to every sync.
    pub(super) fn start(&mut self, mut options: Options, time: &str) {
        options.prune_last = self.policy.prune_last;
        options.flags.replace |= self.policy.replace;
        self.operation = Some(Operation::new(options, self.revision.clone(), time));
        self.healed.clear();
    }

    pub(super) fn terminate(&mut self, time: &str) {
        if let Some(operation) = &mut self.operation {
            operation.end(Phase::Failed, "Operation terminated", time);
        }
    }

    /// A revision is synced once. After a success, self-heal syncs the differences. After a failure, only a user syncs.
    fn sync_automatically(&mut self, cluster: &Cluster, time: &str) {
        let (mut names, mut differences) = (Vec::new(), Vec::new());
        for resource in self.resources(cluster) {
            if !resource.is_synced() {
                let metadata = resource.live.map(|live| &live.object["metadata"]);
                let version =
                    metadata.map(|metadata| format!("{} {}", metadata["uid"], metadata["generation"]));
                differences.push(format!("{} {}", resource.name, version.unwrap_or_default()));
                names.push(resource.name.to_owned());
            }
        }
        let attempt = self
            .operation
            .as_ref()
            .filter(|last| last.revision.number == self.revision.number);
        match attempt.map(|last| last.phase) {
            _ if names.is_empty() => self.healed.clear(),
            None => self.start(Options::automated(Vec::new()), time),
            Some(Phase::Succeeded) if differences != self.healed => {
                self.start(Options::automated(names), time);
                self.healed = differences;
            }
            Some(_) => {}
        }
    }

    /// Deletes the highest wave, once no Workspace is terminating.
    fn cascade(&self, cluster: &Cluster) -> Vec<Request> {
        let mut tracked = Vec::from_iter(cluster.iter().filter(|(_, live)| live.is_tracked_by(&self.name)));
        if tracked.iter().any(|(_, live)| is_terminating(&live.object)) {
            return Vec::new();
        }
        let highest = tracked.iter().map(|(_, live)| wave_of(&live.object)).max();
        tracked.retain(|(_, live)| Some(wave_of(&live.object)) == highest);
        tracked
            .into_iter()
            .map(|(name, _)| Request::Prune(name.clone()))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::fleet::argo::SyncFlags;
    use crate::stories::fleet::argo::fake::Fake;
    use crate::stories::fleet::argo::resource::Health;

    const PAIR: [(&str, i64); 2] = [("net", 0), ("app", 1)];

    #[test]
    fn a_reverted_prune_is_in_sync_until_self_heal_creates_the_workspace() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &[("net", 0), ("dns", 0)]);
        assert_eq!(fake.commit(&[("dns", 0)]), "prune net, apply dns");
        assert_eq!(fake.commit(&[("net", 0), ("dns", 0)]), "");
        assert_eq!(fake.remove("net"), "apply dns, apply net");
        assert_eq!(fake.remove("net"), "apply net");
    }

    #[test]
    fn a_commit_waits_for_the_running_sync() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &[]);
        fake.commit(&PAIR);
        assert_eq!(fake.commit(&[("net", 0)]), "");
        assert_eq!(
            fake.report("net", Health::Healthy),
            "apply app, apply net, prune app"
        );
    }

    #[test]
    fn a_terminated_sync_is_not_repeated_and_a_sync_without_pruning_waits_for_no_deletion() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &PAIR);
        assert_eq!(fake.commit(&[("new", 0), ("app", 1)]), "prune net, apply new");
        assert_eq!(fake.report("new", Health::Healthy), "");
        fake.application.terminate("");
        assert_eq!(fake.run(), "");
        assert_eq!(fake.sync(SyncFlags::default()), "apply new, apply app");
    }

    #[test]
    fn a_workspace_that_another_application_has_claimed_is_not_pruned() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &[("net", 0)]);
        fake.claim("net");
        assert_eq!(fake.commit(&[]), "");
        assert_eq!(fake.commit(&[("net", 0)]), "apply net");
    }

    #[test]
    fn a_cascade_deletes_one_wave_at_a_time_from_the_highest() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &PAIR);
        fake.application.is_deleting = true;
        assert_eq!(fake.run(), "prune app");
        assert_eq!(fake.remove("app"), "prune net");
        assert!(!fake.application.is_finalized(&fake.cluster));
        assert_eq!(fake.remove("net"), "");
        assert!(fake.application.is_finalized(&fake.cluster));
    }
}
