//! The commands that list and print Workspaces, their Runs and their outputs. They change nothing.
//!
//! Each module is the command of the same name, except that `output_values` is `output`.

pub(crate) mod drift;
pub(crate) mod get;
pub(crate) mod graph;
pub(crate) mod logs;
pub(crate) mod output_values;
pub(crate) mod runs;
