//! When each resource operation of a run started and ended. The list is bounded, and retains the failed and the
//! slowest operations.

use ashlar_api::{RunOutcome, RunStep, truncate_to};
use ashlar_diag::{DiagKind, Diags};
use serde::{Deserialize, Serialize};

use crate::states::state::api_int;

const MAX_STEPS: usize = 200;
const MAX_ADDRESS_BYTES: usize = 300;
/// The operations whose result a postcondition checks.
const CHECKED_ACTIONS: [&str; 4] = ["create", "update", "read", "open"];

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Timeline {
    pub steps: Vec<RunStep>,
    pub omitted: i64,
}

impl Timeline {
    /// Records the start of an operation. If the list is full, the new entry replaces the shortest successful operation,
    /// or is itself omitted if none has succeeded.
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

    /// Records the end of an operation, unless its start was omitted.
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

    /// Fails the operations whose result violates a postcondition, which is checked after they have ended.
    pub fn fail_postconditions(&mut self, diags: &Diags) {
        let failures = diags
            .iter()
            .filter(|diag| diag.is_error() && diag.kind() == Some(DiagKind::PostconditionFailed));
        for address in failures.filter_map(|diag| diag.address.as_ref()) {
            let address = truncate_to(address, MAX_ADDRESS_BYTES);
            let is_checked =
                |step: &&mut RunStep| step.address == address && CHECKED_ACTIONS.contains(&&*step.action);
            if let Some(step) = self.steps.iter_mut().rfind(is_checked) {
                step.outcome = RunOutcome::Failed;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_postcondition_fails_only_the_operation_that_it_checks() {
        let mut timeline = Timeline::default();
        for (address, action) in [("a.b[0]", "create"), ("a.b[0]", "delete"), ("a.b[1]", "create")] {
            timeline.start(address, action, 0);
            timeline.end(address, action, false, 1);
        }
        timeline.fail_postconditions(&Diags::from_iter([
            ashlar_diag::Diag::error(DiagKind::PostconditionFailed, "").or_address("a.b[0]"),
            ashlar_diag::Diag::warning(DiagKind::PostconditionFailed, "").or_address("a.b[1]"),
        ]));
        let failed = timeline
            .steps
            .iter()
            .map(|step| step.outcome == RunOutcome::Failed);
        assert_eq!(Vec::from_iter(failed), [true, false, false]);
    }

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
