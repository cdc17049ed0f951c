//! Planning, approval, saved plans, and the commands that show plans and states.

use std::os::unix::fs::PermissionsExt;

use serde_json::{Value as Json, json};

use crate::fixtures::{ashlar, command, project, run_err, run_ok};

const MODULE: &str = r#"
variable "v" {
  default = "x"
}
resource "terraform_data" "a" {
  input = var.v
}
output "o" {
  value = terraform_data.a.output
}
output "list" {
  value = [1, null]
}
output "secret" {
  value     = "hush"
  sensitive = true
}
"#;

#[test]
fn a_saved_plan_is_applied_unchanged_and_only_once() {
    let temp = project(MODULE);
    let dir = temp.path();
    run_ok(dir, &["plan", "-var", "v=first", "-out=one"]);
    run_ok(dir, &["plan", "-var", "v=second", "-out=two"]);
    let mode = std::fs::metadata(dir.join("one")).unwrap().permissions().mode();
    assert_eq!(mode & 0o077, 0);
    assert!(run_err(dir, &["destroy", "one"]).contains("plan --destroy --out"));
    let text = run_err(dir, &["apply", "-var", "v=x", "one"]);
    assert!(
        text.contains("Can't change variable when applying a saved plan"),
        "{text}"
    );
    // A saved plan contains its configuration.
    std::fs::remove_file(dir.join("main.tf")).unwrap();
    let text = run_ok(dir, &["apply", "one"]);
    assert!(
        text.contains("Apply complete! Resources: 1 added, 0 changed, 0 destroyed."),
        "{text}"
    );
    assert_eq!(run_ok(dir, &["output", "-raw", "o"]), "first");
    assert!(run_err(dir, &["apply", "one"]).contains("Saved plan is stale"));
    assert!(run_err(dir, &["apply", "two"]).contains("Saved plan"));
    assert!(run_err(dir, &["apply", "none"]).contains("Failed to load \"none\" as a plan file"));
    assert!(!run_err(dir, &["apply", "terraform.tfstate"]).is_empty());
}

#[test]
fn a_saved_plan_needs_its_ephemeral_variables_again() {
    let temp = project("variable \"e\" {\n  ephemeral = true\n}\nresource \"terraform_data\" \"a\" {}\n");
    let dir = temp.path();
    run_ok(dir, &["plan", "-var", "e=x", "-out=plan"]);
    let text = run_err(dir, &["apply", "plan"]);
    assert!(text.contains("No value for required variable"), "{text}");
    // The failed attempt did not consume the plan.
    std::fs::write(dir.join("values"), "e = \"y\"\n").unwrap();
    run_ok(dir, &["apply", "-var-file", "values", "plan"]);
    assert!(run_err(dir, &["apply", "-var", "e=x", "plan"]).contains("Saved plan is stale"));
}

#[test]
fn refresh_rejects_a_saved_plan() {
    let temp = project("resource \"terraform_data\" \"a\" {}\n");
    let dir = temp.path();
    run_ok(dir, &["plan", "-out=plan"]);
    assert!(run_err(dir, &["refresh", "plan"]).contains("unexpected argument"));
    run_ok(dir, &["refresh"]);
    // As in Terraform, the refresh creates an empty state.
    assert_eq!(run_ok(dir, &["state", "list"]), "");
}

#[test]
fn outputs_are_printed_in_the_requested_format() {
    let temp = project(MODULE);
    let dir = temp.path();
    assert_eq!(run_ok(dir, &["output"]), "");
    assert_eq!(run_ok(dir, &["output", "-json"]), "{}\n");
    run_ok(dir, &["apply", "-auto-approve"]);
    assert_eq!(
        run_ok(dir, &["output"]),
        "list = [\n  1,\n  null,\n]\no = \"x\"\nsecret = <sensitive>\n"
    );
    assert_eq!(run_ok(dir, &["output", "secret"]), "\"hush\"\n");
    assert_eq!(run_ok(dir, &["output", "-raw", "secret"]), "hush");
    assert_eq!(run_ok(dir, &["output", "-json", "list"]), "[1,null]\n");
    let all: Json = serde_json::from_str(&run_ok(dir, &["output", "-json"])).unwrap();
    assert_eq!(
        all["secret"],
        json!({"sensitive": true, "type": "string", "value": "hush"})
    );
    assert!(run_err(dir, &["output", "none"]).contains("no output named \"none\""));
    assert!(run_err(dir, &["output", "-raw", "list"]).contains("Unsupported value for raw output"));
}

