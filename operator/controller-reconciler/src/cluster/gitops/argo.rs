//! Finds what the Argo CD Applications show about a deleted Workspace.

use ashlar_api::Workspace;
use kube::Client;

use super::{
    application::Application,
    intent::{Deletion, Evidence, Finding, Owner},
    lists::Lists,
    tracker::{self, Instance},
};
use crate::cluster::{
    dependencies::{dependents::secret_of, key_of, watch_key},
    index::ObjectKey,
};

/// Reads the Workspace's own Application first, because evidence there makes the list of all others unnecessary.
pub(super) async fn read(
    lists: &Lists<Application>,
    client: &Client,
    deletion: &Deletion<'_>,
) -> Result<Finding, String> {
    let key = watch_key(&key_of(deletion.workspace));
    let instance = tracker::application(&deletion.workspace.metadata);
    let named = match &instance {
        Some(instance) => Some(lists.named(client, &instance.name, deletion.now).await?),
        None => None,
    };
    let tracked = named.as_deref().zip(instance.as_ref());
    let owners = tracked.map_or_else(Vec::new, |(named, instance)| find_own(named, instance, &key));
    let mut finding = Finding {
        owner: match owners[..] {
            [own] if own.deleted_at.is_some() => Owner::Terminating {
                deletes_objects: own.cascades,
            },
            [own] => Owner::Active(own.compared_at),
            [] if !instance.as_ref().is_some_and(|instance| instance.is_certain) => Owner::Untracked,
            // Only one of several is the owner, so none of them can show a removal.
            _ => Owner::Unreadable,
        },
        ..Finding::default()
    };
    for own in owners.iter().filter(|own| own.deleted_at.is_none()) {
        finding.evidence = finding
            .evidence
            .or_else(|| find_own_evidence(own, &key, deletion));
        let desired = own.workspaces().filter(|entry| entry.is_desired);
        finding.desired.extend(desired.map(|entry| entry.key.clone()));
        finding.sync_started = finding.sync_started.into_iter().chain(own.sync_started).min();
    }
    if finding.evidence.is_some() {
        return Ok(finding);
    }
    let all = lists.all(client, deletion.listed_since).await?;
    let others = Vec::from_iter(all.iter().filter(|other| is_other_local(other, &owners)));
    let trusted = others
        .iter()
        .filter(|other| may_replace(other, &owners, &key.namespace));
    let entries = trusted.flat_map(|other| other.workspaces());
    let local = entries.filter(|entry| entry.is_desired && entry.key.namespace == key.namespace);
    finding.desired.extend(local.map(|entry| entry.key.clone()));
    // These may have received the manifest in the commit that removed it.
    let mut peers = others.iter().filter(|other| {
        let is_unrelated =
            other.workspaces().next().is_none() && deletion.is_unrelated_failure(other.failed_since);
        !is_unrelated
            && other.namespaces.contains(&key.namespace)
            && owners
                .iter()
                .any(|own| own.shared_sources(other).next().is_some())
    });
    let desired = others.iter().find_map(|other| {
        let is_trusted = may_replace(other, &owners, &key.namespace);
        find_listed(other, &key).or_else(|| find_missing(other, is_trusted, deletion))
    });
    let failed = peers.clone().find(|other| other.has_failed);
    finding.evidence = desired.or(failed.map(|other| Evidence::NotCompared(other.key.clone())));
    let behind = peers.find(|other| owners.iter().any(|own| is_behind(other, own, deletion)));
    finding.behind = behind.map(|other| other.key.clone());
    Ok(finding)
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
    Vec::from_iter(named.iter().filter(|found| {
        let may_be_local = found.cluster.is_none() || !found.is_compared;
        found.is_named_by(instance)
            && (found.workspace(workspace).is_some() || (instance.is_certain && may_be_local))
    }))
}

/// Whether `other` is another active Application for this cluster.
fn is_other_local(other: &Application, owners: &[&Application]) -> bool {
    let is_local = other.cluster.is_none() || owners.iter().any(|own| own.cluster == other.cluster);
    is_local && other.deleted_at.is_none() && owners.iter().all(|own| own.key != other.key)
}

/// Whether the missing Workspaces of `other` count. Any Application can list them, but Argo CD authorizes its project and its
/// destination, so those of another tenant do not.
fn may_replace(other: &Application, owners: &[&Application], namespace: &str) -> bool {
    other.destination.as_deref().is_none_or(|name| name == namespace)
        || other.project.is_none()
        || owners
            .iter()
            .any(|own| own.project.is_none() || own.project == other.project)
}

fn find_own_evidence(own: &Application, workspace: &ObjectKey, deletion: &Deletion<'_>) -> Option<Evidence> {
    if !own.is_compared {
        return Some(Evidence::NotCompared(own.key.clone()));
    }
    let is_stale = deletion.is_recent && own.workspace(workspace).is_some_and(|entry| entry.may_be_pruned);
    let listed = find_listed(own, workspace).filter(|_| !is_stale);
    listed.or_else(|| find_missing(own, true, deletion))
}

fn find_listed(application: &Application, workspace: &ObjectKey) -> Option<Evidence> {
    let mut entries = application.workspaces();
    let is_listed = entries.any(|entry| entry.is_desired && entry.key == *workspace);
    is_listed.then(|| Evidence::Listed(application.key.clone()))
}

fn find_missing(application: &Application, is_trusted: bool, deletion: &Deletion<'_>) -> Option<Evidence> {
    let own = key_of(deletion.workspace);
    let mut names = application
        .workspaces()
        .filter(|entry| {
            entry.is_desired && entry.key.namespace == own.namespace && entry.key.name != own.name
        })
        .map(|entry| &entry.key.name);
    let missing = names.find(|name| {
        deletion.is_missing(name) && (is_trusted || has_default_state(name, deletion.workspace))
    })?;
    Some(Evidence::MissingWorkspace(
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

/// Each Application polls its repository separately, so one commit can reach the next owner minutes after the prune.
fn is_behind(other: &Application, own: &Application, deletion: &Deletion<'_>) -> bool {
    // An ApplicationSet deletes an Application for a revision that this one has never compared.
    if own.deleted_at.is_some() {
        return other.compared_at <= own.deleted_at;
    }
    let deleted = deletion.workspace.metadata.deletion_timestamp.as_ref();
    let times = other.compared_at.zip(deleted);
    times.is_some_and(|(compared, deleted)| compared < deleted.0)
        && own.shared_sources(other).any(|(current, seen)| {
            current.revision.is_some() && seen.revision.is_some() && current.revision != seen.revision
        })
}
