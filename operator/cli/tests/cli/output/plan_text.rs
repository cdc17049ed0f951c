//! Drift, warnings and masks in the human-readable output of a plan.

use serde_json::json;

use crate::fixtures::{kiln::KilnProject, shell::ShellProject};

fn pot(name: &str, arguments: &str) -> String {
    format!("resource \"kiln_pot\" \"{name}\" {{\nname = \"{name}\"\n{arguments}\n}}\n")
}

#[test]
fn a_normal_plan_shows_only_relevant_drift() {
    let pots = ["p", "q"]
        .map(|name| pot(name, r#"tags = { a = "old", b = "old" }"#))
        .concat();
    let dir = KilnProject::new(&pots);
    dir.run("apply -auto-approve", true);
    for id in dir.pots() {
        let mut pot = dir.world().pot(&id).unwrap();
        pot["attributes"]["tags"] = json!({"a": "new", "b": "new"});
        dir.world().put_pot(&id, &pot).unwrap();
    }
    assert!(!dir.run("plan", true).contains("outside of Ashlar"));
    dir.write(&format!(
        "{pots}output \"o\" {{ value = [kiln_pot.p.id, kiln_pot.q.tags.a] }}"
    ));
    for (command, objects, values) in [
        ("plan -out=saved", 1, 1),
        ("show saved", 1, 1),
        ("plan -refresh-only", 2, 4),
    ] {
        let text = dir.run(command, true);
        assert!(text.contains("kiln_pot.q has changed"), "{text}");
        assert!(text.contains(r#""a" = "old" -> "new""#), "{text}");
        assert_eq!(text.matches("has changed").count(), objects, "{text}");
        assert_eq!(text.matches(r#""old" -> "new""#).count(), values, "{text}");
    }
}

#[test]
fn a_plan_shows_deleted_objects_that_it_drops() {
    let dir = KilnProject::new(&pot("p", ""));
    dir.run("apply -auto-approve", true);
    dir.world().break_pot("pot-p-1").unwrap();
    assert!(!dir.run("plan", true).contains("has been deleted"));
    dir.write("");
    dir.assert_prints("plan", "kiln_pot.p has been deleted");
    dir.run("apply -auto-approve", true);
    assert!(!dir.run("state list", true).contains("kiln_pot.p"));
}

#[test]
fn repeated_warnings_are_combined_except_in_json() {
    let dir = KilnProject::new(&["a", "b", "c"].map(|name| pot(name, "old_name = \"x\"")).concat());
    let text = dir.run("plan", true);
    assert_eq!(text.matches("Warning:").count(), 1, "{text}");
    assert!(text.contains("(and 2 more similar warnings elsewhere)"), "{text}");
    dir.assert_prints("plan -compact-warnings", "(and 2 more)");
    assert_eq!(dir.run("plan -json", true).matches("Warning:").count(), 3);
}

#[test]
fn failed_checks_and_errors_are_never_combined() {
    let assertion = "assert {\ncondition = local.ok\nerror_message = \"Failed.\"\n}\n";
    let dir = KilnProject::new(&format!(
        "locals {{ ok = false }}\ncheck \"c\" {{\n{assertion}{assertion}}}"
    ));
    assert_eq!(dir.run("plan", true).matches("Warning: Check block").count(), 2);
    dir.write(&pot("p", "x = 1\ny = 1"));
    assert_eq!(
        dir.run("plan", false)
            .matches("Error: Unsupported argument")
            .count(),
        2
    );
}

const SENSITIVE_MEMBERS: &str = r#"
terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
provider "kiln" { dir = "ROOT/world" }
variable "step" { type = number }
resource "terraform_data" "later" { input = "x${var.step}" }
locals {
  secret = sensitive("hush")
  cases = {
    added   = [[], [local.secret, "b"]]
    emptied = [[local.secret, "b"], []]
    removed = [[local.secret, "b", "c"], [local.secret]]
    swapped = [[local.secret, "b", "c"], [local.secret, "d"]]
    marked  = [["a"], ["a", local.secret]]
    plain   = [["a", local.secret], ["a"]]
    member  = [[local.secret, "b"], [local.secret, terraform_data.later.output]]
    unknown = [[local.secret, "b"], split(",", terraform_data.later.output)]
  }
}
resource "kiln_rack" "blocks" {
  for_each = local.cases
  name     = each.key
  dynamic "peg" {
    for_each = each.value[var.step]
    content { key = peg.value }
  }
  dynamic "bar" {
    for_each = each.value[var.step]
    content { key = bar.value }
  }
}
resource "kiln_shelf" "attributes" {
  for_each = local.cases
  name     = each.key
  hooks    = [for key in each.value[var.step] : { key = key }]
  slots    = [for key in each.value[var.step] : { key = key }]
  drawers  = { for index, key in each.value[var.step] : index => { item = "x", note = key } }
}
"#;

#[test]
fn collections_with_sensitive_members_have_the_lines_that_terraform_shows() {
    ShellProject::new(&[("main.tf", SENSITIVE_MEMBERS)]).run(
        r"
        lines() { sed -n -E 's/.*# Warning.*/Warning/p; /^ {6,}[-+~] |unchanged (block|element)/p'; }
        compare() {
            terraform plan $@ | lines > expected
            ashlar plan $@ | lines > actual
            grep -q 'peg {' expected
            diff -U5 expected actual
        }
        terraform init
        compare -var step=0
        terraform apply -auto-approve -var step=0 > /dev/null
        compare -var step=1
        compare -var step=0 -destroy
        ",
    );
}
