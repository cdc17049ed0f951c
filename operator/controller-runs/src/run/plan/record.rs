//! Stores a new plan and what it learned about the state, and summarizes it for the status.

use std::collections::BTreeSet;

use ashlar_api::Reason;
use ashlar_controller_model::{
    baseline::Baseline,
    binding,
    hash::canonical,
    kept_files,
    message::format_errors,
    request::{Configuration, PlanParams},
    result::{Outcome, RunError},
    state::{entry_count, has_managed_resources},
    state_record::StateRecord,
    workspace_ref::RETAINED_INPUTS,
};
use ashlar_diag::Diags;
use ashlar_plan::{Mode, Plan};
use ashlar_port::{RunStore, Subject};
use ashlar_state::outcome_from_state;
use ashlar_store::Recovered;

use super::{
    assess::Identified,
    changes,
    create::Created,
    diff,
    drift::unmatched_rules,
    explain::Explained,
    findings,
    identity::Identity,
    input_changes, publish, review,
    rules::{Evaluation, prune_exports},
    state::PlanState,
    summary::{add_causes, plan_status, plan_warnings, provider_versions},
    unmatched,
};
use crate::run::{
    bound_arguments::BoundDestinations,
    lock::LockedState,
    outputs,
    session::{RunSession, require_inputs},
    state_ops::resolve_intents,
    stored_plan::{self, PlanNotes},
    transfer::backend_check::BackendCheck,
};

/// Whether recording the plan writes the state or prunes earlier plans.
pub(super) fn needs_lock(session: &RunSession, stored: &Recovered, explained: &Explained) -> bool {
    let plan = &explained.created.plan;
    if plan.wants_approval() {
        return !session.history.is_empty || !stored.state.lineage.is_empty();
    }
    if !session.settings.mode.changes_infrastructure() {
        return !session.history.is_read_only && amended_record(session, stored, explained).is_some();
    }
    let is_owned = matches!(&stored.owner, Some(owner) if owner.uid == session.workspace.uid);
    let is_claimed = stored.state.lineage.is_empty()
        || (is_owned && stored.record == Some(state_record(session, plan, &explained.baseline)));
    !is_claimed || plan.state_to_save().is_some()
}

fn state_record(session: &RunSession, plan: &Plan, baseline: &Baseline) -> String {
    let mut record = session.history.record.clone();
    record.providers = provider_versions(plan);
    record.baseline = baseline.clone();
    record.encode()
}

/// The stored record with the findings of a plan that does not replace it, if they change it.
fn amended_record(session: &RunSession, stored: &Recovered, explained: &Explained) -> Option<String> {
    let earlier = StateRecord::parse(Some(stored.record.as_deref()?));
    let mut record = earlier.clone();
    findings::add(&mut record.baseline, explained);
    if let Some(owner) = session.former_owner(stored) {
        record
            .baseline
            .add_former_owner(&session.workspace.namespace, owner);
    }
    (record != earlier).then(|| record.encode())
}

