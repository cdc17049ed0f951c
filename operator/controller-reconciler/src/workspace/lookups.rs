//! When a Workspace polls its source, and which lookup of another Workspace it may use. Pure.
//!
//! A lookup counts only if it began after the event that needs it. Both times come from the monotonic clock of this process, and an
//! event counts from when the process has read it, so neither the API server's timestamps nor another replica's clock matter.
//! Two events are common to many Workspaces: the poll of a source, and a push.

use std::time::Duration;

use ashlar_api::{CHECK_SOURCE, Workspace};
use ashlar_clock::Instant;
use ashlar_controller_model::time::spec_duration;
use jiff::{SignedDuration, Timestamp};
use kube::ResourceExt;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

const PUSH_PREFIX: &str = "push-";
/// A Workspace that was busy during a poll or push must not start on a commit that was reverted long ago.
const MAX_AGE: Duration = Duration::from_secs(60);

/// The value of `ashlar.dev/check-source` for all Workspaces of a push. The time makes it unique, so reading it proves that the push has happened.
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

/// One point in time on both clocks.
pub(super) type Now = (Instant, Timestamp);

#[derive(Clone)]
pub(super) struct Lookups {
    generation: Option<i64>,
    /// The URL and reference.
    source: Hash,
    /// All Workspaces of the source poll at multiples of their interval from this time.
    origin: Timestamp,
    /// The namespace and `ashlar.dev/check-source`.
    request: Hash,
    /// If the request is a push, when this process first read it from any Workspace.
    pushed_at: Option<Instant>,
    inputs: Option<Hash>,
    revision: Option<String>,
    /// The time of the latest event.
    not_before: Instant,
    /// Whether an event since the last fetch concerns only this Workspace.
    has_own_event: bool,
    /// Whether the last fetch could use a lookup from before its start.
    pub(super) was_shared: bool,
    /// The start of that fetch, if the next poll counts from it.
    started_at: Option<Timestamp>,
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

    /// Notes the edits and requests in a Workspace that was read before `instant`.
    pub(super) fn note_object<'a>(
        &mut self,
        workspace: &Workspace,
        mut others: impl Iterator<Item = &'a Self> + Clone,
        (instant, now): Now,
    ) {
        let is_known = self.generation.is_some();
        let annotation = workspace.annotations().get(CHECK_SOURCE);
        let request = hash(&json!([workspace.metadata.namespace, annotation]));
        if self.request != request {
            self.request = request;
            self.pushed_at = annotation.filter(|text| text.starts_with(PUSH_PREFIX)).map(|_| {
                let peer = others.clone().find(|other| other.request == request);
                peer.and_then(|peer| peer.pushed_at).unwrap_or(instant)
            });
            self.not_before = self.not_before.max(self.pushed_at.unwrap_or(instant));
            self.has_own_event |= is_known && self.pushed_at.is_none();
        }
        if self.generation == workspace.metadata.generation {
            return;
        }
        self.generation = workspace.metadata.generation;
        self.has_own_event |= is_known;
        let (source, interval) = match (&workspace.spec.source.git, &workspace.spec.source.oci) {
            (Some(git), _) => (hash(&json!([git.url, git.reference])), &git.interval),
            (_, Some(oci)) => (hash(&json!([oci.url, oci.reference])), &oci.interval),
            _ => return,
        };
        if self.source != source {
            // The first polls of different sources after a restart are spread over the interval.
            let is_resumed = !is_known && workspace.status.iter().any(|status| status.source.is_some());
            let share = if is_resumed {
                (f64::from(source[0]) + 1.0) / 256.0
            } else {
                0.0
            };
            let first = now.checked_add(spec_duration(interval, 300, 30).mul_f64(0.9 * share));
            let peer = others.find(|other| other.source == source);
            (self.source, self.origin) = (source, peer.map_or(first.unwrap_or(now), |peer| peer.origin));
        }
    }

    /// Notes the variables, credentials and Operation, and the fetched revision.
    pub(super) fn note_inputs(&mut self, inputs: &Value, revision: Option<&String>, instant: Instant) {
        let inputs = hash(inputs);
        if self.inputs != Some(inputs) {
            self.has_own_event |= self.inputs.is_some();
            (self.inputs, self.not_before) = (Some(inputs), instant);
        }
        // Any earlier lookup can have an older commit, especially if another replica has fetched this one.
        if self.revision.as_ref() != revision {
            (self.revision, self.not_before) = (revision.cloned(), instant);
        }
    }

    /// Starts a fetch, and returns the time after which its lookup must begin. `interval` is `None` if the lookup must be a new one.
    pub(super) fn start(&mut self, interval: Option<Duration>, (instant, now): Now) -> Instant {
        let has_own_event = std::mem::take(&mut self.has_own_event);
        let interval = interval.filter(|_| !has_own_event);
        self.was_shared = interval.is_some();
        // A poll that becomes due during a fetch follows it, but not twice in a row, or a slow server would prevent all plans.
        self.started_at = interval
            .filter(|interval| self.next_poll(*interval) > self.finished_at)
            .map(|_| now);
        let age = interval.map_or(Duration::ZERO, |interval| {
            self.since_poll(interval, now).min(MAX_AGE)
        });
        self.not_before = self.not_before.max(instant.checked_sub(age).unwrap_or(instant));
        self.not_before
    }

    pub(super) fn is_for_push(&self) -> bool {
        self.was_shared && self.pushed_at.is_some() && !self.has_own_event
    }

    pub(super) fn next_poll(&self, interval: Duration) -> Timestamp {
        let last = self.started_at.unwrap_or(self.finished_at);
        last.checked_add(interval - self.since_poll(interval, last))
            .unwrap_or(last)
    }

    fn since_poll(&self, interval: Duration, time: Timestamp) -> Duration {
        let period = SignedDuration::try_from(interval).unwrap_or_default().as_nanos();
        let nanos = time
            .duration_since(self.origin)
            .as_nanos()
            .checked_rem_euclid(period);
        Duration::from_nanos(nanos.and_then(|nanos| nanos.try_into().ok()).unwrap_or_default())
    }
}

#[cfg(test)]
mod tests;
