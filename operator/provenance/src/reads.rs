//! Lists the attributes that the changes of a plan refer to, and looks them up in a state.
//!
//! If two plans differ, these attributes show which data source or object is the cause.
//!
//! For example, a drift check finds that the plan which awaits approval has another digest now. The operator looks up
//! these attributes in the refreshed states of both plans. It can then see whether the only difference is a value that
//! changes at every read, such as a token.
//!
//! A *selector* is the path to the used part of a resource, in which `None` stands for every element.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{Mode, Module, ResourceInstance};
use ashlar_config::Tree;
use ashlar_eval::Subject;
use ashlar_plan::{Action, FinishedWalk};
use ashlar_state::State;
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::{
    fingerprint::add_actions,
    origin::{Block, BlockArguments, add_block},
    selector::{Key, Selector, within},
    trace::{Context, Trace},
};

/// The parts of resources that a plan uses, as selectors by the address of the resource in the configuration. This type
/// is stored, so its serialized form must not change.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Reads(BTreeMap<String, BTreeSet<Selector>>);

/// One value in an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Attribute {
    /// The object's instance.
    pub address: ResourceInstance,
    /// The keys that lead to the value. They continue inside a string that contains JSON, so they can be sensitive.
    path: Vec<String>,
}

/// The values of attributes, without the null ones.
pub type Observed = BTreeMap<Attribute, Json>;

impl Reads {
    /// The attributes of managed resources and data sources that the changes, actions and changed outputs refer to.
    pub(crate) fn find(walk: &FinishedWalk<'_, '_>) -> Self {
        let mut trace = Trace::new(walk.tree);
        add_changes(&mut trace, walk);
        add_actions(&mut trace, walk);

        let changed = walk
            .outputs
            .iter()
            .filter(|(_, output)| output.action != Action::NoOp);
        let declared = changed.filter_map(|(name, _)| walk.tree.root().outputs.get(name));
        trace.add_all(
            &Context::of_module(&Module::root()),
            declared.map(|output| &output.value),
        );

        Self::of_trace(trace, |mode| mode != Mode::Ephemeral)
    }

    /// The attributes of managed resources that the provider blocks refer to, directly or through data sources and
    /// ephemeral resources.
    pub(crate) fn of_providers(tree: &Tree, arguments: &BlockArguments) -> Self {
        let mut trace = Trace::new(tree);
        let providers = arguments
            .keys()
            .filter(|block| matches!(block, Block::Provider(_)));
        for block in providers {
            add_block(&mut trace, tree, block, &[]);
        }
        Self::of_trace(trace, |mode| mode == Mode::Managed)
    }

    /// Collects the references to resources whose mode `is_listed` accepts. For any other reference, such as one to a
    /// local value, the search continues with the expressions that define it.
    fn of_trace(mut trace: Trace<'_>, is_listed: fn(Mode) -> bool) -> Self {
        let mut reads = Self::default();
        while let Some(used) = trace.next_use() {
            match &used.reference.subject {
                Subject::Resource(resource) if is_listed(resource.mode) => {
                    let address = resource.within_config(used.module.clone()).to_string();
                    reads.0.entry(address).or_default().insert(used.selector);
                }
                _ => trace.follow(&used),
            }
        }
        reads
    }

    /// Adds the attributes of another plan.
    pub fn extend(&mut self, other: &Self) {
        for (address, selectors) in &other.0 {
            self.0
                .entry(address.clone())
                .or_default()
                .extend(selectors.iter().cloned());
        }
    }

    /// Looks up the attributes in the current objects of a state.
    pub fn observe(&self, state: &State) -> Observed {
        let mut observed = Observed::new();
        for (resource, stored) in &state.resources {
            let Some(selectors) = self.0.get(&resource.config().to_string()) else {
                continue;
            };
            for (key, instance) in &stored.instances {
                let mut selectors = selectors
                    .iter()
                    .filter_map(|selector| within(key, selector))
                    .peekable();
                let Some(object) = &instance.current else { continue };
                if selectors.peek().is_none() {
                    continue;
                }

                let json = serde_json::from_slice(&object.attributes).unwrap_or_default();
                let mut attribute = Attribute {
                    address: resource.instance(key.clone()),
                    path: Vec::new(),
                };
                for selector in selectors {
                    collect(&json, selector, &mut attribute, &mut observed);
                }
            }
        }
        observed
    }
}

/// Adds the expressions that determine the changes. These include `count`, `for_each` and `enabled` of the block and of
/// its enclosing module calls, which decide whether an instance is created or deleted.
fn add_changes<'t>(trace: &mut Trace<'t>, walk: &FinishedWalk<'t, '_>) {
    // For each changed block, whether any of its changes evaluates its arguments.
    let mut blocks = BTreeMap::<_, bool>::new();
    for change in walk.changes.iter().filter(|change| change.is_effective()) {
        let is_evaluated = !matches!(change.action, Action::Delete | Action::Forget);
        *blocks.entry(change.address.resource.config()).or_default() |= is_evaluated;
    }

    for (resource, is_evaluated) in blocks {
        let mut module = resource.module.clone();
        while let Some((parent, call)) = walk.tree.call(&module) {
            let enabled = call.enabled.iter().map(|enabled| &enabled.expr);
            let repetition = call.count.iter().chain(&call.for_each).chain(enabled);
            trace.add_all(&Context::of_module(&parent), repetition);
            module = parent;
        }

        let Some(config) = walk.tree.resource(&resource) else {
            continue;
        };
        let context = Context::of_resource(&resource.module, config);
        trace.add_all(&context, config.expressions());
        if is_evaluated {
            let provisioners = config.provisioner_bodies().map(|(body, _)| body);
            for body in provisioners.chain([&config.body]) {
                trace.add_body(&context, body, &[]);
            }
        }
    }
}

/// Adds the selected primitive values in `json`, which is at the path of `attribute`, to `observed`.
///
/// A string that contains a JSON object is split too. For example, the response of a login can contain both a token,
/// which differs at every read, and settings that do not.
fn collect(json: &Json, selector: &[Key], attribute: &mut Attribute, observed: &mut Observed) {
    let parts: Vec<(String, &Json)> = match json {
        Json::Null => return,
        Json::Object(members) => members
            .iter()
            .map(|(name, member)| (name.clone(), member))
            .collect(),
        Json::Array(items) => (0_usize..).map(|index| index.to_string()).zip(items).collect(),
        Json::String(text) if let Ok(document @ Json::Object(_)) = serde_json::from_str(text) => {
            return collect(&document, &[], attribute, observed);
        }
        _ => {
            observed.insert(attribute.clone(), json.clone());
            return;
        }
    };

    // If the value lacks the key that the selector names, the whole value is selected.
    let (wanted, rest) = match selector {
        [Some(key), rest @ ..] if parts.iter().any(|(name, _)| name == key) => (Some(key), rest),
        [None, rest @ ..] => (None, rest),
        _ => (None, &[][..]),
    };
    for (name, part) in parts {
        if wanted.is_none_or(|wanted| *wanted == name) {
            attribute.path.push(name);
            collect(part, rest, attribute, observed);
            attribute.path.pop();
        }
    }
}
