//! The `syntax` suite: compares syntax trees and parser diagnostics with those recorded from hashicorp/hcl.
//!
//! Ashlar's tree, including the partial tree of an invalid input, is converted to the normal form of the records. The
//! comparison ignores only the ranges that a record omits. JSON cases record diagnostics only.

use std::path::Path;

use anyhow::Context;
use ashlar_diag::Sources;
use ashlar_syntax::parse_file;
use serde::Deserialize;
use serde_json::Value;

use crate::{
    exception::{Exception, Exceptions},
    report::{Mismatch, Report, Verdict},
    tree,
};

#[derive(Deserialize)]
struct Case {
    id: String,
    source: String,
    accept: bool,
    tree: Option<Value>,
    diagnostics: Option<Vec<Recorded>>,
}

#[derive(Deserialize, PartialEq, Eq, Debug)]
struct Recorded {
    summary: String,
    line: usize,
    column: usize,
    byte: usize,
}

/// Each case file, and the file name under which its sources are parsed.
const FILES: [(&str, &str); 3] = [
    ("edges.jsonl", "case.tf"),
    ("mutants.jsonl", "case.tf"),
    ("json.jsonl", "case.tf.json"),
];

/// Runs every case under `cases`.
pub(crate) fn run(cases: &Path, report: &mut Report) -> anyhow::Result<()> {
    let files = FILES.map(|(file, source)| (cases.join(file), source));
    let existing: Vec<_> = files.iter().filter(|(path, _)| path.is_file()).collect();
    anyhow::ensure!(!existing.is_empty(), "no cases found in {}", cases.display());
    for (path, source) in existing {
        run_file(path, source, report)?;
    }
    Ok(())
}

fn run_file(path: &Path, name: &str, report: &mut Report) -> anyhow::Result<()> {
    let text = std::fs::read_to_string(path).with_context(|| format!("failed to read {}", path.display()))?;
    for (index, line) in text.lines().enumerate() {
        let case: Case =
            serde_json::from_str(line).with_context(|| format!("invalid case on line {}", index + 1))?;
        if report.is_selected(&case.id) {
            let group = case.id.rsplit_once('/').map_or("", |(group, _)| group);
            report.case(group, &case.id, check_case(name, &case));
        }
    }
    Ok(())
}

fn check_case(name: &str, case: &Case) -> Verdict {
    let mut sources = Sources::new();
    let file = sources.add(name, case.source.as_str());
    let (parsed, diags) = parse_file(&sources, file);
    let got: Vec<Recorded> = diags
        .iter()
        .map(|diag| {
            let start = diag
                .subject
                .and_then(|span| sources.resolve(span))
                .map(|location| location.start);
            let (line, column, byte) =
                start.map_or((0, 0, 0), |start| (start.line, start.column, start.byte));
            Recorded {
                summary: diag.summary.to_string(),
                line,
                column,
                byte,
            }
        })
        .collect();
    let expected = case.diagnostics.as_deref().unwrap_or(&[]);
    if case.accept == diags.has_errors() || got != expected {
        return Err(Mismatch::new(format!("{expected:?}"), format!("{got:?}")));
    }
    let Some(wanted) = &case.tree else {
        return Ok(Exceptions::new());
    };
    let got = tree::body(&parsed);
    if tree::matches(wanted, &got) {
        Ok(Exceptions::from_iter(
            (*wanted != got).then_some(Exception::UnrecordedRange),
        ))
    } else {
        Err(Mismatch::new(wanted.to_string(), got.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_recorded_case_passes() {
        let cases = ashlar_testkit::layout::root().join("tests/oracle/syntax");
        for (file, name) in FILES {
            let text = std::fs::read_to_string(cases.join(file)).unwrap();
            for line in text.lines() {
                let case: Case = serde_json::from_str(line).unwrap();
                if let Err(miss) = check_case(name, &case) {
                    panic!("{}: expected {}, got {}", case.id, miss.expected, miss.got);
                }
            }
        }
    }
}
