//! Formats and prints output, as text or as JSON.
//!
//! | Module | Purpose |
//! |---|---|
//! | `printer` | Writes to standard output and standard error, in either format |
//! | `diagnostics`, `diagnostic_json` | Redacting and grouping diagnostics, and their JSON form |
//! | `progress` | The progress of a run |
//! | `messages` | The messages of `-json` |
//! | `instance_json` | The output of `state show -json` |
//! | `plan_text`, `graph_text` | The text of a plan, and of a dependency graph |

pub(crate) mod diagnostic_json;
pub(crate) mod diagnostics;
pub(crate) mod graph_text;
pub(crate) mod instance_json;
pub(crate) mod messages;
pub(crate) mod plan_text;
mod printer;
pub(crate) mod progress;

pub(crate) use printer::{AlreadyReported, Message, Printer};
