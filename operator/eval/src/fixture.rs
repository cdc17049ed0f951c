//! Test helpers for parsing source text and summarizing diagnostics.

use ashlar_diag::{Diags, Sources};
use ashlar_syntax::{Body, Expr, parse_expression, parse_file};

/// Parses an expression, which must be valid.
pub(crate) fn expr(text: &str) -> Expr {
    let mut sources = Sources::new();
    let file = sources.add("test.tf", text);
    let (expr, diags) = parse_expression(&sources, file);
    assert!(!diags.has_errors(), "{text}: {diags}");
    expr
}

/// Parses a file, which must be valid.
pub(crate) fn body(text: &str) -> Body {
    let mut sources = Sources::new();
    let file = sources.add("test.tf", text);
    let (body, diags) = parse_file(&sources, file);
    assert!(!diags.has_errors(), "{text}: {diags}");
    body
}

/// Formats each diagnostic as `summary @ source text`.
pub(crate) fn summarize(diags: &Diags, text: &str) -> Vec<String> {
    diags
        .iter()
        .map(|diag| {
            let snippet = diag
                .subject
                .and_then(|span| text.get(span.start as usize..span.end as usize));
            format!("{} @ {}", diag.summary, snippet.unwrap_or("-"))
        })
        .collect()
}
