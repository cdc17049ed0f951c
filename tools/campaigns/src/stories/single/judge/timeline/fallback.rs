//! Recognizes the full plan with which a run replaces a minimal plan that was paused.
//!
//! The provider's log does not show where a run ends. The full plan appears in the step of the release, but has the inputs
//! of the step in which the run began.

use super::Plan;
use crate::stories::single::history::{Call, Step};
use crate::stories::single::setup::Setup;

/// The number of leading `calls` that repeat the `paused` plan in the same run. `setups` ends with that of `step`.
pub(super) fn length(paused: &Plan, calls: &[Call], step: &Step, setups: &[Setup]) -> usize {
    let [
        Call::Plan {
            account,
            configuration,
        },
        rest @ ..,
    ] = calls
    else {
        return 0;
    };
    let (then, now) = (&setups[paused.step], &setups[setups.len() - 1]);
    let is_repeated = *account == paused.account
        && configuration.desired == paused.desired
        && configuration.lifecycle == paused.lifecycle;
    let reads = rest.iter().take_while(|call| call.continues_plan()).count();
    let has_other_inputs = (then.spec.mode, then.provider_inputs(), &then.spec.ignore)
        != (now.spec.mode, now.provider_inputs(), &now.spec.ignore);
    let needs_new_run =
        !now.spec.is_suspended && (has_other_inputs || step.view.edit_succeeded == Some(true));
    let is_last = !matches!(rest.get(reads), Some(Call::Plan { .. } | Call::Import));
    let is_fallback =
        then.spec.is_minimal() && paused.is_complete && is_repeated && !(needs_new_run && is_last);
    if is_fallback { 1 + reads } else { 0 }
}
