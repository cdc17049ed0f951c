//! Creates the plan of a Workspace, with the cause of each change.
//!
//! Without drift, this runs the engine once. With drift, it can run up to two more plans:
//!
//! - A *hypothetical* plan shows the changes that the configuration would cause without the drift. Comparing it with
//!   the real plan separates the two causes.
//! - A *correction* is a plan in which every change follows from drift. If a correction would revert attributes that
//!   `spec.driftDetection.ignore` selects, it is planned again with those attributes preserved.
//!
//! This stage also computes the next *baseline*: data that is stored with the state, and that later plans use to
//! explain their changes. It also reports the *losses*: objects and files that are missing, possibly by accident. The
//! reconciler *holds* the changes that result from a loss, which means that they need approval.
//!
//! | Module | Purpose |
//! |---|---|
//! | `minimal` | Tries a plan that reads only some objects |
//! | `cause` | Finds the cause of each change |
//! | `drift` | Separates reported from ignored drift |
//! | `known_drift` | Recognizes drift that is already in the state |
//! | `lost_objects` | Finds missing objects that may exist in another account |
//! | `lost_files` | Finds deletions that may result from a lost file |

mod cause;
pub(super) mod drift;
pub(super) mod known_drift;
mod lost_files;
mod lost_objects;
mod minimal;

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ConfigResource;
use ashlar_api::{ChangeCause, ChangeSet, DriftStatus, Reason};
use ashlar_controller_model::{
    changes::{change_set, moves::follow_drift},
    run::{request::PlanParams, result::RunError},
    states::{
        baseline::{Baseline, limits},
        state_record::StateRecord,
    },
};
use ashlar_diag::Diag;
use ashlar_plan::{Action, Drifted, Mode, Plan};
use ashlar_store::{Recovered, kube::Slot};

use self::{
    cause::{CauseEvidence, DriftScope},
    drift::ClassifiedDrift,
    known_drift::DriftMemory,
};
use super::{
    engine::{
        Created, Variant, create,
        protection::protected_resource,
        provider_inputs::{self, Comparison},
    },
    summary::{changes::Losses, moves},
};
use crate::run::{
    context::{
        hooks::Preserved,
        session::{RunSession, require_inputs},
    },
    inputs::{
        kept_files::{Completeness, UNFINISHED},
        workdir::count_format_1_names,
    },
    output_guard::{OutputGuard, providers},
    reuse::renewal,
    stored::destroy_settings,
};

/// A plan, and why it has its changes.
pub(super) struct Explained {
    pub(super) created: Created,
    /// The cause of each change, by its address and the key of a deposed object.
    pub(super) causes: BTreeMap<String, ChangeCause>,
    pub(super) drift: Option<DriftStatus>,
    /// Names the ignored drift that the plan reverts.
    pub(super) warning: Option<Diag>,
    pub(super) losses: Losses,
    /// What to store with the state if the plan is applied, or has no changes.
    pub(super) baseline: Baseline,
}

