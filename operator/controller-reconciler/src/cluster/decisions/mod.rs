//! Reads what users and administrators have decided: policies, approvals, Operations and pull requests.

pub(crate) mod admission;
pub mod approvals;
pub mod operations;
pub mod policies;
pub mod pull_requests;
