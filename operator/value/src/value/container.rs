//! The shared storage of collections, tuples and objects.

use std::{collections::BTreeMap, ops::Deref, sync::Arc};

use super::{Value, cache::LazyCache};
use crate::Marks;

/// The elements of a list, set or tuple, with a precomputed summary of their size, marks and unknown values.
pub struct Items {
    values: Vec<Value>,
    pub(super) summary: Summary,
    pub(super) cache: LazyCache,
}

/// The entries of a map or object, with a precomputed summary of their size, marks and unknown values.
pub struct Entries {
    values: BTreeMap<Arc<str>, Value>,
    pub(super) summary: Summary,
    pub(super) cache: LazyCache,
}

/// Aggregated properties of all values nested in a container.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct Summary {
    pub(super) marks: Marks,
    /// Whether any nested value is unknown.
    pub(super) unknown: bool,
    /// The greatest [`Value::depth`] of the members.
    pub(super) depth: u32,
    /// The estimated size in bytes: the sum of the members' [`Value::weight`], plus the length of any keys.
    weight: u64,
}

impl Summary {
    fn of<'a>(values: impl Iterator<Item = &'a Value>) -> Self {
        values.fold(Self::default(), |summary, value| Self {
            marks: summary.marks.union(value.marks_deep()),
            unknown: summary.unknown || !value.is_wholly_known(),
            depth: summary.depth.max(value.depth()),
            weight: summary.weight.saturating_add(value.weight()),
        })
    }
}

impl Items {
    pub(super) fn new(values: Vec<Value>) -> Arc<Self> {
        let summary = Summary::of(values.iter());
        Arc::new(Self {
            values,
            summary,
            cache: LazyCache::default(),
        })
    }

    /// The total weight of the elements.
    pub(super) fn weight(&self) -> u64 {
        self.summary.weight
    }

    pub(super) fn map_marks(&self, change: &mut dyn FnMut(Marks) -> Marks) -> Arc<Self> {
        Self::new(self.iter().map(|item| item.clone().map_marks(change)).collect())
    }
}

impl PartialEq for Items {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other) || (self.summary == other.summary && self.values == other.values)
    }
}

impl Deref for Items {
    type Target = [Value];

    fn deref(&self) -> &[Value] {
        &self.values
    }
}

impl Entries {
    pub(super) fn new(values: BTreeMap<Arc<str>, Value>) -> Arc<Self> {
        let mut summary = Summary::of(values.values());
        let keys: u64 = values.keys().map(|key| key.len() as u64).sum();
        summary.weight = summary.weight.saturating_add(keys);
        Arc::new(Self {
            values,
            summary,
            cache: LazyCache::default(),
        })
    }

    /// The total weight of the keys and elements.
    pub(super) fn weight(&self) -> u64 {
        self.summary.weight
    }

    pub(super) fn map_marks(&self, change: &mut dyn FnMut(Marks) -> Marks) -> Arc<Self> {
        let entries = self
            .iter()
            .map(|(key, value)| (key.clone(), value.clone().map_marks(change)));
        Self::new(entries.collect())
    }
}

impl PartialEq for Entries {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other) || (self.summary == other.summary && self.values == other.values)
    }
}

impl Deref for Entries {
    type Target = BTreeMap<Arc<str>, Value>;

    fn deref(&self) -> &BTreeMap<Arc<str>, Value> {
        &self.values
    }
}
