//! The totals of a campaign.

use anyhow::Result;

use super::point::{Fault, Point};
use super::trial::Outcome;
use super::workload::Workload;
use crate::step::Count;

type Results<'a> = [(&'a Point, &'a Result<Outcome>)];

/// Counts the matching points. One whose request did not occur counts as skipped.
pub(super) fn count(results: &Results<'_>, matches: impl Fn(&Point) -> bool) -> Count {
    let [passed, failed, skipped, ..] = row(results, matches);
    Count {
        passed,
        failed,
        skipped,
    }
}

/// Prints a row for each fault, for each workload, and for the totals.
pub(super) fn print(results: &Results<'_>) {
    let print = |label: &str, cells: [String; 5]| {
        println!("{label:<18}{}", cells.map(|cell| format!("{cell:>16}")).concat());
    };
    let print_row = |label: &str, counts: [u64; 5]| print(label, counts.map(|count| count.to_string()));
    let header = ["passed", "failed", "not reached", "uncertain", "approved again"];
    print("fault", header.map(str::to_owned));
    for fault in Fault::ALL {
        print_row(&fault.to_string(), row(results, |point| point.fault == fault));
    }
    print("workload", header.map(str::to_owned));
    for workload in Workload::ALL {
        print_row(
            &workload.to_string(),
            row(results, |point| point.workload == workload),
        );
    }
    print_row("total", row(results, |_| true));
}

fn row(results: &Results<'_>, matches: impl Fn(&Point) -> bool) -> [u64; 5] {
    let mut row = [0; 5];
    for &(_, outcome) in results.iter().filter(|&&(point, _)| matches(point)) {
        let [passed, failed, not_reached, uncertain, approved_again] = &mut row;
        match outcome {
            Err(_) => *failed += 1,
            Ok(outcome) if !outcome.is_injected => *not_reached += 1,
            Ok(outcome) => {
                *passed += 1;
                *uncertain += u64::from(outcome.has_uncertain_changes);
                *approved_again += u64::from(outcome.approvals > 1);
            }
        }
    }
    row
}
