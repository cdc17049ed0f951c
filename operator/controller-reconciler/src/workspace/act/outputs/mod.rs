//! Keeps the outputs Secret and ConfigMap equal to the outputs in the state, independently of any run.
//!
//! These two are the *output objects*. They are written with the Workspace's ServiceAccount, and have two owners: the
//! Workspace, and a Lease that is called the [`anchor`] of its state. The anchor prevents their garbage collection when
//! a deleted Workspace is still being destroyed, or is handing its state over to another Workspace.
//!
//! A Workspace does not overwrite an existing object unless it owns or can *adopt* it. It can adopt an object if:
//!
//! - the anchor of its state owns the object,
//! - the object's annotation [`OUTPUTS_OF`] has the Workspace's name, or
//! - the object's only owner is the anchor of another state, which no Workspace uses or is expected to take over.
//!
//! `data` computes the content. `handover` passes the objects from a deleted Workspace to its successor.

pub(crate) mod anchor;
mod data;
pub(crate) mod handover;

use std::{collections::BTreeMap, fmt::Debug, sync::Arc};

use ashlar_api::Outputs;
use ashlar_controller_model::{
    kubernetes::{field_manager::post_params, workspace_ref::WorkspaceRef},
    reporting::message::api_error,
};
use ashlar_state::OutputState;
use k8s_openapi::{
    ByteString, NamespaceResourceScope,
    api::core::v1::{ConfigMap, Secret},
    apimachinery::pkg::apis::meta::v1::OwnerReference,
};
use kube::{Api, Client, Resource, ResourceExt, api::ObjectMeta};
use serde::{Serialize, de::DeserializeOwned};

use self::{anchor::Anchor, handover::OUTPUTS_OF};
use crate::workspace::{
    context::Context,
    observation::{OutputsCause, OutputsFailure},
    observe::Observed,
};

/// An annotation that lists the keys of the labels that came from the spec, so that they can be removed later.
const OWN_LABELS: &str = "ashlar.dev/output-labels";

/// A Secret or a ConfigMap.
trait OutputObject:
    Resource<DynamicType = (), Scope = NamespaceResourceScope>
    + Clone
    + Debug
    + Default
    + PartialEq
    + Serialize
    + DeserializeOwned
{
    /// The option of `kubectl ashlar onboard` that lets a Workspace's ServiceAccount write the object.
    fn onboard_option(workspace: &str, name: &str) -> String;
}

impl OutputObject for Secret {
    fn onboard_option(workspace: &str, name: &str) -> String {
        format!("--output-secret {workspace}:{name}")
    }
}

impl OutputObject for ConfigMap {
    fn onboard_option(_: &str, name: &str) -> String {
        format!("--output-configmap {name}")
    }
}

/// For whom, and how, the output objects are written.
struct Publication<'a> {
    workspace: &'a WorkspaceRef,
    spec: &'a Outputs,
    /// The anchor of the state. It is set only if the Workspace owns the state.
    anchor: Option<&'a Anchor>,
    /// Whether the Workspace is being deleted. It then only restores missing objects, and does not become their owner.
    is_deleted: bool,
    /// Whether the objects are written as the Workspace's ServiceAccount.
    has_account: bool,
}

