//! Decides when to ask Argo CD, Flux and Helm about a Workspace, and what to ask them. [`crate::cluster::gitops`] makes
//! the requests.
//!
//! A Workspace is *tracked* if one of these tools manages it. Its *owner* is the Application, Kustomization or release,
//! and a *prune* is a deletion by that owner.
//!
//! A tool also prunes a Workspace in order to rename or move it. The resources must then be kept for the *successor*,
//! the Workspace that continues with the same state. The tool's *intent* says whether its objects show *evidence* of a
//! successor.
//!
//! | Function | Question | Asked |
//! |---|---|---|
//! | `complete` | What is the intent, or could the operator read it after a deletion? | For each snapshot |
//! | `expects_successor` | Must the outputs be kept for a successor? | At the end of a deletion |
//! | `read_sync_wait` | Do the Workspace and a sync wait for each other? | After a decision to wait |

use std::collections::BTreeSet;

use ashlar_api::{
    ApprovalPolicy, DISMISSED_WARNINGS, DeletionPolicy, Reason, Safeguards, Workspace, WorkspaceKey,
};
use ashlar_controller_model::kubernetes::workspace_ref::Relocation;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Resource, ResourceExt};

use super::neighbors::Neighbors;
use crate::{
    cluster::{
        dependencies::watch_key,
        gitops::{
            intent::{Deletion, Intent, SuccessorEvidence, TerminatingNamespace},
            sync_wait::{Awaited, SyncWait},
            tracker,
        },
        requests::{api_errors::failed_to, identity::Identity},
        states::list_states,
        watches::index::ObjectKey,
    },
    resolve::objects::flux_source_key,
    workspace::{context::Context, memo::Memo, observation::Observation, obstacles::obstacle::Obstacle},
};

/// How long the destroy of a tracked Workspace waits for a successor, or for evidence of one.
const SUCCESSOR_DELAY: SignedDuration = SignedDuration::from_secs(30);

/// The maximum age of the cached list of all Applications or Kustomizations when a destroy is confirmed.
const MAX_CONFIRMATION_AGE: SignedDuration = SignedDuration::from_secs(60);

/// The name under which the warning about an unreadable owner is dismissed, whatever the owner's kind.
pub(crate) const APPLICATION_UNREADABLE: &str = "ApplicationUnreadable";

/// Why the tools are asked.
#[derive(Clone, Copy)]
pub(super) enum Purpose {
    Decision,
    /// A run holds the lock and waits to apply, so the cached lists of owners must be recent.
    Confirmation,
}

/// The time until which the destroy of a deleted, tracked Workspace waits.
///
/// The wait has two reasons. Argo CD prunes before it applies, so the successor may not exist yet. And every tool
/// updates its own status only after a prune, so that status may still be outdated.
pub(crate) fn successor_deadline(workspace: &Workspace) -> Option<Timestamp> {
    let deleted_at = workspace.metadata.deletion_timestamp.as_ref()?.0;
    if !tracker::is_tracked(&workspace.metadata) {
        return None;
    }
    deleted_at.checked_add(SUCCESSOR_DELAY).ok()
}

/// Completes `neighbors` with what the GitOps tools show.
///
/// If the Workspace is being deleted and that would destroy resources, this sets `intent`. If the Workspace is not
/// being deleted, this sets `is_exposed`, which warns the user that the operator could not read the intent of a
/// deletion.
pub(super) async fn complete(
    context: &Context,
    workspace: &Workspace,
    neighbors: &mut Neighbors,
    memo: &Memo,
    now: Timestamp,
    purpose: Purpose,
) {
    if workspace.metadata.deletion_timestamp.is_none() {
        neighbors.is_exposed = is_exposed(context, workspace).await;
        return;
    }

    // Until the deadline, an owner's status may not show an ordinary prune yet.
    let deadline = successor_deadline(workspace).unwrap_or(now);
    if !is_safeguarded(workspace) || deadline > now {
        return;
    }

    let namespace = match read_terminating_namespace(context, workspace).await {
        Ok(namespace) => namespace,
        Err(error) => {
            neighbors.intent = Intent::Failed(error);
            return;
        }
    };

    // A successor in a terminating namespace is about to be deleted too.
    if neighbors.successor.is_none() || namespace.is_some() {
        let deletion = Deletion {
            workspace,
            local: &neighbors.local,
            terminating: namespace.as_ref(),
            earlier_trackers: &memo.trackers,
            is_recent: false,
            now,
            listed_since: match purpose {
                Purpose::Decision => deadline,
                Purpose::Confirmation => deadline.max(now - MAX_CONFIRMATION_AGE),
            },
        };
        neighbors.intent = context.gitops.intent(&context.client, &deletion).await;
    }
}

/// Whether a deletion would destroy resources, and the safeguards apply to it.
fn is_safeguarded(workspace: &Workspace) -> bool {
    workspace.effective_deletion_policy() == DeletionPolicy::Destroy
        && workspace.spec.mode.changes_infrastructure()
        && workspace.spec.approval.safeguards != Some(Safeguards::Disabled)
}

/// Whether a sync could destroy the resources without approval, because the operator cannot read the Workspace's
/// owner. Returns `None` if the request failed.
async fn is_exposed(context: &Context, workspace: &Workspace) -> Option<bool> {
    let spec = &workspace.spec;
    let destroys_unasked = is_safeguarded(workspace)
        && spec.approval.policy != ApprovalPolicy::Manual
        && !spec.deletion_protection;
    if !destroys_unasked || is_dismissed(workspace, APPLICATION_UNREADABLE) {
        return Some(false);
    }
    context
        .gitops
        .has_unreadable_owner(&context.client, &workspace.metadata)
        .await
}

