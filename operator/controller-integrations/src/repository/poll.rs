//! Brings the PullRequests up to date with the Git host.

use std::{cmp::Reverse, collections::BTreeMap};

use ashlar_api::{
    CHECK_SOURCE, ForkPolicy, GitProvider, PullRequestSettings, PullRequestState, PullRequestStatus,
    Repository, RepositorySpec, WorkspaceKey, escape_line,
};
use ashlar_controller_model::time::status_time;
use ashlar_controller_reconciler::workspace::annotate;
use ashlar_githost::{Host, HostError, HostErrorKind, Request};
use jiff::Timestamp;

use super::{
    connection::Connection,
    entry::{is_followed, restore_after_merge},
    store::{Store, Tracked},
    target::Targets,
};
use crate::task::Task;

const MAX_TITLE_CHARS: usize = 200;
const MAX_TRACKED: usize = 500;
const MAX_REVIEWS: usize = 200;

enum PollError {
    Host(HostError),
    Api(kube::Error),
}

impl From<HostError> for PollError {
    fn from(error: HostError) -> Self {
        Self::Host(error)
    }
}

impl From<kube::Error> for PollError {
    fn from(error: kube::Error) -> Self {
        Self::Api(error)
    }
}

pub(super) async fn run(
    task: &Task,
    repository: &Repository,
    connection: &mut Connection,
    targets: &Targets,
    store: &mut Store,
) -> kube::Result<()> {
    let result = poll(task, repository, connection, targets, store).await;
    let is_answered = !matches!(result, Err(PollError::Host(_)));
    task.context().metrics().integrations.record_poll(is_answered);
    match result {
        Ok(()) => connection.record_poll(),
        Err(PollError::Host(error)) => connection.record_failure(&error),
        Err(PollError::Api(error)) => {
            // A lasting error, such as a full quota, must not turn the retries into polls.
            connection.record_poll();
            return Err(error);
        }
    }
    Ok(())
}

async fn poll(
    task: &Task,
    repository: &Repository,
    connection: &mut Connection,
    targets: &Targets,
    store: &mut Store,
) -> Result<(), PollError> {
    if let (Some(host), None) = (connection.host(), &connection.default_branch) {
        connection.default_branch = Some(host.default_branch().await?);
    }
    let Some(host) = connection.host() else {
        return Ok(());
    };
    let (spec, settings) = (&repository.spec, &repository.spec.pull_requests);
    let listed = host.open_requests().await?.into_iter();
    let mut open = BTreeMap::from_iter(listed.map(|request| (request.number, request)));
    for number in Vec::from_iter(store.requests.keys().copied()) {
        let Some(tracked) = store.requests.get_mut(&number) else {
            continue;
        };
        let (was_open, head) = (tracked.is_open(), tracked.status.head_commit.clone());
        let request = match open.remove(&number) {
            Some(request) => Some(request),
            // A listing can skip an entry if it changes between two pages, so only this answer closes a pull request.
            None if tracked.status.state == PullRequestState::Open => host.request(number).await?,
            None if may_be_merged(tracked) => {
                let request = host.request(number).await?;
                tracked.is_state_current = true;
                match request.filter(|request| request.state == PullRequestState::Merged) {
                    Some(merged) => Some(merged),
                    None => continue,
                }
            }
            None => continue,
        };
        match request.filter(|request| !request.fork || settings.forks != ForkPolicy::Never) {
            Some(request) => update(task, spec, host, targets, tracked, request).await?,
            None => store.remove(task, number).await?,
        }
        // Pull requests with the same head share one commit status, which this one no longer affects.
        let is_at_head = |tracked: &Tracked| tracked.is_open() && tracked.status.head_commit == head;
        if !store.requests.get(&number).is_some_and(is_at_head) && was_open {
            for other in store.requests.values_mut().filter(|other| is_at_head(other)) {
                other.status.report.status_hash = None;
            }
        }
    }
    // A pull request that affects no Workspace only needs its status, so it does not count against the limit. A fork
    // always counts, because anyone can open one.
    let tracked = Vec::from_iter(store.open());
    let previewed = tracked
        .iter()
        .filter(|tracked| tracked.status.fork || tracked.status.workspaces.iter().any(is_followed))
        .count();
    let used = if tracked.len() < MAX_TRACKED {
        previewed
    } else {
        usize::MAX
    };
    let (new, excess) = select(open.into_values().collect(), settings, used);
    for request in new {
        store.create(task, repository, request.number).await?;
        if let Some(tracked) = store.requests.get_mut(&request.number) {
            update(task, spec, host, targets, tracked, request).await?;
        }
    }
    // Each new merge is read, or else one earlier merge. An apply reads its reviews again in any case.
    let requests = store.requests.values_mut();
    let mut waiting = Vec::from_iter(requests.filter(|tracked| can_use_reviews(targets, tracked)));
    waiting.sort_by_key(|tracked| tracked.reviews_read_at);
    for (index, tracked) in waiting.into_iter().enumerate() {
        if index == 0 || tracked.reviews_read_at.is_none() {
            read_reviews(host, targets, tracked).await?;
        }
    }
    connection.excess = excess;
    Ok(())
}

/// A closed pull request can be reopened and merged between two polls, so that no listing contains it.
fn may_be_merged(tracked: &Tracked) -> bool {
    let status = &tracked.status;
    status.state == PullRequestState::Closed
        && !tracked.is_state_current
        && status.workspaces.iter().any(is_followed)
}

