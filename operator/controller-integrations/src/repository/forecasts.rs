//! Keeps the obstacles of the previews current. It plans nothing.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{
    Obstacle, ObstacleEffect, PreviewPhase, PullRequest, PullRequestStatus, Reason, Remover, WorkspacePreview,
};
use ashlar_controller_model::pull_request::entry;
use ashlar_controller_reconciler::{
    cluster::{approvals, index::ObjectKey},
    workspace::proposal::ForecastFacts,
};
use ashlar_policy::Review;
use jiff::Timestamp;
use tokio::time::Instant;

use super::{
    comment::Overlap,
    entry::has_all_results,
    store::{Store, Tracked},
    target::Targets,
};
use crate::task::Task;

/// Verifying PlanApprovals costs several requests, so they are reused for this long unless one changes.
const REVIEWS_LIFETIME: Duration = Duration::from_secs(300);
/// The size limit of an entry's `obstacles`.
const MAX_OBSTACLES: usize = 24;

#[derive(Default)]
pub(super) struct Forecasts {
    /// By the name of the Workspace.
    reviews: BTreeMap<String, CachedReviews>,
}

struct CachedReviews {
    digests: Vec<String>,
    read_at: Instant,
    result: Result<Vec<Review>, String>,
}

impl Forecasts {
    /// Discards the PlanApprovals that may be outdated.
    pub(super) fn expire(&mut self, namespace: &str, changed: &BTreeSet<ObjectKey>) {
        self.reviews.retain(|name, cached| {
            cached.result.is_ok()
                && cached.read_at.elapsed() < REVIEWS_LIFETIME
                && !changed.contains(&approvals::watch_key(namespace, name))
        });
    }

    /// Replaces the obstacles of every entry. Without the host, the previews may describe other commits or rules.
    pub(super) async fn update(&mut self, task: &Task, targets: &Targets, store: &mut Store, has_host: bool) {
        for tracked in store.requests.values_mut() {
            let is_open = tracked.is_open();
            tracked.overlaps.clear();
            for entry in &mut tracked.status.workspaces {
                let obstacle = (is_open && has_forecast(entry)).then(|| {
                    unknown(
                        "The preview could not be checked against the Git host.",
                        "See the Repository's Ready condition.",
                    )
                });
                entry.obstacles = Vec::from_iter(obstacle);
            }
        }
        let (context, now) = (task.context(), Timestamp::now());
        let mut policies = None;
        for (name, target) in targets.by_name.iter().filter(|_| has_host) {
            let open = store.requests.values().filter(|tracked| tracked.is_open());
            let entries = open.filter_map(|tracked| entry(&tracked.status, name));
            let entries = Vec::from_iter(entries.filter(|entry| has_forecast(entry)));
            if entries.is_empty() {
                continue;
            }
            let digests = Vec::from_iter(
                entries
                    .iter()
                    .flat_map(|entry| &entry.plan)
                    .map(|plan| &*plan.digest),
            );
            if self
                .reviews
                .get(name)
                .is_none_or(|cached| cached.digests != digests)
            {
                let cached = CachedReviews {
                    result: ForecastFacts::read_reviews(context, &target.workspace, &digests).await,
                    digests: digests.into_iter().map(str::to_owned).collect(),
                    read_at: Instant::now(),
                };
                self.reviews.insert(name.clone(), cached);
            }
            if policies.is_none() {
                policies = Some(
                    context
                        .policies
                        .read(&context.cached_client, &task.namespace)
                        .await,
                );
            }
            let Some((policies, cached)) = policies.as_ref().zip(self.reviews.get(name)) else {
                continue;
            };
            let facts = ForecastFacts {
                workspace: &target.workspace,
                policies,
                reviews: &cached.result,
                requests: Vec::from_iter(
                    store
                        .requests
                        .values()
                        .filter_map(|tracked| excerpt(tracked, name)),
                ),
                now,
            };
            for tracked in store.requests.values_mut().filter(|tracked| tracked.is_open()) {
                let mut entries = tracked.status.workspaces.iter_mut();
                let Some(entry) = entries.find(|entry| entry.name == *name && has_forecast(entry)) else {
                    continue;
                };
                let forecast = facts.forecast(context, &tracked.object.spec, entry);
                entry.obstacles = forecast.obstacles;
                if !has_all_results(entry) {
                    entry.obstacles.truncate(MAX_OBSTACLES - 1);
                    entry.obstacles.push(unknown(
                        "An earlier release recorded only the first rule results of this preview.",
                        "Push a commit, or request a reconcile of the Workspace.",
                    ));
                }
                let overlap = Overlap {
                    held: forecast.held,
                    pending: forecast.pending,
                };
                tracked.overlaps.insert(name.clone(), overlap);
            }
        }
    }
}

fn has_forecast(entry: &WorkspacePreview) -> bool {
    matches!(
        entry.phase,
        PreviewPhase::Planned | PreviewPhase::Denied | PreviewPhase::Skipped
    )
}

/// Takes the place of obstacles that cannot be determined, because an empty list means that the merge applies the plan.
fn unknown(message: &str, remedy: &str) -> Obstacle {
    Obstacle {
        effect: ObstacleEffect::Delay,
        reason: Reason::Unreadable.as_str().to_owned(),
        message: message.to_owned(),
        removed_by: Remover::Editor,
        remedy: remedy.to_owned(),
        commands: Vec::new(),
        until: None,
        approvals: None,
    }
}

/// The PullRequest with only the entry of one Workspace, if that has a plan.
fn excerpt(tracked: &Tracked, workspace: &str) -> Option<PullRequest> {
    let entry = entry(&tracked.status, workspace).filter(|entry| entry.plans().next().is_some())?;
    Some(PullRequest {
        metadata: tracked.object.metadata.clone(),
        spec: tracked.object.spec.clone(),
        status: Some(PullRequestStatus {
            state: tracked.status.state,
            workspaces: vec![entry.clone()],
            ..PullRequestStatus::default()
        }),
    })
}
