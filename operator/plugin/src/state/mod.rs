//! The commands that read a Workspace's state, or bring one into the cluster. Edits of a state are in `operation`.
//!
//! - `contents`: reading a state, and `state list`.
//! - `find`, `adopt`: `state find` and `state adopt`.
//! - `transfer`: `cutover` and `recover`.

pub(crate) mod adopt;
pub(crate) mod contents;
pub(crate) mod find;
pub(crate) mod transfer;
