//! Writes the status of a Repository.

use ashlar_api::{Reason, Repository, RepositoryStatus};
use ashlar_controller_model::{field_manager::patch_params, warnings::bounded};
use jiff::Timestamp;
use kube::{Api, api::Patch};
use serde_json::json;

use super::{
    connection::Connection,
    store::Store,
    target::{Branch, Targets},
    webhook,
};
use crate::{
    condition::{Problem, conditions},
    task::Task,
};

pub(super) struct Health<'a> {
    pub(super) connection: &'a Connection,
    pub(super) targets: &'a Targets,
    pub(super) store: &'a Store,
    /// Why the last attempt to write the PullRequests failed.
    pub(super) api_problem: Option<Problem>,
}

pub(super) async fn update(task: &Task, repository: &Repository, health: &Health<'_>) -> kube::Result<()> {
    let (spec, generation) = (&repository.spec, repository.metadata.generation);
    let before = repository.status.clone().unwrap_or_default();
    let open = health
        .store
        .requests
        .values()
        .filter(|tracked| tracked.is_open())
        .count();
    let message = match spec.secret_ref {
        Some(_) => format!(
            "Open pull requests: {open}. Workspaces with previews: {}.",
            health.targets.by_name.len()
        ),
        None => "Push webhooks are accepted.".to_owned(),
    };
    let problem = problem(task, repository, health).await;
    let after = RepositoryStatus {
        observed_generation: generation,
        conditions: conditions(
            &before.conditions,
            problem.as_ref().map_or(Ok(&message), Err),
            generation,
            Timestamp::now(),
        ),
        warnings: warnings(task, repository, health),
        webhook_path: spec
            .webhook
            .as_ref()
            .map(|_| webhook::path(&task.namespace, &task.name)),
        last_event_at: before.last_event_at.clone(),
    };
    if after == before {
        return Ok(());
    }
    // Any replica writes `lastEventAt`, so the patch omits it.
    let status = json!({
        "observedGeneration": after.observed_generation,
        "conditions": after.conditions,
        "warnings": after.warnings,
        "webhookPath": after.webhook_path,
    });
    let patch = Patch::Merge(json!({"metadata": {"uid": task.uid}, "status": status}));
    let api = Api::<Repository>::namespaced(task.context().client.clone(), &task.namespace);
    api.patch_status(&task.name, &patch_params(), &patch)
        .await
        .map(drop)
}

async fn problem(task: &Task, repository: &Repository, health: &Health<'_>) -> Option<Problem> {
    if repository.spec.suspend {
        return Some(Problem::new(
            Reason::Suspended,
            "The Repository is suspended. Set spec.suspend to false to resume.",
        ));
    }
    let mut requests = health.store.requests.values();
    let of_request = requests.find_map(|tracked| tracked.progress.problem.clone());
    let problem = health
        .connection
        .problem
        .clone()
        .or(health.api_problem.clone())
        .or(of_request);
    match (&repository.spec.webhook, problem) {
        (Some(settings), None) => webhook::secret(&task.services, &task.namespace, settings)
            .await
            .err(),
        (_, problem) => problem,
    }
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
    if health.connection.excess > 0 {
        warnings.push(format!(
            "Open pull requests that are not previewed: {}. Raise spec.pullRequests.maxOpen; forks can use half of it.",
            health.connection.excess
        ));
    }
    for (name, target) in &health.targets.by_name {
        if let Branch::None(cause) = &target.branch {
            warnings.push(format!("Workspace {name:?} is not previewed, because {cause}."));
        }
    }
    warnings.extend(health.targets.elsewhere().map(|(name, other)| {
        format!("Workspace {name:?} uses this URL, but names Repository {other:?}. This Repository's commit status does not cover it.")
    }));
    bounded(warnings)
}
