//! Adjusts the draft status of a Workspace whose state is, or recently was, outside the cluster. Pure.
//!
//! A configuration that is migrated from Terraform has its state in a *backend*, such as S3. In a *trial*, a Workspace
//! without a state of its own plans against the state in that backend, and applies nothing. A `Cutover` Operation then
//! copies the state into the cluster. A `Recover` Operation does the same from the state's *replica*, a copy that the
//! operator writes to an external backend.
//!
//! The stages of `observe` call each function here separately.

use ashlar_api::{Mode, PlanKind, Reason, Standing, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_model::run::request::{RunSettings, last_applied};
use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;

use super::stored::Stored;
use crate::{resolve::Resolution, workspace::observation::ObservedState};

/// During a trial, adds the backend to the input digest. The trial's plan then becomes invalid if the backend changes,
/// or if the Workspace switches to a mode that applies. Without a trial, clears `status.backend`.
pub(super) fn track_trial(
    status: &mut WorkspaceStatus,
    spec: &WorkspaceSpec,
    state: &ObservedState,
    resolution: &mut Resolution,
    keys: &WorkspaceKeys,
) {
    if !state.is_absent() || !RunSettings::of(spec).allows_trial() {
        status.backend = None;
    } else if let Ok(current) = &mut resolution.current {
        let trial = json!(["trial", current.status.digest, spec.backend()]);
        current.status.digest = keys.keyed_hash(trial.to_string().as_bytes());
    }
}

/// Whether an Operation has copied the state from the backend, but the edit of the spec that ends the trial is missing.
/// That happens if the plugin stops waiting for the approval, or if a GitOps tool manages the spec.
pub(super) fn is_cutover_unfinished(spec: &WorkspaceSpec, status: &WorkspaceStatus, stored: &Stored) -> bool {
    let is_copied = stored.state.is_own() && !stored.completed.is_empty() && last_applied(status).is_none();
    spec.mode == Mode::PlanOnly && spec.backend().is_some() && is_copied
}

/// After an edit of the spec, clears a failure that a change to `spec.state` can fix, which ends its backoff. The input
/// digest does not cover `spec.state`, so the edit alone would cause no retry.
pub(super) fn retry_after_edit(status: &mut WorkspaceStatus) {
    let lacks_state = status.state.is_none();
    status
        .last_failure
        .take_if(|failure| match Reason::parse(&failure.reason) {
            Some(Reason::BackendFailed | Reason::StateElsewhere) => true,
            Some(Reason::InvalidConfiguration) => lacks_state,
            _ => false,
        });
}

/// Whether the outputs must not be published yet.
///
/// A trial publishes none. A state that was copied from a backend or a replica can have secrets in outputs that are not
/// marked as sensitive. Only a plan finds those secrets, so the outputs of such a state wait until a plan has no
/// changes or is applied.
pub(super) fn delays_outputs(spec: &WorkspaceSpec, status: &WorkspaceStatus, state: &ObservedState) -> bool {
    let is_in_sync = status
        .plan
        .as_ref()
        .is_some_and(|plan| plan.kind != PlanKind::Operation && plan.standing != Standing::Pending);
    let is_recovered = status
        .holds
        .iter()
        .any(|hold| hold.reason == Reason::StateRecovered.as_str());
    let may_be_copy = is_recovered || (spec.backend().is_some() && status.last_applied_plan.is_none());

    may_be_copy && (state.is_absent() || !is_in_sync)
}
