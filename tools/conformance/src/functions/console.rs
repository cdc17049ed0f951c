//! Evaluates expressions with Terraform or OpenTofu.

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use anyhow::{Context, Result, bail};
use serde_json::Value;

use super::Example;

/// A temporary working directory, which is removed on drop.
struct WorkDir(PathBuf);

impl WorkDir {
    fn new() -> Result<Self> {
        let path = std::env::temp_dir().join(format!("ashlar-oracle-{}", std::process::id()));
        fs::create_dir_all(&path).with_context(|| format!("failed to create {}", path.display()))?;
        Ok(Self(path))
    }

    /// Returns a command that runs in this directory, ignores the user's CLI configuration and skips the update check.
    fn command(&self, program: &Path) -> Command {
        let mut command = Command::new(program);
        command.current_dir(&self.0).env("CHECKPOINT_DISABLE", "1");
        command.env("TF_CLI_CONFIG_FILE", self.0.join("settings"));
        command
            .env("TF_IN_AUTOMATION", "1")
            .env("TF_DATA_DIR", self.0.join("data"));
        command
    }
}

impl Drop for WorkDir {
    fn drop(&mut self) {
        // A failure leaves only a few bytes in the temporary directory.
        let _ = fs::remove_dir_all(&self.0);
    }
}

fn create_work_dir() -> Result<WorkDir> {
    let directory = WorkDir::new()?;
    fs::write(directory.0.join("settings"), "disable_checkpoint = true\n")?;
    Ok(directory)
}

pub(super) fn version(program: &Path) -> Result<String> {
    let output = create_work_dir()?
        .command(program)
        .arg("version")
        .arg("-json")
        .output()?;
    let version: Value =
        serde_json::from_slice(&output.stdout).context("failed to parse the output of `version -json`")?;
    Ok(version["terraform_version"]
        .as_str()
        .unwrap_or_default()
        .to_owned())
}

/// Returns the output of `metadata functions -json`.
pub(super) fn functions(program: &Path) -> Result<Value> {
    let output = create_work_dir()?
        .command(program)
        .args(["metadata", "functions", "-json"])
        .output()?;
    serde_json::from_slice(&output.stdout).context("failed to parse the output of `metadata functions -json`")
}

/// The number of examples per line of input. The console limits a line to 64 KiB.
const BATCH_SIZE: usize = 300;

/// Evaluates the examples in the console, and returns each result as JSON or as an error message.
///
/// One process evaluates a whole batch. An example that fails runs again in its own process to obtain the message.
pub(super) fn evaluate(program: &Path, examples: &[Example]) -> Result<Vec<String>> {
    let directory = create_work_dir()?;
    let console = |line: &str| -> Result<Output> {
        let mut command = directory.command(program);
        command.arg("console").env("TF_CLI_ARGS", "-no-color");
        run_with_stdin(command, format!("{line}\n"))
    };
    let mut results = Vec::with_capacity(examples.len());
    for examples in examples.chunks(BATCH_SIZE) {
        let tries: Vec<String> = examples
            .iter()
            .map(|(_, example)| format!("nonsensitive(try({example}, null))"))
            .collect();
        let output = console(&format!("jsonencode([{}])", tries.join(", ")))?;
        // The console prints the JSON document as a quoted string.
        let values = serde_json::from_slice::<String>(&output.stdout)
            .and_then(|text| serde_json::from_str::<Vec<Value>>(&text))
            .with_context(|| {
                format!(
                    "failed to parse the console's output; its stderr was: {}",
                    String::from_utf8_lossy(&output.stderr)
                )
            })?;
        if values.len() != examples.len() {
            bail!(
                "the console returned {} results for {} examples",
                values.len(),
                examples.len()
            );
        }
        for (value, (_, example)) in values.iter().zip(examples) {
            results.push(if value.is_null() {
                let output = console(example)?;
                let message = [output.stdout, output.stderr].concat();
                let message = String::from_utf8_lossy(&message);
                message.split_whitespace().collect::<Vec<_>>().join(" ")
            } else {
                value.to_string()
            });
        }
    }
    Ok(results)
}

/// Like [`evaluate`], but creates a plan with one output for each example.
pub(super) fn evaluate_in_plan(program: &Path, examples: &[Example]) -> Result<Vec<String>> {
    if examples.is_empty() {
        return Ok(Vec::new());
    }
    let directory = create_work_dir()?;
    let outputs = examples.iter().zip(0..);
    let text: String = outputs
        .map(|((_, example), index)| format!("output \"e{index}\" {{\n  value = {example}\n}}\n"))
        .collect();
    fs::write(directory.0.join("main.tf"), text)?;
    let plan = directory
        .command(program)
        .args(["plan", "-input=false", "-out=planned"])
        .output()?;
    if !plan.status.success() {
        bail!("the plan failed: {}", String::from_utf8_lossy(&plan.stderr));
    }
    let shown = directory
        .command(program)
        .args(["show", "-json", "planned"])
        .output()?;
    let shown: Value =
        serde_json::from_slice(&shown.stdout).context("failed to parse the output of `show -json`")?;
    let outputs = &shown["planned_values"]["outputs"];
    Ok((0..examples.len())
        .map(|index| outputs[format!("e{index}")]["value"].to_string())
        .collect())
}

fn run_with_stdin(mut command: Command, text: String) -> Result<Output> {
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .context("failed to start the console")?;
    let mut input = child.stdin.take().context("the console has no stdin")?;
    // The process may exit before it has read all of its input.
    let writer = std::thread::spawn(move || input.write_all(text.as_bytes()));
    let output = child.wait_with_output()?;
    let _ = writer.join();
    Ok(output)
}
