//! Compares an old and a new value, and chooses the form in which each position is shown.
//!
//! The two values are the *sides* of a comparison. A *replace path* leads to an attribute that forces a replacement.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_value::{
    Data, Mark, Marks, Path, PathStep, Type, Value, json, ops,
    schema::{Attribute, AttributeType, Block, NestedBlock, Nesting},
};

use super::{
    display_mask,
    node::{Form, Key, Kind, Node, Warning},
    painter::Sign,
    pairing,
};
use crate::{Action, Change, objchange::mark_sensitive, unmarked};

/// Limits recursion, because no schema bounds the depth of a dynamic value.
const MAX_DEPTH: usize = 48;

/// The old and the new value, if present.
type Sides<'a> = [Option<&'a Value>; 2];

/// Compares the two sides of a change. A forgotten object is shown as unchanged, because it continues to exist.
pub(super) fn change(change: &Change, schema: &Block) -> Node {
    let after = if change.action == Action::Forget {
        &change.before
    } else {
        &change.after
    };
    objects([Some(&change.before), Some(after)], schema, &change.replace_paths)
}

/// Compares objects of a schema, and hides the attributes that it declares sensitive.
pub(super) fn objects(sides: Sides<'_>, schema: &Block, replace_paths: &[Path]) -> Node {
    // The *display mask*, `Sensitive` together with `Ephemeral`, hides a value that is not sensitive in the state. Such
    // a value must not cause the warning that its sensitivity changes, so its `Sensitive` mark is removed here. It
    // remains hidden, because any mark hides a value.
    let mut reduce_display_mask = |marks: Marks| {
        if marks == display_mask() {
            Marks::EPHEMERAL
        } else {
            marks
        }
    };
    let marked = non_null(sides).map(|side| {
        let value = side?.clone().map_marks(&mut reduce_display_mask);
        Some(mark_sensitive(schema, value))
    });

    let root = Position {
        paths: replace_paths.iter().map(|path| &*path.0).collect(),
        depth: 0,
        legacy: is_legacy(schema),
    };
    root.compare(marked.each_ref().map(Option::as_ref), Shape::block(schema))
}

/// Compares values that have no schema.
pub(super) fn values(sides: Sides<'_>) -> Node {
    Position::default().compare(sides, Shape::Loose)
}

/// Whether the schema could be from the legacy SDK, which does not distinguish `""` from null.
fn is_legacy(schema: &Block) -> bool {
    let has_new_nesting = |block: &NestedBlock| matches!(block.nesting, Nesting::Group | Nesting::Map);
    schema.attributes.values().all(is_legacy_attribute) && !schema.blocks.values().any(has_new_nesting)
}

/// Whether the legacy SDK could have declared an attribute of this type.
fn is_legacy_attribute(attribute: &Attribute) -> bool {
    let AttributeType::Plain(ty) = &attribute.ty else {
        return false;
    };

    let mut innermost = ty;
    let mut enclosing_collections = 0;
    while let Some(element) = innermost.element() {
        innermost = element;
        enclosing_collections += 1;
    }
    // For example, `string` has no enclosing collection, and `list(map(string))` has two.
    match enclosing_collections {
        0 | 2 => innermost.is_primitive(),
        1 => !innermost.has_dynamic(),
        _ => false,
    }
}

/// What the schema declares about a position.
#[derive(Clone, Copy)]
enum Shape<'a> {
    /// A plain attribute with a fixed type, or a part of one.
    Typed,
    /// The type is not fixed, so maps are shown as objects and null members are significant.
    Loose,
    /// An object with these members, or a collection of such objects.
    Declared(Nesting, Members<'a>),
}

#[derive(Clone, Copy)]
struct Members<'a> {
    attributes: &'a BTreeMap<Arc<str>, Attribute>,
    /// `None` in a nested attribute.
    blocks: Option<&'a BTreeMap<Arc<str>, NestedBlock>>,
}