pub(super) async fn record(
    session: &RunSession,
    state: &mut PlanState,
    params: &PlanParams,
    explained: Explained,
    identified: Identified,
    backend: &BackendCheck,
) -> Result<Outcome, RunError> {
    if let PlanState::Locked(locked) = state {
        let updated = update_state(session, locked, &explained, backend).await;
        let Created {
            redactor, sources, ..
        } = &explained.created;
        updated.map_err(|diags| RunError::failed(Reason::PlanFailed, redactor.errors(&diags, sources)))?;
    }
    let Explained {
        mut created,
        causes,
        drift,
        warning,
        losses,
        baseline,
    } = explained;
    let (has_changes, rules) = (created.plan.wants_approval(), &params.rules);
    let evaluation = has_changes.then(|| Evaluation::of_plan(session, rules, &mut created, &causes));
    let plan = &created.plan;
    let (redactor, sources) = (&created.redactor, &created.sources);
    let failed = |diags: Diags| RunError::failed(Reason::PlanFailed, redactor.errors(&diags, sources));
    let providers = provider_versions(plan);
    let stored = state.stored();
    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    let keys = &session.env.keys;
    let (Identity { digest, coverage }, destinations) = (identified.identity, identified.destinations);
    let is_bound = coverage.binding.is_some();
    let mut results = None;
    if let Some(evaluation) = evaluation {
        results = evaluation.record(session, rules, &digest).await?;
    } else if state.holds_lock() {
        prune_exports(session, rules, &digest).await;
    }
    let outputs = (!has_changes).then(|| outputs::status_outputs(&stored.state, &baseline.withheld));
    let (mut remainder_of, mut pending) = (None, None);
    if has_changes {
        remainder_of = interrupted_plan(
            session,
            &created,
            coverage.binding.as_ref(),
            destinations.as_ref(),
        )
        .await;
        let applied_inputs = input_changes::collect_applied_inputs(session, inputs, &created);
        let review = review::of_plan(session, &digest, &created, &applied_inputs).await;
        pending = Some((review, applied_inputs));
    }
    let (review, applied_inputs) = pending.unzip();
    let is_fallback = is_fallback(session, params, stored, &created, &losses.objects);
    if has_changes || is_fallback {
        let notes = PlanNotes {
            preserved: created.preserved,
            baseline: Some(baseline),
            binding: coverage.binding,
            evaluated: coverage.evaluated,
            destinations,
            reads: created.provenance.reads,
            inputs: applied_inputs,
            restored: created.restored,
            exposure: created.exposure,
        };
        let (encoded, bundle, written) = (created.encoded, created.bundle, created.written);
        let saved = stored_plan::save(session, &digest, encoded, bundle, written, notes).await;
        saved.map_err(failed)?;
    }
    if state.holds_lock() {
        prune_plans(session, stored, (has_changes || is_fallback).then_some(&digest)).await;
    }

    let (plan, tree, schemas) = (created.plan, created.tree, created.schemas);
    let mut warnings = stored.warnings.clone();
    warnings.extend(backend.warning.clone().into_iter().chain(warning));
    warnings.extend(identified.warnings);
    warnings.extend(unmatched_rules(&plan, &session.settings.ignored_drift));
    let is_current = matches!(params.configuration, Configuration::Current(_)) && !params.scope.deleting;
    let settings = &session.settings;
    if is_current && let Some(tree) = &tree {
        warnings.extend(unmatched::warnings(
            &plan, tree, &schemas, inputs, settings, rules,
        ));
    }
    warnings.extend(plan_warnings(&plan).chain(created.diags));
    let mut status = plan_status(&plan, &schemas, params, &settings.plan, stored, digest);
    status.rules = results;
    status.warnings = redactor.warnings(&warnings, sources);
    status.basis.references = (has_changes && is_bound).then(|| binding::references(inputs, keys));
    status.minimal_refresh = created.minimal_since.is_some();
    status.drift = drift.filter(|_| has_changes);
    add_causes(&mut status, &plan, &causes);
    let mut contents = changes::contents(session, &plan, &stored.state, &losses, created.minimal_since);
    (contents.is_fallback, contents.is_backend_changed) = (is_fallback, backend.is_changed());
    if let Some(review) = review {
        let rendered = diff::render(plan, tree.as_ref(), &schemas, redactor, &causes);
        publish::submit(session, &mut status, &review, rendered).await;
    }
    Ok(Outcome::Planned {
        plan: Box::new(status),
        outputs,
        providers,
        remainder_of,
        contents: Some(contents),
    })
}

/// Whether the plan is stored in place of an applied plan.
fn is_fallback(
    session: &RunSession,
    params: &PlanParams,
    stored: &Recovered,
    created: &Created,
    lost_objects: &BTreeSet<String>,
) -> bool {
    // After a handover, a restore or an adoption, no applied plan is stored.
    let (plan, history) = (&created.plan, &session.history);
    let is_wanted = history.last_applied.is_none() || (history.has_only_fallback && !params.defer_lock);
    // A fallback plan must find the objects, or a destroy would orphan them. A replacement fallback must find all.
    let finds_objects = !plan.wants_approval()
        || !has_managed_resources(stored)
        || (created.has_tested_inputs()
            && plan.is_complete()
            && plan.options.mode == Mode::Normal
            && lost_objects.is_empty()
            && (history.last_applied.is_none() || plan.vanished().is_empty()));
    // A plan that was created from the fallback must not replace it, which would invalidate the plan itself.
    is_wanted
        && matches!(params.configuration, Configuration::Current(_))
        && finds_objects
        && session.settings.mode.changes_infrastructure()
        && entry_count(stored) > 0
}

