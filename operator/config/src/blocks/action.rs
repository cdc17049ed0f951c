//! `action` blocks, and the `action_trigger` blocks that run them.
//!
//! Behavior reference: Terraform `configs/action.go`.

use ashlar_addr::LocalProvider;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Shape, Subject};
use ashlar_syntax::{Block, Body, Expr};
use ashlar_value::Dialect;

use super::ModuleBuilder;
use super::common::{
    check_name, conflicting_repetition, declared_twice, provider_reference, unresolved_provider,
};
use crate::model::{ActionConfig, ActionTrigger, TriggerEvent};
use crate::parse::{reference_list::ReferenceList, static_expr};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &["count", "for_each", "provider"],
    blocks: &[("config", &[])],
};

pub(crate) const TRIGGER: Shape = Shape {
    required: &["events", "actions"],
    optional: &["condition"],
    blocks: &[],
};

impl ModuleBuilder {
    pub(crate) fn action_block(&mut self, block: Block) {
        let header = block.header();
        let [kind, name] = &*block.labels else { return };
        let diags = &mut self.diags;
        check_name(kind, "Invalid action type name", diags);
        check_name(name, "Invalid action name", diags);
        let mut content = SHAPE.content(block.body, Some(block.open), diags);
        let (count, for_each) = (content.take("count"), content.take("for_each"));
        let repetition = [count.as_ref(), for_each.as_ref(), None];
        diags.extend(conflicting_repetition(repetition, Dialect::Terraform));
        let count = count.map(|attribute| attribute.expr);
        let explicit = content
            .take("provider")
            .and_then(|attribute| provider_reference(&attribute.expr, Dialect::Terraform, diags));
        let mut configs = content.blocks.into_iter();
        let config = configs.next();
        if let Some(duplicate) = configs.next() {
            let detail = "An action can have only one config block. Merge the blocks.";
            diags.push(Diag::error("Duplicate config block", detail).at(duplicate.header()));
            return;
        }
        let is_provider_named = explicit.is_some();
        let local_provider = explicit.map_or_else(
            || LocalProvider {
                name: kind.name.split('_').next().unwrap_or(&kind.name).into(),
                alias: None,
            },
            |explicit| explicit.local,
        );
        let key = (kind.name.clone(), name.name.clone());
        let action = ActionConfig {
            count,
            for_each: for_each.map(|attribute| attribute.expr),
            provider_config: unresolved_provider(&local_provider),
            local_provider,
            is_provider_named,
            open: config.as_ref().map(|block| block.open),
            body: config.map_or_else(Body::default, |block| block.body),
            kind: kind.span,
            header,
        };
        if self.overriding {
            return self.override_action(key, action);
        }
        if self.module.actions.contains_key(&key) {
            let detail = declared_twice(format_args!("action.{}.{}", key.0, key.1));
            let summary = format!("Duplicate action \"{}\" configuration", key.0);
            return self.error(summary, detail, header);
        }
        self.module.actions.insert(key, action);
    }
}

impl ActionTrigger {
    pub(crate) fn read(block: Block, diags: &mut Diags) -> Self {
        let header = block.header();
        let mut content = TRIGGER.content(block.body, Some(block.open), diags);
        let events = content
            .take("events")
            .map(|attribute| events(&attribute.expr, diags))
            .unwrap_or_default();
        let actions = content
            .take("actions")
            .map(|attribute| ACTIONS.read(&attribute.expr, diags))
            .unwrap_or_default();
        for (missing, summary, noun) in [
            (actions.is_empty(), "No actions specified", "action"),
            (events.is_empty(), "No events specified", "event"),
        ] {
            if missing {
                let detail = format!("An action_trigger block must list at least one {noun}.");
                diags.push(Diag::error(summary, detail).at(header));
            }
        }
        ActionTrigger {
            events,
            condition: content.take_expr("condition"),
            actions,
            header,
        }
    }
}

fn events(expr: &Expr, diags: &mut Diags) -> Vec<TriggerEvent> {
    let items = static_expr::list_items(expr, diags);
    let mut events: Vec<TriggerEvent> = Vec::new();
    for item in items {
        let keyword = item.keyword().unwrap_or_default();
        let event = TriggerEvent::ALL
            .into_iter()
            .find(|event| event.keyword() == keyword);
        let (summary, detail) = match event {
            None => {
                let all = TriggerEvent::ALL.map(TriggerEvent::keyword);
                let detail = format!("The event must be one of: {}.", all.join(", "));
                (format!("Invalid \"event\" value {keyword}"), detail)
            }
            Some(event) if events.contains(&event) => (
                format!("Duplicate \"{keyword}\" event"),
                "This event is already in the list. Remove the duplicate.".to_owned(),
            ),
            Some(event) => {
                events.push(event);
                continue;
            }
        };
        diags.push(Diag::error(summary, detail).at(item.span));
    }
    events
}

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
