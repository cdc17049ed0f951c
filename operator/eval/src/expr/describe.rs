//! Describes the values that a failed expression refers to, for display with its diagnostic.
//!
//! Sensitive and ephemeral values are never shown. A mark, or the fact that a value is unknown, is mentioned only if it
//! caused the error, because it would otherwise mislead.
//!
//! Behavior reference: Terraform `internal/command/views/json/diagnostic.go`, `internal/tfdiags/format.go`.

use std::collections::BTreeMap;

use ashlar_diag::{Diag, Diags, ReferencedValue};
use ashlar_syntax::{Expr, ExprKind, Step, Traversal};
use ashlar_value::{Data, Marks, Type, Value, describe};

use super::{evaluator::Evaluator, resolve::Frame};
use crate::{
    access,
    display::{source_text::source_text, value::quote},
    reference::find::traversals,
    scope::Scope,
};

/// The property of a value that caused an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorCause {
    /// The value itself is wrong.
    Content,
    /// The value is unknown.
    Unknown,
    /// The value is sensitive.
    Sensitive,
    /// The value is ephemeral.
    Ephemeral,
}

/// Describes the value of each reference in an expression.
pub fn describe_references(expr: &Expr, scope: &dyn Scope, cause: ErrorCause) -> Vec<ReferencedValue> {
    let traversals = traversals(expr);
    let Some(eval) = Evaluator::for_module(&traversals, scope, &mut Diags::new()) else {
        return Vec::new();
    };
    eval.describe_traversals(&traversals, &Frame::EMPTY, cause)
}

impl Evaluator<'_> {
    /// Adds value descriptions to the errors from index `since` onward, unless a subexpression has already done so.
    pub(crate) fn attach_values(&self, expr: &Expr, frame: &Frame<'_>, since: usize, diags: &mut Diags) {
        for diag in diags.since(since) {
            if diag.values.is_none() && diag.is_error() {
                let traversals = relevant_traversals(expr, diag);
                let values = self.describe_traversals(&traversals, frame, ErrorCause::Content);
                diag.values = Some(values.into());
            }
        }
    }

    /// Describes the longest prefix of each traversal that resolves. The result is sorted by name.
    pub(crate) fn describe_traversals(
        &self,
        traversals: &[&Traversal],
        frame: &Frame<'_>,
        cause: ErrorCause,
    ) -> Vec<ReferencedValue> {
        // A loop variable lacks the marks of its collection, so it could reveal a sensitive value. It is never shown.
        let unbound = traversals
            .iter()
            .filter(|traversal| frame.lookup(&traversal.root.name).is_none());
        // Describing a string copies it. The map removes repeated references first, so that each is copied only once.
        let values: BTreeMap<_, _> = unbound
            .filter_map(|traversal| self.longest_resolved_prefix(traversal, frame))
            .collect();

        let entry = |(name, value)| describe_value(&value, cause).map(|is| ReferencedValue { name, is });
        values.into_iter().filter_map(entry).collect()
    }

    /// Returns the text and the value of the prefix, or `None` if only the root resolves.
    fn longest_resolved_prefix(&self, traversal: &Traversal, frame: &Frame<'_>) -> Option<(String, Value)> {
        let (mut value, mut length) = self.root_value(traversal, frame)?;
        while let Some(step) = traversal.steps.get(length)
            && let Ok(part) = access::step(&value, step)
        {
            value = part;
            length += 1;
        }
        if length == 0 {
            return None;
        }

        let text = reference_text(&traversal.root.name, traversal.steps.get(..length)?)?;
        Some((text, value))
    }
}

/// Returns the traversals that may have caused an error. If the subexpressions are independent, only those inside the
/// error's range count.
fn relevant_traversals<'a>(expr: &'a Expr, diag: &Diag) -> Vec<&'a Traversal> {
    let mut relevant = traversals(expr);
    let has_independent_parts = matches!(
        expr.kind,
        ExprKind::Call(_)
            | ExprKind::Conditional { .. }
            | ExprKind::Binary { .. }
            | ExprKind::Tuple { .. }
            | ExprKind::Object { .. }
            | ExprKind::For(_)
            | ExprKind::Template(_)
    );

    if has_independent_parts
        && let Some(subject) = diag.subject
        && subject != expr.span
    {
        relevant.retain(|traversal| {
            let span = traversal.span();
            subject.file == span.file && subject.start <= span.start && span.end <= subject.end
        });
    }
    relevant
}

/// Writes a reference in the configuration language. Returns `None` if an index literal is out of range.
fn reference_text(root: &str, steps: &[Step]) -> Option<String> {
    let steps = steps.iter().map(|step| match step {
        Step::Attr { name, .. } => Some(format!(".{name}")),
        Step::Index { key, span } => Some(format!("[{}]", source_text(&access::literal(key, *span).ok()?))),
    });
    std::iter::once(Some(root.to_owned())).chain(steps).collect()
}

/// Returns a phrase that starts with "is", or `None` if nothing about the value is both safe and relevant.
fn describe_value(value: &Value, cause: ErrorCause) -> Option<String> {
    let phrase = match (value.marks(), cause) {
        (Marks::NONE, _) => describe_unmarked(value, cause)?,
        (Marks::SENSITIVE, ErrorCause::Sensitive) => "sensitive".to_owned(),
        (Marks::EPHEMERAL, ErrorCause::Ephemeral) => "ephemeral".to_owned(),
        _ => return None,
    };
    Some(format!("is {phrase}"))
}

