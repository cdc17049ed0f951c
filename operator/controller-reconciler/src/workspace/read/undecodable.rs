//! Reads a Workspace, and reports one that the API server accepted but the operator cannot decode.

use std::collections::BTreeMap;

use ashlar_api::{FINALIZER, HANDOVER, Reason, Workspace, WorkspaceStatus};
use ashlar_controller_model::kubernetes::field_manager::{patch_params, post_params};
use kube::{
    Api, Client,
    api::{GetParams, Patch},
    core::Request,
};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::{Value, json, value::RawValue};

use crate::{
    cluster::{
        events::{Events, Notice},
        requests::identity::Identity,
    },
    workspace::status::conditions::Conditions,
};

/// The decoder allows 127 levels of nesting, and a variable's value may use 100 of them. The other 27 are reserved for
/// the objects that enclose the value, including a margin.
const ENCLOSING_LEVELS: usize = 27;

/// The parts of a Workspace that can still be decoded when the whole object cannot.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Undecodable {
    api_version: String,
    kind: String,
    metadata: Metadata,
    spec: Spec,
    #[serde(default)]
    status: serde_json::Map<String, Value>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Metadata {
    name: String,
    namespace: String,
    uid: String,
    resource_version: String,
    generation: i64,
    deletion_timestamp: Option<String>,
    #[serde(default)]
    finalizers: Vec<String>,
    #[serde(default)]
    annotations: BTreeMap<String, String>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    deletion_policy: String,
    mode: String,
    variables: Vec<Variable>,
}

#[derive(Deserialize)]
struct Variable {
    name: String,
    value: Option<Box<RawValue>>,
}

/// The result of reading a Workspace.
pub(crate) enum Read {
    Decoded(Box<Workspace>),
    Undecodable(Box<Undecodable>),
    NotFound,
}

fn requests(client: &Client, namespace: &str) -> Request {
    Request::new(Api::<Workspace>::namespaced(client.clone(), namespace).resource_url())
}

fn decode<T: DeserializeOwned>(text: &str) -> kube::Result<T> {
    serde_json::from_str(text).map_err(kube::Error::SerdeError)
}

/// Reads a Workspace from the API server.
pub(crate) async fn read(client: &Client, namespace: &str, name: &str) -> kube::Result<Read> {
    let request = requests(client, namespace)
        .get(name, &GetParams::default())
        .map_err(kube::Error::BuildRequest)?;
    match client.request_text(request).await {
        Ok(text) => decode(&text)
            .map(Read::Decoded)
            .or_else(|_| decode(&text).map(Read::Undecodable)),
        Err(kube::Error::Api(status)) if status.code == 404 => Ok(Read::NotFound),
        Err(error) => Err(error),
    }
}

impl Undecodable {
    pub(crate) fn uid(&self) -> &str {
        &self.metadata.uid
    }

    pub(crate) fn is_deleted(&self) -> bool {
        self.metadata.deletion_timestamp.is_some()
    }

    /// Whether the Workspace is being deleted and needs no destroy plan.
    fn is_deleted_with_retention(&self) -> bool {
        let retains =
            self.spec.deletion_policy == "Retain" || matches!(&*self.spec.mode, "PlanOnly" | "Observe");
        // A *handover* deletes the Workspace without a destroy, and leaves its state for the next Workspace.
        let is_handed_over = self.metadata.annotations.get(HANDOVER) == Some(&self.metadata.uid);
        (retains || is_handed_over) && self.is_deleted()
    }

    /// Sets the Stalled condition, or completes a deletion that retains the resources.
    pub(crate) async fn reconcile(self, client: &Client, events: &Events) -> kube::Result<()> {
        if self.is_deleted_with_retention() {
            self.remove_finalizer(client).await
        } else {
            self.report(client, events).await
        }
    }