/// Plans against `stored`, as often as it takes to find the causes of the changes.
pub(super) async fn explain(
    session: &RunSession,
    slot: &Slot,
    stored: &Recovered,
    params: &PlanParams,
) -> Result<Explained, RunError> {
    let rules = &session.settings.ignored_drift;
    let earlier = earlier_baseline(session, stored);
    let always_preserved = Preserved::always(rules);
    let plan_variant = |variant| Box::pin(create(session, slot, stored, params, variant));
    let edited = edited_changes(session);

    let mut created = match Box::pin(minimal::attempt(session, slot, stored, params, &earlier)).await? {
        Some(created) => created,
        None => {
            // This full refresh may count as a drift check, which can need new provider processes so that no provider's
            // cache hides drift. If a user requested the plan, `execute` has already retired the old processes.
            let is_requested = false;
            renewal::retire_providers(session, is_requested, params.replaced_check_interval);
            plan_variant(preserving(&always_preserved, &[])).await?
        }
    };

    // The plan reverts the drift that its refresh has found, and the drift that the state already has.
    let Created { plan, schemas, .. } = &created;
    let mut known = earlier.drift.clone();
    follow_drift(&mut known, &moves::of_plan(plan));
    let memory = DriftMemory {
        known: &known,
        forgotten: earlier.forgotten_drift.as_deref(),
        key: session.env.keys.hash_key(),
    };
    let scope = DriftScope::new(plan, schemas, memory.reverted_by(plan, schemas));

    // `defer_lock` is set for a drift check or a requested plan with the inputs of a completed plan, so the
    // configuration has not changed. (It is also set for a first plan, which has no drift.) If such a plan only
    // restores stored values, it is a correction, and no hypothetical plan has to prove that.
    let is_known_correction = params.defer_lock && scope.only_restores_values();
    // The second plan is the hypothetical one. It also reveals the *renewed* provider inputs: those that differ in
    // every plan, such as a new token. They matter if an object is missing, because changed inputs may select another
    // account. If the second plan fails, the causes are derived from the dependencies instead.
    let needs_second_plan = scope.affects_plan() && (!is_known_correction || !plan.vanished().is_empty());
    let mut renewed = BTreeSet::new();
    let mut hypothetical = None;
    if needs_second_plan
        && let Ok(second) = plan_variant(without_refresh(&always_preserved, &scope.known)).await
    {
        renewed = provider_inputs::renewed(&created.provider_inputs, &second.provider_inputs);
        if !is_known_correction {
            hypothetical = Some(second.plan);
        }
    }

    let evidence = match &hypothetical {
        Some(other) => CauseEvidence::Hypothetical(other),
        None => CauseEvidence::Dependencies,
    };
    let mut causes = scope.causes(&evidence, &edited);
    let mut drift = ClassifiedDrift::new(&scope.reverted, rules);

    // The next baseline records the drift of the objects that have no change from the configuration. It also records
    // the hashes of the provider inputs with which this plan read its objects.
    let unconfigured = scope
        .reverted
        .iter()
        .filter(|drifted| !causes.configured.contains(&drifted.address));
    let inputs = Comparison {
        current: &created.provider_inputs,
        earlier: &earlier.providers,
        renewed,
        limits: (!created.has_tested_inputs()).then(|| limits(&session.settings.plan)),
    };
    let mut baseline = Baseline {
        drift: memory.after(plan, schemas, unconfigured, &always_preserved.rules),
        providers: inputs.verified(&lost_objects::providers_with_objects(plan)),
        ..next_baseline(session, &created, &earlier)
    };
    // The baseline has a size limit. Drift that is in the state but does not fit into the baseline is *forgotten*.
    let dropped_drift = baseline.limit_drift();
    let remembers_all = dropped_drift.is_none();
    if plan.options.mode == Mode::RefreshOnly {
        baseline.forget_drift(dropped_drift);
    }

    let has_moved = has_moved_directory(session, &created, stored, &earlier);
    let losses = Losses {
        objects: lost_objects::find(plan, &inputs, &stored.uncertain),
        deletions: lost_deletions(&created, &scope, hypothetical.as_ref(), has_moved),
    };

    // A correction must not revert ignored drift, so discard it or plan it again. The exception is a baseline that has
    // forgotten some drift: a change that looks like drift may then be a user's edit, which must not be dropped.
    let is_correction = causes.is_correction && plan.options.mode == Mode::Normal;
    if is_correction && !drift.ignored.is_empty() && earlier.forgotten_drift.is_none() {
        let only_reverts_ignored =
            drift.reported.is_empty() && plan.is_explained_by(&scope.reverted, schemas);
        if only_reverts_ignored {
            discard_changes(&mut created.plan);
            drift.ignored.clear();
            causes.of_changes.clear();
            // Keep the earlier hashes, because the new provider inputs may select the wrong account.
            if !losses.objects.is_empty() {
                baseline.providers.clone_from(&earlier.providers);
            }
        } else if remembers_all {
            // Plan again, and leave the ignored attributes as they are.
            let replanned = plan_variant(preserving(&always_preserved, &drift.ignored)).await?;
            let Created { plan, schemas, .. } = &replanned;
            let scope = DriftScope::new(plan, schemas, memory.reverted_by(plan, schemas));
            let remaining = ClassifiedDrift::new(&scope.reverted, rules);
            // The drift differs if a set has both ignored and reported drift, or if more has drifted since.
            if remaining.reported == drift.reported {
                causes = scope.causes(&CauseEvidence::Correction, &edited);
                drift = remaining;
                created = replanned;
            }
        }
    }

    // An output is *withheld* if it contains a secret without being sensitive. An apply updates the list of such
    // outputs when it saves the state. A plan without changes has no apply, so the list is updated here.
    if !created.plan.wants_approval() {
        withhold_outputs(&mut baseline, &created, params, stored, &earlier)?;
    }
    if has_moved && !losses.deletions.is_empty() {
        created.diags.push(moved_directory());
    }

    let mode = created.plan.options.mode;
    Ok(Explained {
        drift: drift.status(&causes, mode, rules),
        warning: if mode == Mode::Normal {
            drift.warning()
        } else {
            None
        },
        causes: causes.of_changes,
        created,
        losses,
        baseline,
    })
}

