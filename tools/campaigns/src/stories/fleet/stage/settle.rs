//! Detects when the operator and Argo CD do nothing more without another event.
//!
//! Some waits of the operator end on a timer, such as that for dependents. So while the situation shows work that is due,
//! a quiet operator is not enough: the work must happen, or the operator must be idle for longer than any such timer.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use super::{Stage, secrets};
use crate::stories::api::list;
use crate::stories::fleet::setup::Namespace;
use crate::stories::fleet::situation::Workspace;
use crate::stories::operator::{Observation, POLL, QUIET_POLLS, STEP_TIMEOUT};

/// Exceeds the retry of a failed reconcile. Only the time in which the operator is idle counts.
const PATIENCE: Duration = Duration::from_secs(15);
/// Exceeds the longest retry of the move of a state.
const TERMINATING_PATIENCE: Duration = Duration::from_secs(45);
/// Exceeds the delay of a tracked Workspace's destroy, plus the time for which the operator caches an Application.
const SYNC_PATIENCE: Duration = Duration::from_secs(75);
/// One sync can have several waves, each with its own runs and delays.
const SYNC_TIMEOUT_FACTOR: u32 = 3;

impl Stage<'_> {
    pub(super) fn settle(&mut self) -> Result<()> {
        let (start, mut idle) = (Instant::now(), Duration::ZERO);
        let timeout = STEP_TIMEOUT
            * if self.argo.is_some() {
                SYNC_TIMEOUT_FACTOR
            } else {
                1
            };
        loop {
            let observation = self.operator.wait_until_quiet(QUIET_POLLS);
            let before = self.now.workspaces.clone();
            let is_syncing = self.advance_argo()?;
            self.inspect()?;
            self.operator.check_running()?;
            idle = if self.now.workspaces == before && !is_syncing {
                idle + observation.idle
            } else {
                Duration::ZERO
            };
            if !is_syncing && (!self.operator.is_running() || self.has_settled(&observation, idle)?) {
                return Ok(());
            }
            ensure!(
                start.elapsed() < timeout,
                "the operator is still busy after {timeout:?}: {}",
                Vec::from_iter(self.now.workspaces.iter().map(Workspace::describe)).join("; ")
            );
            if !self.operator.is_running() {
                sleep(POLL);
            }
        }
    }

    /// `idle` is the operator's idle time since the last change of a Workspace or an Application.
    fn has_settled(&self, observation: &Observation, idle: Duration) -> Result<bool> {
        let is_quiet = self.operator.is_quiet_since(observation);
        let is_due = self.now.is_hung() || self.now.workspaces.iter().any(|workspace| self.is_due(workspace));
        let patience = if self.is_terminating() {
            TERMINATING_PATIENCE
        } else if is_due && !self.now.is_delivered() {
            SYNC_PATIENCE
        } else {
            PATIENCE
        };
        Ok(((is_quiet && !is_due) || idle > patience) && !self.is_working()?)
    }

    fn is_terminating(&self) -> bool {
        self.now.setup.namespace == Namespace::Deleted
    }

    /// Whether the Workspace should proceed. The judge decides whether a failure to proceed is a violation.
    fn is_due(&self, workspace: &Workspace) -> bool {
        self.now.overdue(workspace).is_some()
            || workspace.pending.as_ref().is_some_and(|digest| self.approved.contains(digest))
            || (workspace.is_ready && workspace.has_open_request && !workspace.is_suspended())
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
