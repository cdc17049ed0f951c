//! Names the requests of a trial, so that another trial can recognize them. Pure.

use std::fmt;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::Value;

use super::secret::Role;

/// The process that sends a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Client {
    Operator,
    Job,
}

impl Client {
    /// A Job uses a token of the ServiceAccount `ashlar-job`.
    pub(super) fn of(token: &str) -> Self {
        let claims = token.split('.').nth(1).unwrap_or_default();
        let claims = BASE64_URL_SAFE_NO_PAD.decode(claims).unwrap_or_default();
        let claims: Value = serde_json::from_slice(&claims).unwrap_or_default();
        match claims["sub"].as_str() {
            Some(subject) if subject.ends_with(":ashlar-job") => Self::Job,
            _ => Self::Operator,
        }
    }
}

/// Identifies a request across runs, although concurrent requests change their order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RequestId {
    pub(super) client: Client,
    /// Such as `PUT secrets/journal`.
    pub(super) label: String,
    /// Counts the client's requests with this label since the workload began, from 1.
    pub(super) occurrence: usize,
}

impl RequestId {
    /// The ID of a request that follows `earlier`.
    pub(super) fn after(earlier: &[Self], client: Client, label: String) -> Self {
        let same = earlier
            .iter()
            .filter(|request| request.client == client && request.label == label);
        let occurrence = same.count() + 1;
        Self {
            client,
            label,
            occurrence,
        }
    }

    /// Whether the label, after the method, starts with `resource`.
    pub(super) fn is_for(&self, resource: &str) -> bool {
        let parts = self.label.split_once(' ');
        parts.is_some_and(|(_, rest)| rest.starts_with(resource))
    }

    pub(super) fn is_read(&self) -> bool {
        self.label.starts_with("GET ")
    }

    pub(super) fn is_list(&self) -> bool {
        self.label.ends_with(" (list)")
    }

    /// Whether the request creates an object. A token is not one.
    pub(super) fn is_create(&self) -> bool {
        self.label.starts_with("POST ") && !self.is_for("serviceaccounts/token")
    }

    pub(super) fn writes_lock(&self) -> bool {
        self.is_for("leases/lock") && !self.is_read()
    }

    /// Whether every run makes the request. The number of reads, reports and renewals depends on timing.
    pub(super) fn is_deterministic(&self) -> bool {
        let stores_data = self.is_for("secrets") && !self.is_for("secrets/job") && !self.is_read();
        self.occurrence == 1 || stores_data
    }
}

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let client = match self.client {
            Client::Operator => "",
            Client::Job => "job ",
        };
        write!(f, "{client}{} #{}", self.label, self.occurrence)
    }
}

/// Describes a request without the parts that differ between runs. Returns `None` for watches, discovery and the
/// replica's own Leases, which do not belong to a workload.
pub(super) fn label(method: &str, target: &str, body: &[u8]) -> Option<String> {
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let group_length = if path.starts_with("/apis/") { 4 } else { 3 };
    let segments: Vec<&str> = path.split('/').skip(group_length).collect();
    let segments = match segments.as_slice() {
        ["namespaces", _, rest @ ..] if !rest.is_empty() => rest,
        all => all,
    };
    let resource = *segments.first()?;
    let object: Value = serde_json::from_slice(body).unwrap_or_default();
    let name = segments.get(1).copied().or(object["metadata"]["name"].as_str());
    let is_list = name.is_none() && method == "GET";
    let detail = match resource {
        _ if is_watch(query) => return None,
        "leases" if !name.is_some_and(|name| name.starts_with("lock-")) => return None,
        "leases" if method == "PUT" && object["spec"]["holderIdentity"].is_null() => Some("lock (release)"),
        "leases" => Some("lock"),
        // The value in the label selector of chunks and earlier states is the start of their names.
        "secrets" if is_list => query
            .split("%3D")
            .skip(1)
            .find_map(|value| Role::of(value).label()),
        "secrets" => Role::of(name.unwrap_or_default()).label(),
        _ => segments.get(2).copied(),
    };
    let detail = detail.map(|detail| format!("/{detail}")).unwrap_or_default();
    let list = if is_list { " (list)" } else { "" };
    Some(format!("{method} {resource}{detail}{list}"))
}

pub(super) fn is_watch(target: &str) -> bool {
    target.split(['?', '&']).any(|part| part == "watch=true")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(method: &str, target: &str, body: &str, expected: Option<&str>) {
        assert_eq!(label(method, target, body.as_bytes()).as_deref(), expected);
    }

    #[test]
    fn labels_omit_names_and_background_requests() {
        let leases = |rest: &str| format!("/apis/coordination.k8s.io/v1/namespaces/p1/leases{rest}");
        let held = r#"{"spec": {"holderIdentity": "a"}}"#;
        check(
            "PUT",
            &leases("/lock-tfstate-p1?a=b"),
            held,
            Some("PUT leases/lock"),
        );
        check(
            "PUT",
            &leases("/lock-tfstate-p1"),
            "{}",
            Some("PUT leases/lock (release)"),
        );
        check("PUT", &leases("/ashlar-member-1"), held, None);
        check("GET", &leases("?labelSelector=a"), "", None);
        check("GET", "/api/v1/namespaces/p1", "", Some("GET namespaces"));
        check("GET", "/apis/source.toolkit.fluxcd.io/v1", "", None);
        let token = "/api/v1/namespaces/p1/serviceaccounts/ashlar-job/token";
        check("POST", token, "{}", Some("POST serviceaccounts/token"));
    }

    #[test]
    fn labels_name_the_role_of_a_secret() {
        let secrets = |rest: &str| format!("/api/v1/namespaces/p1/secrets{rest}");
        let journal = r#"{"metadata": {"name": "ashlar-journal-default-p1"}}"#;
        check("POST", &secrets("?"), journal, Some("POST secrets/journal"));
        for (rest, expected) in [
            ("/tfstate-default-p1", Some("GET secrets/state")),
            ("/ashlar-job-ab", Some("GET secrets/job")),
            ("/ashlar-job-ab-cd-0", Some("GET secrets/job-request")),
            ("/other", Some("GET secrets")),
            ("?labelSelector=tfstate%3Dtrue", Some("GET secrets (list)")),
            (
                "?&labelSelector=ashlar.dev%2Fchunks-of%3Dashlar-chunk-ab&resourceVersion=0",
                Some("GET secrets/chunk (list)"),
            ),
            ("?&watch=true", None),
        ] {
            check("GET", &secrets(rest), "", expected);
        }
    }

    #[test]
    fn the_requests_of_a_job_are_counted_separately() {
        let mut requests = Vec::new();
        for account in ["ashlar", "ashlar-job", "ashlar"] {
            let claims = format!(r#"{{"sub": "system:serviceaccount:p1:{account}"}}"#);
            let client = Client::of(&format!("a.{}.b", BASE64_URL_SAFE_NO_PAD.encode(claims)));
            requests.push(RequestId::after(&requests, client, "GET a".to_owned()));
        }
        let names = Vec::from_iter(requests.iter().map(ToString::to_string));
        assert_eq!(names, ["GET a #1", "job GET a #1", "GET a #2"]);
    }
}
