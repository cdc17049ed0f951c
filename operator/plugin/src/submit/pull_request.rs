//! Reports manifests to a pull request, and waits until the operator has previewed them.

use std::time::Instant;

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    ManifestReport, PreviewPhase, PullRequest, PullRequestState, PullRequestStatus, WorkspacePreview,
};
use ashlar_report::check_state::is_in_progress;
use kube::{Api, Client, ResourceExt};

use super::{
    changes::Changes,
    output::{Output, WorkspaceResult},
    requests::Requests,
};
use crate::{
    cluster::{self, POLL_INTERVAL, api_error},
    review::pull_request::lookup::{explain_untracked, read_repositories, tracking_timeout},
};

/// How often a preview that fails before its run is repeated, before the command reports the failure. A Git host can name a
/// commit before it serves it.
const ATTEMPTS: i32 = 3;

pub(super) async fn report(
    client: &Client,
    (number, commit): (i64, &str),
    changes: &Changes,
    requests: &Requests,
    output: &mut Output<'_>,
) -> anyhow::Result<()> {
    // Several Repositories can have the same URL. Each has its own commit status, and the first one's result is printed.
    let mut submitted = Vec::new();
    for pull_request in find(client, number, commit, requests).await? {
        let names = submit(client, &pull_request, commit, changes, requests).await?;
        submitted.push((pull_request.name_any(), names));
    }
    let Some((object_name, request_names)) = submitted.first() else {
        return Ok(());
    };

    let planned = changes
        .planned
        .iter()
        .zip(request_names)
        .map(|(change, name)| (change.subject(), Some(name)));
    for (workspace, request) in planned.chain(changes.removed.iter().map(|workspace| (workspace, None))) {
        let name = workspace.name_any();
        let entry = loop {
            let status = read_status(client, object_name, commit).await?;
            let entry = status.workspaces.into_iter().find(|entry| entry.name == name);
            if let Some(entry) = entry.filter(|entry| is_result(entry, request)) {
                break entry;
            }

            if let Some(request) = request {
                requests.wait_until_accepted(client, request).await?;
            }
            ensure!(
                Instant::now() < requests.deadline,
                "The preview for Workspace {name:?} has not finished in time. The commit status will have its result."
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        };
        output.add(client, workspace, WorkspaceResult::of(entry)).await;
    }

    let namespace = client.default_namespace();
    output.printer.note(&format!(
        "Reported the manifests of namespace {namespace} to pull request {number}."
    ));
    Ok(())
}

/// Creates the requests, and returns their names once the operator has accepted them.
async fn submit(
    client: &Client,
    pull_request: &PullRequest,
    commit: &str,
    changes: &Changes,
    requests: &Requests,
) -> anyhow::Result<Vec<String>> {
    let report = ManifestReport {
        repository: pull_request.spec.repository.clone(),
        pull_request: pull_request.spec.number,
        commit: commit.to_owned(),
        target_branch: pull_request
            .status
            .iter()
            .map(|status| status.target_branch.as_str())
            .collect(),
        submitted: changes
            .planned
            .iter()
            .map(|change| change.subject().name_any())
            .collect(),
        removed: changes.removed.iter().map(ResourceExt::name_any).collect(),
        unchanged: changes.unchanged.len().try_into()?,
    };

    let mut names = Vec::new();
    let without_change = changes.planned.is_empty().then_some(None);
    for change in changes.planned.iter().map(Some).chain(without_change) {
        names.push(
            requests
                .create(client, change, Some((pull_request, &report)))
                .await?,
        );
    }
    for name in &names {
        requests.wait_until_accepted(client, name).await?;
    }
    Ok(names)
}

/// Whether the entry has the result for this PlanRequest, or for a removal.
fn is_result(entry: &WorkspacePreview, request: Option<&String>) -> bool {
    let is_current = entry
        .submission
        .as_ref()
        .is_some_and(|found| request.is_none_or(|name| found.plan_request == *name));
    let is_repeated_soon = match entry.phase {
        PreviewPhase::Waiting => true,
        PreviewPhase::Failed => entry.run.is_none() && entry.failures < Some(ATTEMPTS) && is_transient(entry),
        _ => false,
    };
    is_current && !is_in_progress(entry) && !(is_repeated_soon && entry.retry_at.is_some())
}

fn is_transient(entry: &WorkspacePreview) -> bool {
    let soon = jiff::Timestamp::now() + jiff::SignedDuration::from_secs(10);
    entry.retry_at.as_ref().is_some_and(|time| time.0 < soon)
}

fn is_at(status: &PullRequestStatus, commit: &str) -> bool {
    status.state == PullRequestState::Open && status.head_commit == commit
}

async fn read_status(client: &Client, name: &str, commit: &str) -> anyhow::Result<PullRequestStatus> {
    let object = Api::<PullRequest>::default_namespaced(client.clone())
        .get(name)
        .await
        .map_err(api_error)?;
    let status = object.status.filter(|status| is_at(status, commit));
    status.with_context(|| format!("The pull request has ended, or has a newer commit than {commit}."))
}

/// Waits until the operator has seen that `commit` is the head of the open pull request.
async fn find(
    client: &Client,
    number: i64,
    commit: &str,
    requests: &Requests,
) -> anyhow::Result<Vec<PullRequest>> {
    let repositories = read_repositories(client, None).await;
    let deadline = requests
        .deadline
        .min(Instant::now() + tracking_timeout(repositories.as_deref()));
    loop {
        let found = cluster::pull_requests(client, number).await?;
        let (current, others): (Vec<_>, Vec<_>) = found
            .into_iter()
            .partition(|object| object.status.as_ref().is_some_and(|status| is_at(status, commit)));
        if !current.is_empty() {
            return Ok(current);
        }

        if Instant::now() >= deadline {
            match others.iter().find_map(|object| object.status.as_ref()) {
                Some(status) if status.state == PullRequestState::Open => bail!(
                    "Nothing was reported, because the head commit of pull request {number} is {}, not {commit}.",
                    status.head_commit
                ),
                Some(_) => bail!("Nothing was reported, because pull request {number} is not open."),
                None => bail!(
                    "Pull request {number} is not tracked in namespace {:?}. {}",
                    client.default_namespace(),
                    explain_untracked(repositories.as_deref(), None)
                ),
            }
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
