//! The start and the end of a hosted session, without a browser.

use std::net::TcpListener;

use anyhow::{Context, Result};
use ashlar_e2e::Bench;
use ashlar_testkit::{git_hosts::OidcClient, http::Reply, oidc::ScriptedIssuer};
use serde_json::json;

use super::{
    deployment::{HostedConsole, email},
    issuers::{cookies, sign_in},
};

const SESSION_COOKIE: &str = "__Host-ashlar.0=";
const SESSION_SECONDS: u32 = 12 * 60 * 60;

// Guards: console session, console sign-in, console session-end, route hosted::finish_sign_in
// Guards: route hosted::sign_out, route hosted::signed_out, route pages/assets.rs, route server.rs
#[test]
fn only_the_browser_that_signs_in_has_a_session_until_it_signs_out() -> Result<()> {
    let bench = Bench::open()?;
    let issuer = ScriptedIssuer::start()?;
    let console = start_console(&bench, &issuer)?;

    check_without_session(&console, &issuer)?;
    check_callback_in_another_browser(&console)?;

    let signed_in = sign_in(&console, &issuer, 200, &json!({}), &json!({}))?;
    let lifetime = session_lifetime(&signed_in)?;
    assert!((1..=SESSION_SECONDS).contains(&lifetime), "{lifetime}");

    let session = cookies(&signed_in);
    let page = console.get("/", &session)?.text();
    assert!(page.contains(&email("first")), "{page}");

    let form = format!("csrf={}", between(&page, "name=\"csrf\" value=\"", '"')?);
    let signed_out = console.post("/auth/sign-out", &session, &console.url(""), &form)?;
    assert_eq!(signed_out.header("location"), "/auth/signed-out");
    assert_eq!(session_lifetime(&signed_out)?, 0);

    Ok(())
}

fn start_console(bench: &Bench, issuer: &ScriptedIssuer) -> Result<HostedConsole> {
    let client = OidcClient {
        id: "console".to_owned(),
        secret: "secret".to_owned(),
    };
    let port = TcpListener::bind(ashlar_testkit::ports::reserve()?)?;
    let values = "console.readOnly=true".to_owned();

    HostedConsole::start(bench, (&issuer.url, &issuer.certificate), &client, port, values)
}

/// A page leads to the issuer, and a form fails. Only routes with fixed content are served.
fn check_without_session(console: &HostedConsole, issuer: &ScriptedIssuer) -> Result<()> {
    let workspace = "/namespaces/default/workspaces/app";

    for path in ["/", "/events", workspace] {
        let reply = console.get(path, "")?;
        let location = reply.header("location");
        assert!(location.starts_with(&issuer.url), "{path}: {}", reply.text());
    }

    let action = format!("{workspace}/action");
    let reply = console.post(&action, "", &console.url(""), "csrf=&action=suspend")?;
    assert_eq!(reply.status, 401);

    for (path, content) in [
        ("/healthz", "ok"),
        ("/assets/icon.svg", "<svg"),
        ("/auth/signed-out", "You are signed out"),
    ] {
        let reply = console.get(path, "")?;
        assert_eq!(reply.status, 200, "{path}");
        assert!(reply.text().contains(content), "{path}: {}", reply.text());
    }

    Ok(())
}

/// The second browser has started a sign-in too, but not the one that the callback names.
fn check_callback_in_another_browser(console: &HostedConsole) -> Result<()> {
    let first = console.get("/", "")?;
    let second = console.get("/", "")?;
    let state = between(first.header("location"), "state=", '&')?;

    let reply = console.get(&format!("/auth/callback?code=1&state={state}"), &cookies(&second))?;

    assert_eq!(reply.status, 401);
    assert!(reply.text().contains("another browser"), "{}", reply.text());
    Ok(())
}

/// The `Max-Age` that the reply gives the session's cookie.
fn session_lifetime(reply: &Reply) -> Result<u32> {
    let mut headers = reply.headers.iter();
    let (_, cookie) = headers
        .find(|(name, value)| name == "set-cookie" && value.starts_with(SESSION_COOKIE))
        .with_context(|| format!("the reply sets no session cookie: {}", reply.text()))?;

    Ok(between(cookie, "Max-Age=", ';')?.parse()?)
}

/// The text after `start`, up to `end` or the end of the text.
fn between<'a>(text: &'a str, start: &str, end: char) -> Result<&'a str> {
    let (_, rest) = text
        .split_once(start)
        .with_context(|| format!("{start} is not in {text}"))?;

    Ok(rest.split_once(end).map_or(rest, |(value, _)| value))
}
