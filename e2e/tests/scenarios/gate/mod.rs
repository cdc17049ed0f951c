//! What permits or blocks an apply: approvals, policies, checks and holds.

mod approval;
mod authors;
mod binding;
mod checks;
mod complete_review;
mod confirm_destroys;
mod freshness;
mod holds;
pub(crate) mod late_approval;
mod policies;
mod reviews;
mod two_people;
