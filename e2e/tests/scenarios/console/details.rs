//! Labels, comments, outputs and errors say what happened, once.

use anyhow::{Result, ensure};
use ashlar_e2e::{Bench, Namespace, Operator, message};
use ashlar_testkit::browser::Browser;
use serde_json::{Value, json};

use super::{app_path, check_page, list, open_local, start_browser};
use crate::team::{APP, Team};

const IMPORT: &str = r#"
import {
  to = terraform_data.imported
  id = "one"
}
resource "terraform_data" "imported" { input = "x # forces replacement" }
resource "terraform_data" "masked" {
  count = 2
  input = sensitive("hunter2${count.index}")
}
output "database" { value = { host = "db", port = 5432 } }
"#;

const CONDITIONS: &str = r#"
variable "size" {
  validation {
    condition     = var.size != "1"
    error_message = "No."
  }
}
variable "key" {}
resource "terraform_data" "post" {
  input = var.key
  lifecycle {
    postcondition {
      condition     = self.output != "1"
      error_message = "No."
    }
  }
}
resource "terraform_data" "source" { input = var.key }
resource "terraform_data" "pre" {
  lifecycle {
    precondition {
      condition     = terraform_data.source.output != "1"
      error_message = "No."
    }
  }
}
output "checked" {
  value = 1
  precondition {
    condition     = terraform_data.source.output != "1"
    error_message = "No."
  }
}
check "health" {
  assert {
    condition     = var.key != "1"
    error_message = "No."
  }
}
"#;

const CALL: &str = r#"
resource "terraform_data" "size" {
  count = 2
  input = tostring(count.index)
}
module "m" {
  source = "./m"
  count  = 2
  key    = tostring(count.index)
  size   = terraform_data.size[count.index].output
}
output "all" { value = module.m[*].checked }
"#;

fn inline(files: Value) -> Value {
    json!({"source": {"inline": {"files": files}}})
}

/// Opens a page of the Workspace.
type Open<'a> = &'a dyn Fn(&str) -> Result<()>;

#[test]
fn a_review_its_decisions_and_the_outputs_are_described_precisely() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("console-details", &[])?;
    let namespace = &team.namespace;
    namespace.apply_workspace(APP, &inline(json!({"main.tf": IMPORT})))?;
    namespace.pending(APP, "")?;
    let console = open_local(&browser, namespace, "bob")?;
    let open = |rest: &str| browser.open(&console.url(&app_path(namespace, rest)));

    imports_and_masked_groups_are_labelled(&browser, &open)?;
    a_string_cannot_imitate_the_replacement_marker(&browser, &open)?;
    the_redirect_to_a_review_retains_the_query(&browser, &open)?;

    // Each of these continues with the Workspace that the previous one has left.
    an_object_output_has_several_lines_and_a_short_type(&team, &browser, &open)?;
    the_row_of_a_replacement_names_the_forcing_attribute(&team, &browser, &open)?;
    the_comment_of_a_rejection_is_shown_once(&team, &browser, &open)
}

fn check_text(browser: &Browser, selector: &str, expected: &str) -> Result<()> {
    let text = browser.text(selector)?;
    ensure!(text.contains(expected), "{selector} lacks {expected:?}: {text}");
    Ok(())
}

fn apply_pending(team: &Team) -> Result<()> {
    let digest = team.namespace.pending(APP, "")?;
    team.user("bob").approve(&digest)?;
    team.namespace.wait_reason(APP, "Applied").map(drop)
}

fn imports_and_masked_groups_are_labelled(browser: &Browser, open: Open<'_>) -> Result<()> {
    open("/plan")?;
    check_text(browser, ".action", "Update, Import")?;
    check_text(browser, ".change .badge", "masked")?;
    open("/plan?action=import")?;
    check_text(browser, "#selected", "1 of 3")
}

fn a_string_cannot_imitate_the_replacement_marker(browser: &Browser, open: Open<'_>) -> Result<()> {
    open("/plan")?;
    check_text(browser, ".diff", "x # forces")?;
    assert!(!browser.has(".forces")?);
    Ok(())
}

