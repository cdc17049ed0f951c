//! Selects the engine events that end an operation on a resource.

use ashlar_port::{Activity, Event, Task};

/// Every value of [`Operation::action`].
pub(super) const ACTIONS: [&str; 9] = [
    "create", "update", "delete", "refresh", "read", "import", "open", "renew", "close",
];

/// A finished operation. It omits the resource's ID, which could be sensitive.
pub(crate) struct Operation<'a> {
    pub(super) task: &'a Task,
    pub(super) failed: bool,
    pub(crate) elapsed_ms: u64,
}

impl<'a> Operation<'a> {
    pub(crate) fn ended_by(event: &'a Event) -> Option<Self> {
        match event {
            Event::Completed { task, elapsed_ms, .. } | Event::Failed { task, elapsed_ms } => Some(Self {
                task,
                failed: matches!(event, Event::Failed { .. }),
                elapsed_ms: *elapsed_ms,
            }),
            _ => None,
        }
    }

    pub(crate) fn action(&self) -> &'static str {
        action(self.task.activity)
    }
}

pub(crate) fn action(activity: Activity) -> &'static str {
    match activity {
        Activity::Create => "create",
        Activity::Update => "update",
        Activity::Delete => "delete",
        Activity::Refresh => "refresh",
        Activity::Read => "read",
        Activity::Find | Activity::Import => "import",
        Activity::Open => "open",
        Activity::Renew => "renew",
        Activity::Close => "close",
    }
}
