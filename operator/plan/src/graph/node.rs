//! The nodes of the graph, and the inputs that it is built from.

use std::{collections::BTreeMap, fmt, hash::Hash, sync::Arc};

use ashlar_addr::{
    AbsResource, ActionInstance, ConfigAction, ConfigResource, Module as ModuleAddr, ProviderConfig,
};
use ashlar_config::{Import, Tree};
use ashlar_diag::Diags;
use ashlar_state::State;

use crate::model::{Schemas, Selection};

/// An item of the configuration or the state that planning visits.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Node {
    /// A provider configuration.
    Provider(ProviderConfig),
    /// The expansion of a module call. Every node in the module depends on it.
    Call(ModuleAddr),
    /// A variable of a called module. A root variable has a node only if it is in `GraphInputs::refused`.
    Variable(ModuleAddr, Arc<str>),
    /// The validation rules of a variable. References to the variable depend on this node too.
    Validation(ModuleAddr, Arc<str>),
    /// A local value.
    Local(ModuleAddr, Arc<str>),
    /// A resource or data source in the configuration, with all its instances.
    Resource(ConfigResource),
    /// A resource that is in the state but not in the configuration. Each module instance has its own node.
    Orphan(AbsResource),
    /// An output.
    Output(ModuleAddr, Arc<str>),
    /// A check.
    Check(ModuleAddr, Arc<str>),
    /// The completion of a child module. It depends on every node in the module.
    Close(ModuleAddr),
    /// The configuration of all instances of an action.
    Action(ConfigAction),
    /// An entry of an `action_trigger` block: the resource, the block index and the entry index.
    Trigger(ConfigResource, usize, usize),
    /// An action that the user asked to invoke.
    Request(ActionInstance),
    /// Closes an ephemeral resource after its dependents, even if they failed.
    Release(ConfigResource),
}

impl Node {
    /// The module that contains the node. Orphans and requests have none.
    pub fn module(&self) -> Option<&ModuleAddr> {
        match self {
            Node::Call(module)
            | Node::Variable(module, _)
            | Node::Validation(module, _)
            | Node::Local(module, _)
            | Node::Output(module, _)
            | Node::Check(module, _)
            | Node::Close(module) => Some(module),
            Node::Resource(resource) | Node::Release(resource) => Some(&resource.module),
            Node::Trigger(resource, ..) => Some(&resource.module),
            Node::Action(action) => Some(&action.module),
            Node::Provider(provider) => Some(&provider.module),
            Node::Orphan(_) | Node::Request(_) => None,
        }
    }
}

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let dot = |module: &ModuleAddr| if module.is_root() { "" } else { "." };
        match self {
            Node::Provider(provider) => write!(f, "{provider}"),
            Node::Call(module) => write!(f, "{module} (expand)"),
            Node::Variable(module, name) => write!(f, "{module}{}var.{name}", dot(module)),
            Node::Validation(module, name) => write!(f, "{module}{}var.{name} (validation)", dot(module)),
            Node::Local(module, name) => write!(f, "{module}{}local.{name}", dot(module)),
            Node::Resource(resource) => write!(f, "{resource}"),
            Node::Orphan(resource) => write!(f, "{resource} (only in state)"),
            Node::Output(module, name) => write!(f, "{module}{}output.{name}", dot(module)),
            Node::Check(module, name) => write!(f, "{module}{}check.{name}", dot(module)),
            Node::Close(module) => write!(f, "{module} (close)"),
            Node::Action(action) => write!(f, "{action}"),
            Node::Trigger(resource, block, index) => {
                write!(f, "{resource}.lifecycle.action_trigger[{block}].actions[{index}]")
            }
            Node::Request(action) => write!(f, "{action} (invoke)"),
            Node::Release(resource) => write!(f, "{resource} (close)"),
        }
    }
}

/// The inputs that a graph is built from.
pub struct GraphInputs<'a> {
    /// The configuration.
    pub tree: &'a Tree,
    /// The prior state.
    pub state: &'a State,
    /// The provider schemas, which are needed to distinguish references from iterator names in a block.
    pub schemas: &'a Schemas,
    /// The actions that the user asked to invoke. If there are any, action triggers are ignored.
    pub invoke: &'a [ActionInstance],
    /// The errors of root variables with invalid values.
    pub refused: &'a BTreeMap<Arc<str>, Diags>,
    /// The targeted or excluded addresses.
    pub selection: &'a Selection,
    /// Whether the graph is for an apply. Such a graph omits two kinds of edges: those for the references in `import`
    /// blocks, because imports are complete by then, and those from a module's `Close` node to its `Orphan` nodes.
    pub applying: bool,
}

/// The resource that an `import` block of the root module targets.
pub(crate) fn import_resource(import: &Import) -> ConfigResource {
    let (module, resource) = &import.resource;
    resource.within_config(module.clone())
}
