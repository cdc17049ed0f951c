//! When each operation of a run started and ended. The list is bounded, and retains the most informative operations.

use ashlar_api::{RunOutcome, RunStep};
use serde::{Deserialize, Serialize};

use crate::{message::truncate_to, state::api_int};

const MAX_STEPS: usize = 200;
const MAX_ADDRESS_BYTES: usize = 300;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Timeline {
    pub steps: Vec<RunStep>,
    pub omitted: i64,
}

impl Timeline {
    /// If the list is full, the shortest successful operation makes room.
    pub fn start(&mut self, address: &str, action: &str, start_millis: i64) {
        if self.steps.len() >= MAX_STEPS {
            self.omitted += 1;
            let succeeded = self
                .steps
                .iter()
                .enumerate()
                .filter(|(_, step)| step.outcome == RunOutcome::Succeeded);
            let Some((index, _)) = succeeded.min_by_key(|(_, step)| step.duration_millis) else {
                return;
            };
            self.steps.remove(index);
        }
        self.steps.push(RunStep {
            address: truncate_to(address, MAX_ADDRESS_BYTES),
            action: action.to_owned(),
            outcome: RunOutcome::Running,
            start_millis,
            duration_millis: None,
        });
    }

    pub fn end(&mut self, address: &str, action: &str, failed: bool, elapsed_ms: u64) {
        let address = truncate_to(address, MAX_ADDRESS_BYTES);
        let mut running = self
            .steps
            .iter_mut()
            .rev()
            .filter(|step| step.outcome == RunOutcome::Running);
        if let Some(step) = running.find(|step| step.address == address && step.action == action) {
            step.outcome = if failed {
                RunOutcome::Failed
            } else {
                RunOutcome::Succeeded
            };
            step.duration_millis = Some(api_int(elapsed_ms));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_running_and_slow_operations_are_retained() {
        let mut timeline = Timeline::default();
        timeline.start("running", "create", 0);
        for (address, failed, elapsed_ms) in [("failed", true, 0), ("slow", false, 9)] {
            timeline.start(address, "create", 0);
            timeline.end(address, "create", failed, elapsed_ms);
        }
        for index in 0..1000 {
            timeline.start(&index.to_string(), "update", index);
            timeline.end(&index.to_string(), "update", false, 1);
        }
        let first = Vec::from_iter(
            timeline
                .steps
                .iter()
                .take(3)
                .map(|step| (&*step.address, step.outcome)),
        );
        assert_eq!(
            first,
            [
                ("running", RunOutcome::Running),
                ("failed", RunOutcome::Failed),
                ("slow", RunOutcome::Succeeded)
            ]
        );
        assert_eq!((timeline.steps.len(), timeline.omitted), (MAX_STEPS, 803));
    }
}
