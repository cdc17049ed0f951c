//! Moves the states out of namespaces that are being deleted.
//!
//! Deleting a namespace would delete the Secrets with its states. The chart's admission policies make the namespace
//! controller wait until this module has moved those states to the operator's namespace.
//!
//! A state is moved before its Workspace is destroyed. Nothing can be created in a terminating namespace, so the run that
//! destroys the resources uses the moved state.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use ashlar_api::Workspace;
use ashlar_clock::Instant;
use ashlar_controller_model::{
    kubernetes::workspace_ref::{Relocation, WorkspaceRef},
    reporting::message::{api_error, format_errors},
};
use ashlar_controller_reconciler::{
    cluster::{namespaces::terminating_uid, requests::custom, watches::trigger::Scope},
    resolve::encryption::KeySet,
};
use ashlar_diag::Diags;
use ashlar_store::kube::{
    KeyCopy, OperatorKey, Presence, Slot, SpareKeys, StateCopy, delete_leftovers, delete_unused_leases,
    move_state_with_keys, owned_states,
};
use k8s_openapi::api::rbac::v1::RoleBinding;
use kube::{Api, Client, api::ObjectMeta};
use parking_lot::Mutex;

const INTERVAL: Duration = Duration::from_secs(2);
const MAX_INTERVAL: Duration = Duration::from_secs(30);
/// The start of every moved state's `secret_suffix`.
const MOVED_PREFIX: &str = "retained-h";

pub(super) struct StateRescue {
    pub(super) client: Client,
    pub(super) key: OperatorKey,
    pub(super) presence: Presence,
    pub(super) operator_namespace: String,
    /// The RoleBinding that permits the move in a terminating namespace. It is deleted after the move.
    pub(super) binding: Option<String>,
    pub(super) scopes: Vec<Scope>,
    /// The UID of each terminating namespace that may still have states, by name.
    pub(super) pending: Mutex<BTreeMap<String, String>>,
}

/// The result of an attempt to move states.
#[derive(Clone, Copy, PartialEq)]
enum MoveProgress {
    Done,
    /// A state is locked, so the attempt must be repeated.
    Locked,
}

impl StateRescue {
    pub(super) fn observe(&self, namespace: &ObjectMeta) {
        let name = namespace.name.clone().unwrap_or_default();
        let is_watched = self
            .scopes
            .iter()
            .any(|scope| scope.as_ref().is_none_or(|scope| *scope == name));
        if namespace.deletion_timestamp.is_some() && is_watched && name != self.operator_namespace {
            let uid = namespace.uid.clone().unwrap_or_default();
            self.pending.lock().insert(name, uid);
        } else {
            self.pending.lock().remove(&name);
        }
    }

    /// Moves the states of the pending namespaces, until the future is dropped. Every replica does so, and the lock of
    /// the moved state admits one at a time.
    pub(super) async fn run(self: Arc<Self>) {
        // The time of the next attempt and the delay before it, by namespace UID.
        let mut retries = BTreeMap::<String, (Instant, Duration)>::new();
        // When to delete the unused Leases that runs may have left for moved states. This cleanup is due at the start,
        // and whenever a namespace is done. Each change to a terminating namespace makes it pending again, so another
        // cleanup follows its final removal.
        let mut cleanup_at = Some(Instant::now());
        loop {
            tokio::time::sleep(INTERVAL).await;
            let pending = self.pending.lock().clone();
            retries.retain(|uid, _| pending.values().any(|other| other == uid));

            for (namespace, uid) in pending {
                let (due, delay) = retries.get(&uid).copied().unwrap_or((Instant::now(), INTERVAL));
                if due > Instant::now() {
                    continue;
                }
                match self.rescue(&namespace, &uid).await {
                    Ok(MoveProgress::Done) => {
                        self.pending.lock().remove(&namespace);
                        retries.remove(&uid);
                        cleanup_at = Some(Instant::now());
                        continue;
                    }
                    Ok(MoveProgress::Locked) => {
                        tracing::info!(namespace, "waiting for a state lock in a terminating namespace")
                    }
                    Err(error) => tracing::warn!(
                        namespace,
                        error,
                        "failed to move a state out of a terminating namespace"
                    ),
                }
                retries.insert(uid, (Instant::now() + delay, MAX_INTERVAL.min(delay * 2)));
            }

            if cleanup_at.is_some_and(|due| due <= Instant::now()) {
                let is_clean = self.delete_leases().await;
                cleanup_at = if is_clean {
                    None
                } else {
                    Some(Instant::now() + MAX_INTERVAL)
                };
            }
        }
    }

