//! Scheduling facts that are held in memory, because writing them to the status would change it constantly.
//!
//! A *memo* has those of one Workspace. It is lost at a restart, so each field starts with the value that assumes the least.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::Workspace;
use ashlar_clock::Instant;
use ashlar_controller_model::{
    run::{
        request::{RunId, RunInfo, RunKind},
        result::{Outcome, RunError},
        run_state::Run,
    },
    sources::branch::ComparedBranches,
};
use jiff::Timestamp;
use kube::ResourceExt;
use parking_lot::Mutex;

use super::{
    lookups::Lookups,
    observation::{LockWait, Recheck},
};
use crate::cluster::gitops::tracker::{Tracker, trackers};

const LOCK_RETRY: Duration = Duration::from_secs(5);
pub(super) const FIRST_RETRY: Duration = Duration::from_secs(2);
/// An early retry follows after this fraction of the time for which the Workspace has been blocked.
const EARLY_RETRY_DIVISOR: u32 = 8;
/// How long reviews on the Git host do not count after the host has failed to confirm them.
const REVIEW_RETRY: Duration = Duration::from_secs(60);
/// The delay after a failed attempt to store the holds.
const STORE_RETRY: Duration = Duration::from_secs(30);
/// The source is checked again if a plan and its apply together take longer than this to reach the confirmation.
const MAX_UNCHECKED: Duration = Duration::from_secs(5);

#[derive(Clone)]
pub(super) struct Memo {
    /// When this process first saw the Workspace.
    first_seen: Timestamp,
    pub(super) lookups: Lookups,
    /// Which branches of dependencies are the Workspace's own branch under another name, according to the last fetch.
    /// After a restart, a Workspace that needs to know fetches again.
    pub(super) branches: ComparedBranches,
    /// Whether the source must be checked for a revert before an apply. It starts as due, because the Workspace has
    /// also waited while no process reconciled it.
    pub(super) recheck: Recheck,
    /// When the current change began: with the last fetch, or else with its first run. `None` while the Workspace is up to date.
    unchecked_since: Option<Instant>,
    /// Whether the check of the source was slow when an apply was last confirmed.
    pub(super) is_source_slow: bool,
    /// The retry time of a failure that happened before this process first saw the Workspace.
    pub(super) inherited_retry: Option<Timestamp>,
    /// Set if the last run found the state locked.
    pub(super) lock: Option<LockWait>,
    /// When to try again to store the holds, if that failed.
    pub(super) store_holds_at: Option<Timestamp>,
    /// Until when reviews on the Git host do not count, because the host did not confirm them.
    pub(super) unconfirmed_reviews: Option<Timestamp>,
    /// While checks lack the exported plan: how many plans have not restored it, and when to plan again.
    pub(super) missing_export: Option<(i32, Timestamp)>,
    /// The Applications, Kustomizations and Helm releases that last tracked the Workspace before its deletion.
    pub(super) trackers: Vec<Tracker>,
    /// The last marker of a suspension that could not be written immediately, and when it was first computed.
    pending_marker: Option<(String, tokio::time::Instant)>,
    /// Since when every reconcile has failed to read an input or to write the outputs.
    blocked_since: Option<Timestamp>,
    /// The apply whose Run object was last updated, and the number of log lines in it.
    logged: Option<(RunId, usize)>,
}

impl Memo {
    fn new(workspace: &Workspace, now: Timestamp) -> Self {
        let failed = workspace
            .status
            .as_ref()
            .filter(|status| status.last_failure.is_some());
        Self {
            first_seen: now,
            lookups: Lookups::new((Instant::now(), now)),
            branches: ComparedBranches::default(),
            recheck: Recheck::Due,
            unchecked_since: None,
            is_source_slow: false,
            inherited_retry: failed.and_then(|status| Some(status.next_run_at.as_ref()?.0)),
            lock: None,
            store_holds_at: None,
            unconfirmed_reviews: None,
            missing_export: None,
            trackers: Vec::new(),
            pending_marker: None,
            blocked_since: None,
            logged: None,
        }
    }

    fn record_result(&mut self, run: &RunInfo, outcome: &Result<Outcome, RunError>, now: Timestamp) {
        self.lock = match outcome {
            Err(RunError::LockHeld(lock)) => Some(LockWait {
                lock: lock.clone(),
                until: now.checked_add(LOCK_RETRY).unwrap_or(now),
            }),
            _ => None,
        };

        match run.kind {
            RunKind::StoreHolds if outcome.is_ok() => self.store_holds_at = None,
            RunKind::StoreHolds => self.store_holds_at = now.checked_add(STORE_RETRY).ok(),
            RunKind::Fetch(_) => self.record_fetch(run, outcome, now),
            _ => {}
        }
    }

    fn record_fetch(&mut self, run: &RunInfo, outcome: &Result<Outcome, RunError>, now: Timestamp) {
        self.lookups.finished_at = now;
        if let Ok(Outcome::Fetched { branches, .. }) = outcome {
            self.branches.clone_from(branches);
        }

        // A successful fetch counts as the check for a revert, with two exceptions. A shared lookup can be from before
        // the end of the wait, and the result of a Job can be from before this process started.
        let is_from_this_process = run.id.requested_at >= self.first_seen;
        if outcome.is_ok() && self.lookups.was_shared {
            self.recheck = Recheck::Due;
        } else if outcome.is_ok() && is_from_this_process {
            self.recheck = Recheck::NotNeeded;
            self.unchecked_since = Some(Instant::now());
        } else if self.recheck == Recheck::Started {
            self.recheck = Recheck::Failed;
        }
    }
}

