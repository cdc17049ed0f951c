//! What the writers of output objects share: the two kinds of objects, their labels, and the errors.

use std::{collections::BTreeMap, fmt::Debug};

use ashlar_api::Outputs;
use ashlar_controller_model::{kubernetes::workspace_ref::WorkspaceRef, reporting::message::api_error};
use k8s_openapi::{
    NamespaceResourceScope,
    api::core::v1::{ConfigMap, Secret},
    apimachinery::pkg::apis::meta::v1::OwnerReference,
};
use kube::{Resource, ResourceExt, api::ObjectMeta};
use serde::{Serialize, de::DeserializeOwned};

use super::{anchor::Anchor, handover::OUTPUTS_OF};
use crate::workspace::observation::{OutputsCause, OutputsFailure};

/// An annotation that lists the keys of the labels that came from the spec, so that they can be removed later.
const OWN_LABELS: &str = "ashlar.dev/output-labels";

/// A Secret or a ConfigMap.
pub(super) trait OutputObject:
    Resource<DynamicType = (), Scope = NamespaceResourceScope>
    + Clone
    + Debug
    + Default
    + PartialEq
    + Serialize
    + DeserializeOwned
{
    fn is_empty(&self) -> bool;
}

impl OutputObject for Secret {
    fn is_empty(&self) -> bool {
        self.data.as_ref().is_none_or(BTreeMap::is_empty)
    }
}

impl OutputObject for ConfigMap {
    fn is_empty(&self) -> bool {
        self.data.as_ref().is_none_or(BTreeMap::is_empty)
            && self.binary_data.as_ref().is_none_or(BTreeMap::is_empty)
    }
}

/// For whom, and how, the output objects are written.
pub(super) struct Publication<'a> {
    pub(super) workspace: &'a WorkspaceRef,
    pub(super) spec: &'a Outputs,
    /// The namespace of the output objects.
    pub(super) namespace: &'a str,
    /// The anchor of the state. It is set only if the Workspace owns the state.
    pub(super) anchor: Option<&'a Anchor>,
    /// Whether the Workspace is being deleted. It then only restores missing objects, and does not become their owner.
    pub(super) is_deleted: bool,
    /// Whether the objects are written as the Workspace's ServiceAccount.
    pub(super) has_account: bool,
}

impl Publication<'_> {
    pub(super) fn is_in_own_namespace(&self) -> bool {
        self.namespace == self.workspace.namespace
    }

    /// The option of `kubectl ashlar onboard` that lets the Workspace's ServiceAccount write the object.
    pub(super) fn onboard_option<K: OutputObject>(&self, name: &str) -> String {
        let (workspace, namespace) = (&self.workspace.name, self.namespace);
        match (&*K::kind(&()), self.is_in_own_namespace()) {
            ("Secret", true) => format!("--output-secret {workspace}:{name}"),
            ("Secret", false) => format!("--output-secret {workspace}:{namespace}/{name}"),
            (_, true) => format!("--output-configmap {name}"),
            (_, false) => format!("--output-configmap {workspace}:{namespace}/{name}"),
        }
    }

    pub(super) fn is_owner(&self, object: &ObjectMeta) -> bool {
        let mut owners = object.owner_references.iter().flatten();
        owners.any(|owner| owner.uid == self.workspace.uid)
    }

    pub(super) fn is_anchor(&self, owner: &OwnerReference) -> bool {
        self.anchor.is_some_and(|anchor| anchor.matches(owner))
    }

    /// Whether the Workspace owns an existing object, or may adopt it.
    pub(super) async fn may_write(&self, object: &impl OutputObject) -> Result<bool, String> {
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
    pub(super) fn error<K: OutputObject>(
        &self,
        name: &str,
        problem: &str,
        cause: OutputsCause,
    ) -> OutputsFailure {
        let namespace = self.namespace;
        let message = format!(
            "Failed to write outputs: {} \"{namespace}/{name}\" {problem}.",
            K::kind(&())
        );
        OutputsFailure { message, cause }
    }

    pub(super) fn request_error<K: OutputObject>(&self, name: &str, error: &kube::Error) -> OutputsFailure {
        let cause = if is_forbidden(error) {
            let option = || self.onboard_option::<K>(name);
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

/// Sets the labels from the spec, and removes those that an earlier spec had. Labels from other writers remain.
pub(super) fn set_labels(object: &mut impl Resource, wanted: &BTreeMap<String, String>) {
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

pub(super) fn is_forbidden(error: &kube::Error) -> bool {
    matches!(error, kube::Error::Api(status) if status.code == 403)
}

/// Turns an empty map into `None`. The API server omits an empty map, so the object would otherwise always look
/// changed.
pub(super) fn non_empty<V>(map: BTreeMap<String, V>) -> Option<BTreeMap<String, V>> {
    if map.is_empty() { None } else { Some(map) }
}
