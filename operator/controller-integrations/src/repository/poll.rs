//! Brings the PullRequests up to date with the Git host.

use std::{cmp::Reverse, collections::BTreeMap};

use ashlar_api::{ForkPolicy, PullRequestSettings, PullRequestState, Repository};
use ashlar_clock::Instant;
use ashlar_githost::{Host, HostError, HostErrorKind, Request};

use super::{
    connection::Connection,
    failure::HostFailure,
    merged::is_followed,
    places::needs_place,
    store::{Store, Tracked},
    target::Targets,
    transition::{PollError, Recorder},
};
use crate::task::Task;

const MAX_TRACKED: usize = 500;
const MAX_REVIEWS: usize = 200;

pub(super) async fn run(
    task: &Task,
    repository: &Repository,
    connection: &mut Connection,
    targets: &mut Targets,
    store: &mut Store,
) -> kube::Result<()> {
    let started_at = Instant::now();
    let result = poll(task, repository, connection, targets, store).await;
    let is_answered = !matches!(result, Err(PollError::Host(_)));
    task.context().metrics().integrations.record_poll(is_answered);
    match result {
        Ok(()) => {
            connection.record_poll();
            let failures = store.requests.values().flat_map(|tracked| &tracked.failure);
            for failure in failures.filter(|failure| failure.is_recent() && failure.retry_at > started_at) {
                connection.poll_by(failure.retry_at);
            }
        }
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
    targets: &mut Targets,
    store: &mut Store,
) -> Result<(), PollError> {
    if let (Some(host), None) = (connection.host(), &connection.default_branch) {
        connection.default_branch = Some(host.default_branch().await?);
    }
    let Some(host) = connection.host() else {
        return Ok(());
    };
    let listed = host.open_requests().await?.into_iter();
    let mut open = BTreeMap::from_iter(listed.map(|request| (request.number, request)));
    let known = read_tracked(host, &mut open, store).await?;
    let mut seen = Vec::from_iter(open.values());
    seen.extend(known.values().flatten());
    read_branches(connection, targets, &seen).await?;

    let (Some(host), targets) = (connection.host(), &*targets) else {
        return Ok(());
    };
    let (spec, settings) = (&repository.spec, &repository.spec.pull_requests);
    let recorder = Recorder {
        task,
        spec,
        host,
        targets,
    };
    for (number, request) in known {
        let Some(tracked) = store.requests.get_mut(&number) else {
            continue;
        };
        let (was_open, head) = (tracked.is_open(), tracked.status.head_commit.clone());
        match request.filter(|request| !request.fork || settings.forks != ForkPolicy::Never) {
            Some(request) => recorder.update(tracked, request).await?,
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
    let used = store.open().filter(|tracked| needs_place(tracked)).count();
    let capacity = MAX_TRACKED.saturating_sub(store.open().count());
    let (new, excess) = select(open.into_values().collect(), settings, used, capacity);
    for request in new {
        store.create(task, repository, request.number).await?;
        if let Some(tracked) = store.requests.get_mut(&request.number) {
            recorder.update(tracked, request).await?;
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

/// Takes the tracked pull requests out of `open`, and reads those that it lacks. `None` means that one no longer exists.
async fn read_tracked(
    host: &Host,
    open: &mut BTreeMap<i64, Request>,
    store: &mut Store,
) -> Result<BTreeMap<i64, Option<Request>>, HostError> {
    let mut known = BTreeMap::new();
    for (number, tracked) in &mut store.requests {
        if let Some(request) = open.remove(number) {
            known.insert(*number, Some(request));
            continue;
        }
        // A listing can skip an entry if it changes between two pages, so only this answer closes a pull request.
        let was_open = tracked.status.state == PullRequestState::Open;
        if !was_open && !may_be_merged(tracked) {
            continue;
        }
        match host.request(*number).await {
            Ok(request)
                if was_open
                    || request
                        .as_ref()
                        .is_some_and(|found| found.state == PullRequestState::Merged) =>
            {
                known.insert(*number, request);
            }
            Ok(_) => (tracked.is_state_current, tracked.failure) = (true, None),
            Err(error) => HostFailure::record(&mut tracked.failure, error)?,
        }
    }
    Ok(known)
}

/// Updates the default branch and the commits that no Workspace reports, as far as the `requests` depend on them.
async fn read_branches(
    connection: &mut Connection,
    targets: &mut Targets,
    requests: &[&Request],
) -> Result<(), HostError> {
    let Some(host) = connection.host() else {
        return Ok(());
    };
    let reported = requests.iter().find_map(|request| request.default_branch.clone());
    let mut default_branch = connection.default_branch.clone();
    // Any other target can be the default branch under a new name.
    let has_other_target = requests
        .iter()
        .any(|request| Some(&request.target_branch) != default_branch.as_ref());
    if reported.is_some() {
        default_branch = reported;
    } else if has_other_target && targets.uses_default_branch {
        default_branch = Some(host.default_branch().await?);
    }
    targets.resolve_branches(default_branch.as_deref(), &connection.branch_commits);
    let mut commits = BTreeMap::new();
    for branch in targets.stalled_branches() {
        if requests.iter().any(|request| request.target_branch == branch) {
            let commit = host.branch_commit(&branch).await?;
            commits.extend(commit.map(|commit| (branch, commit)));
        }
    }
    targets.resolve_branches(default_branch.as_deref(), &commits);
    (connection.default_branch, connection.branch_commits) = (default_branch, commits);
    Ok(())
}

/// A closed pull request can be reopened and merged between two polls, so that no listing contains it.
fn may_be_merged(tracked: &Tracked) -> bool {
    let status = &tracked.status;
    status.state == PullRequestState::Closed
        && !tracked.is_state_current
        && status.workspaces.iter().any(is_followed)
}

/// The pull requests to start tracking, and how many more exceed a limit. Forks come last, because anyone can open them.
fn select(
    mut requests: Vec<Request>,
    settings: &PullRequestSettings,
    used_places: usize,
    mut capacity: usize,
) -> (Vec<Request>, usize) {
    requests.retain(|request| {
        (!request.draft || settings.drafts) && (!request.fork || settings.forks != ForkPolicy::Never)
    });
    requests.sort_by_key(|request| (request.fork, Reverse(request.number)));
    let limit = usize::try_from(settings.max_open).unwrap_or(0);
    let mut free = limit.saturating_sub(used_places);
    let total = requests.len();
    requests.retain(|request| {
        // Half of the places are reserved for the repository's own branches.
        let is_admitted = capacity > 0 && (!request.fork || free > limit.div_ceil(2));
        if is_admitted {
            (capacity, free) = (capacity - 1, free.saturating_sub(1));
        }
        is_admitted
    });
    let excess = total - requests.len();
    (requests, excess)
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
    (tracked.status.reviews, tracked.reviews_read_at) = (reviews, Some(ashlar_clock::now()));
    Ok(())
}
