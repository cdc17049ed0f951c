//! What reviewers see of a plan: the `Plan` kind, its diff, and who and what led to it.

pub(crate) mod attribution;
pub(crate) mod commit;
pub(crate) mod comparison;
pub(crate) mod diff;
pub(crate) mod object;
pub(crate) mod review;
