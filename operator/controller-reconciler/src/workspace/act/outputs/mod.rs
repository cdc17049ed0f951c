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
//! `other_namespace` has the different rules for objects outside the Workspace's namespace.
//! `publication` has what both kinds of writes share.

pub(crate) mod anchor;
mod data;
pub(crate) mod handover;
mod other_namespace;
mod publication;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_controller_model::{kubernetes::field_manager::post_params, reporting::message::api_error};
use ashlar_state::OutputState;
use k8s_openapi::{
    ByteString,
    api::core::v1::{ConfigMap, Secret},
};
use kube::{Api, Client, ResourceExt};

use self::{
    anchor::Anchor,
    handover::OUTPUTS_OF,
    publication::{OutputObject, Publication, is_forbidden, non_empty, set_labels},
};
use crate::workspace::{
    context::Context,
    observation::{OutputsCause, OutputsFailure},
    observe::Observed,
};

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
        namespace: spec.namespace_or(&workspace.namespace),
        anchor: if owns_state { anchor.as_ref() } else { None },
        is_deleted: observation.deleting,
        has_account: observed.workspace.spec.service_account_name.is_some(),
    };
    let written = Box::pin(write_objects(context, observed, &publication)).await;

    if let Some(anchor) = publication.anchor.filter(|_| publication.is_in_own_namespace()) {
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

/// Creates or updates an output object, whose data `fill` sets. It never overwrites an object that the Workspace
/// neither owns nor may adopt.
async fn write<K: OutputObject>(
    client: &Client,
    publication: &Publication<'_>,
    name: &str,
    fill: impl FnOnce(&mut K),
) -> Result<(), OutputsFailure> {
    if !publication.is_in_own_namespace() {
        return Box::pin(other_namespace::write(client, publication, name, fill)).await;
    }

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

#[cfg(test)]
mod tests {
    use ashlar_api::Outputs;
    use ashlar_controller_model::kubernetes::workspace_ref::WorkspaceRef;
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
            namespace: "team",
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
