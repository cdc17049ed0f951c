//! Finds a pull request by its number, or explains why the operator does not track it.

use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    ForkPolicy, PlanApproval, PlanApprovalSpec, PullRequest, PullRequestSettings, PullRequestSpec,
    Repository, Workspace, WorkspaceSpec, escape_message, parse_duration,
};
use kube::{Api, Client, ResourceExt, api::ListParams};

use super::previews::{Previews, Progress};
use crate::{
    cluster::{self, POLL_INTERVAL, QUIET_WAIT, Scope, needs_role},
    printer::Printer,
};

/// How long to wait for a missing pull request or preview. It is enough for the operator to handle a webhook or a poll's result.
const MISSING_TIMEOUT: Duration = Duration::from_secs(10);
/// The longest wait for a Repository's next poll. A wrong number is reported only after this wait, so it must be limited.
const MAX_POLL_WAIT: Duration = Duration::from_secs(300);

/// Waits until the previews of the selected Workspaces have finished or `timeout` has passed, and returns the previews
/// and those Workspaces. `names` selects the Workspaces. If it is empty, all that the pull request affects are
/// selected.
pub(crate) async fn find(
    client: &Client,
    names: &[String],
    number: i64,
    timeout: Duration,
    printer: &Printer,
) -> anyhow::Result<(Previews, Vec<Workspace>)> {
    // A pull request can add a Workspace, or change the manifest of one that has no previews.
    let submitted = read(client, None, number).await.ok().flatten();
    let submitted = submitted
        .filter(|previews| !names.is_empty() && names.iter().all(|name| previews.is_submitted(name)));
    let repository = match submitted {
        Some(previews) => Some(previews.object.spec.repository),
        None => common_repository(&read_workspaces(client, names, None).await?)?,
    };

    let Some(mut previews) =
        wait_for_previews(client, repository.as_deref(), names, number, timeout, printer).await?
    else {
        let repositories = read_repositories(client, repository.as_deref()).await;
        let causes = explain_untracked(repositories.as_deref(), repository.as_deref());
        bail!(
            "Pull request {number} is not tracked in namespace {:?}. {causes}",
            client.default_namespace()
        );
    };

    let selected = if names.is_empty() {
        previews.affected()?
    } else {
        names.to_vec()
    };
    let workspaces = read_workspaces(client, &selected, Some(&previews)).await?;
    previews.decisions = read_decisions(client, &previews.object).await;
    Ok((previews, workspaces))
}

/// Returns `None` if the operator does not track the pull request.
async fn wait_for_previews(
    client: &Client,
    repository: Option<&str>,
    names: &[String],
    number: i64,
    timeout: Duration,
    printer: &Printer,
) -> anyhow::Result<Option<Previews>> {
    let start = Instant::now();
    let mut found = read(client, repository, number).await?;
    if found.is_none() && !timeout.is_zero() {
        found = wait_until_tracked(client, repository, number, timeout, printer).await?;
    }

    let tracked_after = start.elapsed();
    let mut is_reported = false;
    while let Some(previews) = &found {
        let limit = match previews.progress(names) {
            Progress::Missing => timeout.min(tracked_after + MISSING_TIMEOUT),
            Progress::Planning | Progress::Checking => timeout,
            Progress::Finished => Duration::ZERO,
        };
        if start.elapsed() >= limit {
            break;
        }

        if !is_reported && start.elapsed() >= QUIET_WAIT {
            printer.note(&format!(
                "Waiting for the operator to preview pull request {number}."
            ));
            is_reported = true;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
        found = read(client, repository, number).await?;
    }
    Ok(found)
}

/// The decisions on a pull request, oldest first. They are only displayed, so a user who may not list them gets none.
async fn read_decisions(client: &Client, pull_request: &PullRequest) -> Vec<PlanApprovalSpec> {
    let api = Api::<PlanApproval>::default_namespaced(client.clone());
    let listed = api.list(&ListParams::default()).await;

    let mut decisions = listed.map(|list| list.items).unwrap_or_default();
    decisions.retain(|decision| decision.spec.pull_request == pull_request.metadata.name);
    decisions.sort_by_key(ResourceExt::creation_timestamp);
    decisions.into_iter().map(|decision| decision.spec).collect()
}

/// Waits until the operator has found a new pull request. Without a webhook, that happens only at the Repository's next poll.
async fn wait_until_tracked(
    client: &Client,
    repository: Option<&str>,
    number: i64,
    timeout: Duration,
    printer: &Printer,
) -> anyhow::Result<Option<Previews>> {
    let start = Instant::now();
    let repositories = read_repositories(client, repository).await;
    let limit = timeout.min(tracking_timeout(repositories.as_deref()));
    printer.note(&escape_message(&format!(
        "Waiting up to {}s for the operator to find pull request {number} on the Git host. {}",
        limit.as_secs(),
        explain_untracked(repositories.as_deref(), repository)
    )));

    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        let found = read(client, repository, number).await?;
        if found.is_some() || start.elapsed() >= limit {
            return Ok(found);
        }
    }
}

