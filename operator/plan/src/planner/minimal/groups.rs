//! Groups the unread objects that a provider would normalize in the same way.
//!
//! The digest covers all instances of a resource, even if a change refers to only one. The first read after a write can
//! fill in null or empty attributes, so an unread instance could make the digest differ from that of a full plan.
//! Instances with the same null and empty attributes are affected alike, so reading one of them is enough to notice.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use ashlar_addr::{ConfigResource, Mode};
use ashlar_value::{Data, Value};

use super::trace::Referenced;
use crate::{model::Change, planner::walk::refresh::Reads};

/// The no-op changes of one resource whose objects have the same null and empty attributes.
#[derive(Default)]
pub(super) struct Group<'c> {
    /// The objects that a change refers to.
    pub(super) referenced: Vec<&'c Change>,
    /// The remaining objects.
    pub(super) others: Vec<&'c Change>,
}

impl<'c> Group<'c> {
    /// The referenced objects or, without any, one sample.
    pub(super) fn to_read(&self) -> &[&'c Change] {
        match self.referenced.is_empty() {
            true => self.others.get(..1).unwrap_or_default(),
            false => &self.referenced,
        }
    }
}

/// Groups the unread objects that are `referenced`, or that belong to a resource that the plan has `used`.
pub(super) fn groups<'c>(
    changes: &'c [Change],
    reads: &Reads,
    referenced: &Referenced,
    used: &HashSet<ConfigResource>,
) -> Vec<Group<'c>> {
    let mut groups: BTreeMap<_, Group<'c>> = BTreeMap::new();
    for change in changes.iter().filter(|change| !change.is_effective()) {
        let (address, resource) = (&change.address, change.address.resource.config());
        let is_referenced = referenced.contains(&resource, address);
        if resource.resource.mode != Mode::Managed
            || !(is_referenced || used.contains(&resource))
            || reads.objects.contains(&(address.clone(), None))
        {
            continue;
        }
        let mut unset = BTreeSet::new();
        collect_unset(&change.before, &mut Vec::new(), &mut unset);
        let group = groups.entry((resource, unset)).or_default();
        match is_referenced {
            true => group.referenced.push(change),
            false => group.others.push(change),
        }
    }
    groups.into_values().collect()
}

/// Collects the paths of null values and empty collections, without keys or indexes, and whether each is null.
fn collect_unset<'v>(value: &'v Value, path: &mut Vec<&'v str>, unset: &mut BTreeSet<(Vec<&'v str>, bool)>) {
    if let Data::Object(members) = value.data() {
        for (name, member) in members.iter() {
            path.push(name);
            collect_unset(member, path, unset);
            path.pop();
        }
        return;
    }
    let (items, entries) = (value.as_items(), value.as_entries());
    if value.is_null() || items.is_some_and(<[Value]>::is_empty) || entries.is_some_and(BTreeMap::is_empty) {
        unset.insert((path.clone(), value.is_null()));
    }
    for element in items
        .into_iter()
        .flatten()
        .chain(entries.into_iter().flat_map(BTreeMap::values))
    {
        collect_unset(element, path, unset);
    }
}
