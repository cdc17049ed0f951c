//! Creates the plan of a Workspace, with the cause of each change.
//!
//! Most plans run the engine once. Some need further plans to compare with:
//!
//! - A *hypothetical* plan shows the changes that the configuration would cause without the drift. Comparing it with
//!   the real plan separates the two causes. It also opens the ephemeral resources a second time.
//! - A *later* plan shows which values differ in every plan.
//! - If a plan without an edit would change attributes that `spec.driftDetection.ignore` selects, it is planned again
//!   with those attributes preserved.
//!
//! This stage also computes the next *baseline*: data that is stored with the state, and that later plans use to
//! explain their changes. It also reports the *losses*: the changes that may follow from an accident, such as a missing
//! object or file. The reconciler *holds* those changes, which means that they need approval.
//!
//! | Module | Purpose |
//! |---|---|
//! | `planner`, `minimal` | Runs the engine, and first tries a plan that reads only some objects |
//! | `analysis` | Sorts the changes of one plan, with the next five modules |
//! | `cause` | Finds the cause of each change |
//! | `drift` | Separates reported from ignored drift |
//! | `known_drift` | Recognizes drift that is already in the state |
//! | `renewals` | Recognizes the replacements that a provider asks for |
//! | `recurring` | Recognizes the changes that return after every apply |
//! | `lost_objects` | Finds missing objects that may exist in another account |
//! | `missing_objects` | Finds deletions that follow from a missing object |
//! | `lost_files`, `moved_directory` | Finds deletions that may result from a lost file or a new working directory |
//! | `split_values` | Finds generated values that reach only some of their users |
//! | `baseline` | Computes the next baseline |
//! | `attributes` | Looks up attributes in a schema |

mod analysis;
mod attributes;
mod baseline;
mod cause;
pub(super) mod drift;
pub(super) mod known_drift;
mod lost_files;
mod lost_objects;
mod minimal;
mod missing_objects;
mod moved_directory;
mod planner;
mod recurring;
pub(super) mod renewals;
mod split_values;

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{ChangeCause, ChangeSet, DriftStatus, Reason, RecurringStatus};
use ashlar_controller_model::{
    changes::{change_set, moves::follow_drift},
    run::{request::PlanParams, result::RunError},
    states::baseline::{Baseline, limits},
};
use ashlar_diag::Diag;
use ashlar_plan::{Action, Mode, Plan};
use ashlar_store::{Recovered, kube::Slot};

use self::{
    analysis::{Analysis, Analyzer},
    cause::{CauseEvidence, DriftScope},
    known_drift::DriftMemory,
    planner::Planner,
    recurring::{
        Recurrence,
        memory::{Memory, Progress, hash_inputs},
    },
};
use super::{
    engine::{
        Created,
        provider_inputs::{self, Comparison},
    },
    summary::{changes::Losses, moves},
};
use crate::run::{
    context::{hooks::Preserved, session::RunSession},
    inputs::kept_files::Completeness,
};

/// A plan, and why it has its changes.
pub(super) struct Explained {
    pub(super) created: Created,
    /// The cause of each change, by its address and the key of a deposed object.
    pub(super) causes: BTreeMap<String, ChangeCause>,
    pub(super) drift: Option<DriftStatus>,
    pub(super) recurring: Option<RecurringStatus>,
    pub(super) warnings: Vec<Diag>,
    pub(super) losses: Losses,
    /// What to store with the state if the plan is applied, or has no changes.
    pub(super) baseline: Baseline,
}

/// The hypothetical plan, if the real one needs it.
#[derive(Default)]
struct Hypothetical {
    plan: Option<Plan>,
    /// Whether `plan` decides the causes. Otherwise they are derived from the dependencies.
    is_evidence: bool,
    /// The provider inputs that differ in every plan, such as a new token.
    renewed: BTreeSet<String>,
}

