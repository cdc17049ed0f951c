//! Inspects finished plans for the approval gate.

pub(crate) mod drift;
pub(crate) mod normalization;
pub(crate) mod remainder;
pub(crate) mod vanished;