impl Publication<'_> {
    fn is_owner(&self, object: &ObjectMeta) -> bool {
        let mut owners = object.owner_references.iter().flatten();
        owners.any(|owner| owner.uid == self.workspace.uid)
    }

    fn is_anchor(&self, owner: &OwnerReference) -> bool {
        self.anchor.is_some_and(|anchor| anchor.matches(owner))
    }

    /// Whether the Workspace owns an existing object, or may adopt it.
    async fn may_write(&self, object: &impl OutputObject) -> Result<bool, String> {
        let has_anchor = object
            .owner_references()
            .iter()
            .any(|owner| self.is_anchor(owner));
        let names_workspace = object.annotations().get(OUTPUTS_OF) == Some(&self.workspace.name);
        if self.is_owner(object.meta()) || has_anchor || names_workspace {
            return Ok(true);
        }

        match self.anchor {
            Some(anchor) => Box::pin(anchor.is_abandoned(object.meta())).await,
            None => Ok(false),
        }
    }

    /// `problem` is a phrase that follows the object's name.
    fn error<K: OutputObject>(&self, name: &str, problem: &str, cause: OutputsCause) -> OutputsFailure {
        let namespace = &self.workspace.namespace;
        let message = format!(
            "Failed to write outputs: {} \"{namespace}/{name}\" {problem}.",
            K::kind(&())
        );
        OutputsFailure { message, cause }
    }

    fn request_error<K: OutputObject>(&self, name: &str, error: &kube::Error) -> OutputsFailure {
        let cause = if is_forbidden(error) {
            let option = || K::onboard_option(&self.workspace.name, name);
            OutputsCause::Forbidden(self.has_account.then(option))
        } else {
            OutputsCause::Request
        };
        self.error::<K>(
            name,
            &format!("could not be written: {}", api_error(error)),
            cause,
        )
    }
}

fn failed_request(message: String) -> OutputsFailure {
    let cause = OutputsCause::Request;
    OutputsFailure { message, cause }
}

fn invalid_spec(message: String) -> OutputsFailure {
    let cause = OutputsCause::Spec;
    OutputsFailure { message, cause }
}

/// Writes the output objects, and makes the anchor their owner.
pub(crate) async fn publish(context: &Context, observed: &Observed) -> Result<(), OutputsFailure> {
    let workspace = &observed.reference;
    let observation = &observed.observation;
    let Some(spec) = &observed.workspace.spec.outputs else {
        return Ok(());
    };

    let anchor = Anchor::new(&context.cached_client, workspace);
    let owns_state = observation.state.is_own();
    let publication = Publication {
        workspace,
        spec,
        anchor: if owns_state { anchor.as_ref() } else { None },
        is_deleted: observation.deleting,
        has_account: observed.workspace.spec.service_account_name.is_some(),
    };
    let written = Box::pin(write_objects(context, observed, &publication)).await;

    if let Some(anchor) = publication.anchor {
        if let Some(target) = &spec.secret_ref {
            Box::pin(anchor.attach::<Secret>(&target.name, workspace)).await;
        }
        if let Some(target) = &spec.config_map_ref {
            Box::pin(anchor.attach::<ConfigMap>(&target.name, workspace)).await;
        }
    }

    // A failure must not block a deletion, because the ServiceAccount and its permissions are often deleted together
    // with the Workspace.
    if publication.is_deleted { Ok(()) } else { written }
}

async fn write_objects(
    context: &Context,
    observed: &Observed,
    publication: &Publication<'_>,
) -> Result<(), OutputsFailure> {
    let Some(outputs) = &observed.outputs else {
        return Ok(());
    };
    data::check(publication.spec, outputs).map_err(invalid_spec)?;

    let write_with = async |client: &Client| {
        let accounts = &context.options.service_accounts;
        let account = observed.workspace.spec.service_account_name.as_deref();
        let client = accounts
            .client(client, &publication.workspace.namespace, account)
            .await
            .map_err(|error| failed_request(api_error(&error)))?
            .map_err(|error| invalid_spec(error.to_string()))?;

        // A failure of the Secret does not prevent the ConfigMap.
        let secret = write_secret(&client, publication, outputs).await;
        let config_map = write_config_map(&client, publication, outputs, observed).await;
        secret.and(config_map)
    };

    // The first attempt reads the objects from the cache, and fails if they are outdated. The second attempt therefore
    // bypasses the cache.
    if write_with(&context.cached_client).await.is_ok() {
        return Ok(());
    }
    write_with(&context.client).await
}

