//! When a Workspace polls its source, and which lookup of another Workspace it may use. Pure.
//!
//! A *lookup* asks a Git server or a registry which revision a reference names. Hundreds of Workspaces can have the
//! same source, so they share lookups instead of each asking the server.
//!
//! A shared answer must not be too old. An *event* is something after which a Workspace needs a new answer. Most events
//! concern one Workspace, such as an edit of its spec or variables, and it then makes its own lookup. Two are common to
//! many Workspaces, which can then share: the poll of a source, and a push that a webhook reports.
//!
//! A lookup counts only if it began after the latest event. Both times come from the monotonic clock of this process,
//! and an event counts from when the process has read it. So neither the API server's timestamps nor another replica's
//! clock matter.

use std::time::Duration;

use ashlar_api::{CHECK_SOURCE, Workspace};
use ashlar_clock::Instant;
use ashlar_controller_model::reporting::time::spec_duration;
use jiff::{SignedDuration, Timestamp};
use kube::ResourceExt;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

const PUSH_PREFIX: &str = "push-";
/// The age limit of a shared lookup. A Workspace that was busy during a poll or push must not start on a commit that
/// was reverted long ago.
const MAX_AGE: Duration = Duration::from_secs(60);
/// The default and the minimum of a source's `interval`.
const DEFAULT_POLL_SECONDS: u64 = 300;
const MIN_POLL_SECONDS: u64 = 30;
/// The part of the interval over which the first polls after a restart are spread.
const RESTART_SPREAD: f64 = 0.9;

/// The value of `ashlar.dev/check-source` for all Workspaces that a push affects. `event` identifies the webhook's
/// report of the push. The time makes the value unique, so a process that reads it knows that this push has already
/// happened.
pub fn push_request(event: &str, now: Timestamp) -> String {
    format!("{PUSH_PREFIX}{event}-{}", now.as_nanosecond())
}

/// Whether the Workspace's last request to check its source was for this event.
pub fn has_push_request(workspace: &Workspace, event: &str) -> bool {
    let request = workspace.annotations().get(CHECK_SOURCE);
    request.is_some_and(|request| request.starts_with(&format!("{PUSH_PREFIX}{event}-")))
}

type Hash = [u8; 32];

fn hash(value: &Value) -> Hash {
    Sha256::digest(value.to_string()).into()
}

/// One point in time, on the monotonic clock and on the wall clock.
pub(super) type Now = (Instant, Timestamp);

/// The events that one Workspace's next lookup must follow, and the schedule of its polls.
#[derive(Clone)]
pub(super) struct Lookups {
    /// `None` until this process has seen the Workspace.
    generation: Option<i64>,
    /// A hash of the source's URL and reference.
    source: Hash,
    /// The start of the poll schedule: polls are due at multiples of the interval from this time. Workspaces with the
    /// same source have the same origin, so that their polls coincide.
    origin: Timestamp,
    /// A hash of the namespace and of the *request*, which is the value of the annotation `ashlar.dev/check-source`.
    request: Hash,
    /// If the request is a push, when this process first read it from any Workspace.
    pushed_at: Option<Instant>,
    /// A hash of the variables, credentials and Operation.
    inputs: Option<Hash>,
    /// The fetched revision.
    revision: Option<String>,
    /// The time of the latest event.
    not_before: Instant,
    /// Whether an event since the last fetch concerns only this Workspace.
    has_own_event: bool,
    /// Whether the last fetch could use a lookup from before its start.
    pub(super) was_shared: bool,
    /// The start of the last fetch, if the next poll counts from it. If `None`, the next poll counts from
    /// `finished_at`.
    started_at: Option<Timestamp>,
    /// The end of the last fetch.
    pub(super) finished_at: Timestamp,
}

impl Lookups {
    pub(super) fn new((instant, now): Now) -> Self {
        Self {
            generation: None,
            source: Hash::default(),
            origin: now,
            request: Hash::default(),
            pushed_at: None,
            inputs: None,
            revision: None,
            not_before: instant,
            has_own_event: false,
            was_shared: false,
            started_at: None,
            finished_at: now,
        }
    }

