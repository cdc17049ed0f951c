//! Webhook events, with each host's headers and the main fields of its payloads.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use hmac::{Hmac, KeyInit, Mac as _};
use serde_json::{Value, json};
use sha2::Sha256;

use super::state::{Account, Pull, State, Webhook};
use super::{github, gitlab};
use crate::git_hosts::host::DEVELOPER;
use crate::http::Request;

/// Both hosts wait ten seconds for a response.
const TIMEOUT: Duration = Duration::from_secs(10);
const NO_COMMIT: &str = "0000000000000000000000000000000000000000";

/// A change of a pull request.
#[derive(Clone, Copy)]
pub(super) enum PullEvent {
    Opened,
    Pushed,
    Retargeted,
    Closed,
    Reopened,
    Merged,
}

pub(super) fn add(state: &mut State, url: &str, secret: &str) -> Result<()> {
    let location = url
        .strip_prefix("http://")
        .context("a webhook needs an http URL")?;
    let (address, path) = location.split_once('/').unwrap_or((location, ""));
    let address: SocketAddr = address
        .parse()
        .context("a webhook needs an IP address and a port")?;
    ensure!(
        address.ip().is_loopback(),
        "a webhook must be on loopback, unlike {address}"
    );
    let hook = Webhook {
        address,
        target: format!("/{path}"),
        secret: secret.to_owned(),
    };
    if state.is_github() {
        let id = state.next_id();
        let ping =
            json!({"zen": "Hello.", "hook_id": id, "repository": github::objects::repository(state, false)});
        let request = sign(state, &hook, id, "ping", &ping)?;
        state.outbox.push((address, request));
    }
    state.webhooks.push(hook);
    Ok(())
}

/// Reports that a reference was created, moved or deleted.
pub(super) fn push(
    state: &mut State,
    reference: &str,
    before: Option<&str>,
    after: Option<&str>,
) -> Result<()> {
    let (old, new) = (before.unwrap_or(NO_COMMIT), after.unwrap_or(NO_COMMIT));
    let user = Account::named(DEVELOPER)?;
    if state.is_github() {
        let payload = json!({
            "ref": reference, "before": old, "after": new,
            "created": before.is_none(), "deleted": after.is_none(),
            "repository": github::objects::repository(state, false), "sender": github::objects::user(user),
        });
        return enqueue(state, "push", &payload);
    }
    let payload = json!({
        "object_kind": "push", "event_name": "push",
        "ref": reference, "before": old, "after": new, "checkout_sha": after,
        "user_id": user.id, "user_username": user.name,
        "project_id": State::REPOSITORY_ID, "project": gitlab::objects::project(state),
    });
    enqueue(state, "Push Hook", &payload)
}

pub(super) fn pull(state: &mut State, pull: &Pull, event: PullEvent) -> Result<()> {
    let (github_action, gitlab_action) = match event {
        PullEvent::Opened => ("opened", "open"),
        PullEvent::Pushed => ("synchronize", "update"),
        PullEvent::Retargeted => ("edited", "update"),
        PullEvent::Closed => ("closed", "close"),
        PullEvent::Reopened => ("reopened", "reopen"),
        PullEvent::Merged => ("closed", "merge"),
    };
    if state.is_github() {
        let payload = json!({
            "action": github_action, "number": pull.number,
            "pull_request": github::objects::detailed_pull(state, pull),
            "repository": github::objects::repository(state, false), "sender": github::objects::user(pull.author),
        });
        return enqueue(state, "pull_request", &payload);
    }
    let mut attributes = gitlab::objects::merge_request(state, pull);
    attributes["action"] = json!(gitlab_action);
    attributes["last_commit"] = json!({"id": pull.head});
    let payload = json!({
        "object_kind": "merge_request", "event_type": "merge_request", "object_attributes": attributes,
        "user": gitlab::objects::user(pull.author), "project": gitlab::objects::project(state),
    });
    enqueue(state, "Merge Request Hook", &payload)
}

/// Asks for the checks of an entry in GitHub's merge queue.
pub(super) fn merge_group(state: &mut State, pull: &Pull, reference: &str, commit: &str) -> Result<()> {
    let payload = json!({
        "action": "checks_requested",
        "merge_group": {
            "head_ref": reference, "head_sha": commit,
            "base_ref": format!("refs/heads/{}", pull.base), "base_sha": state.branch(&pull.base),
        },
        "repository": github::objects::repository(state, false),
    });
    enqueue(state, "merge_group", &payload)
}

fn enqueue(state: &mut State, event: &str, payload: &Value) -> Result<()> {
    let id = state.next_id();
    for hook in &state.webhooks {
        let request = sign(state, hook, id, event, payload)?;
        state.outbox.push((hook.address, request));
    }
    Ok(())
}

fn sign(state: &State, hook: &Webhook, id: u64, event: &str, payload: &Value) -> Result<Request> {
    let request = Request::new("POST", &hook.target).with_json(payload);
    let delivery = format!("00000000-0000-4000-8000-{id:012}");
    if !state.is_github() {
        return Ok(request
            .with("User-Agent", "GitLab/18.0.0")
            .with("X-Gitlab-Event", event)
            .with("X-Gitlab-Event-UUID", delivery)
            .with("X-Gitlab-Token", &hook.secret));
    }
    let mac = Hmac::<Sha256>::new_from_slice(hook.secret.as_bytes());
    let mac = mac
        .ok()
        .context("invalid webhook secret")?
        .chain_update(&request.body);
    Ok(request
        .with("User-Agent", "GitHub-Hookshot/0")
        .with("X-GitHub-Event", event)
        .with("X-GitHub-Delivery", delivery)
        .with(
            "X-Hub-Signature-256",
            format!("sha256={}", hex::encode(mac.finalize().into_bytes())),
        ))
}

/// Sends each request once.
pub(super) fn deliver(outbox: Vec<(SocketAddr, Request)>) {
    for (address, request) in outbox {
        // The receiver may be stopped on purpose.
        let _ = request.send(address, TIMEOUT);
    }
}
