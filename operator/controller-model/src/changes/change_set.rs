//! Set operations on *changes*, which are pairs of an action and an address, such as `delete` and `aws_instance.web`.
//!
//! A set is stored in the status, so its size is bounded. A set that is too large becomes less exact, but loses no change:
//! its addresses are replaced with *patterns*, which end in `*` and stand for every address with that prefix.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{ChangeSet, PlanStatus};

pub const CREATE: &str = "create";
pub const UPDATE: &str = "update";
pub const DELETE: &str = "delete";
pub const FORGET: &str = "forget";
pub const IMPORT: &str = "import";
pub const MOVE: &str = "move";
pub const INVOKE: &str = "invoke";
/// A refresh-only plan records an outside change.
pub const REFRESH: &str = "refresh";
/// The address is the name of an output that changes.
pub const OUTPUT: &str = "output";
/// An Operation changes the state entry in any way.
pub const EDIT: &str = "edit";

pub const ACTIONS: [&str; 10] = [
    CREATE, UPDATE, DELETE, FORGET, IMPORT, MOVE, INVOKE, REFRESH, OUTPUT, EDIT,
];

/// The size limit of one plan's changes.
pub const MAX_BYTES: usize = 16 << 10;

/// The quotes and the separator that JSON adds to an address, at most.
const ADDRESS_OVERHEAD_BYTES: usize = 4;
/// The lowest limit that [`bounded`] uses. It fits the pattern `*` for each action, so the loop there always ends.
const MIN_LIMIT_BYTES: usize = ACTIONS.len() * 8;

/// Ends a pattern, and matches any text.
pub(crate) const ANY: &str = "*";

pub fn insert(changes: &mut ChangeSet, action: &str, address: impl ToString) {
    changes
        .entry(action.to_owned())
        .or_default()
        .insert(address.to_string());
}

/// Each of these actions on each of these addresses.
pub fn product(actions: &[&str], addresses: &BTreeSet<String>) -> ChangeSet {
    if addresses.is_empty() {
        return ChangeSet::new();
    }

    actions
        .iter()
        .map(|action| ((*action).to_owned(), addresses.clone()))
        .collect()
}

/// These actions on every address.
pub fn all(actions: &[&str]) -> ChangeSet {
    product(actions, &BTreeSet::from([ANY.to_owned()]))
}

/// Each change, as its action and its address.
pub fn pairs(changes: &ChangeSet) -> impl Iterator<Item = (&str, &str)> {
    changes
        .iter()
        .flat_map(|(action, addresses)| addresses.iter().map(move |address| (&**action, &**address)))
}

pub fn extend(changes: &mut ChangeSet, other: &ChangeSet) {
    for (action, address) in pairs(other) {
        insert(changes, action, address);
    }
}

pub fn filter(changes: &ChangeSet, is_kept: impl Fn(&str, &str) -> bool) -> ChangeSet {
    let mut selected = ChangeSet::new();
    for (action, address) in pairs(changes).filter(|(action, address)| is_kept(action, address)) {
        insert(&mut selected, action, address);
    }
    selected
}

/// Returns a function that checks whether `changes` has an action on an address, either literally or through a pattern.
/// If the given address is itself a pattern, `changes` must cover everything that it matches.
pub fn includes(changes: &ChangeSet) -> impl Fn(&str, &str) -> bool {
    let patterns: Vec<_> = pairs(changes)
        .filter_map(|(action, address)| Some((action, address.strip_suffix(ANY)?)))
        .collect();

    move |action, address| {
        let is_listed = changes
            .get(action)
            .is_some_and(|addresses| addresses.contains(address));
        let matches = |(pattern_action, prefix): &(&str, &str)| {
            *pattern_action == action && address.starts_with(prefix)
        };
        is_listed || patterns.iter().any(matches)
    }
}

/// The changes that are in both sets. The intersection of a pattern and a matching address is the address.
pub fn intersection(one: &ChangeSet, other: &ChangeSet) -> ChangeSet {
    let mut common = filter(one, includes(other));
    extend(&mut common, &filter(other, includes(one)));
    common
}

/// Returns `changes` with an update added for each creation. A creation implies an update of the same address, because
/// the new object gets the values that the update would have set.
pub fn with_implied(changes: &ChangeSet) -> ChangeSet {
    let mut all = changes.clone();
    for address in changes.get(CREATE).into_iter().flatten() {
        insert(&mut all, UPDATE, address);
    }
    all
}

