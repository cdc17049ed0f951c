//! Describes states from the metadata of their Secrets, without reading their contents.
//!
//! The operator and the kubectl plugin list states to find those that have outlived their Workspace, for example after
//! it was deleted, renamed or restored. A `Slot` is the location of a state: its namespace, Terraform workspace and
//! *suffix*, which is the backend's `secret_suffix`.

use ::kube::{
    Client, Error,
    api::{ListParams, ObjectMeta},
};
use ashlar_diag::Diags;

use crate::{
    StateOwner,
    kube::{
        api::{
            listing::{self, annotation, label},
            request::OrDiags,
        },
        names::{ENCRYPTION, MOVED_FROM, OWNER, RECORD, REPLICA, Slot, TERRAFORM_WORKSPACE, is_subdomain},
    },
};

/// Selects the Secrets of states, and their Leases.
pub(crate) const STATES: &str = "tfstate=true";

/// The metadata of a state.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct StateEntry {
    /// The state's location, without a keyring.
    pub slot: Slot,
    /// The last Workspace that owned it, which may no longer exist.
    pub owner: Option<StateOwner>,
    /// The text that the owner stored with `KubeStore::set_record`.
    pub record: Option<String>,
    /// The namespace and name of the Secret that it was moved from.
    pub moved_from: Option<(String, String)>,
    /// Whether it is encrypted.
    pub is_encrypted: bool,
}

impl StateEntry {
    /// Describes the state in a Secret. Returns `None` if the Secret's name does not match its labels, as for a user's
    /// backup or an additional part of a state that Terraform split.
    pub fn from_metadata(secret: &ObjectMeta) -> Option<Self> {
        let slot = labeled_slot(secret).filter(|slot| secret.name == Some(slot.secret()))?;
        let moved_from = annotation(secret, MOVED_FROM)
            .and_then(|text| text.split_once('/'))
            .filter(|(namespace, name)| is_subdomain(namespace) && is_subdomain(name))
            .map(|(namespace, name)| (namespace.to_owned(), name.to_owned()));
        Some(Self {
            slot,
            owner: owner(secret),
            record: annotation(secret, RECORD).map(str::to_owned),
            moved_from,
            is_encrypted: annotation(secret, ENCRYPTION).is_some(),
        })
    }

    /// Whether the state in a Secret has been copied to a backend outside the cluster.
    pub fn has_replica(secret: &ObjectMeta) -> bool {
        annotation(secret, REPLICA).is_some()
    }

    /// Lists the states of one namespace, or of all. The label selector of `params` is replaced.
    pub async fn list(
        client: &Client,
        namespace: Option<&str>,
        params: ListParams,
    ) -> Result<Vec<Self>, Error> {
        let secrets = listing::list_once(client, namespace, &params.labels(STATES)).await?;
        Ok(secrets.iter().filter_map(Self::from_metadata).collect())
    }

    /// Whether a Workspace has owned the state, or it was moved out of a deleted namespace. Otherwise, only other tools have used it.
    pub fn is_from_workspace(&self) -> bool {
        self.owner.is_some() || self.moved_from.is_some()
    }

    /// Whether the Workspace called `name` may have used this state instead of the one at `slot`.
    ///
    /// This state must have the same Terraform workspace as `slot`, but another suffix. In addition, either its suffix
    /// or the name of its last owner must be `name`.
    pub fn is_related(&self, slot: &Slot, name: &str) -> bool {
        self.slot.workspace_label() == slot.workspace_label()
            && is_related_suffix(self.slot.suffix(), self.owner.as_ref(), slot, name)
    }

    /// The namespace of the Workspace that used the state.
    pub fn origin(&self) -> &str {
        match &self.moved_from {
            Some((namespace, _)) => namespace,
            None => self.slot.namespace(),
        }
    }
}

/// Finds the states that the Workspace called `name` may have used instead of the one at `slot`, and returns their
/// suffixes.
///
/// The rule is that of `StateEntry::is_related`, within the namespace of `slot`. Every Secret with the labels of a
/// state counts, even if the Secret's name does not match those labels.
pub async fn related_suffixes(client: &Client, slot: &Slot, name: &str) -> Result<Vec<String>, Diags> {
    let selector = format!("{STATES},tfstateWorkspace={}", slot.workspace_label());
    let secrets = listing::list(client, slot.namespace(), &selector)
        .await
        .or_diags("Failed to list states")?;

    let related = secrets.iter().filter_map(|secret| {
        let suffix = label(secret, "tfstateSecretSuffix")?;
        is_related_suffix(suffix, owner(secret).as_ref(), slot, name).then(|| suffix.to_owned())
    });
    Ok(related.collect())
}

fn is_related_suffix(suffix: &str, owner: Option<&StateOwner>, slot: &Slot, name: &str) -> bool {
    suffix != slot.suffix() && (suffix == name || owner.is_some_and(|owner| owner.name == name))
}

fn owner(secret: &ObjectMeta) -> Option<StateOwner> {
    serde_json::from_str(annotation(secret, OWNER)?).ok()
}

/// Derives the state's location from the labels of a Secret or Lease. Ignores the object's name.
pub(crate) fn labeled_slot(object: &ObjectMeta) -> Option<Slot> {
    Slot::from_labels(
        object.namespace.as_deref()?,
        label(object, "tfstateWorkspace")?,
        annotation(object, TERRAFORM_WORKSPACE),
        label(object, "tfstateSecretSuffix")?,
    )
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde_json::{Value, json};

    use super::*;

    fn entry(name: &str, annotations: &Value) -> Option<StateEntry> {
        let labels = json!({"tfstateWorkspace": "default", "tfstateSecretSuffix": "app"});
        let metadata =
            json!({"name": name, "namespace": "own", "labels": labels, "annotations": annotations});
        StateEntry::from_metadata(&serde_json::from_value(metadata).unwrap())
    }

    #[test]
    fn only_an_owned_or_moved_state_is_from_a_workspace() {
        let (state, owner) = ("tfstate-default-app", r#"{"name":"app","uid":"1"}"#);
        for (name, annotations, expected) in [
            (state, json!({OWNER: owner}), Some("own")),
            (state, json!({MOVED_FROM: "team/tfstate-default-a"}), Some("team")),
            (state, json!({OWNER: owner, MOVED_FROM: "a\"b/c"}), Some("own")),
            (state, json!({"encoding": "gzip"}), None),
            ("tfstate-default-app-part-1", json!({OWNER: owner}), None),
        ] {
            let entry = entry(name, &annotations).filter(StateEntry::is_from_workspace);
            assert_eq!(entry.as_ref().map(StateEntry::origin), expected, "{annotations}");
        }
    }

    #[test]
    fn a_state_is_related_by_its_suffix_or_owner_even_if_only_terraform_has_used_it() {
        let owned = json!({OWNER: r#"{"name":"web","uid":"1"}"#});
        for (annotations, workspace, suffix, name, expected) in [
            (&Value::Null, "default", "other", "app", true),
            (&Value::Null, "default", "app", "app", false),
            (&Value::Null, "staging", "other", "app", false),
            (&Value::Null, "default", "web", "web", false),
            (&owned, "default", "web", "web", true),
        ] {
            let slot = Slot::new("own", workspace, suffix, BTreeMap::new()).unwrap();
            let entry = entry("tfstate-default-app", annotations).unwrap();
            assert_eq!(
                entry.is_related(&slot, name),
                expected,
                "{workspace} {suffix} {name}"
            );
        }
    }
}
