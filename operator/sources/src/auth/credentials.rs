//! The credentials for one server, and their format in a Secret.

use std::{collections::BTreeMap, fmt};

use ashlar_net::address::Address;
use base64::{Engine, engine::general_purpose::STANDARD};

use super::github_app::GitHubApp;
use crate::error::{FetchError, Result};

/// The credentials and trust settings for one server. The default is anonymous access.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Credentials {
    /// The user name for HTTP Basic authentication or SSH.
    pub username: Option<String>,
    /// The password, or the passphrase of `identity` if that is set.
    pub password: Option<String>,
    /// For `Authorization: Bearer`.
    pub bearer_token: Option<String>,
    /// A private key for SSH, in PEM.
    pub identity: Option<String>,
    /// SSH host keys in OpenSSH's `known_hosts` format.
    pub known_hosts: Option<String>,
    /// User names and passwords for OCI registries, by host.
    pub registries: BTreeMap<String, (String, String)>,
    /// Additional CA certificates to trust, in PEM format.
    pub authorities: Option<Vec<u8>>,
    /// The access key ID, secret key and optional session token for S3.
    pub access_key: Option<(String, String, Option<String>)>,
    /// A service account key for Google Cloud Storage, in JSON.
    pub service_account: Option<String>,
    /// For git over HTTPS: a GitHub App, which takes precedence over `username`, `password` and `bearer_token`.
    pub github_app: Option<GitHubApp>,
}

impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Credentials(..)")
    }
}

impl Credentials {
    /// Reads the data of a Secret, with Flux's keys: `username`, `password`, `bearerToken`, `identity`, `known_hosts`,
    /// `.dockerconfigjson`, `ca.crt` or `caFile`, `accesskey`, `secretkey`, `sessiontoken`, `serviceaccount`, `githubApp*`.
    /// Other keys are ignored.
    pub fn from_secret(data: &BTreeMap<String, Vec<u8>>) -> Result<Self> {
        let text = |key: &str| -> Result<Option<String>> {
            let Some(bytes) = data.get(key) else {
                return Ok(None);
            };
            let text = std::str::from_utf8(bytes)
                .map_err(|_| FetchError::invalid(format!("The Secret key {key} is not valid UTF-8.")))?;
            Ok((!text.is_empty()).then(|| text.to_owned()))
        };
        // A Secret created with `--from-file` often has a trailing newline.
        let line = |key: &str| -> Result<Option<String>> {
            Ok(text(key)?.map(|text| text.trim_end_matches(['\r', '\n']).to_owned()))
        };

        let registries = match text(".dockerconfigjson")? {
            Some(json) => parse_docker_config(&json)?,
            None => BTreeMap::new(),
        };
        let access_key = match (line("accesskey")?, line("secretkey")?) {
            (Some(key), Some(secret)) => Some((key, secret, line("sessiontoken")?)),
            (None, None) => None,
            _ => {
                return Err(FetchError::invalid(
                    "The Secret contains only one of the keys accesskey and secretkey. Set both.",
                ));
            }
        };

        Ok(Self {
            username: line("username")?,
            password: line("password")?,
            bearer_token: line("bearerToken")?,
            identity: text("identity")?,
            known_hosts: text("known_hosts")?,
            registries,
            authorities: data.get("ca.crt").or_else(|| data.get("caFile")).cloned(),
            access_key,
            service_account: text("serviceaccount")?,
            github_app: GitHubApp::from_secret(data)?,
        })
    }

    /// Creates credentials with only a bearer token.
    pub fn bearer(token: impl Into<String>) -> Self {
        Self {
            bearer_token: Some(token.into()),
            ..Self::default()
        }
    }

    /// Creates credentials with only a user name and password.
    pub fn basic(username: impl Into<String>, password: impl Into<String>) -> Self {
        Self {
            username: Some(username.into()),
            password: Some(password.into()),
            ..Self::default()
        }
    }

    /// Returns anonymous credentials with the same CA certificates.
    pub(crate) fn ca_only(&self) -> Self {
        Self {
            authorities: self.authorities.clone(),
            ..Self::default()
        }
    }

    /// The value of an `Authorization` header.
    pub(crate) fn authorization(&self) -> Option<String> {
        if let Some(token) = &self.bearer_token {
            return Some(format!("Bearer {token}"));
        }

        let username = self.username.as_deref();
        let password = self.password.as_deref();
        // With an identity, the password is the key's passphrase.
        let has_account_password = password.is_some() && self.identity.is_none();
        if username.is_none() && !has_account_password {
            return None;
        }
        let account = format!(
            "{}:{}",
            username.unwrap_or_default(),
            password.unwrap_or_default()
        );
        Some(format!("Basic {}", STANDARD.encode(account)))
    }

