//! Prints the diff of one value in Terraform's layout.
//!
//! `compare` has already turned the old and the new value into a tree of [`Node`]s, each with a *sign* (`+`, `~`, `-`
//! or none). This file decides which nodes are hidden as unchanged, aligns the keys, and adds suffixes such as
//! `-> null` and `# forces replacement`. Several of these rules depend on a node's ancestors, so they are methods of
//! [`Place`], which is a node together with its ancestors.

use std::{borrow::Cow, collections::BTreeSet, fmt::Write as _, iter, sync::Arc};

use ashlar_eval::quote;
use ashlar_syntax::is_identifier;
use ashlar_value::{Data, Value};

use super::{
    node::{Form, Key, Kind, Node, Warning},
    painter::{Painter, Sign},
    pairing,
};

const UNKNOWN: &str = "(known after apply)";

/// The attributes that are shown even if they are unchanged, because they help to recognize an object.
const IDENTIFYING_ATTRIBUTES: [&str; 3] = ["id", "name", "tags"];

/// What the root of a comparison is shown as.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum View {
    /// The change of an object, in which unchanged parts are hidden.
    Change,
    /// The change of an imported object, in which unchanged parts are shown too.
    Import,
    /// The change of an output.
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
    fn child(&'a self, node: &'a Node) -> Self {
        Self {
            node,
            parent: Some(self),
            expanded: false,
        }
    }

    /// This place and those around it, nearest first.
    fn outward(&self) -> impl Iterator<Item = &Self> {
        iter::successors(Some(self), |place| place.parent)
    }

    fn is_block(&self) -> bool {
        matches!(self.node.key, Key::Block { .. })
    }

    fn is_shown(&self) -> bool {
        self.node.is_changed() || self.outward().any(|place| place.expanded)
    }

    /// Whether `-> null` follows the value.
    fn ends_in_null(&self, view: View) -> bool {
        let Node { key, sign, form, .. } = self.node;
        if *sign != Sign::Remove
            || matches!(key, Key::Block { .. })
            || matches!(form, Form::Scalar(value) if value.is_null())
        {
            return false;
        }

        let Some(parent) = self.parent else {
            return view == View::Output;
        };
        let is_unknown = |place: &Self| matches!(place.node.form, Form::Unknown(_));
        match parent.node.form {
            Form::Container(Kind::Block, _) => !parent.outward().any(is_unknown),
            Form::Container(Kind::NestedObject, _) => true,
            Form::Container(Kind::Map, _) => parent.node.sign != Sign::Remove,
            _ => false,
        }
    }

    /// Whether the value gets the comment `# forces replacement`.
    ///
    /// A *replace path* is the path of an attribute whose change forces the replacement. A node normally gets the
    /// comment if such a path ends at the node. An ancestor can override that, and the nearest ancestor that matches a
    /// case in the loop decides.
    fn forces_replacement(&self) -> bool {
        // These containers do not show the comment themselves. Their elements show it instead.
        let delegates =
            |node: &Node| matches!(node.form, Form::Container(Kind::NestedMap | Kind::NestedSet, _));
        let own = self.node.ends_replace_path && !delegates(self.node);

        for place in self.outward() {
            let Some(Place { node: parent, .. }) = place.parent else {
                break;
            };
            match (&parent.form, &place.node.key) {
                // The parent has the comment itself.
                (Form::Swap(_) | Form::Json(_), _) => return false,
                (Form::Unknown(_), _) if parent.ends_replace_path => return false,
                (
                    _,
                    Key::Block {
                        collection_ends_replace_path,
                        ..
                    },
                ) => return *collection_ends_replace_path || own,
                (Form::Container(Kind::Block, _), _) => return own,
                _ if parent.ends_replace_path && delegates(parent) => return true,
                _ => {}
            }
        }
        own
    }
}

fn has_children(node: &Node) -> bool {
    match &node.form {
        Form::Container(_, children) => !children.is_empty(),
        Form::Swap(halves) => halves.iter().any(has_children),
        _ => false,
    }
}

