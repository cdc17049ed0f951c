//! Parses the native syntax embedded in JSON strings: templates, references and expressions.

use std::sync::Arc;

use ashlar_diag::{
    Diag, Span,
    json::{Escape, Unquoted},
};

use crate::{
    ast::{Expr, ExprKind, Ident, JsonString, Template, Traversal},
    lexer::StartMode,
    origin::Origin,
    parser::Parser,
};

/// Builds the node for a string. If the string contains `${` or `%{`, it is parsed as a template. `span` includes the
/// quotes.
pub(super) fn parse(string: Unquoted, span: Span) -> JsonString {
    let text: Arc<str> = string.text.into();
    let escapes = string.escapes.into_boxed_slice();

    let template = if text.contains("${") || text.contains("%{") {
        let mut parser = Parser::new(&text, origin(span, &escapes), StartMode::Template);
        let expr = parser.bare_template();
        let errors = parser.finish();
        if errors.is_empty() {
            Template::Parsed(expr)
        } else {
            Template::Invalid(errors)
        }
    } else {
        Template::Plain
    };

    JsonString {
        text,
        escapes,
        template,
    }
}

/// A parser for a reference or type that is written inside a string.
fn static_parser(string: &JsonString, span: Span) -> Parser<'_> {
    let origin = origin(span, &string.escapes).counted_from_quote(&string.text);
    Parser::new(&string.text, origin, StartMode::Code)
}

fn origin(span: Span, escapes: &[Escape]) -> Origin<'_> {
    Origin::string(span.file, span.start.saturating_add(1), escapes)
}

impl Expr {
    /// Interprets the expression as a static reference. A keyword such as `null` counts as a reference without steps.
    pub fn as_traversal(&self) -> Option<Traversal> {
        match &self.kind {
            ExprKind::Traversal(traversal) => Some(traversal.clone()),
            ExprKind::JsonString(string) => {
                let mut parser = static_parser(string, self.span);
                let traversal = parser.standalone_traversal();
                if parser.finish().is_empty() {
                    traversal
                } else {
                    None
                }
            }
            _ => self.keyword().map(|keyword| Traversal {
                root: Ident {
                    name: keyword.into(),
                    span: self.span,
                },
                steps: Vec::new(),
            }),
        }
    }

    /// Returns the expression written inside a JSON string, such as `"set(bool)"`, or `None` for any other node.
    pub fn parse_json_string(&self) -> Option<(Expr, Vec<Diag>)> {
        let ExprKind::JsonString(string) = &self.kind else {
            return None;
        };
        let mut parser = static_parser(string, self.span);
        let expr = parser.standalone_expr();
        Some((expr, parser.finish()))
    }
}