    /// Applies the user and password in a URL. They take precedence, as in git and curl.
    pub(crate) fn with_url_userinfo(&self, address: &Address) -> Self {
        let mut merged = self.clone();
        if address.password.is_some() {
            merged.bearer_token = None;
            merged.username.clone_from(&address.user);
            merged.password.clone_from(&address.password);
        } else if address.user.is_some() {
            merged.username.clone_from(&address.user);
        }
        merged
    }
}

/// The canonical name of Docker Hub.
pub(crate) const DOCKER_HUB: &str = "docker.io";

/// Normalizes a registry host, including the aliases of Docker Hub.
pub(crate) fn registry_host(host: &str) -> String {
    match &*host.to_ascii_lowercase() {
        "index.docker.io" | "registry-1.docker.io" => DOCKER_HUB.to_owned(),
        host => host.to_owned(),
    }
}

/// Returns the user names and passwords by host.
fn parse_docker_config(json: &str) -> Result<BTreeMap<String, (String, String)>> {
    // The parser's error is discarded, because it could quote a secret.
    let malformed = || {
        FetchError::invalid(
            "Invalid .dockerconfigjson. Expected a Docker configuration in JSON with an `auths` object.",
        )
    };
    let config: serde_json::Value = serde_json::from_str(json).map_err(|_| malformed())?;
    let auths = config["auths"].as_object().ok_or_else(malformed)?;

    let mut accounts = BTreeMap::new();
    for (host, auth) in auths {
        let part = |key: &str| auth.get(key).and_then(|value| value.as_str()).map(str::to_owned);
        let account = match (part("username"), part("password"), part("auth")) {
            (Some(username), Some(password), _) => (username, password),
            (_, _, Some(text)) if !text.trim().is_empty() => {
                decode_account(text.trim()).ok_or_else(malformed)?
            }
            // Docker writes an empty entry if a credential helper stores the account.
            _ => continue,
        };

        let host = host.trim_start_matches("https://").trim_start_matches("http://");
        let host = host.split('/').next().unwrap_or(host);
        accounts.insert(registry_host(host), account);
    }
    Ok(accounts)
}

/// Decodes `USERNAME:PASSWORD` in base64.
fn decode_account(encoded: &str) -> Option<(String, String)> {
    let text = String::from_utf8(STANDARD.decode(encoded).ok()?).ok()?;
    let (username, password) = text.split_once(':')?;
    Some((username.to_owned(), password.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn data(pairs: &[(&str, &str)]) -> BTreeMap<String, Vec<u8>> {
        let pair = |(key, value): &(&str, &str)| ((*key).to_owned(), value.as_bytes().to_vec());
        pairs.iter().map(pair).collect()
    }

    #[test]
    fn secrets_use_the_same_keys_as_flux() {
        let check = |pairs: &[(&str, &str)], want: Option<&str>| {
            let got = Credentials::from_secret(&data(pairs)).unwrap();
            assert_eq!(got.authorization().as_deref(), want);
            assert_eq!(format!("{got:?}"), "Credentials(..)");
        };
        check(&[], None);
        check(&[("username", "u"), ("password", "p\n")], Some("Basic dTpw"));
        check(&[("bearerToken", "t")], Some("Bearer t"));
        // A key's passphrase must not be sent to a server.
        check(&[("identity", "k"), ("password", "p")], None);
        let json = r#"{"auths":{"https://r.test/v1/":{"auth":"dTpw"},"s.test:5000":{"username":"a","password":"b"},"helped.test":{},
            "https://index.docker.io/v1/":{"auth":"dTpw"}}}"#;
        let got = Credentials::from_secret(&data(&[(".dockerconfigjson", json)])).unwrap();
        assert_eq!(got.registries["r.test"], ("u".to_owned(), "p".to_owned()));
        assert_eq!(got.registries.len(), 3);
        for name in ["docker.io", "index.docker.io", "Registry-1.docker.io"] {
            assert!(got.registries.contains_key(&registry_host(name)), "{name}");
        }
        assert_eq!(got.registries["s.test:5000"], ("a".to_owned(), "b".to_owned()));
        for pairs in [&[(".dockerconfigjson", "s3cret")][..], &[("accesskey", "s3cret")]] {
            let error = Credentials::from_secret(&data(pairs)).unwrap_err();
            assert!(!error.text.contains("s3cret"), "{error}");
        }
    }
}
