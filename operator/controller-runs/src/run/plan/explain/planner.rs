//! Runs the engine for the plan of a Workspace, and for the plans with which that one is compared.

use std::time::Duration;

use ashlar_controller_model::{
    run::{request::PlanParams, result::RunError},
    states::baseline::Baseline,
};
use ashlar_plan::{Drifted, Plan};
use ashlar_store::{Recovered, kube::Slot};

use super::minimal;
use crate::run::{
    context::{hooks::Preserved, session::RunSession},
    plan::engine::{Created, Variant, create},
    reuse::renewal,
};

/// Tokens and timestamps often depend on the current second.
const LATER_PLAN_DELAY: Duration = Duration::from_millis(1010);

/// Plans one request against one state.
#[derive(Clone, Copy)]
pub(super) struct Planner<'a> {
    pub(super) session: &'a RunSession,
    pub(super) slot: &'a Slot,
    pub(super) stored: &'a Recovered,
    pub(super) params: &'a PlanParams,
}

impl Planner<'_> {
    /// The plan as requested, with a minimal refresh if that is possible.
    pub(super) async fn first(self, earlier: &Baseline) -> Result<Created, RunError> {
        let Self {
            session,
            slot,
            stored,
            params,
        } = self;
        if let Some(created) = Box::pin(minimal::attempt(session, slot, stored, params, earlier)).await? {
            return Ok(created);
        }

        // This full refresh may count as a drift check, which can need new provider processes so that no provider's
        // cache hides drift. If a user requested the plan, `execute` has already retired the old processes.
        let is_requested = false;
        renewal::retire_providers(session, is_requested, params.replaced_check_interval);
        self.preserving(&[]).await
    }

    /// A plan that leaves the attributes in `spared` as they are.
    pub(super) async fn preserving(self, spared: &[Drifted]) -> Result<Created, RunError> {
        self.create(self.variant(spared)).await
    }

    /// The hypothetical plan. It does not refresh, so it finds no new drift. It also does not revert the `known` drift,
    /// which is already in the state.
    pub(super) async fn hypothetical(self, known: &[Drifted]) -> Result<Created, RunError> {
        let variant = Variant {
            is_hypothetical: true,
            ..self.variant(known)
        };
        self.create(variant).await
    }

    /// A plan in a later second, against the objects that `first` has read. It shows which values differ in every plan.
    pub(super) async fn later(self, first: &Plan) -> Result<Created, RunError> {
        tokio::time::sleep(LATER_PLAN_DELAY).await;
        let variant = Variant {
            is_hypothetical: true,
            knows_time: true,
            ..self.variant(&[])
        };

        let mut stored = self.stored.clone();
        stored.state.clone_from(&first.prior_state);
        Planner {
            stored: &stored,
            ..self
        }
        .create(variant)
        .await
    }

    fn variant(self, spared: &[Drifted]) -> Variant {
        let changed = spared.iter().filter(|drifted| !drifted.attributes.is_empty());
        let mut preserved = Preserved::always(&self.session.settings.ignored_drift);
        for Drifted { address, attributes } in changed {
            let paths = preserved.instances.entry(address.to_string()).or_default();
            paths.extend(attributes.iter().cloned());
        }
        Variant {
            preserved,
            ..Variant::default()
        }
    }

    async fn create(self, variant: Variant) -> Result<Created, RunError> {
        Box::pin(create(self.session, self.slot, self.stored, self.params, variant)).await
    }
}
