//! The nodes of the validation graph.
//!
//! Nodes are displayed with the names in Terraform's graph, so that cycle errors match.

use std::{collections::BTreeMap, fmt, sync::Arc};

use ashlar_addr::{Module as ModuleAddr, Provider, ProviderConfig, Resource};
use ashlar_value::schema::ProviderSchema;

use crate::model::LoadedModule;

/// The schema of each provider that is available.
pub(super) type Schemas = BTreeMap<Provider, Arc<ProviderSchema>>;

/// One object to validate.
#[derive(Clone, Copy)]
pub(super) struct Node<'t> {
    /// The module that contains the object.
    pub(super) path: &'t ModuleAddr,
    pub(super) member: &'t LoadedModule,
    pub(super) kind: NodeKind<'t>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum NodeKind<'t> {
    /// An input variable. In a child module, this includes the argument that sets it.
    Variable(&'t Arc<str>),
    /// The validations of a variable.
    Validations(&'t Arc<str>),
    Local(&'t Arc<str>),
    Provider(&'t ProviderConfig),
    Resource(&'t Resource),
    Output(&'t Arc<str>),
    /// The expansion of a module call into instances.
    Call(&'t Arc<str>),
    /// The completion of everything in a child module.
    Close(&'t Arc<str>),
    Check(&'t Arc<str>),
    Action(&'t (Arc<str>, Arc<str>)),
    /// An import into an undeclared resource, with its index among the imports. The node belongs to the target's
    /// module.
    Import(usize, &'t Resource),
}

impl fmt::Display for Node<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let NodeKind::Provider(config) = self.kind {
            return write!(f, "{config}");
        }
        if !self.path.is_root() {
            write!(f, "{}.", self.path)?;
        }
        match self.kind {
            NodeKind::Variable(name) if self.path.is_root() => write!(f, "var.{name}"),
            NodeKind::Variable(name) => write!(f, "var.{name} (expand)"),
            NodeKind::Validations(name) => write!(f, "var.{name} (validation)"),
            NodeKind::Local(name) => write!(f, "local.{name} (expand)"),
            NodeKind::Provider(_) => Ok(()),
            NodeKind::Resource(resource) | NodeKind::Import(_, resource) => write!(f, "{resource}"),
            NodeKind::Output(name) => write!(f, "output.{name} (expand)"),
            NodeKind::Call(name) => write!(f, "module.{name} (expand)"),
            NodeKind::Close(name) => write!(f, "module.{name} (close)"),
            NodeKind::Check(name) => write!(f, "check.{name} (expand)"),
            NodeKind::Action((kind, name)) => write!(f, "action.{kind}.{name} (expand)"),
        }
    }
}
