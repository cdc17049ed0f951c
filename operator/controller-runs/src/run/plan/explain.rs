//! Creates the plan of a Workspace, with the cause of each change.
//!
//! Without drift, this runs the engine once. With drift, a hypothetical plan separates its effects from those of the
//! configuration. A drift correction that would revert ignored attributes is planned once more without them.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ConfigResource;
use ashlar_api::{ChangeCause, ChangeSet, DriftStatus, Reason};
use ashlar_controller_model::{
    baseline::Baseline, change_set, moves::follow_drift, request::PlanParams, result::RunError,
    state_record::StateRecord,
};
use ashlar_diag::Diag;
use ashlar_plan::{Action, Drifted, Mode, Plan};
use ashlar_store::{Recovered, kube::Slot};

use super::{
    cause::{DriftScope, Evidence},
    create::{Created, Variant, create},
    drift::ClassifiedDrift,
    known_drift::DriftMemory,
    moves,
    protection::protected_resource,
    provider_inputs::{lost_objects, verified},
};
use crate::run::{
    hooks::Preserved,
    output_guard::{OutputGuard, providers},
    session::{RunSession, require_inputs},
};

pub(super) struct Explained {
    pub(super) created: Created,
    /// By the address of the change, with the key of a deposed object.
    pub(super) causes: BTreeMap<String, ChangeCause>,
    pub(super) drift: Option<DriftStatus>,
    /// Names the ignored drift that the plan reverts.
    pub(super) warning: Option<Diag>,
    /// The addresses of the objects that a provider with changed inputs did not find.
    pub(super) lost_objects: BTreeSet<String>,
    /// What to store with the state if the plan is applied, or has no changes.
    pub(super) baseline: Baseline,
}

pub(super) async fn explain(
    session: &RunSession,
    slot: &Slot,
    stored: &Recovered,
    params: &PlanParams,
) -> Result<Explained, RunError> {
    let rules = &session.settings.ignored_drift;
    let earlier = StateRecord::read(stored).baseline;
    let always = Preserved::always(rules);
    let plan_with = |also_preserved: &[Drifted], is_hypothetical| {
        let variant = Variant {
            preserved: preserving(&always, also_preserved),
            is_hypothetical,
            ..Variant::default()
        };
        Box::pin(create(session, slot, stored, params, variant))
    };
    let edited = edited_changes(session);

    let mut created = plan_with(&[], false).await?;
    let Created { plan, schemas, .. } = &created;
    let mut known = earlier.drift.clone();
    follow_drift(&mut known, &moves::of_plan(plan));
    let memory = DriftMemory {
        known: &known,
        key: session.env.keys.hash_key(),
    };
    let scope = DriftScope::new(plan, schemas, memory.reverted_by(plan, schemas));
    // A drift check (`defer_lock`) has the inputs of a completed plan, so the configuration has not changed.
    let is_obvious = !scope.affects_plan() || (params.defer_lock && scope.only_restores_values());
    let hypothetical = match is_obvious {
        true => None,
        false => plan_with(&scope.known, true)
            .await
            .ok()
            .map(|created| created.plan),
    };
    let evidence = hypothetical
        .as_ref()
        .map_or(Evidence::Dependencies, Evidence::Hypothetical);
    let mut causes = scope.causes(&evidence, &edited);
    let mut drift = ClassifiedDrift::new(&scope.reverted, rules);

    let unconfigured = scope
        .reverted
        .iter()
        .filter(|drifted| !causes.configured.contains(&drifted.address));
    let mut baseline = Baseline {
        drift: memory.after(plan, schemas, unconfigured, &always.rules),
        providers: verified(plan, &created.provider_inputs, &earlier.providers),
        protected: match &created.tree {
            Some(tree) if !created.is_from_last_applied => protected_resource(tree, resources(plan)),
            _ => earlier.protected.clone(),
        },
        is_from_flux: match plan.is_complete() && plan.options.mode == Mode::Normal {
            true => Some(session.history.is_from_flux),
            false => earlier.is_from_flux,
        },
        ..earlier.clone()
    };
    if let Some(owner) = session.former_owner(stored) {
        baseline.add_former_owner(owner);
    }
    let remembers_all = baseline.limit_drift();
    let lost_objects = lost_objects(plan, &created.provider_inputs, &earlier.providers);

    let is_correction = causes.is_correction && plan.options.mode == Mode::Normal;
    if is_correction && !drift.ignored.is_empty() {
        if drift.reported.is_empty() && plan.is_explained_by(&scope.reverted, schemas) {
            discard_changes(&mut created.plan);
            drift.ignored.clear();
            causes.of_changes.clear();
            // Keep the earlier hashes, because the new provider inputs may select the wrong account.
            if !lost_objects.is_empty() {
                baseline.providers.clone_from(&earlier.providers);
            }
        } else if remembers_all {
            let sparing = plan_with(&drift.ignored, false).await?;
            let Created { plan, schemas, .. } = &sparing;
            let scope = DriftScope::new(plan, schemas, memory.reverted_by(plan, schemas));
            let remaining = ClassifiedDrift::new(&scope.reverted, rules);
            // The drift differs if a set has both ignored and reported drift, or if more has drifted since.
            if remaining.reported == drift.reported {
                (causes, drift) = (scope.causes(&Evidence::Correction, &edited), remaining);
                created = sparing;
            }
        }
    }
    // An apply updates the withheld outputs as it saves them.
    if !created.plan.wants_approval() {
        let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
        let guard = OutputGuard {
            exposure: created.exposure.as_ref(),
            plan: &created.plan,
            unmarked: &|| providers::of_run(&created.provider_arguments, inputs, &created.plan),
            earlier: (&stored.state, &earlier),
        };
        baseline.set_withheld(guard.withheld(created.plan.state_to_save().as_ref().unwrap_or(&stored.state)));
    }
    let reverts = created.plan.options.mode == Mode::Normal;
    Ok(Explained {
        drift: drift.status(&causes, reverts, rules),
        warning: drift.warning().filter(|_| reverts),
        causes: causes.of_changes,
        created,
        lost_objects,
        baseline,
    })
}

/// The resources in the prior state and in the changes of a plan.
fn resources(plan: &Plan) -> impl Iterator<Item = ConfigResource> {
    let planned = plan.changes.iter().map(|change| &change.address.resource);
    let all = plan.prior_state.resources.keys().chain(planned);
    all.map(|address| address.config())
}

fn preserving(always: &Preserved, drift: &[Drifted]) -> Preserved {
    let changed = drift.iter().filter(|drifted| !drifted.attributes.is_empty());
    Preserved {
        rules: always.rules.clone(),
        instances: changed
            .map(|drifted| (drifted.address.to_string(), drifted.attributes.clone()))
            .collect(),
    }
}

/// The changes that are held because of state edits.
fn edited_changes(session: &RunSession) -> ChangeSet {
    let (mut edited, holds) = (ChangeSet::new(), &session.history.record.holds);
    for hold in holds
        .iter()
        .filter(|hold| hold.reason == Reason::StateEdited.as_str())
    {
        change_set::extend(&mut edited, &hold.changes);
    }
    edited
}

/// Turns a plan that only reverts ignored drift into one that changes and saves nothing.
fn discard_changes(plan: &mut Plan) {
    for change in &mut plan.changes {
        (change.action, change.reason) = (Action::NoOp, None);
        change.after = change.before.clone();
    }
    plan.outputs.clear();
    plan.invocations.clear();
    plan.steps.clear();
    plan.prior_state = plan.previous_state.clone();
}