#[test]
fn plans_and_states_are_shown() {
    let temp = project(MODULE);
    let dir = temp.path();
    assert_eq!(
        serde_json::from_str::<Json>(&run_ok(dir, &["show", "-json"])).unwrap(),
        json!({"format_version": "1.0"})
    );
    assert_eq!(run_ok(dir, &["show"]), "No state.\n");
    let text = run_ok(dir, &["plan", "-out=plan", "-steps"]);
    assert!(
        text.contains("\nSteps:\n  s0 ") && text.contains("create terraform_data.a after s"),
        "{text}"
    );
    let plan: Json = serde_json::from_str(&run_ok(dir, &["show", "-json", "plan"])).unwrap();
    assert_eq!(plan["resource_changes"][0]["address"], "terraform_data.a");
    assert_eq!(
        plan["configuration"]["root_module"]["resources"][0],
        json!({
            "address": "terraform_data.a", "mode": "managed", "type": "terraform_data", "name": "a",
            "provider_config_key": "terraform", "schema_version": 0,
            "expressions": {"input": {"references": ["var.v"]}},
        })
    );
    assert_eq!(
        plan["configuration"]["root_module"]["outputs"]["o"],
        json!({"expression": {"references": ["terraform_data.a.output", "terraform_data.a"]}})
    );
    assert!(run_ok(dir, &["show", "plan"]).contains("terraform_data.a will be created"));
    run_ok(dir, &["apply", "plan"]);
    let state: Json = serde_json::from_str(&run_ok(dir, &["show", "-json"])).unwrap();
    assert_eq!(
        state["values"]["root_module"]["resources"][0]["values"]["input"],
        "x"
    );
    let file: Json = serde_json::from_str(&run_ok(dir, &["show", "-json", "terraform.tfstate"])).unwrap();
    assert_eq!(file, state);
    let shown = run_ok(dir, &["state", "show", "terraform_data.a"]);
    assert!(
        shown.starts_with("# terraform_data.a:\nresource \"terraform_data\" \"a\" {\n    id ")
            && shown.contains("\n    input  = \"x\"\n")
            && shown.ends_with("\n}\n"),
        "{shown}"
    );
    assert!(
        run_err(dir, &["state", "show", "terraform_data.b"]).contains("does not contain terraform_data.b")
    );
    let id = state["values"]["root_module"]["resources"][0]["values"]["id"].clone();
    let whole = format!(
        "# terraform_data.a:\nresource \"terraform_data\" \"a\" {{\n    id     = {id}\n    input  = \"x\"\n    output = \"x\"\n}}\n\n\n\
         Outputs:\n\nlist = [\n    1,\n    null,\n]\no = \"x\"\nsecret = (sensitive value)\n"
    );
    assert_eq!(run_ok(dir, &["show"]), whole);
    assert_eq!(run_ok(dir, &["show", "terraform.tfstate"]), whole);
    run_ok(dir, &["taint", "terraform_data.a"]);
    assert!(run_ok(dir, &["show"]).starts_with("# terraform_data.a: (tainted)\n"));
}