/// Describes a value that has no marks of its own. For a container, it gives only the kind and size, because the
/// elements can be marked.
fn describe_unmarked(value: &Value, cause: ErrorCause) -> Option<String> {
    match value.data() {
        Data::Unknown(ty, _) => match (type_phrase(ty), cause) {
            (Some(ty), ErrorCause::Unknown) => Some(format!("{ty} that is unknown until apply")),
            (None, ErrorCause::Unknown) => Some("unknown until apply".to_owned()),
            (ty, _) => ty,
        },
        Data::String(text) => Some(quote(text)),
        _ => Some(describe::value(value, Marks::NONE)),
    }
}

/// Names a type with its article. Returns `None` if the type is unknown.
fn type_phrase(ty: &Type) -> Option<String> {
    match ty {
        Type::Dynamic => None,
        Type::Object(_) => Some("an object".to_owned()),
        _ => Some(format!("a {}", ty.friendly_name())),
    }
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;
    use ashlar_syntax::parse_expression;

    use super::*;
    use crate::{MapScope, evaluate};

    fn scope() -> MapScope {
        let object = Value::object([
            ("n", Value::number(3)),
            ("s", Value::string("a\"b")),
            ("l", Value::list(Type::String, vec![Value::string("x")])),
            ("hush", Value::string("secret").with_marks(Marks::SENSITIVE)),
            ("gone", Value::string("secret").with_marks(Marks::EPHEMERAL)),
            ("later", Value::unknown(Type::String)),
            ("any", Value::dynamic()),
            (
                "o",
                Value::object([("hush", Value::string("secret").with_marks(Marks::SENSITIVE))]),
            ),
        ]);
        MapScope::new([("var", object)])
    }

    fn render(named: &[ReferencedValue]) -> String {
        let lines = named
            .iter()
            .map(|ReferencedValue { name, is }| format!("{name} {is}"));
        lines.collect::<Vec<_>>().join("\n")
    }

    fn parse(text: &str) -> Expr {
        let mut sources = Sources::new();
        let file = sources.add("x", text);
        let (expr, diags) = parse_expression(&sources, file);
        assert!(diags.is_empty(), "{diags}");
        expr
    }

    #[test]
    fn descriptions_hide_marked_values() {
        let expr =
            parse("[var.n, var.s, var.l, var.hush, var.gone, var.later, var.any, var.o, var.l[0], var.n]");
        let check = |cause: ErrorCause, more: &[&str]| {
            let known = [
                "var.l is a list with 1 element",
                "var.l[0] is \"x\"",
                "var.n is 3",
            ];
            let object = ["var.o is an object with 1 attribute", "var.s is \"a\\\"b\""];
            let mut expected: Vec<&str> = known.iter().chain(&object).chain(more).copied().collect();
            expected.sort_unstable();
            let text = render(&describe_references(&expr, &scope(), cause));
            let mut lines: Vec<&str> = text.lines().collect();
            lines.sort_unstable();
            assert_eq!(lines, expected);
        };
        let a_string = "var.later is a string";
        check(ErrorCause::Content, &[a_string]);
        check(ErrorCause::Sensitive, &[a_string, "var.hush is sensitive"]);
        check(ErrorCause::Ephemeral, &[a_string, "var.gone is ephemeral"]);
        check(
            ErrorCause::Unknown,
            &[
                "var.later is a string that is unknown until apply",
                "var.any is unknown until apply",
            ],
        );
    }

    #[test]
    fn references_are_written_as_source_text() {
        let name = |text: &str| {
            let expr = parse(text);
            let traversal = traversals(&expr)[0];
            reference_text(&traversal.root.name, &traversal.steps)
        };
        let text = r#"var.a[0]["b\"c"].d"#;
        assert_eq!(name(text).as_deref(), Some(text));
        assert_eq!(name("var.a[1e99999]"), None);
    }

    #[test]
    fn a_value_with_several_marks_is_not_described() {
        let value = Value::string("secret").with_marks(Marks::SENSITIVE.union(Marks::EPHEMERAL));
        assert_eq!(describe_value(&value, ErrorCause::Sensitive), None);
        assert_eq!(describe_value(&value, ErrorCause::Ephemeral), None);
    }

    #[test]
    fn errors_describe_the_values_they_depend_on() {
        let check = |text: &str, expected: &str| {
            let (_, diags) = evaluate(&parse(text), &scope());
            let all: Vec<String> = diags
                .iter()
                .map(|diag| render(diag.values.as_deref().unwrap_or_default()))
                .collect();
            assert_eq!(all, [expected], "{text}: {diags}");
        };
        check("var.n + var.s", "var.s is \"a\\\"b\"");
        check("var.l[var.n]", "var.l is a list with 1 element\nvar.n is 3");
        check("upper(\"x\", var.n)", "var.n is 3");
        check("tonumber(var.s) + var.n", "var.s is \"a\\\"b\"");
        check("var.o.none.x", "var.o is an object with 1 attribute");
        check("[for x in [{a = 1}] : x.a + var.s]", "var.s is \"a\\\"b\"");
        check("[for x in [{a = \"y\"}] : x.a + var.n]", "");
        check("tonumber(\"x\") + var.n", "");
    }
}