async fn write_secret(
    client: &Client,
    publication: &Publication<'_>,
    outputs: &BTreeMap<Arc<str>, OutputState>,
) -> Result<(), OutputsFailure> {
    let Some(target) = &publication.spec.secret_ref else {
        return Ok(());
    };

    let entries = data::secret_entries(publication.spec, outputs).into_iter();
    let entries = entries
        .map(|(key, text)| (key, ByteString(text.into_bytes())))
        .collect();
    let fill = |secret: &mut Secret| secret.data = non_empty(entries);
    write(client, publication, &target.name, fill).await
}

async fn write_config_map(
    client: &Client,
    publication: &Publication<'_>,
    outputs: &BTreeMap<Arc<str>, OutputState>,
    observed: &Observed,
) -> Result<(), OutputsFailure> {
    let Some(target) = &publication.spec.config_map_ref else {
        return Ok(());
    };

    // A withheld output is not declared sensitive, but contains a secret. Only the Secret may have it.
    let mut public = outputs.clone();
    public.retain(|name, _| !observed.withheld_outputs.contains(&**name));
    let entries = data::config_map_entries(publication.spec, &public);

    let fill = |map: &mut ConfigMap| {
        map.data = non_empty(entries);
        map.binary_data = None;
    };
    write(client, publication, &target.name, fill).await
}

/// Turns an empty map into `None`. The API server omits an empty map, so the object would otherwise always look
/// changed.
fn non_empty<V>(map: BTreeMap<String, V>) -> Option<BTreeMap<String, V>> {
    if map.is_empty() { None } else { Some(map) }
}

/// Creates or updates an output object, whose data `fill` sets. It never overwrites an object that the Workspace
/// neither owns nor may adopt.
async fn write<K: OutputObject>(
    client: &Client,
    publication: &Publication<'_>,
    name: &str,
    fill: impl FnOnce(&mut K),
) -> Result<(), OutputsFailure> {
    let workspace = publication.workspace;
    let api: Api<K> = Api::namespaced(client.clone(), &workspace.namespace);
    let failed = |cause| publication.request_error::<K>(name, &cause);

    let found = api.get_opt(name).await.map_err(failed)?;
    if let Some(found) = &found {
        if publication.is_deleted {
            return Ok(());
        }
        if !publication.may_write(found).await.map_err(failed_request)? {
            return Err(publication.error::<K>(
                name,
                "already exists and does not belong to this Workspace. Delete it, or choose another name in spec.outputs",
                OutputsCause::Spec,
            ));
        }
    }

    let mut object = found.clone().unwrap_or_default();
    object.meta_mut().name = Some(name.to_owned());
    object
        .annotations_mut()
        .insert(OUTPUTS_OF.to_owned(), workspace.name.clone());
    set_labels(&mut object, &publication.spec.labels);
    fill(&mut object);

    let Some(found) = found else {
        return create(&api, publication, object).await;
    };
    if !publication.is_owner(object.meta()) {
        let is_written = replace_as_owner(&api, publication, &object)
            .await
            .map_err(failed)?;
        if is_written {
            return Ok(());
        }
    }
    if found != object {
        api.replace(name, &post_params(), &object).await.map_err(failed)?;
    }
    Ok(())
}

/// Creates the object, unless it would have no owner.
async fn create<K: OutputObject>(
    api: &Api<K>,
    publication: &Publication<'_>,
    mut object: K,
) -> Result<(), OutputsFailure> {
    let mut owners = Vec::new();
    if !publication.is_deleted {
        owners.push(publication.workspace.owner_reference());
    }
    if let Some(anchor) = publication.anchor {
        owners.extend(anchor.ensure().await);
    }
    if owners.is_empty() {
        return Ok(());
    }

    object.meta_mut().owner_references = Some(owners);
    let created = api.create(&post_params(), &object).await;
    created
        .map(drop)
        .map_err(|error| publication.request_error::<K>(&object.name_any(), &error))
}

