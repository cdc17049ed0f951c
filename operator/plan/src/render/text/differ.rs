//! The context of a comparison, and the handling of sensitive and unknown values.

use std::sync::Arc;

use ashlar_value::{
    PathStep, Type, Value,
    schema::{AttributeType, Block, Nesting},
};

use super::{
    diff::{Body, Diff, MappingKind, SensitivityChange, SequenceKind},
    painter::Sign,
    side::{Side, presence_sign, same_content},
};

/// Builds the diff at one position in a value.
#[derive(Clone)]
pub(super) struct Differ<'a> {
    /// The paths that force a replacement, relative to this position.
    pub(super) replace_paths: Vec<&'a [PathStep]>,
    pub(super) depth: usize,
    /// Whether null attributes of objects are shown, as in JSON.
    pub(super) nulls_shown: bool,
    /// Whether an empty string counts as null. The legacy SDK does not distinguish them.
    pub(super) empty_is_null: bool,
}

impl<'a> Differ<'a> {
    pub(super) fn for_object(schema: &Block, replace_paths: Vec<&'a [PathStep]>) -> Self {
        Self {
            replace_paths,
            depth: 0,
            nulls_shown: false,
            empty_is_null: fits_legacy_sdk(schema),
        }
    }

    /// Starts at a value without a schema: an output, or JSON inside a string at `depth`.
    pub(super) fn without_schema(depth: usize) -> Self {
        Self {
            replace_paths: Vec::new(),
            depth,
            nulls_shown: true,
            empty_is_null: false,
        }
    }

    fn descend(&self, selects: impl Fn(&PathStep) -> bool) -> Self {
        let replace_paths = self.replace_paths.iter().filter_map(|path| {
            let (step, rest) = path.split_first()?;
            selects(step).then_some(rest)
        });
        Self {
            replace_paths: replace_paths.collect(),
            depth: self.depth + 1,
            ..*self
        }
    }

    pub(super) fn attr(&self, name: &str) -> Self {
        self.descend(|step| matches!(step, PathStep::Attr(index) if **index == *name))
    }

    pub(super) fn key(&self, name: &str) -> Self {
        self.descend(
            |step| matches!(step, PathStep::Index(key) if key.as_str().is_some_and(|key| **key == *name)),
        )
    }

    pub(super) fn index(&self, position: usize) -> Self {
        let is_here = |key: &Value| {
            let number = key.as_number().and_then(|number| number.to_i64());
            number.and_then(|number| usize::try_from(number).ok()) == Some(position)
        };
        self.descend(|step| matches!(step, PathStep::Index(key) if is_here(key)))
    }

    pub(super) fn member(&self, member: &Value) -> Self {
        self.descend(|step| matches!(step, PathStep::Index(key) if key == member))
    }

    pub(super) fn new_diff(&self, sign: Sign, body: Body) -> Diff {
        Diff {
            forces_replacement: self.replace_paths.iter().any(|path| path.is_empty()),
            sign,
            sensitivity_change: None,
            body,
        }
    }

    pub(super) fn mapping(&self, sign: Sign, entries: Vec<(Arc<str>, Diff)>, keys: MappingKind) -> Diff {
        let sign = entries
            .iter()
            .fold(sign, |sign, (_, diff)| sign.combine(diff.sign));
        self.new_diff(sign, Body::Mapping { entries, keys })
    }

    pub(super) fn sequence(&self, sign: Sign, items: Vec<Diff>, kind: SequenceKind) -> Diff {
        let sign = items.iter().fold(sign, |sign, diff| sign.combine(diff.sign));
        self.new_diff(sign, Body::Sequence { items, kind })
    }

    /// Returns a diff without content if either side is marked. Every comparison must call this before it descends, so
    /// that no sensitive data enters the tree.
    pub(super) fn diff_sensitive(&self, before: Side<'_>, after: Side<'_>) -> Option<Diff> {
        let marked = |side: Side<'_>| side.is_some_and(|value| !value.marks().is_empty());
        let (was_sensitive, is_sensitive) = (marked(before), marked(after));
        if !was_sensitive && !is_sensitive {
            return None;
        }
        let (Some(old), Some(new)) = (before, after) else {
            return Some(self.new_diff(presence_sign(before, after), Body::Sensitive));
        };
        let unchanged = same_content(old, new);
        let sensitivity_differs = was_sensitive != is_sensitive;
        let sign = if unchanged && !sensitivity_differs {
            Sign::Same
        } else {
            Sign::Change
        };
        let mut diff = self.new_diff(sign, Body::Sensitive);
        diff.sensitivity_change = sensitivity_differs.then_some(SensitivityChange {
            becomes_sensitive: is_sensitive,
            unchanged,
        });
        Some(diff)
    }

    /// Returns a diff if the new value is unknown. `diff_before` renders the old value.
    pub(super) fn diff_unknown(
        &self,
        before: Side<'_>,
        after: Side<'_>,
        diff_before: impl Fn(Side<'_>) -> Diff,
    ) -> Option<Diff> {
        if after?.is_known() {
            return None;
        }
        Some(match before {
            None => self.new_diff(Sign::Add, Body::Unknown(None)),
            Some(_) => self.new_diff(Sign::Change, Body::Unknown(Some(Box::new(diff_before(before))))),
        })
    }
}

/// Whether the legacy provider SDK could have declared the top level of this schema.
fn fits_legacy_sdk(schema: &Block) -> bool {
    let mut types = schema.attributes.values().map(|attribute| &attribute.ty);
    let mut blocks = schema.blocks.values();
    types.all(|ty| matches!(ty, AttributeType::Plain(ty) if is_legacy_type(ty)))
        && blocks.all(|block| matches!(block.nesting, Nesting::Single | Nesting::List | Nesting::Set))
}

/// A legacy type is a primitive inside at most two collections, or a static structure inside exactly one.
fn is_legacy_type(ty: &Type) -> bool {
    let layers = std::iter::successors(Some(ty), |&ty| ty.element());
    match layers.enumerate().last() {
        Some((1, leaf)) => !leaf.has_dynamic(),
        Some((0 | 2, leaf)) => leaf.is_primitive(),
        _ => false,
    }
}
