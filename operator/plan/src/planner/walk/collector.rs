//! Gathers the results of the planning walk.
//!
//! The walk *visits* many nodes of the graph concurrently. A visit does not write to the shared results. It returns
//! [`Record`]s, such as a change or a check result, which the walk's loop passes to [`Collector::merge`]. Some visits
//! need earlier results: a data source must know whether its dependencies change, and so must `replace_triggered_by`.
//! Before such a visit starts, [`Collector::upstream`] gives it a summary of those changes. Only the loop has access to
//! the collector, so it needs no lock.

use std::{
    collections::{HashMap, HashSet},
    ops::Range,
    sync::Arc,
};

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey, Mode, ModuleInstance, ResourceInstance};
use ashlar_value::Value;

use super::{
    PlanWalk,
    observed::observed_resources,
    replace_triggers,
    results::{Record, Visit, WalkResults},
    upstream::{ObjectChange, ResourceSummary, Upstream},
};
use crate::{
    graph::{Node, triggers::trigger_blocks},
    model::{Action, Check, CheckStatus},
    runtime::check_blocks,
};

/// The results of a walk so far, with the indexes from which the input of later visits is built.
pub(super) struct Collector<'w, 'a> {
    walk: &'w PlanWalk<'w, 'a>,
    pub(super) results: WalkResults,
    /// The range of `results.changes` that each node produced, by node index.
    change_ranges: Vec<Range<usize>>,
    /// The new objects of replacements, as `replace_triggered_by` compares them.
    trigger_values: HashMap<ResourceInstance, Value>,
    /// The resources that have no change, but that data sources must still wait for. A read-only plan lists the
    /// resources with missing objects here, because it does not plan to create them.
    pending: HashSet<AbsResource>,
    /// The resources with conditions or `replace_triggered_by`. Most have neither, and this set saves looking up their
    /// configuration.
    with_rules: HashSet<ConfigResource>,
    /// For each *orphan*, a resource that is in the state but no longer in the configuration: the module instances in
    /// which it has a change other than a no-op.
    pending_orphans: HashMap<ConfigResource, Vec<ModuleInstance>>,
    /// The summaries of visited resources. Each is built on first use, because most resources never need one.
    summaries: HashMap<ConfigResource, Arc<ResourceSummary>>,
}

impl<'w, 'a> Collector<'w, 'a> {
    pub(super) fn new(walk: &'w PlanWalk<'w, 'a>) -> Self {
        let with_rules = walk.engine.tree.members.iter().flat_map(|(path, member)| {
            let resources = member.module.resources.iter();
            resources
                .filter(|(_, config)| {
                    config.has_conditions() || !config.lifecycle.replace_triggered_by.is_empty()
                })
                .map(|(resource, _)| resource.within_config(path.clone()))
        });

        Self {
            walk,
            with_rules: with_rules.collect(),
            results: WalkResults {
                refreshed: walk.state.clone(),
                ..WalkResults::default()
            },
            change_ranges: vec![0..0; walk.graph.len()],
            trigger_values: HashMap::new(),
            pending: HashSet::new(),
            pending_orphans: HashMap::new(),
            summaries: HashMap::new(),
        }
    }

    /// Whether the node is a managed resource with neither conditions nor `replace_triggered_by`. Its visit needs no
    /// earlier results, and has no check results.
    fn is_managed_without_rules(&self, node: &Node) -> bool {
        let Node::Resource(resource) = node else {
            return false;
        };
        resource.resource.mode == Mode::Managed && !self.with_rules.contains(resource)
    }

    /// Adds the records and the diagnostics of a node's visit.
    pub(super) fn merge(&mut self, node: &Node, upstream: &Upstream, visit: Visit) {
        let start = self.results.changes.len();
        let changes = visit
            .records
            .iter()
            .filter(|record| matches!(record, Record::Change(_)));
        self.results.changes.reserve(changes.count());
        self.add(upstream, visit.records);

        if let Node::Orphan(resource) = node
            && self.results.changes[start..]
                .iter()
                .any(|change| change.action != Action::NoOp)
        {
            let modules = self.pending_orphans.entry(resource.config()).or_default();
            modules.push(resource.module.clone());
        }

        let range = start..self.results.changes.len();
        if !range.is_empty()
            && let Some(index) = self.walk.graph.index_of(node)
        {
            self.change_ranges[index] = range;
        }

        // A block can lack check results because it has no instances, or because an error prevented its visit.
        // `reached` lists the successful visits, so that the two cases can be distinguished.
        let succeeded = visit.result.is_ok();
        if succeeded && !self.is_managed_without_rules(node) && self.walk.may_have_conditions(node) {
            self.results.reached.insert(node.clone());
        }
        let (Ok(diags) | Err(diags)) = visit.result;
        self.results.diags.extend(diags);
    }

