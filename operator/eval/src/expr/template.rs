//! Quoted and heredoc templates.
//!
//! An unknown part makes the result unknown, with the preceding text as its known prefix. A null part is an error.
//!
//! Behavior reference: HCL `TemplateExpr`, `TemplateJoinExpr`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::Expr;
use ashlar_value::{Data, Marks, Refinement, Type, Value, ops};

use super::{evaluator::Evaluator, resolve::Frame, string_conversion::StringConversion};

const INVALID: &str = "Invalid template interpolation value";

/// HCL's limit on the known prefix of an unknown string.
const MAX_PREFIX_BYTES: usize = 128;

impl Evaluator<'_> {
    pub(crate) fn template(
        &self,
        expr: &Expr,
        parts: &[Expr],
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Value {
        let mut marks = Marks::NONE;
        let mut own_diags = Diags::new();
        let mut text = String::new();
        let mut is_known = true;

        for part in parts {
            let (value, part_marks) = self.expr(part, frame, &mut own_diags).unmark();
            if !value.is_null() {
                marks = marks.union(part_marks);
            }

            // The parts after an unknown one contribute only their marks and diagnostics.
            match part_text(&value) {
                Ok(Some(chunk)) => {
                    if is_known
                        && !own_diags.has_errors()
                        && self.charge(chunk.len(), part.span, &mut own_diags)
                    {
                        text.push_str(&chunk);
                    }
                }
                Ok(None) => is_known = false,
                Err(detail) => {
                    own_diags.push(Diag::error(INVALID, detail).at(part.span).with_context(expr.span))
                }
            }
        }

        let value = if is_known {
            Value::string(text)
        } else {
            unknown_with_prefix(if own_diags.has_errors() { "" } else { &text })
        };
        diags.extend(own_diags);
        value.with_marks(marks)
    }

    /// Concatenates the results of a `for` directive. An unknown result has only the marks of the tuple itself.
    pub(crate) fn join(&self, expr: &Expr, inner: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let tuple = self.expr(inner, frame, diags);
        let Data::Tuple(items) = tuple.data() else {
            return Value::unknown(Type::String);
        };

        let chunks: Option<Vec<&str>> = items
            .iter()
            .map(|item| item.as_str().map(|text| &**text))
            .collect();
        if let Some(chunks) = chunks {
            let bytes = chunks
                .iter()
                .map(|chunk| chunk.len())
                .fold(0, usize::saturating_add);
            if self.charge(bytes, expr.span, diags) {
                return Value::string(chunks.concat()).with_marks(tuple.marks_deep());
            }
        }
        Value::unknown(Type::String).with_marks(tuple.marks())
    }
}

/// Returns the text of an interpolated value, `None` if it is unknown, or the reason that it cannot be interpolated.
fn part_text(value: &Value) -> Result<Option<Arc<str>>, String> {
    match StringConversion::of_nullable(value) {
        StringConversion::Known(text) => Ok(Some(text)),
        StringConversion::Null => {
            let detail = "Cannot interpolate null into a string. Provide a fallback value, for \
                          example with coalesce.";
            Err(detail.to_owned())
        }
        StringConversion::Invalid(reason) if value.is_known() => Err(format!(
            "Cannot interpolate this value into a string: {reason}. Convert it first, for example with \
             jsonencode."
        )),
        StringConversion::Invalid(_) | StringConversion::Unknown => Ok(None),
    }
}

fn unknown_with_prefix(text: &str) -> Value {
    let head = &text[..text.floor_char_boundary(MAX_PREFIX_BYTES)];
    let prefix = ops::safe_prefix(head);
    let refinement = Refinement {
        prefix: (!prefix.is_empty()).then(|| prefix.into()),
        ..Refinement::not_null()
    };
    ops::unknown_refined(Type::String, refinement)
}