/// Plans against `stored`, as often as it takes to find the causes of the changes.
pub(super) async fn explain(
    session: &RunSession,
    slot: &Slot,
    stored: &Recovered,
    params: &PlanParams,
) -> Result<Explained, RunError> {
    let planner = Planner {
        session,
        slot,
        stored,
        params,
    };
    let rules = &session.settings.ignored_drift;
    let key = session.env.keys.hash_key();
    let earlier = baseline::earlier(session, stored);
    let mut created = planner.first(&earlier).await?;

    // The plan reverts the drift that its refresh has found, and the drift that the state already has.
    let mut known = earlier.drift.clone();
    follow_drift(&mut known, &moves::of_plan(&created.plan));
    let progress = Progress {
        is_unedited: params.is_unedited,
        has_unfinished_apply: earlier.has_unfinished_apply(session.history.applied_plan()),
    };
    let analyzer = Analyzer {
        rules,
        edited: edited_changes(session),
        known_drift: DriftMemory {
            known: &known,
            forgotten: earlier.forgotten_drift.as_deref(),
            key,
        },
        recent: Memory::new(
            hash_inputs(&created.plan, &created.bundle, key),
            earlier.recent_changes.as_ref(),
            progress,
            key,
        ),
    };

    let scope = analyzer.scope(&created);
    let hypothetical = Hypothetical::plan(planner, &created, &scope).await;
    let evidence = hypothetical.evidence();
    let mut later = None;
    let mut analysis = analyzer.analyze(&created, &evidence, None);
    if analysis.recurrence.needs_later_plan {
        later = planner.later(&created.plan).await.ok().map(|later| later.plan);
        analysis = analyzer.analyze(&created, &evidence, later.as_ref());
    }

    // The next baseline records the drift that no change from the configuration explains. It also records the hashes of
    // the provider inputs with which this plan read its objects.
    let Created { plan, schemas, .. } = &created;
    let inputs = Comparison {
        current: &created.provider_inputs,
        earlier: &earlier.providers,
        renewed: hypothetical.renewed.clone(),
        limits: (!created.has_tested_inputs()).then(|| limits(&session.settings.plan)),
    };
    let missing = missing_objects::of_plan(&created);
    let always_preserved = Preserved::always(rules).rules;
    let mut baseline = Baseline {
        drift: analyzer
            .known_drift
            .after(plan, schemas, analysis.unconfigured.iter(), &always_preserved),
        providers: inputs.verified(&lost_objects::providers_with_objects(plan)),
        kept_records: missing_objects::kept_records(&missing, key),
        ..baseline::next(session, &created, &earlier)
    };
    // The baseline has a size limit. Drift that is in the state but does not fit into the baseline is *forgotten*.
    let dropped_drift = baseline.limit_drift();
    let remembers_all = dropped_drift.is_none();
    match plan.options.mode {
        Mode::Normal => baseline.recent_changes = Some(analyzer.recent.next(&analysis.recurrence.signatures)),
        Mode::RefreshOnly => baseline.forget_drift(dropped_drift),
        Mode::Destroy => {}
    }

    baseline::carry_unfinished_apply(&mut baseline, session, plan, &earlier);

    let has_moved = moved_directory::has_moved(session, &created, stored, &earlier);
    let mut losses = Losses {
        objects: lost_objects::find(plan, &inputs, &stored.uncertain),
        deletions: lost_deletions(&created, &scope, &evidence, has_moved),
        ..Losses::default()
    };
    if plan.options.mode == Mode::RefreshOnly {
        losses
            .objects
            .extend(missing_objects::still_in_doubt(session, &missing, &earlier));
    }

    // A plan without an edit must not change ignored attributes, so discard it or plan it again. The exception is a
    // baseline that has forgotten some drift: a change that looks like drift may then be a user's edit.
    let spared = analyzer.spared(plan, &analysis);
    if !spared.is_empty() && earlier.forgotten_drift.is_none() {
        if analysis.consists_of(&spared, &created) {
            discard_changes(&mut created.plan, &mut analysis);
            // Keep the earlier hashes, because the new provider inputs may select the wrong account.
            if !losses.objects.is_empty() {
                baseline.providers.clone_from(&earlier.providers);
            }
        } else if remembers_all {
            let replanned = planner.preserving(&spared).await?;
            let evidence = if analysis.causes.is_correction {
                &CauseEvidence::Correction
            } else {
                &evidence
            };
            let remaining = analyzer.analyze(&replanned, evidence, later.as_ref());
            // The drift differs if a set has both ignored and reported drift, or if more has drifted since.
            if remaining.drift.reported == analysis.drift.reported {
                (created, analysis) = (replanned, remaining);
            }
        }
    }

    // An output is *withheld* if it contains a secret without being sensitive. An apply updates the list of such
    // outputs when it saves the state. A plan without changes has no apply, so the list is updated here.
    if !created.plan.wants_approval() {
        baseline::withhold_outputs(&mut baseline, &created, params, stored, &earlier)?;
        if !progress.has_unfinished_apply {
            baseline::retain_last_apply(&mut baseline, &earlier);
        }
    }
    if has_moved && !losses.deletions.is_empty() {
        created.diags.push(moved_directory::warning());
    }

    let plan = &created.plan;
    let mut warnings = Vec::new();
    if plan.options.mode == Mode::Normal {
        let follow = |missing, hypothetical| {
            missing_objects::following_deletions(plan, &missing, &analysis.reverted, hypothetical)
        };
        losses.following_missing = follow(missing_objects::resources(&missing), hypothetical.plan.as_ref());
        // The hypothetical plan lacks these objects too, so only the absence of an edit shows the cause.
        if analyzer.recent.is_unedited {
            let dropped = missing_objects::dropped_resources(plan, &analysis.reverted);
            losses.following_missing.extend(follow(dropped, None));
        }

        let splits = find_splits(planner, &created).await;
        losses.splitting_values = split_values::unintended(
            &splits,
            &analysis.causes.of_changes,
            progress.has_unfinished_apply,
        );

        warnings.extend(splits.iter().map(split_values::Split::warning));
        warnings.extend(analysis.drift.warnings());
        warnings.extend(analysis.recurrence.warnings());
        if progress.has_unfinished_apply {
            warnings.extend(missing_objects::repeated_creation(&missing, &earlier, key));
        }
    }

    Ok(Explained {
        drift: analysis.drift.status(&analysis.causes, plan.options.mode, rules),
        recurring: analysis.recurrence.status(rules),
        causes: analysis.causes.of_changes,
        created,
        warnings,
        losses,
        baseline,
    })
}

