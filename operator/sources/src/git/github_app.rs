//! Exchanges a GitHub App's private key for an installation token that can only read repository contents.

use std::{collections::BTreeMap, time::Instant};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use http::{Method, StatusCode, header};
use rsa::{
    pkcs1v15::SigningKey,
    signature::{SignatureEncoding, Signer},
};
use serde::de::DeserializeOwned;
use serde_json::json;

use super::rsa_key;
use crate::{
    address::{Address, encode},
    credentials::{Credentials, Wallet},
    fault::Fault,
    http::{HttpClient, Request, Response},
};

const DEFAULT_API: &str = "https://api.github.com";
const MAX_RESPONSE_BYTES: usize = 1 << 20;

/// The credentials of a GitHub App. They contain a private key, and therefore do not implement `Debug`.
#[derive(Clone, PartialEq, Eq)]
pub struct GitHubApp {
    id: String,
    installation: Installation,
    private_key: String,
    /// The URL of the REST API, whose path ends with a slash.
    api: Address,
}

#[derive(Clone, PartialEq, Eq)]
enum Installation {
    Id(u64),
    Owner(String),
}

impl GitHubApp {
    /// Reads Flux's `githubApp*` keys. Returns `None` if the Secret has none of them.
    pub(crate) fn from_secret(data: &BTreeMap<String, Vec<u8>>) -> Result<Option<Self>, Fault> {
        if !data.keys().any(|key| key.starts_with("githubApp")) {
            return Ok(None);
        }
        let value = |key: &str| {
            let text = String::from_utf8_lossy(data.get(key)?).trim().to_owned();
            Some(text).filter(|text| !text.is_empty())
        };
        let required = |key: &str| {
            value(key).ok_or_else(|| Fault::asked(format!("A GitHub App needs the Secret key {key}.")))
        };
        let installation = match (
            value("githubAppInstallationID"),
            value("githubAppInstallationOwner"),
        ) {
            (Some(id), None) => Installation::Id(
                id.parse()
                    .map_err(|_| Fault::asked("The Secret key githubAppInstallationID must be a number."))?,
            ),
            (None, Some(owner)) => Installation::Owner(owner),
            _ => {
                return Err(Fault::asked(
                    "Set exactly one of the Secret keys githubAppInstallationID and githubAppInstallationOwner.",
                ));
            }
        };
        let base = value("githubAppBaseURL").unwrap_or_else(|| DEFAULT_API.to_owned());
        let api = Address::parse(&format!("{}/", base.trim_end_matches('/')))
            .ok()
            .filter(|api| api.scheme == "https")
            .ok_or_else(|| {
                Fault::asked(
                    "The Secret key githubAppBaseURL must be an HTTPS URL, such as https://github.example.com/api/v3.",
                )
            })?;
        Ok(Some(Self {
            id: required("githubAppID")?,
            installation,
            private_key: required("githubAppPrivateKey")?,
            api,
        }))
    }

    /// Whether the API belongs to the server of `repository`. Neither may receive the other's tokens otherwise.
    fn serves(&self, repository: &Address) -> bool {
        let is_same_site =
            self.api.host == repository.host || self.api.host == format!("api.{}", repository.host);
        is_same_site && repository.scheme == "https" && repository.port() == self.api.port()
    }

    /// Requests a token, and returns the credentials with which git presents it to `repository`.
    pub(crate) async fn log_in(
        &self,
        client: &HttpClient,
        repository: &Address,
        authorities: Option<Vec<u8>>,
        deadline: Instant,
    ) -> Result<Credentials, Fault> {
        #[derive(serde::Deserialize)]
        struct Issued {
            token: String,
        }
        if !self.serves(repository) {
            return Err(Fault::asked(format!(
                "The GitHub App at {} cannot authenticate to {repository}. Use an HTTPS repository URL on the same \
                 server. For GitHub Enterprise, set the Secret key githubAppBaseURL.",
                self.api
            )));
        }
        let app = Credentials {
            authorities: authorities.clone(),
            ..Credentials::bearer(self.jwt(jiff::Timestamp::now().as_second())?)
        };
        let api = Api {
            client,
            base: &self.api,
            wallet: Wallet::place(&self.api, app),
            request: Request::get(deadline).with(header::ACCEPT, "application/vnd.github+json"),
        };
        let installation = match &self.installation {
            Installation::Id(id) => *id,
            Installation::Owner(owner) => api.find_installation(owner).await?,
        };
        let request = Request {
            method: Method::POST,
            body: json!({"permissions": {"contents": "read"}}).to_string().into(),
            ..api.request.clone().with(header::CONTENT_TYPE, "application/json")
        };
        let path = format!("app/installations/{installation}/access_tokens");
        let Issued { token } = decode(api.send(&path, &request).await?).await?;
        Ok(Credentials {
            authorities,
            ..Credentials::account("x-access-token", token)
        })
    }