#[test]
fn import_adds_an_object_to_a_configured_resource() {
    let temp = project(
        "resource \"terraform_data\" \"a\" {\n  count = 1\n}\ndata \"terraform_remote_state\" \"other\" {\n  backend = \"local\"\n  \
         config  = { path = \"none\" }\n}\n",
    );
    let dir = temp.path();
    // The import does not read the unrelated data source, which would fail.
    let output = ashlar(dir, &["import", "terraform_data.a[0]", "the \"${id}\" %{x"]);
    let (text, stderr) = (
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr),
    );
    assert!(text.contains("Import successful!"), "{text}{stderr}");
    assert!(!stderr.contains("targeting"), "{stderr}");
    let state = std::fs::read(dir.join("terraform.tfstate")).unwrap();
    let state: Json = serde_json::from_slice(&state).unwrap();
    let instance = &state["resources"][0]["instances"][0];
    assert_eq!(instance["attributes"]["id"], "the \"${id}\" %{x");
    assert_eq!(instance["index_key"], 0);
    assert!(!dir.join(".ashlar/journal.jsonl").exists());
    assert!(
        run_err(dir, &["import", "terraform_data.a[0]", "other"])
            .contains("Resource already managed by Terraform")
    );
    assert!(!run_err(dir, &["import", "terraform_data.b", "x"]).is_empty());
    assert!(run_err(dir, &["import", "data.a.b", "x"]).contains("managed resource"));
}

#[test]
fn providers_are_listed_by_module() {
    let temp = project(
        "module \"m\" {\n  source = \"./m\"\n}\nresource \"terraform_data\" \"a\" {}\nterraform {\n  required_providers {\n    \
         null = {\n      source  = \"hashicorp/null\"\n      version = \"~> 3.0\"\n    }\n  }\n}\n",
    );
    let dir = temp.path();
    std::fs::create_dir(dir.join("m")).unwrap();
    std::fs::write(dir.join("m/main.tf"), "resource \"null_resource\" \"a\" {}\n").unwrap();
    assert_eq!(
        run_ok(dir, &["providers"]),
        "\nProviders required by configuration:\n.\n├── provider[registry.terraform.io/hashicorp/null] ~> 3.0\n\
         ├── provider[terraform.io/builtin/terraform]\n└── module.m\n    └── provider[registry.terraform.io/hashicorp/null]\n"
    );
}

#[test]
fn a_constant_variable_can_select_a_module_source() {
    let temp = project(
        "variable \"kind\" {\n  type  = string\n  const = true\n}\nmodule \"m\" {\n  source = \"./${var.kind}\"\n}\noutput \"o\" {\n  \
         value = module.m.o\n}\n",
    );
    let dir = temp.path();
    for name in ["one", "two"] {
        std::fs::create_dir(dir.join(name)).unwrap();
        let text = format!("output \"o\" {{\n  value = \"{name}\"\n}}\n");
        std::fs::write(dir.join(name).join("main.tf"), text).unwrap();
    }
    assert!(run_err(dir, &["validate"]).contains("Unknown module source"));
    run_ok(dir, &["validate", "-var", "kind=one"]);
    std::fs::write(dir.join("terraform.tfvars"), "kind = \"one\"\n").unwrap();
    run_ok(dir, &["validate"]);
    run_ok(dir, &["apply", "-auto-approve"]);
    assert_eq!(run_ok(dir, &["output", "-raw", "o"]), "one");
    run_ok(dir, &["plan", "-var", "kind=two", "-out=plan"]);
    run_ok(dir, &["apply", "plan"]);
    assert_eq!(run_ok(dir, &["output", "-raw", "o"]), "two");
}

#[test]
fn a_partial_plan_is_shown_but_cannot_be_applied() {
    let temp = project(
        "resource \"terraform_data\" \"a\" {\n  input = \"x\"\n}\nresource \"terraform_data\" \"b\" {\n  input = \"y\"\n  lifecycle {\n    \
         precondition {\n      condition     = terraform_data.a.input == \"z\"\n      error_message = \"Not z.\"\n    }\n  }\n}\n",
    );
    let dir = temp.path();
    let output = ashlar(dir, &["plan", "-out=part"]);
    assert_eq!(output.status.code(), Some(1));
    let (printed, text) = (
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr),
    );
    assert!(
        printed.contains("\nPlanning stopped at an error. The partial plan has these actions:\n\n  # terraform_data.a will be \
                          created\n")
            && printed.ends_with("\nPlan: 1 to add, 0 to change, 0 to destroy.\n"),
        "{printed}"
    );
    assert!(text.contains("Resource precondition failed"), "{text}");
    assert!(run_ok(dir, &["show", "part"]).contains("The partial plan"));
    assert!(run_err(dir, &["apply", "part"]).contains("Cannot apply incomplete plan"));
    assert_eq!(ashlar(dir, &["apply", "-auto-approve"]).status.code(), Some(1));
    assert!(!dir.join("terraform.tfstate").exists());
}

