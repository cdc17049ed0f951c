//! Reads the numbers of tests from the output of a test runner.

use std::ops::AddAssign;

use serde::{Deserialize, Serialize};

/// Tests that passed, failed and did not run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Count {
    pub(crate) passed: u64,
    pub(crate) failed: u64,
    pub(crate) skipped: u64,
}

impl Count {
    /// The count of the last summary in `output`. A failed test's own output may contain an earlier one.
    pub(super) fn in_output(output: &str) -> Option<Self> {
        let lines = || output.lines().rev().map(str::trim);
        lines()
            .find_map(Self::of_nextest)
            .or_else(|| lines().find_map(Self::of_suite))
    }

    /// Reads `Summary [ 1.2s] 9 tests run: 7 passed (1 slow), 2 failed, 40 skipped`. nextest also counts the tests that
    /// its filter excludes as skipped, so that number is not used.
    fn of_nextest(line: &str) -> Option<Self> {
        let (tests, results) = line
            .strip_prefix("Summary [")?
            .split_once("] ")?
            .1
            .split_once(" run: ")?;
        let first_number = |text: &str| text.split([' ', '/']).next()?.parse::<u64>().ok();
        let passed = first_number(results)?;
        Some(Self {
            passed,
            failed: first_number(tests)?.checked_sub(passed)?,
            skipped: 0,
        })
    }

    /// Reads `7 passed, 2 failed, 1 inconclusive`, which the conformance suites and the campaigns print.
    fn of_suite(line: &str) -> Option<Self> {
        let mut count = Self::default();
        for part in line.split(", ") {
            let (number, result) = part.split_once(' ')?;
            let number: u64 = number.parse().ok()?;
            match result {
                "passed" => count.passed += number,
                "failed" => count.failed += number,
                _ => count.skipped += number,
            }
        }
        line.contains(" passed, ").then_some(count)
    }

    /// Corrects the count for tests that reported a skip at run time, which their runner counts as passed.
    pub(super) fn with_reported_skips(self, skips: u64) -> Self {
        Self {
            passed: self.passed.saturating_sub(skips),
            skipped: self.skipped + skips,
            ..self
        }
    }
}

impl AddAssign for Count {
    fn add_assign(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped += other.skipped;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(output: &str, expected: Option<[u64; 3]>) {
        let found = Count::in_output(output).map(|count| [count.passed, count.failed, count.skipped]);
        assert_eq!(found, expected, "{output}");
    }

    #[test]
    fn the_summaries_of_nextest_are_read() {
        check(
            "     Summary [   0.1s] 1 test run: 1 passed, 40 skipped",
            Some([1, 0, 0]),
        );
        check(
            "Summary [ 9.1s] 9 tests run: 6 passed (1 slow, 1 leaky), 2 failed, 1 timed out, 0 skipped\n5 passed, 0 failed",
            Some([6, 3, 0]),
        );
        check(
            "Summary [ 9.1s] 2/9 tests run: 1 passed, 1 failed, 0 skipped",
            Some([1, 1, 0]),
        );
    }

    #[test]
    fn the_summaries_of_suites_are_read() {
        check(
            "maps: 3 passed, 0 failed\n4711 passed, 3 failed\n",
            Some([4711, 3, 0]),
        );
        check("9 passed, 0 failed, 2 inconclusive, 1 pending", Some([9, 0, 3]));
        for output in [
            "running 3 tests",
            "all passed, none failed",
            "x: 1 passed, 2 failed",
            "3 files",
            "",
        ] {
            check(output, None);
        }
    }

    #[test]
    fn a_test_that_reports_a_skip_does_not_pass() {
        let count = Count::in_output("3 passed, 0 failed")
            .unwrap()
            .with_reported_skips(1);
        assert_eq!((count.passed, count.skipped), (2, 1));
    }
}
