//! Computes the diff of two values without a schema.
//!
//! Null and absent are equivalent for object attributes, but not for list and map elements.
//! Behavior reference: Terraform `internal/command/jsonformat/differ`.

use ashlar_value::{Data, Value};

use super::{
    align::align,
    diff::{Body, Diff, MappingKind, SequenceKind},
    differ::Differ,
    painter::Sign,
    scalar,
    side::{Side, all_keys, changed_sign, entry, items, non_null, pair_set_members, presence_sign},
};

/// The deepest nesting level that is shown.
const DEPTH_LIMIT: usize = 48;

impl Differ<'_> {
    pub(super) fn diff_value(&self, before: Side<'_>, after: Side<'_>) -> Diff {
        if let Some(hidden) = self.diff_sensitive(before, after) {
            return hidden;
        }
        if self.depth > DEPTH_LIMIT {
            let sign = if before == after {
                Sign::Same
            } else {
                changed_sign(before, after)
            };
            return self.new_diff(sign, Body::TooDeep);
        }
        if let Some(unknown) = self.diff_unknown(before, after, |before| self.diff_value(before, None)) {
            return unknown;
        }
        let shape = match (before.map(Shape::of), after.map(Shape::of)) {
            (Some(old), Some(new)) if old != new => {
                let (old, new) = (self.diff_value(before, None), self.diff_value(None, after));
                return self.new_diff(Sign::Change, Body::TypeChange(Box::new(old), Box::new(new)));
            }
            (Some(shape), _) | (None, Some(shape)) => shape,
            (None, None) => Shape::Scalar,
        };
        let sign = presence_sign(before, after);
        match shape {
            Shape::Scalar => {
                let (sign, body) = scalar::compare(before, after, self.depth);
                self.new_diff(sign, body)
            }
            Shape::Sequence => {
                let (old, new) = (items(before), items(after));
                let alike =
                    |a: &Value, b: &Value| matches!((a.data(), b.data()), (Data::Object(_), Data::Object(_)));
                let pairs = align(old, new, alike).into_iter().map(|(old_index, new_index)| {
                    let differ = new_index
                        .or(old_index)
                        .map_or_else(|| self.clone(), |index| self.index(index));
                    differ.diff_value(
                        old_index.and_then(|index| old.get(index)),
                        new_index.and_then(|index| new.get(index)),
                    )
                });
                self.sequence(sign, pairs.collect(), SequenceKind::List)
            }
            Shape::Set => {
                let members = pair_set_members(before, after)
                    .into_iter()
                    .map(|(before, after)| {
                        let differ = before
                            .or(after)
                            .map_or_else(|| self.clone(), |member| self.member(member));
                        differ.diff_value(before, after)
                    });
                self.sequence(sign, members.collect(), SequenceKind::Set)
            }
            Shape::Mapping => self.diff_entries(sign, before, after),
        }
    }

    /// Compares maps or objects.
    fn diff_entries(&self, sign: Sign, before: Side<'_>, after: Side<'_>) -> Diff {
        let is_map = before
            .or(after)
            .is_some_and(|value| matches!(value.data(), Data::Map(..)));
        let keys = if is_map && !self.nulls_shown {
            MappingKind::Elements
        } else {
            MappingKind::Attributes
        };
        let skips_nulls = !is_map && !self.nulls_shown;
        let mut entries = Vec::new();
        for name in all_keys(before, after) {
            let (mut old, mut new) = (entry(before, &name), entry(after, &name));
            if skips_nulls {
                (old, new) = (non_null(old), non_null(new));
            }
            if old.is_some() || new.is_some() {
                let differ = if is_map { self.key(&name) } else { self.attr(&name) };
                entries.push((name, differ.diff_value(old, new)));
            }
        }
        self.mapping(sign, entries, keys)
    }
}

/// Only values of the same shape are compared element by element.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shape {
    Scalar,
    Sequence,
    Set,
    Mapping,
}

impl Shape {
    fn of(value: &Value) -> Self {
        match value.data() {
            Data::Null(_) | Data::Unknown(..) | Data::Bool(_) | Data::Number(_) | Data::String(_) => {
                Shape::Scalar
            }
            Data::List(..) | Data::Tuple(_) => Shape::Sequence,
            Data::Set(..) => Shape::Set,
            Data::Map(..) | Data::Object(_) => Shape::Mapping,
        }
    }
}
