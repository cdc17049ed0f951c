//! The guarantees of `--allow-deferral` that Terraform lacks. Shared behavior is recorded in
//! `tests/oracle/scenarios/deferral`.

use crate::fixtures::kiln::KilnProject;

const APPLY: &str = "apply --allow-deferral --auto-approve";
/// Changing `v` replaces the seed, which makes `local.one` unknown until the apply.
const SEED: &str = r#"
variable "v" { default = 1 }
resource "terraform_data" "seed" { triggers_replace = var.v }
locals { one = terraform_data.seed.id == "" ? 0 : 1 }
"#;

/// Creates a project and applies it completely, in two rounds.
fn applied_project(text: &str) -> KilnProject {
    let project = KilnProject::new(&format!("{SEED}{text}"));
    project.assert_prints(APPLY, "This is a partial plan");
    assert!(!project.run(APPLY, true).contains("partial"));
    project
}

fn apply_v2() -> String {
    format!("{APPLY} --var v=2")
}

#[test]
fn an_output_keeps_its_value_while_its_dependency_is_deferred() {
    let project = applied_project(
        r#"
resource "terraform_data" "user" {
  count = local.one
  input = "v${var.v}"
  lifecycle { replace_triggered_by = [terraform_data.seed] }
}
output "used" { value = terraform_data.user[0].output }"#,
    );
    assert!(project.run("plan --var v=2", false).contains("--allow-deferral"));
    project.assert_prints("plan --allow-deferral --var v=2 --json", "\"deferred_change\"");
    project.assert_prints(
        "plan --allow-deferral --var v=2 --out saved",
        "Triggered replacement is deferred",
    );
    project.assert_prints("show saved", "terraform_data.user[*] is deferred");
    project.assert_prints("apply saved", "used = \"v1\"");
    project.assert_prints(&apply_v2(), "used = \"v2\"");
}

#[test]
fn dependencies_of_a_deferred_object_are_not_destroyed() {
    let user = |input: &str| {
        format!(
            r#"
resource "kiln_pot" "new_first" {{
  name = "n${{var.v}}"
  lifecycle {{ create_before_destroy = true }}
}}
resource "terraform_data" "user" {{
  count = local.one
  input = [kiln_pot.new_first.id, {input}]
}}
"#
        )
    };
    let others = "resource \"kiln_pot\" \"used\" { name = \"used\" }\nresource \"kiln_pot\" \"idle\" { name = \"idle\" }";
    let project = applied_project(&(user("kiln_pot.used.id") + others));
    let moved = "moved {\n  from = kiln_pot.new_first\n  to = kiln_pot.renamed\n}";
    project.write(&format!(
        "{SEED}{}{moved}",
        user("1").replace("new_first", "renamed")
    ));
    project.assert_prints(&apply_v2(), "the destruction of kiln_pot.used is deferred");
    assert_eq!(project.pots(), ["pot-n1-1", "pot-n2-1", "pot-used-1"]);
    project.run(&apply_v2(), true);
    assert_eq!(project.pots(), ["pot-n2-1"]);
}

#[test]
fn a_destroy_proceeds_if_deferred_changes_wait_for_it() {
    let project = applied_project(
        r#"
resource "kiln_pot" "some" {
  count = 3 - var.v
  name  = "s${count.index}"
}
data "kiln_catalog" "all" {
  kind       = "kiln_pot"
  depends_on = [kiln_pot.some]
}
resource "terraform_data" "user" { count = length(data.kiln_catalog.all.names) }"#,
    );
    project.assert_prints(&apply_v2(), "terraform_data.user[*] is deferred");
    assert_eq!(project.pots(), ["pot-s0-1"]);
    project.assert_prints(&apply_v2(), "0 added, 0 changed, 1 destroyed");
}

#[test]
fn a_move_needs_approval_and_an_import_waits() {
    let gate = "resource \"kiln_gate\" \"g\" {\n  name = \"g\"\n  wait = true\n}\n";
    let pot = |name: &str| {
        format!("resource \"kiln_pot\" \"{name}\" {{\n  name = \"a\"\n  depends_on = [kiln_gate.g]\n}}\n")
    };
    let project = KilnProject::new("resource \"kiln_pot\" \"a\" { name = \"a\" }");
    project.run(APPLY, true);
    project.write(&format!(
        "{gate}{}moved {{\n  from = kiln_pot.a\n  to = kiln_pot.b\n}}",
        pot("b")
    ));
    let unapproved = project.run("apply --allow-deferral --no-input", false);
    assert!(
        unapproved.contains("kiln_pot.a has moved to kiln_pot.b"),
        "{unapproved}"
    );
    project.run(APPLY, true);
    project.run("state rm kiln_pot.b", true);
    project.write(&format!(
        "{gate}{}import {{\n  id = \"pot-a-1\"\n  to = kiln_pot.c\n}}",
        pot("c")
    ));
    project.assert_prints(APPLY, "No changes can be made yet");
    assert_eq!(project.run("state list", true), "");
}

