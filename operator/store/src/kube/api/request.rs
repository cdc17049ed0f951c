//! Requests to the API server, with timeouts, retries and error messages.
//!
//! An error contains object names and the server's message, but never the contents of an object.

use std::{
    fmt::{self, Debug, Display},
    future::Future,
    time::Duration,
};

use ::kube::{
    Api, Error, Resource,
    api::{DeleteParams, ListParams, ObjectMeta, PostParams, Preconditions},
    core::Status,
};
use ashlar_diag::{Diag, Diags};
use serde::{Serialize, de::DeserializeOwned};

use super::client::is_quota_conflict;

/// The time limit of one request, which is longer than the API server's own timeout for a write.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(35);
/// The delays between attempts while the server is unreachable or overloaded.
pub(crate) const RETRY_DELAYS: [Duration; 5] = [
    Duration::from_millis(100),
    Duration::from_millis(400),
    Duration::from_secs(1),
    Duration::from_secs(3),
    Duration::from_secs(6),
];

pub(crate) fn write_params() -> PostParams {
    PostParams {
        field_manager: Some("ashlar".to_owned()),
        ..PostParams::default()
    }
}

/// What a request does to its object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verb {
    Read,
    Write,
    Create,
    Delete,
    List,
    Claim,
    Acquire,
    Renew,
    Release,
}

impl Display for Verb {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Read => "read",
            Self::Write => "write",
            Self::Create => "create",
            Self::Delete => "delete",
            Self::List => "list",
            Self::Claim => "claim",
            Self::Acquire => "acquire",
            Self::Renew => "renew",
            Self::Release => "release",
        })
    }
}

/// A failed operation on a Secret or Lease. Its text completes a sentence that starts with "Ashlar".
#[derive(Debug, thiserror::Error)]
pub(crate) enum StoreError {
    #[error("cannot {verb} {object}")]
    Api {
        verb: Verb,
        object: String,
        source: Box<Error>,
    },
    #[error("cannot {verb} {object}: the API server request timed out")]
    Timeout { verb: Verb, object: String },
    #[error("cannot use {object}: {reason}")]
    Unusable { object: String, reason: String },
    #[error("cannot write {object}: another run has taken over the state lock")]
    Fenced { object: String },
    #[error("cannot write {object}: another client modified it without holding the state lock")]
    Changed { object: String },
    #[error("has lost the state lock ({object})")]
    LockLost { object: String },
    #[error("could not renew the state lock ({object}) in time and may have lost it")]
    LockUnconfirmed { object: String },
}

pub(crate) type StoreResult<T> = Result<T, StoreError>;

impl StoreError {
    pub(crate) fn unusable(object: impl Display, reason: impl Into<String>) -> Self {
        Self::Unusable {
            object: object.to_string(),
            reason: reason.into(),
        }
    }

    fn status(&self) -> Option<&Status> {
        match self {
            Self::Api { source, .. } => match &**source {
                Error::Api(status) => Some(&**status),
                _ => None,
            },
            _ => None,
        }
    }

    fn code(&self) -> Option<u16> {
        self.status().map(|status| status.code)
    }

    pub(crate) fn is_not_found(&self) -> bool {
        self.code() == Some(404)
    }

    /// Whether the data is missing or invalid, so that reading it again cannot help.
    pub(crate) fn is_unreadable(&self) -> bool {
        self.is_not_found() || matches!(self, Self::Unusable { .. })
    }

    pub(crate) fn is_already_exists(&self) -> bool {
        self.status().is_some_and(Status::is_already_exists)
    }

    /// Whether the object already exists, or has changed. A quota conflict has the same status code, but is excluded:
    /// it says nothing about the object, and is transient.
    pub(crate) fn is_conflict(&self) -> bool {
        self.code() == Some(409) && !self.is_transient()
    }

    /// Whether the same request may succeed later. The failed attempt may also have taken effect.
    pub(crate) fn is_transient(&self) -> bool {
        match self {
            Self::Timeout { .. } => true,
            Self::Api { verb, source, .. } => match &**source {
                Error::Api(status) => {
                    status.code == 429
                        || status.code >= 500
                        || is_quota_conflict(status, *verb == Verb::Create)
                }
                Error::HyperError(_) | Error::Service(_) | Error::ReadEvents(_) => true,
                _ => false,
            },
            _ => false,
        }
    }

    /// Whether a write may succeed after the object has been read again.
    pub(crate) fn is_retryable(&self) -> bool {
        self.is_conflict() || self.is_not_found() || self.is_transient()
    }

    pub(crate) fn diags(&self, summary: &'static str) -> Diags {
        let detail = match self {
            Self::Api { source, .. } => format!("Ashlar {self}: {}.", explain(source)),
            _ => format!("Ashlar {self}."),
        };
        Diag::error(summary, detail).into()
    }
}

/// Why a request failed, without the contents of any object.
fn explain(error: &Error) -> String {
    match error {
        // Quotas, admission and terminating namespaces also return 403. RBAC's message has the form "User X cannot get ...".
        Error::Api(status) if status.code == 403 && status.message.contains(" cannot ") => format!(
            "{}. Grant this RBAC permission to the user or ServiceAccount that runs Ashlar",
            status.message
        ),
        Error::Api(status) => status.message.trim_end_matches('.').to_owned(),
        // A decoding error quotes its input, which may be a secret.
        Error::SerdeError(_) => "the API server's response could not be decoded".to_owned(),
        other => with_causes(other),
    }
}

