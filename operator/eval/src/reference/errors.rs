//! The errors that scopes return for invalid references. Their summaries and source ranges match Terraform's.
//!
//! Behavior reference: Terraform `terraform/evaluate.go`, `terraform/evaluate_valid.go`, `configschema/validate_traversal.go`.

use ashlar_addr::{InstanceKey, Mode, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_syntax::{Expr, Literal, Step, is_identifier};
use ashlar_value::{
    Value,
    schema::{self, NestedBlock, Nesting},
};

use super::{Reference, Subject, find::references};
use crate::access;
use crate::suggest::{did_you_mean, suggest};

fn error_at(summary: &'static str, detail: impl Into<String>, reference: &Reference<'_>) -> Diag {
    Diag::error(summary, detail).at(reference.span)
}

/// The error for an undeclared input variable.
pub fn variable<'n>(reference: &Reference<'_>, name: &str, known: impl IntoIterator<Item = &'n str>) -> Diag {
    let suggestion = match suggest(name, known) {
        Some(suggestion) => format!(" Did you mean {suggestion:?}?"),
        None => format!(" Declare it with a variable {name:?} block."),
    };
    let detail = format!("The variable {name:?} is not declared in this module.{suggestion}");
    error_at("Reference to undeclared input variable", detail, reference)
}

/// The error for an undeclared local value.
pub fn local<'n>(reference: &Reference<'_>, name: &str, known: impl IntoIterator<Item = &'n str>) -> Diag {
    let detail = format!(
        "The local value {name:?} is not declared in this module.{}",
        did_you_mean(name, known)
    );
    error_at("Reference to undeclared local value", detail, reference)
}

/// Reports each reference from a local value to itself.
pub fn self_referencing_local(name: &str, expr: &Expr) -> Diags {
    let is_self_reference =
        |reference: &Reference<'_>| matches!(&reference.subject, Subject::Local(named) if &**named == name);
    let (references, _) = references(expr);
    references
        .iter()
        .filter(|reference| is_self_reference(reference))
        .map(|reference| {
            let detail = format!("The expression for local.{name} cannot refer to itself.");
            error_at("Self-referencing local value", detail, reference).within(expr.span)
        })
        .collect()
}

/// The error for an undeclared module call.
pub fn module<'n>(reference: &Reference<'_>, name: &str, known: impl IntoIterator<Item = &'n str>) -> Diag {
    let detail = format!(
        "The module call {name:?} is not declared in this module.{}",
        did_you_mean(name, known)
    );
    error_at("Reference to undeclared module", detail, reference)
}

/// The error for an undeclared resource. `has_data_source` indicates a data source with the same type and name.
pub fn resource(reference: &Reference<'_>, resource: &Resource, has_data_source: bool) -> Diag {
    let noun = match resource.mode {
        Mode::Managed => "managed resource",
        Mode::Data => "data resource",
        Mode::Ephemeral => "ephemeral resource",
        Mode::List => "list resource",
    };
    let suggestion = if has_data_source && resource.mode == Mode::Managed {
        format!(" Did you mean data.{}.{}?", resource.kind, resource.name)
    } else {
        String::new()
    };
    let detail = format!(
        "The {noun} {:?} {:?} is not declared in this module.{suggestion}",
        &*resource.kind, &*resource.name
    );
    error_at("Reference to undeclared resource", detail, reference)
}

/// The error for an undeclared list resource.
pub fn list_resource(reference: &Reference<'_>, kind: &str, name: &str) -> Diag {
    let detail = format!("The list resource {kind:?} {name:?} is not declared in this module.");
    error_at("Reference to undeclared resource", detail, reference)
}

/// How a resource is repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repetition {
    /// The resource has one instance.
    Single,
    /// The resource sets `count`.
    Count,
    /// The resource sets `for_each`.
    ForEach,
}

/// Reports an instance key on a single resource, or an attribute access without a key on a repeated one.
pub fn instance_key(reference: &Reference<'_>, resource: &Resource, repetition: Repetition) -> Option<Diag> {
    let keyed = reference.key != InstanceKey::None;
    let (keyword, example) = match repetition {
        Repetition::Single if keyed => {
            let detail = format!(
                "{resource} does not use count or for_each, so it has no instance keys. Remove the index."
            );
            return Some(error_at("Unexpected resource instance key", detail, reference));
        }
        Repetition::Single => return None,
        Repetition::Count => ("count", "0"),
        Repetition::ForEach => ("for_each", "\"KEY\""),
    };
    (!keyed && !reference.remaining.is_empty()).then(|| {
        let detail = format!(
            "{resource} uses {keyword}. Select an instance before reading an attribute, \
            as in {resource}[{example}]."
        );
        error_at("Missing resource instance key", detail, reference)
    })
}

