//! Finds the Workspaces whose resources may use those of a Workspace that is about to be destroyed.
//!
//! The destroy waits for these *dependents*, even if they cannot be decoded. A Workspace *consents* to dependents in
//! another namespace by listing that namespace in `spec.outputs.shareWith`. Only its own namespace and those with
//! consent are searched, and each is read when the search reaches it.
//!
//! A state is *handed over* if a user deleted its Workspace but kept the resources for a later Workspace. A state's
//! *former owners* are the Workspaces that were deleted without destroying it. Dependents may still use their names.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{DeletionPolicy, InputKind, Mode, Reason, Workspace, WorkspaceKey, WorkspaceSpec};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    states::{origin, state_record::StateRecord},
};
use ashlar_ownership::outline;
use ashlar_store::{StateOwner, kube::StateEntry};
use kube::{Client, ResourceExt};

use super::{key_of, readiness::explains_wait};
use crate::cluster::{requests::api_errors::failed_to, states::list_states};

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
    /// The dependencies that its applied resources use, from `status.dependencies`.
    applied: BTreeSet<String>,
    /// The Secrets and ConfigMaps that the Workspace takes inputs from.
    reads: BTreeSet<(InputKind, String)>,
    /// Its outputs Secret and ConfigMap.
    writes: BTreeSet<(InputKind, String)>,
    may_have_resources: bool,
    /// Whether the Workspace is in `Destroy` mode, or is being deleted with the policy `Destroy`.
    is_destroyed: bool,
    /// Whether that destroy either ends or raises an alert of its own. A targeted or suspended one may do neither.
    is_ending: bool,
    /// Whether this is a state that was handed over and has no Workspace yet. The key then has the name of its Secret.
    is_handed_over: bool,
}

/// The users of a Workspace's resources.
pub(crate) struct Dependents {
    pub(crate) workspaces: Vec<WorkspaceKey>,
    /// Those of `workspaces` that are being destroyed too, so that the wait for them needs no user.
    pub(crate) being_destroyed: BTreeSet<WorkspaceKey>,
    /// The states that await their next Workspace. The destroy does not wait for these, because that Workspace may never come.
    pub(crate) handed_over: Vec<String>,
}

/// The nodes of each namespace that has been read.
type Namespaces = BTreeMap<String, Vec<Node>>;

/// A namespace that the search has reached, and that [`Namespaces`] lacks.
#[derive(Debug)]
struct UnreadNamespace(String);

impl Node {
    fn of(workspace: &Workspace) -> Self {
        let key = key_of(workspace);
        let spec = &workspace.spec;
        let status = workspace.status.as_ref();
        let shared = spec.outputs.iter().flat_map(|outputs| &outputs.share_with);

        let has_run = status.is_some_and(|status| status.run.is_some());
        let state = status.and_then(|status| status.state.as_ref());
        let has_resources = state.is_some_and(|state| state.resource_count > 0);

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
            reads: input_objects(spec),
            writes: output_objects(workspace),
            may_have_resources: has_resources || has_run || has_state_elsewhere(workspace),
            is_destroyed: is_destroyed(workspace),
            is_ending: is_destroyed(workspace)
                && explains_wait(workspace)
                && (workspace.metadata.deletion_timestamp.is_some() || !spec.suspend),
            is_handed_over: false,
            key,
        }
    }

    /// Returns `None` unless the state was handed over.
    fn of_state(namespace: &str, secret: &str, state: &StateEntry) -> Option<Self> {
        let record = StateRecord::parse(state.record.as_deref());
        record.handed_over.then(|| Self {
            key: WorkspaceKey::new(secret, None, namespace),
            namespaces: BTreeSet::new(),
            names: BTreeSet::new(),
            declared: BTreeSet::new(),
            applied: record.dependencies.into_iter().collect(),
            reads: BTreeSet::new(),
            writes: BTreeSet::new(),
            may_have_resources: true,
            is_destroyed: false,
            is_ending: false,
            is_handed_over: true,
        })
    }

    /// Whether this Workspace has applied a plan that uses `other`.
    fn has_applied(&self, other: &Self) -> bool {
        !self.applied.is_disjoint(&other.names)
    }

    /// Whether this Workspace depends on `other`: in an applied plan, in its spec, or by reading an output object of
    /// `other`.
    fn uses(&self, other: &Self) -> bool {
        self.has_applied(other)
            || !self.declared.is_disjoint(&other.names)
            || (self.key.namespace == other.key.namespace && !self.reads.is_disjoint(&other.writes))
    }
}

