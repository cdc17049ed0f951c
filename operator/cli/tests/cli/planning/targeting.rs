//! `-target`, `-exclude` and `enabled` in the OpenTofu dialect. The expected results were observed in OpenTofu.

use serde_json::Value;

use crate::fixtures::{TofuProject, read_state, run_ok};

/// The sorted addresses in the state, without `module.` and the resource type.
fn objects(project: &TofuProject) -> Vec<String> {
    let text = run_ok(project.path(), &["state", "list"])
        .replace("terraform_data.", "")
        .replace("module.", "");
    let mut lines = Vec::from_iter(text.lines().map(str::to_owned));
    lines.sort();
    lines
}

const CHILD: &str = r#"
resource "terraform_data" "x" { input = "x" }
output "x" { value = terraform_data.x.input }
"#;

const WITH_ENABLED: &str = r#"
variable "on" { default = true }
resource "terraform_data" "a" {
  input = "a"
  lifecycle { enabled = var.on }
}
resource "terraform_data" "b" {
  input = terraform_data.a == null ? "none" : terraform_data.a.input
}
module "m" {
  source = "./m"
  lifecycle { enabled = var.on }
}
output "try" { value = try(terraform_data.a.output, "no") }
output "m" { value = module.m }
output "id" { value = try(module.m.x, "off") }
"#;

#[test]
fn disabled_resources_and_modules_are_destroyed_and_become_null() {
    let project = TofuProject::new(WITH_ENABLED, CHILD);
    project.run("apply --auto-approve", true);
    assert_eq!(objects(&project), ["a", "b", "m.x"]);
    assert_eq!(read_state(project.path())["outputs"]["id"]["value"], "x");

    let output = project.run("apply --auto-approve --var on=false", true);
    assert!(output.contains("because enabled is false"), "{output}");
    assert!(output.contains("0 added, 1 changed, 2 destroyed"), "{output}");
    assert_eq!(objects(&project), ["b"]);
    let state = read_state(project.path());
    let outputs = &state["outputs"];
    assert_eq!(outputs["try"]["value"], "no");
    assert_eq!(outputs["id"]["value"], "off");
    assert_eq!(outputs["m"], Value::Null);
    let dependencies = &state["resources"][0]["instances"][0]["dependencies"];
    assert_eq!(*dependencies, serde_json::json!(["terraform_data.a"]));

    let output = project.run("apply --auto-approve --var on=null", false);
    assert!(output.contains("Invalid enabled argument"), "{output}");
}

const WITH_DEPENDENCIES: &str = r#"
resource "terraform_data" "a" {
  count = 2
  input = "a${count.index}"
}
resource "terraform_data" "b" { input = terraform_data.a[0].id }
resource "terraform_data" "c" { input = "c" }
module "m" {
  source = "./m"
  count  = 2
}
resource "terraform_data" "d" { input = module.m[0].x }
"#;

#[test]
fn exclude_skips_resources_and_their_dependents() {
    let project = TofuProject::new(WITH_DEPENDENCIES, CHILD);
    let output = project.run(
        "apply --auto-approve -exclude=terraform_data.a[1] -exclude=module.m",
        true,
    );
    assert!(output.contains("Resource targeting is in effect"), "{output}");
    assert!(output.contains("Applied changes may be incomplete"), "{output}");
    assert_eq!(objects(&project), ["a[0]", "c"]);

    project.run("apply --auto-approve -target=terraform_data.d", true);
    assert_eq!(objects(&project), ["a[0]", "c", "d", "m[0].x", "m[1].x"]);

    // A targeted destroy includes dependents, and an exclusion also spares dependencies.
    project.run("apply --auto-approve", true);
    project.run("destroy --auto-approve -exclude=terraform_data.b", true);
    assert_eq!(objects(&project), ["a[0]", "a[1]", "b"]);
    project.run("destroy --auto-approve -target=terraform_data.a[1]", true);
    assert_eq!(objects(&project), ["a[0]"]);
    project.run("plan -target=terraform_data.a -exclude=terraform_data.b", false);
}
