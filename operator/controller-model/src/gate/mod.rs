//! Holds policies, authenticated rule results, and the interface to checks.

pub mod check;
pub mod policies;
pub mod rules_mac;
