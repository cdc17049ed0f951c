//! Keeps the obstacles of the previews current. It plans nothing.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{
    Obstacle, ObstacleEffect, PreviewPhase, PullRequest, PullRequestStatus, Reason, Remover, Workspace,
    WorkspacePreview,
};
use ashlar_clock::Instant;
use ashlar_controller_reconciler::{
    cluster::{approvals, index::ObjectKey, output_states::OutputStates},
    workspace::{
        context::Context,
        proposal::{ForecastFacts, ForecastSubject, Proposal, Upstream},
    },
};
use ashlar_policy::Review;
use kube::ResourceExt;

use super::{
    basis::{is_complete, recorded_drift},
    entry::position,
    store::{Store, Tracked},
    target::Targets,
};
use crate::task::Task;

/// Verifying PlanApprovals and reading a state cost several requests, so the results are reused for this long.
const CACHE_LIFETIME: Duration = Duration::from_secs(300);
/// The size limit of an entry's `obstacles`.
const MAX_OBSTACLES: usize = 24;

#[derive(Default)]
pub(super) struct Forecasts {
    /// By the name of the Workspace.
    cache: BTreeMap<String, CachedFacts>,
}

struct CachedFacts {
    /// The generation of the Workspace, and the digests of its previews.
    key: (Option<i64>, Vec<String>),
    read_at: Instant,
    reviews: Result<Vec<Review>, String>,
    is_new_to_flux: Result<bool, String>,
}

impl Forecasts {
    /// Discards the facts that may be outdated. The next apply or empty plan ends a switch to Flux.
    pub(super) fn expire(&mut self, namespace: &str, changed: &BTreeSet<ObjectKey>) {
        self.cache.retain(|name, cached| {
            cached.reviews.is_ok()
                && cached.is_new_to_flux == Ok(false)
                && cached.read_at.elapsed() < CACHE_LIFETIME
                && !changed.contains(&approvals::watch_key(namespace, name))
        });
    }

    /// Replaces the obstacles of every entry. Without the host, the previews may describe other commits or rules, so
    /// each gets a further obstacle that says so.
    pub(super) async fn update(&mut self, task: &Task, targets: &Targets, store: &mut Store, has_host: bool) {
        for tracked in store.requests.values_mut() {
            let is_open = tracked.is_open();
            tracked.forecasts.clear();
            for entry in &mut tracked.status.workspaces {
                entry.obstacles = Vec::from_iter((is_open && has_forecast(entry)).then(unchecked));
                entry
                    .obstacles
                    .extend((is_open && entry.is_provisional()).then(provisional));
            }
        }
        let (context, now) = (task.context(), ashlar_clock::now());
        let mut previewed = Vec::new();
        let mut by_workspace = BTreeMap::<&str, Vec<&WorkspacePreview>>::new();
        for tracked in store.open() {
            for entry in tracked
                .status
                .workspaces
                .iter()
                .filter(|entry| has_forecast(entry))
            {
                by_workspace.entry(&entry.name).or_default().push(entry);
            }
        }
        for (name, entries) in by_workspace {
            if let Some((name, target)) = targets.by_name.get_key_value(name) {
                self.read(context, &target.workspace, &entries).await;
                let upstream = Upstream::read(context, &target.workspace).await;
                previewed.push((name, &target.workspace, upstream));
            }
        }
        if previewed.is_empty() {
            return;
        }
        let policies = context.read_policies(&task.namespace).await;
        previewed.sort_by_key(|(.., upstream)| upstream.as_ref().map_or(0, Upstream::rank));
        for (name, workspace, upstream) in &previewed {
            let Some(cached) = self.cache.get(*name) else {
                continue;
            };
            let requests = store.requests.values();
            let facts = ForecastFacts {
                workspace,
                policies: &policies,
                reviews: &cached.reviews,
                upstream,
                is_new_to_flux: &cached.is_new_to_flux,
                requests: requests.filter_map(|tracked| excerpt(tracked, name)).collect(),
                now,
            };
            for tracked in store.open_mut() {
                record(context, &facts, name, tracked);
            }
        }
        // Added last, so that a dependent's forecast does not take it for an obstacle of its dependency.
        if !has_host {
            let entries = store
                .open_mut()
                .flat_map(|tracked| &mut tracked.status.workspaces);
            for entry in entries.filter(|entry| has_forecast(entry)) {
                append(entry, unchecked());
            }
        }
    }

