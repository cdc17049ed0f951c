//! Stores a new plan and what it learned about the state, and summarizes it for the status.
//!
//! A plan with changes is stored, and its diff is published. An empty plan is stored only as the *fallback*. If a
//! Workspace's inputs are gone, its destroy uses those of the last applied plan. The fallback takes that plan's place
//! when no applied plan is stored.
//!
//! [`state_update`] writes to the state, and [`findings`] selects what is stored without an apply.

pub(super) mod findings;
pub(super) mod state_update;

use std::collections::BTreeSet;

use ashlar_api::Reason;
use ashlar_controller_model::{
    hash::canonical,
    kubernetes::workspace_ref::RETAINED_INPUTS,
    reporting::message::format_errors,
    run::{
        request::{Configuration, PlanParams},
        result::{Outcome, RunError},
    },
    settings::binding,
    states::{
        kept_files,
        state::{entry_count, has_managed_resources},
    },
};
use ashlar_diag::Diags;
use ashlar_plan::Mode;
use ashlar_store::Recovered;

use self::state_update::update_state;
use super::{
    digest::{Identified, identity::Identity},
    engine::Created,
    explain::{Explained, drift::unmatched_rules},
    review::{self, diff, input_changes, publish},
    rules::{Evaluation, prune_exports},
    state::PlanState,
    summary::{add_causes, changes, plan_status, plan_warnings, provider_versions, unmatched},
};
use crate::run::{
    context::session::{RunSession, require_inputs},
    outputs,
    stored::{
        bound_arguments::BoundDestinations,
        stored_plan::{self, PlanNotes},
    },
    transfer::backend_check::BackendCheck,
};

/// Stores and publishes the plan, and returns the outcome of its run.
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
        recurring,
        warnings: explanations,
        losses,
        baseline,
    } = explained;
    let Identity { digest, coverage } = identified.identity;
    let destinations = identified.destinations;
    // The *binding* is the hash through which the digest covers the provider settings.
    let is_bound = coverage.binding.is_some();
    let has_changes = created.plan.wants_approval();
    let stored = state.stored();

    // Evaluate the rules, and bind their results to the digest.
    let rules = &params.rules;
    let evaluation = has_changes.then(|| Evaluation::of_plan(session, rules, &mut created, &causes));
    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    let mut rule_results = None;
    if let Some(evaluation) = evaluation {
        rule_results = evaluation.record(session, rules, &digest).await?;
    } else if state.holds_lock() {
        prune_exports(session, rules, &digest).await;
    }

    // A plan with changes gets a *review*, the summary that an approver reads before the diff. An empty plan reports
    // the outputs instead.
    let mut remainder_of = None;
    let mut review = None;
    let mut applied_inputs = None;
    let mut outputs = None;
    if has_changes {
        let binding = coverage.binding.as_ref();
        // The approver of the whole plan did not approve that its remainder writes another generated value.
        if losses.splitting_values.is_empty() {
            remainder_of = interrupted_plan(session, &created, binding, destinations.as_ref()).await;
        }
        let collected = input_changes::collect_applied_inputs(session, inputs, &created);
        review = Some(review::of_plan(session, &digest, &created, inputs, &collected).await);
        applied_inputs = Some(collected);
    } else {
        outputs = Some(outputs::status_outputs(&stored.state, &baseline.withheld));
    }

    let compared = destinations.as_ref().filter(|_| inputs.apply_identity.is_some());
    let readings = compared.map(|bound| bound.readings(&created.plan, &session.env.keys));

    // Store the plan, and delete the plans that it supersedes.
    let redactor = &created.redactor;
    let sources = &created.sources;
    let is_fallback = is_fallback(session, params, stored, &created, &losses.objects);
    let is_stored = has_changes || is_fallback;
    if is_stored {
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
            is_recurring: recurring
                .as_ref()
                .is_some_and(|recurring| recurring.covers(drift.as_ref())),
        };
        stored_plan::save(
            session,
            &digest,
            created.encoded,
            created.bundle,
            created.written,
            notes,
        )
        .await
        .map_err(|diags: Diags| RunError::failed(Reason::PlanFailed, redactor.errors(&diags, sources)))?;
    }

    if state.holds_lock() {
        prune_plans(session, stored, is_stored.then_some(&digest)).await;
    }

    // Collect the warnings. The status lists only the first ones, so their order matters.
    let Created {
        plan, tree, schemas, ..
    } = created;
    let settings = &session.settings;
    let mut warnings = stored.warnings.clone();
    warnings.extend(backend.warning.clone());
    warnings.extend(explanations);
    warnings.extend(identified.warnings);
    warnings.extend(unmatched_rules(&plan, &settings.ignored_drift));
    let is_current = matches!(params.configuration, Configuration::Current(_)) && !params.scope.deleting;
    if is_current && let Some(tree) = &tree {
        warnings.extend(unmatched::warnings(
            &plan, tree, &schemas, inputs, settings, rules,
        ));
    }
    warnings.extend(plan_warnings(&plan));
    warnings.extend(created.diags);

    let mut status = plan_status(&plan, &schemas, params, &settings.plan, stored, digest);
    status.rules = rule_results;
    status.warnings = redactor.warnings(&warnings, sources);
    status.basis.references =
        (has_changes && is_bound).then(|| binding::references(inputs, &session.env.keys));
    status.minimal_refresh = created.minimal_since.is_some();
    status.drift = if has_changes { drift } else { None };
    status.recurring = recurring;
    add_causes(&mut status, &plan, &causes);

    let mut contents = changes::contents(session, &plan, &stored.state, &losses, created.minimal_since);
    contents.is_fallback = is_fallback;
    contents.readings = readings;
    contents.is_backend_changed = backend.is_changed();
    let providers = provider_versions(&plan);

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

