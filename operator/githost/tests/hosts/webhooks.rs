//! Checks that a host's deliveries can be verified and parsed.

use std::sync::mpsc;
use std::time::Duration;

use anyhow::{Context, Result};
use ashlar_githost::webhook;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost};
use ashlar_testkit::http::{Request, Response, Server};
use http::{HeaderMap, HeaderName};

use crate::{open, provider};

const SECRET: &str = "webhook-secret";
const TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) fn check(host: &dyn GitHost) -> Result<()> {
    let (sender, deliveries) = mpsc::channel();
    let server = Server::start(move |request| {
        sender.send(request)?;
        Ok(Response::empty(202))
    })?;
    host.add_webhook(&format!("{}/hook", server.url()), SECRET)?;
    open(host, "hooked")?;

    // Other events can arrive too, and Gitea sends them in any order.
    let (mut has_push, mut has_pull_request) = (false, false);
    while !(has_push && has_pull_request) {
        let delivery = deliveries.recv_timeout(TIMEOUT).context("an event is missing")?;
        let (headers, body) = (header_map(&delivery)?, delivery.body);
        assert!(webhook::verify(
            provider(host),
            &headers,
            &body,
            SECRET.as_bytes()
        ));
        assert!(!webhook::verify(
            provider(host),
            &headers,
            &body,
            b"another-secret"
        ));
        let event = webhook::parse(provider(host), &headers, &body);
        if event.pushed_refs == ["refs/heads/hooked"] {
            assert_eq!(event.default_branch.as_deref(), Some(DEFAULT_BRANCH));
            has_push = true;
        }
        has_pull_request |= event.needs_poll && !event.is_push;
    }
    Ok(())
}

fn header_map(request: &Request) -> Result<HeaderMap> {
    let mut headers = HeaderMap::new();
    for (name, value) in &request.headers {
        headers.append(name.parse::<HeaderName>()?, value.parse()?);
    }
    Ok(headers)
}
