//! Collects the evaluated arguments of a plan, and analyzes its last walk.
//!
//! A *walk* is one pass of the planner over the graph of blocks. A plan can need several, and is built from the last.

use std::collections::{BTreeMap, HashMap};

use ashlar_addr::ResourceInstance;
use ashlar_plan::{FinishedWalk, Plan};
use ashlar_value::Value;
use parking_lot::Mutex;

use crate::{
    fingerprint::{self, Arguments},
    origin::{BlockArguments, Origins},
    reads::Reads,
    shared::{self, Ephemerals, SharedValues},
};

/// What the apply of a plan depends on.
#[derive(Clone, Default)]
pub struct Provenance {
    /// A keyed hash of the values that the apply evaluates again, other than the arguments of providers.
    pub fingerprint: String,
    /// A keyed hash of the arguments of each instance that is created, updated or read during the apply.
    pub arguments: BTreeMap<ResourceInstance, String>,
    /// The attributes that the changes refer to.
    pub reads: Reads,
    /// The attributes of managed resources that the providers refer to.
    pub provider_reads: Reads,
    /// The sources of the providers' arguments.
    pub origins: Origins,
}

/// Receives the hooks of one plan.
pub struct Recorder<'k> {
    key: &'k [u8],
    arguments: Mutex<HashMap<ResourceInstance, Arguments>>,
    ephemerals: Mutex<Ephemerals>,
    result: Mutex<Provenance>,
}

impl<'k> Recorder<'k> {
    /// `key` is the Workspace's key for hashes of values.
    pub fn new(key: &'k [u8]) -> Self {
        Self {
            key,
            arguments: Mutex::default(),
            ephemerals: Mutex::default(),
            result: Mutex::default(),
        }
    }

    /// Implements [`ashlar_plan::Hooks::change_planned`].
    pub fn change_planned(&self, address: &ResourceInstance, arguments: &Value) {
        let arguments = Arguments::new(self.key, arguments);
        self.arguments.lock().insert(address.clone(), arguments);
    }

    /// Implements [`ashlar_plan::Hooks::ephemeral_opened`].
    pub fn ephemeral_opened(&self, address: &ResourceInstance, result: &Value) {
        self.ephemerals
            .lock()
            .results
            .insert(address.clone(), result.clone());
    }

    /// Implements [`ashlar_plan::Hooks::ephemeral_used`].
    pub fn ephemeral_used(&self, address: &ResourceInstance, arguments: &Value) {
        self.ephemerals
            .lock()
            .arguments
            .insert(address.clone(), arguments.clone());
    }

    /// Implements [`ashlar_plan::Hooks::walk_finished`]. `blocks` has the arguments of all providers, data sources and
    /// ephemeral resources.
    pub fn walk_finished(&self, walk: &FinishedWalk<'_, '_>, blocks: &BlockArguments) {
        let arguments = std::mem::take(&mut *self.arguments.lock());
        let origins = Origins::find(walk.tree, blocks);
        let fingerprint = fingerprint::compute(self.key, walk, &arguments, &origins);

        let arguments = arguments
            .into_iter()
            .map(|(address, arguments)| (address, arguments.hash));
        *self.result.lock() = Provenance {
            fingerprint,
            arguments: arguments.collect(),
            reads: Reads::find(walk),
            provider_reads: Reads::of_providers(walk.tree, blocks),
            origins,
        };

        let mut ephemerals = self.ephemerals.lock();
        if !ephemerals.results.is_empty() && !ephemerals.arguments.is_empty() {
            ephemerals.connections = shared::connections(walk.tree, walk.schemas);
        }
    }

    /// The ephemeral values that several write-only arguments use in the finished `plan`.
    pub fn shared_values(&self, plan: &Plan) -> SharedValues {
        self.ephemerals.lock().shared_values(plan, self.key)
    }

    /// Returns the result of the last walk.
    pub fn take(&self) -> Provenance {
        std::mem::take(&mut self.result.lock())
    }
}
