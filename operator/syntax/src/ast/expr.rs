//! Expression nodes. Numbers are stored as source text, and strings are in NFC.

use std::sync::Arc;

use ashlar_diag::Span;

use super::{JsonObject, JsonString};

/// An identifier or label with its span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ident {
    /// The text.
    pub name: Arc<str>,
    /// The source range.
    pub span: Span,
}

/// An expression with its span.
#[derive(Debug)]
pub struct Expr {
    /// The node and its operands.
    pub kind: ExprKind,
    /// The range of the whole expression.
    pub span: Span,
}

/// The kinds of expression. The names in parentheses are the corresponding `hclsyntax` nodes.
#[derive(Clone, Debug)]
pub enum ExprKind {
    /// `null`, `true`, `1.5`, or a piece of template text (LiteralValueExpr).
    Literal(Literal),
    /// `name.step[0]`, all steps static (ScopeTraversalExpr).
    Traversal(Traversal),
    /// Static steps on any other expression (RelativeTraversalExpr).
    Relative {
        /// The expression that the steps apply to.
        source: Box<Expr>,
        /// The steps, of which there is at least one.
        steps: Vec<Step>,
    },
    /// `collection[key]` with a key that is not a literal (IndexExpr).
    Index {
        /// The indexed expression.
        collection: Box<Expr>,
        /// The key.
        key: Box<Expr>,
        /// From `[` to `]`.
        brackets: Span,
    },
    /// `source.*…` or `source[*]…` (SplatExpr).
    Splat {
        /// The collection to iterate over.
        source: Box<Expr>,
        /// Applied to each element; its innermost source is [`ExprKind::Item`].
        each: Box<Expr>,
        /// The span of `.*` or `[*]`.
        marker: Span,
    },
    /// The current element of the enclosing splat (AnonSymbolExpr).
    Item,
    /// `name(args…)` (FunctionCallExpr).
    Call(Call),
    /// `condition ? yes : no`, also `%{ if }` (ConditionalExpr).
    Conditional {
        /// The condition.
        condition: Box<Expr>,
        /// The result if the condition is true.
        yes: Box<Expr>,
        /// The result if the condition is false.
        no: Box<Expr>,
    },
    /// `left op right` (BinaryOpExpr).
    Binary {
        /// The operator.
        op: BinaryOp,
        /// Left operand.
        left: Box<Expr>,
        /// Right operand.
        right: Box<Expr>,
    },
    /// `-operand` or `!operand` (UnaryOpExpr).
    Unary {
        /// The operator.
        op: UnaryOp,
        /// The operand.
        operand: Box<Expr>,
        /// The span of the operator.
        symbol: Span,
    },
    /// `( inner )` (ParenthesesExpr).
    Parens(Box<Expr>),
    /// `[a, b]` (TupleConsExpr).
    Tuple {
        /// The elements.
        items: Vec<Expr>,
        /// The span of `[`.
        open: Span,
    },
    /// `{ k = v }` (ObjectConsExpr).
    Object {
        /// The items in source order, keys possibly repeated.
        items: Vec<ObjectItem>,
        /// The span of `{`.
        open: Span,
    },
    /// `[for …]`, `{for …}` (ForExpr).
    For(Box<For>),
    /// A quoted or heredoc template, unless it consists of a single interpolation (TemplateExpr).
    Template(Vec<Expr>),
    /// `"${inner}"` (TemplateWrapExpr).
    Wrap(Box<Expr>),
    /// The body of `%{ for }`: a tuple whose elements are joined as text (TemplateJoinExpr).
    Join(Box<Expr>),
    /// A JSON number, bool or null. Unlike a native literal, it cannot be used as a keyword.
    JsonScalar(Literal),
    /// A string in JSON.
    JsonString(Box<JsonString>),
    /// An object in JSON.
    JsonObject(JsonObject),
    /// A placeholder for invalid syntax, which has already been reported (ExprSyntaxError).
    Broken,
}

/// A constant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Literal {
    /// `null`.
    Null,
    /// `true` or `false`.
    Bool(bool),
    /// The source text of a number.
    Number(Arc<str>),
    /// A string in NFC, with escapes decoded.
    String(Arc<str>),
}

/// A static path from a root name.
#[derive(Clone, Debug)]
pub struct Traversal {
    /// The first name.
    pub root: Ident,
    /// The attribute accesses and indexes after the root.
    pub steps: Vec<Step>,
}

impl Traversal {
    /// The whole range.
    pub fn span(&self) -> Span {
        self.steps
            .last()
            .map_or(self.root.span, |last| self.root.span.to(last.span()))
    }
}

/// One static step.
#[derive(Clone, Debug)]
pub enum Step {
    /// `.name`; the span includes the dot.
    Attr {
        /// The name.
        name: Arc<str>,
        /// From the dot to the end of the name.
        span: Span,
    },
    /// `[literal]` or the old form `.0`; the span includes brackets or dot.
    Index {
        /// A number or string literal.
        key: Literal,
        /// From the opening bracket to the closing one.
        span: Span,
    },
}

impl Step {
    /// The step's source range.
    pub fn span(&self) -> Span {
        match self {
            Step::Attr { span, .. } | Step::Index { span, .. } => *span,
        }
    }
}

