//! Reads the cluster with the permissions of one user.

pub(crate) mod access;
pub(crate) mod diffs;
pub(crate) mod fleet;
mod read_only;
pub(crate) mod row;
pub(crate) mod user;
pub(crate) mod watch;
