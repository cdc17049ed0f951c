//! Reads a Repository's Secret, and converts it to credentials for git.

use std::collections::BTreeMap;

use ashlar_api::GitProvider;
use ashlar_sources::{Credentials, GitHubApp};

use crate::{
    error::{HostError, Result},
    location::Location,
};

type SecretData = BTreeMap<String, Vec<u8>>;

/// The keys of the access token, in order of precedence. The last two let a Workspace's source and its Repository share
/// a Secret.
const TOKEN_KEYS: [&str; 3] = ["token", "bearerToken", "password"];
const APP_KEY_PREFIX: &str = "githubApp";

/// The credentials for one repository.
pub(crate) struct HostSecret {
    pub(crate) identity: Identity,
    /// Additional CA certificates, in PEM format.
    pub(crate) authorities: Option<Vec<u8>>,
    /// The same credentials for git, under the keys that the Secret of a Workspace's source uses.
    pub(crate) for_git: SecretData,
}

pub(crate) enum Identity {
    Token(String),
    App(Box<GitHubApp>),
}

impl HostSecret {
    pub(crate) fn new(provider: GitProvider, location: &Location, data: &SecretData) -> Result<Self> {
        let is_github = provider == GitProvider::GitHub;
        let mut for_git = data.clone();
        for_git.retain(|key, _| {
            matches!(key.as_str(), "ca.crt" | "caFile") || (is_github && key.starts_with(APP_KEY_PREFIX))
        });
        let credentials =
            Credentials::from_secret(&for_git).map_err(|error| HostError::invalid(error.text))?;

        let identity = match credentials.github_app {
            Some(app) => {
                check_server(&app, location)?;
                Identity::App(Box::new(app))
            }
            None => {
                let token = read_token(data)?;
                // GitHub does not accept a bearer token for git. Gitea ignores the user name.
                let username = if is_github { "x-access-token" } else { "oauth2" };
                for_git.insert("username".to_owned(), username.as_bytes().to_vec());
                for_git.insert("password".to_owned(), token.as_bytes().to_vec());
                Identity::Token(token)
            }
        };
        Ok(Self {
            identity,
            authorities: credentials.authorities,
            for_git,
        })
    }
}

/// Fails unless the repository and its API are on the server of the GitHub App. Otherwise the App's signed requests
/// would go to another server, which could use them to obtain tokens from the App's server.
fn check_server(app: &GitHubApp, location: &Location) -> Result<()> {
    let api = app.api_url();
    if app.serves_url(&location.url) && location.has_api(&api) {
        return Ok(());
    }
    Err(HostError::invalid(format!(
        "The GitHub App at {api} cannot authenticate to {}. The repository must use HTTPS, and its API, {}, must be \
         on the same server and equal the Secret key githubAppBaseURL.",
        location.url, location.api
    )))
}

fn read_token(data: &SecretData) -> Result<String> {
    let found = TOKEN_KEYS
        .into_iter()
        .filter_map(|key| Some((key, data.get(key)?.trim_ascii())))
        .find(|(_, token)| !token.is_empty());

    match found {
        Some((_, token)) if token.iter().all(u8::is_ascii_graphic) => {
            Ok(String::from_utf8_lossy(token).into_owned())
        }
        Some((key, _)) => Err(HostError::invalid(format!(
            "The Secret key {key} contains whitespace or another character that an access token cannot have."
        ))),
        None => Err(HostError::invalid(
            "The Secret has no access token. Set the key token or, for GitHub, the githubApp keys of a GitHub App.",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn data(pairs: &[(&str, &str)]) -> SecretData {
        let pairs = pairs
            .iter()
            .map(|(key, value)| ((*key).to_owned(), value.as_bytes().to_vec()));
        pairs.collect()
    }

    fn read(url: &str, api_url: Option<&str>, pairs: &[(&str, &str)]) -> Result<HostSecret> {
        let location = Location::new(GitProvider::GitHub, url, api_url).unwrap();
        HostSecret::new(GitProvider::GitHub, &location, &data(pairs))
    }

    #[test]
    fn the_first_token_key_with_a_value_becomes_the_git_password() {
        let pairs = [
            ("token", "\n"),
            ("bearerToken", " b\n"),
            ("password", "p"),
            ("ca.crt", "pem"),
        ];
        assert_eq!(
            read("https://github.com/o/r", None, &pairs).unwrap().for_git,
            data(&[
                ("username", "x-access-token"),
                ("password", "b"),
                ("ca.crt", "pem")
            ])
        );
    }

    #[test]
    fn an_unusable_token_is_not_quoted() {
        for pair in [("username", "s3cret"), ("token", "s3cret\nx")] {
            let error = read_token(&data(&[pair])).unwrap_err();
            assert!(!error.message.contains("s3cret"), "{error}");
        }
    }

    #[test]
    fn an_app_is_used_only_with_its_own_server() {
        for (base, url, api_url, expected) in [
            ("", "https://github.com/o/r", None, true),
            ("https://h.test:443/api/v3/", "https://h.test/o/r", None, true),
            ("", "https://h.test/o/r", None, false),
            ("", "https://github.com/o/r", Some("https://h.test"), false),
            ("", "https://h.test/o/r", Some("https://api.github.com"), false),
        ] {
            let pairs = [
                ("githubAppID", "1"),
                ("githubAppInstallationID", "2"),
                ("githubAppPrivateKey", "key"),
                ("githubAppBaseURL", base),
            ];
            let for_git = read(url, api_url, &pairs).ok().map(|secret| secret.for_git);
            assert_eq!(for_git, expected.then(|| data(&pairs)), "{base} {url}");
        }
    }
}