impl<'a> Members<'a> {
    fn of(block: &'a Block) -> Self {
        Self {
            attributes: &block.attributes,
            blocks: Some(&block.blocks),
        }
    }
}

impl<'a> Shape<'a> {
    fn block(block: &'a Block) -> Self {
        Self::Declared(Nesting::Single, Members::of(block))
    }

    fn attribute(attribute: &'a Attribute) -> Self {
        match &attribute.ty {
            AttributeType::Plain(ty) if ty.has_dynamic() => Self::Loose,
            AttributeType::Plain(_) => Self::Typed,
            AttributeType::Nested { nesting, attributes } => Self::Declared(
                *nesting,
                Members {
                    attributes,
                    blocks: None,
                },
            ),
        }
    }

    fn is_block(self) -> bool {
        matches!(self, Self::Declared(_, members) if members.blocks.is_some())
    }

    /// The container that shows `value`, or `None` for a scalar.
    fn kind(self, value: &Value) -> Option<Kind> {
        Some(match (self, value.data()) {
            (Self::Declared(Nesting::List, _), _) => Kind::NestedList,
            (Self::Declared(Nesting::Set, _), _) => Kind::NestedSet,
            (Self::Declared(Nesting::Map, _), _) => Kind::NestedMap,
            _ if self.is_block() => Kind::Block,
            (Self::Declared(..), _) => Kind::NestedObject,
            (Self::Typed, Data::Map(..)) => Kind::Map,
            (_, Data::Map(..) | Data::Object(_)) => Kind::Object,
            (_, Data::List(..) | Data::Tuple(_)) => Kind::List,
            (_, Data::Set(..)) => Kind::Set,
            _ => return None,
        })
    }
}

/// A place within the compared values.
#[derive(Default)]
struct Position<'a> {
    /// The remaining steps of the replace paths that lead here.
    paths: Vec<&'a [PathStep]>,
    depth: usize,
    /// Whether an empty string counts as unset. See [`is_legacy`].
    legacy: bool,
}

