//! What a run carries with it: its session, its shared resources, and how it reports progress.

pub mod env;
pub(crate) mod handle;
pub(super) mod hooks;
pub(super) mod log_line;
pub(super) mod marker;
pub(super) mod session;