/// Reads the Workspace's namespace, with the owners of the states that have already been moved out of it.
///
/// Returns `None` unless a tool tracks the Workspace, the namespace is terminating, and the operator is configured to
/// move states out of such a namespace.
async fn read_terminating_namespace(
    context: &Context,
    workspace: &Workspace,
) -> Result<Option<TerminatingNamespace>, String> {
    let options = &context.options;
    if !options.protects_namespaces || !tracker::is_tracked(&workspace.metadata) {
        return Ok(None);
    }

    let name = workspace.namespace().unwrap_or_default();
    let api = Api::<Namespace>::all(context.client.clone());
    let found = api
        .get_metadata_opt(&name)
        .await
        .map_err(failed_to("read the namespace"))?;
    let Some(found) = found.filter(|found| found.metadata.deletion_timestamp.is_some()) else {
        return Ok(None);
    };

    let states = list_states(&context.client, &options.operator_namespace).await?;
    let uid = found.uid().unwrap_or_default();
    let moved = states
        .into_iter()
        .filter(|state| Relocation::is_from(&uid, state));
    Ok(Some(TerminatingNamespace {
        metadata: found.metadata,
        state_owners: moved.filter_map(|state| Some(state.owner?.name)).collect(),
    }))
}

/// Whether an Argo CD sync may be about to create the successor of a Workspace that is deleted without a destroy.
///
/// Such a deletion does not wait for `successor_deadline`, so the owner's status may not show the prune yet. Fails if a
/// request failed.
pub(crate) async fn expects_successor(
    context: &Context,
    workspace: &Workspace,
    local: &[Workspace],
    now: Timestamp,
) -> Result<bool, String> {
    if tracker::application(&workspace.metadata).is_none() {
        return Ok(false);
    }

    let deleted = workspace.metadata.deletion_timestamp.as_ref();
    let deletion = Deletion {
        workspace,
        local,
        terminating: None,
        earlier_trackers: &[],
        is_recent: true,
        now,
        listed_since: deleted.map_or(now, |time| time.0),
    };

    match context.gitops.intent(&context.client, &deletion).await {
        Intent::Failed(error) => Err(error),
        // A Kustomization updates its inventory only after a prune, so it still lists a Workspace that it has just
        // pruned. Only an Application's list counts as evidence here.
        Intent::Desired(SuccessorEvidence::Listed(owner)) => Ok(owner.kind == "Application"),
        Intent::Desired(SuccessorEvidence::MissingWorkspace(..) | SuccessorEvidence::Sibling(_)) => Ok(true),
        _ => Ok(false),
    }
}

fn is_dismissed(workspace: &Workspace, warning: &str) -> bool {
    let names = workspace.annotations().get(DISMISSED_WARNINGS);
    names.is_some_and(|names| names.split(',').any(|name| name.trim() == warning))
}

/// Detects a deadlock with Argo CD: a sync waits for this Workspace, and only a later step of that sync would remove
/// `obstacle`. For example, the Workspace needs a Secret that a later sync wave creates.
pub(crate) async fn read_sync_wait(
    context: &Context,
    workspace: &Workspace,
    observed: &Observation,
    awaited_dependencies: &[WorkspaceKey],
    obstacle: &Obstacle,
) -> SyncWait {
    let Some(instance) = tracker::known_application(&workspace.metadata) else {
        return SyncWait::default();
    };

    let awaited = match obstacle.reason {
        Reason::DependentsExist => Awaited::Dependents(live_dependents(context, observed).await),
        Reason::DependencyNotReady => Awaited::Inputs(awaited_dependencies.iter().map(watch_key).collect()),
        Reason::InputMissing => Awaited::Inputs(missing_inputs(observed)),
        Reason::SourceNotReady => {
            let source = flux_source_key(&observed.key.namespace, &workspace.spec);
            Awaited::Inputs(source.into_iter().collect())
        }
        // No advice is needed in a terminating namespace, where no PlanApproval can be created, or with evidence of a
        // successor. The obstacle's own message then says what to do.
        _ if observed.is_namespace_terminating => return SyncWait::default(),
        _ if obstacle.awaits_approval() && observed.intent.evidence().is_none() => Awaited::Approval,
        _ => return SyncWait::default(),
    };

    context
        .gitops
        .sync_wait(&context.client, workspace, &instance, &awaited)
        .await
}

/// The dependents that are not known to be deleted.
async fn live_dependents(context: &Context, observed: &Observation) -> Vec<ObjectKey> {
    let mut live = Vec::new();
    for key in &observed.dependents {
        let api = Api::<Identity<Workspace>>::namespaced(context.cached_client.clone(), &key.namespace);
        let found = api.get(&key.name).await;
        if !found.is_ok_and(|dependent| dependent.meta().deletion_timestamp.is_some()) {
            live.push(watch_key(key));
        }
    }
    live
}

/// The objects that lack an input of the current task.
fn missing_inputs(observed: &Observation) -> BTreeSet<ObjectKey> {
    match observed.task_inputs() {
        Some(Err(error)) => error.awaited_objects().iter().cloned().collect(),
        Some(Ok(_)) | None => BTreeSet::new(),
    }
}
