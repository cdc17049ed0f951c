//! Finds the Workspaces whose resources may use those of a Workspace that is about to be destroyed.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{DeletionPolicy, InputKind, Mode, Reason, Workspace, WorkspaceKey, WorkspaceSpec};
use ashlar_controller_model::{origin, state_record::StateRecord, workspace_ref::WorkspaceRef};
use ashlar_store::kube::StateEntry;
use kube::{Client, ResourceExt};

use super::key_of;
use crate::cluster::{api_errors::failed_to, outline, state_users::list_states};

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
    /// The Secrets and ConfigMaps that the Workspace takes inputs from.
    reads: BTreeSet<(InputKind, String)>,
    /// Its outputs Secret and ConfigMap.
    writes: BTreeSet<(InputKind, String)>,
    may_have_resources: bool,
    is_destroyed: bool,
    /// Whether this is a state that was handed over and has no Workspace yet. The key then has the name of its Secret.
    is_handed_over: bool,
}

/// The users of a Workspace's resources.
pub(crate) struct Dependents {
    pub(crate) workspaces: Vec<WorkspaceKey>,
    /// The states that await their next Workspace. The destroy does not wait for these, because that Workspace may never come.
    pub(crate) handed_over: Vec<String>,
}

/// The nodes of each namespace that has been read.
type Namespaces = BTreeMap<String, Vec<Node>>;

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
            reads: input_objects(spec),
            writes: output_objects(spec),
            may_have_resources: has_state_elsewhere(workspace)
                || status.is_some_and(|status| {
                    status.run.is_some()
                        || status
                            .state
                            .as_ref()
                            .is_some_and(|state| state.resource_count > 0)
                }),
            is_destroyed: is_destroyed(workspace),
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
            is_handed_over: true,
        })
    }

    fn has_applied(&self, other: &Self) -> bool {
        !self.applied.is_disjoint(&other.names)
    }

    fn uses(&self, other: &Self) -> bool {
        self.has_applied(other)
            || !self.declared.is_disjoint(&other.names)
            || (self.key.namespace == other.key.namespace && !self.reads.is_disjoint(&other.writes))
    }
}

pub fn input_objects(spec: &WorkspaceSpec) -> BTreeSet<(InputKind, String)> {
    let sources = (spec.variables.iter().map(|variable| &variable.value_from))
        .chain(spec.env.iter().map(|variable| &variable.value_from))
        .chain(spec.credential_files.iter().map(|file| &file.value_from));
    let whole = spec.variables_from.iter();
    let mut objects = BTreeSet::from_iter(whole.map(|from| (from.kind, from.name.clone())));
    for source in sources.flatten() {
        let (secret, map) = (source.secret_key_ref.as_ref(), source.config_map_key_ref.as_ref());
        objects.extend(secret.map(|key| (InputKind::Secret, key.name.clone())));
        objects.extend(map.map(|key| (InputKind::ConfigMap, key.name.clone())));
    }
    objects
}

pub fn output_objects(spec: &WorkspaceSpec) -> BTreeSet<(InputKind, String)> {
    let mut objects = BTreeSet::new();
    if let Some(outputs) = &spec.outputs {
        let (secret, map) = (outputs.secret_ref.as_ref(), outputs.config_map_ref.as_ref());
        objects.extend(secret.map(|secret| (InputKind::Secret, secret.name.clone())));
        objects.extend(map.map(|map| (InputKind::ConfigMap, map.name.clone())));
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
    is_reported || (status.is_none_or(|status| status.state.is_none()) && origin::has_own_marker(workspace))
}

pub(crate) fn is_destroyed(workspace: &Workspace) -> bool {
    match workspace.metadata.deletion_timestamp {
        Some(_) => workspace.effective_deletion_policy() == DeletionPolicy::Destroy,
        None => workspace.spec.mode == Mode::Destroy,
    }
}

/// `local` has the Workspaces of the same namespace. States of terminating namespaces are in `rescue_namespace`.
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
            Err(unread) => unread,
        };
        let others = read_nodes(client, &unread, &moved).await?;
        namespaces.insert(unread, others);
    }
}

