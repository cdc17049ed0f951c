//! Addresses written as references in `moved`, `removed` and `import` blocks.
//!
//! Behavior reference: Terraform `addrs/module_instance.go`, `parse_target.go`, `move_endpoint.go`, `remove_target.go`.

use std::sync::Arc;

use ashlar_addr::{InstanceKey, Mode, Module as ModuleAddr, Resource};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Literal, Step, Traversal};
use ashlar_value::Number;

use self::Token::{InvalidKey, Key, Word};
use crate::model::Endpoint;

const INVALID: &str = "Invalid address";
const OPERATOR: &str = "Invalid address operator";

/// Words that cannot begin a resource's address.
const RESERVED_WORDS: &[&str] = &[
    "arg",
    "count",
    "each",
    "lazy",
    "local",
    "module",
    "path",
    "self",
    "template",
    "terraform",
    "var",
];

/// A path of module calls, each with its instance key.
pub type ModuleSteps = Vec<(Arc<str>, InstanceKey)>;

/// Parses the target of an import to its module path, resource and instance key.
pub fn import_address(traversal: &Traversal) -> Result<(ModuleSteps, Resource, InstanceKey), Diags> {
    let target = parse_endpoint(traversal)?;
    let detail = "The import target is a module. Specify a resource instance instead.";
    let module_target_error = || Diag::error("Invalid import 'to' expression", detail).at(target.span);
    let (resource, key) = target.resource.ok_or_else(module_target_error)?;
    Ok((target.module, resource, key))
}

/// Parses the address of a module, a resource, or an instance of either.
pub(crate) fn parse_endpoint(traversal: &Traversal) -> Result<Endpoint, Diag> {
    let parts = tokenize(traversal);
    let span = traversal.span();

    let (module, rest) = split_calls(&parts)?;
    let (mode, rest) = match rest {
        [] => {
            return Ok(Endpoint {
                module,
                resource: None,
                span,
            });
        }
        [(Word("data"), _), rest @ ..] => (Mode::Data, rest),
        [(Word("ephemeral"), _), rest @ ..] => (Mode::Ephemeral, rest),
        [(Word("resource"), _), rest @ ..] => (Mode::Managed, rest),
        [(Word(word), start), ..] if RESERVED_WORDS.contains(word) => {
            let detail = format!(
                "A resource address cannot start with the reserved word {word:?}. If this is a resource \
                 type, add the prefix \"resource.\"."
            );
            return invalid(&detail, start.to(span.end_point()));
        }
        rest => (Mode::Managed, rest),
    };

    let (resource, rest) = split_resource(mode, rest, span)?;
    let key = match rest {
        [] => Ok(InstanceKey::None),
        [(Key(key), _)] => Ok(key.clone()),
        [(InvalidKey, span)] => invalid("An instance key must be a string or a whole number.", *span),
        [(Word(_), span)] => invalid(
            "Only an instance key in brackets can follow the resource name.",
            *span,
        ),
        [_, (_, span), ..] => invalid(
            "The address must end with the resource name or instance key. Remove the remaining steps.",
            *span,
        ),
    };

    Ok(Endpoint {
        module,
        resource: Some((resource, key?)),
        span,
    })
}

