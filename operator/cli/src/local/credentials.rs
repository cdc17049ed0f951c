//! Collects the user's credentials for downloads and remote states.
//!
//! Registry tokens come from the CLI configuration. Other credentials come from `~/.netrc`, Docker's configuration, and
//! the AWS and Google environment variables. The `git` program uses its own.

use std::{collections::BTreeMap, path::PathBuf, sync::Arc};

use ashlar_install::CliConfig;
use ashlar_port::{RemoteStateLocation, RemoteStateReader, SecretString};
use ashlar_sources::{Credentials, Keyring};
use ashlar_store::kube::SecretStates;
use ashlar_value::Value;
use async_trait::async_trait;

/// The user's access to remote states: the kubeconfig, and the tokens of the CLI configuration.
pub(crate) struct UserStates(pub(crate) CliConfig);

#[async_trait]
impl RemoteStateReader for UserStates {
    async fn outputs(
        &self,
        location: &RemoteStateLocation,
        workspace: &str,
    ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String> {
        SecretStates::OfPerson.outputs(location, workspace).await
    }

    fn login_token(&self, host: &str) -> Option<SecretString> {
        self.0.tokens.get(host).cloned().map(SecretString)
    }
}

pub(crate) fn keyring(config: &CliConfig) -> Keyring {
    let tokens = config.tokens.clone();
    let netrc = read_netrc().unwrap_or_default();
    let docker = docker_accounts().unwrap_or_default();

    let variable = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
    let aws = variable("AWS_ACCESS_KEY_ID").zip(variable("AWS_SECRET_ACCESS_KEY"));
    let aws = aws.map(|(key, secret)| (key, secret, variable("AWS_SESSION_TOKEN")));
    let google = variable("GOOGLE_OAUTH_ACCESS_TOKEN");

    let fallback = move |host: &str| {
        let mut credentials = netrc_account(&netrc, host).unwrap_or_default();
        credentials.registries.clone_from(&docker.registries);
        if host.ends_with(".amazonaws.com") || host.ends_with(".amazonaws.com.cn") {
            credentials.access_key.clone_from(&aws);
        }
        if host.ends_with(".googleapis.com") {
            credentials.bearer_token.clone_from(&google);
        }
        Some(credentials)
    };

    Keyring::default()
        .with_fallback(fallback)
        .with_tokens(move |host| tokens.get(host).cloned())
        .with_services(config.services.clone())
}

fn read_netrc() -> Option<String> {
    let path = match std::env::var_os("NETRC") {
        Some(path) => PathBuf::from(path),
        None => std::env::home_dir()?.join(".netrc"),
    };
    std::fs::read_to_string(path).ok()
}

/// The registry accounts in Docker's configuration. A configuration that uses a credential store has none.
fn docker_accounts() -> Option<Credentials> {
    let json = std::fs::read(std::env::home_dir()?.join(".docker/config.json")).ok()?;
    let data = [(".dockerconfigjson".to_owned(), json)].into();
    Credentials::from_secret(&data).ok()
}

/// The account for a host in a `.netrc` file.
fn netrc_account(text: &str, host: &str) -> Option<Credentials> {
    let host = host.split(':').next().unwrap_or(host);
    let mut words = text
        .lines()
        .filter(|line| !line.trim_start().starts_with('#'))
        .flat_map(str::split_whitespace);

    let mut host_matches = false;
    let mut login = None;
    let mut password = None;
    while let Some(word) = words.next() {
        match word {
            "machine" | "default" => {
                if host_matches {
                    break;
                }
                host_matches = word == "default" || words.next() == Some(host);
            }
            "login" if host_matches => login = words.next(),
            "password" if host_matches => password = words.next(),
            _ => {}
        }
    }
    Some(Credentials::basic(login?, password?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn netrc_is_read() {
        let text = "# machine c.test login c password c\nmachine a.test\n login a password pa\nmachine b.test login b\n password pb\ndefault login d password pd\n";
        let check = |text: &str, host: &str, expected: Option<(&str, &str)>| {
            let actual = netrc_account(text, host);
            let actual = actual.as_ref().map(|actual| {
                (
                    actual.username.as_deref().unwrap(),
                    actual.password.as_deref().unwrap(),
                )
            });
            assert_eq!(actual, expected, "{host}");
        };
        check(text, "a.test", Some(("a", "pa")));
        check(text, "b.test:8443", Some(("b", "pb")));
        check(text, "c.test", Some(("d", "pd")));
        check("machine a.test login a", "a.test", None);
        check("", "a.test", None);
    }
}
