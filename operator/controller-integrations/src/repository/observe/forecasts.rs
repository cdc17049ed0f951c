//! Reads what the gate would consider after a merge: the policies, and each previewed Workspace's approvals and dependencies.
//!
//! `decide::forecasts` turns these facts into a *forecast*: the obstacles that a previewed plan would meet at the gate.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{PreviewPlan, Workspace};
use ashlar_clock::Instant;
use ashlar_controller_reconciler::{
    cluster::{decisions::approvals, inputs::output_states::OutputStates, watches::index::ObjectKey},
    workspace::{
        context::Context,
        proposal::{ForecastFacts, Proposal, Upstream},
    },
};
use ashlar_policy::Review;

use crate::{
    preview::entry::has_forecast,
    repository::model::{
        memory::Memory,
        observation::{ForecastInputs, WorkspaceForecastInputs},
        target::Targets,
    },
    task::Task,
};

/// Verifying PlanApprovals and reading a state cost several requests, so the results are reused for this long.
const CACHE_LIFETIME: Duration = Duration::from_secs(300);

#[derive(Default)]
pub(super) struct ForecastReader {
    /// By the name of the Workspace.
    cache: BTreeMap<String, CachedFacts>,
}

struct CachedFacts {
    /// The generation of the Workspace, and the digests of its previews, for which the facts were read.
    generation: Option<i64>,
    digests: Vec<String>,
    read_at: Instant,
    /// The Workspace's PlanApprovals that name a pull request or one of `digests`.
    reviews: Result<Vec<Review>, String>,
    /// Whether a preview deletes objects, and the Workspace has switched to a Flux source since its last apply.
    is_new_to_flux: Result<bool, String>,
}

impl ForecastReader {
    /// Discards the cached facts that are old, could not be read, or belong to a Workspace whose
    /// PlanApprovals have changed.
    ///
    /// A true `is_new_to_flux` is never reused either, because the next apply or empty plan makes it false.
    pub(super) fn expire(&mut self, namespace: &str, changed: &BTreeSet<ObjectKey>) {
        self.cache.retain(|name, cached| {
            cached.reviews.is_ok()
                && cached.is_new_to_flux == Ok(false)
                && cached.read_at.elapsed() < CACHE_LIFETIME
                && !changed.contains(&approvals::watch_key(namespace, name))
        });
    }

    /// Returns `None` if no open pull request has a preview that needs a forecast.
    pub(super) async fn read<'a>(
        &mut self,
        task: &'a Task,
        targets: &Targets,
        memory: &Memory,
    ) -> Option<ForecastInputs<'a>> {
        let mut plans_by_workspace = BTreeMap::<&str, Vec<&PreviewPlan>>::new();
        let mut submitted = BTreeMap::new();
        let context = task.context();
        for request in memory.open() {
            for entry in request
                .status
                .workspaces
                .iter()
                .filter(|entry| has_forecast(entry))
            {
                if entry.submission.is_none() {
                    plans_by_workspace
                        .entry(&entry.name)
                        .or_default()
                        .extend(&entry.plan);
                } else if let Some(target) = targets.of(request.number(), &entry.name) {
                    let upstream = Upstream::read(context, &target.workspace).await;
                    submitted.insert((request.number(), entry.name.clone()), upstream);
                }
            }
        }

        let mut workspaces = BTreeMap::new();
        for (name, plans) in plans_by_workspace {
            let Some(target) = targets.by_name.get(name) else {
                continue;
            };
            let cached = self.cached_facts(context, name, &target.workspace, &plans).await;
            let inputs = WorkspaceForecastInputs {
                reviews: cached.reviews.clone(),
                is_new_to_flux: cached.is_new_to_flux.clone(),
                upstream: Upstream::read(context, &target.workspace).await,
            };
            workspaces.insert(name.to_owned(), inputs);
        }

        if workspaces.is_empty() && submitted.is_empty() {
            return None;
        }
        Some(ForecastInputs {
            admission: &context.options.admission,
            policies: context.read_policies(&task.namespace).await,
            workspaces,
            submitted,
        })
    }

    async fn cached_facts(
        &mut self,
        context: &Context,
        name: &str,
        workspace: &Workspace,
        plans: &[&PreviewPlan],
    ) -> &CachedFacts {
        let digests: Vec<&str> = plans.iter().map(|plan| &*plan.digest).collect();
        let generation = workspace.metadata.generation;

        let is_cached = self
            .cache
            .get(name)
            .is_some_and(|cached| cached.generation == generation && cached.digests == digests);
        if !is_cached {
            let facts = CachedFacts {
                generation,
                digests: digests.iter().copied().map(str::to_owned).collect(),
                is_new_to_flux: Box::pin(is_new_to_flux(context, workspace, plans)).await,
                reviews: ForecastFacts::read_reviews(context, workspace, &digests).await,
                read_at: Instant::now(),
            };
            self.cache.insert(name.to_owned(), facts);
        }
        &self.cache[name]
    }
}

/// Whether the Workspace has a Flux source, but its state was last applied without one.
///
/// A Flux artifact can lack files of the repository, so the gate then requires approval of a plan that deletes objects.
/// If none of the `plans` deletes objects, the result is false, and the state is not read.
async fn is_new_to_flux(
    context: &Context,
    workspace: &Workspace,
    plans: &[&PreviewPlan],
) -> Result<bool, String> {
    if workspace.spec.source.source_ref.is_none() || plans.iter().all(|plan| plan.destroys == 0) {
        return Ok(false);
    }

    let proposal = Proposal::read(context, workspace, OutputStates::default(), &BTreeMap::new()).await;
    let proposal = proposal.map_err(|problem| problem.message)?;
    proposal
        .was_applied_without_flux()
        .await
        .map_err(|problem| problem.message)
}
