//! Decodes a block body to an object, according to a provider schema.
//!
//! All references in the block are resolved first. Static validation uses the same decoder without an evaluator, so
//! that every argument is unknown.
//!
//! - `expand`: collects the nested blocks of a body, and generates those of `dynamic` blocks
//! - `nested`: combines the blocks of one type into a list, set, map or single object
//! - `locate`: finds the source range for a path in the decoded value
//! - `block_attributes`: describes the attributes that are written as blocks, for rendering a configuration
//!
//! Behavior reference: HCL `hcldec` and `ext/dynblock`, Terraform `configschema/decoder_spec.go`.

pub(crate) mod block_attributes;
mod expand;
pub(crate) mod locate;
mod nested;

use std::{cell::OnceCell, collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Attribute, Body};
use ashlar_value::{
    Marks, ObjectAttr, ObjectType, Type, Value, convert,
    schema::{self, AttributeType, Nesting},
};

use crate::body::{content::match_body, schemas::rules_out_legacy_sdk};
use crate::expr::{accounting::start_timer, describe::ErrorCause, evaluator::Evaluator, resolve::Frame};
use crate::reference::find::{traversals, traversals_in_block};
use crate::scope::Scope;

/// Evaluates a body to an object of the schema's type. The parts that have errors are unknown.
pub fn decode_block(body: &Body, schema: &schema::Block, scope: &dyn Scope) -> (Value, Diags) {
    let mut diags = Diags::new();
    let _timer = start_timer(scope.caps());
    let Some(eval) = Evaluator::for_module(&traversals_in_block(body, schema), scope, &mut diags) else {
        return (Value::unknown(schema.ty()), diags);
    };

    let decoder = Decoder::new(Some(eval), schema);
    let value = decoder.decode_body(&BodyContext::top_level(body), schema, &mut diags);
    if let (Some(eval), Some(span)) = (&decoder.eval, body.span) {
        eval.finish(span, &mut diags);
    }
    (value, diags)
}

/// Checks the names, labels and block counts of a body against a schema, without evaluating any argument.
pub fn validate_block(body: &Body, schema: &schema::Block) -> Diags {
    let mut diags = Diags::new();
    let _ = Decoder::new(None, schema).decode_body(&BodyContext::top_level(body), schema, &mut diags);
    diags
}

/// Decodes a body. Without an evaluator, it checks only the structure.
pub(crate) struct Decoder<'e> {
    eval: Option<Evaluator<'e>>,
    /// The schema of the outermost block.
    schema: &'e schema::Block,
    /// Caches [`Decoder::marks_whole_blocks`], which walks the schema.
    marks_whole_blocks: OnceCell<bool>,
}

/// A body, with the state that it inherits from enclosing `dynamic` blocks.
pub(crate) struct BodyContext<'b> {
    body: &'b Body,
    /// Where to report a missing argument or block.
    missing_span: Option<Span>,
    /// The iterators of the enclosing `dynamic` blocks.
    locals: Vec<(Arc<str>, Value)>,
    /// The marks of the `for_each` value that generated the body.
    marks: Marks,
    /// Whether an enclosing `dynamic` block has an unknown `for_each`.
    unknown: bool,
}

impl<'b> BodyContext<'b> {
    pub(crate) fn top_level(body: &'b Body) -> Self {
        Self {
            body,
            missing_span: body.missing_item(),
            locals: Vec::new(),
            marks: Marks::NONE,
            unknown: false,
        }
    }
}

/// A nested block to be decoded.
struct ChildBlock<'b> {
    context: BodyContext<'b>,
    header: Span,
    label: Option<Arc<str>>,
    /// Whether this block is the placeholder for an unknown `for_each`, which can generate any number of blocks.
    has_unknown_count: bool,
}

impl<'e> Decoder<'e> {
    pub(crate) fn new(eval: Option<Evaluator<'e>>, schema: &'e schema::Block) -> Self {
        Self {
            eval,
            schema,
            marks_whole_blocks: OnceCell::new(),
        }
    }

