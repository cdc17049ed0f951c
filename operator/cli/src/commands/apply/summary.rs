//! Reports the result of an apply.

use ashlar_plan::text;
use ashlar_runner::{Counts, Persistence};
use ashlar_state::State;

use crate::ui::{Printer, messages};

/// Explains where the completed changes are recorded after an interrupt or a storage error.
pub(super) fn recovery_note(interrupted: bool, persistence: Persistence) -> Option<&'static str> {
    match persistence {
        Persistence::State => interrupted.then_some(
            "The run was interrupted. Completed changes are saved in the state. Apply again to continue.",
        ),
        Persistence::Journal => Some(
            "The state could not be saved. Completed changes are recorded in the journal, and the next run \
             will recover them. Fix the storage error above, then apply again.",
        ),
        Persistence::Nowhere => Some(
            "Neither the state nor the complete journal could be saved, so the most recent changes are not \
             recorded. Fix the storage error above, and compare the remote objects with the state before \
             you apply again.",
        ),
    }
}

#[derive(Clone, Copy)]
pub(super) struct FinishedRun {
    pub(super) counts: Counts,
    pub(super) is_destroy: bool,
    /// Whether it ended without an error or an interrupt.
    pub(super) is_complete: bool,
}

/// Prints the number of changes and the outputs.
pub(super) fn print(printer: &Printer, run: FinishedRun, state: &State) {
    let text = summary(run);
    if printer.is_json() {
        printer.message(messages::summary(run.counts, run.is_destroy, &text));
        printer.message(messages::outputs(state));
        return;
    }
    printer.result(&text);

    // After a failure, the outputs are omitted, because they would push the errors off the screen.
    let outputs = text::outputs(state, printer.style());
    if run.is_complete && !run.is_destroy && !outputs.is_empty() {
        printer.result(&format!("\n{outputs}"));
    }
}

/// The line that counts the changes, such as `Apply complete! Resources: 1 added, 0 changed, 0 destroyed.`
///
/// Behavior reference: Terraform `internal/command/views/apply.go`.
fn summary(
    FinishedRun {
        counts,
        is_destroy,
        is_complete,
    }: FinishedRun,
) -> String {
    let operation = if is_destroy { "Destroy" } else { "Apply" };
    let outcome = if is_complete { "complete" } else { "incomplete" };

    let mut text = format!("\n{operation} {outcome}! Resources:");
    if !is_destroy {
        if counts.imported > 0 {
            text += &format!(" {} imported,", counts.imported);
        }
        text += &format!(" {} added, {} changed,", counts.created, counts.updated);
    }
    text += &format!(" {} destroyed.", counts.destroyed);
    if counts.invoked > 0 {
        text += &format!(" Actions: {} invoked.", counts.invoked);
    }
    text + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_recovery_note_says_where_changes_are_recorded() {
        let check = |interrupted, persistence, text: Option<&str>| {
            let note = recovery_note(interrupted, persistence);
            assert_eq!(note.is_some(), text.is_some(), "{note:?}");
            assert!(
                note.unwrap_or_default().contains(text.unwrap_or_default()),
                "{note:?}"
            );
        };
        check(false, Persistence::State, None);
        check(true, Persistence::State, Some("saved in the state"));
        for interrupted in [true, false] {
            check(interrupted, Persistence::Journal, Some("recorded in the journal"));
            check(interrupted, Persistence::Nowhere, Some("are not recorded"));
        }
    }
}
