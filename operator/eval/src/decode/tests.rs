//! Tests for decoding bodies against schemas.

use std::collections::BTreeMap;

use ashlar_value::{
    Marks, Path, Type, Value,
    schema::{Attribute, AttributeType, Block, NestedBlock, Nesting},
};

use crate::{
    MapScope, block_references, decode_block,
    fixture::{body, summarize},
    locate, validate_block,
};

fn attribute(ty: Type, required: bool) -> Attribute {
    Attribute {
        ty: AttributeType::Plain(ty),
        required,
        optional: !required,
        computed: false,
        sensitive: false,
        write_only: false,
        deprecated: None,
    }
}

fn block(attributes: &[(&str, Attribute)], blocks: &[(&str, Nesting, Block)]) -> Block {
    let attributes = attributes
        .iter()
        .map(|(name, attribute)| ((*name).into(), attribute.clone()));
    let blocks = blocks.iter().map(|(name, nesting, block)| {
        let nested = NestedBlock {
            nesting: *nesting,
            block: block.clone(),
            min_items: 0,
            max_items: 2,
        };
        ((*name).into(), nested)
    });
    Block {
        attributes: attributes.collect(),
        blocks: blocks.collect(),
        ..Block::default()
    }
}

fn schema() -> Block {
    let port = block(&[("number", attribute(Type::Number, true))], &[]);
    let any = block(&[("value", attribute(Type::Dynamic, false))], &[]);
    block(
        &[
            ("name", attribute(Type::String, true)),
            ("tags", attribute(Type::map(Type::String), false)),
        ],
        &[
            ("port", Nesting::List, port.clone()),
            ("kept", Nesting::Set, port.clone()),
            ("by", Nesting::Map, port.clone()),
            ("one", Nesting::Single, port.clone()),
            ("group", Nesting::Group, any.clone()),
            ("free", Nesting::List, any),
        ],
    )
}

fn scope() -> MapScope {
    let var = Value::object([
        (
            "ports",
            Value::list(Type::Number, vec![Value::number(1i64), Value::number(2i64)]),
        ),
        (
            "secret",
            Value::list(Type::Number, vec![Value::number(1i64)]).with_marks(Marks::SENSITIVE),
        ),
        ("later", Value::unknown(Type::list(Type::Number))),
    ]);
    MapScope::new([("var", var)])
}

fn port(number: i64) -> Value {
    Value::object([("number", Value::number(number))])
}

/// Asserts that the decoded value differs from that of a minimal block only by `changes`.
fn check(text: &str, changes: &[(&str, Value)]) {
    let (value, diags) = decode_block(&body(text), &schema(), &scope());
    assert!(!diags.has_errors(), "{text}: {diags}");
    let port = Type::object([("number", Type::Number)]);
    let mut expected: BTreeMap<&str, Value> = BTreeMap::from([
        ("name", Value::string("n")),
        ("tags", Value::null(Type::map(Type::String))),
        ("port", Value::list(port.clone(), Vec::new())),
        ("kept", Value::set(port.clone(), Vec::new())),
        ("by", Value::map::<&str>(port.clone(), [])),
        ("one", Value::null(port)),
        ("group", Value::object([("value", Value::null(Type::Dynamic))])),
        ("free", Value::tuple(Vec::new())),
    ]);
    expected.extend(changes.iter().map(|(name, value)| (*name, value.clone())));
    assert_eq!(value, Value::object(expected), "{text}");
}

fn check_errors(text: &str, expected: &[&str]) {
    let (_, diags) = decode_block(&body(text), &schema(), &scope());
    assert_eq!(summarize(&diags, text), expected, "{text}");
}

fn ports(items: Vec<Value>) -> Value {
    Value::list(Type::object([("number", Type::Number)]), items)
}

