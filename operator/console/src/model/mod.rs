//! What the pages show, without I/O or markup.

pub(crate) mod activity;
pub(crate) mod checks;
pub(crate) mod diff_lines;
pub(crate) mod filter;
pub(crate) mod graph;
pub(crate) mod health;
pub(crate) mod summary;
pub(crate) mod text;
pub(crate) mod timeline;
