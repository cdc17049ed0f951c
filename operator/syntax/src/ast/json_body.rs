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
    seen: HashSet<Arc<str>>,
}

impl JsonBody {
    fn new(value: Expr) -> Self {
        let start = value.start();
        let mut json = JsonBody {
            non_object_span: (!matches!(value.kind, ExprKind::JsonObject(_))).then_some(start),
            ..JsonBody::default()
        };
        json.properties = collect_properties(value, &mut json.errors, |single| {
            if single {
                "Expected an object, or an array of objects, containing arguments and blocks.".to_owned()
            } else {
                "Expected an object containing arguments and blocks.".to_owned()
            }
        });
        json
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

    /// The bodies that override each other, in increasing precedence. A body that has them has no properties.
    pub fn layers(&self) -> &[Body] {
        &self.layers
    }

    /// Decodes the body. `schema` classifies each property name, and returns `None` for undeclared names.
    pub fn decode<'s>(self, schema: impl Fn(&str) -> Option<PropertyKind<'s>>) -> JsonContent {
        let mut content = JsonContent {
            faults: self.errors,
            ..JsonContent::default()
        };
        let mut rest = Vec::new();
        for property in self.properties {
            match schema(&property.name.name) {
                None => rest.push(property),
                Some(PropertyKind::Argument) => content.add_argument(property, "Duplicate argument"),
                Some(PropertyKind::Blocks(labels)) => {
                    let Attribute { name, expr, .. } = property;
                    let header = BlockHeader {
                        kind: name,
                        labels: Vec::new(),
                    };
                    header.decode_labels(expr, labels, &mut content);
                }
            }
        }
        content.rest = JsonBody {
            properties: rest,
            non_object_span: self.non_object_span,
            ..JsonBody::default()
        };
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
    fn add_argument(&mut self, property: Attribute, duplicate_summary: &'static str) {
        if self.seen.insert(property.name.name.clone()) {
            self.attributes.push(property);
        } else {
            let detail = format!(
                "The argument {:?} is already set. Remove one of the definitions.",
                &*property.name.name
            );
            self.faults
                .push(Diag::error(duplicate_summary, detail).at(property.name.span));
        }
    }
}

fn is_comment(property: &Attribute) -> bool {
    &*property.name.name == "//"
}

/// Collects the properties of an object or an array of objects. `detail` describes any other value, and receives
/// whether that is the whole value (true) or an array element.
fn collect_properties(
    value: Expr,
    errors: &mut Vec<Diag>,
    detail: impl Fn(bool) -> String,
) -> Vec<Attribute> {
    let single = !matches!(value.kind, ExprKind::Tuple { .. });
    let values = match value.kind {
        ExprKind::JsonScalar(Literal::Null) => Vec::new(),
        ExprKind::Tuple { items, .. } => items,
        _ => vec![value],
    };
    let mut properties = Vec::new();
    for value in values {
        let at = value.start();
        let ExprKind::JsonObject(object) = value.kind else {
            errors.push(Diag::error(WRONG_TYPE, detail(single)).at(at));
            continue;
        };
        properties.extend(object.items.into_iter().map(|item| {
            let name = item.name();
            Attribute {
                span: name.span.to(item.value.span),
                name,
                equals: item.colon,
                expr: item.value,
            }
        }));
    }
    properties
}

/// A block's type and the labels found so far.
#[derive(Clone)]
struct BlockHeader {
    kind: Ident,
    labels: Vec<Ident>,
}

impl BlockHeader {
    fn decode_labels(self, value: Expr, remaining_labels: &[&str], content: &mut JsonContent) {
        let Some((label, remaining_labels)) = remaining_labels.split_first() else {
            return self.decode_bodies(value, content);
        };
        let kind = self.kind.name.clone();
        let start = value.start();
        let properties = collect_properties(value, &mut content.faults, |single| {
            let expected = if single {
                "An object, or an array of objects,"
            } else {
                "An object"
            };
            format!("{expected} is required here. Each property name is the {label} label of a {kind} block.")
        });
        if properties.is_empty() {
            let detail =
                format!("Expected at least one property, whose name is the {label} label of a {kind} block.");
            content
                .faults
                .push(Diag::error("Missing block label", detail).at(start));
        }
        for property in properties {
            let mut inner = self.clone();
            inner.labels.push(property.name);
            inner.decode_labels(property.expr, remaining_labels, content);
        }
    }

    fn decode_bodies(self, value: Expr, content: &mut JsonContent) {
        let bracket = value.start();
        match value.kind {
            ExprKind::JsonScalar(Literal::Null) => {}
            ExprKind::JsonObject(_) => content.blocks.push(self.block(value, bracket)),
            ExprKind::Tuple { items, .. } => {
                for item in items {
                    content.blocks.push(self.clone().block(item, bracket));
                }
            }
            _ => {
                let detail = format!(
                    "Expected an object for one {} block, or an array of objects for several.",
                    self.kind.name
                );
                content.faults.push(Diag::error(WRONG_TYPE, detail).at(bracket));
            }
        }
    }

    fn block(self, value: Expr, bracket: Span) -> Block {
        let open = value.start();
        let close = match &value.kind {
            ExprKind::JsonObject(object) => object.close,
            _ => value.span,
        };
        Block {
            kind: self.kind,
            labels: self.labels,
            body: Body::from_json(value),
            open,
            close,
            bracket: Some(bracket),
        }
    }
}
