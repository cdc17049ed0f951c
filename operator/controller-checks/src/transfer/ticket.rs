//! Tickets, and the messages that are encrypted with their keys.
//!
//! A *ticket* permits the Pod of a check to fetch one plan. It has *claims*, which name the Job and the plan, and keys
//! that are derived from those claims and the operator's key. The Pod sends the claims, and a random ID that it has
//! encrypted. The operator derives the keys again, so it can decrypt the ID only if the claims are unchanged.

use ashlar_controller_model::{gate::check::CheckScope, kubernetes::workspace_ref::WorkspaceRef};
use ashlar_store::kube::{OperatorKey, WorkspaceKeys};
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The entry that holds the ticket in the Secret of an *attempt*, which is one Job of a check.
pub const TICKET_KEY: &str = "ticket";
pub(super) const PATH: &str = "/checks/v1/plan";
/// The purposes of the two encrypted messages.
const REQUEST: &str = "check request";
pub(super) const RESPONSE: &str = "check response";

/// Creates the tickets of one installation.
#[derive(Clone)]
pub struct Issuer {
    key: OperatorKey,
    url: String,
}

impl Issuer {
    /// `url` is the endpoint's origin, as Pods reach it.
    pub fn new(key: &OperatorKey, url: String) -> Self {
        Self {
            key: key.clone(),
            url,
        }
    }
}

/// The permission to fetch one plan.
#[derive(Serialize, Deserialize)]
pub struct Ticket {
    pub(super) url: String,
    /// [`Claims`] as JSON. The keys depend on the exact text.
    pub(super) claims: String,
    pub(super) keys: WorkspaceKeys,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Claims {
    /// The name of the attempt's Job and Secret.
    pub(super) job: String,
    pub(super) workspace: WorkspaceRef,
    pub(super) pull_request: Option<String>,
    pub(super) digest: String,
    pub(super) expires_at: Timestamp,
}

#[derive(Serialize, Deserialize)]
struct Request {
    claims: String,
    /// The client's encrypted ID, in hexadecimal.
    proof: String,
}

impl Ticket {
    /// Returns the content of [`TICKET_KEY`] for the Secret `job_name`.
    pub fn issue(
        issuer: &Issuer,
        job_name: &str,
        scope: &CheckScope,
        digest: &str,
        expires_at: Timestamp,
    ) -> Vec<u8> {
        let claims = Claims {
            job: job_name.to_owned(),
            workspace: scope.workspace.clone(),
            pull_request: scope.pull_request.clone(),
            digest: digest.to_owned(),
            expires_at,
        };
        let claims = json!(claims).to_string();

        let ticket = Self {
            url: issuer.url.trim_end_matches('/').to_owned(),
            keys: derive_keys(&issuer.key, &claims),
            claims,
        };
        json!(ticket).to_string().into_bytes()
    }

    /// Encodes the request of the client with this ID.
    pub(super) fn request(&self, client_id: [u8; 16]) -> Option<Vec<u8>> {
        let request = Request {
            claims: self.claims.clone(),
            proof: hex::encode(self.keys.encrypt(REQUEST, &client_id)?),
        };
        serde_json::to_vec(&request).ok()
    }
}

/// A request that was created with a genuine ticket.
pub(super) struct Redemption {
    pub(super) claims: Claims,
    pub(super) keys: WorkspaceKeys,
    pub(super) client_id: String,
    claims_text: String,
}

impl Redemption {
    pub(super) fn authenticate(key: &OperatorKey, body: &[u8]) -> Option<Self> {
        let request: Request = serde_json::from_slice(body).ok()?;
        let keys = derive_keys(key, &request.claims);
        let client_id = keys.decrypt(REQUEST, &hex::decode(request.proof).ok()?)?;
        Some(Self {
            claims: serde_json::from_str(&request.claims).ok()?,
            keys,
            client_id: hex::encode(client_id),
            claims_text: request.claims,
        })
    }

    /// Whether the request was created with `ticket`, which is the content of a Secret's `TICKET_KEY`.
    pub(super) fn is_for(&self, ticket: &[u8]) -> bool {
        serde_json::from_slice::<Ticket>(ticket).is_ok_and(|ticket| ticket.claims == self.claims_text)
    }
}

fn derive_keys(key: &OperatorKey, claims: &str) -> WorkspaceKeys {
    // A Workspace's keys are derived from its UID in the same way. This text is not a valid UID, so no Workspace has
    // the keys of a ticket.
    key.workspace(&format!("check ticket {claims}"))
}
