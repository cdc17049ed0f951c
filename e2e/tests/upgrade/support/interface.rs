//! Extracts the public interface of a build: its CRD, commands and rendered chart.

use std::{collections::BTreeSet, path::Path, process::Command};

use anyhow::Result;
use ashlar_testkit::process;
use serde_json::Value;

use super::Build;

pub(crate) fn crd(build: &Build) -> Result<String> {
    process::output(Command::new(&build.binary).arg("crd"))
}

pub(crate) fn parse_yaml(yaml: &str) -> Result<Vec<Value>> {
    Ok(serde_saphyr::from_multiple(yaml)?)
}

/// Renders a chart without the CRD, which is recorded separately.
pub(crate) fn render(build: &Build, chart: &Path, values: &Path) -> Result<String> {
    process::output(
        Command::new(build.tools.path("ASHLAR_HELM")?)
            .args(["template", "ashlar"])
            .arg(chart)
            .args([
                "--namespace=ashlar-system",
                "--set=crds.install=false",
                "--api-versions=admissionregistration.k8s.io/v1/MutatingAdmissionPolicy",
                "--values",
            ])
            .arg(values),
    )
}

/// Lists every command, flag, alias and environment variable in the `--help` of the CLI and the kubectl plugin, such as
/// `ashlar plan --out`.
pub(crate) fn command_line(build: &Build) -> Result<BTreeSet<String>> {
    let mut entries = BTreeSet::new();
    let mut queue = vec!["ashlar".to_owned(), "kubectl-ashlar".to_owned()];
    while let Some(command) = queue.pop() {
        let mut words = command.split(' ');
        let program = words.next().unwrap_or_default();
        let help = process::output(build.command(program).args(words).arg("--help"))?;
        let mut section = "";
        for line in help.lines() {
            let mut words = line.split_whitespace();
            match line.len() - line.trim_start().len() {
                0 => section = line,
                2 if section == "Commands:" => {
                    queue.extend(
                        words
                            .next()
                            .filter(|name| *name != "help")
                            .map(|name| format!("{command} {name}")),
                    );
                }
                // Descriptions are indented further.
                2 | 6 => {
                    let flags = words.take_while(|word| word.starts_with('-'));
                    let names = flags.filter_map(|flag| flag.split([',', '[', '=', '.']).next());
                    entries.extend(names.map(|name| format!("{command} {name}")));
                }
                _ => {}
            }
            let aliases = line
                .split_once("[alias")
                .and_then(|(_, rest)| rest.split([':', ']']).nth(1));
            for alias in aliases.into_iter().flat_map(|list| list.split(',')) {
                entries.insert(format!("{command} {}", alias.trim()));
            }
            let variable = line
                .split_once("[env: ")
                .and_then(|(_, rest)| rest.split(['=', ']']).next());
            entries.extend(variable.map(|name| format!("{command} ${name}")));
        }
        entries.insert(command);
    }
    Ok(entries)
}
