//! Remembers that the apply identity has contradicted a plan. Pure.
//!
//! An apply stops before its first change if it reads other provider settings than its plan did, or finds objects that
//! were missing. Normally something has changed, and the next plan shows that. If that plan instead reads the same as
//! before, the two identities disagree, and every further apply would stop too.

use ashlar_api::{PlanKind, WorkspaceStatus};
use ashlar_controller_model::{
    reporting::bookkeeping::Bookkeeping,
    run::{
        request::RunInfo,
        result::{Outcome, RunResult},
    },
};

/// Updates the contradiction in `status.internal`. Call this before the run's request to reconcile is marked as handled.
pub(crate) fn merge_result(status: &mut WorkspaceStatus, run: &RunInfo, result: &RunResult) {
    let inputs = run.inputs_digest.clone().unwrap_or_default();
    if let Some(contradiction) = &result.contradiction {
        let stored = Some((inputs, contradiction.clone()));
        return Bookkeeping::update(status, |facts| facts.contradiction = stored);
    }

    let Ok(Outcome::Planned { plan, contents, .. }) = &result.outcome else {
        return;
    };
    let Some((earlier_inputs, earlier)) = Bookkeeping::read(status).contradiction else {
        return;
    };

    // A user requests a plan after fixing the cause, which may be a permission that no plan can see.
    let is_requested = run
        .annotations
        .is_new_request(status.last_handled_reconcile_at.as_ref());
    let readings = contents.as_ref().and_then(|contents| contents.readings.as_ref());
    let persists = !is_requested && earlier_inputs == inputs && readings == Some(&earlier.readings);
    if !persists && plan.kind != PlanKind::Operation {
        Bookkeeping::update(status, |facts| facts.contradiction = None);
    }
}
