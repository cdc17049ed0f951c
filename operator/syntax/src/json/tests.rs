//! Tests of JSON diagnostics, spans and body decoding.

use ashlar_diag::{Sources, Span};

use crate::{Body, ExprKind, JsonContent, PropertyKind, Step, parse_file};

fn parse(text: &str) -> (Body, Vec<String>) {
    let mut sources = Sources::new();
    let file = sources.add("main.tf.json", text);
    let (body, diags) = parse_file(&sources, file);
    let errors = diags
        .iter()
        .map(|diag| describe(&sources, &diag.summary, diag.subject));
    (body, errors.collect())
}

fn describe(sources: &Sources, summary: &str, span: Option<Span>) -> String {
    match span.and_then(|span| sources.resolve(span)) {
        Some(range) => format!("{summary} {}:{}", range.start.line, range.start.column),
        None => summary.to_owned(),
    }
}

#[track_caller]
fn check(text: &str, expected: &[&str]) {
    assert_eq!(parse(text).1, expected, "{text:?}");
}

/// Decodes a body whose schema has an argument `a` and a block type `b` with one label.
fn content(text: &str) -> JsonContent {
    let (body, errors) = parse(text);
    assert_eq!(errors, Vec::<String>::new(), "{text}");
    body.unread.unwrap().decode(|name| match name {
        "a" => Some(PropertyKind::Argument),
        "b" => Some(PropertyKind::Blocks(&["name"])),
        _ => None,
    })
}

/// The source text covered by each part of the first argument's template or reference.
fn spanned_text(text: &str) -> Vec<String> {
    let decoded = content(text);
    let expr = &decoded.attributes[0].expr;
    let excerpt = |span: Span| text[span.start as usize..span.end as usize].to_owned();
    if let ExprKind::JsonString(string) = &expr.kind
        && let Ok(Some(template)) = string.template()
    {
        let mut excerpts = vec![excerpt(template.span)];
        let parts = match &template.kind {
            ExprKind::Wrap(inner) => std::slice::from_ref(&**inner),
            ExprKind::Template(parts) => parts,
            other => panic!("{other:?}"),
        };
        excerpts.extend(parts.iter().map(|part| excerpt(part.span)));
        return excerpts;
    }
    let path = expr.as_traversal().unwrap();
    let steps = path.steps.iter().map(Step::span);
    std::iter::once(path.root.span)
        .chain(steps)
        .map(excerpt)
        .collect()
}