#[test]
fn import_suggests_the_missing_resource_block() {
    let temp = project("resource \"terraform_data\" \"a\" {}\n");
    let dir = temp.path();
    let text = run_err(dir, &["import", "terraform_data.b", "x"]);
    assert!(
        text.contains("Cannot import into terraform_data.b: it has no resource block.")
            && text.contains("resource \"terraform_data\" \"b\" {\n  # ...\n}"),
        "{text}"
    );
    std::fs::write(
        dir.join("main.tf"),
        "resource \"terraform_data\" \"a\" {\n  input = none.x.y\n}\n",
    )
    .unwrap();
    let text = run_err(dir, &["import", "terraform_data.a", "x"]);
    assert!(!text.contains("targeting"), "{text}");
}

#[test]
fn json_output_is_a_stream_of_messages() {
    let temp = project(MODULE);
    let dir = temp.path();
    let messages = |arguments: &[&str], status: i32| -> Vec<Json> {
        let output = ashlar(dir, arguments);
        assert_eq!(output.status.code(), Some(status), "{arguments:?}");
        assert_eq!(String::from_utf8_lossy(&output.stderr), "", "{arguments:?}");
        let text = String::from_utf8(output.stdout).unwrap();
        text.lines()
            .map(|line| serde_json::from_str(line).unwrap())
            .collect()
    };
    let kinds = |messages: &[Json]| -> String {
        let kinds: Vec<&str> = messages
            .iter()
            .map(|message| message["type"].as_str().unwrap())
            .collect();
        kinds.join(" ")
    };
    let planned = messages(&["plan", "-json", "-detailed-exitcode"], 2);
    assert_eq!(
        kinds(&planned),
        "version planned_change change_summary outputs log"
    );
    assert_eq!(planned[0]["terraform"], "1.15.5");
    let change = &planned[1];
    assert_eq!(change["@message"], "terraform_data.a: Plan to create");
    assert_eq!(change["@level"], "info");
    assert_eq!(change["change"]["action"], "create");
    assert_eq!(change["change"]["resource"]["resource_type"], "terraform_data");
    assert_eq!(
        planned[2]["@message"],
        "Plan: 1 to add, 0 to change, 0 to destroy."
    );
    assert_eq!(planned[2]["changes"]["add"], 1);
    assert_eq!(
        planned[3]["outputs"]["secret"],
        json!({"sensitive": true, "action": "create"})
    );
    let unapproved = messages(&["apply", "-json"], 1);
    assert_eq!(kinds(&unapproved).split(' ').next_back(), Some("diagnostic"));
    let applied = messages(&["apply", "-json", "-auto-approve"], 0);
    assert_eq!(
        kinds(&applied),
        "version planned_change change_summary outputs log apply_start apply_complete change_summary outputs"
    );
    assert_eq!(applied[6]["hook"]["id_key"], "id");
    assert_eq!(
        applied[7]["@message"],
        "Apply complete! Resources: 1 added, 0 changed, 0 destroyed."
    );
    assert_eq!(applied[7]["changes"]["operation"], "apply");
    let outputs = &applied[8]["outputs"];
    assert_eq!(outputs["o"]["value"], "x");
    assert_eq!(outputs["secret"], json!({"sensitive": true, "type": "string"}));
    std::fs::write(dir.join("main.tf"), "output \"o\" {\n  value = none.x.y\n}\n").unwrap();
    let failed = messages(&["plan", "-json"], 1);
    let diagnostic = failed
        .iter()
        .find(|message| message["type"] == "diagnostic")
        .unwrap();
    assert_eq!(diagnostic["@level"], "error");
    assert_eq!(diagnostic["diagnostic"]["range"]["filename"], "main.tf");
    assert_eq!(diagnostic["diagnostic"]["snippet"]["context"], "output \"o\"");
}

