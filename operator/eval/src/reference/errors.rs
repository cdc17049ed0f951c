//! The errors that scopes return for invalid references. Their summaries and source ranges match Terraform's.
//!
//! Behavior reference: Terraform `terraform/evaluate.go`, `terraform/evaluate_valid.go`, `configschema/validate_traversal.go`.

use ashlar_addr::{InstanceKey, Mode, Resource};
use ashlar_diag::{Diag, DiagKind, Diags};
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

/// Explains that `address` has no declaration. `block` is the type of block that would declare it.
fn undeclared(address: &str, block: &str, intended: Option<String>) -> String {
    let fix = intended.map_or_else(
        || format!("Correct the name, or declare it in a new {block} block."),
        |intended| format!("Did you mean {intended}?"),
    );
    format!("Cannot find {address} among this module's declarations. {fix}")
}

/// Like [`undeclared`], for an address of the form `root.name` whose name may be a misspelling of a known one.
fn undeclared_name<'n>(
    root: &str,
    name: &str,
    block: &str,
    known: impl IntoIterator<Item = &'n str>,
) -> String {
    let address = |name: &str| format!("{root}.{name}");
    undeclared(&address(name), block, suggest(name, known).map(address))
}

/// The error for an undeclared input variable.
pub fn variable<'n>(reference: &Reference<'_>, name: &str, known: impl IntoIterator<Item = &'n str>) -> Diag {
    let detail = undeclared_name("var", name, "variable", known);
    error_at("Reference to undeclared input variable", detail, reference)
}

/// The error for an undeclared local value.
pub fn local<'n>(reference: &Reference<'_>, name: &str, known: impl IntoIterator<Item = &'n str>) -> Diag {
    let detail = undeclared_name("local", name, "locals", known);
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
            error_at("Self-referencing local value", detail, reference).with_context(expr.span)
        })
        .collect()
}

/// The error for an undeclared module call.
pub fn module<'n>(reference: &Reference<'_>, name: &str, known: impl IntoIterator<Item = &'n str>) -> Diag {
    let detail = undeclared_name("module", name, "module", known);
    error_at("Reference to undeclared module", detail, reference)
}

/// The error for an undeclared resource. `has_data_source` indicates a data source with the same type and name.
pub fn resource(reference: &Reference<'_>, resource: &Resource, has_data_source: bool) -> Diag {
    let block = match resource.mode {
        Mode::Managed => "resource",
        mode => mode.as_str(),
    };

    let data_source = || Resource::new(Mode::Data, resource.kind.clone(), resource.name.clone()).to_string();
    // A data source is no substitute for an ephemeral resource, because its result is stored.
    let alternative = (has_data_source && resource.mode == Mode::Managed).then(data_source);
    let detail = undeclared(&resource.to_string(), block, alternative);
    error_at("Reference to undeclared resource", detail, reference)
}

/// The error for an undeclared list resource.
pub fn list_resource(reference: &Reference<'_>, kind: &str, name: &str) -> Diag {
    resource(reference, &Resource::new(Mode::List, kind, name), false)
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

    if keyed || reference.remaining.is_empty() {
        return None;
    }
    let detail = format!(
        "{resource} uses {keyword}. Select an instance before reading an attribute, \
         as in {resource}[{example}]."
    );
    Some(error_at("Missing resource instance key", detail, reference))
}

/// Explains that `name` is not one of the fixed attributes of the built-in object `root`.
fn unexpected_attribute(root: &str, name: &str, attributes: &[&str]) -> String {
    let expected: Vec<_> = attributes
        .iter()
        .map(|attribute| format!("{root}.{attribute}"))
        .collect();
    format!("Expected {}, but found {root}.{name}.", expected.join(" or "))
}

/// Reports an attribute other than `count.index`, or the use of `count` where it is not available.
pub fn count(reference: &Reference<'_>, name: &str, is_available: bool) -> Option<Diag> {
    if name != "index" {
        let detail = unexpected_attribute("count", name, &["index"]);
        Some(error_at("Invalid \"count\" attribute", detail, reference))
    } else if !is_available {
        let detail = "Set count on the enclosing resource or module block, or remove count.index, which has no value here.";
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
            let detail = "Set for_each on the enclosing block, or remove each.key, which has no value here.";
            let summary = "Reference to \"each\" in context without for_each";
            Some(error_at(summary, detail, reference))
        }
        "value" => {
            let detail = "Set for_each on the enclosing block, or remove each.value, which has no value here. \
                The for_each expression cannot read its own elements.";
            let summary = "each.value cannot be used in this context";
            Some(error_at(summary, detail, reference))
        }
        _ => {
            let detail = unexpected_attribute("each", name, &["key", "value"]);
            Some(error_at("Invalid \"each\" attribute", detail, reference))
        }
    }
}

