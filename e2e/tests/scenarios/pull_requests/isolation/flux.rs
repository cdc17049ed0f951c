//! Previews of a Flux source, which must omit the same files as the real source-controller.
//!
//! The host is Gitea, because the stand-ins accept no push from Git, and so cannot receive a symbolic link.

use std::{env, os::unix::fs::symlink, process::Command};

use anyhow::Result;
use ashlar_e2e::{Bench, Flux, Namespace, output};
use ashlar_testkit::{
    git_hosts::{DEFAULT_BRANCH, GitHost, Gitea, NewPullRequest},
    process,
};
use serde_json::json;

use crate::{
    pull_requests::{
        fixture::Fixture,
        stand_ins::{approve_preview, commit, create_git_secret, merge},
    },
    team::APP,
};

/// The name of the GitRepository, and of its Secret.
const SOURCE: &str = "source";
const MODULE: &str = r#"
output "files" {
  value = sort(fileset(path.module, "*"))
}
"#;

#[test]
#[ignore = "needs a build of Flux's source-controller"]
fn an_approval_survives_the_merge_although_flux_omits_files() -> Result<()> {
    let bench = Bench::private()?;
    let fixture = Fixture::start(
        &bench,
        "preview-flux",
        Gitea::start(&ashlar_e2e::tool("ASHLAR_GITEA")?)?,
        &[],
    )?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    let files = [
        ("app/main.tf", MODULE),
        ("app/.gitignore", "*.log\n"),
        ("app/logo.png", "old"),
    ];
    commit(host, DEFAULT_BRANCH, &files)?;
    push_link(host, "app/README.md", "../README.md")?;
    let _flux = Flux::start(namespace)?;
    create_source(namespace, host)?;
    let source = json!({"git": null, "sourceRef": {"kind": "GitRepository", "name": SOURCE}});
    fixture.create_workspace(APP, APP, json!({"source": source}))?;
    fixture.apply_pending(APP)?;
    fixture.create_repository(json!({}))?;

    let head = commit(host, "change", &[("app/logo.png", "new")])?;
    let number = host.open_pull_request(&NewPullRequest::new("change"))?;
    fixture.wait_phase(number, &head, APP, "Unaffected")?;

    let head = commit(
        host,
        "change",
        &[("app/added.tf", "resource \"terraform_data\" \"added\" {}\n")],
    )?;
    let digest = approve_preview(&fixture, &fixture.user("bob", "approver")?, number, &head)?;
    merge(host, number)?;
    let workspace = fixture.wait_applied(APP, &digest)?;
    assert_eq!(output(&workspace, "files")?, json!(["added.tf", "main.tf"]));
    fixture.wait_comment(number, &["merged and applied"]).map(drop)
}

fn create_source(namespace: &Namespace, host: &Gitea) -> Result<()> {
    create_git_secret(namespace, SOURCE, host)?;
    let object = json!({
        "apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository", "metadata": {"name": SOURCE},
        "spec": {"url": host.url(), "ref": {"branch": DEFAULT_BRANCH}, "secretRef": {"name": SOURCE}, "interval": "2s"},
    });
    namespace.apply(&object.to_string())
}

/// Adds a symbolic link to the default branch.
fn push_link(host: &Gitea, path: &str, target: &str) -> Result<()> {
    let (program, checkout) = (
        process::need("git", "push a symbolic link")?,
        tempfile::tempdir()?,
    );
    let git = |arguments: &[&str]| {
        let mut git = Command::new(&program);
        git.current_dir(checkout.path())
            .env_clear()
            .env("PATH", env::var_os("PATH").unwrap_or_default())
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .env("GIT_CONFIG_NOSYSTEM", "1")
            .env("GIT_TERMINAL_PROMPT", "0")
            .args(["-c", "user.name=Test", "-c", "user.email=test@example.test"]);
        process::output(git.args(arguments))
    };
    let user = host.user("alice")?;
    let url = host
        .url()
        .replacen("://", &format!("://{}:{}@", user.name, user.token), 1);
    git(&["clone", "--quiet", &url, "."])?;
    symlink(target, checkout.path().join(path))?;
    git(&["add", path])?;
    git(&["commit", "--quiet", "--message=Add a link"])?;
    git(&["push", "--quiet", "origin", DEFAULT_BRANCH]).map(drop)
}
