//! The `expressions` suite: evaluates expressions in a fixed context and compares them with Terraform's recorded results.
//!
//! A value must match in its type, content, unknown parts, refinements and marks. Each error must match in its summary
//! and source range. A panic fails the case, and the suite continues.

mod compare;
mod files;
mod judge;
mod module;
mod shape;

use std::{
    collections::BTreeMap,
    panic::{AssertUnwindSafe, catch_unwind},
    path::Path,
};

use anyhow::Context;
use ashlar_value::Dialect;
use serde::Deserialize;
use serde_json::Value as Json;

use crate::report::{Mismatch, Report};

/// One recorded case.
#[derive(Deserialize)]
pub(crate) struct Case {
    id: String,
    group: String,
    expr: String,
    #[serde(default)]
    locals: BTreeMap<String, String>,
    variables: Option<String>,
    #[serde(default)]
    inputs: BTreeMap<String, Input>,
    result: Json,
}

/// The value that a case assigns to an input variable.
#[derive(Deserialize)]
pub(crate) struct Input {
    via: InputSource,
    text: String,
}

/// The source of a variable's value.
#[derive(Deserialize, PartialEq, Clone, Copy)]
#[serde(rename_all = "lowercase")]
pub(crate) enum InputSource {
    /// An expression in `terraform.tfvars`.
    Tfvars,
    /// The text of a `-var` argument.
    Arg,
}

/// Runs every case of the `*.jsonl` files under `cases`.
pub(crate) fn run(cases: &Path, dialect: Dialect, report: &mut Report) -> anyhow::Result<()> {
    let base = module::Base::read(cases, dialect)?;
    let mut paths: Vec<_> = std::fs::read_dir(cases)
        .with_context(|| format!("failed to read {}", cases.display()))?
        .filter_map(|entry| entry.ok().map(|entry| entry.path()))
        .filter(|path| path.extension().is_some_and(|extension| extension == "jsonl"))
        .collect();
    paths.sort();
    for path in paths {
        let text =
            std::fs::read_to_string(&path).with_context(|| format!("failed to read {}", path.display()))?;
        for (index, line) in text.lines().enumerate() {
            let case: Case = serde_json::from_str(line)
                .with_context(|| format!("invalid case at {}:{}", path.display(), index + 1))?;
            if report.is_selected(&case.id) {
                let outcome = catch_unwind(AssertUnwindSafe(|| judge::check_case(&base, &case)));
                let outcome =
                    outcome.unwrap_or_else(|_| Err(Mismatch::new(case.result.to_string(), "a panic")));
                report.case(&case.group, &case.id, outcome);
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    /// `cargo xtask test` runs these cases as a suite, which would not notice missing files.
    #[test]
    fn the_recorded_cases_are_complete() {
        let oracle = ashlar_testkit::layout::root().join("tests/oracle");
        for (directory, minimum) in [("expressions", 9000), ("expressions-opentofu", 80)] {
            let cases: usize = std::fs::read_dir(oracle.join(directory))
                .unwrap()
                .map(|entry| entry.unwrap().path())
                .filter(|path| path.extension().is_some_and(|extension| extension == "jsonl"))
                .map(|path| std::fs::read_to_string(path).unwrap().lines().count())
                .sum();
            assert!(cases > minimum, "only {cases} cases found in {directory}");
        }
    }
}
