//! `locals`, `output` and `check` blocks.

use std::sync::Arc;

use ashlar_addr::Resource;
use ashlar_diag::{Diags, Span};
use ashlar_eval::{CheckRule, Defaults};
use ashlar_syntax::Expr;
use ashlar_value::Type;

use super::{DependsOn, resource::rule_expressions};

/// A local value.
#[derive(Clone, Debug)]
pub struct Local {
    /// The value.
    pub expr: Expr,
    /// The source range of the name.
    pub declared: Span,
}

/// An output.
#[derive(Clone, Debug)]
pub struct Output {
    /// The value.
    pub value: Expr,
    /// The type that the value is converted to. It defaults to `any`.
    pub ty: Type,
    /// The defaults of optional attributes, which are applied before the conversion.
    pub defaults: Option<Defaults>,
    /// Whether the value is hidden in output.
    pub sensitive: bool,
    /// Whether the value is excluded from plans and state. This is not allowed in a root module.
    pub ephemeral: bool,
    /// The message and source range of the `deprecated` argument. This is not allowed in a root module.
    pub deprecated: Option<(Arc<str>, Span)>,
    /// The `description` argument.
    pub description: Option<String>,
    /// The explicit dependencies.
    pub depends_on: Vec<DependsOn>,
    /// The errors for malformed `depends_on` entries. They are reported during validation.
    pub depends_on_faults: Diags,
    /// The conditions that are checked before the value is evaluated.
    pub preconditions: Vec<CheckRule>,
    /// The block's header.
    pub header: Span,
}

impl Output {
    /// The expressions of the value and the preconditions.
    pub fn expressions(&self) -> impl Iterator<Item = &Expr> {
        std::iter::once(&self.value).chain(rule_expressions(&self.preconditions))
    }
}

/// A `check` block.
#[derive(Clone, Debug)]
pub struct Check {
    /// The `assert` blocks.
    pub asserts: Vec<CheckRule>,
    /// The data source that is scoped to this check.
    pub data: Option<Resource>,
    /// The block's header.
    pub header: Span,
}
