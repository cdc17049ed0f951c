//! Reads the Workspaces that a Workspace depends on.
//!
//! A Workspace in another namespace is treated as missing unless it lists the reader's namespace in `shareWith`.
//!
//! A *peer* is a direct or indirect dependency with the same source. One commit can change both Workspaces, so the dependent
//! waits until its peers are ready at its own revision.
//!
//! `readiness` judges one dependency, and `sources` compares the sources of two Workspaces. `dependents` searches in
//! the other direction, for a destroy.

pub mod dependents;
mod readiness;
mod sources;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use ashlar_api::{Mode, Reason, Workspace, WorkspaceKey};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    reporting::message::{api_error, join_truncated},
    sources::branch::{Branch, ComparedBranches},
    states::sharing::{observed_serials, shares_with},
};
use kube::{Api, Client, ResourceExt};

use self::{
    readiness::{explains_wait, not_ready_reason, used_outputs},
    sources::SourceRelation,
};
use super::{inputs::output_states::OutputStates, watches::index::ObjectKey};

/// The search of indirect dependencies reads at most this many Workspaces.
const MAX_SEARCHED: usize = 500;
const MAX_MESSAGE_LENGTH: usize = 800;

/// Why the dependencies of a Workspace do not let it proceed.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Blocker {
    /// A dependency is missing or not ready. The value is a message for the status.
    NotReady(String),
    /// The path from the Workspace back to itself.
    Cycle(Vec<WorkspaceKey>),
}

/// What was read about the dependencies of one Workspace.
#[derive(Default)]
pub(crate) struct Dependencies {
    /// The direct dependencies that exist and are visible.
    pub(crate) workspaces: BTreeMap<WorkspaceKey, Workspace>,
    /// The direct dependencies that are missing or not visible.
    pub(crate) missing: Vec<WorkspaceKey>,
    pub(crate) blocker: Option<Blocker>,
    /// The dependencies that a [`Blocker::NotReady`] waits for.
    pub(crate) awaited: Vec<WorkspaceKey>,
    /// The direct and indirect dependencies for which [`explains_wait`] is true.
    pub(crate) explaining: BTreeSet<WorkspaceKey>,
    /// The direct and indirect dependencies, in the format of `status.dependencies`.
    pub(crate) used: BTreeSet<String>,
    pub(crate) peers: Vec<Peer>,
    /// The branches of dependencies that may be the Workspace's own branch under another name. For example, one spec
    /// names `main`, and the other follows the default branch. Only a fetch can compare the two.
    pub(crate) possible_aliases: BTreeSet<Branch>,
    /// The dependencies whose branch is in `possible_aliases`, and has not been compared by a fetch yet.
    pub(crate) possible_peers: BTreeSet<WorkspaceKey>,
    /// The direct and indirect dependencies that wait for another Workspace's deletion, to take over its state.
    pub(crate) successors: BTreeMap<WorkspaceKey, WorkspaceRef>,
    /// Reads the states of the dependencies for their outputs.
    pub(crate) states: OutputStates,
}

/// A direct or indirect dependency with the same source.
pub(crate) struct Peer {
    pub(crate) key: WorkspaceKey,
    pub(crate) generation: Option<i64>,
    pub(crate) revision: Option<String>,
    pub(crate) is_suspended: bool,
    /// Why the peer is not ready, as a phrase such as "is not ready".
    pub(crate) not_ready_reason: Option<String>,
}

impl Peer {
    fn of(key: &WorkspaceKey, workspace: &Workspace) -> Self {
        let mut not_ready_reason = not_ready_reason(workspace, &[]);
        if not_ready_reason.is_none() && !is_planned(workspace) {
            not_ready_reason = Some("has not planned its revision yet".to_owned());
        }

        let source = workspace
            .status
            .as_ref()
            .and_then(|status| status.source.as_ref());
        Self {
            key: key.clone(),
            generation: workspace.metadata.generation,
            revision: source.and_then(|source| source.revision.clone()),
            is_suspended: workspace.is_suspended(),
            not_ready_reason,
        }
    }
}

