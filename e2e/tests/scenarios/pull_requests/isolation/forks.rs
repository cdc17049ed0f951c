//! Pull requests from forks, whose commits are previewed only with a user's permission.

use anyhow::Result;
use ashlar_e2e::Namespace;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, Push, StandIn, StatusState};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};

use super::{block_reads, create_provider_config, slow_read, wait_blocked};
use crate::{
    kiln::PROVIDERS,
    pull_requests::{
        fixture::Fixture,
        stand_ins::{
            approve_preview, check_requests, commit, create_git_secret, merge, patch_repository,
            start_github, text,
        },
    },
    team::{APP, assert_fails},
    workspaces::unattended::pots,
};

/// A Workspace whose files the pull request does not change.
const OTHER: &str = "other";
const BRANCH: &str = "contribution";
/// A value in the environment of previews.
const PREVIEW_KEY: &str = "CANARY-preview";

#[test]
fn each_commit_of_a_fork_needs_permission_and_is_previewed_in_a_job() -> Result<()> {
    let fixture = start_github("fork", &["jobs.mode=optional"])?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    create_workspaces(&fixture)?;
    let (author, bob) = (
        fixture.user("author", "editor")?,
        fixture.user("bob", "approver")?,
    );
    let first = push_to_fork(host, &(slow_read("first") + &pots("b")))?;
    let number = host.open_pull_request(&NewPullRequest::fork(BRANCH))?;
    let allow = |commit: &str| format!("preview {APP} --pull-request {number} --commit {commit}");

    // A Repository is ready only after its first poll.
    fixture.create_repository(json!({}))?;
    assert!(fixture.list("pullrequests")?.is_empty());
    assert_fails(bob.plugin(&allow(&first)), "is not tracked");

    patch_repository(&fixture, json!({"pullRequests": {"forks": "Approved"}}))?;
    wait_for_permission(&fixture, number, &first)?;
    fixture.wait_phase(number, &first, OTHER, "Unaffected")?;
    assert_fails(author.plugin(&allow(&first)), "-approver grants");
    assert_eq!(namespace.world.count("start", "read_data", "")?, 0);

    block_reads(namespace)?;
    bob.plugin(&allow(&first))?;
    wait_blocked(namespace, "first")?;
    let given = job_contents(namespace)?;
    assert!(given.contains(PREVIEW_KEY), "no Job has the request");
    assert!(!given.contains(&host.token()), "the Job has the host's token");
    namespace.world.faults(&json!([]))?;
    let entry = fixture.wait_phase(number, &first, APP, "Planned")?;
    assert_eq!(entry["allowedBy"], "bob");

    let second = push_to_fork(host, &(slow_read("second") + &pots("b c")))?;
    wait_for_permission(&fixture, number, &second)?;
    assert_fails(bob.plugin(&allow(&first)), &format!("is {second}, not {first}"));
    assert_eq!(namespace.world.count("start", "read_data", "second")?, 0);

    bob.plugin(&allow(&second))?;
    let digest = approve_preview(&fixture, &bob, number, &second)?;
    merge(host, number)?;
    fixture.wait_applied(APP, &digest)?;
    assert_eq!(namespace.world.pots()?, ["pot-a-1", "pot-b-1", "pot-c-1"]);
    check_requests(host)
}

/// The Workspace `app` runs in the operator's process, and calls a module that only the host's token can download.
fn create_workspaces(fixture: &Fixture<StandIn>) -> Result<()> {
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    let resource = "resource \"terraform_data\" \"a\" {}\n";
    commit(host, "modules", &[("child/main.tf", resource)])?;
    let module = format!(
        "{PROVIDERS}{}module \"child\" {{\n  source = \"git::{}.git//child?ref=modules\"\n}}\n",
        pots("a"),
        host.url()
    );
    commit(
        host,
        DEFAULT_BRANCH,
        &[("app/main.tf", &module), ("other/main.tf", resource)],
    )?;

    create_git_secret(namespace, "modules", host)?;
    let env = json!([
        {"name": "KILN_DIR", "value": namespace.world.path()},
        {"name": "PREVIEW_KEY", "value": PREVIEW_KEY},
    ]);
    create_provider_config(namespace, "kiln", json!({"env": env}))?;
    let spec = json!({
        "moduleCredentials": [{"host": host.address().to_string(), "secretRef": {"name": "modules"}}],
        "pullRequests": {"configRefs": [{"name": "kiln"}]},
    });
    fixture.create_workspace(APP, APP, spec)?;
    fixture.create_workspace(OTHER, OTHER, json!({}))?;
    namespace.pending(OTHER, "")?;
    fixture.apply_pending(APP).map(drop)
}

fn push_to_fork(host: &StandIn, configuration: &str) -> Result<String> {
    let files = [("app/contribution.tf", Some(configuration))];
    host.push(&Push {
        to_fork: true,
        ..Push::new(BRANCH, &files)
    })
}

/// Waits until the preview and the commit status show that `head` has not been allowed.
fn wait_for_permission(fixture: &Fixture<StandIn>, number: u64, head: &str) -> Result<()> {
    let entry = fixture.wait_phase(number, head, APP, "Waiting")?;
    let command = format!(
        "kubectl ashlar preview {APP} -n {} --pull-request {number} --commit {head}",
        fixture.namespace.name
    );
    assert!(
        text(&entry["message"]).ends_with(&command) && entry["allowedBy"].is_null(),
        "{entry:#}"
    );
    fixture.wait_status(head, StatusState::Pending).map(drop)
}

/// The manifests of the Jobs, and the decoded data of their Secrets.
fn job_contents(namespace: &Namespace) -> Result<String> {
    let mut contents = namespace.kubectl(&["get", "jobs", "--output=json"])?;
    let path = format!("/api/v1/namespaces/{}/secrets", namespace.name);
    let secrets = namespace.api().get(&path)?;
    // The request is stored in Secrets that the Job's own Secret owns.
    let belongs_to_job = |secret: &&Value| {
        let metadata = &secret["metadata"];
        let names = [&metadata["name"], &metadata["ownerReferences"][0]["name"]];
        names.iter().any(|name| text(name).starts_with("ashlar-job-"))
    };
    for secret in secrets["items"]
        .as_array()
        .into_iter()
        .flatten()
        .filter(belongs_to_job)
    {
        for value in secret["data"]
            .as_object()
            .into_iter()
            .flat_map(|data| data.values())
        {
            contents.push_str(&String::from_utf8_lossy(&BASE64_STANDARD.decode(text(value))?));
        }
    }
    Ok(contents)
}
