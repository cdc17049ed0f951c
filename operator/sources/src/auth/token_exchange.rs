//! The steps with which a GitHub App obtains an installation token. The caller sends the requests.

use ashlar_net::address::encode;
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};

use super::github_app::{GitHubApp, Installation};

/// The exchange of a GitHub App's key for an installation token, in at most three requests.
///
/// Send each request to [`GitHubApp::api_url`] with [`GitHubApp::jwt`] as its bearer token, and pass the response to
/// [`receive`](Self::receive).
pub struct TokenExchange {
    step: Step,
    /// The body of the request for the token: its permissions and repositories.
    scope: Value,
}

/// The next request. If only the owner of the installation is known, it is looked up as an organization and then as a user.
enum Step {
    FindOrganization(String),
    FindUser(String),
    CreateToken(u64),
}

/// The result of one request of a [`TokenExchange`]. It can contain a token, and therefore does not implement `Debug`.
#[non_exhaustive]
pub enum ExchangeProgress {
    /// Another request is needed.
    Continue,
    /// GitHub issued a token.
    Done {
        /// The installation token.
        token: String,
        /// The time at which it expires, by GitHub's clock.
        expires_at: Option<Timestamp>,
    },
    /// The response has an error status, or is not a response of GitHub's API.
    Failed,
}

impl TokenExchange {
    /// Starts an exchange for a token with `permissions`, such as `("contents", "read")`. If `repository` is set, the
    /// token is limited to the installation's repository of that name.
    pub fn new(app: &GitHubApp, permissions: &[(&str, &str)], repository: Option<&str>) -> Self {
        let permissions: Value = permissions.iter().copied().collect();
        Self {
            step: match &app.installation {
                Installation::Id(id) => Step::CreateToken(*id),
                Installation::Owner(owner) => Step::FindOrganization(encode(owner)),
            },
            scope: match repository {
                Some(name) => json!({"permissions": permissions, "repositories": [name]}),
                None => json!({"permissions": permissions}),
            },
        }
    }

    /// The relative path of the next request, and its JSON body. It is a POST if it has a body, and a GET otherwise.
    pub fn request(&self) -> (String, Option<Vec<u8>>) {
        match &self.step {
            Step::FindOrganization(owner) => (format!("orgs/{owner}/installation"), None),
            Step::FindUser(owner) => (format!("users/{owner}/installation"), None),
            Step::CreateToken(id) => (
                format!("app/installations/{id}/access_tokens"),
                Some(self.scope.to_string().into_bytes()),
            ),
        }
    }

    /// Handles the response to [`request`](Self::request).
    pub fn receive(&mut self, status: u16, body: &[u8]) -> ExchangeProgress {
        #[derive(Deserialize)]
        struct InstallationResponse {
            id: u64,
        }
        #[derive(Deserialize)]
        struct TokenResponse {
            token: String,
            expires_at: Option<Timestamp>,
        }

        // The parser's errors are discarded, because they can quote the token.
        self.step = match (&self.step, status) {
            (Step::CreateToken(_), 200..=299) => {
                return match serde_json::from_slice(body) {
                    Ok(TokenResponse { token, expires_at }) => ExchangeProgress::Done { token, expires_at },
                    Err(_) => ExchangeProgress::Failed,
                };
            }
            (_, 200..=299) => match serde_json::from_slice(body) {
                Ok(InstallationResponse { id }) => Step::CreateToken(id),
                Err(_) => return ExchangeProgress::Failed,
            },
            (Step::FindOrganization(owner), 404) => Step::FindUser(owner.clone()),
            _ => return ExchangeProgress::Failed,
        };
        ExchangeProgress::Continue
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_users_installation_issues_a_token_for_one_repository() {
        let data = [
            ("githubAppID", "1"),
            ("githubAppPrivateKey", "key"),
            ("githubAppInstallationOwner", "a/b"),
        ];
        let data = data.map(|(key, value)| (key.to_owned(), value.as_bytes().to_vec()));
        let app = GitHubApp::from_secret(&data.into()).unwrap().unwrap();
        let mut exchange = TokenExchange::new(&app, &[("statuses", "write")], Some("infra"));
        for (path, status, body) in [
            ("orgs/a%2Fb/installation", 404, ""),
            ("users/a%2Fb/installation", 200, r#"{"id": 42}"#),
        ] {
            assert_eq!(exchange.request(), (path.to_owned(), None));
            let progress = exchange.receive(status, body.as_bytes());
            assert!(matches!(progress, ExchangeProgress::Continue));
        }
        let (path, body) = exchange.request();
        assert_eq!(path, "app/installations/42/access_tokens");
        assert_eq!(
            serde_json::from_slice::<Value>(&body.unwrap()).unwrap(),
            json!({"permissions": {"statuses": "write"}, "repositories": ["infra"]})
        );
        assert!(matches!(exchange.receive(404, b""), ExchangeProgress::Failed));
        assert!(matches!(exchange.receive(201, b"{}"), ExchangeProgress::Failed));
        assert!(matches!(
            exchange.receive(201, br#"{"token": "t", "expires_at": "2026-01-01T00:00:00Z"}"#),
            ExchangeProgress::Done { token, expires_at: Some(_) } if token == "t"
        ));
    }
}
