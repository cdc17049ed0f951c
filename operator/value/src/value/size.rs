//! Estimates of a value's memory use, for enforcing limits.
//!
//! The basic estimate is the *weight*. Values share strings and collections through `Arc`, so the weight, which counts
//! a shared part each time it occurs, can far exceed the allocated memory.

use std::sync::Arc;

use crate::{Data, Type, Value};

/// The size of a value without its text or children, including its slot in a map.
const NODE_BYTES: u64 = 64;

impl Value {
    /// The bytes that a non-empty map or object needs in addition to its entries. That is the size of its first B-tree node,
    /// which always has space for eleven entries.
    pub const MAP_OVERHEAD: usize = 704;

    /// Like [`Value::weight`], but includes the overhead of maps and objects. Takes time in proportion to the weight.
    pub fn expanded_size(&self) -> u64 {
        fn count_maps(value: &Value) -> u64 {
            match (value.as_items(), value.as_entries()) {
                (Some(items), _) if value.depth() > 1 => items.iter().map(count_maps).sum(),
                (_, Some(entries)) if !entries.is_empty() => {
                    1 + entries.values().map(count_maps).sum::<u64>()
                }
                _ => 0,
            }
        }

        self.weight()
            .saturating_add(count_maps(self) * Self::MAP_OVERHEAD as u64)
    }

    /// Like [`Value::expanded_size`], for a value that is encoded together with its type. The type of an unknown, null or
    /// empty value can be much larger than the value.
    pub fn expanded_size_with_type(&self) -> u64 {
        const MAX_COUNTED_BYTES: u64 = 1 << 30;
        self.expanded_size().max(self.type_extent(MAX_COUNTED_BYTES).0)
    }

    /// The size in bytes and the depth of the value's type, counting shared parts each time. Counting stops when the
    /// size exceeds `max_bytes`.
    pub fn type_extent(&self, max_bytes: u64) -> (u64, u32) {
        let mut extent = TypeExtent {
            bytes: 0,
            depth: 0,
            max_bytes,
        };
        extent.add_value(self, 0);
        (extent.bytes, extent.depth)
    }

    /// The estimated size in bytes, counting shared parts each time, as encoding the value would. Equal values have
    /// equal weights. Takes constant time.
    pub fn weight(&self) -> u64 {
        let contents = match self.data() {
            Data::Null(_) | Data::Unknown(..) | Data::Bool(_) | Data::Number(_) => 0,
            Data::String(text) => text.len() as u64,
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => items.weight(),
            Data::Map(_, entries) | Data::Object(entries) => entries.weight(),
        };
        contents.saturating_add(NODE_BYTES)
    }

    /// The estimated size in bytes of the parts that no other value shares. Takes time proportional to that size.
    pub fn own_size(&self) -> u64 {
        match self.data() {
            Data::String(text) if Arc::strong_count(text) == 1 => text.len() as u64,
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items)
                if Arc::strong_count(items) == 1 =>
            {
                items.iter().map(|item| NODE_BYTES + item.own_size()).sum()
            }
            Data::Map(_, entries) | Data::Object(entries) if Arc::strong_count(entries) == 1 => {
                let sizes = entries.iter().map(|(key, item)| {
                    let is_owned = Arc::strong_count(key) == 1;
                    let key_bytes = if is_owned { key.len() as u64 } else { 0 };
                    NODE_BYTES + item.own_size() + key_bytes
                });
                let overhead = if entries.is_empty() { 0 } else { Self::MAP_OVERHEAD };
                sizes.sum::<u64>() + overhead as u64
            }
            _ => 0,
        }
    }
}

/// Measures a type. Each method returns `false` once the size exceeds `max_bytes`, which stops the counting.
struct TypeExtent {
    bytes: u64,
    depth: u32,
    max_bytes: u64,
}

impl TypeExtent {
    /// Counts one node, and returns whether counting continues.
    fn add_node(&mut self, depth: u32) -> bool {
        self.bytes += NODE_BYTES;
        self.depth = self.depth.max(depth);
        self.bytes <= self.max_bytes
    }

    /// Counts the type of a value, using the cached extent of a large tuple or object.
    fn add_value(&mut self, value: &Value, depth: u32) -> bool {
        let Some(cache) = value.structural_cache() else {
            return self.count_value(value, depth);
        };

        if let Some(&(bytes, levels)) = cache.type_extent.get()
            && self.bytes.saturating_add(bytes) <= self.max_bytes
        {
            self.bytes += bytes;
            self.depth = self.depth.max(depth + levels);
            return true;
        }

        // Measure the value on its own, so that its extent can be cached.
        let bytes_before = self.bytes;
        let depth_before = std::mem::replace(&mut self.depth, depth);
        let is_complete = self.count_value(value, depth);
        if is_complete {
            let _ = cache
                .type_extent
                .set((self.bytes - bytes_before, self.depth - depth));
        }
        self.depth = self.depth.max(depth_before);
        is_complete
    }

    fn count_value(&mut self, value: &Value, depth: u32) -> bool {
        match value.data() {
            Data::Null(ty) | Data::Unknown(ty, _) => self.add_type(ty, depth),
            Data::List(ty, _) | Data::Set(ty, _) | Data::Map(ty, _) => self.add_type(ty, depth + 1),
            Data::Tuple(items) => {
                self.add_node(depth) && items.iter().all(|item| self.add_value(item, depth + 1))
            }
            Data::Object(entries) => {
                self.add_node(depth) && entries.values().all(|item| self.add_value(item, depth + 1))
            }
            Data::Bool(_) | Data::Number(_) | Data::String(_) => self.add_node(depth),
        }
    }

    fn add_type(&mut self, ty: &Type, depth: u32) -> bool {
        if !self.add_node(depth) {
            return false;
        }
        match ty {
            Type::List(element) | Type::Set(element) | Type::Map(element) => {
                self.add_type(element, depth + 1)
            }
            Type::Tuple(items) => items.iter().all(|item| self.add_type(item, depth + 1)),
            Type::Object(object) => object
                .attrs()
                .iter()
                .all(|attr| self.add_type(&attr.ty, depth + 1)),
            Type::Dynamic | Type::Bool | Type::Number | Type::String => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shared_parts_count_toward_weight_but_not_own_size() {
        let text = Value::string("x".repeat(1000));
        assert_eq!((text.weight(), text.own_size()), (NODE_BYTES + 1000, 1000));
        let mut value = Value::tuple(vec![text.clone(); 10]);
        assert_eq!(value.weight(), 11 * NODE_BYTES + 10_000);
        assert_eq!(value.own_size(), 10 * NODE_BYTES);
        // Doubling a shared value forty times uses little memory, but its encoding would be enormous.
        for _ in 0..40 {
            value = Value::object([("a", value.clone()), ("b", value)]);
        }
        assert!(value.weight() > 1 << 50);
        let copy = value.clone();
        assert_eq!(copy.own_size(), 0);
    }

    #[test]
    fn equal_values_weigh_the_same() {
        let list = |items: &[&str]| Value::list(Type::String, items.iter().map(Value::string).collect());
        assert_eq!(list(&["a", "b"]), list(&["a", "b"]));
        assert_eq!(Value::empty(&Type::list(Type::String)).weight(), NODE_BYTES);
    }
}
