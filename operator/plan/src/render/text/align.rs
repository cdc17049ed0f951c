//! Pairs the elements of two sequences, such as lines of text or list elements.
//!
//! If the longest common subsequence (LCS) is too expensive to compute, only the common prefix and suffix are matched.

/// The maximum size of the LCS table. Each cell takes four bytes.
const MAX_TABLE_CELLS: usize = 1 << 20;

/// An element's old and new index. One is `None` if the element is added or removed.
pub(super) type Pair = (Option<usize>, Option<usize>);

/// Pairs elements by index if the lengths are equal and nothing was reordered, and otherwise by the LCS.
pub(super) fn align<T: PartialEq>(before: &[T], after: &[T], alike: impl Fn(&T, &T) -> bool) -> Vec<Pair> {
    if before.len() == after.len() && !is_reordered(before, after) {
        return (0..before.len())
            .map(|index| (Some(index), Some(index)))
            .collect();
    }
    align_by_lcs(before, after, alike)
}

/// Pairs elements by the LCS. Between two matches, a removal and an addition become one change if they are `alike`.
pub(super) fn align_by_lcs<T: PartialEq>(
    before: &[T],
    after: &[T],
    alike: impl Fn(&T, &T) -> bool,
) -> Vec<Pair> {
    let head = before.iter().zip(after).take_while(|(a, b)| a == b).count();
    let (middle_before, middle_after) = (&before[head..], &after[head..]);
    let tail = middle_before
        .iter()
        .rev()
        .zip(middle_after.iter().rev())
        .take_while(|(a, b)| a == b)
        .count();
    let middle_before = &middle_before[..middle_before.len() - tail];
    let middle_after = &middle_after[..middle_after.len() - tail];

    let mut pairs: Vec<Pair> = (0..head).map(|index| (Some(index), Some(index))).collect();
    let (mut old, mut new) = (0, 0);
    let ends = (middle_before.len(), middle_after.len());
    for (next_old, next_new) in longest_common_subsequence(middle_before, middle_after)
        .into_iter()
        .chain([ends])
    {
        while old < next_old {
            let both = new < next_new && alike(&middle_before[old], &middle_after[new]);
            pairs.push((Some(head + old), both.then_some(head + new)));
            new += usize::from(both);
            old += 1;
        }
        pairs.extend((new..next_new).map(|index| (None, Some(head + index))));
        if (next_old, next_new) != ends {
            pairs.push((Some(head + next_old), Some(head + next_new)));
        }
        (old, new) = (next_old + 1, next_new + 1);
    }
    let rest = (before.len() - tail..before.len()).zip(after.len() - tail..after.len());
    pairs.extend(rest.map(|(old, new)| (Some(old), Some(new))));
    pairs
}

/// The index pairs of the LCS in ascending order. Empty if the table would be too large.
fn longest_common_subsequence<T: PartialEq>(before: &[T], after: &[T]) -> Vec<(usize, usize)> {
    let width = after.len() + 1;
    if before.is_empty() || after.is_empty() || (before.len() + 1).saturating_mul(width) > MAX_TABLE_CELLS {
        return Vec::new();
    }
    // `length[old * width + new]` is the length of the LCS of `before[old..]` and `after[new..]`.
    let mut length = vec![0_u32; (before.len() + 1) * width];
    for old in (0..before.len()).rev() {
        for new in (0..after.len()).rev() {
            let index = old * width + new;
            length[index] = if before[old] == after[new] {
                length[index + width + 1] + 1
            } else {
                length[index + width].max(length[index + 1])
            };
        }
    }
    let (mut old, mut new) = (0, 0);
    let mut pairs = Vec::new();
    while old < before.len() && new < after.len() {
        let index = old * width + new;
        if before[old] == after[new] {
            pairs.push((old, new));
            (old, new) = (old + 1, new + 1);
        } else if length[index + width] >= length[index + 1] {
            old += 1;
        } else {
            new += 1;
        }
    }
    pairs
}

/// Whether the sequences differ although every element of `before` occurs in `after`.
fn is_reordered<T: PartialEq>(before: &[T], after: &[T]) -> bool {
    before != after
        && before.len().saturating_mul(after.len()) <= MAX_TABLE_CELLS
        && before.iter().all(|item| after.contains(item))
}

#[cfg(test)]
mod tests {
    use super::align;

    fn check(before: &str, after: &str, expected: &str) {
        let (before, after): (Vec<char>, Vec<char>) = (before.chars().collect(), after.chars().collect());
        let pairs = align(&before, &after, |a, b| a.is_uppercase() && b.is_uppercase());
        let shown: Vec<String> = pairs
            .into_iter()
            .map(
                |(old, new)| match (old.map(|index| before[index]), new.map(|index| after[index])) {
                    (Some(old), Some(new)) if old == new => old.to_string(),
                    (Some(old), Some(new)) => format!("{old}>{new}"),
                    (Some(old), None) => format!("-{old}"),
                    (None, Some(new)) => format!("+{new}"),
                    (None, None) => "?".to_owned(),
                },
            )
            .collect();
        assert_eq!(shown.join(" "), expected);
    }

    #[test]
    fn equal_lengths_pair_by_index() {
        check("abc", "axc", "a b>x c");
        check("", "", "");
    }

    #[test]
    fn common_elements_are_unchanged() {
        check("abcd", "acdef", "a -b c d +e +f");
        check("abc", "cab", "+c a b -c");
        check("ab", "", "-a -b");
        check("", "ab", "+a +b");
        check("aXbb", "aYZbb", "a X>Y +Z b b");
    }

    #[test]
    fn oversized_input_is_removed_and_added() {
        let (before, after) = ("ab".repeat(3000), "ba".repeat(3001));
        let (before, after): (Vec<char>, Vec<char>) = (before.chars().collect(), after.chars().collect());
        let pairs = align(&before, &after, |_, _| false);
        assert_eq!(pairs.len(), 12_002);
    }
}
