//! Reads lists, references and keywords without evaluating them. In JSON syntax, references and keywords are strings.
//!
//! Behavior reference: HCL `ExprList`, `ExprMap`, `AbsTraversalForExpr`; Terraform `configs/compat_shim.go` for
//! references in quotes.

use std::{borrow::Cow, sync::Arc};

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
        let detail = "Write a plain address, such as a.b or a.b[0], with literal keys. This expression is read \
            as written and never evaluated, so it cannot compute anything.";
        Diag::error(INVALID, detail).at(expr.span)
    })
}

/// Like [`traversal`], but reports the error, and also accepts the deprecated form in quotes.
pub(crate) fn reference(expr: &Expr, diags: &mut Diags) -> Option<Traversal> {
    match quoted_text(expr) {
        Some(text) => parse_quoted(&text, expr.span, "references", diags),
        None => diags.take(traversal(expr).map_err(Diags::from)),
    }
}

/// Returns a bare word, or a word in quotes, which is deprecated.
pub(crate) fn keyword<'e>(expr: &'e Expr, diags: &mut Diags) -> Option<Cow<'e, str>> {
    let Some(text) = quoted_text(expr) else {
        return expr.keyword().map(Cow::Borrowed);
    };
    let Traversal { root, steps } = parse_quoted(&text, expr.span, "keywords", diags)?;
    steps.is_empty().then(|| root.name.to_string().into())
}

/// The value of an expression that is a valid constant string.
pub(crate) fn text(expr: &Expr) -> Option<Arc<str>> {
    // A reference is the common case, and evaluating it would only build an error.
    if matches!(expr.kind, ExprKind::Traversal(_)) {
        return None;
    }
    let (value, diags) = evaluate_constant(expr);
    if diags.has_errors() {
        return None;
    }
    value.as_str().cloned()
}

fn quoted_text(expr: &Expr) -> Option<Arc<str>> {
    if is_quoted(expr) { text(expr) } else { None }
}

/// Parses a reference or keyword in quotes, such as `"aws.west"`, and warns that this form is deprecated.
///
/// `text` is parsed as a file of its own, so the resulting source ranges are shifted into `quotes`, the range of the
/// string in the real file.
fn parse_quoted(text: &str, quotes: Span, noun: &str, diags: &mut Diags) -> Option<Traversal> {
    let mut sources = Sources::new();
    let file = sources.add("", text);
    let (mut traversal, mut errors) = parse_traversal(&sources, file);

    // The text starts one byte after the opening quote.
    let shift = |span: &mut Span| {
        let start = quotes.start as usize + 1;
        *span = Span::new(
            quotes.file,
            start + span.start as usize,
            start + span.end as usize,
        );
    };
    for error in errors.since(0) {
        error.subject.iter_mut().chain(&mut error.context).for_each(shift);
    }
    if let Some(Traversal { root, steps }) = &mut traversal {
        shift(&mut root.span);
        for Step::Attr { span, .. } | Step::Index { span, .. } in steps.iter_mut() {
            shift(span);
        }
    }

    diags.push(Diag::warning(format!("Quoted {noun} are deprecated"), "Remove the quotes.").at(quotes));
    diags.extend(errors);
    traversal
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

/// Whether this is a quoted string or template, other than a single interpolation.
pub(crate) fn is_quoted(expr: &Expr) -> bool {
    matches!(expr.kind, ExprKind::Template(_))
}
