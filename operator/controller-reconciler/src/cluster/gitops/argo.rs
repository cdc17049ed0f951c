//! Examines the Argo CD Applications for signs that a deleted Workspace was renamed or moved, and not removed.
//!
//! Such a sign is *evidence*, and the Workspace that takes over is the *successor*. The result is a *finding*, which
//! `intent` combines with the findings of the other tools. See the [parent module](super) for the whole procedure.
//!
//! - The Workspace's *own* Application is the one that the Workspace's metadata names. Several Applications can match
//!   that name, so `owners` lists all candidates.
//! - A *peer* is another Application with the same source. One commit can move a manifest from the own Application to
//!   a peer.
//! - An Application *desires* the Workspaces in its manifests. It *compares* when it renders those manifests and
//!   updates its status.

use ashlar_api::Workspace;
use kube::Client;

use super::{
    application::Application,
    intent::{Deletion, Owner, SuccessorEvidence, ToolFinding},
    lists::Lists,
    tracker::{self, Instance},
};
use crate::cluster::{
    dependencies::{dependents::secret_of, key_of, watch_key},
    watches::index::ObjectKey,
};

/// Returns the finding for Argo CD. It reads the Workspace's own Application first, because evidence there makes the
/// list of all others unnecessary.
pub(super) async fn read(
    lists: &Lists<Application>,
    client: &Client,
    deletion: &Deletion<'_>,
) -> Result<ToolFinding, String> {
    let key = watch_key(&key_of(deletion.workspace));
    let instance = tracker::application(&deletion.workspace.metadata);
    let named = match &instance {
        Some(instance) => Some(lists.named(client, &instance.name, deletion.now).await?),
        None => None,
    };
    let owners = match (&named, &instance) {
        (Some(named), Some(instance)) => find_own(named, instance, &key),
        _ => Vec::new(),
    };

    let mut finding = examine_owners(&owners, instance.as_ref(), &key, deletion);
    if finding.evidence.is_none() {
        let all = lists.all(client, deletion.listed_since).await?;
        examine_others(&mut finding, &all, &owners, &key, deletion);
    }
    Ok(finding)
}

/// Builds the finding from the candidates for the Workspace's own Application. `instance` is the reference to that
/// Application in the Workspace's metadata.
fn examine_owners(
    owners: &[&Application],
    instance: Option<&Instance>,
    workspace: &ObjectKey,
    deletion: &Deletion<'_>,
) -> ToolFinding {
    let owner = match owners {
        [own] if own.deleted_at.is_some() => Owner::Terminating {
            deletes_objects: own.cascades,
        },
        [own] => Owner::Active(own.compared_at),
        [] if !instance.is_some_and(|instance| instance.is_certain) => Owner::Untracked,
        // The named Application was not found, or there are several candidates and the real owner is unknown. In both
        // cases, no Application can confirm a removal.
        _ => Owner::Unreadable,
    };

    let active = || owners.iter().filter(|own| own.deleted_at.is_none());
    let entries = active().flat_map(|own| own.workspaces());
    ToolFinding {
        owner,
        evidence: active().find_map(|own| find_own_evidence(own, workspace, deletion)),
        behind: None,
        desired: entries
            .filter(|entry| entry.is_desired)
            .map(|entry| entry.key.clone())
            .collect(),
        sync_started: active().filter_map(|own| own.sync_started).min(),
    }
}

/// Adds what the other Applications show to a `finding` without evidence.
fn examine_others(
    finding: &mut ToolFinding,
    all: &[Application],
    owners: &[&Application],
    workspace: &ObjectKey,
    deletion: &Deletion<'_>,
) {
    let namespace = &workspace.namespace;
    let others: Vec<_> = all.iter().filter(|other| is_other_local(other, owners)).collect();

    let trusted = others
        .iter()
        .filter(|other| may_replace(other, owners, namespace));
    let entries = trusted.flat_map(|other| other.workspaces());
    let desired = entries.filter(|entry| entry.is_desired && entry.key.namespace == *namespace);
    finding.desired.extend(desired.map(|entry| entry.key.clone()));

    let listed = others.iter().find_map(|other| {
        let trust = if may_replace(other, owners, namespace) {
            Trust::AnyName
        } else {
            Trust::SameStateOnly
        };
        find_listed(other, workspace).or_else(|| find_missing(other, trust, deletion))
    });
    let peers = || {
        others
            .iter()
            .filter(|other| is_peer(other, owners, namespace, deletion))
    };
    let failed = peers().find(|other| other.has_failed);
    finding.evidence = listed.or(failed.map(|other| SuccessorEvidence::NotCompared(other.key.clone())));

    let behind = peers().find(|other| owners.iter().any(|own| is_behind(other, own, deletion)));
    finding.behind = behind.map(|other| other.key.clone());
}

/// Whether the commit that removed the manifest from the own Application may have added it to `other`.
fn is_peer(other: &Application, owners: &[&Application], namespace: &str, deletion: &Deletion<'_>) -> bool {
    // An Application is unrelated if it lists no Workspace, and has been failing since long before the deletion.
    let is_unrelated =
        other.workspaces().next().is_none() && deletion.is_unrelated_failure(other.failed_since);
    let shares_source = |own: &&Application| own.shared_sources(other).next().is_some();
    !is_unrelated && other.namespaces.contains(namespace) && owners.iter().any(shares_source)
}

