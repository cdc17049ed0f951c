//! Computes the next *baseline*: the data that is stored with the state, and that later plans use to explain their changes.

use ashlar_addr::ConfigResource;
use ashlar_api::Reason;
use ashlar_controller_model::{
    run::{request::PlanParams, result::RunError},
    states::{
        baseline::{Baseline, BegunApply, MAX_KEPT_RECORDS, limits},
        state_record::StateRecord,
    },
};
use ashlar_plan::{Mode, Plan};
use ashlar_store::Recovered;

use super::minimal;
use crate::run::{
    context::session::{RunSession, require_inputs},
    inputs::kept_files::{Completeness, UNFINISHED},
    output_guard::{OutputGuard, providers},
    plan::engine::{Created, protection::protected_resource},
    stored::destroy_settings,
};

/// The stored baseline. If this Workspace takes over the state from another one, that former owner is added.
pub(super) fn earlier(session: &RunSession, stored: &Recovered) -> Baseline {
    let mut baseline = StateRecord::read(stored).baseline;
    if let Some(owner) = session.former_owner(stored) {
        baseline.add_former_owner(&session.workspace.namespace, owner);
    }
    baseline
}

/// The earlier baseline, updated with the plan's facts about the configuration, the source and the working directory.
pub(super) fn next(session: &RunSession, created: &Created, earlier: &Baseline) -> Baseline {
    let plan = &created.plan;
    let mut baseline = earlier.clone();
    if let Some(tree) = &created.tree
        && !created.is_from_last_applied
    {
        baseline.protected = protected_resource(tree, resources(plan));
        baseline.destroy_settings = destroy_settings::of_planned(tree);
    }

    // A later minimal refresh compares its providers' arguments with these.
    baseline.provider_arguments.clear();
    baseline.argument_changes = None;
    if session.settings.plan.minimal_refresh && created.has_tested_inputs() && plan.vanished().is_empty() {
        baseline.provider_arguments.clone_from(&created.argument_hashes);
        baseline.argument_changes = minimal::count_argument_changes(created, earlier);
    }

    // Record whether the source is a Flux artifact, because deletions after a switch to Flux need approval. A plan from
    // Flux that defers changes does not show all deletions yet, so it does not record the switch.
    let is_from_flux = session.history.is_from_flux;
    if plan.options.mode == Mode::Normal && (!is_from_flux || plan.deferred.is_empty()) {
        let is_limited = !plan.options.selection.is_whole();
        baseline.set_source(is_from_flux, is_limited.then(|| limits(&session.settings.plan)));
    }

    if plan.is_complete() && plan.options.mode != Mode::RefreshOnly {
        baseline.former_directory = None;
        baseline.forgotten_drift = None;

        // An empty plan shows that the files that were lost have no effect.
        let has_obsolete_files =
            created.completeness == Completeness::Lost || baseline.files.as_deref() == Some(UNFINISHED);
        if has_obsolete_files && !plan.wants_approval() {
            baseline.files = None;
        }
    }
    baseline
}

/// Makes `baseline` refer to the apply that has not succeeded, unless `plan` has all of its remaining changes.
pub(super) fn carry_unfinished_apply(
    baseline: &mut Baseline,
    session: &RunSession,
    plan: &Plan,
    earlier: &Baseline,
) {
    let options = &plan.options;
    let is_covered = |begun: &BegunApply| {
        let has_all_objects = options.selection.is_whole() || begun.limits == limits(&session.settings.plan);
        options.mode != Mode::RefreshOnly && options.invoke.is_empty() && has_all_objects
    };

    let is_unfinished = earlier.has_unfinished_apply(session.history.applied_plan());
    baseline
        .begun_apply
        .take_if(|begun| !is_unfinished || is_covered(begun));
    if baseline.begun_apply.is_some() {
        let room = MAX_KEPT_RECORDS.saturating_sub(baseline.kept_records.len());
        baseline
            .kept_records
            .extend(earlier.kept_records.iter().take(room).cloned());
    }
}

/// Restores the facts about the last apply, which has succeeded, for a plan without changes. They can no longer mislead a
/// plan, and removing them would make the first drift check after every apply take the state lock.
pub(super) fn retain_last_apply(baseline: &mut Baseline, earlier: &Baseline) {
    baseline.begun_apply.clone_from(&earlier.begun_apply);
    baseline.kept_records.clone_from(&earlier.kept_records);
    if let (Some(next), Some(earlier)) = (&mut baseline.recent_changes, &earlier.recent_changes)
        && next.inputs == earlier.inputs
    {
        next.clone_from(earlier);
    }
}

/// The resources in the prior state and in the changes of a plan.
fn resources(plan: &Plan) -> impl Iterator<Item = ConfigResource> {
    let planned = plan.changes.iter().map(|change| &change.address.resource);
    let all = plan.prior_state.resources.keys().chain(planned);
    all.map(|address| address.config())
}

/// Lists in `baseline` the outputs that contain a secret without being sensitive.
pub(super) fn withhold_outputs(
    baseline: &mut Baseline,
    created: &Created,
    params: &PlanParams,
    stored: &Recovered,
    earlier: &Baseline,
) -> Result<(), RunError> {
    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    let guard = OutputGuard {
        exposure: created.exposure.as_ref(),
        plan: &created.plan,
        unmarked: &|| providers::of_run(&created.provider_arguments, inputs, &created.plan),
        earlier: (&stored.state, earlier),
    };

    let refreshed = created.plan.state_to_save();
    baseline.set_withheld(guard.withheld(refreshed.as_ref().unwrap_or(&stored.state)));
    Ok(())
}
