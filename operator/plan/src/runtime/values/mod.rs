//! The values that expressions refer to.
//!
//! Each module instance has its own table, created when its call is expanded. A value is set once and is cheap to
//! clone. The graph ensures that it is set before any expression that refers to it is evaluated.
//!
//! | Module | Contents |
//! |---|---|
//! | `module` | The table of one module instance |
//! | `scope` | Resolves the references of an expression in such a table |
//! | `expansion` | The instances of a block, and their `each` and `count` values |
//! | `stored` | A resource's value according to the state |
//! | `final_values` | The instances that an apply has completed |

mod expansion;
mod final_values;
mod module;
mod scope;
mod stored;

use std::{
    collections::{BTreeMap, HashMap},
    sync::{Arc, atomic::AtomicUsize},
};

use ashlar_addr::{AbsResource, ConfigResource, Module as ModuleAddr, ModuleInstance};
use ashlar_config::{LoadedModule, Tree};
use ashlar_eval::ExprCache;
use ashlar_funcs::FunctionContext;
use ashlar_value::Value;
use parking_lot::{Mutex, RwLock};

use self::module::ExpandedCall;
use crate::model::Schemas;

pub use self::{
    expansion::{Expansion, Repetition, combine},
    final_values::FinalValues,
    module::ModuleValues,
    scope::InstanceScope,
    stored::{merge_with_state, stored_value, unknown_as_null},
};

/// The values of all module instances.
pub struct Values<'a> {
    shared: Arc<SharedContext<'a>>,
    root: Arc<ModuleValues<'a>>,
    /// The instances of each called module, once its call is expanded.
    expanded: RwLock<HashMap<ModuleAddr, Instances<'a>>>,
}

/// The instances of one module.
pub type Instances<'a> = Arc<[Arc<ModuleValues<'a>>]>;

/// The context that all module instances share.
struct SharedContext<'a> {
    tree: &'a Tree,
    schemas: &'a Schemas,
    workspace: &'a str,
    /// Enables the functions that only the console has.
    is_console: bool,
    caps: &'a dyn FunctionContext,
    /// Present only during apply.
    final_values: Option<&'a FinalValues>,
    cache: ExprCache,
}

impl<'a> Values<'a> {
    /// Creates tables in which only the root variables are set. Only an apply passes `final_values`.
    pub fn new(
        tree: &'a Tree,
        variables: &BTreeMap<Arc<str>, Value>,
        schemas: &'a Schemas,
        workspace: &'a str,
        final_values: Option<&'a FinalValues>,
        caps: &'a dyn FunctionContext,
    ) -> Self {
        let shared = SharedContext {
            tree,
            schemas,
            workspace,
            is_console: false,
            caps,
            final_values,
            cache: ExprCache::default(),
        };
        Self::with_context(shared, variables)
    }

    /// Like [`Self::new`], with the functions that only the console has.
    pub(crate) fn for_console(
        tree: &'a Tree,
        variables: &BTreeMap<Arc<str>, Value>,
        schemas: &'a Schemas,
        workspace: &'a str,
        caps: &'a dyn FunctionContext,
    ) -> Self {
        let shared = SharedContext {
            tree,
            schemas,
            workspace,
            is_console: true,
            caps,
            final_values: None,
            cache: ExprCache::default(),
        };
        Self::with_context(shared, variables)
    }

    fn with_context(shared: SharedContext<'a>, variables: &BTreeMap<Arc<str>, Value>) -> Self {
        if let Some(budget) = shared.caps.budget() {
            budget.start_walk();
        }

        let shared = Arc::new(shared);
        let root = ModuleValues::new(
            shared.tree.root_member(),
            ModuleInstance::root(),
            Repetition::default(),
            shared.clone(),
            Arc::default(),
        );
        for (name, value) in variables {
            root.set_variable(name, value.clone());
        }

        Self {
            shared,
            root: Arc::new(root),
            expanded: RwLock::default(),
        }
    }

    /// The sorted names of the root variables whose values are unknown.
    pub(crate) fn unknown_variables(&self) -> Vec<&str> {
        let cells = self.root.variables.iter();
        let unknown = cells.filter(|(_, cell)| cell.get().is_some_and(|value| !value.is_wholly_known()));
        let mut names: Vec<&str> = unknown.map(|(name, _)| &**name).collect();
        names.sort_unstable();
        names
    }

