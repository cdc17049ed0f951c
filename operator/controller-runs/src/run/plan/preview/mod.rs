//! Plans the files of a pull request or a PlanRequest.
//!
//! A preview takes no lock, stores no plan that can be applied, and changes no state, hold or Workspace status.
//! It writes only the Plan objects with its diff, and the *export*: the masked plan that its checks read.
//!
//! A preview has the digest that the Workspace's own plan would have for the same files and variables. It can run with
//! other credentials than the Workspace, so its request also has the *bound* inputs: the part of the Workspace's own
//! inputs that the digest covers.
//!
//! [`planned_outputs`] predicts the outputs for the previews of dependents. An unknown output becomes an unknown
//! variable there, which makes that preview [`provisional`]: it has no digest.

mod planned_outputs;
mod provisional;

use ashlar_api::{PlanStatus, Reason, SUBMITTED_PREFIX, Standing};
use ashlar_controller_model::{
    previews::planned_outputs::PlannedOutputs,
    run::{
        request::PreviewParams,
        result::{Outcome, RunError, RunResult},
    },
    settings::{binding, destinations::Destinations, inputs::RunInputs},
};
use ashlar_diag::{Diags, Sources};
use ashlar_policy::RuleSet;
use ashlar_store::{
    Recovered,
    kube::{Slot, lock_holder, peek},
};
use tokio::time::Instant;

use super::{
    deadline::run_until,
    digest::{
        binding_warnings,
        further_reads::FurtherReads,
        identity::{self, EarlierDestinations, Identity},
    },
    engine::Created,
    explain::{Explained, explain},
    review::{self, input_changes, publish},
    rules::{Evaluation, prune_exports},
    state::{OPERATION, is_same},
    summary::{changes, plan_status, plan_warnings},
};
use crate::run::{
    context::session::{RunSession, require_inputs},
    elsewhere,
    lock::diverges,
    stored::stored_plan::Coverage,
    transfer::trial,
};

pub(in crate::run) async fn run(session: &RunSession, params: &PreviewParams) -> Result<RunResult, RunError> {
    let _permit = session.admit().await?;
    let _preemptible = ashlar_runner::make_preemptible(&session.handle.stop);
    session.handle.begin();
    let deadline = Instant::now() + session.timeout;
    Ok(run_until(session, deadline, Box::pin(plan(session, params))).into())
}

async fn plan(session: &RunSession, params: &PreviewParams) -> Result<Outcome, RunError> {
    let request = &params.plan;
    let slot = session
        .slot()
        .map_err(RunError::with_reason(Reason::PlanFailed))?;
    let stored = read_state(session, &slot).await?;
    if diverges(session, &stored) {
        let message =
            "The stored state is not the one that the Workspace expects. See the Workspace's status.";
        return Err(RunError::failed(Reason::StateConflict, message));
    }

    let vacancy = elsewhere::check_vacancy(session, &stored, &request.configuration, &request.inputs);
    Box::pin(vacancy).await?;
    let trial = Box::pin(trial::read(session, &stored, request, &mut None)).await?;
    let planned = trial.as_ref().map_or(&stored, |(state, _)| state);

    let explained = Box::pin(explain(session, &slot, planned, request)).await;
    // Check that the state is unchanged before looking at the plan's result. A concurrent apply may have changed the
    // objects while the preview read them. Neither a plan nor an error would then be reliable.
    if !is_same(&stored, &read_state(session, &slot).await?) {
        return Err(RunError::Abandoned);
    }
    let explained = explained.map_err(|error| provisional::explain_failure(error, params))?;

    let plan = &explained.created.plan;
    let minimal_since = explained.created.minimal_since;
    let mut contents = changes::contents(session, plan, &stored.state, &explained.losses, minimal_since);

    let inputs = require_inputs(&request.inputs, Reason::PlanFailed)?;
    let outputs = planned_outputs::of_preview(&explained.created, planned, inputs, &params.bound);
    contents.planned_outputs = PlannedOutputs::encrypt(outputs, &session.env.keys);

    let (digest, notices) = Box::pin(identify(session, params, &stored, &explained.created)).await?;
    contents.notices = explained.created.redactor.warnings(&notices, &Sources::new());
    let status = if params.unknown_variables().is_empty() {
        report(session, params, &stored, explained, digest, notices)
            .await?
            .status
    } else {
        // `report` consumes the plan, so first take what a provisional preview needs from it.
        let destructions = provisional::add_deferred_destructions(plan, &mut contents.changes);
        let deferred: Vec<_> = plan
            .deferred
            .iter()
            .map(|deferred| deferred.change.address.to_string())
            .collect();
        let causes = explained.causes.clone();
        let Reported {
            mut status,
            awaiting_values,
        } = report(session, params, &stored, explained, digest, notices).await?;
        status.summary.deletes += destructions;
        provisional::revise_rules(
            session,
            params,
            planned,
            &causes,
            &deferred,
            &awaiting_values,
            &mut status,
        )
        .await;
        status
    };
    Ok(Outcome::Planned {
        plan: Box::new(status),
        outputs: None,
        providers: Vec::new(),
        remainder_of: None,
        contents: Some(contents),
    })
}

