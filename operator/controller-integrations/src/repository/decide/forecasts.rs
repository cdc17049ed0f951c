//! Gives each preview a *forecast*: the obstacles that its plan would meet at the gate after a merge.
//!
//! An *entry* is the preview of one pull request for one Workspace, and holds the forecast in `obstacles`. An empty
//! list means that the plan is applied after the merge. A forecast that cannot be computed therefore gets an obstacle
//! that says so.

use ashlar_api::{
    Obstacle, ObstacleEffect, PullRequest, PullRequestStatus, Reason, Remover, WorkspacePreview,
};
use ashlar_controller_reconciler::workspace::proposal::{ForecastFacts, ForecastSubject, Upstream};
use ashlar_report::basis::PreviewBasis;

use crate::{
    preview::entry::{self, has_forecast},
    repository::model::{
        memory::Memory,
        observation::{ForecastInputs, RepositoryObservation},
        request::TrackedRequest,
    },
};

/// The size limit of an entry's `obstacles`.
const MAX_OBSTACLES: usize = 24;

/// Replaces the obstacles of every entry.
pub(super) fn update(memory: &mut Memory, observed: &RepositoryObservation<'_>) {
    memory.requests.values_mut().for_each(reset);

    if let Some(inputs) = &observed.forecasts {
        predict(memory, observed, inputs);
    }

    // While the Git host is unavailable, the previews may be based on outdated commits or rules. This obstacle is added
    // after `predict`. Otherwise, a dependent's forecast would treat it as an obstacle of the dependency.
    if !observed.is_host_available {
        let entries = memory
            .open_mut()
            .flat_map(|request| &mut request.status.workspaces);
        for entry in entries.filter(|entry| has_forecast(entry)) {
            append(entry, unchecked());
        }
    }
}

/// Clears the forecasts of a pull request. An entry that needs one gets a placeholder obstacle, which remains if `predict`
/// does not replace it.
fn reset(request: &mut TrackedRequest) {
    let is_open = request.is_open();
    request.forecasts.clear();

    for entry in &mut request.status.workspaces {
        entry.obstacles.clear();
        if is_open && entry.is_provisional() {
            entry.obstacles.push(provisional());
        } else if is_open && has_forecast(entry) {
            entry.obstacles.push(unchecked());
        }
    }
}

fn predict(memory: &mut Memory, observed: &RepositoryObservation<'_>, inputs: &ForecastInputs<'_>) {
    // The forecast of a dependent uses those of its dependencies, so dependencies are predicted first.
    let mut workspaces: Vec<_> = inputs.workspaces.iter().collect();
    workspaces.sort_by_key(|(_, own)| own.upstream.as_ref().map_or(0, Upstream::rank));

    for (name, own) in workspaces {
        let Some(target) = observed.expected.targets.by_name.get(name) else {
            continue;
        };
        let facts = ForecastFacts {
            workspace: &target.workspace,
            admission: inputs.admission,
            policies: &inputs.policies,
            reviews: &own.reviews,
            upstream: &own.upstream,
            is_new_to_flux: &own.is_new_to_flux,
            requests: memory
                .requests
                .values()
                .filter_map(|request| excerpt(request, name))
                .collect(),
            now: observed.now,
        };

        let is_ordinary = |request: &&mut TrackedRequest| {
            entry::find(&request.status.workspaces, name).is_some_and(|entry| entry.submission.is_none())
        };
        for request in memory.open_mut().filter(is_ordinary) {
            record(&facts, name, request);
        }
    }

    // No approval counts for a submitted manifest.
    for ((number, name), upstream) in &inputs.submitted {
        let target = observed.expected.targets.of(*number, name);
        let (Some(target), Some(request)) = (target, memory.requests.get_mut(number)) else {
            continue;
        };
        let facts = ForecastFacts {
            workspace: &target.workspace,
            admission: inputs.admission,
            policies: &inputs.policies,
            reviews: &Ok(Vec::new()),
            upstream,
            is_new_to_flux: &Ok(false),
            requests: Vec::new(),
            now: observed.now,
        };
        record(&facts, name, request);
    }
}

/// Adds one Workspace's forecast to a pull request.
fn record(facts: &ForecastFacts<'_>, name: &str, request: &mut TrackedRequest) {
    let previews = &mut request.status.workspaces;
    let Some(index) = entry::position(previews, name).filter(|index| has_forecast(&previews[*index])) else {
        return;
    };

    let mut forecast = facts.forecast(ForecastSubject {
        request: Some(&request.object.spec),
        entry: &previews[index],
        drift: entry::recorded_drift(&previews[index]),
        previews,
    });
    set_obstacles(&mut previews[index], std::mem::take(&mut forecast.obstacles));
    request.forecasts.insert(name.to_owned(), forecast);
}

/// Replaces the entry's obstacles. An entry that an earlier release wrote lacks some facts that could stop its plan, so
/// it gets an additional obstacle that says so.
fn set_obstacles(entry: &mut WorkspacePreview, obstacles: Vec<Obstacle>) {
    entry.obstacles = obstacles;

    let is_complete = PreviewBasis::of(entry).is_some_and(|basis| basis.is_complete);
    if entry.plan.is_some() && !is_complete {
        let incomplete = unknown(
            "An earlier release created this preview, and did not record everything that can stop its plan.",
            "Push a commit, or request a reconcile of the Workspace.",
        );
        append(entry, incomplete);
    }
}

/// Adds an obstacle unless the entry already has it. If the list is full, the new obstacle replaces the last one.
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

/// The obstacle that replaces the forecast of a *provisional* plan, which is a plan that uses unknown outputs of a
/// dependency. Such a plan is never applied.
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

/// Takes the place of obstacles that cannot be determined.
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

/// A copy of the PullRequest with only the entry of one Workspace. Returns `None` unless that entry has a plan.
fn excerpt(tracked: &TrackedRequest, workspace: &str) -> Option<PullRequest> {
    let entry =
        entry::find(&tracked.status.workspaces, workspace).filter(|entry| entry::has_any_plan(entry))?;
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
        for (is_complete, expected) in [(false, &["Unreadable"][..]), (true, &[])] {
            let basis = PreviewBasis {
                is_complete,
                ..PreviewBasis::default()
            };
            let mut entry = WorkspacePreview {
                basis: basis.to_string(),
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
