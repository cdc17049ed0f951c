//! Diagnostics and source locations, shared by every stage from the parser to the controller.
//!
//! [`Sources`] stores the text of each file under a [`FileId`]. A [`Span`] is a byte range in one file, and is
//! resolved to a line and column ([`SourceRange`]) only for display. Each stage collects its errors and warnings as
//! [`Diag`] values in [`Diags`], and [`render()`] formats them with a source snippet.
//!
//! | Module | Contents |
//! |---|---|
//! | `render` | Formats a diagnostic in Terraform's layout |
//! | `diagnostic` | [`Diag`] and [`Diags`] |
//! | `kind` | [`DiagKind`], by which code recognizes a diagnostic |
//! | `source` | Files, spans, and their lines and columns |
//! | `json` | Strings and positions in JSON files |
//! | `encoding` | Decodes files that are not valid UTF-8 |
//! | `printable` | The characters that Terraform does not escape |
//!
//! A module imports only modules below it in this table.
//!
//! The crate performs no I/O and has no access to values. Code that creates a diagnostic must leave sensitive values
//! out of it.

mod compat;
mod diagnostic;
mod encoding;
pub mod json;
mod kind;
mod printable;
mod render;
mod source;

#[doc(hidden)]
pub use compat::*;
pub use diagnostic::{Diag, Diags, ReferencedValue, Severity};
pub use encoding::{decode, display_text, invalid_byte, is_invalid_byte};
pub use kind::DiagKind;
pub use printable::is_printable;
pub use render::{Style, render, render_unframed};
pub use source::{FileId, LineColumn, Source, SourceRange, Sources, Span};
