//! Matches a body against the fixed structure of a built-in block.
//!
//! [`crate::validate_block`] does the same for a provider schema.
//!
//! Behavior reference: `Body.Content` and `JustAttributes` in HCL `hclsyntax` and `json`.

use std::{collections::BTreeSet, sync::Arc};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Attribute, Block, Body, Expr, Ident, PropertyKind};
use ashlar_value::{Type, schema};

use super::schemas::arguments_schema;
use crate::suggest::{did_you_mean, suggest};

/// The arguments and nested blocks that a built-in block accepts.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    /// Arguments that must be set.
    pub required: &'static [&'static str],
    /// Arguments that may be set.
    pub optional: &'static [&'static str],
    /// The nested block types, each with the names of its labels.
    pub blocks: &'static [(&'static str, &'static [&'static str])],
}

/// A body, divided into the items that match a [`Shape`] and the rest.
pub struct ShapeContent {
    /// The matching arguments.
    pub attributes: Vec<Attribute>,
    /// The matching blocks that have the correct number of labels.
    pub blocks: Vec<Block>,
    /// All other items.
    pub rest: Body,
}

impl ShapeContent {
    /// The names of the arguments that are set.
    pub fn names(&self) -> BTreeSet<Arc<str>> {
        self.attributes
            .iter()
            .map(|attribute| attribute.name.name.clone())
            .collect()
    }

    /// Removes and returns the argument with this name.
    pub fn take(&mut self, name: &str) -> Option<Attribute> {
        let index = self
            .attributes
            .iter()
            .position(|attribute| &*attribute.name.name == name)?;
        Some(self.attributes.swap_remove(index))
    }

    /// Removes the argument with this name and returns its expression.
    pub fn take_expr(&mut self, name: &str) -> Option<Expr> {
        self.take(name).map(|attribute| attribute.expr)
    }
}

impl Shape {
    fn arguments(&self) -> impl Iterator<Item = &'static str> {
        self.required.iter().chain(self.optional).copied()
    }

    /// A schema in which the arguments of this shape accept any type.
    pub(crate) fn schema(&self) -> schema::Block {
        let argument = |name: &str| (name.into(), Type::Dynamic, self.required.contains(&name));
        arguments_schema(self.arguments().map(argument))
    }

    fn item_kind(&self, name: &str) -> Option<PropertyKind<'static>> {
        if self.arguments().any(|argument| argument == name) {
            return Some(PropertyKind::Argument);
        }
        self.block_labels(name).map(PropertyKind::Blocks)
    }

    /// The names of the labels of a block type, or `None` if the shape does not have that type.
    fn block_labels(&self, kind: &str) -> Option<&'static [&'static str]> {
        let (_, labels) = self.blocks.iter().find(|(known, _)| *known == kind)?;
        Some(labels)
    }

    /// Extracts the matching items from a body, and allows others. `open` is the opening brace of the block.
    pub fn split(&self, body: Body, open: Option<Span>, diags: &mut Diags) -> ShapeContent {
        self.split_with_required(body, open, true, diags)
    }

    /// Like [`Shape::split`], but checks for required arguments only if `required` is true. Override files can omit
    /// them.
    pub fn split_with_required(
        &self,
        body: Body,
        open: Option<Span>,
        required: bool,
        diags: &mut Diags,
    ) -> ShapeContent {
        let missing_span = body.missing_item().or(open);
        let mut rest = body;
        let mut blocks = std::mem::take(&mut rest.blocks);
        let is_declared =
            |attribute: &mut Attribute| self.arguments().any(|name| name == &*attribute.name.name);
        let mut attributes: Vec<_> = rest.attributes.extract_if(.., is_declared).collect();

        // A JSON body has properties instead, which only the shape can classify.
        if let Some(unread) = rest.unread.take() {
            let reading = unread.decode(|name| self.item_kind(name));
            diags.extend(reading.faults);
            attributes = reading.attributes;
            blocks = reading.blocks;
            rest.unread = Some(Box::new(reading.rest));
        }

        if required {
            for name in self.required {
                if !attributes.iter().any(|attribute| &*attribute.name.name == *name) {
                    diags.push(missing_argument(name, missing_span));
                }
            }
        }

        let labels = |block: &Block| self.block_labels(&block.kind.name);
        rest.blocks = blocks.extract_if(.., |block| labels(block).is_none()).collect();
        blocks.retain(|block| labels(block).is_some_and(|labels| check_labels(block, labels, diags)));

        ShapeContent {
            attributes,
            blocks,
            rest,
        }
    }

    /// Like [`Shape::split`], but reports every other item as an error.
    pub fn content(&self, body: Body, open: Option<Span>, diags: &mut Diags) -> ShapeContent {
        self.content_with_required(body, open, true, diags)
    }

    /// Like [`Shape::content`], but checks for required arguments only if `required` is true.
    pub fn content_with_required(
        &self,
        body: Body,
        open: Option<Span>,
        required: bool,
        diags: &mut Diags,
    ) -> ShapeContent {
        let split = self.split_with_required(body, open, required, diags);
        let kinds = || self.blocks.iter().map(|(kind, _)| *kind);
        let is_set = |name: &str| split.attributes.iter().any(|set| &*set.name.name == name);
        let unset = || self.arguments().filter(|name| !is_set(name));

        for property in split.rest.unread.iter().flat_map(|unread| unread.properties()) {
            diags.push(extraneous_property(property, unset().chain(kinds())));
        }
        for attribute in &split.rest.attributes {
            let is_block = kinds().any(|kind| kind == &*attribute.name.name);
            diags.push(unsupported_argument(&attribute.name, unset(), is_block));
        }
        for block in &split.rest.blocks {
            let is_argument = self.arguments().any(|name| name == &*block.kind.name);
            diags.push(unsupported_block(&block.kind, kinds(), is_argument));
        }
        split
    }
}

