//! Counts the states that no Workspace uses, for the metric `ashlar_retained_states`.
//!
//! Each count lists the metadata of state Secrets and Workspaces from the API server's cache. A state's *owner* is the
//! last Workspace that used it. If the owner is gone, another Workspace may still use the state. The specs of
//! Workspaces show that, so they are read only in the namespaces of such states.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use ashlar_api::Workspace;
use ashlar_controller_model::reporting::message::api_error;
use ashlar_controller_reconciler::{
    cluster::{
        requests::identity::Identity,
        watches::trigger::{Scope, scoped_api},
    },
    workspace::context::Context,
};
use ashlar_ownership::state_users::StateUsers;
use ashlar_store::kube::StateEntry;
use kube::{Client, ResourceExt, api::ListParams};

const INTERVAL: Duration = Duration::from_secs(300);

/// Runs until it is dropped. Every replica counts, so that the metric has no gap when one stops.
pub(super) async fn report(context: Arc<Context>, scopes: Vec<Scope>) {
    loop {
        match count(&context.client, &scopes, &context.options.operator_namespace).await {
            Ok(counts) => context.metrics().retained_states.set(counts),
            Err(error) => tracing::warn!(error = api_error(&error), "failed to count the retained states"),
        }
        ashlar_clock::sleep(INTERVAL).await;
    }
}

async fn count(
    client: &Client,
    scopes: &[Scope],
    operator_namespace: &str,
) -> kube::Result<BTreeMap<String, i64>> {
    let mut entries = without_owner(client, scopes, operator_namespace).await?;

    // `moved_from` names the namespace from which the operator moved a state into its own, and becomes a label of the
    // metric. It comes from an annotation, which a tenant could set to any value. It is therefore trusted only in the
    // operator's namespace.
    for entry in &mut entries {
        if entry.slot.namespace() != operator_namespace {
            entry.moved_from = None;
        }
    }

    // Always export one series, so that a count of zero differs from a missing metric.
    let mut counts = BTreeMap::from([(operator_namespace.to_owned(), 0)]);
    for entry in StateUsers::retained(client, entries).await? {
        *counts.entry(entry.origin().to_owned()).or_insert(0) += 1;
    }
    Ok(counts)
}

/// The states whose owning Workspace does not exist.
async fn without_owner(
    client: &Client,
    scopes: &[Scope],
    operator_namespace: &str,
) -> kube::Result<Vec<StateEntry>> {
    let params = ListParams::default().match_any();
    let mut entries = Vec::new();
    let mut uids = BTreeSet::new();
    for scope in scopes {
        let states = StateEntry::list(client, scope.as_deref(), params.clone()).await;
        entries.extend(permitted(states)?);

        let api = scoped_api::<Identity<Workspace>>(client, scope);
        let workspaces = permitted(api.list(&params).await.map(|list| list.items))?;
        uids.extend(workspaces.iter().filter_map(ResourceExt::uid));
    }

    // The states of deleted namespaces are in the operator's namespace, which may not be watched.
    let is_watched = |scope: &Scope| scope.as_deref().is_none_or(|scope| scope == operator_namespace);
    if !scopes.iter().any(is_watched) {
        let found = permitted(StateEntry::list(client, Some(operator_namespace), params).await)?;
        entries.extend(found.into_iter().filter(|entry| entry.moved_from.is_some()));
    }

    entries.retain(|entry| {
        entry
            .owner
            .as_ref()
            .is_none_or(|owner| !uids.contains(&owner.uid))
    });
    Ok(entries)
}

/// Treats a forbidden list as empty.
///
/// That is expected in two cases:
///
/// - A watched namespace was deleted, together with the operator's permissions in it.
/// - The operator may not list the Secrets of its own namespace. It has that permission only if it is configured to
///   move states there.
fn permitted<T>(list: kube::Result<Vec<T>>) -> kube::Result<Vec<T>> {
    match list {
        Err(kube::Error::Api(status)) if status.code == 403 => Ok(Vec::new()),
        list => list,
    }
}
