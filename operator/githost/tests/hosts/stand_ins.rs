//! Checks with direct requests that the stand-ins enforce the limits that the client avoids.

use std::collections::BTreeMap;
use std::process::Command;

use anyhow::{Context, Result, bail};
use ashlar_sources::{ApiClient, ApiRequest, ApiResponse, Credentials, ExchangeProgress, TokenExchange};
use ashlar_testkit::git_hosts::{
    APP_BOT, APP_ID, Description, GitHost, Limits, OWNER, Provider, REPOSITORY, StandIn,
};
use ashlar_testkit::process;
use ashlar_testkit::tools::Group;
use http::Method;
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{CONTEXT, egress, open, tool, with_stand_in};

struct Api {
    client: ApiClient,
    /// The URL of the repository in the API.
    repository: String,
    token: String,
}

impl Api {
    fn new(host: &StandIn) -> Result<Self> {
        let repository = match host.provider() {
            Provider::GitLab => format!("{}/projects/{OWNER}%2F{REPOSITORY}", host.api_url()),
            _ => format!("{}/repos/{OWNER}/{REPOSITORY}", host.api_url()),
        };
        Ok(Self {
            client: ApiClient::new(egress()?)?,
            repository,
            token: host.token(),
        })
    }

    async fn send(&self, request: ApiRequest) -> Result<ApiResponse> {
        let request = request.header("authorization", &format!("Bearer {}", self.token));
        Ok(self.client.send(request).await?)
    }

    async fn get(&self, path: &str) -> Result<ApiResponse> {
        self.send(ApiRequest::new(
            Method::GET,
            &format!("{}{path}", self.repository),
        ))
        .await
    }

    /// Returns the status code.
    async fn post(&self, path: &str, body: Value) -> Result<u16> {
        let request = ApiRequest::new(Method::POST, &format!("{}{path}", self.repository));
        Ok(self
            .send(request.json(body.to_string().into_bytes()))
            .await?
            .status)
    }
}

fn length(page: &ApiResponse) -> Result<usize> {
    Ok(serde_json::from_slice::<Vec<Value>>(&page.body)?.len())
}

#[tokio::test]
async fn pages_have_the_documented_sizes() -> Result<()> {
    for (host, path, default_size) in [
        (StandIn::github()?, "/issues/1/comments", 30),
        (StandIn::gitlab()?, "/merge_requests/1/notes", 20),
    ] {
        let (pull, api) = (open(&host, "change")?, Api::new(&host)?);
        for _ in 0..120 {
            host.add_comment(pull.id, "bob", "Text")?;
        }
        assert_eq!(length(&api.get(path).await?)?, default_size);
        let first = api.get(&format!("{path}?per_page=500")).await?;
        assert_eq!(length(&first)?, 100);
        let links = first.header("link").context("no Link header")?;
        let (next, _) = links.split_once(">; rel=\"next\"").context("no next page")?;
        let last = api
            .send(ApiRequest::new(Method::GET, next.trim_start_matches('<')))
            .await?;
        assert_eq!(length(&last)?, 20);
        assert!(last.header("link").is_some_and(|links| !links.contains("next")));
    }
    Ok(())
}

#[tokio::test]
async fn github_limits_comments_and_statuses() -> Result<()> {
    let host = StandIn::github()?;
    host.set_limits(Limits {
        writes: Vec::new(),
        ..Limits::github()
    });
    let (pull, api) = (open(&host, "change")?, Api::new(&host)?);
    for (characters, expected) in [(65_536, 201), (65_537, 422), (0, 422)] {
        let comment = json!({"body": "ä".repeat(characters)});
        assert_eq!(api.post("/issues/1/comments", comment).await?, expected);
    }
    let path = format!("/statuses/{}", pull.head);
    let status =
        |length: usize| json!({"state": "pending", "context": CONTEXT, "description": "x".repeat(length)});
    assert_eq!(api.post(&path, status(141)).await?, 422);
    for _ in 0..1000 {
        assert_eq!(api.post(&path, status(140)).await?, 201);
    }
    assert_eq!(api.post(&path, status(140)).await?, 422);
    Ok(())
}

