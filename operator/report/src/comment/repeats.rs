//! Combines what several Workspaces have in common.

use std::collections::BTreeMap;

use super::markdown::{list, name};

/// The most Workspaces that are listed by name. More are counted, and only the first [`EXAMPLES`] are named.
pub(super) const MAX_NAMES: usize = 10;
const EXAMPLES: usize = 3;

/// The values of each key, in the order in which the keys first occur. No list is empty.
pub(super) fn combine<K: Ord, V>(pairs: impl IntoIterator<Item = (K, V)>) -> Vec<(K, Vec<V>)> {
    let mut sets = BTreeMap::new();
    for (index, (key, value)) in pairs.into_iter().enumerate() {
        let (_first_index, values) = sets.entry(key).or_insert((index, Vec::new()));
        values.push(value);
    }

    let mut sets: Vec<_> = sets.into_iter().collect();
    sets.sort_by_key(|(_, (first_index, _))| *first_index);
    sets.into_iter().map(|(key, (_, values))| (key, values)).collect()
}

/// Names a few Workspaces, or counts many.
pub(super) fn names(workspaces: &[&str]) -> String {
    let mut workspaces = workspaces.to_vec();
    workspaces.dedup();

    let first = |limit| list(&workspaces, limit, |workspace| name(workspace));
    match workspaces.len() {
        0..=MAX_NAMES => first(MAX_NAMES),
        count => format!("{count} Workspaces ({})", first(EXAMPLES)),
    }
}
