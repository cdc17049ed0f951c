//! Decides which old element of a collection is compared with which new one.

use std::{
    collections::{HashMap, VecDeque},
    hash::{DefaultHasher, Hash, Hasher},
};

use ashlar_value::{Data, Value};

/// The indexes of an element in the old and the new collection. One is missing if the element is added or removed.
pub(super) type Pair = [Option<usize>; 2];

/// Limits the searches that take quadratic time.
const MAX_COMPARISONS: usize = 1 << 20;

/// Pairs the elements that have the same index.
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

    // Start with every old member as removed, and index them by their hashes.
    let mut pairs = by_index(old, &[]);
    let mut unpaired: HashMap<u64, VecDeque<usize>> = HashMap::new();
    for (index, member) in old.iter().enumerate() {
        unpaired.entry(fingerprint(member)).or_default().push_back(index);
    }

    for (index, member) in new.iter().enumerate() {
        let partner = unpaired.get_mut(&fingerprint(member)).and_then(|bucket| {
            let position = bucket.iter().position(|&other| old[other] == *member)?;
            bucket.remove(position)
        });
        match partner {
            Some(partner) => pairs[partner] = [Some(partner), Some(index)],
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
        // The hash must agree with the equality of numbers: integers are equal if their values are, whatever their text,
        // and fractions are equal if their texts are.
        Data::Number(number) if number.is_integer() => {
            (number.to_i64(), number.to_f64().abs().to_bits()).hash(&mut hasher);
        }
        Data::Number(number) => number.to_string().hash(&mut hasher),
        Data::String(text) => text.hash(&mut hasher),
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
            for item in items.iter() {
                fingerprint(item).hash(&mut hasher);
            }
        }
        Data::Map(_, entries) | Data::Object(entries) => {
            for (key, item) in entries.iter() {
                (key, fingerprint(item)).hash(&mut hasher);
            }
        }
    }
    hasher.finish()
}

/// Pairs list elements so that insertions, removals and moves do not appear to change their neighbors.
///
/// For example, `[a, b]` to `[x, a, b]` is shown as one insertion. Lists of equal length are paired by index, unless
/// the new one only reorders the old one.
pub(super) fn by_content(old: &[Value], new: &[Value]) -> Vec<Pair> {
    let is_reordered =
        || old.len() <= MAX_COMPARISONS.isqrt() && old != new && old.iter().all(|item| new.contains(item));
    if old.len() == new.len() && !is_reordered() {
        return by_index(old, new);
    }
    align(old, new, |item| matches!(item.data(), Data::Object(_)))
}

/// Pairs the equal elements that form a common subsequence, the *matches*.
///
/// The elements in a *gap* between two matches are removed or added. A removed element is paired with the gap's next
/// added element if both are `editable`, so that they appear as one changed element.
pub(super) fn align<T: PartialEq>(old: &[T], new: &[T], editable: fn(&T) -> bool) -> Vec<Pair> {
    let matches = common_subsequence(old, new);
    let mut pairs = Vec::new();

    // Each gap ends at a match, except for the last one, which ends with the lists.
    let gap_ends = matches.into_iter().chain([(old.len(), new.len())]);
    let mut old_start = 0;
    let mut new_start = 0;
    for (old_end, new_end) in gap_ends {
        let mut added = (new_start..new_end).peekable();
        pairs.extend((old_start..old_end).map(|removed| {
            let partner = added.next_if(|&added| editable(&old[removed]) && editable(&new[added]));
            [Some(removed), partner]
        }));
        pairs.extend(added.map(|added| [None, Some(added)]));

        if old_end < old.len() {
            pairs.push([Some(old_end), Some(new_end)]);
        }
        old_start = old_end + 1;
        new_start = new_end + 1;
    }
    pairs
}

/// The index pairs of a longest common subsequence. If the part between the common prefix and suffix is too long to
/// search, only that prefix and suffix are returned.
fn common_subsequence<T: PartialEq>(old: &[T], new: &[T]) -> Vec<(usize, usize)> {
    let is_equal = |(a, b): &(&T, &T)| a == b;
    let prefix = old.iter().zip(new).take_while(is_equal).count();
    let from_end = old[prefix..].iter().rev().zip(new[prefix..].iter().rev());
    let suffix = from_end.take_while(is_equal).count();
    let old_end = old.len() - suffix;
    let new_end = new.len() - suffix;

    let mut matches: Vec<_> = (0..prefix).map(|index| (index, index)).collect();
    search_subsequence(&old[prefix..old_end], &new[prefix..new_end], |i, j| {
        matches.push((prefix + i, prefix + j))
    });
    matches.extend((old_end..old.len()).zip(new_end..));
    matches
}

/// Passes the indexes of a longest common subsequence to `on_match`, in order. Finds nothing if the lists are too long.
fn search_subsequence<T: PartialEq>(old: &[T], new: &[T], mut on_match: impl FnMut(usize, usize)) {
    let columns = new.len() + 1;
    let cells = (old.len() + 1).saturating_mul(columns);
    if cells > MAX_COMPARISONS {
        return;
    }

    // The cell `(i, j)` holds the length of the longest common subsequence of `old[i..]` and `new[j..]`.
    let cell = |i: usize, j: usize| i * columns + j;
    let mut lengths = vec![0_u16; cells];
    for i in (0..old.len()).rev() {
        for j in (0..new.len()).rev() {
            lengths[cell(i, j)] = if old[i] == new[j] {
                lengths[cell(i + 1, j + 1)] + 1
            } else {
                lengths[cell(i + 1, j)].max(lengths[cell(i, j + 1)])
            };
        }
    }

    // Follow the table from the start, and prefer to skip an old element.
    let mut i = 0;
    let mut j = 0;
    while lengths[cell(i, j)] > 0 {
        if old[i] == new[j] {
            on_match(i, j);
            i += 1;
            j += 1;
        } else if lengths[cell(i, j)] == lengths[cell(i + 1, j)] {
            i += 1;
        } else {
            j += 1;
        }
    }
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
