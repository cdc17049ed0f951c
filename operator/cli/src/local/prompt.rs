//! Prompts for variable values and confirmations. As in Terraform, standard input does not have to be a terminal.
//!
//! Behavior reference: Terraform `internal/backend/local/backend_local.go`, `internal/command/ui_input.go`.

use std::{
    collections::BTreeMap,
    io::{BufRead, Write},
    sync::{
        Arc, Once,
        atomic::{AtomicBool, Ordering},
    },
};

use ashlar_command::interrupts::INTERRUPTED_STATUS;
use ashlar_command::terraform::filter_by_block_type;
use ashlar_config::{Files, Input, Origin, read_root};
use ashlar_diag::Sources;
use ashlar_eval::Variable;
use ashlar_value::Dialect;
use parking_lot::Mutex;
use rustix::termios::{LocalModes, OptionalActions, Termios, tcgetattr, tcsetattr};

use super::inputs;
use crate::ui::Printer;

/// Prompts for each required variable of the root module that has no value.
pub(crate) fn ask_for_variables(files: &Files, dialect: Dialect, values: &mut BTreeMap<Arc<str>, Input>) {
    // Parsing only the files with variables is faster, and usually shows that there is nothing to ask.
    let declaring = filter_by_block_type(files, &["variable"]);
    let (declared, _) = read_root(&declaring, dialect, &mut Sources::new());
    let has_value =
        |(name, variable): (_, &Variable)| variable.default.is_some() || values.contains_key(name);
    if declared.variables.iter().all(has_value) {
        return;
    }

    // If the configuration has errors, ask nothing. The plan then reports them.
    let (root, diags) = read_root(files, dialect, &mut Sources::new());
    if diags.has_errors() {
        return;
    }

    for variable in root.variables.values() {
        if variable.default.is_some() || values.contains_key(&variable.name) {
            continue;
        }
        let _echo_guard = if variable.sensitive {
            EchoGuard::disable_echo()
        } else {
            None
        };
        let mut out = std::io::stderr().lock();
        let Some(text) = ask(variable, &mut std::io::stdin().lock(), &mut out) else {
            return;
        };
        values.insert(variable.name.clone(), inputs::text_input(&text, Origin::Direct));
    }
}

fn ask(variable: &Variable, input: &mut impl BufRead, output: &mut impl Write) -> Option<String> {
    let suffix = if variable.ephemeral { " (ephemeral)" } else { "" };
    let lines = variable.description.as_deref().unwrap_or_default().lines();
    let description: String = lines.flat_map(|line| ["  ", line, "\n"]).collect();
    let gap = if description.is_empty() { "" } else { "\n" };
    let prompt = format!(
        "var.{}{suffix}\n{description}{gap}  Enter a value: ",
        variable.name
    );
    read_answer(&prompt, input, output)
}

/// Returns whether the user answers exactly `yes`, or `None` if there is no input.
pub(crate) fn confirm(question: &str, printer: &Printer) -> Option<bool> {
    printer.note(&format!("\n{question}\n  Only 'yes' is accepted.\n"));
    let mut input = std::io::stdin().lock();
    let mut output = std::io::stderr().lock();
    let answer = read_answer("  Enter a value: ", &mut input, &mut output)?;
    Some(answer == "yes")
}

/// Prints a prompt and reads one line. Returns `None` if the input ends before a newline, so that a truncated answer
/// never counts as an approval.
fn read_answer(question: &str, input: &mut impl BufRead, output: &mut impl Write) -> Option<String> {
    output.write_all(question.as_bytes()).ok()?;
    output.flush().ok()?;

    let mut line = String::new();
    let read = input.read_line(&mut line);
    let _ = output.write_all(b"\n");
    read.ok()?;
    line.ends_with('\n').then(|| line.trim_end().to_owned())
}

/// The terminal settings to restore, while echo is disabled.
static SAVED_TERMINAL: Mutex<Option<Termios>> = Mutex::new(None);
static INTERRUPTS_DELEGATED: AtomicBool = AtomicBool::new(false);

/// Stops this module's SIGINT handler from exiting the process, because the caller installs its own.
pub(crate) fn delegate_interrupts() {
    INTERRUPTS_DELEGATED.store(true, Ordering::SeqCst);
}

fn restore_terminal() {
    let mut saved = SAVED_TERMINAL.lock();
    if let Some(before) = saved.take() {
        let _ = tcsetattr(std::io::stdin(), OptionalActions::Flush, &before);
    }
}

/// Disables terminal echo until it is dropped.
struct EchoGuard;

impl EchoGuard {
    fn disable_echo() -> Option<Self> {
        static HANDLER: Once = Once::new();
        let before = tcgetattr(std::io::stdin()).ok()?;
        let mut without_echo = before.clone();
        without_echo.local_modes.remove(LocalModes::ECHO);

        // On SIGINT, a handler must restore the terminal. Installing it permanently disables the default action, which
        // ends the process. The handler therefore exits itself, unless `delegate_interrupts` has been called.
        HANDLER.call_once(|| {
            tokio::spawn(async {
                while tokio::signal::ctrl_c().await.is_ok() {
                    restore_terminal();
                    if !INTERRUPTS_DELEGATED.load(Ordering::SeqCst) {
                        std::process::exit(INTERRUPTED_STATUS);
                    }
                }
            });
        });

        *SAVED_TERMINAL.lock() = Some(before);
        tcsetattr(std::io::stdin(), OptionalActions::Flush, &without_echo).ok()?;
        Some(Self)
    }
}

impl Drop for EchoGuard {
    fn drop(&mut self) {
        restore_terminal();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_prompt_includes_the_description() {
        let text =
            "variable \"a\" {\n  description = \"One.\\nTwo.\"\n}\nvariable \"b\" {\n  ephemeral = true\n}\n";
        let files = vec![("main.tf".into(), text.into())];
        let (root, diags) = read_root(&files, Dialect::Terraform, &mut Sources::new());
        assert!(diags.is_empty(), "{diags}");
        let check = |name: &str, typed: &str, question: &str, expected: Option<&str>| {
            let mut printed = Vec::new();
            let value = ask(&root.variables[name], &mut typed.as_bytes(), &mut printed);
            assert_eq!(String::from_utf8(printed).unwrap(), question);
            assert_eq!(value.as_deref(), expected);
        };
        let question = "var.a\n  One.\n  Two.\n\n  Enter a value: \n";
        check("a", "x y \n", question, Some("x y"));
        check("a", "\n", question, Some(""));
        check("a", "yes", question, None);
        check("b", "", "var.b (ephemeral)\n  Enter a value: \n", None);
    }
}
