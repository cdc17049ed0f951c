//! What the *gate*, which decides whether a plan may be applied, needs from policies: the PlanPolicies themselves, the
//! authenticated results of their rules, and the interface to their checks.

pub mod check;
pub mod policies;
pub mod rules_mac;
