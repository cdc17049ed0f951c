//! Accessors for the old and new sides of a comparison.

use std::{collections::BTreeSet, sync::Arc};

use ashlar_value::{Marks, Type, Value};

use super::painter::Sign;

/// The old or new value, or `None` if it is absent.
pub(super) type Side<'v> = Option<&'v Value>;

/// The sign that follows from the presence of each side alone.
pub(super) fn presence_sign(before: Side<'_>, after: Side<'_>) -> Sign {
    match (before, after) {
        (None, Some(_)) => Sign::Add,
        (Some(_), None) => Sign::Remove,
        _ => Sign::Same,
    }
}

pub(super) fn changed_sign(before: Side<'_>, after: Side<'_>) -> Sign {
    match presence_sign(before, after) {
        Sign::Same => Sign::Change,
        sign => sign,
    }
}

pub(super) fn non_null(side: Side<'_>) -> Side<'_> {
    side.filter(|value| !value.is_null())
}

pub(super) fn entry<'v>(side: Side<'v>, name: &str) -> Side<'v> {
    side?.as_entries()?.get(name)
}

pub(super) fn non_null_entry<'v>(side: Side<'v>, name: &str) -> Side<'v> {
    non_null(entry(side, name))
}

pub(super) fn items(side: Side<'_>) -> &[Value] {
    side.and_then(Value::as_items).unwrap_or_default()
}

/// Treats an empty collection of blocks as absent.
pub(super) fn non_empty(side: Side<'_>) -> Side<'_> {
    side.filter(|value| {
        let items = value.as_items().is_some_and(<[Value]>::is_empty);
        let entries = value.as_entries().is_some_and(|entries| entries.is_empty());
        !items && !entries
    })
}

pub(super) fn all_keys(before: Side<'_>, after: Side<'_>) -> BTreeSet<Arc<str>> {
    let both = [before, after]
        .into_iter()
        .flatten()
        .filter_map(Value::as_entries);
    both.flat_map(|entries| entries.keys().cloned()).collect()
}

/// Pairs the equal members of two sets. Added members follow those that are removed or unchanged.
pub(super) fn pair_set_members<'v>(before: Side<'v>, after: Side<'v>) -> Vec<(Side<'v>, Side<'v>)> {
    let (mut old, mut new) = (items(before).iter().peekable(), items(after).iter().peekable());
    // The union has the same order as both sets, so a single pass pairs the equal members.
    let union = Value::set(
        Type::Dynamic,
        items(before).iter().chain(items(after)).cloned().collect(),
    );
    let mut merged = Vec::new();
    for member in items(Some(&union)) {
        let pair = (
            old.next_if(|item| *item == member),
            new.next_if(|item| *item == member),
        );
        if pair != (None, None) {
            merged.push(pair);
        }
    }
    merged.extend(old.map(|item| (Some(item), None)));
    merged.extend(new.map(|item| (None, Some(item))));
    merged.sort_by_key(|(old, _)| old.is_none());
    merged
}

pub(super) fn same_content(a: &Value, b: &Value) -> bool {
    let plain = |value: &Value| value.clone().map_marks(&mut |_| Marks::NONE);
    plain(a) == plain(b)
}