#[test]
fn arguments_and_blocks_by_nesting() {
    check("name = \"n\"", &[]);
    check(
        "name = \"n\"\ntags = { a = 1 }",
        &[("tags", Value::map(Type::String, [("a", Value::string("1"))]))],
    );
    check(
        "name = \"n\"\nport {\n  number = \"3\"\n}",
        &[("port", ports(vec![port(3)]))],
    );
    check("name = \"n\"\none {\n  number = 3\n}", &[("one", port(3))]);
    check(
        "name = \"n\"\nby \"k\" {\n  number = 3\n}",
        &[(
            "by",
            Value::map(Type::object([("number", Type::Number)]), [("k", port(3))]),
        )],
    );
    check(
        "name = \"n\"\nfree {\n  value = 1\n}\nfree {\n  value = \"a\"\n}",
        &[(
            "free",
            Value::tuple(vec![
                Value::object([("value", Value::number(1i64))]),
                Value::object([("value", Value::string("a"))]),
            ]),
        )],
    );
}

#[test]
fn dynamic_blocks_expand() {
    let dynamic = |each: &str| {
        format!(
            "name = \"n\"\ndynamic \"port\" {{\n  for_each = {each}\n  content {{\n    number = port.value\n  }}\n}}"
        )
    };
    check(&dynamic("var.ports"), &[("port", ports(vec![port(1), port(2)]))]);
    check(&dynamic("[]"), &[]);
    check(
        &dynamic("var.later"),
        &[(
            "port",
            Value::unknown(Type::list(Type::object([("number", Type::Number)]))),
        )],
    );
    let hidden = Value::object([("number", Value::number(1i64).with_marks(Marks::SENSITIVE))]);
    check(&dynamic("var.secret"), &[("port", ports(vec![hidden]))]);
    check_errors(&dynamic("null"), &["Invalid dynamic for_each value @ null"]);
    check_errors(&dynamic("1"), &["Invalid dynamic for_each value @ 1"]);
    check(
        "name = \"n\"\ndynamic \"by\" {\n  for_each = { k = 4 }\n  iterator = it\n  labels = [it.key]\n  content {\n    number = \
         it.value\n  }\n}",
        &[(
            "by",
            Value::map(Type::object([("number", Type::Number)]), [("k", port(4))]),
        )],
    );
}

#[test]
fn schema_violations_point_at_their_source() {
    check_errors(
        "nam = 1",
        &["Unsupported argument @ nam", "Missing required argument @ "],
    );
    check_errors("name = \"n\"\nports {\n}", &["Unsupported block type @ ports"]);
    check_errors("name = [1]", &["Incorrect attribute value type @ [1]"]);
    check_errors("name = \"n\"\nport {\n}", &["Missing required argument @ "]);
    check_errors(
        "name = \"n\"\nport \"x\" {\n  number = 1\n}",
        &["Extraneous label for port @ \"x\""],
    );
    check_errors("name = \"n\"\nby {\n  number = 1\n}", &["Missing key for by @ {"]);
    let three = "name = \"n\"\n".to_owned() + &"port {\n  number = 1\n}\n".repeat(3);
    check_errors(&three, &["Too many port blocks @ "]);
    let two = "name = \"n\"\n".to_owned() + &"one {\n  number = 1\n}\n".repeat(2);
    check_errors(&two, &["Duplicate one block @ one"]);
    check_errors(
        "name = \"n\"\ndynamic \"port\" {\n  for_each = []\n}",
        &["Missing dynamic content block @ "],
    );
    check_errors(
        "name = \"n\"\ndynamic \"x\" {\n  for_each = []\n  content {}\n}",
        &["Unsupported block type @ \"x\""],
    );
}

#[test]
fn static_checks_need_no_values() {
    let text = "name = nope.x\nport {\n  nmber = 1\n}";
    let diags = validate_block(&body(text), &schema());
    assert_eq!(
        summarize(&diags, text),
        ["Unsupported argument @ nmber", "Missing required argument @ "]
    );
}

