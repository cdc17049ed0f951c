//! Runs the stages for a Workspace whose status has a preview's plan in place of its own.

use ashlar_api::WorkspaceStatus;
use ashlar_controller_model::state_record::StateRecord;

use super::{contents::Resolved, facts, requests, tracking};
use crate::workspace::{
    observation::{Observation, ObservedState},
    read::{Decisions, Subject},
};

impl Observation {
    /// Assumes that the inputs and the state are those that the plan in `status` is based on, so neither is read.
    pub(crate) fn of_preview(
        subject: &Subject<'_>,
        mut status: WorkspaceStatus,
        decisions: Decisions,
    ) -> Self {
        let basis = status
            .plan
            .as_ref()
            .map(|plan| plan.basis.clone())
            .unwrap_or_default();
        let mut resolved = Resolved {
            inputs: Some(Ok(basis.inputs)),
            decisions: Some(decisions),
            ..Resolved::default()
        };
        resolved.stored.record = StateRecord::of(&status);
        let uncertain = status.run.iter().flat_map(|run| &run.uncertain);
        resolved.stored.state = ObservedState {
            lineage: basis.lineage,
            serial: basis.serial,
            begun_plan: basis.begun_plan,
            uncertain: uncertain.map(|change| change.address.clone()).collect(),
            ..ObservedState::default()
        };
        let operations = requests::merge(subject, &mut status, &mut resolved, Ok(Vec::new()));
        let mut tracked = tracking::update(subject, &mut status, &mut resolved, &operations);
        facts::collect(subject, &mut status, &resolved, &operations, &mut tracked)
    }
}
