//! Reads lists, references and keywords without evaluating them. In JSON syntax, references and keywords are strings.
//!
//! Behavior reference: HCL `ExprList`, `ExprMap`, `AbsTraversalForExpr`; Terraform `configs/compat_shim.go` for references in quotes.

use std::borrow::Cow;

use ashlar_diag::{Diag, Diags, Sources, Span};
use ashlar_eval::evaluate_constant;
use ashlar_syntax::{Expr, ExprKind, Step, Traversal, parse_traversal};

const INVALID: &str = "Invalid expression";

/// Returns the elements of a literal list.
pub(crate) fn list(expr: &Expr) -> Result<&[Expr], Diag> {
    match &expr.kind {
        ExprKind::Tuple { items, .. } => Ok(items),
        _ => Err(Diag::error(INVALID, "Expected a literal list, such as [a, b].").at(expr.start())),
    }
}

/// Like [`list`], but reports the error and returns no elements.
pub(crate) fn list_items<'e>(expr: &'e Expr, diags: &mut Diags) -> &'e [Expr] {
    diags.take(list(expr).map_err(Diags::from)).unwrap_or_default()
}

/// An item of a literal object.
pub(crate) struct Item<'e> {
    /// The key, if it is a bare word.
    pub(crate) keyword: Option<&'e str>,
    pub(crate) key: &'e Expr,
    pub(crate) value: &'e Expr,
}

/// Returns the items of a literal object, or `None` for any other expression.
pub(crate) fn items(expr: &Expr) -> Option<Vec<Item<'_>>> {
    match &expr.kind {
        ExprKind::Object { items, .. } => {
            let items = items.iter().map(|item| Item {
                keyword: item.key.keyword(),
                key: &item.key.expr,
                value: &item.value,
            });
            Some(items.collect())
        }
        ExprKind::JsonObject(object) => {
            let items = object.items.iter().map(|item| Item {
                keyword: None,
                key: &item.key,
                value: &item.value,
            });
            Some(items.collect())
        }
        _ => None,
    }
}

/// Parses a static reference. A single keyword also counts as one.
pub(crate) fn traversal(expr: &Expr) -> Result<Traversal, Diag> {
    expr.as_traversal().ok_or_else(|| {
        let detail = "Expected a reference that consists of names, attributes and constant keys. Function \
            calls, templates and operators are not allowed here.";
        Diag::error(INVALID, detail).at(expr.span)
    })
}

/// Like [`traversal`], but accepts the legacy quoted form with a warning.
pub(crate) fn reference(expr: &Expr, diags: &mut Diags) -> Option<Traversal> {
    if let Some(parsed) = quoted(expr, "references", diags) {
        return parsed;
    }
    diags.take(traversal(expr).map_err(Diags::from))
}

/// Parses a keyword, accepting the legacy quoted form with a warning.
pub(crate) fn keyword<'e>(expr: &'e Expr, diags: &mut Diags) -> Option<Cow<'e, str>> {
    match quoted(expr, "keywords", diags) {
        Some(parsed) => {
            let parsed = parsed.filter(|traversal| traversal.steps.is_empty())?;
            Some(Cow::Owned(parsed.root.name.to_string()))
        }
        None => expr.keyword().map(Cow::Borrowed),
    }
}

/// Parses the expression inside a JSON string. An expression in native syntax is returned unchanged.
pub(crate) fn parse_json_string(expr: &Expr) -> Result<Expr, Diags> {
    match expr.parse_json_string() {
        None if expr.is_json() => {
            let detail = "Expected a string that contains a reference.";
            Err(Diag::error("Invalid reference expression", detail)
                .at(expr.span)
                .into())
        }
        None => Ok(expr.clone()),
        Some((inner, errors)) if errors.is_empty() => Ok(inner),
        Some((_, errors)) => Err(errors.into_iter().collect()),
    }
}

/// Parses a quoted reference. Returns `None` unless this is a constant string, and `Some(None)` if it cannot be parsed.
fn quoted(expr: &Expr, noun: &str, diags: &mut Diags) -> Option<Option<Traversal>> {
    if !is_quoted(expr) {
        return None;
    }
    let (value, errors) = evaluate_constant(expr);
    let text = value.as_str().filter(|_| !errors.has_errors())?;
    let mut sources = Sources::new();
    let file = sources.add("", text.clone());
    let (mut parsed, errors) = parse_traversal(&sources, file);
    // Positions are relative to the opening quote. As in Terraform, escape sequences make them inexact.
    let shift = |span: Span| Span {
        file: expr.span.file,
        start: span.start + expr.span.start + 1,
        end: span.end + expr.span.start + 1,
    };
    diags.extend(errors.map(|mut diag| {
        diag.subject = diag.subject.map(shift);
        diag.context = diag.context.map(shift);
        diag
    }));
    if let Some(traversal) = &mut parsed {
        traversal.root.span = shift(traversal.root.span);
        for step in &mut traversal.steps {
            match step {
                Step::Attr { span, .. } | Step::Index { span, .. } => *span = shift(*span),
            }
        }
    }
    let summary = format!("Quoted {noun} are deprecated");
    diags.push(Diag::warning(summary, "Remove the quotes.").at(expr.span));
    Some(parsed)
}

/// Whether this is a quoted string or template, other than a single interpolation.
pub(crate) fn is_quoted(expr: &Expr) -> bool {
    matches!(expr.kind, ExprKind::Template(_))
}
