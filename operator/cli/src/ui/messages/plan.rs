//! Converts a plan to JSON messages.

use ashlar_plan::{
    Action, Change, Invocation, Mode, Plan, Reason,
    show::{Counts, is_visible},
};
use serde_json::{Map, Value as Json, json};

use super::{action_address, address, change_summary, outputs_message};
use crate::ui::Message;

/// Returns messages for drift, changes, action invocations, deferrals, totals and outputs, in that order.
pub(crate) fn from_plan(plan: &Plan) -> Vec<Message> {
    let mut messages = Vec::new();

    let is_refresh_only = plan.options.mode == Mode::RefreshOnly;
    for drift in plan
        .drift
        .iter()
        .filter(|change| change.action != Action::NoOp || is_refresh_only)
    {
        let text = format!("{}: Drift detected ({})", drift.address, change_action(drift));
        let fields = json!({ "change": change(drift, plan) });
        messages.push(Message::info(text, "resource_drift", fields));
    }

    for planned in plan
        .changes
        .iter()
        .filter(|change| is_visible(change) && change.is_effective())
    {
        let text = format!("{}: Plan to {}", planned.address, change_action(planned));
        let fields = json!({ "change": change(planned, plan) });
        messages.push(Message::info(text, "planned_change", fields));
    }

    messages.extend(plan.invocations.iter().map(invocation_message));
    for deferred in &plan.deferred {
        let fields = json!({ "change": change(&deferred.change, plan), "reason": deferred.reason.as_str() });
        messages.push(Message::info(deferred.to_string(), "deferred_change", fields));
    }

    let counts = Counts::of(plan);
    let fields = json!({
        "add": counts.add, "change": counts.change, "import": counts.import, "remove": counts.destroy,
        "action_invocation": counts.invoke, "operation": "plan",
    });
    messages.push(change_summary(format!("Plan: {counts}"), fields));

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

fn invocation_message(invocation: &Invocation) -> Message {
    let mut fields = json!({ "action_addr": action_address(&invocation.action) });
    match invocation.caller().map(|caller| (caller.event, caller)) {
        None => fields["action_trigger"] = json!({}),
        Some((None, caller)) => {
            fields["action_trigger"] = json!({ "calling_resource": address(&caller.resource) })
        }
        Some((Some(event), caller)) => {
            fields["lifecycle_trigger"] = json!({
                "triggering_resource": address(&caller.resource),
                "triggering_event": event.json_name(),
                "action_trigger_block_index": caller.block,
                "actions_list_index": caller.entry,
            });
            if let Some(setting) = caller.on_failure {
                fields["lifecycle_trigger"]["on_failure"] = setting.json_name().into();
            }
        }
    }

    let text = format!("planned action invocation: {}", invocation.action);
    Message::info(text, "planned_action_invocation", json!({ "invocation": fields }))
}

/// The name of a change's action in messages. A change that only moves or imports an object is `move` or `import`, not `noop`.
fn change_action(change: &Change) -> &'static str {
    match change.action {
        Action::NoOp if change.previous_address.is_some() => "move",
        Action::NoOp if change.importing.is_some() => "import",
        other => action(other),
    }
}

fn change(change: &Change, plan: &Plan) -> Json {
    let importing = change.importing.as_ref().map(|source| match source.display_id() {
        Some(known) if known.key == "id" => json!({ "id": &*known.value }),
        _ => json!({}),
    });
    let generated = plan.generated.get(&change.address);

    let fields = [
        ("action", Some(change_action(change).into())),
        ("generated_config", generated.map(|text| json!(&**text))),
        ("importing", importing),
        ("previous_resource", change.previous_address.as_ref().map(address)),
        ("reason", change.reason.and_then(reason).map(Json::from)),
        ("resource", Some(address(&change.address))),
    ];
    let present = fields.into_iter().filter_map(|(key, value)| Some((key, value?)));
    present.collect()
}

/// The name of a reason in messages, which for some reasons differs from its name in the JSON plan.
fn reason(reason: Reason) -> Option<&'static str> {
    match reason {
        Reason::ForgotBecauseLifecycleDestroyInConfig | Reason::ForgotBecauseLifecycleDestroyInState => None,
        Reason::DeleteBecauseEnabledFalse => Some("unknown"),
        Reason::ReplaceBecauseCannotUpdate => Some("cannot_update"),
        Reason::ReplaceBecauseTainted => Some("tainted"),
        Reason::ReplaceByRequest => Some("requested"),
        Reason::ReplaceByTriggers => Some("replace_triggered_by"),
        other => Some(other.as_str()),
    }
}

fn action(action: Action) -> &'static str {
    match action {
        Action::Create => "create",
        Action::Delete => "delete",
        Action::Forget => "remove",
        Action::NoOp => "noop",
        Action::Read => "read",
        Action::Update => "update",
        Action::CreateThenDelete | Action::DeleteThenCreate | Action::ForgetThenCreate => "replace",
    }
}
