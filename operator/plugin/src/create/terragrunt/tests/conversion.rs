//! Inputs, files and backends.

use serde_json::{Value as Json, json};

use super::Repository;

const MODULE: &str = "modules/app/main.tf";

/// Declares optional variables, each written as `NAME` or `NAME:TYPE`.
fn declare(variables: &str) -> String {
    let blocks = variables
        .split(' ')
        .map(|variable| match variable.split_once(':') {
            Some((name, ty)) => format!("variable \"{name}\" {{\n  type = {ty}\n  default = null\n}}\n"),
            None => format!("variable \"{variable}\" {{ default = null }}\n"),
        });
    blocks.collect()
}

fn missing(key: &str) -> Json {
    json!({"valueFrom": {"secretKeyRef": {"name": "live-app-inputs", "key": key}}})
}

fn output(name: &str) -> Json {
    json!({"valueFrom": {"outputRef": {"name": "live-vpc", "output": name}}})
}

#[test]
fn inputs_have_the_values_that_terraform_would_parse() {
    let module = declare("untyped list:list(number) text:list(number) map:any empty unset path big:number");
    let inputs = json!({
        "untyped": [1], "list": [1], "text": "[1]", "map": {"a": null}, "empty": "", "unset": null, "undeclared": 1,
        "path": "ROOT/live/a.json", "big": 1e20,
    });
    let config = format!("inputs = {inputs}");
    let rendered = json!({"inputs": inputs, "terraform_binary": "/bin/tofu"});
    let (spec, notes) = Repository::new(&[(MODULE, &module)]).convert(&config, rendered);
    let expected = json!({
        "untyped": {"value": "[1]"}, "list": {"value": [1]}, "text": {"hcl": "[1]"}, "map": {"hcl": "{\"a\":null}"},
        "empty": {"value": ""}, "path": {"value": "../../live/a.json"}, "big": missing("big"),
    });
    assert_eq!(spec["variables"], expected);
    assert_eq!(spec["dialect"], "OpenTofu");
    assert!(notes.contains("Later edits of terragrunt.hcl"), "{notes}");
}

#[test]
fn only_direct_outputs_become_references() {
    let repository = Repository::new(&[(MODULE, &declare("a b c d other"))]);
    let config = r#"inputs = merge({ a = "${dependency.vpc.outputs.id}" }, {
      b = dependency.vpc.outputs.ids[0]
      c = dependency.mocked.outputs.id
      d = try(dependency.vpc.outputs.id, null)
    })"#;
    let rendered = json!({
        "dependency": {"vpc": {"config_path": "../vpc"}, "mocked": {"config_path": "ROOT/live/vpc/", "skip": true}},
        "inputs": {"a": "CANARY", "b": "CANARY", "c": "CANARY", "d": null},
    });
    let (spec, notes) = repository.convert(config, rendered.clone());
    assert_eq!(
        spec["variables"],
        json!({"a": output("id"), "b": missing("b"), "c": missing("c"), "d": missing("d")})
    );
    assert_eq!(spec["dependsOn"], json!([{"name": "live-vpc"}]));
    assert!(
        notes.contains("a dependency: b, c, d.") && notes.contains("Cut over the dependencies first"),
        "{notes}"
    );

    let (spec, _) = repository.convert("inputs = dependency.vpc.outputs", rendered);
    assert_eq!(spec["variables"]["other"], missing("other"));
}

#[test]
fn files_and_arguments_take_precedence_over_inputs() {
    let repository = Repository::new(&[
        (MODULE, &declare("a b c d e f")),
        ("modules/app/terraform.tfvars", "a = 2"),
        ("live/app/terraform.tfvars", "b = 2"),
        ("live/app/private.auto.tfvars", "c = \"CANARY\""),
        ("live/app/.terraform.lock.hcl", "# lock"),
        ("live/app/.hidden", ""),
        ("live/app/excluded.txt", ""),
        ("live/app/child/terragrunt.hcl", ""),
        ("live/app/child/main.tf", ""),
        ("live/prod.tfvars", "d = 2\ne = 2"),
    ]);
    let inputs = json!({"a": "1", "b": "1", "c": "1", "d": "1", "e": "1", "f": "1"});
    let blocks = r#"terraform {
      extra_arguments "z" { optional_var_files = [] }
      extra_arguments "a" {
        arguments = []
        env_vars  = { TF_VAR_f = get_env("F"), TF_WORKSPACE = "eu" }
      }
    }"#;
    let arguments = json!({
        "z": {"commands": ["plan"], "optional_var_files": ["ROOT/live/prod.tfvars", "ROOT/absent.tfvars"]},
        "a": {"commands": ["plan"], "arguments": ["-var", "e=3"], "env_vars": {"TF_VAR_f": "CANARY", "TF_WORKSPACE": "eu"}},
    });
    let rendered = json!({"inputs": inputs, "terraform": {"extra_arguments": arguments, "exclude_from_copy": ["*.txt"]}});
    let (spec, _) = repository.convert(&format!("inputs = {inputs}\n{blocks}"), rendered);
    assert_eq!(
        spec["variables"],
        json!({"a": {"value": "1"}, "c": missing("c"), "e": {"value": "3"}, "f": missing("f")})
    );
    assert_eq!(spec["variableFiles"], json!(["../../live/prod.tfvars"]));
    assert_eq!(spec["terraformWorkspace"], "eu");
    assert_eq!(
        spec["source"]["extraFiles"],
        json!({".terraform.lock.hcl": "# lock", "terraform.tfvars": "b = 2"})
    );
}