/// A timeout that covers the next poll of each Repository that polls. If the Repositories are unreadable, it assumes the
/// default interval.
pub(crate) fn tracking_timeout(repositories: Option<&[Repository]>) -> Duration {
    let interval = match repositories {
        Some(repositories) => repositories
            .iter()
            .filter(|repository| !repository.spec.suspend && repository.spec.secret_ref.is_some())
            .filter_map(|repository| parse_duration(&repository.spec.pull_requests.interval))
            .max(),
        None => parse_duration(&PullRequestSettings::default().interval),
    };
    interval.unwrap_or_default().min(MAX_POLL_WAIT) + MISSING_TIMEOUT
}

/// A Workspace whose manifest was submitted need not exist. It then has only its name.
async fn read_workspaces(
    client: &Client,
    names: &[String],
    previews: Option<&Previews>,
) -> anyhow::Result<Vec<Workspace>> {
    let mut workspaces = Vec::new();
    let distinct: BTreeSet<_> = names.iter().collect();
    for name in distinct {
        workspaces.push(match cluster::workspace(client, name).await {
            Err(_) if previews.is_some_and(|previews| previews.is_submitted(name)) => {
                Workspace::new(name, WorkspaceSpec::default())
            }
            found => found?,
        });
    }
    Ok(workspaces)
}

/// The name of the Repository that all the Workspaces use. Returns `None` if there are no Workspaces.
fn common_repository(workspaces: &[Workspace]) -> anyhow::Result<Option<String>> {
    let mut repositories = BTreeSet::new();
    for workspace in workspaces {
        let settings = workspace.spec.pull_requests.as_ref().with_context(|| {
            format!(
                "Workspace {:?} does not preview pull requests. To enable previews, set spec.pullRequests.",
                workspace.name_any()
            )
        })?;
        repositories.insert(settings.repository_ref.name.clone());
    }

    ensure!(
        repositories.len() <= 1,
        "The Workspaces use different Repositories ({}). Name only the Workspaces of one.",
        repositories.into_iter().collect::<Vec<_>>().join(", ")
    );
    Ok(repositories.pop_first())
}

/// Reads the pull request with this number, if the operator has processed it. Without a Repository, the number must be unique
/// in the namespace.
pub(super) async fn read(
    client: &Client,
    repository: Option<&str>,
    number: i64,
) -> anyhow::Result<Option<Previews>> {
    if let Some(repository) = repository {
        let spec = PullRequestSpec {
            repository: repository.to_owned(),
            number,
        };
        let api: Api<PullRequest> = Api::default_namespaced(client.clone());
        let object = api
            .get_opt(&spec.object_name())
            .await
            .map_err(needs_role("viewer"));
        return Ok(object
            .context("Failed to read the PullRequest")?
            .and_then(Previews::new));
    }

    let mut found = cluster::pull_requests(client, number).await?;
    let repositories: Vec<_> = found
        .iter()
        .map(|object| object.spec.repository.as_str())
        .collect();
    ensure!(
        found.len() <= 1,
        "Several Repositories have a pull request {number} ({}). Name the Workspaces.",
        repositories.join(", ")
    );
    Ok(found.pop().and_then(Previews::new))
}

