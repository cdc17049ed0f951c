//! The report at the end of a run: a table of the steps, and the causes of failures.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::count::Count;

/// The prefixes with which nextest, the suites, Cargo and rustfmt introduce a failure, most specific first.
const FAILURE_PREFIXES: [&[&str]; 2] = [&["FAIL", "SIG", "TIMEOUT", "Diff in"], &["error"]];
/// The most lines of one cause.
const CAUSE_LINES: usize = 12;
/// The line with which nextest introduces a failed test's error output.
const STDERR_HEADING: &str = "stderr ───";
/// How many lines from the start and from the end of a test's error the cause repeats.
const EXCERPT_LINES: usize = 5;

/// The result of a step.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Outcome {
    pub(crate) name: String,
    pub(crate) is_required: bool,
    pub(crate) verdict: Verdict,
    pub(crate) count: Option<Count>,
    /// A line for the step, or for each of its tests, if this machine cannot run it.
    pub(crate) skips: Vec<String>,
    pub(crate) time: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Verdict {
    Passed,
    Skipped,
    Failed { cause: String, log: PathBuf },
}

impl Verdict {
    pub(crate) fn label(&self) -> &'static str {
        match self {
            Self::Passed => "ok",
            Self::Skipped => "skipped",
            Self::Failed { .. } => "FAILED",
        }
    }
}

impl Outcome {
    /// The outcome of a step that did not run.
    pub(crate) fn skipped(name: &str, reason: &str) -> Self {
        Self {
            name: name.to_owned(),
            is_required: false,
            verdict: Verdict::Skipped,
            count: None,
            skips: vec![skip_line(name, reason)],
            time: Duration::ZERO,
        }
    }

    pub(super) fn stops_the_run(&self) -> bool {
        self.is_required && matches!(self.verdict, Verdict::Failed { .. })
    }

    /// A step without counted tests is one test, and a failed step has at least one failure.
    fn tests(&self) -> Count {
        let mut count = self.count.unwrap_or_default();
        match self.verdict {
            Verdict::Passed if self.count.is_none() => count.passed = 1,
            Verdict::Passed => {}
            Verdict::Skipped => count.skipped = count.skipped.max(1),
            Verdict::Failed { .. } => count.failed = count.failed.max(1),
        }
        count
    }
}

/// The line that explains why the step `name` was skipped.
pub(super) fn skip_line(name: &str, reason: &str) -> String {
    format!("SKIPPED {name}: {reason}")
}

/// The table of all steps. Its last line is `N passed, N failed, N skipped`.
pub(super) fn table(outcomes: &[Outcome], time: Duration) -> String {
    format!(
        "{}\nTotal time: {} s. Some steps run concurrently.\n{}",
        rows("step", outcomes),
        time.as_secs(),
        totals(outcomes)
    )
}

/// A row for each outcome, and then the reasons of the skips. `heading` is the title of the first column.
pub(crate) fn rows(heading: &str, outcomes: &[Outcome]) -> String {
    let mut text = format!(
        "\n{heading:<36} {:<7} {:>7} {:>7} {:>7} {:>8}\n",
        "result", "passed", "failed", "skipped", "time"
    );
    for outcome in outcomes {
        let count = outcome.tests();
        text += &format!(
            "{:<36} {:<7} {:>7} {:>7} {:>7} {:>6} s\n",
            outcome.name,
            outcome.verdict.label(),
            count.passed,
            count.failed,
            count.skipped,
            outcome.time.as_secs()
        );
    }

    for skip in outcomes.iter().flat_map(|outcome| &outcome.skips) {
        text += &format!("{skip}\n");
    }
    text
}

/// The line `N passed, N failed, N skipped`, which counts tests.
pub(crate) fn totals(outcomes: &[Outcome]) -> String {
    let mut total = Count::default();
    for outcome in outcomes {
        total += outcome.tests();
    }

    format!(
        "{} passed, {} failed, {} skipped",
        total.passed, total.failed, total.skipped
    )
}

/// The cause and the log of each failed step, if there is one. `noun` is the plural that names the steps.
pub(crate) fn failures(noun: &str, outcomes: &[Outcome]) -> Option<String> {
    let failures = Vec::from_iter(outcomes.iter().filter_map(|outcome| {
        let Verdict::Failed { cause, log } = &outcome.verdict else {
            return None;
        };
        Some(format!(
            "\n\n{}: {cause}\nThe log is in {}",
            outcome.name,
            log.display()
        ))
    }));
    (!failures.is_empty()).then(|| {
        format!(
            "{} of {} {noun} failed{}",
            failures.len(),
            outcomes.len(),
            failures.concat()
        )
    })
}

