//! Keeps the outputs Secret and ConfigMap equal to the outputs in the state, independently of any run.

pub(crate) mod anchor;
mod data;
pub(crate) mod handover;

use std::{collections::BTreeMap, fmt::Debug};

use ashlar_api::Outputs;
use ashlar_controller_model::{field_manager::post_params, message::api_error, workspace_ref::WorkspaceRef};
use k8s_openapi::{
    ByteString, NamespaceResourceScope,
    api::core::v1::{ConfigMap, Secret},
};
use kube::{Api, Client, Resource, ResourceExt};
use serde::{Serialize, de::DeserializeOwned};

use self::{anchor::Anchor, handover::OUTPUTS_OF};
use crate::workspace::{context::Context, observe::Observed};

/// Lists the labels that came from the spec, so that they can be removed.
const OWN_LABELS: &str = "ashlar.dev/output-labels";

const ONBOARD_ADVICE: &str = " If the Secret comes from kubectl ashlar onboard, apply that manifest again. A sync that waits for \
                              this Workspace must be terminated first.";

/// For whom, and how, the output objects are written.
struct Publication<'a> {
    workspace: &'a WorkspaceRef,
    spec: &'a Outputs,
    /// Set if the Workspace owns the state.
    anchor: Option<&'a Anchor>,
    /// A deleted Workspace only restores missing objects, and does not become their owner.
    is_deleted: bool,
}

/// The error is a message for the status.
pub(crate) async fn publish(context: &Context, observed: &Observed) -> Result<(), String> {
    let (workspace, observation) = (&observed.reference, &observed.observation);
    let Some(spec) = &observed.workspace.spec.outputs else {
        return Ok(());
    };
    let anchor = Anchor::new(&context.cached_client, workspace);
    let publication = Publication {
        workspace,
        spec,
        anchor: anchor.as_ref().filter(|_| observation.state.is_own()),
        is_deleted: observation.deleting,
    };
    let written = Box::pin(write_objects(context, observed, &publication)).await;
    if let (Some(anchor), Some(target)) = (publication.anchor, &spec.secret_ref) {
        Box::pin(anchor.attach::<Secret>(&target.name, workspace)).await;
    }
    if let (Some(anchor), Some(target)) = (publication.anchor, &spec.config_map_ref) {
        Box::pin(anchor.attach::<ConfigMap>(&target.name, workspace)).await;
    }
    // The ServiceAccount and its permissions are often deleted together with the Workspace.
    if publication.is_deleted { Ok(()) } else { written }
}

async fn write_objects(
    context: &Context,
    observed: &Observed,
    publication: &Publication<'_>,
) -> Result<(), String> {
    let (workspace, spec) = (publication.workspace, publication.spec);
    let Some(outputs) = &observed.outputs else {
        return Ok(());
    };
    data::check(spec, outputs)?;
    let account = observed.workspace.spec.service_account_name.as_deref();
    let write_all = async |client: &Client| {
        let client = context
            .options
            .service_accounts
            .client(client, &workspace.namespace, account)
            .await;
        let client = client
            .map_err(|error| api_error(&error))?
            .map_err(|error| error.to_string())?;
        let mut result = Ok(());
        if let Some(target) = &spec.secret_ref {
            let entries = data::secret_entries(spec, outputs).into_iter();
            let entries =
                BTreeMap::from_iter(entries.map(|(key, text)| (key, ByteString(text.into_bytes()))));
            let fill = |secret: &mut Secret| secret.data = (!entries.is_empty()).then_some(entries);
            result = write(&client, publication, &target.name, fill).await;
        }
        if let Some(target) = &spec.config_map_ref {
            let mut public = outputs.clone();
            public.retain(|name, _| !observed.withheld_outputs.contains(&**name));
            let entries = data::entries(spec, &public, false);
            let fill = |map: &mut ConfigMap| {
                (map.data, map.binary_data) = ((!entries.is_empty()).then_some(entries), None)
            };
            result = result.and(write(&client, publication, &target.name, fill).await);
        }
        result
    };
    // A write that is based on an outdated copy fails.
    match write_all(&context.cached_client).await {
        Ok(()) => Ok(()),
        Err::<(), String>(_) => write_all(&context.client).await,
    }
}

