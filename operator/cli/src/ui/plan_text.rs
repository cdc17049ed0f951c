//! Formats plans as text.

use std::path::Path;

use ashlar_plan::{Plan, Schemas, StepId, StepLine, text};

use super::Printer;

/// Prints a plan with only its relevant drift, or with all drift if its configuration cannot be loaded.
pub(crate) fn print(plan: &Plan, dir: &Path, schemas: &Schemas, printer: &Printer) {
    let config = if plan.drift.is_empty() {
        None
    } else {
        ashlar_runner::config_of_plan(dir, plan).ok()
    };

    text::render_streamed(
        plan,
        config.as_ref(),
        schemas,
        printer.style(),
        &mut |piece: &str| printer.result(piece),
    );
}

/// Formats the apply steps, one per line.
pub(crate) fn steps(plan: &Plan) -> String {
    let mut out = "\nSteps:\n".to_owned();
    for (index, step) in (0..).zip(&plan.steps) {
        let line = StepLine {
            id: StepId(index),
            step,
            changes: &plan.changes,
            invocations: &plan.invocations,
        };
        out.push_str(&format!("  {line}\n"));
    }
    out
}
