//! Formats and prints output, as text or as JSON.

pub(crate) mod diagnostic_json;
pub(crate) mod diagnostics;
pub(crate) mod graph_text;
pub(crate) mod messages;
pub(crate) mod plan_text;
mod printer;
pub(crate) mod progress;

pub(crate) use printer::{AlreadyReported, Message, Printer};
