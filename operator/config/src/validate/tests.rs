//! Each case gives a configuration and its expected diagnostics, as `summary line:column`.

use super::*;
use ashlar_diag::Sources;
use ashlar_funcs::EmptyContext;
use ashlar_value::{
    Dialect, Type,
    schema::{Attribute, AttributeType, Block, NestedBlock, Nesting, Schema},
};

use crate::fixture::load_text;

fn attribute(ty: Type, flags: &str) -> Attribute {
    Attribute {
        ty: AttributeType::Plain(ty),
        required: flags.contains('r'),
        optional: flags.contains('o'),
        computed: flags.contains('c'),
        sensitive: false,
        write_only: flags.contains('w'),
        deprecated: flags.contains('d').then(|| "Use glaze.".into()),
    }
}

/// A provider with the resource type `kiln_pot`, the data source `kiln_view` and the list resource `kiln_pot`.
fn provider() -> Arc<ProviderSchema> {
    let shard = Block {
        attributes: [
            ("size".into(), attribute(Type::Number, "o")),
            ("weight".into(), attribute(Type::Number, "c")),
        ]
        .into(),
        ..Block::default()
    };
    let nested = NestedBlock {
        nesting: Nesting::List,
        block: shard,
        min_items: 0,
        max_items: 0,
    };
    let block = Block {
        attributes: [
            ("id".into(), attribute(Type::String, "c")),
            ("glaze".into(), attribute(Type::String, "o")),
            ("old".into(), attribute(Type::String, "cd")),
            ("secret".into(), attribute(Type::String, "ow")),
        ]
        .into(),
        blocks: [("shard".into(), nested)].into(),
        deprecated: None,
    };
    let schema = Schema {
        version: 0,
        block: block.clone(),
        identity: None,
    };
    let mut provider = ProviderSchema {
        provider: schema.clone(),
        ..ProviderSchema::default()
    };
    provider.resources.insert("kiln_pot".into(), schema.clone());
    let mut list = schema.clone();
    list.block
        .attributes
        .insert("shelf".into(), attribute(Type::String, "r"));
    provider.lists.insert("kiln_pot".into(), list);
    provider.data_sources.insert("kiln_view".into(), schema);
    Arc::new(provider)
}

#[track_caller]
fn check(text: &str, expected: &[&str]) {
    let mut sources = Sources::new();
    let (tree, diags) = load_text(text, &mut sources);
    assert!(!diags.has_errors(), "{diags}");
    let schema = provider();
    let diags = check_schemas(
        &tree,
        &|_| Some(schema.clone()),
        &EmptyContext,
        &skip_provider_validation,
    );
    let mut actual: Vec<String> = diags
        .iter()
        .map(|diag| match diag.subject.and_then(|span| sources.resolve(span)) {
            Some(range) => format!("{} {}:{}", diag.summary, range.start.line, range.start.column),
            None => diag.summary.to_string(),
        })
        .collect();
    actual.sort();
    assert_eq!(actual, expected, "{text}");
}

#[test]
fn valid_modules_pass() {
    check(
        r#"
        variable "v" {}
        locals {
          a = local.b
          b = var.v
        }
        provider "kiln" { glaze = local.a }
        resource "kiln_pot" "a" {
          count = var.v
          glaze = "${local.a}-${count.index}"
          shard { size = "1" }
          lifecycle {
            ignore_changes = [glaze, shard[0].size]
            postcondition {
              condition     = self.id != ""
              error_message = "m"
            }
          }
        }
        data "kiln_view" "d" {
          for_each   = { a = 1 }
          glaze      = each.value
          depends_on = [kiln_pot.a]
        }
        output "o" { value = [kiln_pot.a[*].id, data.kiln_view.d["a"].id] }
        "#,
        &[],
    );
}

