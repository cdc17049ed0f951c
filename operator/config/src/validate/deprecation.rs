//! Warns about values that derive from deprecated attributes, resource types and module outputs.
//!
//! Validation evaluates references to placeholder values. The placeholder of a deprecated item has
//! [`Mark::Deprecated`], and evaluation carries the mark to every value that is computed from it. Where a marked value
//! is used, this module warns and removes the mark, so that the value causes no second warning.

use ashlar_diag::{Diag, DiagKind, Diags, Span};
use ashlar_eval::{Reference, Scope, Subject, block_references, decode_block, locate, references};
use ashlar_syntax::{Body, Expr, ExprKind, Step};
use ashlar_value::{Dialect, Mark, Path, PathStep, Value, schema::Block};

use super::scope::StaticScope;
use crate::parse::static_expr;

impl StaticScope<'_, '_> {
    /// Decodes a body and warns about deprecated values in it. Returns `None` if it has errors.
    pub(super) fn decode(&self, body: &Body, schema: &Block, diags: &mut Diags) -> Option<Value> {
        let (value, errors) = decode_block(body, schema, self);
        let is_valid = !errors.has_errors();
        diags.extend(errors);
        let value = self.warn_deprecated_in_block(value, body, schema, diags);
        is_valid.then_some(value)
    }

    /// Whether an enclosing module call sets `ignore_nested_deprecations`.
    fn ignores_deprecations(&self) -> bool {
        let mut calls = self.validator.tree.enclosing_calls(self.path);
        calls.any(|call| call.ignore_nested_deprecations)
    }

