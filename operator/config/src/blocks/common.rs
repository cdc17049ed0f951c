//! Helpers for the names, constants and meta-arguments that several block types share.
//!
//! Behavior reference: Terraform `configs/resource.go`, `depends_on.go`.

use std::{fmt::Display, sync::Arc};

use ashlar_addr::{InstanceKey, LocalProvider, Module as ModuleAddr, Provider, ProviderConfig};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::decode_constant;
use ashlar_syntax::{Attribute, Block, Body, Expr, Ident, is_identifier};
use ashlar_value::{Dialect, Type};

pub(super) const NAME_RULES: &str = "Expected an identifier, such as web_1 or db-main: a letter or \
    underscore, then any mix of letters, digits, underscores and hyphens.";

pub(super) fn check_name(name: &Ident, noun: &str, diags: &mut Diags) {
    if !is_identifier(&name.name) {
        diags.push(Diag::error(format!("Invalid {noun}"), NAME_RULES).at(name.span));
    }
}

pub(super) fn declared_twice(object: impl Display) -> String {
    format!("{object} is declared twice in this module. Rename or remove one of the declarations.")
}

pub(super) fn constant_bool(expr: &Expr, diags: &mut Diags) -> Option<bool> {
    decode_constant(expr, &Type::Bool, diags)?.as_bool()
}

pub(super) fn constant_string(expr: &Expr, diags: &mut Diags) -> Option<Arc<str>> {
    decode_constant(expr, &Type::String, diags)?.as_str().cloned()
}

/// Returns a placeholder for the absolute address of a provider configuration. The real address depends on the calling
/// modules, so `providers::resolve` sets it once the whole tree is loaded.
pub(super) fn unresolved_provider(local: &LocalProvider) -> ProviderConfig {
    ProviderConfig {
        module: ModuleAddr::root(),
        provider: Provider::implied(&local.name),
        alias: local.alias.clone(),
        key: InstanceKey::None,
    }
}

/// Returns an error unless the expression is the keyword of the `supported` language edition.
pub(super) fn check_edition(expr: &Expr, supported: &str) -> Option<Diag> {
    let (summary, detail) = match expr.keyword() {
        Some(edition) if edition == supported => return None,
        Some(_) => (
            "Unsupported language edition",
            format!("The only supported edition is {supported}."),
        ),
        None => (
            "Invalid language edition",
            format!("The edition must be an unquoted keyword, such as {supported}."),
        ),
    };
    Some(Diag::error(summary, detail).at(expr.span))
}

/// Reports a block that sets more than one of `count`, `for_each` and `enabled`.
pub(crate) fn conflicting_repetition(repetition: [Option<&Attribute>; 3], dialect: Dialect) -> Option<Diag> {
    let mut names: Vec<&Ident> = repetition
        .into_iter()
        .flatten()
        .map(|attribute| &attribute.name)
        .collect();
    let [first, .., last] = names[..] else {
        return None;
    };

    let span = match dialect {
        Dialect::Terraform => last.span,
        // OpenTofu's range covers all the conflicting names.
        Dialect::OpenTofu => names.iter().fold(first.span, |span, name| span.to(name.span)),
    };

    names.sort_by(|a, b| a.name.cmp(&b.name));
    let names: Vec<String> = names.iter().map(|name| format!("\"{}\"", name.name)).collect();
    let list = match &*names {
        [one, two, three] => format!("{one}, {two}, and {three}"),
        names => names.join(" and "),
    };
    let detail = "These arguments cannot be used together. Remove all but one of them.";
    Some(Diag::error(format!("Invalid combination of {list}"), detail).at(span))
}

/// Merges the escaping block `_` into the body, and reports the other `special` blocks as reserved. `parent` is the
/// type of the enclosing block.
///
/// The escaping block holds items whose names would otherwise be read as meta-arguments, such as `count`.
pub(crate) fn merge_special_blocks(body: Body, special: Vec<Block>, parent: &str, diags: &mut Diags) -> Body {
    let (escapes, reserved): (Vec<_>, Vec<_>) =
        special.into_iter().partition(|block| &*block.kind.name == "_");

    for block in reserved {
        let detail = format!(
            "Remove this {:?} block. The language sets that name aside for itself.",
            &*block.kind.name
        );
        let summary = format!("Reserved block type name in {parent} block");
        diags.push(Diag::error(summary, detail).at(block.kind.span));
    }

    merge_escaped(body, escapes, diags)
}

/// Merges the first escaping block into the body, and reports any other.
fn merge_escaped(mut body: Body, escapes: Vec<Block>, diags: &mut Diags) -> Body {
    let mut escapes = escapes.into_iter();
    let Some(block) = escapes.next() else { return body };
    for duplicate in escapes {
        let detail = "Only one escaping block (\"_\") is allowed here. Merge the blocks.";
        diags.push(Diag::error("Duplicate escaping block", detail).at(duplicate.header()));
    }

    for attribute in block.body.attributes {
        if body.attribute(&attribute.name.name).is_some() {
            let detail = format!(
                "Argument {:?} is set both inside and outside the escaping block (\"_\"). Remove one of them.",
                &*attribute.name.name
            );
            diags.push(Diag::error("Duplicate argument", detail).at(attribute.name.span));
        } else {
            body.attributes.push(attribute);
        }
    }

    body.blocks.extend(block.body.blocks);
    // A body in JSON syntax keeps its content in `unread` until it is decoded, so that content is merged too.
    match (&mut body.unread, block.body.unread) {
        (Some(unread), Some(escaped)) => unread.append(*escaped),
        (Some(_), None) => {}
        (None, escaped) => body.unread = escaped,
    }
    body
}