#[test]
fn applying_an_empty_plan_saves_updated_metadata() {
    let two = |more: &str| {
        format!(
            "resource \"terraform_data\" \"a\" {{}}\nresource \"terraform_data\" \"b\" {{\n  input = 1\n{more}}}\n"
        )
    };
    let temp = project(&two(""));
    let path = temp.path();
    run_ok(path, &["apply", "--auto-approve"]);
    let more = "  depends_on = [terraform_data.a]\n  lifecycle {\n    create_before_destroy = true\n  }\n";
    std::fs::write(path.join("main.tf"), two(more)).unwrap();
    // A plan without changes needs no approval.
    let text = run_ok(path, &["apply", "--no-input"]);
    assert!(text.contains("0 added, 0 changed, 0 destroyed"), "{text}");
    let state: Json =
        serde_json::from_slice(&std::fs::read(path.join("terraform.tfstate")).unwrap()).unwrap();
    let b = &state["resources"][1]["instances"][0];
    assert_eq!(b["dependencies"], json!(["terraform_data.a"]), "{state}");
    assert_eq!(b["create_before_destroy"], true, "{state}");
    let serial = state["serial"].clone();
    run_ok(path, &["apply", "--no-input"]);
    let state: Json =
        serde_json::from_slice(&std::fs::read(path.join("terraform.tfstate")).unwrap()).unwrap();
    assert_eq!(state["serial"], serial, "nothing new, so nothing is written");
}

#[test]
fn only_an_exact_yes_approves_a_plan() {
    let temp = project(
        "variable \"needed\" {}\nvariable \"also\" {}\nresource \"terraform_data\" \"a\" {\n  input = \"${var.also} ${var.needed}\"\n}\n",
    );
    let dir = temp.path();
    let run_with_input = |arguments: &[&str], input: &str| {
        let mut child = command(dir, arguments)
            .stdin(std::process::Stdio::piped())
            .stdout(std::process::Stdio::piped())
            .stderr(std::process::Stdio::piped())
            .spawn()
            .unwrap();
        // The write fails if the command exits without reading its input.
        let _ = std::io::Write::write_all(&mut child.stdin.take().unwrap(), input.as_bytes());
        let output = child.wait_with_output().unwrap();
        let text = String::from_utf8(output.stderr).unwrap();
        (output.status.success(), text)
    };
    let values = ["apply", "-var", "needed=n", "-var", "also=a"];
    for (input, reason) in [
        ("", "interactive input is unavailable"),
        // An answer without a newline may have been truncated.
        ("yes", "interactive input is unavailable"),
        ("\n", "not approved"),
        ("y\n", "not approved"),
        (" yes\n", "not approved"),
        ("no\nyes\n", "not approved"),
        ("YES\n", "not approved"),
    ] {
        let (approved, text) = run_with_input(&values, input);
        assert!(!approved && text.contains(reason), "{input:?}: {text}");
    }
    for never in ["-input=false", "-json"] {
        let (approved, _) = run_with_input(&[&values[..], &[never]].concat(), "yes\n");
        assert!(!approved, "{never}");
    }
    assert!(!dir.join("terraform.tfstate").exists());
    // As in Terraform, the prompts ask for variables in alphabetical order, and then for approval.
    let (approved, text) = run_with_input(&["apply"], "A\nN\nyes\n");
    assert!(approved, "{text}");
    assert!(text.contains("Do you want to perform these actions?"), "{text}");
    assert!(run_ok(dir, &["show"]).contains("\"A N\""));
    let (approved, text) = run_with_input(&["destroy", "-var=needed=", "-var=also="], "yes \n");
    assert!(approved, "{text}");
    assert!(
        text.contains("Do you really want to destroy all resources?"),
        "{text}"
    );
    let (planned, text) = run_with_input(&["plan"], "A\n");
    assert!(
        !planned && text.contains("No value for required variable"),
        "{text}"
    );
}

#[test]
fn terraform_plan_files_are_recognized_and_rejected() {
    let temp = project(MODULE);
    let dir = temp.path();
    // Terraform's plan files are ZIP archives.
    std::fs::write(dir.join("tfplan"), b"PK\x03\x04\x14\x00\x08\x00").unwrap();
    for command in ["apply", "show"] {
        let text = run_err(dir, &[command, "tfplan"]);
        assert!(
            text.contains("a Terraform or OpenTofu plan file") && text.contains("ashlar plan --out"),
            "{text}"
        );
    }
}