#[test]
fn types_and_arguments_must_match_the_schema() {
    check(
        "resource \"kiln_pott\" \"a\" {}\n",
        &["Invalid resource type 1:10"],
    );
    check("data \"kiln_pot\" \"a\" {}\n", &["Invalid data source 1:6"]);
    check(
        "resource \"kiln_pot\" \"a\" {\n  glase = 1\n  sherd {}\n}\n",
        &["Unsupported argument 2:3", "Unsupported block type 3:3"],
    );
    check(
        "resource \"kiln_pot\" \"a\" {\n  lifecycle {\n    ignore_changes = [nothing]\n  }\n}\n",
        &["Unsupported attribute 3:23"],
    );
    check(
        "resource \"kiln_pot\" \"a\" {\n  lifecycle {\n    ignore_changes = [id]\n  }\n}\n",
        &["Redundant ignore_changes element 1:10"],
    );
}

#[test]
fn references_must_match_declarations() {
    check(
        "locals {\n  a = var.x\n  b = local.x\n  c = kiln_pot.x\n}\n",
        &[
            "Reference to undeclared input variable 2:7",
            "Reference to undeclared local value 3:7",
            "Reference to undeclared resource 4:7",
        ],
    );
    let pot = "resource \"kiln_pot\" \"a\" {}\n";
    check(
        &format!("{pot}locals {{ a = kiln_pot.a.nothing }}\n"),
        &["Unsupported attribute 2:24"],
    );
    check(
        &format!("{pot}locals {{ a = kiln_pot.a[0] }}\n"),
        &["Unexpected resource instance key 2:14"],
    );
    check(
        "resource \"kiln_pot\" \"a\" {\n  count = 1\n}\nlocals { a = kiln_pot.a.id }\n",
        &["Missing resource instance key 4:14"],
    );
    check(
        "locals {\n  a = each.key\n  b = count.index\n  c = self\n}\n",
        &[
            "Invalid \"self\" reference 4:7",
            "Reference to \"count\" in non-counted context 3:7",
            "Reference to \"each\" in context without for_each 2:7",
        ],
    );
}

#[test]
fn dependents_of_a_failed_block_are_skipped() {
    let chain = "locals {\n  a = var.x\n  b = local.a + []\n}\noutput \"o\" {\n  value = local.b\n}\n";
    check(chain, &["Reference to undeclared input variable 2:7"]);
    // An unused provider is not validated. An error in a used provider skips its resources.
    check("provider \"kiln\" {\n  nothing = 1\n}\n", &[]);
    check(
        "provider \"kiln\" {\n  nothing = 1\n}\nresource \"kiln_pot\" \"a\" {\n  other = 1\n}\n",
        &["Unsupported argument 2:3"],
    );
}

#[test]
fn known_count_and_for_each_values_are_checked() {
    let with = |inner: &str| {
        format!("variable \"s\" {{\n  sensitive = true\n}}\nresource \"kiln_pot\" \"a\" {{\n  {inner}\n}}\n")
    };
    check(&with("count = -1"), &["Invalid count argument 5:11"]);
    check(&with("count = 1.5"), &["Invalid count argument 5:11"]);
    check(&with("count = null"), &["Invalid count argument 5:11"]);
    check(&with("count = []"), &["Incorrect value type 5:11"]);
    check(&with("for_each = [1]"), &["Invalid for_each argument 5:14"]);
    check(&with("for_each = var.s"), &["Invalid for_each argument 5:14"]);
    check(
        &with("for_each = each.value"),
        &["each.value cannot be used in this context 5:14"],
    );
}

#[test]
fn invalid_outputs_are_rejected() {
    check(
        "variable \"s\" {\n  sensitive = true\n}\noutput \"o\" {\n  value = var.s\n}\n",
        &["Output refers to sensitive values 4:1"],
    );
    check(
        "output \"o\" {\n  value = 1\n  ephemeral = true\n}\n",
        &["Ephemeral output not allowed 1:1"],
    );
    check(
        "output \"o\" {\n  type = number\n  value = \"x\"\n}\n",
        &["Invalid output value 3:11"],
    );
    check(
        "output \"o\" {\n  value = 1\n  deprecated = \"d\"\n}\n",
        &["Root module output deprecated 3:3"],
    );
}