/// Parses the `from` argument of a `removed` block: a module or a managed resource, without instance keys.
pub(crate) fn removed(traversal: &Traversal) -> Result<(ModuleAddr, Option<Resource>), Diag> {
    let parts = tokenize(traversal);
    let span = traversal.span();

    let (calls, rest) = split_calls(&parts)?;
    let module = ModuleAddr(calls.into_iter().map(|(name, _)| name).collect());
    let keyed = |noun: &str, (_, span): &Part<'_>| {
        let detail = format!(
            "A removed block applies to every instance of a {}. Remove the instance key.",
            noun.to_lowercase()
        );
        Err(Diag::error(format!("{noun} instance keys not allowed"), detail).at(*span))
    };

    let module_parts = &parts[..parts.len() - rest.len()];
    if let Some(key) = module_parts.iter().find(|part| matches!(part, (Key(_), _))) {
        return keyed("Module", key);
    }

    let (mode, rest) = match rest {
        [] => return Ok((module, None)),
        [(Word("data"), _), rest @ ..] => (Mode::Data, rest),
        rest => (Mode::Managed, rest),
    };

    match split_resource(mode, rest, span)? {
        (_, [extra, ..]) => keyed("Resource", extra),
        (resource, []) if mode == Mode::Managed => Ok((module, Some(resource))),
        _ => {
            let detail = "A removed block cannot refer to a data source. Delete the data block instead.";
            Err(Diag::error("Data source address not allowed", detail).at(span))
        }
    }
}

/// The root or a step of a traversal, in a form that patterns can match.
enum Token<'t> {
    Word(&'t str),
    Key(InstanceKey),
    InvalidKey,
}

/// A token with its source range.
type Part<'t> = (Token<'t>, Span);

fn tokenize(Traversal { root, steps }: &Traversal) -> Vec<Part<'_>> {
    let key = |literal: &Literal| match literal {
        Literal::String(text) => Some(InstanceKey::String(text.clone())),
        Literal::Number(text) => Number::parse(text)?.to_i64().map(InstanceKey::Int),
        Literal::Bool(_) | Literal::Null => None,
    };
    let steps = steps.iter().map(|step| match step {
        Step::Attr { name, span } => (Word(name), *span),
        Step::Index { key: literal, span } => (key(literal).map_or(InvalidKey, Key), *span),
    });
    [(Word(&root.name), root.span)].into_iter().chain(steps).collect()
}

/// Returns the leading module calls, and the parts after them.
fn split_calls<'p>(mut parts: &'p [Part<'p>]) -> Result<(ModuleSteps, &'p [Part<'p>]), Diag> {
    let mut calls = ModuleSteps::new();
    while let [(Word("module"), _), (Word(name), _), rest @ ..] = parts {
        let (key, rest) = match rest {
            [(Key(key), _), rest @ ..] => (key.clone(), rest),
            _ => (InstanceKey::None, rest),
        };
        calls.push((Arc::from(*name), key));
        parts = rest;
    }

    // Only a resource or the end of the address can follow the calls.
    let (detail, span) = match (calls.last(), parts) {
        (_, [(Word("module"), span)] | [(Word("module"), _), (_, span), ..]) => (
            "Expected a module name after \"module\", in the form module.NAME.",
            span,
        ),
        (_, [] | [(Word(_), _), ..]) => return Ok((calls, parts)),
        (Some((_, InstanceKey::None)), [(_, span), ..]) => {
            ("A module instance key must be a string or a whole number.", span)
        }
        (_, [(_, span), ..]) => ("Expected a dot and a name after the module address.", span),
    };
    Err(Diag::error(OPERATOR, detail).at(*span))
}

/// Returns the leading `TYPE.NAME`, and the parts after it. `whole` is the range of the address.
fn split_resource<'p>(
    mode: Mode,
    parts: &'p [Part<'p>],
    whole: Span,
) -> Result<(Resource, &'p [Part<'p>]), Diag> {
    const INCOMPLETE: &str = "Expected a resource address in the form TYPE.NAME.";
    match parts {
        [(Word(kind), _), (Word(name), _), rest @ ..] => Ok((Resource::new(mode, *kind, *name), rest)),
        [(Word(_), _), (_, span), ..] => invalid("Expected a resource name.", *span),
        [(_, span), _, ..] => invalid("Expected a resource type.", *span),
        [(_, span)] => invalid(INCOMPLETE, *span),
        [] => invalid(INCOMPLETE, whole),
    }
}

fn invalid<T>(detail: &str, span: Span) -> Result<T, Diag> {
    Err(Diag::error(INVALID, detail).at(span))
}