impl Position<'_> {
    /// The position one step below. No replace path continues if `step` is `None`.
    fn below(&self, step: Option<PathStep>) -> Self {
        let paths = self
            .paths
            .iter()
            .filter_map(|path| path.strip_prefix(std::slice::from_ref(step.as_ref()?)));
        Self {
            paths: paths.collect(),
            depth: self.depth + 1,
            legacy: self.legacy,
        }
    }

    fn ends_replace_path(&self) -> bool {
        self.paths.iter().any(|path| path.is_empty())
    }

    fn node(&self, sign: Sign, form: Form) -> Node {
        Node {
            key: Key::None,
            sign,
            ends_replace_path: self.ends_replace_path(),
            form,
        }
    }

    /// Compares the values at this position. The first form that suits them is used.
    fn compare(&self, sides: Sides<'_>, shape: Shape<'_>) -> Node {
        let [old, new] = sides;
        // If only one side is present, it is both `first` and `last`.
        let null = Value::null(Type::Dynamic);
        let first = old.or(new).unwrap_or(&null);
        let last = new.unwrap_or(first);
        let sign = || Sign::of(sides, |old, new| old == new || (old.is_null() && new.is_null()));

        if is_marked(first) || is_marked(last) {
            return self.sensitive(sides, shape);
        }
        if self.depth > MAX_DEPTH && !matches!(shape, Shape::Declared(..)) {
            return self.node(sign(), Form::TooDeep);
        }
        if new.is_some_and(|new| !new.is_known()) {
            return self.unknown(old, shape);
        }
        if let (Some(kind), Some(other)) = (shape.kind(first), shape.kind(last))
            && (kind == other || (kind.has_keys() && other.has_keys()))
        {
            return self.container(sides, kind, self.children(sides, shape, kind));
        }

        // The values are scalars, or have different kinds.
        let sign = sign();
        let form = if let Some(decoded) = convert(sides, decode_json) {
            let decoded = decoded.each_ref().map(Option::as_ref);
            Form::Json(Box::new(self.below(None).compare(decoded, Shape::Loose)))
        } else if let Some(texts) = convert(sides, |side| side.as_str().cloned()).filter(suits_heredoc) {
            Form::Heredoc(texts)
        } else if sign != Sign::Change {
            Form::Scalar(first.clone())
        } else if shape.kind(first) == shape.kind(last) {
            let removed = self.node(sign, Form::Scalar(first.clone()));
            let added = self.node(sign, Form::Scalar(last.clone()));
            Form::Swap(Box::new([removed, added]))
        } else {
            let removed = self.compare([old, None], shape);
            let added = self.compare([None, new], shape);
            Form::Swap(Box::new([removed, added]))
        };
        self.node(sign, form)
    }

    /// The node of an unknown new value.
    fn unknown(&self, old: Option<&Value>, shape: Shape<'_>) -> Node {
        if old.is_none() {
            return self.node(Sign::Add, Form::Unknown(None));
        }

        // The attributes of a nested object are shown as becoming unknown. Any other old value is shown as removed.
        let placeholder = match shape {
            Shape::Declared(nesting, members) if nesting.is_one() && members.blocks.is_none() => {
                let names = members.attributes.keys();
                Some(Value::shared_object(names.map(|name| (name, Value::dynamic()))))
            }
            _ => None,
        };
        let replaced = self.compare([old, placeholder.as_ref()], shape);
        self.node(Sign::Change, Form::Unknown(Some(Box::new(replaced))))
    }

    /// The node of a value that is hidden on either side.
    fn sensitive(&self, sides: Sides<'_>, shape: Shape<'_>) -> Node {
        let sign = Sign::of(sides, |old, new| unmarked(old) == unmarked(new));
        let is_sensitive = |value: &Value| value.marks().contains(Mark::Sensitive);
        let warning = match sides.map(|side| side.map(is_sensitive)) {
            [Some(old), Some(new)] if old != new => Some(Warning {
                becomes_sensitive: new,
                same_value: sign == Sign::Same,
            }),
            _ => None,
        };

        let sign = if warning.is_some() { Sign::Change } else { sign };
        let block = shape.is_block();
        self.node(sign, Form::Sensitive { block, warning })
    }

    /// The node of a container. The container is added or removed if only one side is present, and unchanged otherwise.
    /// If a child changes in a different way than that, the container is shown as changed.
    fn container(&self, sides: Sides<'_>, kind: Kind, mut children: Vec<Node>) -> Node {
        // The sign from which sides exist, regardless of their contents.
        let presence = Sign::of(sides, |_, _| true);
        if children
            .iter()
            .any(|child| child.is_changed() && child.sign != presence)
        {
            return self.node(Sign::Change, Form::Container(kind, children));
        }

        // A write-only attribute has no value to compare, so it is added or removed with its container.
        for child in &mut children {
            if matches!(child.form, Form::WriteOnly { .. }) {
                child.sign = presence;
            }
        }
        self.node(presence, Form::Container(kind, children))
    }

    fn children(&self, sides: Sides<'_>, shape: Shape<'_>, kind: Kind) -> Vec<Node> {
        let element = match shape {
            Shape::Declared(_, members) if kind.has_attributes() => return self.members(sides, members),
            Shape::Declared(_, members) => Shape::Declared(Nesting::Single, members),
            plain => plain,
        };

        let child = |ElementPair { key, step, sides }| {
            let sides = match (shape, kind) {
                (Shape::Declared(..), _) => non_null(sides),
                (Shape::Typed, Kind::Object) => present(non_null(sides))?,
                _ => sides,
            };
            Some(Node {
                key,
                ..self.below(step).compare(sides, element)
            })
        };
        elements(sides, kind).into_iter().filter_map(child).collect()
    }

    /// Compares the attributes and the nested blocks of an object that has a schema.
    fn members(&self, sides: Sides<'_>, members: Members<'_>) -> Vec<Node> {
        let at = |name: &Arc<str>| self.below(Some(PathStep::Attr(name.clone())));
        let is_unset = |value: &Value| self.legacy && value.as_str().is_some_and(|text| text.is_empty());

        let attributes = members.attributes.iter().filter_map(|(name, attribute)| {
            let node = if attribute.write_only {
                let sensitive = attribute.sensitive;
                at(name).node(Sign::Same, Form::WriteOnly { sensitive })
            } else {
                let sides = present(non_null(entry(sides, name)))?;
                at(name).compare(without(sides, is_unset), Shape::attribute(attribute))
            };
            Some(Node {
                key: Key::Name(name.clone()),
                ..node
            })
        });

        let blocks = members.blocks.into_iter().flatten().flat_map(|(name, schema)| {
            let position = at(name);
            let blocks = position.blocks(non_null(entry(sides, name)), schema);
            blocks.into_iter().flatten().map(move |node| Node {
                key: Key::Block {
                    name: name.clone(),
                    label: node.key.name().map(Arc::from),
                    collection_ends_replace_path: position.ends_replace_path(),
                },
                ..node
            })
        });

        attributes.chain(blocks).collect()
    }

    /// The blocks of one type, with their labels as keys.
    fn blocks(&self, sides: Sides<'_>, schema: &NestedBlock) -> Option<Vec<Node>> {
        let [old, new] = sides;
        let shape = Shape::Declared(schema.nesting, Members::of(&schema.block));
        let kind = shape.kind(old.or(new)?)?;
        if kind == Kind::Block {
            return Some(vec![self.compare(sides, shape)]);
        }

        let populated = without(sides, |side| {
            side.is_known() && ops::elements(side).next().is_none()
        });
        if populated.into_iter().flatten().any(is_marked) {
            return Some(self.sensitive_blocks(populated, shape, kind));
        }

        // An unknown collection is shown as one unknown block, followed by the old blocks.
        let is_unknown = new.is_some_and(|new| !new.is_known());
        let unknown = is_unknown.then(|| self.node(Sign::of(sides, |_, _| false), Form::Unknown(None)));
        let children = self.children(sides, shape, kind);
        Some(unknown.into_iter().chain(children).collect())
    }

    /// Returns one hidden block for each element of a marked collection. The labels are hidden too. If only one side is
    /// marked, the other side is also hidden, because it often contains the same secret.
    fn sensitive_blocks(&self, sides: Sides<'_>, shape: Shape<'_>, kind: Kind) -> Vec<Node> {
        let [old, new] = sides;
        let inherit_marks = |block: Option<&Value>, collection: Option<&Value>| {
            Some(block?.clone().with_marks(collection?.marks()))
        };
        let hide = |pair: ElementPair<'_>| {
            let [old_block, new_block] = pair.sides;
            let old_block = inherit_marks(old_block, old);
            let new_block = inherit_marks(new_block, new);
            self.below(pair.step)
                .sensitive([old_block.as_ref(), new_block.as_ref()], shape)
        };
        let mut nodes: Vec<Node> = elements(sides, kind).into_iter().map(hide).collect();

        let whole = self.sensitive(sides, shape);
        let warns = |node: &Node| matches!(node.form, Form::Sensitive { warning: Some(_), .. });
        if new.is_some_and(|new| !new.is_known()) {
            nodes.insert(0, whole);
        } else if !nodes.iter().any(warns)
            && let Some(last) = nodes.last_mut()
        {
            // No block has a warning, but the collection's sensitivity can change even if no block is on both sides.
            // The last block then carries the warning.
            last.form = whole.form;
        }
        nodes
    }
}

