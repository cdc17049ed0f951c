//! The files that Terragrunt reads without a reference to them.

use serde_json::json;

use super::Repository;
use crate::create::terragrunt::provenance::Origin::{self, Dependency, Environment, PrivateFile, Unknown};

const AUTOINCLUDE: &str = "live/app/terragrunt.autoinclude.hcl";
const SHARED_AUTOINCLUDE: &str = "live/terragrunt.autoinclude.hcl";
const LITERAL: &str = "inputs = { x = 1 }\n";
const SECRET: &str = "inputs = { x = get_env(\"X\") }\n";
const INCLUDE: &str = "include \"root\" { path = \"../root.hcl\" }\n";

/// Checks the origin of the input `x`.
#[track_caller]
fn check(repository: &Repository, config: &str, expected: Option<Origin>) {
    let origins = repository
        .trace(config)
        .config
        .of_rendered(&["inputs", "x"])
        .origins;
    assert_eq!(Vec::from_iter(origins), expected.as_slice(), "{config}");
}

#[test]
fn an_autoinclude_overrides_the_unit_and_its_includes() {
    let repository = Repository::new(&[(AUTOINCLUDE, SECRET), ("live/root.hcl", LITERAL)]);
    check(&repository, LITERAL, Some(Environment));
    check(&repository, INCLUDE, Some(Environment));

    let repository = Repository::new(&[(AUTOINCLUDE, LITERAL), ("live/root.hcl", SECRET)]);
    check(&repository, SECRET, None);
    check(&repository, INCLUDE, None);
    let deep = "include \"root\" {\n path = \"../root.hcl\"\n merge_strategy = \"deep\"\n}";
    check(&repository, deep, Some(Environment));
}

#[test]
fn included_and_read_files_get_the_autoinclude_of_their_directory() {
    let autoinclude = format!("{SECRET}locals {{ a = 1 }}");
    let root = format!("{LITERAL}locals {{ a = sops_decrypt_file(\"a\") }}");
    let repository = Repository::new(&[
        (SHARED_AUTOINCLUDE, &autoinclude),
        ("live/root.hcl", &root),
        ("live/terragrunt.values.hcl", LITERAL),
    ]);
    let read =
        |file: &str, path: &str| format!("inputs = {{ x = read_terragrunt_config(\"../{file}\").{path} }}");
    check(&repository, LITERAL, None);
    check(&repository, INCLUDE, Some(Environment));
    check(&repository, &format!("{INCLUDE}{LITERAL}"), None);
    check(&repository, &read("root.hcl", "inputs.x"), Some(Environment));
    check(&repository, &read("root.hcl", "locals.a"), Some(Origin::Sops));
    check(&repository, &read("terragrunt.values.hcl", "inputs.x"), None);
}

#[test]
fn an_autoinclude_is_traced_like_any_other_file() {
    let read = |file: &str| format!("inputs = read_terragrunt_config(\"{file}\").inputs");
    for (autoinclude, expected) in [
        (INCLUDE, Some(Environment)),
        (&read("common.hcl"), None),
        // Whether `root.hcl` gets its own autoinclude here depends on the version of Terragrunt.
        (&read("../root.hcl"), Some(Environment)),
        ("inputs = { x = values.x }", Some(Unknown)),
        ("inputs = { x = ", Some(Unknown)),
    ] {
        let repository = Repository::new(&[
            (AUTOINCLUDE, autoinclude),
            (SHARED_AUTOINCLUDE, LITERAL),
            ("live/root.hcl", SECRET),
            ("live/app/common.hcl", LITERAL),
        ]);
        check(&repository, LITERAL, expected);
    }

    let repository = Repository::new(&[]);
    std::fs::write(repository.unit.repository.root.join(AUTOINCLUDE), LITERAL).unwrap();
    check(&repository, LITERAL, Some(PrivateFile));
}

#[test]
fn paths_in_a_shared_autoinclude_are_relative_to_the_unit() {
    let repository = Repository::new(&[
        (
            SHARED_AUTOINCLUDE,
            "inputs = { x = file(\"${get_parent_terragrunt_dir()}/private.txt\") }",
        ),
        ("live/root.hcl", ""),
        ("live/app/private.txt", ""),
    ]);
    check(&repository, INCLUDE, Some(PrivateFile));
}

