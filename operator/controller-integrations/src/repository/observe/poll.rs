//! Brings the PullRequests up to date with the Git host.
//!
//! A pull request is *tracked* if it has a PullRequest object. A poll lists the open pull requests, updates the tracked
//! ones, and creates objects for new ones.
//!
//! A *report* here is the host's description of one pull request. The *targets* are the Workspaces that the Repository
//! previews. A *place* is one of the `spec.pullRequests.maxOpen` slots for pull requests that get previews.

use std::{cmp::Reverse, collections::BTreeMap};

use ashlar_api::{ForkPolicy, PullRequestSettings, PullRequestState, Repository};
use ashlar_clock::Instant;
use ashlar_githost::{Host, HostError, HostErrorKind, Request};

use super::host_report::{PollError, Recorder};
use crate::{
    repository::{
        connection::Connection,
        model::{
            failure::HostFailure, memory::Memory, places::needs_place, request::TrackedRequest,
            target::Targets,
        },
        store,
    },
    task::Task,
};

const MAX_TRACKED: usize = 500;
const MAX_REVIEWS: usize = 200;

pub(super) async fn run(
    task: &Task,
    repository: &Repository,
    connection: &mut Connection,
    targets: &mut Targets,
    memory: &mut Memory,
) -> kube::Result<()> {
    let started_at = Instant::now();
    let result = poll(task, repository, connection, targets, memory).await;
    let is_answered = !matches!(result, Err(PollError::Host(_)));
    task.context().metrics().integrations.record_poll(is_answered);

    match result {
        Ok(()) => {
            connection.record_poll();
            let failures = memory.requests.values().flat_map(|tracked| &tracked.host.failure);
            for failure in failures.filter(|failure| failure.is_recent() && failure.retry_at > started_at) {
                connection.poll_by(failure.retry_at);
            }
        }
        Err(PollError::Host(error)) => connection.record_failure(&error),
        Err(PollError::Api(error)) => {
            // Count this as a poll. The worker retries a failed step within seconds, and a lasting error such as a full
            // quota would otherwise poll the host each time.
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
    memory: &mut Memory,
) -> Result<(), PollError> {
    if let (Some(host), None) = (connection.host(), &connection.default_branch) {
        connection.default_branch = Some(host.default_branch().await?);
    }
    let Some(host) = connection.host() else {
        return Ok(());
    };

    let listed = host.open_requests().await?.into_iter();
    let mut untracked: BTreeMap<i64, Request> = listed.map(|report| (report.number, report)).collect();
    let known = read_tracked(host, &mut untracked, memory).await?;

    let reports: Vec<&Request> = untracked.values().chain(known.values().flatten()).collect();
    read_branches(connection, targets, &reports).await?;

    // `read_branches` needed the connection mutably, so the host is borrowed again.
    let Some(host) = connection.host() else {
        return Ok(());
    };
    let recorder = Recorder {
        task,
        spec: &repository.spec,
        host,
        targets,
    };
    for (number, report) in known {
        update_known(&recorder, memory, number, report).await?;
    }
    let excess = add_new(&recorder, repository, memory, untracked.into_values().collect()).await?;
    read_due_reviews(host, targets, memory).await?;

    connection.excess = excess;
    Ok(())
}

/// Updates a tracked pull request from its report. Removes its PullRequest if `report` is `None`, which means that the
/// pull request no longer exists, or if it comes from a fork and forks are not allowed.
async fn update_known(
    recorder: &Recorder<'_>,
    memory: &mut Memory,
    number: i64,
    report: Option<Request>,
) -> Result<(), PollError> {
    let open_head = |memory: &Memory| {
        let tracked = memory.requests.get(&number).filter(|tracked| tracked.is_open());
        tracked.map(|tracked| tracked.status.head_commit.clone())
    };
    let head_before = open_head(memory);

    let allows_forks = recorder.spec.pull_requests.forks != ForkPolicy::Never;
    match (memory.requests.get_mut(&number), report) {
        (Some(tracked), Some(report)) if allows_forks || !report.fork => {
            recorder.record(tracked, report).await?
        }
        _ => store::remove(recorder.task, memory, number).await?,
    }

    // The pull request was closed or has a new head, but the host may still show its commit status on the old head.
    // Other pull requests with that head must therefore post their status again.
    if let Some(head) = head_before
        && open_head(memory).as_ref() != Some(&head)
    {
        memory.outdate_statuses_of(&head);
    }
    Ok(())
}

/// Starts tracking those of the `reports` that are within the limits, and returns how many are not.
async fn add_new(
    recorder: &Recorder<'_>,
    repository: &Repository,
    memory: &mut Memory,
    reports: Vec<Request>,
) -> Result<usize, PollError> {
    let used_places = memory.open().filter(|tracked| needs_place(tracked)).count();
    let capacity = MAX_TRACKED.saturating_sub(memory.open().count());
    let (admitted, excess) = select(reports, &repository.spec.pull_requests, used_places, capacity);

    for report in admitted {
        let tracked = store::create(recorder.task, repository, report.number).await?;
        let tracked = memory
            .requests
            .entry(report.number)
            .insert_entry(tracked)
            .into_mut();
        recorder.record(tracked, report).await?;
    }
    Ok(excess)
}

/// Reads the reviews of the merged pull requests whose reviews can approve a plan and have never been read. If there
/// are none, refreshes only the pull request whose reviews were read longest ago. This is enough, because the reviews
/// are read again before an apply.
async fn read_due_reviews(host: &Host, targets: &Targets, memory: &mut Memory) -> Result<(), HostError> {
    let requests = memory.requests.values_mut();
    let mut waiting: Vec<_> = requests
        .filter(|tracked| can_use_reviews(targets, tracked))
        .collect();
    waiting.sort_by_key(|tracked| tracked.host.reviews_read_at);

    for (index, tracked) in waiting.into_iter().enumerate() {
        if index == 0 || tracked.host.reviews_read_at.is_none() {
            read_reviews(host, targets, tracked).await?;
        }
    }
    Ok(())
}

/// Returns the host's reports of the tracked pull requests. Each report is moved out of the listing `open`, or
/// requested individually if the listing lacks it. A report is `None` if the pull request no longer exists.
async fn read_tracked(
    host: &Host,
    open: &mut BTreeMap<i64, Request>,
    memory: &mut Memory,
) -> Result<BTreeMap<i64, Option<Request>>, HostError> {
    let mut known = BTreeMap::new();
    for (number, tracked) in &mut memory.requests {
        if let Some(request) = open.remove(number) {
            known.insert(*number, Some(request));
            continue;
        }

        // The listing lacks this pull request, but a listing can skip an entry that changes between two pages. The pull
        // request therefore counts as closed only after an individual query confirms it.
        let was_open = tracked.status.state == PullRequestState::Open;
        if !was_open && !may_be_merged(tracked) {
            continue;
        }

        let is_merged = |report: &Request| report.state == PullRequestState::Merged;
        match host.request(*number).await {
            Ok(report) if was_open || report.as_ref().is_some_and(is_merged) => {
                known.insert(*number, report);
            }
            Ok(_) => {
                tracked.host.is_state_current = true;
                tracked.host.failure = None;
            }
            Err(error) => HostFailure::record(&mut tracked.host.failure, error, Instant::now())?,
        }
    }
    Ok(known)
}

/// Updates the name of the default branch, and the latest commits of the *stalled* branches that `requests` target. A
/// branch is stalled if a Workspace has stopped fetching it, so its commit must be read from the host.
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
    // If a pull request targets a branch other than the known default, the default branch may have been renamed.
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

    connection.default_branch = default_branch;
    connection.branch_commits = commits;
    Ok(())
}

/// Whether a closed pull request must be requested individually. It may have been reopened and merged between two
/// polls, and then appears in no listing.
fn may_be_merged(tracked: &TrackedRequest) -> bool {
    let status = &tracked.status;
    status.state == PullRequestState::Closed
        && !tracked.host.is_state_current
        && tracked.followed().next().is_some()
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
        // A fork is admitted only while more than half of the places are free. A pull request from the repository's own
        // branches needs no free place to be tracked, and waits for one later.
        let is_admitted = capacity > 0 && (!request.fork || free > limit.div_ceil(2));
        if is_admitted {
            capacity -= 1;
            free = free.saturating_sub(1);
        }
        is_admitted
    });

    let excess = total - requests.len();
    (requests, excess)
}