/// An old and a new element of a container that are compared with each other.
struct ElementPair<'a> {
    key: Key,
    /// The step with which a replace path would select the element.
    step: Option<PathStep>,
    sides: Sides<'a>,
}

/// Pairs the elements of two containers.
fn elements(sides: Sides<'_>, kind: Kind) -> Vec<ElementPair<'_>> {
    if kind.has_keys() {
        keyed_elements(sides, kind)
    } else {
        unkeyed_elements(sides, kind)
    }
}

fn keyed_elements(sides: Sides<'_>, kind: Kind) -> Vec<ElementPair<'_>> {
    let maps = sides.into_iter().flatten().filter_map(Value::as_entries);
    let keys: BTreeSet<_> = maps.flat_map(BTreeMap::keys).collect();
    let [old, new] = sides;
    let is_object = kind == Kind::Object && matches!(old.or(new).map(Value::data), Some(Data::Object(_)));

    let element = |key: &Arc<str>| {
        let step = if is_object {
            PathStep::Attr(key.clone())
        } else {
            PathStep::Index(Value::shared_string(key))
        };
        ElementPair {
            key: Key::Name(key.clone()),
            step: Some(step),
            sides: entry(sides, key),
        }
    };
    keys.into_iter().map(element).collect()
}

fn unkeyed_elements(sides: Sides<'_>, kind: Kind) -> Vec<ElementPair<'_>> {
    let [old, new] = sides.map(|side| side.and_then(Value::as_items).unwrap_or_default());
    let pairs = match kind {
        Kind::List => pairing::by_content(old, new),
        Kind::NestedList => pairing::by_index(old, new),
        _ => pairing::by_equality(old, new),
    };

    let element = |[old_index, new_index]: pairing::Pair| {
        let old_item = old_index.map(|index| &old[index]);
        let new_item = new_index.map(|index| &new[index]);
        let index = match kind {
            Kind::Set | Kind::NestedSet => new_item.or(old_item).cloned(),
            _ => new_index.or(old_index).map(|index| Value::number(index as i64)),
        };
        ElementPair {
            key: Key::None,
            step: index.map(PathStep::Index),
            sides: [old_item, new_item],
        }
    };
    pairs.into_iter().map(element).collect()
}

fn entry<'a>(sides: Sides<'a>, key: &str) -> Sides<'a> {
    sides.map(|side| side?.as_entries()?.get(key))
}

fn without(sides: Sides<'_>, is_absent: impl Fn(&Value) -> bool) -> Sides<'_> {
    sides.map(|side| side.filter(|value| !is_absent(value)))
}

fn non_null(sides: Sides<'_>) -> Sides<'_> {
    without(sides, Value::is_null)
}

/// Returns `None` if both sides are absent.
fn present(sides: Sides<'_>) -> Option<Sides<'_>> {
    sides.iter().any(Option::is_some).then_some(sides)
}

fn is_marked(value: &Value) -> bool {
    !value.marks().is_empty()
}

/// Converts each present side with `read`. Returns `None` if both sides are absent, or if a conversion fails.
fn convert<T>(sides: Sides<'_>, read: fn(&Value) -> Option<T>) -> Option<[Option<T>; 2]> {
    let [old, new] = present(sides)?;
    let side = |side: Option<&Value>| side.map_or(Some(None), |value| read(value).map(Some));
    Some([side(old)?, side(new)?])
}

fn decode_json(value: &Value) -> Option<Value> {
    let text = value.as_str().filter(|text| text.starts_with(['{', '[']))?;
    json::decode_implied(text.as_bytes()).ok()
}

/// Whether the texts have several lines that are safe and unambiguous without quoting.
fn suits_heredoc(texts: &[Option<Arc<str>>; 2]) -> bool {
    let contain = |part| texts.iter().flatten().any(|text| text.contains(part));
    // A heredoc shows a carriage return as `\r`, which must not also occur literally.
    let is_ambiguous = || contain("\r\n") && contain("\\r\n");
    let mut lines = texts.iter().flatten().flat_map(|text| text.lines());
    contain("\n") && !is_ambiguous() && lines.all(|line| !line.contains(needs_escape))
}

fn needs_escape(c: char) -> bool {
    match c {
        // These characters separate lines or change the direction of the text.
        '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => true,
        _ => c.is_control() && c != '\t',
    }
}
