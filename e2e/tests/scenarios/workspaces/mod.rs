//! The life of a Workspace, from the validation of its manifest to its deletion, alone and with dependencies.

mod admission;
mod bad_input;
mod deletion;
mod dependencies;
mod lifecycle;
mod older_crds;
mod ordering;
mod pruning;
mod typos;
pub(crate) mod unattended;
