//! `ashlar console`: evaluates expressions against the configuration and state, without locking or changing the state.
//!
//! Behavior reference: Terraform `internal/command/console.go`, `console_interactive.go`, `internal/repl/session.go`.

use std::{
    io::{BufRead, IsTerminal},
    process::ExitCode,
};

use anyhow::Context;
use ashlar_diag::Sources;
use ashlar_eval::{Scope, evaluate_for_console};
use ashlar_runner::{EvaluateRequest, evaluate_state, read_config_files};
use ashlar_syntax::{is_unfinished, parse_expression};
use rustyline::{Config, DefaultEditor, error::ReadlineError};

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
    let (evaluation, diags) = evaluate_state(&workdir.settings, request, &mut sources).await;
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
    let console = Console {
        scope: &scope,
        evaluation: &evaluation,
        sources: &sources,
        printer,
    };
    let status = if std::io::stdin().is_terminal() {
        console.run_interactive()
    } else {
        console.run_piped(std::io::stdin().lock())
    };
    evaluation.close().await;
    status
}

struct Console<'a> {
    scope: &'a dyn Scope,
    evaluation: &'a ashlar_runner::StateEvaluator,
    sources: &'a Sources,
    printer: &'a Printer,
}

enum Response {
    Text(String),
    /// The errors have been printed.
    Failed,
    Exit,
}

impl Console<'_> {
    fn handle(&self, input: &str) -> Response {
        match input.trim() {
            "" => Response::Text(String::new()),
            "exit" => Response::Exit,
            "help" => Response::Text(HELP.to_owned()),
            _ => self.evaluate(input),
        }
    }

    fn evaluate(&self, input: &str) -> Response {
        self.evaluation.reset_budget();
        // A copy prevents inputs from accumulating during a long session.
        let mut sources = self.sources.clone();
        let file = sources.add("<console-input>", input);
        let (expr, mut diags) = parse_expression(&sources, file);
        let mut text = String::new();
        if !diags.has_errors() {
            let (formatted, new_diags) = evaluate_for_console(&expr, self.scope);
            text = formatted;
            diags.extend(new_diags);
        }
        let diags = redact_diags(diags, &self.evaluation.redact);
        self.printer.diags(&diags, &sources);
        if diags.has_errors() {
            Response::Failed
        } else {
            Response::Text(text)
        }
    }

    /// As in Terraform, the first error ends the command, and only the last result is printed. Unlike in Terraform, an
    /// expression may span several lines.
    fn run_piped(&self, input: impl BufRead) -> anyhow::Result<ExitCode> {
        let mut last = String::new();
        let mut pending = String::new();
        let mut lines = input.lines();
        loop {
            let line = lines
                .next()
                .transpose()
                .context("Failed to read standard input")?;
            if let Some(line) = &line {
                pending.push_str(line);
                pending.push('\n');
                if needs_more_input(line, &pending) {
                    continue;
                }
            } else if pending.is_empty() {
                self.printer.result(&format!("{last}\n"));
                return Ok(ExitCode::SUCCESS);
            }
            match self.handle(pending.trim()) {
                Response::Text(text) => last = text,
                Response::Failed => return Ok(ExitCode::FAILURE),
                Response::Exit => return Ok(ExitCode::SUCCESS),
            }
            pending.clear();
        }
    }

    fn run_interactive(&self) -> anyhow::Result<ExitCode> {
        let config = Config::builder().auto_add_history(false).build();
        let mut editor = DefaultEditor::with_config(config).context("Failed to initialize the terminal")?;
        let mut pending = String::new();
        loop {
            let prompt = if pending.is_empty() { "> " } else { ": " };
            match editor.readline(prompt) {
                Ok(line) => {
                    pending.push_str(&line);
                    pending.push('\n');
                    if needs_more_input(&line, &pending) {
                        continue;
                    }
                }
                Err(ReadlineError::Interrupted) if !pending.is_empty() => {
                    self.printer.note("(expression discarded)");
                    pending.clear();
                    continue;
                }
                Err(ReadlineError::Interrupted | ReadlineError::Eof) => return Ok(ExitCode::SUCCESS),
                Err(error) => return Err(error).context("Failed to read from the terminal"),
            }
            // A multi-line expression is one history entry.
            if !pending.trim().is_empty() {
                let _ = editor.add_history_entry(pending.trim_end());
            }
            match self.handle(&pending) {
                Response::Text(text) => self.printer.result(&format!("{text}\n")),
                Response::Failed => {}
                Response::Exit => return Ok(ExitCode::SUCCESS),
            }
            pending.clear();
        }
    }
}

/// An empty line ends an expression even if a bracket is still open.
fn needs_more_input(line: &str, pending: &str) -> bool {
    !line.trim().is_empty() && is_unfinished(pending)
}
