//! `--required-version`, and expressions in `required_providers`. The latter follow Terraform 1.17's changelog, and are not recorded.

use crate::fixtures::{combined_output, command, kiln::KilnProject, project_with_child, write_file};

const PIN: &str = "terraform { required_version = \"~> 1.9.0\" }\n";
const WARNING: &str = "Warning: Unsupported Terraform Core version";

#[test]
fn the_flag_makes_each_unmet_constraint_one_warning() {
    let calls = "module \"a\" { source = \"./m\" }\nmodule \"b\" { source = \"./m\" }";
    let child = format!("{PIN}resource \"terraform_data\" \"it\" {{}}");
    let dir = project_with_child(calls, &child);
    let run = |words: &str, success| {
        combined_output(
            &mut command(dir.path(), &Vec::from_iter(words.split(' '))),
            success,
        )
    };
    for words in [
        "validate",
        "graph",
        "console",
        "providers",
        "providers lock",
        "import module.a.terraform_data.it x",
        "apply --auto-approve",
        "refresh",
        "destroy --auto-approve",
        "plan --out saved",
    ] {
        assert!(run(words, false).contains("--required-version=warn"), "{words}");
        let output = run(&format!("{words} -required-version=warn"), true);
        assert_eq!(output.matches(WARNING).count(), 1, "{words}: {output}");
    }
    assert!(run("show --json saved", true).contains("module.b.terraform_data.it"));
    assert!(run("apply saved", true).contains("2 added"));

    write_file(&dir.path().join("m/main.tf"), &format!("{PIN}future {{}}"));
    assert!(run("plan --required-version warn", false).contains("Unsupported block type"));
}

#[test]
fn a_preview_follows_the_manifest() {
    let project = KilnProject::new("");
    for (mode, success) in [("Enforce", false), ("Warn", true)] {
        let manifest = serde_json::json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "a"},
            "spec": {"requiredVersion": mode, "source": {"inline": {"files": {"main.tf": PIN}}}},
        });
        write_file(&project.path().join("a.yaml"), &manifest.to_string());
        assert!(
            project
                .run("plan -f a.yaml", success)
                .contains("Unsupported Terraform Core version")
        );
    }
}

#[test]
fn variables_select_the_provider_of_every_command() {
    let project = KilnProject::new(
        r#"variable "org" {
          const   = true
          default = "absent"
        }
        variable "range" { const = true }
        resource "kiln_pot" "a" { name = "a" }"#,
    );
    let requirements = r#"terraform {
      required_providers { kiln = { source = "forge.test/${var.org}/kiln", version = var.range } }
    }"#;
    write_file(&project.path().join("override.tf"), requirements);
    assert!(
        project
            .run("plan --input=false", false)
            .contains("Unknown provider version")
    );
    project.run("plan --var org=studio --var range=<90 --out saved", true);
    project.assert_prints("show --json saved", r#""version_constraint":"#);
    project.assert_prints("apply saved", "1 added");
    project.assert_prints("show", "kiln_pot.a");
    let locks = std::fs::read_to_string(project.path().join(".terraform.lock.hcl")).unwrap();
    assert!(
        locks.contains("forge.test/studio/kiln") && locks.contains("< 90.0.0"),
        "{locks}"
    );

    write_file(
        &project.path().join("terraform.tfvars"),
        "org = \"studio\"\nrange = \"< 90\"",
    );
    project.assert_prints("graph", "forge.test/studio/kiln");
    project.assert_prints("providers", "forge.test/studio/kiln");
    assert!(project.run("plan --var range=>90", false).contains("90"));
}
