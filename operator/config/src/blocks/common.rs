//! Helpers for the names, constants and meta-arguments that several block types share.
//!
//! Behavior reference: Terraform `configs/resource.go`, `depends_on.go`.

use std::{fmt::Display, sync::Arc};

use ashlar_addr::{InstanceKey, LocalProvider, Module as ModuleAddr, Provider, ProviderConfig};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Reference, decode_constant};
use ashlar_syntax::{Attribute, Block, Body, Expr, ExprKind, Ident, Step, is_identifier};
use ashlar_value::{Dialect, Type};

use crate::model::{DependsOn, ProviderRef};
use crate::parse::{provider_name, static_expr};

pub(super) const NAME_RULES: &str =
    "Use only letters, digits, underscores and hyphens in a name, and start it with a letter or underscore.";

pub(super) fn check_name(name: &Ident, summary: &'static str, diags: &mut Diags) {
    if !is_identifier(&name.name) {
        diags.push(Diag::error(summary, NAME_RULES).at(name.span));
    }
}

pub(super) fn declared_twice(object: impl Display) -> String {
    format!("{object} is declared twice in this module. Rename or remove one of the declarations.")
}

pub(super) fn duplicate_lifecycle(block: &Block) -> Diag {
    let detail = "Only one lifecycle block is allowed here. Merge the blocks.";
    Diag::error("Duplicate lifecycle block", detail).at(block.header())
}

pub(super) fn constant_bool(expr: &Expr, diags: &mut Diags) -> Option<bool> {
    decode_constant(expr, &Type::Bool, diags)?.as_bool()
}

pub(super) fn constant_string(expr: &Expr, diags: &mut Diags) -> Option<Arc<str>> {
    decode_constant(expr, &Type::String, diags)?.as_str().cloned()
}

/// A placeholder address, which is replaced once the whole tree is loaded.
pub(super) fn unresolved_provider(local: &LocalProvider) -> ProviderConfig {
    ProviderConfig {
        module: ModuleAddr::root(),
        provider: Provider::implied(&local.name),
        alias: local.alias.clone(),
        key: InstanceKey::None,
    }
}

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
    let (first, last) = (names.first()?.span, names.last()?.span);
    if names.len() < 2 {
        return None;
    }
    let span = match dialect {
        Dialect::Terraform => last,
        // OpenTofu's range covers all the conflicting names.
        Dialect::OpenTofu => names.iter().fold(first, |span, name| span.to(name.span)),
    };
    names.sort_by(|a, b| a.name.cmp(&b.name));
    let names: Vec<String> = names.iter().map(|name| format!("\"{}\"", name.name)).collect();
    let list = match &*names {
        [one, other] => format!("{one} and {other}"),
        names => names
            .join(", ")
            .replacen(", \"for_each\"", ", and \"for_each\"", 1),
    };
    let detail = "These arguments cannot be used together. Remove all but one of them.";
    Some(Diag::error(format!("Invalid combination of {list}"), detail).at(span))
}

/// Merges the escaping block `_` into the body, and reports the other `special` blocks as reserved. `parent` is the
/// type of the enclosing block.
pub(crate) fn merge_special_blocks(body: Body, special: Vec<Block>, parent: &str, diags: &mut Diags) -> Body {
    let (escapes, reserved): (Vec<_>, Vec<_>) =
        special.into_iter().partition(|block| &*block.kind.name == "_");
    for block in reserved {
        let detail = format!(
            "The block type {:?} is reserved and cannot be used here.",
            &*block.kind.name
        );
        let summary = format!("Reserved block type name in {parent} block");
        diags.push(Diag::error(summary, detail).at(block.kind.span));
    }
    merge_escaped(body, escapes, diags)
}

/// Merges the first escaping block into the body, and reports any other.
pub(crate) fn merge_escaped(mut body: Body, escapes: Vec<Block>, diags: &mut Diags) -> Body {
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
    match (&mut body.unread, block.body.unread) {
        (Some(unread), Some(escaped)) => unread.append(*escaped),
        (unread, escaped) => *unread = unread.take().or(escaped),
    }
    body
}

