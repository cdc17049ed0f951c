//! The wording of a message, without markup.

use ashlar_api::{ConsoleUrl, Notification, NotifierEvent, escape_line};

/// The length limit of each value in a message, which is the maximum length of an object name. Escaping can make a
/// value six times as long. Even then, the value fits the limits of every receiver.
const MAX_CHARACTERS: usize = 253;
const MAX_NAMESPACE_CHARACTERS: usize = 63;

/// A chat message. Each text is one line.
pub(crate) struct Content {
    pub(crate) title: String,
    /// Labels and their values.
    pub(crate) details: Vec<(&'static str, String)>,
    /// The lines that list the Workspaces of a summary. Empty in a message about one event.
    pub(crate) rows: Vec<String>,
    /// The `kubectl` command that shows more details.
    pub(crate) command: String,
}

impl Content {
    pub(crate) fn of(namespace: &str, notification: &Notification) -> Self {
        let predicate = predicate(notification, 1);
        let resources = notification.resources.map(|count| count.to_string());
        let details = [
            ("Reason", Some(&notification.reason)),
            ("Resources", resources.as_ref()),
            (
                "Changes",
                notification.changes.as_ref().map(|changes| &changes.text),
            ),
            ("Revision", notification.revision.as_ref()),
            ("Plan", notification.digest.as_ref()),
        ];

        Self {
            title: format!(
                "Workspace {}/{} {predicate}",
                line(namespace, MAX_NAMESPACE_CHARACTERS),
                line(&notification.workspace, MAX_CHARACTERS)
            ),
            details: details
                .into_iter()
                .filter_map(|(label, value)| Some((label, line(value?, MAX_CHARACTERS))))
                .collect(),
            rows: Vec::new(),
            command: command(namespace, notification),
        }
    }
}

/// The words that follow the subject in a title, such as `has drifted`. `workspaces` is the number of Workspaces in the
/// subject, and selects the singular or plural verb.
pub(crate) fn predicate(notification: &Notification, workspaces: usize) -> String {
    let (is, has) = if workspaces == 1 {
        ("is", "has")
    } else {
        ("are", "have")
    };
    match notification.event {
        NotifierEvent::AwaitingApproval if notification.reminder => format!("{is} still awaiting approval"),
        NotifierEvent::AwaitingApproval => format!("{is} awaiting approval"),
        NotifierEvent::Drifted => format!("{has} drifted"),
        NotifierEvent::Failed => format!("{has} failed"),
        NotifierEvent::Recovered => format!("{has} recovered"),
        NotifierEvent::Applied => format!("{has} applied a plan"),
        NotifierEvent::Denied => format!("{has} a plan that was denied"),
        NotifierEvent::UncertainChanges => format!("{has} changes with an unknown outcome"),
    }
}

/// The command that shows what the message leaves out.
pub(crate) fn command(namespace: &str, notification: &Notification) -> String {
    let verb = match notification.event {
        NotifierEvent::AwaitingApproval | NotifierEvent::Drifted | NotifierEvent::Denied => "ashlar plan",
        NotifierEvent::Applied | NotifierEvent::Recovered => "ashlar runs",
        NotifierEvent::Failed | NotifierEvent::UncertainChanges => "describe workspaces.ashlar.dev",
    };
    format!(
        "kubectl {verb} {} -n {}",
        line(&notification.workspace, MAX_CHARACTERS),
        line(namespace, MAX_NAMESPACE_CHARACTERS)
    )
}

/// The console's page that shows what the message leaves out.
pub(crate) fn link(console: &ConsoleUrl, namespace: &str, notification: &Notification) -> String {
    use NotifierEvent::{Applied, AwaitingApproval, Denied, Drifted};
    match (notification.event, &notification.digest) {
        (AwaitingApproval | Drifted | Denied | Applied, Some(digest)) => {
            console.plan(namespace, &notification.workspace, digest)
        }
        _ => console.workspace(namespace, &notification.workspace),
    }
}

/// Shortens text, and escapes it so that it remains on one line.
fn line(text: &str, max_characters: usize) -> String {
    escape_line(&text.chars().take(max_characters).collect::<String>())
}
