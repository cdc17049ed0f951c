//! Remembers which Workspaces must not use a reusable Job.
//!
//! A Workspace is *isolated* if a reusable Job has lost or declined its run. Its next run gets a Pod of its own.

use std::collections::BTreeSet;

use parking_lot::Mutex;

#[derive(Default)]
pub struct Reuse {
    /// The UIDs of the isolated Workspaces. A restart forgets them, which costs at most one more lost Job.
    isolated: Mutex<BTreeSet<String>>,
}

impl Reuse {
    pub(super) fn is_isolated(&self, workspace_uid: &str) -> bool {
        self.isolated.lock().contains(workspace_uid)
    }

    pub(super) fn isolate(&self, workspace_uid: &str) {
        self.isolated.lock().insert(workspace_uid.to_owned());
    }

    pub(super) fn end_isolation(&self, workspace_uid: &str) {
        self.isolated.lock().remove(workspace_uid);
    }
}