/// The error for an unsupported attribute of `path`.
pub fn path(reference: &Reference<'_>, name: &str) -> Diag {
    let attributes = ["cwd", "module", "root"];
    let detail = unexpected_attribute("path", name, &attributes) + did_you_mean(name, attributes).as_str();
    error_at("Invalid \"path\" attribute", detail, reference)
}

/// The error for an unsupported attribute of `terraform`.
pub fn terraform(reference: &Reference<'_>, name: &str) -> Diag {
    let mut detail = unexpected_attribute("terraform", name, &["workspace", "applying"]);
    if name == "env" {
        detail.push_str(" Replace this obsolete name with terraform.workspace.");
    }
    error_at("Invalid \"terraform\" attribute", detail, reference)
}

/// The error for `self` or `caller` in a block that does not define it.
pub fn invalid_self(reference: &Reference<'_>) -> Diag {
    let (kind, detail) = match &*reference.traversal.root.name {
        "caller" => (
            DiagKind::InvalidCaller,
            "Nothing defines caller here. Use it in the config block of an action that an action_trigger lists.",
        ),
        _ => (
            DiagKind::InvalidSelf,
            "Nothing defines self here. Name the object explicitly, or move the expression into a \
             provisioner, connection or postcondition block.",
        ),
    };
    Diag::error(kind, detail).at(reference.span)
}

/// The error for a reference to an action outside an `actions` list.
pub fn action(reference: &Reference<'_>) -> Diag {
    let detail =
        "Expected a value, but found an action. To run it, add it to actions in an action_trigger block.";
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
                let detail = format!("Cannot find {name:?} in the schema of this object.{suggestion}");
                ("Unsupported attribute", detail)
            }
            (Self::Block(_), Step::Index { key, .. }) => {
                let suggestion = match key {
                    Literal::String(name) if is_identifier(name) => format!(" Write .{name} here."),
                    _ => String::new(),
                };
                let detail =
                    format!("Expected a period and an attribute name, but found an index.{suggestion}");
                ("Invalid index operation", detail)
            }
            (Self::Blocks(kind, nested), _) if nested.nesting == Nesting::Set => {
                let detail = format!(
                    "Use [for item in SET : item if CONDITION] to pick among the {kind:?} blocks. They are \
                     stored as a set, without positions or names."
                );
                ("Cannot index a set value", detail)
            }
            (Self::Blocks(kind, nested), Step::Attr { .. }) if nested.nesting == Nesting::List => {
                let detail = format!(
                    "Expected a position in the list of {kind:?} blocks, such as {kind}[0], but found an attribute name."
                );
                ("Invalid operation", detail)
            }
            (Self::Blocks(_, nested), _) => return Ok(Self::Block(&nested.block)),
        };
        Err(Diag::error(summary, detail).at(step.span()))
    }

    fn member(block: &'s schema::Block, name: &str) -> Option<Self> {
        if let Some(attribute) = block.attributes.get(name) {
            return Some(Self::Attribute(Value::unknown(attribute.ty())));
        }

        let (kind, nested) = block.blocks.get_key_value(name)?;
        if nested.nesting.is_one() {
            Some(Self::Block(&nested.block))
        } else {
            Some(Self::Blocks(kind, nested))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Repetition, instance_key, resource, steps, variable};
    use crate::{
        Reference,
        fixture::{expr, summarize},
        traversals,
    };
    use ashlar_addr::{Mode, Resource};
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
    fn undeclared_objects_are_named_with_a_fix() {
        let expr = expr("t.n");
        let reference = Reference::parse(traversals(&expr)[0]).unwrap().unwrap();
        let managed = Resource::new(Mode::Managed, "t", "n");
        for (error, address, fix) in [
            (
                variable(&reference, "nme", ["name"]),
                "var.nme",
                "Did you mean var.name?",
            ),
            (
                variable(&reference, "other", ["name"]),
                "var.other",
                "variable block",
            ),
            (
                resource(&reference, &managed, true),
                " t.n",
                "Did you mean data.t.n?",
            ),
            (resource(&reference, &managed, false), " t.n", "resource block"),
        ] {
            assert!(
                error.detail.contains(address) && error.detail.contains(fix),
                "{error}"
            );
        }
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
