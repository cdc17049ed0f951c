//! Requests to the OIDC issuer: the authorization code flow with PKCE, and refreshes.

use std::time::{Duration, Instant};

use anyhow::{Context, anyhow};
use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use futures::future::BoxFuture;
use jiff::Timestamp;
use openidconnect::{
    AsyncHttpClient, AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointMaybeSet, EndpointNotSet,
    EndpointSet, HttpRequest, HttpResponse, IssuerUrl, Nonce, NonceVerifier, OAuth2TokenResponse,
    PkceCodeChallenge, PkceCodeVerifier, RedirectUrl, RefreshToken, RequestTokenError, Scope, TokenResponse,
    core::{
        CoreAuthenticationFlow, CoreClient, CoreProviderMetadata, CoreRequestTokenError, CoreTokenResponse,
    },
};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;
use tokio::sync::Mutex;

use crate::args::HostedArgs;

const TIMEOUT: Duration = Duration::from_secs(10);
/// The metadata includes the signing keys, which the issuer rotates.
const METADATA_LIFETIME: Duration = Duration::from_secs(60);

type OidcClient = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

pub(super) struct Issuer {
    url: IssuerUrl,
    client_id: ClientId,
    client_secret: Option<ClientSecret>,
    redirect: RedirectUrl,
    scopes: Vec<String>,
    http: Http,
    metadata: Mutex<Option<(Instant, CoreProviderMetadata)>>,
}

/// The secrets of one sign-in, which only the browser that started it holds.
#[derive(Serialize, Deserialize)]
pub(super) struct Challenge {
    pub(super) state: String,
    nonce: String,
    verifier: String,
}

/// A verified ID token.
pub(super) struct Tokens {
    pub(super) id: String,
    pub(super) claims: Json,
    pub(super) expires_at: Timestamp,
    pub(super) refresh: Option<String>,
}

impl Issuer {
    pub(super) fn new(
        args: &HostedArgs,
        redirect: String,
        client_secret: Option<String>,
        ca: Option<&[u8]>,
    ) -> anyhow::Result<Self> {
        let url = IssuerUrl::new(args.issuer.clone())
            .ok()
            .filter(|url| url.url().scheme() == "https");
        // This fails only if a provider is already installed.
        drop(rustls::crypto::ring::default_provider().install_default());
        let mut http = reqwest::Client::builder()
            .timeout(TIMEOUT)
            .https_only(true)
            .redirect(reqwest::redirect::Policy::none());
        if let Some(ca) = ca {
            let certificates = reqwest::Certificate::from_pem_bundle(ca)
                .ok()
                .filter(|all| !all.is_empty());
            http = http.tls_certs_only(certificates.context("ca.crt has no certificate in PEM format")?);
        }
        let mut scopes = args.scopes.clone();
        scopes.retain(|scope| !scope.is_empty() && scope != "openid");
        Ok(Self {
            url: url.context("--issuer must be an HTTPS URL")?,
            client_id: ClientId::new(args.client_id.clone()),
            client_secret: client_secret.map(ClientSecret::new),
            redirect: RedirectUrl::new(redirect)?,
            scopes,
            http: Http(http.build()?),
            metadata: Mutex::default(),
        })
    }

    async fn client(&self) -> anyhow::Result<OidcClient> {
        let cached = self.metadata.lock().await.clone();
        let metadata = match cached {
            Some((time, metadata)) if time.elapsed() < METADATA_LIFETIME => metadata,
            _ => {
                let metadata = CoreProviderMetadata::discover_async(self.url.clone(), &self.http).await;
                let metadata = metadata.with_context(|| {
                    format!("Failed to read the configuration of the issuer {}", *self.url)
                })?;
                *self.metadata.lock().await = Some((Instant::now(), metadata.clone()));
                metadata
            }
        };
        let client =
            CoreClient::from_provider_metadata(metadata, self.client_id.clone(), self.client_secret.clone());
        Ok(client.set_redirect_uri(self.redirect.clone()))
    }

    /// Returns the address of the issuer's sign-in page.
    pub(super) async fn challenge(&self) -> anyhow::Result<(String, Challenge)> {
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let client = self.client().await?;
        let (url, state, nonce) = client
            .authorize_url(
                CoreAuthenticationFlow::AuthorizationCode,
                CsrfToken::new_random,
                Nonce::new_random,
            )
            .add_scopes(self.scopes.iter().cloned().map(Scope::new))
            .set_pkce_challenge(challenge)
            .url();
        let challenge = Challenge {
            state: state.into_secret(),
            nonce: nonce.secret().clone(),
            verifier: verifier.into_secret(),
        };
        Ok((url.into(), challenge))
    }

    pub(super) async fn redeem(&self, code: String, challenge: Challenge) -> anyhow::Result<Tokens> {
        let client = self.client().await?;
        let request = client.exchange_code(AuthorizationCode::new(code))?;
        let request = request.set_pkce_verifier(PkceCodeVerifier::new(challenge.verifier));
        let response = request.request_async(&self.http).await.map_err(token_error)?;
        verify(&client, &response, &Nonce::new(challenge.nonce))
    }

    pub(super) async fn refresh(&self, token: &str) -> anyhow::Result<Tokens> {
        let (client, token) = (self.client().await?, RefreshToken::new(token.to_owned()));
        let response = client
            .exchange_refresh_token(&token)?
            .request_async(&self.http)
            .await
            .map_err(token_error)?;
        // No browser takes part in a refresh, so it has no nonce.
        let mut tokens = verify(&client, &response, |_: Option<&Nonce>| Ok(()))?;
        tokens.refresh.get_or_insert(token.into_secret());
        Ok(tokens)
    }
}

fn verify(
    client: &OidcClient,
    response: &CoreTokenResponse,
    nonce: impl NonceVerifier,
) -> anyhow::Result<Tokens> {
    let token = response.id_token().context("The issuer returned no ID token.")?;
    // Like the API server, accept a token that has further audiences.
    let verifier = client
        .id_token_verifier()
        .set_other_audience_verifier_fn(|_| true);
    let verified = token
        .claims(&verifier, nonce)
        .context("The ID token is invalid")?;
    let id = token.to_string();
    let payload = BASE64_URL_SAFE_NO_PAD.decode(id.split('.').nth(1).unwrap_or_default())?;
    Ok(Tokens {
        claims: serde_json::from_slice(&payload)?,
        expires_at: Timestamp::from_second(verified.expiration().timestamp())?,
        refresh: response.refresh_token().map(|token| token.secret().clone()),
        id,
    })
}

/// A response that cannot be decoded is not quoted, because it can contain tokens.
fn token_error(error: CoreRequestTokenError<reqwest::Error>) -> anyhow::Error {
    match error {
        RequestTokenError::ServerResponse(response) => anyhow!("The issuer rejected the request: {response}"),
        RequestTokenError::Request(error) => anyhow!(error).context("The issuer is unreachable"),
        _ => anyhow!("The issuer's response is not a valid token response."),
    }
}

struct Http(reqwest::Client);

impl<'c> AsyncHttpClient<'c> for Http {
    type Error = reqwest::Error;
    type Future = BoxFuture<'c, reqwest::Result<HttpResponse>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        Box::pin(async {
            let received = self.0.execute(request.try_into()?).await?;
            let mut response = HttpResponse::default();
            (*response.status_mut(), *response.headers_mut()) =
                (received.status(), received.headers().clone());
            *response.body_mut() = received.bytes().await?.into();
            Ok(response)
        })
    }
}
