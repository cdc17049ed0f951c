//! The `store` block of `terraform_data`. The expected results of Terraform 1.16 were not recorded.

use crate::fixtures::shell::ShellProject;

const STORE: &str = r#"
variable "secret" { ephemeral = true }
variable "revision" { default = 1 }
variable "replace" { default = false }
resource "terraform_data" "a" {
  store {
    input     = var.secret
    version   = var.revision
    sensitive = true
    replace   = var.replace
  }
}
output "o" {
  value     = terraform_data.a.store.sensitive_output
  sensitive = true
}
"#;

const PLAIN: &str = "resource \"terraform_data\" \"a\" {}\noutput \"id\" { value = terraform_data.a.id }";
const WHOLE: &str =
    r#"resource "terraform_data" "b" { triggers_replace = sha1(jsonencode(terraform_data.a)) }"#;
const JSON: &str = r#"{"resource": {"terraform_data": {"c": {"store": {"input": "kept"}}}}}"#;

#[test]
fn the_input_of_the_apply_is_saved_until_the_version_changes() {
    let project = ShellProject::new(&[("main.tf", STORE)]);
    let plan = project.run("ashlar plan -var secret=CANARY -out p; ashlar show -json p; cat p");
    assert!(!plan.contains("CANARY"), "{plan}");
    project.run("ashlar apply -var secret=one p; ashlar plan -var secret=two -detailed-exitcode");
    assert_eq!(project.run("ashlar output -raw o"), "one");
    for (secret, more, expected) in [
        ("CANARY2", "revision=2", "0 added, 1 changed"),
        (
            "CANARY3",
            "revision=3 -var replace=true",
            "1 added, 0 changed, 1 destroyed",
        ),
    ] {
        let text = project.run(&format!(
            "ashlar apply -auto-approve -var secret={secret} -var {more}; ashlar show"
        ));
        assert!(text.contains(expected) && !text.contains("CANARY"), "{text}");
        assert_eq!(project.run("ashlar output -raw o"), secret);
    }
    let error = project.fail("ashlar validate --dialect opentofu");
    assert!(
        error.contains("spec.dialect: Terraform") && error.contains("line 6"),
        "{error}"
    );
    project.run("ashlar destroy -auto-approve -var secret=x");
}

#[test]
fn a_configuration_without_the_block_has_the_objects_of_terraform_1_15() {
    let project = ShellProject::new(&[("main.tf", PLAIN), ("whole.tf", WHOLE)]);
    project.run("ashlar apply -auto-approve; terraform show; terraform plan -detailed-exitcode");
    project.fail("grep store terraform.tfstate");
}

#[test]
fn a_null_store_in_the_state_causes_no_change() {
    let project = ShellProject::new(&[("main.tf", PLAIN), ("whole.tf", WHOLE), ("c.tf.json", JSON)]);
    project.run("ashlar apply -auto-approve; grep kept terraform.tfstate");
    project.run("rm c.tf.json; ashlar state rm terraform_data.c; ashlar plan -detailed-exitcode");
    project.run("rm whole.tf; ashlar state rm terraform_data.b; grep '\"store\": null' terraform.tfstate");
    project.run("ashlar show; ashlar plan -destroy -refresh=false; ashlar plan -detailed-exitcode");
}

#[test]
fn an_ignored_input_keeps_the_saved_value() {
    for ignored in ["all", "[store]", "[store.input]"] {
        let config = STORE.replace("version   = var.revision", "").replace(
            "store {",
            &format!("lifecycle {{ ignore_changes = {ignored} }}\nstore {{"),
        );
        ShellProject::new(&[("main.tf", &config)]).run(
            "ashlar apply -auto-approve -var secret=one; ashlar plan -var secret=two -detailed-exitcode",
        );
    }
}
