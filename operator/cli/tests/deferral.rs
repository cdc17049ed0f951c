//! What `--allow-deferral` guarantees beyond Terraform's experiment; what is the same is recorded in `tests/oracle/scenarios/deferral`.

#![allow(clippy::unwrap_used)]

#[path = "setup/kiln.rs"]
mod kiln;

use kiln::Folder;

const APPLY: &str = "apply --allow-deferral --auto-approve";
/// Another `v` replaces the seed, and then nobody knows `local.one` before that is applied.
const SEED: &str = r#"
variable "v" { default = 1 }
resource "terraform_data" "seed" { triggers_replace = var.v }
locals { one = terraform_data.seed.id == "" ? 0 : 1 }
"#;

/// A folder in which all of this is made.
fn made(text: &str) -> Folder {
    let folder = Folder::new(&format!("{SEED}{text}"));
    folder.tells(APPLY, "This is a partial plan");
    assert!(!folder.run(APPLY, true).contains("partial"));
    folder
}

fn again() -> String {
    format!("{APPLY} --var v=2")
}

#[test]
fn an_output_keeps_its_value_until_what_it_needs_is_done() {
    let folder = made(
        r#"
resource "terraform_data" "user" {
  count = local.one
  input = "v${var.v}"
  lifecycle { replace_triggered_by = [terraform_data.seed] }
}
output "used" { value = terraform_data.user[0].output }"#,
    );
    assert!(folder.run("plan --var v=2", false).contains("--allow-deferral"));
    folder.tells("plan --allow-deferral --var v=2 --json", "\"deferred_change\"");
    folder.tells(
        "plan --allow-deferral --var v=2 --out saved",
        "Triggered replacement is deferred",
    );
    folder.tells("show saved", "terraform_data.user[*] is deferred");
    folder.tells("apply saved", "used = \"v1\"");
    folder.tells(&again(), "used = \"v2\"");
}

#[test]
fn what_a_deferred_object_uses_is_not_destroyed_before_it_has_let_go() {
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
    let folder = made(&(user("kiln_pot.used.id") + others));
    let moved = "moved {\n  from = kiln_pot.new_first\n  to = kiln_pot.renamed\n}";
    folder.write(&format!(
        "{SEED}{}{moved}",
        user("1").replace("new_first", "renamed")
    ));
    folder.tells(&again(), "the destruction of kiln_pot.used is deferred");
    assert_eq!(folder.pots(), ["pot-n1-1", "pot-n2-1", "pot-used-1"]);
    folder.run(&again(), true);
    assert_eq!(folder.pots(), ["pot-n2-1"]);
}

#[test]
fn a_destruction_that_the_deferred_wait_for_goes_ahead() {
    let folder = made(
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
    folder.tells(&again(), "terraform_data.user[*] is deferred");
    assert_eq!(folder.pots(), ["pot-s0-1"]);
    folder.tells(&again(), "0 added, 0 changed, 1 destroyed");
}

#[test]
fn a_move_needs_approval_and_an_import_waits() {
    let gate = "resource \"kiln_gate\" \"g\" {\n  name = \"g\"\n  wait = true\n}\n";
    let pot = |name: &str| {
        format!("resource \"kiln_pot\" \"{name}\" {{\n  name = \"a\"\n  depends_on = [kiln_gate.g]\n}}\n")
    };
    let folder = Folder::new("resource \"kiln_pot\" \"a\" { name = \"a\" }");
    folder.run(APPLY, true);
    folder.write(&format!(
        "{gate}{}moved {{\n  from = kiln_pot.a\n  to = kiln_pot.b\n}}",
        pot("b")
    ));
    let unapproved = folder.run("apply --allow-deferral --no-input", false);
    assert!(
        unapproved.contains("kiln_pot.a has moved to kiln_pot.b"),
        "{unapproved}"
    );
    folder.run(APPLY, true);
    folder.run("state rm kiln_pot.b", true);
    folder.write(&format!(
        "{gate}{}import {{\n  id = \"pot-a-1\"\n  to = kiln_pot.c\n}}",
        pot("c")
    ));
    folder.tells(APPLY, "No changes can be made yet");
    assert_eq!(folder.run("state list", true), "");
}

#[test]
fn nothing_is_made_that_may_turn_out_to_be_imported() {
    let folder = Folder::new("resource \"kiln_pot\" \"a\" { name = \"a\" }");
    folder.run(APPLY, true);
    folder.run("state rm kiln_pot.a", true);
    let import = r#"
resource "kiln_pot" "a" { name = "a" }
import {
  for_each = toset([for one in range(local.one) : "pot-a-1"])
  to       = kiln_pot.a
  id       = each.key
}"#;
    folder.write(&format!("{SEED}{import}"));
    folder.tells(APPLY, "kiln_pot.a is deferred");
    folder.tells(APPLY, "1 imported, 0 added");
}

#[test]
fn a_change_and_its_actions_are_not_parted() {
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
    let folder = Folder::new(&text("1"));
    assert!(folder.run(APPLY, false).contains("Invalid action deferral"));
    folder.write(&text("local.one"));
    assert!(!folder.run(APPLY, true).contains("invoked"));
    folder.tells(APPLY, "Actions: 1 invoked");
}

#[test]
fn a_provider_that_is_not_configured_yet_reads_and_opens_nothing() {
    let folder = made(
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
    let told = folder.run("plan --allow-deferral --var v=2", true);
    for line in [
        "data.kiln_echo.e is deferred",
        "terraform_data.opened is deferred",
        "Triggered replacement is deferred",
    ] {
        assert!(told.contains(line), "{told}");
    }
    // The provider is configured as the objects are, whatever a plan would make of them.
    folder.tells("destroy --allow-deferral --auto-approve --var v=2", "3 destroyed");
    folder.run(APPLY, true);
    folder.run(APPLY, true);
    folder.run("state rm terraform_data.seed", true);
    folder.tells("refresh --allow-deferral", "kiln_pot.p is deferred");
    folder.tells("state list", "data.kiln_echo.e");
}

#[test]
fn a_provider_configured_from_a_preview_is_not_believed_that_objects_are_gone() {
    let folder = made(
        r#"
resource "terraform_data" "place" {
  count = local.one
  input = abspath("elsewhere")
}
provider "kiln" { dir = terraform_data.place[0].output }
resource "kiln_pot" "p" { name = "p" }"#,
    );
    folder.tells(
        "plan --allow-deferral --var v=2 --replace kiln_pot.p",
        "Requested replacement is deferred",
    );
    folder.run(&again(), true);
    folder.tells(&again(), "0 added, 0 changed, 0 destroyed");
    folder.tells("destroy --allow-deferral --auto-approve --var v=3", "3 destroyed");
}

#[test]
fn nothing_is_replaced_merely_because_there_are_rounds() {
    let folder = Folder::new(&format!(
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
    let called = "variable \"uses\" {}\nresource \"terraform_data\" \"x\" { input = var.uses }\noutput \"constant\" { value = \"kept\" }\n";
    std::fs::create_dir(folder.path().join("m")).unwrap();
    std::fs::write(folder.path().join("m/main.tf"), called).unwrap();
    for round in [APPLY, APPLY, &again(), &again()] {
        folder.run(round, true);
    }
    assert_eq!(folder.pots(), ["pot-kept-1", "pot-x-2"]);
}
