//! Decodes JSON bodies into arguments and blocks.
//!
//! A body is an object, or an array of objects whose properties are concatenated. The caller's schema determines
//! whether each property is an argument or a block type.
//!
//! Behavior reference: HCL `json/structure.go`.

use std::{
    collections::HashSet,
    sync::{Arc, OnceLock},
};

use ashlar_diag::{Diag, Span};

use super::{Attribute, Block, Body, Expr, ExprKind, Ident, Literal};

const WRONG_TYPE: &str = "Incorrect JSON value type";

/// The meaning that a schema gives to a property name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyKind<'s> {
    /// An argument.
    Argument,
    /// A block type, with the names of its labels.
    Blocks(&'s [&'s str]),
}

/// A JSON body whose properties have not been classified as arguments or blocks.
#[derive(Clone, Debug, Default)]
pub struct JsonBody {
    properties: Vec<Attribute>,
    /// Errors for values that are not objects.
    errors: Vec<Diag>,
    /// The start of the body's value, if that is not a single object.
    non_object_span: Option<Span>,
    /// A base body and its overrides. If there are layers, there are no properties.
    layers: Vec<Body>,
    /// The cached result of [`Body::decode_once`].
    decoded: OnceLock<Box<Body>>,
}

/// The result of decoding a [`JsonBody`] with a schema.
#[derive(Debug, Default)]
pub struct JsonContent {
    /// Arguments, in order.
    pub attributes: Vec<Attribute>,
    /// Blocks, in order.
    pub blocks: Vec<Block>,
    /// The properties that the schema does not declare.
    pub rest: JsonBody,
    /// The decoding errors.
    pub faults: Vec<Diag>,
    /// The names of `attributes`, for detecting duplicates.
    seen: HashSet<Arc<str>>,
}

/// The position of a value that should be an object: the whole value, or an element of an array.
#[derive(Clone, Copy)]
enum Location {
    TopLevel,
    InArray,
}

impl JsonBody {
    fn new(value: Expr) -> Self {
        Self::flatten(value, |location| {
            let alternative = match location {
                Location::TopLevel => ", or an array of objects,",
                Location::InArray => "",
            };
            format!("Expected an object{alternative} containing arguments and blocks.")
        })
    }

    /// Collects the properties of an object or an array of objects. Any other value is an error, whose text comes from
    /// `detail`.
    fn flatten(value: Expr, detail: impl Fn(Location) -> String) -> Self {
        let location = match value.kind {
            ExprKind::Tuple { .. } => Location::InArray,
            _ => Location::TopLevel,
        };
        let is_object = matches!(value.kind, ExprKind::JsonObject(_));
        let mut body = Self {
            non_object_span: (!is_object).then(|| value.start()),
            ..Self::default()
        };

        for element in one_or_many(value) {
            let ExprKind::JsonObject(object) = element.kind else {
                body.errors
                    .push(Diag::error(WRONG_TYPE, detail(location)).at(element.start()));
                continue;
            };
            body.properties
                .extend(object.items.into_iter().map(|item| Attribute {
                    name: item.name(),
                    equals: item.colon,
                    span: item.key.span.to(item.value.span),
                    expr: item.value,
                }));
        }
        body
    }

    pub(crate) fn layered(layers: Vec<Body>) -> Self {
        JsonBody {
            layers,
            ..JsonBody::default()
        }
    }

    /// Whether the body has no properties other than comments.
    pub fn is_empty(&self) -> bool {
        self.properties().next().is_none() && self.layers.iter().all(Body::is_empty)
    }

    /// The properties, excluding `"//"` comments.
    pub fn properties(&self) -> impl Iterator<Item = &Attribute> {
        self.properties.iter().filter(|property| !is_comment(property))
    }

    /// A base body and the bodies from override files, in increasing precedence. A body with layers has no properties
    /// of its own.
    pub fn layers(&self) -> &[Body] {
        &self.layers
    }

    /// Decodes the body. `schema` classifies each property name, and returns `None` for undeclared names.
    pub fn decode<'s>(self, schema: impl Fn(&str) -> Option<PropertyKind<'s>>) -> JsonContent {
        let mut content = JsonContent {
            faults: self.errors,
            ..JsonContent::default()
        };
        content.rest.non_object_span = self.non_object_span;

        for property in self.properties {
            match schema(&property.name.name) {
                None => content.rest.properties.push(property),
                Some(PropertyKind::Argument) => content.add_argument(property, "Duplicate argument"),
                Some(PropertyKind::Blocks(labels)) => content.add_blocks(property, labels),
            }
        }
        content
    }

    /// Decodes every property as an argument, for a body that cannot contain blocks.
    pub fn arguments(self) -> (Vec<Attribute>, Vec<Diag>) {
        if let Some(at) = self.non_object_span {
            let detail = "Expected an object containing the block's arguments.";
            return (Vec::new(), vec![Diag::error(WRONG_TYPE, detail).at(at)]);
        }

        let mut content = JsonContent::default();
        for property in self.properties {
            if !is_comment(&property) {
                content.add_argument(property, "Duplicate attribute definition");
            }
        }
        (content.attributes, content.faults)
    }

    /// Appends the properties and errors of another body.
    pub fn append(&mut self, other: JsonBody) {
        self.properties.extend(other.properties);
        self.errors.extend(other.errors);
        self.decoded = OnceLock::new();
    }
}

