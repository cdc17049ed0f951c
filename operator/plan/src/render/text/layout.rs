//! Prints a comparison. Rules that depend on the surroundings of a node are queries on its [`Place`].

use std::{borrow::Cow, collections::BTreeSet, fmt::Write as _, iter, sync::Arc};

use ashlar_eval::quote;
use ashlar_syntax::is_identifier;
use ashlar_value::Data;

use super::{
    node::{Form, Key, Kind, Node},
    painter::{Painter, Sign},
    pairing,
};

const UNKNOWN: &str = "(known after apply)";

/// What the root of a comparison is shown as.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum View {
    Change,
    /// A change, with all unchanged parts.
    Import,
    Output,
    /// All parts, without signs, starting at this level of indentation.
    Plain(usize),
}

/// The text of a value, which continues the caller's line and has no trailing newline.
pub(super) fn print(node: &Node, view: View, painter: Painter) -> String {
    let mut page = Page {
        out: String::with_capacity(256),
        view,
        painter,
    };
    let expanded = matches!(view, View::Import | View::Plain(_));
    let level = if let View::Plain(level) = view { level } else { 0 };
    let root = Place {
        node,
        parent: None,
        expanded,
    };
    page.value(&root, level);
    page.out
}

/// Quotes a name unless it is an identifier.
pub(super) fn name(text: &str) -> Cow<'_, str> {
    if is_identifier(text) {
        text.into()
    } else {
        quote(text).into()
    }
}

/// The width of the widest key, up to the maximum that `format!` accepts.
pub(super) fn width<'a>(keys: impl Iterator<Item = Cow<'a, str>>) -> usize {
    keys.map(|key| key.chars().count())
        .max()
        .unwrap_or(0)
        .min(u16::MAX.into())
}

/// A node with its ancestors.
struct Place<'a> {
    node: &'a Node,
    parent: Option<&'a Place<'a>>,
    /// Whether to show this subtree in full.
    expanded: bool,
}

impl<'a> Place<'a> {
    fn child(&'a self, node: &'a Node, expanded: bool) -> Self {
        Self {
            node,
            parent: Some(self),
            expanded,
        }
    }

    /// This place and those around it, nearest first.
    fn outward(&self) -> impl Iterator<Item = &Self> {
        iter::successors(Some(self), |place| place.parent)
    }

    fn is_shown(&self) -> bool {
        self.node.is_changed() || self.outward().any(|place| place.expanded)
    }

    fn ends_in_null(&self, view: View) -> bool {
        let Node { key, sign, form, .. } = self.node;
        if *sign != Sign::Remove
            || matches!(key, Key::Block { .. })
            || matches!(form, Form::Scalar(value) if value.is_null())
        {
            return false;
        }
        self.parent
            .map_or(view == View::Output, |parent| match parent.node.form {
                Form::Container(Kind::Block, _) => !parent
                    .outward()
                    .any(|place| matches!(place.node.form, Form::Unknown(_))),
                Form::Container(Kind::NestedObject, _) => true,
                Form::Container(Kind::Map, _) => parent.node.sign != Sign::Remove,
                _ => false,
            })
    }

    fn forces_replacement(&self) -> bool {
        let delegates =
            |node: &Node| matches!(node.form, Form::Container(Kind::NestedMap | Kind::NestedSet, _));
        let own = self.node.named && !delegates(self.node);
        let decision = self.outward().find_map(|place| {
            let parent = place.parent?.node;
            match (&parent.form, &place.node.key) {
                (Form::Swap(_) | Form::Json(_), _) => Some(false),
                (Form::Unknown(_), _) if parent.named => Some(false),
                (_, Key::Block { collection_named, .. }) => Some(*collection_named || own),
                (Form::Container(Kind::Block, _), _) => Some(own),
                _ => (parent.named && delegates(parent)).then_some(true),
            }
        });
        decision.unwrap_or(own)
    }
}

fn has_children(node: &Node) -> bool {
    match &node.form {
        Form::Container(_, children) => !children.is_empty(),
        Form::Swap(halves) => halves.iter().any(has_children),
        _ => false,
    }
}

struct Page {
    out: String,
    view: View,
    painter: Painter,
}

