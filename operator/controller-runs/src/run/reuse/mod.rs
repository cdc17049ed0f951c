//! Decides when the provider processes of one run serve another.
//!
//! A Workspace's *private* processes wait in a pool between its runs. `renewal` decides which runs need new ones, and
//! `retention` how long they stay. [`sharing`] lets the drift checks of several Workspaces use the same processes.

pub(super) mod renewal;
pub(super) mod retention;
pub mod sharing;
