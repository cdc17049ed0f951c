//! An imitation of the application controller of Argo CD 3.2, for two Applications that deploy Workspaces.
//!
//! `resource` compares manifests with live objects, `operation` performs one sync, and `application` decides when to sync or
//! cascade. They are pure, and return requests that the `client` sends. The stage calls [`Argo::advance`] while it waits
//! for the operator, so nothing happens between two steps.

mod application;
mod client;
#[cfg(test)]
mod fake;
mod operation;
mod resource;
mod status;

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use serde_json::Value;

use super::delivery::ApplicationStatus;
use super::event::{App, SyncPolicy};
use super::manifest::Tree;
use crate::stories::environment::Environment;
use application::Application;
use client::Client;
use operation::Options;
use resource::{Manifests, Revision};

/// Argo CD's `timeout.reconciliation`, after which it compares again. The default is two minutes.
const REFRESH_INTERVAL: Duration = Duration::from_secs(10);

pub(super) struct Argo {
    client: Client,
    policy: SyncPolicy,
    /// The number of commits to the manifests.
    commits: usize,
    /// A deleted Application is created again for the next commit.
    applications: BTreeMap<App, Entry>,
    /// The commits that each Application has not seen, with the times at which it polls them.
    polls: BTreeMap<App, VecDeque<(Instant, Revision)>>,
}

struct Entry {
    application: Application,
    /// The last status that was written, without `reconciledAt`.
    status: Value,
    written_at: Instant,
}

/// The arguments of `argocd app sync`.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct SyncFlags {
    pub(super) prune: bool,
    pub(super) replace: bool,
    /// Has an effect only together with `replace`.
    pub(super) force: bool,
    /// The names of the Workspaces to sync. Empty means all.
    pub(super) resources: Vec<String>,
}

/// What a call of [`Argo::advance`] did.
#[derive(Default)]
pub(super) struct Progress {
    /// Another call may do more, even if the operator does nothing.
    pub(super) is_busy: bool,
    pub(super) has_changed_workspace: bool,
}

/// Creates the CRD and the namespace of the Applications, which all stories share.
pub(super) fn install(environment: &Environment<'_>) -> Result<()> {
    client::install(environment.testbed)
}

impl Argo {
    /// The Workspaces are in `namespace`. The Applications appear with the first commit.
    pub(super) fn new(environment: &Environment<'_>, namespace: &str, policy: SyncPolicy) -> Result<Self> {
        Ok(Self {
            client: Client::new(environment, namespace)?,
            policy,
            commits: 0,
            applications: BTreeMap::new(),
            polls: BTreeMap::new(),
        })
    }

    /// Commits the manifests of both Applications. Each does nothing until it polls, after its delay.
    pub(super) fn commit(&mut self, tree: &Tree, delay: impl Fn(App) -> Duration) {
        self.commits += 1;
        for id in App::ALL {
            let (namespace, mut manifests) = (&self.client.namespace, Manifests::new());
            for (name, (_, manifest)) in tree.iter().filter(|(_, (owner, _))| *owner == id) {
                let manifest = resource::track(manifest, &id.name(namespace));
                manifests.insert(name.clone(), manifest);
            }
            let revision = Revision {
                number: self.commits,
                manifests,
            };
            let polls = self.polls.entry(id).or_default();
            polls.push_back((Instant::now() + delay(id), revision));
        }
    }

    /// Lets each Application compare, write its status, and start at most one wave.
    pub(super) fn advance(&mut self) -> Result<Progress> {
        let mut progress = Progress::default();
        self.client.read()?;
        for id in App::ALL {
            let polls = self.polls.entry(id).or_default();
            if let Some((due, _)) = polls.front() {
                progress.is_busy = true;
                if Instant::now() < *due {
                    continue;
                }
            }
            if let Some((_, revision)) = polls.pop_front() {
                self.poll(id, revision)?;
            }
            self.reconcile(id, &mut progress)?;
        }
        Ok(progress)
    }

    fn poll(&mut self, id: App, revision: Revision) -> Result<()> {
        if let Some(entry) = self.applications.get_mut(&id) {
            entry.application.revision = revision;
            return Ok(());
        }
        let application = Application::new(id, &self.client.namespace, self.policy, revision);
        self.client.create_application(&status::manifest(&application))?;
        let entry = Entry {
            application,
            status: Value::Null,
            written_at: Instant::now(),
        };
        self.applications.insert(id, entry);
        Ok(())
    }

    /// As in Argo CD, the status shows a comparison before any request that results from it.
    fn reconcile(&mut self, id: App, progress: &mut Progress) -> Result<()> {
        let Some(entry) = self.applications.get_mut(&id) else {
            return Ok(());
        };
        let (application, time) = (&mut entry.application, timestamp());
        if application.is_finalized(&self.client.cluster) {
            self.client.remove_finalizer(&application.name)?;
            self.applications.remove(&id);
            return Ok(());
        }
        let requests = application.reconcile(&self.client.cluster, &time);
        let status = status::status(application, &self.client.cluster);
        progress.is_busy |= status != entry.status || !requests.is_empty();
        if status != entry.status || entry.written_at.elapsed() > REFRESH_INTERVAL {
            self.client.write_status(&application.name, &status, &time)?;
            (entry.status, entry.written_at) = (status, Instant::now());
        }
        for request in &requests {
            progress.has_changed_workspace |= self.client.send(request)?;
        }
        if !requests.is_empty() {
            self.client.read()?;
        }
        Ok(())
    }

    /// `argocd app sync`. Fails only as that command would.
    pub(super) fn sync(&mut self, id: App, flags: SyncFlags) -> Result<()> {
        let application = self.application(id)?;
        let name = &application.name;
        ensure!(!application.is_deleting, "Application {name} is being deleted");
        ensure!(
            !application.is_syncing(),
            "a sync of Application {name} is in progress"
        );
        application.start(Options::manual(flags), &timestamp());
        Ok(())
    }

    /// `argocd app terminate-op`. Fails only as that command would.
    pub(super) fn terminate(&mut self, id: App) -> Result<()> {
        let application = self.application(id)?;
        ensure!(
            application.is_syncing(),
            "no sync of Application {} is in progress",
            application.name
        );
        application.terminate(&timestamp());
        Ok(())
    }

    /// `argocd app delete`, which cascades in the foreground.
    pub(super) fn delete(&mut self, id: App) -> Result<()> {
        self.application(id)?.is_deleting = true;
        self.client.delete_application(&id.name(&self.client.namespace))
    }

    /// The Applications as their user sees them, after the last call of [`Self::advance`].
    pub(super) fn statuses(&self) -> Vec<ApplicationStatus> {
        let summarize = |entry: &Entry| status::summary(&entry.application, &self.client.cluster);
        self.applications.values().map(summarize).collect()
    }

    fn application(&mut self, id: App) -> Result<&mut Application> {
        let entry = self.applications.get_mut(&id);
        Ok(&mut entry.context("the Application does not exist")?.application)
    }
}

/// The current time, in the format of Kubernetes.
fn timestamp() -> String {
    Timestamp::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}
