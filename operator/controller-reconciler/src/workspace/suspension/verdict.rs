//! Determines whether a user or a sync has changed a suspension. Pure.
//!
//! | Part | Writer | Content |
//! |---|---|---|
//! | The *record*, `ashlar.dev/suspension` | The plugin, the console or the Argo CD action | Who, when and why |
//! | The *marker*, `ashlar.dev/last-sync` | The operator | The traces of the syncs that it has seen |
//! | The condition `Suspended`, and `status.internal` | The operator | A copy of the record, which outlasts a replacement |
//!
//! A removal has no field manager. It is attributed to a sync if there is a trace that the marker lacks. A user who resumes
//! leaves the marker in place, whereas a replacement removes it.

use ashlar_api::{SUSPENSION, Workspace, escape_prose};
use ashlar_controller_model::message::truncate_to;
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ManagedFieldsEntry;
use kube::{ResourceExt, api::ObjectMeta};
use sha2::{Digest, Sha256};

use crate::{
    cluster::gitops::tracker::{LAST_APPLIED, Tracker, is_sync_manager, trackers},
    workspace::status::conditions::SUSPENDED,
};

const LAST_SYNC: &str = "ashlar.dev/last-sync";
const FIELD: &str = "/f:spec/f:suspend";
/// In the marker: only syncs own `spec.suspend`, and they can remove it without a new trace.
const SYNCED_FIELD: &str = "synced-field";
/// In the marker: only syncs own `spec.suspend`, and their next server-side apply will have a later time.
const APPLIED_FIELD: &str = "applied-field";
/// Leaves room for the command in a message.
const MAX_RECORD_BYTES: usize = 400;

#[derive(Debug, PartialEq)]
pub(crate) enum Verdict {
    /// There is no record, so only `spec.suspend` counts.
    Inactive,
    Suspended(Suspension),
    /// A user has ended the suspension, but parts of it remain.
    Resumed,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Suspension {
    /// Such as `by alice at 2027-01-05T10:00:00Z: database migration`. It is escaped and bounded.
    pub(crate) record: String,
    /// Whether `spec.suspend` is explicitly false.
    pub(crate) is_overridden: bool,
    /// Whether only the state has the record so far.
    pub(crate) is_inherited: bool,
    /// Whether a sync can rename or recreate the Workspace, so that its deletion must store the record with the state.
    pub(crate) is_tracked: bool,
}

impl Suspension {
    pub(crate) fn message(&self) -> String {
        let message = format!(
            "The Workspace was suspended {}.",
            self.record.trim_end_matches('.')
        );
        match self.is_overridden {
            true => message + " A sync set spec.suspend to false, which does not resume it.",
            false => message,
        }
    }

