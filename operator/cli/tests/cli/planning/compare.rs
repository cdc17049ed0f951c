//! `ashlar plan --compare`, with plans that Terraform creates.

use std::{fs, path::Path, process::Command};

use ashlar_testkit::process;

use crate::fixtures::{ASHLAR, TOOLS, project};

const MODULE: &str = r#"
variable "size" {
  type    = number
  default = 1
}
variable "token" {
  default   = "first-secret"
  sensitive = true
}
resource "terraform_data" "a" {
  count = var.size
  input = { size = var.size, token = var.token }
}
"#;

fn compare(directory: &Path, options: &str) -> (i32, String) {
    let mut command = Command::new(ASHLAR);
    command.current_dir(directory).env_clear().env("HOME", directory);
    let output = command.arg("plan").args(options.split(' ')).output().unwrap();
    (
        output.status.code().unwrap(),
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
    )
}

#[test]
fn differences_are_reported_without_sensitive_values() {
    let temp = project(MODULE);
    let directory = temp.path();
    let terraform = |arguments: &str| {
        let mut command = Command::new(TOOLS.path("ASHLAR_TERRAFORM").unwrap());
        command.current_dir(directory).env("CHECKPOINT_DISABLE", "1");
        process::output(command.args(arguments.split(' '))).unwrap()
    };
    terraform("plan -out=tfplan");
    fs::write(directory.join("plan.json"), terraform("show -json tfplan")).unwrap();
    fs::write(directory.join("state.json"), terraform("show -json")).unwrap();

    let (status, text) = compare(directory, "--compare plan.json");
    assert!(status == 0 && text.contains("the same changes"), "{text}");

    let (status, text) = compare(
        directory,
        "--compare plan.json --var size=2 --var token=second-secret",
    );
    assert!(status == 2 && !text.contains("-secret"), "{text}");
    for line in [
        "terraform_data.a[0]: after.input.size: Terraform has 1, Ashlar has 2",
        "terraform_data.a[0]: after.input.token: Terraform has (sensitive value), Ashlar has a different value",
        "terraform_data.a[1]: actions: Terraform has no change, Ashlar has create",
    ] {
        assert!(text.contains(line), "{text}");
    }

    for file in ["tfplan", "state.json"] {
        let (status, text) = compare(directory, &format!("--compare {file}"));
        assert!(status == 1 && text.contains("is not a JSON plan"), "{text}");
    }
}
