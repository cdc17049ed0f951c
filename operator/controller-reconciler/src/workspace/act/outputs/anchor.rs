//! The *anchor* of a state: a Lease that is the second owner of its output objects.
//!
//! A foreground deletion removes a Workspace's dependents before its resources are destroyed. The garbage collector keeps an
//! object that has another owner. The anchor belongs to the state Secret, so a handover needs no change of owners, which
//! `OwnerReferencesPermissionEnforcement` could reject.

use std::fmt::Debug;

use ashlar_controller_model::{
    kubernetes::{field_manager::post_params, workspace_ref::WorkspaceRef},
    reporting::message::{api_error, format_errors},
    states::state_record::StateRecord,
};
use ashlar_store::kube::{Slot, owner_of};
use k8s_openapi::{
    NamespaceResourceScope,
    api::{coordination::v1::Lease, core::v1::Secret},
    apimachinery::pkg::apis::meta::v1::OwnerReference,
};
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{DeleteParams, ObjectMeta},
};
use serde::{Serialize, de::DeserializeOwned};
use sha2::{Digest, Sha256};

use super::handover::OUTPUTS_OF;
use crate::{
    cluster::{
        dependencies::dependents::secret_of,
        requests::{
            api_errors::{failed_to, ignore_not_found},
            outline,
        },
        state_users::list_states,
    },
    workspace::{
        act::ownerless::has_orphaned_run,
        context::Context,
        observe::Observed,
        read::{gitops::expects_successor, neighbors::state_sharers},
    },
};

const NAME_PREFIX: &str = "ashlar-outputs-";

pub(super) struct Anchor {
    /// The operator's own client.
    client: Client,
    slot: Slot,
    name: String,
}

impl Anchor {
    /// Returns `None` if the state has an invalid name or has left the namespace.
    pub(super) fn new(client: &Client, workspace: &WorkspaceRef) -> Option<Self> {
        let slot = workspace.slot().ok().filter(|_| workspace.relocation.is_none())?;
        Some(Self {
            client: client.clone(),
            name: lease_name(&slot.secret()),
            slot,
        })
    }

    /// The UID is not compared, because the garbage collector removes a reference to an earlier Lease.
    pub(super) fn matches(&self, owner: &OwnerReference) -> bool {
        owner.kind == "Lease" && owner.name == self.name
    }

    /// Creates the Lease if necessary, and returns a reference to it. A failure is only logged, so that outputs are still written.
    pub(super) async fn ensure(&self) -> Option<OwnerReference> {
        match self.get_or_create().await {
            Ok(lease) => Some(reference_to(&lease)),
            Err(error) => {
                tracing::warn!(
                    error = api_error(&error),
                    "failed to create the Lease that owns the outputs"
                );
                None
            }
        }
    }

    /// Adds the anchor to an object that the Workspace owns, or adopts from another owner.
    ///
    /// The operator writes this itself: it only extends the object's life, and a ServiceAccount may be unable to change owners.
    pub(super) async fn attach<K>(&self, name: &str, workspace: &WorkspaceRef)
    where
        K: Resource<DynamicType = (), Scope = NamespaceResourceScope>
            + Clone
            + Debug
            + Serialize
            + DeserializeOwned,
    {
        let api: Api<K> = Api::namespaced(self.client.clone(), self.slot.namespace());
        let Ok(Some(mut object)) = api.get_opt(name).await else {
            return;
        };

        let is_owned = object
            .owner_references()
            .iter()
            .any(|owner| owner.uid == workspace.uid);
        // A first owner would let the Workspace delete the object. `retain_former` handles the anchor of another state.
        let is_adopted = object.annotations().get(OUTPUTS_OF) == Some(&workspace.name)
            && !object.owner_references().is_empty()
            && self.former_anchor(object.meta()).is_none();
        let is_anchored = object.owner_references().iter().any(|owner| self.matches(owner));

        if (is_owned || is_adopted)
            && !is_anchored
            && let Some(reference) = self.ensure().await
        {
            object.owner_references_mut().push(reference);
            // With `OwnerReferencesPermissionEnforcement`, this always fails for a ConfigMap.
            if let Err(error) = api.replace(name, &post_params(), &object).await {
                tracing::debug!(
                    error = api_error(&error),
                    "failed to add an owner to an output object"
                );
            }
        }
    }

    /// Whether only the anchor of another state keeps the object, and no Workspace is expected to continue with that state.
    pub(super) async fn is_abandoned(&self, object: &ObjectMeta) -> Result<bool, String> {
        let Some(former) = self.former_anchor(object) else {
            return Ok(false);
        };

        let namespace = self.slot.namespace();
        let local = outline::list(&self.client, namespace).await;
        let local = local.map_err(failed_to("list the Workspaces"))?;
        // A Workspace that could not change the owners has adopted the object through the annotation.
        let writer = object.annotations.as_ref().and_then(|map| map.get(OUTPUTS_OF));
        let is_used = local.iter().any(|other| {
            other.metadata.name.as_ref() == writer
                || secret_of(other).is_some_and(|secret| lease_name(&secret) == former)
        });
        if is_used {
            return Ok(false);
        }

        let states = list_states(&self.client, namespace).await?;
        Ok(!states.iter().any(|state| {
            lease_name(&state.slot.secret()) == former
                && StateRecord::parse(state.record.as_deref()).handed_over
        }))
    }

