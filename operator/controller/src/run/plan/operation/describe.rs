//! Describes the plan of an Operation for the status, for reviewers and for policies. Pure.
//!
//! No provider supplies a schema, so it is unknown which attributes are sensitive, and all values are masked.

use std::fmt::Write;

use ashlar_addr::ResourceInstance;
use ashlar_api::{
    Basis, ChangeCause, ChangeSet, ChangeStatus, OperationRef, OperationSpec, PlanDiff, PlanKind, PlanStatus,
    PlanSummary, Standing,
};
use ashlar_state::State;
use jiff::Timestamp;
use serde_json::{Value as Json, json};

use super::edit::Effect;
use crate::{
    model::{
        change_set::{self, EDIT, MAX_BYTES},
        message::REDACTED,
        moves::Move,
        operation::StateOperation,
        request::OperationPlanParams,
        result::PlanContents,
        state::api_int,
        time::status_time,
    },
    run::plan::summary::{MAX_CHANGES, clip},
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

pub(super) fn status(
    params: &OperationPlanParams,
    changes: &Changes,
    resolves: &[String],
    digest: String,
    basis: Basis,
) -> PlanStatus {
    let count = |action: &str| {
        changes
            .iter()
            .filter(|(_, effect)| effect.action() == action)
            .count()
    };
    let counts =
        ["move", "forget", "import", "taint", "untaint", "restore"].map(|action| (count(action), action));
    let counts = counts.into_iter().chain([(resolves.len(), "resolve")]);
    let text = Vec::from_iter(
        counts
            .filter(|(count, _)| *count > 0)
            .map(|(count, action)| format!("{count} to {action}")),
    )
    .join(", ");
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
        created_at: status_time(Timestamp::now()),
        cause: None,
        summary: PlanSummary {
            moves: api_int(count("move")),
            forgets: api_int(count("forget")),
            imports: api_int(count("import")),
            text: if text.is_empty() {
                "no resources".to_owned()
            } else {
                text
            },
            ..PlanSummary::default()
        },
        diff: None,
        drift: None,
        rules: None,
        changes: listed.collect(),
        truncated: changes.len() > MAX_CHANGES,
        warnings: Vec::new(),
        basis,
        partial: false,
        invokes: Vec::new(),
        replaced: params.replaced.clone(),
        deferred: Vec::new(),
        deferred_again: false,
    }
}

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
        moves: Vec::from_iter(Move::of_operation(operation)),
        ..PlanContents::default()
    }
}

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

/// `states` are searched for the provider of each resource.
pub(super) fn diff(changes: &Changes, states: [&State; 2]) -> (PlanDiff, Json) {
    let text = changes.chunk_by(|a, b| a.0 == b.0).filter_map(|group| Some((group.first()?, group.len()))).map(|((address, effect), count)| {
        let description = match effect {
            _ if count > 1 => "will refer to an earlier object, which may no longer exist; its current object will no longer be managed",
            Effect::Move(from) => &*format!("will be the new address of {from}"),
            Effect::Forget => "will no longer be managed, and its object will not be destroyed",
            Effect::Import => "will be added to the state",
            Effect::Taint => "will be tainted, so that the next plan replaces it",
            Effect::Untaint => "will no longer be tainted",
            Effect::Restore => "will revert to its earlier recorded attributes",
        };
        format!("  # {address} {description}\n")
    });
    let resources = changes
        .iter()
        .map(|(address, effect)| resource_change(address, effect, states));
    let json = json!({"format_version": "1.2", "resource_changes": Vec::from_iter(resources)});
    let diff = PlanDiff {
        text: text.collect(),
        json: json.to_string(),
    };
    (diff, json)
}

/// An entry in the format of `terraform show -json`.
fn resource_change(address: &ResourceInstance, effect: &Effect, states: [&State; 2]) -> Json {
    let (module, resource) = (&address.resource.module, &address.resource.resource);
    let stored = states
        .into_iter()
        .find_map(|state| state.resources.get(&address.resource));
    let (action, after) = match effect {
        Effect::Forget => ("forget", None),
        _ => ("no-op", Some(REDACTED)),
    };
    let mut json = json!({
        "address": address.to_string(),
        "cause": ChangeCause::StateEdit,
        "mode": resource.mode.as_str(),
        "type": &*resource.kind,
        "name": &*resource.name,
        "provider_name": stored.map(|stored| stored.provider.provider.to_string()),
        "change": {"actions": [action], "before": REDACTED, "after": after, "before_sensitive": true, "after_sensitive": after.is_some()},
    });
    if !module.is_root() {
        json["module_address"] = module.to_string().into();
    }
    if let Some(previous) = effect.previous_address() {
        json["previous_address"] = previous.into();
    }
    if *effect == Effect::Import {
        json["change"]["importing"] = json!({});
    }
    json
}
