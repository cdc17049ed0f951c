//! Requests to the OIDC issuer: the authorization code flow with PKCE, and refreshes.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use futures::future::BoxFuture;
use jiff::Timestamp;
use openidconnect::{
    AsyncHttpClient, ClientId, CsrfToken, HttpRequest, HttpResponse, IssuerUrl, Nonce, PkceCodeChallenge,
    RedirectUrl, Scope,
    core::{CoreAuthenticationFlow, CoreClient, CoreProviderMetadata},
    url::form_urlencoded::byte_serialize,
};
use reqwest::header::{ACCEPT, CONTENT_TYPE};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;
use tokio::sync::Mutex;

use super::id_token::Verifier;
use crate::args::HostedArgs;

const TIMEOUT: Duration = Duration::from_secs(10);
/// How long the issuer's metadata is cached. This is short, because it includes the signing keys, which the issuer rotates.
const METADATA_LIFETIME: Duration = Duration::from_secs(60);

pub(super) struct Issuer {
    url: IssuerUrl,
    client_id: ClientId,
    client_secret: Option<String>,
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

/// A verified ID token with its claims, and the refresh token if the issuer sent one.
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

        // This fails only if a cryptography provider is already installed.
        ashlar_net::tls::install_crypto_provider();
        let mut http = reqwest::Client::builder()
            // Web application firewalls commonly reject requests without this header.
            .user_agent("ashlar")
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
            client_secret,
            redirect: RedirectUrl::new(redirect)?,
            scopes,
            http: Http(http.build()?),
            metadata: Mutex::default(),
        })
    }

    async fn metadata(&self) -> anyhow::Result<CoreProviderMetadata> {
        let cached = self.metadata.lock().await.clone();
        if let Some((_, metadata)) = cached.filter(|(time, _)| time.elapsed() < METADATA_LIFETIME) {
            return Ok(metadata);
        }

        let metadata = CoreProviderMetadata::discover_async(self.url.clone(), &self.http)
            .await
            .with_context(|| format!("Failed to read the configuration of the issuer {}", *self.url))?;
        *self.metadata.lock().await = Some((Instant::now(), metadata.clone()));
        Ok(metadata)
    }

    /// Starts a sign-in. Returns the address of the issuer's sign-in page, and the secrets that [`Self::redeem`] needs.
    pub(super) async fn challenge(&self) -> anyhow::Result<(String, Challenge)> {
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let client = CoreClient::from_provider_metadata(self.metadata().await?, self.client_id.clone(), None)
            .set_redirect_uri(self.redirect.clone());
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

    /// Exchanges the authorization code of a sign-in for tokens.
    pub(super) async fn redeem(&self, code: String, challenge: Challenge) -> anyhow::Result<Tokens> {
        let form = [
            ("grant_type", "authorization_code"),
            ("code", &code),
            ("code_verifier", &challenge.verifier),
            ("redirect_uri", self.redirect.as_str()),
        ];
        self.request_tokens(&form, Some(&challenge.nonce)).await
    }

    pub(super) async fn refresh(&self, token: &str) -> anyhow::Result<Tokens> {
        let form = [("grant_type", "refresh_token"), ("refresh_token", token)];
        let mut tokens = self.request_tokens(&form, None).await?;
        // If the issuer sends no new refresh token, the old one remains valid.
        tokens.refresh.get_or_insert_with(|| token.to_owned());
        Ok(tokens)
    }

    /// Posts `form` to the token endpoint, and verifies the ID token. Only the two tokens are read from the response, because
    /// the types of other fields vary. For example, Entra ID can send `expires_in` as a string.
    async fn request_tokens(&self, form: &[(&str, &str)], nonce: Option<&str>) -> anyhow::Result<Tokens> {
        let metadata = self.metadata().await?;
        let endpoint = metadata
            .token_endpoint()
            .context("The issuer's configuration has no token_endpoint.")?;
        let response = self.post(endpoint, form).await?;
        let id = response["id_token"]
            .as_str()
            .context("The issuer's response has no field id_token with a string.")?;

        let verifier = Verifier {
            metadata: &metadata,
            client_id: &self.client_id,
            client_secret: self.client_secret.as_deref(),
            nonce,
            now: Timestamp::now(),
        };
        let (claims, expires_at) = verifier.verify(id).context("The ID token is invalid")?;
        Ok(Tokens {
            id: id.to_owned(),
            claims,
            expires_at,
            refresh: response["refresh_token"].as_str().map(str::to_owned),
        })
    }

    async fn post(&self, endpoint: &str, form: &[(&str, &str)]) -> anyhow::Result<Json> {
        let mut request = self.http.0.post(endpoint);
        let mut form = form.to_vec();
        // RFC 6749, section 2.3.1, requires form encoding of the ID and the secret before they are used for basic authentication.
        let encode = |text: &str| byte_serialize(text.as_bytes()).collect::<String>();
        match &self.client_secret {
            Some(secret) => request = request.basic_auth(encode(&self.client_id), Some(encode(secret))),
            None => form.push(("client_id", self.client_id.as_str())),
        }

        let request = request
            .header(ACCEPT, "application/json")
            .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
            .body(serde_urlencoded::to_string(form)?);
        let response = request.send().await.context("The issuer is unreachable")?;

        let status = response.status();
        let body = response
            .bytes()
            .await
            .context("The issuer's response is incomplete")?;
        let body = serde_json::from_slice(&body)
            .with_context(|| format!("The issuer's response, with status {status}, is not JSON"))?;
        ensure!(
            status.is_success(),
            "The issuer rejected the request with status {status}: {:.500}",
            describe_error(&body)
        );
        Ok(body)
    }
}

/// Quotes only the error fields of OAuth and Okta, because others can contain tokens.
fn describe_error(response: &Json) -> String {
    let fields = ["error", "error_description", "errorCode", "errorSummary"];
    let texts: Vec<_> = fields
        .into_iter()
        .filter_map(|field| response[field].as_str())
        .collect();
    texts.join(": ")
}

/// Lets `openidconnect` send its requests through the console's HTTP client.
struct Http(reqwest::Client);

impl<'c> AsyncHttpClient<'c> for Http {
    type Error = reqwest::Error;
    type Future = BoxFuture<'c, reqwest::Result<HttpResponse>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        Box::pin(async {
            let received = self.0.execute(request.try_into()?).await?;
            let mut response = HttpResponse::default();
            *response.status_mut() = received.status();
            *response.headers_mut() = received.headers().clone();
            *response.body_mut() = received.bytes().await?.into();
            Ok(response)
        })
    }
}