/// A function call.
#[derive(Clone, Debug)]
pub struct Call {
    /// The function name, including any `::` namespaces.
    pub name: Ident,
    /// The arguments.
    pub args: Vec<Expr>,
    /// Whether `...` follows the last argument.
    pub expand_last: bool,
    /// The span of `(`.
    pub open: Span,
    /// The span of `)`.
    pub close: Span,
}

/// One item of an object constructor.
#[derive(Clone, Debug)]
pub struct ObjectItem {
    /// The key.
    pub key: ObjectKey,
    /// The value.
    pub value: Expr,
}

/// A key in an object constructor (ObjectConsKeyExpr).
#[derive(Clone, Debug)]
pub struct ObjectKey {
    /// The expression as parsed: a bare name is a root-only traversal (or a keyword literal).
    pub expr: Expr,
    /// Whether the key is in parentheses, which makes a bare name a reference instead of a literal key.
    pub forced: bool,
}

impl ObjectKey {
    /// Returns the key's text if it is a bare word, such as `a`, `true` or `null`.
    pub fn keyword(&self) -> Option<&str> {
        if self.forced { None } else { self.expr.keyword() }
    }
}

/// A for expression.
#[derive(Clone, Debug)]
pub struct For {
    /// The key variable: `k` in `for k, v in`.
    pub key_name: Option<Ident>,
    /// The value variable: `v` in `for v in` or `for k, v in`.
    pub value_name: Ident,
    /// The collection to iterate over.
    pub collection: Expr,
    /// The key expression of `{for …}`; `None` in `[for …]`.
    pub key: Option<Expr>,
    /// The value expression.
    pub value: Expr,
    /// The `if` clause.
    pub condition: Option<Expr>,
    /// Whether `...` follows the value, which groups the results by key.
    pub group: bool,
    /// The span of the opening bracket.
    pub open: Span,
    /// The span of the closing bracket.
    pub close: Span,
}

/// A binary operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[expect(missing_docs, reason = "the variant names are self-explanatory")]
pub enum BinaryOp {
    Or,
    And,
    Equal,
    NotEqual,
    Greater,
    GreaterOrEqual,
    Less,
    LessOrEqual,
    Add,
    Subtract,
    Multiply,
    Divide,
    Modulo,
}

/// A unary operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum UnaryOp {
    /// `-`
    Negate,
    /// `!`
    Not,
}

/// Follows a chain of binary operators in a loop, because its tree is as deep as the chain is long.
impl Clone for Expr {
    fn clone(&self) -> Self {
        let mut first = self;
        let mut links = Vec::new();
        while let ExprKind::Binary { op, left, right } = &first.kind {
            links.push((*op, right.clone(), first.span));
            first = left;
        }

        let mut chain = Self::new(first.kind.clone(), first.span);
        for (op, right, span) in links.into_iter().rev() {
            let left = Box::new(chain);
            chain = Self::new(ExprKind::Binary { op, left, right }, span);
        }
        chain
    }
}

impl Expr {
    pub(crate) fn new(kind: ExprKind, span: Span) -> Self {
        Self { kind, span }
    }

    /// Returns the text of a bare word: a traversal without steps, `true`, `false`, `null`, or a JSON string that
    /// contains one identifier.
    pub fn keyword(&self) -> Option<&str> {
        match &self.kind {
            ExprKind::Traversal(traversal) if traversal.steps.is_empty() => Some(&traversal.root.name),
            ExprKind::Literal(Literal::Bool(true)) => Some("true"),
            ExprKind::Literal(Literal::Bool(false)) => Some("false"),
            ExprKind::Literal(Literal::Null) => Some("null"),
            ExprKind::JsonString(string) => string.keyword(),
            _ => None,
        }
    }

    /// Whether the expression came from JSON. An empty array returns false, because it is identical to an empty tuple.
    pub fn is_json(&self) -> bool {
        match &self.kind {
            ExprKind::JsonScalar(_) | ExprKind::JsonString(_) | ExprKind::JsonObject(_) => true,
            ExprKind::Tuple { items, .. } => items.first().is_some_and(Expr::is_json),
            _ => false,
        }
    }

    /// The part of the expression that a diagnostic about an operand or argument highlights, like HCL's `StartRange`.
    pub fn start(&self) -> Span {
        match &self.kind {
            ExprKind::Index { brackets, .. } => Span {
                end: brackets.start + 1,
                ..*brackets
            },
            ExprKind::Splat { marker, .. } => *marker,
            ExprKind::Call(call) => call.name.span.to(call.open),
            ExprKind::Conditional { condition, .. } => condition.start(),
            ExprKind::Binary { left, .. } => {
                let mut first: &Expr = left;
                while let ExprKind::Binary { left, .. } = &first.kind {
                    first = left;
                }
                first.start()
            }
            ExprKind::Unary { symbol, .. } => *symbol,
            ExprKind::Parens(inner) => inner.start(),
            ExprKind::Tuple { open, .. } | ExprKind::Object { open, .. } => *open,
            ExprKind::For(for_) => for_.open,
            ExprKind::JsonObject(object) => object.open,
            ExprKind::Template(parts) => parts.first().map_or(self.span, Expr::start),
            ExprKind::Join(inner) => inner.start(),
            ExprKind::Traversal(_)
            | ExprKind::Relative { .. }
            | ExprKind::Literal(_)
            | ExprKind::Item
            | ExprKind::Wrap(_)
            | ExprKind::JsonScalar(_)
            | ExprKind::JsonString(_)
            | ExprKind::Broken => self.span,
        }
    }
}