    /// Fills the cache for a Workspace with these previews.
    async fn read(&mut self, context: &Context, workspace: &Workspace, entries: &[&WorkspacePreview]) {
        let plans = Vec::from_iter(entries.iter().filter_map(|entry| entry.plan.as_ref()));
        let digests = Vec::from_iter(plans.iter().map(|plan| &*plan.digest));
        let owned = Vec::from_iter(plans.iter().map(|plan| plan.digest.clone()));
        let key = (workspace.metadata.generation, owned);
        let name = workspace.name_any();
        if self.cache.get(&name).is_some_and(|cached| cached.key == key) {
            return;
        }
        let is_new_to_flux = match workspace.spec.source.source_ref {
            // The switch matters only to a plan that deletes objects.
            Some(_) if plans.iter().any(|plan| plan.destroys > 0) => {
                let read = async {
                    let planned = BTreeMap::new();
                    let proposal =
                        Proposal::read(context, workspace, OutputStates::default(), &planned).await?;
                    proposal.was_applied_without_flux().await
                };
                Box::pin(read).await.map_err(|problem| problem.message)
            }
            _ => Ok(false),
        };
        let cached = CachedFacts {
            key,
            reviews: ForecastFacts::read_reviews(context, workspace, &digests).await,
            read_at: Instant::now(),
            is_new_to_flux,
        };
        self.cache.insert(name, cached);
    }
}

/// Adds one Workspace's forecast to a pull request.
fn record(context: &Context, facts: &ForecastFacts<'_>, name: &str, tracked: &mut Tracked) {
    let previews = &mut tracked.status.workspaces;
    let Some(index) = position(previews, name).filter(|index| has_forecast(&previews[*index])) else {
        return;
    };
    let subject = ForecastSubject {
        request: &tracked.object.spec,
        entry: &previews[index],
        drift: recorded_drift(&previews[index]),
        previews,
    };
    let mut forecast = facts.forecast(context, subject);
    set_obstacles(&mut previews[index], std::mem::take(&mut forecast.obstacles));
    tracked.forecasts.insert(name.to_owned(), forecast);
}

/// The plan of an earlier release can have obstacles that its entry does not show.
fn set_obstacles(entry: &mut WorkspacePreview, obstacles: Vec<Obstacle>) {
    entry.obstacles = obstacles;
    if entry.plan.is_some() && !is_complete(entry) {
        let incomplete = unknown(
            "An earlier release created this preview, and did not record everything that can stop its plan.",
            "Push a commit, or request a reconcile of the Workspace.",
        );
        append(entry, incomplete);
    }
}

/// Adds an obstacle unless the entry has it. In a full list, it replaces the last one.
fn append(entry: &mut WorkspacePreview, obstacle: Obstacle) {
    if !entry.obstacles.contains(&obstacle) {
        entry.obstacles.truncate(MAX_OBSTACLES - 1);
        entry.obstacles.push(obstacle);
    }
}

fn unchecked() -> Obstacle {
    unknown(
        "The preview could not be checked against the Git host.",
        "See the Repository's Ready condition.",
    )
}

/// No merge applies a provisional plan, so this replaces its forecast.
fn provisional() -> Obstacle {
    Obstacle {
        reason: Reason::DependencyNotReady.as_str().to_owned(),
        removed_by: Remover::Dependency,
        ..unknown(
            "The Workspace plans again after its dependencies have applied the merge.",
            "If that plan needs approval, review and approve it then.",
        )
    }
}

fn has_forecast(entry: &WorkspacePreview) -> bool {
    !entry.is_provisional()
        && matches!(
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
    let entries = &tracked.status.workspaces;
    let entry = entries
        .get(position(entries, workspace)?)
        .filter(|entry| entry.plans().next().is_some())?;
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

#[cfg(test)]
mod tests {
    use ashlar_api::PreviewPlan;

    use super::*;

    #[test]
    fn the_plan_of_an_earlier_release_always_has_an_obstacle() {
        for (basis, expected) in [
            ("files.plan.commit", &["Unreadable"][..]),
            ("files.plan.commit.all", &[]),
        ] {
            let mut entry = WorkspacePreview {
                basis: basis.to_owned(),
                plan: Some(PreviewPlan::default()),
                ..WorkspacePreview::default()
            };
            set_obstacles(&mut entry, Vec::new());
            assert_eq!(
                Vec::from_iter(entry.obstacles.iter().map(|obstacle| &*obstacle.reason)),
                expected
            );
        }
    }

    #[test]
    fn an_unavailable_host_adds_one_obstacle_within_the_limit() {
        let other = unknown("Other.", "");
        for (before, retained) in [(0, 0), (2, 2), (MAX_OBSTACLES, MAX_OBSTACLES - 1)] {
            let mut entry = WorkspacePreview {
                obstacles: vec![other.clone(); before],
                ..WorkspacePreview::default()
            };
            append(&mut entry, unchecked());
            append(&mut entry, unchecked());
            assert_eq!(
                entry.obstacles,
                [vec![other.clone(); retained], vec![unchecked()]].concat()
            );
        }
    }
}
