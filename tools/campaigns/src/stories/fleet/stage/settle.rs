//! Detects when the operator does nothing more without another event.
//!
//! Some waits of the operator end on a timer, such as that for dependents. So while the situation shows work that is due,
//! a quiet operator is not enough: the work must happen, or the operator must be idle for longer than any such timer.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use super::{Stage, secrets};
use crate::stories::api::list;
use crate::stories::fleet::setup::Namespace;
use crate::stories::fleet::situation::Workspace;
use crate::stories::operator::{QUIET_POLLS, STEP_TIMEOUT};

/// Exceeds the retry of a failed reconcile. Only the time in which the operator is idle counts.
const PATIENCE: Duration = Duration::from_secs(15);
/// Exceeds the longest retry of the move of a state.
const TERMINATING_PATIENCE: Duration = Duration::from_secs(45);

impl Stage<'_> {
    pub(super) fn settle(&mut self) -> Result<()> {
        let (start, mut idle) = (Instant::now(), Duration::ZERO);
        loop {
            let observation = self.operator.wait_until_quiet(QUIET_POLLS);
            let before = self.now.workspaces.clone();
            self.inspect()?;
            if !self.operator.is_running() {
                return Ok(());
            }
            self.operator.check_running()?;
            idle = if self.now.workspaces == before {
                idle + observation.idle
            } else {
                Duration::ZERO
            };
            let is_quiet = self.operator.is_quiet_since(&observation);
            let is_due = self.now.workspaces.iter().any(|workspace| self.is_due(workspace));
            let patience = if self.is_terminating() {
                TERMINATING_PATIENCE
            } else {
                PATIENCE
            };
            if ((is_quiet && !is_due) || idle > patience) && !self.is_working()? {
                return Ok(());
            }
            ensure!(
                start.elapsed() < STEP_TIMEOUT,
                "the operator is still busy after {STEP_TIMEOUT:?}: {}",
                Vec::from_iter(self.now.workspaces.iter().map(Workspace::describe)).join("; ")
            );
        }
    }

    fn is_terminating(&self) -> bool {
        self.now.setup.namespace == Namespace::Deleted
    }

    /// Whether the Workspace should proceed. The judge decides whether a failure to proceed is a violation.
    fn is_due(&self, workspace: &Workspace) -> bool {
        self.now.overdue(workspace).is_some()
            || workspace.pending.as_ref().is_some_and(|digest| self.approved.contains(digest))
            || (workspace.is_ready && workspace.has_open_request)
            // It is waiting for the move of its state.
            || (self.is_terminating() && workspace.reason == "Unreadable")
    }

    /// Whether something that must end is in progress: a run, a Job, or the start of the namespace's deletion.
    fn is_working(&self) -> Result<bool> {
        let is_working =
            |workspace: &Workspace| workspace.is_working || (self.is_terminating() && !workspace.is_deleting);
        if self.now.workspaces.iter().any(is_working) {
            return Ok(true);
        }
        let jobs = format!("{}?fieldSelector=type%3Dashlar.dev/job", secrets(&self.name));
        Ok(self.jobs.is_some() && !list(self.api, &jobs)?.is_empty())
    }
}
