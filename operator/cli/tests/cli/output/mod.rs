//! The text that commands print: diagnostics, plans and progress.

mod diagnostics;
mod plan_text;
mod progress;
