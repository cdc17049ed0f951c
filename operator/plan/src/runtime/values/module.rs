//! The values of one module instance.
//!
//! A [`ModuleValues`] has an empty cell for each variable, local value, resource, action, output and module call that
//! the module declares. A plan or an apply fills the cells in dependency order, and `scope.rs` reads them to resolve
//! references.

use std::{
    collections::{BTreeMap, HashMap},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
};

use ashlar_addr::{InstanceKey, ModuleInstance, Resource};
use ashlar_config::LoadedModule;
use ashlar_value::{Data, Dialect, Type, Value};
use foldhash::fast::RandomState;
use parking_lot::Mutex;

use super::{Expansion, InstanceScope, Repetition, SharedContext, combine};

/// The values of one module instance. Each can be set once, and later attempts are ignored.
pub struct ModuleValues<'a> {
    /// The address of the module instance.
    pub address: ModuleInstance,
    /// The `each` and `count` values of this instance in the `module` block that calls it. They are empty for the root
    /// module.
    pub repetition: Repetition,
    pub(super) member: &'a LoadedModule,
    pub(super) shared: Arc<SharedContext<'a>>,
    pub(super) variables: HashMap<Arc<str>, OnceLock<Value>>,
    pub(super) locals: HashMap<Arc<str>, OnceLock<Value>>,
    resources: HashMap<Resource, OnceLock<Value>, RandomState>,
    actions: HashMap<ActionKey, OnceLock<ExpandedAction>>,
    outputs: BTreeMap<Arc<str>, OnceLock<Value>>,
    /// Counts the outputs that are set. All instances of the call share it, as [`ExpandedCall::outputs_set`].
    outputs_set: Arc<AtomicUsize>,
    pub(super) calls: HashMap<Arc<str>, OnceLock<ExpandedCall<'a>>>,
}

/// Type and name of an action.
type ActionKey = (Arc<str>, Arc<str>);

/// The instances of an `action` block, and the evaluated configuration of each.
struct ExpandedAction {
    expansion: Expansion,
    configs: BTreeMap<InstanceKey, Value>,
}

/// The module instances that one call has created.
pub(super) struct ExpandedCall<'a> {
    pub(super) expansion: Expansion,
    pub(super) instances: BTreeMap<InstanceKey, Arc<ModuleValues<'a>>>,
    /// The number of outputs that are set, in all instances together.
    pub(super) outputs_set: Arc<AtomicUsize>,
    /// Caches the value of `module.NAME`.
    pub(super) combined: Mutex<Option<CachedCallValue>>,
}

/// The value of a module call, which is valid until another output is set.
pub(super) struct CachedCallValue {
    /// The number of outputs that were set when the value was built.
    outputs_set: usize,
    value: Value,
}

impl ExpandedCall<'_> {
    /// Combines the current outputs of all instances of the called `module`.
    fn build_value(&self, module: &ashlar_config::Module) -> Value {
        let unknowns: Vec<_> = module
            .outputs
            .iter()
            .map(|(name, output)| (name, Value::unknown(output.ty.without_optional())))
            .collect();
        let instances = self.instances.iter().map(|(key, instance)| {
            // Both sequences have one entry per declared output, sorted by name.
            let outputs = unknowns
                .iter()
                .zip(instance.outputs.values())
                .map(|((name, unknown), cell)| (*name, cell.get().unwrap_or(unknown).clone()));
            (key.clone(), Value::shared_object(outputs))
        });
        let value = combine(&self.expansion, instances.collect());

        let is_repeated = matches!(self.expansion, Expansion::Count(_) | Expansion::ForEach(_));
        if is_repeated && module.dialect == Dialect::Terraform {
            into_collection(value, Value::shared_object(unknowns).ty())
        } else {
            value
        }
    }
}

/// Converts a tuple to a list, or an object to a map, if all its members have the concrete type `element`.
fn into_collection(value: Value, element: Type) -> Value {
    let conforms = |item: &Value| item.ty() == element;
    match value.data() {
        _ if element.has_dynamic() => value,
        Data::Tuple(items) if items.iter().all(conforms) => Value::list(element, items.to_vec()),
        Data::Object(entries) if entries.values().all(conforms) => {
            Value::map_of(element, BTreeMap::clone(entries))
        }
        _ => value,
    }
}

