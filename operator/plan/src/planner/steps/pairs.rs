//! Pairs the operations of a resource with those of its dependents, by module instance and provider configuration.
//!
//! `destroy.rs` has rules such as "an object is destroyed after its dependents". This file determines to which steps
//! such a rule applies, and the caller adds the edges. Steps of different provider configurations are in separate
//! pairs, because the caller may omit an edge between them to avoid a cycle.
//!
//! The state records dependencies without module keys. If both resources are in the same module, an object depends only
//! on those in its own module instance. If they are in different modules, it depends on those in all instances.
//!
//! A *group* is the steps of one side that share a module instance and a provider configuration. Pairs are formed from
//! groups. Plan digests depend on the order of the pairs.

use std::collections::BTreeMap;

use ashlar_addr::{Module, ModuleInstance, ProviderConfig};

use super::{
    change_ops::{ChangeOp, Phase},
    joins::MANY_EDGES,
};
use crate::model::Op;

/// Two sets of steps. Each step of the first must wait for all steps of the second.
pub(super) struct Pair {
    pub(super) waiting: Vec<Op>,
    pub(super) awaited: Vec<Op>,
    /// Whether both sets use the same provider configuration.
    pub(super) has_one_provider: bool,
}

/// The waiting or the awaited side of a pairing. Only the `change_ops` that are in one of the `phases` take part.
#[derive(Clone, Copy)]
pub(super) struct Side<'s, 'a> {
    pub(super) change_ops: &'s [&'a ChangeOp<'a>],
    pub(super) phases: &'s [Phase],
}

impl Side<'_, '_> {
    fn selects(&self, change_op: &ChangeOp<'_>) -> bool {
        self.phases.contains(&change_op.phase)
    }

    fn is_empty(&self) -> bool {
        !self.change_ops.iter().any(|change_op| self.selects(change_op))
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct GroupKey<'a> {
    instance: &'a ModuleInstance,
    provider: &'a ProviderConfig,
}

impl<'a> GroupKey<'a> {
    fn of(change_op: &ChangeOp<'a>) -> Self {
        Self {
            instance: &change_op.change.address.resource.module,
            provider: &change_op.change.provider,
        }
    }
}

/// The steps of one module instance that use one provider configuration.
struct Group<'a> {
    key: GroupKey<'a>,
    ops: Vec<Op>,
}

/// Pairs each group of `waiting` with the groups of `awaited` that it must wait for.
pub(super) fn pairs<'a>(waiting: Side<'_, 'a>, awaited: Side<'_, 'a>) -> Vec<Pair> {
    if waiting.is_empty() || awaited.is_empty() {
        return Vec::new();
    }

    let mut by_groups = BTreeMap::new();
    let mut add = |waiting: &Group<'a>, awaited: &Group<'a>| {
        let pair = Pair {
            waiting: waiting.ops.clone(),
            awaited: awaited.ops.clone(),
            has_one_provider: waiting.key.provider == awaited.key.provider,
        };
        by_groups.insert((waiting.key, awaited.key), pair);
    };

    let all_awaited = groups(awaited);
    for ((waiting_module, _), waiting_groups) in &groups(waiting) {
        for ((awaited_module, _), awaited_groups) in &all_awaited {
            if waiting_module == awaited_module {
                for group in waiting_groups {
                    let same_instance =
                        awaited_groups.binary_search_by_key(&group.key.instance, |other| other.key.instance);
                    if let Ok(index) = same_instance {
                        add(group, &awaited_groups[index]);
                    }
                }
            } else if has_many_edges(waiting_groups, awaited_groups) {
                // Each waiting group waits for all awaited groups, so a single pair expresses the same order.
                add(&merge(waiting_groups), &merge(awaited_groups));
            } else {
                for group in waiting_groups {
                    for other in awaited_groups {
                        add(group, other);
                    }
                }
            }
        }
    }
    by_groups.into_values().collect()
}

/// Returns the groups of each module and provider configuration, sorted by module instance. No list is empty.
fn groups<'a>(side: Side<'_, 'a>) -> BTreeMap<(Module, &'a ProviderConfig), Vec<Group<'a>>> {
    // Operations with the same key are usually adjacent, so each run of them needs only one lookup.
    let mut groups: BTreeMap<GroupKey<'a>, Vec<Op>> = BTreeMap::new();
    for run in side
        .change_ops
        .chunk_by(|one, next| GroupKey::of(one) == GroupKey::of(next))
    {
        let mut selected = run.iter().filter(|change_op| side.selects(change_op)).peekable();
        if let Some(first) = selected.peek() {
            let ops = groups.entry(GroupKey::of(first)).or_default();
            ops.extend(selected.map(|change_op| change_op.op.clone()));
        }
    }

    let mut by_module: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (key, ops) in groups {
        let groups = by_module
            .entry((key.instance.config(), key.provider))
            .or_default();
        groups.push(Group { key, ops });
    }
    by_module
}

/// Whether pairing the groups one by one would take too many edges.
fn has_many_edges(waiting: &[Group<'_>], awaited: &[Group<'_>]) -> bool {
    let steps = |groups: &[Group<'_>]| groups.iter().map(|group| group.ops.len()).sum::<usize>();
    let edges = (waiting.len() * steps(awaited)).max(awaited.len() * steps(waiting));
    edges > MANY_EDGES
}

/// Merges a non-empty list of groups into one, which has the key of the first.
fn merge<'a>(groups: &[Group<'a>]) -> Group<'a> {
    Group {
        key: groups[0].key,
        ops: groups.iter().flat_map(|group| &group.ops).cloned().collect(),
    }
}