#[test]
fn object_list_attributes_accept_block_syntax() {
    let item = Type::object([("a", Type::String)]);
    let legacy = block(&[("item", attribute(Type::list(item.clone()), false))], &[]);
    let check = |text: &str, expected: Value| {
        let (value, diags) = decode_block(&body(text), &legacy, &scope());
        assert!(!diags.has_errors(), "{text}: {diags}");
        assert_eq!(value, Value::object([("item", expected)]), "{text}");
    };
    let one = Value::list(item.clone(), vec![Value::object([("a", Value::string("x"))])]);
    check("item {\n  a = \"x\"\n}", one.clone());
    check("item = [{ a = \"x\" }]", one);
    check("", Value::null(Type::list(item.clone())));
    check("item = []", Value::list(item, Vec::new()));
}

#[test]
fn references_exclude_iterators() {
    let text = "name = a.b\ndynamic \"port\" {\n  for_each = c.d\n  content {\n    number = port.value + e.f\n  }\n}";
    let body = body(text);
    let (references, diags) = block_references(&body, &schema());
    assert!(diags.is_empty());
    let roots: Vec<&str> = references
        .iter()
        .map(|reference| &*reference.traversal.root.name)
        .collect();
    assert_eq!(roots, ["a", "c", "e"]);
}

#[test]
fn locates_attribute_paths_in_source() {
    let text = "name = \"n\"\ntags = { a = 1, b = 2 }\nport {\n  number = 3\n}\nby \"k\" {\n  number = 4\n}";
    let body = body(text);
    let check = |path: Path, expected: &str| {
        let span = locate(&body, &path).unwrap();
        assert_eq!(&text[span.start as usize..span.end as usize], expected, "{path}");
    };
    check(Path::root().attr("name"), "\"n\"");
    check(Path::root().attr("tags").index(Value::string("b")), "2");
    check(
        Path::root().attr("tags").index(Value::string("z")),
        "{ a = 1, b = 2 }",
    );
    check(
        Path::root()
            .attr("port")
            .index(Value::number(0i64))
            .attr("number"),
        "3",
    );
    check(
        Path::root().attr("by").index(Value::string("k")).attr("number"),
        "4",
    );
    check(Path::root().attr("by").index(Value::string("k")), "");
    check(Path::root().attr("absent"), "");
}

#[test]
fn errors_in_a_dynamic_block_hide_the_elements_of_a_marked_collection() {
    let outer = block(&[], &[("rule", Nesting::List, schema())]);
    for (for_each, visible) in [(r#"["canary"]"#, true), (r#"sensitive(["canary"])"#, false)] {
        for content in ["port { number = rule.value }", "port { number = -rule.value }"] {
            let text = format!("dynamic \"rule\" {{\nfor_each = {for_each}\ncontent {{\n{content}\n}}\n}}");
            let (_, diags) = decode_block(&body(&text), &outer, &MapScope::empty());
            assert_eq!(diags.to_string().contains("canary"), visible, "{diags}");
        }
    }
}

#[test]
fn generated_blocks_and_their_shared_arguments_count_towards_the_block_size() {
    for (count, width, fits) in [(10, 1000, true), (1000, 1, false), (10, 50_000, false)] {
        let text = format!(
            "name = \"n\"\ndynamic \"free\" {{\nfor_each = range({count})\ncontent {{ value = var.text }}\n}}"
        );
        let var = Value::object([("text", Value::string("x".repeat(width)))]);
        let scope = MapScope::with_caps([("var", var)], crate::ConstantContext);
        let limits = ashlar_funcs::EvaluationLimits::for_memory(8 << 20);
        let budget = std::sync::Arc::new(ashlar_funcs::Budget::without_clock(limits));
        let _ = crate::with_run_budget(&budget, || decode_block(&body(&text), &schema(), &scope));
        assert_eq!(budget.check().is_ok(), fits, "{text}");
    }
}