impl Body {
    pub(crate) fn from_json(value: Expr) -> Self {
        let missing = match &value.kind {
            ExprKind::JsonObject(object) => object.close,
            _ => value.start(),
        };
        Self {
            span: Some(value.span),
            end: Some(value.span.end_point()),
            missing: Some(missing),
            unread: Some(Box::new(JsonBody::new(value))),
            ..Self::default()
        }
    }

    /// Returns a native body unchanged, or a JSON body converted by `decode`. The result is cached, so every call for
    /// one body must use the same schema.
    pub fn decode_once(&self, decode: impl Fn(JsonBody) -> Body) -> &Body {
        self.decode_with(&decode)
    }

    fn decode_with(&self, decode: &dyn Fn(JsonBody) -> Body) -> &Body {
        let Some(unread) = &self.unread else { return self };
        unread.decoded.get_or_init(|| {
            if let Some((base, overrides)) = unread.layers.split_first() {
                let mut merged = base.decode_with(decode).clone();
                for layer in overrides {
                    merged.replace_items(layer.decode_with(decode).clone());
                }
                return Box::new(merged);
            }

            let mut body = decode(JsonBody::clone(unread));
            body.span = self.span;
            body.end = self.end;
            body.missing = self.missing;
            Box::new(body)
        })
    }

    /// The cached result of [`Body::decode_once`], or the body itself if there is none.
    pub fn decoded(&self) -> &Body {
        let decoded = self.unread.as_ref().and_then(|unread| unread.decoded.get());
        decoded.map_or(self, |body| &**body)
    }
}

impl JsonContent {
    /// Adds the blocks of one type. Each level of nested properties supplies one label.
    fn add_blocks(&mut self, property: Attribute, label_names: &[&str]) {
        let kind = &property.name.name;
        // Each entry has the labels so far, and the value below them.
        let mut pending = vec![(Vec::<Ident>::new(), property.expr)];
        while let Some((labels, value)) = pending.pop() {
            let start = value.start();
            match (label_names.get(labels.len()), &value.kind) {
                (
                    None,
                    ExprKind::JsonObject(_) | ExprKind::Tuple { .. } | ExprKind::JsonScalar(Literal::Null),
                ) => {
                    self.blocks.extend(one_or_many(value).map(|element| Block {
                        kind: property.name.clone(),
                        labels: labels.clone(),
                        bracket: Some(start),
                        open: element.start(),
                        close: match &element.kind {
                            ExprKind::JsonObject(object) => object.close,
                            _ => element.span,
                        },
                        body: Body::from_json(element),
                    }));
                }
                (None, _) => {
                    let detail = format!(
                        "Expected an object for one {kind} block, or an array of objects for several."
                    );
                    self.faults.push(Diag::error(WRONG_TYPE, detail).at(start));
                }
                (Some(label), _) => {
                    // The stack is filled in reverse, so that it yields document order.
                    let children = self.label_level(value, kind, label).into_iter().rev();
                    pending.extend(children.map(|child| ([&labels[..], &[child.name]].concat(), child.expr)));
                }
            }
        }
    }

    /// Returns the properties whose names are the values of `label`, and reports an error if there are none.
    fn label_level(&mut self, value: Expr, kind: &str, label: &str) -> Vec<Attribute> {
        let start = value.start();
        let level = JsonBody::flatten(value, |location| {
            let alternative = match location {
                Location::TopLevel => " An array of such objects also works.",
                Location::InArray => "",
            };
            format!("Key each {kind} block by its {label} label, as in {{\"LABEL\": ...}}.{alternative}")
        });

        self.faults.extend(level.errors);
        if level.properties.is_empty() {
            let detail = format!("The {kind} block has no {label} label. Add the label as a property name.");
            self.faults
                .push(Diag::error("Missing block label", detail).at(start));
        }
        level.properties
    }

    fn add_argument(&mut self, property: Attribute, duplicate_summary: &'static str) {
        if self.seen.insert(property.name.name.clone()) {
            self.attributes.push(property);
        } else {
            let detail = format!(
                "Remove this property or the earlier one: both give {:?} a value.",
                &*property.name.name
            );
            self.faults
                .push(Diag::error(duplicate_summary, detail).at(property.name.span));
        }
    }
}

/// Yields the elements of an array, nothing for null, and any other value itself.
fn one_or_many(value: Expr) -> impl Iterator<Item = Expr> {
    let (one, many) = match value.kind {
        ExprKind::Tuple { items, .. } => (None, items),
        ExprKind::JsonScalar(Literal::Null) => (None, Vec::new()),
        _ => (Some(value), Vec::new()),
    };
    one.into_iter().chain(many)
}

fn is_comment(property: &Attribute) -> bool {
    &*property.name.name == "//"
}
