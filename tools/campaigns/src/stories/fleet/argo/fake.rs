//! One Application and a cluster in memory, for tests. The test reports health and ends deletions, as the operator would.

use serde_json::json;

use super::SyncFlags;
use super::application::Application;
use super::operation::{Operation, Options, Phase};
use super::resource::{Cluster, Health, Live, Manifests, Request, Revision, track};
use crate::stories::api::text;
use crate::stories::fleet::event::{App, SyncPolicy};
use crate::stories::fleet::manifest::SYNC_WAVE;

const NAMESPACE: &str = "team";
const TIME: &str = "2000-01-01T00:00:00Z";
/// Exceeds the passes that any test needs until its Application waits.
const PASSES: usize = 10;

/// The methods that return a string run the Application until it waits, and list its requests.
pub(super) struct Fake {
    pub(super) application: Application,
    pub(super) cluster: Cluster,
}

impl Fake {
    /// The Workspaces, each with its wave, are in sync and healthy.
    pub(super) fn deploy(policy: SyncPolicy, workspaces: &[(&str, i64)]) -> Self {
        let revision = revision(0, workspaces);
        let mut cluster = Cluster::new();
        for (name, object) in revision.manifests.clone() {
            let health = Health::Healthy;
            cluster.insert(name, Live { object, health });
        }
        Self {
            application: Application::new(App::First, NAMESPACE, policy, revision),
            cluster,
        }
    }

    pub(super) fn commit(&mut self, workspaces: &[(&str, i64)]) -> String {
        self.application.revision = revision(self.application.revision.number + 1, workspaces);
        self.run()
    }

    pub(super) fn sync(&mut self, flags: SyncFlags) -> String {
        self.application.start(Options::manual(flags), TIME);
        self.run()
    }

    pub(super) fn report(&mut self, name: &str, health: Health) -> String {
        self.live(name).health = health;
        self.run()
    }

    pub(super) fn remove(&mut self, name: &str) -> String {
        self.cluster.remove(name).unwrap();
        self.run()
    }

    /// The other Application applies the Workspace.
    pub(super) fn claim(&mut self, name: &str) {
        let live = self.live(name);
        live.object = track(&live.object, &App::Second.name(NAMESPACE));
    }

    pub(super) fn run(&mut self) -> String {
        let mut sent = Vec::new();
        for _ in 0..PASSES {
            for request in self.application.reconcile(&self.cluster, TIME) {
                sent.push(self.send(request));
            }
        }
        sent.join(", ")
    }

    pub(super) fn operation(&self) -> &Operation {
        self.application.operation.as_ref().unwrap()
    }

    pub(super) fn phase(&self) -> Phase {
        self.operation().phase
    }

    pub(super) fn message(&self) -> &str {
        &self.operation().message
    }

    fn send(&mut self, request: Request) -> String {
        let verb = match &request {
            Request::Apply(_) => "apply",
            Request::Replace(_) => "replace",
            Request::Prune(_) => "prune",
            Request::Delete(_) => "delete",
        };
        let name = match request {
            Request::Apply(object) | Request::Replace(object) => {
                let (name, health) = (text(&object["metadata"]["name"]).to_owned(), Health::Progressing);
                let annotations = object["metadata"]["annotations"].clone();
                let live = self
                    .cluster
                    .entry(name.clone())
                    .or_insert(Live { object, health });
                live.object["metadata"]["annotations"] = annotations;
                name
            }
            Request::Prune(name) | Request::Delete(name) => {
                let live = self.live(&name);
                live.object["metadata"]["deletionTimestamp"] = json!(TIME);
                live.health = Health::Progressing;
                name
            }
        };
        format!("{verb} {name}")
    }

    fn live(&mut self, name: &str) -> &mut Live {
        self.cluster.get_mut(name).unwrap()
    }
}

fn revision(number: usize, workspaces: &[(&str, i64)]) -> Revision {
    let mut manifests = Manifests::new();
    for &(name, wave) in workspaces {
        let annotations = json!({SYNC_WAVE: wave.to_string()});
        let manifest =
            json!({"metadata": {"name": name, "namespace": NAMESPACE, "annotations": annotations}});
        manifests.insert(name.to_owned(), track(&manifest, &App::First.name(NAMESPACE)));
    }
    Revision { number, manifests }
}
