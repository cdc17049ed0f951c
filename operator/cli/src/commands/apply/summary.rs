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
    let Counts {
        imported,
        created,
        updated,
        destroyed,
        invoked,
    } = counts;
    let verdict = if is_complete { "complete" } else { "incomplete" };
    let resources = match (destroy, imported) {
        (true, _) => format!("Destroy {verdict}! Resources: {destroyed} destroyed."),
        (false, 0) => {
            format!("Apply {verdict}! Resources: {created} added, {updated} changed, {destroyed} destroyed.")
        }
        (false, _) => format!(
            "Apply {verdict}! Resources: {imported} imported, {created} added, {updated} changed, {destroyed} destroyed."
        ),
    };
    let invoked = match invoked {
        0 => String::new(),
        _ => format!(" Actions: {invoked} invoked."),
    };
    format!("\n{resources}{invoked}\n")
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