/// Reports an attribute other than `count.index`, or the use of `count` where it is not available.
pub fn count(reference: &Reference<'_>, name: &str, is_available: bool) -> Option<Diag> {
    if name != "index" {
        let detail = format!("The count object has no attribute {name:?}. Use count.index.");
        Some(error_at("Invalid \"count\" attribute", detail, reference))
    } else if !is_available {
        let detail = "The count object is available only in blocks that set the count argument.";
        let summary = "Reference to \"count\" in non-counted context";
        Some(error_at(summary, detail, reference))
    } else {
        None
    }
}

/// Reports an attribute other than `each.key` and `each.value`, or the use of `each` where it is not available.
pub fn each(reference: &Reference<'_>, name: &str, is_available: bool) -> Option<Diag> {
    match name {
        "key" | "value" if is_available => None,
        "key" => {
            let detail = "The each object is available only in blocks that set the for_each argument.";
            let summary = "Reference to \"each\" in context without for_each";
            Some(error_at(summary, detail, reference))
        }
        "value" => {
            let detail = "each.value is available only in blocks that set for_each, and not in the \
                for_each expression itself.";
            let summary = "each.value cannot be used in this context";
            Some(error_at(summary, detail, reference))
        }
        _ => {
            let detail = format!("The each object has no attribute {name:?}. Use each.key or each.value.");
            Some(error_at("Invalid \"each\" attribute", detail, reference))
        }
    }
}

/// The error for an unsupported attribute of `path`.
pub fn path(reference: &Reference<'_>, name: &str) -> Diag {
    let suggestion = did_you_mean(name, ["cwd", "module", "root"]);
    let detail = format!(
        "The path object has no attribute {name:?}. Use path.cwd, path.module or path.root.{suggestion}"
    );
    error_at("Invalid \"path\" attribute", detail, reference)
}

/// The error for an unsupported attribute of `terraform`.
pub fn terraform(reference: &Reference<'_>, name: &str) -> Diag {
    let reason = if name == "env" {
        " terraform.env was renamed to terraform.workspace."
    } else {
        ""
    };
    let detail = format!(
        "The terraform object has no attribute {name:?}. Use terraform.workspace or terraform.applying.{reason}"
    );
    error_at("Invalid \"terraform\" attribute", detail, reference)
}

/// The error for `self` or `caller` in a block that does not define it.
pub fn invalid_self(reference: &Reference<'_>) -> Diag {
    let keyword = &*reference.traversal.root.name;
    let detail = match keyword {
        "caller" => "The caller object is available only in the configuration of an action.",
        _ => "The self object is available only in provisioner, connection and postcondition blocks.",
    };
    Diag::error(format!("Invalid {keyword:?} reference"), detail).at(reference.span)
}

/// The error for a reference to an action outside an `actions` list.
pub fn action(reference: &Reference<'_>) -> Diag {
    let detail = "An action can be referenced only in the actions list of an action_trigger block.";
    error_at("Invalid reference", detail, reference)
}

/// Reports the first step of a reference that the schema of the instance does not allow.
pub fn steps(steps: &[Step], schema: &schema::Block) -> Diags {
    let end = steps.iter().try_fold(Position::Block(schema), Position::advance);
    end.err().into_iter().collect()
}

/// The part of a schema that a reference has reached.
enum Position<'s> {
    Block(&'s schema::Block),
    /// A list, set or map of nested blocks, with their type name.
    Blocks(&'s str, &'s NestedBlock),
    /// An attribute or a part of one, as an unknown value of its type.
    Attribute(Value),
}

