//! Exchanges a GitHub App's private key for an installation token that can only read repository contents.

use ashlar_net::address::Address;
use http::{StatusCode, header};

use crate::{
    auth::{CredentialScope, Credentials, ExchangeProgress, GitHubApp, TokenExchange},
    context::FetchContext,
    error::{FetchError, Result},
    http::{Request, Response},
};

const MAX_RESPONSE_BYTES: usize = 1 << 20;

/// Requests a token, and returns the credentials with which git presents it to `repository`. Only the CA certificates
/// of `trust` are used.
pub(super) async fn installation_credentials(
    app: &GitHubApp,
    context: &FetchContext,
    repository: &Address,
    trust: &Credentials,
) -> Result<Credentials> {
    if !app.serves(repository) {
        return Err(FetchError::invalid(format!(
            "The GitHub App at {} cannot authenticate to {repository}. Use an HTTPS repository URL on the same \
             server. For GitHub Enterprise, set the Secret key githubAppBaseURL.",
            app.api
        )));
    }

    let jwt = app.jwt(jiff::Timestamp::now().as_second())?;
    let auth = CredentialScope::bearer(&app.api, Some(jwt), trust);
    let mut exchange = TokenExchange::new(app, &[("contents", "read")], None);
    // The exchange can take several requests, because it may have to look up the app's installation first.
    loop {
        let (path, body) = exchange.request();
        let mut request = Request::get(context.deadline).with(header::ACCEPT, "application/vnd.github+json");
        if let Some(body) = body {
            request = request.into_post("application/json", body);
        }

        let address = app.api.join(&path)?;
        let http = &context.http;
        let mut response = http.send_without_redirects(&address, &auth, &request).await?;
        let body = if response.status.is_success() {
            response.read_limited(MAX_RESPONSE_BYTES).await?
        } else {
            Vec::new()
        };

        match exchange.receive(response.status.as_u16(), &body) {
            ExchangeProgress::Continue => {}
            ExchangeProgress::Done { token, .. } => {
                return Ok(Credentials {
                    authorities: trust.authorities.clone(),
                    ..Credentials::basic("x-access-token", token)
                });
            }
            ExchangeProgress::Failed => return Err(failure(&response)),
        }
    }
}

fn failure(response: &Response) -> FetchError {
    if response.status.is_success() {
        FetchError::denied(format!(
            "{} did not return a GitHub API response. Check the Secret key githubAppBaseURL.",
            response.address
        ))
    } else if response.status.is_client_error() && response.status != StatusCode::TOO_MANY_REQUESTS {
        FetchError::denied(format!(
            "Failed to authenticate as a GitHub App: {} returned {}. Check the app's ID, private key and \
             installation, and that it may read repository contents.",
            response.address, response.status
        ))
    } else {
        response.failure()
    }
}