/// Returns the named Repository or, without a name, all in the namespace. Returns `None` if they cannot be read.
pub(crate) async fn read_repositories(client: &Client, name: Option<&str>) -> Option<Vec<Repository>> {
    let params = ListParams {
        field_selector: name.map(|name| format!("metadata.name={name}")),
        ..ListParams::default()
    };
    cluster::list_decoded::<Repository>(client, Scope::Namespace, &params)
        .await
        .ok()
}

/// Explains why a pull request may not be tracked. Only the Git host knows the actual cause, so this lists the causes that
/// the Repositories' settings allow.
pub(crate) fn explain_untracked(repositories: Option<&[Repository]>, name: Option<&str>) -> String {
    let Some(repositories) = repositories else {
        return "It may be closed, a draft or from a fork. Ask a user who can read its Repository to check it.".to_owned();
    };
    let causes: Vec<_> = repositories.iter().map(possible_causes).collect();
    match (causes.is_empty(), name) {
        (true, Some(name)) => format!("Repository {name:?} does not exist."),
        (true, None) => "The namespace has no Repository.".to_owned(),
        (false, _) => causes.join("\n"),
    }
}

fn possible_causes(repository: &Repository) -> String {
    let name = repository.name_any();
    let settings = &repository.spec.pull_requests;
    if repository.spec.suspend {
        return format!("Repository {name:?} is suspended.");
    }
    if repository.spec.secret_ref.is_none() {
        return format!("Repository {name:?} ignores pull requests, because it has no spec.secretRef.");
    }

    let mut conditions = repository.status.iter().flat_map(|status| &status.conditions);
    match conditions.find(|condition| condition.type_ == "Ready") {
        None => format!("The operator has not processed Repository {name:?} yet."),
        Some(ready) if ready.status != "True" => {
            format!(
                "Repository {name:?} is not ready. {}: {}",
                ready.reason, ready.message
            )
        }
        Some(_) => {
            let fork = if settings.forks == ForkPolicy::Never {
                " from a fork,"
            } else {
                ""
            };
            let draft = if settings.drafts { "" } else { " a draft," };
            format!(
                "In Repository {name:?}, it may be closed,{fork}{draft} beyond the first {} \
                 (maxOpen), or newer than the last poll (every {}).",
                settings.max_open, settings.interval
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_wait_for_an_untracked_pull_request_covers_the_next_poll() {
        let repository = |interval: &str, suspend: bool| {
            let spec = json!({
                "provider": "Gitea", "url": "https://example.com/a/b", "secretRef": {"name": "token"},
                "suspend": suspend, "pullRequests": {"interval": interval},
            });
            Repository::new("infra", serde_json::from_value(spec).unwrap())
        };
        let seconds = |repositories: &[Repository]| tracking_timeout(Some(repositories)).as_secs();
        assert_eq!(seconds(&[repository("5s", false), repository("2m", false)]), 130);
        assert_eq!(seconds(&[repository("24h", false)]), 310);
        assert_eq!(seconds(&[repository("2m", true)]), 10);
        assert_eq!(seconds(&[]), 10);
        assert_eq!(tracking_timeout(None).as_secs(), 70);
    }

    #[test]
    fn a_repository_that_is_not_ready_is_the_only_cause() {
        let causes = |status: &str| {
            let ready = json!({
                "type": "Ready", "status": status, "reason": "HostRejected", "message": "Bad token.",
                "lastTransitionTime": "2026-01-01T00:00:00Z",
            });
            let repository = json!({
                "apiVersion": "ashlar.dev/v1alpha1", "kind": "Repository", "metadata": {"name": "infra"},
                "spec": {"provider": "Gitea", "url": "https://example.com/a/b", "secretRef": {"name": "token"}},
                "status": {"conditions": [ready]},
            });
            possible_causes(&serde_json::from_value(repository).unwrap())
        };
        assert_eq!(
            causes("False"),
            "Repository \"infra\" is not ready. HostRejected: Bad token."
        );
        assert!(causes("True").contains("closed, from a fork, a draft, beyond the first"));
    }
}
