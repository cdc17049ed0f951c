//! Pairs the operations of a resource with those of its dependents, by module instance and provider configuration.
//!
//! Instances of one module do not depend on each other, although the state does not distinguish them. Instances of different
//! modules all depend on each other. Plan digests depend on the order of the pairs.

use std::collections::BTreeMap;

use ashlar_addr::{Module, ModuleInstance, ProviderConfig};

use super::{
    change_ops::{ChangeOp, Phase},
    joins::MANY_EDGES,
};
use crate::model::Op;

pub(super) struct Pair {
    pub(super) waiting: Vec<Op>,
    pub(super) awaited: Vec<Op>,
    pub(super) has_one_provider: bool,
}

/// One side of a pairing: operations, and the phases to select from them.
pub(super) type Side<'s, 'a> = (&'s [&'a ChangeOp<'a>], &'s [Phase]);

type GroupKey<'a> = (&'a ModuleInstance, &'a ProviderConfig);

/// The steps of one module instance that use one provider configuration.
type Group<'a> = (GroupKey<'a>, Vec<Op>);

/// Returns the groups of each module and provider configuration, sorted by module instance.
fn groups<'a>((change_ops, phases): Side<'_, 'a>) -> BTreeMap<(Module, &'a ProviderConfig), Vec<Group<'a>>> {
    let key = |change_op: &'a ChangeOp<'_>| {
        (
            &change_op.change.address.resource.module,
            &change_op.change.provider,
        )
    };
    let mut groups: BTreeMap<GroupKey<'a>, Vec<Op>> = BTreeMap::new();
    for run in change_ops.chunk_by(|one, next| key(one) == key(next)) {
        let mut chosen = run
            .iter()
            .filter(|change_op| phases.contains(&change_op.phase))
            .peekable();
        if let Some(first) = chosen.peek() {
            groups
                .entry(key(first))
                .or_default()
                .extend(chosen.map(|change_op| change_op.op.clone()));
        }
    }
    let mut by_module: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (key, ops) in groups {
        by_module
            .entry((key.0.config(), key.1))
            .or_default()
            .push((key, ops));
    }
    by_module
}

/// Merges all groups of each side if pairing them one by one would take too many edges.
fn merged<'a>(waiting: &[Group<'a>], awaited: &[Group<'a>]) -> Option<[Group<'a>; 2]> {
    let steps = |groups: &[Group<'_>]| groups.iter().map(|(_, ops)| ops.len()).sum::<usize>();
    let edges = (waiting.len() * steps(awaited)).max(awaited.len() * steps(waiting));
    let merge = |groups: &[Group<'a>]| {
        let ops = groups.iter().flat_map(|(_, ops)| ops);
        Some((groups.first()?.0, ops.cloned().collect()))
    };
    if edges <= MANY_EDGES {
        return None;
    }
    Some([merge(waiting)?, merge(awaited)?])
}

pub(super) fn pairs<'a>(waiting: Side<'_, 'a>, awaited: Side<'_, 'a>) -> Vec<Pair> {
    let is_empty = |(change_ops, phases): Side<'_, '_>| {
        !change_ops
            .iter()
            .any(|change_op| phases.contains(&change_op.phase))
    };
    if is_empty(waiting) || is_empty(awaited) {
        return Vec::new();
    }
    let mut by_groups = BTreeMap::new();
    let mut add = |(waiting_key, waiting): &Group<'a>, (awaited_key, awaited): &Group<'a>| {
        let pair = Pair {
            waiting: waiting.clone(),
            awaited: awaited.clone(),
            has_one_provider: waiting_key.1 == awaited_key.1,
        };
        by_groups.insert((*waiting_key, *awaited_key), pair);
    };
    let all_awaited = groups(awaited);
    for ((module, _), waiting) in &groups(waiting) {
        for ((other_module, _), awaited) in &all_awaited {
            if module == other_module {
                for group @ ((instance, _), _) in waiting {
                    if let Ok(index) = awaited.binary_search_by_key(instance, |((other, _), _)| other) {
                        add(group, &awaited[index]);
                    }
                }
            } else if let Some([waiting, awaited]) = merged(waiting, awaited) {
                add(&waiting, &awaited);
            } else {
                for group in waiting {
                    awaited.iter().for_each(|other| add(group, other));
                }
            }
        }
    }
    by_groups.into_values().collect()
}
