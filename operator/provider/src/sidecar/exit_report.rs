//! Extracts from a sidecar provider's standard error what is safe to log when the provider exits.
//!
//! A sidecar does not know which values are sensitive, and providers log them at every level, in messages and in fields.
//! The report is therefore an allowlist: the kind of crash, and function names with their source locations.

use std::collections::VecDeque;

use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, BufReader};

use crate::process::log::is_crash;

const MAX_LINE_BYTES: u64 = 1024;
const MAX_FRAMES: usize = 32;
const MAX_STARTUP_LINES: usize = 8;

/// Go runtime errors. Only the phrase is reported, because the rest of a panic message can contain any value.
const RUNTIME_ERRORS: [&str; 10] = [
    "nil pointer dereference",
    "index out of range",
    "slice bounds out of range",
    "interface conversion",
    "assignment to entry in nil map",
    "divide by zero",
    "concurrent map",
    "out of memory",
    "stack overflow",
    "deadlock",
];

/// A bounded summary of the provider's standard error.
#[derive(Default)]
pub(super) struct ExitReport {
    /// The kind of crash, if the provider has printed a crash report.
    crash: Option<&'static str>,
    /// The formatted stack frames of the latest crash report.
    frames: Vec<String>,
    /// The line before the current one. Go prints a frame as two lines: the call, and then its location.
    previous_line: String,
    /// The last lines of the output other than JSON log entries. They can explain a failed start. Collection ends at
    /// the first debug or trace entry, because such an entry can span several lines, and its later lines cannot be
    /// distinguished from ordinary output.
    startup: VecDeque<String>,
    saw_debug_entry: bool,
}

impl ExitReport {
    /// Reads the stream to its end.
    pub(super) async fn read(&mut self, stream: impl AsyncRead + Unpin) {
        let mut reader = BufReader::new(stream);
        let mut chunk = Vec::new();
        // Only the first chunk of a long line is examined.
        let mut starts_line = true;
        while let Ok(1..) = (&mut reader)
            .take(MAX_LINE_BYTES)
            .read_until(b'\n', &mut chunk)
            .await
        {
            if starts_line {
                self.observe(String::from_utf8_lossy(&chunk).trim_end());
            }
            starts_line = chunk.ends_with(b"\n");
            chunk.clear();
        }
    }

    fn observe(&mut self, line: &str) {
        // JSON log entries are never reported.
        if line.is_empty() || line.starts_with('{') {
            return;
        }

        if is_crash(line) {
            let known = RUNTIME_ERRORS.into_iter().find(|phrase| line.contains(phrase));
            self.crash = Some(known.unwrap_or("message withheld"));
            self.frames.clear();
        } else if self.crash.is_some() && self.frames.len() < MAX_FRAMES {
            self.frames.extend(stack_frame(&self.previous_line, line));
        }
        line.clone_into(&mut self.previous_line);

        self.saw_debug_entry |= line.contains("[DEBUG]") || line.contains("[TRACE]");
        if !self.saw_debug_entry {
            if self.startup.len() == MAX_STARTUP_LINES {
                self.startup.pop_front();
            }
            self.startup.push_back(line.to_owned());
        }
    }

    /// The report for a provider that never accepted a connection, and so never received a Workspace's values.
    pub(super) fn before_serving(&self) -> String {
        let mut report = String::new();
        if self.crash.is_none() {
            report.extend(self.startup.iter().flat_map(|line| ["\n", line]));
        }
        report + &self.after_serving()
    }

    /// The report for a provider that may have received sensitive values.
    pub(super) fn after_serving(&self) -> String {
        let crash = self
            .crash
            .map(|kind| format!("\npanic: {kind}{}", self.frames.concat()));
        crash.unwrap_or_default()
            + "\nOther provider output is withheld because it can contain secrets. To log it, pass --provider-log or set \
               ASHLAR_SIDECAR_PROVIDER_LOG=true."
    }
}

/// Parses the two lines of a Go stack frame and drops the arguments.
fn stack_frame(call: &str, location: &str) -> Option<String> {
    let (function, _) = call.strip_suffix(')')?.rsplit_once('(')?;
    let (file, rest) = location.strip_prefix('\t')?.split_once(".go:")?;
    let line: u32 = rest.split(' ').next()?.parse().ok()?;

    let is_symbol = |text: &str| {
        text.chars()
            .all(|c| c.is_ascii_alphanumeric() || "./_-@+!%$*()[]".contains(c))
    };
    (is_symbol(function) && is_symbol(file)).then(|| format!("\n  {function} at {file}.go:{line}"))
}