/// The pull requests to start tracking, and how many more exceed the limit. Forks come last, because anyone can open them.
fn select(
    mut requests: Vec<Request>,
    settings: &PullRequestSettings,
    tracked: usize,
) -> (Vec<Request>, usize) {
    requests.retain(|request| {
        (!request.draft || settings.drafts) && (!request.fork || settings.forks != ForkPolicy::Never)
    });
    requests.sort_by_key(|request| (request.fork, Reverse(request.number)));
    let limit = usize::try_from(settings.max_open).unwrap_or(0);
    let mut free = limit.saturating_sub(tracked);
    let total = requests.len();
    requests.retain(|request| {
        // Half of the places are reserved for the repository's own branches.
        let is_admitted = free > if request.fork { limit.div_ceil(2) } else { 0 };
        free -= usize::from(is_admitted);
        is_admitted
    });
    let excess = total - requests.len();
    (requests, excess)
}

async fn update(
    task: &Task,
    spec: &RepositorySpec,
    host: &Host,
    targets: &Targets,
    tracked: &mut Tracked,
    request: Request,
) -> Result<(), PollError> {
    let status = &tracked.status;
    let has_moved =
        (&status.head_commit, &status.target_branch) != (&request.head_commit, &request.target_branch);
    let mut merge_base = status.merge_base.clone();
    if request.state == PullRequestState::Open
        && (has_moved || merge_base.is_none() || request.merge_base.is_some())
    {
        merge_base = match host.merge_base(&request).await {
            // The branches have no common commit, or Gitea has not computed it yet.
            Err(error) if error.kind == HostErrorKind::Rejected || spec.provider == GitProvider::Gitea => {
                None
            }
            found => Some(found?),
        };
    }
    // The approvals are gone before the status says so, and before the pull request can be reopened.
    if request.state == PullRequestState::Closed && status.state != PullRequestState::Closed {
        tracked.withdraw_approvals(task).await?;
        withdraw_reviews(&mut tracked.status);
    }
    tracked.is_state_current = true;
    let status = &mut tracked.status;
    if status.head_commit != request.head_commit {
        for entry in &mut status.workspaces {
            entry.allowed_by = None;
        }
    }
    let is_merged_now = request.state == PullRequestState::Merged && status.state != request.state;
    status.closed_at = (request.state != PullRequestState::Open).then(|| status_time(Timestamp::now()));
    status.title = format!("{:.MAX_TITLE_CHARS$}", escape_line(&request.title));
    status.url = format!("{:.1000}", escape_line(&request.url));
    (status.repository_url, status.api_url) = (spec.url.clone(), spec.api_url.clone());
    (status.state, status.draft, status.fork) = (request.state, request.draft, request.fork);
    (status.author, status.target_branch) = (request.author, request.target_branch);
    (status.head_commit, status.merge_base) = (request.head_commit, merge_base);
    status.merge_commit = request.merge_commit;
    if is_merged_now {
        restore_after_merge(status, has_moved);
        request_fetch(task, targets, tracked).await;
    }
    Ok(())
}

/// The host retains its reviews. They count only if they follow the report of a plan, so each plan must be reported again.
fn withdraw_reviews(status: &mut PullRequestStatus) {
    for entry in &mut status.workspaces {
        for plan in entry.plan.iter_mut().chain(&mut entry.earlier_plans) {
            plan.published_at = None;
        }
    }
}

/// Asks the Workspaces that a merge affects to fetch it now. If that fails, they find it with their next poll.
async fn request_fetch(task: &Task, targets: &Targets, tracked: &Tracked) {
    let Some(commit) = tracked.status.merge_commit.as_deref() else {
        return;
    };
    for entry in tracked.followed() {
        let target = targets.by_name.get(&entry.name);
        if target.is_some_and(|target| target.flux.is_none() && target.commit() != Some(commit)) {
            let key = WorkspaceKey::new(&entry.name, None, &task.namespace);
            if let Err(error) = annotate(task.context(), &key, CHECK_SOURCE, Some(commit)).await {
                tracing::warn!(%error, "failed to request a fetch after a merge");
            }
        }
    }
}

fn can_use_reviews(targets: &Targets, tracked: &Tracked) -> bool {
    let entries = tracked.followed();
    let mut workspaces = entries.filter_map(|entry| targets.by_name.get(&entry.name));
    tracked.status.state == PullRequestState::Merged
        && workspaces.any(|target| target.workspace.spec.approval.pull_request_reviews.is_some())
}

async fn read_reviews(host: &Host, targets: &Targets, tracked: &mut Tracked) -> Result<(), HostError> {
    let mut reviews = match host.reviews(tracked.object.spec.number).await {
        Err(error) if error.kind == HostErrorKind::Rejected => {
            tracing::warn!(%error, "failed to read the reviews of a pull request");
            Vec::new()
        }
        reviews => reviews?,
    };
    // Anyone may review a public repository, so the limit drops those that no Workspace lists.
    let targets = targets.by_name.values();
    let requirements = targets.flat_map(|target| &target.workspace.spec.approval.pull_request_reviews);
    let listed = Vec::from_iter(requirements.flat_map(|requirement| &requirement.users));
    reviews.sort_by_key(|review| !listed.contains(&&review.user.id));
    reviews.truncate(MAX_REVIEWS);
    (tracked.status.reviews, tracked.reviews_read_at) = (reviews, Some(Timestamp::now()));
    Ok(())
}
