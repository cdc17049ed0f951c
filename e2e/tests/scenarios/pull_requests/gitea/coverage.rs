//! A report covers suspended, broken and removed Workspaces, and names those that it does not cover.

use anyhow::{Result, ensure};
use ashlar_e2e::{Bench, Namespace, eventually};
use ashlar_testkit::git_hosts::{GitHost, Gitea, StatusState};
use serde_json::json;

use super::{Fixture, create_automatic, patch_repository, propose, push, resource, wait_current};
use crate::pull_requests::{
    fixture::{REPOSITORY, all_steps, entry},
    stand_ins::create_git_secret,
};

const OUTPUT: &str = "stacks/net/output.tf";
const SHARD: &str = "sharding.fluxcd.io/key";

// Guards: guarantee a-pull-requests-report-is-current
#[test]
fn a_report_covers_every_workspace_or_names_it() -> Result<()> {
    let bench = Bench::open()?;
    let other = Namespace::without_release(&bench, "gitea-upstream")?;
    let host = Gitea::start(&ashlar_e2e::tool("ASHLAR_GITEA")?)?;
    let watched = format!("watchNamespaces[1]={}", other.name);
    let selector = format!("watchLabelSelector=!{SHARD}");
    let fixture = Fixture::start(&bench, "gitea-coverage", host, &[&watched, &selector])?;
    fixture.create_repository(json!({}))?;
    let mut files =
        Vec::from(["app", "old", "qa", "plain", "far", "web", "sharded"].map(|name| resource(name, "a")));
    files.extend([resource("app", "db"), resource("old", "db")]);
    files.push((OUTPUT.to_owned(), output("one")));
    push(&fixture.host, "main", &files)?;
    create_automatic(&fixture, "app", json!({}))?;
    create_automatic(&fixture, "old", json!({"deletionPolicy": "Destroy"}))?;
    wait_current(&fixture, &["app", "old"])?;
    all_steps([
        (
            "suspended Workspace with a pending action",
            check_suspended(&fixture),
        ),
        ("removed directory", check_removed(&fixture)),
        ("Workspace without previews", check_unpreviewed(&fixture)),
        (
            "upstream in another namespace",
            check_dependents(&fixture, &other),
        ),
        ("broken Workspace", check_broken(&fixture)),
        ("Workspace in another shard", check_other_shard(&fixture)),
    ])
}

/// With most of these errors, Ashlar cannot tell which paths a module reads, and fetches the whole source.
const STACKS_WITH_ERRORS: [(&str, &str); 6] = [
    (
        "stacks/syntax/main.tf",
        "locals {\n  a = file(\"../../data/a.txt\")\n",
    ),
    ("stacks/block/main.tf", "resorce \"terraform_data\" \"a\" {}\n"),
    (
        "stacks/child/main.tf",
        "module \"m\" { source = \"../../modules/bad\" }\n",
    ),
    ("modules/bad/main.tf", "variable \"a\" {\n"),
    (
        "stacks/reference/main.tf",
        "output \"a\" { value = var.missing }\n",
    ),
    ("data/a.txt", "a\n"),
];

