//! Changes that Terraform 1.15.5 rejects with a cycle, only because a module waits for a resource that was removed from it.

use crate::fixtures::{combined_output, command, kiln::KilnProject, project_with_child, run_ok, write_file};

const REVERSED: &str = r#"
resource "terraform_data" "a" { triggers_replace = 1 }
module "m" {
  source     = "./m"
  depends_on = [terraform_data.a]
}"#;

/// Applies `before`. Then empties the module, makes `a` depend on it, and runs `commands`.
fn change(before: &str, arguments_of_a: &str, commands: &[&str]) -> String {
    let dir = project_with_child(before, r#"resource "terraform_data" "gone" {}"#);
    run_ok(dir.path(), &["apply", "--auto-approve"]);
    let after = format!(
        r#"module "m" {{ source = "./m" }}
        resource "terraform_data" "a" {{
          depends_on = [module.m]
          {arguments_of_a}
        }}"#
    );
    write_file(&dir.path().join("main.tf"), &after);
    write_file(&dir.path().join("m/main.tf"), "");
    let run = |words: &&str| {
        let arguments = Vec::from_iter(words.split(' ').chain(["--auto-approve"]));
        combined_output(&mut command(dir.path(), &arguments), true)
    };
    commands.iter().map(run).collect()
}

#[test]
fn a_former_dependency_is_destroyed_after_the_orphan() {
    for (arguments, commands) in [
        ("triggers_replace = 2", &["apply"][..]),
        ("triggers_replace = 1", &["destroy"]),
        ("triggers_replace = 1", &["apply --refresh-only", "destroy"]),
    ] {
        let output = change(REVERSED, arguments, commands);
        let position = |text| output.find(text).expect(&output);
        assert!(
            position("gone: Destruction complete") < position("terraform_data.a: Destroying"),
            "{output}"
        );
    }
}

#[test]
fn a_new_dependent_is_created_before_it_is_destroyed() {
    let before = REVERSED.replace("depends_on = [terraform_data.a]", "");
    let arguments = "triggers_replace = 2\nlifecycle { create_before_destroy = true }";
    let output = change(&before, arguments, &["apply"]);
    assert!(output.contains("1 added, 0 changed, 2 destroyed"), "{output}");
}

#[test]
fn the_provider_of_an_orphan_may_refer_to_its_module() {
    let call = "module \"m\" { source = \"./m\" }\n";
    let project = KilnProject::new(call);
    let child = project.path().join("m/main.tf");
    let pots = r#"terraform {
      required_providers { kiln = { source = "forge.test/studio/kiln" } }
    }
    resource "kiln_pot" "gone" {
      count = 2
      name  = "pot${count.index}"
    }"#;
    write_file(&child, pots);
    project.run("apply --auto-approve", true);
    write_file(&child, "");
    project.write(&format!(
        r#"{call}provider "kiln" {{ region = length(module.m) > 0 ? "west" : "east" }}"#
    ));
    project.assert_prints("plan --target module.m.kiln_pot.gone[0]", "1 to destroy");
    project.assert_prints("plan", "2 to destroy");
}
