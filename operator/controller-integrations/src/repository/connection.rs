//! The client with which a Repository's background task calls the Git host, and the schedule of its polls.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{Repository, RepositorySpec};
use ashlar_clock::Instant;
use ashlar_controller_model::{reporting::time::spec_duration, settings::inputs::ObjectData};
use ashlar_controller_reconciler::policy::Problem;
use ashlar_githost::{Host, HostError};
use ashlar_sources::ApiClient;
use jiff::Timestamp;

use super::model::failure::host_problem;
use crate::task::Task;

/// The shortest time between two polls, so that a burst of webhooks causes only a few.
const MIN_POLL_SPACING: Duration = Duration::from_millis(500);
const MAX_BACKOFF: Duration = Duration::from_secs(300);
/// After this many doublings of one second, the backoff exceeds [`MAX_BACKOFF`].
const MAX_BACKOFF_DOUBLINGS: u32 = 9;
/// A backoff lasts for at most this many poll intervals.
const MAX_BACKOFF_INTERVALS: u32 = 4;
const DEFAULT_INTERVAL_SECONDS: u64 = 60;
const MIN_INTERVAL_SECONDS: u64 = 1;

/// What a Repository's task knows about its host. It is reset when the Secret changes.
pub(super) struct Connection {
    /// The data of the Secret, and the client that uses it.
    client: Option<(ObjectData, Host)>,
    pub(super) interval: Duration,
    last_poll: Option<Instant>,
    next_poll: Instant,
    /// The end of a `Retry-After` period, which no event shortens.
    not_before: Instant,
    /// The Repository's `status.lastEventAt` as it was last seen. Another value means that a webhook has arrived.
    last_event: Option<Timestamp>,
    /// The number of failed requests since the last success, which determines the backoff.
    failures: u32,
    /// Why the Secret is unusable, or why the last request failed. While this is set, the only requests are polls.
    pub(super) problem: Option<Problem>,
    /// Whether a webhook caused the current poll.
    pub(super) is_prompted: bool,
    pub(super) default_branch: Option<String>,
    /// The latest commit of each branch that a stalled Workspace follows. A stalled Workspace has stopped fetching its
    /// source, so the commit cannot be read from its status.
    pub(super) branch_commits: BTreeMap<String, String>,
    /// The name of another Repository in the namespace that posts a commit status with the same name. The two would
    /// overwrite each other's status.
    pub(super) rival: Option<String>,
    /// Why the host rejected the last request for a merge queue.
    pub(super) queue_problem: Option<String>,
    /// How many open pull requests are not tracked because of a limit.
    pub(super) excess: usize,
}

pub(super) fn connect(
    http: &ApiClient,
    spec: &RepositorySpec,
    secret: &ObjectData,
) -> Result<Host, HostError> {
    let api_url = spec.api_url.as_deref();
    Host::new(http.clone(), spec.provider, &spec.url, api_url, secret)
}

impl Connection {
    pub(super) fn new(repository: &Repository) -> Self {
        Self {
            client: None,
            interval: spec_duration(
                &repository.spec.pull_requests.interval,
                DEFAULT_INTERVAL_SECONDS,
                MIN_INTERVAL_SECONDS,
            ),
            last_poll: None,
            next_poll: Instant::now(),
            not_before: Instant::now(),
            last_event: None,
            failures: 0,
            problem: None,
            is_prompted: false,
            default_branch: None,
            branch_commits: BTreeMap::new(),
            rival: None,
            queue_problem: None,
            excess: 0,
        }
    }

    /// Replaces the client if the Secret has changed, and schedules a poll if any replica has recorded a new webhook.
    /// Returns whether the client was replaced.
    pub(super) async fn update(&mut self, task: &Task, repository: &Repository) -> bool {
        let spec = &repository.spec;
        if spec.suspend {
            return false;
        }
        let Some(reference) = &spec.secret_ref else {
            return false;
        };

        let secret = task.secret(&reference.name, "spec.secretRef").await;
        let is_new = match (&secret, &self.client) {
            (Ok(secret), Some((known, _))) => secret != known,
            _ => true,
        };
        if is_new {
            let client = secret.and_then(|secret| {
                let host =
                    connect(&task.services.http, spec, &secret).map_err(|error| host_problem(&error))?;
                Ok((secret, host))
            });
            *self = Self {
                problem: client.as_ref().err().cloned(),
                client: client.ok(),
                ..Self::new(repository)
            };
        }

        let status = repository.status.as_ref();
        let event = status.and_then(|status| Some(status.last_event_at.as_ref()?.0));
        if self.last_event != event {
            self.last_event = event;
            self.poll_soon();
            self.is_prompted = true;
        }
        is_new
    }

    pub(super) fn host(&self) -> Option<&Host> {
        self.client.as_ref().map(|(_, host)| host)
    }

    /// The client, if a poll has succeeded and no request has failed since.
    pub(super) fn healthy_host(&self) -> Option<&Host> {
        let is_healthy = self.problem.is_none() && self.last_poll.is_some();
        if is_healthy { self.host() } else { None }
    }

    /// Schedules a poll for the earliest time that the spacing of polls allows.
    pub(super) fn poll_soon(&mut self) {
        let earliest = self
            .last_poll
            .map_or_else(Instant::now, |last| last + MIN_POLL_SPACING);
        self.next_poll = self.next_poll.min(earliest);
    }

    /// Schedules a poll for `time` at the latest.
    pub(super) fn poll_by(&mut self, time: Instant) {
        self.next_poll = self.next_poll.min(time);
    }

    pub(super) fn poll_at(&self) -> Instant {
        self.next_poll.max(self.not_before)
    }

    pub(super) fn is_poll_due(&self) -> bool {
        self.poll_at() <= Instant::now()
    }

    pub(super) fn record_poll(&mut self) {
        let now = Instant::now();
        self.last_poll = Some(now);
        self.next_poll = now + self.interval;
        self.problem = None;
    }

    /// Resets the backoff. Call this once all requests that were due have succeeded.
    pub(super) fn record_success(&mut self) {
        self.failures = 0;
    }

    pub(super) fn record_failure(&mut self, error: &HostError) {
        let now = Instant::now();
        self.failures = self.failures.saturating_add(1);
        let backoff = Duration::from_secs(1 << self.failures.min(MAX_BACKOFF_DOUBLINGS));
        self.last_poll = Some(now);
        self.next_poll = now
            + backoff
                .min(MAX_BACKOFF)
                .min(MAX_BACKOFF_INTERVALS * self.interval);
        self.not_before = now + error.retry_after.unwrap_or_default();

        let earlier_problem = self.problem.replace(host_problem(error));
        if earlier_problem.is_none() {
            tracing::warn!(%error, "a request to the Git host failed");
        }
    }
}
