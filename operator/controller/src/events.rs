//! Publishes Kubernetes Events about Workspaces.
//!
//! A `Recorder` counts every event with the same reason as a repetition of the first one, whatever its message. Each new message
//! therefore gets a new recorder, and only consecutive identical events form a series.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

use ashlar_api::Workspace;
use kube::{
    Client, Resource, ResourceExt,
    runtime::events::{Event, EventType, Recorder, Reporter},
};

use crate::message::cut;

pub(crate) struct Events {
    client: Client,
    reporter: Reporter,
    /// The latest message of each Workspace and its recorder, by UID.
    latest: Mutex<BTreeMap<String, (String, Recorder)>>,
}

impl Events {
    pub(crate) fn new(client: Client, replica: &str) -> Self {
        let reporter = Reporter {
            controller: "ashlar".to_owned(),
            instance: Some(replica.to_owned()),
        };
        Self {
            client,
            reporter,
            latest: Mutex::default(),
        }
    }

    /// Logs and publishes an event. `note` must not contain sensitive values.
    pub(crate) async fn publish(&self, workspace: &Workspace, type_: EventType, reason: &str, note: &str) {
        let (namespace, name) = (workspace.namespace().unwrap_or_default(), workspace.name_any());
        match type_ {
            EventType::Normal => tracing::info!(namespace, name, reason, "{note}"),
            EventType::Warning => tracing::warn!(namespace, name, reason, "{note}"),
        }
        let event = Event {
            type_,
            reason: reason.to_owned(),
            note: Some(cut(note)),
            action: reason.to_owned(),
            secondary: None,
        };
        let recorder = self.recorder(workspace.uid().unwrap_or_default(), note);
        if let Err(error) = recorder.publish(&event, &workspace.object_ref(&())).await {
            tracing::debug!(%error, namespace, name, "failed to publish an event");
        }
    }

    pub(crate) fn forget(&self, uid: &str) {
        self.latest().remove(uid);
    }

    fn recorder(&self, uid: String, note: &str) -> Recorder {
        let mut latest = self.latest();
        let recorder = match latest.remove(&uid) {
            Some((previous, recorder)) if previous == note => recorder,
            _ => Recorder::new(self.client.clone(), self.reporter.clone()),
        };
        latest.insert(uid, (note.to_owned(), recorder.clone()));
        recorder
    }

    fn latest(&self) -> MutexGuard<'_, BTreeMap<String, (String, Recorder)>> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