impl<'a> ModuleValues<'a> {
    pub(super) fn new(
        member: &'a LoadedModule,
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
    pub(crate) fn set_action(
        &self,
        kind: &Arc<str>,
        name: &Arc<str>,
        expansion: Expansion,
        configs: BTreeMap<InstanceKey, Value>,
    ) {
        if let Some(cell) = self.actions.get(&(kind.clone(), name.clone())) {
            let _ = cell.set(ExpandedAction { expansion, configs });
        }
    }

    /// The configurations of an action's instances, once they are set. They were evaluated with an unknown `caller`.
    /// Expressions cannot refer to them.
    pub fn action(&self, kind: &Arc<str>, name: &Arc<str>) -> Option<&BTreeMap<InstanceKey, Value>> {
        Some(&self.actions.get(&(kind.clone(), name.clone()))?.get()?.configs)
    }

    /// The instances of an action, once they are set.
    pub(crate) fn action_expansion(&self, kind: &Arc<str>, name: &Arc<str>) -> Option<&Expansion> {
        Some(&self.actions.get(&(kind.clone(), name.clone()))?.get()?.expansion)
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

    /// During apply, the value of a resource whose instances have not all finished. It is used for a reference to the
    /// instance `key`.
    ///
    /// Such a reference does not wait for the whole resource, but only for the instance with that key in each module
    /// instance. The resource may therefore have no finished instance here. With `count` or `for_each`, its value is
    /// then an empty collection.
    pub(super) fn partial_value(&self, resource: &Resource, key: &InstanceKey) -> Option<Value> {
        let address = resource.within(self.address.clone());
        if let Some(value) = self.shared.final_values?.combined(&address, key) {
            return Some(value);
        }

        let config = self.module().resources.get(resource)?;
        if config.for_each.is_some() {
            Some(Value::object(Vec::<(Arc<str>, Value)>::new()))
        } else if config.count.is_some() {
            Some(Value::tuple(Vec::new()))
        } else {
            None
        }
    }

    /// The scope of expressions outside any instance.
    pub fn scope(&self) -> InstanceScope<'_, 'a> {
        self.instance_scope(Repetition::default(), None)
    }

    /// The scope of one instance's expressions, with `this` as the value of `self`.
    pub fn instance_scope(&self, repetition: Repetition, this: Option<Value>) -> InstanceScope<'_, 'a> {
        InstanceScope::new(self, repetition, this)
    }

    /// The scope for the postconditions of an instance that has no object. A reference to `self` is an error in this
    /// scope.
    pub(crate) fn scope_without_self(&self, repetition: Repetition) -> InstanceScope<'_, 'a> {
        self.instance_scope(repetition, None).without_self()
    }

    /// Whether a module call in this module has been expanded.
    pub fn has_expanded(&self, call: &str) -> bool {
        self.calls.get(call).is_some_and(|cell| cell.get().is_some())
    }

    /// The value of a module call: the outputs of each instance.
    pub(super) fn call_value(&self, name: &str) -> Option<Value> {
        let call = self.calls.get(name)?.get()?;
        let mut cache = call.combined.lock();

        // Read the counter before the outputs, so that a concurrent `set_output` invalidates the new entry.
        let outputs_set = call.outputs_set.load(Ordering::Acquire);
        if cache
            .as_ref()
            .is_none_or(|cached| cached.outputs_set != outputs_set)
        {
            let child = self.shared.tree.members.get(&self.address.config().child(name))?;
            let value = call.build_value(&child.module);
            *cache = Some(CachedCallValue { outputs_set, value });
        }
        cache.as_ref().map(|cached| cached.value.clone())
    }
}

#[cfg(test)]
mod tests {
    use ashlar_config::{ModuleRequest, ModuleResolver, ResolvedModule};
    use ashlar_diag::{Diags, Sources};
    use ashlar_funcs::EmptyContext;
    use ashlar_value::Marks;

    use super::*;
    use crate::{Schemas, Values};

    struct ChildResolver;

    impl ModuleResolver for ChildResolver {
        fn find(&mut self, _: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
            Ok(ResolvedModule {
                files: vec![("m/main.tf".into(), r#"output "o" { value = "" }"#.into())],
                folder: "m".into(),
            })
        }
    }

    /// The value of a call before and after its only output, of type `ty`, is set to `output`.
    fn call_values(dialect: Dialect, ty: Type, expansion: Expansion, output: &Value) -> [Value; 2] {
        let files = vec![("main.tf".into(), Arc::from(r#"module "m" { source = "./m" }"#))];
        let (mut tree, errors) = ashlar_config::load(
            files,
            dialect,
            &BTreeMap::new(),
            &mut ChildResolver,
            &mut Sources::new(),
        );
        assert!(errors.is_empty(), "{errors}");
        let path = ashlar_addr::Module::root().child("m");
        let child = &mut tree.members.get_mut(&path).unwrap().module;
        child.outputs.get_mut("o").unwrap().ty = ty;
        let schemas = Schemas::new();
        let values = Values::new(&tree, &BTreeMap::new(), &schemas, "default", None, &EmptyContext);
        let root = values.root();
        assert_eq!(root.call_value("m"), None);
        values.expand(&path, vec![(root.clone(), expansion)]);
        let before = root.call_value("m").unwrap();
        assert!(before.is_identical(&root.call_value("m").unwrap()));
        for instance in values.instances(&path).iter() {
            instance.set_output("o", output.clone());
        }
        [before, root.call_value("m").unwrap()]
    }

    #[test]
    fn outputs_are_unknown_until_set() {
        let secret = Value::string("x").with_marks(Marks::SENSITIVE);
        let [before, after] = call_values(Dialect::Terraform, Type::String, Expansion::Single, &secret);
        assert_eq!(before, Value::object([("o", Value::unknown(Type::String))]));
        assert_eq!(after, Value::object([("o", secret)]));
    }

    #[test]
    fn only_uniform_calls_are_collections() {
        use Dialect::{OpenTofu, Terraform};
        use Expansion::{Count, ForEach, Switched};

        let object = || Type::object([("o", Type::String)]);
        let each = ForEach(BTreeMap::from([("k".into(), Value::dynamic())]));
        for (dialect, ty, expansion, expected) in [
            (Terraform, Type::String, Count(0), Type::list(object())),
            (Terraform, Type::String, Count(2), Type::list(object())),
            (Terraform, Type::String, each, Type::map(object())),
            (Terraform, Type::String, Switched(false), Type::Dynamic),
            (Terraform, Type::Number, Count(1), Type::tuple([object()])),
            (Terraform, Type::Dynamic, Count(0), Type::tuple([])),
            (OpenTofu, Type::String, Count(1), Type::tuple([object()])),
        ] {
            let [_, value] = call_values(dialect, ty, expansion, &Value::string("x"));
            assert_eq!(value.ty(), expected);
        }
    }
}