    /// Makes this anchor an owner of the one that still owns an adopted object, so that the object outlasts the other state.
    pub(super) async fn retain_former(&self, object: &ObjectMeta) -> kube::Result<()> {
        let Some(name) = self.former_anchor(object) else {
            return Ok(());
        };
        let mut lease = self.leases().get(name).await?;
        if !lease.owner_references().iter().any(|owner| self.matches(owner)) {
            let own = self.get_or_create().await?;
            lease.owner_references_mut().push(reference_to(&own));
            self.leases().replace(name, &post_params(), &lease).await?;
        }
        Ok(())
    }

    /// The name of another state's anchor, if that is the object's only owner.
    fn former_anchor<'a>(&self, object: &'a ObjectMeta) -> Option<&'a str> {
        let [owner] = object.owner_references.as_deref()? else {
            return None;
        };
        let is_anchor = owner.kind == "Lease" && owner.name.starts_with(NAME_PREFIX);
        (is_anchor && !self.matches(owner)).then_some(owner.name.as_str())
    }

    fn leases(&self) -> Api<Lease> {
        Api::namespaced(self.client.clone(), self.slot.namespace())
    }

    async fn get_or_create(&self) -> kube::Result<Lease> {
        if let Some(lease) = self.leases().get_opt(&self.name).await? {
            return Ok(lease);
        }
        let secrets: Api<Secret> = Api::namespaced(self.client.clone(), self.slot.namespace());
        let state = secrets.get(&self.slot.secret()).await?;
        let mut lease = Lease::default();
        lease.metadata.name = Some(self.name.clone());
        lease.metadata.labels =
            Some([("app.kubernetes.io/managed-by".to_owned(), "ashlar".to_owned())].into());
        lease.metadata.owner_references = Some(vec![reference_to(&state)]);
        self.leases().create(&post_params(), &lease).await
    }
}

fn lease_name(state_secret: &str) -> String {
    format!(
        "{NAME_PREFIX}{}",
        hex::encode(&Sha256::digest(state_secret)[..10])
    )
}

fn reference_to<K: Resource<DynamicType = ()>>(object: &K) -> OwnerReference {
    OwnerReference {
        api_version: K::api_version(&()).into_owned(),
        kind: K::kind(&()).into_owned(),
        name: object.name_any(),
        uid: object.uid().unwrap_or_default(),
        ..OwnerReference::default()
    }
}

/// Deletes the anchor of a deleted Workspace, and with it the outputs, unless they are to outlast the Workspace.
pub(crate) async fn release(context: &Context, observed: &Observed) -> Result<(), String> {
    let anchor = Anchor::new(&context.client, &observed.reference);
    let Some(anchor) = anchor.filter(|_| !observed.observation.is_handed_over) else {
        return Ok(());
    };

    let leases = anchor.leases();
    let found = leases.get_opt(&anchor.name).await;
    if found.map_err(failed_to("read their Lease"))?.is_none()
        || has_next_user(context, observed, &anchor.slot).await?
        || is_orphaning(context, observed).await?
    {
        return Ok(());
    }

    let deleted = leases.delete(&anchor.name, &DeleteParams::default()).await;
    ignore_not_found(deleted).map_err(failed_to("delete their Lease"))
}

/// Whether another Workspace owns or names the state, or a sync may be about to create one.
async fn has_next_user(context: &Context, observed: &Observed, slot: &Slot) -> Result<bool, String> {
    let (workspace, own) = (&observed.workspace, &observed.reference);
    let owner = owner_of(&context.client, slot).await;
    let owner = owner.map_err(|diags| format_errors(&diags))?;
    if owner.is_some_and(|owner| owner.uid != own.uid) {
        return Ok(true);
    }

    if observed.observation.is_state_empty() {
        return Ok(false);
    }

    let local = outline::list(&context.client, &own.namespace).await;
    let local = local.map_err(failed_to("list the Workspaces"))?;
    let is_named = !state_sharers(workspace, &local).is_empty();
    Ok(is_named || expects_successor(context, workspace, &local, observed.observation.now).await?)
}

/// Whether the deletion has `--cascade=orphan`. The output objects cannot show that, because a foreground deletion also removes
/// their reference to the Workspace. It deletes the Runs, however.
async fn is_orphaning(context: &Context, observed: &Observed) -> Result<bool, String> {
    let finalizers = observed.workspace.finalizers();
    if finalizers.iter().any(|name| name == "orphan") {
        return Ok(true);
    }

    let found = has_orphaned_run(&context.client, &observed.workspace).await;
    found.map_err(failed_to("list the Runs"))
}
