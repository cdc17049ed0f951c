//! Compares and tracks changes, moves and drift across plans.

pub mod addresses;
pub mod applied_inputs;
pub mod change_set;
pub mod ignored_drift;
pub mod moves;