/// Summarizes a failure from its `error` and from the lines of the step's `output` that name what failed.
pub(super) fn cause(error: &str, output: &str) -> String {
    let mut lines = Vec::from_iter(error.lines().map(str::trim));
    for prefixes in FAILURE_PREFIXES {
        let before = lines.len();
        for line in output.lines().map(str::trim) {
            if prefixes.iter().any(|prefix| line.starts_with(prefix)) && !lines.contains(&line) {
                lines.push(line);
            }
        }
        if lines.len() > before {
            break;
        }
    }
    if lines.len() > CAUSE_LINES {
        lines.splice(CAUSE_LINES - 1.., ["..."]);
    }
    lines.extend(first_test_error(output));
    lines.join("\n  ")
}

/// An excerpt of the first failed test's error, because a CI system may show only the end of the output. It includes the
/// last lines, where a chain of errors has its root cause.
fn first_test_error(output: &str) -> Vec<&str> {
    let stderr = output.lines().skip_while(|line| line.trim() != STDERR_HEADING);
    let indented = stderr
        .skip(1)
        .take_while(|line| line.is_empty() || line.starts_with("    "));
    let error = indented
        .map(str::trim)
        .skip_while(|line| !line.starts_with("Error: ") && !line.contains(" panicked at "))
        .take_while(|line| !line.eq_ignore_ascii_case("stack backtrace:") && !line.starts_with("FAIL ["));

    let mut lines = Vec::from_iter(error.filter(|line| !line.is_empty()));
    if lines.len() > 2 * EXCERPT_LINES {
        lines.splice(EXCERPT_LINES..lines.len() - EXCERPT_LINES, ["..."]);
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outcome(verdict: Verdict, passed: Option<u64>) -> Outcome {
        Outcome {
            name: "step".into(),
            is_required: false,
            verdict,
            count: passed.map(|passed| Count {
                passed,
                ..Count::default()
            }),
            skips: Vec::new(),
            time: Duration::ZERO,
        }
    }

    fn failed() -> Verdict {
        Verdict::Failed {
            cause: "no test ran".into(),
            log: "logs/step.log".into(),
        }
    }

    #[test]
    fn every_step_counts() {
        for (outcome, expected) in [
            (outcome(Verdict::Passed, None), "1 passed, 0 failed, 0 skipped"),
            (outcome(Verdict::Passed, Some(5)), "5 passed, 0 failed, 0 skipped"),
            (outcome(Verdict::Skipped, None), "0 passed, 0 failed, 1 skipped"),
            (outcome(failed(), None), "0 passed, 1 failed, 0 skipped"),
            (outcome(failed(), Some(5)), "5 passed, 1 failed, 0 skipped"),
        ] {
            assert_eq!(table(&[outcome], Duration::ZERO).lines().last(), Some(expected));
        }
    }

    #[test]
    fn a_failure_ends_with_its_cause_and_its_log() {
        assert_eq!(failures("steps", &[outcome(Verdict::Skipped, None)]), None);
        assert_eq!(
            failures(
                "steps",
                &[outcome(Verdict::Passed, None), outcome(failed(), None)]
            )
            .unwrap(),
            "1 of 2 steps failed\n\nstep: no test ran\nThe log is in logs/step.log"
        );
    }

    #[test]
    fn the_cause_names_each_failed_test_once() {
        let output = "  PASS [1s] a\n  FAIL [2s] b\n  FAIL [2s] b\nerror: test run failed\n";
        assert_eq!(cause("1 failed", output), "1 failed\n  FAIL [2s] b");
        assert_eq!(
            cause("failed", "Compiling a\nerror[E1]: x\n"),
            "failed\n  error[E1]: x"
        );
    }

    #[test]
    fn the_cause_has_both_ends_of_a_long_error() {
        let log = "    line\n".repeat(100);
        let output = format!(
            "  FAIL [2s] b\n  stderr ───\n    noise\n    Error: outer\n{log}\n    Caused by:\n        timed out\n\n    \
             Stack backtrace:\n       0: main\n"
        );

        let lines = |count: usize| "\n  line".repeat(count);
        assert_eq!(
            cause("1 failed", &output),
            format!(
                "1 failed\n  FAIL [2s] b\n  Error: outer{}\n  ...{}\n  Caused by:\n  timed out",
                lines(4),
                lines(3)
            )
        );
    }
}
