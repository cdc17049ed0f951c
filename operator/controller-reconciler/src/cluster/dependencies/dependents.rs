//! Finds the Workspaces whose resources may use those of a Workspace that is about to be destroyed.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{DeletionPolicy, Mode, Workspace, WorkspaceKey};
use ashlar_controller_model::{state_record::StateRecord, workspace_ref::WorkspaceRef};
use ashlar_store::kube::StateEntry;
use kube::{Client, ResourceExt};

use super::key_of;
use crate::cluster::{api_errors::failed_to, custom, state_users::list_states};

/// A Workspace in the dependency graph that orders destroys.
#[derive(Clone)]
struct Node {
    key: WorkspaceKey,
    /// The Workspace's namespace and its `shareWith` list. Only dependents there can delay its destroy.
    namespaces: BTreeSet<String>,
    /// The keys of the Workspace and of the former owners of its state.
    names: BTreeSet<String>,
    /// The dependencies in the Workspace's spec.
    declared: BTreeSet<String>,
    /// `status.dependencies`.
    applied: BTreeSet<String>,
    may_have_resources: bool,
    is_destroyed: bool,
}

impl Node {
    fn of(workspace: &Workspace) -> Self {
        let (key, spec, status) = (key_of(workspace), &workspace.spec, workspace.status.as_ref());
        let shared = spec.outputs.iter().flat_map(|outputs| &outputs.share_with);
        Self {
            names: [key.to_string()].into(),
            namespaces: shared.chain([&key.namespace]).cloned().collect(),
            declared: spec
                .dependencies(&key.namespace)
                .iter()
                .map(ToString::to_string)
                .collect(),
            applied: status
                .into_iter()
                .flat_map(|status| status.dependencies.clone())
                .collect(),
            may_have_resources: status.is_some_and(|status| {
                status.run.is_some()
                    || status
                        .state
                        .as_ref()
                        .is_some_and(|state| state.resource_count > 0)
            }),
            is_destroyed: is_destroyed(workspace),
            key,
        }
    }

    fn uses(&self, other: &Self) -> bool {
        other
            .names
            .iter()
            .any(|name| self.declared.contains(name) || self.applied.contains(name))
    }
}

pub(crate) fn is_destroyed(workspace: &Workspace) -> bool {
    match workspace.metadata.deletion_timestamp {
        Some(_) => workspace.spec.deletion_policy == DeletionPolicy::Destroy,
        None => workspace.spec.mode == Mode::Destroy,
    }
}

/// `local` has the Workspaces of the same namespace. States of terminating namespaces are in `rescue_namespace`.
pub(crate) async fn find(
    client: &Client,
    rescue_namespace: Option<&str>,
    workspace: &Workspace,
    local: &[Workspace],
) -> Result<Vec<WorkspaceKey>, String> {
    let moved = match rescue_namespace {
        Some(namespace) => list_states(client, namespace).await?,
        None => Vec::new(),
    };
    let (key, local) = (key_of(workspace), nodes(client, local, &moved).await?);
    let own = local
        .iter()
        .find(|node| node.key == key)
        .cloned()
        .unwrap_or_else(|| Node::of(workspace));
    let mut namespaces = BTreeMap::from([(key.namespace, local)]);
    loop {
        let unread = match find_dependents(&own, &namespaces) {
            Ok(dependents) => return Ok(dependents),
            Err(unread) => unread,
        };
        let workspaces = match custom::list::<Workspace>(client, Some(&unread)).await {
            // The operator does not watch that namespace.
            Err(kube::Error::Api(status)) if status.code == 403 => Vec::new(),
            list => list.map_err(failed_to("list the Workspaces of a dependent namespace"))?,
        };
        namespaces.insert(unread, nodes(client, &workspaces, &moved).await?);
    }
}

