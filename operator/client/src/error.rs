//! Describes failed requests to the API server.

use anyhow::anyhow;

/// A request that the API server has rejected.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{message}")]
#[non_exhaustive]
pub struct Rejection {
    /// The HTTP status.
    pub code: u16,
    /// The explanation for the user.
    pub message: String,
}

/// Converts a client error into a message for the user. The result contains a [`Rejection`] if the API server answered.
pub fn api_error(error: kube::Error) -> anyhow::Error {
    let kube::Error::Api(status) = error else {
        return anyhow!(error).context("The request to the API server failed");
    };
    // The 404 for a missing object has details that name the object. The 404 for an unknown kind has none.
    let is_unknown_kind = status.code == 404 && status.details.is_none();
    let message = if is_unknown_kind {
        "the API server does not know this kind; install or upgrade Ashlar's CRDs".to_owned()
    } else {
        status.message
    };
    anyhow!(Rejection {
        code: status.code,
        message
    })
}

/// Like [`api_error`], but names the chart's role that grants a missing permission.
pub fn needs_role(role: &str) -> impl Fn(kube::Error) -> anyhow::Error {
    move |mut error| {
        // An RBAC denial reads `User "a" cannot get ...`. A role would not help with any other 403.
        if let kube::Error::Api(status) = &mut error
            && status.code == 403
            && status.message.contains(" cannot ")
        {
            status.message += &format!(". The ClusterRole ashlar-{role} grants this permission.");
        }
        api_error(error)
    }
}

/// Whether the API server rejected a new object because its namespace is being deleted.
pub(crate) fn is_namespace_terminating(error: &kube::Error) -> bool {
    let kube::Error::Api(status) = error else {
        return false;
    };
    let mut causes = status.details.iter().flat_map(|details| &details.causes);
    causes.any(|cause| cause.reason == "NamespaceTerminating")
}
