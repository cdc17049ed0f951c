//! The `validate` suite: compares diagnostics with those of `terraform validate` or `tofu validate`.
//!
//! Each case is a directory with a configuration and the recorded output in `expected.json`. Diagnostics are compared as
//! a set, by severity, summary and source range.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use ashlar_diag::{Diag, Severity, Sources};
use ashlar_runner::{Settings, read_config_files, validate};
use ashlar_value::Dialect;
use serde_json::Value as Json;

use crate::{
    exception::{Exception, Exceptions},
    report::{Mismatch, Report, Verdict},
    scenarios::run_case_directories,
};

const EXPECTED: &str = "expected.json";

/// Runs every case under `cases`.
pub(crate) fn run(cases: &Path, dialect: Dialect, report: &mut Report) -> anyhow::Result<()> {
    run_case_directories(cases, EXPECTED, report, move |directory, settings| {
        run_one(directory, settings, dialect)
    })
}

async fn run_one(directory: PathBuf, settings: Settings, dialect: Dialect) -> anyhow::Result<Verdict> {
    let expected: Json = serde_json::from_slice(&std::fs::read(directory.join(EXPECTED))?)?;
    let mut files = read_config_files(&directory, "", dialect)?;
    files.retain(|(name, _)| &**name != EXPECTED);
    let mut sources = Sources::new();
    let diags = validate(
        &settings,
        directory,
        files,
        &Default::default(),
        None,
        dialect,
        &mut sources,
    )
    .await
    .diags;
    let wanted = expected["diagnostics"]
        .as_array()
        .into_iter()
        .flatten()
        .map(format_json_diag)
        .collect();
    Ok(same_diagnostics(
        wanted,
        diags.iter().map(|diag| format_diag(diag, &sources)).collect(),
    ))
}

/// Compares diagnostics as sets: order and repetition may differ.
pub(crate) fn same_diagnostics(mut wanted: Vec<String>, mut got: Vec<String>) -> Verdict {
    wanted.sort();
    got.sort();
    if wanted == got {
        return Ok(Exceptions::new());
    }
    let (wanted, got) = (BTreeSet::from_iter(wanted), BTreeSet::from_iter(got));
    if wanted == got {
        return Ok([Exception::RepeatedDiagnostic].into());
    }
    let only = |these: &BTreeSet<String>, those: &BTreeSet<String>| {
        let only: Vec<&str> = these.difference(those).map(String::as_str).collect();
        only.join("\n           ")
    };
    Err(Mismatch::new(only(&wanted, &got), only(&got, &wanted)))
}

/// Formats the parts of a diagnostic that are compared: severity, summary and source range.
pub(crate) fn format_diag(diag: &Diag, sources: &Sources) -> String {
    let severity = match diag.severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
    };
    let location = diag
        .subject
        .and_then(|span| sources.resolve(span))
        .map(|location| {
            // Terraform shows an empty range as one character wide.
            let end = location.end.column + usize::from(location.start == location.end);
            format!(
                "{}:{}:{}-{}:{end}",
                location.file, location.start.line, location.start.column, location.end.line
            )
        });
    line(severity, &diag.summary, location)
}

/// Formats a diagnostic from Terraform's JSON output in the same way as [`format_diag`].
pub(crate) fn format_json_diag(diag: &Json) -> String {
    let text = |key: &str| diag[key].as_str().unwrap_or_default();
    let location = diag["range"].as_object().map(|range| {
        let at = |end: &str, part: &str| range.get(end).map_or(0, |end| end[part].as_u64().unwrap_or(0));
        format!(
            "{}:{}:{}-{}:{}",
            diag["range"]["filename"].as_str().unwrap_or_default(),
            at("start", "line"),
            at("start", "column"),
            at("end", "line"),
            at("end", "column")
        )
    });
    line(text("severity"), text("summary"), location)
}

fn line(severity: &str, summary: &str, location: Option<String>) -> String {
    format!(
        "{severity}: {} {}",
        normalise_cycle(summary),
        location.unwrap_or_default()
    )
}

/// Sorts the members of a cycle and removes suffixes such as `(expand)`, because neither is significant.
fn normalise_cycle(summary: &str) -> String {
    let Some(list) = summary.strip_prefix("Cycle: ") else {
        return summary.to_owned();
    };
    let strip_note = |member: &str| match member.rsplit_once(" (") {
        Some((name, note)) if note.ends_with(')') => name.to_owned(),
        _ => member.to_owned(),
    };
    let names: BTreeSet<String> = list.split(", ").map(strip_note).collect();
    format!("Cycle: {}", names.into_iter().collect::<Vec<_>>().join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(wanted: &[&str], got: &[&str]) -> Verdict {
        let lines = |summaries: &[&str]| {
            summaries
                .iter()
                .map(|summary| line("error", summary, None))
                .collect()
        };
        same_diagnostics(lines(wanted), lines(got))
    }

    #[test]
    fn repetition_may_differ_but_the_set_may_not() {
        assert_eq!(
            check(&["a", "a", "b"], &["b", "a"]).unwrap(),
            [Exception::RepeatedDiagnostic].into()
        );
        assert!(check(&["a", "b"], &["a", "a"]).is_err());
        assert!(check(&["a"], &["a", "b"]).is_err());
        assert!(check(&["Invalid [*]"], &["a"]).is_err());
    }

    #[test]
    fn cycles_are_compared_by_their_members() {
        assert!(check(&["Cycle: a (expand), b"], &["Cycle: b, a"]).is_ok());
        assert!(check(&["Cycle: a (expand), b"], &["Cycle: b"]).is_err());
        assert!(check(&["Invalid a (expand)"], &["Invalid a"]).is_err());
    }
}