impl Page {
    fn put(&mut self, text: &str) {
        self.out.push_str(text);
    }

    /// Starts a new line with `text`.
    fn line(&mut self, level: usize, sign: Sign, text: &str) {
        self.put("\n");
        self.out.extend(iter::repeat_n("    ", level));
        if !matches!(self.view, View::Plain(_)) {
            self.out.extend([&self.painter.sign(sign), " "]);
        }
        self.put(text);
    }

    fn value(&mut self, place: &Place<'_>, level: usize) {
        let (node, painter) = (place.node, self.painter);
        // The comment follows the whole value, unless an opening delimiter takes it.
        let mut comment = place
            .forces_replacement()
            .then(|| painter.red(" # forces replacement"));
        let mut opening = |delimiter: &str| delimiter.to_owned() + &comment.take().unwrap_or_default();
        match &node.form {
            Form::WriteOnly { sensitive: true } => self.put("(sensitive, write-only attribute)"),
            Form::WriteOnly { sensitive: false } => self.put("(write-only attribute)"),
            Form::Sensitive { block: false, .. } => self.put("(sensitive value)"),
            Form::Sensitive { block: true, .. } => {
                self.put(&opening("{"));
                self.line(level, Sign::Same, "  # (sensitive content hidden)");
                self.line(level, Sign::Same, "}");
            }
            Form::TooDeep => self.put("(nested too deeply to display)"),
            Form::Unknown(None) => self.put(UNKNOWN),
            Form::Unknown(Some(old)) => {
                self.value(&place.child(old, false), level);
                self.out.extend([" -> ", UNKNOWN]);
            }
            Form::Swap(halves) => {
                self.value(&place.child(&halves[0], false), level);
                self.out.extend([" ", &painter.yellow("->"), " "]);
                self.value(&place.child(&halves[1], false), level);
            }
            Form::Json(decoded) => self.json(place, decoded, level),
            Form::Heredoc(texts) => {
                let (marker, lines) = heredoc(texts);
                self.out.extend(["<<-", &opening(&marker)]);
                for (sign, text) in lines {
                    let sign = if node.sign == Sign::Change {
                        sign
                    } else {
                        Sign::Same
                    };
                    self.line(level + 1, sign, &text.replace('\r', "\\r"));
                }
                self.line(level, Sign::Same, &marker);
            }
            Form::Scalar(value) => self.put(&match value.data() {
                Data::String(text) => quote(text),
                Data::Number(number) => number.to_string(),
                Data::Bool(value) => value.to_string(),
                Data::Null(_) => painter.dim("null"),
                _ => UNKNOWN.to_owned(),
            }),
            Form::Container(kind, children) => {
                let [open, close] = if kind.has_keys() { ["{", "}"] } else { ["[", "]"] };
                match (kind, children.is_empty()) {
                    (Kind::Block, true) => self.out.extend([&opening(open), close]),
                    (_, true) => self.out.extend([open, close]),
                    (_, false) => {
                        self.put(&opening(open));
                        self.children(place, *kind, children, level + 1);
                        self.line(level, Sign::Same, close);
                    }
                }
            }
        }
        self.out
            .extend(place.ends_in_null(self.view).then(|| painter.dim(" -> null")));
        self.out.extend(comment);
    }

    fn json(&mut self, place: &Place<'_>, decoded: &Node, level: usize) {
        let (sign, note) = match (place.node.sign, decoded.sign) {
            (Sign::Change, Sign::Same) => (Sign::Same, " # whitespace changes"),
            (Sign::Change, _) => (Sign::Change, ""),
            _ => (Sign::Same, ""),
        };
        let argument = place.child(decoded, !note.is_empty());
        self.put("jsonencode(");
        if has_children(decoded) {
            self.put(note);
            self.line(level + 1, sign, "");
            self.value(&argument, level + 1);
            self.line(level, Sign::Same, ")");
        } else {
            self.value(&argument, level);
            self.out.extend([")", note]);
        }
    }

