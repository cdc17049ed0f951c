//! Labels, comments, outputs and errors say what happened, once.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message};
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

#[test]
#[ignore = "slow: run `cargo xtask e2e long`"]
fn imports_masks_rejections_and_outputs_are_shown_as_they_are() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("console-details", &[])?;
    let namespace = &team.namespace;
    namespace.apply_workspace(APP, &inline(json!({"main.tf": IMPORT})))?;
    let digest = namespace.pending(APP, "")?;
    let console = open_local(&browser, namespace, "bob")?;
    let open = |rest: &str| browser.open(&console.url(&app_path(namespace, rest)));
    let shows = |selector: &str, text: &str| anyhow::Ok(browser.text(selector)?.contains(text));

    open("/plan")?;
    let mut checks = vec![
        ("masked group", shows(".change .badge", "masked")?),
        ("import label", shows(".action", "Update, Import")?),
        (
            "marker",
            shows(".diff", "x # forces")? && !browser.has(".forces")?,
        ),
    ];
    open("/plan?action=import")?;
    checks.push(("import filter", shows("#selected", "1 of 3")?));
    browser.type_text("textarea", "Too risky.\nAsk me.")?;
    browser.click("#reject")?;
    browser.wait_for(".obstacle", "rejected by bob")?;
    checks.extend([
        ("query", browser.url()?.ends_with("?action=import")),
        (
            "one comment",
            browser.text("main")?.matches("Too risky.").count() == 1,
        ),
        (
            "plugin",
            team.user("bob")
                .plugin("explain app")?
                .contains("Too risky. Ask me."),
        ),
    ]);
    check_page(&browser)?;

    // A rejection wins over an approval of the same second.
    std::thread::sleep(std::time::Duration::from_secs(1));
    team.user("bob").approve(&digest)?;
    namespace.wait_reason(APP, "Applied")?;
    open("/outputs")?;
    checks.push((
        "output",
        shows("#tab", "\n  \"port\": 5432\n")? && !shows("#tab", "number")?,
    ));
    checks.retain(|(_, holds)| !holds);
    assert!(checks.is_empty(), "{checks:?}");
    check_page(&browser)
}

#[test]
fn failed_conditions_name_their_instance_and_a_missing_quote_is_one_error() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "errors")?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.apply_workspace(
        "quote",
        &inline(json!({"main.tf": "locals {\n  a = \"b\n  c = 1\n}\n"})),
    )?;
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
    let invalid = namespace.wait_reason("quote", "InvalidConfiguration")?;
    let errors = message(&invalid, "Ready").matches("(main.tf line").count();
    assert_eq!(
        (named, failed, errors),
        ([true; 5], json!(["module.m[1].terraform_data.post"]), 1)
    );
    Ok(())
}
