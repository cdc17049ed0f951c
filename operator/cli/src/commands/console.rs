//! `ashlar console`: evaluates expressions against the configuration and state, without locking or changing the state.
//!
//! Behavior reference: Terraform `internal/command/console.go`, `console_interactive.go`, `internal/repl/session.go`.

use std::{
    io::{self, IsTerminal},
    process::ExitCode,
};

use anyhow::Context;
use ashlar_diag::Sources;
use ashlar_eval::evaluate_for_console;
use ashlar_runner::{EvaluateRequest, evaluate_state_with, read_config_files};
use ashlar_syntax::{is_unfinished, parse_expression};
use rustyline::{DefaultEditor, error::ReadlineError};

use crate::{
    args::ConsoleArgs,
    local::{inputs, packages::ModuleDownloads, workdir::Workdir, workspace},
    ui::{Printer, diagnostics::redact_diags},
};

const HELP: &str = "Enter an expression to see its value. You can refer to the root module's variables, \
    locals and resources.\nResource values come from the state. Use type(EXPRESSION) to see the type of a \
    value.\n\nAn expression with an unclosed bracket continues on the next line. An empty line ends \
    it.\nEnd the session with \"exit\", Ctrl+D or Ctrl+C.";

pub(crate) async fn run(args: &ConsoleArgs, printer: &Printer) -> anyhow::Result<ExitCode> {
    let workdir = Workdir::open(&args.root, printer)?;
    let dir = &workdir.path;
    let mut sources = Sources::new();
    let (variables, new_diags) = inputs::collect_variables(dir, &args.values, &mut sources)?;
    printer.check(&new_diags, &sources)?;
    let (workspace, recovered) = workspace::read_state(dir, args.root.backend_args, printer).await?;
    printer.diags(&recovered.warnings, &sources);

    let downloads = ModuleDownloads::open(dir, &args.download, printer)?;
    let request = EvaluateRequest {
        files: read_config_files(dir, "", args.language.dialect)?,
        inputs: variables,
        env: Vec::new(),
        state: recovered.state,
        folder: dir.clone(),
        workspace,
        dialect: args.language.dialect,
        packages: Some(downloads.packages.clone()),
    };
    let (evaluation, diags) =
        evaluate_state_with(&workdir.settings, request, args.version.check(), &mut sources).await;
    downloads.save(evaluation.is_some())?;
    printer.diags(&diags, &sources);
    let Some(evaluation) = evaluation else {
        return Ok(ExitCode::FAILURE);
    };

    let (values, new_diags) = evaluation.values();
    let new_diags = redact_diags(new_diags, &evaluation.redact);
    printer.diags(&new_diags, &sources);
    if new_diags.has_errors() {
        printer.note("Some values are unknown because of the errors above.");
    }

    let scope = values.root().scope();
    let status = run_session(printer, |text| {
        evaluation.reset_budget();
        // Each entry is added to a copy of the sources, so that entries do not accumulate during a long session.
        let mut sources = sources.clone();
        let file = sources.add("<console-input>", text);
        let (expr, mut diags) = parse_expression(&sources, file);
        let mut answer = String::new();
        if !diags.has_errors() {
            let (value, new_diags) = evaluate_for_console(&expr, &scope);
            answer = value;
            diags.extend(new_diags);
        }

        let diags = redact_diags(diags, &evaluation.redact);
        printer.diags(&diags, &sources);
        (!diags.has_errors()).then_some(answer)
    });

    evaluation.close().await;
    status
}

/// Answers entries until the session ends. `evaluate` returns `None` after it reports an error.
fn run_session(printer: &Printer, evaluate: impl Fn(&str) -> Option<String>) -> anyhow::Result<ExitCode> {
    let editor = io::stdin().is_terminal().then(DefaultEditor::new).transpose();
    let mut editor = editor.context("Failed to initialize the terminal")?;
    // As in Terraform, piped input prints only its last answer, and ends at the first error.
    let mut final_answer = editor.is_none().then(String::new);

    while let Some(entry) = next_entry(editor.as_mut(), printer)? {
        let answer = match entry.trim() {
            "exit" => return Ok(ExitCode::SUCCESS),
            "help" => Some(HELP.to_owned()),
            "" => Some(String::new()),
            // The closing delimiter of a heredoc needs the newline after it. If trimming would make a complete entry
            // unfinished, the entry is evaluated untrimmed.
            text if is_unfinished(text) && !is_unfinished(&entry) => evaluate(&entry),
            text => evaluate(text),
        };

        match (&editor, answer) {
            (Some(_), Some(answer)) => printer.result(&(answer + "\n")),
            (Some(_), None) => {}
            (None, None) => return Ok(ExitCode::FAILURE),
            (None, answer) => final_answer = answer,
        }
    }

    if let Some(answer) = final_answer {
        printer.result(&(answer + "\n"));
    }
    Ok(ExitCode::SUCCESS)
}

fn next_entry(editor: Option<&mut DefaultEditor>, printer: &Printer) -> anyhow::Result<Option<String>> {
    match editor {
        Some(editor) => typed_entry(editor, printer).context("Failed to read from the terminal"),
        None => piped_entry().context("Failed to read standard input"),
    }
}

/// Appends lines to `entry` until it is complete or the lines end.
fn fill_entry<E>(entry: &mut String, lines: impl Iterator<Item = Result<String, E>>) -> Result<(), E> {
    for line in lines {
        let line = line?;
        entry.extend([&line, "\n"]);
        if line.trim().is_empty() || !is_unfinished(entry) {
            break;
        }
    }
    Ok(())
}

fn piped_entry() -> io::Result<Option<String>> {
    let mut entry = String::new();
    fill_entry(&mut entry, io::stdin().lines())?;
    Ok((!entry.is_empty()).then_some(entry))
}

fn typed_entry(editor: &mut DefaultEditor, printer: &Printer) -> rustyline::Result<Option<String>> {
    loop {
        let mut entry = String::new();
        let prompts = ["> "].into_iter().chain(std::iter::repeat(": "));
        match fill_entry(&mut entry, prompts.map(|prompt| editor.readline(prompt))) {
            // An empty entry needs no check here, because the history ignores it.
            Ok(()) => return editor.add_history_entry(entry.trim()).map(|_| Some(entry)),
            Err(ReadlineError::Interrupted) if !entry.is_empty() => printer.note("(expression discarded)"),
            Err(ReadlineError::Interrupted | ReadlineError::Eof) => return Ok(None),
            Err(error) => return Err(error),
        }
    }
}
