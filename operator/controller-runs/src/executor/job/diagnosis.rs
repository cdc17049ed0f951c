//! Explains why a Job has no Pod, or why its Pod does not run. It serves the Jobs of both runs and checks. Pure.

use ashlar_api::{escape_line, truncate_to};
use jiff::SignedDuration;
use k8s_openapi::api::{
    core::v1::{ContainerState, PodStatus},
    events::v1::Event,
};

/// How long a Job can be without a Pod before it counts as failed.
const POD_CREATION_TIMEOUT: SignedDuration = SignedDuration::from_secs(60);
const NO_POD: &str = "it has no Pod. The Job was deleted, or its Pod was rejected; see the FailedCreate events in the namespace";
/// The size limit of a reason and message that are quoted from Kubernetes.
const MAX_QUOTE_BYTES: usize = 500;
/// The same for a rejection. That of a quota lists each resource three times, and is parsed.
const MAX_REJECTION_BYTES: usize = 2000;
/// The reasons of a waiting container that count as a failure to start.
const START_ERRORS: [&str; 5] = [
    "ImagePullBackOff",
    "ErrImageNeverPull",
    "InvalidImageName",
    "CreateContainerConfigError",
    "CreateContainerError",
];

/// What the Events of a Job report about its Pod.
pub enum PodCreation {
    Unknown,
    /// Holds the API server's error. The Job controller tries again.
    Rejected(String),
    Succeeded,
}

impl PodCreation {
    pub fn of(events: &[Event]) -> Self {
        let latest = |reason: &str| {
            let matching = events
                .iter()
                .filter(|event| event.reason.as_deref() == Some(reason));
            matching.max_by_key(|event| event.metadata.creation_timestamp.as_ref().map(|time| time.0))
        };
        match (latest("SuccessfulCreate"), latest("FailedCreate")) {
            (Some(_), _) => Self::Succeeded,
            (None, Some(event)) => Self::rejected(event.note.as_deref().unwrap_or_default()),
            (None, None) => Self::Unknown,
        }
    }

    pub(super) fn rejected(cause: &str) -> Self {
        Self::Rejected(bounded_line(cause, MAX_REJECTION_BYTES))
    }

    /// The problem of a Job of this age that has no Pod. Returns `None` while the Pod can still be created.
    pub fn problem(&self, age: SignedDuration) -> Option<String> {
        match self {
            Self::Succeeded => Some("its Pod was deleted".to_owned()),
            // The Job controller tries again, and an admission webhook may be back by then.
            _ if age < POD_CREATION_TIMEOUT => None,
            Self::Rejected(cause) => Some(format!("it has no Pod ({cause})")),
            Self::Unknown => Some(NO_POD.to_owned()),
        }
    }
}

/// The state of a container or init container. It is empty until the kubelet reports one.
pub fn container_state(status: &PodStatus, name: &str) -> ContainerState {
    let lists = status
        .container_statuses
        .iter()
        .chain(&status.init_container_statuses);
    let container = lists.flatten().find(|container| container.name == name);
    container
        .and_then(|container| container.state.clone())
        .unwrap_or_default()
}

pub fn is_out_of_memory(state: &ContainerState) -> bool {
    state.terminated.as_ref().and_then(|end| end.reason.as_deref()) == Some("OOMKilled")
}

/// The error that prevents a container from starting.
pub fn start_error(state: &ContainerState) -> Option<String> {
    let waiting = state.waiting.clone()?;
    let is_error = START_ERRORS.contains(&waiting.reason.as_deref()?);
    is_error.then(|| quote(waiting.reason, waiting.message))
}

pub fn has_ended(status: &PodStatus) -> bool {
    matches!(status.phase.as_deref(), Some("Failed" | "Succeeded"))
}

/// Why the kubelet, the scheduler or a node drain has evicted the Pod, if one of them has.
pub(super) fn eviction(status: &PodStatus) -> Option<String> {
    if status.reason.as_deref() == Some("Evicted") {
        return Some(quote(None, status.message.clone()));
    }

    let mut conditions = status.conditions.iter().flatten();
    let disruption =
        conditions.find(|condition| condition.type_ == "DisruptionTarget" && condition.status == "True")?;
    Some(quote(disruption.reason.clone(), disruption.message.clone()))
}

/// A failure of the Pod as a whole, such as an eviction.
pub fn pod_failure(status: &PodStatus) -> Option<String> {
    if status.phase.as_deref() != Some("Failed") || status.reason.is_none() {
        return None;
    }

    let cause = quote(status.reason.clone(), status.message.clone());
    Some(format!("its Pod failed ({cause})"))
}

/// Describes a Pod that has been pending for too long.
pub fn pending_for(status: &PodStatus, duration: SignedDuration) -> String {
    let mut conditions = status.conditions.iter().flatten();
    let Some(unmet) = conditions.find(|condition| condition.status == "False") else {
        return format!("its Pod was pending for {duration:#}");
    };

    let cause = quote(unmet.reason.clone(), unmet.message.clone());
    format!("its Pod was pending for {duration:#} ({cause})")
}

/// Formats a reason and a message from Kubernetes as one bounded line.
pub fn quote(reason: Option<String>, message: Option<String>) -> String {
    let parts: Vec<_> = reason.into_iter().chain(message).collect();
    bounded_line(&parts.join(": "), MAX_QUOTE_BYTES)
}

fn bounded_line(text: &str, max_bytes: usize) -> String {
    truncate_to(escape_line(text.trim()).trim_end_matches('.'), max_bytes)
}
