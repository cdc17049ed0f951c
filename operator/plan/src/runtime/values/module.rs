//! The values of one module instance.

use std::{
    collections::{BTreeMap, HashMap},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
};

use ashlar_addr::{InstanceKey, ModuleInstance, Resource};
use ashlar_config::Member;
use ashlar_value::{Data, Dialect, Type, Value};
use parking_lot::Mutex;

use super::{Expansion, InstanceScope, Repetition, SharedContext, combine};

/// The values of one module instance. Each can be set once, and later attempts are ignored.
pub struct ModuleValues<'a> {
    /// The address of the module instance.
    pub address: ModuleInstance,
    /// The `each` and `count` values in its call. They are empty for the root module.
    pub repetition: Repetition,
    pub(super) member: &'a Member,
    pub(super) shared: Arc<SharedContext<'a>>,
    pub(super) variables: HashMap<Arc<str>, OnceLock<Value>>,
    pub(super) locals: HashMap<Arc<str>, OnceLock<Value>>,
    resources: HashMap<Resource, OnceLock<Value>>,
    actions: HashMap<ActionKey, OnceLock<BTreeMap<InstanceKey, Value>>>,
    outputs: BTreeMap<Arc<str>, OnceLock<Value>>,
    /// Shared with [`ExpandedCall::outputs_set`] of the module's call.
    outputs_set: Arc<AtomicUsize>,
    pub(super) calls: HashMap<Arc<str>, OnceLock<ExpandedCall<'a>>>,
}

/// Type and name of an action.
type ActionKey = (Arc<str>, Arc<str>);

pub(super) struct ExpandedCall<'a> {
    pub(super) expansion: Expansion,
    pub(super) instances: BTreeMap<InstanceKey, Arc<ModuleValues<'a>>>,
    /// The number of outputs that are set, in all instances together.
    pub(super) outputs_set: Arc<AtomicUsize>,
    /// The cached value of the call, and the number of outputs that were set when it was built.
    pub(super) combined: Mutex<Option<(usize, Value)>>,
}

impl<'a> ModuleValues<'a> {
    pub(super) fn new(
        member: &'a Member,
        address: ModuleInstance,
        repetition: Repetition,
        shared: Arc<SharedContext<'a>>,
        outputs_set: Arc<AtomicUsize>,
    ) -> Self {
        fn cells<'k, K: Clone + 'k, V, C: FromIterator<(K, OnceLock<V>)>>(
            keys: impl Iterator<Item = &'k K>,
        ) -> C {
            keys.map(|key| (key.clone(), OnceLock::new())).collect()
        }
        let module = &member.module;
        Self {
            address,
            repetition,
            member,
            shared,
            variables: cells(module.variables.keys()),
            locals: cells(module.locals.keys()),
            resources: cells(module.resources.keys()),
            actions: cells(module.actions.keys()),
            outputs: cells(module.outputs.keys()),
            outputs_set,
            calls: cells(module.calls.keys()),
        }
    }

