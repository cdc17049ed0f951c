//! Writes results to standard output, and diagnostics and progress to standard error.
//!
//! In JSON mode, everything goes to standard output as one message per line. Callers must redact sensitive values
//! first.

use std::io::{IsTerminal, Write};

use ashlar_diag::{Diag, Diags, Severity, Sources, Style, render, render_unframed};
use ashlar_plan::instance::conditions::terraform_address;
use ashlar_syntax::enclosing_block;
use ashlar_value::Dialect;
use serde_json::{Map, Value as Json, json};

use super::{
    diagnostic_json::diagnostic,
    diagnostics::{compact_warnings, consolidate},
};

/// The version of Terraform's machine-readable UI format.
const UI_VERSION: &str = "1.3";

#[derive(Clone, Copy)]
pub(crate) struct Printer {
    /// The style of standard output.
    out: Style,
    /// The style of standard error.
    err: Style,
    is_json: bool,
    /// Whether diagnostics have a frame.
    is_framed: bool,
    /// Whether to print only the summaries and locations of warnings.
    compact: bool,
}

/// One line of JSON output.
pub(crate) struct Message {
    level: &'static str,
    /// The human-readable `@message` field.
    pub(crate) text: String,
    /// The `type` field.
    pub(crate) kind: &'static str,
    /// The fields that are specific to the type.
    pub(crate) fields: Map<String, Json>,
}

impl Message {
    /// Creates a message at the `info` level. `fields` must be an object.
    pub(crate) fn info(text: String, kind: &'static str, fields: Json) -> Self {
        let fields = match fields {
            Json::Object(fields) => fields,
            _ => Map::new(),
        };
        Self {
            level: "info",
            text,
            kind,
            fields,
        }
    }
}

/// An error whose diagnostics have already been printed.
#[derive(Debug)]
pub(crate) struct AlreadyReported;

impl std::fmt::Display for AlreadyReported {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("the errors above")
    }
}

impl std::error::Error for AlreadyReported {}

impl Printer {
    /// Uses colors on terminals. As in Terraform, `no_color` also removes the frame around diagnostics.
    pub(crate) fn new(no_color: bool) -> Self {
        let style = |terminal: bool| {
            if terminal && !no_color {
                Style::Colour
            } else {
                Style::Plain
            }
        };
        Self {
            out: style(std::io::stdout().is_terminal()),
            err: style(std::io::stderr().is_terminal()),
            is_json: false,
            is_framed: !no_color,
            compact: false,
        }
    }

    /// A printer without colors or frames.
    pub(crate) fn plain() -> Self {
        Self::new(true)
    }

    pub(crate) fn compact(self) -> Self {
        Self {
            compact: true,
            ..self
        }
    }

    /// Creates a printer in JSON mode, and prints the initial `version` message.
    pub(crate) fn start_json() -> Self {
        let printer = Self {
            is_json: true,
            ..Self::plain()
        };

        let terraform = Dialect::Terraform.version();
        let fields = json!({ "terraform": terraform, "ashlar": env!("CARGO_PKG_VERSION"), "ui": UI_VERSION });
        printer.message(Message::info(format!("Terraform {terraform}"), "version", fields));
        printer
    }

    pub(crate) fn is_json(&self) -> bool {
        self.is_json
    }

    pub(crate) fn message(&self, message: Message) {
        let mut fields = message.fields;
        let now = jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%S%.6fZ");
        for (name, value) in [
            ("@level", message.level),
            ("@message", message.text.as_str()),
            ("@module", "terraform.ui"),
            ("@timestamp", now.to_string().as_str()),
            ("type", message.kind),
        ] {
            fields.insert(name.to_owned(), value.into());
        }
        let _ = writeln!(std::io::stdout().lock(), "{}", Json::Object(fields));
    }