// Guards: guarantee a-pull-requests-report-is-current
#[test]
fn a_workspace_with_errors_fails_only_the_pull_requests_that_could_reach_it() -> Result<()> {
    const BROKEN: [&str; 4] = ["syntax", "block", "child", "reference"];

    let bench = Bench::open()?;
    let host = Gitea::start(&ashlar_e2e::tool("ASHLAR_GITEA")?)?;
    let fixture = Fixture::start(&bench, "gitea-errors", host, &[])?;
    fixture.create_repository(json!({}))?;

    let mut files = Vec::from(STACKS_WITH_ERRORS.map(|(path, text)| (path.to_owned(), text.to_owned())));
    files.extend([
        resource("app", "a"),
        ("README.md".to_owned(), "One.\n".to_owned()),
    ]);
    push(&fixture.host, "main", &files)?;
    for name in BROKEN.into_iter().chain(["app"]) {
        create_automatic(&fixture, name, json!({}))?;
    }
    for name in BROKEN {
        fixture.namespace.wait_reason(name, "InvalidConfiguration")?;
    }
    wait_current(&fixture, &["app"])?;

    // A conflict in a file that no Workspace could read changes nothing either.
    let (path, text) = resource("app", "db");
    let edits = [(&*path, Some(&*text)), ("README.md", Some("Two.\n"))];
    let (number, head) = propose(&fixture.host, "other-stack", &edits)?;
    fixture.wait_status(&head, StatusState::Success)?;
    push(
        &fixture.host,
        "main",
        &[("README.md".to_owned(), "Three.\n".to_owned())],
    )?;
    let (path, text) = resource("app", "more");
    let head = push(&fixture.host, "other-stack", &[(path, text)])?;
    fixture.wait_status(&head, StatusState::Success)?;
    for name in BROKEN {
        fixture.wait_phase(number, &head, name, "Unaffected")?;
    }

    for (reached, path) in [
        ("syntax", "data/a.txt"),
        ("block", "stacks/block/new.tf"),
        ("child", "modules/bad/new.tf"),
    ] {
        let (number, head) = propose(&fixture.host, reached, &[(path, Some("# Changed\n"))])?;
        for name in BROKEN {
            let expected = if name == reached { "Failed" } else { "Unaffected" };
            fixture.wait_phase(number, &head, name, expected)?;
        }
    }

    let (_, head) = propose(
        &fixture.host,
        "repair",
        &[("stacks/block/main.tf", Some("locals {}\n"))],
    )?;
    fixture.wait_status(&head, StatusState::Success).map(drop)
}

fn output(value: &str) -> String {
    format!("output \"id\" {{ value = \"{value}\" }}\n")
}

/// The Workspace's own next plan would only invoke the action, and show none of the changes.
fn check_suspended(fixture: &Fixture) -> Result<()> {
    let spec = json!({"suspend": true, "plan": {"invoke": ["action.kiln_fire.pending"]}});
    fixture.namespace.patch("app", &json!({"spec": spec}))?;
    fixture.namespace.wait_reason("app", "Suspended")?;
    let (number, head) = propose(&fixture.host, "suspended", &[("stacks/app/db.tf", None)])?;
    let status = fixture.wait_status(&head, StatusState::Success)?;
    ensure!(status.description.contains("1 resource to destroy"), "{status:?}");
    fixture.host.close(number)
}

fn check_removed(fixture: &Fixture) -> Result<()> {
    let (first, second) = (resource("new", "a"), resource("new", "db"));
    let files = [
        ("stacks/old/a.tf", None),
        ("stacks/old/db.tf", None),
        (first.0.as_str(), Some(first.1.as_str())),
        (second.0.as_str(), Some(second.1.as_str())),
    ];
    let (number, head) = propose(&fixture.host, "moved", &files)?;
    fixture.wait_status(&head, StatusState::Failure)?;
    let comment = fixture.wait_comment(number, &["**Failed**"])?.text;
    ensure!(
        comment.contains("would destroy 2 resources") && comment.contains("first set `spec.source.path`"),
        "{comment}"
    );

    fixture
        .namespace
        .patch("old", &json!({"spec": {"source": {"path": "stacks/new"}}}))?;
    fixture.wait_phase(number, &head, "old", "NoChanges")?;
    fixture.wait_status(&head, StatusState::Success)?;
    fixture.host.close(number)
}

fn check_unpreviewed(fixture: &Fixture) -> Result<()> {
    create_automatic(fixture, "plain", json!({"pullRequests": null}))?;
    wait_current(fixture, &["plain"])?;
    let (number, head) = propose(&fixture.host, "unpreviewed", &[("stacks/plain/a.tf", Some(""))])?;
    let status = fixture.wait_status(&head, StatusState::Success)?;
    ensure!(
        status.description == "No previewed Workspace changes; not covered (plain)",
        "{status:?}"
    );
    fixture.wait_comment(number, &["Not covered", "`plain`"])?;
    fixture.host.close(number)
}

