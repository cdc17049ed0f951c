//! Finds a Workspace that looks like the successor of a deleted one, but has another state and so creates the resources again.
//!
//! A *successor* is the Workspace that continues with the state after a rename or a move. If a user gets its state
//! wrong, the deleted Workspace destroys the resources while the new one creates duplicates. So such a lookalike counts
//! as *evidence* against the destroy, which then needs approval. The [parent module](super) calls `find` if the GitOps
//! tools themselves show no evidence.

use ashlar_api::Workspace;
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    reporting::bookkeeping::{Bookkeeping, RecordedEvidence},
};
use ashlar_status::released_text::{self, still_desired::ReleasedEvidence};
use jiff::{SignedDuration, Timestamp};
use kube::{Api, Client, Resource, ResourceExt, api::ObjectMeta};

use super::{
    intent::{Deletion, SuccessorEvidence, ToolFinding, still_desired},
    tracker::is_name,
};
use crate::cluster::{
    dependencies::{dependents::secret_of, key_of, watch_key},
    requests::{api_errors::failed_to, identity::Identity},
    watches::index::ObjectKey,
};

/// The age limit of a successor. A Workspace that was created more than this long before the deletion, or before the
/// sync that caused it, does not come from the same commit.
const MAX_AGE: SignedDuration = SignedDuration::from_secs(600);

/// Searches the namespace for a renamed Workspace. If there is none, searches other namespaces for a Workspace that has
/// the same name and that the manifests of a GitOps tool contain.
pub(super) async fn find(
    client: &Client,
    findings: &[ToolFinding],
    deletion: &Deletion<'_>,
) -> Result<Option<SuccessorEvidence>, String> {
    let sync_started = findings.iter().filter_map(|finding| finding.sync_started).min();
    if let Some(evidence) = find_renamed(deletion, sync_started) {
        return Ok(Some(evidence));
    }

    let own = key_of(deletion.workspace);
    for key in findings.iter().flat_map(|finding| &finding.desired) {
        if key.name != own.name || key.namespace == own.namespace || !is_name(&key.namespace) {
            continue;
        }

        let api = Api::<Identity<Workspace>>::namespaced(client.clone(), &key.namespace);
        let is_successor = match api.get(&key.name).await {
            Ok(found) => is_new(key, found.meta(), deletion, sync_started),
            // The manifests contain that Workspace, but the tool has not created it yet.
            Err(kube::Error::Api(status)) if status.code == 404 => true,
            Err(kube::Error::Api(status)) if status.code == 403 => false,
            Err(error) => return Err(failed_to("read a Workspace in another namespace")(error)),
        };
        if is_successor {
            return Ok(Some(SuccessorEvidence::OtherState {
                successor: key.clone(),
                correction: None,
            }));
        }
    }
    Ok(None)
}

/// Finds a Workspace whose `secretSuffix` is the deleted Workspace's name, although the deleted Workspace's state has
/// another suffix or Terraform workspace.
///
/// This is a likely mistake in a second rename. Suppose that `a` was renamed to `b`, which keeps the suffix `a`. When
/// renaming `b` to `c`, the user sets the suffix `b`, although the state still has the suffix `a`.
fn find_renamed(deletion: &Deletion<'_>, sync_started: Option<Timestamp>) -> Option<SuccessorEvidence> {
    let own = deletion.workspace;
    let terraform_workspace = &own.spec.terraform_workspace;
    let found = deletion.local.iter().find(|other| {
        let state = other.spec.state.as_ref();
        let is_candidate = state.is_some_and(|state| state.secret_suffix == Some(own.name_any()))
            && other.metadata.deletion_timestamp.is_none()
            && secret_of(other) != secret_of(own)
            && !is_older(&other.metadata, &own.metadata);
        if !is_candidate {
            return false;
        }

        // The Terraform workspaces of one configuration ordinarily share a suffix. A candidate with another Terraform
        // workspace therefore counts only if it is new.
        other.spec.terraform_workspace == *terraform_workspace
            || is_new(
                &watch_key(&key_of(other)),
                &other.metadata,
                deletion,
                sync_started,
            )
    })?;

    let slot = WorkspaceRef::of(own).slot().ok()?;
    let mut correction = format!("spec.state.secretSuffix {:?}", slot.suffix());
    if found.spec.terraform_workspace != *terraform_workspace {
        correction += &format!(" and spec.terraformWorkspace {terraform_workspace:?}");
    }
    Some(SuccessorEvidence::OtherState {
        successor: watch_key(&key_of(found)),
        correction: Some(correction),
    })
}

fn is_older(other: &ObjectMeta, own: &ObjectMeta) -> bool {
    match (&other.creation_timestamp, &own.creation_timestamp) {
        (Some(other), Some(own)) => other < own,
        _ => false,
    }
}

/// Whether the Workspace `key` is recent enough to come from the commit that removed the deleted one.
///
/// The age is measured from the start of the sync, if that is earlier than the deletion. With Argo CD's `PruneLast`,
/// one sync can create a Workspace and delete its predecessor hours later.
fn is_new(
    key: &ObjectKey,
    other: &ObjectMeta,
    deletion: &Deletion<'_>,
    sync_started: Option<Timestamp>,
) -> bool {
    // A later sync overwrites `sync_started`, so the same Workspace would then seem too old. A Workspace that was found
    // once therefore remains a lookalike.
    if was_lookalike(key, deletion.workspace) {
        return true;
    }

    let own = &deletion.workspace.metadata;
    // Ignore a sync that started before the deleted Workspace existed. That sync created it, and did not also replace
    // it.
    let sync_started =
        sync_started.filter(|started| own.creation_timestamp.iter().all(|time| time.0 < *started));
    let deleted_at = own.deletion_timestamp.iter().map(|time| time.0);
    let removal_began = deleted_at.chain(sync_started).min();

    match (&other.creation_timestamp, removal_began) {
        (Some(created), Some(began)) => began.duration_since(created.0) <= MAX_AGE,
        _ => true,
    }
}

/// Whether the last reconcile of the `deleted` Workspace found `key` to look like its successor.
fn was_lookalike(key: &ObjectKey, deleted: &Workspace) -> bool {
    let Some(status) = &deleted.status else {
        return false;
    };
    let Some(condition) = still_desired(status) else {
        return false;
    };

    match Bookkeeping::read(status).evidence {
        Some(RecordedEvidence::Lookalike(recorded)) => recorded == *key,
        Some(RecordedEvidence::Other) => false,
        None => match released_text::still_desired::parse(&condition.message) {
            Some(ReleasedEvidence::Lookalike { namespace, name }) => {
                key.namespace == namespace && key.name == name
            }
            Some(ReleasedEvidence::Other) => false,
            // An older CRD has dropped the record. That must not end the evidence and start the destroy.
            None => true,
        },
    }
}
