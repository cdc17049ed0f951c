//! Checks that the parsers handle any text and produce only valid spans.

use ashlar_diag::{Diag, Diags, FileId, Sources, Style, render};
use ashlar_syntax::{Expr, PropertyKind, parse_expression, parse_file, parse_template, parse_traversal};

use crate::spans;

/// Parses native syntax as a file, an expression, a template and a traversal.
pub(crate) fn native(input: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(input) else {
        return false;
    };
    let mut sources = Sources::new();
    let file = sources.add("case.tf", text);
    check_parser(&sources, file, parse_file, spans::body);
    check_parser(&sources, file, parse_expression, spans::expr);
    check_parser(&sources, file, parse_template, spans::expr);
    check_parser(&sources, file, parse_traversal, |check, found| {
        if let Some(traversal) = found {
            spans::traversal(check, traversal);
        }
    });
    true
}

/// Parses JSON syntax as a file, and decodes its body both with a schema and as plain arguments.
pub(crate) fn json(input: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(input) else {
        return false;
    };
    let mut sources = Sources::new();
    let file = sources.add("case.tf.json", text);
    check_parser(&sources, file, parse_file, spans::body);
    let (body, _) = parse_file(&sources, file);
    let Some(unread) = body.unread else {
        return false;
    };
    let decoded = unread.clone().decode(|name| match name.len() % 4 {
        0 => Some(PropertyKind::Argument),
        1 => Some(PropertyKind::Blocks(&[])),
        2 => Some(PropertyKind::Blocks(&["type", "name"])),
        _ => None,
    });
    let check = spans::Check::new(&sources, file);
    check_diags(&sources, &check, decoded.faults.iter());
    for block in &decoded.blocks {
        spans::block(&check, block);
    }
    for attribute in &decoded.attributes {
        spans::attribute(&check, attribute);
        check_json_string(&sources, &check, &attribute.expr);
    }
    let (attributes, diags) = unread.arguments();
    check_diags(&sources, &check, diags.iter());
    for attribute in &attributes {
        spans::attribute(&check, attribute);
        check_json_string(&sources, &check, &attribute.expr);
    }
    true
}

/// Checks the expression in a JSON string, and its interpretation as a static traversal.
fn check_json_string(sources: &Sources, check: &spans::Check<'_>, expr: &Expr) {
    if let Some((inner, diags)) = expr.parse_json_string() {
        spans::expr(check, &inner);
        check_diags(sources, check, diags.iter());
    }
    if let Some(traversal) = expr.as_traversal() {
        spans::traversal(check, &traversal);
    }
    let _ = expr.keyword();
}

/// Checks that all spans are valid, and that parsing the text again has the same result.
fn check_parser<T: std::fmt::Debug>(
    sources: &Sources,
    file: FileId,
    parse: fn(&Sources, FileId) -> (T, Diags),
    walk: fn(&spans::Check<'_>, &T),
) {
    let (tree, diags) = parse(sources, file);
    let check = spans::Check::new(sources, file);
    walk(&check, &tree);
    check_diags(sources, &check, diags.iter());
    let (second_tree, second_diags) = parse(sources, file);
    assert_eq!(format!("{tree:?}"), format!("{second_tree:?}"));
    assert_eq!(format!("{diags:?}"), format!("{second_diags:?}"));
}

/// Checks that each diagnostic has valid spans and can be rendered.
fn check_diags<'d>(sources: &Sources, check: &spans::Check<'_>, diags: impl Iterator<Item = &'d Diag>) {
    for diag in diags {
        for span in [diag.subject, diag.context].into_iter().flatten() {
            check.span(span);
        }
        assert!(!render(diag, sources, Style::Colour, None).is_empty());
    }
}
