//! Pins the results and diagnostics of evaluation. The snapshots are Ashlar's own output.
//!
//! A case in `snapshots.txt` is the line `MODE TEXT`, followed by its value and diagnostics. A semicolon, or a space
//! inside a brace, represents a line break.
#![cfg(test)]

use ashlar_diag::{Diag, Diags, Sources};
use ashlar_eval::{MapScope, arguments_schema, evaluate};
use ashlar_syntax::{parse_expression, parse_file};
use ashlar_value::{
    Dialect, Marks, Type, Value,
    schema::{Block, NestedBlock, Nesting},
};

fn scope() -> MapScope {
    let variables = Value::object([
        ("any", Value::dynamic()),
        ("text", Value::unknown(Type::String)),
        ("list", Value::unknown(Type::list(Type::String))),
        ("map", Value::unknown(Type::map(Type::String))),
        ("secret", Value::string("${n}?").with_marks(Marks::SENSITIVE)),
        ("good", Value::string("${n}")),
        ("broken", Value::string("${")),
        ("nested", Value::string("${templatestring(n, {})}")),
        (
            "pair",
            Value::tuple(vec![Value::string("${n}!"), Value::number(7)]),
        ),
    ]);
    MapScope::new([("var", variables)])
}

/// Each nesting mode has a block type whose argument `v` is a number, and one, ending in `_any`, where it is untyped.
fn schema() -> Block {
    let rows = Type::set(Type::object([("v", Type::Number)]));
    let mut schema = arguments_schema([("rows".into(), rows, false)].into_iter());
    for nesting in [
        Nesting::Single,
        Nesting::Group,
        Nesting::List,
        Nesting::Set,
        Nesting::Map,
    ] {
        for (suffix, ty) in [("", Type::Number), ("_any", Type::Dynamic)] {
            let block = arguments_schema([("v".into(), ty, true)].into_iter());
            let name = format!("{nesting:?}{suffix}").to_lowercase();
            schema.blocks.insert(
                name.into(),
                NestedBlock {
                    nesting,
                    block,
                    min_items: 0,
                    max_items: 2,
                },
            );
        }
    }
    schema
}

/// A mode other than `tf`, `tofu` and `defaults` decodes a body, and names the field to return.
fn compute(mode: &str, text: &str) -> (Value, Diags) {
    let mut sources = Sources::new();
    let mut parse = |text: &str| {
        let file = sources.add("", text);
        let (expr, diags) = parse_expression(&sources, file);
        assert!(diags.is_empty(), "{text}: {diags}");
        expr
    };
    match mode {
        "tf" => evaluate(&parse(text), &scope()),
        "tofu" => evaluate(&parse(text), &scope().in_dialect(Dialect::OpenTofu)),
        "defaults" => {
            let (ty, value) = text.split_once(" <- ").unwrap();
            let (_, defaults) = ashlar_eval::type_constraint(&parse(ty)).unwrap();
            let (value, diags) = evaluate(&parse(value), &scope());
            (defaults.unwrap().apply(&value), diags)
        }
        field => {
            let file = sources.add("", text);
            let (body, diags) = parse_file(&sources, file);
            assert!(diags.is_empty(), "{text}: {diags}");
            let (value, diags) = ashlar_eval::decode_block(&body, &schema(), &scope());
            (value.attr(field).unwrap_or_else(Value::dynamic), diags)
        }
    }
}

fn run(input: &str) -> Vec<String> {
    let input = input
        .replace("; ", "\n")
        .replace("{ ", "{\n")
        .replace(" }", "\n}");
    let (mode, text) = input.split_once(' ').unwrap();
    let (value, diags) = compute(mode, text);
    let format = |diag: &Diag| {
        let snippet = diag
            .subject
            .and_then(|span| text.get(span.start as usize..span.end as usize));
        let mut line = format!("{} @ {} | {}", diag.summary, snippet.unwrap_or("-"), diag.detail);
        line.extend(
            diag.values
                .iter()
                .flatten()
                .flat_map(|named| [" | ", &named.name, " ", &named.is]),
        );
        line
    };
    std::iter::once(format!("{}: {}", ashlar_eval::format_value(&value), value.ty()))
        .chain(diags.iter().map(format))
        .map(|line| format!("  {}", line.split_whitespace().collect::<Vec<_>>().join(" ")))
        .collect()
}

#[test]
fn results_match_the_snapshots() {
    let cases = include_str!("snapshots.txt").trim_end().split("\n\n");
    let inputs = cases.filter_map(|case| case.lines().next());
    let actual =
        Vec::from_iter(inputs.map(|input| [vec![input.to_owned()], run(input)].concat().join("\n") + "\n"));
    expect_test::expect_file!["snapshots.txt"].assert_eq(&actual.join("\n"));
}