pub fn input_objects(spec: &WorkspaceSpec) -> BTreeSet<(InputKind, String)> {
    let mut objects = BTreeSet::new();
    for from in &spec.variables_from {
        objects.insert((from.kind, from.name.clone()));
    }

    let variables = spec.variables.iter().map(|variable| &variable.value_from);
    let environment = spec.env.iter().map(|variable| &variable.value_from);
    let files = spec.credential_files.iter().map(|file| &file.value_from);
    for source in variables.chain(environment).chain(files).flatten() {
        if let Some(key) = &source.secret_key_ref {
            objects.insert((InputKind::Secret, key.name.clone()));
        }
        if let Some(key) = &source.config_map_key_ref {
            objects.insert((InputKind::ConfigMap, key.name.clone()));
        }
    }
    objects
}

/// The objects in its own namespace to which a Workspace writes outputs.
pub fn output_objects(workspace: &Workspace) -> BTreeSet<(InputKind, String)> {
    let mut objects = BTreeSet::new();
    let own = workspace.metadata.namespace.as_deref().unwrap_or_default();
    let outputs = workspace.spec.outputs.as_ref();
    let Some(outputs) = outputs.filter(|outputs| outputs.namespace_or(own) == own) else {
        return objects;
    };

    if let Some(secret) = &outputs.secret_ref {
        objects.insert((InputKind::Secret, secret.name.clone()));
    }
    if let Some(map) = &outputs.config_map_ref {
        objects.insert((InputKind::ConfigMap, map.name.clone()));
    }
    objects
}

/// Whether the Workspace is known to have a state that `status.state` does not describe: in its backend, or in a backup.
pub(crate) fn has_state_elsewhere(workspace: &Workspace) -> bool {
    let status = workspace.status.as_ref();
    let is_reported = status.is_some_and(|status| {
        let failure = status.last_failure.as_ref();
        status.backend.iter().any(|backend| backend.resource_count > 0)
            || failure.is_some_and(|failure| failure.reason == Reason::StateElsewhere.as_str())
    });
    is_reported || (lacks_state(workspace) && origin::has_own_marker(workspace))
}

fn lacks_state(workspace: &Workspace) -> bool {
    workspace
        .status
        .as_ref()
        .is_none_or(|status| status.state.is_none())
}

/// Whether the Workspace's resources are to be destroyed, by a deletion or by `Destroy` mode. The destroy need not be
/// complete.
pub(crate) fn is_destroyed(workspace: &Workspace) -> bool {
    match workspace.metadata.deletion_timestamp {
        Some(_) => workspace.effective_deletion_policy() == DeletionPolicy::Destroy,
        None => workspace.spec.mode == Mode::Destroy,
    }
}

/// Finds the dependents of `workspace`. `local` has the Workspaces of the same namespace. The states of terminating
/// namespaces are in `rescue_namespace`.
pub(crate) async fn find(
    client: &Client,
    rescue_namespace: Option<&str>,
    workspace: &Workspace,
    local: &[Workspace],
) -> Result<Dependents, String> {
    let moved = match rescue_namespace {
        Some(namespace) => list_states(client, namespace).await?,
        None => Vec::new(),
    };

    let key = key_of(workspace);
    let local = nodes(client, &key.namespace, local, &moved).await?;
    let own = local
        .iter()
        .find(|node| node.key == key)
        .cloned()
        .unwrap_or_else(|| Node::of(workspace));

    let mut namespaces = BTreeMap::from([(key.namespace, local)]);
    loop {
        let unread = match find_dependents(&own, &namespaces) {
            Ok(dependents) => return Ok(dependents),
            Err(UnreadNamespace(namespace)) => namespace,
        };
        let others = read_nodes(client, &unread, &moved).await?;
        namespaces.insert(unread, others);
    }
}

