//! The *gate*, which decides whether a plan is applied: approvals, policies, checks, holds and the resulting obstacles.

pub(crate) mod approval;
pub(crate) mod check;
pub(crate) mod check_result;
pub(crate) mod hold;
pub(crate) mod obstacle;
pub(crate) mod policy;
