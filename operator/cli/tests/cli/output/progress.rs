//! The progress lines of a run, which match Terraform's.

use std::path::Path;

use crate::fixtures::{capture, project, read_state};

fn id(dir: &Path) -> String {
    let state = read_state(dir);
    let id = &state["resources"][0]["instances"][0]["attributes"]["id"];
    id.as_str().unwrap().to_owned()
}

#[test]
fn progress_shows_ids_and_completes_after_provisioners() {
    let temp = project(
        "resource \"terraform_data\" \"a\" {\n  provisioner \"local-exec\" {\n    command = \"echo here\"\n    quiet   = true\n  }\n}\n",
    );
    let dir = temp.path();
    let (_, stderr) = capture(dir, &["apply", "-auto-approve"]);
    let id = id(dir);
    assert_eq!(
        stderr,
        format!(
            "terraform_data.a: Creating...\nterraform_data.a: Provisioning with 'local-exec'...\nterraform_data.a (local-exec): \
             local-exec: Executing: Suppressed by quiet=true\nterraform_data.a (local-exec): here\nterraform_data.a: Creation \
             complete after 0s [id={id}]\n"
        )
    );
    let (stdout, stderr) = capture(dir, &["destroy", "-auto-approve"]);
    assert_eq!(
        stderr,
        format!(
            "terraform_data.a: Refreshing state... [id={id}]\nterraform_data.a: Destroying... [id={id}]\nterraform_data.a: Destruction \
             complete after 0s\n"
        )
    );
    assert!(
        stdout.ends_with("\nDestroy complete! Resources: 1 destroyed.\n"),
        "{stdout}"
    );
}

// Guards: guarantee lifecycle-rules-are-followed
#[test]
fn an_import_is_planned_with_all_attributes_and_counted() {
    let temp =
        project("import {\n  to = terraform_data.a\n  id = \"x\"\n}\nresource \"terraform_data\" \"a\" {}\n");
    let (stdout, stderr) = capture(temp.path(), &["apply", "-auto-approve"]);
    assert_eq!(
        stderr,
        "terraform_data.a: Preparing import... [id=x]\nterraform_data.a: Refreshing state... [id=x]\nterraform_data.a: Importing... \
         [id=x]\nterraform_data.a: Import complete [id=x]\n"
    );
    assert!(
        stdout.contains(
            "\n  # terraform_data.a will be imported\n  # (imported from \"x\")\n    resource \"terraform_data\" \"a\" {\n        id = \
             \"x\"\n    }\n\nPlan: 1 to import, 0 to add, 0 to change, 0 to destroy.\n"
        ),
        "{stdout}"
    );
    assert!(
        stdout.ends_with("\nApply complete! Resources: 1 imported, 0 added, 0 changed, 0 destroyed.\n"),
        "{stdout}"
    );
}

#[test]
fn progress_names_the_deposed_object_of_a_replacement() {
    let text = |input: &str| {
        format!(
            "resource \"terraform_data\" \"a\" {{\n  triggers_replace = \"{input}\"\n  lifecycle {{\n    create_before_destroy = true\n  \
             }}\n}}\n"
        )
    };
    let temp = project(&text("one"));
    let dir = temp.path();
    capture(dir, &["apply", "-auto-approve"]);
    let old = id(dir);
    std::fs::write(dir.join("main.tf"), text("two")).unwrap();
    let (_, stderr) = capture(dir, &["apply", "-auto-approve"]);
    let new = id(dir);
    assert!(
        stderr.contains(&format!(
            "terraform_data.a: Creation complete after 0s [id={new}]\n"
        )),
        "{stderr}"
    );
    let deposed = stderr
        .lines()
        .find(|line| line.contains("deposed object"))
        .unwrap();
    assert!(
        deposed.starts_with("terraform_data.a (deposed object ")
            && deposed.ends_with(&format!("): Destroying... [id={old}]")),
        "{stderr}"
    );
}
