//! Decides which old element of a collection is compared with which new one.

use std::{
    collections::{HashMap, VecDeque},
    hash::{DefaultHasher, Hash, Hasher},
};

use ashlar_value::{Data, Value};

/// The indexes of an element in the old and the new collection.
pub(super) type Pair = [Option<usize>; 2];

/// Limits the searches that take quadratic time.
const MAX_COMPARISONS: usize = 1 << 20;

pub(super) fn by_index(old: &[Value], new: &[Value]) -> Vec<Pair> {
    (0..old.len().max(new.len()))
        .map(|index| [old, new].map(|side| (index < side.len()).then_some(index)))
        .collect()
}

/// Pairs equal members. Added members come last.
pub(super) fn by_equality(old: &[Value], new: &[Value]) -> Vec<Pair> {
    if old.is_empty() || new.is_empty() || old == new {
        return by_index(old, new);
    }
    let mut pairs = by_index(old, &[]);
    let mut unpaired: HashMap<u64, VecDeque<usize>> = HashMap::new();
    for (index, member) in old.iter().enumerate() {
        unpaired.entry(fingerprint(member)).or_default().push_back(index);
    }
    for (index, member) in new.iter().enumerate() {
        let partner = unpaired
            .get_mut(&fingerprint(member))
            .and_then(|bucket| bucket.remove(bucket.iter().position(|&other| old[other] == *member)?));
        match partner {
            Some(partner) => pairs[partner][1] = Some(index),
            None => pairs.push([None, Some(index)]),
        }
    }
    pairs
}

/// A hash that equal values share.
fn fingerprint(value: &Value) -> u64 {
    let mut hasher = DefaultHasher::new();
    match value.data() {
        Data::Null(_) | Data::Unknown(..) => {}
        Data::Bool(value) => value.hash(&mut hasher),
        // Equal integers can differ in their text, and equal fractions in their value.
        Data::Number(number) if number.is_integer() => {
            (number.to_i64(), number.to_f64().abs().to_bits()).hash(&mut hasher);
        }
        Data::Number(number) => number.to_string().hash(&mut hasher),
        Data::String(text) => text.hash(&mut hasher),
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
            items.iter().for_each(|item| fingerprint(item).hash(&mut hasher));
        }
        Data::Map(_, entries) | Data::Object(entries) => {
            entries
                .iter()
                .for_each(|(key, item)| (key, fingerprint(item)).hash(&mut hasher));
        }
    }
    hasher.finish()
}

/// Pairs list elements so that insertions, removals and moves do not appear to change their neighbors.
pub(super) fn by_content(old: &[Value], new: &[Value]) -> Vec<Pair> {
    let is_reordered =
        || old.len() <= MAX_COMPARISONS.isqrt() && old != new && old.iter().all(|item| new.contains(item));
    if old.len() == new.len() && !is_reordered() {
        return by_index(old, new);
    }
    align(old, new, |item| matches!(item.data(), Data::Object(_)))
}

/// Pairs a common subsequence. In its gaps, leading additions pair with removals if both are `editable`.
pub(super) fn align<T: PartialEq>(old: &[T], new: &[T], editable: fn(&T) -> bool) -> Vec<Pair> {
    let matches = common_subsequence(old, new);
    let starts = [(0, 0)]
        .into_iter()
        .chain(matches.iter().map(|(i, j)| (i + 1, j + 1)));
    let ends = matches.iter().copied().chain([(old.len(), new.len())]);
    let mut pairs = Vec::new();
    for (start, end) in starts.zip(ends) {
        let mut added = (start.1..end.1).peekable();
        pairs.extend((start.0..end.0).map(|i| {
            [
                Some(i),
                added.next_if(|&j| editable(&old[i]) && editable(&new[j])),
            ]
        }));
        pairs.extend(added.map(|j| [None, Some(j)]));
        pairs.extend((end.0 < old.len()).then_some([Some(end.0), Some(end.1)]));
    }
    pairs
}

/// The indexes of a longest common subsequence, or only of the common ends if the rest is too long to search.
fn common_subsequence<T: PartialEq>(old: &[T], new: &[T]) -> Vec<(usize, usize)> {
    let equal = |&(i, j): &(usize, usize)| old[i] == new[j];
    let mut matches: Vec<_> = (0..old.len()).zip(0..new.len()).take_while(equal).collect();
    let start = matches.len();
    let suffix = (start..old.len())
        .rev()
        .zip((start..new.len()).rev())
        .take_while(equal)
        .count();
    let (rows, columns) = (start..old.len() - suffix, start..new.len() - suffix);
    let cells = (rows.len() + 1).saturating_mul(columns.len() + 1);
    if cells <= MAX_COMPARISONS {
        let cell = |i: usize, j: usize| (i - start) * (columns.len() + 1) + j - start;
        let mut remaining = vec![0_u16; cells];
        for (i, j) in rows
            .clone()
            .flat_map(|i| columns.clone().map(move |j| (i, j)))
            .rev()
        {
            remaining[cell(i, j)] = match equal(&(i, j)) {
                true => remaining[cell(i + 1, j + 1)] + 1,
                false => remaining[cell(i + 1, j)].max(remaining[cell(i, j + 1)]),
            };
        }
        let route = std::iter::successors(Some((start, start)), |&(i, j)| match remaining[cell(i, j)] {
            0 => None,
            _ if equal(&(i, j)) => Some((i + 1, j + 1)),
            count if count == remaining[cell(i + 1, j)] => Some((i + 1, j)),
            _ => Some((i, j + 1)),
        });
        matches.extend(route.filter(|&(i, j)| remaining[cell(i, j)] > 0).filter(equal));
    }
    matches.extend((rows.end..old.len()).zip(columns.end..));
    matches
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Pairs lists of letters. Capitals are objects.
    fn rows(old: &str, new: &str) -> Vec<String> {
        let item = |letter: char| match letter.is_uppercase() {
            true => Value::object([(letter.to_string(), Value::bool(true))]),
            false => Value::string(letter.to_string()),
        };
        let [before, after] = [old, new].map(|text| Vec::from_iter(text.chars().map(item)));
        let row = |[i, j]: Pair| match (i.map_or("", |i| &old[i..=i]), j.map_or("", |j| &new[j..=j])) {
            (old, "") => format!("-{old}"),
            ("", new) => format!("+{new}"),
            (old, new) if old == new => old.to_owned(),
            (old, new) => format!("{old}>{new}"),
        };
        by_content(&before, &after).into_iter().map(row).collect()
    }

    #[test]
    fn lists_pair_by_content() {
        assert_eq!(rows("abc", "axc").join(" "), "a b>x c");
        assert_eq!(rows("abcd", "acdef").join(" "), "a -b c d +e +f");
        assert_eq!(rows("abc", "cab").join(" "), "+c a b -c");
        assert_eq!(rows("aXbb", "aYZbb").join(" "), "a X>Y +Z b b");
        assert_eq!(rows(&"ab".repeat(3000), &"ba".repeat(3001)).len(), 12_002);
    }
}
