//! Runs scenario steps in Terraform and converts the results to the format of `expected.json`.

use std::{
    path::PathBuf,
    process::{Command, ExitStatus, Stdio},
};

use anyhow::Context;
use serde_json::{Value as Json, json};

use crate::scenarios::{
    facts,
    step::{Fixture, strings, text_of},
};

/// The Terraform executable, and the CLI configuration file that points it to the provider mirror.
#[derive(Clone)]
pub(in crate::scenarios) struct TerraformCli {
    pub(in crate::scenarios) program: PathBuf,
    pub(in crate::scenarios) cli_config: PathBuf,
}

/// The exit code and standard output of a command. `events` contains the lines that are valid JSON.
struct CommandOutput {
    exit: u8,
    events: Vec<Json>,
    text: String,
}

impl TerraformCli {
    /// Runs one step in the fixture's working directory.
    pub(in crate::scenarios) fn run(
        &self,
        fixture: &Fixture,
        step: &Json,
        first: bool,
    ) -> anyhow::Result<Json> {
        fixture.prepare(step)?;
        let plan_file = fixture.work.join("plan.bin");
        if plan_file.exists() {
            std::fs::remove_file(&plan_file)?;
        }
        let action = step["action"].as_str().context("the step has no action")?;
        let mut out = json!({ "name": step["name"], "action": action });
        if first || step["files"].is_object() {
            let since = fixture.offsets()?;
            let output = self.run_json(fixture, step, &["init", "-json", "-no-color", "-input=false"])?;
            if output.exit != 0 {
                out["init"] = fixture.phase_from_json(output.exit, diagnostics(&output.events), &since)?;
                return finish(fixture, out);
            }
        }
        let since = fixture.offsets()?;
        if action == "command" {
            let output = self
                .command(fixture, step, &[])
                .args(strings(&step["argv"]))
                .output();
            let output = output.with_context(|| format!("running {}", self.program.display()))?;
            out["command"] = fixture.phase_from_json(exit_code(output.status)?, json!([]), &since)?;
            return finish(fixture, out);
        }
        let mut args = vec!["plan", "-json", "-no-color", "-input=false", "-out=plan.bin"];
        match action {
            "destroy" => args.push("-destroy"),
            "refresh-only" => args.push("-refresh-only"),
            _ => {}
        }
        let flags = plan_flags(step);
        args.extend(flags.iter().map(String::as_str));
        let output = self.run_json(fixture, step, &args)?;
        let failed = output.exit != 0;
        out["plan"] = fixture.phase_from_json(output.exit, diagnostics(&output.events), &since)?;
        if plan_file.exists() {
            let shown = self.run_json(fixture, step, &["show", "-json", "-no-color", "plan.bin"])?;
            if shown.exit == 0 {
                for (name, value) in facts::plan(&serde_json::from_str(&shown.text)?) {
                    out["plan"][name] = value;
                }
            } else {
                out["plan"]["show_error"] = "terraform show failed".into();
            }
        }
        if failed || action == "plan" || step["options"]["plan_only"] == true {
            return finish(fixture, out);
        }
        let since = fixture.offsets()?;
        let output = self.run_json(
            fixture,
            step,
            &["apply", "-json", "-no-color", "-input=false", "plan.bin"],
        )?;
        out["apply"] = fixture.phase_from_json(output.exit, diagnostics(&output.events), &since)?;
        let outputs = output.events.iter().find(|event| event["type"] == "outputs");
        if let Some(outputs) = outputs.map(|event| &event["outputs"])
            && outputs.as_object().is_some_and(|outputs| !outputs.is_empty())
        {
            out["apply"]["outputs"] = outputs.clone();
        }
        finish(fixture, out)
    }

