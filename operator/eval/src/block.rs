//! A block to an object, by its schema.
//!
//! Rules: hcl `hcldec` and `ext/dynblock`, Terraform `configschema/decoder_spec.go`. All references of the block are
//! resolved first. Without an evaluator (static validation) every argument counts as unknown.

mod as_attribute;

use std::{cell::OnceCell, collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Attribute, Block, Body};
use ashlar_value::{
    Marks, ObjectAttr, ObjectType, Type, Value, convert, ops,
    schema::{self, AttributeType, NestedBlock, Nesting},
};

use crate::{
    Blame, Scope,
    as_string::AsString,
    body::{self, Content, Item},
    dynamic::Spec,
    evaluate::{Binding, Eval, Frame, Functions, Root, resolve},
    finder,
    limits::start_timer,
};

/// The approximate memory for the iterator and the object of one generated block, excluding its arguments.
const GENERATED_BLOCK_BYTES: u64 = 2048;

/// Evaluates a body to an object of the schema's type. With errors the value is unknown where it is at fault.
pub fn decode_block(body: &Body, schema: &schema::Block, scope: &dyn Scope) -> (Value, Diags) {
    let mut diags = Diags::new();
    let _timer = start_timer(scope.caps());
    let Some(found) = resolve(&finder::traversals_in_block(body, schema), scope, &mut diags) else {
        return (Value::unknown(schema.ty()), diags);
    };
    let eval = Eval::new(Root::Module { scope, found }, Functions::All);
    let decoder = Decoder::new(Some(eval), schema);
    let value = decoder.body(&Source::whole(body), schema, &mut diags);
    if let (Some(eval), Some(span)) = (&decoder.eval, body.span) {
        eval.close(span, &mut diags);
    }
    (value, diags)
}

/// Evaluates a body, or only looks at its names.
pub(crate) struct Decoder<'e> {
    eval: Option<Eval<'e>>,
    /// The schema of the outermost block.
    schema: &'e schema::Block,
    /// Caches [`Decoder::marks_whole_blocks`], which walks the schema.
    marks_whole_blocks: OnceCell<bool>,
}

/// A body with what surrounds it.
pub(crate) struct Source<'b> {
    body: &'b Body,
    missing: Option<Span>,
    /// Iterators of the `dynamic` blocks around it.
    locals: Vec<(Arc<str>, Value)>,
    /// Marks of the `for_each` it came from.
    marks: Marks,
    /// Did it come from a `dynamic` block whose `for_each` is unknown?
    unknown: bool,
}

impl<'b> Source<'b> {
    pub(crate) fn whole(body: &'b Body) -> Self {
        Self {
            body,
            missing: body.missing_item(),
            locals: Vec::new(),
            marks: Marks::NONE,
            unknown: false,
        }
    }
}

/// A nested block to be decoded.
struct Child<'b> {
    source: Source<'b>,
    header: Span,
    label: Option<Arc<str>>,
    /// Is it itself made by an unknown `for_each`, so that nobody knows how many there are?
    uncounted: bool,
}

impl<'e> Decoder<'e> {
    pub(crate) fn new(eval: Option<Eval<'e>>, schema: &'e schema::Block) -> Self {
        Self {
            eval,
            schema,
            marks_whole_blocks: OnceCell::new(),
        }
    }

    pub(crate) fn body(&self, source: &Source<'_>, schema: &schema::Block, diags: &mut Diags) -> Value {
        let value = Value::object_of(self.fields(source, schema, diags));
        if !source.marks.is_empty() && self.marks_whole_blocks() {
            return value.with_marks(source.marks);
        }
        value
    }

    /// A marked `for_each` always marks the arguments that are set. Terraform also marks the generated block, unless the
    /// schema could come from the legacy plugin SDK.
    fn marks_whole_blocks(&self) -> bool {
        *self
            .marks_whole_blocks
            .get_or_init(|| body::is_modern(self.schema))
    }

