//! Fault points: which fault is injected at which request. Pure.

use std::fmt;

use sha2::{Digest as _, Sha256};

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Fault {
    /// SIGKILL before the request reaches the API server.
    Kill,
    /// SIGSTOP until another replica has taken over. The request reaches the API server only then.
    Pause,
    /// Like `pause`, but the write succeeds first and its response is delayed.
    PauseAfterWrite,
    /// The API server handles the request, and the connection closes without a response.
    LostResponse,
    /// A write is answered with 409.
    Conflict,
    /// The request is answered with 429.
    TooManyRequests,
    /// The request is answered with 500.
    ServerError,
    /// From this request on, watch events are delayed.
    StaleWatch,
}

impl Fault {
    /// Those that wait for a lease come first, so that a campaign does not end with them.
    pub(super) const ALL: [Self; 8] = [
        Self::Pause,
        Self::PauseAfterWrite,
        Self::Kill,
        Self::StaleWatch,
        Self::LostResponse,
        Self::Conflict,
        Self::TooManyRequests,
        Self::ServerError,
    ];

    /// Whether another replica has to take over.
    pub(super) fn interrupts(self) -> bool {
        matches!(self, Self::Kill | Self::Pause | Self::PauseAfterWrite)
    }

    fn applies_to(self, request: &RequestId) -> bool {
        !matches!(self, Self::Conflict | Self::PauseAfterWrite) || !request.label.starts_with("GET ")
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = clap::ValueEnum::to_possible_value(self).ok_or(fmt::Error)?;
        f.pad(value.get_name())
    }
}

/// Identifies a request across runs, although concurrent requests change their order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RequestId {
    /// Such as `PUT secrets/journal`.
    pub(super) label: String,
    /// Counts the requests with this label since the approval, from 1.
    pub(super) occurrence: usize,
}

impl RequestId {
    /// The ID of a request that follows `earlier`.
    pub(super) fn after(earlier: &[Self], label: String) -> Self {
        let occurrence = earlier.iter().filter(|request| request.label == label).count() + 1;
        Self { label, occurrence }
    }

    pub(super) fn writes_lock(&self) -> bool {
        self.label.contains("leases/lock") && !self.label.starts_with("GET ")
    }
}

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} #{}", self.label, self.occurrence)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Point {
    pub(super) fault: Fault,
    pub(super) request: RequestId,
    /// Whether the user adds a resource during the fault. The first approval does not cover that resource.
    pub(super) edits_spec: bool,
}

impl Point {
    /// Whether a paused replica resumes only after its successor has completed the apply, instead of at the takeover. The
    /// response to a journal write lets a replica call the provider, which does the most harm then.
    pub(super) fn resumes_late(&self) -> bool {
        self.fault == Fault::PauseAfterWrite && self.request.label.ends_with("secrets/journal")
    }
}

impl fmt::Display for Point {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}", self.fault, self.request)
    }
}

/// Describes a request without the parts that differ between runs. Returns `None` for watches, discovery and the
/// replica's own Leases, which do not belong to an apply.
pub(super) fn label(method: &str, target: &str, body: &[u8]) -> Option<String> {
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let group_length = if path.starts_with("/apis/") { 4 } else { 3 };
    let segments: Vec<&str> = path.split('/').skip(group_length).collect();
    let segments = match segments.as_slice() {
        ["namespaces", _, rest @ ..] if !rest.is_empty() => rest,
        all => all,
    };
    let resource = *segments.first()?;
    let object: serde_json::Value = serde_json::from_slice(body).unwrap_or_default();
    let name = segments.get(1).copied().or(object["metadata"]["name"].as_str());
    let has_prefix = |prefix| name.is_some_and(|name| name.starts_with(prefix));
    let detail = match resource {
        _ if is_watch(query) => return None,
        "leases" if !has_prefix("lock-") => return None,
        "leases" if method == "PUT" && object["spec"]["holderIdentity"].is_null() => "/lock (release)",
        "leases" => "/lock",
        "secrets" if has_prefix("tfstate-") => "/state",
        "secrets" if has_prefix("ashlar-journal-") => "/journal",
        _ if segments.get(2) == Some(&"status") => "/status",
        _ if name.is_none() && method == "GET" => " (list)",
        _ => "",
    };
    Some(format!("{method} {resource}{detail}"))
}

pub(super) fn is_watch(target: &str) -> bool {
    target.split(['?', '&']).any(|part| part == "watch=true")
}

/// Every fault at every request to which it applies.
pub(super) fn enumerate(requests: &[RequestId]) -> Vec<Point> {
    let points_of = |fault: Fault| {
        let requests = requests.iter().filter(move |request| fault.applies_to(request));
        requests.enumerate().map(move |(index, request)| Point {
            fault,
            request: request.clone(),
            edits_spec: fault.interrupts() && index % 2 == 1,
        })
    };
    Fault::ALL.into_iter().flat_map(points_of).collect()
}

/// Selects `count` points of each fault. The choice depends only on the seed and the points.
pub(super) fn sample(mut points: Vec<Point>, count: usize, seed: u64) -> Vec<Point> {
    points.sort_by_cached_key(|point| Sha256::digest(format!("{seed}/{point}")));
    let of_fault = |fault| {
        points
            .iter()
            .filter(move |point| point.fault == fault)
            .take(count)
    };
    Fault::ALL.into_iter().flat_map(of_fault).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_omit_names_and_background_requests() {
        let leases = "/apis/coordination.k8s.io/v1/namespaces/p1/leases";
        let secrets = "/api/v1/namespaces/p1/secrets";
        let held = r#"{"spec": {"holderIdentity": "a"}}"#;
        let journal = r#"{"metadata": {"name": "ashlar-journal-default-p1"}}"#;
        for (method, collection, rest, body, expected) in [
            (
                "PUT",
                leases,
                "/lock-tfstate-p1?a=b",
                held,
                Some("PUT leases/lock"),
            ),
            (
                "PUT",
                leases,
                "/lock-tfstate-p1",
                "{}",
                Some("PUT leases/lock (release)"),
            ),
            ("PUT", leases, "/ashlar-member-1", held, None),
            ("GET", leases, "?labelSelector=a", "", None),
            ("POST", secrets, "?", journal, Some("POST secrets/journal")),
            (
                "GET",
                secrets,
                "/tfstate-default-p1",
                "",
                Some("GET secrets/state"),
            ),
            ("GET", secrets, "?labelSelector=a", "", Some("GET secrets (list)")),
            ("GET", secrets, "?&watch=true", "", None),
            ("GET", "/api/v1/namespaces", "/p1", "", Some("GET namespaces")),
            ("GET", "/apis/source.toolkit.fluxcd.io/v1", "", "", None),
        ] {
            let found = label(method, &format!("{collection}{rest}"), body.as_bytes());
            assert_eq!(found.as_deref(), expected, "{method} {collection}{rest}");
        }
    }

    #[test]
    fn a_sample_is_reproducible_and_has_every_fault() {
        let mut requests = Vec::new();
        for label in ["GET a", "PUT a"].repeat(10) {
            requests.push(RequestId::after(&requests, label.to_owned()));
        }
        assert_eq!(requests[19].to_string(), "PUT a #10");
        let points = enumerate(&requests);
        assert_eq!(points.len(), 6 * 20 + 2 * 10);
        let first = sample(points.clone(), 1, 1);
        assert_eq!(Vec::from_iter(first.iter().map(|point| point.fault)), Fault::ALL);
        assert_eq!(first, sample(points.iter().rev().cloned().collect(), 1, 1));
        assert_ne!(first, sample(points, 1, 2));
    }
}