fn the_row_of_a_replacement_names_the_forcing_attribute(
    team: &Team,
    browser: &Browser,
    open: Open<'_>,
) -> Result<()> {
    let applied = team.namespace.workspace(APP)?["status"]["lastAppliedPlan"].take();
    let module = IMPORT.replace("count = 2", "count = 2\n  triggers_replace = 1");
    team.namespace
        .apply_workspace(APP, &inline(json!({"main.tf": module})))?;
    team.namespace
        .pending(APP, applied.as_str().unwrap_or_default())?;
    open("/plan")?;
    browser.wait_for(".change > summary", "Replace")?;
    check_text(browser, ".change > summary", "forced by triggers_replace")
}

fn the_redirect_to_a_review_retains_the_query(browser: &Browser, open: Open<'_>) -> Result<()> {
    open("/plan?search=imported")?;
    let url = browser.url()?;
    assert!(url.contains("search=imported"), "{url}");
    Ok(())
}

fn the_comment_of_a_rejection_is_shown_once(team: &Team, browser: &Browser, open: Open<'_>) -> Result<()> {
    open("/plan?action=replace")?;
    browser.type_text("textarea", "Too risky.\nAsk me.")?;
    browser.click("#reject")?;
    browser.wait_for(".obstacle", "rejected by bob")?;
    let text = browser.text("main")?;
    assert_eq!(text.matches("Too risky.").count(), 1, "{text}");
    let text = team.user("bob").plugin("explain app")?;
    assert!(text.contains("Too risky. Ask me."), "{text}");
    assert!(browser.url()?.ends_with("?action=replace"));
    check_page(browser)
}

fn an_object_output_has_several_lines_and_a_short_type(
    team: &Team,
    browser: &Browser,
    open: Open<'_>,
) -> Result<()> {
    apply_pending(team)?;
    open("/outputs")?;
    check_text(browser, "#tab", "\n  \"port\": 5432\n")?;
    assert!(!browser.text("#tab")?.contains("number"));
    check_page(browser)
}

#[test]
fn a_window_opens_in_its_own_time_zone() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "zone")?;
    let _operator = Operator::start(&namespace, &[])?;
    let mut spec = inline(json!({"main.tf": r#"resource "terraform_data" "a" {}"#}));
    spec["approval"] = json!({"policy": "Auto"});
    spec["applyWindows"] = json!([{
        "name": "yearly", "kind": "Allow", "schedule": "0 3 31 12 *", "duration": "1m", "timeZone": "Europe/Berlin",
    }]);
    namespace.apply_workspace(APP, &spec)?;
    let workspace = namespace.wait_reason(APP, "AwaitingWindow")?;
    let text = message(&workspace, "Ready");
    assert!(text.contains("-12-31 03:00 in Europe/Berlin"), "{text}");
    Ok(())
}

#[test]
fn a_missing_quote_is_one_error() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "quote")?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.apply_workspace(
        APP,
        &inline(json!({"main.tf": "locals {\n  a = \"b\n  c = 1\n}\n"})),
    )?;
    let workspace = namespace.wait_reason(APP, "InvalidConfiguration")?;
    let text = message(&workspace, "Ready");
    assert_eq!(text.matches("(main.tf line").count(), 1, "{text}");
    Ok(())
}

#[test]
fn failed_conditions_name_their_instance() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "errors")?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.apply_workspace(APP, &inline(json!({"main.tf": CALL, "m/main.tf": CONDITIONS})))?;
    namespace.approve(APP, &namespace.pending(APP, "")?)?;
    let (apply, runs) = namespace.wait(APP, "the apply has failed", |_| {
        let runs = list(&namespace, "runs").ok()?;
        let apply = runs
            .iter()
            .find(|run| run["spec"]["type"] == "Apply" && run["status"]["outcome"] == "Failed")?;
        Some((apply["status"].clone(), json!(runs).to_string()))
    })?;
    let objects = [
        "terraform_data.post",
        "terraform_data.pre",
        "output.checked",
        "var.size",
        "check.health",
    ];
    let named = objects.map(|object| runs.contains(&format!("(module.m[1].{object}, ")));
    let steps = apply["steps"].as_array().into_iter().flatten();
    let failed = Value::from_iter(
        steps
            .filter(|step| step["outcome"] == "Failed")
            .map(|step| step["address"].clone()),
    );
    assert_eq!(
        (named, failed),
        ([true; 5], json!(["module.m[1].terraform_data.post"]))
    );
    Ok(())
}