    /// Warns about the deprecated value at `span`, and quotes the deprecation messages of the objects in `references`.
    ///
    /// References are not followed through locals or module arguments. A local or argument that is deprecated as a
    /// whole has already caused a warning and lost its mark. If only a nested part is deprecated, that part keeps its
    /// mark. No reference then names the deprecated item, so the warning has a generic text.
    fn report_deprecation(&self, span: Option<Span>, references: &[Reference<'_>], diags: &mut Diags) {
        if self.ignores_deprecations() {
            return;
        }

        let contains = |outer: Span, inner: Span| {
            outer.file == inner.file && outer.start <= inner.start && inner.end <= outer.end
        };
        let is_inside = |reference: &&Reference<'_>| span.is_none_or(|span| contains(span, reference.span));
        let mut relevant: Vec<_> = references.iter().filter(is_inside).collect();
        if relevant.is_empty() {
            relevant = references.iter().collect();
        }

        let mut messages: Vec<String> = relevant
            .into_iter()
            .flat_map(|reference| self.deprecations(reference))
            .collect();
        messages.dedup();
        let detail = if messages.is_empty() {
            "Replace the deprecated attribute or output that this expression depends on. The documentation \
             of its provider or module may name an alternative."
                .to_owned()
        } else {
            format!(
                "Replace the deprecated item that this expression depends on. Its author notes: {}",
                messages.join(" ")
            )
        };

        let summary = match self.dialect() {
            Dialect::Terraform => DiagKind::DeprecatedValue.summary(),
            Dialect::OpenTofu => "Value derived from a deprecated source",
        };
        diags.push(Diag {
            subject: span,
            ..Diag::warning(summary, detail)
        });
    }

    /// Returns the deprecation messages of the objects that a reference covers.
    fn deprecations(&self, reference: &Reference<'_>) -> Vec<String> {
        let non_empty = |text: &str| (!text.is_empty()).then(|| text.to_owned());
        match &reference.subject {
            Subject::Module { call, output } => {
                let child = self.validator.tree.members.get(&self.path.child(call.clone()));
                let outputs = child.into_iter().flat_map(|child| &child.module.outputs);
                outputs
                    .filter(|(name, _)| output.as_ref().is_none_or(|output| output == *name))
                    .filter_map(|(_, output)| non_empty(&output.deprecated.as_ref()?.0))
                    .collect()
            }
            Subject::Resource(resource) => {
                let config = self.member.module.resources.get(resource);
                let Some(schema) = config.and_then(|config| self.validator.schema(resource, config)) else {
                    return Vec::new();
                };
                let accessed_name = reference.remaining.iter().find_map(|step| match step {
                    Step::Attr { name, .. } => Some(name),
                    Step::Index { .. } => None,
                });

                let attributes = schema.block.attributes.iter();
                let attributes = attributes.map(|(name, attribute)| (name, &attribute.deprecated));
                let blocks = schema.block.blocks.iter();
                let blocks = blocks.map(|(name, nested)| (name, &nested.block.deprecated));
                let type_message = schema.block.deprecated.as_deref().and_then(non_empty);
                let parts = attributes
                    .chain(blocks)
                    .filter(|(name, _)| accessed_name.is_none_or(|accessed| accessed == *name))
                    .filter_map(|(_, deprecated)| non_empty(deprecated.as_deref()?));
                type_message.into_iter().chain(parts).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Warns if the value as a whole is deprecated, and removes that mark. Marks on nested parts remain. The OpenTofu
    /// dialect has no such warning.
    pub(super) fn warn_deprecated(&self, value: Value, expr: &Expr, diags: &mut Diags) -> Value {
        let marks = value.marks();
        if marks.contains(Mark::Deprecated) && self.dialect() == Dialect::Terraform {
            self.report_deprecation(Some(expr.span), &references(expr).0, diags);
        }
        value.with_only_marks(marks.without(Mark::Deprecated))
    }

    /// Warns about each deprecated part of an expression's value, and removes the deprecation marks.
    pub(super) fn warn_deprecated_deep(&self, value: Value, expr: &Expr, diags: &mut Diags) -> Value {
        let span_of = |path: &Path| Some(locate_part(expr, &path.0));
        self.warn_deprecated_parts(value, || references(expr).0, span_of, diags)
    }

    /// Warns about each deprecated part of a decoded body, and removes the deprecation marks.
    pub(super) fn warn_deprecated_in_block(
        &self,
        value: Value,
        body: &Body,
        schema: &Block,
        diags: &mut Diags,
    ) -> Value {
        let span_of = |path: &Path| locate(body, path).or_else(|| body.missing_item());
        self.warn_deprecated_parts(value, || block_references(body, schema).0, span_of, diags)
    }

    fn warn_deprecated_parts<'r>(
        &self,
        value: Value,
        find_references: impl FnOnce() -> Vec<Reference<'r>>,
        span_of: impl Fn(&Path) -> Option<Span>,
        diags: &mut Diags,
    ) -> Value {
        if !value.marks_deep().contains(Mark::Deprecated) {
            return value;
        }

        let references = find_references();
        value.walk(&mut |path, part| {
            if part.marks().contains(Mark::Deprecated) {
                self.report_deprecation(span_of(path), &references, diags);
            }
            part.marks_deep().contains(Mark::Deprecated)
        });
        without_deprecation(value)
    }
}

/// Returns the range of the smallest subexpression that is known to contain the part at `path`.
fn locate_part(expr: &Expr, path: &[PathStep]) -> Span {
    if let Some((step, rest)) = path.split_first()
        && let Some(part) = element(expr, step)
    {
        return locate_part(part, rest);
    }
    expr.span
}

/// Returns the element of a literal list or object that a step selects. Computed keys never match.
fn element<'e>(expr: &'e Expr, step: &PathStep) -> Option<&'e Expr> {
    let name: &str = match (step, &expr.kind) {
        (PathStep::Index(index), ExprKind::Tuple { items, .. }) => {
            let index = index.as_number()?.to_i64()?;
            return items.get(usize::try_from(index).ok()?);
        }
        (PathStep::Index(key), _) => key.as_str()?,
        (PathStep::Attr(name), _) => name,
    };

    let item = static_expr::items(expr)?
        .into_iter()
        .find(|item| match item.keyword {
            Some(keyword) => keyword == name,
            None => static_expr::text(item.key).as_deref() == Some(name),
        })?;
    Some(item.value)
}

/// Removes the deprecation marks at every depth.
pub(super) fn without_deprecation(value: Value) -> Value {
    if !value.marks_deep().contains(Mark::Deprecated) {
        return value;
    }
    value.map_marks(&mut |marks| marks.without(Mark::Deprecated))
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;
    use ashlar_syntax::parse_expression;

    use super::*;

    #[test]
    fn longest_resolvable_prefix_is_located() {
        let check = |text: &str, path: &[PathStep], want: &str| {
            let mut sources = Sources::new();
            let file = sources.add("main.tf", text);
            let (expr, _) = parse_expression(&sources, file);
            assert_eq!(sources.text(locate_part(&expr, path)), Some(want), "{text}");
        };
        let attr = |name: &str| PathStep::Attr(name.into());
        let key = |name: &str| PathStep::Index(Value::string(name));
        let index = <PathStep as From<i64>>::from;
        check("{ a = [x, y] }", &[attr("a"), index(1), attr("id")], "y");
        check("{ a = [x, y] }", &[key("a"), index(2)], "[x, y]");
        check("{ (var.k) = x, b = y }", &[attr("b")], "y");
        check(r#"{ "a" = x, a = y }"#, &[attr("a")], "x");
        check("{ 1 = x }", &[key("1")], "{ 1 = x }");
        check("[x]", &[key("0")], "[x]");
        check("([x])", &[index(0)], "([x])");
    }
}