    pub(crate) fn decode_body(
        &self,
        context: &BodyContext<'_>,
        schema: &schema::Block,
        diags: &mut Diags,
    ) -> Value {
        let value = Value::object_of(self.decode_fields(context, schema, diags));
        if !context.marks.is_empty() && self.marks_whole_blocks() {
            return value.with_marks(context.marks);
        }
        value
    }

    /// Whether a generated block as a whole gets the marks of its `for_each` value, such as sensitive. The block's
    /// arguments always get them. As in Terraform, the whole block does only if the schema has a type that the legacy
    /// plugin SDK cannot declare.
    fn marks_whole_blocks(&self) -> bool {
        *self
            .marks_whole_blocks
            .get_or_init(|| rules_out_legacy_sdk(self.schema))
    }

    /// The marks that diagnostics must assume for every value, so that they reveal no secret. See `expr::redaction`.
    fn inherited_marks(&self) -> Marks {
        self.eval
            .as_ref()
            .map_or(Marks::NONE, |eval| eval.inherited.get())
    }

    fn decode_fields(
        &self,
        context: &BodyContext<'_>,
        schema: &schema::Block,
        diags: &mut Diags,
    ) -> BTreeMap<Arc<str>, Value> {
        let _redaction = self.eval.as_ref().map(|eval| eval.redact(context.marks));
        let content = match_body(context.body, schema, context.missing_span, diags);
        let mut children = self.children(context, &content, diags);

        let mut attrs = BTreeMap::new();
        for (name, attribute) in &schema.attributes {
            let value = match (content.attributes.get(name), children.remove(name)) {
                (Some(argument), _) => self.decode_argument(argument, attribute, context, diags),
                (None, Some(blocks)) => self.blocks_as_attribute(&blocks, name, schema, attribute, diags),
                (None, None) => Value::null(attribute.ty()),
            };
            attrs.insert(name.clone(), value);
        }

        for (name, nested) in &schema.blocks {
            if attrs.contains_key(name) {
                continue;
            }
            let blocks = children.remove(name).unwrap_or_default();
            let value = self.decode_nested(name, &blocks, nested, &content, diags);
            attrs.insert(name.clone(), value);
        }
        attrs
    }

    fn decode_argument(
        &self,
        argument: &Attribute,
        attribute: &schema::Attribute,
        context: &BodyContext<'_>,
        diags: &mut Diags,
    ) -> Value {
        let frame = Frame::with_locals(&context.locals);
        let value = match &self.eval {
            Some(eval) if !context.unknown => {
                let value = eval.expr(&argument.expr, &frame, diags);
                let is_within_limit = eval.grow_block(value.weight(), argument.expr.span, diags);
                if is_within_limit { value } else { Value::dynamic() }
            }
            _ => Value::dynamic(),
        };
        let value = value.with_marks(context.marks);

        let inherited = self.inherited_marks();
        convert::convert_described(&value, &argument_type(attribute), inherited).unwrap_or_else(|error| {
            let name = &*argument.name.name;
            let detail = format!("Cannot assign this expression to {name:?}: {}.", error.message);
            let argument_span = argument.name.span.to(argument.expr.span);
            let mut diag = Diag::error("Incorrect attribute value type", detail)
                .at(argument.expr.span)
                .with_context(argument_span);
            diag.values = self.eval.as_ref().map(|eval| {
                let traversals = traversals(&argument.expr);
                eval.describe_traversals(&traversals, &frame, ErrorCause::Content)
                    .into()
            });
            diags.push(diag);
            Value::unknown(attribute.ty())
        })
    }
}

/// The type that an argument is converted to. Optional and computed nested attributes can be omitted.
fn argument_type(attribute: &schema::Attribute) -> Type {
    let AttributeType::Nested { nesting, attributes } = &attribute.ty else {
        return attribute.ty();
    };

    let attrs = attributes.iter().map(|(name, attribute)| ObjectAttr {
        name: name.clone(),
        ty: argument_type(attribute),
        optional: attribute.optional || attribute.computed,
    });
    let object = Type::Object(Arc::new(ObjectType::new(attrs)));

    match nesting {
        Nesting::Single | Nesting::Group => object,
        Nesting::List => Type::list(object),
        Nesting::Set => Type::set(object),
        Nesting::Map => Type::map(object),
    }
}

#[cfg(test)]
mod tests;
