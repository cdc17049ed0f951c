//! What a planning walk has found: the refreshed state, changes, drift, checks.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use ashlar_addr::{
    AbsResource, ConfigResource, InstanceKey, ModuleInstance, ProviderConfig, ResourceInstance,
};
use ashlar_diag::Diags;
use ashlar_state::State;
use ashlar_value::Value;

use crate::graph::node::Node;
use crate::model::{Action, Change, Check, DeferredChange, Invocation, OutputChange};
use crate::planner::generate::Generated;
use crate::runtime::deferral::Deferrals;
use crate::runtime::instance::Live;
use crate::runtime::values::Expansion;

use super::lists::Listing;

/// Results of a walk.
#[derive(Default)]
pub(crate) struct Found {
    /// The state after refresh.
    pub(crate) refreshed: State,
    pub(crate) changes: Vec<Change>,
    /// How many of `changes` the next two fields cover. See [`Found::indexed`].
    pub(crate) indexed: usize,
    /// What `changes` holds of each resource.
    pub(crate) by_resource: HashMap<AbsResource, OfResource>,
    /// The resources of which anything is to be done, with the instances of their module where it is.
    pub(crate) pending: HashMap<ConfigResource, BTreeSet<ModuleInstance>>,
    /// Those of them for which a data source is read only while applying.
    pub(crate) awaited: HashSet<ConfigResource>,
    /// New objects of replacements as triggers see them.
    pub(crate) watched: HashMap<ResourceInstance, Value>,
    pub(crate) drift: Vec<Change>,
    /// What is left to a later plan.
    pub(crate) deferrals: Deferrals,
    /// The changes of that, once they are taken out of `changes`.
    pub(crate) deferred: Vec<DeferredChange>,
    /// Instances among `changes` of which a part is left: the destruction of what they replace, or all but their move.
    pub(crate) unfinished: HashSet<ResourceInstance>,
    /// Which instances each resource has.
    pub(crate) expanded: HashMap<AbsResource, Expansion>,
    /// Where objects were before they moved.
    pub(crate) moved: BTreeMap<ResourceInstance, ResourceInstance>,
    pub(crate) outputs: BTreeMap<Arc<str>, OutputChange>,
    /// Outputs of called modules that have values.
    pub(crate) module_outputs: BTreeMap<ModuleInstance, BTreeSet<Arc<str>>>,
    pub(crate) checks: BTreeMap<String, Check>,
    pub(crate) invocations: Vec<Invocation>,
    pub(crate) generated: Generated,
    /// What a query lists.
    pub(crate) listings: BTreeMap<ResourceInstance, Listing>,
    /// What may have conditions and was visited without a fault.
    pub(crate) reached: HashSet<Node>,
    pub(crate) diags: Diags,
}

/// What is planned for one resource, so that those who ask need not look through all changes.
#[derive(Default)]
pub(crate) struct OfResource {
    /// Is an object changed in place, or replaced?
    pub(crate) is_altered: bool,
    /// Where the changes of its current objects stand.
    pub(crate) current: BTreeMap<InstanceKey, usize>,
}

impl Found {
    /// Updates `by_resource` and `pending`, which only triggers and data sources read.
    pub(crate) fn indexed(&mut self) -> &Self {
        for (at, change) in self.changes.iter().enumerate().skip(self.indexed) {
            let resource = &change.address.resource;
            if change.action != Action::NoOp {
                let places = self.pending.entry(resource.config()).or_default();
                places.insert(resource.module.clone());
            }
            let own = self.by_resource.entry(resource.clone()).or_default();
            own.is_altered |= change.action == Action::Update || change.action.is_replace();
            if change.deposed.is_none() {
                own.current.insert(change.address.key.clone(), at);
            }
        }
        self.indexed = self.changes.len();
        self
    }

    /// Records what changed outside since the last run, or moved.
    pub(super) fn note_drift(
        &mut self,
        address: &ResourceInstance,
        provider: &ProviderConfig,
        previous: &Live,
        refreshed: Option<&Live>,
    ) {
        let action = match refreshed {
            None => Action::Delete,
            Some(live) if live.value == previous.value => {
                if !self.moved.contains_key(address) {
                    return;
                }
                Action::NoOp
            }
            Some(_) => Action::Update,
        };
        self.drift.push(Change {
            address: address.clone(),
            deposed: None,
            previous_address: self.moved.get(address).cloned(),
            importing: None,
            provider: provider.clone(),
            action,
            reason: None,
            before: previous.value.clone(),
            after: refreshed.map_or_else(|| Value::null(previous.value.ty()), |live| live.value.clone()),
            replace_paths: Vec::new(),
            private: Arc::default(),
            // Drift is about what objects are, never about which they are.
            before_identity: None,
            after_identity: None,
            depose_as: None,
            dependencies: Arc::default(),
            create_before_destroy: previous.create_before_destroy,
        });
    }
}