/// The text that is being printed.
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

    /// Prints a value, starting in the current line.
    fn value(&mut self, place: &Place<'_>, level: usize) {
        let node = place.node;
        let painter = self.painter;
        // The comment is printed once: after the opening delimiter if `opening` is called, and otherwise after the
        // whole value.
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
                self.value(&place.child(old), level);
                self.out.extend([" -> ", UNKNOWN]);
            }
            Form::Swap(halves) => {
                let [removed, added] = &**halves;
                self.value(&place.child(removed), level);
                self.out.extend([" ", &painter.yellow("->"), " "]);
                self.value(&place.child(added), level);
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
            Form::Scalar(value) => self.put(&scalar(value, painter)),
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

        if place.ends_in_null(self.view) {
            self.put(&painter.dim(" -> null"));
        }
        self.out.extend(comment);
    }

    /// Prints a string that contains JSON as a call of `jsonencode`.
    fn json(&mut self, place: &Place<'_>, decoded: &Node, level: usize) {
        let (sign, note) = match (place.node.sign, decoded.sign) {
            (Sign::Change, Sign::Same) => (Sign::Same, " # whitespace changes"),
            (Sign::Change, _) => (Sign::Change, ""),
            _ => (Sign::Same, ""),
        };
        // A change of whitespace has no changed part, so the whole value is shown.
        let argument = Place {
            expanded: !note.is_empty(),
            ..place.child(decoded)
        };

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

    /// Prints the contents of a container.
    fn children(&mut self, parent: &Place<'_>, kind: Kind, children: &[Node], level: usize) {
        let key_width = width(children.iter().filter_map(|child| match &child.key {
            Key::Name(key) if kind != Kind::NestedMap => Some(format_key(kind, key)),
            _ => None,
        }));
        let places: Vec<_> = children
            .iter()
            .enumerate()
            .map(|(index, child)| Place {
                expanded: gives_context(kind, children, index),
                ..parent.child(child)
            })
            .collect();

        // The children are printed in groups, and each group ends with the count of its hidden children. In a list, a
        // group is a run of shown elements or of hidden ones. Elsewhere, it is a run of blocks or of other children.
        let groups = places.chunk_by(|a, b| match kind {
            Kind::List => a.is_shown() == b.is_shown(),
            _ => a.is_block() == b.is_block(),
        });
        for (group_index, group) in groups.enumerate() {
            let shown: Vec<_> = group.iter().filter(|place| place.is_shown()).collect();
            let has_blocks = group.iter().all(Place::is_block);

            // A blank line precedes each type of block, except at the start of the container.
            let paragraphs = shown.chunk_by(|a, b| a.node.key.name() == b.node.key.name());
            for (index, paragraph) in paragraphs.enumerate() {
                let is_first = group_index == 0 && index == 0;
                if has_blocks && !is_first {
                    self.put("\n");
                }
                for place in paragraph {
                    self.child(place, kind, key_width, level);
                }
            }

            let hidden = group.len() - shown.len();
            if hidden == 0 {
                continue;
            }
            if has_blocks {
                self.put("\n");
                self.hidden_count(hidden, "block", level);
            } else if kind.has_attributes() {
                self.hidden_count(hidden, "attribute", level);
            } else {
                self.hidden_count(hidden, "element", level);
            }
        }
    }

    /// Prints one child of a container of this `kind`, with its key, on a new line.
    fn child(&mut self, place: &Place<'_>, kind: Kind, key_width: usize, level: usize) {
        if let Form::Sensitive {
            warning: Some(warning),
            ..
        } = place.node.form
        {
            self.warning(warning, level);
        }

        self.line(level, place.node.sign, "");
        let _ = match &place.node.key {
            Key::None => Ok(()),
            Key::Name(key) => write!(self.out, "{:key_width$} = ", format_key(kind, key)),
            Key::Block { name, label, .. } => match label {
                Some(label) => write!(self.out, "{} {} ", format_key(kind, name), quote(label)),
                None => write!(self.out, "{} ", format_key(kind, name)),
            },
        };
        self.value(place, level);
        if !kind.has_keys() {
            self.put(",");
        }
    }

    fn hidden_count(&mut self, count: usize, noun: &str, level: usize) {
        let plural = if count == 1 { "" } else { "s" };
        let text = format!("# ({count} unchanged {noun}{plural} hidden)");
        self.line(level, Sign::Same, &self.painter.dim(&text));
    }

    fn warning(&mut self, warning: Warning, level: usize) {
        let effect = if warning.becomes_sensitive {
            "becomes sensitive, and later plans hide it"
        } else {
            "stops being sensitive, and later plans show it"
        };
        let title = self.painter.yellow("Warning");
        let text = format!("# {title}: on apply, this value {effect}");

        self.line(level, Sign::Same, &text);
        if warning.same_value {
            self.put(" (its content is unchanged)");
        }
    }
}

fn scalar(value: &Value, painter: Painter) -> String {
    match value.data() {
        Data::String(text) => quote(text),
        Data::Number(number) => number.to_string(),
        Data::Bool(value) => value.to_string(),
        Data::Null(_) => painter.dim("null"),
        _ => UNKNOWN.to_owned(),
    }
}

/// Formats the key of a child in a container of this `kind`. The keys of a map are always quoted.
fn format_key(kind: Kind, key: &str) -> Cow<'_, str> {
    if kind.has_attributes() {
        name(key)
    } else {
        quote(key).into()
    }
}

/// Whether the child at `index` is shown even if it is unchanged: an identifying attribute, or a list element next to a
/// changed one.
fn gives_context(kind: Kind, children: &[Node], index: usize) -> bool {
    let child = &children[index];
    if let Key::Name(key) = &child.key {
        return kind.has_attributes() && IDENTIFYING_ATTRIBUTES.contains(&&**key);
    }
    let mut neighbors = children.iter().take(index + 2).skip(index.saturating_sub(1));
    kind == Kind::List && !child.is_changed() && neighbors.any(Node::is_changed)
}

/// Returns the delimiter of a heredoc, such as `EOT`, and the line-by-line diff of the old and the new text.
fn heredoc(texts: &[Option<Arc<str>>; 2]) -> (String, Vec<(Sign, &str)>) {
    // A heredoc implies a final newline. If all texts end in one, remove it, so that no empty last line is shown.
    let all_end_in_newline = texts.iter().flatten().all(|text| text.ends_with('\n'));
    let trimmed_bytes = usize::from(all_end_in_newline);
    let [old, new] = texts.each_ref().map(|side| match side {
        Some(text) => text[..text.len() - trimmed_bytes].split('\n').collect(),
        None => Vec::new(),
    });

    // The marker must differ from every line.
    let lines = old.iter().chain(&new).map(|line| line.trim());
    let taken: BTreeSet<_> = lines.filter(|line| line.starts_with("EOT")).collect();
    let mut marker = "EOT".to_owned();
    while taken.contains(&*marker) {
        marker.push('_');
    }

    let line = |pair: pairing::Pair| match pair {
        [Some(index), Some(_)] => Some((Sign::Same, old[index])),
        [Some(index), None] => Some((Sign::Remove, old[index])),
        [None, Some(index)] => Some((Sign::Add, new[index])),
        [None, None] => None,
    };
    let pairs = pairing::align(&old, &new, |_| false);
    (marker, pairs.into_iter().filter_map(line).collect())
}
