//! Determines what an approval of a new plan binds, and computes the plan's digest.
//!
//! The *destinations* of a plan are the provider settings that select a host, an account or a role. An approval *binds*
//! a setting if the apply must use the same value for it. Some values, such as tokens, differ at every read. To find
//! them, a run can repeat the reads that supply the settings; these are the *further reads*.

use ashlar_api::Reason;
use ashlar_controller_model::{
    run::{request::PlanParams, result::RunError},
    settings::destinations::Destinations,
};
use ashlar_plan::Mode;
use ashlar_store::Recovered;
use serde_json::json;

use super::further_reads::FurtherReads;
use crate::run::{
    context::session::{RunSession, require_inputs},
    plan::engine::Created,
    stored::{
        bound_arguments::{Binder, BoundDestinations},
        stored_plan::{self, Coverage},
    },
};

/// The destinations of two earlier plans. A field is `None` if its plan is not stored, or recorded no destinations.
#[derive(Default)]
pub(crate) struct EarlierDestinations {
    /// Those of the latest plan that had changes and was not applied.
    pub(crate) unapplied: Option<BoundDestinations>,
    /// Those of the last applied plan.
    pub(crate) applied: Option<BoundDestinations>,
}

impl EarlierDestinations {
    pub(crate) async fn load(session: &RunSession, params: &PlanParams) -> Self {
        let load =
            async |digest: Option<&String>| stored_plan::load_notes(session, digest?).await?.destinations;
        Self {
            unapplied: load(params.unapplied_plan.as_ref()).await,
            applied: load(session.history.applied_plan()).await,
        }
    }

    /// The earlier destinations with which the new plan's settings are compared. If a setting has the same value in
    /// both, it is stable, and needs no further reads.
    ///
    /// An unapplied plan is used only if it still awaits approval and this run checks it again. Otherwise, that plan
    /// may have gone unapplied precisely because its settings were unstable.
    fn evidence(&self, params: &PlanParams, mode: Mode) -> Option<&BoundDestinations> {
        match &self.unapplied {
            Some(pending) if params.recheck.is_some() => Some(pending),
            None if mode == Mode::Normal => self.applied.as_ref(),
            _ => None,
        }
    }
}

/// Decides for each setting of the plan's providers whether an approval binds it, with further reads if necessary.
/// `own` has the hashes of the destinations in the Workspace's own environment variables, files and variables.
pub(crate) async fn bind(
    session: &RunSession,
    params: &PlanParams,
    created: &Created,
    own: &Destinations,
    has_apply_identity: bool,
    earlier: &EarlierDestinations,
    further: &mut FurtherReads<'_>,
) -> Result<BoundDestinations, RunError> {
    let keys = &session.env.keys;
    let plan = &created.plan;
    // An apply identity must not sign in anywhere else than the plan did, even if only to repeat a read.
    let tree = created.tree.as_ref().filter(|_| has_apply_identity);
    let repeated = tree.map(|tree| ashlar_runner::repeated_blocks(tree, &created.schemas, plan));
    let binder = Binder {
        further_providers: repeated.unwrap_or_default().providers,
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
        let only_locations = false;
        bound.moved = bound.changes(unapplied, only_locations);
        bound.moved.extend(unapplied.moved.iter().cloned());
    }
    Ok(bound)
}

/// The hash that version 2 of the digest adds. It covers the bound settings, and the values that the apply evaluates
/// again.
///
/// `elsewhere` is empty except in a preview. It names the settings in which the preview uses a different destination
/// than its Workspace.
pub(crate) fn evaluated(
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
pub(crate) struct Identity {
    pub(crate) digest: String,
    pub(crate) coverage: Coverage,
}

impl Identity {
    pub(crate) fn new(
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

    /// Computes version 1 of the digest, as earlier releases did. Returns `None` unless the result is among the
    /// request's `known_digests`, which are the digests that an approval or a rejection may name.
    ///
    /// A plan keeps the digest that an earlier release gave it, so that its approvals survive the upgrade.
    pub(crate) fn released(
        session: &RunSession,
        stored: &Recovered,
        params: &PlanParams,
        created: &Created,
        binding: &str,
    ) -> Option<Self> {
        if params.known_digests.is_empty() {
            return None;
        }

        let coverage = Coverage {
            binding: Some(binding.to_owned()),
            evaluated: None,
        };
        let candidate = Self::new(session, stored, created, coverage);
        params
            .known_digests
            .contains(&candidate.digest)
            .then_some(candidate)
    }
}
