//! Describes the plan of an Operation for the status, for reviewers and for policies. Pure.
//!
//! No provider supplies a schema, so only the state shows which values are sensitive. The rules of policies see the
//! values that the state does not mark as sensitive. In the diff and in the plan that checks receive, all values are
//! masked.

use std::fmt::Write;

use ashlar_addr::ResourceInstance;
use ashlar_api::{
    Basis, ChangeCause, ChangeSet, ChangeStatus, OperationRef, OperationSpec, OperationType, PlanKind,
    PlanStatus, PlanSummary, Standing,
};
use ashlar_controller_model::{
    changes::{
        change_set::{self, EDIT, MAX_BYTES},
        moves::Move,
    },
    reporting::time::status_time,
    run::{operation::StateOperation, request::OperationPlanParams, result::PlanContents},
    states::state::api_int,
};
use ashlar_state::State;
use serde_json::{Value as Json, json};

use super::edit::Effect;
use crate::run::plan::{
    masking::json::masked_json,
    review::{diff::Rendered, stored_change},
    summary::{MAX_CHANGES, clip},
};

type Changes = [(ResourceInstance, Effect)];

impl Effect {
    /// The value of `status.plan.changes[].action`.
    fn action(&self) -> &'static str {
        match self {
            Self::Move(_) => "move",
            Self::Forget => "forget",
            Self::Import => "import",
            Self::Taint => "taint",
            Self::Untaint => "untaint",
            Self::Restore => "restore",
        }
    }

    fn previous_address(&self) -> Option<String> {
        match self {
            Self::Move(from) => Some(from.to_string()),
            _ => None,
        }
    }
}

/// The value of `status.plan`. `resolves` has the addresses of the *uncertain changes* that the Operation resolves.
/// Those are changes whose outcome an interrupted run left unknown.
pub(super) fn status(
    params: &OperationPlanParams,
    changes: &Changes,
    resolves: &[String],
    digest: String,
    basis: Basis,
) -> PlanStatus {
    let listed = changes
        .iter()
        .take(MAX_CHANGES)
        .map(|(address, effect)| ChangeStatus {
            address: clip(address.to_string()),
            action: effect.action().to_owned(),
            cause: Some(ChangeCause::StateEdit),
            reason: None,
            moved_from: effect.previous_address().map(clip),
            imports: *effect == Effect::Import,
            paths: Vec::new(),
        });
    PlanStatus {
        digest,
        kind: PlanKind::Operation,
        operation: Some(OperationRef {
            name: params.operation.name.clone(),
            requester: params.operation.spec.requester.clone(),
        }),
        standing: Standing::Pending,
        created_at: status_time(ashlar_clock::now()),
        cause: None,
        summary: PlanSummary {
            moves: api_int(count(changes, "move")),
            forgets: api_int(count(changes, "forget")),
            imports: api_int(count(changes, "import")),
            text: summary_text(changes, resolves),
            ..PlanSummary::default()
        },
        diff: None,
        drift: None,
        recurring: None,
        rules: None,
        changes: listed.collect(),
        truncated: changes.len() > MAX_CHANGES,
        warnings: Vec::new(),
        basis,
        partial: false,
        minimal_refresh: false,
        invokes: Vec::new(),
        replaced: params.replaced.clone(),
        deferred: Vec::new(),
        deferred_again: false,
        attribution: None,
    }
}

fn count(changes: &Changes, action: &str) -> usize {
    changes
        .iter()
        .filter(|(_, effect)| effect.action() == action)
        .count()
}

/// A text such as `2 to move, 1 to resolve`.
fn summary_text(changes: &Changes, resolves: &[String]) -> String {
    let mut parts = Vec::new();
    for action in ["move", "forget", "import", "taint", "untaint", "restore"] {
        let count = count(changes, action);
        if count > 0 {
            parts.push(format!("{count} to {action}"));
        }
    }
    if !resolves.is_empty() {
        parts.push(format!("{} to resolve", resolves.len()));
    }

    if parts.is_empty() {
        return "no resources".to_owned();
    }
    parts.join(", ")
}

/// Describes the edit for the gate. A move is listed under both of its addresses.
pub(super) fn contents(changes: &Changes, operation: &OperationSpec) -> PlanContents {
    let mut set = ChangeSet::new();
    for (address, effect) in changes {
        for address in [address.to_string()].into_iter().chain(effect.previous_address()) {
            change_set::insert(&mut set, effect.action(), &address);
            change_set::insert(&mut set, EDIT, address);
        }
    }
    PlanContents {
        changes: change_set::bounded(&set, MAX_BYTES),
        moves: Move::of_operation(operation).into_iter().collect(),
        ..PlanContents::default()
    }
}

