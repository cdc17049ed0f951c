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
    let own = named.as_deref().zip(instance.as_ref());
    let own = own.and_then(|(named, instance)| find_own(named, instance, &key));
    let mut finding = Finding {
        owner: match own {
            Some(own) if own.is_terminating => Owner::Terminating {
                deletes_objects: own.cascades,
            },
            Some(own) => Owner::Active(own.compared_at),
            None if instance.as_ref().is_some_and(|instance| instance.is_certain) => Owner::Unreadable,
            None => Owner::Untracked,
        },
        ..Finding::default()
    };
    let active = own.filter(|own| !own.is_terminating);
    finding.evidence = active.and_then(|own| match own.is_compared {
        true => find_evidence(own, true, deletion),
        false => Some(Evidence::NotCompared(own.key.clone())),
    });
    if finding.evidence.is_some() {
        return Ok(finding);
    }
    let all = lists.all(client, deletion.listed_since).await?;
    let others = Vec::from_iter(all.iter().filter(|other| is_other_local(other, own)));
    finding.evidence = others.iter().find_map(|other| {
        let is_trusted = may_replace(other, own, &key.namespace);
        find_evidence(other, is_trusted, deletion)
    });
    let behind = active.and_then(|own| others.iter().find(|other| is_behind(other, own, deletion)));
    finding.behind = behind.map(|other| other.key.clone());
    Ok(finding)
}

/// An Application with the right name can be for another cluster. Its destination does not rule it out, because Argo CD can also
/// reach its own cluster under an external address.
pub(super) fn find_own<'a>(
    named: &'a [Application],
    instance: &Instance,
    workspace: &ObjectKey,
) -> Option<&'a Application> {
    let mut named = named.iter().filter(|found| found.is_named_by(instance));
    let listing = named.clone().find(|found| found.workspace(workspace).is_some());
    listing.or_else(|| {
        named.find(|found| instance.is_certain && (found.cluster.is_none() || !found.is_compared))
    })
}

/// Whether `other` is another active Application for this cluster.
fn is_other_local(other: &Application, own: Option<&Application>) -> bool {
    let is_local = other.cluster.is_none() || own.is_some_and(|own| own.cluster == other.cluster);
    is_local && !other.is_terminating && own.is_none_or(|own| own.key != other.key)
}

/// Whether the missing Workspaces of `other` count. Any Application can list them, but Argo CD authorizes its project and its
/// destination, so those of another tenant do not.
fn may_replace(other: &Application, own: Option<&Application>, namespace: &str) -> bool {
    other.destination.as_deref().is_none_or(|name| name == namespace)
        || other.project.is_none()
        || own.is_some_and(|own| own.project.is_none() || own.project == other.project)
}

fn find_evidence(application: &Application, is_trusted: bool, deletion: &Deletion<'_>) -> Option<Evidence> {
    let own = key_of(deletion.workspace);
    let mut names = application
        .workspaces()
        .filter(|entry| entry.is_desired && entry.key.namespace == own.namespace)
        .map(|entry| &entry.key.name);
    if names.clone().any(|name| *name == own.name) {
        return Some(Evidence::Listed(application.key.clone()));
    }
    let missing = names.find(|name| {
        let mut local = deletion.local.iter();
        !local.any(|other| other.metadata.name.as_ref() == Some(*name))
            && (is_trusted || has_default_state(name, deletion.workspace))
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
    let metadata = &deletion.workspace.metadata;
    let times = other.compared_at.zip(metadata.deletion_timestamp.as_ref());
    let differs = |(source, revision): &([String; 2], String)| {
        let mut current = own.revisions.iter();
        current.any(|current| current.0 == *source && current.1 != *revision)
    };
    times.is_some_and(|(compared, deleted)| compared < deleted.0)
        && metadata
            .namespace
            .iter()
            .any(|name| other.namespaces.contains(name))
        && other.revisions.iter().any(differs)
}
