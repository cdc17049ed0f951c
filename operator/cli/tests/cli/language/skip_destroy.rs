//! `lifecycle { destroy = false }` in the Terraform dialect.
//!
//! Not recorded: the expectations come from the changelogs, pull requests and tests of Terraform 1.16 and 1.17.

use serde_json::Value;

use crate::fixtures::{kiln::KilnProject, read_state};

fn pots(count: u8, lifecycle: &str) -> String {
    format!(
        "resource \"kiln_pot\" \"a\" {{\n count = {count}\n name = \"a\"\n lifecycle {{\n destroy = \"false\"\n {lifecycle}\n }}\n}}\n"
    )
}

fn applied(text: &str) -> KilnProject {
    let project = KilnProject::new(text);
    project.run("apply --auto-approve", true);
    project
}

/// Applies a plan, and checks the actions and reason of its last change.
#[track_caller]
fn check(project: &KilnProject, command: &str, expected: &str) {
    project.run(&format!("{command} --out saved"), true);
    let plan: Value = serde_json::from_str(&project.run("show --json saved", true)).unwrap();
    let last = plan["resource_changes"].as_array().unwrap().last().unwrap();
    let actual = format!("{} {}", last["change"]["actions"], last["action_reason"]);
    assert_eq!(actual.replace('"', ""), expected);
    project.run("apply saved", true);
}

#[test]
fn removals_replacements_and_destroys_only_forget() {
    let project = applied(&pots(2, ""));
    project.write(&pots(1, ""));
    check(&project, "plan", "[forget] delete_because_count_index");
    check(
        &project,
        "plan --replace kiln_pot.a[0]",
        "[forget,create] replace_by_request",
    );
    project.write(&pots(1, "create_before_destroy = true"));
    check(
        &project,
        "plan --replace kiln_pot.a[0]",
        "[create,forget] replace_by_request",
    );
    project.write(&pots(1, "prevent_destroy = true"));
    assert!(
        project
            .run("plan --replace kiln_pot.a[0]", false)
            .contains("Instance cannot be destroyed")
    );
    check(&project, "plan --destroy", "[forget] null");
    assert_eq!(project.pots().len(), 4);
    assert!(!read_state(project.path()).to_string().contains("kiln_pot"));
}

#[test]
fn the_setting_ends_with_its_resource_block() {
    let project = applied(&pots(1, ""));
    assert!(!read_state(project.path()).to_string().contains("skip_destroy"));
    project.write("");
    check(&project, "plan", "[delete] delete_because_no_resource_config");
}

#[test]
fn a_failed_destroy_retains_the_object_that_configures_a_provider() {
    let project = applied(
        r#"
resource "terraform_data" "cluster" {
  input = abspath("world")
  lifecycle { destroy = false }
}
provider "kiln" { dir = terraform_data.cluster.input }
resource "kiln_pot" "a" {
  name = "a"
  provisioner "local-exec" {
    when    = destroy
    command = "test -f ready"
  }
}
"#,
    );
    project.run("destroy --auto-approve", false);
    project.assert_prints("state list", "terraform_data.cluster");
    std::fs::write(project.path().join("ready"), "").unwrap();
    check(&project, "plan --destroy", "[forget] null");
    assert!(project.pots().is_empty());
}

#[test]
fn a_destroy_that_forgets_succeeds_with_or_without_the_option_of_opentofu() {
    for command in [
        "destroy",
        "destroy -suppress-forget-errors",
        "apply -destroy -suppress-forget-errors=false",
    ] {
        let project = applied(&pots(1, "").replace("\"false\"", "false"));
        project.run(&format!("{command} -auto-approve -dialect=opentofu"), true);
        assert_eq!(project.pots().len(), 1);
        assert_eq!(project.run("state list", true), "");
    }
}
