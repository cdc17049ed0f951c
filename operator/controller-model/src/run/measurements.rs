//! What a run measures about itself. The measurements are part of the *transcript*, the run's timings and log. A Job
//! sends its transcript to the operator, so its measurements reach the operator's metrics too.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The upper bounds of the duration buckets, in seconds. A Job reports its counts by position, so the bounds must be
/// the same in the Job's release and the operator's.
pub const DURATION_BOUNDS: [f64; 12] = [
    0.1, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0, 60.0, 120.0, 300.0, 900.0, 3600.0,
];

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Measurements {
    /// The durations of resource operations, by action.
    pub operations: BTreeMap<String, Durations>,
    /// Whether the run took the state lock from a holder that had not released it.
    pub took_over_lock: bool,
    /// The time from when a drift check was due until it began.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub check_delay_ms: Option<u64>,
    /// A drift check can first try to plan with shared provider processes. This says whether that attempt found no
    /// change, and is `None` if there was no such attempt.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shared_check: Option<bool>,
}

/// A histogram whose size does not depend on the number of operations.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Durations {
    /// One count for each of [`DURATION_BOUNDS`], and one for longer durations.
    counts: Vec<u64>,
    total_ms: u64,
}

impl Durations {
    pub fn observe(&mut self, elapsed_ms: u64) {
        let bucket = DURATION_BOUNDS.partition_point(|bound| bound * 1000.0 < elapsed_ms as f64);
        self.counts.resize(DURATION_BOUNDS.len() + 1, 0);
        self.counts[bucket] += 1;
        self.total_ms = self.total_ms.saturating_add(elapsed_ms);
    }

    /// Adds the durations of `other`. Its counts can come from a Job and are not trusted, so each one is capped at
    /// `u32::MAX`. That prevents an overflow when the counts are summed.
    pub fn merge(&mut self, other: &Self) {
        self.counts.resize(DURATION_BOUNDS.len() + 1, 0);
        for (own, added) in self.counts.iter_mut().zip(&other.counts) {
            *own = own.saturating_add((*added).min(u32::MAX.into()));
        }
        self.total_ms = self.total_ms.saturating_add(other.total_ms);
    }

    /// The upper bound and the count of each bucket. The counts are not cumulative.
    pub fn buckets(&self) -> Vec<(f64, u64)> {
        let bounds = DURATION_BOUNDS.into_iter().chain([f64::INFINITY]);
        let counts = self.counts.iter().copied().chain(std::iter::repeat(0));
        bounds.zip(counts).collect()
    }

    pub fn total_seconds(&self) -> f64 {
        self.total_ms as f64 / 1000.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bucket_includes_its_upper_bound() {
        let (mut run, mut all) = (Durations::default(), Durations::default());
        [100, 101, 4_000_000].into_iter().for_each(|ms| run.observe(ms));
        all.merge(&run);
        all.merge(&run);
        let mut buckets = all.buckets();
        buckets.retain(|(_, count)| *count > 0);
        assert_eq!(buckets, [(0.1, 2), (0.5, 2), (f64::INFINITY, 2)]);
        assert_eq!(all.total_seconds(), 8000.402);
    }
}