/// The stored baseline. If this Workspace takes over the state from another one, that former owner is added.
fn earlier_baseline(session: &RunSession, stored: &Recovered) -> Baseline {
    let mut baseline = StateRecord::read(stored).baseline;
    if let Some(owner) = session.former_owner(stored) {
        baseline.add_former_owner(&session.workspace.namespace, owner);
    }
    baseline
}

/// Whether the working directory has a new path, and the configuration may have values that contain it.
fn has_moved_directory(
    session: &RunSession,
    created: &Created,
    stored: &Recovered,
    earlier: &Baseline,
) -> bool {
    let workspace = &session.workspace;
    let has_other_directory = earlier.has_other_directory(&workspace.namespace, &workspace.name)
        || leaves_format_1_directory(session, created, stored);
    has_other_directory && created.bundle.may_use_absolute_paths()
}

/// Whether the plan moves objects out of a working directory with an old kind of name.
///
/// The releases that stored plans in format 1 named the directory after a hash of the selected source files. An upgrade
/// of Ashlar can select other files, and so change the directory without any edit by a user.
fn leaves_format_1_directory(session: &RunSession, created: &Created, stored: &Recovered) -> bool {
    let uid = &session.workspace.uid;
    if !lost_files::removes_format_1_path(&created.plan, uid) {
        return false;
    }
    let current = session.workdir_name(&created.bundle, &stored.state);
    count_format_1_names(uid, &current.to_string_lossy()) == 0
}

/// The deletions that may result from a lost file, or from a working directory that has moved.
fn lost_deletions(
    created: &Created,
    scope: &DriftScope<'_>,
    hypothetical: Option<&Plan>,
    has_moved: bool,
) -> BTreeSet<String> {
    let files = lost_files::Files {
        completeness: if has_moved {
            Completeness::Lost
        } else {
            created.completeness
        },
        bundle: &created.bundle,
        users: &created.unkept_file_users,
    };

    // The hypothetical plan does not refresh, so it shows what would be planned if no file were missing. That does not
    // hold if the state already records an object as missing, which is known drift without attributes.
    let has_recorded_loss = scope.known.iter().any(|known| known.attributes.is_empty());
    let with_files = if has_recorded_loss { None } else { hypothetical };
    lost_files::deletions(&created.plan, &scope.reverted, with_files, &files)
}

fn moved_directory() -> Diag {
    Diag::warning(
        "The working directory has moved",
        "The state comes from an earlier release or a Workspace with another name, so path.cwd and abspath have new values. \
         The resulting deletions in this plan need approval.",
    )
}

/// Lists in `baseline` the outputs that contain a secret without being sensitive.
fn withhold_outputs(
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

/// The earlier baseline, updated with the plan's facts about the configuration, the source and the working directory.
fn next_baseline(session: &RunSession, created: &Created, earlier: &Baseline) -> Baseline {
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

/// The resources in the prior state and in the changes of a plan.
fn resources(plan: &Plan) -> impl Iterator<Item = ConfigResource> {
    let planned = plan.changes.iter().map(|change| &change.address.resource);
    let all = plan.prior_state.resources.keys().chain(planned);
    all.map(|address| address.config())
}

/// A plan that reverts neither what `always` selects nor the attributes in `drift`.
fn preserving(always: &Preserved, drift: &[Drifted]) -> Variant {
    let changed = drift.iter().filter(|drifted| !drifted.attributes.is_empty());
    let preserved = Preserved {
        rules: always.rules.clone(),
        instances: changed
            .map(|drifted| (drifted.address.to_string(), drifted.attributes.clone()))
            .collect(),
    };
    Variant {
        preserved,
        ..Variant::default()
    }
}

/// The variant for the hypothetical plan. It does not refresh, so it finds no new drift. It also does not revert the
/// `known` drift, which is already in the state.
fn without_refresh(always: &Preserved, known: &[Drifted]) -> Variant {
    Variant {
        is_hypothetical: true,
        ..preserving(always, known)
    }
}

/// The changes that are held because of state edits.
fn edited_changes(session: &RunSession) -> ChangeSet {
    let mut edited = ChangeSet::new();
    for hold in &session.history.record.holds {
        if hold.reason == Reason::StateEdited.as_str() {
            change_set::extend(&mut edited, &hold.changes);
        }
    }
    edited
}

/// Turns a plan that only reverts ignored drift into one that changes and saves nothing.
fn discard_changes(plan: &mut Plan) {
    for change in &mut plan.changes {
        change.action = Action::NoOp;
        change.reason = None;
        change.after = change.before.clone();
    }
    plan.outputs.clear();
    plan.invocations.clear();
    plan.steps.clear();
    plan.prior_state = plan.previous_state.clone();
}
