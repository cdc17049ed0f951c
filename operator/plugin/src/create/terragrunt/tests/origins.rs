//! The origins of inputs.

use serde_json::json;

use super::Repository;
use crate::create::terragrunt::provenance::Origin::{
    self, Command, Dependency, Environment, PrivateFile, Sensitive, Sops, Unknown,
};

const FILES: &[(&str, &str)] = &[
    (".gitattributes", "*.key filter=git-crypt"),
    (
        "live/common.hcl",
        "locals {\n  a = 1\n  b = get_env(\"B\")\n}\ninputs = { x = local.b, y = local.a }",
    ),
    ("live/public.hcl", "inputs = { x = 1 }"),
    ("live/files.hcl", "inputs = { x = file(\"private.yaml\") }"),
    ("live/private.hcl", "inputs = { x = 1 }"),
    ("live/private.yaml", "x: 1"),
    ("live/prod.tfvars", "x = 1"),
    ("live/other.yaml", "other: 1"),
    ("live/sops.yaml", "x: ENC\nsops: {}"),
    ("live/binary.json", r#"{"data": "ENC", "sops": {}}"#),
    ("live/tls.key", ""),
    ("live/a.tpl", "${a}"),
    ("live/b.tpl", "${file(\"../private.yaml\")}"),
];
const LOCALS: &str = r#"
locals {
  secret = get_env("SECRET")
  both   = { open = 1, closed = local.secret }
  common = read_terragrunt_config(find_in_parent_folders("common.hcl"))
  sops   = yamldecode(sops_decrypt_file("../sops.yaml"))
  cycle  = local.cycle
}
"#;

/// Checks the origin of the input `x`, with each case in place of `CASE`.
fn check(template: &str, cases: &[(&str, Option<Origin>)]) {
    let repository = Repository::new(FILES);
    for (case, expected) in cases {
        let trace = repository.trace(&(template.replace("CASE", case) + LOCALS));
        let origins = trace.config.of_rendered(&["inputs", "x"]).origins;
        assert_eq!(Vec::from_iter(origins), expected.as_slice(), "{case}");
    }
}

#[test]
fn origins_follow_references_and_calls() {
    check(
        "inputs = { x = CASE }",
        &[
            ("upper(local.both.open)", None),
            (r#"lookup(local.both, "open", 2)"#, None),
            ("try(local.both.absent, 2)", None),
            ("local.common.inputs.y", None),
            (r#"run_cmd("vault", "names.py")"#, Some(Command)),
            ("jsonencode(local.both)", Some(Environment)),
            (r#"local.both[lower("CLOSED")]"#, Some(Environment)),
            (r#"local["secret"]"#, Some(Environment)),
            ("[for local in [local.both] : local.closed]", Some(Environment)),
            ("[local.both][*].closed", Some(Environment)),
            ("{ (local.secret) = 1 }", Some(Environment)),
            (r#"{ "1" = local.secret }[01]"#, Some(Environment)),
            (r#"local.secret == "" ? 1 : 2"#, Some(Environment)),
            ("local.common.locals.b", Some(Environment)),
            ("local.common.dependency.vpc.mock_outputs", Some(Dependency)),
            ("try(dependency.vpc.outputs.id, 1)", Some(Dependency)),
            ("base64encode(local.sops.x)", Some(Sops)),
            ("sensitive(1)", Some(Sensitive)),
            ("future_function()", Some(Unknown)),
            ("values.x", Some(Unknown)),
            ("local.cycle", Some(Unknown)),
        ],
    );
}

#[test]
fn only_tracked_files_are_public() {
    check(
        "inputs = { x = CASE }",
        &[
            (r#"read_tfvars_file("../${get_env("STAGE")}.tfvars")"#, None),
            (
                r#"file(format("%s/other.yaml", dirname(get_terragrunt_dir())))"#,
                None,
            ),
            (r#"try(file("absent"), 1)"#, None),
            (r#"templatefile("../a.tpl", { a = 1, b = local.secret })"#, None),
            (
                r#"templatefile("../a.tpl", { a = local.secret })"#,
                Some(Environment),
            ),
            (r#"templatefile("../b.tpl", {})"#, Some(PrivateFile)),
            (r#"file("../private.yaml")"#, Some(PrivateFile)),
            (r#"filebase64("../tls.key")"#, Some(PrivateFile)),
            (r#"file("${get_repo_root()}/../outside")"#, Some(PrivateFile)),
            (
                r#"read_terragrunt_config("../private.hcl").inputs.x"#,
                Some(PrivateFile),
            ),
            (
                r#"read_terragrunt_config("absent", local.both).closed"#,
                Some(Environment),
            ),
            (
                r#"read_terragrunt_config("terragrunt.hcl").inputs.x"#,
                Some(Unknown),
            ),
            (r#"file("~/key")"#, Some(Unknown)),
            (r#"file(lower("NAME"))"#, Some(Unknown)),
        ],
    );
}

#[test]
fn a_merge_hides_a_secret_only_if_it_certainly_replaces_it() {
    check(
        "inputs = merge(CASE)",
        &[
            ("local.sops, { x = 1 }", None),
            ("{ x = 1 }, local.both", None),
            (
                r#"local.sops, jsondecode(read_tfvars_file("../prod.tfvars"))"#,
                None,
            ),
            (r#"local.sops, yamldecode(file("../other.yaml"))"#, Some(Sops)),
            ("{ x = 1 }, local.sops", Some(Sops)),
            ("local.sops, false ? { x = 1 } : {}", Some(Sops)),
            ("local.sops, try({}, { x = 1 })", Some(Sops)),
            ("[{ x = 1 }, local.sops]...", Some(Sops)),
            (
                r#"{ x = 1 }, jsondecode(sops_decrypt_file("../binary.json"))"#,
                Some(Sops),
            ),
            (r#"{ x = 1, lower("X") = local.secret }"#, Some(Environment)),
            ("{ x = 1 }, dependency.vpc.outputs", Some(Dependency)),
        ],
    );
}

#[test]
fn includes_are_merged_in_order() {
    check(
        "include \"a\" {\n  path = \"../common.hcl\"\nCASE",
        &[
            ("}", Some(Environment)),
            ("}\ninputs = { x = [1] }", None),
            (
                "merge_strategy = \"deep\"\n}\ninputs = { x = [1] }",
                Some(Environment),
            ),
            ("}\ninputs = { x = include.a.locals.a }", None),
            ("}\ninputs = { x = include.a.locals.b }", Some(Environment)),
            ("}\ninclude \"b\" { path = \"../public.hcl\" }", None),
            ("}\ninclude \"b\" { path = \"../files.hcl\" }", Some(PrivateFile)),
            (
                "}\ninclude \"b\" {\npath = \"../public.hcl\"\nmerge_strategy = \"no_merge\"\n}",
                Some(Environment),
            ),
        ],
    );
}

#[test]
fn placeholders_have_the_structure_that_their_uses_need() {
    let config = r#"inputs = {
      a = dependency.vpc.outputs.id
      b = dependency.vpc.outputs.subnets[0].id
      c = join(",", dependency.vpc.outputs.zones)
    }"#;
    let outputs = Repository::new(&[]).trace(config).placeholders.to_outputs();
    assert_eq!(outputs["id"], json!({"type": "string", "value": "placeholder"}));
    assert_eq!(
        outputs["subnets"]["type"],
        json!(["tuple", [["object", {"id": "string"}]]])
    );
    assert_eq!(outputs["zones"]["value"], json!(["placeholder"]));
}