    /// Deletes the Leases of moved states. Returns true if none remains.
    async fn delete_leases(&self) -> bool {
        let namespace = &self.operator_namespace;
        let deleted = delete_unused_leases(&self.client, &self.presence, namespace, MOVED_PREFIX).await;
        deleted.unwrap_or_else(|diags| {
            tracing::warn!(
                error = format_errors(&diags),
                "failed to delete the Leases of moved states"
            );
            false
        })
    }

    /// Moves the states of a namespace, if it is still terminating, and then deletes the RoleBinding.
    async fn rescue(&self, namespace: &str, uid: &str) -> Result<MoveProgress, String> {
        let failed = |error: kube::Error| api_error(&error);
        let current = terminating_uid(&self.client, namespace).await.map_err(failed)?;
        if current.as_deref() != Some(uid) {
            return Ok(MoveProgress::Done);
        }

        // Also move the states that Workspaces use but do not own yet, as after a migration.
        let used = custom::list::<Workspace>(&self.client, Some(namespace))
            .await
            .map_err(failed)?
            .iter()
            .filter_map(|workspace| WorkspaceRef::of(workspace).slot().ok())
            .collect::<Vec<_>>();
        let moved = self.move_secrets(namespace, uid, used).await;
        if moved.map_err(|diags| format_errors(&diags))? == MoveProgress::Locked {
            return Ok(MoveProgress::Locked);
        }

        if let Some(name) = &self.binding {
            let api = Api::<RoleBinding>::namespaced(self.client.clone(), namespace);
            match api.delete(name, &Default::default()).await {
                Ok(_) => {}
                // The permission comes from the binding itself, so both 403 and 404 mean that it is already deleted.
                Err(kube::Error::Api(status)) if matches!(status.code, 403 | 404) => {}
                Err(error) => return Err(failed(error)),
            }
        }
        Ok(MoveProgress::Done)
    }

    /// Moves or deletes each Secret in the namespace that the admission policy protects from deletion. This moves every
    /// state that has an owner, and also the given `states`.
    async fn move_secrets(
        &self,
        namespace: &str,
        uid: &str,
        mut states: Vec<Slot>,
    ) -> Result<MoveProgress, Diags> {
        let client = &self.client;
        states.extend(owned_states(client, namespace).await?);
        states.sort_by_cached_key(Slot::secret);
        states.dedup();

        // One state must not hold up the others, so errors are returned only after all have been tried.
        let mut results = Vec::new();
        for from in &states {
            results.push(self.move_state(uid, from).await);
        }
        let moved = results.into_iter().collect::<Result<Vec<bool>, Diags>>()?;
        if moved.contains(&false) {
            return Ok(MoveProgress::Locked);
        }

        // Also move the copies of state Secrets, such as a user's backups.
        for copy in StateCopy::list(client, namespace).await? {
            let to = self.target(uid, copy.alias())?;
            let spare = self.spare_keys(copy.source()).await?;
            if !copy.move_to(client, &self.presence, &to, &spare).await? {
                return Ok(MoveProgress::Locked);
            }
        }

        delete_leftovers(client, namespace).await?;
        if !states.is_empty() {
            tracing::info!(
                namespace,
                "moved the states of a terminating namespace to the operator's namespace"
            );
        }
        Ok(MoveProgress::Done)
    }

    /// Moves one state to the operator's namespace. Returns false if the state is locked.
    async fn move_state(&self, namespace_uid: &str, from: &Slot) -> Result<bool, Diags> {
        let to = self.target(namespace_uid, from)?;
        let spare = self.spare_keys(from).await?;
        move_state_with_keys(&self.client, &self.presence, from, &to, &spare).await
    }

    /// The operator's copy of the encryption keys, for use if a user has removed a key too early.
    async fn spare_keys(&self, slot: &Slot) -> Result<SpareKeys, Diags> {
        let copy = KeyCopy::new(&self.client, &self.key, slot).load().await?;
        let keys = copy.and_then(|bytes| KeySet::decode(&bytes));
        Ok(keys.map(|keys| keys.entries()).unwrap_or_default())
    }

    fn target(&self, namespace_uid: &str, from: &Slot) -> Result<Slot, Diags> {
        Relocation::of(&self.operator_namespace, namespace_uid, from).slot(from.workspace())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_suffix_of_a_moved_state_has_the_prefix() {
        let original = Slot::new("team", "default", "app", BTreeMap::new()).unwrap();
        let moved = Relocation::of("system", "uid", &original)
            .slot("default")
            .unwrap();
        assert!(moved.suffix().starts_with(MOVED_PREFIX));
    }
}
