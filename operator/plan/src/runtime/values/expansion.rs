//! The instances of a repeated block, and their `each` and `count` values.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::InstanceKey;
use ashlar_value::{Type, Value};

/// The instances of a resource, module call or action.
#[derive(Clone, Debug)]
pub enum Expansion {
    /// One instance without a key.
    Single,
    /// The value of `enabled`: one instance without a key, or none.
    Switched(bool),
    /// The value of `count`.
    Count(i64),
    /// The keys and values of `for_each`.
    ForEach(BTreeMap<Arc<str>, Value>),
    /// Unknown instances, represented by one placeholder. This occurs only when planning with deferral.
    Unknown,
}

impl Expansion {
    /// The keys of all instances.
    pub fn keys(&self) -> Vec<InstanceKey> {
        match self {
            Expansion::Single | Expansion::Switched(true) => vec![InstanceKey::None],
            Expansion::Switched(false) => Vec::new(),
            Expansion::Unknown => vec![InstanceKey::Wildcard],
            Expansion::Count(count) => (0..*count).map(InstanceKey::Int).collect(),
            Expansion::ForEach(each) => each.keys().map(|key| InstanceKey::String(key.clone())).collect(),
        }
    }

    /// Whether an instance with this key exists.
    pub fn contains(&self, key: &InstanceKey) -> bool {
        match (self, key) {
            (Expansion::Single | Expansion::Switched(true), InstanceKey::None) => true,
            (Expansion::Count(count), InstanceKey::Int(index)) => (0..*count).contains(index),
            (Expansion::ForEach(each), InstanceKey::String(key)) => each.contains_key(key),
            _ => false,
        }
    }

    /// The `each` and `count` values of the instance with this key.
    pub fn repetition(&self, key: &InstanceKey) -> Repetition {
        match (self, key) {
            (Expansion::ForEach(each), InstanceKey::String(key)) => Repetition {
                count_index: None,
                each: each
                    .get(key)
                    .map(|value| (Value::shared_string(key), value.clone())),
            },
            (Expansion::Count(_), InstanceKey::Int(_)) | (Expansion::Unknown, _) => Repetition::of_key(key),
            _ => Repetition::default(),
        }
    }
}

/// The `each` and `count` values of one instance.
#[derive(Clone, Debug, Default)]
pub struct Repetition {
    /// `count.index`
    pub count_index: Option<Value>,
    /// `each.key` and `each.value`
    pub each: Option<(Value, Value)>,
}

impl Repetition {
    /// Derives the values from an instance key, leaving `each.value` unknown.
    pub fn of_key(key: &InstanceKey) -> Self {
        match key {
            InstanceKey::None => Self::default(),
            InstanceKey::Wildcard => Self {
                count_index: Some(Value::unknown(Type::Number)),
                each: Some((Value::unknown(Type::String), Value::dynamic())),
            },
            InstanceKey::Int(index) => Self {
                count_index: Some(Value::number(*index)),
                each: None,
            },
            InstanceKey::String(key) => Self {
                count_index: None,
                each: Some((Value::shared_string(key), Value::dynamic())),
            },
        }
    }
}

/// Combines instance values into a tuple for `count`, an object for `for_each`, or else the single instance. Missing
/// instances are unknown, and a disabled block is null.
pub fn combine(expansion: &Expansion, mut instances: BTreeMap<InstanceKey, Value>) -> Value {
    let mut take = |key| instances.remove(&key).unwrap_or_else(Value::dynamic);
    match expansion {
        Expansion::Switched(false) => Value::null(Type::Dynamic),
        Expansion::Unknown => Value::dynamic(),
        Expansion::Single | Expansion::Switched(true) => take(InstanceKey::None),
        Expansion::Count(count) => by_index(instances, *count, &Value::dynamic()),
        Expansion::ForEach(each) => {
            let keys = each.keys();
            Value::shared_object(keys.map(|key| (key, take(InstanceKey::String(key.clone())))))
        }
    }
}

/// A tuple of the first `count` instances, with `missing` in the gaps.
pub(super) fn by_index(mut instances: BTreeMap<InstanceKey, Value>, count: i64, missing: &Value) -> Value {
    let take = |key| instances.remove(&key).unwrap_or_else(|| missing.clone());
    Value::tuple((0..count).map(InstanceKey::Int).map(take).collect())
}

/// An object of the instances that have string keys.
pub(super) fn by_name(instances: &BTreeMap<InstanceKey, Value>) -> Value {
    Value::shared_object(instances.iter().filter_map(|(key, value)| match key {
        InstanceKey::String(key) => Some((key, value.clone())),
        _ => None,
    }))
}
