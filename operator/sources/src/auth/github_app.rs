//! The credentials of a GitHub App, and the JWT with which it authenticates.

use std::collections::BTreeMap;

use ashlar_net::address::Address;
use serde_json::json;

use super::rsa_key;
use crate::error::{FetchError, Result};

const DEFAULT_API: &str = "https://api.github.com";

/// The credentials of a GitHub App. They contain a private key, and therefore do not implement `Debug`.
#[derive(Clone, PartialEq, Eq)]
pub struct GitHubApp {
    id: String,
    pub(crate) installation: Installation,
    private_key: String,
    /// The URL of the REST API, whose path ends with a slash.
    pub(crate) api: Address,
}

/// Identifies an installation of the app: by its ID, or by the organization or user that installed it.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Installation {
    Id(u64),
    Owner(String),
}

impl GitHubApp {
    /// Reads Flux's `githubApp*` keys. Returns `None` if the Secret has none of them.
    pub(crate) fn from_secret(data: &BTreeMap<String, Vec<u8>>) -> Result<Option<Self>> {
        if !data.keys().any(|key| key.starts_with("githubApp")) {
            return Ok(None);
        }

        let value = |key: &str| {
            let text = String::from_utf8_lossy(data.get(key)?).trim().to_owned();
            (!text.is_empty()).then_some(text)
        };
        let required = |key: &str| {
            value(key).ok_or_else(|| FetchError::invalid(format!("A GitHub App needs the Secret key {key}.")))
        };

        let id = value("githubAppInstallationID");
        let installation = match (id, value("githubAppInstallationOwner")) {
            (Some(id), None) => Installation::Id(id.parse().map_err(|_| {
                FetchError::invalid("The Secret key githubAppInstallationID must be a number.")
            })?),
            (None, Some(owner)) => Installation::Owner(owner),
            _ => {
                return Err(FetchError::invalid(
                    "Set exactly one of the Secret keys githubAppInstallationID and githubAppInstallationOwner.",
                ));
            }
        };

        let base = value("githubAppBaseURL").unwrap_or_else(|| DEFAULT_API.to_owned());
        let api = Address::parse(&format!("{}/", base.trim_end_matches('/')))
            .ok()
            .filter(|api| api.scheme == "https")
            .ok_or_else(|| {
                FetchError::invalid(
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

    /// Whether `repository` uses HTTPS and is on the same server as the app's API. Otherwise, a token that one server
    /// issued would be sent to another.
    pub(crate) fn serves(&self, repository: &Address) -> bool {
        let is_same_site =
            self.api.host == repository.host || self.api.host == format!("api.{}", repository.host);
        is_same_site && repository.scheme == "https" && repository.port() == self.api.port()
    }

    /// Whether the repository at `url` uses HTTPS and is on the app's own server.
    pub fn serves_url(&self, url: &str) -> bool {
        Address::parse(url).is_ok_and(|repository| self.serves(&repository))
    }

    /// The URL of the REST API, which ends with a slash.
    pub fn api_url(&self) -> String {
        self.api.to_string()
    }

    /// Signs a token that authenticates as the app itself. `now` is the Unix time in seconds.
    pub fn jwt(&self, now: i64) -> Result<String> {
        // GitHub accepts a lifetime of ten minutes. The token is backdated in case the clocks differ.
        let claims = json!({"iss": self.id, "iat": now - 60, "exp": now + 300});
        rsa_key::sign_jwt(&self.private_key, None, &claims).ok_or_else(|| {
            FetchError::invalid(
                "The Secret key githubAppPrivateKey must be an unencrypted RSA key in PEM format.",
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn app(extra: &[(&str, &str)]) -> Result<GitHubApp, FetchError> {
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