/// The Applications in `named` that may be the Workspace's own. All candidates are returned, because a tenant can
/// create an Application with the same name in another namespace, and forge its status.
///
/// An Application with the right name can also deploy to another cluster. However, Argo CD can reach its own cluster
/// under an external address too. An Application that lists the Workspace is therefore a candidate, whatever its
/// destination.
pub(super) fn find_own<'a>(
    named: &'a [Application],
    instance: &Instance,
    workspace: &ObjectKey,
) -> Vec<&'a Application> {
    let may_be_own = |found: &&Application| {
        let may_be_local = found.cluster.is_none() || !found.is_compared;
        found.is_named_by(instance)
            && (found.workspace(workspace).is_some() || (instance.is_certain && may_be_local))
    };
    named.iter().filter(may_be_own).collect()
}

/// Whether `other` is another active Application for this cluster.
fn is_other_local(other: &Application, owners: &[&Application]) -> bool {
    let is_local = other.cluster.is_none() || owners.iter().any(|own| own.cluster == other.cluster);
    is_local && other.deleted_at.is_none() && owners.iter().all(|own| own.key != other.key)
}

/// Whether a Workspace that `other` desires, but has not created yet, can count as a successor under any name.
///
/// Any Application can list such a Workspace, so another tenant could use its own Application to block the destroy.
/// Argo CD does restrict which project and destination an Application may use. `other` must therefore have the project
/// of an owner, or the Workspace's namespace as its destination. A missing project or destination counts as a match.
fn may_replace(other: &Application, owners: &[&Application], namespace: &str) -> bool {
    other.destination.as_deref().is_none_or(|name| name == namespace)
        || other.project.is_none()
        || owners
            .iter()
            .any(|own| own.project.is_none() || own.project == other.project)
}

/// Finds evidence in the Workspace's own Application. There is evidence if the Application has not compared its
/// manifests, if it still desires the deleted Workspace, or if it desires another Workspace that does not exist yet.
fn find_own_evidence(
    own: &Application,
    workspace: &ObjectKey,
    deletion: &Deletion<'_>,
) -> Option<SuccessorEvidence> {
    if !own.is_compared || own.has_failed {
        return Some(SuccessorEvidence::NotCompared(own.key.clone()));
    }

    // Shortly after the deletion, the status can still list a Workspace that the sync has pruned.
    let is_stale = deletion.is_recent && own.workspace(workspace).is_some_and(|entry| entry.may_be_pruned);
    let listed = if is_stale {
        None
    } else {
        find_listed(own, workspace)
    };
    listed.or_else(|| find_missing(own, Trust::AnyName, deletion))
}

fn find_listed(application: &Application, workspace: &ObjectKey) -> Option<SuccessorEvidence> {
    let mut entries = application.workspaces();
    let is_listed = entries.any(|entry| entry.is_desired && entry.key == *workspace);
    is_listed.then(|| SuccessorEvidence::Listed(application.key.clone()))
}

/// Which of an Application's missing Workspaces count as possible successors.
#[derive(Clone, Copy, PartialEq)]
enum Trust {
    AnyName,
    /// Only a Workspace whose name would give it the deleted Workspace's state by default.
    SameStateOnly,
}

/// Finds another Workspace in the same namespace that the Application desires, and has not created yet.
fn find_missing(
    application: &Application,
    trust: Trust,
    deletion: &Deletion<'_>,
) -> Option<SuccessorEvidence> {
    let own = key_of(deletion.workspace);
    let mut names = application
        .workspaces()
        .filter(|entry| {
            entry.is_desired && entry.key.namespace == own.namespace && entry.key.name != own.name
        })
        .map(|entry| &entry.key.name);
    let missing = names.find(|name| {
        deletion.is_missing(name) && (trust == Trust::AnyName || has_default_state(name, deletion.workspace))
    })?;
    Some(SuccessorEvidence::MissingWorkspace(
        application.key.clone(),
        missing.clone(),
    ))
}

/// Whether a Workspace called `name`, with the default state settings, would use the same state as `workspace`.
fn has_default_state(name: &str, workspace: &Workspace) -> bool {
    let mut other = Workspace::new(name, Default::default());
    other.metadata.namespace = workspace.metadata.namespace.clone();
    other.spec.terraform_workspace = workspace.spec.terraform_workspace.clone();
    secret_of(&other) == secret_of(workspace)
}

/// Whether `other` has not yet compared the revision for which `own` pruned the Workspace.
///
/// Each Application polls its repository separately, so one commit can reach the next owner minutes after the prune.
fn is_behind(other: &Application, own: &Application, deletion: &Deletion<'_>) -> bool {
    let mut shared = own.shared_sources(other);
    // An ApplicationSet deletes `own` before `own` has seen the new revision, so the revisions show nothing. Instead,
    // `other` is behind if its last comparison or hydration is no later than that deletion.
    if let Some(deleted) = own.deleted_at {
        return other.compared_at <= Some(deleted)
            || shared.any(|(_, seen)| seen.awaits_hydration_after(deleted));
    }
    if shared.any(|(current, seen)| seen.awaits_hydration(current.revision.as_deref())) {
        return true;
    }

    let deleted = deletion.workspace.metadata.deletion_timestamp.as_ref();
    let times = other.compared_at.zip(deleted);
    let was_compared_earlier = times.is_some_and(|(compared, deleted)| compared < deleted.0);
    let has_other_revision = own.shared_sources(other).any(|(current, seen)| {
        current.revision.is_some() && seen.revision.is_some() && current.revision != seen.revision
    });
    was_compared_earlier && has_other_revision
}
