//! The commands that read a Workspace's state, or bring one into the cluster. Edits of a state are in `operation`.

pub(super) mod adopt;
pub(super) mod contents;
pub(super) mod find;
pub(super) mod transfer;
