//! Evaluation and provider calls that planning and applying share.

pub mod actions;
pub(crate) mod argument;
pub mod check_blocks;
pub(crate) mod deferral;
pub(crate) mod engine;
pub(crate) mod ephemeral;
pub(crate) mod expand;
pub(crate) mod hooks;
pub(crate) mod imports;
pub mod instance;
pub(crate) mod limits;
pub mod module_nodes;
pub mod outputs;
pub(crate) mod prevent_destroy;
pub(crate) mod progress;
pub mod provider_diags;
pub(crate) mod provider_key;
pub(crate) mod stored_value;
pub(crate) mod values;
