//! Determines whether a user or a sync has changed a suspension. Pure.
//!
//! A *sync* is a write by a GitOps tool, which `managedFields` identifies. The *traces* of a sync are the time of that
//! write and, after a client-side apply, the hash of the manifest. A *replacement* overwrites the whole object, as
//! `kubectl replace` does. A *tracker* is a label or annotation that names the tool which manages the Workspace.
//!
//! A suspension is stored in three places:
//!
//! | Part | Writer | Content |
//! |---|---|---|
//! | The *record*, `ashlar.dev/suspension` | The plugin, the console or the Argo CD action | Who, when and why |
//! | The *marker*, `ashlar.dev/last-sync` | The operator | The traces of the syncs that it has seen |
//! | The condition `Suspended`, and `status.internal` | The operator | A copy of the record, which outlasts a replacement |
//!
//! `managedFields` does not show who removed a field. A removal of `spec.suspend` is therefore attributed to a sync if there is a
//! trace that the marker lacks. A user who resumes leaves the marker in place, whereas a replacement of the object removes it.

use ashlar_api::{SUSPENSION, Workspace, escape_prose, truncate_to};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ManagedFieldsEntry;
use kube::{ResourceExt, api::ObjectMeta};
use sha2::{Digest, Sha256};

use crate::{
    cluster::gitops::tracker::{LAST_APPLIED, Tracker, is_sync_manager, trackers},
    workspace::status::conditions::SUSPENDED,
};

/// The name of the marker.
const LAST_SYNC: &str = "ashlar.dev/last-sync";
/// The position of `spec.suspend` in an entry of `managedFields`.
const SUSPEND_FIELD: &str = "/f:spec/f:suspend";
/// In the marker: only syncs own `spec.suspend`, and they can remove it without a new trace.
const SYNCED_FIELD: &str = "synced-field";
/// In the marker: only syncs own `spec.suspend`, and their next server-side apply will have a later time.
const APPLIED_FIELD: &str = "applied-field";
/// The size limit of a record. It leaves room for the resume command in a message that quotes the record.
const MAX_RECORD_BYTES: usize = 400;

/// The state of a Workspace's recorded suspension.
#[derive(Debug, PartialEq)]
pub(crate) enum SuspensionState {
    /// There is no record, so only `spec.suspend` counts.
    Inactive,
    Suspended(Suspension),
    /// A user has ended the suspension, but parts of it remain.
    Resumed,
}

/// A suspension that a user has requested and has not ended.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Suspension {
    /// Such as `by alice at 2027-01-05T10:00:00Z: database migration`. It is escaped and bounded.
    pub(crate) record: String,
    /// Whether `spec.suspend` is explicitly false.
    pub(crate) is_overridden: bool,
    /// Whether the record comes from the state, where a deleted Workspace left it, and is not on this Workspace yet.
    pub(crate) is_inherited: bool,
    /// Whether a GitOps tool manages the Workspace. A sync can then rename or recreate it, so the operator stores the
    /// record with the state when the Workspace is deleted.
    pub(crate) is_tracked: bool,
}

impl Suspension {
    pub(crate) fn message(&self) -> String {
        let record = self.record.trim_end_matches('.');
        let mut message = format!("The Workspace was suspended {record}.");
        if self.is_overridden {
            message += " A sync set spec.suspend to false, which does not resume it.";
        }
        message
    }

    pub(crate) fn advice(&self, command: &str) -> String {
        if self.is_overridden {
            format!("To resume, run `{command}`, or remove the annotation {SUSPENSION}.")
        } else {
            format!("To resume, run `{command}`.")
        }
    }
}

