//! Compares an old and a new value, and chooses the form in which each position is shown.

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
    // Any mark hides a value. From here on, `Sensitive` means that it is sensitive in the state.
    let mut separate = |marks: Marks| {
        if marks == display_mask() {
            Marks::EPHEMERAL
        } else {
            marks
        }
    };
    let marked =
        non_null(sides).map(|side| Some(mark_sensitive(schema, side?.clone().map_marks(&mut separate))));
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
    let fits = |attribute: &Attribute| {
        let AttributeType::Plain(ty) = &attribute.ty else {
            return false;
        };
        match std::iter::successors(Some(ty), |ty| ty.element())
            .enumerate()
            .last()
        {
            Some((0 | 2, innermost)) => innermost.is_primitive(),
            Some((1, innermost)) => !innermost.has_dynamic(),
            _ => false,
        }
    };
    schema.attributes.values().all(fits)
        && !schema
            .blocks
            .values()
            .any(|block| matches!(block.nesting, Nesting::Group | Nesting::Map))
}

/// What the schema declares about a position.
#[derive(Clone, Copy)]
enum Shape<'a> {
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

#[derive(Default)]
struct Position<'a> {
    /// The remaining steps of the replace paths that lead here.
    paths: Vec<&'a [PathStep]>,
    depth: usize,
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

    fn is_named(&self) -> bool {
        self.paths.iter().any(|path| path.is_empty())
    }

    fn node(&self, sign: Sign, form: Form) -> Node {
        Node {
            key: Key::None,
            sign,
            named: self.is_named(),
            form,
        }
    }

    fn compare(&self, sides: Sides<'_>, shape: Shape<'_>) -> Node {
        let [old, new] = sides;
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
            let placeholder = match shape {
                Shape::Declared(nesting, members) if nesting.is_one() && members.blocks.is_none() => {
                    let names = members.attributes.keys();
                    Some(Value::shared_object(names.map(|name| (name, Value::dynamic()))))
                }
                _ => None,
            };
            let replaced = old.map(|_| Box::new(self.compare([old, placeholder.as_ref()], shape)));
            return self.node(Sign::of(sides, |_, _| false), Form::Unknown(replaced));
        }
        if let (Some(kind), Some(other)) = (shape.kind(first), shape.kind(last))
            && (kind == other || (kind.has_keys() && other.has_keys()))
        {
            return self.container(sides, kind, self.children(sides, shape, kind));
        }
        let sign = sign();
        let form = if let Some(decoded) = convert(sides, decode_json) {
            let decoded = decoded.each_ref().map(Option::as_ref);
            Form::Json(Box::new(self.below(None).compare(decoded, Shape::Loose)))
        } else if let Some(texts) = convert(sides, |side| side.as_str().cloned()).filter(suits_heredoc) {
            Form::Heredoc(texts)
        } else if sign != Sign::Change {
            Form::Scalar(first.clone())
        } else if shape.kind(first) == shape.kind(last) {
            Form::Swap(Box::new(
                [first, last].map(|side| self.node(sign, Form::Scalar(side.clone()))),
            ))
        } else {
            Form::Swap(Box::new(
                [[old, None], [None, new]].map(|half| self.compare(half, shape)),
            ))
        };
        self.node(sign, form)
    }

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
        let block = shape.is_block();
        self.node(
            warning.map_or(sign, |_| Sign::Change),
            Form::Sensitive { block, warning },
        )
    }

    fn container(&self, sides: Sides<'_>, kind: Kind, mut children: Vec<Node>) -> Node {
        let presence = Sign::of(sides, |_, _| true);
        if children
            .iter()
            .any(|child| child.is_changed() && child.sign != presence)
        {
            return self.node(Sign::Change, Form::Container(kind, children));
        }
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
        let child = |(key, step, sides)| {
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
                    label: node.key.words().next().map(Arc::from),
                    collection_named: position.is_named(),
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
        let unknown = new.filter(|new| !new.is_known());
        let unknown = unknown.map(|_| self.node(Sign::of(sides, |_, _| false), Form::Unknown(None)));
        let children = self.children(sides, shape, kind);
        Some(unknown.into_iter().chain(children).collect())
    }

    /// One hidden block for each element of a marked collection. Labels are hidden too, and so is a side without
    /// marks, because it often has the same secret.
    fn sensitive_blocks(&self, sides: Sides<'_>, shape: Shape<'_>, kind: Kind) -> Vec<Node> {
        let hide = |(_, step, pair): (Key, Option<PathStep>, Sides<'_>)| {
            let marked = [0, 1].map(|side| Some(pair[side]?.clone().with_marks(sides[side]?.marks())));
            self.below(step)
                .sensitive(marked.each_ref().map(Option::as_ref), shape)
        };
        let mut nodes = Vec::from_iter(elements(sides, kind).into_iter().map(hide));
        let whole = self.sensitive(sides, shape);
        let warns = |node: &Node| matches!(node.form, Form::Sensitive { warning: Some(_), .. });
        if sides[1].is_some_and(|new| !new.is_known()) {
            nodes.insert(0, whole);
        } else if !nodes.iter().any(warns)
            && let Some(last) = nodes.last_mut()
        {
            // The sensitivity can change although no block is on both sides.
            last.form = whole.form;
        }
        nodes
    }
}

/// Pairs the elements of two containers, and gives the key and the path step of each pair.
fn elements(sides: Sides<'_>, kind: Kind) -> Vec<(Key, Option<PathStep>, Sides<'_>)> {
    if kind.has_keys() {
        let maps = sides.into_iter().flatten().filter_map(Value::as_entries);
        let keys: BTreeSet<_> = maps.flat_map(BTreeMap::keys).collect();
        let is_object =
            kind == Kind::Object && matches!(sides[0].or(sides[1]).map(Value::data), Some(Data::Object(_)));
        let element = |key: &Arc<str>| {
            let step = match is_object {
                true => PathStep::Attr(key.clone()),
                false => PathStep::Index(Value::shared_string(key)),
            };
            (Key::Name(key.clone()), Some(step), entry(sides, key))
        };
        return keys.into_iter().map(element).collect();
    }
    let [old, new] = sides.map(|side| side.and_then(Value::as_items).unwrap_or_default());
    let pair = match kind {
        Kind::List => pairing::by_content,
        Kind::NestedList => pairing::by_index,
        _ => pairing::by_equality,
    };
    let element = |[i, j]: pairing::Pair| {
        let sides = [i.map(|i| &old[i]), j.map(|j| &new[j])];
        let index = match kind {
            Kind::Set | Kind::NestedSet => sides[1].or(sides[0]).cloned(),
            _ => j.or(i).map(|index| Value::number(index as i64)),
        };
        (Key::None, index.map(PathStep::Index), sides)
    };
    pair(old, new).into_iter().map(element).collect()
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

fn present(sides: Sides<'_>) -> Option<Sides<'_>> {
    sides.iter().any(Option::is_some).then_some(sides)
}

fn is_marked(value: &Value) -> bool {
    !value.marks().is_empty()
}

/// Converts the present sides, or returns `None` if there is none or one fails.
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
    let needs_escape = |c: char| match c {
        '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => true,
        _ => c.is_control() && c != '\t',
    };
    let mut lines = texts.iter().flatten().flat_map(|text| text.lines());
    contain("\n") && !(contain("\r\n") && contain("\\r\n")) && lines.all(|line| !line.contains(needs_escape))
}
