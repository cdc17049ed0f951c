//! Tests the client against a real Gitea, and against stand-ins for GitHub and GitLab.
//!
//! `contract` has the checks that all three must pass. `conditions` has paging, ETags, rate limits and outages, which only
//! the stand-ins can produce, and `stand_ins` checks that they reject what the real hosts reject. Gitea and GitHub's
//! OpenAPI description are installed on first use. A test is skipped if its tool cannot be installed.

mod conditions;
mod contract;
mod stand_ins;
mod webhooks;

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Result, ensure};
use ashlar_api::GitProvider;
use ashlar_githost::Host;
use ashlar_sources::{ApiClient, EgressPolicy};
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, Description, GitHost, NewPullRequest, Provider, StandIn};
use ashlar_testkit::skip;
use ashlar_testkit::tools::{self, Group};

const MARKER: &str = "<!-- ashlar -->";
const CONTEXT: &str = "ashlar/team-a";

/// Returns `None` after reporting the test as skipped.
fn tool(group: Group, variable: &str) -> Result<Option<PathBuf>> {
    match tools::build(&[group]) {
        Ok(tools) => Ok(Some(tools.path(variable)?.to_owned())),
        Err(error) => {
            skip::report(&format!("{variable} is not available: {error:#}"));
            Ok(None)
        }
    }
}

/// Runs `test` against a new stand-in, and fails if a request violates the host's description.
async fn with_stand_in(provider: Provider, test: impl AsyncFnOnce(&StandIn) -> Result<()>) -> Result<()> {
    let (host, description) = if provider == Provider::GitHub {
        let Some(file) = tool(Group::GithubOpenapi, "ASHLAR_GITHUB_OPENAPI")? else {
            return Ok(());
        };
        (StandIn::github()?, Description::github(&file)?)
    } else {
        (StandIn::gitlab()?, Description::gitlab())
    };
    host.validate_requests(description);
    let result = test(&host).await;
    let violations = host.violations();
    ensure!(
        violations.is_empty(),
        "invalid requests: {violations:#?}\nresult: {result:?}"
    );
    result
}

fn egress() -> Result<EgressPolicy> {
    Ok(EgressPolicy::restricted(vec!["127.0.0.1/32".parse()?]))
}

fn provider(host: &dyn GitHost) -> GitProvider {
    match host.provider() {
        Provider::GitHub => GitProvider::GitHub,
        Provider::GitLab => GitProvider::GitLab,
        Provider::Gitea => GitProvider::Gitea,
    }
}

/// A client with the bot's token, and without cached responses.
fn connect(host: &dyn GitHost) -> Result<Host> {
    connect_with(host, &host.token())
}

fn connect_with(host: &dyn GitHost, token: &str) -> Result<Host> {
    let secret = BTreeMap::from([("token".to_owned(), token.as_bytes().to_vec())]);
    Ok(Host::new(
        ApiClient::new(egress()?)?,
        provider(host),
        &host.url(),
        None,
        &secret,
    )?)
}

/// An open pull request.
struct Opened {
    /// The number, in the type of the test hosts.
    id: u64,
    /// The number, in the type of the client.
    number: i64,
    head: String,
}

/// Opens a pull request that adds the file `BRANCH.tf`.
fn open(host: &dyn GitHost, branch: &str) -> Result<Opened> {
    let path = format!("{branch}.tf");
    let head = host.commit(branch, DEFAULT_BRANCH, &[(path.as_str(), Some(branch))])?;
    let id = host.open_pull_request(&NewPullRequest::new(branch))?;
    Ok(Opened {
        id,
        number: id.try_into()?,
        head,
    })
}
