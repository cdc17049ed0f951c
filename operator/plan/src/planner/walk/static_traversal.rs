//! References with expressions in brackets, resolved to constant steps.
//!
//! The expression is read as a template of fixed steps and keys. The caller supplies the value of each key.

use ashlar_config::resolve_traversal;
use ashlar_diag::{Diag, Diags};
use ashlar_syntax::{Expr, ExprKind, Step, Traversal};
use ashlar_value::Value;

use crate::runtime::Repetition;

/// A symbol that can appear in brackets.
struct Placeholder {
    symbol: (&'static str, &'static str),
    /// The meta-argument that defines the symbol.
    argument: &'static str,
    undefined_summary: &'static str,
    value: fn(&Repetition) -> Option<&Value>,
}

static PLACEHOLDERS: [Placeholder; 2] = [
    Placeholder {
        symbol: ("count", "index"),
        argument: "count",
        undefined_summary: "Reference to \"count\" in non-counted context",
        value: |repetition| repetition.count_index.as_ref(),
    },
    Placeholder {
        symbol: ("each", "key"),
        argument: "for_each",
        undefined_summary: "Reference to \"each\" in context without for_each",
        value: |repetition| repetition.each.as_ref().map(|(key, _)| key),
    },
];

impl Placeholder {
    fn parse(expr: &Expr) -> Result<&'static Self, Diag> {
        if let ExprKind::Traversal(Traversal { root, steps }) = &expr.kind
            && let [Step::Attr { name, .. }] = steps.as_slice()
            && let Some(placeholder) = PLACEHOLDERS.iter().find(|it| it.symbol == (&*root.name, &**name))
        {
            return Ok(placeholder);
        }
        let detail = "This key cannot be resolved. Write a literal, or select the current instance with count.index or each.key.";
        Err(Diag::error("Invalid index expression", detail))
    }

    fn fill(&self, repetition: &Repetition) -> Result<Value, Diag> {
        (self.value)(repetition).cloned().ok_or_else(|| {
            let ((root, name), argument) = (self.symbol, self.argument);
            let detail = format!("{root}.{name} is only available in a block that sets {argument}.");
            Diag::error(self.undefined_summary, detail)
        })
    }
}

/// Resolves a reference whose keys can only be constants, `count.index` or `each.key`.
pub(crate) fn static_traversal(
    expr: &Expr,
    repetition: &Repetition,
    syntax_error: fn(&Expr) -> Diags,
) -> Result<Traversal, Diags> {
    resolve_traversal(expr, syntax_error, |key| {
        let value = Placeholder::parse(key).and_then(|placeholder| placeholder.fill(repetition));
        value.map_err(|error| error.at(key.span).into())
    })
}
