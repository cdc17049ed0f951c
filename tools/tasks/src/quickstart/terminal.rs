//! Shows explanations, commands and their output, and copies them to a log.

use std::fs::File;
use std::io::{self, Write as _};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, anyhow, ensure};
use ashlar_testkit::process;

pub(super) struct Terminal {
    /// Whether a user can answer questions.
    pub(super) is_interactive: bool,
    log: File,
    path: PathBuf,
}

impl Terminal {
    pub(super) fn new(path: PathBuf, is_interactive: bool) -> Result<Self> {
        Ok(Self {
            is_interactive,
            log: File::create(&path).with_context(|| format!("cannot write {}", path.display()))?,
            path,
        })
    }

    pub(super) fn heading(&mut self, title: &str) -> Result<()> {
        self.say(&format!("{title}\n{}", "=".repeat(title.len())))
    }

    /// Prints a paragraph.
    pub(super) fn say(&mut self, text: &str) -> Result<()> {
        self.print(&format!("\n{text}\n"))
    }

    /// Shows `line`, runs `command`, and shows and returns its standard output.
    pub(super) fn run(&mut self, line: &str, command: &mut Command) -> Result<String> {
        self.say(&format!("$ {line}"))?;
        let output = process::capture(command.stdin(Stdio::null()), process::TIMEOUT)?;
        let (text, errors) = (
            String::from_utf8_lossy(&output.stdout),
            String::from_utf8_lossy(&output.stderr),
        );
        for part in [&text, &errors].into_iter().filter(|part| !part.is_empty()) {
            self.print(&format!("{}\n", part.trim_end()))?;
        }
        ensure!(output.status.success(), "`{line}` failed: {}", errors.trim());
        Ok(text.into_owned())
    }

    /// Shows `line`, and runs `command` with the terminal as its input and output.
    pub(super) fn run_interactively(&mut self, line: &str, command: &mut Command) -> Result<()> {
        self.say(&format!("$ {line}"))?;
        process::foreground(command).with_context(|| format!("`{line}` did not succeed"))
    }

    /// Asks a question, and returns whether the user answered `y` or `yes`. Returns `None` for an empty line.
    pub(super) fn confirm(&mut self, question: &str) -> Result<Option<bool>> {
        self.print(&format!("\n{question} [y/n] "))?;
        let mut answer = String::new();
        io::stdin().read_line(&mut answer)?;
        Ok((answer != "\n").then(|| matches!(&*answer.trim().to_lowercase(), "y" | "yes")))
    }

    /// Adds text to the log without showing it.
    pub(super) fn record(&mut self, text: &str) -> Result<()> {
        Ok(self.log.write_all(text.as_bytes())?)
    }

    /// Records `error`, and returns it with the location of the log.
    pub(super) fn fail(&mut self, error: &anyhow::Error) -> anyhow::Error {
        match self.record(&format!("\nerror: {error:#}\n")) {
            Ok(()) => anyhow!("{error:#}\nThe log is in {}", self.path.display()),
            Err(cause) => anyhow!(
                "{error:#}\nThe log {} is incomplete: {cause}",
                self.path.display()
            ),
        }
    }

    fn print(&mut self, text: &str) -> Result<()> {
        io::stdout().write_all(text.as_bytes())?;
        io::stdout().flush()?;
        self.record(text)
    }
}
