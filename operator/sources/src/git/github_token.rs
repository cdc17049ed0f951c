//! Exchanges a GitHub App's private key for an installation token that can only read repository contents.

use http::{Method, StatusCode, header};
use serde::de::DeserializeOwned;
use serde_json::json;

use crate::{
    address::{Address, encode},
    auth::{CredentialScope, Credentials, GitHubApp, Installation},
    context::FetchContext,
    error::{FetchError, Result},
    http::{HttpClient, Request, Response},
};

const MAX_RESPONSE_BYTES: usize = 1 << 20;

/// Requests a token, and returns the credentials with which git presents it to `repository`.
pub(super) async fn installation_credentials(
    app: &GitHubApp,
    context: &FetchContext,
    repository: &Address,
    trust: &Credentials,
) -> Result<Credentials> {
    #[derive(serde::Deserialize)]
    struct TokenResponse {
        token: String,
    }
    if !app.serves(repository) {
        return Err(FetchError::invalid(format!(
            "The GitHub App at {} cannot authenticate to {repository}. Use an HTTPS repository URL on the same \
             server. For GitHub Enterprise, set the Secret key githubAppBaseURL.",
            app.api
        )));
    }
    let jwt = app.jwt(jiff::Timestamp::now().as_second())?;
    let api = Api {
        client: &context.http,
        base: &app.api,
        auth: CredentialScope::bearer(&app.api, Some(jwt), trust),
        request: Request::get(context.deadline).with(header::ACCEPT, "application/vnd.github+json"),
    };
    let installation = match &app.installation {
        Installation::Id(id) => *id,
        Installation::Owner(owner) => api.find_installation(owner).await?,
    };
    let request = Request {
        method: Method::POST,
        body: json!({"permissions": {"contents": "read"}}).to_string().into(),
        ..api.request.clone().with(header::CONTENT_TYPE, "application/json")
    };
    let path = format!("app/installations/{installation}/access_tokens");
    let TokenResponse { token } = parse_response(api.send(&path, &request).await?).await?;
    Ok(Credentials {
        authorities: trust.authorities.clone(),
        ..Credentials::basic("x-access-token", token)
    })
}

/// The REST API, authenticated as the app.
struct Api<'a> {
    client: &'a HttpClient,
    base: &'a Address,
    auth: CredentialScope,
    request: Request,
}

impl Api<'_> {
    async fn send(&self, path: &str, request: &Request) -> Result<Response> {
        let address = self.base.join(path)?;
        self.client
            .send_without_redirects(&address, &self.auth, request)
            .await
    }

    /// The owner is an organization or a user.
    async fn find_installation(&self, owner: &str) -> Result<u64> {
        #[derive(serde::Deserialize)]
        struct InstallationResponse {
            id: u64,
        }
        let path = |kind: &str| format!("{kind}/{}/installation", encode(owner));
        let mut response = self.send(&path("orgs"), &self.request).await?;
        if response.status == StatusCode::NOT_FOUND {
            response = self.send(&path("users"), &self.request).await?;
        }
        parse_response(response)
            .await
            .map(|InstallationResponse { id }| id)
    }
}

async fn parse_response<T: DeserializeOwned>(mut response: Response) -> Result<T> {
    if response.status.is_client_error() && response.status != StatusCode::TOO_MANY_REQUESTS {
        return Err(FetchError::denied(format!(
            "Failed to authenticate as a GitHub App: {} returned {}. Check the app's ID, private key and \
             installation, and that it may read repository contents.",
            response.address, response.status
        )));
    }
    if !response.status.is_success() {
        return Err(response.failure());
    }
    let body = response.read_limited(MAX_RESPONSE_BYTES).await?;
    // The parser's error can quote the token.
    serde_json::from_slice(&body).map_err(|_| {
        FetchError::denied(format!(
            "{} did not return a GitHub API response. Check the Secret key githubAppBaseURL.",
            response.address
        ))
    })
}