impl Hypothetical {
    async fn plan(planner: Planner<'_>, created: &Created, scope: &DriftScope<'_>) -> Self {
        // `defer_lock` is set for a drift check or a requested plan with the inputs of a completed plan, so the
        // configuration has not changed. (It is also set for a first plan, which has no drift.) If such a plan only
        // restores stored values, it is a correction, and no hypothetical plan has to prove that.
        let is_known_correction = planner.params.defer_lock && scope.only_restores_values();
        // If an object is missing, the plan also shows what depends on it, and which provider inputs are merely renewed.
        let is_needed = scope.affects_plan() && (!is_known_correction || !created.plan.vanished().is_empty());
        if !is_needed {
            return Self::default();
        }

        let Ok(second) = planner.hypothetical(&scope.known).await else {
            return Self::default();
        };
        Self {
            renewed: provider_inputs::renewed(&created.provider_inputs, &second.provider_inputs),
            plan: Some(second.plan),
            is_evidence: !is_known_correction,
        }
    }

    fn evidence(&self) -> CauseEvidence<'_> {
        match &self.plan {
            Some(plan) if self.is_evidence => CauseEvidence::Hypothetical(plan),
            _ => CauseEvidence::Dependencies,
        }
    }
}

/// The generated values that the plan splits. Only a plan that writes a value partly needs a second opening.
async fn find_splits<'c>(planner: Planner<'_>, created: &'c Created) -> Vec<split_values::Split<'c>> {
    let possible = split_values::find(&created.shared_values, None);
    if possible.is_empty() || !created.plan.wants_approval() {
        return Vec::new();
    }

    match planner.hypothetical(&[]).await {
        Ok(second) => split_values::find(&created.shared_values, Some(&second.shared_values)),
        Err(_) => possible,
    }
}

/// The deletions that may result from a lost file, or from a working directory that has moved.
fn lost_deletions(
    created: &Created,
    scope: &DriftScope<'_>,
    evidence: &CauseEvidence<'_>,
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
    let with_files = match evidence {
        CauseEvidence::Hypothetical(plan) if !has_recorded_loss => Some(*plan),
        _ => None,
    };
    lost_files::deletions(&created.plan, &scope.reverted, with_files, &files)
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

/// Turns a plan that has only ignored changes into one that changes nothing.
fn discard_changes(plan: &mut Plan, analysis: &mut Analysis) {
    for change in &mut plan.changes {
        change.action = Action::NoOp;
        change.reason = None;
        change.after = change.before.clone();
    }
    plan.outputs.clear();
    plan.invocations.clear();
    plan.steps.clear();

    // The refreshed state is not saved, except for the objects whose failed update the refresh has examined.
    let refreshed = std::mem::replace(&mut plan.prior_state, plan.previous_state.clone());
    for (address, deposed, stored) in plan.previous_state.objects() {
        if stored.has_unconfirmed_update()
            && let Some(resource) = refreshed.resources.get(&address.resource)
            && let Some(object) = refreshed.object(&address, deposed)
        {
            let provider = resource.provider_of(&address.key);
            plan.prior_state
                .set(&address, deposed, &provider, Some(object.clone()));
        }
    }

    analysis.drift.ignored.clear();
    analysis.causes.of_changes.clear();
    analysis.recurrence = Recurrence::default();
}
