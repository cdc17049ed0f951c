//! A comparison whose time does not grow with the size of a collection, for caches.
//!
//! The evaluator and the planner reuse an earlier result if its inputs are identical. `==` is unsuitable for that: it
//! can take time in proportion to a collection's size, and it ignores the precision of numbers and the sign of zero.

use std::sync::Arc;

use crate::{Data, Entries, Items, Value};

/// Collections up to this [`Value::weight`] are compared element by element.
const MAX_COMPARED_WEIGHT: u64 = 1024;

impl Value {
    /// Whether no operation can distinguish the values. Only very small collections are compared element by element.
    /// Larger collections count as identical only if one is a clone of the other.
    pub fn is_identical(&self, other: &Self) -> bool {
        identical(self, other, MAX_COMPARED_WEIGHT)
    }

    /// Like [`Self::is_identical`], but compares collections of any size element by element.
    pub fn has_identical_content(&self, other: &Self) -> bool {
        identical(self, other, u64::MAX)
    }
}

fn identical(one: &Value, other: &Value, max_weight: u64) -> bool {
    let items = |a: &Items, b: &Items| {
        std::ptr::eq(a, b)
            || (a.weight() <= max_weight
                && a.len() == b.len()
                && a.iter().zip(b.iter()).all(|(a, b)| identical(a, b, max_weight)))
    };
    let entries = |a: &Entries, b: &Entries| {
        std::ptr::eq(a, b)
            || (a.weight() <= max_weight
                && a.keys().eq(b.keys())
                && a.values()
                    .zip(b.values())
                    .all(|(a, b)| identical(a, b, max_weight)))
    };

    if one.marks() != other.marks() {
        return false;
    }
    match (one.data(), other.data()) {
        (Data::Number(a), Data::Number(b)) => a.is_identical(b),
        (Data::String(a), Data::String(b)) => Arc::ptr_eq(a, b) || a == b,
        (Data::Unknown(a_type, Some(a)), Data::Unknown(b_type, Some(b))) => {
            Arc::ptr_eq(a, b) && a_type == b_type
        }
        (Data::List(a_type, a), Data::List(b_type, b)) | (Data::Set(a_type, a), Data::Set(b_type, b)) => {
            items(a, b) && a_type == b_type
        }
        (Data::Map(a_type, a), Data::Map(b_type, b)) => entries(a, b) && a_type == b_type,
        (Data::Tuple(a), Data::Tuple(b)) => items(a, b),
        (Data::Object(a), Data::Object(b)) => entries(a, b),
        (a, b) => a == b,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Marks, Number};

    #[test]
    fn identity_is_stricter_than_equality() {
        let tuple = |count| Value::tuple(vec![Value::bool(true); count]);
        let large = tuple(100);
        assert!(large.is_identical(&large.clone()) && !large.is_identical(&tuple(100)));
        assert!(!large.is_identical(&large.clone().with_marks(Marks::SENSITIVE)));
        assert!(large.has_identical_content(&tuple(100)) && !large.has_identical_content(&tuple(101)));
        assert!(tuple(2).is_identical(&tuple(2)) && !tuple(2).is_identical(&tuple(3)));
        let object = |number| Value::object([("a", Value::number(number))]);
        let parsed = |text| object(Number::parse(text).unwrap());
        assert!(parsed("0.1").is_identical(&parsed("0.1")));
        assert!(!parsed("0").is_identical(&parsed("-0")));
        assert!(!parsed("1").is_identical(&object(Number::from(1))));
    }
}
