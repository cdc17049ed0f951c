//! Groups the unread objects that a provider would normalize in the same way.
//!
//! A minimal refresh reads only some objects, but its plan should have the same digest as a plan that reads all of
//! them. The digest covers all instances of a resource, even if a change refers to only one.
//!
//! A provider can *normalize* an object in the first read after a write, for example by turning `tags = null` into
//! `tags = {}`. An instance that is not read retains the old form, so the two plans would have different digests.
//!
//! Instances with the same null and empty attributes are normalized alike, so they form a *group*. Reading one of them,
//! the *sample*, shows whether the provider would normalize the whole group.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use ashlar_addr::{ConfigResource, Mode};
use ashlar_value::{Data, Value};

use super::trace::Referenced;
use crate::{model::Change, planner::walk::results::Reads};

/// The no-op changes of one resource whose objects have the same null and empty attributes.
#[derive(Default)]
pub(super) struct Group<'c> {
    /// The objects that a change refers to.
    pub(super) referenced: Vec<&'c Change>,
    /// The remaining objects.
    pub(super) others: Vec<&'c Change>,
}

impl<'c> Group<'c> {
    /// The objects to read: all referenced objects, or one sample if the group has no referenced object.
    pub(super) fn to_read(&self) -> &[&'c Change] {
        if self.referenced.is_empty() {
            self.others.get(..1).unwrap_or_default()
        } else {
            &self.referenced
        }
    }
}

/// Groups the unchanged managed objects that have not been read. An object is included if a change refers to it
/// (`referenced`), or if the apply can use the value of its resource (`used`).
pub(super) fn groups<'c>(
    changes: &'c [Change],
    reads: &Reads,
    referenced: &Referenced,
    used: &HashSet<ConfigResource>,
) -> Vec<Group<'c>> {
    let mut groups: BTreeMap<_, Group<'c>> = BTreeMap::new();
    for change in changes.iter().filter(|change| !change.is_effective()) {
        let address = &change.address;
        let resource = address.resource.config();
        let is_referenced = referenced.contains(&resource, address);
        let is_relevant =
            resource.resource.mode == Mode::Managed && (is_referenced || used.contains(&resource));
        if !is_relevant || reads.objects.contains(&(address.clone(), None)) {
            continue;
        }

        let mut unset = BTreeSet::new();
        collect_unset(&change.before, &mut Vec::new(), &mut unset);
        let group = groups.entry((resource, unset)).or_default();
        if is_referenced {
            group.referenced.push(change);
        } else {
            group.others.push(change);
        }
    }
    groups.into_values().collect()
}

/// A null value or an empty collection within an object.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct UnsetAttribute<'v> {
    /// The attribute names that lead to it, without keys or indexes.
    path: Vec<&'v str>,
    is_null: bool,
}

fn collect_unset<'v>(value: &'v Value, path: &mut Vec<&'v str>, unset: &mut BTreeSet<UnsetAttribute<'v>>) {
    if let Data::Object(members) = value.data() {
        for (name, member) in members.iter() {
            path.push(name);
            collect_unset(member, path, unset);
            path.pop();
        }
        return;
    }

    let items = value.as_items();
    let entries = value.as_entries();
    let is_empty = items.is_some_and(<[Value]>::is_empty) || entries.is_some_and(BTreeMap::is_empty);
    if value.is_null() || is_empty {
        unset.insert(UnsetAttribute {
            path: path.clone(),
            is_null: value.is_null(),
        });
    }

    let entry_values = entries.into_iter().flat_map(BTreeMap::values);
    for element in items.into_iter().flatten().chain(entry_values) {
        collect_unset(element, path, unset);
    }
}