/// Writes an adopted object with the Workspace as its owner. Returns false if the ServiceAccount may not change the owners.
///
/// With the admission plugin `OwnerReferencesPermissionEnforcement`, changing the owners needs the verb `delete`.
/// Without that verb, the object keeps its owners. The Workspace can still write it later, because the object's
/// annotation or anchor permits adoption. For a Secret, [`Anchor::attach`] also adds the anchor as an owner, so that
/// the Secret outlasts its other owners.
async fn replace_as_owner<K: OutputObject>(
    api: &Api<K>,
    publication: &Publication<'_>,
    object: &K,
) -> kube::Result<bool> {
    let mut owned = object.clone();
    let owners = owned.owner_references_mut();
    owners.retain(|owner| publication.is_anchor(owner));
    owners.insert(0, publication.workspace.owner_reference());

    match api.replace(&object.name_any(), &post_params(), &owned).await {
        Ok(_) => return Ok(true),
        Err(error) if !is_forbidden(&error) => return Err(error),
        Err(_) => {}
    }

    if let Some(anchor) = publication.anchor
        && let Err(error) = Box::pin(anchor.retain_former(object.meta())).await
    {
        tracing::warn!(
            error = api_error(&error),
            "failed to add an owner to the Lease that owns the outputs"
        );
    }
    Ok(false)
}

fn is_forbidden(error: &kube::Error) -> bool {
    matches!(error, kube::Error::Api(status) if status.code == 403)
}

/// Sets the labels from the spec, and removes those that an earlier spec had. Labels from other writers remain.
fn set_labels(object: &mut impl Resource, wanted: &BTreeMap<String, String>) {
    let previous = object.annotations_mut().remove(OWN_LABELS).unwrap_or_default();
    let mut labels = object.labels().clone();
    labels.retain(|key, _| previous.split(',').all(|own| own != key));
    labels.extend(wanted.clone());
    object.meta_mut().labels = non_empty(labels);

    if !wanted.is_empty() {
        let keys: Vec<_> = wanted.keys().map(String::as_str).collect();
        object
            .annotations_mut()
            .insert(OWN_LABELS.to_owned(), keys.join(","));
    }
}

#[cfg(test)]
mod tests {
    use ashlar_testkit::fake_api::ApiServer;
    use serde_json::{Value, json};

    use super::*;

    /// Writes to a restored ConfigMap, and returns it. The server may reject changes to owner references.
    async fn adopt(may_change_owner: bool) -> Value {
        let restored =
            json!({"metadata": {"name": "out", "annotations": {OUTPUTS_OF: "app"}}, "data": {"key": "old"}});
        let api = ApiServer::new("team");
        api.put("configmaps/out", restored);
        if !may_change_owner {
            api.deny_owner_changes("configmaps/out");
        }

        let client = Client::new(api.clone(), "team");
        let mut workspace = WorkspaceRef::of(&ashlar_api::Workspace::new("app", Default::default()));
        (workspace.namespace, workspace.uid) = ("team".to_owned(), "uid".to_owned());
        let fill = |map: &mut ConfigMap| map.data = Some([("key".to_owned(), "new".to_owned())].into());
        let publication = Publication {
            workspace: &workspace,
            spec: &Outputs::default(),
            anchor: None,
            is_deleted: false,
            has_account: false,
        };
        write(&client, &publication, "out", fill).await.unwrap();
        api.get("configmaps/out").unwrap()
    }

    #[tokio::test]
    async fn an_adopted_object_is_updated_even_if_its_owner_cannot_be_changed() {
        for (may_change_owner, owner) in [(true, json!("uid")), (false, Value::Null)] {
            let object = adopt(may_change_owner).await;
            assert_eq!(object["data"]["key"], "new");
            assert_eq!(object["metadata"]["ownerReferences"][0]["uid"], owner);
        }
    }
}
