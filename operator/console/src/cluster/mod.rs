//! Reads the cluster with the permissions of one user.
//!
//! | Module | Purpose |
//! |---|---|
//! | `access`, `user` | The client that acts for the signed-in user |
//! | `read_only` | The SubjectAccessReviews with which a read-only console authorizes that user |
//! | `fleet`, `row` | Watches of many Workspaces or Runs, and the rows to which they reduce each object |
//! | `watch` | Watches that only report that an open page is out of date |
//! | `diffs` | The cache of plan diffs |

pub(crate) mod access;
pub(crate) mod diffs;
pub(crate) mod fleet;
mod read_only;
pub(crate) mod row;
pub(crate) mod user;
pub(crate) mod watch;