/// Builds the nodes of one namespace. After a restore or a handover, only the state Secret lists the dependencies.
async fn nodes(client: &Client, workspaces: &[Workspace], moved: &[StateEntry]) -> Result<Vec<Node>, String> {
    let Some(namespace) = workspaces.first().and_then(ResourceExt::namespace) else {
        return Ok(Vec::new());
    };
    let states = list_states(client, &namespace).await?;
    let mut states = BTreeMap::from_iter(states.iter().map(|state| (state.slot.secret(), state)));
    let uids = BTreeMap::from_iter(
        workspaces
            .iter()
            .map(|workspace| (workspace.name_any(), workspace.uid().unwrap_or_default())),
    );
    states.extend(moved.iter().filter_map(|state| {
        let ((origin, secret), owner) = (state.moved_from.as_ref()?, state.owner.as_ref()?);
        (*origin == namespace && uids.get(&owner.name) == Some(&owner.uid)).then(|| (secret.clone(), state))
    }));
    let secrets = BTreeMap::from_iter(workspaces.iter().filter_map(|workspace| {
        let slot = WorkspaceRef::of(workspace).slot().ok()?;
        Some((workspace.name_any(), slot.secret()))
    }));
    let nodes = workspaces.iter().map(|workspace| {
        let mut node = Node::of(workspace);
        let secret = secrets.get(&node.key.name);
        let state = secret.and_then(|secret| states.get(secret));
        let Some((state, owner)) = state.and_then(|state| Some((state, state.owner.as_ref()?))) else {
            return node;
        };
        let StateRecord {
            dependencies,
            baseline,
            ..
        } = StateRecord::parse(state.record.as_deref());
        let is_inherited = uids.get(&owner.name) != Some(&owner.uid)
            || (owner.name == node.key.name && !baseline.former_owners.is_empty());
        if is_inherited
            && workspace
                .status
                .as_ref()
                .is_none_or(|status| status.state.is_none())
        {
            node.applied.extend(dependencies);
            node.may_have_resources = true;
        }
        // A former owner may still exist. Its name is an alias of this node unless it now uses another state.
        let former = baseline
            .former_owners
            .iter()
            .filter(|name| secrets.get(*name).is_none_or(|other| Some(other) == secret));
        node.names
            .extend(former.map(|name| format!("{namespace}/{name}")));
        node
    });
    Ok(nodes.collect())
}

/// Returns the Workspaces that depend on `own` and may have resources, directly or through dependents without any.
///
/// The error is a namespace that the caller must add to `namespaces` before it calls again.
fn find_dependents(
    own: &Node,
    namespaces: &BTreeMap<String, Vec<Node>>,
) -> Result<Vec<WorkspaceKey>, String> {
    let (mut found, mut seen) = (BTreeSet::new(), BTreeSet::from([&own.key]));
    let mut pending = vec![(own, &own.key)];
    while let Some((used, shown)) = pending.pop() {
        for namespace in &used.namespaces {
            for node in namespaces.get(namespace).ok_or(namespace)? {
                // If an edit has reversed a dependency, follow the applied direction to avoid a deadlock.
                let goes_last = node.is_destroyed && !own.applied.is_disjoint(&node.names);
                if goes_last || !node.uses(used) || !seen.insert(&node.key) {
                    continue;
                }
                // Do not reveal names from a namespace that `own` does not share with: they belong to another tenant.
                let shown = if own.namespaces.contains(namespace) {
                    &node.key
                } else {
                    shown
                };
                if node.may_have_resources {
                    found.insert(shown.clone());
                } else {
                    pending.push((node, shown));
                }
            }
        }
    }
    Ok(found.into_iter().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `text` is `NAMESPACE/NAME` and words: `spec:KEY`, `applied:KEY`, `was:KEY`, `share:NAMESPACE`, `empty` and `destroyed`.
    fn node(text: &str) -> Node {
        let words = Vec::from_iter(text.split(' '));
        let values = |prefix: &str| {
            BTreeSet::from_iter(
                words
                    .iter()
                    .filter_map(|word| Some(word.strip_prefix(prefix)?.to_owned())),
            )
        };
        let (namespace, name) = words[0].split_once('/').unwrap();
        Node {
            key: WorkspaceKey::new(name, None, namespace),
            names: values("was:").into_iter().chain([words[0].to_owned()]).collect(),
            namespaces: values("share:")
                .into_iter()
                .chain([namespace.to_owned()])
                .collect(),
            declared: values("spec:"),
            applied: values("applied:"),
            may_have_resources: !words.contains(&"empty"),
            is_destroyed: words.contains(&"destroyed"),
        }
    }

    #[test]
    fn a_workspace_waits_for_the_resources_that_may_use_it() {
        for (texts, expected) in [
            ("a/net, a/app spec:a/new applied:a/net", "a/app"),
            ("a/net, a/app spec:a/net empty", ""),
            ("a/net, a/facts spec:a/net empty, a/app spec:a/facts", "a/app"),
            ("a/net was:a/old, a/app applied:a/old", "a/app"),
            ("a/net, b/app applied:a/net", ""),
            (
                "a/net share:b, b/facts spec:a/net share:c empty, c/app spec:b/facts",
                "b/facts",
            ),
            ("a/net applied:a/app, a/app spec:a/net destroyed", ""),
            ("a/net applied:a/old, a/app was:a/old spec:a/net destroyed", ""),
            ("a/net applied:a/app, a/app spec:a/net", "a/app"),
            ("a/app spec:a/net, a/net applied:a/app destroyed", "a/net"),
        ] {
            let nodes = Vec::from_iter(texts.split(", ").map(node));
            let of =
                |name: &str| Vec::from_iter(nodes.iter().filter(|node| node.key.namespace == name).cloned());
            let namespaces = BTreeMap::from(["a", "b", "c"].map(|name| (name.to_owned(), of(name))));
            let found = find_dependents(&nodes[0], &namespaces).unwrap();
            assert_eq!(
                Vec::from_iter(found.iter().map(ToString::to_string)).join(" "),
                expected,
                "{texts}"
            );
        }
    }
}
