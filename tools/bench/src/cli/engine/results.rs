//! The results file of the engine benchmark.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};

use crate::cli::shapes::Shape;
use crate::harness::measure::Cost;
use crate::harness::workdir::{Program, Step};

/// Identifies a measurement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Key {
    pub(super) shape: Shape,
    pub(super) size: usize,
    pub(super) step: Step,
    pub(super) program: Program,
}

impl Key {
    pub(super) fn new(shape: Shape, size: usize, step: Step, program: Program) -> Self {
        Self {
            shape,
            size,
            step,
            program,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Outcome {
    /// The cost of each run.
    Finished(Vec<Cost>),
    /// The cost until the program was killed. The wall time is the timeout.
    TimedOut(Cost),
    /// Not run, because less work already timed out.
    Skipped,
}

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Results {
    /// Describes the machine of the latest run.
    pub(super) machine: String,
    measurements: Vec<(Key, Outcome)>,
    state_bytes: Vec<((Shape, usize), u64)>,
}

impl Results {
    /// A missing file has no measurements.
    pub(super) fn load(file: &Path) -> Result<Self> {
        if !file.exists() {
            return Ok(Self::default());
        }
        let bytes = fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
        serde_json::from_slice(&bytes).with_context(|| {
            format!(
                "{} is not a results file; delete it or pass another --results file",
                file.display()
            )
        })
    }

    /// Replaces the file atomically.
    pub(super) fn save(&self, file: &Path) -> Result<()> {
        let temporary = file.with_added_extension("tmp");
        fs::write(&temporary, serde_json::to_vec(self)?)
            .and_then(|()| fs::rename(&temporary, file))
            .with_context(|| format!("cannot write {}", file.display()))
    }

    pub(super) fn get(&self, key: Key) -> Option<&Outcome> {
        let found = self.measurements.iter().find(|(other, _)| *other == key);
        found.map(|(_, outcome)| outcome)
    }

    pub(super) fn set(&mut self, key: Key, outcome: Outcome) {
        self.measurements.retain(|(other, _)| *other != key);
        self.measurements.push((key, outcome));
    }

    pub(super) fn state_bytes(&self, shape: Shape, size: usize) -> Option<u64> {
        let found = self.state_bytes.iter().find(|(case, _)| *case == (shape, size));
        found.map(|(_, bytes)| *bytes)
    }

    pub(super) fn set_state_bytes(&mut self, shape: Shape, size: usize, bytes: u64) {
        self.state_bytes.retain(|(case, _)| *case != (shape, size));
        self.state_bytes.push(((shape, size), bytes));
    }

    /// Whether a resumed run can keep the measurement. A longer timeout repeats those that timed out.
    pub(super) fn is_done(&self, key: Key, runs: usize, timeout: Duration) -> bool {
        match self.get(key) {
            Some(Outcome::Finished(costs)) => costs.len() >= runs,
            Some(Outcome::TimedOut(cost)) => cost.wall >= timeout,
            Some(Outcome::Skipped) | None => false,
        }
    }

    /// Whether the program already exceeded `timeout` with less work of this shape: the initial plan, or the same step at a
    /// smaller size.
    pub(super) fn would_time_out(&self, key: Key, timeout: Duration) -> bool {
        self.measurements.iter().any(|(other, outcome)| {
            *other != key
                && (other.shape, other.program) == (key.shape, key.program)
                && other.size <= key.size
                && [key.step, Step::Plan].contains(&other.step)
                && matches!(outcome, Outcome::TimedOut(cost) if cost.wall >= timeout)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);
    const COST: Cost = Cost {
        wall: MINUTE,
        cpu: MINUTE,
        peak: 1,
    };

    fn key(size: usize, step: Step) -> Key {
        Key::new(Shape::Splat, size, step, Program::Tofu)
    }

    #[test]
    fn resumes_incomplete_measurements() {
        let key = key(10, Step::Plan);
        let mut results = Results::default();
        assert!(!results.is_done(key, 1, MINUTE));
        results.set(key, Outcome::Finished(vec![COST]));
        assert!(results.is_done(key, 1, MINUTE));
        assert!(!results.is_done(key, 2, MINUTE));
        results.set(key, Outcome::TimedOut(COST));
        assert!(results.is_done(key, 2, MINUTE));
        assert!(!results.is_done(key, 1, 2 * MINUTE));
        results.set(key, Outcome::Skipped);
        assert!(!results.is_done(key, 1, MINUTE));
    }

    #[test]
    fn skips_only_work_that_is_larger_than_a_timeout() {
        let mut results = Results::default();
        results.set(key(10, Step::Apply), Outcome::TimedOut(COST));
        results.set(key(1000, Step::Plan), Outcome::TimedOut(COST));
        let check = |key, expected| assert_eq!(results.would_time_out(key, MINUTE), expected, "{key:?}");
        check(key(100, Step::Apply), true);
        check(key(100, Step::NoChangePlan), false);
        check(key(1000, Step::Plan), false);
        check(key(1000, Step::NoChangePlan), true);
        check(Key::new(Shape::Pairs, 1000, Step::Apply, Program::Tofu), false);
        check(
            Key::new(Shape::Splat, 1000, Step::Apply, Program::Terraform),
            false,
        );
        assert!(!results.would_time_out(key(100, Step::Apply), 2 * MINUTE));
    }

    #[test]
    fn survives_a_round_trip() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("results.json");
        let mut results = Results::load(&file).unwrap();
        results.set(key(10, Step::Plan), Outcome::Finished(vec![COST]));
        results.set_state_bytes(Shape::Splat, 10, 5);
        results.save(&file).unwrap();
        assert_eq!(Results::load(&file).unwrap(), results);
    }
}