/// The first lines of the diff, which name the Operation and its requester.
pub(super) fn heading(StateOperation { name, spec, .. }: &StateOperation, resolves: &[String]) -> String {
    let mut text = format!(
        "Operation {name} ({:?}), requested by {:?}, changes only the state.\n",
        spec.ty, spec.requester
    );
    if let Some(comment) = &spec.comment {
        let _ = writeln!(text, "Comment: {comment:?}");
    }
    if let Some(serial) = spec.serial {
        let _ = writeln!(
            text,
            "The whole state, including its outputs, reverts to serial {serial}."
        );
    }
    for address in resolves {
        let finding = if spec.absent {
            "it left no untracked object"
        } else {
            "its object is imported"
        };
        let _ = writeln!(text, "The uncertain change to {address} is resolved: {finding}.");
    }
    text + "\n"
}

/// Describes the source of a copied state, and the state that it replaces.
pub(super) fn origin(location: &str, before: &State, copied: &State) -> String {
    let mut text = format!(
        "The whole state, including its outputs, is copied from {location} at serial {}.\n",
        copied.serial
    );
    if !before.lineage.is_empty() {
        let _ = writeln!(
            text,
            "It replaces the Workspace's state at serial {}, which is archived.",
            before.serial
        );
        if before.lineage != copied.lineage {
            text += "Warning: the copy has another lineage, so it may belong to another stack.\n";
        } else if before.serial > copied.serial {
            text += "Warning: the copy has a lower serial, so it may lack recent changes.\n";
        }
    }
    text + "\n"
}

pub(super) fn diff(ty: OperationType, changes: &Changes, before: &State, after: &State) -> Rendered {
    let mut text = String::new();
    // An address has two changes if its object is exchanged for another.
    for group in changes.chunk_by(|(one, _), (other, _)| one == other) {
        let Some((address, effect)) = group.first() else {
            continue;
        };
        let description = if group.len() > 1 {
            describe_exchange(ty).to_owned()
        } else {
            describe_effect(ty, effect)
        };
        let _ = writeln!(text, "  # {address} {description}");
    }

    let mut resources = resource_changes(changes, before, after);
    resources.iter_mut().for_each(stored_change::mask_all);
    Rendered {
        text,
        json: document(&resources),
    }
}

fn describe_exchange(ty: OperationType) -> &'static str {
    if ty.copies_state() {
        "will refer to another object; its current object will no longer be managed"
    } else {
        "will refer to an earlier object, which may no longer exist; its current object will no longer be managed"
    }
}

fn describe_effect(ty: OperationType, effect: &Effect) -> String {
    let description = match effect {
        Effect::Move(from) => return format!("will be the new address of {from}"),
        Effect::Forget => "will no longer be managed, and its object will not be destroyed",
        Effect::Import => "will be added to the state",
        Effect::Taint => "will be tainted, so that the next plan replaces it",
        Effect::Untaint => "will no longer be tainted",
        Effect::Restore if ty.copies_state() => "will get the attributes that the copy records",
        Effect::Restore => "will revert to its earlier recorded attributes",
    };
    description.to_owned()
}

/// Wraps the result of `resource_changes` in a JSON plan, and masks the values that are marked as sensitive.
pub(super) fn document(resources: &[Json]) -> Json {
    masked_json(json!({"format_version": "1.2", "resource_changes": resources}))
}

/// The changes in the format of `terraform show -json`. The values are not masked.
pub(super) fn resource_changes(changes: &Changes, before: &State, after: &State) -> Vec<Json> {
    changes
        .iter()
        .map(|(address, effect)| resource_change(address, effect, before, after))
        .collect()
}

fn resource_change(address: &ResourceInstance, effect: &Effect, before: &State, after: &State) -> Json {
    // `sides` locates the object before and after the change, each time by a state and an address in it.
    let (action, sides) = match effect {
        Effect::Forget => ("forget", [Some((before, address)), None]),
        Effect::Move(from) => ("no-op", [Some((before, from)), Some((after, address))]),
        Effect::Import => ("no-op", [Some((after, address)); 2]),
        _ => ("no-op", [Some((before, address)), Some((after, address))]),
    };

    let mut json = stored_change::entry(address, None, action, sides);
    json["cause"] = json!(ChangeCause::StateEdit);
    if let Some(previous) = effect.previous_address() {
        json["previous_address"] = previous.into();
    }
    if *effect == Effect::Import {
        json["change"]["importing"] = json!({});
    }
    json
}
