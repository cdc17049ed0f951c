//! Determines what an approval of a new plan binds, and computes the plan's digest.

use ashlar_api::Reason;
use ashlar_controller_model::{destinations::Destinations, request::PlanParams, result::RunError};
use ashlar_plan::Mode;
use ashlar_store::Recovered;
use serde_json::json;

use super::{create::Created, further_reads::FurtherReads};
use crate::run::{
    bound_arguments::{Binder, BoundDestinations},
    session::{RunSession, require_inputs},
    stored_plan::{self, Coverage},
};

/// The destinations of the plans that came before a new one, if they are stored and recorded any.
#[derive(Default)]
pub(super) struct EarlierDestinations {
    pub(super) unapplied: Option<BoundDestinations>,
    pub(super) applied: Option<BoundDestinations>,
}

impl EarlierDestinations {
    pub(super) async fn load(session: &RunSession, params: &PlanParams) -> Self {
        let load =
            async |digest: Option<&String>| stored_plan::load_notes(session, digest?).await?.destinations;
        Self {
            unapplied: load(params.unapplied_plan.as_ref()).await,
            applied: load(session.history.applied_plan()).await,
        }
    }

    /// The plan whose settings need no further reads. If a plan was not applied, its own settings may have been the cause.
    fn evidence(&self, params: &PlanParams, mode: Mode) -> Option<&BoundDestinations> {
        match &self.unapplied {
            Some(pending) => params.recheck.as_ref().map(|_| pending),
            None => self.applied.as_ref().filter(|_| mode == Mode::Normal),
        }
    }
}

/// Classifies the arguments of the plan's providers. `own` has the destinations of the Workspace's own inputs.
pub(super) async fn bind(
    session: &RunSession,
    params: &PlanParams,
    created: &Created,
    own: &Destinations,
    earlier: &EarlierDestinations,
    further: &mut FurtherReads<'_>,
) -> Result<BoundDestinations, RunError> {
    let (keys, plan) = (&session.env.keys, &created.plan);
    let binder = Binder {
        keys,
        plan,
        origins: &created.provenance.origins,
        variables: &require_inputs(&params.inputs, Reason::PlanFailed)?.variables,
        earlier: earlier.evidence(params, plan.options.mode),
    };

    let mut draft = binder.draft(&created.block_arguments);
    let mut reads = 0;
    while draft.needs_read() {
        draft.add_read(&further.reading(reads).await?.arguments, keys);
        reads += 1;
    }

    let mut bound = BoundDestinations {
        secrets: own.secrets.clone(),
        blocks: draft.blocks,
        ..BoundDestinations::default()
    };
    if let Some(unapplied) = &earlier.unapplied {
        bound.moved = &bound.changes(unapplied, false) | &unapplied.moved;
    }
    Ok(bound)
}

/// The hash that version 2 of the digest covers. `elsewhere` names the settings with which a preview reached another destination.
pub(super) fn evaluated(
    session: &RunSession,
    created: &Created,
    own: &Destinations,
    bound: &BoundDestinations,
    elsewhere: &[&str],
) -> String {
    let covered = json!([
        created.provenance.fingerprint,
        bound.for_digest(&own.variables),
        elsewhere
    ]);
    session.env.keys.keyed_hash(covered.to_string().as_bytes())
}

/// A digest, and what it covers in addition to the plan and its files.
pub(super) struct Identity {
    pub(super) digest: String,
    pub(super) coverage: Coverage,
}

impl Identity {
    pub(super) fn new(
        session: &RunSession,
        stored: &Recovered,
        created: &Created,
        coverage: Coverage,
    ) -> Self {
        let Created {
            plan,
            bundle,
            written,
            ..
        } = created;
        Self {
            digest: stored_plan::digest(session, stored, plan, bundle, written, &coverage),
            coverage,
        }
    }

    /// A plan keeps the digest that an earlier release gave it, so that its approvals survive the upgrade.
    pub(super) fn released(
        session: &RunSession,
        stored: &Recovered,
        params: &PlanParams,
        created: &Created,
        binding: &str,
    ) -> Option<Self> {
        let coverage = Coverage {
            binding: Some(binding.to_owned()),
            evaluated: None,
        };
        let candidate =
            (!params.known_digests.is_empty()).then(|| Self::new(session, stored, created, coverage));
        candidate.filter(|candidate| params.known_digests.contains(&candidate.digest))
    }
}
