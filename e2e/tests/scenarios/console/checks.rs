//! The results and output of checks, in the console and the plugin.

use std::fs;

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace};
use serde_json::{Value, json};

use super::{app_path, check_page, open_local, start_browser};
use crate::team::{APP, Team};

const FINDING: &str = "FAIL - <b>terraform_data.rule</b> is public";

fn rule(name: &str, effect: &str, script: &str) -> Value {
    json!({"name": name, "effect": effect, "check": {"image": "scanner.test/shell", "command": ["sh", "-c", script]}})
}

// Guards: console diffs, credentials Kubeconfig
#[test]
fn a_reviewer_sees_the_verified_output_of_checks_as_text() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::in_namespace(Namespace::with_checks(&Bench::open()?, "console-checks", &[])?)?;
    let namespace = &team.namespace;
    let resume = namespace.world.path().join("resume");
    let scan = format!(
        "until test -e {}; do sleep 0.1; done; echo '{FINDING}'; printf '%0200d\\n' 0; seq 40; exit 1",
        resume.display()
    );
    let rules = [
        rule("tags", "Deny", "echo 3 tests passed"),
        rule("buckets", "RequireApproval", &scan),
    ];
    team.set_policy(json!({"rules": rules}))?;
    team.user("author")
        .write("sensitive(\"hidden-value\")", json!({}))?;
    namespace.wait_reason(APP, "CheckPending")?;
    let stderr = |user: &str, line: &str| -> Result<String> {
        Ok(String::from_utf8(team.user(user).output(line, "")?.stderr)?)
    };

    let console = open_local(&browser, namespace, "bob")?;
    let page = console.url(&app_path(namespace, "/plan"));
    browser.open(&page)?;
    browser.wait_for("#summary .title", "Checking")?;
    assert!(browser.has("#approve:disabled")?);

    // The command waits for the result, and the page needs no reload.
    fs::write(&resume, "")?;
    let review = stderr("bob", "ashlar approve app")?;
    for expected in [FINDING, "| 3 tests passed", "Masked: terraform_data.rule.input"] {
        assert!(review.contains(expected), "{review}");
    }
    assert!(!team.user("bob").plugin("plan app -o json")?.contains("FAIL"));
    browser.wait_for("#approve:enabled", "Approve")?;
    browser.wait_for("#checks [open] pre", FINDING)?;
    browser.wait_for("#checks code", "terraform_data.rule.input")?;
    check_page(&browser)?;

    // The plan's Run has the same results.
    let run = namespace.kubectl(&["get", "runs", "-o=jsonpath={.items[0].metadata.name}"])?;
    let run_page = format!("/namespaces/{}/runs/{run}", namespace.name);
    browser.open(&console.url(&run_page))?;
    browser.wait_for("#checks [open] pre", FINDING)?;
    check_page(&browser)?;
    let log = stderr("bob", "ashlar logs app")?;
    assert!(
        log.contains("(RequireApproval): Matched") && log.contains(FINDING),
        "{log}"
    );

    let name = namespace.kubectl(&[
        "get",
        "workspace",
        APP,
        "-o=jsonpath={.status.checks[0].output.name}",
    ])?;
    let mut output = namespace.get("plans", &name)?.unwrap_or_default();
    (output["metadata"], output["spec"]["text"]) = (json!({"name": name}), json!("edited output"));
    namespace.kubectl(&["delete", "plans.ashlar.dev", &name])?;
    namespace.apply(&output.to_string())?;
    browser.open(&page)?;
    for text in [browser.text("#checks")?, stderr("bob", "ashlar plan app")?] {
        assert!(
            text.contains("Do not rely on") && !text.contains("edited output"),
            "{text}"
        );
    }

    let console = open_local(&browser, namespace, "viewer")?;
    let mut texts = vec![
        stderr("viewer", "ashlar plan app")?,
        stderr("viewer", "ashlar logs app")?,
    ];
    for path in [app_path(namespace, "/plan"), run_page] {
        browser.open(&console.url(&path))?;
        texts.push(browser.text("#checks")?);
    }
    for text in texts {
        assert!(
            text.contains("Matched") && text.contains("ashlar-plan-viewer") && !text.contains(FINDING),
            "{text}"
        );
    }
    Ok(())
}