    fn children(&mut self, parent: &Place<'_>, kind: Kind, children: &[Node], level: usize) {
        let format_key = |key| {
            if kind.has_attributes() {
                name(key)
            } else {
                quote(key).into()
            }
        };
        let width = width(children.iter().filter_map(|child| match &child.key {
            Key::Name(key) if kind != Kind::NestedMap => Some(format_key(key)),
            _ => None,
        }));
        let gives_context = |index: usize, child: &Node| match &child.key {
            Key::Name(key) => kind.has_attributes() && matches!(&**key, "id" | "name" | "tags"),
            _ => {
                let mut neighbors = children.iter().take(index + 2).skip(index.saturating_sub(1));
                kind == Kind::List && !child.is_changed() && neighbors.any(Node::is_changed)
            }
        };
        let places = children.iter().enumerate();
        let places: Vec<_> = places
            .map(|(index, child)| parent.child(child, gives_context(index, child)))
            .collect();
        let is_block = |place: &Place<'_>| matches!(place.node.key, Key::Block { .. });
        // Each group ends with the count of its hidden children.
        let groups = places.chunk_by(|a, b| match kind {
            Kind::List => a.is_shown() == b.is_shown(),
            _ => is_block(a) == is_block(b),
        });
        for (group_index, group) in groups.enumerate() {
            let shown: Vec<_> = group.iter().filter(|place| place.is_shown()).collect();
            let blocks = group.iter().all(is_block);
            let paragraphs = shown.chunk_by(|a, b| a.node.key.words().next() == b.node.key.words().next());
            for (index, paragraph) in paragraphs.enumerate() {
                self.out
                    .extend((blocks && (group_index, index) != (0, 0)).then_some('\n'));
                for place in paragraph {
                    self.warning(place.node, level);
                    self.line(level, place.node.sign, "");
                    let _ = match &place.node.key {
                        Key::None => Ok(()),
                        Key::Name(key) => write!(self.out, "{:width$} = ", format_key(key)),
                        Key::Block { name, label, .. } => match label {
                            Some(label) => write!(self.out, "{} {} ", format_key(name), quote(label)),
                            None => write!(self.out, "{} ", format_key(name)),
                        },
                    };
                    self.value(place, level);
                    self.out.extend((!kind.has_keys()).then_some(','));
                }
            }
            let (gap, noun) = match (blocks, kind.has_attributes()) {
                (true, _) => ("\n", "block"),
                (_, true) => ("", "attribute"),
                _ => ("", "element"),
            };
            if let count @ 1.. = group.len() - shown.len() {
                let plural = if count == 1 { "" } else { "s" };
                let text = self
                    .painter
                    .dim(&format!("# ({count} unchanged {noun}{plural} hidden)"));
                self.put(gap);
                self.line(level, Sign::Same, &text);
            }
        }
    }

    fn warning(&mut self, node: &Node, level: usize) {
        if let Form::Sensitive {
            warning: Some(warning),
            ..
        } = node.form
        {
            let effect = match warning.becomes_sensitive {
                true => "becomes sensitive, and later plans hide it",
                false => "stops being sensitive, and later plans show it",
            };
            let title = self.painter.yellow("Warning");
            let text = format!("# {title}: on apply, this value {effect}");
            self.line(level, Sign::Same, &text);
            self.out
                .extend(warning.same_value.then_some(" (its content is unchanged)"));
        }
    }
}

/// The marker and the paired lines of a heredoc.
fn heredoc(texts: &[Option<Arc<str>>; 2]) -> (String, Vec<(Sign, &str)>) {
    let terminator = usize::from(texts.iter().flatten().all(|text| text.ends_with('\n')));
    let [old, new] = texts.each_ref().map(|side| {
        Vec::from_iter(
            side.iter()
                .flat_map(|text| text[..text.len() - terminator].split('\n')),
        )
    });
    let lines = old.iter().chain(&new).map(|line| line.trim());
    let taken: BTreeSet<_> = lines.filter(|line| line.starts_with("EOT")).collect();
    let mut marker = "EOT".to_owned();
    while taken.contains(&*marker) {
        marker.push('_');
    }
    let line = |[i, j]: pairing::Pair| {
        let text = i.map(|i| old[i]).or(j.map(|j| new[j]))?;
        Some((Sign::of([i, j], |_, _| true), text))
    };
    let pairs = pairing::align(&old, &new, |_| false);
    (marker, pairs.into_iter().filter_map(line).collect())
}