    /// The module's configuration.
    pub fn module(&self) -> &'a ashlar_config::Module {
        &self.member.module
    }

    /// Sets the value of a variable.
    pub fn set_variable(&self, name: &str, value: Value) {
        if let Some(cell) = self.variables.get(name) {
            let _ = cell.set(value);
        }
    }

    /// Sets a local value.
    pub fn set_local(&self, name: &str, value: Value) {
        if let Some(cell) = self.locals.get(name) {
            let _ = cell.set(value);
        }
    }

    /// Sets the value of a whole resource.
    pub fn set_resource(&self, resource: &Resource, value: Value) {
        if let Some(cell) = self.resources.get(resource) {
            let _ = cell.set(value);
        }
    }

    /// Sets the configurations of an action's instances.
    pub(crate) fn set_action(&self, kind: &Arc<str>, name: &Arc<str>, configs: BTreeMap<InstanceKey, Value>) {
        if let Some(cell) = self.actions.get(&(kind.clone(), name.clone())) {
            let _ = cell.set(configs);
        }
    }

    /// The configurations of an action's instances, once they are set. Expressions cannot refer to them.
    pub fn action(&self, kind: &Arc<str>, name: &Arc<str>) -> Option<&BTreeMap<InstanceKey, Value>> {
        self.actions.get(&(kind.clone(), name.clone()))?.get()
    }

    /// Sets the value of an output for the parent module.
    pub fn set_output(&self, name: &str, value: Value) {
        if let Some(cell) = self.outputs.get(name)
            && cell.set(value).is_ok()
        {
            self.outputs_set.fetch_add(1, Ordering::Release);
        }
    }

    /// The value of a resource, once it is set.
    pub fn resource(&self, resource: &Resource) -> Option<&Value> {
        self.resources.get(resource)?.get()
    }

    /// During apply, the value of a resource that is not complete yet. A repeated resource is empty if this module
    /// instance has none of the awaited instances.
    pub(super) fn partial_value(&self, resource: &Resource, key: &InstanceKey) -> Option<Value> {
        let address = resource.within(self.address.clone());
        self.shared.final_values?.combined(&address, key).or_else(|| {
            let config = self.module().resources.get(resource)?;
            if config.for_each.is_some() {
                return Some(Value::object(Vec::<(Arc<str>, Value)>::new()));
            }
            config.count.as_ref().map(|_| Value::tuple(Vec::new()))
        })
    }

    /// The scope of expressions outside any instance.
    pub fn scope(&self) -> InstanceScope<'_, 'a> {
        self.instance_scope(Repetition::default(), None)
    }

    /// The scope of one instance's expressions, with `this` as the value of `self`.
    pub fn instance_scope(&self, repetition: Repetition, this: Option<Value>) -> InstanceScope<'_, 'a> {
        InstanceScope::new(self, repetition, this)
    }

    /// The scope for the conditions of a missing instance, in which `self` is an error.
    pub(crate) fn scope_without_self(&self, repetition: Repetition) -> InstanceScope<'_, 'a> {
        self.instance_scope(repetition, None).without_self()
    }

    /// Whether a module call in this module has been expanded.
    pub fn has_expanded(&self, call: &str) -> bool {
        self.calls.get(call).is_some_and(|cell| cell.get().is_some())
    }

    /// The value of a module call: the outputs of each instance.
    pub(super) fn call_value(&self, name: &str) -> Option<Value> {
        let called = self.calls.get(name)?.get()?;
        let count = called.outputs_set.load(Ordering::Acquire);
        let mut combined = called.combined.lock();
        if let Some((before, value)) = &*combined
            && *before == count
        {
            return Some(value.clone());
        }
        let instance_type = self.instance_type(name);
        let value_of = |module: &Arc<ModuleValues<'a>>| {
            // An output that is not set yet cannot be the one that the expression refers to.
            Value::shared_object(module.outputs.iter().map(|(name, cell)| {
                let unknown = || {
                    let declared = module.module().outputs.get(name);
                    Value::unknown(declared.map_or(Type::Dynamic, |output| output.ty.without_optional()))
                };
                (name, cell.get().cloned().unwrap_or_else(unknown))
            }))
        };
        let instances = called
            .instances
            .iter()
            .map(|(key, module)| (key.clone(), value_of(module)))
            .collect();
        let mut value = combine(&called.expansion, instances);
        if let (Expansion::Count(_) | Expansion::ForEach(_), Some(ty)) = (&called.expansion, instance_type) {
            value = as_collection(value, ty);
        }
        *combined = Some((count, value.clone()));
        Some(value)
    }

    /// The type of each instance of a call, if every output of the called module declares a type without `any`.
    fn instance_type(&self, call: &str) -> Option<Type> {
        let module = &self
            .shared
            .tree
            .members
            .get(&self.address.config().child(call))?
            .module;
        let outputs = module.outputs.iter();
        let ty = Type::object(outputs.map(|(name, output)| (name.clone(), output.ty.without_optional())));
        (module.dialect == Dialect::Terraform && !ty.has_dynamic()).then_some(ty)
    }
}

/// Converts a tuple of instances to a list, or an object of instances to a map, if they all have the type `ty`.
fn as_collection(instances: Value, ty: Type) -> Value {
    match instances.data() {
        Data::Tuple(items) if items.iter().all(|item| item.ty() == ty) => Value::list(ty, items.to_vec()),
        Data::Object(attrs) if attrs.values().all(|item| item.ty() == ty) => {
            Value::map_of(ty, BTreeMap::clone(attrs))
        }
        _ => instances,
    }
}
