//! Addresses written as references in `moved`, `removed` and `import` blocks.
//!
//! Behavior reference: Terraform `addrs/module_instance.go`, `parse_target.go`, `move_endpoint.go`, `remove_target.go`.

use std::sync::Arc;

use ashlar_addr::{InstanceKey, Mode, Module as ModuleAddr, Resource};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Literal, Step, Traversal};
use ashlar_value::Number;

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

/// One name or key of an address.
struct Segment<'t> {
    name: Option<&'t Arc<str>>,
    key: Option<&'t Literal>,
    span: Span,
}

fn segments(traversal: &Traversal) -> Vec<Segment<'_>> {
    let root = Segment {
        name: Some(&traversal.root.name),
        key: None,
        span: traversal.root.span,
    };
    let steps = traversal.steps.iter().map(|step| match step {
        Step::Attr { name, span } => Segment {
            name: Some(name),
            key: None,
            span: *span,
        },
        Step::Index { key, span } => Segment {
            name: None,
            key: Some(key),
            span: *span,
        },
    });
    std::iter::once(root).chain(steps).collect()
}

fn error_at(summary: &'static str, detail: &str, span: Span) -> Diag {
    Diag::error(summary, detail).at(span)
}

/// The source range of the remaining segments, or `whole` if there are none.
fn remaining_span(rest: &[Segment<'_>], whole: Span) -> Span {
    match (rest.first(), rest.last()) {
        (Some(first), Some(last)) => first.span.to(last.span),
        _ => whole,
    }
}

fn key(literal: &Literal) -> Option<InstanceKey> {
    match literal {
        Literal::String(text) => Some(InstanceKey::String(text.clone())),
        Literal::Number(text) => Number::parse(text)?.to_i64().map(InstanceKey::Int),
        Literal::Bool(_) | Literal::Null => None,
    }
}

/// A path of module calls, each with its instance key.
pub type ModuleSteps = Vec<(Arc<str>, InstanceKey)>;

/// Consumes the leading `module.NAME` and `module.NAME[KEY]` steps.
fn module_steps<'p, 't>(mut rest: &'p [Segment<'t>]) -> Result<(ModuleSteps, &'p [Segment<'t>]), Diag> {
    const NAME: &str = "Expected a module name after \"module\", in the form module.NAME.";
    let mut steps = ModuleSteps::new();
    loop {
        let (name, instance, tail) = match rest {
            [Segment { name: None, span, .. }, ..] => {
                let detail = "Expected a dot and a name after the module address.";
                return Err(error_at(OPERATOR, detail, *span));
            }
            [] => return Ok((steps, rest)),
            [Segment { name: Some(word), .. }, ..] if &***word != "module" => return Ok((steps, rest)),
            [bad] | [_, bad @ Segment { name: None, .. }, ..] => {
                return Err(error_at(OPERATOR, NAME, bad.span));
            }
            [
                _,
                Segment { name: Some(name), .. },
                Segment {
                    key: Some(literal),
                    span,
                    ..
                },
                tail @ ..,
            ] => {
                let detail = "A module instance key must be a string or a whole number.";
                let key = key(literal).ok_or_else(|| error_at(OPERATOR, detail, *span))?;
                (name, key, tail)
            }
            [_, Segment { name: Some(name), .. }, tail @ ..] => (name, InstanceKey::None, tail),
        };
        steps.push((Arc::clone(name), instance));
        rest = tail;
    }
}

/// Consumes the type and name of a resource.
fn type_and_name<'p, 't>(
    rest: &'p [Segment<'t>],
    mode: Mode,
    whole: Span,
) -> Result<(Resource, &'p [Segment<'t>]), Diag> {
    let [kind, name, tail @ ..] = rest else {
        let detail = "Expected a resource address in the form TYPE.NAME.";
        return Err(error_at(INVALID, detail, remaining_span(rest, whole)));
    };
    let kind = kind
        .name
        .ok_or_else(|| error_at(INVALID, "Expected a resource type.", kind.span))?;
    let name = name
        .name
        .ok_or_else(|| error_at(INVALID, "Expected a resource name.", name.span))?;
    Ok((Resource::new(mode, kind.clone(), name.clone()), tail))
}

