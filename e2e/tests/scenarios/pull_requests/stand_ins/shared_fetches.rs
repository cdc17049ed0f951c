//! Workspaces with the same source share their Git requests.

use anyhow::Result;
use ashlar_testkit::git_hosts::{BOT, DEFAULT_BRANCH, GitHost, StandIn};
use serde_json::{Value, json};

use super::{commit, create_git_secret, start_github};
use crate::pull_requests::fixture::Fixture;

const NAMES: [&str; 4] = ["a", "b", "c", "d"];
const MODULE: &str = r#"output "flag" { value = fileexists("../flags/on") }"#;

fn start(prefix: &str, interval: &str) -> Result<Fixture<StandIn>> {
    let fixture = start_github(prefix, &[])?;
    commit(&fixture.host, DEFAULT_BRANCH, &[("app/main.tf", MODULE)])?;
    create_git_secret(&fixture.namespace, "modules", &fixture.host)?;
    let credentials = json!([{"host": fixture.host.address().to_string(), "secretRef": {"name": "modules"}}]);
    let spec = json!({"source": {"git": {"interval": interval}}, "moduleCredentials": credentials});
    for name in NAMES {
        fixture.create_workspace(name, "app", spec.clone())?;
    }
    for name in NAMES {
        fixture.namespace.pending(name, "")?;
    }
    Ok(fixture)
}

/// Commits a file. Returns the number of Git requests until all Workspaces have the commit, and how many of them have other files.
fn push(fixture: &Fixture<StandIn>, path: &str, text: &str) -> Result<(usize, usize)> {
    let source = |workspace: &Value| workspace["status"]["source"].clone();
    let before = NAMES.map(|name| fixture.namespace.workspace(name));
    let (requests, mut changed) = (fixture.host.git_requests(), 0);
    let revision = commit(&fixture.host, DEFAULT_BRANCH, &[(path, text)])?;
    for (name, before) in NAMES.into_iter().zip(before) {
        let after = fixture
            .namespace
            .wait(name, "the commit is fetched", |workspace| {
                Some(source(workspace)).filter(|source| source["revision"] == revision)
            })?;
        changed += usize::from(after["configDigest"] != source(&before?)["configDigest"]);
    }
    Ok((fixture.host.git_requests() - requests, changed))
}

#[test]
fn a_push_costs_one_lookup_and_one_download() -> Result<()> {
    let fixture = start("shared-push", "1h")?;
    commit(&fixture.host, "library", &[("library/main.tf", "")])?;
    fixture.create_repository(json!({}))?;
    fixture.add_webhook()?;
    assert_eq!(push(&fixture, "README.md", "")?, (5, 0));
    assert_eq!(push(&fixture, "flags/on", "")?, (5, NAMES.len()));
    let call = format!(
        r#"module "m" {{ source = "git::{}.git//library?ref=library" }}"#,
        fixture.host.url().trim_end_matches(".git")
    );
    assert_eq!(push(&fixture, "app/call.tf", &call)?, (5 + 3, NAMES.len()));

    fixture.create_secret("wrong", json!({"username": BOT, "password": "wrong"}))?;
    fixture.create_workspace(
        "denied",
        "app",
        json!({"source": {"git": {"secretRef": {"name": "wrong"}}}}),
    )?;
    fixture.namespace.wait_reason("denied", "SourceFailed").map(drop)
}

#[test]
fn a_poll_costs_one_lookup_and_one_download() -> Result<()> {
    let fixture = start("shared-poll", "30s")?;
    // The second commit directly follows a poll, so no other is in progress.
    push(&fixture, "README.md", "first")?;
    assert_eq!(push(&fixture, "README.md", "second")?, (5, 0));
    Ok(())
}
