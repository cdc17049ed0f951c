//! The results of completed nodes that a visit receives as input.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    sync::Arc,
};

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey, ModuleInstance};
use ashlar_value::Value;

use crate::{
    model::{Action, Change, Check},
    runtime::Expansion,
};

/// The results of a node's dependencies. It is empty except for data sources, triggers and `check` blocks.
#[derive(Default)]
pub(super) struct Upstream {
    pub(super) resources: BTreeMap<ConfigResource, Arc<ResourceSummary>>,
    /// For a `check` block, the results of its nested data source, by the address of the check.
    pub(super) checks: BTreeMap<String, Check>,
}

/// The planned changes of a resource, by module instance.
#[derive(Default)]
pub(super) struct ResourceSummary {
    pub(super) expansions: HashMap<ModuleInstance, Expansion>,
    pub(super) changes: HashMap<ModuleInstance, InstanceChanges>,
    /// The module instances in which the resource has a change other than a no-op.
    pub(super) pending: HashSet<ModuleInstance>,
    /// The changes other than no-ops, if the resource has `action_trigger` blocks.
    pub(super) triggering: Vec<Change>,
}

/// The planned changes of a resource in one module instance.
#[derive(Default)]
pub(super) struct InstanceChanges {
    /// Whether the change of any object fires a `replace_triggered_by` entry that names the whole resource.
    pub(super) is_altered: bool,
    /// The change of each instance's current object. Deposed objects are omitted.
    pub(super) current: BTreeMap<InstanceKey, ObjectChange>,
}

/// The parts of a change that triggers examine.
pub(super) struct ObjectChange {
    pub(super) action: Action,
    pub(super) before: Value,
    pub(super) after: Value,
}

impl Upstream {
    pub(super) fn expansion(&self, resource: &AbsResource) -> Option<&Expansion> {
        let summary = self.resources.get(&resource.config())?;
        summary.expansions.get(&resource.module)
    }

    pub(super) fn changes(&self, resource: &AbsResource) -> Option<&InstanceChanges> {
        let summary = self.resources.get(&resource.config())?;
        summary.changes.get(&resource.module)
    }

    /// The resources whose changes the data source must wait for.
    ///
    /// A resource in the same module counts only if it changes in the data source's own module instance. A resource in
    /// another module counts if it changes in any module instance.
    pub(super) fn pending_for(&self, data: &AbsResource) -> impl Iterator<Item = ConfigResource> {
        let module = data.module.config();
        let pending = self.resources.iter().filter(move |(resource, summary)| {
            !summary.pending.is_empty()
                && (resource.module != module || summary.pending.contains(&data.module))
        });
        pending.map(|(resource, _)| resource.clone())
    }
}
