//! Describes failed requests to the API server.

use anyhow::anyhow;

const UNKNOWN_KIND: &str = concat!(
    "the API server does not know this kind; install Ashlar's chart and its CRDs, or upgrade them to version ",
    env!("CARGO_PKG_VERSION")
);
/// The API server has validated the object, so its CRD is from another release.
const UNDECODABLE: &str = concat!(
    "Version ",
    env!("CARGO_PKG_VERSION"),
    " cannot decode an object. Update this program to the version of the operator"
);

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
    let status = match error {
        kube::Error::Api(status) => status,
        kube::Error::SerdeError(error) if error.is_data() => return anyhow!(error).context(UNDECODABLE),
        error => return anyhow!(error).context("The request to the API server failed"),
    };
    // The 404 for a missing object has details that name the object. The 404 for an unknown kind has none.
    let is_unknown_kind = status.code == 404 && status.details.is_none();
    let message = if is_unknown_kind {
        UNKNOWN_KIND.to_owned()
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

#[cfg(test)]
mod tests {
    use kube::core::Status;

    use super::*;

    #[test]
    fn a_difference_between_versions_names_what_to_update() {
        let newer = serde_json::from_str::<ashlar_api::ApprovalDecision>("\"Abstain\"").unwrap_err();
        let message = format!("{:#}", api_error(kube::Error::SerdeError(newer)));
        assert!(message.contains("Update this program") && message.contains("Abstain"));

        let older = Status::failure("404 page not found", "").with_code(404);
        let message = api_error(kube::Error::Api(older.boxed())).to_string();
        assert!(message.contains("CRDs, or upgrade them to version"), "{message}");
    }
}
