//! Converts progress events to JSON messages. As in Terraform's format, the field `hook` has the details of a message.

use ashlar_addr::ResourceInstance;
use ashlar_port::{ActionInvocation, Activity, DisplayId, Event, Task};
use serde_json::{Value as Json, json};

use super::{action_address, address};
use crate::ui::Message;

/// The words that describe an activity in messages.
struct Wording {
    action: &'static str,
    verb: &'static str,
    noun: &'static str,
    kinds: MessageKinds,
}

/// The message types for the stages of an activity.
struct MessageKinds {
    start: &'static str,
    progress: &'static str,
    complete: &'static str,
    errored: &'static str,
}

/// The wording for an activity. Returns `None` for refreshes, which have their own message types, and for imports, which have
/// no messages.
fn wording(activity: Activity) -> Option<Wording> {
    let wording = |action, verb, noun, kinds| Wording {
        action,
        verb,
        noun,
        kinds,
    };
    Some(match activity {
        Activity::Refresh | Activity::Find | Activity::Import => return None,
        Activity::Read => wording("read", "Refreshing", "Refresh", APPLY),
        Activity::Create => wording("create", "Creating", "Creation", APPLY),
        Activity::Update => wording("update", "Modifying", "Modifications", APPLY),
        Activity::Delete => wording("delete", "Destroying", "Destruction", APPLY),
        Activity::Open => wording("open", "Opening", "Opening", EPHEMERAL),
        Activity::Renew => wording("renew", "Renewing", "Renewal", EPHEMERAL),
        Activity::Close => wording("close", "Closing", "Closing", EPHEMERAL),
    })
}

const APPLY: MessageKinds = MessageKinds {
    start: "apply_start",
    progress: "apply_progress",
    complete: "apply_complete",
    errored: "apply_errored",
};
const EPHEMERAL: MessageKinds = MessageKinds {
    start: "ephemeral_op_start",
    progress: "ephemeral_op_progress",
    complete: "ephemeral_op_complete",
    errored: "ephemeral_op_errored",
};

/// Adds an object's ID to `hook`, and returns it as a suffix for the message text.
fn add_id(known_by: Option<&DisplayId>, hook: &mut Json) -> String {
    let Some(id) = known_by else {
        return String::new();
    };
    hook["id_key"] = id.key.into();
    hook["id_value"] = (*id.value).into();
    format!(" [{id}]")
}

/// Formats whole seconds in Go's duration syntax.
fn format_duration(seconds: u64) -> String {
    let hours = seconds / 3600;
    let minutes = seconds / 60 % 60;
    let rest = seconds % 60;
    match (hours, minutes) {
        (0, 0) => format!("{rest}s"),
        (0, _) => format!("{minutes}m{rest}s"),
        _ => format!("{hours}h{minutes}m{rest}s"),
    }
}

/// The periodic message about a task that is still running.
pub(crate) fn reminder(task: &Task, seconds: u64) -> Option<Message> {
    let wording = wording(task.activity)?;
    let verb = wording.verb.to_lowercase();
    let duration = format_duration(seconds);
    let text = format!("{}: Still {verb}... [{duration} elapsed]", task.address);
    let fields = json!({ "hook": timed_hook(task, &wording, seconds) });
    Some(Message::info(text, wording.kinds.progress, fields))
}

/// Returns `None` for an event that has no message.
pub(crate) fn from_event(event: &Event) -> Option<Message> {
    let message = match event {
        Event::Started { task, known_by } => started(task, known_by.as_ref())?,
        Event::Completed {
            task,
            known_by,
            elapsed_ms,
        } => completed(task, known_by.as_ref(), elapsed_ms / 1000)?,
        Event::Failed { task, elapsed_ms } => failed(task, elapsed_ms / 1000)?,
        Event::Provisioning { address, provisioner } => {
            let text = format!("{address}: Provisioning with '{provisioner}'...");
            hook_message(text, "provision_start", provisioner_hook(address, provisioner))
        }
        Event::ProvisionerSays {
            address,
            provisioner,
            line,
        } => {
            let mut hook = provisioner_hook(address, provisioner);
            hook["output"] = line.trim_end().into();
            let text = format!("{address}: ({provisioner}): {}", line.trim_end());
            hook_message(text, "provision_progress", hook)
        }
        Event::Provisioned {
            address,
            provisioner,
            failed,
        } => {
            let (word, kind) = if *failed {
                ("errored", "provision_errored")
            } else {
                ("complete", "provision_complete")
            };
            let text = format!("{address}: ({provisioner}) Provisioning {word}");
            hook_message(text, kind, provisioner_hook(address, provisioner))
        }
        Event::ActionStarted(invoked) => {
            let text = format!("Action started: {}", invoked.action);
            hook_message(text, "action_start", action_hook(invoked))
        }
        Event::ActionSays(invoked, text) => {
            let mut hook = action_hook(invoked);
            hook["message"] = text.as_str().into();
            hook_message(format!("{} - {text}", invoked.action), "action_progress", hook)
        }
        Event::ActionEnded { invoked, failed, .. } if *failed => {
            let mut hook = action_hook(invoked);
            hook["error"] = "The action failed. See the diagnostics for details.".into();
            hook_message(
                format!("Action errored: {}", invoked.action),
                "action_errored",
                hook,
            )
        }
        Event::ActionEnded { invoked, .. } => {
            let text = format!("Action complete: {}", invoked.action);
            hook_message(text, "action_complete", action_hook(invoked))
        }
    };
    Some(message)
}