impl<'s> Position<'s> {
    fn advance(self, step: &Step) -> Result<Self, Diag> {
        let (summary, detail) = match (self, step) {
            (Self::Attribute(value), _) => return access::step(&value, step).map(Self::Attribute),
            (Self::Block(block), Step::Attr { name, .. }) => {
                if let Some(member) = Self::member(block, name) {
                    return Ok(member);
                }
                let known = block.attributes.keys().chain(block.blocks.keys());
                let suggestion = did_you_mean(name, known.map(|known| &**known));
                let detail = format!("This object has no argument, block or attribute {name:?}.{suggestion}");
                ("Unsupported attribute", detail)
            }
            (Self::Block(_), Step::Index { key, .. }) => {
                let suggestion = match key {
                    Literal::String(name) if is_identifier(name) => format!(" Use .{name} instead."),
                    _ => String::new(),
                };
                let detail = format!(
                    "This object cannot be indexed. Its attributes are selected with a period.{suggestion}"
                );
                ("Invalid index operation", detail)
            }
            (Self::Blocks(kind, nested), _) if nested.nesting == Nesting::Set => {
                let detail = format!(
                    "The {kind:?} blocks form a set, which cannot be indexed. Filter them instead, as in \
                     [for item in SET : item if CONDITION]."
                );
                ("Cannot index a set value", detail)
            }
            (Self::Blocks(kind, nested), Step::Attr { .. }) if nested.nesting == Nesting::List => {
                let detail =
                    format!("The {kind:?} blocks form a list. Select one by index first, as in {kind}[0].");
                ("Invalid operation", detail)
            }
            (Self::Blocks(_, nested), _) => return Ok(Self::Block(&nested.block)),
        };
        Err(Diag::error(summary, detail).at(step.span()))
    }

    fn member(block: &'s schema::Block, name: &str) -> Option<Self> {
        match (block.attributes.get(name), block.blocks.get_key_value(name)) {
            (Some(attribute), _) => Some(Self::Attribute(Value::unknown(attribute.ty()))),
            (_, Some((_, nested))) if nested.nesting.is_one() => Some(Self::Block(&nested.block)),
            (_, blocks) => blocks.map(|(kind, nested)| Self::Blocks(kind, nested)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Repetition, instance_key, steps};
    use crate::{
        Reference,
        fixture::{expr, summarize},
        traversals,
    };
    use ashlar_diag::Diags;
    use ashlar_value::{
        Type,
        schema::{Attribute, AttributeType, Block, NestedBlock, Nesting},
    };

    fn check(text: &str, repetition: Repetition, expected: &[&str]) {
        let attribute = Attribute {
            ty: AttributeType::Plain(Type::list(Type::String)),
            required: false,
            optional: true,
            computed: false,
            sensitive: false,
            write_only: false,
            deprecated: None,
        };
        let inner = Block {
            attributes: [("a".into(), attribute)].into(),
            ..Block::default()
        };
        let nested = |nesting| NestedBlock {
            nesting,
            block: inner.clone(),
            min_items: 0,
            max_items: 0,
        };
        let blocks = [
            ("list".into(), nested(Nesting::List)),
            ("set".into(), nested(Nesting::Set)),
        ]
        .into();
        let schema = Block {
            blocks,
            ..inner.clone()
        };
        let expr = expr(text);
        let reference = Reference::parse(traversals(&expr)[0]).unwrap().unwrap();
        let crate::Subject::Resource(resource) = &reference.subject else {
            panic!("{text}")
        };
        let key = instance_key(&reference, resource, repetition);
        let diags: Diags = key
            .into_iter()
            .chain(steps(reference.remaining, &schema))
            .collect();
        assert_eq!(summarize(&diags, text), expected, "{text}");
    }

    #[test]
    fn instance_keys_fit_the_repetition() {
        check("t.n.a", Repetition::Single, &[]);
        check(
            "t.n[0].a",
            Repetition::Single,
            &["Unexpected resource instance key @ t.n[0]"],
        );
        check(
            "t.n.a",
            Repetition::Count,
            &["Missing resource instance key @ t.n"],
        );
        check("t.n", Repetition::ForEach, &[]);
    }

    #[test]
    fn steps_follow_the_schema() {
        check("t.n.a[0]", Repetition::Single, &[]);
        check("t.n.a.x", Repetition::Single, &["Unsupported attribute @ .x"]);
        check("t.n.b", Repetition::Single, &["Unsupported attribute @ .b"]);
        check("t.n.list[0].a", Repetition::Single, &[]);
        check("t.n.list.a", Repetition::Single, &["Invalid operation @ .a"]);
        check(
            "t.n.set[0]",
            Repetition::Single,
            &["Cannot index a set value @ [0]"],
        );
    }
}