#[test]
fn outputs_in_a_shared_autoinclude_are_not_those_of_the_unit() {
    let autoinclude = "inputs = { x = dependency.vpc.outputs.id }";
    let repository = Repository::new(&[(SHARED_AUTOINCLUDE, autoinclude), ("live/root.hcl", LITERAL)]);
    check(&repository, INCLUDE, Some(Dependency));
    let input = repository.trace(INCLUDE).config.of_rendered(&["inputs", "x"]);
    assert_eq!(input.as_output(), None);
}

#[test]
fn no_overridden_value_is_printed() {
    let settings = |value: &str| {
        format!(
            "generate \"g\" {{\n path = \"g.tf\"\n contents = {value}\n}}\n\
             remote_state {{\n backend = \"s3\"\n config = {{ bucket = {value}, key = \"k\" }}\n}}\n\
             terraform {{\n extra_arguments \"e\" {{\n commands = [\"plan\"]\n env_vars = {{ TF_VAR_c = {value} }}\n }}\n}}\n"
        )
    };
    let autoinclude = settings("get_env(\"X\")")
        + "dependency \"vpc\" { config_path = \"../vpc\" }\n\
           inputs = { a = get_env(\"X\"), b = dependency.vpc.outputs.id, d = 2 }";
    let module: String = ["a", "b", "c", "d", "e"]
        .map(|name| format!("variable \"{name}\" {{}}\n"))
        .concat();
    let repository = Repository::new(&[(AUTOINCLUDE, &autoinclude), ("modules/app/main.tf", &module)]);

    let config = settings("\"\"") + "inputs = { a = 1, b = 1, d = 1, e = 1 }";
    let rendered = json!({
        "dependency": {"vpc": {"config_path": "../vpc"}},
        "generate": {"g": {"path": "g.tf", "contents": "# CANARY"}},
        "remote_state": {"backend": "s3", "config": {"bucket": "CANARY", "key": "k"}},
        "terraform": {"extra_arguments": {"e": {"commands": ["plan"], "env_vars": {"TF_VAR_c": "CANARY"}}}},
        "inputs": {"a": "CANARY", "b": "CANARY", "d": "2", "e": "1"},
    });
    let (spec, notes) = repository.convert(&config, rendered);
    let missing = |key: &str| json!({"valueFrom": {"secretKeyRef": {"name": "live-app-inputs", "key": key}}});
    let expected = json!({
        "a": missing("a"), "b": {"valueFrom": {"outputRef": {"name": "live-vpc", "output": "id"}}},
        "c": missing("c"), "d": {"value": "2"}, "e": {"value": "1"},
    });
    assert_eq!(spec["variables"], expected);
    assert_eq!(spec["dependsOn"], json!([{"name": "live-vpc"}]));
    assert_eq!(
        spec["backend"]["config"],
        json!({"bucket": "<missing>", "key": "k"})
    );
    assert!(!notes.contains("autoinclude"), "{notes}");
}

#[test]
fn an_autoinclude_that_terragrunt_ignores_is_reported_and_hides_no_secret() {
    let mut repository = Repository::new(&[
        (AUTOINCLUDE, LITERAL),
        ("modules/app/main.tf", "variable \"x\" {}"),
    ]);
    repository.merges_autoincludes = false;
    let (_, notes) = repository.convert(SECRET, json!({"inputs": {"x": "CANARY"}}));
    assert!(notes.contains("ignores terragrunt.autoinclude.hcl"), "{notes}");
}

#[test]
fn a_json_configuration_takes_precedence_and_is_not_traced() {
    let repository = Repository::new(&[
        ("live/vpc/terragrunt.hcl", LITERAL),
        (
            "live/vpc/terragrunt.hcl.json",
            r#"{"include": {"path": "../root.hcl"}}"#,
        ),
    ]);
    check(
        &repository,
        "inputs = { x = read_terragrunt_config(\"../vpc\").inputs.x }",
        Some(Unknown),
    );

    let unit = repository.unit.at("live/vpc");
    let result = crate::create::terragrunt::convert(
        &unit,
        &json!({}),
        Default::default(),
        &mut Vec::new(),
        None,
        false,
    );
    let error = result.err().unwrap().to_string();
    assert!(
        error.contains("cannot be traced in terragrunt.hcl.json"),
        "{error}"
    );
}