#[test]
fn the_version_flag_identifies_the_build() {
    let expected = format!("ashlar {}\n", ashlar_command::VERSION);
    assert!(expected.starts_with(concat!("ashlar ", env!("CARGO_PKG_VERSION"), " (")));
    assert_eq!(run_ok(project(MODULE).path(), &["--version"]), expected);
}

#[test]
fn version_lists_the_locked_providers() {
    let temp = project(MODULE);
    let dir = temp.path();
    assert!(!run_ok(dir, &["version"]).contains("+ provider"));
    std::fs::write(
        dir.join(".terraform.lock.hcl"),
        "provider \"registry.terraform.io/hashicorp/null\" {\n  version = \"3.2.4\"\n}\nprovider \"registry.terraform.io/a/b\" {\n  version = \
         \"1.0.0-beta1\"\n}\n",
    )
    .unwrap();
    let text = run_ok(dir, &["version"]);
    assert!(
        text.ends_with(
            "+ provider registry.terraform.io/a/b v1.0.0-beta1\n+ provider registry.terraform.io/hashicorp/null v3.2.4\n"
        ),
        "{text}"
    );
    let elsewhere = tempfile::tempdir().unwrap();
    let option = format!("--dir={}", dir.display());
    let text: Json =
        serde_json::from_str(&run_ok(elsewhere.path(), &["version", "-json", option.as_str()])).unwrap();
    assert_eq!(
        text["provider_selections"],
        json!({ "registry.terraform.io/a/b": "1.0.0-beta1", "registry.terraform.io/hashicorp/null": "3.2.4" })
    );
}

#[test]
fn winrm_is_rejected_before_any_change() {
    let temp = project(
        "resource \"terraform_data\" \"a\" {\n  connection {\n    host = \"h\"\n    type = \"winrm\"\n  }\n  provisioner \"remote-exec\" {\n    \
         inline = [\"x\"]\n  }\n}\n",
    );
    let dir = temp.path();
    for command in [&["plan"][..], &["apply", "-auto-approve"], &["validate"]] {
        let output = ashlar(dir, command);
        let text = String::from_utf8_lossy(&output.stderr);
        assert!(
            text.contains("Unsupported connection")
                && text.contains("on main.tf line 4")
                && text.contains("winrm"),
            "{command:?}: {text}"
        );
    }
    assert!(!dir.join("terraform.tfstate").exists());
}

#[test]
fn a_refresh_only_plan_that_only_removes_an_output_is_not_applyable() {
    let temp = project("output \"kept\" { value = 1 }\noutput \"removed\" { value = 2 }\n");
    let dir = temp.path();
    run_ok(dir, &["apply", "-auto-approve"]);
    for (value, is_applyable) in [(1, false), (3, true)] {
        let module = format!("output \"kept\" {{ value = {value} }}\n");
        std::fs::write(dir.join("main.tf"), module).unwrap();
        run_ok(dir, &["plan", "-refresh-only", "-out=saved"]);
        let json = run_ok(dir, &["show", "-json", "saved"]);
        assert!(json.contains(&format!("\"applyable\":{is_applyable}")), "{json}");
    }
}

#[test]
fn only_the_terraform_dialect_evaluates_import_ids_before_a_destroy() {
    let resource = "variable \"id\" { default = \"\" }\nresource \"terraform_data\" \"a\" {}\n";
    let temp = project(resource);
    let dir = temp.path();
    run_ok(dir, &["apply", "-auto-approve"]);
    let import = "import {\n  to = terraform_data.a\n  id = var.id\n}\n";
    std::fs::write(dir.join("import.tf"), import).unwrap();
    let error = run_err(dir, &["plan", "-destroy"]);
    assert!(error.contains("Invalid import id argument"), "{error}");
    let plan = run_ok(dir, &["plan", "-destroy", "--dialect", "opentofu"]);
    assert!(plan.contains("1 to destroy"), "{plan}");
}
