//! Runs `terraform validate` on a directory. A generated `modules.json` points Terraform to the local modules and stubs.

use std::{collections::BTreeSet, path::Path, process::Command};

use anyhow::Context;
use serde_json::{Value as Json, json};

use super::stub::Stubs;
use crate::validate::format_json_diag;

/// Errors that Terraform reports for a valid configuration because its providers are not installed.
const NO_PROVIDERS: [&str; 4] = [
    "Missing required provider",
    "Inconsistent dependency lock file",
    "Failed to load plugin schemas",
    "Failed to query available provider packages",
];

/// Reported for a variables file that is a dangling symbolic link. This suite does not check variable values.
const NO_VALUES: &str = "Failed to read variables file";

/// Reported when a module is missing from `modules.json` because it failed to load. `init` reports the cause.
const NO_MODULE: [&str; 2] = ["Module not installed", "Module source has changed"];

/// The start of the introductory diagnostic of `init`.
const PREAMBLE: &str = "Terraform encountered problems during initialisation";

/// Returns Terraform's diagnostics about the configuration.
pub(crate) fn validate(
    program: &Path,
    directory: &Path,
    data: &Path,
    stubs: &Stubs,
) -> anyhow::Result<BTreeSet<String>> {
    let mut modules = vec![json!({"Key": "", "Source": "", "Dir": "."})];
    for (path, stub) in stubs.iter() {
        let Some(dir) = &stub.directory else { continue };
        let mut entry = json!({"Key": path.0.join("."), "Source": stub.source, "Dir": dir});
        if let Some(version) = &stub.version {
            entry["Version"] = version.as_str().into();
        }
        modules.push(entry);
    }
    for (path, (source, dir)) in &stubs.local_modules {
        modules.push(json!({"Key": path.0.join("."), "Source": source, "Dir": dir}));
    }
    let manifest_dir = data.join("modules");
    std::fs::create_dir_all(&manifest_dir)?;
    std::fs::write(
        manifest_dir.join("modules.json"),
        json!({"Modules": modules}).to_string(),
    )?;
    let terraform = |arguments: &[&str]| -> anyhow::Result<String> {
        let output = Command::new(program)
            .args(arguments)
            .arg("-no-color")
            .current_dir(directory)
            .env("TF_DATA_DIR", data)
            .env("CHECKPOINT_DISABLE", "1")
            .env("TF_IN_AUTOMATION", "1")
            .output()
            .with_context(|| format!("failed to run {}", program.display()))?;
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    };
    let output = terraform(&["validate", "-json"])?;
    let output: Json = serde_json::from_str(&output)
        .with_context(|| format!("invalid output of `validate -json`: {output}"))?;
    let mut diags = output["diagnostics"].as_array().cloned().unwrap_or_default();
    let summary = |diag: &Json| diag["summary"].as_str().unwrap_or_default().to_owned();
    if diags.iter().any(|diag| NO_MODULE.contains(&&*summary(diag))) {
        let output = terraform(&[
            "init",
            "-json",
            "-backend=false",
            "-input=false",
            "-lockfile=readonly",
        ])?;
        let events = output
            .lines()
            .filter_map(|line| serde_json::from_str::<Json>(line).ok());
        let events = events.filter(|event| event["type"] == "diagnostic");
        diags = events.map(|event| event["diagnostic"].clone()).collect();
    }
    diags.retain(|diag| is_about_configuration(&summary(diag)));
    Ok(diags.iter().map(format_json_diag).collect())
}

fn is_about_configuration(summary: &str) -> bool {
    !NO_PROVIDERS.contains(&summary) && summary != NO_VALUES && !summary.starts_with(PREAMBLE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_setup_errors_are_ignored() {
        for (ignored, compared) in [
            (
                "Missing required provider",
                "Missing required provider configuration",
            ),
            (NO_VALUES, "Failed to read file"),
            (PREAMBLE, "Unsupported Terraform Core version"),
        ] {
            assert!(
                !is_about_configuration(ignored) && is_about_configuration(compared),
                "{compared}"
            );
        }
    }
}