    /// GitHub accepts a lifetime of ten minutes. The token is backdated in case the clocks differ.
    fn jwt(&self, now: i64) -> Result<String, Fault> {
        let invalid = || {
            Fault::asked("The Secret key githubAppPrivateKey must be an unencrypted RSA key in PEM format.")
        };
        let key = rsa_key::read(&self.private_key)
            .ok()
            .flatten()
            .ok_or_else(invalid)?;
        let parts = [
            json!({"alg": "RS256", "typ": "JWT"}),
            json!({"iss": self.id, "iat": now - 60, "exp": now + 300}),
        ];
        let message = parts
            .map(|part| URL_SAFE_NO_PAD.encode(part.to_string()))
            .join(".");
        let signature = SigningKey::<rsa::sha2::Sha256>::new(key)
            .try_sign(message.as_bytes())
            .map_err(|_| invalid())?;
        Ok(format!(
            "{message}.{}",
            URL_SAFE_NO_PAD.encode(signature.to_vec())
        ))
    }
}

/// The REST API, authenticated as the app.
struct Api<'a> {
    client: &'a HttpClient,
    base: &'a Address,
    wallet: Wallet,
    request: Request,
}

impl Api<'_> {
    async fn send(&self, path: &str, request: &Request) -> Result<Response, Fault> {
        let address = self.base.join(path)?;
        self.client
            .send_without_redirects(&address, &self.wallet, request)
            .await
    }

    /// The owner is an organization or a user.
    async fn find_installation(&self, owner: &str) -> Result<u64, Fault> {
        #[derive(serde::Deserialize)]
        struct Found {
            id: u64,
        }
        let path = |kind: &str| format!("{kind}/{}/installation", encode(owner));
        let mut response = self.send(&path("orgs"), &self.request).await?;
        if response.status == StatusCode::NOT_FOUND {
            response = self.send(&path("users"), &self.request).await?;
        }
        decode(response).await.map(|Found { id }| id)
    }
}

async fn decode<T: DeserializeOwned>(mut response: Response) -> Result<T, Fault> {
    if response.status.is_client_error() && response.status != StatusCode::TOO_MANY_REQUESTS {
        return Err(Fault::denied(format!(
            "Failed to authenticate as a GitHub App: {} returned {}. Check the app's ID, private key and \
             installation, and that it may read repository contents.",
            response.address, response.status
        )));
    }
    if !response.status.is_success() {
        return Err(response.failure());
    }
    let body = response.small(MAX_RESPONSE_BYTES).await?;
    // The parser's error can quote the token.
    serde_json::from_slice(&body).map_err(|_| {
        Fault::denied(format!(
            "{} did not return a GitHub API response. Check the Secret key githubAppBaseURL.",
            response.address
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn app(extra: &[(&str, &str)]) -> Result<GitHubApp, Fault> {
        let base = [
            ("githubAppID", "1"),
            ("githubAppPrivateKey", "s3cret"),
            ("githubAppInstallationID", "2"),
        ];
        let data = base
            .iter()
            .chain(extra)
            .map(|(key, value)| ((*key).to_owned(), value.as_bytes().to_vec()));
        GitHubApp::from_secret(&data.collect()).map(Option::unwrap)
    }

    #[test]
    fn an_invalid_secret_names_the_key_but_no_value() {
        for (key, value) in [
            ("githubAppID", ""),
            ("githubAppInstallationID", ""),
            ("githubAppInstallationID", "s3cret"),
            ("githubAppInstallationOwner", "s3cret"),
            ("githubAppBaseURL", "http://s3cret.test"),
            ("githubAppPrivateKey", "s3cret"),
        ] {
            let error = app(&[(key, value)]).and_then(|app| app.jwt(0)).unwrap_err();
            assert!(
                error.text.contains(key) && !error.text.contains("s3cret"),
                "{error}"
            );
        }
    }

    #[test]
    fn an_app_serves_only_the_repositories_of_its_own_server() {
        for (base, repository, expected) in [
            ("", "https://github.com/a/b", true),
            ("", "http://github.com/a/b", false),
            ("", "ssh://git@github.com/a/b", false),
            ("", "https://git.test/a/b", false),
            ("https://git.test/api/v3", "https://git.test/a/b", true),
            ("https://git.test/api/v3", "https://git.test:8443/a/b", false),
            ("https://git.test/api/v3", "https://github.com/a/b", false),
        ] {
            let app = app(&[("githubAppBaseURL", base)]).unwrap();
            assert_eq!(
                app.serves(&Address::parse(repository).unwrap()),
                expected,
                "{base} {repository}"
            );
        }
    }
}