#[test]
fn too_many_inputs_move_to_a_file() {
    let names = Vec::from_iter((0..257).map(|index| format!("v{index}")));
    let inputs = Json::from_iter(names.iter().map(|name| (name, "1")));
    let repository = Repository::new(&[(MODULE, &declare(&names.join(" ")))]);
    let (spec, _) = repository.convert(&format!("inputs = {inputs}"), json!({"inputs": inputs}));
    assert_eq!(spec["variables"], json!({}));
    assert_eq!(
        spec["source"]["extraFiles"]["terragrunt-inputs.auto.tfvars.json"],
        format!("{inputs:#}\n")
    );
}

/// Converts a unit that generates one file. In the template, `SECRET` reads the environment.
fn generate(path: &str, template: &str, contents: &str) -> Json {
    let template = template.replace("SECRET", "${get_env(\"TOKEN\")}");
    let config = format!("generate \"g\" {{\npath = \"{path}\"\ncontents = <<EOF\n{template}\nEOF\n}}");
    let rendered = json!({
        "generate": {"g": {"path": path, "contents": format!("{contents}\n")}}, "dependency": {"vpc": {"config_path": "../vpc"}},
    });
    Repository::new(&[]).convert(&config, rendered).0
}

#[test]
fn variables_replace_the_withheld_values_of_a_generated_file() {
    let spec = generate(
        "p.tf",
        "locals {\na = \"x-SECRET\"\nb = \"${upper(\"b\")}\"\nc = [${dependency.vpc.outputs.id}]\nd = \"SECRET\"\n}",
        "locals {\na = \"x-CANARY\"\nb = \"B\"\nc = [CANARY]\nd = \"CANARY\"\n}",
    );
    let expected = r#"locals {
a = "x-${var.terragrunt_token}"
b = "B"
c = [var.terragrunt_id]
d = "${var.terragrunt_token}"
}

variable "terragrunt_token" { type = string }

variable "terragrunt_id" { type = any }
"#;
    assert_eq!(spec["source"]["extraFiles"], json!({"p.tf": expected}));
    assert_eq!(
        spec["variables"],
        json!({"terragrunt_token": missing("terragrunt_token"), "terragrunt_id": output("id")})
    );

    let spec = generate(
        "p.tf",
        "# SECRET\n%{ if true }# a SECRET\n%{ endif }%{ if false }# b\n%{ endif }",
        "# CANARY\n# a CANARY\n",
    );
    assert_eq!(
        spec["source"]["extraFiles"]["p.tf"],
        "# withheld\n# a withheld\n\n"
    );

    let backend = "terraform {\nbackend \"gcs\" {\nprefix = \"SECRET\"\n}\n}";
    let template = backend.replace("SECRET", r#"${true ? get_env("A") : get_env("B")}"#);
    let spec = generate("p.tf", &template, &backend.replace("SECRET", "CANARY"));
    assert_eq!(spec["backend"]["config"], json!({"prefix": "<missing>"}));
}

#[test]
fn a_file_that_cannot_use_variables_prevents_a_plan() {
    for (path, template, contents) in [
        ("p.txt", "SECRET", "CANARY"),
        ("p.tf", "SECRET", "# CANARY"),
        ("p.tf", "provider \"SECRET\" {}", "provider \"CANARY\" {}"),
        (
            "p.tf",
            "variable \"a\" { default = \"SECRET\" }",
            "variable \"a\" { default = \"CANARY\" }",
        ),
        (
            "p.tf",
            "locals { a = \"SECRET-${upper(\"b\")}\" }",
            "locals { a = \"x-CANARY-B\" }",
        ),
        ("p.txt", "# ${false ? upper(\"a\") : get_env(\"A\")}", "# CANARY"),
        ("p.tf", "%{ if dependency.vpc.outputs.on }# a%{ endif }", ""),
    ] {
        let files = generate(path, template, contents)["source"]["extraFiles"].take();
        let name = format!("missing_file_{}", path.replace('.', "_"));
        let guard = files[format!("{name}.tf")].as_str().unwrap_or_default();
        assert!(
            files[path].is_null() && guard.contains(&format!("variable \"{name}\" {{}}")),
            "{template}: {files}"
        );
    }
}