    /// Runs a command with JSON output. Returns an error if the command fails without a diagnostic.
    fn run_json(&self, fixture: &Fixture, step: &Json, args: &[&str]) -> anyhow::Result<CommandOutput> {
        let output = self.command(fixture, step, args).output();
        let output = output.with_context(|| format!("running {}", self.program.display()))?;
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        let events: Vec<Json> = text
            .lines()
            .filter_map(|line| serde_json::from_str(line).ok())
            .collect();
        let exit = exit_code(output.status)?;
        if exit != 0 && !events.iter().any(|event| event["type"] == "diagnostic") {
            anyhow::bail!(
                "{} {} failed: {}",
                self.program.display(),
                args.join(" "),
                String::from_utf8_lossy(&output.stderr)
            );
        }
        Ok(CommandOutput { exit, events, text })
    }

    /// Builds a Terraform command with the fixture's working directory and the step's environment.
    pub(in crate::scenarios) fn command(&self, fixture: &Fixture, step: &Json, args: &[&str]) -> Command {
        let mut command = Command::new(&self.program);
        command
            .args(args)
            .current_dir(&fixture.work)
            .envs(fixture.environment(step))
            .env("TF_CLI_CONFIG_FILE", &self.cli_config)
            .env("CHECKPOINT_DISABLE", "1")
            .env("TF_IN_AUTOMATION", "1")
            .stdin(Stdio::null());
        command
    }
}

fn exit_code(status: ExitStatus) -> anyhow::Result<u8> {
    let code = status.code().context("Terraform was terminated by a signal")?;
    u8::try_from(code).context("Terraform's exit code is outside the range 0 to 255")
}

fn finish(fixture: &Fixture, out: Json) -> anyhow::Result<Json> {
    fixture.finish(out)?.map_err(anyhow::Error::msg)
}

/// The `terraform plan` flags for a step's variables and options.
pub(in crate::scenarios) fn plan_flags(step: &Json) -> Vec<String> {
    let mut flags = var_flags(&step["vars"]);
    let options = &step["options"];
    for name in strings(&step["var_files"]) {
        flags.push(format!("-var-file={name}"));
    }
    for name in ["replace", "target", "exclude", "invoke"] {
        for value in strings(&options[name]) {
            flags.push(format!("-{name}={value}"));
        }
    }
    if options["refresh"] == false {
        flags.push("-refresh=false".to_owned());
    }
    if let Some(limit) = options["parallelism"].as_u64() {
        flags.push(format!("-parallelism={limit}"));
    }
    if let Some(file) = options["generate_config_out"].as_str() {
        flags.push(format!("-generate-config-out={file}"));
    }
    flags
}

/// Converts an object of variable values to `-var` flags.
pub(in crate::scenarios) fn var_flags(values: &Json) -> Vec<String> {
    let values = values.as_object().into_iter().flatten();
    values
        .map(|(name, value)| format!("-var={name}={}", text_of(value)))
        .collect()
}

/// Converts diagnostics to the format of `expected.json`. Only the detail lines that come from the configuration or an
/// injected failure are retained. They start with "Because of", which Terraform's own details never do.
fn diagnostics(events: &[Json]) -> Json {
    let mut found: Vec<Json> = events
        .iter()
        .filter(|event| event["type"] == "diagnostic")
        .map(|event| diagnostic(&event["diagnostic"]))
        .collect();
    found.sort_by_cached_key(Json::to_string);
    found.into()
}

fn diagnostic(diag: &Json) -> Json {
    let mut out = json!({ "severity": diag["severity"], "summary": diag["summary"] });
    let detail = diag["detail"].as_str().unwrap_or_default();
    let user_lines: Vec<&str> = detail
        .lines()
        .filter(|line| line.trim().starts_with("Because of "))
        .collect();
    if !user_lines.is_empty() {
        out["detail_contains"] = user_lines.into();
    }
    if diag["address"]
        .as_str()
        .is_some_and(|address| !address.is_empty())
    {
        out["address"] = diag["address"].clone();
    }
    if diag["range"].is_object() {
        let (start, end) = (&diag["range"]["start"], &diag["range"]["end"]);
        out["range"] = json!({
            "file": diag["range"]["filename"],
            "start": [start["line"], start["column"]],
            "end": [end["line"], end["column"]],
        });
    }
    out
}
