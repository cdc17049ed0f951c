//! Creates the Kubernetes clients of the operator, its Jobs, the CLI and the kubectl plugin.
//!
//! Quota admission rejects a request with a conflict if it cannot update the usage of a ResourceQuota, which is common
//! with concurrent writers. The request had no effect, so a client from [`request_client`] repeats it. Anything that sends
//! its requests through such a client, such as a cache or an impersonating client, inherits that behavior.

use std::time::Duration;

use ::kube::{Client, Config, client::Body, core::Status};
use http::{Method, Request, Response, StatusCode};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// The mean delay before each retry of a quota conflict. Their sum is well below the store's timeout for one request.
const RETRY_DELAYS_MS: [u64; 11] = [10, 20, 40, 80, 160, 320, 640, 1000, 1000, 1000, 1000];

/// Why a client could not be created.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ClientError {
    /// A proxy environment variable is invalid.
    #[error(transparent)]
    Proxy(ashlar_net::error::FetchError),
    /// The configuration is invalid, for example its certificates.
    #[error("Failed to create the Kubernetes client")]
    Config(#[source] Box<::kube::Error>),
}

/// Creates a client whose requests time out after `config.read_timeout` without a response, or after 60 seconds if that is unset.
pub fn request_client(mut config: Config) -> Result<Client, ClientError> {
    config.read_timeout.get_or_insert(REQUEST_TIMEOUT);
    // Otherwise, the time for which a pooled connection was idle counts against its next request.
    config.reset_reader_on_write = true;
    connect(config).map(retry_quota_conflicts)
}

/// Creates a client without a read timeout, because a watch can be silent for a long time.
pub fn watch_client(mut config: Config) -> Result<Client, ClientError> {
    config.read_timeout = None;
    connect(config)
}

fn connect(mut config: Config) -> Result<Client, ClientError> {
    config.proxy_url = ashlar_net::proxy::kubernetes_proxy(&config.cluster_url, config.proxy_url.take())
        .map_err(ClientError::Proxy)?;
    Client::try_from(config).map_err(|error| ClientError::Config(Box::new(error)))
}

/// Whether a request was rejected with a conflict that does not concern its own object, so that it can be repeated unchanged.
///
/// A creation has no resource version that could be outdated, so any conflict other than "already exists" counts. An update
/// or a server-side apply can conflict with its own object, so its conflict counts only if it names a quota.
pub(crate) fn is_quota_conflict(status: &Status, is_creation: bool) -> bool {
    // The suffix also matches OpenShift's `clusterresourcequotas`.
    let details = status.details.as_ref();
    let names_quota = details.is_some_and(|details| details.kind.ends_with("resourcequotas"));
    status.code == 409 && !status.is_already_exists() && (is_creation || names_quota)
}

fn retry_quota_conflicts(client: Client) -> Client {
    let namespace = client.default_namespace().to_owned();
    let valid_until = *client.valid_until();
    let service = tower::service_fn(move |request: Request<Body>| send(client.clone(), request));
    Client::new(service, namespace).with_valid_until(valid_until)
}

/// Sends a request, and repeats it after a quota conflict.
async fn send(client: Client, request: Request<Body>) -> ::kube::Result<Response<Body>> {
    let (head, body) = request.into_parts();
    let body = body.collect_bytes().await?;
    let mut delays = RETRY_DELAYS_MS.into_iter();
    loop {
        let attempt = Request::from_parts(head.clone(), Body::from(body.clone()));
        let response = client.send(attempt).await?;
        if response.status() != StatusCode::CONFLICT {
            return Ok(response);
        }

        let (response_head, error) = response.into_parts();
        let error = error.collect_bytes().await?;
        let is_retryable = serde_json::from_slice::<Status>(&error)
            .is_ok_and(|status| is_quota_conflict(&status, head.method == Method::POST));
        let delay = match delays.next() {
            Some(delay) if is_retryable => delay,
            _ => return Ok(Response::from_parts(response_head, Body::from(error))),
        };

        // The jitter separates writers that were rejected together.
        let delay = Duration::from_millis(delay).mul_f64(0.5 + rand::random::<f64>());
        tracing::debug!(
            path = head.uri.path(),
            "retrying a request after a ResourceQuota conflict"
        );
        tokio::time::sleep(delay).await;
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, Mutex};

    use serde_json::json;

    use super::*;

    /// Sends one request to a server that rejects the first `failures` attempts. Returns the number of attempts, and the response
    /// body or the reason of the error.
    async fn check(method: Method, reason: &str, kind: &str, failures: usize) -> (usize, String) {
        let status = json!({"code": 409, "reason": reason, "details": {"kind": kind}}).to_string();
        let attempts = Arc::new(Mutex::new(0));
        let counter = attempts.clone();
        let server = tower::service_fn(move |request: Request<Body>| {
            assert_eq!(request.headers()["impersonate-user"], "alice");
            let mut count = counter.lock().unwrap();
            *count += 1;
            let response = if *count > failures {
                Response::builder().body(request.into_body())
            } else {
                let body = Body::from(status.clone().into_bytes());
                Response::builder().status(409).body(body)
            };
            std::future::ready(response)
        });
        let request = Request::builder()
            .method(method)
            .header("impersonate-user", "alice")
            .body(b"object".to_vec())
            .unwrap();
        let client = retry_quota_conflicts(Client::new(server, "team"));
        assert_eq!(client.default_namespace(), "team");
        let result = match client.request_text(request).await {
            Ok(body) => body,
            Err(::kube::Error::Api(status)) => status.reason.clone(),
            Err(error) => panic!("{error}"),
        };
        let attempts = *attempts.lock().unwrap();
        (attempts, result)
    }

    #[tokio::test(start_paused = true)]
    async fn only_quota_conflicts_are_retried() {
        for (method, reason, kind, attempts, result) in [
            (Method::POST, "Conflict", "resourcequotas", 3, "object"),
            (Method::POST, "Conflict", "", 3, "object"),
            (Method::PUT, "Conflict", "resourcequotas", 3, "object"),
            (Method::PATCH, "Conflict", "clusterresourcequotas", 3, "object"),
            (Method::POST, "AlreadyExists", "secrets", 1, "AlreadyExists"),
            (Method::PUT, "Conflict", "secrets", 1, "Conflict"),
            (Method::DELETE, "Conflict", "Secret", 1, "Conflict"),
        ] {
            let actual = check(method.clone(), reason, kind, 2).await;
            assert_eq!(actual, (attempts, result.to_owned()), "{method} {reason} {kind}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_persistent_conflict_is_returned() {
        let actual = check(Method::POST, "Conflict", "resourcequotas", usize::MAX).await;
        assert_eq!(actual, (RETRY_DELAYS_MS.len() + 1, "Conflict".to_owned()));
    }
}
