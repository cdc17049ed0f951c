//! Expression nodes for JSON strings and objects.

use std::sync::Arc;

use ashlar_diag::{Diag, Span, json::Escape};

use super::{Expr, ExprKind, Ident};
use crate::ident::is_identifier;

/// A JSON string. It is a template when evaluated with a scope, and literal text without one. Where a reference or type
/// is expected, it is parsed as an expression.
#[derive(Clone, Debug)]
pub struct JsonString {
    pub(crate) text: Arc<str>,
    pub(crate) escapes: Box<[Escape]>,
    pub(crate) template: Template,
}

#[derive(Clone, Debug)]
pub(crate) enum Template {
    /// The string has no template sequences.
    Plain,
    Parsed(Expr),
    Invalid(Vec<Diag>),
}

/// A JSON object. During evaluation, its keys are templates and must be distinct.
#[derive(Clone, Debug)]
pub struct JsonObject {
    /// The properties in order, names possibly repeated.
    pub items: Vec<JsonItem>,
    /// The span of `{`.
    pub open: Span,
    /// The span of `}`.
    pub close: Span,
}

/// A property of an object.
#[derive(Clone, Debug)]
pub struct JsonItem {
    /// The property name, which is a [`JsonString`].
    pub key: Expr,
    /// The span of `:`.
    pub colon: Span,
    /// The property value.
    pub value: Expr,
}

impl JsonString {
    /// The text, with JSON escapes decoded.
    pub fn text(&self) -> &Arc<str> {
        &self.text
    }

    /// The parsed template or its syntax errors. `None` means that the text has no template sequences.
    pub fn template(&self) -> Result<Option<&Expr>, &[Diag]> {
        match &self.template {
            Template::Plain => Ok(None),
            Template::Parsed(expr) => Ok(Some(expr)),
            Template::Invalid(errors) => Err(errors),
        }
    }

    /// The trimmed text, if it is a single identifier.
    pub(crate) fn keyword(&self) -> Option<&str> {
        let keyword = self.text.trim_matches([' ', '\t', '\n', '\r']);
        is_identifier(keyword).then_some(keyword)
    }
}

impl JsonItem {
    /// The property name as literal text.
    pub fn name(&self) -> Ident {
        let name = match &self.key.kind {
            ExprKind::JsonString(string) => string.text.clone(),
            _ => "".into(),
        };
        Ident {
            name,
            span: self.key.span,
        }
    }
}