/// The text of an error, followed by those of its causes that it does not already contain.
fn with_causes(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut next = error.source();
    while let Some(cause) = next {
        let cause_text = cause.to_string();
        if !text.contains(&cause_text) {
            text = format!("{text}: {cause_text}");
        }
        next = cause.source();
    }
    text
}

pub(crate) trait OrDiags<T> {
    /// Converts the error to a diagnostic with this summary.
    fn or_diags(self, summary: &'static str) -> Result<T, Diags>;
}

impl<T> OrDiags<T> for StoreResult<T> {
    fn or_diags(self, summary: &'static str) -> Result<T, Diags> {
        self.map_err(|error| error.diags(summary))
    }
}

/// Sends one request with a timeout. `verb` and `object` describe it in an error.
pub(crate) async fn send<T>(
    verb: Verb,
    object: impl Display,
    request: impl Future<Output = Result<T, Error>>,
) -> StoreResult<T> {
    match tokio::time::timeout(REQUEST_TIMEOUT, request).await {
        Ok(Ok(result)) => Ok(result),
        Ok(Err(error)) => Err(StoreError::Api {
            verb,
            object: object.to_string(),
            source: Box::new(error),
        }),
        Err(_) => Err(StoreError::Timeout {
            verb,
            object: object.to_string(),
        }),
    }
}

/// Like [`send`], but retries transient errors. The request must be safe to repeat.
pub(crate) async fn with_retries<T, F: Future<Output = Result<T, Error>>>(
    verb: Verb,
    object: &str,
    mut request: impl FnMut() -> F,
) -> StoreResult<T> {
    for delay in RETRY_DELAYS {
        match send(verb, object, request()).await {
            Err(error) if error.is_transient() => tokio::time::sleep(delay).await,
            result => return result,
        }
    }
    send(verb, object, request()).await
}

/// A Secret or a Lease.
pub(crate) trait Object:
    Resource<DynamicType = ()> + Clone + Debug + Serialize + DeserializeOwned
{
}

impl<K: Resource<DynamicType = ()> + Clone + Debug + Serialize + DeserializeOwned> Object for K {}

fn describe<K: Object>(api: &Api<K>, name: &str) -> String {
    format!("{} {}/{name}", K::kind(&()), api.namespace().unwrap_or_default())
}

/// Reads an object, with retries.
pub(crate) async fn get_optional<K: Object>(api: &Api<K>, name: &str) -> StoreResult<Option<K>> {
    with_retries(Verb::Read, &describe(api, name), || api.get_opt(name)).await
}

/// Reads an object's metadata, with retries.
pub(crate) async fn get_metadata<K: Object>(api: &Api<K>, name: &str) -> StoreResult<Option<ObjectMeta>> {
    let partial = with_retries(Verb::Read, &describe(api, name), || api.get_metadata_opt(name)).await?;
    Ok(partial.map(|partial| partial.metadata))
}

/// Lists the metadata of the matching objects, with retries.
pub(crate) async fn list_metadata<K: Object>(
    api: &Api<K>,
    params: &ListParams,
) -> StoreResult<Vec<ObjectMeta>> {
    let object = format!("{}s in {}", K::kind(&()), api.namespace().unwrap_or_default());
    let list = with_retries(Verb::List, &object, || api.list_metadata(params)).await?;
    Ok(list.into_iter().map(|item| item.metadata).collect())
}

/// Lists the names of the matching objects, with retries.
pub(crate) async fn list_names<K: Object>(api: &Api<K>, params: &ListParams) -> StoreResult<Vec<String>> {
    let list = list_metadata(api, params).await?;
    Ok(list.into_iter().filter_map(|metadata| metadata.name).collect())
}

/// Tries once to write `desired`. If it has a resource version, it replaces that version of the object. Otherwise the
/// object is created. `verb` describes a replacement in an error.
pub(crate) async fn put<K: Object>(api: &Api<K>, verb: Verb, name: &str, desired: &K) -> StoreResult<K> {
    let object = describe(api, name);
    let params = write_params();
    match desired.meta().resource_version {
        Some(_) => send(verb, object, api.replace(name, &params, desired)).await,
        None => send(Verb::Create, object, api.create(&params, desired)).await,
    }
}

/// Tries once to delete an object, if it exists.
pub(crate) async fn remove<K: Object>(api: &Api<K>, name: &str) -> StoreResult<()> {
    let params = DeleteParams::default();
    match send(Verb::Delete, describe(api, name), api.delete(name, &params)).await {
        Err(error) if !error.is_not_found() => Err(error),
        _ => Ok(()),
    }
}

/// Tries once to delete an object. Fails if it is missing, or has changed since `metadata` was read.
pub(crate) async fn remove_unchanged<K: Object>(
    api: &Api<K>,
    name: &str,
    metadata: &ObjectMeta,
) -> StoreResult<()> {
    let params = DeleteParams::default().preconditions(Preconditions {
        uid: metadata.uid.clone(),
        resource_version: metadata.resource_version.clone(),
    });
    send(Verb::Delete, describe(api, name), api.delete(name, &params)).await?;
    Ok(())
}
