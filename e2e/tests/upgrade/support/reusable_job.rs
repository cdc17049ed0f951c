//! The names in the fixture of a reusable Job.

pub(crate) const VALUES: &str = "jobs.mode=required,jobs.reuse=true";
/// The Workspace whose plan the Job has finished.
pub(crate) const PLANNED: &str = "planned";
/// The Workspace whose plan the Job has stopped, because its Pod was terminated.
pub(crate) const STOPPED: &str = "stopped";
/// The subdirectory with all objects after the Job's end.
pub(crate) const ENDED: &str = "ended";
