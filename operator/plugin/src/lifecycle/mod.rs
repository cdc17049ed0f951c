//! The commands that patch a Workspace to request a plan, suspend or resume it, or end its deletion.

pub(crate) mod edit;
pub(crate) mod handover;
