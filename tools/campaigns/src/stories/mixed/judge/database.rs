//! Compares the status and the state of each play with the real objects of its database. Pure.
//!
//! The rules read a `timeline`. `readiness` checks what `Ready` claims, `records` checks the state, `drift` checks
//! that outside changes stay, and `obstacles` checks that a person is needed only where a safeguard says so.
//! `problems` checks what the alerts would report.

mod drift;
mod obstacles;
mod problems;
mod readiness;
mod records;
#[cfg(test)]
mod script;
mod timeline;

pub(super) use drift::{check_ignored_drift, check_reported_drift};
pub(super) use obstacles::{check_followers, check_obstacles, check_returning_changes};
pub(super) use problems::{check_problem_times, check_problems};
pub(super) use readiness::{check_generated_password, check_readiness, check_recovery};
pub(super) use records::check_records;
