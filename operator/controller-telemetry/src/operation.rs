//! Selects the engine events that end an operation on a resource.

use ashlar_port::{Activity, Event, Task};

/// Every value of [`Operation::action`].
pub(crate) const ACTIONS: [&str; 9] = [
    "create", "update", "delete", "refresh", "read", "import", "open", "renew", "close",
];

/// A finished operation. It omits the resource's ID, which could be sensitive.
pub struct Operation<'a> {
    pub task: &'a Task,
    pub failed: bool,
    pub elapsed_ms: u64,
}

impl<'a> Operation<'a> {
    pub fn ended_by(event: &'a Event) -> Option<Self> {
        match event {
            Event::Completed { task, elapsed_ms, .. } | Event::Failed { task, elapsed_ms } => Some(Self {
                task,
                failed: matches!(event, Event::Failed { .. }),
                elapsed_ms: *elapsed_ms,
            }),
            _ => None,
        }
    }

    pub fn action(&self) -> &'static str {
        action(self.task.activity)
    }
}

pub fn action(activity: Activity) -> &'static str {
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
