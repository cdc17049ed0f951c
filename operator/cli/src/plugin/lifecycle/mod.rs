//! The commands that patch a Workspace to request a plan, suspend or resume it, or end its deletion.

pub(super) mod edit;
pub(super) mod handover;
