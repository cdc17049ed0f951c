//! Quoted and heredoc templates.
//!
//! An unknown part makes the result unknown, with the preceding text as its known prefix. A null part is an error.
//!
//! Behavior reference: HCL `TemplateExpr`, `TemplateJoinExpr`.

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
        let (mut marks, mut own_diags) = (Marks::NONE, Diags::new());
        // Returns `None` if the part is unknown. An invalid part contributes no text.
        let mut render = |part: &Expr, diags: &mut Diags| {
            let (value, part_marks) = self.expr(part, frame, diags).unmark();
            if !value.is_null() {
                marks = marks.union(part_marks);
            }
            let detail = match StringConversion::of_nullable(&value) {
                StringConversion::Known(text) => return Some(text),
                StringConversion::Null => {
                    "Cannot interpolate null into a string. Provide a fallback value, for \
                    example with coalesce."
                        .to_owned()
                }
                StringConversion::Invalid(reason) if value.is_known() => format!(
                    "Cannot interpolate this value into a string: {reason}. Convert it first, for example with \
                     jsonencode."
                ),
                StringConversion::Invalid(_) | StringConversion::Unknown => return None,
            };
            diags.push(Diag::error(INVALID, detail).at(part.span).with_context(expr.span));
            Some("".into())
        };
        let mut text = String::new();
        let first_unknown = parts.iter().position(|part| {
            let chunk = render(part, &mut own_diags);
            let usable = chunk.as_deref().filter(|_| !own_diags.has_errors());
            text.extend(usable.filter(|chunk| self.charge(chunk.len(), part.span, &mut own_diags)));
            chunk.is_none()
        });
        let value = match first_unknown {
            None => Value::string(text),
            Some(index) => {
                // The remaining parts contribute only their marks and diagnostics.
                for part in &parts[index + 1..] {
                    render(part, &mut own_diags);
                }
                unknown_with_prefix(if own_diags.has_errors() { "" } else { &text })
            }
        };
        diags.extend(own_diags);
        value.with_marks(marks)
    }

    /// Concatenates the results of a `for` directive. An unknown result has only the marks of the tuple itself.
    pub(crate) fn join(&self, expr: &Expr, inner: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let tuple = self.expr(inner, frame, diags);
        let (Data::Tuple(_), Some(items)) = (tuple.data(), tuple.as_items()) else {
            return Value::unknown(Type::String);
        };
        let chunks: Option<Vec<&str>> = items
            .iter()
            .map(|item| item.as_str().map(|text| &**text))
            .collect();
        let affordable = chunks.filter(|chunks| {
            let bytes = chunks
                .iter()
                .map(|chunk| chunk.len())
                .fold(0, usize::saturating_add);
            self.charge(bytes, expr.span, diags)
        });
        match affordable {
            Some(chunks) => Value::string(chunks.concat()).with_marks(tuple.marks_deep()),
            None => Value::unknown(Type::String).with_marks(tuple.marks()),
        }
    }
}

fn unknown_with_prefix(text: &str) -> Value {
    let head = &text[..text.floor_char_boundary(MAX_PREFIX_BYTES)];
    let prefix = Some(ops::safe_prefix(head)).filter(|prefix| !prefix.is_empty());
    let refinement = Refinement {
        prefix: prefix.map(Into::into),
        ..Refinement::not_null()
    };
    ops::unknown_refined(Type::String, refinement)
}
