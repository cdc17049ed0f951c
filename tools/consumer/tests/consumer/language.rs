//! Parses, evaluates and loads Terraform configurations.

use std::collections::BTreeMap;

use ashlar_addr::ConfigResource;
use ashlar_diag::{Sources, Style};
use ashlar_eval::MapScope;
use ashlar_value::{Dialect, Value};

#[test]
fn an_expression_is_parsed_and_evaluated() {
    let mut sources = Sources::new();
    let file = sources.add("expression", r#"upper("hello, ${var.name}")"#);
    let (expression, diags) = ashlar_syntax::parse_expression(&sources, file);
    assert!(diags.is_empty(), "{diags}");

    let scope = MapScope::new([("var", Value::object([("name", Value::string("world"))]))]);
    let (value, diags) = ashlar_eval::evaluate(&expression, &scope);
    assert!(diags.is_empty(), "{diags}");
    assert_eq!(value, Value::string("HELLO, WORLD"));
}

#[test]
fn a_syntax_error_is_rendered_with_its_location() {
    let mut sources = Sources::new();
    let file = sources.add("main.tf", "locals {\n  a = )\n}\n");
    let (_, diags) = ashlar_syntax::parse_file(&sources, file);
    let text = ashlar_diag::render(diags.iter().next().unwrap(), &sources, Style::Plain, None);
    assert!(text.contains("main.tf line 2"), "{text}");
}

#[test]
fn a_configuration_is_loaded() {
    let files = vec![("main.tf".into(), r#"resource "terraform_data" "a" {}"#.into())];
    let (tree, diags) = ashlar_config::load(
        files,
        Dialect::Terraform,
        &BTreeMap::new(),
        &mut (),
        &mut Sources::new(),
    );
    assert!(diags.is_empty(), "{diags}");
    let declares = |address: &str| {
        tree.resource(&address.parse::<ConfigResource>().unwrap())
            .is_some()
    };
    assert!(declares("terraform_data.a") && !declares("terraform_data.b"));
}
