//! Evaluates provider configurations with data sources that are read again.
//!
//! A *renewal* is such a second read, which gives providers current credentials. The renewed values must reach neither
//! a resource nor the state. They are therefore held in two *tables*, each an [`Engine`] whose values are separate from
//! those of the apply:
//!
//! - The *first table* is filled before any change, with the planned values of managed resources.
//! - The *late table* combines the same reads with the applied values, for the providers that depend on this apply's
//!   changes.

mod inputs;
mod late;
mod nodes;

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use ashlar_addr::{AbsResource, InstanceKey, ResourceInstance};
use ashlar_diag::Diags;
use ashlar_graph::{Graph, ReadyNode};
use ashlar_plan::{Change, Engine, Plan};
use ashlar_state::{Object, State};
use ashlar_value::Value;
use futures::{StreamExt, stream::FuturesUnordered};
use parking_lot::Mutex;

pub(crate) use self::{inputs::ProviderInputs, late::LateValues};

/// The first table, and the results of its reads.
pub(crate) struct Renewal<'r, 'a> {
    pub(crate) engine: &'r Engine<'a>,
    plan: &'r Plan,
    pub(crate) inputs: &'r ProviderInputs,
    /// The planned changes of each resource in `inputs`, except those of deposed objects.
    changes: HashMap<&'r AbsResource, Vec<&'r Change>>,
    reads: Mutex<BTreeMap<ResourceInstance, RenewedRead>>,
}

/// The result of reading a data source instance again.
struct RenewedRead {
    value: Value,
    /// The value in its stored form.
    object: Arc<Object>,
}

impl<'r, 'a> Renewal<'r, 'a> {
    pub(crate) fn new(engine: &'r Engine<'a>, plan: &'r Plan, inputs: &'r ProviderInputs) -> Self {
        let mut changes = HashMap::<_, Vec<_>>::new();
        for change in plan.changes.iter().filter(|change| change.deposed.is_none()) {
            let resource = &change.address.resource;
            if inputs.contains(&resource.config()) {
                changes.entry(resource).or_default().push(change);
            }
        }
        Self {
            engine,
            plan,
            inputs,
            changes,
            reads: Mutex::default(),
        }
    }

    /// The instances of a data source that were read again.
    fn renewed(&self, resource: &AbsResource) -> BTreeMap<InstanceKey, Value> {
        let reads = self.reads.lock();
        let instances = reads.range(resource.instance(InstanceKey::None)..);
        instances
            .take_while(|(address, _)| address.resource == *resource)
            .map(|(address, read)| (address.key.clone(), read.value.clone()))
            .collect()
    }

    /// The plan's refreshed state, with the objects that were read again.
    pub(crate) fn into_state(self) -> State {
        let mut state = self.plan.prior_state.clone();
        for (address, RenewedRead { object, .. }) in self.reads.into_inner() {
            if let Some(stored) = self.plan.prior_state.resources.get(&address.resource) {
                state.set(&address, None, &stored.provider_of(&address.key), Some(object));
            }
        }
        state
    }
}

/// Visits the nodes concurrently, each after its dependencies. No visit starts after one has failed.
pub(crate) async fn walk<N, F>(graph: &Graph<N>, limit: usize, visit: impl Fn(N) -> F) -> Result<Diags, Diags>
where
    N: Clone + Eq + std::hash::Hash + Ord,
    F: Future<Output = Result<Diags, Diags>>,
{
    let mut walk = graph.walk();
    let mut running = FuturesUnordered::new();
    let mut diags = Diags::new();
    let mut has_failed = false;

    loop {
        while !has_failed
            && running.len() < limit
            && let Some(ReadyNode::Run(node)) = walk.next_ready()
        {
            let visited = visit(node.clone());
            running.push(async move { (node, visited.await) });
        }
        let Some((node, result)) = running.next().await else {
            break;
        };

        has_failed |= result.is_err();
        walk.done(&node, result.is_ok());
        let (Ok(new) | Err(new)) = result;
        diags.extend(new);
    }

    if !has_failed && !walk.is_finished() {
        diags.push(crate::model::cycle_error());
    }
    if has_failed || diags.has_errors() {
        Err(diags)
    } else {
        Ok(diags)
    }
}