fn started(task: &Task, known_by: Option<&DisplayId>) -> Option<Message> {
    let mut hook = json!({ "resource": address(&task.address) });
    let id = add_id(known_by, &mut hook);
    if task.activity == Activity::Refresh {
        let text = format!("{}: Refreshing state...{id}", task.address);
        return Some(hook_message(text, "refresh_start", hook));
    }

    let wording = wording(task.activity)?;
    hook["action"] = wording.action.into();
    let text = format!("{}: {}...{id}", task.address, wording.verb);
    Some(hook_message(text, wording.kinds.start, hook))
}

fn completed(task: &Task, known_by: Option<&DisplayId>, seconds: u64) -> Option<Message> {
    let mut hook = json!({ "resource": address(&task.address) });
    let id = add_id(known_by, &mut hook);
    if task.activity == Activity::Refresh {
        let text = format!("{}: Refresh complete{id}", task.address);
        return Some(hook_message(text, "refresh_complete", hook));
    }

    let wording = wording(task.activity)?;
    hook["action"] = wording.action.into();
    hook["elapsed_seconds"] = seconds.into();
    let duration = format_duration(seconds);
    let text = format!("{}: {} complete after {duration}{id}", task.address, wording.noun);
    Some(hook_message(text, wording.kinds.complete, hook))
}

fn failed(task: &Task, seconds: u64) -> Option<Message> {
    let wording = wording(task.activity)?;
    let duration = format_duration(seconds);
    let text = format!("{}: {} errored after {duration}", task.address, wording.noun);
    Some(hook_message(
        text,
        wording.kinds.errored,
        timed_hook(task, &wording, seconds),
    ))
}

/// A message of type `kind` whose only additional field is `hook`.
fn hook_message(text: String, kind: &'static str, hook: Json) -> Message {
    Message::info(text, kind, json!({ "hook": hook }))
}

fn provisioner_hook(instance: &ResourceInstance, name: &str) -> Json {
    json!({ "resource": address(instance), "provisioner": name })
}

fn timed_hook(task: &Task, wording: &Wording, seconds: u64) -> Json {
    json!({ "resource": address(&task.address), "action": wording.action, "elapsed_seconds": seconds })
}

fn action_hook(ActionInvocation { action, by: trigger }: &ActionInvocation) -> Json {
    let mut hook = json!({ "action": action_address(action) });
    match trigger {
        None => hook["invoke"] = json!({}),
        Some(resource) => hook["lifecycle"] = json!({ "resource": address(resource) }),
    }
    hook
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_use_go_syntax() {
        let check = |seconds: u64, expected: &str| assert_eq!(format_duration(seconds), expected);
        check(0, "0s");
        check(64, "1m4s");
        check(3600, "1h0m0s");
    }

    #[test]
    fn an_event_is_one_message() {
        let task = |activity: Activity| Task {
            address: "module.m[\"k\"].null_resource.a[1]".parse().unwrap(),
            deposed: None,
            activity,
        };
        let known_by = Some(DisplayId {
            key: "id",
            value: "x".into(),
        });
        let message = from_event(&Event::Completed {
            task: task(Activity::Create),
            known_by,
            elapsed_ms: 1500,
        })
        .unwrap();
        assert_eq!(message.kind, "apply_complete");
        assert_eq!(
            message.text,
            "module.m[\"k\"].null_resource.a[1]: Creation complete after 1s [id=x]"
        );
        assert_eq!(
            message.fields["hook"],
            json!({
                "action": "create", "elapsed_seconds": 1, "id_key": "id", "id_value": "x",
                "resource": {
                    "addr": "module.m[\"k\"].null_resource.a[1]", "module": "module.m[\"k\"]", "resource": "null_resource.a[1]",
                    "implied_provider": "null", "resource_type": "null_resource", "resource_name": "a", "resource_key": 1,
                },
            })
        );
        let import = Event::Started {
            task: task(Activity::Import),
            known_by: None,
        };
        assert!(from_event(&import).is_none());
    }
}
