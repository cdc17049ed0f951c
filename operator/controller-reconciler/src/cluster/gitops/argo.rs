//! Finds what the Argo CD Applications show about a deleted Workspace.
//!
//! The Workspace's *own* Application is the one that its metadata names. If several may be that one, all of them are `owners`.
//!
//! A *peer* is another Application with the same source, which may have received the manifest in the commit that
//! removed it.
//!
//! The result is a *finding*, which `intent` combines with those of the other tools. Its *evidence* is a sign that the
//! deletion is a rename or a move, and not a removal. An Application *desires* the Workspaces in its manifests, and
//! *compares* when it renders those manifests and updates its status. See the [parent module](super) for the whole
//! procedure.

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

/// What the Workspace's own Application shows.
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
        // Only one of several is the owner, so none of them can show a removal.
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

/// Whether `other` may have received the manifest in the commit that removed it.
fn is_peer(other: &Application, owners: &[&Application], namespace: &str, deletion: &Deletion<'_>) -> bool {
    let is_unrelated =
        other.workspaces().next().is_none() && deletion.is_unrelated_failure(other.failed_since);
    let shares_source = |own: &&Application| own.shared_sources(other).next().is_some();
    !is_unrelated && other.namespaces.contains(namespace) && owners.iter().any(shares_source)
}

/// The Applications that may be the Workspace's own. A tenant can write the status of one with the same name in another namespace.
///
/// An Application with the right name can be for another cluster. Its destination does not rule it out, because Argo CD can also
/// reach its own cluster under an external address.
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
/// Any Application can list such Workspaces, so another tenant could block the destroy with one. Argo CD authorizes an
/// Application's project and destination, so one of the two must match.
fn may_replace(other: &Application, owners: &[&Application], namespace: &str) -> bool {
    other.destination.as_deref().is_none_or(|name| name == namespace)
        || other.project.is_none()
        || owners
            .iter()
            .any(|own| own.project.is_none() || own.project == other.project)
}

/// The evidence in the Workspace's own Application: it has not compared its manifests, still lists the Workspace, or
/// has yet to create another one.
fn find_own_evidence(
    own: &Application,
    workspace: &ObjectKey,
    deletion: &Deletion<'_>,
) -> Option<SuccessorEvidence> {
    if !own.is_compared {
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
    /// Only one that would use the deleted Workspace's state by default.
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

/// Whether a Workspace with this name would use the state of `workspace` without naming it.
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
    // An ApplicationSet deletes `own` without letting it compare the new revision, so compare the times instead.
    if own.deleted_at.is_some() {
        return other.compared_at <= own.deleted_at;
    }

    let deleted = deletion.workspace.metadata.deletion_timestamp.as_ref();
    let times = other.compared_at.zip(deleted);
    let was_compared_earlier = times.is_some_and(|(compared, deleted)| compared < deleted.0);
    let has_other_revision = own.shared_sources(other).any(|(current, seen)| {
        current.revision.is_some() && seen.revision.is_some() && current.revision != seen.revision
    });
    was_compared_earlier && has_other_revision
}
