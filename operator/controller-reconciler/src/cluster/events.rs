//! Publishes events to Kubernetes, and those about Workspaces optionally to Flux's notification-controller.
//!
//! kube's `Recorder` is not used: it merges events whose messages differ, and its event names can exceed the length limit.

use std::collections::BTreeMap;

use ashlar_api::{Reason, Workspace};
use ashlar_controller_model::{
    kubernetes::{
        field_manager::{patch_params, post_params},
        object_name::name_prefix,
    },
    reporting::message::{api_error, truncate},
};
use jiff::Timestamp;
use k8s_openapi::{
    api::{
        core::v1::ObjectReference,
        events::v1::{Event, EventSeries},
    },
    apimachinery::pkg::apis::meta::v1::MicroTime,
};
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{ObjectMeta, Patch},
};
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::mpsc;

/// The content of an event. The message must not contain sensitive values.
#[derive(Clone, Debug, PartialEq)]
pub struct Notice {
    warning: bool,
    reason: Reason,
    message: String,
}

impl Notice {
    pub fn normal(reason: Reason, message: impl Into<String>) -> Self {
        Self {
            warning: false,
            reason,
            message: message.into(),
        }
    }

    pub fn warning(reason: Reason, message: impl Into<String>) -> Self {
        Self {
            warning: true,
            ..Self::normal(reason, message)
        }
    }
}

/// Consecutive identical notices, which share one Event object.
struct Series {
    notice: Notice,
    event_name: String,
    count: i32,
}

pub struct Events {
    client: Client,
    replica: String,
    notifications: Option<mpsc::Sender<Value>>,
    /// The latest series of each Workspace, by UID.
    latest: Mutex<BTreeMap<String, Series>>,
}

impl Events {
    pub fn new(client: Client, replica: &str, notifications: Option<mpsc::Sender<Value>>) -> Self {
        Self {
            client,
            replica: replica.to_owned(),
            notifications,
            latest: Mutex::default(),
        }
    }

    /// Logs and publishes an event. Publishing is best effort.
    pub async fn publish(&self, workspace: &Workspace, notice: Notice) {
        let namespace = workspace.namespace().unwrap_or_default();
        let name = workspace.name_any();
        let reason = notice.reason.as_str();
        if notice.warning {
            tracing::warn!(namespace, name, reason, "{}", notice.message);
        } else {
            tracing::info!(namespace, name, reason, "{}", notice.message);
        }

        let uid = workspace.uid().unwrap_or_default();
        let latest = self.latest.lock().remove(&uid);
        let repeated = latest.filter(|series| series.notice == notice);
        if let Some(notifications) = &self.notifications
            && repeated.is_none()
        {
            let event = self.flux_event(workspace, &notice, ashlar_clock::now());
            if notifications.try_send(event).is_err() {
                tracing::debug!(
                    namespace,
                    name,
                    reason,
                    "dropped a notification because the queue is full"
                );
            }
        }

        match self.write(workspace.object_ref(&()), notice, repeated).await {
            Ok(series) => {
                self.latest.lock().insert(uid, series);
            }
            Err(error) => tracing::debug!(error = api_error(&error), "failed to publish an event"),
        }
    }

    /// Like [`Self::publish`], for an object of another kind. It retains nothing about the object.
    pub async fn publish_once(&self, object: ObjectReference, notice: Notice) {
        let kind = object.kind.as_deref();
        let namespace = object.namespace.as_deref();
        let name = object.name.as_deref();
        let reason = notice.reason.as_str();
        if notice.warning {
            tracing::warn!(kind, namespace, name, reason, "{}", notice.message);
        } else {
            tracing::info!(kind, namespace, name, reason, "{}", notice.message);
        }

        if let Err(error) = self.write(object, notice, None).await {
            tracing::debug!(error = api_error(&error), "failed to publish an event");
        }
    }

    fn flux_event(&self, workspace: &Workspace, notice: &Notice, now: Timestamp) -> Value {
        json!({
            "involvedObject": workspace.object_ref(&()),
            "severity": if notice.warning { "error" } else { "info" },
            "timestamp": now.to_string(),
            "reason": notice.reason.as_str(),
            "message": truncate(&notice.message),
            // Without a distinct token, Flux drops the event of a second run as a duplicate of the first.
            "metadata": {"ashlar.dev/token": now.to_string()},
            "reportingController": "ashlar",
            "reportingInstance": self.replica,
        })
    }

    /// Adds the notice to the Event of the `repeated` series, or else creates an Event.
    async fn write(
        &self,
        object: ObjectReference,
        notice: Notice,
        repeated: Option<Series>,
    ) -> kube::Result<Series> {
        // Kubernetes stores the events of cluster-scoped objects in this namespace.
        let namespace = object.namespace.as_deref().unwrap_or("default");
        let api: Api<Event> = Api::namespaced(self.client.clone(), namespace);
        let now = ashlar_clock::now();

        if let Some(mut series) = repeated {
            series.count = series.count.saturating_add(1);
            let update = EventSeries {
                count: series.count,
                last_observed_time: MicroTime(now),
            };
            let patch = Patch::Merge(json!({"series": update}));
            // The patch fails if the Event has expired.
            let patched = api.patch(&series.event_name, &patch_params(), &patch).await;
            if patched.is_ok() {
                return Ok(series);
            }
        }

        let prefix = name_prefix(object.name.as_deref().unwrap_or_default());
        let event_name = format!("{prefix}.{:x}", now.as_nanosecond());
        let event = Event {
            metadata: ObjectMeta {
                name: Some(event_name.clone()),
                ..ObjectMeta::default()
            },
            type_: Some(if notice.warning { "Warning" } else { "Normal" }.to_owned()),
            reason: Some(notice.reason.as_str().to_owned()),
            action: Some(notice.reason.as_str().to_owned()),
            note: Some(truncate(&notice.message)),
            event_time: Some(MicroTime(now)),
            regarding: Some(object),
            reporting_controller: Some("ashlar".to_owned()),
            reporting_instance: Some(self.replica.clone()),
            ..Event::default()
        };
        api.create(&post_params(), &event).await?;

        Ok(Series {
            notice,
            event_name,
            count: 1,
        })
    }

    pub fn forget(&self, uid: &str) {
        self.latest.lock().remove(uid);
    }
}
