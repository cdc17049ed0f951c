//! The part of a fault that the proxy cannot do: signals, successors and the user's edits.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use rustix::process::Signal;

use super::Trial;
use crate::faults::namespace::CORE;
use crate::faults::point::{Fault, Point};
use crate::faults::proxy::{Hit, WATCH_DELAY};
use crate::faults::request::Client;
use crate::faults::spec::Spec;
use crate::faults::user::{Task, User};
use crate::faults::workload::Workload;

/// The successor starts shortly before the lock expires. An earlier start would only cost CPU time.
const SUCCESSOR_DELAY: Duration = Duration::from_secs(50);
/// The duration of a lock, and the time for which a successor observes it.
const MIN_PAUSE: Duration = Duration::from_secs(80);
/// How long a resumed process runs together with its successor.
const OVERLAP: Duration = Duration::from_secs(10);

impl Trial<'_> {
    pub(super) fn inject(&mut self, point: &Point, hit: Hit, user: &mut User<'_>) -> Result<()> {
        match (point.fault, point.request.client) {
            (Fault::Kill, Client::Operator) => {
                self.replica = None;
                drop(hit);
                self.interrupted_lock = self.namespace.lock()?;
                self.start_successor(point, user)?;
            }
            (Fault::Kill, Client::Job) => {
                self.node
                    .as_ref()
                    .context("no Job is running")?
                    .signal(Signal::KILL);
                drop(hit);
                self.interrupted_lock = self.namespace.lock()?;
                edit_spec(point, user)?;
            }
            (Fault::Pause | Fault::PauseAfterWrite, Client::Operator) => {
                let mut paused = self.replica.take().context("no replica is running")?;
                paused.signal(Signal::STOP)?;
                self.take_over(point, user)?;
                drop(hit);
                paused.signal(Signal::CONT)?;
                sleep(OVERLAP);
                // The user inspects the provider's objects only after the old replica's calls have ended.
                paused.check_running()?;
                paused.terminate()?;
                paused.wait_for_exit()?;
            }
            // The Job's node is unreachable, so its Pod is deleted while its process still exists.
            (Fault::Pause | Fault::PauseAfterWrite, Client::Job) => {
                let mut paused = self.node.take().context("no Job is running")?;
                paused.signal(Signal::STOP);
                paused.cordon();
                self.namespace.api().delete(&self.namespace.path(CORE, "pods"))?;
                self.take_over(point, user)?;
                drop(hit);
                paused.signal(Signal::CONT);
                sleep(OVERLAP);
            }
            (Fault::StaleWatch, _) => {
                // The gate is evaluated again under the lock, and must not rely on the watch for that.
                if !hit.follows_lock {
                    user.revoke()?;
                }
                drop(hit);
                sleep(WATCH_DELAY);
            }
            (
                Fault::LostResponse
                | Fault::Conflict
                | Fault::QuotaConflict
                | Fault::TooManyRequests
                | Fault::ServerError,
                _,
            ) => {}
        }
        Ok(())
    }

    /// Returns when the paused process is to resume.
    fn take_over(&mut self, point: &Point, user: &mut User<'_>) -> Result<()> {
        let start = Instant::now();
        self.interrupted_lock = self.namespace.lock()?;
        self.start_successor(point, user)?;
        sleep(MIN_PAUSE.saturating_sub(start.elapsed()));
        // A Job keeps its lock while the operator is paused.
        let is_holder = point.workload != Workload::Job || point.request.client == Client::Job;
        if is_holder && let Some((_, fence)) = self.interrupted_lock {
            self.wait("a takeover of the stuck lock", |trial| {
                // Once the key is rotated, the state is edited or the apply is reported, the successor has no need for the lock.
                let is_unneeded = match user.task()? {
                    Task::Done => true,
                    Task::Wait(_) => false,
                    Task::Approve { .. } | Task::Resolve(_) => !point.workload.is_apply(),
                };
                Ok(is_unneeded || trial.is_claimed_after(fence))
            })?;
        }
        if point.resumes_late() {
            self.converge(user, None)?;
        }
        Ok(())
    }

    fn start_successor(&mut self, point: &Point, user: &mut User<'_>) -> Result<()> {
        edit_spec(point, user)?;
        sleep(SUCCESSOR_DELAY);
        match point.request.client {
            Client::Operator => self.start_replica("b"),
            Client::Job => self.start_node(),
        }
    }

    fn is_claimed_after(&self, fence: u64) -> bool {
        let writes = self.proxy.writes();
        let mut fences = writes.iter().filter_map(|write| write.state()?.fence());
        fences.any(|claimed| claimed > fence)
    }
}

fn edit_spec(point: &Point, user: &mut User<'_>) -> Result<()> {
    match (point.edits_spec, point.workload.is_encrypted()) {
        (true, true) => user.edit(Spec::rotate_key),
        (true, false) => user.edit(Spec::add_pot),
        (false, _) => Ok(()),
    }
}