    /// The root module's values.
    pub fn root(&self) -> &Arc<ModuleValues<'a>> {
        &self.root
    }

    /// The instances of a module; none before its call is expanded.
    pub fn instances(&self, module: &ModuleAddr) -> Instances<'a> {
        if module.is_root() {
            return [self.root.clone()].into();
        }
        let expanded = self.expanded.read();
        expanded.get(module).cloned().unwrap_or_else(|| Arc::new([]))
    }

    /// The instances of a module, without placeholders. A *placeholder* stands for the instances of a call whose keys
    /// are unknown, and its conditions are not checked.
    pub(crate) fn known_instances(&self, module: &ModuleAddr) -> Vec<Arc<ModuleValues<'a>>> {
        let all = self.instances(module);
        all.iter()
            .filter(|instance| !instance.address.is_placeholder())
            .cloned()
            .collect()
    }

    /// Whether the existence of the module instance is undecided, because a call on its path has unknown keys.
    pub(crate) fn has_unknown_keys(&self, address: &ModuleInstance) -> bool {
        let mut module = &self.root;
        for (name, key) in &*address.0 {
            let Some(called) = module.calls.get(name).and_then(|cell| cell.get()) else {
                return false;
            };
            match called.instances.get(key) {
                Some(next) => module = next,
                None => return matches!(called.expansion, Expansion::Unknown),
            }
        }
        false
    }

    /// One module instance; `None` if its call has no such instance, or is not expanded yet.
    pub fn instance(&self, address: &ModuleInstance) -> Option<Arc<ModuleValues<'a>>> {
        let mut module = self.root.clone();
        for (name, key) in &*address.0 {
            let called = module.calls.get(name)?.get()?;
            let next = called.instances.get(key)?.clone();
            module = next;
        }
        Some(module)
    }

    /// Creates the instances of a child module, given the expansion of its call in each parent instance.
    pub fn expand(&self, module: &ModuleAddr, expansions: Vec<(Arc<ModuleValues<'a>>, Expansion)>) {
        let Some((name, member)) = module.0.last().zip(self.shared.tree.members.get(module)) else {
            return;
        };

        let mut all = Vec::new();
        for (caller, expansion) in expansions {
            let outputs_set = Arc::<AtomicUsize>::default();
            let instances: BTreeMap<_, _> = expansion
                .keys()
                .into_iter()
                .map(|key| {
                    let address = caller.address.child(name.clone(), key.clone());
                    let repetition = expansion.repetition(&key);
                    let values = ModuleValues::new(
                        member,
                        address,
                        repetition,
                        self.shared.clone(),
                        outputs_set.clone(),
                    );
                    (key, Arc::new(values))
                })
                .collect();
            all.extend(instances.values().cloned());

            if let Some(cell) = caller.calls.get(name) {
                let _ = cell.set(ExpandedCall {
                    expansion,
                    instances,
                    outputs_set,
                    combined: Mutex::default(),
                });
            }
        }

        let mut expanded = self.expanded.write();
        expanded.insert(module.clone(), all.into());
    }

    /// Creates a module instance without values, for expressions that refer to nothing else in it. The instance need
    /// not exist in the configuration.
    pub fn empty_module(&self, member: &'a LoadedModule, address: ModuleInstance) -> ModuleValues<'a> {
        ModuleValues::new(
            member,
            address,
            Repetition::default(),
            self.shared.clone(),
            Arc::default(),
        )
    }

    /// Whether the resource's module instance exists.
    pub fn has_module_of(&self, resource: &AbsResource) -> bool {
        self.instance(&resource.module).is_some()
    }

    /// Each instance of the resource's module, with the resource's address in it.
    pub fn resource_addresses(&self, resource: &ConfigResource) -> Vec<(Arc<ModuleValues<'a>>, AbsResource)> {
        let instances = self.instances(&resource.module);
        let with_address = |module: &Arc<ModuleValues<'a>>| {
            let address = resource.resource.within(module.address.clone());
            (module.clone(), address)
        };
        instances.iter().map(with_address).collect()
    }
}