/// Parses the address of a resource or a resource instance.
fn instance(rest: &[Segment<'_>], whole: Span) -> Result<(Resource, InstanceKey), Diag> {
    let word = rest
        .first()
        .and_then(|segment| segment.name)
        .map_or("", |word| &**word);
    let (mode, prefixed) = match word {
        "data" => (Mode::Data, true),
        "ephemeral" => (Mode::Ephemeral, true),
        "resource" => (Mode::Managed, true),
        reserved if RESERVED_WORDS.contains(&reserved) => {
            let detail = format!(
                "A resource address cannot start with the reserved word {reserved:?}. If this is a \
                 resource type, add the prefix \"resource.\"."
            );
            return Err(error_at(INVALID, &detail, remaining_span(rest, whole)));
        }
        _ => (Mode::Managed, false),
    };
    let (resource, tail) = type_and_name(if prefixed { &rest[1..] } else { rest }, mode, whole)?;
    let (segment, detail) = match tail {
        [] => return Ok((resource, InstanceKey::None)),
        [last] => match last.key.map(key) {
            Some(Some(key)) => return Ok((resource, key)),
            Some(None) => (last, "An instance key must be a string or a whole number."),
            None => (
                last,
                "Only an instance key in brackets can follow the resource name.",
            ),
        },
        [_, extra, ..] => (
            extra,
            "The address must end with the resource name or instance key. Remove the remaining steps.",
        ),
    };
    Err(error_at(INVALID, detail, segment.span))
}

/// Parses the target of an import to its module path, resource and instance key.
pub fn import_address(traversal: &Traversal) -> Result<(ModuleSteps, Resource, InstanceKey), Diags> {
    let endpoint = endpoint(traversal)?;
    let Some((resource, key)) = endpoint.resource else {
        let detail = "The import target is a module. Specify a resource instance instead.";
        return Err(error_at("Invalid import 'to' expression", detail, endpoint.span).into());
    };
    Ok((endpoint.module, resource, key))
}

/// Parses the address of a module, a resource, or an instance of either.
pub(crate) fn endpoint(traversal: &Traversal) -> Result<Endpoint, Diag> {
    let segments = segments(traversal);
    let span = traversal.span();
    let (module, rest) = module_steps(&segments)?;
    let resource = if rest.is_empty() {
        None
    } else {
        Some(instance(rest, span)?)
    };
    Ok(Endpoint {
        module,
        resource,
        span,
    })
}

/// Parses the `from` address of a `removed` block. Without a resource, it refers to a whole module.
pub(crate) fn removed(traversal: &Traversal) -> Result<(ModuleAddr, Option<Resource>), Diag> {
    let segments = segments(traversal);
    let span = traversal.span();
    let (calls, rest) = module_steps(&segments)?;
    let module_length = segments.len() - rest.len();
    let keyed = segments
        .iter()
        .take(module_length)
        .find(|segment| segment.key.is_some());
    if let Some(segment) = keyed {
        let detail = "A removed block applies to every instance of a module. Remove the instance key.";
        return Err(error_at("Module instance keys not allowed", detail, segment.span));
    }
    let module = ModuleAddr(calls.into_iter().map(|(name, _)| name).collect());
    if rest.is_empty() {
        return Ok((module, None));
    }
    let is_data = rest
        .first()
        .and_then(|segment| segment.name)
        .is_some_and(|word| &**word == "data");
    let mode = if is_data { Mode::Data } else { Mode::Managed };
    let (resource, tail) = type_and_name(if is_data { &rest[1..] } else { rest }, mode, span)?;
    if let Some(extra) = tail.first() {
        let detail = "A removed block applies to every instance of a resource. Remove the instance key.";
        return Err(error_at("Resource instance keys not allowed", detail, extra.span));
    }
    if is_data {
        let detail = "A removed block cannot refer to a data source. Delete the data block instead.";
        return Err(error_at("Data source address not allowed", detail, span));
    }
    Ok((module, Some(resource)))
}

/// Parses the target of an import, ignoring its instance keys.
pub(crate) fn target(traversal: &Traversal) -> Result<(ModuleAddr, Resource), Diag> {
    let endpoint = endpoint(traversal)?;
    let module = ModuleAddr(endpoint.module.iter().map(|(name, _)| name.clone()).collect());
    match endpoint.resource {
        Some((resource, _)) => Ok((module, resource)),
        None => {
            let detail =
                "Expected the address of a resource instance, such as TYPE.NAME or module.NAME.TYPE.NAME.";
            Err(error_at(INVALID, detail, endpoint.span))
        }
    }
}
