//! Converts a plan to JSON messages.

use ashlar_config::TriggerEvent;
use ashlar_plan::{
    Action, Change, Mode, Plan, Reason,
    show::{Counts, is_visible},
};
use serde_json::{Map, Value as Json, json};

use super::{action_address, address, outputs_message};
use crate::ui::Message;

/// Returns messages for drift, changes, action invocations, deferrals, totals and outputs, in that order.
pub(crate) fn from_plan(plan: &Plan) -> Vec<Message> {
    let is_refresh_only = plan.options.mode == Mode::RefreshOnly;
    let drift = plan
        .drift
        .iter()
        .filter(|change| change.action != Action::NoOp || is_refresh_only);
    let mut messages: Vec<Message> = drift
        .map(|drift| {
            let change = change(drift, plan);
            let action = change["action"].as_str().unwrap_or_default();
            let text = format!("{}: Drift detected ({action})", drift.address);
            Message::info(text, "resource_drift", json!({ "change": change }))
        })
        .collect();
    let planned = plan
        .changes
        .iter()
        .filter(|change| is_visible(change) && change.is_effective());
    messages.extend(planned.map(|planned| {
        let change = change(planned, plan);
        let action = change["action"].as_str().unwrap_or_default();
        let text = format!("{}: Plan to {action}", planned.address);
        Message::info(text, "planned_change", json!({ "change": change }))
    }));
    messages.extend(plan.invocations.iter().map(|invocation| {
        let mut fields = json!({ "action_addr": action_address(&invocation.action) });
        match &invocation.trigger {
            None => fields["action_trigger"] = json!({}),
            Some(trigger) => {
                fields["lifecycle_trigger"] = json!({
                    "triggering_resource": address(&trigger.resource),
                    "triggering_event": event(trigger.event),
                    "action_trigger_block_index": trigger.block,
                    "actions_list_index": trigger.at,
                });
            }
        }
        let text = format!("planned action invocation: {}", invocation.action);
        Message::info(text, "planned_action_invocation", json!({ "invocation": fields }))
    }));
    messages.extend(plan.deferred.iter().map(|deferred| {
        let fields = json!({ "change": change(&deferred.change, plan), "reason": deferred.reason.as_str() });
        Message::info(deferred.to_string(), "deferred_change", fields)
    }));
    let counts = Counts::of(plan);
    let fields = json!({
        "add": counts.add, "change": counts.change, "import": counts.import, "remove": counts.destroy,
        "action_invocation": counts.invoke, "operation": "plan",
    });
    messages.push(Message::info(
        format!("Plan: {counts}"),
        "change_summary",
        json!({ "changes": fields }),
    ));
    let outputs: Map<String, Json> = plan
        .outputs
        .iter()
        .map(|(name, output)| {
            let sensitive = output.sensitive.0 || output.sensitive.1;
            let fields = json!({ "sensitive": sensitive, "action": action(output.action) });
            (name.to_string(), fields)
        })
        .collect();
    if !outputs.is_empty() {
        messages.push(outputs_message(outputs));
    }
    messages
}

fn change(change: &Change, plan: &Plan) -> Json {
    let mut action_name = action(change.action);
    if change.action == Action::NoOp && change.previous_address.is_some() {
        action_name = "move";
    } else if change.action == Action::NoOp && change.importing.is_some() {
        action_name = "import";
    }
    let mut fields = json!({ "resource": address(&change.address), "action": action_name });
    if let Some(previous) = &change.previous_address {
        fields["previous_resource"] = address(previous);
    }
    if let Some(reason) = change.reason.and_then(reason) {
        fields["reason"] = reason.into();
    }
    if let Some(importing) = &change.importing {
        let id = importing.display_id().filter(|id| id.key == "id");
        fields["importing"] = id.map_or_else(|| json!({}), |id| json!({ "id": &*id.value }));
    }
    if let Some(text) = plan.generated.get(&change.address) {
        fields["generated_config"] = (**text).into();
    }
    fields
}

fn action(action: Action) -> &'static str {
    match action {
        Action::NoOp => "noop",
        Action::Create => "create",
        Action::Read => "read",
        Action::Update => "update",
        Action::DeleteThenCreate | Action::CreateThenDelete | Action::ForgetThenCreate => "replace",
        Action::Delete => "delete",
        Action::Forget => "remove",
    }
}

fn reason(reason: Reason) -> Option<&'static str> {
    Some(match reason {
        Reason::ReplaceBecauseTainted => "tainted",
        Reason::ReplaceByRequest => "requested",
        Reason::ReplaceBecauseCannotUpdate => "cannot_update",
        Reason::ReplaceByTriggers => "replace_triggered_by",
        Reason::DeleteBecauseNoResourceConfig => "delete_because_no_resource_config",
        Reason::DeleteBecauseWrongRepetition => "delete_because_wrong_repetition",
        Reason::DeleteBecauseCountIndex => "delete_because_count_index",
        Reason::DeleteBecauseEachKey => "delete_because_each_key",
        Reason::DeleteBecauseNoModule => "delete_because_no_module",
        Reason::DeleteBecauseNoMoveTarget => "delete_because_no_move_target",
        Reason::ReadBecauseConfigUnknown => "read_because_config_unknown",
        Reason::ReadBecauseDependencyPending => "read_because_dependency_pending",
        Reason::ReadBecauseCheckNested => "read_because_check_nested",
        // This reason exists only in OpenTofu.
        Reason::DeleteBecauseEnabledFalse => "unknown",
        Reason::ForgotBecauseLifecycleDestroyInConfig | Reason::ForgotBecauseLifecycleDestroyInState => {
            return None;
        }
    })
}

fn event(event: TriggerEvent) -> &'static str {
    match event {
        TriggerEvent::BeforeCreate => "BeforeCreate",
        TriggerEvent::AfterCreate => "AfterCreate",
        TriggerEvent::BeforeUpdate => "BeforeUpdate",
        TriggerEvent::AfterUpdate => "AfterUpdate",
    }
}