    async fn remove_finalizer(&self, client: &Client) -> kube::Result<()> {
        let metadata = &self.metadata;
        let finalizers = metadata.finalizers.iter();
        let others: Vec<_> = finalizers.filter(|finalizer| *finalizer != FINALIZER).collect();
        let patch = json!({"metadata": {"resourceVersion": metadata.resource_version, "finalizers": others}});

        let api = Api::<Identity<Workspace>>::namespaced(client.clone(), &metadata.namespace);
        api.patch(&metadata.name, &patch_params(), &Patch::Merge(patch))
            .await?;
        Ok(())
    }

    /// Publishes an event and sets the conditions, unless the conditions already report this problem.
    async fn report(mut self, client: &Client, events: &Events) -> kube::Result<()> {
        let generation = self.metadata.generation;
        let before = self
            .status
            .get("conditions")
            .and_then(|list| Vec::deserialize(list).ok())
            .unwrap_or_default();
        let message = format!("The operator cannot decode this Workspace: {}.", self.cause());

        let mut conditions = Conditions::new(&before, generation, ashlar_clock::now());
        conditions.stalled(Reason::InvalidConfiguration, &message);
        conditions.actions_unsafe(Some(
            "An Argo CD action could change variables that the operator cannot check. Use kubectl instead.",
        ));
        let conditions = conditions.finish();
        if conditions == before {
            return Ok(());
        }

        let notice = Notice::warning(Reason::InvalidConfiguration, message);
        events.publish(&self.event_subject(), notice).await;

        self.status.insert("conditions".to_owned(), json!(conditions));
        self.status
            .insert("observedGeneration".to_owned(), json!(generation));
        self.write_status(client).await
    }

    /// An empty Workspace with the same identity.
    fn event_subject(&self) -> Workspace {
        let mut subject = Workspace::new(&self.metadata.name, Default::default());
        subject.metadata.namespace = Some(self.metadata.namespace.clone());
        subject.metadata.uid = Some(self.uid().to_owned());
        subject
    }

    /// Writes the status with an untyped request, because the response contains the undecodable Workspace.
    async fn write_status(&self, client: &Client) -> kube::Result<()> {
        let metadata = &self.metadata;
        let body = json!({
            "apiVersion": self.api_version, "kind": self.kind, "status": self.status,
            "metadata": {"name": metadata.name, "resourceVersion": metadata.resource_version},
        });
        let request = requests(client, &metadata.namespace)
            .replace_subresource("status", &metadata.name, &post_params(), body.to_string().into())
            .map_err(kube::Error::BuildRequest)?;

        client.request_text(request).await?;
        Ok(())
    }

    /// Names the invalid field. The decoder's own message is not used, because it can quote a value.
    fn cause(&self) -> String {
        // Wrap each value in arrays, so that the decoder rejects a value with more than 100 levels.
        let open = "[".repeat(ENCLOSING_LEVELS);
        let close = "]".repeat(ENCLOSING_LEVELS);
        let is_invalid = |value: &RawValue| decode::<Value>(&format!("{open}{value}{close}")).is_err();
        let is_invalid_variable = |variable: &&Variable| variable.value.as_deref().is_some_and(is_invalid);
        let is_invalid_status =
            |(key, value): &(&String, &Value)| WorkspaceStatus::deserialize(json!({*key: value})).is_err();

        if let Some(Variable { name, .. }) = self.spec.variables.iter().find(is_invalid_variable) {
            format!(
                "the value of {name:?} in spec.variables is nested more than 100 levels deep or has a key that starts with \
                 \"$serde_json\". Simplify the value"
            )
        } else if let Some((key, _)) = self.status.iter().find(is_invalid_status) {
            let Metadata { name, namespace, .. } = &self.metadata;
            format!(
                "status.{key} is invalid. Correct it with `kubectl edit workspaces.ashlar.dev {name} -n {namespace} --subresource=status`"
            )
        } else {
            "spec or metadata.managedFields has an unsupported value. Check that the CRD and the operator have the same version".to_owned()
        }
    }
}