#[test]
fn generated_files_respect_their_conditions() {
    let repository = Repository::new(&[
        ("modules/app/a.tf", ""),
        ("modules/app/b.tf", ""),
        ("modules/app/c.tf", ""),
    ]);
    let blocks = json!({
        "a": {"path": "a.tf", "contents": "# a", "if_exists": "skip"},
        "b": {"path": "./b.tf", "contents": "# b", "if_exists": "overwrite"},
        "c": {"path": "c.tf", "contents": "# c", "disable": true, "if_disabled": "remove"},
        "d": {"path": "d.tf", "contents": "# d", "disable": true},
        "e": {"path": "e.tf", "contents": "# e", "if_exists": "skip"},
    });
    let (spec, _) = repository.convert(&format!("generate = {blocks}"), json!({"generate": blocks}));
    assert_eq!(
        spec["source"]["extraFiles"],
        json!({"b.tf": "# b", "c.tf": "", "e.tf": "# e"})
    );
}

#[test]
fn the_backend_has_neither_credentials_nor_options_of_terragrunt() {
    let repository = Repository::new(&[("modules/app/backend.tf", "terraform {\nbackend \"local\" {}\n}")]);
    let block = json!({
        "backend": "s3", "generate": {"path": "backend.tf", "if_exists": "overwrite"},
        "config": {
            "bucket": "states", "encrypt": true, "endpoints": {"s3": "http://s3.test"}, "profile": null,
            "skip_bucket_versioning": true, "s3_bucket_tags": {"a": "b"}, "secret_key": "CANARY", "dynamodb_table": "CANARY-2",
        },
    });
    let config = format!("remote_state = {block}").replace("\"CANARY-2\"", "run_cmd(\"table\")");
    let hooks = json!({"before_hook": {"build": {"execute": ["CANARY"]}}});
    let (spec, notes) = repository.convert(
        &config,
        json!({"remote_state": block, "iam_role": "CANARY", "terraform": hooks}),
    );
    let settings = json!({"bucket": "states", "encrypt": "true", "endpoints": "{\"s3\":\"http://s3.test\"}", "dynamodb_table": "<missing>"});
    assert_eq!(spec["backend"], json!({"type": "s3", "config": settings}));
    assert_eq!(
        spec["source"]["extraFiles"]["backend.tf"],
        "terraform {\n  backend \"s3\" {}\n}\n"
    );
    for text in [
        "AWS_SECRET_ACCESS_KEY",
        "a command: dynamodb_table",
        "hooks: build",
        "iam_role",
    ] {
        assert!(notes.contains(text), "{notes}");
    }
}

#[test]
fn the_output_of_a_tracked_script_is_printed_only_if_the_repository_has_its_words() {
    let repository = Repository::new(&[
        (MODULE, &declare("a b c d e")),
        ("scripts/names.sh", "echo states-$1"),
        ("live/account.json", "prod"),
        ("live/private.sh", "CANARY"),
    ]);
    let config = r#"
      locals { names = jsondecode(run_cmd("--terragrunt-quiet", "${get_repo_root()}/scripts/names.sh")) }
      inputs = {
        a = local.names.a
        b = local.names.b
        c = local.names.c
        d = run_cmd("sh", "../../scripts/names.sh", get_env("STAGE"))
        e = run_cmd("../private.sh")
      }
      generate = { g = { path = "g.tf", contents = local.names.file } }"#;
    let rendered = json!({
        "inputs": {"a": "states/prod/app", "b": "states-CANARY", "c": "a!1%", "d": "prod", "e": "prod"},
        "generate": {"g": {"path": "g.tf", "contents": "# prod", "if_exists": "overwrite"}},
    });
    let (spec, _) = repository.convert(config, rendered);
    assert_eq!(spec["variables"]["a"]["value"], "states/prod/app");
    for name in ["b", "c", "d", "e"] {
        assert_eq!(spec["variables"][name], missing(name));
    }
    assert_eq!(spec["source"]["extraFiles"], json!({"g.tf": "# prod"}));
}

#[test]
fn values_of_this_workstation_are_withheld_or_reported() {
    let repository = Repository::new(&[(MODULE, &declare("edited ambient")), ("live/app/a.md", "")]);
    std::fs::write(repository.unit.directory.join("a.md"), "CANARY").unwrap();
    let config = r#"inputs = merge(jsondecode(get_env("MORE", "{}")), {
      edited = file("a.md"), ambient = 1, optional = try(file("private.txt"), "")
    })"#;
    let hooks = json!({"before_hook": {"select": {"execute": ["terraform", "workspace", "select", "a"]}}});
    let rendered = json!({"inputs": {"edited": "CANARY", "ambient": 1}, "terraform": hooks});
    let (spec, notes) = repository.convert(config, rendered);
    assert_eq!(
        spec["variables"],
        json!({"edited": missing("edited"), "ambient": missing("ambient")})
    );
    for text in [
        "that Git ignores",
        "The names of some inputs",
        "--terraform-workspace",
    ] {
        assert!(notes.contains(text), "{notes}");
    }
}
