//! Changes that the benchmark makes during the measurement. Each is timed until a plan shows it, and then reverted.

use std::time::Duration;

use anyhow::Result;
use serde_json::json;

use crate::operator::fleet::aws::deployment::Deployment;
use crate::operator::fleet::aws::tally::Outcome;
use crate::operator::fleet::aws::window::Window;
use crate::operator::fleet::aws::workload::{self, RETENTION_DAYS, Stack};

const EDIT_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Edit,
    Drift,
}

pub(super) struct Probes(Vec<Probe>);

struct Probe {
    change: Change,
    stack: Stack,
    stage: Stage,
}

/// A point in time is relative to the start of the window.
#[derive(Clone, Copy)]
enum Stage {
    Scheduled { at: Duration },
    Changed { at: Duration },
    Reverted { delay: Duration },
    Finished { delay: Duration },
}

impl Probes {
    /// The last Workspace drifts once. The others are edited in turn, so that an edit rarely finds an idle provider.
    pub(super) fn schedule(workspaces: usize, duration: Duration) -> Self {
        let probe = |change, index, at| Probe {
            change,
            stack: Stack(index),
            stage: Stage::Scheduled { at },
        };
        let times = (0..).map(|round| EDIT_INTERVAL * round + EDIT_INTERVAL / 2);
        let edits = times
            .take_while(|at| *at < duration)
            .zip((1..workspaces).cycle())
            .map(|(at, index)| probe(Change::Edit, index, at));
        let drift = probe(Change::Drift, workspaces, duration / 10);
        Self(edits.chain([drift]).collect())
    }

    pub(super) fn advance(&mut self, window: &mut Window, deployment: &Deployment) -> Result<()> {
        self.0
            .iter_mut()
            .try_for_each(|probe| probe.advance(window, deployment))
    }

    pub(super) fn are_found(&self) -> bool {
        self.0.iter().all(|probe| probe.delay().is_some())
    }

    /// The times from a change to its plan.
    pub(super) fn delays(&self, change: Change) -> impl Iterator<Item = Duration> + Clone {
        let probes = self.0.iter().filter(move |probe| probe.change == change);
        probes.filter_map(Probe::delay)
    }
}

impl Probe {
    fn delay(&self) -> Option<Duration> {
        match self.stage {
            Stage::Scheduled { .. } | Stage::Changed { .. } => None,
            Stage::Reverted { delay } | Stage::Finished { delay } => Some(delay),
        }
    }

    fn advance(&mut self, window: &mut Window, deployment: &Deployment) -> Result<()> {
        let (now, stack, stand_in) = (window.elapsed(), self.stack, &deployment.bench.stand_in);
        let edit =
            |days| deployment.patch_spec(stack, json!({"variables": workload::variables(stack, days)}));
        let outcome = deployment.observe(stack)?.outcome;
        self.stage = match (self.stage, self.change, outcome) {
            (Stage::Scheduled { at }, change, _) if now >= at && !window.tally.exempt.contains(&stack) => {
                window.tally.exempt.insert(stack);
                match change {
                    Change::Edit => edit(RETENTION_DAYS * 2)?,
                    Change::Drift => stand_in.add_drift(stack)?,
                }
                Stage::Changed { at: now }
            }
            (Stage::Changed { at }, Change::Edit, Outcome::Changes) => {
                edit(RETENTION_DAYS)?;
                Stage::Reverted { delay: now - at }
            }
            (Stage::Changed { at }, Change::Drift, Outcome::Drift) => {
                stand_in.remove_drift(stack);
                Stage::Reverted { delay: now - at }
            }
            (Stage::Reverted { delay }, _, Outcome::NoChanges) => {
                // Consumes the plan of the revert, which is not a periodic check.
                window.tally.record(stack, &deployment.observe(stack)?, now)?;
                window.tally.exempt.remove(&stack);
                Stage::Finished { delay }
            }
            (stage, ..) => stage,
        };
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_drifting_workspace_is_never_edited() {
        let probes = Probes::schedule(3, Duration::from_secs(180));
        let changes = Vec::from_iter(probes.0.iter().map(|probe| (probe.change, probe.stack.0)));
        let expected = [
            (Change::Edit, 1),
            (Change::Edit, 2),
            (Change::Edit, 1),
            (Change::Drift, 3),
        ];
        assert_eq!(changes, expected);
        assert!(!probes.are_found());
    }
}
