//! Decisions for an Operation that edits the state. It takes precedence over the Workspace's own plans.

use ashlar_api::{PlanKind, Standing};

use super::{gate, plan, source};
use crate::{
    model::request::Cause,
    workspace::{
        decision::{Decision, PlanFrom, Wait},
        observation::{Observation, ObservedOperation},
    },
};

const KIND: PlanKind = PlanKind::Operation;

pub(super) fn decide(observed: &Observation, operation: &ObservedOperation) -> Decision {
    // Only an import needs the configuration, so other Operations do not wait for polls or retries.
    let needs_check = observed.source.as_ref().is_some_and(|source| source.needs_check);
    if (operation.imports || needs_check) && source::is_fetch_due(observed, true) {
        return Decision::Fetch(KIND);
    }
    let inputs = match &operation.inputs {
        Ok(inputs) => inputs,
        Err(error) => return Decision::Wait(Wait::Inputs(error.clone())),
    };
    if let Some(wait) = plan::backoff(observed, Some(inputs)) {
        return wait;
    }
    match plan::valid_plan(observed, KIND, inputs) {
        Ok(plan) if plan.standing == Standing::Pending && !observed.verdict.outdated => {
            gate::decide(observed, plan)
        }
        _ => Decision::Plan {
            kind: KIND,
            cause: Cause::Operation,
            from: PlanFrom::Spec,
        },
    }
}