#[test]
fn ephemeral_values_go_only_into_write_only_arguments() {
    check(
        "variable \"e\" {\n  ephemeral = true\n}\nresource \"kiln_pot\" \"a\" {\n  glaze = var.e\n  secret = var.e\n}\n",
        &["Invalid use of ephemeral value 5:11"],
    );
}

#[test]
fn a_resource_cannot_refer_to_itself() {
    let mut sources = Sources::new();
    let text = "resource \"kiln_pot\" \"a\" {\n  glaze = kiln_pot.a.id\n}\n";
    let (tree, _) = load_text(text, &mut sources);
    let provider = provider();
    let (resource, config) = tree.root().resources.iter().next().unwrap();
    let diags = crate::self_references(resource, config, provider.resources.get(&resource.kind).unwrap());
    assert_eq!(
        diags.iter().map(|diag| &*diag.summary).collect::<Vec<_>>(),
        ["Self-referential block"]
    );
}

/// Declares an ephemeral variable, a sensitive variable, and a resource whose attribute `old` is deprecated.
const DECLARATIONS: &str = r#"
    variable "e" { ephemeral = true }
    variable "s" { sensitive = true }
    resource "kiln_pot" "base" {}
"#;

/// Validates `text` together with [`DECLARATIONS`] and a query file. A semicolon represents a line break.
fn validate(
    dialect: Dialect,
    text: &str,
    query: &str,
    providers: &ProviderValidator<'_>,
) -> (Diags, Sources) {
    let file = |name: &str, text: &str| -> crate::Files {
        std::iter::once((Arc::from(name), Arc::from(text.replace(';', "\n")))).collect()
    };
    let mut sources = Sources::new();
    let (tree, diags) = crate::load_query(
        file("main.tf", &format!("{DECLARATIONS}{text}\n")),
        file("main.tfquery.hcl", query),
        dialect,
        &BTreeMap::new(),
        &mut (),
        &mut sources,
    );
    assert!(!diags.has_errors(), "{diags}");
    let diags = check_schemas(&tree, &|_| Some(provider()), &EmptyContext, providers);
    (diags, sources)
}

/// Returns the sorted diagnostics as `summary @ subject`.
fn subjects(dialect: Dialect, text: &str, query: &str) -> Vec<String> {
    let (diags, sources) = validate(dialect, text, query, &skip_provider_validation);
    let mut lines = Vec::from_iter(diags.iter().map(|diag| {
        let subject = diag.subject.and_then(|span| sources.text(span));
        format!("{} @ {}", diag.summary, subject.unwrap_or("-"))
    }));
    lines.sort();
    lines
}

#[track_caller]
fn check_pot(body: &str, expected: &[&str]) {
    let text = format!("resource \"kiln_pot\" \"a\" {{; {body}; }}");
    assert_eq!(subjects(Dialect::Terraform, &text, ""), expected, "{body}");
}

fn deprecated(subject: &str) -> String {
    format!("{} @ {subject}", ashlar_diag::DiagKind::DeprecatedValue.summary())
}

#[test]
fn type_and_decoding_errors_hide_later_diagnostics() {
    let body = "nothing = 1; glaze = \"${var.e}${kiln_pot.base.old}\"; lifecycle { ignore_changes = [nope] }";
    check_pot(body, &["Unsupported argument @ nothing"]);
    let text = format!("resource \"kiln_cup\" \"a\" {{; count = -1; {body}; }}");
    assert_eq!(
        subjects(Dialect::Terraform, &text, ""),
        [
            "Invalid count argument @ -1",
            "Invalid resource type @ \"kiln_cup\""
        ]
    );
}

