//! Compares and tracks changes, moves and drift across plans.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`change_set`] | Set operations on changes, such as "delete `aws_instance.web`" |
//! | [`moves`] | Carries changes and known drift to the new address of a moved object |
//! | [`ignored_drift`] | Applies the rules of `spec.driftDetection.ignore` |
//! | [`applied_inputs`] | Shows a reviewer which inputs have changed since the last apply |
//! | [`addresses`] | Splits a comma-separated list of addresses |

pub mod addresses;
pub mod applied_inputs;
pub mod change_set;
pub mod ignored_drift;
pub mod moves;
