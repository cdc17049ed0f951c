//! Helpers shared by the test executables that start plugins.
//!
//! Each executable includes this module. It contains only helpers that all of them use, so that dead code is detected.

pub(crate) mod change;
pub(crate) mod directories;
mod unused_host;
pub(crate) mod values;
