//! The commands that list and print Workspaces, their Runs and their outputs. They change nothing.
//!
//! Each module is the command of the same name, except that `output_values` is `output`.

pub(super) mod drift;
pub(super) mod get;
pub(super) mod graph;
pub(super) mod logs;
pub(super) mod output_values;
pub(super) mod runs;
