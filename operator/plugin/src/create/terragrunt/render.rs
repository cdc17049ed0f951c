//! Runs `terragrunt render` for a *unit*, which is a directory with a Terragrunt configuration.
//!
//! Terragrunt runs a stand-in script instead of Terraform, so it reads no state. For the outputs of dependencies, the
//! script prints the *placeholders* that `trace` has collected. Downloads go to a temporary directory.
//!
//! Terragrunt's messages can quote secrets, so an error of this module repeats only the file and line from them.

use std::{
    fs,
    path::Path,
    process::{Command, Output, Stdio},
    sync::mpsc,
    thread,
    time::Duration,
};

use anyhow::{Context, bail};
use regex::Regex;
use serde_json::Value as Json;

use super::{
    paths::{self, AUTOINCLUDE_FILE, CONFIG_FILE},
    system,
    trace::Trace,
};
use crate::create::checkout::Checkout;

/// How long `terragrunt render` may take. This leaves time to download the modules of dependencies.
const TIME_LIMIT: Duration = Duration::from_secs(300);
/// How long Terragrunt has to exit after each signal. It waits 15 seconds before it forwards a signal to its commands.
const GRACE_PERIOD: Duration = Duration::from_secs(20);

/// Settings that would select other configurations, change the output, write files or access the backend.
const IGNORED_SETTINGS: &str = "ALL BACKEND_BOOTSTRAP BACKEND_REQUIRE_BOOTSTRAP CONFIG DEBUG \
    DEPENDENCY_FETCH_OUTPUT_FROM_STATE FETCH_DEPENDENCY_OUTPUT_FROM_STATE FILTER FILTER_AFFECTED INPUTS_DEBUG \
    JSON_OUT PROVIDER_CACHE RENDER_ALL RENDER_FORMAT RENDER_OUT RENDER_WITH_METADATA RENDER_WRITE WITH_METADATA WORKING_DIR";

/// Returns the unit's configuration as Terragrunt evaluates it. The result can contain secrets.
pub(super) fn render(unit: &Checkout, trace: &Trace) -> anyhow::Result<Json> {
    let scratch = tempfile::tempdir().context("Failed to create a temporary directory")?;
    let program = system::write_stand_in(scratch.path())?;
    let outputs = scratch.path().join("terraform.json");
    fs::write(&outputs, trace.placeholders.to_outputs().to_string())?;

    let mut output = output_within(&mut command(unit, &program), TIME_LIMIT)?;
    if !output.status.success() && !trace.placeholders.is_empty() {
        // A placeholder may have the wrong type. Try again without outputs, so that Terragrunt uses `mock_outputs`.
        fs::remove_file(&outputs)?;
        output = output_within(&mut command(unit, &program), TIME_LIMIT)?;
    }

    match configuration(&String::from_utf8_lossy(&output.stdout)) {
        Some(rendered) if output.status.success() => Ok(rendered),
        _ => bail!(explain(unit, trace, &String::from_utf8_lossy(&output.stderr))),
    }
}

/// Whether Terragrunt merges `terragrunt.autoinclude.hcl`, which depends on its version and its enabled experiments.
///
/// This renders a sample unit. Terragrunt still starts in the unit's directory, where a version manager selects it.
pub(super) fn merges_autoincludes(unit: &Checkout) -> anyhow::Result<bool> {
    let scratch = tempfile::tempdir().context("Failed to create a temporary directory")?;
    let program = system::write_stand_in(scratch.path())?;
    fs::write(scratch.path().join(CONFIG_FILE), "inputs = { merged = false }\n")?;
    fs::write(
        scratch.path().join(AUTOINCLUDE_FILE),
        "inputs = { merged = true }\n",
    )?;

    let mut command = command(unit, &program);
    let output = output_within(command.arg("--working-dir").arg(scratch.path()), TIME_LIMIT)?;
    let rendered = configuration(&String::from_utf8_lossy(&output.stdout));
    let is_merged = rendered.and_then(|rendered| rendered["inputs"]["merged"].as_bool());
    is_merged.with_context(|| {
        format!(
            "Failed to determine whether Terragrunt merges {AUTOINCLUDE_FILE}, because it did not render a sample unit \
             in a temporary directory. Check that `terragrunt render --json --working-dir DIR` works."
        )
    })
}

