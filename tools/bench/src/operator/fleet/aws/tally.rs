//! Counts the periodic checks of each Workspace from its status, and verifies that they found no changes. Pure.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Result, bail};
use ashlar_testkit::testbed::Workspace;

use super::workload::Stack;

/// The result of a Workspace's latest plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Unplanned,
    NoChanges,
    Changes,
    Drift,
    Failed(String),
}

/// The figures that the benchmark reads from a Workspace's status.
pub(super) struct Observation {
    /// The number of times that its next check has been scheduled. Each plan does that.
    pub(super) plans: usize,
    pub(super) outcome: Outcome,
}

impl Observation {
    pub(super) fn of(workspace: &Workspace) -> Self {
        let outcome = match (&workspace.status.last_failure, &workspace.status.plan) {
            (Some(failure), _) => Outcome::Failed(failure.message.clone()),
            (None, None) => Outcome::Unplanned,
            // For example, a Job that could not use the provider cache.
            (None, Some(plan)) if !plan.warnings.is_empty() => Outcome::Failed(plan.warnings.join(" ")),
            (None, Some(plan)) if plan.standing == "Empty" => Outcome::NoChanges,
            (None, Some(plan)) if plan.drift.is_some() => Outcome::Drift,
            (None, Some(_)) => Outcome::Changes,
        };
        Self {
            plans: workspace.checks,
            outcome,
        }
    }
}

#[derive(Default)]
pub(super) struct Tally {
    /// The stacks that the benchmark has changed. Their plans are neither counted nor verified.
    pub(super) exempt: BTreeSet<Stack>,
    /// The longest time that a Workspace went without a check.
    pub(super) longest_gap: Duration,
    /// The errors of failed plans.
    pub(super) failures: Vec<String>,
    counts: BTreeMap<Stack, Count>,
}

struct Count {
    plans: usize,
    checks: usize,
    last_check: Duration,
}

impl Tally {
    /// A stack's first observation is the starting point.
    pub(super) fn record(&mut self, stack: Stack, observed: &Observation, now: Duration) -> Result<()> {
        let count = self.counts.entry(stack).or_insert(Count {
            plans: observed.plans,
            checks: 0,
            last_check: now,
        });
        let new_plans = observed.plans - std::mem::replace(&mut count.plans, observed.plans);
        self.longest_gap = self.longest_gap.max(now - count.last_check);
        match &observed.outcome {
            Outcome::Failed(message) if new_plans > 0 => {
                self.failures.push(format!("{}: {message}", stack.name()));
            }
            _ if self.exempt.contains(&stack) => count.last_check = now,
            Outcome::NoChanges if new_plans > 0 => {
                count.checks += new_plans;
                count.last_check = now;
            }
            Outcome::Changes | Outcome::Drift => bail!("Workspace {} has unexpected changes", stack.name()),
            Outcome::Unplanned | Outcome::NoChanges | Outcome::Failed(_) => {}
        }
        Ok(())
    }

    /// The number of no-change checks of each stack.
    pub(super) fn checks(&self) -> impl Iterator<Item = (Stack, usize)> {
        self.counts.iter().map(|(stack, count)| (*stack, count.checks))
    }

    pub(super) fn total(&self) -> usize {
        self.checks().map(|(_, checks)| checks).sum()
    }

    pub(super) fn has_checked_all(&self) -> bool {
        self.checks().all(|(_, checks)| checks > 0)
    }

    pub(super) fn ensure_no_failures(&self) -> Result<()> {
        match self.failures.first() {
            Some(failure) => bail!("a check failed in Workspace {failure}"),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(tally: &mut Tally, second: u64, plans: usize, outcome: Outcome) -> Result<()> {
        tally.record(
            Stack(1),
            &Observation { plans, outcome },
            Duration::from_secs(second),
        )
    }

    #[test]
    fn only_new_plans_without_changes_are_checks() {
        let mut tally = Tally::default();
        record(&mut tally, 0, 5, Outcome::NoChanges).unwrap();
        assert!(!tally.has_checked_all());
        record(&mut tally, 10, 6, Outcome::NoChanges).unwrap();
        for second in [40, 50] {
            record(&mut tally, second, 7, Outcome::Failed("killed".into())).unwrap();
        }
        record(&mut tally, 100, 8, Outcome::NoChanges).unwrap();
        assert_eq!((tally.total(), tally.longest_gap.as_secs()), (2, 90));
        assert_eq!(tally.failures, ["fleet0001: killed"]);
        assert!(record(&mut tally, 130, 9, Outcome::Drift).is_err());
    }

    #[test]
    fn the_plans_of_an_edit_are_not_checks() {
        let mut tally = Tally::default();
        tally.exempt.insert(Stack(1));
        record(&mut tally, 0, 1, Outcome::NoChanges).unwrap();
        record(&mut tally, 1, 2, Outcome::Changes).unwrap();
        record(&mut tally, 2, 3, Outcome::NoChanges).unwrap();
        assert_eq!(tally.total(), 0);
    }
}
