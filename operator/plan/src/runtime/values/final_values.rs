//! The values of the instances that an apply has completed.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use ashlar_addr::{AbsResource, InstanceKey, ResourceInstance};
use ashlar_value::Value;
use parking_lot::Mutex;

use super::{Expansion, combine, expansion::by_name};

/// The final values of instances during apply. A reference with a key, such as `aws_instance.a[0].id`, reads them
/// without waiting for the other instances of the resource.
#[derive(Default)]
pub struct FinalValues(Mutex<HashMap<AbsResource, FinalInstances>>);

#[derive(Default)]
struct FinalInstances {
    values: BTreeMap<InstanceKey, Value>,
    /// The cached value of the whole resource, built on demand.
    combined: Option<Value>,
    /// The instances that were set after `combined` was built.
    newer: BTreeSet<InstanceKey>,
}

impl FinalValues {
    /// Records the final value of an instance.
    pub fn set(&self, address: &ResourceInstance, value: Value) {
        let mut all = self.0.lock();
        let instances = all.entry(address.resource.clone()).or_default();
        instances.values.insert(address.key.clone(), value);
        if instances.combined.is_some() {
            instances.newer.insert(address.key.clone());
        }
    }

    /// The final values of a resource's instances so far.
    pub fn of(&self, resource: &AbsResource) -> BTreeMap<InstanceKey, Value> {
        let all = self.0.lock();
        all.get(resource)
            .map_or_else(BTreeMap::new, |instances| instances.values.clone())
    }

    /// Discards the values of a resource.
    pub fn remove(&self, resource: &AbsResource) {
        self.0.lock().remove(resource);
    }

    /// The value of the whole resource, for evaluating a reference to its instance `key`.
    ///
    /// The expression is evaluated as `aws_instance.a`, followed by the index, so it needs a value for the whole
    /// resource. Rebuilding that value after every change would take quadratic time. The cached one is therefore reused
    /// if it is current for `key`, even if other instances have finished since.
    ///
    /// With `count`, the value ends at the highest finished index. If only `[2]` has finished, `[0]` and `[1]` are
    /// unknown, and `[3]` is absent.
    pub(super) fn combined(&self, resource: &AbsResource, key: &InstanceKey) -> Option<Value> {
        let mut all = self.0.lock();
        let instances = all.get_mut(resource)?;

        let has_current_key = instances.values.contains_key(key) && !instances.newer.contains(key);
        let is_cache_usable = instances.combined.is_some() && (has_current_key || instances.newer.is_empty());
        if !is_cache_usable {
            instances.newer.clear();
            let (last, _) = instances.values.last_key_value()?;
            let values = &instances.values;
            instances.combined = Some(match last {
                InstanceKey::None | InstanceKey::Wildcard => values.get(last)?.clone(),
                InstanceKey::Int(last) => combine(&Expansion::Count(last.saturating_add(1)), values.clone()),
                InstanceKey::String(_) => by_name(values),
            });
        }
        instances.combined.clone()
    }
}

#[cfg(test)]
mod tests {
    use ashlar_addr::{Mode, ModuleInstance, Resource};

    use super::*;

    #[test]
    fn a_partial_value_is_rebuilt_only_for_a_newer_instance() {
        let resource = Resource::new(Mode::Managed, "x", "a").within(ModuleInstance::root());
        let values = FinalValues::default();
        let set = |index, text| values.set(&resource.instance(InstanceKey::Int(index)), Value::string(text));
        let combined = |key| values.combined(&resource, &key).unwrap();
        let tuple = |texts: &[&str]| Value::tuple(texts.iter().map(Value::string).collect());
        set(0, "a");
        let first = combined(InstanceKey::Int(0));
        set(1, "b");
        assert!(combined(InstanceKey::Int(0)).is_identical(&first));
        assert_eq!(combined(InstanceKey::Int(1)), tuple(&["a", "b"]));
        set(0, "c");
        assert_eq!(combined(InstanceKey::Int(0)), tuple(&["c", "b"]));
        set(2, "d");
        assert_eq!(combined(InstanceKey::None), tuple(&["c", "b", "d"]));
    }
}