/// `web` depends on `far`, which depends on `net` in the other namespace. That namespace previews the same pull requests.
fn check_dependents(fixture: &Fixture, other: &Namespace) -> Result<()> {
    let host = &fixture.host;
    create_git_secret(other, "git", host)?;
    let token = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "token"}, "stringData": {"token": host.token()}});
    let repository = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Repository", "metadata": {"name": REPOSITORY},
        "spec": {
            "provider": "Gitea", "url": host.url(), "secretRef": {"name": "token"},
            "pullRequests": {"interval": "1s", "comment": "None"},
        },
    });
    other.apply_all([token, repository])?;
    let net = json!({
        "source": {"git": {"url": host.url(), "secretRef": {"name": "git"}}, "path": "stacks/net"},
        "approval": {"policy": "Auto"}, "outputs": {"shareWith": [fixture.namespace.name]},
        "pullRequests": {"repositoryRef": {"name": REPOSITORY}},
    });
    other.api().create_workspace(&other.name, "net", &net)?;
    create_automatic(
        fixture,
        "far",
        json!({"dependsOn": [{"name": "net", "namespace": other.name}]}),
    )?;
    create_automatic(fixture, "web", json!({"dependsOn": [{"name": "far"}]}))?;
    wait_current(fixture, &["far", "web"])?;
    let (number, head) = propose(host, "upstream", &[(OUTPUT, Some(output("two").as_str()))])?;
    let path = format!("/apis/ashlar.dev/v1alpha1/namespaces/{}/pullrequests", other.name);
    eventually("the upstream's preview changes its output", || {
        let list = other.api().get(&path)?;
        let mut requests = list["items"].as_array().into_iter().flatten();
        Ok(requests.any(|request| {
            request["spec"]["number"] == number && entry(&request["status"], "net")["plan"]["outputs"] == 1
        }))
    })?;

    // This result also shows that the Repository has read the upstream's previews of both pull requests.
    let (unrelated, _) = propose(host, "downstream", &[("README.md", Some("# Unrelated\n"))])?;
    fixture.wait_request(unrelated, "no dependent is named", |status| {
        status["message"] == "No previewed Workspace changes; not covered (plain)"
    })?;
    host.close(unrelated)?;

    fixture.wait_result(number, &head, "Succeeded")?;
    let status = fixture.wait_status(&head, StatusState::Success)?;
    ensure!(status.description.ends_with("far, web)"), "{status:?}");
    fixture.wait_comment(number, &["possibly affected", "`far`, `web`"])?;
    host.close(number)
}

fn check_broken(fixture: &Fixture) -> Result<()> {
    create_automatic(fixture, "qa", json!({"variableFiles": ["qa.tfvars"]}))?;
    fixture.namespace.wait_for("qa", "Ready", "False")?;
    for (branch, path, expected) in [
        ("unrelated", "README.md", "Unaffected"),
        ("still-broken", "stacks/qa/b.tf", "Failed"),
        ("repaired", "stacks/qa/qa.tfvars", "Planned"),
    ] {
        let (number, head) = propose(&fixture.host, branch, &[(path, Some("# Changed\n"))])?;
        fixture.wait_phase(number, &head, "qa", expected)?;
    }
    Ok(())
}

fn check_other_shard(fixture: &Fixture) -> Result<()> {
    let host = &fixture.host;
    let workspace = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "sharded", "labels": {SHARD: "other"}},
        "spec": {
            "source": {"git": {"url": host.url()}, "path": "stacks/sharded"},
            "pullRequests": {"repositoryRef": {"name": REPOSITORY}},
        },
    });
    fixture
        .namespace
        .api()
        .post(&fixture.path("workspaces"), &workspace)?;
    // No watch reports the Workspace, but a new generation lists the namespace again.
    patch_repository(fixture, json!({"pullRequests": {"maxOpen": 30}}), "True")?;
    let (number, head) = propose(host, "sharded", &[("stacks/sharded/a.tf", Some(""))])?;
    let preview = fixture.wait_phase(number, &head, "sharded", "Waiting")?;
    ensure!(
        preview["message"].to_string().contains("another shard"),
        "{preview:#}"
    );
    fixture.wait_status(&head, StatusState::Pending)?;

    let (number, head) = propose(host, "unsharded", &[("README.md", Some("# Other\n"))])?;
    fixture
        .wait_phase(number, &head, "sharded", "Unaffected")
        .map(drop)
}