/// Determines whether the recorded suspension still applies. `inherited` is the record that the state's previous Workspace left.
pub(crate) fn assess(workspace: &Workspace, inherited: Option<&str>) -> SuspensionState {
    let metadata = &workspace.metadata;
    let annotation = |key: &str| workspace.annotations().get(key).map(String::as_str);
    let copy = workspace.recorded_suspension();
    // Ignore a record that only a sync has written, unless the status has a copy. Otherwise a record that a user has
    // exported to Git would suspend the Workspace again after every resume.
    let record = annotation(SUSPENSION).filter(|_| copy.is_some() || !is_synced(metadata, SUSPENSION));
    let marker = annotation(&marker_key(metadata));

    let mut conditions = workspace.status.iter().flat_map(|status| &status.conditions);
    let condition = conditions.find(|condition| condition.type_ == SUSPENDED);
    let suspended_since = condition.map(|condition| condition.last_transition_time.0);

    let is_tracked = has_certain_tracker(metadata) || argo_syncs(metadata).next().is_some();
    // The spec decodes an absent field as false, but only a field that is present has an owner.
    let field_owners = owners(metadata, SUSPEND_FIELD);
    let is_field_absent = field_owners.is_empty();
    let suspension = |record: &str| Suspension {
        // Messages put commands in backticks.
        record: truncate_to(&escape_prose(record).replace('`', "'"), MAX_RECORD_BYTES),
        is_overridden: !workspace.spec.suspend && !is_field_absent,
        is_inherited: false,
        is_tracked,
    };

    match (record, marker, copy) {
        // The field is still true, or a sync has set it to false.
        (Some(record), ..) if workspace.spec.suspend || are_syncs(metadata, &field_owners) => {
            SuspensionState::Suspended(suspension(record))
        }
        // A sync may have removed the field.
        (Some(record), ..) if is_field_absent && may_have_synced(metadata, marker) => {
            SuspensionState::Suspended(suspension(record))
        }
        // A sync has replaced the object, which removed both annotations.
        (None, None, Some(copy))
            if is_still_tracked(metadata) && !is_replaced_by_user(metadata, suspended_since) =>
        {
            SuspensionState::Suspended(suspension(copy))
        }
        // Only a Workspace that has never had the condition inherits a record.
        (None, None, None) => match inherited {
            Some(record) if condition.is_none() && is_tracked => SuspensionState::Suspended(Suspension {
                is_inherited: true,
                ..suspension(record)
            }),
            _ => SuspensionState::Inactive,
        },
        _ => SuspensionState::Resumed,
    }
}

/// The name of the marker's annotation.
///
/// A user can export a Workspace to Git together with its marker. Argo CD's self-heal then reverts every change to that
/// annotation, so the operator uses another name, with the suffix `-2`.
pub(super) fn marker_key(metadata: &ObjectMeta) -> String {
    let keys = metadata.annotations.iter().flat_map(|all| all.keys());
    let markers: Vec<_> = keys.filter(|key| key.starts_with(LAST_SYNC)).cloned().collect();
    if let Some(own) = markers.iter().find(|key| !is_synced(metadata, key)) {
        return own.clone();
    }

    match markers.last() {
        Some(exported) => format!("{exported}-2"),
        None => LAST_SYNC.to_owned(),
    }
}

/// The value that the marker must have: the traces, and a word for the way in which a sync could remove `spec.suspend`.
///
/// A replacement and a client-side apply need no word: the first removes the marker, and the second changes the hash of
/// the manifest. The other kinds of sync can remove the field only if syncs are its only owners:
///
/// - A server-side apply updates its time in `managedFields`, which is a new trace. The word is `APPLIED_FIELD`.
/// - Helm's client-side upgrade leaves no trace. The word is `SYNCED_FIELD`.
pub(super) fn marker(metadata: &ObjectMeta) -> String {
    let is_apply = |entry: &ManagedFieldsEntry| entry.operation.as_deref() == Some("Apply");
    let is_client_side_helm =
        |entry: &ManagedFieldsEntry| manager(entry).starts_with("helm") && !is_apply(entry);

    let field_owners = owners(metadata, SUSPEND_FIELD);
    let mut words = traces(metadata);
    if are_syncs(metadata, &field_owners) {
        if field_owners.iter().copied().any(is_client_side_helm) {
            words.push(SYNCED_FIELD.to_owned());
        } else if field_owners.iter().copied().any(is_apply) {
            words.push(APPLIED_FIELD.to_owned());
        }
    }
    words.join(" ")
}

/// The value of the marker that the operator writes first. The final value replaces it after a second.
///
/// The times in `managedFields` have whole seconds, so a server-side apply within the second of the previous one leaves
/// no new trace. The provisional marker therefore says that a sync can remove the field without a trace.
pub(super) fn provisional(marker: &str) -> String {
    marker.replace(APPLIED_FIELD, SYNCED_FIELD)
}

