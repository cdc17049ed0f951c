//! The callbacks that the engine calls during a run. They select the attributes whose drift a plan must not revert, and
//! record the evaluated arguments of providers, data sources and ephemeral resources.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::OnceLock,
};

use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_api::DriftIgnore;
use ashlar_controller_model::changes::ignored_drift::selects;
use ashlar_plan::{FinishedWalk, Hooks, RefreshReport, RefreshScope};
use ashlar_provenance::{Block, BlockArguments, Recorder};
use ashlar_value::Value;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

/// The attributes whose drift a plan must not revert, so that they keep their current values. This is stored with the
/// plan, because the apply plans each instance again.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(in crate::run) struct Preserved {
    pub(in crate::run) rules: Vec<DriftIgnore>,
    /// Further attribute paths, by instance address.
    pub(in crate::run) instances: BTreeMap<String, BTreeSet<String>>,
}

impl Preserved {
    /// What every plan preserves: the attributes of the rules that have `preserve: true`.
    pub(in crate::run) fn always(rules: &[DriftIgnore]) -> Self {
        Self {
            rules: rules.iter().filter(|rule| rule.preserve).cloned().collect(),
            instances: BTreeMap::new(),
        }
    }
}

pub(in crate::run) struct RunHooks<'a> {
    preserved: &'a Preserved,
    /// Set for the plan of an Operation, which only reads the object that it imports.
    pub(in crate::run) only_reads: bool,
    /// Set for a destroy from an earlier configuration whose `prevent_destroy` arguments have since been removed.
    pub(in crate::run) ignores_prevent_destroy: bool,
    /// If set, the plan uses a *minimal refresh*, which reads only the objects that the plan changes or refers to. The
    /// engine's report of that refresh is stored here.
    pub(in crate::run) minimal_refresh: Option<&'a OnceLock<RefreshReport>>,
    /// Records where the arguments of providers and resources come from.
    pub(in crate::run) recorder: Option<&'a Recorder<'a>>,
    arguments: Mutex<BlockArguments>,
}

impl<'a> RunHooks<'a> {
    pub(in crate::run) fn new(preserved: &'a Preserved) -> Self {
        Self {
            preserved,
            only_reads: false,
            ignores_prevent_destroy: false,
            minimal_refresh: None,
            recorder: None,
            arguments: Mutex::default(),
        }
    }

    /// The arguments of each provider configuration that the run used.
    pub(in crate::run) fn provider_arguments(&self) -> BTreeMap<ProviderConfig, Value> {
        let arguments = self.arguments.lock();
        // In the map, every `Block::Provider` sorts before every `Block::Read`, so the first read ends the search.
        let providers = arguments.iter().map_while(|(block, value)| match block {
            Block::Provider(config) => Some((config.clone(), value.clone())),
            Block::Read(_) => None,
        });
        providers.collect()
    }

    /// The arguments of all providers, and of the *reads*, which are data sources and ephemeral resources.
    pub(in crate::run) fn block_arguments(&self) -> BlockArguments {
        self.arguments.lock().clone()
    }

    /// Removes and returns the arguments of the reads so far.
    pub(in crate::run) fn take_reads(&self) -> BlockArguments {
        let mut arguments = self.arguments.lock();
        arguments
            .extract_if(.., |block, _| matches!(block, Block::Read(_)))
            .collect()
    }
}

impl Hooks for RunHooks<'_> {
    fn preserved_attributes(&self, address: &ResourceInstance) -> Vec<String> {
        let Preserved { rules, instances } = self.preserved;
        if rules.is_empty() && instances.is_empty() {
            return Vec::new();
        }

        let address = address.to_string();
        let mut paths: Vec<_> = instances.get(&address).into_iter().flatten().cloned().collect();
        for rule in rules.iter().filter(|rule| selects(&rule.address, &address)) {
            // A rule without attributes preserves the whole object, whose path is empty.
            if rule.attributes.is_empty() {
                paths.push(String::new());
            }
            paths.extend(rule.attributes.iter().cloned());
        }
        paths
    }

    fn refresh_scope(&self) -> RefreshScope {
        match self.minimal_refresh {
            Some(_) => RefreshScope::Referenced,
            None => RefreshScope::All,
        }
    }

    fn refresh_finished(&self, report: RefreshReport) {
        if let Some(cell) = self.minimal_refresh {
            cell.get_or_init(|| report);
        }
    }

    fn only_reads(&self) -> bool {
        self.only_reads
    }

    fn ignores_prevent_destroy(&self) -> bool {
        self.ignores_prevent_destroy
    }

    /// A destroy ignores `import` blocks. An import ID can refer to an object that an earlier attempt destroyed, and
    /// evaluating it would then fail every retry.
    fn destroy_ignores_imports(&self) -> bool {
        true
    }

    fn remembers_failures(&self) -> bool {
        true
    }

    fn ephemeral_opened(&self, address: &ResourceInstance, result: &Value) {
        if let Some(recorder) = self.recorder {
            recorder.ephemeral_opened(address, result);
        }
    }

    fn ephemeral_used(&self, address: &ResourceInstance, arguments: &Value) {
        if let Some(recorder) = self.recorder {
            recorder.ephemeral_used(address, arguments);
        }
    }

    fn provider_evaluated(&self, config: &ProviderConfig, arguments: &Value) {
        self.arguments
            .lock()
            .insert(Block::Provider(config.clone()), arguments.clone());
    }

    fn read_evaluated(&self, address: &ResourceInstance, arguments: &Value) {
        self.arguments
            .lock()
            .insert(Block::Read(address.clone()), arguments.clone());
    }

    fn change_planned(&self, address: &ResourceInstance, arguments: &Value) {
        if let Some(recorder) = self.recorder {
            recorder.change_planned(address, arguments);
        }
    }

    fn walk_finished(&self, walk: &FinishedWalk<'_, '_>) {
        if let Some(recorder) = self.recorder {
            recorder.walk_finished(walk, &self.arguments.lock());
        }
    }
}
