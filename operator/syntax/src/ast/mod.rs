//! The syntax tree shared by native and JSON syntax.
//!
//! Node kinds and ranges match HCL's `hclsyntax` package, because they determine the ranges of diagnostics.
//!
//! This file defines bodies, arguments and blocks.
//!
//! - `expr`: expressions
//! - `json`: the strings and objects of JSON syntax
//! - `json_body`: a JSON body, and its decoding into arguments and blocks
//! - `overlay`: merges the body of an override file into the original body

mod expr;
mod json;
mod json_body;
mod overlay;

use std::sync::Arc;

use ashlar_diag::{Diag, Span};

pub use self::{expr::*, json::*, json_body::*};

/// The content of a file or block.
#[derive(Clone, Debug, Default)]
pub struct Body {
    /// The arguments in source order. Their names are unique.
    pub attributes: Vec<Attribute>,
    /// Nested blocks in source order.
    pub blocks: Vec<Block>,
    /// The range of the body, including its braces. For a single-line block, it is the range of the block's only
    /// argument. For a file, it starts at the first token.
    pub span: Option<Span>,
    /// The empty span at the end of `span`.
    pub end: Option<Span>,
    /// Where to report a missing argument. `None` means the start of the body.
    pub missing: Option<Span>,
    /// Errors from decoding a JSON body with its schema.
    pub faults: Vec<Diag>,
    /// Errors for the JSON properties that the schema does not declare.
    pub unwanted: Vec<Diag>,
    /// `Some` if an override file was merged into this body. Items that the schema does not declare are then ignored.
    ///
    /// The list has the arguments that only the override sets. If such an argument is required, it still counts as
    /// missing.
    pub overridden: Option<Vec<Arc<str>>>,
    /// The undecoded contents of a JSON body. If set, `attributes` and `blocks` are empty.
    pub unread: Option<Box<JsonBody>>,
}

impl Body {
    /// The argument with this name.
    pub fn attribute(&self, name: &str) -> Option<&Attribute> {
        self.attributes
            .iter()
            .find(|attribute| &*attribute.name.name == name)
    }

    /// The span at which to report a missing argument.
    pub fn missing_item(&self) -> Option<Span> {
        self.missing.or(self.span.map(|span| Span {
            end: span.start,
            ..span
        }))
    }

    /// Whether the body has no arguments or blocks.
    pub fn is_empty(&self) -> bool {
        let unread = self.unread.as_deref();
        self.attributes.is_empty() && self.blocks.is_empty() && unread.is_none_or(JsonBody::is_empty)
    }

    /// All nested blocks of this type, in source order.
    pub fn blocks_of<'a>(&'a self, kind: &'a str) -> impl Iterator<Item = &'a Block> {
        self.blocks.iter().filter(move |block| &*block.kind.name == kind)
    }
}

/// `name = expression`.
#[derive(Clone, Debug)]
pub struct Attribute {
    /// The argument's name.
    pub name: Ident,
    /// The span of `=`.
    pub equals: Span,
    /// The value.
    pub expr: Expr,
    /// The whole item.
    pub span: Span,
}

/// `type "label" { … }`.
#[derive(Clone, Debug)]
pub struct Block {
    /// The block's type.
    pub kind: Ident,
    /// Its labels, quotes removed; a label's span includes its quotes.
    pub labels: Vec<Ident>,
    /// The contents of the braces.
    pub body: Body,
    /// The span of `{`.
    pub open: Span,
    /// The span of `}`.
    pub close: Span,
    /// In JSON, the opening bracket of the block's value, which serves as its header.
    pub bracket: Option<Span>,
}

impl Block {
    /// The span from the block type through the last label.
    pub fn header(&self) -> Span {
        self.bracket.unwrap_or_else(|| {
            self.labels
                .last()
                .map_or(self.kind.span, |last| self.kind.span.to(last.span))
        })
    }
}
