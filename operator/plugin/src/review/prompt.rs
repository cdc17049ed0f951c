//! Asks the user for confirmation on standard input.

use anyhow::{Context, ensure};

use crate::printer::Printer;

/// Fails unless the user approves a plan.
pub(super) fn confirm(question: &str, printer: &Printer) -> anyhow::Result<()> {
    let is_approved = ask(question, printer)?.context(
        "The plan was not approved, because there is no input. In a script, use --digest DIGEST --yes.",
    )?;
    ensure!(is_approved, "The plan was not approved.");
    Ok(())
}

/// Whether the user answers `yes`. Returns `None` if there is no input.
pub(crate) fn ask(question: &str, printer: &Printer) -> anyhow::Result<Option<bool>> {
    printer.note(&format!("\n{question} Only 'yes' is accepted."));

    let mut answer = String::new();
    let length = std::io::stdin()
        .read_line(&mut answer)
        .context("Failed to read the answer")?;
    Ok((length > 0).then(|| answer.trim() == "yes"))
}
