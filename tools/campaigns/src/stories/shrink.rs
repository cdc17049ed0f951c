//! Removes events from a failing story for as long as it keeps failing. Pure.

/// Returns a subsequence from which no single item can be removed. `fails` is true for `items`.
pub(super) fn shrink<T: Clone>(mut items: Vec<T>, mut fails: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let mut size = items.len().div_ceil(2).max(1);
    loop {
        let (length, mut start) = (items.len(), 0);
        while start < items.len() {
            let end = (start + size).min(items.len());
            let candidate = [&items[..start], &items[end..]].concat();
            if !candidate.is_empty() && fails(&candidate) {
                items = candidate;
            } else {
                start = end;
            }
        }
        if size == 1 && items.len() == length {
            return items;
        }
        size = size.div_ceil(2);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_necessary_items_remain() {
        let fails = |items: &[u32]| [3, 4, 17].iter().all(|item| items.contains(item));
        assert_eq!(shrink((0..25).collect(), fails), [3, 4, 17]);
    }

    #[test]
    fn an_item_is_removed_after_a_later_item_that_needs_it() {
        let fails = |items: &[char]| items.contains(&'x') && (items.contains(&'a') || !items.contains(&'b'));
        assert_eq!(shrink(vec!['a', 'x', 'b'], fails), ['x']);
    }
}
