//! The commands that list and print Workspaces, their Runs and their outputs. They change nothing.

pub(super) mod drift;
pub(super) mod get;
pub(super) mod graph;
pub(super) mod logs;
pub(super) mod output_values;
pub(super) mod runs;
