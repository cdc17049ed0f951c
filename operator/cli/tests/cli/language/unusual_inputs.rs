//! Old and incomplete states, broken links and numbers out of range, compared with Terraform where it accepts them.

use crate::fixtures::shell::ShellProject;

const CONFIG: &str = r#"
terraform {
  required_providers {
    kilnv5 = { source = "forge.test/studio/kilnv5" }
  }
}
resource "kilnv5_pot" "a" {
  name  = "a"
  parts = ["x"]
  tags  = { "k.1" = "v" }
}
"#;

const VERSION_3: &str = r#"{"version": 3, "serial": 1, "modules": [{
  "path": ["root"],
  "outputs": {"o": {"type": "list", "value": ["old"]}},
  "resources": {"kilnv5_pot.a": {"provider": "provider.kilnv5", "primary": {"id": "pot-a-1", "attributes": {
    "name": "a", "size": "10", "parts.#": "1", "parts.0": "x", "tags.%": "1", "tags.k.1": "v"
  }}}}
}]}"#;

#[test]
fn a_cached_schema_works_with_another_environment() {
    let config = r#"provider "ambient" {}
terraform {
  required_providers {
    ambient = { source = "forge.test/studio/ambient" }
  }
}
data "ambient_echo" "a" { value = 1 }
"#;
    let project = ShellProject::new(&[("main.tf", config)]);
    for order in [[false, true], [true, false]] {
        for is_set in order {
            let home = format!("export HOME=$HOME/{}; mkdir -p $HOME", order[0]);
            if is_set {
                project.run(&format!("{home}; export SITE=s; ashlar plan"));
            } else {
                let error = project.fail(&format!("{home}; ashlar plan"));
                assert!(
                    error.contains("Missing required argument") && error.contains("main.tf line 1"),
                    "{error}"
                );
            }
        }
    }
}

#[test]
fn a_version_3_state_is_planned_once_its_provider_is_replaced() {
    let project = ShellProject::new(&[("main.tf", CONFIG), ("old.json", VERSION_3)]);
    let run = |script: &str| project.run(&format!("export KILN_DIR=$HOME; {script}"));
    run("terraform init; terraform apply -auto-approve; cp old.json terraform.tfstate");
    assert_eq!(run("ashlar state list"), "kilnv5_pot.a");
    let error = project.fail("ashlar plan");
    assert!(error.contains("Invalid legacy provider address"), "{error}");

    run("$ASHLAR state replace-provider -auto-approve -- -/kilnv5 forge.test/studio/kilnv5");
    run("grep attributes_flat terraform.tfstate");
    let shown = run("ashlar state show kilnv5_pot.a");
    assert!(
        shown.contains("size = 10") && shown.contains(r#""k.1" = "v""#),
        "{shown}"
    );
    for tool in ["terraform", "ashlar"] {
        let plan = run(&format!("{tool} plan"));
        assert!(!plan.contains("kilnv5_pot.a will"), "{plan}");
    }
    run("ashlar apply -auto-approve; terraform plan -detailed-exitcode");
    project.fail("grep attributes_flat terraform.tfstate");
}

#[test]
fn the_outputs_of_a_version_3_state_can_be_read_remotely() {
    let config = r#"
        data "terraform_remote_state" "a" {
          backend = "local"
          config  = { path = "old.json" }
        }
        output "o" { value = data.terraform_remote_state.a.outputs.o[0] }
    "#;
    let plan = ShellProject::new(&[("main.tf", config), ("old.json", VERSION_3)]).run("ashlar plan");
    assert!(plan.contains(r#"o = "old""#), "{plan}");
}

#[test]
fn state_list_accepts_a_minimal_state_but_not_an_empty_file() {
    for tool in ["terraform", "ashlar"] {
        let command = format!("{tool} state list");
        ShellProject::new(&[("terraform.tfstate", r#"{"version":4}"#)]).run(&command);
        ShellProject::new(&[("terraform.tfstate", "")]).fail(&command);
    }
}

#[test]
fn fileset_fails_if_a_broken_link_matches() {
    for (pattern, succeeds) in [
        ("*", false),
        ("**/*", false),
        ("b.lnk", false),
        ("**", true),
        ("*.txt", true),
    ] {
        let config = format!("output \"o\" {{ value = fileset(\"d\", {pattern:?}) }}");
        let project = ShellProject::new(&[("main.tf", &config), ("d/a.txt", "")]);
        project.run("ln -s missing d/b.lnk");
        for command in ["terraform plan", "ashlar plan"] {
            let (output, expected) = match succeeds {
                true => (project.run(command), "a.txt"),
                false => (project.fail(command), "d/b.lnk"),
            };
            assert!(output.contains(expected), "{output}");
        }
    }
}

#[test]
fn a_number_out_of_range_is_an_error() {
    for value in ["\"n${1e999999999}\"", "try(1e-999999999, 0)", "[1][1e100000]"] {
        let config = format!("output \"o\" {{ value = {value} }}");
        let error = ShellProject::new(&[("main.tf", &config)]).fail("ashlar plan");
        assert!(error.contains("Invalid number literal"), "{error}");
    }
}

#[test]
fn nested_blocks_mask_what_they_take_from_a_sensitive_for_each() {
    let stand = r#"
resource "kilnv5_stand" "s" {
  name = "s"
  dynamic "bar" {
    for_each = sensitive(["secret"])
    content {
      slot { key = bar.value }
      hook { key = "constant" }
    }
  }
}"#;
    let project = ShellProject::new(&[("main.tf", &format!("{CONFIG}{stand}"))]);
    let plan = project
        .run("export KILN_DIR=$HOME; $ASHLAR plan -out=saved >/dev/null 2>&1; $ASHLAR show -json saved");
    let plan: serde_json::Value = serde_json::from_str(&plan).unwrap();
    let marks = &plan["resource_changes"][1]["change"]["after_sensitive"]["bar"][0];
    assert_eq!(marks["slot"][0]["key"], true, "{marks}");
    assert_ne!(marks["hook"], true, "{marks}");
}