    pub(super) fn add(&mut self, upstream: &Upstream, records: impl IntoIterator<Item = Record>) {
        let results = &mut self.results;
        for record in records {
            match record {
                Record::Change(change) => results.changes.push(*change),
                Record::Drift(change) => results.drift.push(*change),
                Record::Read(read) => results.reads.add(*read),
                Record::State(update) => update.apply(&mut results.refreshed),
                Record::Expansion(resource, expansion) => _ = results.expansions.insert(resource, expansion),
                Record::TriggerValue(entry) => self.trigger_values.extend([*entry]),
                Record::Pending(resource) => _ = self.pending.insert(resource),
                Record::Waiting(data) => results.awaited.extend(upstream.pending_for(&data)),
                Record::Check(address, check) => _ = results.checks.insert(address, check),
                Record::ExpectedCheck(address) => {
                    let unknown = Check::of(CheckStatus::Unknown);
                    results.checks.entry(address).or_insert(unknown);
                }
                Record::Output(name, change) => _ = results.outputs.insert(name, *change),
                Record::ModuleOutput(module, name) => {
                    results.module_outputs.entry(module).or_default().insert(name);
                }
                Record::Invocation(invocation) => results.invocations.push(*invocation),
                Record::Generated(address, text) => _ = results.generated.insert(address, text),
                Record::Listing(listing) => _ = results.listings.insert(listing.address.clone(), *listing),
                Record::Warning(warning) => results.diags.push(*warning),
            }
        }
    }

    /// Selects the earlier results that the visit of `node` reads.
    pub(super) fn upstream(&mut self, node: &Node) -> Upstream {
        let mut upstream = Upstream::default();
        if self.is_managed_without_rules(node) {
            return upstream;
        }

        for resource in observed_resources(self.walk, node) {
            let cached = self.summaries.get(&resource).cloned();
            let summary = cached.unwrap_or_else(|| self.summarize(&resource));
            upstream.resources.insert(resource, summary);
        }

        if let Node::Check(module, name) = node {
            for instance in self.walk.engine.values.known_instances(module) {
                let address = check_blocks::address(&instance, name);
                if let Some(check) = self.results.checks.get(&address) {
                    upstream.checks.insert(address, check.clone());
                }
            }
        }
        upstream
    }

    /// Builds and caches the summary of a resource. The resource's own visit must already be merged, because a cached
    /// summary is never updated.
    fn summarize(&mut self, resource: &ConfigResource) -> Arc<ResourceSummary> {
        let mut summary = ResourceSummary::default();
        if let Some(modules) = self.pending_orphans.get(resource) {
            summary.pending.extend(modules.iter().cloned());
        }

        for (_, address) in self.walk.engine.values.resource_addresses(resource) {
            if self.pending.contains(&address) {
                summary.pending.insert(address.module.clone());
            }
            if let Some(expansion) = self.results.expansions.get(&address) {
                summary.expansions.insert(address.module, expansion.clone());
            }
        }

        let index = self.walk.graph.index_of(&Node::Resource(resource.clone()));
        let range = index.map_or(0..0, |index| self.change_ranges[index].clone());
        let has_triggers = !trigger_blocks(self.walk.engine.tree, resource).is_empty();
        for change in &self.results.changes[range] {
            let module = &change.address.resource.module;
            if change.action != Action::NoOp {
                summary.pending.insert(module.clone());
                if has_triggers {
                    summary.triggering.push(change.clone());
                }
            }

            let changes = summary.changes.entry(module.clone()).or_default();
            // A placeholder only previews the creations of a later plan.
            changes.is_altered |= change.address.key != InstanceKey::Wildcard
                && replace_triggers::is_triggering(change.action, self.walk.options.dialect);
            if change.deposed.is_none() {
                let after = self.trigger_values.get(&change.address).unwrap_or(&change.after);
                let entry = ObjectChange {
                    action: change.action,
                    before: change.before.clone(),
                    after: after.clone(),
                };
                changes.current.insert(change.address.key.clone(), entry);
            }
        }

        let summary = Arc::new(summary);
        self.summaries.insert(resource.clone(), summary.clone());
        summary
    }
}
