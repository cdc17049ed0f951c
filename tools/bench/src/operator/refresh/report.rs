//! Compares the measured plans, and formats the results.

use std::time::Duration;

use anyhow::{Result, ensure};

use super::workload::{self, Provider};
use crate::harness::measure::middle;
use crate::harness::table::{mark, seconds, thousands};
use crate::harness::workdir::Program;

/// The highest acceptable time of a minimal refresh, as a multiple of the time without a refresh.
const TARGET: f64 = 1.5;
const SUMMARY: &str = "Plan: 0 to add, 1 to change, 0 to destroy.";
/// Replaces the planned release in a diff, because each commit has its own.
const NEW_RELEASE: &str = "NEW_RELEASE";

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Refresh {
    Full,
    Minimal,
    None,
}

impl Refresh {
    pub(super) fn flag(self) -> Option<&'static str> {
        match self {
            Self::Full => None,
            Self::Minimal => Some("-minimal-refresh"),
            Self::None => Some("-refresh=false"),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Planner {
    Cli(Program),
    Operator,
}

/// One measured plan.
pub(super) struct Sample {
    wall: Duration,
    reads: usize,
    /// The headings, changed lines and summary of the diff, without their alignment.
    change: String,
}

impl Sample {
    /// `text` is the output that contains the plan of `revision`.
    pub(super) fn new(wall: Duration, reads: usize, text: &str, revision: u32) -> Self {
        let is_heading = |line: &str| line.starts_with("# ") && line.contains(" be ");
        let lines = text
            .lines()
            .map(|line| Vec::from_iter(line.split_whitespace()).join(" "))
            .skip_while(|line| !is_heading(line))
            .filter(|line| {
                is_heading(line)
                    || ["~ ", "+ ", "- ", "Plan: "]
                        .iter()
                        .any(|start| line.starts_with(start))
            });
        let change = Vec::from_iter(lines)
            .join("\n")
            .replace(&workload::release(revision), NEW_RELEASE);
        Self { wall, reads, change }
    }
}

pub(super) struct Row {
    planner: Planner,
    pub(super) refresh: Refresh,
    samples: Vec<Sample>,
}

impl Row {
    pub(super) fn new(planner: Planner, refresh: Refresh) -> Self {
        Self {
            planner,
            refresh,
            samples: Vec::new(),
        }
    }

    /// Adds a sample, and prints it as progress.
    pub(super) fn add(&mut self, sample: Sample) {
        eprintln!(
            "{}: {}, {} reads",
            self.label(),
            seconds(sample.wall),
            sample.reads
        );
        self.samples.push(sample);
    }

    fn label(&self) -> String {
        match (self.planner, self.refresh) {
            (Planner::Cli(program), refresh) => {
                let flag = refresh.flag().map(|flag| format!(" {flag}"));
                format!("{} `plan{}`", program.name(), flag.unwrap_or_default())
            }
            (Planner::Operator, Refresh::Full) => "Commit to plan".to_owned(),
            (Planner::Operator, Refresh::Minimal) => "Commit to plan, `minimalRefresh: true`".to_owned(),
            (Planner::Operator, Refresh::None) => "Commit to plan, `refresh: false`".to_owned(),
        }
    }

    fn wall(&self) -> Option<Duration> {
        middle(self.samples.iter().map(|sample| sample.wall))
    }

    /// Returns `None` without samples.
    fn markdown(&self, rows: &[Self]) -> Option<String> {
        let wall = self.wall()?;
        let reads = self.samples.iter().map(|sample| sample.reads).max()?;
        let planner = match self.planner {
            Planner::Cli(_) => Planner::Cli(Program::Ashlar),
            Planner::Operator => Planner::Operator,
        };
        let baseline = rows
            .iter()
            .find(|row| (row.planner, row.refresh) == (planner, Refresh::None));
        let ratio = baseline.and_then(Self::wall).map_or("-".to_owned(), |baseline| {
            let ratio = wall.div_duration_f64(baseline);
            mark(
                format!("{ratio:.2}"),
                self.refresh == Refresh::Minimal && ratio > TARGET,
            )
        });
        Some(format!(
            "| {} | {} | {ratio} | {} |\n",
            self.label(),
            seconds(wall),
            thousands(reads)
        ))
    }
}

/// Fails unless all plans have the same diff, which updates only `address` to the new release.
pub(super) fn verify(rows: &[Row], address: &str) -> Result<()> {
    let heading = format!("# {address} will be updated in-place");
    let mut first = None;
    for row in rows {
        for Sample { change, .. } in &row.samples {
            ensure!(
                change.starts_with(&heading) && change.contains(NEW_RELEASE) && change.ends_with(SUMMARY),
                "{}: expected only an update of {address} to the new release, but the plan is:\n{change}",
                row.label()
            );
            let (other, expected) = *first.get_or_insert((row, change));
            ensure!(
                change == expected,
                "the plans differ.\n{}:\n{expected}\n{}:\n{change}",
                other.label(),
                row.label()
            );
        }
    }
    Ok(())
}

pub(super) fn table(provider: Provider, size: usize, rows: &[Row]) -> String {
    let (name, reads) = match provider {
        Provider::Kiln => ("kiln", "reads"),
        Provider::Aws => ("aws", "API requests"),
    };
    let mut text = format!(
        "\n| {} `{name}` resources | wall | ratio to no refresh | {reads} |\n|---|---:|---:|---:|\n",
        thousands(size)
    );
    text.extend(rows.iter().filter_map(|row| row.markdown(rows)));
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const ASHLAR: Planner = Planner::Cli(Program::Ashlar);
    const PLAN: &str = "  ~ update in-place\n  # a.b will be updated in-place\n    ~ tag  = old -> release-0001\n\n\
                        Plan: 0 to add, 1 to change, 0 to destroy.\n";

    fn row(planner: Planner, refresh: Refresh, wall: u64, text: &str) -> Row {
        let samples = vec![Sample::new(Duration::from_secs(wall), 7, text, 1)];
        Row {
            planner,
            refresh,
            samples,
        }
    }

    #[test]
    fn all_plans_need_the_same_single_change() {
        let check =
            |texts: [&str; 2]| verify(&texts.map(|text| row(ASHLAR, Refresh::Full, 1, text)), "a.b").is_ok();
        assert!(check([PLAN, &PLAN.replace("tag  =", "tag =")]));
        assert!(!check([PLAN, &PLAN.replace("old", "older")]));
        for (from, to) in [
            ("a.b", "a.c"),
            ("0001", "0002"),
            ("1 to change", "2 to change"),
            (PLAN, "No changes."),
        ] {
            let wrong = PLAN.replace(from, to);
            assert!(!check([&wrong, &wrong]), "{wrong}");
        }
    }

    #[test]
    fn the_commands_and_the_operator_have_their_own_baselines() {
        let rows = [
            row(ASHLAR, Refresh::Minimal, 3, PLAN),
            row(ASHLAR, Refresh::None, 2, PLAN),
            row(Planner::Cli(Program::Tofu), Refresh::Full, 8, PLAN),
            row(Planner::Operator, Refresh::Minimal, 8, PLAN),
            row(Planner::Operator, Refresh::None, 4, PLAN),
        ];
        let text = table(Provider::Kiln, 2000, &rows);
        for line in [
            "| Ashlar `plan -minimal-refresh` | 3.00 s | 1.50 | 7 |",
            "| OpenTofu `plan` | 8.00 s | 4.00 | 7 |",
            "| Commit to plan, `minimalRefresh: true` | 8.00 s | **2.00 (missed)** | 7 |",
        ] {
            assert!(text.contains(line), "{text}");
        }
    }
}