/// Returns the arguments of a body that accepts any argument name but no blocks.
pub fn only_arguments(body: Body) -> (Vec<Attribute>, Diags) {
    if let Some(unread) = body.unread {
        let (attributes, errors) = unread.arguments();
        return (attributes, errors.into_iter().collect());
    }

    let errors = body.blocks.first().map(|block| {
        let summary = format!("Unexpected \"{}\" block", block.kind.name);
        let detail = "Expected only name = value arguments, but found a block. Rewrite it as an argument, or remove it.";
        Diag::error(summary, detail).at(block.kind.span)
    });
    (body.attributes, errors.into_iter().collect())
}

/// The error for a JSON property that is neither an argument nor a block. `known` lists the names to suggest.
pub(crate) fn extraneous_property<'n>(
    property: &Attribute,
    known: impl IntoIterator<Item = &'n str>,
) -> Diag {
    let name = &property.name;
    let suggestion = did_you_mean(&name.name, known);
    let detail = format!(
        "{:?} is not a supported argument or block type here.{suggestion}",
        &*name.name
    );
    Diag::error("Extraneous JSON object property", detail)
        .at(name.span)
        .with_context(property.span)
}

pub(crate) fn missing_argument(name: &str, subject: Option<Span>) -> Diag {
    let detail = format!("The required argument {name:?} is not set.");
    Diag {
        subject,
        ..Diag::error("Missing required argument", detail)
    }
}

/// Checks that the block has one label for each of `names`.
pub(crate) fn check_labels(block: &Block, names: &[&str], diags: &mut Diags) -> bool {
    let kind = &block.kind.name;
    let context = block.kind.span.to(block.open);
    let error = if let Some(extra) = block.labels.get(names.len()) {
        let expected = match names {
            [] => "no labels".to_owned(),
            names => format!("only these labels: {}", names.join(", ")),
        };
        let detail = format!("Remove this label: {kind} blocks take {expected}.");
        Diag::error(format!("Extraneous label for {kind}"), detail).at(extra.span)
    } else if let Some(missing) = names.get(block.labels.len()) {
        let detail = format!(
            "Add the missing label: {kind} blocks take these labels: {}.",
            names.join(", ")
        );
        Diag::error(format!("Missing {missing} for {kind}"), detail).at(block.open)
    } else {
        return true;
    };

    diags.push(error.with_context(context));
    false
}

/// The error for an unsupported argument. `known` lists the arguments that are not set yet.
pub(crate) fn unsupported_argument<'n>(
    name: &Ident,
    known: impl IntoIterator<Item = &'n str>,
    is_block: bool,
) -> Diag {
    let syntax = is_block.then_some("Write it as a block, without the equals sign.");
    let detail = unsupported_detail("argument", &name.name, known, syntax);
    Diag::error("Unsupported argument", detail).at(name.span)
}

/// The error for an unsupported block. `known` lists the supported block types.
pub(crate) fn unsupported_block<'n>(
    kind: &Ident,
    known: impl IntoIterator<Item = &'n str>,
    is_argument: bool,
) -> Diag {
    let syntax = is_argument.then_some("Write it as an argument, with an equals sign before the value.");
    let detail = unsupported_detail("block", &kind.name, known, syntax);
    Diag::error("Unsupported block type", detail).at(kind.span)
}

/// `syntax_fix` is set if the name is valid for the other kind of item. It takes precedence over a similar name.
fn unsupported_detail<'n>(
    item: &str,
    name: &str,
    known: impl IntoIterator<Item = &'n str>,
    syntax_fix: Option<&str>,
) -> String {
    let fix = if let Some(syntax_fix) = syntax_fix {
        syntax_fix.to_owned()
    } else if let Some(similar) = suggest(name, known) {
        format!("Did you mean {similar:?}?")
    } else {
        "Remove it, or check its name and location.".to_owned()
    };
    format!("Found the {item} {name:?}, which does not belong here. {fix}")
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Diags;

    use super::Shape;
    use crate::fixture::body;

    #[test]
    fn unsupported_items_are_named_with_a_fix() {
        let shape = Shape {
            required: &[],
            optional: &["source"],
            blocks: &[("lifecycle", &[])],
        };
        for (text, item, fix) in [
            ("lifecycle = {}", "argument \"lifecycle\"", "Write it as a block"),
            ("source {}", "block \"source\"", "Write it as an argument"),
            ("sourse = 1", "argument \"sourse\"", "Did you mean \"source\"?"),
            ("lifecyle {}", "block \"lifecyle\"", "Did you mean \"lifecycle\"?"),
            ("other = 1", "argument \"other\"", "Remove it"),
        ] {
            let mut diags = Diags::new();
            shape.content(body(text), None, &mut diags);
            let detail = &diags.iter().next().unwrap().detail;
            assert!(detail.contains(item) && detail.contains(fix), "{text}: {detail}");
        }
    }
}
