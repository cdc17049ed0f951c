//! The services and the identity that the background task of one Repository or Notifier receives.
//!
//! A task reads Workspaces. Its only write to a Workspace is a request to fetch the source again.

use std::sync::Arc;

use ashlar_api::{InputKind, Reason};
use ashlar_controller_model::{reporting::message::api_error, settings::inputs::ObjectData};
use ashlar_controller_reconciler::{
    cluster::{inputs::objects, requests::custom, watches::index::ObjectKey},
    policy::Problem,
    workspace::context::Context,
};
use ashlar_controller_runs::executor::preview::PreviewExecutor;
use ashlar_controller_telemetry::problems::ReportedProblem;
use ashlar_sources::ApiClient;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::{Api, Resource, core::NamespaceResourceScope};
use serde::de::DeserializeOwned;
use tokio::sync::watch;

/// What all tasks of this process share.
pub struct Services {
    pub context: Arc<Context>,
    /// The client for Git hosts and notification receivers. It restricts addresses in the same way as source downloads.
    pub http: ApiClient,
    pub previews: PreviewExecutor,
    pub console: Option<ashlar_api::ConsoleUrl>,
    pub serves_webhooks: bool,
    /// The operator's label selector, if it serves only a part of the objects, which is called its *shard*.
    pub label_selector: Option<String>,
}

/// Identifies the object that a task serves, and signals when the task must stop.
///
/// A task serves one generation of one object. If it returns without being stopped, it is started again after a delay.
pub struct Task {
    pub services: Arc<Services>,
    pub kind: String,
    pub namespace: String,
    pub name: String,
    pub uid: String,
    pub stop: watch::Receiver<bool>,
}

impl Task {
    pub fn context(&self) -> &Context {
        &self.services.context
    }

    /// Accesses the objects in the task's namespace, without the cache.
    pub(crate) fn api<K: Resource<DynamicType = (), Scope = NamespaceResourceScope>>(&self) -> Api<K> {
        Api::namespaced(self.context().client.clone(), &self.namespace)
    }

    /// Reads a Secret in the task's namespace. `field` is the path of the spec field that names it, for the error message.
    pub(crate) async fn secret(&self, name: &str, field: &str) -> Result<ObjectData, Problem> {
        self.services.secret(&self.namespace, name, field).await
    }

    /// Reports the object's new `Ready` condition in the metrics.
    pub(crate) fn report_health(&self, ready: &Condition) {
        let problem = ashlar_status::Problem::of_integration(ready).map(|problem| ReportedProblem {
            reason: problem.as_str(),
            since: ready.last_transition_time.0,
        });
        self.context().metrics().problems.set(self.key(), problem);
    }

    /// Reports in the metrics whether a step of the task has failed. The status cannot show that if its own write fails.
    pub(crate) fn report_attempt(&self, has_failed: bool) {
        self.context()
            .metrics()
            .problems
            .record_attempt(self.key(), has_failed);
    }

    fn key(&self) -> ObjectKey {
        ObjectKey::new(&self.kind, &self.namespace, &self.name)
    }

    /// Waits until the object is edited or deleted, another replica owns it, or the operator shuts down.
    pub async fn stopped(&self) {
        // A dropped sender also stops the task.
        drop(self.stop.clone().wait_for(|is_stopped| *is_stopped).await);
    }

    /// Reads the task's object through the cache. Returns `None` if it was deleted or replaced.
    pub async fn object<K>(&self) -> kube::Result<Option<K>>
    where
        K: Resource<DynamicType = ()> + DeserializeOwned,
    {
        let object = custom::get::<K>(&self.context().cached_client, &self.namespace, &self.name).await?;
        Ok(object.filter(|object| object.meta().uid.as_ref() == Some(&self.uid)))
    }
}

impl Services {
    /// Reads a Secret with the operator's permissions. `field` is the path of the spec field that names the Secret, such as
    /// `spec.secretRef`, for the error message.
    pub async fn secret(&self, namespace: &str, name: &str, field: &str) -> Result<ObjectData, Problem> {
        match objects::read(&self.context.cached_client, InputKind::Secret, namespace, name).await {
            Ok(Some(data)) => Ok(data),
            Ok(None) => Err(Problem::new(
                Reason::InputMissing,
                format!("Secret {name:?}, which {field} names, does not exist."),
            )),
            Err(error) => Err(Problem::unreadable(format!(
                "Failed to read Secret {name:?}: {}.",
                api_error(&error)
            ))),
        }
    }
}