#[test]
fn spans_inside_strings_account_for_escapes() {
    assert_eq!(
        spanned_text(r#"{ "a": "x\n\u00e9 ${var.a}\t${var.b}" }"#),
        [
            r"x\n\u00e9 ${var.a}\t${var.b}",
            r"x\n\u00e9 ",
            "var.a",
            r"\t",
            "var.b"
        ]
    );
    assert_eq!(
        spanned_text(r#"{ "a": "${f(\"\\\"\", [\n1])}" }"#)[1],
        r#"f(\"\\\"\", [\n1])"#
    );
    // HCL counts the offsets in a reference from the opening quote.
    assert_eq!(spanned_text(r#"{ "a": "aws.west" }"#), ["\"aw", "s.wes"]);
    assert_eq!(
        spanned_text(r#"{ "a": "aws[\"\u00e9\"].b" }"#),
        ["\"aw", r#"s[\"\u00e9\""#, "]."]
    );
}

#[test]
fn strings_can_be_keywords_or_expressions() {
    let decoded = content(r#"{ "a": " all " }"#);
    assert_eq!(decoded.attributes[0].expr.keyword(), Some("all"));
    let decoded = content(r#"{ "a": "list(string)" }"#);
    let expr = &decoded.attributes[0].expr;
    let (inner, errors) = expr.parse_json_string().unwrap();
    assert!(errors.is_empty() && matches!(inner.kind, ExprKind::Call(_)));
    assert!(expr.as_traversal().is_none());
    for text in [
        "{ \"a\": null }",
        "{ \"a\": true }",
        "{ \"a\": 1 }",
        "{ \"a\": [] }",
        "{ \"a\": \"${b}\" }",
    ] {
        let decoded = content(text);
        let expr = &decoded.attributes[0].expr;
        assert!(
            expr.keyword().is_none() && expr.as_traversal().is_none(),
            "{text}"
        );
    }
}

#[test]
fn the_schema_distinguishes_arguments_from_blocks() {
    let decoded = content(
        r#"[{ "a": 1, "//": 2, "b": { "x": [{}, 5], "y": null } }, { "c": 3, "b": [{ "z": {} }, { "x": [] }], "a": 4 }]"#,
    );
    let labels: Vec<&str> = decoded
        .blocks
        .iter()
        .map(|block| &*block.labels[0].name)
        .collect();
    assert_eq!(labels, ["x", "x", "z"]);
    let rest: Vec<&str> = decoded
        .rest
        .properties()
        .map(|property| &*property.name.name)
        .collect();
    assert_eq!(rest, ["c"]);
    let errors: Vec<&str> = decoded.faults.iter().map(|diag| &*diag.summary).collect();
    assert_eq!(errors, ["Duplicate argument"]);
}

#[test]
fn a_body_of_only_arguments_must_be_one_object() {
    let (body, _) = parse(r#"{ "x": 1, "//": 2, "y": 3, "x": 4 }"#);
    let (attributes, errors) = body.unread.unwrap().arguments();
    assert_eq!((attributes.len(), errors.len()), (2, 1));
    let (body, _) = parse(r#"[{ "x": 1 }]"#);
    let (attributes, errors) = body.unread.unwrap().arguments();
    assert_eq!(
        (attributes.len(), &*errors[0].summary),
        (0, "Incorrect JSON value type")
    );
}

#[test]
fn parsing_continues_after_errors() {
    check(
        r#"{ "a": [True, 01, "\x"], "b": { "c" }, "d": nul }"#,
        &[
            "Invalid JSON keyword 1:9",
            "Invalid JSON number 1:15",
            "Invalid JSON string 1:22",
            "Missing object value 1:37",
            "Invalid JSON keyword 1:45",
        ],
    );
    let (body, _) = parse(r#"{ "a": [True], "b": { "c" }, "d": nul }"#);
    let names = body.unread.unwrap().arguments().0;
    let names: Vec<&str> = names.iter().map(|argument| &*argument.name.name).collect();
    assert_eq!(names, ["a", "b", "d"]);
    check("", &["Missing value 1:1", "Root value must be object 1:1"]);
    check("{} {}", &["Extraneous data after value 1:4"]);
}

#[test]
fn excessive_nesting_is_reported_once() {
    let deep = |levels: usize| format!("{{ \"a\": {}1{} }}", "[".repeat(levels), "]".repeat(levels));
    check(&deep(399), &[]);
    assert_eq!(parse(&deep(400)).1, ["Excessive nesting 1:407"]);
    assert_eq!(parse(&"[".repeat(1_000_000)).1, ["Excessive nesting 1:401"]);
    assert_eq!(parse(&"{\"a\":".repeat(100_000)).1.len(), 1);
}

#[test]
fn long_inputs_take_linear_time() {
    let many: Vec<String> = (0..50_000)
        .map(|index| format!("\"k{index}\": \"\\u00e9${{var.a}}\""))
        .collect();
    let decoded = content(&format!("{{ {} }}", many.join(", ")));
    assert_eq!(decoded.rest.properties().count(), 50_000);
    let long = format!("{{ \"a\": \"{}\" }}", "\\n${1}".repeat(50_000));
    assert_eq!(content(&long).attributes.len(), 1);
    // A file with many errors.
    assert!(!parse(&"{ \"a\" ".repeat(50_000)).1.is_empty());
}