/// The namespaces that have lost their consent, but still have a Workspace whose applied resources use `workspace`.
/// `record` is the record in the state of `workspace`.
///
/// They do not delay the destroy, because another tenant could then block it against the owner's will.
pub(crate) async fn find_unshared(
    client: &Client,
    workspace: &Workspace,
    local: &[Workspace],
    record: &StateRecord,
) -> Result<Vec<String>, String> {
    let mut own = Node::of(workspace);

    // The name of a former owner of the state is an alias, unless a Workspace with another state has it now.
    let is_reused = |name: &str| {
        let mut others = local.iter();
        others.any(|other| other.name_any() == name && secret_of(other) != secret_of(workspace))
    };
    for name in &record.baseline.former_owners {
        if !is_reused(name) {
            own.names.insert(format!("{}/{name}", own.key.namespace));
        }
    }

    // A Workspace without resources counts too if it shares its outputs with another namespace, because it can pass
    // values on to Workspaces there.
    let may_use = |node: &Node| node.may_have_resources || (node.namespaces.len() > 1 && !node.is_destroyed);

    let mut found = Vec::new();
    let once_shared: BTreeSet<_> = record.shared_with.iter().collect();
    for namespace in once_shared {
        // A tenant can edit the record, and must not choose the path of a request.
        if !is_namespace_name(namespace) || own.namespaces.contains(namespace) {
            continue;
        }

        let others = read_nodes(client, namespace, &[]).await?;
        if others.iter().any(|node| node.has_applied(&own) && may_use(node)) {
            found.push(namespace.clone());
        }
    }
    Ok(found)
}

fn is_namespace_name(name: &str) -> bool {
    let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
    (1..=63).contains(&name.len()) && name.bytes().all(is_allowed)
}

/// The name of the Workspace's state Secret, unless it would be invalid.
pub(crate) fn secret_of(workspace: &Workspace) -> Option<String> {
    Some(WorkspaceRef::of(workspace).slot().ok()?.secret())
}

async fn read_nodes(client: &Client, namespace: &str, moved: &[StateEntry]) -> Result<Vec<Node>, String> {
    let workspaces = match outline::list(client, namespace).await {
        // The operator does not watch that namespace.
        Err(kube::Error::Api(status)) if status.code == 403 => return Ok(Vec::new()),
        list => list.map_err(failed_to("list the Workspaces of a dependent namespace"))?,
    };
    nodes(client, namespace, &workspaces, moved).await
}

/// Builds the nodes of one namespace. After a restore or a handover, only the state Secret lists the dependencies.
async fn nodes(
    client: &Client,
    namespace: &str,
    workspaces: &[Workspace],
    moved: &[StateEntry],
) -> Result<Vec<Node>, String> {
    let listed = list_states(client, namespace).await?;
    let owners = StateOwners::of(workspaces);
    let mut states: BTreeMap<_, _> = listed.iter().map(|state| (state.slot.secret(), state)).collect();

    // The states of a terminating namespace are in the operator's namespace. One that was handed over stays there until it is adopted.
    let mut unadopted = Vec::new();
    for state in moved {
        let (Some((origin, secret)), Some(owner)) = (&state.moved_from, &state.owner) else {
            continue;
        };
        if origin != namespace {
            continue;
        }

        if owners.exists(owner) {
            states.insert(secret.clone(), state);
        } else {
            unadopted.push((secret, state));
        }
    }

    let mut nodes: Vec<_> = workspaces
        .iter()
        .map(|workspace| owners.node(workspace, &states))
        .collect();

    // A state that no Workspace names is a node if it was handed over.
    let named: BTreeSet<_> = owners.secrets.values().collect();
    let unnamed = states.iter().filter(|(secret, _)| !named.contains(secret));
    let unused = unnamed.map(|(secret, state)| (secret, *state)).chain(unadopted);
    nodes.extend(unused.filter_map(|(secret, state)| Node::of_state(namespace, secret, state)));
    Ok(nodes)
}

/// The UID and the state Secret of each Workspace in a namespace, by its name.
struct StateOwners {
    uids: BTreeMap<String, String>,
    secrets: BTreeMap<String, String>,
}

impl StateOwners {
    fn of(workspaces: &[Workspace]) -> Self {
        let mut uids = BTreeMap::new();
        let mut secrets = BTreeMap::new();
        for workspace in workspaces {
            uids.insert(workspace.name_any(), workspace.uid().unwrap_or_default());
            if let Some(secret) = secret_of(workspace) {
                secrets.insert(workspace.name_any(), secret);
            }
        }
        Self { uids, secrets }
    }

    fn exists(&self, owner: &StateOwner) -> bool {
        self.uids.get(&owner.name) == Some(&owner.uid)
    }

