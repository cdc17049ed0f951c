//! Determines which Workspace uses a state. A state without a Workspace is *retained*.
//!
//! When a namespace is deleted, its states can be *moved* to the operator's namespace. The *origin* of a state is the
//! namespace of the Workspace that used it.

use std::collections::BTreeMap;

use ashlar_api::{DeletionPolicy, Workspace};
use ashlar_diag::Diags;
use ashlar_store::kube::{Slot, StateEntry};
use kube::{Client, ResourceExt};

use crate::outline;

/// Where a Workspace stores its state, until its namespace is deleted.
pub fn state_slot(workspace: &Workspace) -> Result<Slot, Diags> {
    Slot::new(
        &workspace.namespace().unwrap_or_default(),
        &workspace.spec.terraform_workspace,
        &workspace.state_suffix(),
        Default::default(),
    )
}

/// The Workspaces of the namespaces that have been loaded.
#[derive(Default)]
pub struct StateUsers {
    namespaces: BTreeMap<String, Vec<User>>,
}

impl StateUsers {
    /// Lists the Workspaces of a namespace, unless it is already loaded.
    pub async fn load(&mut self, client: &Client, namespace: &str) -> kube::Result<()> {
        if self.namespaces.contains_key(namespace) {
            return Ok(());
        }

        let workspaces = outline::list(client, namespace).await?;
        let users = workspaces.into_iter().map(User::of).collect();
        self.namespaces.insert(namespace.to_owned(), users);
        Ok(())
    }

    /// Selects the states that once had a Workspace and no longer do. A namespace that the client may not list is
    /// treated like a deleted namespace, which has no Workspaces.
    pub async fn retained(client: &Client, mut entries: Vec<StateEntry>) -> kube::Result<Vec<StateEntry>> {
        entries.retain(StateEntry::is_from_workspace);

        let mut users = Self::default();
        for entry in &entries {
            for namespace in [entry.slot.namespace(), entry.origin()] {
                let loaded = users.load(client, namespace).await;
                match loaded {
                    Err(kube::Error::Api(status)) if status.code == 403 => {
                        users.namespaces.insert(namespace.to_owned(), Vec::new());
                    }
                    result => result?,
                }
            }
        }

        entries.retain(|entry| users.user_of(entry).is_none());
        Ok(entries)
    }

    /// The names of the Workspaces whose spec names this state.
    pub fn naming(&self, slot: &Slot) -> Vec<&str> {
        self.of_state(slot).map(|user| user.name.as_str()).collect()
    }

    /// Whether a Workspace names this state. Workspaces that are being deleted without a destroy do not count.
    pub fn is_managed(&self, slot: &Slot) -> bool {
        self.of_state(slot).any(|user| !user.is_deleted || user.destroys)
    }

    /// The Workspace that uses a state, as `NAMESPACE/NAME`. Load the state's namespace and its origin first.
    pub fn user_of(&self, entry: &StateEntry) -> Option<String> {
        if let Some(name) = self.naming(&entry.slot).first() {
            return Some(format!("{}/{name}", entry.slot.namespace()));
        }

        // A moved state is still in use while its Workspace remains in the terminating namespace. If that namespace has
        // been recreated, a new Workspace can name the same Secret without using the moved state. So a Workspace counts
        // only if it is the recorded owner, or if it names the old Secret and is being deleted.
        let (namespace, secret) = entry.moved_from.as_ref()?;
        let user = self.of(namespace).iter().find(|user| {
            let is_owner = entry.owner.as_ref().is_some_and(|owner| owner.uid == user.uid);
            is_owner || (user.is_deleted && user.secret.as_ref() == Some(secret))
        })?;
        Some(format!("{namespace}/{}", user.name))
    }

    fn of_state<'a>(&'a self, slot: &Slot) -> impl Iterator<Item = &'a User> + use<'a> {
        let secret = Some(slot.secret());
        self.of(slot.namespace())
            .iter()
            .filter(move |user| user.secret == secret)
    }

    fn of(&self, namespace: &str) -> &[User] {
        self.namespaces.get(namespace).map_or(&[], Vec::as_slice)
    }
}