/// Compares the serial of each peer's state with the serial at which other peers last read its outputs.
///
/// This detects a peer that only looks ready. Suppose that A depends on B, and B on C. Just after C's apply, B is still
/// ready if its own files did not change, although it is about to plan with C's new outputs. A must wait for that.
#[derive(Default)]
struct Serials {
    /// The serial of each peer's own state, by the peer's name.
    saved: BTreeMap<String, i64>,
    /// For each peer, the name and serial of the states from which it has read outputs.
    read: BTreeMap<WorkspaceKey, Vec<(String, i64)>>,
}

impl Serials {
    fn add(&mut self, key: &WorkspaceKey, peer: &Workspace) {
        let state = peer.status.as_ref().and_then(|status| status.state.as_ref());
        if let Some(state) = state {
            self.saved.insert(key.to_string(), state.serial);
        }

        let read = observed_serials(peer).map(|(name, serial)| (name.to_owned(), serial));
        self.read.insert(key.clone(), read.collect());
    }

    /// If the peer `key` has read an outdated state, returns a phrase for [`Peer::not_ready_reason`].
    fn lag_of(&self, key: &WorkspaceKey) -> Option<String> {
        let mut read = self.read.get(key)?.iter();
        let (name, _) = read.find(|(name, serial)| self.saved.get(name) > Some(serial))?;
        Some(format!("has not read the latest outputs of {name} yet"))
    }
}

pub fn key_of(workspace: &Workspace) -> WorkspaceKey {
    WorkspaceKey {
        namespace: workspace.namespace().unwrap_or_default(),
        name: workspace.name_any(),
    }
}

pub(crate) fn watch_key(key: &WorkspaceKey) -> ObjectKey {
    ObjectKey::new("Workspace", &key.namespace, &key.name)
}

/// The key with which to watch for any new Workspace in the namespace. Such a Workspace could take over a deleted
/// Workspace's state.
pub fn new_workspace_key(namespace: &str) -> ObjectKey {
    ObjectKey::new("Workspace", namespace, "")
}

/// Reads a Workspace, if it is in `reader_namespace` or shares its outputs with it. Returns `None` also if the
/// Workspace cannot be decoded, or is in a namespace that the operator does not watch.
async fn visible(
    client: &Client,
    key: &WorkspaceKey,
    reader_namespace: &str,
) -> Result<Option<Workspace>, String> {
    let api = Api::<Workspace>::namespaced(client.clone(), &key.namespace);
    match api.get_opt(&key.name).await {
        Ok(found) => Ok(found.filter(|workspace| {
            key.namespace == reader_namespace || shares_with(workspace, reader_namespace)
        })),
        Err(kube::Error::SerdeError(_)) => Ok(None),
        Err(kube::Error::Api(status)) if status.code == 403 => Ok(None),
        Err(error) => Err(format!("Failed to read Workspace {key}: {}.", api_error(&error))),
    }
}

/// Reads only the direct dependencies, which suffice to resolve variables.
pub(crate) async fn read_direct(client: &Client, workspace: &Workspace) -> Result<Dependencies, String> {
    let own = key_of(workspace);
    let mut dependencies = Dependencies::default();
    let mut waits = Vec::new();

    for key in workspace.spec.dependencies(&own.namespace) {
        let found = visible(client, &key, &own.namespace).await?;
        let problem = match &found {
            None if key.namespace == own.namespace => Some("does not exist".to_owned()),
            None => Some(format!(
                "does not exist, or does not list namespace {} in spec.outputs.shareWith",
                own.namespace
            )),
            Some(dependency) => not_ready_reason(dependency, &used_outputs(workspace, &key)),
        };
        if let Some(problem) = problem {
            waits.push(format!("Waiting for Workspace {key}, which {problem}."));
            dependencies.awaited.push(key.clone());
        }

        match found {
            Some(dependency) => {
                dependencies.workspaces.insert(key, dependency);
            }
            None => dependencies.missing.push(key),
        }
    }

    if !waits.is_empty() {
        let message = join_truncated(&waits, " ", MAX_MESSAGE_LENGTH);
        dependencies.blocker = Some(Blocker::NotReady(message));
    }
    Ok(dependencies)
}