/// The changes that remain once `applied` has been carried out.
///
/// A pattern does not show which changes it stands for, so applying some of them does not prove that none remains. A
/// pattern is therefore removed only if `is_whole_plan` is set. That flag means that `applied` had every change that
/// the configuration required.
pub fn remainder(changes: &ChangeSet, applied: &ChangeSet, is_whole_plan: bool) -> ChangeSet {
    if !is_whole_plan {
        let exact = filter(applied, |_, address| !address.ends_with(ANY));
        let is_applied = includes(&exact);
        return filter(changes, |action, address| !is_applied(action, address));
    }

    let is_applied = includes(applied);
    filter(changes, |action, address| {
        if is_applied(action, address) {
            return false;
        }
        let Some(prefix) = address.strip_suffix(ANY) else {
            return true;
        };

        // The plan had every remaining change, so a pattern is removed if it matches any change of that plan.
        let mut applied_addresses = applied.get(action).into_iter().flatten();
        !applied_addresses.any(|other| other.starts_with(prefix))
    })
}

/// Returns `changes` without the outputs, unless nothing else changes. Unrelated plans often change the same outputs,
/// and would otherwise seem to overlap.
pub fn essential(changes: &ChangeSet) -> ChangeSet {
    filter(changes, |action, _| action != OUTPUT || changes.len() == 1)
}

/// The approximate size of the set in the status, in bytes.
pub fn size(changes: &ChangeSet) -> usize {
    changes.values().map(addresses_size).sum()
}

fn addresses_size(addresses: &BTreeSet<String>) -> usize {
    addresses
        .iter()
        .map(|address| address.len() + ADDRESS_OVERHEAD_BYTES)
        .sum()
}

/// A superset of `changes` that fits in about `max_bytes`. Only the actions in [`ACTIONS`] are retained.
pub fn bounded(changes: &ChangeSet, max_bytes: usize) -> ChangeSet {
    let mut changes = filter(changes, |action, _| ACTIONS.contains(&action));
    while size(&changes) > max_bytes.max(MIN_LIMIT_BYTES)
        && let Some(largest) = changes
            .values_mut()
            .max_by_key(|addresses| addresses_size(addresses))
    {
        *largest = generalize(largest);
    }
    changes
}

/// Replaces each group of addresses that share a parent with one pattern: `a.b[0]` and `a.b[1]` become `a.b[*`. If no
/// two addresses share a parent, replaces each address with the pattern for its parent.
fn generalize(addresses: &BTreeSet<String>) -> BTreeSet<String> {
    let mut by_parent = BTreeMap::<_, Vec<_>>::new();
    for address in addresses {
        let name = address.trim_end_matches(['*', '.', '[']);
        let parent = name.rfind(['.', '[']).map_or("", |end| &name[..=end]);
        by_parent.entry(parent).or_default().push(address);
    }

    let has_siblings = by_parent.len() < addresses.len();
    by_parent
        .into_iter()
        .map(|(parent, children)| match children[..] {
            [only] if has_siblings => only.clone(),
            _ => format!("{parent}{ANY}"),
        })
        .collect()
}

/// The changes of a plan according to its status, for a plan of an earlier release that reported no change set.
/// If the status does not list every change, the result has every action on every address.
pub fn of_status(plan: &PlanStatus) -> ChangeSet {
    if plan.truncated || plan.changes.is_empty() {
        return all(&ACTIONS);
    }

    let mut changes = ChangeSet::new();
    for change in &plan.changes {
        let actions: &[&str] = match (&*change.action, plan.kind) {
            ("delete", ashlar_api::PlanKind::Refresh) => &[FORGET],
            (_, ashlar_api::PlanKind::Refresh) => &[REFRESH],
            ("replace", _) => &[CREATE, DELETE],
            (action, _) => &[action],
        };
        // Every change in the plan of an Operation is also an edit of the state.
        let edit = plan.operation.as_ref().map(|_| &EDIT);
        let known_actions = actions
            .iter()
            .chain(edit)
            .filter(|action| ACTIONS.contains(action));

        for action in known_actions {
            for address in [&change.address].into_iter().chain(&change.moved_from) {
                // The status shortens long addresses, and appends the key of a deposed object.
                let address = address.split(" (deposed ").next().unwrap_or(address);
                insert(&mut changes, action, address.replace('…', ANY));
            }
        }
    }
    changes
}

/// Parses `ACTION ADDRESS, ...`.
#[cfg(any(test, feature = "testing"))]
pub fn parse(text: &str) -> ChangeSet {
    let mut changes = ChangeSet::new();
    for (action, address) in text.split(", ").filter_map(|pair| pair.split_once(' ')) {
        insert(&mut changes, action, address);
    }
    changes
}

#[cfg(test)]
mod tests;
