//! `action` blocks, and the `action_trigger` blocks that run them.
//!
//! Behavior reference: Terraform `configs/action.go`.

use std::collections::btree_map::Entry;

use ashlar_addr::{Mode, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Shape, Subject};
use ashlar_syntax::Expr;

use super::{common::unresolved_provider, reader::Reader, references};
use crate::model::{ActionConfig, ActionTrigger, LifecycleEvent, OnFailure};
use crate::parse::{reference_list::ReferenceList, static_expr};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &["count", "for_each", "provider"],
    blocks: &[("config", &[])],
};

pub(crate) const TRIGGER: Shape = Shape {
    required: &["events", "actions"],
    optional: &["condition", "on_failure"],
    blocks: &[],
};

const ACTION_REQUIRED: &str =
    "Each entry must refer to an action in this module, in the form action.TYPE.NAME.";

/// An entry of `actions` refers to one action in the same module.
const ACTIONS: ReferenceList = ReferenceList {
    is_target: |subject| matches!(subject, Subject::Action { .. }),
    forbidden: |subject| match subject {
        Subject::Module { .. } => Some((
            "Invalid reference to action outside this module",
            "A resource can only trigger actions that are declared in the same module.",
        )),
        Subject::Resource(_) => Some(("Invalid action argument inside action_triggers", ACTION_REQUIRED)),
        _ => None,
    },
    no_target: ("No actions specified", ACTION_REQUIRED),
    several_targets: (
        "Invalid action expression",
        "Each entry must refer to exactly one action. Use a separate entry for each action.",
    ),
};

pub(super) fn decode(block: &mut Reader<'_>) {
    let [kind, name] = block.names(["action type name", "action name"]);
    // The type of an action implies a provider in the same way as that of a resource.
    let address = Resource::new(Mode::Managed, kind.clone(), name.clone());
    let (local_provider, named) = references::provider(block, &address);
    let [count, for_each] = block.repetition(None);

    let mut configs = block.blocks("config").into_iter();
    let (body, open) = configs.next().map(|config| (config.body, config.open)).unzip();
    let action = ActionConfig {
        count,
        for_each,
        provider_config: unresolved_provider(&local_provider),
        local_provider,
        is_provider_named: named.is_some(),
        body: body.unwrap_or_default(),
        open,
        kind: block.label(0).span,
        header: block.header,
    };

    let key = (kind, name);
    let builder = &mut *block.builder;
    if let Some(second) = configs.next() {
        let detail = "An action can have only one config block. Merge the blocks.";
        builder.error("Duplicate config block", detail, second.header());
    } else if builder.overriding {
        builder.override_action(key, action);
    } else if let Entry::Vacant(entry) = builder.module.actions.entry(key.clone()) {
        entry.insert(action);
    } else {
        block.duplicate(
            format!("action \"{}\" configuration", address.kind),
            format!("action.{}.{}", key.0, key.1),
        );
    }
}

pub(super) fn trigger(mut block: Reader<'_>) -> ActionTrigger {
    let events = non_empty(&mut block, "events", events);
    let mut trigger = ActionTrigger {
        events: Vec::new(),
        actions: non_empty(&mut block, "actions", |list, diags| ACTIONS.read(list, diags)),

        condition: block.expr("condition"),
        header: block.header,
    };

    // `ActionTrigger` is part of the released Rust API, so it cannot get new fields for destroy events or `on_failure`.
    // Their keyword expressions are appended to `actions` instead. Methods such as `destroy_events` read them from
    // there.
    for (event, keyword) in events {
        match event.as_trigger_event() {
            Some(event) => trigger.events.push(event),
            None => trigger.actions.push(keyword),
        }
    }
    trigger.actions.extend(block.read("on_failure", on_failure));

    if let Some(event) = trigger.destroy_events().next()
        && let Some(condition) = &trigger.condition
    {
        let detail = format!(
            "An action_trigger block with {} cannot have a condition. Remove the condition, or move the \
             event to a separate block.",
            event.keyword()
        );
        block
            .builder
            .error("Condition on destroy action", detail, condition.span);
    }

    trigger
}

/// Returns the expression if it is a valid `on_failure` keyword, and otherwise reports an error.
fn on_failure(keyword: &Expr, diags: &mut Diags) -> Option<Expr> {
    if OnFailure::parse(keyword).is_none() {
        let detail = "Set on_failure to halt, taint or continue, without quotes.";
        diags.push(Diag::error("Invalid \"on_failure\" keyword", detail).at(keyword.span));
        return None;
    }

    Some(keyword.clone())
}

/// Reads a list argument that needs at least one valid entry.
fn non_empty<T>(block: &mut Reader<'_>, name: &str, read: fn(&Expr, &mut Diags) -> Vec<T>) -> Vec<T> {
    let entries = match block.expr(name) {
        Some(list) => read(&list, block.diags()),
        None => Vec::new(),
    };

    if entries.is_empty() {
        let noun = name.trim_end_matches('s');
        let detail = format!("An action_trigger block must list at least one {noun}.");
        block.error(format!("No {name} specified"), detail);
    }
    entries
}

/// Returns each valid event of the list once, together with the expression that names it.
fn events(list: &Expr, diags: &mut Diags) -> Vec<(LifecycleEvent, Expr)> {
    let mut events: Vec<(LifecycleEvent, Expr)> = Vec::new();
    for entry in static_expr::list_items(list, diags) {
        let word = entry.keyword().unwrap_or_default();
        match LifecycleEvent::parse(entry) {
            Some(event) if events.iter().all(|(listed, _)| *listed != event) => {
                events.push((event, entry.clone()))
            }
            Some(_) => {
                let detail = "This event is already in the list. Remove the duplicate.";
                diags.push(Diag::error(format!("Duplicate \"{word}\" event"), detail).at(entry.span));
            }
            None => {
                let keywords: Vec<_> = LifecycleEvent::ALL.iter().map(|event| event.keyword()).collect();
                let detail = format!("The event must be one of: {}.", keywords.join(", "));
                diags.push(Diag::error(format!("Invalid \"event\" value {word}"), detail).at(entry.span));
            }
        }
    }
    events
}