/// Reads the direct and indirect dependencies. `branches` lists the branches that the Workspace's last fetch compared
/// with its own.
pub(crate) async fn read(
    client: &Client,
    workspace: &Workspace,
    branches: &ComparedBranches,
) -> Result<Dependencies, String> {
    let own = key_of(workspace);
    let mut dependencies = read_direct(client, workspace).await?;

    let mut reached = BTreeSet::new();
    let mut peers = BTreeMap::new();
    let mut serials = Serials::default();
    let visit = |key: &WorkspaceKey, other: &Workspace| {
        reached.insert(key.to_string());
        if explains_wait(other) {
            dependencies.explaining.insert(key.clone());
        }
        if awaits_handover(other) {
            dependencies
                .successors
                .insert(key.clone(), WorkspaceRef::of(other));
        }

        let is_peer = match sources::relate(workspace, other) {
            SourceRelation::Same => true,
            SourceRelation::Different => false,
            SourceRelation::PossibleAlias(branch) => {
                let is_same = branches.same.contains(&branch);
                if !is_same && !branches.different.contains(&branch) {
                    dependencies.possible_peers.insert(key.clone());
                }
                dependencies.possible_aliases.insert(branch);
                is_same
            }
        };
        if is_peer {
            peers.insert(key.clone(), Peer::of(key, other));
            serials.add(key, other);
        }
    };
    if let Some(cycle) = search(client, &own, &dependencies.workspaces, visit).await? {
        dependencies.blocker = Some(Blocker::Cycle(cycle));
    }

    dependencies.used = used_names(workspace, &dependencies.workspaces, reached);
    for mut peer in peers.into_values() {
        if peer.not_ready_reason.is_none() {
            peer.not_ready_reason = serials.lag_of(&peer.key);
        }
        dependencies.peers.push(peer);
    }
    Ok(dependencies)
}

/// The names of the direct dependencies, and of the Workspaces in their `status.dependencies`.
///
/// An indirect dependency in another namespace may not be shared with `workspace`. Its name is therefore included only
/// if [`search`] has visited it (`reached`), or if the status of `workspace` already lists it.
fn used_names(
    workspace: &Workspace,
    direct: &BTreeMap<WorkspaceKey, Workspace>,
    mut reached: BTreeSet<String>,
) -> BTreeSet<String> {
    // Resources may still use a Workspace that was removed from a spec.
    if let Some(status) = &workspace.status {
        reached.extend(status.dependencies.clone());
    }

    let own = key_of(workspace);
    let prefix = format!("{}/", own.namespace);
    let is_visible = |name: &&String| name.starts_with(&prefix) || reached.contains(*name);

    let mut used = BTreeSet::new();
    for (key, dependency) in direct {
        let indirect = dependency.status.iter().flat_map(|status| &status.dependencies);
        used.extend(indirect.filter(is_visible).cloned());
        used.insert(key.to_string());
    }
    used.remove(&own.to_string());
    used
}

fn awaits_handover(workspace: &Workspace) -> bool {
    let mut conditions = workspace.status.iter().flat_map(|status| &status.conditions);
    workspace.spec.mode == Mode::Manage
        && workspace.metadata.deletion_timestamp.is_none()
        && conditions.any(|condition| {
            condition.type_ == "Ready" && condition.reason == Reason::AwaitingHandover.as_str()
        })
}

