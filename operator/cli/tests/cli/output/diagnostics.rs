//! The text format of errors and warnings.

use serde_json::Value as Json;

use crate::fixtures::{TOOLS, TofuProject, ashlar, combined_output, command, project, run_err, run_ok};

const UNDECLARED: &str = "output \"o\" { value = var.missing }\n";

#[track_caller]
fn assert_unframed(text: &str, severity: &str) {
    assert!(text.lines().any(|line| line.starts_with(severity)), "{text}");
    assert!(
        !text.lines().any(|line| line.starts_with(['╷', '│', '╵'])),
        "{text}"
    );
}

#[test]
fn no_color_has_terraforms_layout() {
    let temp = project(UNDECLARED);
    let arguments = ["validate", "-no-color"];
    let mut terraform = std::process::Command::new(TOOLS.path("ASHLAR_TERRAFORM").unwrap());
    terraform
        .args(arguments)
        .current_dir(&temp)
        .env_clear()
        .env("HOME", temp.path())
        .env("CHECKPOINT_DISABLE", "1");
    let (expected, actual) = (
        combined_output(&mut terraform, false),
        run_err(temp.path(), &arguments),
    );
    // The last paragraph is the detail, whose wording differs.
    assert_eq!(
        actual.rsplit_once("\n\n").unwrap().0,
        expected.rsplit_once("\n\n").unwrap().0
    );
}

#[test]
fn no_color_removes_the_frame_in_every_command() {
    let temp = project("locals {\n");
    for name in [
        "validate",
        "plan",
        "apply",
        "apply saved",
        "destroy",
        "refresh",
        "import a.b id",
        "console",
        "query",
        "graph",
        "show",
        "output",
        "providers",
        "providers lock",
        "providers mirror m",
        "state list",
        "taint a.b",
        "workspace list",
    ] {
        let mut arguments = Vec::from_iter(name.split(' '));
        assert!(
            run_err(temp.path(), &arguments).starts_with("╷\n│ Error: "),
            "{name}"
        );
        for (variable, value) in [("TF_CLI_ARGS", "-no-color"), ("NO_COLOR", "1")] {
            let text = combined_output(command(temp.path(), &arguments).env(variable, value), false);
            assert_unframed(&text, "Error: ");
        }
        arguments.push("-no-color");
        assert_unframed(&run_err(temp.path(), &arguments), "Error: ");
    }
}

#[test]
fn usage_errors_have_the_same_prefix_as_diagnostics() {
    assert_unframed(
        &run_err(project("").path(), &["plan", "-no-color", "-typo"]),
        "Error: unexpected argument",
    );
}

#[test]
fn no_color_removes_the_frame_from_the_warnings_of_a_saved_plan() {
    let temp = project(
        "locals { ok = false }\ncheck \"c\" {\nassert {\ncondition = local.ok\nerror_message = \"No.\"\n}\n}",
    );
    run_ok(temp.path(), &["plan", "-out=saved"]);
    let mut apply = command(temp.path(), &["apply", "saved"]);
    assert_unframed(
        &combined_output(apply.env("TF_CLI_ARGS_apply", "-no-color"), true),
        "Warning: ",
    );
}

#[test]
fn missing_variables_are_reported_in_declaration_order() {
    let temp = project("variable \"b\" {}\nvariable \"c\" {\n  default = 1\n}\nvariable \"a\" {}\n");
    let stderr = run_err(temp.path(), &["plan", "-input=false"]);
    let positions: Vec<usize> = ["main.tf line 1:", "main.tf line 5:"]
        .iter()
        .map(|location| stderr.find(location).expect(&stderr))
        .collect();
    assert!(positions.is_sorted(), "{stderr}");
    assert_eq!(stderr.matches("No value for required variable").count(), 2);
}

#[test]
fn an_error_shows_its_block_and_non_sensitive_values() {
    let temp = project(
        "variable \"n\" {\n  default = 3\n}\nvariable \"hush\" {\n  default   = \"secret\"\n  sensitive = true\n}\nresource \
         \"terraform_data\" \"a\" {\n  lifecycle {\n    precondition {\n      condition     = var.n == 4 && var.hush == \"x\"\n      \
         error_message = \"Not four.\"\n    }\n  }\n}\n",
    );
    let dir = temp.path();
    let stderr = run_err(dir, &["plan"]);
    let expected = "│   on main.tf line 11, in resource \"terraform_data\" \"a\":\n│   11:       condition     = var.n == 4 && var.hush == \"x\"\n│     \
                ├────────────────\n│     │ var.n is 3\n│ \n│ Not four.\n";
    assert!(stderr.contains(expected), "{stderr}");
    assert!(!stderr.contains("secret"), "{stderr}");
    std::fs::write(
        dir.join("main.tf"),
        "resource \"terraform_data\" \"a\" {}\nresource \"terraform_data\" \"b\" {\n  count = length(terraform_data.a.id)\n}\n",
    )
    .unwrap();
    let stderr = run_err(dir, &["plan"]);
    assert!(
        stderr.contains("│ terraform_data.a.id is a string that is unknown until apply\n"),
        "{stderr}"
    );
    std::fs::write(dir.join("main.tf"), "locals {\n  a = {}\n  b = 1 + \"x\"\n}\n").unwrap();
    let json = ashlar(dir, &["validate", "-json"]).stdout;
    let json: Json = serde_json::from_slice(&json).unwrap();
    assert_eq!(json["diagnostics"][0]["snippet"]["context"], "locals");
}

#[test]
fn a_missing_module_directory_is_reported_at_the_call() {
    let temp = project("output \"o\" {\n  value = 1\n}\nmodule \"m\" {\n  source = \"./gone\"\n}\n");
    let stderr = run_err(temp.path(), &["validate"]);
    assert!(
        stderr.contains("Cannot read directory \"gone\"")
            && stderr.contains("│   on main.tf line 5, in module \"m\":\n│    5:   source = \"./gone\"\n"),
        "{stderr}"
    );
}

#[test]
fn compact_warnings_omit_the_details() {
    let temp = project("terraform {\n  encryption {}\n}\n");
    let output = ashlar(temp.path(), &["plan", "-compact-warnings", "-dialect=opentofu"]);
    assert_eq!(
        String::from_utf8(output.stderr).unwrap(),
        "Warnings:\n\n- Unused encryption block\n  on main.tf line 2\n\nRun without --compact-warnings to \
         see the details.\n"
    );
}

#[test]
fn only_opentofu_has_the_tofu_object() {
    let project = TofuProject::new("output \"o\" { value = tofu.workspace }", "");
    assert!(project.run("plan", true).contains("o = \"default\""));
    assert!(run_err(project.path(), &["plan"]).contains("--dialect opentofu"));
}