/// The digest of the interrupted plan, if it includes everything that this plan does.
async fn interrupted_plan(
    session: &RunSession,
    created: &Created,
    binding: Option<&String>,
    destinations: Option<&BoundDestinations>,
) -> Option<String> {
    let digest = session.history.interrupted.as_ref()?;
    let approved = stored_plan::load(session, digest).await.ok()??;
    let approved_files = approved.written.unwrap_or_default();
    let has_same_files =
        created
            .written
            .continues(&created.restored, &approved_files, &approved.notes.restored)
            && canonical(approved.bundle.parts()) == canonical(created.bundle.parts());
    let has_same_inputs = approved
        .notes
        .binding
        .is_none_or(|approved| Some(&approved) == binding);
    let both = destinations.zip(approved.notes.destinations.as_ref());
    let has_same_destinations = both.is_none_or(|(current, approved)| approved.accepts(current));
    (has_same_files
        && has_same_inputs
        && has_same_destinations
        && created.plan.is_remainder_of(&approved.plan, &created.schemas))
    .then(|| digest.clone())
}

/// Records what planning learned. None of it needs approval, and no resource leaves the state.
async fn update_state(
    session: &RunSession,
    locked: &mut LockedState,
    explained: &Explained,
    backend: &BackendCheck,
) -> Result<(), Diags> {
    let plan = &explained.created.plan;
    let journal_records = if explained.created.refreshes_all {
        resolve_refreshed(locked, plan).await?
    } else {
        0
    };
    if backend.is_unrecorded() {
        backend.accept(&locked.store, false).await?;
    }
    let amended = amended_record(session, &locked.stored, explained);
    if !session.settings.mode.changes_infrastructure() {
        return match amended {
            Some(record) => locked.store.replace_record(record).await,
            None => Ok(()),
        };
    }
    // The pins of a pending plan are recorded when its apply begins. A state of format 1 has no record yet.
    if !plan.wants_approval() {
        locked
            .store
            .set_record(state_record(session, plan, &explained.baseline));
    } else if locked.stored.record.is_none() {
        let mut baseline = Baseline::default();
        findings::add(&mut baseline, explained);
        locked.store.set_record(state_record(session, plan, &baseline));
    } else if let Some(record) = amended {
        locked.store.set_record(record);
    }
    // The first Workspace that plans to manage a state owns it until that Workspace is deleted.
    locked.store.claim().await?;
    // Like `terraform apply` without changes, store the refreshed attributes and data sources.
    if !plan.wants_approval()
        && let Some(state) = plan.state_to_save()
    {
        let bytes = ashlar_state::write(&state, plan.options.dialect.version())?;
        locked.store.save(bytes, journal_records).await?;
        locked.stored.state = state;
    }
    Ok(())
}

/// Resolves the uncertain changes of objects that the plan has refreshed, and returns their number.
async fn resolve_refreshed(locked: &mut LockedState, plan: &Plan) -> Result<usize, Diags> {
    let deferred: BTreeSet<_> = plan
        .deferred
        .iter()
        .map(|deferred| deferred.change.address.resource.config())
        .collect();
    let mut refreshed = Vec::new();
    for intent in &locked.stored.uncertain {
        let is_deferred = match &intent.subject {
            Subject::Object(address, _) => deferred.contains(&address.resource.config()),
            _ => false,
        };
        // After an uncertain create, the object in the state may be the one that was being replaced.
        if intent.action != "create"
            && !is_deferred
            && outcome_from_state(&locked.stored.state, &intent.subject)?
                .object
                .is_some()
        {
            refreshed.push(intent.clone());
        }
    }
    resolve_intents(locked, &refreshed, None).await?;
    Ok(refreshed.len())
}

/// Deletes superseded plans. The last applied ones are needed to destroy a Workspace whose inputs are gone.
pub(super) async fn prune_plans(session: &RunSession, state: &Recovered, pending: Option<&String>) {
    let history = &session.history;
    let needed = [&history.last_applied, &state.begun, &history.interrupted];
    let needed = needed.into_iter().flatten().chain(pending);
    let files = kept_files::entry_name(&session.env.keys);
    let needed: Vec<&str> = needed
        .map(String::as_str)
        .chain([RETAINED_INPUTS, files.as_str()])
        .collect();
    if let Err(diags) = session.plans(session.client()).retain(&needed).await {
        tracing::warn!(error = format_errors(&diags), "failed to delete superseded plans");
    }
}
