//! Gives the new plan of a Workspace its digest, or decides that the pending plan remains valid.
//!
//! A plan can wait for approval for longer than its credentials last. An approval therefore *binds* only the provider
//! settings that select a *destination*, such as a host, an account or a role. The apply must use the same values for
//! those settings, and may renew the others.
//!
//! The digest has two versions. Version 1 hashes whole objects. Version 2 hashes the bound settings and the values that
//! the apply evaluates again. A new plan normally gets version 2. It gets version 1 if an existing approval may name
//! that digest, or if the plan has no changes.
//!
//! | Module | Purpose |
//! |---|---|
//! | `identity` | Binds the settings and computes the digest |
//! | `further_reads` | Finds the values that differ at every read |
//! | `pending` | Compares the new plan with the one that awaits approval |
//! | `binding_warnings` | Warns about settings that are not bound, or that have changed |

pub(super) mod binding_warnings;
pub(super) mod further_reads;
pub(super) mod identity;
mod pending;

use ashlar_api::Reason;
use ashlar_controller_model::{
    run::{request::PlanParams, result::RunError},
    settings::destinations::Destinations,
};
use ashlar_diag::Diag;
use ashlar_plan::Plan;

use self::{
    further_reads::FurtherReads,
    identity::{EarlierDestinations, Identity},
};
use super::{engine::Created, state::PlanState};
use crate::run::{
    context::session::{RunSession, require_inputs},
    stored::{
        bound_arguments::BoundDestinations,
        stored_plan::{self, Coverage},
    },
    transfer::backend_check::BackendCheck,
};

pub(super) enum Assessment {
    /// The plan that awaits approval is still valid.
    Retained(Box<Plan>),
    /// The new plan takes the place of any earlier one.
    New(Identified),
}

/// The digest of a new plan, and what an approval of it binds.
pub(super) struct Identified {
    pub(super) identity: Identity,
    /// Set if the plan needs an apply.
    pub(super) destinations: Option<BoundDestinations>,
    pub(super) warnings: Vec<Diag>,
}

/// Computes the digest of the new plan `created`, and decides whether that plan replaces the pending one.
pub(super) async fn assess(
    session: &RunSession,
    state: &PlanState,
    params: &PlanParams,
    created: &Created,
    backend: &BackendCheck,
) -> Result<Assessment, RunError> {
    let stored = state.stored();
    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    // The *binding* is the part of the digest that covers the provider settings, the ServiceAccount and the ephemeral
    // variables. It also covers the state in the module's backend, if another tool has changed that state.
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

    // The plan that awaits approval, if this run checks it again.
    let rechecked = match &params.recheck {
        Some(digest) => stored_plan::load(session, digest).await.ok().flatten(),
        None => None,
    };
    let earlier = EarlierDestinations::load(session, params).await;
    let own = Destinations::of(inputs, &session.env.keys);
    let rechecked_reads = rechecked
        .as_ref()
        .map(|rechecked| (&rechecked.plan.prior_state, &rechecked.notes.reads));
    let mut further = FurtherReads::new(session, params, &stored.state, created, rechecked_reads);
    let has_identity = inputs.apply_identity.is_some();
    let bound = identity::bind(
        session,
        params,
        created,
        &own,
        has_identity,
        &earlier,
        &mut further,
    )
    .await?;

    // An approval may name the digest that an earlier release gave this plan. The oldest releases hashed no provider
    // settings (`unbound_digest`). Later ones used version 1 with the binding (`known_digests`). `released` becomes the
    // identity with such a digest, if one matches.
    let mut released = None;
    if let Some(digest) = &params.unbound_digest
        && backend.is_changed() != Some(true)
    {
        let unbound = identify(None, None);
        if unbound.digest == *digest {
            released = Some(unbound);
        }
    }
    let released = released.or_else(|| Identity::released(session, stored, params, created, &binding));

    // The digests of earlier releases do not cover every destination. A destination has *moved* if it has changed since
    // the latest plan that was not applied. The new plan then gets version 2, so that the earlier approval does not
    // count for it.
    let has_moved = !bound.moved.is_empty();
    let identity = match released {
        Some(released) if !has_moved => released,
        _ => {
            let evaluated = identity::evaluated(session, created, &own, &bound, &[]);
            identify(Some(binding), Some(evaluated))
        }
    };

    // Keep the pending plan if the new one has its digest, or differs only in values that change at every read.
    if let Some(rechecked) = rechecked
        && pending::has_same_settings(session, &rechecked, created, backend)
        && !pending::has_outdated_provider_inputs(&rechecked.plan, created)
    {
        let has_version_2 = rechecked.notes.evaluated.is_some();
        let is_retained = if params.recheck.as_ref() == Some(&identity.digest) {
            true
        } else if has_version_2 {
            pending::is_equivalent(session, &rechecked, created, &bound, &mut further).await?
        } else {
            !has_moved
                && pending::is_equivalent_as_released(session, state, params, &rechecked.plan, created)
                    .await?
        };
        if is_retained {
            return Ok(Assessment::Retained(Box::new(rechecked.plan)));
        }
    }

    let mut warnings = Vec::new();
    warnings.extend(binding_warnings::changed(&bound, &earlier));
    warnings.extend(created.program_warnings.clone());
    warnings.extend(binding_warnings::unbound(&bound));
    warnings.extend(binding_warnings::varying_data(session, stored, params, created, &mut further).await);
    Ok(Assessment::New(Identified {
        identity,
        destinations: Some(bound),
        warnings,
    }))
}
