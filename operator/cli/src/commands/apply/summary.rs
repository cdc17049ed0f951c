//! Reports the result of an apply.

use ashlar_plan::text;
use ashlar_runner::{Counts, Kept};
use ashlar_state::State;

use crate::ui::{Printer, messages};

/// Explains where the completed changes are recorded after an interrupt or a storage error.
pub(super) fn recovery_note(interrupted: bool, persistence: Kept) -> Option<&'static str> {
    match persistence {
        Kept::State => interrupted.then_some(
            "The run was interrupted. Completed changes are saved in the state. Apply again to continue.",
        ),
        Kept::Journal => Some(
            "The state could not be saved. Completed changes are recorded in the journal, and the next run \
             will recover them. Fix the storage error above, then apply again.",
        ),
        Kept::Nowhere => Some(
            "Neither the state nor the complete journal could be saved, so the most recent changes are not \
             recorded. Fix the storage error above, and compare the remote objects with the state before \
             you apply again.",
        ),
    }
}

/// Prints the number of changes and the outputs.
pub(super) fn print(printer: &Printer, counts: Counts, destroy: bool, is_complete: bool, state: &State) {
    let text = summary(counts, destroy, is_complete);
    let outputs = text::outputs(state, printer.style());
    if printer.is_json() {
        printer.message(messages::summary(counts, destroy, &text));
        printer.message(messages::outputs(state));
        return;
    }
    printer.result(&text);
    // Outputs would push the errors off the screen.
    if is_complete && !destroy && !outputs.is_empty() {
        printer.result(&format!("\n{outputs}"));
    }
}

/// Behavior reference: Terraform `internal/command/views/apply.go`.
fn summary(counts: Counts, destroy: bool, is_complete: bool) -> String {
    let operation = if destroy { "Destroy" } else { "Apply" };
    let outcome = if is_complete { "complete" } else { "incomplete" };
    let parts = [
        (!destroy && counts.imported > 0).then(|| format!(" {} imported,", counts.imported)),
        (!destroy).then(|| format!(" {} added, {} changed,", counts.created, counts.updated)),
        Some(format!(" {} destroyed.", counts.destroyed)),
        (counts.invoked > 0).then(|| format!(" Actions: {} invoked.", counts.invoked)),
    ];
    let totals = String::from_iter(parts.into_iter().flatten());
    format!("\n{operation} {outcome}! Resources:{totals}\n")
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
        check(false, Kept::State, None);
        check(true, Kept::State, Some("saved in the state"));
        for interrupted in [true, false] {
            check(interrupted, Kept::Journal, Some("recorded in the journal"));
            check(interrupted, Kept::Nowhere, Some("are not recorded"));
        }
    }
}
