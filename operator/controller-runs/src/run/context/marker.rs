//! Marker files that reveal, after a container restart, that a plan without a state lock was interrupted.
//!
//! A plan that kills the operator, for example by exhausting its memory, must not be repeated immediately. The state
//! lock normally reveals such a run. A plan without the lock leaves its marker instead, and `PlanState::open` then
//! fails the next attempt, so that it is retried with a backoff.

use std::{
    fs::{self, File},
    io::ErrorKind,
    path::{Path, PathBuf},
};

/// A file that exists until this is dropped.
pub(in crate::run) struct RunMarker(PathBuf);

impl RunMarker {
    /// Creates the marker of a Workspace. Also returns whether it existed, which means that an earlier process left it.
    pub(in crate::run) fn create(directory: &Path, workspace_uid: &str) -> (Self, bool) {
        let path = directory.join(workspace_uid);
        let existed = File::create_new(&path).is_err_and(|error| error.kind() == ErrorKind::AlreadyExists);
        (Self(path), existed)
    }
}

impl Drop for RunMarker {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.0);
    }
}
