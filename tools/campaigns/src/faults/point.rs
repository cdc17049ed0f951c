//! Fault points: which fault is injected at which request. Pure.

use std::fmt;

use super::request::RequestId;
use super::workload::Workload;

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Fault {
    /// SIGKILL before the request reaches the API server.
    Kill,
    /// SIGSTOP until another replica or Job has taken over. The request reaches the API server only then.
    Pause,
    /// Like `pause`, but the write succeeds first and its response is delayed.
    PauseAfterWrite,
    /// The API server handles the request, and the connection closes without a response.
    LostResponse,
    /// A write is answered with 409. For a create, the reason is `AlreadyExists`.
    Conflict,
    /// A create is answered with 409 and the reason `Conflict`, as if the usage of a ResourceQuota could not be updated.
    QuotaConflict,
    /// The request is answered with 429.
    TooManyRequests,
    /// The request is answered with 500.
    ServerError,
    /// From this request on, watch events are delayed.
    StaleWatch,
}

impl Fault {
    /// Those that wait for a lease come first, so that a campaign does not end with them.
    pub(super) const ALL: [Self; 9] = [
        Self::Pause,
        Self::PauseAfterWrite,
        Self::Kill,
        Self::StaleWatch,
        Self::LostResponse,
        Self::Conflict,
        Self::QuotaConflict,
        Self::TooManyRequests,
        Self::ServerError,
    ];

    /// Whether another replica or Job has to take over.
    pub(super) fn interrupts(self) -> bool {
        matches!(self, Self::Kill | Self::Pause | Self::PauseAfterWrite)
    }

    fn applies_to(self, request: &RequestId) -> bool {
        match self {
            Self::QuotaConflict => request.is_create(),
            Self::Conflict | Self::PauseAfterWrite => !request.is_read(),
            Self::Kill
            | Self::Pause
            | Self::LostResponse
            | Self::TooManyRequests
            | Self::ServerError
            | Self::StaleWatch => true,
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = clap::ValueEnum::to_possible_value(self).ok_or(fmt::Error)?;
        f.pad(value.get_name())
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Point {
    pub(super) workload: Workload,
    pub(super) fault: Fault,
    pub(super) request: RequestId,
    /// Whether the user rotates the key or, without one, adds a resource during the fault. The first approval does not
    /// cover that resource.
    pub(super) edits_spec: bool,
}

impl Point {
    /// Whether a paused process resumes only after its successor has finished, instead of at the takeover. The response
    /// to a journal write lets it call the provider, which does the most harm then.
    pub(super) fn resumes_late(&self) -> bool {
        (self.fault == Fault::PauseAfterWrite && self.request.is_for("secrets/journal"))
            || self.delays_unfenced_write()
    }

    /// Whether the point pauses a process before it deletes the chunks in a list, or replaces an earlier state. Those
    /// Secrets have no fencing number of their own.
    pub(super) fn delays_unfenced_write(&self) -> bool {
        let request = &self.request;
        let is_unfenced = request.is_for("secrets/chunk") || request.is_for("secrets/history");
        self.workload.is_encrypted()
            && self.fault == Fault::Pause
            && is_unfenced
            && (request.is_list() || request.label.starts_with("PUT "))
    }
}

impl fmt::Display for Point {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, {} at {}", self.workload, self.fault, self.request)
    }
}

/// Every fault at every request to which it applies.
pub(super) fn enumerate(workload: Workload, requests: &[RequestId]) -> Vec<Point> {
    let points_of = |fault: Fault| {
        let requests = requests.iter().filter(move |request| fault.applies_to(request));
        requests.enumerate().map(move |(index, request)| Point {
            workload,
            fault,
            request: request.clone(),
            edits_spec: fault.interrupts() && index % 2 == 1,
        })
    };
    Fault::ALL.into_iter().flat_map(points_of).collect()
}
