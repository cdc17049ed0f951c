//! Checks that the API server has verified the requester of a PlanRequest, and that user's permissions.

use ashlar_api::{PlanRequest, PlanRequestSpec, Upload};
use jiff::Timestamp;
use kube::{Client, ResourceExt};

use super::admission;

pub struct PlanRequests {
    admission_policy: String,
}

impl PlanRequests {
    /// `identity_policy` is the name of the admission policy for approvals.
    pub fn new(identity_policy: &str) -> Self {
        Self {
            admission_policy: format!("{identity_policy}-plan-requests"),
        }
    }

    /// Returns an error message unless the request is known to be verified and unchanged.
    pub async fn auth_error(&self, client: &Client, request: &PlanRequest) -> kube::Result<Option<String>> {
        if request.metadata.generation != Some(1) {
            return Ok(Some("The request was changed after its creation.".to_owned()));
        }

        // A test object with a false requester. The admission policy is enforced only if it denies this object.
        let forged = PlanRequestSpec {
            workspace: Some("identity-check".to_owned()),
            requester: "ashlar:identity-check".to_owned(),
            upload: Some(Upload {
                archive: "=".to_owned(),
                root: ".".to_owned(),
                paths: vec![".".to_owned()],
            }),
            ..PlanRequestSpec::default()
        };
        let forged = PlanRequest::new("identity-check", forged);

        let policy = &self.admission_policy;
        let namespace = request.namespace().unwrap_or_default();
        let enforcement = admission::check(client, policy, &namespace, &forged).await?;

        let created = request.creation_timestamp().map_or(Timestamp::MIN, |time| time.0);
        Ok(enforcement.problem(created).map(|problem| {
            format!("The requester is not verified, because ValidatingAdmissionPolicy {policy} {problem}.")
        }))
    }
}