/// Searches the dependencies of `own` breadth first, and returns a shortest cycle back to `own`. Calls `visit` for each
/// dependency that is visible to `own`.
///
/// A cycle can pass through a Workspace that is visible to its own dependent, but not to `own`. The result has a
/// placeholder for such a Workspace, unless that Workspace depends directly on `own`.
async fn search(
    client: &Client,
    own: &WorkspaceKey,
    direct: &BTreeMap<WorkspaceKey, Workspace>,
    mut visit: impl FnMut(&WorkspaceKey, &Workspace),
) -> Result<Option<Vec<WorkspaceKey>>, String> {
    // Each dependency with the namespace of its dependent, because it can be visible to one namespace and not another.
    let mut seen = BTreeSet::new();
    // Each path from `own`, with the dependencies of its last Workspace.
    let mut queue = VecDeque::new();
    for (key, workspace) in direct {
        visit(key, workspace);
        seen.insert((key.clone(), own.namespace.clone()));
        let path = vec![own.clone(), key.clone()];
        queue.push_back((path, workspace.spec.dependencies(&key.namespace)));
    }

    let mut hidden = BTreeSet::new();
    while let Some((path, next)) = queue.pop_front() {
        let Some(last) = path.last() else { continue };
        if last == own {
            return Ok(Some(mask(path, &hidden)));
        }

        for key in next {
            if seen.len() >= MAX_SEARCHED || !seen.insert((key.clone(), last.namespace.clone())) {
                continue;
            }
            let Some(workspace) = visible(client, &key, &last.namespace).await? else {
                continue;
            };

            let dependencies = workspace.spec.dependencies(&key.namespace);
            if key.namespace == own.namespace || shares_with(&workspace, &own.namespace) {
                visit(&key, &workspace);
            } else if !dependencies.contains(own) {
                hidden.insert(key.clone());
            }
            queue.push_back(([&path[..], &[key]].concat(), dependencies));
        }
    }
    Ok(None)
}

fn mask(mut path: Vec<WorkspaceKey>, hidden: &BTreeSet<WorkspaceKey>) -> Vec<WorkspaceKey> {
    for key in &mut path {
        if hidden.contains(key) {
            *key = WorkspaceKey::new("(not shared)", None, "(another namespace)");
        }
    }
    path
}

/// Whether the latest plan has the current inputs. `Ready` does not show this: it stays true during a source check.
fn is_planned(workspace: &Workspace) -> bool {
    let Some(status) = &workspace.status else {
        return false;
    };
    match (&status.plan, &status.inputs) {
        (Some(plan), Some(inputs)) => plan.basis.inputs == inputs.digest,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{InputsStatus, StateStatus, WorkspaceSpec};
    use ashlar_controller_model::states::sharing::observed_state;
    use ashlar_store::Recovered;

    use super::*;

    #[test]
    fn a_peer_lags_until_it_has_read_the_latest_state_of_its_dependency() {
        let [top, left] = ["top", "left"].map(|name| WorkspaceKey::new(name, None, "team"));
        // An earlier release recorded no serial, and a state can be newer than its Workspace's status.
        for (read, expected) in [(Some(4), true), (Some(5), false), (Some(6), false), (None, false)] {
            let [mut producer, mut reader] =
                ["top", "left"].map(|name| Workspace::new(name, WorkspaceSpec::default()));
            producer.status.get_or_insert_default().state = Some(StateStatus {
                serial: 5,
                ..StateStatus::default()
            });
            let observed = Vec::from_iter(read.map(|serial| {
                let mut stored = Recovered::default();
                stored.state.serial = serial;
                observed_state(&top, &stored)
            }));
            reader.status.get_or_insert_default().inputs = Some(InputsStatus {
                observed,
                ..InputsStatus::default()
            });
            let mut serials = Serials::default();
            serials.add(&left, &reader);
            serials.add(&top, &producer);
            assert_eq!(serials.lag_of(&left).is_some(), expected, "{read:?}");
        }
    }
}
