//! The *anchor* of a state: a Lease that keeps the outputs Secret and ConfigMap from being garbage-collected too early.
//!
//! A Workspace owns these *output objects*, so the garbage collector deletes them with it. That is too early in two
//! cases:
//!
//! - A foreground deletion removes a Workspace's dependent objects first, while its resources are not destroyed yet.
//! - In a *handover*, such as a rename, the Workspace is deleted and another Workspace continues with its state.
//!
//! The garbage collector keeps an object while any of its owners exists. So each output object gets the anchor as a
//! second owner. The anchor belongs to the state, not to the Workspace:
//!
//! ```text
//! Workspace ---------------- owns ----------------+
//!                                                 +--> outputs Secret and ConfigMap
//! state Secret -- owns --> anchor (Lease) - owns -+
//! ```
//!
//! The Lease is not a lock, and has no content. Its name is derived from the name of the state Secret, so the next
//! Workspace of a state has the same anchor. At the end of a deletion, [`release`] deletes the anchor unless the
//! outputs are still needed, and the garbage collector then deletes the output objects.
//!
//! A handover therefore works without a change to the owners of an output object. That matters in clusters with the
//! admission plugin `OwnerReferencesPermissionEnforcement`, such as OpenShift. There, only a client that may delete an
//! object may change its owners, and a Workspace's ServiceAccount often may not.
//!
//! An output object can outlive its Workspace, with that Workspace's anchor as its only owner. A later Workspace with
//! another state may then use the same name for its outputs. For the later Workspace, that owner is a *former anchor*.

use std::fmt::Debug;

use ashlar_controller_model::{
    kubernetes::{field_manager::post_params, workspace_ref::WorkspaceRef},
    reporting::message::{api_error, format_errors},
    states::state_record::StateRecord,
};
use ashlar_ownership::outline;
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
        requests::api_errors::{failed_to, ignore_not_found},
        states::list_states,
    },
    workspace::{
        act::ownerless::has_orphaned_run,
        context::Context,
        observe::Observed,
        read::{gitops::expects_successor, neighbors::state_sharers},
    },
};

const NAME_PREFIX: &str = "ashlar-outputs-";

/// The anchor of one state. The Lease itself may not exist yet.
pub(super) struct Anchor {
    /// The operator's own client, not that of the Workspace's ServiceAccount.
    client: Client,
    /// The location of the state. The Lease is in the same namespace.
    slot: Slot,
    /// The name of the Lease.
    name: String,
}

impl Anchor {
    /// The anchor of the Workspace's state. Returns `None` if the state has an invalid name, or has been moved out of a
    /// terminating namespace.
    pub(super) fn new(client: &Client, workspace: &WorkspaceRef) -> Option<Self> {
        let slot = workspace.slot().ok()?;
        if workspace.relocation.is_some() {
            return None;
        }

        Some(Self {
            client: client.clone(),
            name: lease_name(&slot.secret()),
            slot,
        })
    }

    /// Whether an owner reference names this anchor.
    ///
    /// The UID is not compared. If the Lease was deleted and created again, the garbage collector removes the
    /// references to the deleted one.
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

    /// Adds the anchor to the owners of the output object `name`, if the Workspace owns that object or has adopted it.
    /// A failure is not reported, and the next reconcile tries again.
    ///
    /// This write uses the operator's permissions, because the Workspace's ServiceAccount may be unable to change
    /// owners. That is safe, because an additional owner can only make the object live longer.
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
        let is_anchored = object.owner_references().iter().any(|owner| self.matches(owner));

        // An object is adopted if its annotation names the Workspace. Two kinds of such objects get no anchor:
        // - An object without any owner is never garbage-collected. With the anchor as its only owner, deleting the
        //   Workspace would delete the object, although the ServiceAccount may lack the permission for that.
        // - An object that a former anchor owns is kept alive by `retain_former` instead.
        let names_workspace = object.annotations().get(OUTPUTS_OF) == Some(&workspace.name);
        let has_owner = !object.owner_references().is_empty();
        let is_adopted = names_workspace && has_owner && self.former_anchor(object.meta()).is_none();

