//! Orders Workspaces by what they have applied, not only by their specs. Pure.
//!
//! Applied resources can still use a dependency that was removed from the spec. So a dependency enters
//! `status.dependencies` with the first plan that uses it, and leaves only after a plan without it. The destroy of a
//! Workspace waits for every dependent that lists it in that field, even for a dependent that cannot be decoded.
//!
//! A *peer* is a dependency with the same source. A Workspace waits until its peers are ready at its own revision.
//!
//! A namespace has *consent* to depend on a Workspace while `spec.outputs.shareWith` lists it. The state's record also
//! keeps the namespaces that have lost their consent, so that a destroy still finds the dependents there.

use std::collections::BTreeSet;

use ashlar_api::{Mode, PlanKind, Reason, WorkspaceKey, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_model::states::state_record::{MAX_DEPENDENCIES, StateRecord};
use jiff::Timestamp;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::{
    cluster::dependencies::{Blocker, Peer},
    policy::authorship::is_applied,
    workspace::{
        decision::{Decision, Idle},
        observation::{Freshness, ObservedSource},
        read::neighbors::Neighbors,
    },
};

/// How many namespaces a state's record lists after they have lost their consent.
const MAX_FORMER_CONSENTS: usize = 500;

/// A request that a Workspace and its peers check their common source for a new revision, because their revisions
/// differ.
pub(crate) struct SourceCheck {
    /// Identifies the dependencies to ask, and the revisions that differ.
    pub(crate) token: String,
    pub(crate) dependencies: Vec<WorkspaceKey>,
    /// Whether `status.dependencies` has an entry that cannot be removed while the revisions differ.
    delays_removal: bool,
}

impl SourceCheck {
    /// Whether any Workspace waits for the check. Otherwise the next poll is soon enough.
    pub(crate) fn is_awaited(&self, decision: &Decision) -> bool {
        match decision {
            Decision::Wait(obstacle) => matches!(
                obstacle.reason,
                Reason::DependencyNotReady | Reason::DependencyCycle
            ),
            // This Workspace has nothing to do, but the destroy of a former dependency waits for it.
            Decision::Idle(Idle::InSync) => self.delays_removal,
            _ => false,
        }
    }
}

/// The effect of the next plan on `status.dependencies`.
#[derive(Default)]
pub(crate) struct Tracking {
    /// A hash of the dependencies in use, which the next plan records in `status.plannedDependencies`. It is set only
    /// if a dependency is to be removed.
    pub(crate) planned_for: Option<String>,
    /// Whether a dependency is to be removed, and no plan has been created without it yet.
    pub(crate) needs_plan: bool,
}

/// Updates `status.dependencies`. A dependency is added before the apply that can use it.
///
/// A dependency is removed only once a new plan without it is applied or has no changes. An unchanged input digest does
/// not show that it is unused, because a data source can read from a dependency that supplies no input.
///
/// `is_source_current` is false while the fetched revision is not confirmed to be the latest. No dependency is removed
/// until then, because an edit of the spec can come with a commit that has not been fetched yet.
pub(crate) fn track(
    status: &mut WorkspaceStatus,
    mode: Mode,
    neighbors: &Neighbors,
    inputs: Option<&str>,
    is_source_current: bool,
) -> Tracking {
    let (Some(inputs), Some(used), Mode::Manage) = (inputs, &neighbors.used, mode) else {
        return Tracking::default();
    };

    let hash = short_hash(&json!(used));
    let is_planned = status.planned_dependencies.as_ref() == Some(&hash);
    // If the plan without the removed dependencies has taken effect, clear the list. It is refilled from `used` below.
    if is_planned && is_applied(mode, status, inputs) {
        status.dependencies.clear();
        status.planned_dependencies = None;
    }

    let has_plan = status
        .plan
        .as_ref()
        .is_some_and(|plan| plan.kind == PlanKind::Apply && plan.basis.inputs == inputs);
    // Nothing is applied in a cycle, so no dependency is added. The list then still shows the order in which the
    // members were applied, which their destroys need.
    if has_plan && !matches!(neighbors.blocker, Some(Blocker::Cycle(_))) {
        let all: BTreeSet<_> = used.iter().chain(&status.dependencies).cloned().collect();
        status.dependencies = all.into_iter().take(MAX_DEPENDENCIES).collect();
    }

    // Remove nothing while a dependency is missing or not ready, because its status may not list all of its own
    // dependencies.
    let removes = has_unused(status, neighbors) && neighbors.blocker.is_none() && is_source_current;
    Tracking {
        planned_for: removes.then_some(hash),
        needs_plan: removes && !is_planned,
    }
}

/// The next value of [`StateRecord::shared_with`]: the namespaces that have consent, followed by those that once had
/// it. A dependent can outlast the consent of its namespace.
pub(crate) fn consents(spec: &WorkspaceSpec, record: &StateRecord) -> Vec<String> {
    let current: Vec<_> = spec
        .outputs
        .iter()
        .flat_map(|outputs| &outputs.share_with)
        .collect();
    let former = record.shared_with.iter().filter(|name| !current.contains(name));
    let all = current.iter().copied().chain(former.take(MAX_FORMER_CONSENTS));
    all.cloned().collect()
}

/// Whether `status.dependencies` lists a Workspace that the current spec no longer uses.
fn has_unused(status: &WorkspaceStatus, neighbors: &Neighbors) -> bool {
    let used = neighbors.used.as_ref();
    used.is_some_and(|used| status.dependencies.iter().any(|name| !used.contains(name)))
}

fn short_hash(value: &Value) -> String {
    hex::encode(&Sha256::digest(value.to_string())[..8])
}

/// Schedules an immediate fetch if a dependency may follow the same branch, as when one Workspace names `main` and the
/// other follows the default branch. That fetch precedes any plan, and compares the branches.
///
/// While the fetch fails, the Workspace is blocked, because it could otherwise apply a commit before that dependency.
pub(crate) fn await_comparison(neighbors: &mut Neighbors, source: &mut ObservedSource, now: Timestamp) {
    let Some(key) = neighbors.possible_peers.first() else {
        return;
    };

    if let Freshness::PollAt(time) = &mut source.freshness {
        *time = now.min(*time);
    }
    if source.retry_at.is_some() && neighbors.blocker.is_none() {
        neighbors.blocker = Some(Blocker::NotReady(format!(
            "Waiting until the source can be fetched, to find out whether Workspace {key} follows the same branch."
        )));
    }
}

/// Blocks the Workspace until its peers are ready at its own revision. Returns the request to fetch, if a peer has
/// another revision.
pub(crate) fn await_peers(
    neighbors: &mut Neighbors,
    spec: &WorkspaceSpec,
    status: &WorkspaceStatus,
) -> Option<SourceCheck> {
    let revision = status.source.as_ref()?.revision.as_ref()?;

    if neighbors.blocker.is_none() {
        let mut peers = neighbors.peers.iter();
        let awaited = peers.find_map(|peer| Some((&peer.key, reason_to_wait(peer, revision)?)));
        if let Some((key, problem)) = awaited {
            neighbors.blocker = Some(Blocker::NotReady(format!(
                "Waiting for Workspace {key}, which {problem}."
            )));
            neighbors.awaited_dependencies.push(key.clone());
        }
    }

    // No request is sent for a Flux source, because Flux reports its revisions to all Workspaces. None is sent in a
    // cycle either, because its members would overwrite each other's requests endlessly.
    let is_cycle = matches!(neighbors.blocker, Some(Blocker::Cycle(_)));
    if spec.source.source_ref.is_some() || is_cycle {
        return None;
    }
    source_check(neighbors, status, revision)
}

/// Why the peer is not ready at `revision`, as a phrase such as "is not ready".
fn reason_to_wait(peer: &Peer, revision: &str) -> Option<String> {
    if let Some(problem) = &peer.not_ready_reason {
        Some(problem.clone())
    } else if peer.revision.as_deref() == Some(revision) {
        None
    } else if peer.is_suspended {
        Some(format!(
            "is suspended, and has not processed revision {revision:.150}"
        ))
    } else {
        Some(format!(
            "has the same source, but is not at revision {revision:.150}"
        ))
    }
}

/// The request to the peers that have fetched another revision. A peer without a revision is about to fetch anyway.
fn source_check(neighbors: &Neighbors, status: &WorkspaceStatus, revision: &str) -> Option<SourceCheck> {
    let has_other_revision = |peer: &&Peer| peer.revision.as_ref().is_some_and(|other| other != revision);
    let others: Vec<_> = neighbors.peers.iter().filter(has_other_revision).collect();
    if others.is_empty() {
        return None;
    }

    let asked: Vec<_> = others
        .iter()
        .map(|peer| json!([peer.key.to_string(), peer.generation, peer.revision]))
        .collect();
    // After a rollback, the Workspaces can be at the same differing revisions as once before. The token includes the
    // time of the last plan, so that the request does not look like the earlier one.
    let last_plan = status.plan.as_ref().map(|plan| &plan.created_at);
    Some(SourceCheck {
        token: short_hash(&json!([revision, asked, last_plan])),
        dependencies: others.iter().map(|peer| peer.key.clone()).collect(),
        delays_removal: has_unused(status, neighbors),
    })
}

#[cfg(test)]
mod tests;
