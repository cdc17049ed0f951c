//! Describes engine events for the log of a Run. Resource IDs are left out, because they can contain secrets.

use ashlar_port::{Activity, Event};

/// The log line for an event, if it has one.
///
/// The engine has already redacted the output of provisioners and actions. That output is labeled in parentheses, so that
/// it cannot pass for a line about the progress.
pub(in crate::run) fn log_line(event: &Event) -> Option<String> {
    Some(match event {
        Event::Started { task, .. } => format!("{task}: {} started", noun(task.activity)),
        Event::Completed { task, elapsed_ms, .. } => ended(task, noun(task.activity), false, *elapsed_ms),
        Event::Failed { task, elapsed_ms } => ended(task, noun(task.activity), true, *elapsed_ms),
        Event::ActionStarted(invoked) => format!("{invoked}: Invocation started"),
        Event::ActionSays(invoked, line) => format!("{invoked} (output): {line}"),
        Event::ActionEnded {
            invoked,
            failed,
            elapsed_ms,
        } => ended(invoked, "Invocation", *failed, *elapsed_ms),
        Event::Provisioning { address, provisioner } => format!("{address}: Provisioning with {provisioner}"),
        Event::ProvisionerSays {
            address,
            provisioner,
            line,
        } => format!("{address} ({provisioner}): {line}"),
        Event::Provisioned { .. } => return None,
    })
}

fn ended(subject: &impl std::fmt::Display, operation: &str, failed: bool, elapsed_ms: u64) -> String {
    let outcome = if failed { "failed" } else { "complete" };
    format!(
        "{subject}: {operation} {outcome} after {:.1}s",
        elapsed_ms as f64 / 1000.0
    )
}

fn noun(activity: Activity) -> &'static str {
    match activity {
        Activity::Refresh => "Refresh",
        Activity::Read => "Read",
        Activity::Create => "Creation",
        Activity::Update => "Update",
        Activity::Delete => "Destruction",
        Activity::Open => "Opening",
        Activity::Renew => "Renewal",
        Activity::Close => "Closing",
        Activity::Find => "Import lookup",
        Activity::Import => "Import",
    }
}

#[cfg(test)]
mod tests {
    use ashlar_port::ActionInvocation;

    use super::*;

    #[test]
    fn an_action_cannot_report_its_own_completion() {
        let invoked = ActionInvocation {
            action: "action.kiln_fire.a".parse().unwrap(),
            by: None,
        };
        let said = Event::ActionSays(invoked.clone(), "Invocation complete after 0.0s".into());
        let subject = invoked.to_string();
        let ended = Event::ActionEnded {
            invoked,
            failed: false,
            elapsed_ms: 0,
        };
        assert_eq!(
            log_line(&ended),
            Some(format!("{subject}: Invocation complete after 0.0s"))
        );
        assert_eq!(
            log_line(&said),
            Some(format!("{subject} (output): Invocation complete after 0.0s"))
        );
    }
}
