//! The result of a comparison. It holds no marked values, so printing it cannot reveal one.

use std::{collections::BTreeSet, sync::Arc};

use ashlar_value::Value;
use serde_json::Value as Json;

use super::painter::Sign;

/// The comparison of the old and the new value at one position.
pub(super) struct Node {
    pub(super) key: Key,
    pub(super) sign: Sign,
    /// Whether a *replace path* ends here. Such a path names an attribute whose change forces a replacement.
    pub(super) ends_replace_path: bool,
    pub(super) form: Form,
}

/// Identifies a node within its container.
pub(super) enum Key {
    None,
    Name(Arc<str>),
    Block {
        name: Arc<str>,
        label: Option<Arc<str>>,
        /// Whether a replace path ends at the collection that holds the block.
        collection_ends_replace_path: bool,
    },
}

/// How the old and the new value are shown.
pub(super) enum Form {
    /// A write-only attribute, which has no value to show.
    WriteOnly {
        sensitive: bool,
    },
    /// A hidden value, or a hidden nested block if `block` is set.
    Sensitive {
        block: bool,
        warning: Option<Warning>,
    },
    /// A value whose nesting exceeds the limit for display.
    TooDeep,
    /// An unknown value, with the value that it replaces.
    Unknown(Option<Box<Node>>),
    /// A removed and an added value that have no parts in common.
    Swap(Box<[Node; 2]>),
    /// A string that contains JSON, compared by its decoded value.
    Json(Box<Node>),
    /// A string of several lines: the old and the new text.
    Heredoc([Option<Arc<str>>; 2]),
    Scalar(Value),
    Container(Kind, Vec<Node>),
}

/// A change of sensitivity.
#[derive(Clone, Copy)]
pub(super) struct Warning {
    pub(super) becomes_sensitive: bool,
    pub(super) same_value: bool,
}

/// The kinds of containers. `Nested` ones belong to attributes that have a nested schema.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Block,
    NestedObject,
    NestedMap,
    NestedList,
    NestedSet,
    Object,
    Map,
    List,
    Set,
}

impl Kind {
    pub(super) fn has_attributes(self) -> bool {
        matches!(self, Self::Block | Self::NestedObject | Self::Object)
    }

    pub(super) fn has_keys(self) -> bool {
        self.has_attributes() || matches!(self, Self::NestedMap | Self::Map)
    }
}

impl Key {
    /// The name of an attribute or block, or the key of a map entry.
    pub(super) fn name(&self) -> Option<&str> {
        match self {
            Self::None => None,
            Self::Name(name) | Self::Block { name, .. } => Some(name),
        }
    }

    /// The name, followed by the label of a block.
    fn words(&self) -> impl Iterator<Item = &str> {
        let words = match self {
            Self::None => [None, None],
            Self::Name(name) => [Some(&**name), None],
            Self::Block { name, label, .. } => [Some(&**name), label.as_deref()],
        };
        words.into_iter().flatten()
    }

    /// The rest of `path` after this key, or `None` if the path leads elsewhere. A numeric index after the key is
    /// skipped, so a path to one element selects all elements. A path that has already ended selects everything below
    /// it.
    fn follow<'p>(&self, path: &'p [Json]) -> Option<&'p [Json]> {
        self.words().try_fold(path, |path, word| match path {
            [] => Some(path),
            [step, Json::Number(_), rest @ ..] | [step, rest @ ..] => (step == word).then_some(rest),
        })
    }
}

impl Node {
    pub(super) fn is_changed(&self) -> bool {
        self.sign != Sign::Same
    }

    /// The dotted names of the changed attributes.
    pub(super) fn changed_names(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        if !self.is_changed() {
            return names;
        }

        let mut pending = vec![(self, Vec::new())];
        while let Some((node, mut path)) = pending.pop() {
            path.extend(node.key.name());
            if let Form::Container(Kind::Block | Kind::NestedObject, children) = &node.form {
                let changed = children.iter().filter(|child| child.is_changed());
                pending.extend(changed.map(|child| (child, path.clone())));
            } else {
                names.insert(path.join("."));
            }
        }
        names
    }

    /// Removes the changes that none of `paths` selects, and returns whether any is left.
    pub(super) fn restrict(&mut self, paths: &[&[Json]]) -> bool {
        match &mut self.form {
            _ if paths.is_empty() => false,
            Form::Container(kind, children)
                if kind.has_keys() && paths.iter().all(|path| !path.is_empty()) =>
            {
                children.retain_mut(|child| {
                    let below: Vec<_> = paths.iter().filter_map(|path| child.key.follow(path)).collect();
                    !child.is_changed() || child.restrict(&below)
                });
                children.iter().any(Self::is_changed)
            }
            _ => self.is_changed(),
        }
    }
}
