//! Identifies a Workspace and the location of its state.

use ashlar_api::{Workspace, WorkspaceKey, default_state_suffix, plugin_command};
use ashlar_diag::Diags;
use ashlar_store::kube::{Keyring, Slot, StateEntry};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::{Resource, ResourceExt};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// The part of a Workspace that locates its state and its other objects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkspaceRef {
    pub namespace: String,
    pub name: String,
    pub uid: String,
    pub terraform_workspace: String,
    /// The suffix of the state Secret's name (`spec.state.secretSuffix`). By default it is derived from `name`.
    pub secret_suffix: Option<String>,
    /// Set once the state has been moved out of a terminating namespace.
    #[serde(default)]
    pub relocation: Option<Relocation>,
    /// Whether the Workspace is being deleted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_deleted: bool,
}

/// The name under which the plan store holds a copy of the objects that the Workspace refers to. It cannot collide with
/// a plan, because plans are stored under their digests.
pub const RETAINED_INPUTS: &str = "inputs";

/// The place in the operator's namespace to which a state is moved when its own namespace is deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Relocation {
    pub namespace: String,
    suffix: String,
}

impl Relocation {
    /// The new place of the state at `original`. It depends on the UID of the deleted namespace, so that a later
    /// namespace with the same name neither inherits nor overwrites the state.
    pub fn of(operator_namespace: &str, namespace_uid: &str, original: &Slot) -> Self {
        Self::of_secret(operator_namespace, namespace_uid, &original.secret())
    }

    /// Whether `state` was moved out of the namespace with this UID, and not out of an earlier one with the same name.
    pub fn is_from(namespace_uid: &str, state: &StateEntry) -> bool {
        state.moved_from.as_ref().is_some_and(|(_, secret)| {
            Self::of_secret(state.slot.namespace(), namespace_uid, secret).suffix == state.slot.suffix()
        })
    }

    fn of_secret(operator_namespace: &str, namespace_uid: &str, secret: &str) -> Self {
        let hash = Sha256::digest(format!("{namespace_uid}/{secret}"));
        Self {
            namespace: operator_namespace.to_owned(),
            suffix: format!("retained-h{}", hex::encode(&hash[..10])),
        }
    }

    pub fn slot(&self, terraform_workspace: &str) -> Result<Slot, Diags> {
        Slot::new(
            &self.namespace,
            terraform_workspace,
            &self.suffix,
            Default::default(),
        )
    }
}

impl WorkspaceRef {
    pub fn of(workspace: &Workspace) -> Self {
        let state = workspace.spec.state.as_ref();
        Self {
            namespace: workspace.namespace().unwrap_or_default(),
            name: workspace.name_any(),
            uid: workspace.uid().unwrap_or_default(),
            terraform_workspace: workspace.spec.terraform_workspace.clone(),
            secret_suffix: state.and_then(|state| state.secret_suffix.clone()),
            relocation: None,
            is_deleted: workspace.metadata.deletion_timestamp.is_some(),
        }
    }

    /// The names of the state Secret and its Lease. Fails if they would be invalid.
    pub fn slot(&self) -> Result<Slot, Diags> {
        if let Some(relocation) = &self.relocation {
            return relocation.slot(&self.terraform_workspace);
        }

        let suffix = self
            .secret_suffix
            .clone()
            .unwrap_or_else(|| default_state_suffix(&self.name));
        Slot::new(
            &self.namespace,
            &self.terraform_workspace,
            &suffix,
            Default::default(),
        )
    }

    /// Like [`Self::slot`], with the encryption keys that are needed to read or write the state. If the state was
    /// relocated, its keys were copied with it, and are read from that copy.
    pub fn keyed_slot(&self, keyring: &Keyring) -> Result<Slot, Diags> {
        let slot = self.slot()?;
        let keyring = match self.relocation {
            Some(_) if *keyring != Keyring::default() => keyring.clone().stored_in(slot.moved_keys()),
            _ => keyring.clone(),
        };
        Ok(slot.with_keyring(keyring))
    }

    pub fn owner_reference(&self) -> OwnerReference {
        OwnerReference {
            api_version: Workspace::api_version(&()).into_owned(),
            kind: Workspace::kind(&()).into_owned(),
            name: self.name.clone(),
            uid: self.uid.clone(),
            ..OwnerReference::default()
        }
    }

    /// The owners of a new Plan or Run object: the Workspace, unless it is being deleted. A foreground deletion would
    /// remove an owned object before the destroy has ended, so the reconciler deletes such objects itself.
    pub fn history_owners(&self) -> Option<Vec<OwnerReference>> {
        (!self.is_deleted).then(|| vec![self.owner_reference()])
    }

    /// A command of the kubectl plugin for this Workspace, as a user can run it.
    pub fn command(&self, verb: &str, arguments: &[&str]) -> String {
        let key = WorkspaceKey::new(&self.name, None, &self.namespace);
        plugin_command(verb, &key, arguments)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_suffix_is_valid_and_stable() {
        assert_eq!(default_state_suffix("orders"), "orders");
        assert_eq!(default_state_suffix("orders-1x"), "orders-1x");
        assert_eq!(default_state_suffix("region-1"), "region-1-h29d9ba76");
        for name in ["orders-1", "7", &"a".repeat(200)] {
            assert!(
                Slot::new("ns", "default", &default_state_suffix(name), Default::default()).is_ok(),
                "{name}"
            );
        }
    }
}