    fn fields(
        &self,
        source: &Source<'_>,
        schema: &schema::Block,
        diags: &mut Diags,
    ) -> BTreeMap<Arc<str>, Value> {
        let _redaction = self.eval.as_ref().map(|eval| eval.redact(source.marks));
        let content = body::sort(source.body, schema, source.missing, diags);
        let mut children = self.children(source, &content, diags);
        let mut attrs = BTreeMap::new();
        for (name, attribute) in &schema.attributes {
            let value = match (content.attributes.get(name), children.remove(name)) {
                (Some(given), _) => self.attribute(given, attribute, source, diags),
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
            attrs.insert(name.clone(), self.nested(name, &blocks, nested, &content, diags));
        }
        attrs
    }

    fn attribute(
        &self,
        given: &Attribute,
        attribute: &schema::Attribute,
        source: &Source<'_>,
        diags: &mut Diags,
    ) -> Value {
        let value = match &self.eval {
            Some(eval) if !source.unknown => {
                let frame = Frame {
                    parent: None,
                    binding: Binding::List(&source.locals),
                };
                let value = eval.expr(&given.expr, &frame, diags);
                match eval.grow_block(value.weight(), given.expr.span, diags) {
                    true => value,
                    false => Value::dynamic(),
                }
            }
            _ => Value::dynamic(),
        };
        let value = value.with_marks(source.marks);
        let inherited = self
            .eval
            .as_ref()
            .map_or(Marks::NONE, |eval| eval.inherited.get());
        convert::convert_described(&value, &given_type(attribute), inherited).unwrap_or_else(|error| {
            let name = &*given.name.name;

            let detail = format!("Invalid value for the argument {name:?}: {}.", error.message);
            let context = given.name.span.to(given.expr.span);
            let mut diag = Diag::error("Incorrect attribute value type", detail)
                .at(given.expr.span)
                .within(context);
            diag.values = self.eval.as_ref().map(|eval| {
                let frame = Frame {
                    parent: None,
                    binding: Binding::List(&source.locals),
                };
                eval.named(&finder::traversals(&given.expr), &frame, Blame::Content)
                    .into()
            });
            diags.push(diag);
            Value::unknown(attribute.ty())
        })
    }

    /// Written blocks and what `dynamic` blocks expand to, by type, in source order.
    fn children<'b>(
        &self,
        source: &Source<'_>,
        content: &Content<'b>,
        diags: &mut Diags,
    ) -> BTreeMap<Arc<str>, Vec<Child<'b>>> {
        let mut children: BTreeMap<Arc<str>, Vec<Child<'b>>> = BTreeMap::new();
        if content.blocks.is_empty() {
            return children;
        }
        let source = &self.for_nested_blocks(source);
        for item in &content.blocks {
            let into = children.entry(item.kind().name.clone()).or_default();
            match item {
                Item::Block(block) => into.push(written(block, source)),
                Item::Dynamic(spec) => {
                    self.expand(spec, source, into, diags);
                }
            }
        }
        children
    }

    /// Marks the iterator of a generated block that is not marked as a whole. Terraform does not, and so reveals the elements
    /// of a sensitive `for_each` that nested blocks use.
    fn for_nested_blocks<'b>(&self, source: &Source<'b>) -> Source<'b> {
        let mut locals = source.locals.clone();
        if let Some((_, iterator)) = locals.last_mut()
            && !source.marks.is_empty()
            && !self.marks_whole_blocks()
        {
            *iterator = iterator.clone().with_marks(source.marks);
        }
        Source { locals, ..*source }
    }

    fn expand<'b>(&self, spec: &Spec<'b>, source: &Source<'_>, into: &mut Vec<Child<'b>>, diags: &mut Diags) {
        if !labels_wanted(spec, diags) {
            return;
        }
        let frame = Frame {
            parent: None,
            binding: Binding::List(&source.locals),
        };
        let mut faults = Diags::new();
        let each = match &self.eval {
            Some(eval) => eval.expr(spec.for_each, &frame, &mut faults),
            None => Value::dynamic(),
        };
        let failed = faults.has_errors();
        diags.extend(faults);
        if failed {
            return;
        }
        let (each, marks) = each.unmark();
        let _redaction = self.eval.as_ref().map(|eval| eval.redact(marks));
        let wrong = |why: String| Diag::error("Invalid dynamic for_each value", why).at(spec.for_each.span);
        let ty = each.ty();
        if ty.is_primitive() {
            diags.push(wrong(format!(
                "The for_each value must be a collection, not a {}.",
                ty.friendly_name()
            )));
            return;
        }
        if each.is_null() {
            diags.push(wrong(
                "The for_each value must not be null. Use an empty collection to generate no blocks."
                    .to_owned(),
            ));
            return;
        }
        let count = each
            .as_items()
            .map(<[Value]>::len)
            .or(each.as_entries().map(BTreeMap::len));
        let bytes = count.unwrap_or(1) as u64 * GENERATED_BLOCK_BYTES;
        if let Some(eval) = &self.eval
            && !eval.grow_block(bytes, spec.for_each.span, diags)
        {
            return;
        }
        let unknown = !each.is_known();
        let turns: Vec<(Value, Value)> = if unknown {
            vec![(Value::dynamic(), Value::dynamic())]
        } else {
            ops::elements(&each).collect()
        };
        for (key, value) in turns {
            let mut locals = source.locals.clone();
            locals.push((
                spec.iterator.clone(),
                Value::object([("key", key), ("value", value)]),
            ));
            let label = match spec.labels.unwrap_or_default().first() {
                Some(expr) => match self.label(expr, &locals, diags) {
                    Some(label) => Some(label),
                    None => continue,
                },
                None => None,
            };
            into.push(Child {
                source: Source {
                    body: spec.content,
                    missing: spec.content.missing_item(),
                    locals,
                    marks,
                    unknown: unknown || source.unknown,
                },
                header: spec.block.header(),
                label,
                uncounted: unknown,
            });
        }
    }

    fn label(
        &self,
        expr: &ashlar_syntax::Expr,
        locals: &[(Arc<str>, Value)],
        diags: &mut Diags,
    ) -> Option<Arc<str>> {
        let Some(eval) = &self.eval else {
            return Some("".into());
        };
        let frame = Frame {
            parent: None,
            binding: Binding::List(locals),
        };
        let mut own_diags = Diags::new();
        let value = eval.expr(expr, &frame, &mut own_diags);
        let label = (!own_diags.has_errors()).then(|| label_text(&value));
        diags.extend(own_diags);
        diags.take(label?.map_err(|why| {
            Diag::error("Invalid dynamic block label", why)
                .at(expr.span)
                .into()
        }))
    }

    fn nested(
        &self,
        name: &str,
        blocks: &[Child<'_>],
        nested: &NestedBlock,
        content: &Content<'_>,
        diags: &mut Diags,
    ) -> Value {
        if nested.nesting.is_one() {
            diags.extend(count_error(name, blocks, nested, content.missing));
        }
        match (nested.nesting, blocks) {
            (Nesting::Single | Nesting::Group, [block, ..]) => self.body(&block.source, &nested.block, diags),
            (Nesting::Single, []) => Value::null(nested.block.ty()),
            // An omitted group is decoded like an empty block, except that nothing in it is required.
            (Nesting::Group, []) => {
                self.body(&Source::whole(&Body::default()), &nested.block, &mut Diags::new())
            }
            (Nesting::Map, _) => self.map(name, blocks, nested, diags),
            (Nesting::List | Nesting::Set, _) => self.sequence(name, blocks, nested, content, diags),
        }
    }

    fn sequence(
        &self,
        name: &str,
        blocks: &[Child<'_>],
        nested: &NestedBlock,
        content: &Content<'_>,
        diags: &mut Diags,
    ) -> Value {
        let mut items = Vec::with_capacity(blocks.len());
        for block in blocks {
            items.push(self.body(&block.source, &nested.block, diags));
            if block.uncounted {
                return Value::unknown(nested.ty());
            }
        }
        diags.extend(count_error(name, blocks, nested, content.missing));
        let element = nested.block.ty();
        match nested.nesting {
            Nesting::List if element.has_dynamic() => Value::tuple(items),
            Nesting::List => Value::list(element, items),
            _ if element.has_dynamic() && !items.is_empty() => match unified(&items) {
                Some((element, items)) => Value::set(element, items),
                None => {
                    let detail = format!(
                        "The {name} blocks form a set, so each argument must have the same type in every block."
                    );
                    let diag = Diag::error(format!("Unconsistent argument types in {name} blocks"), detail);
                    let place = blocks.first().and_then(|block| block.source.missing);
                    diags.push(place.map_or(diag.clone(), |span| diag.at(span)));
                    Value::dynamic()
                }
            },
            _ => Value::set(element, items),
        }
    }

    fn map(&self, name: &str, blocks: &[Child<'_>], nested: &NestedBlock, diags: &mut Diags) -> Value {
        let mut entries = BTreeMap::new();
        for block in blocks {
            if block.uncounted {
                return Value::unknown(nested.ty());
            }
            let value = self.body(&block.source, &nested.block, diags);
            let key = block.label.clone().unwrap_or_else(|| "".into());
            if entries.contains_key(&key) {
                let inherited = self
                    .eval
                    .as_ref()
                    .map_or(Marks::NONE, |eval| eval.inherited.get());
                let marks = blocks
                    .iter()
                    .fold(inherited, |marks, block| marks.union(block.source.marks));
                let key = ashlar_value::describe::string(&key, marks);
                let detail =
                    format!("A {name} block with the label {key} is already defined. Use a unique label.");
                diags.push(Diag::error(format!("Duplicate {name} block"), detail).at(block.header));
                continue;
            }
            entries.insert(key, value);
        }
        let element = nested.block.ty();
        if element.has_dynamic() {
            Value::object_of(entries)
        } else {
            Value::map_of(element, entries)
        }
    }
}

fn written<'b>(block: &'b Block, source: &Source<'_>) -> Child<'b> {
    Child {
        source: Source {
            body: &block.body,
            missing: block.body.missing_item().or(Some(block.open)),
            locals: source.locals.clone(),
            marks: Marks::NONE,
            unknown: source.unknown,
        },
        header: block.header(),
        label: block.labels.first().map(|label| label.name.clone()),
        uncounted: false,
    }
}

/// Has each block that is made as many labels as it is to have: one, or none at all?
fn labels_wanted(spec: &Spec<'_>, diags: &mut Diags) -> bool {
    let (Some(labels), Some(expr)) = (spec.labels, spec.labels_expr) else {
        return true;
    };
    let detail = format!("Blocks of type {:?} require exactly one label.", &*spec.kind.name);
    diags.push(match labels {
        [_] => return true,
        [_, extra, ..] => Diag::error("Extraneous dynamic block label", detail).at(extra.span),
        [] => Diag::error("Insufficient dynamic block labels", detail).at(expr.span),
    });
    false
}

fn label_text(value: &Value) -> Result<Arc<str>, String> {
    match AsString::of(value) {
        AsString::Known(name) if value.marks().is_empty() => Ok(name),
        AsString::Known(_) => Err("A label cannot be sensitive or ephemeral.".to_owned()),
        AsString::Unknown => Err(
            "A block label must be known during planning, but this value is unknown until apply.".to_owned(),
        ),
        AsString::Null => Err("A label cannot be null.".to_owned()),
        AsString::Invalid(why) => Err(format!("A block label must be a string: {why}.")),
    }
}

/// Checks the number of blocks of one type. `missing` is the location to report if there are too few.
fn count_error(
    name: &str,
    blocks: &[Child<'_>],
    nested: &NestedBlock,
    missing: Option<Span>,
) -> Option<Diag> {
    let (count, min, max) = (blocks.len() as u64, nested.min_items, nested.max_items);
    let (summary, detail, subject) = match (nested.nesting, blocks) {
        (Nesting::Single, []) if min == 1 => (
            format!("Missing {name} block"),
            format!("A {name} block is required. Add one to this block."),
            missing,
        ),
        (Nesting::Single | Nesting::Group, [_, second, ..]) => (
            format!("Duplicate {name} block"),
            format!("Only one {name} block is allowed. Remove or merge the others."),
            Some(second.header),
        ),
        (Nesting::List | Nesting::Set, _) if count < min => (
            format!("Insufficient {name} blocks"),
            format!("Expected at least {min} {name} block(s), but found {count}."),
            missing,
        ),
        (Nesting::List | Nesting::Set, _) if (1..count).contains(&max) => (
            format!("Too many {name} blocks"),
            format!("Expected at most {max} {name} block(s), but found {count}."),
            blocks.get(max as usize).and_then(|block| block.source.missing),
        ),
        _ => return None,
    };
    Some(Diag {
        subject,
        ..Diag::error(summary, detail)
    })
}

/// What an argument is converted to: attributes of nested attribute types may be left out unless required.
fn given_type(attribute: &schema::Attribute) -> Type {
    let AttributeType::Nested { nesting, attributes } = &attribute.ty else {
        return attribute.ty();
    };
    let attrs = attributes.iter().map(|(name, attribute)| ObjectAttr {
        name: name.clone(),
        ty: given_type(attribute),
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

fn unified(items: &[Value]) -> Option<(Type, Vec<Value>)> {
    let types: Vec<Type> = items.iter().map(Value::ty).collect();
    let ty = ashlar_value::unify(&types)?;
    let items: Option<Vec<Value>> = items.iter().map(|item| convert(item, &ty).ok()).collect();
    Some((ty, items?))
}

#[cfg(test)]
mod tests;
