//! Advises the user if a Workspace and an Argo CD sync wait for each other. Pure.
//!
//! A sync applies its manifests in *waves*, and waits until each wave is healthy before it starts the next. If a
//! Workspace needs a Secret from a later wave, for example, neither can continue. The reconciler asks this module after
//! each decision to wait, and appends the advice to the Workspace's status.
//!
//! Flux and Helm apply all manifests before they wait for any, so they cause no such wait.

use std::collections::BTreeSet;

use ashlar_api::{escape_line, shell_word};
use jiff::{SignedDuration, Timestamp};
use kube::api::ObjectMeta;

use super::{
    application::Application,
    tracker::{Instance, synced_at},
};
use crate::cluster::watches::index::ObjectKey;

/// How long the waiting Workspaces of one Argo CD Application share a *lookup*, which is one read of that Application.
/// This is shorter than their polling interval.
const SHARED_FOR: SignedDuration = SignedDuration::from_secs(10);

/// What a Workspace waits for.
pub(crate) enum Awaited {
    Approval,
    /// The dependents that are not being deleted.
    Dependents(Vec<ObjectKey>),
    /// Referenced objects and dependencies.
    Inputs(BTreeSet<ObjectKey>),
}

/// What the Application shows about a waiting Workspace.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct SyncWait {
    /// Whether the Application is syncing or deleting its objects, so that the advice can change.
    pub(crate) is_active: bool,
    /// Whether a later sync could start to wait for this Workspace. A sync that leaves the Workspace unchanged triggers
    /// no reconcile, so the reconciler must then poll the Application.
    pub(crate) is_exposed: bool,
    /// The advice for the user, in whole sentences.
    pub(crate) advice: Option<String>,
}

/// The earliest time at which a lookup of the Application may have been made and still be reused.
///
/// The lookup must be newer than the last sync or deletion of the Workspace. An older lookup would not show the sync
/// that made that change, so the reconciler would treat the Application as idle.
pub(super) fn oldest_lookup(metadata: &ObjectMeta, now: Timestamp) -> Timestamp {
    let deleted_at = metadata.deletion_timestamp.as_ref().map(|time| time.0);
    let changed_at = synced_at(metadata).max(deleted_at);
    // Kubernetes rounds these times down to a second, so the change may have happened up to a second later.
    let after_change = changed_at.and_then(|time| time.checked_add(SignedDuration::from_secs(1)).ok());

    (now - SHARED_FOR).max(after_change.unwrap_or(Timestamp::MIN))
}

/// Finds out whether the sync of `own`, the Application of `workspace`, keeps that Workspace waiting.
pub(super) fn find(own: &Application, workspace: &ObjectKey, awaited: &Awaited) -> SyncWait {
    let is_awaited = own.workspace(workspace).is_some_and(|entry| entry.is_awaited);
    let advice = match awaited {
        _ if is_awaited => advise_during_sync(own, awaited),
        Awaited::Dependents(dependents) if own.cascades => {
            let listed = dependents.iter().find(|key| own.workspace(key).is_some());
            listed.map(|dependent| delete_first(own, dependent))
        }
        Awaited::Approval | Awaited::Dependents(_) | Awaited::Inputs(_) => None,
    };

    SyncWait {
        is_active: own.is_syncing || own.cascades,
        // A wait for approval needs no polling, because its status message already tells the user how to continue.
        is_exposed: !matches!(awaited, Awaited::Approval),
        advice: advice.as_deref().map(escape_line),
    }
}

/// The advice if the Application is unreadable.
pub(super) fn assume(instance: &Instance, awaited: &Awaited) -> SyncWait {
    let has_dependents = matches!(awaited, Awaited::Dependents(dependents) if !dependents.is_empty());
    SyncWait {
        is_active: false,
        is_exposed: false,
        advice: has_dependents.then(|| {
            format!(
                "If the sync of Application \"{instance}\" waits for this deletion, it updates or deletes no dependent in a \
                 later wave. Delete such a dependent yourself, or run {}",
                sync_without_prune(&instance.to_string())
            )
        }),
    }
}

fn advise_during_sync(own: &Application, awaited: &Awaited) -> Option<String> {
    let owner = &own.key;
    let name = format!("{}/{}", owner.namespace, owner.name);
    match awaited {
        Awaited::Approval => Some(format!(
            "The sync of {owner} waits for this Workspace, and applies no later commit. Approve with the plugin or the Argo CD \
             action, or run `argocd app terminate-op {name}` before you commit an approval."
        )),
        Awaited::Dependents(dependents) => dependents.iter().find_map(|dependent| {
            let entry = own.workspace(dependent)?;
            if entry.requires_pruning {
                return Some(delete_first(own, dependent));
            }
            entry.is_unapplied.then(|| {
                format!(
                    "The sync of {owner} waits for this Workspace, and has not updated {dependent}. Run {}",
                    sync_without_prune(&name)
                )
            })
        }),
        Awaited::Inputs(inputs) => {
            let mut entries = own.entries.iter();
            let entry = entries.find(|entry| entry.is_unapplied && inputs.contains(&entry.key))?;

            let group = &entry.group;
            let input = &entry.key;
            let resource = match &*input.namespace {
                "" => format!("{group}:{}:{}", input.kind, input.name),
                namespace => format!("{group}:{}:{namespace}/{}", input.kind, input.name),
            };

            Some(format!(
                "The sync of {owner} waits for this Workspace, and applies {input} only later. Run `argocd app terminate-op \
                 {name}` and `argocd app sync {name} --resource {}`, and sync again. Give that object a lower sync wave.",
                shell_word(&resource)
            ))
        }
    }
}

fn delete_first(own: &Application, dependent: &ObjectKey) -> String {
    format!(
        "{} deletes {dependent} only after this one. Run `kubectl delete workspaces.ashlar.dev {} -n {}`.",
        own.key, dependent.name, dependent.namespace
    )
}

/// The advice to sync without *pruning*, which is the deletion of objects whose manifests were removed. Such a sync
/// does not wait for the Workspace's deletion. Without `--async`, the command would fail because objects remain to be
/// pruned.
fn sync_without_prune(name: &str) -> String {
    format!(
        "`argocd app terminate-op {name}`, then `argocd app sync {name} --async` without --prune. When the dependents are \
         ready, sync with --prune."
    )
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_recent_lookup_is_reused_unless_it_may_precede_a_sync_or_the_deletion() {
        let time = |second: i64| Timestamp::from_second(second).unwrap();
        let write = |manager: &str, second: i64| json!({"managedFields": [{"manager": manager, "time": time(second)}]});
        for (metadata, expected) in [
            (json!({}), 90),
            (write("argocd-controller", 50), 90),
            (write("argocd-controller", 98), 99),
            (write("ashlar", 98), 90),
            (json!({"deletionTimestamp": time(95)}), 96),
        ] {
            let metadata: ObjectMeta = serde_json::from_value(metadata).unwrap();
            assert_eq!(oldest_lookup(&metadata, time(100)), time(expected));
        }
    }
}
