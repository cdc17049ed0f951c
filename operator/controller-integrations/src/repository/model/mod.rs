//! The types that the steps of a Repository's task share. Nothing here does I/O or reads the clock.

pub(super) mod branch;
pub(super) mod decision;
pub(super) mod expectations;
pub(super) mod failure;
pub(super) mod memory;
pub(super) mod merged;
pub(super) mod observation;
pub(super) mod omissions;
pub(super) mod outcome;
pub(super) mod places;
pub(super) mod request;
pub(super) mod size_limit;
pub(super) mod statuses;
pub(super) mod target;
pub(super) mod transition;
