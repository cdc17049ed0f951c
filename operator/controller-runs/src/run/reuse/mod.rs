//! When the provider processes of one run serve another.

pub(super) mod renewal;
pub(super) mod retention;
pub mod sharing;
