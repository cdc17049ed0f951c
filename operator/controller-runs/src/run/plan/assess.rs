//! Identifies the new plan of a Workspace, or decides that the pending plan remains.

use ashlar_api::Reason;
use ashlar_controller_model::{destinations::Destinations, request::PlanParams, result::RunError};
use ashlar_diag::Diag;
use ashlar_plan::Plan;

use super::{
    binding_warnings,
    create::Created,
    further_reads::FurtherReads,
    identity::{self, EarlierDestinations, Identity},
    pending,
    state::PlanState,
};
use crate::run::{
    bound_arguments::BoundDestinations,
    session::{RunSession, require_inputs},
    stored_plan::{self, Coverage},
    transfer::backend_check::BackendCheck,
};

pub(super) enum Assessment {
    /// The plan that awaits approval is still valid.
    Retained(Box<Plan>),
    New(Identified),
}

pub(super) struct Identified {
    pub(super) identity: Identity,
    /// Set if the plan needs an apply.
    pub(super) destinations: Option<BoundDestinations>,
    pub(super) warnings: Vec<Diag>,
}

pub(super) async fn assess(
    session: &RunSession,
    state: &PlanState,
    params: &PlanParams,
    created: &Created,
    backend: &BackendCheck,
) -> Result<Assessment, RunError> {
    let (stored, inputs) = (
        state.stored(),
        require_inputs(&params.inputs, Reason::PlanFailed)?,
    );
    let binding = session.binding(inputs, &created.plan) + &backend.binding(session);
    let identify =
        |binding, evaluated| Identity::new(session, stored, created, Coverage { binding, evaluated });
    if !created.plan.wants_approval() {
        return Ok(Assessment::New(Identified {
            identity: identify(Some(binding), None),
            destinations: None,
            warnings: Vec::new(),
        }));
    }

    let checked = match &params.recheck {
        Some(digest) => stored_plan::load(session, digest).await.ok().flatten(),
        None => None,
    };
    let earlier = EarlierDestinations::load(session, params).await;
    let own = Destinations::of(inputs, &session.env.keys);
    let reads = checked
        .as_ref()
        .map(|checked| (&checked.plan.prior_state, &checked.notes.reads));
    let mut further = FurtherReads::new(session, params, &stored.state, created, reads);
    let bound = identity::bind(session, params, created, &own, &earlier, &mut further).await?;

    // The released digests do not cover every destination.
    let has_moved = !bound.moved.is_empty();
    let unbound = params
        .unbound_digest
        .as_ref()
        .filter(|_| backend.is_changed() != Some(true));
    let released = unbound
        .and_then(|digest| Some(identify(None, None)).filter(|identity| identity.digest == *digest))
        .or_else(|| Identity::released(session, stored, params, created, &binding));
    let identity = released.filter(|_| !has_moved).unwrap_or_else(|| {
        let evaluated = identity::evaluated(session, created, &own, &bound, &[]);
        identify(Some(binding), Some(evaluated))
    });

    if let Some(checked) =
        checked.filter(|checked| pending::has_same_settings(session, checked, created, backend))
    {
        let is_retained = match checked.notes.evaluated {
            _ if pending::has_outdated_provider_inputs(&checked.plan, created) => false,
            _ if params.recheck.as_ref() == Some(&identity.digest) => true,
            Some(_) => pending::is_equivalent(session, &checked, created, &bound, &mut further).await?,
            None if has_moved => false,
            None => {
                pending::is_equivalent_as_released(session, state, params, &checked.plan, created).await?
            }
        };
        if is_retained {
            return Ok(Assessment::Retained(Box::new(checked.plan)));
        }
    }

    let mut warnings = Vec::from_iter(binding_warnings::changed(&bound, &earlier));
    warnings.extend(created.program_warnings.clone());
    warnings.extend(binding_warnings::unbound(&bound));
    warnings.extend(binding_warnings::varying_data(session, stored, params, created, &mut further).await);
    Ok(Assessment::New(Identified {
        identity,
        destinations: Some(bound),
        warnings,
    }))
}