/// Returns the entries of `depends_on`, and the errors for malformed references, which validation reports later.
pub(crate) fn depends_on(attribute: &Attribute, diags: &mut Diags) -> (Vec<DependsOn>, Diags) {
    let mut entries = Vec::new();
    let mut errors = Diags::new();
    for item in static_expr::list_items(&attribute.expr, diags) {
        let Some(traversal) = static_expr::reference(item, diags) else {
            continue;
        };
        if &*traversal.root.name == "action" {
            let detail =
                "depends_on cannot refer to an action. Refer to the resource that triggers it instead.";
            diags.push(Diag::error("Invalid depends_on Action Reference", detail).at(item.span));
            continue;
        }
        match Reference::parse(&traversal) {
            Ok(Some(reference)) => {
                let (subject, span) = (reference.subject.clone(), reference.span);
                entries.push(DependsOn {
                    subject,
                    span,
                    traversal,
                });
            }
            Ok(None) => {
                let detail = "Expected a resource name after the resource type, in the form TYPE.NAME.";
                errors.push(Diag::error("Invalid reference", detail).at(traversal.span()));
            }
            Err(diag) => errors.push(diag),
        }
    }
    (entries, errors)
}

/// Parses `NAME` or `NAME.ALIAS`, and in OpenTofu also `NAME.ALIAS[KEY]`.
pub(crate) fn provider_reference(expr: &Expr, dialect: Dialect, diags: &mut Diags) -> Option<ProviderRef> {
    const INVALID: &str = "Invalid provider configuration reference";
    let allows_key = dialect == Dialect::OpenTofu;
    let (address, mut key) = match &expr.kind {
        ExprKind::Index { collection, key, .. } if allows_key => (&**collection, Some((**key).clone())),
        _ => (expr, None),
    };
    let mut errors = Diags::new();
    let max_steps = if allows_key && key.is_none() { 2 } else { 1 };
    let parsed = static_expr::reference(address, &mut errors);
    let Some(mut traversal) = parsed.filter(|traversal| traversal.steps.len() <= max_steps) else {
        let detail = if static_expr::is_quoted(address) {
            "Remove the quotes from the provider reference."
        } else {
            "A provider reference must have the form NAME or NAME.ALIAS."
        };
        diags.push(Diag::error(INVALID, detail).at(address.span));
        return None;
    };
    diags.extend(errors);
    if let Some(diag) = provider_name::check_local_name(&traversal.root.name, traversal.root.span) {
        diags.push(diag);
        return None;
    }
    let whole = traversal.span();
    if let (2, Some(Step::Index { key: constant, .. })) = (traversal.steps.len(), traversal.steps.last()) {
        key = Some(Expr {
            kind: ExprKind::Literal(constant.clone()),
            span: whole,
        });
        traversal.steps.pop();
    }
    let mut steps = traversal.steps.iter();
    let alias = match steps.next() {
        None => None,
        Some(Step::Attr { name, .. }) => Some(name.clone()),
        Some(step) => {
            let detail = "Only an alias can follow the provider name, in the form NAME.ALIAS.";
            diags.push(Diag::error(INVALID, detail).at(step.span()));
            return None;
        }
    };
    if let Some(step) = steps.next() {
        let detail = "Only an instance key can follow the alias, in the form NAME.ALIAS[KEY].";
        diags.push(Diag::error(INVALID, detail).at(step.span()));
        return None;
    }
    if let (None, Some(_)) = (&alias, &key) {
        let detail = "A provider instance key requires an alias, in the form NAME.ALIAS[KEY].";
        diags.push(Diag::error(INVALID, detail).at(whole));
        return None;
    }
    Some(ProviderRef {
        span: traversal.root.span,
        key,
        local: LocalProvider {
            name: traversal.root.name,
            alias,
        },
    })
}
