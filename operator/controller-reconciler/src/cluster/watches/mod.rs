//! Turns the events of watches into reconciles and wake-ups.

pub(crate) mod changes;
pub mod index;
pub mod trigger;
pub mod validation_queue;
