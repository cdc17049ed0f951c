//! Tracks an interrupted apply, so that its approval also covers a plan of the remaining changes. Pure.
//!
//! The record of that apply is the *continuation*, in `status.continuation`. It has a MAC, and lasts only while the
//! state stays as the interruption left it. A new plan is the *remainder* if the interrupted plan contained every one
//! of its changes.

use ashlar_api::{ContinuationStatus, PlanKind, PlanStatus, Reason, Standing, WorkspaceStatus};
use ashlar_controller_model::{run::result::Outcome, states::state::state_identity};
use ashlar_store::{Recovered, kube::WorkspaceKeys};
use serde_json::json;

/// How many interruptions one approval survives. An apply that repeatedly crashes its process needs a user's attention.
const MAX_INTERRUPTIONS: usize = 5;

fn mac(continuation: &ContinuationStatus, keys: &WorkspaceKeys) -> String {
    let ContinuationStatus {
        plans,
        inputs,
        serial,
        remainder,
        mac: _,
    } = continuation;
    let fields = json!(["continuation", plans, inputs, serial, remainder]);
    keys.keyed_hash(fields.to_string().as_bytes())
}

fn sign(mut continuation: ContinuationStatus, keys: &WorkspaceKeys) -> ContinuationStatus {
    continuation.mac = mac(&continuation, keys);
    continuation
}

/// Removes a continuation whose MAC is invalid. Call this before the other functions of this module.
pub(crate) fn discard_forged(status: &mut WorkspaceStatus, keys: &WorkspaceKeys) {
    status
        .continuation
        .take_if(|continuation| continuation.mac != mac(continuation, keys));
}

/// The interrupted plans whose approvals cover the pending plan, latest first.
pub(crate) fn continued_plans(status: &WorkspaceStatus) -> &[String] {
    match (&status.continuation, &status.plan) {
        (Some(continuation), Some(plan)) if continuation.remainder.as_ref() == Some(&plan.digest) => {
            &continuation.plans
        }
        _ => &[],
    }
}

/// Updates the continuation from a successful run. If the run created a plan that is not the remainder, the
/// continuation is removed.
pub(crate) fn merge_outcome(status: &mut WorkspaceStatus, outcome: &Outcome, keys: &WorkspaceKeys) {
    let Some(mut continuation) = status.continuation.take() else {
        return;
    };

    match outcome {
        Outcome::Planned {
            plan, remainder_of, ..
        } if plan.kind != PlanKind::Operation => {
            let is_remainder = remainder_of.as_ref() == continuation.plans.first();
            let has_same_inputs = continuation.inputs.is_empty() || plan.basis.inputs == continuation.inputs;
            if !is_remainder || !has_same_inputs {
                return;
            }
            continuation.remainder = Some(plan.digest.clone());
        }
        // Resolving an uncertain change edits the state, but does not end the continuation.
        Outcome::StateEdited {
            basis,
            is_resolution: true,
            ..
        } if basis.serial == continuation.serial + 1 => {
            continuation.serial = basis.serial;
        }
        _ => {}
    }

    status.continuation = Some(sign(continuation, keys));
}

/// Updates the continuation from the stored state. Call this before the status records the state's last
/// apply.
pub(crate) fn merge_state(status: &mut WorkspaceStatus, stored: &Recovered, keys: &WorkspaceKeys) {
    let serial = state_identity(stored).serial;

    // An apply has begun that the status does not record yet.
    if let Some(begun) = &stored.begun
        && !status.spent_plans.contains(begun)
    {
        match status.plan.as_ref().filter(|plan| plan.digest == *begun) {
            Some(plan) if plan.kind == PlanKind::Operation => {}
            Some(plan) if was_interrupted(status, plan) => {
                status.continuation = Some(sign(continue_plan(status, plan, serial), keys));
            }
            _ => status.continuation = None,
        }
    }

    status
        .continuation
        .take_if(|continuation| continuation.serial != serial);
}

/// Whether the apply of `plan` stopped without succeeding, failing or being cancelled.
fn was_interrupted(status: &WorkspaceStatus, plan: &PlanStatus) -> bool {
    let failure = status.last_failure.as_ref();
    let has_ended = matches!(
        failure.and_then(|failure| Reason::parse(&failure.reason)),
        Some(Reason::ApplyFailed | Reason::InvalidConfiguration | Reason::Cancelled)
    );

    plan.standing == Standing::Pending && !has_ended
}

/// The unsigned continuation of the interrupted `plan`, which has left the state at `serial`.
fn continue_plan(status: &WorkspaceStatus, plan: &PlanStatus, serial: i64) -> ContinuationStatus {
    let plans = [&plan.digest].into_iter().chain(continued_plans(status));
    // The digest of a plan with `references` covers its provider inputs, and the run compares those inputs itself. The
    // continuation then records no input digest, so that Secrets can rotate. A plan of an earlier release has no
    // `references`, so its whole input digest must stay the same.
    let inputs = match plan.basis.references {
        Some(_) => String::new(),
        None => plan.basis.inputs.clone(),
    };

    ContinuationStatus {
        plans: plans.take(MAX_INTERRUPTIONS).cloned().collect(),
        inputs,
        serial,
        ..ContinuationStatus::default()
    }
}
