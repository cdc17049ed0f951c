//! The parser for JSON syntax.
//!
//! Arrays become tuples. Scalars, strings and objects have their own node kinds. The root becomes a
//! [`crate::JsonBody`], which the caller decodes with a schema. The order and ranges of errors match HCL's `json`
//! package.
//!
//! `scan` splits the text into tokens, `parse` builds the tree, and `errors` has the diagnostics. `string` parses the
//! native syntax inside strings, such as `"${var.a}"`.

mod errors;
mod parse;
mod scan;
mod string;
#[cfg(test)]
mod tests;

use ashlar_diag::{Diag, Diags, FileId};

use crate::ast::{Body, ExprKind};

/// Parses a JSON configuration file.
pub(crate) fn parse(text: &str, file: FileId) -> (Body, Diags) {
    let (root, mut diags) = parse::value(text, file);
    let Some(root) = root else {
        return (Body::default(), diags);
    };

    if !matches!(root.kind, ExprKind::JsonObject(_) | ExprKind::Tuple { .. }) {
        let detail = "A JSON configuration file must contain an object or an array of objects.";
        diags.push(Diag::error("Root value must be object", detail).at(root.start()));
        return (Body::default(), diags);
    }
    (Body::from_json(root), diags)
}
