//! The totals of a campaign.

use std::fmt;

use anyhow::Result;

use super::point::{Fault, Point};
use super::trial::Outcome;
use super::workload::Workload;

type Results<'a> = [(&'a Point, &'a Result<Outcome>)];

/// Numbers of points. Displayed as the result line that `cargo xtask test` parses.
#[derive(Default)]
pub(super) struct Totals {
    pub(super) passed: usize,
    pub(super) failed: usize,
    /// The request of the point did not occur.
    pub(super) not_reached: usize,
    /// The point passed, and the operator reported an uncertain change.
    pub(super) uncertain: usize,
    /// The point passed after more than one approval.
    pub(super) approved_again: usize,
}

impl Totals {
    /// Counts the matching points.
    pub(super) fn of(results: &Results<'_>, matches: impl Fn(&Point) -> bool) -> Self {
        let mut totals = Self::default();
        for &(_, outcome) in results.iter().filter(|&&(point, _)| matches(point)) {
            match outcome {
                Err(_) => totals.failed += 1,
                Ok(outcome) if !outcome.is_injected => totals.not_reached += 1,
                Ok(outcome) => {
                    totals.passed += 1;
                    totals.uncertain += usize::from(outcome.has_uncertain_changes);
                    totals.approved_again += usize::from(outcome.approvals > 1);
                }
            }
        }
        totals
    }
}

impl fmt::Display for Totals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} passed, {} failed, {} skipped",
            self.passed, self.failed, self.not_reached
        )
    }
}

/// Prints a row for each fault, for each workload, and for the totals.
pub(super) fn print(results: &Results<'_>) {
    let print = |label: &str, cells: [String; 5]| {
        println!("{label:<18}{}", cells.map(|cell| format!("{cell:>16}")).concat());
    };
    let print_row = |label: &str, matches: &dyn Fn(&Point) -> bool| {
        let row = Totals::of(results, matches);
        let counts = [
            row.passed,
            row.failed,
            row.not_reached,
            row.uncertain,
            row.approved_again,
        ];
        print(label, counts.map(|count| count.to_string()));
    };
    let header = ["passed", "failed", "not reached", "uncertain", "approved again"];
    print("fault", header.map(str::to_owned));
    for fault in Fault::ALL {
        print_row(&fault.to_string(), &|point| point.fault == fault);
    }
    print("workload", header.map(str::to_owned));
    for workload in Workload::ALL {
        print_row(&workload.to_string(), &|point| point.workload == workload);
    }
    print_row("total", &|_| true);
}