/// The memo of each Workspace, by UID.
#[derive(Default)]
pub(super) struct Memos(Mutex<BTreeMap<String, Memo>>);

impl Memos {
    /// Records `run` if it has finished, and returns the memo.
    pub(super) fn update(&self, workspace: &Workspace, run: Option<&Run>, now: Timestamp) -> Memo {
        let mut memos = self.0.lock();
        let uid = workspace.uid().unwrap_or_default();
        let mut memo = memos.remove(&uid).unwrap_or_else(|| Memo::new(workspace, now));

        let others = memos.values().map(|other| &other.lookups);
        memo.lookups.note_object(workspace, others, (Instant::now(), now));
        if workspace.metadata.deletion_timestamp.is_none() {
            memo.trackers = trackers(&workspace.metadata);
        }
        if let Some(run) = run
            && let Some(result) = run.result()
        {
            memo.record_result(&run.info, &result.outcome, now);
        }

        memos.insert(uid, memo.clone());
        memo
    }

    /// Calls `access` with the memo of a Workspace. Returns `None` if it has no memo.
    pub(super) fn with<T>(&self, uid: &str, access: impl FnOnce(&mut Memo) -> T) -> Option<T> {
        self.0.lock().get_mut(uid).map(access)
    }

    pub(super) fn branches(&self, uid: &str) -> ComparedBranches {
        self.with(uid, |memo| memo.branches.clone()).unwrap_or_default()
    }

    /// Whether the run has logged anything since the last call.
    pub(super) fn take_new_lines(&self, run: &Run) -> bool {
        let line_count = run.transcript.line_count();
        if line_count == 0 {
            return false;
        }

        let mut memos = self.0.lock();
        let Some(memo) = memos.get_mut(&run.info.id.workspace_uid) else {
            return false;
        };
        let current = Some((run.info.id.clone(), line_count));
        let is_new = memo.logged != current;
        memo.logged = current;
        is_new
    }

    /// The retry delay while `is_blocked` is true. It starts short, because no watch reports a corrected permission.
    pub(super) fn early_retry(&self, uid: &str, is_blocked: bool, now: Timestamp) -> Option<Duration> {
        let mut memos = self.0.lock();
        let memo = memos.get_mut(uid)?;
        if !is_blocked {
            memo.blocked_since = None;
            return None;
        }

        let since = *memo.blocked_since.get_or_insert(now);
        let waited = now.duration_since(since).unsigned_abs();
        Some(FIRST_RETRY.max(waited / EARLY_RETRY_DIVISOR))
    }

    pub(super) fn set_recheck(&self, uid: &str, recheck: Recheck) {
        if let Some(memo) = self.0.lock().get_mut(uid) {
            memo.recheck = recheck;
            if recheck == Recheck::NotNeeded {
                memo.unchecked_since = None;
            }
        }
    }

    /// Notes that the result of the last fetch is not used, so whatever needed that fetch still does.
    pub(super) fn discard_fetch(&self, uid: &str) {
        self.with(uid, |memo| {
            memo.lookups.discard();
            memo.recheck = Recheck::Due;
        });
    }

    /// Notes that a plan or an apply enters its queue.
    pub(super) fn note_queued(&self, uid: &str) {
        if let Some(memo) = self.0.lock().get_mut(uid) {
            memo.unchecked_since.get_or_insert_with(Instant::now);
        }
    }

    /// Makes the check of the source due if an apply that leaves the queue has waited too long. `recheck_after` does
    /// not notice that wait, because the decision during it is only to watch the run.
    pub(super) fn expire_source_check(&self, uid: &str) {
        let mut memos = self.0.lock();
        let Some(memo) = memos.get_mut(uid) else { return };

        let has_waited = memo
            .unchecked_since
            .is_some_and(|since| since.elapsed() > MAX_UNCHECKED);
        if has_waited && memo.recheck == Recheck::NotNeeded {
            memo.recheck = Recheck::Due;
        }
    }

    /// Returns since when this marker has waited to be written. The time is the system's, like that of the API server.
    pub(super) fn note_pending_marker(&self, workspace: &Workspace, marker: &str) -> tokio::time::Instant {
        let mut memos = self.0.lock();
        let entry = memos.entry(workspace.uid().unwrap_or_default());
        let memo = entry.or_insert_with(|| Memo::new(workspace, ashlar_clock::now()));

        memo.pending_marker.take_if(|(pending, _)| pending != marker);
        let (_, since) = memo
            .pending_marker
            .get_or_insert_with(|| (marker.to_owned(), tokio::time::Instant::now()));
        *since
    }

    /// Keeps reviews on the Git host from counting for a minute, after the host has not confirmed them. This prevents a
    /// loop of applies that each take the lock and are cancelled.
    pub(super) fn distrust_reviews(&self, uid: &str, now: Timestamp) {
        if let Some(memo) = self.0.lock().get_mut(uid) {
            memo.unconfirmed_reviews = now.checked_add(REVIEW_RETRY).ok();
        }
    }

    pub(super) fn forget_lock(&self, uid: &str) {
        if let Some(memo) = self.0.lock().get_mut(uid) {
            memo.lock = None;
        }
    }

    pub(super) fn forget(&self, uid: &str) {
        self.0.lock().remove(uid);
    }
}