fn can_use_reviews(targets: &Targets, tracked: &TrackedRequest) -> bool {
    let entries = tracked.followed();
    let mut workspaces = entries.filter_map(|entry| targets.by_name.get(&entry.name));
    tracked.is_merged()
        && workspaces.any(|target| target.workspace.spec.approval.pull_request_reviews.is_some())
}

async fn read_reviews(host: &Host, targets: &Targets, tracked: &mut TrackedRequest) -> Result<(), HostError> {
    let mut reviews = match host.reviews(tracked.object.spec.number).await {
        Err(error) if error.kind == HostErrorKind::Rejected => {
            tracing::warn!(%error, "failed to read the reviews of a pull request");
            Vec::new()
        }
        reviews => reviews?,
    };

    // Anyone may review a public repository. Sort the reviewers that a Workspace lists first, so that the
    // limit drops the others.
    let targets = targets.by_name.values();
    let requirements = targets.flat_map(|target| &target.workspace.spec.approval.pull_request_reviews);
    let listed = requirements
        .flat_map(|requirement| &requirement.users)
        .collect::<Vec<_>>();
    reviews.sort_by_key(|review| !listed.contains(&&review.user.id));
    reviews.truncate(MAX_REVIEWS);

    tracked.status.reviews = reviews;
    tracked.host.reviews_read_at = Some(ashlar_clock::now());
    Ok(())
}