/// The parts of a Workspace that determine whether it uses a state.
struct User {
    name: String,
    uid: String,
    is_deleted: bool,
    /// Whether its deletion policy is `Destroy`.
    destroys: bool,
    /// `None` if the spec does not form a valid name.
    secret: Option<String>,
}

impl User {
    fn of(workspace: Workspace) -> Self {
        Self {
            secret: state_slot(&workspace).ok().map(|slot| slot.secret()),
            is_deleted: workspace.metadata.deletion_timestamp.is_some(),
            destroys: workspace.effective_deletion_policy() == DeletionPolicy::Destroy,
            name: workspace.metadata.name.unwrap_or_default(),
            uid: workspace.metadata.uid.unwrap_or_default(),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// The state of Workspace `team/app` with the UID `old`.
    fn entry(is_moved: bool) -> StateEntry {
        let (namespace, suffix) = if is_moved {
            ("system", "retained-h1")
        } else {
            ("team", "app")
        };
        let mut metadata = json!({
            "namespace": namespace, "name": format!("tfstate-default-{suffix}"),
            "labels": {"tfstateWorkspace": "default", "tfstateSecretSuffix": suffix},
            "annotations": {"ashlar.dev/workspace": r#"{"name":"app","uid":"old"}"#},
        });
        if is_moved {
            metadata["annotations"]["ashlar.dev/moved-from"] = json!("team/tfstate-default-app");
        }
        StateEntry::from_metadata(&serde_json::from_value(metadata).unwrap()).unwrap()
    }

    fn users(metadata: &Value, spec: &Value) -> StateUsers {
        let item = outline::decode(&json!({"metadata": metadata, "spec": spec}).to_string()).unwrap();
        StateUsers {
            namespaces: [("team".to_owned(), vec![User::of(item)])].into(),
        }
    }

    #[test]
    fn a_deleted_workspace_manages_its_state_only_if_it_destroys_it() {
        for (deleted, policy, expected) in [
            (None, "Retain", true),
            (Some("2026-01-01T00:00:00Z"), "Destroy", true),
            (Some("2026-01-01T00:00:00Z"), "Retain", false),
        ] {
            let metadata = json!({"name": "app", "uid": "old", "deletionTimestamp": deleted});
            let users = users(&metadata, &json!({"deletionPolicy": policy}));
            assert_eq!(
                users.is_managed(&entry(false).slot),
                expected,
                "{metadata} {policy}"
            );
            assert!(!users.is_managed(&entry(true).slot));
        }
    }

    #[test]
    fn a_state_is_used_by_the_workspaces_that_can_write_it() {
        let suffix = |suffix: &str| json!({"state": {"secretSuffix": suffix}});
        let (owner, recreated) = (
            json!({"name": "app", "uid": "old"}),
            json!({"name": "app", "uid": "new"}),
        );
        let other = json!({"name": "other", "uid": "new"});
        let deleted = json!({"name": "other", "uid": "new", "deletionTimestamp": "2026-01-01T00:00:00Z"});
        for (metadata, spec, uses_original, uses_moved) in [
            (&owner, json!({}), true, true),
            (&recreated, json!({}), true, false),
            (&recreated, json!({"source": 1}), true, false),
            (&recreated, suffix("second"), false, false),
            (&recreated, json!({"terraformWorkspace": "staging"}), false, false),
            (&other, json!({}), false, false),
            (&other, suffix("app"), true, false),
            (&deleted, suffix("app"), true, true),
            (&deleted, json!({}), false, false),
        ] {
            let found =
                [false, true].map(|is_moved| users(metadata, &spec).user_of(&entry(is_moved)).is_some());
            assert_eq!(found, [uses_original, uses_moved], "{metadata} {spec}");
        }
    }
}