#[test]
fn only_some_errors_hide_the_redundancy_warning() {
    let redundant = "Redundant ignore_changes element @ \"kiln_pot\"";
    let ignore = "lifecycle { ignore_changes = [id] }";
    check_pot(&format!("count = -1; {ignore}"), &["Invalid count argument @ -1"]);
    check_pot(
        &format!("glaze = var.e; {ignore}"),
        &["Invalid use of ephemeral value @ var.e"],
    );
    check_pot(
        "lifecycle { ignore_changes = [nope, id] }",
        &["Unsupported attribute @ nope"],
    );
    check_pot(
        "lifecycle {; ignore_changes = [id]; precondition {; condition = self; error_message = \"m\"; }; }",
        &[
            "Invalid \"self\" reference @ self",
            redundant,
            "Unknown variable @ self",
        ],
    );
}

#[test]
fn redundancy_warning_names_the_whole_entry() {
    let text = "resource \"kiln_pot\" \"a\" {; lifecycle { ignore_changes = [shard[0].weight] }; }";
    let (diags, _) = validate(Dialect::Terraform, text, "", &skip_provider_validation);
    assert!(
        diags.iter().any(|diag| diag.detail.contains("shard[0].weight")),
        "{diags}"
    );
}

#[test]
fn an_error_skips_provisioners_after_the_first() {
    let provisioner = |command: &str| format!("provisioner \"local-exec\" {{ command = {command} }};");
    let (valid, first, second) = (provisioner("self.id"), provisioner("var.x"), provisioner("var.y"));
    let undeclared = "Reference to undeclared input variable @ var.x";
    check_pot(&format!("{valid}{first}{second}"), &[undeclared]);
    check_pot(
        &format!("count = -1; {first}"),
        &["Invalid count argument @ -1", undeclared],
    );
    check_pot(
        &format!("count = -1; {valid}{second}"),
        &["Invalid count argument @ -1"],
    );
}

#[test]
fn list_resource_needs_its_required_config() {
    let list = |body: &str| {
        let query = format!("list \"kiln_pot\" \"l\" {{; provider = kiln; {body}; }};");
        subjects(Dialect::Terraform, "", &query)
    };
    assert_eq!(list("config { shelf = \"a\" }"), Vec::<String>::new());
    assert_eq!(
        list("limit = 1"),
        ["Insufficient config blocks @ list \"kiln_pot\" \"l\""]
    );
}

#[test]
fn provider_receives_arguments_without_marks() {
    let count = std::cell::Cell::new(0);
    let text = "resource \"kiln_pot\" \"a\" {; glaze = \"${var.s}${kiln_pot.base.old}\"; secret = var.e; }";
    validate(Dialect::Terraform, text, "", &|requests| {
        count.set(count.get() + requests.len());
        assert!(
            requests
                .iter()
                .all(|request| request.config.marks_deep().is_empty())
        );
        skip_provider_validation(requests)
    });
    assert_eq!(count.get(), 2);
}

#[test]
fn each_deprecated_argument_warns() {
    let warning = deprecated("kiln_pot.base.old");
    check_pot(
        "glaze = kiln_pot.base.old; secret = kiln_pot.base.old",
        &[&warning, &warning],
    );
}

#[test]
fn local_removes_only_the_deprecation_of_its_whole_value() {
    let with = |value: &str| format!("locals {{ l = {value} }}; output \"o\" {{ value = [1, local.l] }}");
    let (whole, nested) = (with("kiln_pot.base.old"), with("[kiln_pot.base.old]"));
    assert_eq!(
        subjects(Dialect::Terraform, &whole, ""),
        [deprecated("kiln_pot.base.old")]
    );
    assert_eq!(subjects(Dialect::OpenTofu, &whole, ""), Vec::<String>::new());
    assert_eq!(subjects(Dialect::Terraform, &nested, ""), [deprecated("local.l")]);
}
