//! The comment on a large plan, and on Workspaces with the same result.

use anyhow::Result;
use ashlar_testkit::git_hosts::{GitHost, OWNER};
use serde_json::json;

use super::{DATA, REPOSITORY, create_automatic, propose, push, require_approval, root, start};

const ROOT: &str = include_str!("../../large_plan/main.tf");
const SERVICE: &str = include_str!("../../large_plan/service/main.tf");
const OUTLIER: &str = r#"- **Update** `module.service["s17"].terraform_data.bucket["b07"]` in `app`"#;

#[test]
fn a_comment_leads_with_the_one_update_that_differs() -> Result<()> {
    let fixture = start("gitea-groups", json!({}))?;
    let (host, namespace, path) = (&fixture.host, &fixture.namespace, root("app"));
    push(
        host,
        "main",
        &[(path.as_str(), ROOT), ("stacks/app/service/main.tf", SERVICE)],
    )?;
    create_automatic(&fixture, "app", json!({}))?;
    require_approval(&fixture, &["app"])?;
    let release = ROOT.replace(r#"default = "v1""#, r#"default = "v2""#);
    let (number, _) = propose(host, "release", &[(&path, Some(&release))])?;
    let top = |text: &str| String::from_iter(text.split_inclusive('\n').take(25));

    let text = fixture.wait_comment(number, &["ashlar approve"])?.text;
    assert!(
        top(&text).contains(OUTLIER) && text.contains("287 identical"),
        "{text}"
    );
    for attribute in ["acl", "public-read", "input", "triggers_replace"] {
        assert!(!text.contains(attribute), "{text}");
    }

    let patch = json!({"spec": {"pullRequests": {"comment": "Diff"}}}).to_string();
    namespace.kubectl(&["patch", "asrepo", REPOSITORY, "--type=merge", "-p", &patch])?;
    let comment = fixture.wait_comment(number, &["```diff", "ashlar approve"])?;
    let text = &comment.text;
    for expected in [
        OUTLIER,
        "public-read",
        "forced by triggers_replace",
        "ashlar approve",
    ] {
        assert!(top(text).contains(expected), "{expected}: {text}");
    }
    assert_eq!(text.matches("will be updated in-place").count(), 2, "{text}");
    assert!(!text.contains("Omitted"), "{text}");

    // Restoring the comment does not read the diff again.
    namespace.kubectl(&["delete", "plans.ashlar.dev", "--all"])?;
    host.edit_comment(comment.id, OWNER, "edited")?;
    assert_eq!(&fixture.wait_comment(number, &["ashlar approve"])?.text, text);
    Ok(())
}

/// The comment on a pull request that replaces the module of three Workspaces.
fn comment_on_shared_module(module: &str, headline: &str) -> Result<String> {
    let fixture = start("gitea-repeats", json!({"comment": "Diff"}))?;
    let (path, names) = (root("app"), ["a", "b", "c"]);
    push(&fixture.host, "main", &[(path.as_str(), DATA)])?;
    for name in names {
        fixture.create_workspace(name, "stacks/app", json!({"approval": {"policy": "Auto"}}))?;
    }
    require_approval(&fixture, &names)?;
    let (number, _) = propose(&fixture.host, "change", &[(path.as_str(), Some(module))])?;
    Ok(fixture.wait_comment(number, &[headline])?.text)
}

#[test]
fn a_shared_destruction_is_listed_once() -> Result<()> {
    let text = comment_on_shared_module("locals {}\n", "3 Workspaces with changes")?;
    assert_eq!(text.matches("`terraform_data.extra`").count(), 1, "{text}");
    Ok(())
}

#[test]
fn a_shared_error_is_printed_once() -> Result<()> {
    let text = comment_on_shared_module("output \"a\" { value = var.absent }\n", "3 Workspaces failed")?;
    assert_eq!(text.matches("main.tf line 1").count(), 1, "{text}");
    Ok(())
}