fn command(unit: &Checkout, terraform: &Path) -> Command {
    let mut command = Command::new("terragrunt");
    for setting in IGNORED_SETTINGS.split(' ') {
        command
            .env_remove(format!("TG_{setting}"))
            .env_remove(format!("TERRAGRUNT_{setting}"));
    }

    command
        .args([
            "render",
            "--json",
            "--non-interactive",
            "--no-color",
            "--no-auto-init",
            "--tf-path",
        ])
        .arg(terraform)
        .arg("--download-dir")
        .arg(terraform.with_file_name("downloads"))
        .current_dir(&unit.directory)
        .env("PWD", &unit.directory);
    command
}

/// Runs Terragrunt, and stops it after `limit`. It stays in this process group, so that Ctrl-C reaches it and its commands can
/// prompt on the terminal.
pub(super) fn output_within(terragrunt: &mut Command, limit: Duration) -> anyhow::Result<Output> {
    let child = terragrunt
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .context("Failed to run terragrunt, which must be on your PATH to convert a Terragrunt unit")?;

    let pid = child.id();
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || sender.send(child.wait_with_output()));
    if let Ok(output) = receiver.recv_timeout(limit) {
        return output.context("Failed to read the output of `terragrunt render`");
    }

    for is_forced in [false, true] {
        if !system::stop(pid, is_forced) || receiver.recv_timeout(GRACE_PERIOD).is_ok() {
            break;
        }
    }
    bail!(
        "`terragrunt render` did not finish within {} seconds. A command, a download or a request for credentials \
         may be blocked. To find it, run `terragrunt render --json --log-level debug` in the unit's directory.",
        limit.as_secs()
    )
}

/// Extracts the rendered configuration from Terragrunt's output. The JSON is at the end of the last line, and the output of
/// `run_cmd` can precede it.
pub(super) fn configuration(stdout: &str) -> Option<Json> {
    let line = stdout.trim_end().lines().next_back()?;
    let rendered: Json = line
        .match_indices("{\"")
        .find_map(|(start, _)| serde_json::from_str(&line[start..]).ok())?;
    rendered["terraform_binary"].is_string().then_some(rendered)
}

/// The first location in Terragrunt's messages that is in a file tracked by Git, as ` at FILE:LINE`.
fn error_location(unit: &Checkout, stderr: &str) -> Option<String> {
    let pattern = Regex::new(r"(?m) on (.+) line ([0-9]{1,5})[,:]").ok()?;
    pattern.captures_iter(stderr).find_map(|found| {
        let file = paths::from_root(unit, &unit.directory.join(&found[1]))?;
        let is_tracked = unit.repository.files.contains(&file);
        is_tracked.then(|| format!(" at {file}:{}", &found[2]))
    })
}

/// Builds the error message for a failed render, without quoting `stderr`.
pub(super) fn explain(unit: &Checkout, trace: &Trace, stderr: &str) -> String {
    let location = error_location(unit, stderr);
    let has_failed = |function: &str| stderr.contains(&format!("Call to function \"{function}"));
    let advice = if has_failed("get_env") && !trace.unset.is_empty() {
        format!(
            "Set these environment variables: {}",
            trace.unset.iter().cloned().collect::<Vec<_>>().join(", ")
        )
    } else if has_failed("run_cmd") {
        "A command in run_cmd failed. Supply the programs and credentials that it needs".to_owned()
    } else if has_failed("sops_decrypt_file") || has_failed("get_aws_") {
        "Supply the credentials for SOPS or AWS that the configuration needs".to_owned()
    } else if has_failed("find_in_parent_folders") || has_failed("read_") {
        "A file that the configuration reads is missing or invalid. Supply it".to_owned()
    } else if stderr.contains("Failed to decode inputs") {
        "If the line uses a dependency, give it mock_outputs, in a commit that you need not push".to_owned()
    } else {
        "Check the configuration, its dependencies and the version of Terragrunt".to_owned()
    };

    format!(
        "`terragrunt render` failed{}. {advice}. Terragrunt's messages can contain secrets; to see them, run \
         `terragrunt render --json` in the unit's directory.",
        location.unwrap_or_default()
    )
}