    /// Notes the edits and requests in a Workspace that was read before `instant`. `others` has the `Lookups` of all
    /// other Workspaces.
    pub(super) fn note_object<'a>(
        &mut self,
        workspace: &Workspace,
        others: impl Iterator<Item = &'a Self> + Clone,
        (instant, now): Now,
    ) {
        self.note_request(workspace, others.clone(), instant);

        if self.generation != workspace.metadata.generation {
            self.note_spec(workspace, others, now);
        }
    }

    /// Notes a new value of `ashlar.dev/check-source`.
    fn note_request<'a>(
        &mut self,
        workspace: &Workspace,
        mut others: impl Iterator<Item = &'a Self>,
        instant: Instant,
    ) {
        let annotation = workspace.annotations().get(CHECK_SOURCE);
        let request = hash(&json!([workspace.metadata.namespace, annotation]));
        if self.request == request {
            return;
        }
        self.request = request;

        if annotation.is_some_and(|text| text.starts_with(PUSH_PREFIX)) {
            // A push annotates many Workspaces. It counts from when this process read the first of them.
            let peer = others.find(|other| other.request == request);
            self.pushed_at = peer.and_then(|peer| peer.pushed_at).or(Some(instant));
        } else {
            self.pushed_at = None;
            self.has_own_event |= self.generation.is_some();
        }
        self.not_before = self.not_before.max(self.pushed_at.unwrap_or(instant));
    }

    /// Notes a new generation. If the source is new, its polls join those of the Workspaces that already use
    /// it.
    fn note_spec<'a>(
        &mut self,
        workspace: &Workspace,
        mut others: impl Iterator<Item = &'a Self>,
        now: Timestamp,
    ) {
        let was_seen = self.generation.is_some();
        self.generation = workspace.metadata.generation;
        self.has_own_event |= was_seen;

        let (source, interval) = match (&workspace.spec.source.git, &workspace.spec.source.oci) {
            (Some(git), _) => (hash(&json!([git.url, git.reference])), &git.interval),
            (_, Some(oci)) => (hash(&json!([oci.url, oci.reference])), &oci.interval),
            _ => return,
        };
        if self.source == source {
            return;
        }
        self.source = source;

        let was_fetched = workspace.status.iter().any(|status| status.source.is_some());
        self.origin = match others.find(|other| other.source == source) {
            Some(peer) => peer.origin,
            None if was_fetched && !was_seen => first_poll_after_restart(&source, interval, now),
            None => now,
        };
    }

    /// Notes the variables, credentials and Operation, and the fetched revision.
    pub(super) fn note_inputs(&mut self, inputs: &Value, revision: Option<&String>, instant: Instant) {
        let inputs = hash(inputs);
        if self.inputs != Some(inputs) {
            self.has_own_event |= self.inputs.is_some();
            self.inputs = Some(inputs);
            self.not_before = instant;
        }

        // After a new revision, do not reuse an earlier lookup. It can name an older commit, especially if another
        // replica has fetched the new one.
        if self.revision.as_ref() != revision {
            self.revision = revision.cloned();
            self.not_before = instant;
        }
    }

    /// Notes the start of a fetch, and returns the time after which its lookup must begin. `interval` is the source's
    /// poll interval, or `None` if the fetch must not share a lookup.
    pub(super) fn start(&mut self, interval: Option<Duration>, (instant, now): Now) -> Instant {
        let has_own_event = std::mem::take(&mut self.has_own_event);
        let interval = if has_own_event { None } else { interval };
        self.was_shared = interval.is_some();

        // The next poll normally counts from the start of this fetch. If a poll becomes due during the fetch, another
        // fetch therefore follows immediately. With a slow server, that would repeat endlessly and prevent all plans.
        // So if this fetch already became due during the previous one, the next poll counts from its end.
        let is_on_schedule = interval.is_some_and(|interval| self.next_poll(interval) > self.finished_at);
        self.started_at = is_on_schedule.then_some(now);

        let accepted_age = match interval {
            Some(interval) => self.since_poll(interval, now).min(MAX_AGE),
            None => Duration::ZERO,
        };
        let oldest_accepted = instant.checked_sub(accepted_age).unwrap_or(instant);
        self.not_before = self.not_before.max(oldest_accepted);
        self.not_before
    }

    /// Notes that the result of the last fetch is not used. A poll that it served is due again. The next fetch makes its
    /// own lookup, because the events that [`Self::start`] has cleared are still unanswered.
    pub(super) fn discard(&mut self) {
        self.started_at = None;
        self.has_own_event = true;
    }

    /// Whether the last fetch shared the lookup for a push, and no other event has followed.
    pub(super) fn is_for_push(&self) -> bool {
        self.was_shared && self.pushed_at.is_some() && !self.has_own_event
    }

    /// The first poll of the source after the last fetch.
    pub(super) fn next_poll(&self, interval: Duration) -> Timestamp {
        let last = self.started_at.unwrap_or(self.finished_at);
        let until_poll = interval - self.since_poll(interval, last);
        last.checked_add(until_poll).unwrap_or(last)
    }

    /// How long before `time` the source's latest poll was due.
    fn since_poll(&self, interval: Duration, time: Timestamp) -> Duration {
        let period = SignedDuration::try_from(interval).unwrap_or_default().as_nanos();
        let since_origin = time.duration_since(self.origin).as_nanos();

        let remainder = since_origin.checked_rem_euclid(period).unwrap_or_default();
        Duration::from_nanos(remainder.try_into().unwrap_or_default())
    }
}

/// Spreads the first polls of different sources over their interval, by the first byte of their hash.
fn first_poll_after_restart(source: &Hash, interval: &str, now: Timestamp) -> Timestamp {
    let interval = spec_duration(interval, DEFAULT_POLL_SECONDS, MIN_POLL_SECONDS);
    let share = (f64::from(source[0]) + 1.0) / 256.0;
    now.checked_add(interval.mul_f64(RESTART_SPREAD * share))
        .unwrap_or(now)
}

#[cfg(test)]
mod tests;