/// Whether the plan becomes the fallback, which a destroy uses in place of an applied plan.
fn is_fallback(
    session: &RunSession,
    params: &PlanParams,
    stored: &Recovered,
    created: &Created,
    lost_objects: &BTreeSet<String>,
) -> bool {
    let plan = &created.plan;
    let history = &session.history;

    // After a handover, a restore or an adoption, no applied plan is stored, so a fallback is needed. A newer plan
    // also replaces an existing fallback. The exception is a plan that starts without the lock, such as a drift check,
    // because it has the same inputs as the fallback.
    let is_wanted = history.last_applied.is_none() || (history.has_only_fallback && !params.defer_lock);

    // With the fallback's inputs, the providers must find the objects in the state. Otherwise, a destroy would treat
    // the objects as gone and orphan them. To replace an existing fallback, the plan must find every object.
    let finds_objects = !plan.wants_approval()
        || !has_managed_resources(stored)
        || (created.has_tested_inputs()
            && plan.is_complete()
            && plan.options.mode == Mode::Normal
            && lost_objects.is_empty()
            && (history.last_applied.is_none() || plan.vanished().is_empty()));

    // Only a plan of the current configuration qualifies. A plan that was created from the fallback would invalidate
    // itself by replacing the fallback.
    is_wanted
        && matches!(params.configuration, Configuration::Current(_))
        && finds_objects
        && session.settings.mode.changes_infrastructure()
        && entry_count(stored) > 0
}

/// The digest of the plan whose apply was interrupted, if that plan includes everything that the new plan `created`
/// does. The approval of the interrupted plan can then cover the new one.
async fn interrupted_plan(
    session: &RunSession,
    created: &Created,
    binding: Option<&String>,
    destinations: Option<&BoundDestinations>,
) -> Option<String> {
    let digest = session.history.interrupted.as_ref()?;
    let approved = stored_plan::load(session, digest).await.ok()??;

    let approved_files = approved.written.unwrap_or_default();
    let continues_files =
        created
            .written
            .continues(&created.restored, &approved_files, &approved.notes.restored);
    let has_same_files =
        continues_files && canonical(approved.bundle.parts()) == canonical(created.bundle.parts());
    let has_same_inputs = approved
        .notes
        .binding
        .is_none_or(|approved| Some(&approved) == binding);
    let both = destinations.zip(approved.notes.destinations.as_ref());
    let has_same_destinations = both.is_none_or(|(current, approved)| approved.accepts(current));

    let is_remainder = has_same_files
        && has_same_inputs
        && has_same_destinations
        && created.plan.is_remainder_of(&approved.plan, &created.schemas);
    is_remainder.then(|| digest.clone())
}

/// Deletes the stored plans other than `pending`, the interrupted one and the last applied ones. The last applied ones are
/// needed to destroy a Workspace whose inputs are gone.
pub(super) async fn prune_plans(session: &RunSession, state: &Recovered, pending: Option<&String>) {
    let history = &session.history;
    let plans = [&history.last_applied, &state.begun, &history.interrupted];
    let digests = plans.into_iter().flatten().chain(pending);
    let mut needed: Vec<&str> = digests.map(String::as_str).collect();

    // The plan store has two entries that are not plans: a copy of the inputs, and the files that applies wrote.
    let files = kept_files::entry_name(&session.env.keys);
    needed.extend([RETAINED_INPUTS, files.as_str()]);

    if let Err(diags) = session.plans(session.client()).retain(&needed).await {
        tracing::warn!(error = format_errors(&diags), "failed to delete superseded plans");
    }
}
