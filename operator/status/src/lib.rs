//! The typed view of a Workspace's status that all of its readers share.

pub mod released_text;
