//! Resolves a reference whose keys are `count.index` or `each.key` to a traversal with constant keys.
//!
//! The entries of `replace_triggered_by` and of an `action_trigger` block are such references.

use ashlar_config::resolve_traversal;
use ashlar_diag::{Diag, Diags};
use ashlar_syntax::{Expr, ExprKind, Step, Traversal};
use ashlar_value::Value;

use crate::runtime::Repetition;

/// A symbol that can appear in brackets.
struct KeySymbol {
    root: &'static str,
    attribute: &'static str,
    /// The meta-argument that defines the symbol.
    argument: &'static str,
    undefined_summary: &'static str,
    value: fn(&Repetition) -> Option<&Value>,
}

static KEY_SYMBOLS: [KeySymbol; 2] = [
    KeySymbol {
        root: "count",
        attribute: "index",
        argument: "count",
        undefined_summary: "Reference to \"count\" in non-counted context",
        value: |repetition| repetition.count_index.as_ref(),
    },
    KeySymbol {
        root: "each",
        attribute: "key",
        argument: "for_each",
        undefined_summary: "Reference to \"each\" in context without for_each",
        value: |repetition| repetition.each.as_ref().map(|(key, _)| key),
    },
];

impl KeySymbol {
    fn parse(expr: &Expr) -> Result<&'static Self, Diag> {
        if let ExprKind::Traversal(Traversal { root, steps }) = &expr.kind
            && let [Step::Attr { name, .. }] = steps.as_slice()
            && let Some(symbol) = KEY_SYMBOLS
                .iter()
                .find(|symbol| symbol.root == &*root.name && symbol.attribute == &**name)
        {
            return Ok(symbol);
        }

        let detail = "This key cannot be resolved. Write a literal, or select the current instance with count.index or each.key.";
        Err(Diag::error("Invalid index expression", detail))
    }

    fn resolve(&self, repetition: &Repetition) -> Result<Value, Diag> {
        (self.value)(repetition).cloned().ok_or_else(|| {
            let Self {
                root,
                attribute,
                argument,
                ..
            } = self;
            let detail = format!("{root}.{attribute} is only available in a block that sets {argument}.");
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
        let value = KeySymbol::parse(key).and_then(|symbol| symbol.resolve(repetition));
        value.map_err(|error| error.at(key.span).into())
    })
}
