//! Writes the status of a Repository.

use ashlar_api::{Reason, Repository, RepositoryStatus};
use ashlar_controller_model::{kubernetes::field_manager::patch_params, reporting::warnings::bounded};
use ashlar_controller_reconciler::policy::Problem;
use kube::api::Patch;
use serde_json::json;

use crate::{
    condition::ready_condition,
    repository::{
        connection::Connection,
        model::{branch::Branch, memory::Memory, places::awaits_place, target::Targets},
        webhook,
    },
    task::Task,
};

/// The facts from which the Repository's `Ready` condition and warnings are derived.
pub(crate) struct Health<'a> {
    pub(crate) connection: &'a Connection,
    pub(crate) targets: &'a Targets,
    pub(crate) memory: &'a Memory,
    /// Why the last attempt to write the PullRequests failed.
    pub(crate) api_problem: Option<Problem>,
}

pub(crate) async fn update(task: &Task, repository: &Repository, health: &Health<'_>) -> kube::Result<()> {
    let spec = &repository.spec;
    let generation = repository.metadata.generation;
    let before = repository.status.clone().unwrap_or_default();

    let open = health.memory.open().count();
    let message = match spec.secret_ref {
        Some(_) => format!(
            "Open pull requests: {open}. Workspaces with previews: {}.",
            health.targets.by_name.len()
        ),
        None => "Push webhooks are accepted.".to_owned(),
    };
    let problem = problem(task, repository, health).await;
    let readiness = problem.as_ref().map_or(Ok(&*message), Err);
    let ready = ready_condition(&before.conditions, readiness, generation, ashlar_clock::now());
    task.report_health(&ready);

    let path = webhook::path(&task.namespace, &task.name);
    let after = RepositoryStatus {
        observed_generation: generation,
        conditions: vec![ready],
        warnings: warnings(task, repository, health),
        webhook_path: spec.webhook.is_some().then_some(path),
        last_event_at: before.last_event_at.clone(),
    };
    if after == before {
        return Ok(());
    }

    // The replica that receives a webhook writes `lastEventAt`. The patch omits it, so as not to undo such a write.
    let status = json!({
        "observedGeneration": after.observed_generation,
        "conditions": after.conditions,
        "warnings": after.warnings,
        "webhookPath": after.webhook_path,
    });
    let patch = Patch::Merge(json!({"metadata": {"uid": task.uid}, "status": status}));
    let api = task.api::<Repository>();
    api.patch_status(&task.name, &patch_params(), &patch).await?;
    Ok(())
}

/// The most important reason why the Repository is not ready, if there is one.
async fn problem(task: &Task, repository: &Repository, health: &Health<'_>) -> Option<Problem> {
    if repository.spec.suspend {
        let message = "The Repository is suspended. Set spec.suspend to false to resume.";
        return Some(Problem::new(Reason::Suspended, message));
    }
    if let Some(other) = &health.connection.rival {
        let message = format!(
            "Repository {other:?} posts the same commit status for this URL, so the status remains pending. Set \
             spec.pullRequests.statusContext in one of them."
        );
        return Some(Problem::new(Reason::InvalidConfiguration, message));
    }

    let mut requests = health.memory.requests.values();
    let request_problem = requests.find_map(|tracked| {
        let rejection = tracked
            .host
            .failure
            .as_ref()
            .filter(|failure| failure.is_rejection());
        rejection
            .map(|failure| &failure.problem)
            .or(tracked.report.problem.as_ref())
    });
    let host_problem = health.connection.problem.as_ref();
    if let Some(problem) = host_problem.or(health.api_problem.as_ref()).or(request_problem) {
        return Some(problem.clone());
    }

    let settings = repository.spec.webhook.as_ref()?;
    webhook::secret(&task.services, &task.namespace, settings)
        .await
        .err()
}

fn warnings(task: &Task, repository: &Repository, health: &Health<'_>) -> Vec<String> {
    let mut warnings = Vec::new();
    if repository.spec.webhook.is_some() && !task.services.serves_webhooks {
        warnings.push(
            "spec.webhook has no effect until an administrator sets the chart value webhooks.enabled."
                .to_owned(),
        );
    }
    if health.connection.healthy_host().is_some() && health.targets.by_name.is_empty() {
        warnings.push(
            "No Workspace names this Repository in spec.pullRequests, so every commit status succeeds."
                .to_owned(),
        );
    }

    // A pull request lacks a preview if it waits for one of the `maxOpen` places, or if a limit leaves it untracked.
    let waiting = health.memory.open().filter(|tracked| awaits_place(tracked));
    let excess = health.connection.excess + waiting.count();
    if excess > 0 {
        warnings.push(format!(
            "Open pull requests that are not previewed: {excess}. Raise spec.pullRequests.maxOpen; forks can use half of it."
        ));
    }

    warnings.extend(health.connection.queue_problem.clone());
    let failures = health
        .memory
        .requests
        .values()
        .flat_map(|tracked| &tracked.host.failure);
    warnings.extend(
        failures
            .filter(|failure| !failure.is_rejection())
            .map(|failure| failure.problem.message.clone()),
    );

    for (name, target) in &health.targets.by_name {
        if let Branch::None(cause) = &target.branch {
            warnings.push(format!("Workspace {name:?} is not previewed, because {cause}."));
        }
        warnings.extend(
            target
                .unavailable
                .map(|cause| format!("Workspace {name:?} is not previewed. {}", cause.message())),
        );
    }
    for (name, branch) in &health.targets.unpreviewed {
        let cause = match health
            .targets
            .all
            .get(name)
            .and_then(|relations| relations.other_repository.as_ref())
        {
            Some(other) => format!("names Repository {other:?}"),
            None if matches!(branch, Branch::None(_) | Branch::Unknown(_)) => continue,
            None => "does not name this Repository in spec.pullRequests".to_owned(),
        };
        warnings.push(format!(
            "Workspace {name:?} uses this URL, but {cause}. This Repository's commit status does not cover it."
        ));
    }
    bounded(warnings)
}