#[tokio::test]
async fn gitlab_limits_notes_and_status_transitions() -> Result<()> {
    let host = StandIn::gitlab()?;
    let (pull, api) = (open(&host, "change")?, Api::new(&host)?);
    for (characters, expected) in [(1_000_000, 201), (1_000_001, 400), (0, 400)] {
        let note = json!({"body": "x".repeat(characters)});
        assert_eq!(api.post("/merge_requests/1/notes", note).await?, expected);
    }
    for (state, length, expected) in [
        ("pending", 256, 400),
        ("pending", 255, 201),
        ("pending", 0, 400),
        ("running", 0, 201),
        ("running", 0, 400),
        ("pending", 0, 400),
        ("failure", 0, 400),
        ("failed", 0, 201),
        ("pending", 0, 201),
    ] {
        let status = json!({"state": state, "name": CONTEXT, "description": "x".repeat(length)});
        assert_eq!(
            api.post(&format!("/statuses/{}", pull.head), status).await?,
            expected,
            "{state}"
        );
    }
    Ok(())
}

#[tokio::test]
async fn a_request_that_differs_from_the_openapi_description_is_recorded() -> Result<()> {
    let Some(file) = tool(Group::GithubOpenapi, "ASHLAR_GITHUB_OPENAPI")? else {
        return Ok(());
    };
    let host = StandIn::github()?;
    host.validate_requests(Description::github(&file)?);
    let (pull, api) = (open(&host, "change")?, Api::new(&host)?);
    api.get("/pulls?state=opened&limit=5").await?;
    api.post(&format!("/statuses/{}", pull.head), json!({"name": CONTEXT}))
        .await?;
    let violations = host.violations();
    let expected = [
        "state must be one of",
        "limit is not declared",
        "body.state is required",
        "body.name is not declared",
    ];
    assert_eq!(violations.len(), expected.len(), "{violations:#?}");
    for (violation, text) in violations.iter().zip(expected) {
        assert!(violation.contains(text), "{violation}");
    }
    Ok(())
}

/// `Host` uses an App only over HTTPS, so this test sends the requests of the exchange itself.
#[tokio::test]
async fn an_app_obtains_a_token_with_the_requested_permissions() -> Result<()> {
    with_stand_in(Provider::GitHub, async |host| {
        let pull = open(host, "change")?;
        let mut api = Api::new(host)?;
        api.token = installation_token(host, &[("pull_requests", "write")]).await?;
        assert_eq!(
            api.post("/issues/1/comments", json!({"body": "Text"})).await?,
            201
        );
        assert_eq!(host.comments(pull.id)?[0].author, APP_BOT);
        let path = format!("/statuses/{}", pull.head);
        assert_eq!(api.post(&path, json!({"state": "success"})).await?, 403);
        host.revoke_installation_tokens();
        assert_eq!(api.get("/pulls").await?.status, 401);
        Ok(())
    })
    .await
}

async fn installation_token(host: &StandIn, permissions: &[(&str, &str)]) -> Result<String> {
    let mut openssl = Command::new(process::need("openssl", "create the key of a GitHub App")?);
    let secret = [
        ("githubAppID", APP_ID.to_string()),
        ("githubAppInstallationOwner", OWNER.to_owned()),
        (
            "githubAppPrivateKey",
            process::output(openssl.args(["genrsa", "-traditional", "2048"]))?,
        ),
    ];
    let secret = BTreeMap::from(secret.map(|(key, value)| (key.to_owned(), value.into_bytes())));
    let app = Credentials::from_secret(&secret)?
        .github_app
        .context("the Secret has no App")?;
    let mut api = Api::new(host)?;
    api.token = app.jwt(Timestamp::now().as_second())?;
    let mut exchange = TokenExchange::new(&app, permissions, Some(REPOSITORY));
    loop {
        let (path, body) = exchange.request();
        let url = format!("{}/{path}", host.api_url());
        let request = match body {
            Some(body) => ApiRequest::new(Method::POST, &url).json(body),
            None => ApiRequest::new(Method::GET, &url),
        };
        let response = api.send(request).await?;
        match exchange.receive(response.status, &response.body) {
            ExchangeProgress::Continue => {}
            ExchangeProgress::Done { token, .. } => return Ok(token),
            _ => bail!("{path} returned status {}", response.status),
        }
    }
}