/// Never overwrites an object that the Workspace neither owns nor may adopt.
async fn write<K>(
    client: &Client,
    publication: &Publication<'_>,
    name: &str,
    fill: impl FnOnce(&mut K),
) -> Result<(), String>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope>
        + Clone
        + Debug
        + Default
        + PartialEq
        + Serialize
        + DeserializeOwned,
{
    let (workspace, anchor) = (publication.workspace, publication.anchor);
    let api: Api<K> = Api::namespaced(client.clone(), &workspace.namespace);
    let error = |problem: &str| {
        format!(
            "Failed to write outputs: {} \"{}/{name}\" {problem}.",
            K::kind(&()),
            workspace.namespace
        )
    };
    let failed = |cause| error(&format!("could not be written: {}", api_error(&cause)));
    let found = api.get_opt(name).await.map_err(failed)?;
    if found.is_some() && publication.is_deleted {
        return Ok(());
    }
    let mut object = found.clone().unwrap_or_default();
    let mut anchors = object.owner_references().to_vec();
    let is_owned = anchors.iter().any(|owner| owner.uid == workspace.uid);
    anchors.retain(|owner| anchor.is_some_and(|anchor| anchor.matches(owner)));
    let may_adopt = !anchors.is_empty() || object.annotations().get(OUTPUTS_OF) == Some(&workspace.name);
    let is_foreign = match anchor {
        _ if found.is_none() || is_owned || may_adopt => false,
        Some(anchor) => !Box::pin(anchor.is_abandoned(object.meta())).await?,
        None => true,
    };
    if is_foreign {
        return Err(error(
            "already exists and does not belong to this Workspace. Delete it, or choose another name in spec.outputs",
        ));
    }
    object.meta_mut().name = Some(name.to_owned());
    object
        .annotations_mut()
        .insert(OUTPUTS_OF.to_owned(), workspace.name.clone());
    set_labels(&mut object, &publication.spec.labels);
    fill(&mut object);
    let params = post_params();
    if found.is_none() {
        let mut owners = Vec::from_iter((!publication.is_deleted).then(|| workspace.owner_reference()));
        if let Some(anchor) = anchor {
            owners.extend(anchor.ensure().await);
        }
        if owners.is_empty() {
            return Ok(());
        }
        object.meta_mut().owner_references = Some(owners);
        return api.create(&params, &object).await.map(drop).map_err(|cause| {
            let is_forbidden = matches!(&cause, kube::Error::Api(status) if status.code == 403);
            match is_forbidden && K::kind(&()) == "Secret" {
                true => failed(cause) + ONBOARD_ADVICE,
                false => failed(cause),
            }
        });
    }
    if !is_owned {
        let mut owned = object.clone();
        owned.meta_mut().owner_references = Some([vec![workspace.owner_reference()], anchors].concat());
        match api.replace(name, &params, &owned).await {
            // With OwnerReferencesPermissionEnforcement, changing the owner needs the verb delete. The annotation or the anchor
            // permits later writes, and `Anchor::attach` makes a Secret outlast its other owners.
            Err(kube::Error::Api(status)) if status.code == 403 => {
                if let Some(anchor) = anchor
                    && let Err(error) = Box::pin(anchor.retain_former(object.meta())).await
                {
                    tracing::warn!(
                        error = api_error(&error),
                        "failed to add an owner to the Lease that owns the outputs"
                    );
                }
            }
            adopted => return adopted.map(drop).map_err(failed),
        }
    }
    if found.as_ref() == Some(&object) {
        return Ok(());
    }
    api.replace(name, &params, &object)
        .await
        .map(drop)
        .map_err(failed)
}

fn set_labels(object: &mut impl Resource, wanted: &BTreeMap<String, String>) {
    let previous = object.annotations_mut().remove(OWN_LABELS).unwrap_or_default();
    let mut labels = object.labels().clone();
    labels.retain(|key, _| previous.split(',').all(|own| own != key));
    labels.extend(wanted.clone());
    object.meta_mut().labels = (!labels.is_empty()).then_some(labels);
    if !wanted.is_empty() {
        object.annotations_mut().insert(
            OWN_LABELS.to_owned(),
            Vec::from_iter(wanted.keys().cloned()).join(","),
        );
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