#[test]
fn a_possible_import_target_is_not_created() {
    let project = KilnProject::new("resource \"kiln_pot\" \"a\" { name = \"a\" }");
    project.run(APPLY, true);
    project.run("state rm kiln_pot.a", true);
    let import = r#"
resource "kiln_pot" "a" { name = "a" }
import {
  for_each = toset([for one in range(local.one) : "pot-a-1"])
  to       = kiln_pot.a
  id       = each.key
}"#;
    project.write(&format!("{SEED}{import}"));
    project.assert_prints(APPLY, "kiln_pot.a is deferred");
    project.assert_prints(APPLY, "1 imported, 0 added");
}

#[test]
fn a_change_and_its_actions_are_deferred_together() {
    let text = |count: &str| {
        format!(
            r#"{SEED}
resource "terraform_data" "late" {{ count = local.one }}
action "kiln_fire" "f" {{
  config {{ target = terraform_data.late[0].id }}
}}
resource "terraform_data" "user" {{
  count = {count}
  lifecycle {{
    action_trigger {{
      events  = [after_create]
      actions = [action.kiln_fire.f]
    }}
  }}
}}"#
        )
    };
    let project = KilnProject::new(&text("1"));
    assert!(project.run(APPLY, false).contains("Invalid action deferral"));
    project.write(&text("local.one"));
    assert!(!project.run(APPLY, true).contains("invoked"));
    project.assert_prints(APPLY, "Actions: 1 invoked");
}

#[test]
fn a_provider_that_is_not_configured_yet_reads_and_opens_nothing() {
    let project = applied_project(
        r#"
provider "kiln" { region = terraform_data.seed.id }
data "kiln_echo" "e" { input = "x" }
ephemeral "kiln_key" "k" { name = "k" }
resource "terraform_data" "opened" { depends_on = [ephemeral.kiln_key.k] }
resource "kiln_pot" "p" {
  name = "p"
  lifecycle { replace_triggered_by = [terraform_data.seed] }
}"#,
    );
    let output = project.run("plan --allow-deferral --var v=2", true);
    for line in [
        "data.kiln_echo.e is deferred",
        "terraform_data.opened is deferred",
        "Triggered replacement is deferred",
    ] {
        assert!(output.contains(line), "{output}");
    }
    // A destroy configures the provider from the stored objects, not from their planned replacements.
    project.assert_prints("destroy --allow-deferral --auto-approve --var v=2", "3 destroyed");
    project.run(APPLY, true);
    project.run(APPLY, true);
    project.run("state rm terraform_data.seed", true);
    project.assert_prints("refresh --allow-deferral", "kiln_pot.p is deferred");
    project.assert_prints("state list", "data.kiln_echo.e");
}

#[test]
fn a_provider_with_deferred_configuration_cannot_report_deletions() {
    let project = applied_project(
        r#"
resource "terraform_data" "place" {
  count = local.one
  input = abspath("elsewhere")
}
provider "kiln" { dir = terraform_data.place[0].output }
resource "kiln_pot" "p" { name = "p" }"#,
    );
    project.assert_prints(
        "plan --allow-deferral --var v=2 --replace kiln_pot.p",
        "Requested replacement is deferred",
    );
    project.run(&apply_v2(), true);
    project.assert_prints(&apply_v2(), "0 added, 0 changed, 0 destroyed");
    project.assert_prints("destroy --allow-deferral --auto-approve --var v=3", "3 destroyed");
}

#[test]
fn deferral_causes_no_extra_replacements() {
    let project = KilnProject::new(&format!(
        r#"{SEED}
module "m" {{
  source = "./m"
  count  = local.one
  uses   = terraform_data.some[*].id
}}
resource "kiln_pot" "kept" {{ name = module.m[0].constant }}
resource "terraform_data" "some" {{ count = 3 - var.v }}
data "kiln_echo" "e" {{
  input      = "x"
  depends_on = [terraform_data.some]
}}
resource "kiln_pot" "once" {{ name = lower(data.kiln_echo.e.output) }}"#
    ));
    let child = "variable \"uses\" {}\nresource \"terraform_data\" \"x\" { input = var.uses }\noutput \"constant\" { value = \"kept\" }\n";
    std::fs::create_dir(project.path().join("m")).unwrap();
    std::fs::write(project.path().join("m/main.tf"), child).unwrap();
    for round in [APPLY, APPLY, &apply_v2(), &apply_v2()] {
        project.run(round, true);
    }
    assert_eq!(project.pots(), ["pot-kept-1", "pot-x-2"]);
}