    pub(crate) fn advice(&self, command: &str) -> String {
        match self.is_overridden {
            true => format!("To resume, run `{command}`, or remove the annotation {SUSPENSION}."),
            false => format!("To resume, run `{command}`."),
        }
    }
}

/// `inherited` is the record that the previous Workspace of the state has left.
pub(crate) fn assess(workspace: &Workspace, inherited: Option<&str>) -> Verdict {
    let (metadata, copy) = (&workspace.metadata, workspace.recorded_suspension());
    let value = |key: &str| workspace.annotations().get(key).map(String::as_str);
    // A record that was exported to Git would otherwise return after every resume.
    let record = value(SUSPENSION).filter(|_| copy.is_some() || !is_synced(metadata, SUSPENSION));
    let marker = value(&marker_key(metadata));
    let is_tracked = has_certain_tracker(metadata) || argo_syncs(metadata).next().is_some();
    // The spec decodes an absent field as false, but only a field that is present has an owner.
    let field = owners(metadata, FIELD);
    let suspended = |record: &str, is_inherited| {
        Verdict::Suspended(Suspension {
            // Messages put commands in backticks.
            record: truncate_to(&escape_prose(record).replace('`', "'"), MAX_RECORD_BYTES),
            is_overridden: !workspace.spec.suspend && !field.is_empty(),
            is_inherited,
            is_tracked,
        })
    };
    let mut conditions = workspace.status.iter().flat_map(|status| &status.conditions);
    let condition = conditions.find(|condition| condition.type_ == SUSPENDED);
    let since = condition.map(|condition| condition.last_transition_time.0);
    match (record, marker, copy) {
        (Some(record), ..) if workspace.spec.suspend || are_syncs(metadata, &field) => {
            suspended(record, false)
        }
        (Some(record), ..) if field.is_empty() && may_have_synced(metadata, marker) => {
            suspended(record, false)
        }
        (None, None, Some(copy)) if is_still_tracked(metadata) && !is_replaced_by_user(metadata, since) => {
            suspended(copy, false)
        }
        (None, None, None) => match inherited.filter(|_| condition.is_none() && is_tracked) {
            Some(record) => suspended(record, true),
            None => Verdict::Inactive,
        },
        _ => Verdict::Resumed,
    }
}

/// The name of the marker. It avoids the markers that were exported to Git, because self-heal reverts every change to them.
pub(super) fn marker_key(metadata: &ObjectMeta) -> String {
    let keys = metadata.annotations.iter().flat_map(|all| all.keys());
    let markers = Vec::from_iter(keys.filter(|key| key.starts_with(LAST_SYNC)).cloned());
    let own = markers.iter().find(|key| !is_synced(metadata, key));
    match (own, markers.last()) {
        (Some(own), _) => own.clone(),
        (None, Some(last)) => format!("{last}-2"),
        (None, None) => LAST_SYNC.to_owned(),
    }
}

/// The value that the marker must have.
///
/// A replacement removes the marker, and a client-side apply changes the hash of the manifest. Any other sync removes only a
/// field that syncs own alone. A server-side apply then changes its time, but Helm's client-side upgrade leaves no trace.
pub(super) fn marker(metadata: &ObjectMeta) -> String {
    let (field, mut words) = (owners(metadata, FIELD), traces(metadata));
    let is_apply = |entry: &ManagedFieldsEntry| entry.operation.as_deref() == Some("Apply");
    if are_syncs(metadata, &field) {
        if field
            .iter()
            .any(|entry| manager(entry).starts_with("helm") && !is_apply(entry))
        {
            words.push(SYNCED_FIELD.to_owned());
        } else if field.iter().any(|entry| is_apply(entry)) {
            words.push(APPLIED_FIELD.to_owned());
        }
    }
    words.join(" ")
}

/// The value to write first. Times have whole seconds, so a server-side apply leaves no trace within the second of the last one.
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
        let requested = owners(metadata, &annotation_pointer(SUSPENSION))
            .into_iter()
            .filter_map(time)
            .min();
        return syncs(metadata).any(|entry| time(entry) >= requested);
    };
    let seen = Vec::from_iter(marker.split(' '));
    seen.contains(&SYNCED_FIELD)
        || traces(metadata)
            .iter()
            .any(|trace| !seen.contains(&trace.as_str()))
}

/// Manifests without any GitOps tool also have the label `app.kubernetes.io/instance`.
fn has_certain_tracker(metadata: &ObjectMeta) -> bool {
    let is_uncertain =
        |tracker: &Tracker| matches!(tracker, Tracker::Application(instance) if !instance.is_certain);
    !trackers(metadata).iter().all(is_uncertain)
}

/// A user's replacement removes the tracker. Argo CD's can be a label with any key, which its manager retains if it is unchanged.
fn is_still_tracked(metadata: &ObjectMeta) -> bool {
    has_certain_tracker(metadata)
        || argo_syncs(metadata)
            .any(|entry| owns(entry, "/f:metadata/f:labels") || !trackers(metadata).is_empty())
}

/// Whether `kubectl replace` has set a field since this time, and after every sync.
fn is_replaced_by_user(metadata: &ObjectMeta, since: Option<Timestamp>) -> bool {
    let synced = syncs(metadata).filter_map(time).max();
    let mut entries = metadata.managed_fields.iter().flatten();
    entries.any(|entry| manager(entry) == "kubectl-replace" && time(entry) >= since && time(entry) > synced)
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