/// The namespaces that have lost their consent, but still have a Workspace that has applied this one. `record` is that of its state.
///
/// They do not delay the destroy, because another tenant could then block it against the owner's will.
pub(crate) async fn find_unshared(
    client: &Client,
    workspace: &Workspace,
    local: &[Workspace],
    record: &StateRecord,
) -> Result<Vec<String>, String> {
    let mut own = Node::of(workspace);
    let is_reused = |name: &str| {
        let mut others = local.iter();
        others.any(|other| other.name_any() == name && secret_of(other) != secret_of(workspace))
    };
    for name in &record.baseline.former_owners {
        if !is_reused(name) {
            own.names.insert(format!("{}/{name}", own.key.namespace));
        }
    }
    // A Workspace without resources can pass the outputs on to a third namespace.
    let may_use = |node: &Node| node.may_have_resources || (node.namespaces.len() > 1 && !node.is_destroyed);
    // A tenant can edit the record, and must not choose the path of a request.
    let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
    let mut found = Vec::new();
    for namespace in BTreeSet::from_iter(&record.shared_with) {
        let is_valid = (1..=63).contains(&namespace.len()) && namespace.bytes().all(is_allowed);
        if is_valid && !own.namespaces.contains(namespace) {
            let others = read_nodes(client, namespace, &[]).await?;
            if others.iter().any(|node| node.has_applied(&own) && may_use(node)) {
                found.push(namespace.clone());
            }
        }
    }
    Ok(found)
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
    let states = list_states(client, namespace).await?;
    let mut states = BTreeMap::from_iter(states.iter().map(|state| (state.slot.secret(), state)));
    let uids = BTreeMap::from_iter(
        workspaces
            .iter()
            .map(|workspace| (workspace.name_any(), workspace.uid().unwrap_or_default())),
    );
    states.extend(moved.iter().filter_map(|state| {
        let ((origin, secret), owner) = (state.moved_from.as_ref()?, state.owner.as_ref()?);
        (origin == namespace && uids.get(&owner.name) == Some(&owner.uid)).then(|| (secret.clone(), state))
    }));
    let secrets = BTreeMap::from_iter(
        workspaces
            .iter()
            .filter_map(|workspace| Some((workspace.name_any(), secret_of(workspace)?))),
    );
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
    let named = BTreeSet::from_iter(secrets.values());
    // A state that was handed over in a terminating namespace stays in the operator's namespace until it is adopted.
    let unadopted = moved.iter().filter_map(|state| {
        let ((origin, secret), owner) = (state.moved_from.as_ref()?, state.owner.as_ref()?);
        (origin == namespace && uids.get(&owner.name) != Some(&owner.uid)).then_some((secret, state))
    });
    let unnamed = states.iter().filter(|(secret, _)| !named.contains(secret));
    let unused = unnamed.map(|(secret, state)| (secret, *state)).chain(unadopted);
    let handed_over = unused.filter_map(|(secret, state)| Node::of_state(namespace, secret, state));
    Ok(nodes.chain(handed_over).collect())
}

/// Finds the dependents of `own`. The error is a namespace that the caller must add to `namespaces` before it calls again.
fn find_dependents(own: &Node, namespaces: &Namespaces) -> Result<Dependents, String> {
    let (mut workspaces, mut handed_over) = (BTreeSet::new(), BTreeSet::new());
    for (node, shown) in users(own, namespaces)? {
        if node.is_handed_over {
            handed_over.insert(shown.to_string());
        } else if !(own.is_destroyed && node.is_destroyed && is_deadlock(own, node, namespaces)?) {
            workspaces.insert(shown.clone());
        }
    }
    Ok(Dependents {
        workspaces: workspaces.into_iter().collect(),
        handed_over: handed_over.into_iter().collect(),
    })
}

/// Whether the destroy of `dependent` waits for that of `own` in turn, directly or through other destroys.
///
/// A cycle is broken at its references that were never applied, if it has any. The resources are then still destroyed in order.
fn is_deadlock(own: &Node, dependent: &Node, namespaces: &Namespaces) -> Result<bool, String> {
    let is_applied = dependent.has_applied(own);
    let (mut pending, mut seen) = (vec![dependent], BTreeSet::from([&dependent.key]));
    while let Some(used) = pending.pop() {
        for (node, _) in users(used, namespaces)? {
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

/// The Workspaces that depend on `own` and may have resources, directly or through dependents without any. Each comes with the
/// name under which it may be reported.
fn users<'a>(own: &'a Node, namespaces: &'a Namespaces) -> Result<Vec<(&'a Node, &'a WorkspaceKey)>, String> {
    let (mut found, mut seen) = (Vec::new(), BTreeSet::from([&own.key]));
    let mut pending = vec![(own, &own.key)];
    while let Some((used, shown)) = pending.pop() {
        for namespace in &used.namespaces {
            for node in namespaces.get(namespace).ok_or(namespace)? {
                // If an edit has reversed a dependency, follow the applied direction to avoid a deadlock.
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
