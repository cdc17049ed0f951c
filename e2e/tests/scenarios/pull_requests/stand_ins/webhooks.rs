//! Push webhooks: which Workspaces they reach, and how invalid deliveries are answered.

use std::{
    io::{Read, Write},
    net::TcpStream,
    time::Duration,
};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, condition, eventually};
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, StandIn};
use serde_json::{Value, json};

use super::{add_resource, check_requests, create_git_secret, start_github, text};
use crate::{
    pull_requests::fixture::{Fixture, REPOSITORY},
    team::APP,
};

const SECRET: &str = "a-shared-secret";
/// The name of the Kubernetes Secret that contains [`SECRET`].
const SECRET_NAME: &str = "shared";
const BITBUCKET: &str = "bitbucket";
const BITBUCKET_PUSH: &[u8] = br#"{"push":{"changes":[{"new":{"type":"branch","name":"main"}}]}}"#;
/// The HMAC-SHA256 of [`BITBUCKET_PUSH`] with [`SECRET`], computed with `openssl dgst -sha256 -hmac`.
const SIGNATURE: &str = "931512e88271d8de149b5f2ce7b7de2229f8915a3a363c84b7b9281b4be8d9f2";
const MAX_BODY_BYTES: usize = 2 << 20;
/// The name of a second branch, and of the Workspace that follows it.
const RELEASE: &str = "release";

#[test]
fn a_signed_push_triggers_a_fetch_only_for_its_own_namespace_and_branch() -> Result<()> {
    let other = Namespace::without_release(&Bench::open()?, "hooks-other")?;
    let mut fixture = start_github("hooks", &[&format!("watchNamespaces[1]={}", other.name)])?;
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let arguments = ["--webhook-address", address.as_str()];
    fixture.operator = fixture.operator.restart(&fixture.namespace, &arguments)?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    let path = |repository: &str| format!("/hooks/{}/{repository}", namespace.name);

    let initial = add_resource(host, DEFAULT_BRANCH, "initial")?;
    let released = add_resource(host, RELEASE, "released")?;
    create_workspace(namespace, APP, host, DEFAULT_BRANCH)?;
    create_workspace(namespace, RELEASE, host, RELEASE)?;
    create_workspace(&other, APP, host, DEFAULT_BRANCH)?;
    create_repositories(&fixture)?;
    let bystanders = [(namespace, RELEASE, &released), (&other, APP, &initial)];
    for (namespace, name, _) in bystanders {
        namespace.pending(name, "")?;
    }
    namespace.pending(APP, "")?;
    add_resource(host, RELEASE, "unannounced")?;
    let first = add_resource(host, DEFAULT_BRANCH, "first")?;

    let wrong_signature = post(&address, &path(BITBUCKET), &"0".repeat(64), BITBUCKET_PUSH)?;
    assert_eq!(status_code(&wrong_signature), "401");
    let unknown_name = post(&address, &path("unknown"), SIGNATURE, BITBUCKET_PUSH)?;
    assert_eq!(unknown_name, wrong_signature);
    let oversized = post(
        &address,
        &path(BITBUCKET),
        SIGNATURE,
        &vec![b' '; MAX_BODY_BYTES + 1],
    )?;
    assert_eq!(status_code(&oversized), "413");
    assert_undisturbed(&namespace.workspace(APP)?, &initial);

    let mut slow_clients = Vec::new();
    for _ in 0..300 {
        let mut stream = TcpStream::connect(&address)?;
        let head = format!("POST {} HTTP/1.1\r\nContent-Length: 9\r\n\r\n", path(BITBUCKET));
        stream.write_all(head.as_bytes())?;
        slow_clients.push(stream);
    }
    let accepted = post(&address, &path(BITBUCKET), SIGNATURE, BITBUCKET_PUSH)?;
    assert_eq!(status_code(&accepted), "202");
    drop(slow_clients);
    wait_fetched(namespace, &first)?;

    host.add_webhook(&format!("http://{address}{}", path(REPOSITORY)), SECRET)?;
    wait_fetched(namespace, &add_resource(host, DEFAULT_BRANCH, "second")?)?;
    fixture.wait_repository("the event is recorded", |repository| {
        repository["status"]["lastEventAt"].is_string()
    })?;
    for (namespace, name, commit) in bystanders {
        assert_undisturbed(&namespace.workspace(name)?, commit);
    }
    check_requests(host)
}

/// Creates a Workspace without previews, which does not poll its branch during the scenario.
fn create_workspace(namespace: &Namespace, name: &str, host: &StandIn, branch: &str) -> Result<()> {
    create_git_secret(namespace, name, host)?;
    let git =
        json!({"url": host.url(), "ref": {"branch": branch}, "secretRef": {"name": name}, "interval": "1h"});
    let spec = json!({"source": {"git": git, "path": APP}});
    namespace.api().create_workspace(&namespace.name, name, &spec)
}

/// Creates a Repository for GitHub and one for Bitbucket. Both have the URL of the stand-in.
fn create_repositories(fixture: &Fixture<StandIn>) -> Result<()> {
    fixture.create_secret(SECRET_NAME, json!({"token": SECRET}))?;
    let webhook = json!({"secretRef": {"name": SECRET_NAME}});
    let bitbucket = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Repository", "metadata": {"name": BITBUCKET},
        "spec": {"provider": "Bitbucket", "url": fixture.host.url(), "webhook": webhook},
    });
    let api = fixture.namespace.api();
    api.post(&fixture.path("repositories"), &bitbucket)?;
    fixture.create_repository(json!({"webhook": webhook, "pullRequests": {"interval": "1h"}}))?;
    eventually("the Repository for Bitbucket is ready", || {
        let repository = api.get(&fixture.path(&format!("repositories/{BITBUCKET}")))?;
        Ok(condition(&repository, "Ready").as_deref() == Some("True"))
    })
}

/// Sends a push event as Bitbucket does. Returns the whole response except its `Date` header.
fn post(address: &str, path: &str, signature: &str, body: &[u8]) -> Result<String> {
    let head = format!(
        "POST {path} HTTP/1.0\r\nHost: {address}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\
         X-Event-Key: repo:push\r\nX-Hub-Signature: sha256={signature}\r\n\r\n",
        body.len()
    );
    let mut stream = TcpStream::connect(address)?;
    stream.set_read_timeout(Some(Duration::from_secs(60)))?;
    stream.write_all(&[head.as_bytes(), body].concat())?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    let lines = response.split_inclusive('\n');
    Ok(lines
        .filter(|line| !line.to_ascii_lowercase().starts_with("date:"))
        .collect())
}

fn status_code(response: &str) -> &str {
    response.split(' ').nth(1).unwrap_or(response)
}

fn has_fetched(workspace: &Value, commit: &str) -> bool {
    text(&workspace["status"]["source"]["revision"]).ends_with(commit)
}

fn wait_fetched(namespace: &Namespace, commit: &str) -> Result<()> {
    namespace.wait(APP, &format!("{commit} is fetched"), |workspace| {
        has_fetched(workspace, commit).then_some(())
    })
}

/// Asserts that the Workspace still has `commit`, and was never asked to fetch.
#[track_caller]
fn assert_undisturbed(workspace: &Value, commit: &str) {
    let request = &workspace["metadata"]["annotations"]["ashlar.dev/check-source"];
    assert!(
        has_fetched(workspace, commit) && request.is_null(),
        "{workspace:#}"
    );
}
