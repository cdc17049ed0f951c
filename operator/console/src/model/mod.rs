//! What the pages show, without I/O or markup.
//!
//! | Module | Purpose |
//! |---|---|
//! | `summary`, `health` | A Workspace as a row of a list, and the one word for its status |
//! | `filter` | The search and the label selector for those rows |
//! | `graph` | The layout of the dependency graph |
//! | `activity`, `timeline` | A Run as a row of a list, and its operations on a time axis |
//! | `diff_lines`, `checks` | The colors of a diff, and the badge of a plan whose checks have no verdict |
//! | `text` | Formats for names, hashes, times and counts |

pub(crate) mod activity;
pub(crate) mod checks;
pub(crate) mod diff_lines;
pub(crate) mod filter;
pub(crate) mod graph;
pub(crate) mod health;
pub(crate) mod summary;
pub(crate) mod text;
pub(crate) mod timeline;
