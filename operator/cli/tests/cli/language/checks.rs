//! How often each command prints the warnings of `check` blocks, compared with Terraform.

use crate::fixtures::shell::ShellProject;

const ASSERTIONS: &str = r#"
variable "valid" { default = true }
resource "terraform_data" "a" { input = "x" }
resource "terraform_data" "b" {
  lifecycle {
    precondition {
      condition     = var.valid
      error_message = "Invalid."
    }
  }
}
check "passes_after_apply" {
  assert {
    condition     = terraform_data.a.output == "x"
    error_message = "Not x."
  }
}
check "fails" {
  assert {
    condition     = terraform_data.a.input == "y"
    error_message = "Not y."
  }
}
"#;

const FAILING_READ: &str = r#"
check "read" {
  data "terraform_remote_state" "s" {
    backend = "local"
    config  = { path = "absent" }
  }
  assert {
    condition     = data.terraform_remote_state.s.backend == "local"
    error_message = "Not local."
  }
}
"#;

/// Counts the warnings about unknown assertions, failed assertions and failed reads.
fn count_warnings(output: &str) -> [usize; 3] {
    [
        "Warning: Check block assertion known after apply",
        "Warning: Check block assertion failed",
        "Warning: Unable to find remote state",
    ]
    .map(|warning| output.matches(warning).count())
}

/// Runs the scripts in order, once with each program as `TOOL`.
#[track_caller]
fn check(files: &[(&str, &str)], steps: &[(&str, [usize; 3])]) {
    for tool in ["terraform", "ashlar"] {
        let project = ShellProject::new(files);
        project.run(&format!("{tool} init"));
        for (script, expected) in steps {
            let output = project.run(&script.replace("TOOL", tool));
            assert_eq!(count_warnings(&output), *expected, "{tool}: {script}\n{output}");
        }
    }
}

const FILES: [(&str, &str); 2] = [("main.tf", ASSERTIONS), ("read.tf", FAILING_READ)];

#[test]
fn an_apply_without_a_prompt_reports_only_final_results() {
    for script in [
        "TOOL apply -auto-approve",
        "TOOL apply -auto-approve -json",
        "export TF_CLI_ARGS_apply=-auto-approve; TOOL apply",
    ] {
        check(&FILES, &[(script, [0, 1, 1]), (script, [0, 1, 1])]);
    }
}

#[test]
fn a_plan_that_is_reviewed_or_fails_keeps_its_warnings() {
    check(
        &FILES,
        &[
            ("! TOOL apply -auto-approve -var valid=false", [1, 1, 1]),
            ("echo yes | TOOL apply", [1, 2, 2]),
            ("TOOL destroy -auto-approve", [0, 0, 0]),
            ("TOOL plan -out=saved", [1, 1, 1]),
            ("TOOL apply saved", [0, 1, 1]),
        ],
    );
}

#[test]
fn refreshes_and_empty_plans_report_each_result_once() {
    check(
        &FILES,
        &[
            ("TOOL apply -auto-approve", [0, 1, 1]),
            ("TOOL refresh", [0, 1, 1]),
            ("TOOL refresh -json", [0, 1, 1]),
            ("rm read.tf; TOOL apply -auto-approve", [0, 1, 0]),
            ("TOOL apply", [0, 1, 0]),
            ("TOOL apply -refresh-only -auto-approve", [0, 1, 0]),
        ],
    );
}

#[test]
fn checks_in_child_modules_are_reported_once() {
    let root = "module \"m\" {\n  source = \"./m\"\n  count = 1\n}\n";
    check(
        &[
            ("main.tf", root),
            ("m/main.tf", ASSERTIONS),
            ("m/read.tf", FAILING_READ),
        ],
        &[("TOOL apply -auto-approve", [0, 1, 1])],
    );
}

#[test]
fn only_the_approved_digest_omits_the_plans_warnings() {
    let project = ShellProject::new(&FILES);
    assert_eq!(
        count_warnings(&project.fail("ashlar apply --approve sha256:other")),
        [1, 1, 1]
    );
    let output = project.run("ashlar apply --approve $(ashlar plan 2>/dev/null | sed -n 's/^Digest: //p')");
    assert_eq!(count_warnings(&output), [0, 1, 1], "{output}");
}

#[test]
fn other_warnings_of_the_plan_are_still_printed() {
    let output = ShellProject::new(&FILES).run("ashlar apply -auto-approve -target=terraform_data.a");
    assert!(
        output.contains("Warning: Resource targeting is in effect"),
        "{output}"
    );
}

#[test]
fn a_refresh_ignores_assertions_about_a_failed_read() {
    for attribute in ["workspace", "outputs.name"] {
        let config = FAILING_READ.replace("s.backend", &format!("s.{attribute}"));
        check(&[("main.tf", &config)], &[("TOOL refresh", [0, 0, 1])]);
    }
}
