//! The JSON body for generic webhooks, in the structure that Standard Webhooks recommends.

use ashlar_api::{Notification, NotifierEvent};
use serde_json::{Value, json};

use crate::content::command;

/// The version of the body's format. It changes only if a field is removed or changes its meaning.
const VERSION: u32 = 1;

/// The body for a notification. It is the same in every attempt. A field without a value is null.
pub(crate) fn render(namespace: &str, notification: &Notification, link: Option<String>) -> Value {
    let ty = match notification.event {
        NotifierEvent::AwaitingApproval => "workspace.awaiting_approval",
        NotifierEvent::Drifted => "workspace.drifted",
        NotifierEvent::Failed => "workspace.failed",
        NotifierEvent::Recovered => "workspace.recovered",
        NotifierEvent::Applied => "workspace.applied",
        NotifierEvent::Denied => "workspace.denied",
        NotifierEvent::UncertainChanges => "workspace.uncertain_changes",
    };
    json!({
        "version": VERSION,
        "id": notification.id,
        "type": ty,
        "timestamp": notification.time,
        "data": {
            "namespace": namespace,
            "workspace": notification.workspace,
            "event": notification.event,
            "reason": notification.reason,
            "reminder": notification.reminder,
            "digest": notification.digest,
            "changes": notification.changes,
            "resources": notification.resources,
            "revision": notification.revision,
            "command": command(namespace, notification),
            "url": link,
        },
    })
}
