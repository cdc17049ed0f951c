//! Parses native and JSON HCL into a syntax tree with source spans.
//!
//! [`parse_file`] returns a [`Body`] of [`Attribute`]s and [`Block`]s. [`parse_expression`], [`parse_template`] and
//! [`parse_traversal`] parse smaller inputs. A lexer with modes for code and templates feeds a recursive parser,
//! which recovers from errors and returns a partial tree with its diagnostics.
//!
//! JSON produces the same tree. Only a schema can distinguish arguments from blocks there, so a JSON body remains
//! a [`JsonBody`] until the caller provides one.
//!
//! Ashlar has its own parser because it needs Terraform's error recovery and source ranges. Tests cross-check it against
//! `hcl-rs`.
//!
//! # Modules
//!
//! Imports point downward in this list.
//!
//! - `enclosing`, `excerpt`, `unfinished`: source queries for diagnostics and the console.
//! - `parse`: the entry points. `encoding` explains errors caused by a file's encoding.
//! - `json`: the JSON parser, which uses `parser` for the contents of strings.
//! - `parser`: the native grammar and error recovery.
//! - `lexer`, `token`, `origin`: tokens and their positions in the file.
//! - `ast`, `ident`: the syntax tree and the rules for identifiers.
//!
//! # Invariants
//!
//! - Node kinds, ranges, error recovery and the order of diagnostics follow HCL 2.24's `hclsyntax` and `json`.
//! - No input causes a panic, and the parsers are fuzzed. Nesting is limited, so parsing, walking and dropping a tree cannot
//!   overflow the stack.
//! - The crate neither reads files nor evaluates expressions.

mod ast;
mod compat;
mod enclosing;
mod encoding;
mod excerpt;
mod ident;
mod json;
mod lexer;
mod origin;
mod parse;
mod parser;
mod token;
mod unfinished;

pub use ast::{
    Attribute, BinaryOp, Block, Body, Call, Expr, ExprKind, For, Ident, JsonBody, JsonContent, JsonItem,
    JsonObject, JsonString, Literal, ObjectItem, ObjectKey, PropertyKind, Step, Traversal, UnaryOp,
};
#[doc(hidden)]
pub use compat::*;
pub use enclosing::enclosing_block;
pub use excerpt::masked_lines;
pub use ident::is_identifier;
pub use parse::{parse_expression, parse_file, parse_template, parse_traversal};
pub use unfinished::is_unfinished;
