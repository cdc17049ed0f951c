//! The results that visits return, and the results of a whole walk.
//!
//! The *walk* plans the nodes of the graph in dependency order. A *visit* plans one node or one of its instances.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use ashlar_addr::{
    AbsResource, ConfigResource, DeposedKey, InstanceKey, ModuleInstance, ProviderConfig, ResourceInstance,
};
use ashlar_diag::{Diag, Diags};
use ashlar_state::{Object, State};
use ashlar_value::Value;

use crate::{
    graph::Node,
    model::{Change, Check, Invocation, Listing, OutputChange},
    planner::generate::GeneratedBlocks,
    runtime::{Expansion, merge_results},
};

/// The merged results of all visits.
#[derive(Default)]
pub(crate) struct WalkResults {
    /// The state after the refresh.
    pub(crate) refreshed: State,
    pub(crate) changes: Vec<Change>,
    /// The differences that the refresh found, and the moves.
    pub(crate) drift: Vec<Change>,
    /// The objects that were read in a *minimal refresh*, which uses the stored values of all other objects.
    pub(crate) reads: Reads,
    /// The resources whose pending changes postpone the read of a data source.
    pub(crate) awaited: HashSet<ConfigResource>,
    /// The instances of each resource that the walk has expanded.
    pub(crate) expansions: HashMap<AbsResource, Expansion>,
    pub(crate) outputs: BTreeMap<Arc<str>, OutputChange>,
    /// The non-null outputs of child modules.
    pub(crate) module_outputs: BTreeMap<ModuleInstance, BTreeSet<Arc<str>>>,
    pub(crate) checks: BTreeMap<String, Check>,
    pub(crate) invocations: Vec<Invocation>,
    pub(crate) generated: GeneratedBlocks,
    pub(crate) listings: BTreeMap<ResourceInstance, Listing>,
    /// The successfully visited nodes that can have conditions.
    pub(crate) reached: HashSet<Node>,
    pub(crate) diags: Diags,
}

/// The reads of a plan with [`RefreshScope::Referenced`](crate::RefreshScope::Referenced).
#[derive(Default)]
pub(crate) struct Reads {
    /// The objects that were read.
    pub(crate) objects: HashSet<(ResourceInstance, Option<DeposedKey>)>,
    /// The objects whose stored values the walk has used, although a read would have changed them.
    pub(crate) outdated: Vec<ResourceInstance>,
    /// Whether the caller must discard the results, and plan again with a read of every object. See
    /// [`RefreshReport::needs_full_plan`](crate::RefreshReport::needs_full_plan).
    pub(crate) needs_full_plan: bool,
}

/// The result of reading one object.
pub(super) struct Read {
    pub(super) object: (ResourceInstance, Option<DeposedKey>),
    pub(super) has_drifted: bool,
}

impl Reads {
    pub(super) fn add(&mut self, read: Read) {
        self.objects.insert(read.object);
        self.needs_full_plan |= read.has_drifted;
    }
}

/// One contribution of a visit to the [`WalkResults`]. Large variants are boxed, because there are records for every
/// instance.
pub(super) enum Record {
    Change(Box<Change>),
    Drift(Box<Change>),
    Read(Box<Read>),
    State(Box<StateUpdate>),
    Expansion(AbsResource, Expansion),
    /// The new object of a replacement, as `replace_triggered_by` compares it.
    TriggerValue(Box<(ResourceInstance, Value)>),
    /// A resource that data sources must wait for, although it has no change. This occurs in a read-only plan, which
    /// plans no creation for an object that is missing from the state.
    Pending(AbsResource),
    /// A data source that waits for the pending changes of its dependencies.
    Waiting(AbsResource),
    Check(String, Check),
    /// The address of a check that the plan must list. Its status is unknown unless a `Check` record has its result.
    ExpectedCheck(String),
    Output(Arc<str>, Box<OutputChange>),
    ModuleOutput(ModuleInstance, Arc<str>),
    Invocation(Box<Invocation>),
    Generated(ResourceInstance, Arc<str>),
    Listing(Box<Listing>),
    Warning(Box<Diag>),
}

impl Record {
    /// Sets an object in the refreshed state, or removes it if `object` is `None`.
    pub(super) fn state(
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
        provider: &ProviderConfig,
        object: Option<Arc<Object>>,
    ) -> Self {
        Self::State(Box::new(StateUpdate {
            address: address.clone(),
            deposed,
            provider: provider.clone(),
            object,
        }))
    }
}

/// A change to the refreshed state. See [`Record::state`].
pub(super) struct StateUpdate {
    address: ResourceInstance,
    deposed: Option<DeposedKey>,
    provider: ProviderConfig,
    object: Option<Arc<Object>>,
}

impl StateUpdate {
    pub(super) fn apply(&self, state: &mut State) {
        state.set(&self.address, self.deposed, &self.provider, self.object.clone());
    }
}

/// The result of visiting a node or one of its instances. A failed visit has records too, which form a partial plan.
pub(super) struct Visit<T = Diags> {
    pub(super) result: Result<T, Diags>,
    pub(super) records: Box<[Record]>,
}

impl<T> Visit<T> {
    pub(super) fn new(result: Result<T, Diags>, records: Vec<Record>) -> Self {
        let records = records.into();
        Self { result, records }
    }

    /// Moves the records to those of the enclosing visit.
    pub(super) fn merge_into(self, records: &mut Vec<Record>) -> Result<T, Diags> {
        records.extend(self.records);
        self.result
    }
}

/// Merges concurrent visits in order. Fails if any of them failed.
pub(super) fn merge_visits(
    visits: impl IntoIterator<Item = Visit>,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    merge_results(visits.into_iter().map(|visit| visit.merge_into(records)))
}

/// Like [`merge_visits`], but also returns the value of each instance.
pub(super) fn merge_instances(
    keys: Vec<InstanceKey>,
    visits: Vec<Visit<(Value, Diags)>>,
    records: &mut Vec<Record>,
) -> (BTreeMap<InstanceKey, Value>, Result<Diags, Diags>) {
    let mut values = BTreeMap::new();
    let result = merge_results(keys.into_iter().zip(visits).map(|(key, visit)| {
        let (value, warnings) = visit.merge_into(records)?;
        values.insert(key, value);
        Ok(warnings)
    }));
    (values, result)
}
