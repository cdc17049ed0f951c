//! Scheduling facts that are held in memory, because writing them to the status would change it constantly.
//!
//! A *memo* holds these facts for one Workspace. It is lost at a restart, so each field starts with the value that
//! assumes the least.
//!
//! Several fields concern the *recheck* of the source. A commit can be reverted while its plan waits, so the source may
//! have to be fetched again before the apply.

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
/// The time for which a Workspace has been blocked is divided by this to give its retry delay. See `early_retry`.
const EARLY_RETRY_DIVISOR: u32 = 8;
/// How long reviews on the Git host do not count after the host has failed to confirm them.
const REVIEW_RETRY: Duration = Duration::from_secs(60);
/// The delay after a failed attempt to store the holds.
const STORE_RETRY: Duration = Duration::from_secs(30);
/// A recheck becomes due if more than this time passes between `unchecked_since` and the confirmation of the apply.
const MAX_UNCHECKED: Duration = Duration::from_secs(5);

#[derive(Clone)]
pub(super) struct Memo {
    /// When this process first saw the Workspace.
    first_seen: Timestamp,
    /// Schedules the *lookups*, which ask the source's server which revision a branch or tag names.
    pub(super) lookups: Lookups,
    /// Which branches of dependencies are the Workspace's own branch under another name, according to the last fetch.
    /// After a restart, a Workspace that needs to know fetches again.
    pub(super) branches: ComparedBranches,
    /// The progress of the recheck. It starts as due, because a commit may have been reverted while no process
    /// reconciled the Workspace.
    pub(super) recheck: Recheck,
    /// Since when a revert could have gone unnoticed: the end of the last fetch, or else the time at which the first
    /// plan or apply was queued. `None` while the Workspace is up to date.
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
    /// Set while the *export* is missing, which is the JSON form of the plan that checks read. Planning again normally
    /// restores it. Holds the number of plans that have failed to do so, and the time of the next plan.
    pub(super) missing_export: Option<(i32, Timestamp)>,
    /// The Applications, Kustomizations and Helm releases that last tracked the Workspace before its deletion.
    pub(super) trackers: Vec<Tracker>,
    /// The marker that waits to be written, and when it was first computed. A *marker* is the annotation in which a
    /// suspension lists the GitOps syncs that the operator has seen. `suspension` explains the wait.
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

        // A successful fetch counts as the recheck, with two exceptions in which its revision may be outdated:
        // - The fetch was allowed to reuse another Workspace's lookup, which can be older than the fetch.
        // - The fetch was requested before this process saw the Workspace, as a Job can be after a restart.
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

    /// The retry delay of a *blocked* Workspace, which cannot read an input or write its outputs. Returns `None` unless
    /// `is_blocked` is true. The delay starts short, because no watch reports a corrected permission. It grows with the
    /// time for which the Workspace has been blocked.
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

    /// Notes that the result of the last fetch was discarded. The events that caused that fetch still need one, and a
    /// recheck is due.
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

    /// Makes the recheck due if more than `MAX_UNCHECKED` has passed when an apply leaves the queue.
    ///
    /// `recheck_after` handles other waits, but misses the time in the queue. During that time, the decision is
    /// `Watch`, which does not count as a wait.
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

    /// Returns the time at which `marker` began to wait. It comes from the real clock instead of `ashlar_clock`, which
    /// tests can advance, because the wait concerns the API server's timestamps.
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
