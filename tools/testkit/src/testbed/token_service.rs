//! A stand-in for AWS STS that checks the subjects of tokens, and a gateway that checks the permissions of its roles.
//!
//! moto accepts any token for any role. This service asks the API server to review each token, and then applies the
//! conditions of a trust policy on `sub` and `aud`. Of the other requests, it understands only the Query protocol.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::gateway::forward;
use crate::cluster::Api;
use crate::http::{Request, Response, Server, decode_query};

const SIGN_IN: &str = "AssumeRoleWithWebIdentity";
/// The account of all roles, and the header that selects it in moto.
const ACCOUNT: &str = "111122223333";
const ACCOUNT_HEADER: &str = "x-moto-account-id";

/// An IAM role.
pub struct Role {
    /// The last part of its ARN.
    pub name: String,
    /// The subject and the audience that its trust policy requires.
    pub subject: String,
    /// See [`Self::subject`].
    pub audience: String,
    /// Whether it permits more than the actions `Get*`, `List*` and `Describe*`.
    pub may_write: bool,
}

/// A request that the service has answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The name of the role that was requested or used.
    pub role: String,
    /// The action, such as `AssumeRoleWithWebIdentity`.
    pub action: String,
    /// Whether the role permitted it.
    pub is_allowed: bool,
}

/// It serves until it is dropped.
pub struct TokenService {
    server: Server,
    calls: Arc<Mutex<Vec<Call>>>,
}

struct Service {
    api: Api,
    roles: Vec<Role>,
    upstream: SocketAddr,
    calls: Arc<Mutex<Vec<Call>>>,
}

impl TokenService {
    /// Listens on `address`, and passes permitted requests to `upstream`.
    pub fn start(address: SocketAddr, api: Api, roles: Vec<Role>, upstream: SocketAddr) -> Result<Self> {
        let calls = Arc::<Mutex<Vec<Call>>>::default();
        let service = Service {
            api,
            roles,
            upstream,
            calls: calls.clone(),
        };
        let server = Server::start_at(address, move |request| service.answer(&request))?;
        Ok(Self { server, calls })
    }

    /// The endpoint for all AWS services.
    pub fn url(&self) -> String {
        self.server.url()
    }

    /// The requests so far, oldest first.
    pub fn calls(&self) -> Vec<Call> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl Service {
    fn answer(&self, request: &Request) -> Result<Response> {
        let mut parameters = request.query();
        parameters.extend(decode_query(&String::from_utf8_lossy(&request.body)));
        let parameter = |name: &str| {
            let found = parameters.iter().find(|(key, _)| key == name);
            found.map(|(_, value)| value.clone()).unwrap_or_default()
        };

        let action = parameter("Action");
        let (name, is_allowed) = if action == SIGN_IN {
            let name = parameter("RoleArn")
                .rsplit('/')
                .next()
                .unwrap_or_default()
                .to_owned();
            let is_trusted = match self.role(&name) {
                Some(role) => self.is_trusted(role, &parameter("WebIdentityToken"))?,
                None => false,
            };
            (name, is_trusted)
        } else {
            // The session token of a role is its name. Signatures are not verified.
            let name = request
                .header("x-amz-security-token")
                .unwrap_or_default()
                .to_owned();
            let is_read = ["Get", "List", "Describe"]
                .iter()
                .any(|verb| action.starts_with(verb));
            let is_permitted = self.role(&name).is_some_and(|role| is_read || role.may_write);
            (name, is_permitted)
        };

        let response = match (is_allowed, &*action) {
            (false, _) => denial(&name, &action),
            (true, SIGN_IN) => credentials(&name),
            (true, _) => {
                let request = request.clone().with(ACCOUNT_HEADER, ACCOUNT);
                forward(&request, self.upstream, &["Authorization", ACCOUNT_HEADER])?
            }
        };
        let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
        calls.push(Call {
            role: name,
            action,
            is_allowed,
        });
        Ok(response)
    }

    fn role(&self, name: &str) -> Option<&Role> {
        self.roles.iter().find(|role| role.name == name)
    }

    fn is_trusted(&self, role: &Role, token: &str) -> Result<bool> {
        let review = json!({"spec": {"token": token, "audiences": [role.audience]}}).to_string();
        let response = self
            .api
            .request("POST", "/apis/authentication.k8s.io/v1/tokenreviews", &review);
        let review: Value = serde_json::from_reader(response.context("cannot review the token")?)?;
        Ok(
            review["status"]["authenticated"] == true
                && review["status"]["user"]["username"] == *role.subject,
        )
    }
}

fn credentials(role: &str) -> Response {
    let body = format!(
        "<{SIGN_IN}Response><{SIGN_IN}Result><Credentials><AccessKeyId>ASIAEXAMPLE</AccessKeyId>\
         <SecretAccessKey>example</SecretAccessKey><SessionToken>{role}</SessionToken>\
         <Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></{SIGN_IN}Result></{SIGN_IN}Response>"
    );
    Response::new(200, "text/xml", body)
}

fn denial(role: &str, action: &str) -> Response {
    let body = format!(
        "<ErrorResponse><Error><Type>Sender</Type><Code>AccessDenied</Code>\
         <Message>Role {role} is not authorized to perform {action}</Message></Error></ErrorResponse>"
    );
    Response::new(403, "text/xml", body)
}