/// The time of each sync manager's last write, and a hash of the manifest that a sync has applied on the client side.
fn traces(metadata: &ObjectMeta) -> Vec<String> {
    let times = syncs(metadata).filter_map(|entry| Some(time(entry)?.to_string()));
    let manifest = metadata
        .annotations
        .as_ref()
        .and_then(|all| all.get(LAST_APPLIED));
    let hash = manifest
        .filter(|_| is_synced(metadata, LAST_APPLIED))
        .map(|text| format!("{:.16}", hex::encode(Sha256::digest(text))));
    times.chain(hash).collect()
}

/// Whether a sync may have removed `spec.suspend`.
fn may_have_synced(metadata: &ObjectMeta, marker: Option<&str>) -> bool {
    let Some(marker) = marker else {
        // Without a marker, every sync since the record was written counts.
        let record_owners = owners(metadata, &annotation_pointer(SUSPENSION));
        let recorded_at = record_owners.into_iter().filter_map(time).min();
        return syncs(metadata).any(|entry| time(entry) >= recorded_at);
    };

    let seen: Vec<_> = marker.split(' ').collect();
    let is_new = |trace: &String| !seen.contains(&trace.as_str());
    seen.contains(&SYNCED_FIELD) || traces(metadata).iter().any(is_new)
}

/// Whether the metadata proves that a tool tracks the Workspace.
///
/// The label `app.kubernetes.io/instance` is no proof, because manifests without any GitOps tool have it too.
fn has_certain_tracker(metadata: &ObjectMeta) -> bool {
    let is_uncertain =
        |tracker: &Tracker| matches!(tracker, Tracker::Application(instance) if !instance.is_certain);
    !trackers(metadata).iter().all(is_uncertain)
}

/// Whether a tool still tracks the Workspace after a replacement. A user's replacement removes the tracker.
///
/// Argo CD can track by a label with any key, which `trackers` may not recognize. Argo CD's field manager continues to
/// own an unchanged label, so its ownership of any label counts too.
fn is_still_tracked(metadata: &ObjectMeta) -> bool {
    has_certain_tracker(metadata)
        || argo_syncs(metadata)
            .any(|entry| owns(entry, "/f:metadata/f:labels") || !trackers(metadata).is_empty())
}

/// Whether `kubectl replace` has set a field since this time, and after every sync.
fn is_replaced_by_user(metadata: &ObjectMeta, since: Option<Timestamp>) -> bool {
    let last_sync = syncs(metadata).filter_map(time).max();
    let mut entries = metadata.managed_fields.iter().flatten();
    entries
        .any(|entry| manager(entry) == "kubectl-replace" && time(entry) >= since && time(entry) > last_sync)
}

/// Whether only syncs own this annotation.
fn is_synced(metadata: &ObjectMeta, key: &str) -> bool {
    are_syncs(metadata, &owners(metadata, &annotation_pointer(key)))
}

fn argo_syncs(metadata: &ObjectMeta) -> impl Iterator<Item = &ManagedFieldsEntry> {
    syncs(metadata).filter(|entry| manager(entry).starts_with("argocd"))
}

fn syncs(metadata: &ObjectMeta) -> impl Iterator<Item = &ManagedFieldsEntry> {
    let entries = metadata.managed_fields.iter().flatten();
    entries.filter(move |entry| is_sync_manager(metadata, entry))
}

/// Whether there are entries, and all of them belong to syncs.
fn are_syncs(metadata: &ObjectMeta, entries: &[&ManagedFieldsEntry]) -> bool {
    !entries.is_empty() && entries.iter().all(|entry| is_sync_manager(metadata, entry))
}

fn owners<'a>(metadata: &'a ObjectMeta, pointer: &str) -> Vec<&'a ManagedFieldsEntry> {
    let entries = metadata.managed_fields.iter().flatten();
    entries.filter(|entry| owns(entry, pointer)).collect()
}

/// `pointer` is a JSON pointer into `fieldsV1`.
fn owns(entry: &ManagedFieldsEntry, pointer: &str) -> bool {
    let fields = entry.fields_v1.as_ref();
    fields.is_some_and(|fields| fields.0.pointer(pointer).is_some())
}

fn manager(entry: &ManagedFieldsEntry) -> &str {
    entry.manager.as_deref().unwrap_or_default()
}

fn time(entry: &ManagedFieldsEntry) -> Option<Timestamp> {
    entry.time.as_ref().map(|time| time.0)
}

fn annotation_pointer(key: &str) -> String {
    format!("/f:metadata/f:annotations/f:{}", key.replace('/', "~1"))
}

#[cfg(test)]
mod tests;