        if (is_owned || is_adopted)
            && !is_anchored
            && let Some(reference) = self.ensure().await
        {
            object.owner_references_mut().push(reference);
            // With `OwnerReferencesPermissionEnforcement`, this always fails for a ConfigMap, because the operator may
            // not delete ConfigMaps. The failure is expected there, so it is logged only at the debug level.
            if let Err(error) = api.replace(name, &post_params(), &object).await {
                tracing::debug!(
                    error = api_error(&error),
                    "failed to add an owner to an output object"
                );
            }
        }
    }

    /// Whether an existing output object was left behind by another state, so that this Workspace may adopt it.
    ///
    /// All of these must hold:
    ///
    /// - A former anchor is the object's only owner.
    /// - No Workspace uses the object, or the state of the former anchor.
    /// - No user has handed that state over to a future Workspace.
    pub(super) async fn is_abandoned(&self, object: &ObjectMeta) -> Result<bool, String> {
        let Some(former) = self.former_anchor(object) else {
            return Ok(false);
        };

        let namespace = self.slot.namespace();
        let workspaces = outline::list(&self.client, namespace).await;
        let workspaces = workspaces.map_err(failed_to("list the Workspaces"))?;

        // A Workspace that adopts the object, but may not change its owners, appears only in the annotation.
        let writer = object.annotations.as_ref().and_then(|map| map.get(OUTPUTS_OF));
        let is_used = workspaces.iter().any(|other| {
            let writes_object = other.metadata.name.as_ref() == writer;
            writes_object || secret_of(other).is_some_and(|secret| lease_name(&secret) == former)
        });
        if is_used {
            return Ok(false);
        }

        let states = list_states(&self.client, namespace).await?;
        let is_handed_over = states.iter().any(|state| {
            lease_name(&state.slot.secret()) == former
                && StateRecord::parse(state.record.as_deref()).handed_over
        });
        Ok(!is_handed_over)
    }

    /// Keeps an adopted object alive if its owners cannot be changed, and a former anchor is its only owner.
    ///
    /// Deleting the other state would delete the former anchor, and with it the object. To prevent that, this anchor
    /// becomes an owner of the former anchor:
    ///
    /// ```text
    /// this anchor -- owns --> former anchor -- owns --> object
    /// ```
    pub(super) async fn retain_former(&self, object: &ObjectMeta) -> kube::Result<()> {
        let Some(name) = self.former_anchor(object) else {
            return Ok(());
        };
        let mut former = self.leases().get(name).await?;
        if !former.owner_references().iter().any(|owner| self.matches(owner)) {
            let own = self.get_or_create().await?;
            former.owner_references_mut().push(reference_to(&own));
            self.leases().replace(name, &post_params(), &former).await?;
        }
        Ok(())
    }

    /// The name of the object's former anchor: the anchor of another state, if that is the object's only owner.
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

    /// Reads the Lease, or creates it with the state Secret as its owner. Creating it fails if the state does not
    /// exist.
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

/// The name of the anchor of the state in this Secret: the prefix and 20 hexadecimal digits.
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

/// Deletes the anchor at the end of a Workspace's deletion, so that the garbage collector deletes the output objects.
///
/// The anchor remains if the outputs are to outlast the Workspace: after a handover, if another Workspace continues
/// with the state, and with `--cascade=orphan`.
pub(crate) async fn release(context: &Context, observed: &Observed) -> Result<(), String> {
    let Some(anchor) = Anchor::new(&context.client, &observed.reference) else {
        return Ok(());
    };
    if observed.observation.is_handed_over {
        return Ok(());
    }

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

/// Whether another Workspace continues with the state: it owns the state, its spec names the state, or an Argo CD sync
/// may be about to create it. For an empty state, only another owner counts.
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

/// Whether the Workspace was deleted with `--cascade=orphan`.
///
/// Such a deletion adds the finalizer `orphan`, but only until the garbage collector has removed the owner references
/// to the Workspace. After that, it is recognized by a Run that has lost its owner.
///
/// The output objects cannot be used for this test, because a foreground deletion also removes their reference to the
/// Workspace. Runs can, because a foreground deletion deletes them.
async fn is_orphaning(context: &Context, observed: &Observed) -> Result<bool, String> {
    let finalizers = observed.workspace.finalizers();
    if finalizers.iter().any(|name| name == "orphan") {
        return Ok(true);
    }

    let found = has_orphaned_run(&context.client, &observed.workspace).await;
    found.map_err(failed_to("list the Runs"))
}
