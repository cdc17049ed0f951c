//! Produces the comment that `docs/pull-requests.md` shows.

use anyhow::{Context, Result};
use ashlar_testkit::{
    git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest},
    layout,
};
use serde_json::json;

use super::{commit, start_github};
use crate::{
    docs::manual::{output, read_blocks},
    team::APP,
};

const BEFORE: &str = r#"
resource "terraform_data" "database" { input = "small" }
resource "terraform_data" "cache" {}
"#;
const AFTER: &str = r#"
resource "terraform_data" "database" { input = "large" }
"#;

#[test]
fn the_manual_shows_a_real_comment() -> Result<()> {
    let fixture = start_github("comment", &[])?;
    commit(&fixture.host, DEFAULT_BRANCH, &[("app/main.tf", BEFORE)])?;
    fixture.create_workspace(APP, APP, json!({}))?;
    fixture.apply_pending(APP)?;
    commit(&fixture.host, "resize", &[("app/main.tf", AFTER)])?;
    let number = fixture.host.open_pull_request(&NewPullRequest::new("resize"))?;
    fixture.create_repository(json!({"pullRequests": {"comment": "Diff"}}))?;
    let comment = fixture.wait_comment(number, &["Diff of", "| Needs "])?;
    let comment = comment.text.replace(&fixture.namespace.name, "team-a");

    let blocks = read_blocks(&layout::root().join("docs/pull-requests.md"))?;
    let shown = blocks.iter().find(|block| block.language == "markdown");
    let shown = shown.with_context(|| format!("the page has no markdown block for:\n{comment}"))?;
    output::check(&shown.text, &comment).with_context(|| shown.location())
}