/// Reads the state without locking it. Fails while it is locked for anything but a plan.
async fn read_state(session: &RunSession, slot: &Slot) -> Result<Recovered, RunError> {
    let failed = RunError::with_reason(Reason::Unreadable);
    let holder = lock_holder(session.client(), slot).await.map_err(failed)?;
    match holder {
        Some(holder) if holder.info.operation != OPERATION => {
            Err(RunError::lock_held(holder, &session.workspace))
        }
        _ => peek(session.client(), slot).await.map_err(failed),
    }
}

/// Returns the digest, and warnings about the settings that an approval of this digest does or does not cover.
async fn identify(
    session: &RunSession,
    preview: &PreviewParams,
    stored: &Recovered,
    created: &Created,
) -> Result<(String, Diags), RunError> {
    let params = &preview.plan;
    // A *destination* is a host or account that the inputs select. `own` has the Workspace's destinations, and
    // `reached` has the preview's. `elsewhere` names the settings in which they differ.
    let own = &preview.destinations;
    let binding = session.binding(&preview.bound, &created.plan);
    let digest = |evaluated| {
        let binding = Some(binding.clone());
        Identity::new(session, stored, created, Coverage { binding, evaluated }).digest
    };
    if !created.plan.wants_approval() {
        return Ok((digest(None), Diags::new()));
    }

    let earlier = EarlierDestinations::load(session, params).await;
    let mut further = FurtherReads::new(session, params, &stored.state, created, None);
    let has_identity = preview.bound.apply_identity.is_some();
    let bound = identity::bind(
        session,
        params,
        created,
        own,
        has_identity,
        &earlier,
        &mut further,
    )
    .await?;
    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    let reached = Destinations::of(inputs, &session.env.keys);
    let elsewhere = own.other_locations(&reached);

    let mut warnings = Diags::new();
    warnings.extend(binding_warnings::of_preview(&elsewhere, &bound, &earlier));
    warnings.extend(created.program_warnings.clone());
    warnings.extend(binding_warnings::unbound(&bound));
    warnings.extend(binding_warnings::varying_data(session, stored, params, created, &mut further).await);

    // A plan keeps the digest that an earlier release gave it, so that its approvals survive an upgrade.
    if let Some(released) = Identity::released(session, stored, params, created, &binding) {
        return Ok((released.digest, warnings));
    }
    let evaluated = identity::evaluated(session, created, own, &bound, &elsewhere);
    Ok((digest(Some(evaluated)), warnings))
}

struct Reported {
    status: PlanStatus,
    /// The rules that are inconclusive only because they need unknown values.
    awaiting_values: RuleSet,
}

/// Evaluates the rules and publishes the diff.
async fn report(
    session: &RunSession,
    preview: &PreviewParams,
    stored: &Recovered,
    explained: Explained,
    digest: String,
    notices: Diags,
) -> Result<Reported, RunError> {
    let params = &preview.plan;
    let bound = &preview.bound;
    let keys = &session.env.keys;
    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    let mut created = explained.created;
    let plan = &created.plan;

    let mut warnings = stored.warnings.clone();
    warnings.extend(notices);
    warnings.extend(explained.warnings);
    warnings.extend(plan_warnings(plan));
    warnings.extend(created.diags.clone());

    let settings = &session.settings.plan;
    let mut status = plan_status(plan, &created.schemas, params, settings, stored, digest);
    status.warnings = created.redactor.warnings(&warnings, &created.sources);
    status.minimal_refresh = created.minimal_since.is_some();

    if !preview.unknown_variables().is_empty() {
        status.digest = provisional::identifier(&status.digest, keys);
        // Even if every change is deferred, a reviewer needs to see which resources are affected.
        if !plan.deferred.is_empty() {
            status.standing = Standing::Pending;
        }
    } else if let Some(info) = session
        .preview
        .as_ref()
        .filter(|info| info.submission_expires_at.is_some())
    {
        let hash = keys.keyed_hash(format!("{} {}", info.uid, status.digest).as_bytes());
        status.digest = format!("{SUBMITTED_PREFIX}{hash}");
    }

    if status.standing != Standing::Pending {
        prune_exports(session, &params.rules, &status.digest).await;
        return Ok(Reported {
            status,
            awaiting_values: RuleSet::default(),
        });
    }
    status.basis.references = Some(binding::references(bound, keys));
    status.drift = explained.drift;

    // The review shows the Workspace's own settings, which an approval covers, and not those that the preview ran with.
    let shown = RunInputs {
        settings: bound.settings.clone(),
        apply_identity: bound.apply_identity.clone(),
        ..inputs.clone()
    };
    let applied_inputs = input_changes::collect_applied_inputs(session, &shown, &created);
    let mut review = review::of_plan(session, &status.digest, &created, &shown, &applied_inputs).await;
    // The contents of the preview's own Secrets say nothing about the Workspace's, so their changes are not shown.
    if inputs.settings != bound.settings {
        review
            .inputs
            .retain(|input| !input.name.ends_with(input_changes::CONTENT));
    }

    let evaluation = Evaluation::of_plan(session, &params.rules, &mut created, &explained.causes);
    let awaiting_values = evaluation.awaiting_values.clone();
    status.rules = evaluation.record(session, &params.rules, &status.digest).await?;
    let rendered = review::render(created, &explained.causes);
    publish::submit(session, &mut status, &review, rendered).await;
    Ok(Reported {
        status,
        awaiting_values,
    })
}
