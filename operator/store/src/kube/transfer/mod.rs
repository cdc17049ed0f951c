//! Moves a state to another Secret: to a Workspace that adopts it ([`adopt`]), or out of a terminating namespace
//! ([`relocate`]). Both can be repeated after an interruption.

pub(super) mod adopt;
pub(super) mod relocate;
