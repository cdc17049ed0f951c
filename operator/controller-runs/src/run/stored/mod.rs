//! What a plan stores for its checks and its apply.

pub(super) mod bound_arguments;
pub(super) mod destroy_settings;
pub mod exports;
pub(super) mod stored_edit;
pub(super) mod stored_plan;
