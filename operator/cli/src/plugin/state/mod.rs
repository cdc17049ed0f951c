//! The commands that read a Workspace's state, or bring one into the cluster. Edits of a state are in `operation`.
//!
//! - `contents`: reading a state, and `state list`.
//! - `find`, `adopt`: `state find` and `state adopt`.
//! - `transfer`: `cutover` and `recover`.

pub(super) mod adopt;
pub(super) mod contents;
pub(super) mod find;
pub(super) mod transfer;
