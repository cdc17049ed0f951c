//! Caches properties of large collections. Every instance of a resource may use the same collection, and would otherwise
//! compute them again.

use std::{
    collections::HashMap,
    sync::{Arc, OnceLock},
};

use crate::{Type, Value};

/// The minimum [`Value::weight`] of a collection that has a cache. 256 elements always reach it.
const MIN_CACHED_WEIGHT: u64 = 16 << 10;

/// Allocates a [`Cache`] on first use.
#[derive(Default)]
pub(super) struct LazyCache(OnceLock<Box<Cache>>);

#[derive(Default)]
pub(super) struct Cache {
    /// The type of a tuple or object.
    pub(super) ty: OnceLock<Type>,
    /// The [`Value::type_extent`] of a tuple or object.
    pub(super) type_extent: OnceLock<(u64, u32)>,
    /// See [`Value::string_positions`].
    positions: OnceLock<Option<HashMap<Arc<str>, usize>>>,
}

impl LazyCache {
    /// The cache of a collection with this weight, or `None` if the collection is too small to have one.
    pub(super) fn get(&self, weight: u64) -> Option<&Cache> {
        (weight >= MIN_CACHED_WEIGHT).then(|| &**self.0.get_or_init(Box::default))
    }
}

impl Value {
    /// The first position of each string in a list, set or tuple. Returns `None` if an element is not a known string,
    /// or if the collection is small enough to search.
    pub fn string_positions(&self) -> Option<&HashMap<Arc<str>, usize>> {
        let items = self.as_items()?;
        let positions = self.cache()?.positions.get_or_init(|| {
            // A later entry replaces an earlier one, so the reverse order retains the first position.
            let reversed = items.iter().enumerate().rev();
            reversed
                .map(|(index, item)| Some((item.as_str()?.clone(), index)))
                .collect()
        });
        positions.as_ref()
    }

    /// Whether `ty` is a clone of the type that [`Value::ty`] cached. If not, the types can still be equal.
    pub(crate) fn has_cached_type(&self, ty: &Type) -> bool {
        match (self.structural_cache().and_then(|cache| cache.ty.get()), ty) {
            (Some(Type::Tuple(a)), Type::Tuple(b)) => Arc::ptr_eq(a, b),
            (Some(Type::Object(a)), Type::Object(b)) => Arc::ptr_eq(a, b),
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn strings(count: usize) -> Value {
        Value::tuple(
            (0..count)
                .map(|index| Value::string((index / 2).to_string()))
                .collect(),
        )
    }

    #[test]
    fn only_a_large_type_is_cached() {
        let (small, large) = (strings(10), strings(1000));
        assert!(!small.has_cached_type(&small.ty()));
        assert!(large.has_cached_type(&large.ty()));
        assert_eq!(large.ty(), Type::tuple(vec![Type::String; 1000]));
        assert_eq!(large, strings(1000));
    }

    #[test]
    fn a_cached_extent_equals_the_counted_one() {
        let nested = |inner: Value| Value::tuple(vec![inner.clone(), Value::tuple(vec![inner])]);
        let cached = nested(strings(1000));
        assert_eq!(cached.type_extent(u64::MAX), (2004 * 64, 3));
        for limit in [100, 70_000, u64::MAX] {
            assert_eq!(
                cached.type_extent(limit),
                nested(strings(1000)).type_extent(limit)
            );
        }
    }

    #[test]
    fn positions_are_those_of_the_first_occurrence() {
        assert_eq!(strings(1000).string_positions().unwrap().get("7"), Some(&14));
        let mut mixed = vec![Value::string("a"); 1000];
        mixed.push(Value::unknown(Type::String));
        assert!(Value::tuple(mixed).string_positions().is_none());
    }
}