    /// Prints text that has no message type of its own as a `log` message.
    fn log(&self, text: &str) {
        if !text.trim().is_empty() {
            self.message(Message::info(text.trim().to_owned(), "log", json!({})));
        }
    }

    /// Whether text on standard output is coloured or plain.
    pub(crate) fn style(&self) -> Style {
        self.out
    }

    /// Prints to standard output. Write errors, such as a closed pipe, are ignored.
    pub(crate) fn result(&self, text: &str) {
        if self.is_json() {
            return self.log(text);
        }
        let _ = std::io::stdout().lock().write_all(text.as_bytes());
    }

    /// Prints a status line to standard error.
    pub(crate) fn note(&self, line: &str) {
        if self.is_json() {
            return self.log(line);
        }
        // The line is joined first, because standard error is unbuffered, and formatting would take one system call per piece.
        let _ = std::io::stderr().write_all([line, "\n"].concat().as_bytes());
    }

    /// [`Self::note`] as a callback.
    pub(crate) fn notes(self) -> impl Fn(&str) + Send + 'static {
        move |line| self.note(line)
    }

    /// Prints an error that has no source location.
    pub(crate) fn error(&self, text: &str) {
        if self.is_json() {
            let (summary, detail) = text.split_once("\n").unwrap_or((text, ""));
            let diag = Diag::error(summary.to_owned(), detail);
            return self.diags(&diag.into(), &Sources::new());
        }

        let prefix = match self.err {
            Style::Colour => "\u{1b}[1;31mError:\u{1b}[0m",
            Style::Plain => "Error:",
        };
        self.note(&format!("{prefix} {text}"));
    }

    pub(crate) fn diags(&self, diags: &Diags, sources: &Sources) {
        if self.is_json() {
            for diag in diags {
                self.message(diagnostic_message(diag, sources));
            }
            return;
        }

        let mut err = std::io::stderr().lock();
        if self.compact && !diags.is_empty() && !diags.has_errors() {
            let _ = write!(err, "{}", compact_warnings(diags, sources));
            return;
        }

        for (diag, duplicates) in consolidate(diags) {
            let diag = &Diag {
                address: terraform_address(diag).cloned(),
                ..diag.clone()
            };
            let block = diag
                .primary_span()
                .and_then(|span| enclosing_block(sources, span));
            let text = if self.is_framed {
                render(diag, sources, self.err, block.as_deref())
            } else {
                render_unframed(diag, sources, block.as_deref())
            };

            let _ = err.write_all(text.as_bytes());
            if duplicates > 0 {
                let plural = if duplicates == 1 { "" } else { "s" };
                let _ = writeln!(err, "\n(and {duplicates} more similar warning{plural} elsewhere)");
            }
        }
    }

    /// Prints diagnostics, and returns an error that is not printed again.
    pub(crate) fn report(&self, diags: &Diags, sources: &Sources) -> anyhow::Error {
        self.diags(diags, sources);
        AlreadyReported.into()
    }

    /// [`Self::report`] as an argument for `map_err`, for diagnostics without source locations.
    pub(crate) fn reporter(&self) -> impl Fn(Diags) -> anyhow::Error + Copy {
        move |diags| self.report(&diags, &Sources::new())
    }

    /// Prints diagnostics, and fails if they include an error.
    pub(crate) fn check(&self, diags: &Diags, sources: &Sources) -> Result<(), AlreadyReported> {
        self.diags(diags, sources);
        if diags.has_errors() {
            Err(AlreadyReported)
        } else {
            Ok(())
        }
    }
}

fn diagnostic_message(diag: &Diag, sources: &Sources) -> Message {
    let (level, label) = match diag.severity {
        Severity::Error => ("error", "Error"),
        Severity::Warning => ("warn", "Warning"),
    };
    let fields = json!({ "diagnostic": diagnostic(diag, sources) });
    Message {
        level,
        ..Message::info(format!("{label}: {}", diag.summary), "diagnostic", fields)
    }
}