    /// The node of a Workspace, with the dependencies and former owners that its state records.
    fn node(&self, workspace: &Workspace, states: &BTreeMap<String, &StateEntry>) -> Node {
        let mut node = Node::of(workspace);
        let Some(secret) = self.secrets.get(&node.key.name) else {
            return node;
        };
        let Some(state) = states.get(secret) else {
            return node;
        };
        let Some(owner) = &state.owner else { return node };

        let record = StateRecord::parse(state.record.as_deref());
        let former_owners = &record.baseline.former_owners;
        // A Workspace that has inherited a state, but has not yet reported it in its status, takes its dependencies
        // from the state's record.
        let is_inherited = !self.exists(owner) || (owner.name == node.key.name && !former_owners.is_empty());
        if is_inherited && lacks_state(workspace) {
            node.applied.extend(record.dependencies);
            node.may_have_resources = true;
        }

        // A former owner may still exist. Its name is an alias of this node unless it now uses another state.
        for name in former_owners {
            if self.secrets.get(name).is_none_or(|other| other == secret) {
                node.names.insert(format!("{}/{name}", node.key.namespace));
            }
        }
        node
    }
}

/// Finds the dependents of `own`. After an error, the caller must add that namespace to `namespaces` and call again.
fn find_dependents(own: &Node, namespaces: &Namespaces) -> Result<Dependents, UnreadNamespace> {
    let mut workspaces = BTreeSet::new();
    let mut staying = BTreeSet::new();
    let mut handed_over = BTreeSet::new();
    for (node, shown) in users(own, namespaces)? {
        if node.is_handed_over {
            handed_over.insert(shown.to_string());
            continue;
        }

        let would_deadlock = own.is_destroyed && node.is_destroyed && is_deadlock(own, node, namespaces)?;
        if !would_deadlock {
            workspaces.insert(shown.clone());
        }
        if !node.is_ending {
            staying.insert(shown.clone());
        }
    }

    Ok(Dependents {
        being_destroyed: &workspaces - &staying,
        workspaces: workspaces.into_iter().collect(),
        handed_over: handed_over.into_iter().collect(),
    })
}

/// Whether the destroy of `dependent` waits for that of `own` in turn, directly or through other destroys.
///
/// If so, `own` does not wait for `dependent`. A cycle is broken at a reference that was never applied, if it has one.
/// For example, A has applied a plan that uses B, and B only declares a dependency on A. Then B waits for A, but A does
/// not wait for B, so the resources are still destroyed in order.
fn is_deadlock(own: &Node, dependent: &Node, namespaces: &Namespaces) -> Result<bool, UnreadNamespace> {
    let is_applied = dependent.has_applied(own);
    let mut pending = vec![dependent];
    let mut seen = BTreeSet::from([&dependent.key]);

    while let Some(used) = pending.pop() {
        for (node, _) in users(used, namespaces)? {
            // Follow only the Workspaces that are being destroyed too. If `dependent` has applied its reference to
            // `own`, follow only applied references: a cycle with an unapplied one is broken at that reference instead.
            if !node.is_destroyed || (is_applied && !node.has_applied(used)) {
                continue;
            }
            if node.key == own.key {
                return Ok(true);
            }
            if seen.insert(&node.key) {
                pending.push(node);
            }
        }
    }
    Ok(false)
}

/// The Workspaces that depend on `own` and may have resources. The search continues through dependents that have no
/// resources. Each result has the key to report: its own, or, if `own` does not share with its namespace, that of the
/// last Workspace on the way whose namespace `own` does share with.
fn users<'a>(
    own: &'a Node,
    namespaces: &'a Namespaces,
) -> Result<Vec<(&'a Node, &'a WorkspaceKey)>, UnreadNamespace> {
    let mut found = Vec::new();
    let mut seen = BTreeSet::from([&own.key]);
    let mut pending = vec![(own, &own.key)];

    while let Some((used, shown)) = pending.pop() {
        for namespace in &used.namespaces {
            let Some(nodes) = namespaces.get(namespace) else {
                return Err(UnreadNamespace(namespace.clone()));
            };

            for node in nodes {
                // An edit may have reversed a dependency: `node` now declares `own`, but the resources of `own` still
                // use `node`. If `node` is being destroyed too, it waits for `own`, so waiting for it would be a
                // deadlock.
                let goes_last = node.is_destroyed && own.has_applied(node);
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
                    found.push((node, shown));
                } else {
                    pending.push((node, shown));
                }
            }
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests;
