//! Divides a list into pages.

pub(super) struct Page<T> {
    pub(super) items: Vec<T>,
    /// The 1-based position of the first item.
    pub(super) first: usize,
    pub(super) total: usize,
    pub(super) previous: Option<String>,
    pub(super) next: Option<String>,
}

impl<T> Page<T> {
    /// Pages count from 1, and a number beyond the end selects the last. `address` is that of the first page.
    pub(super) fn of(all: Vec<T>, number: usize, size: usize, address: &str) -> Self {
        let total = all.len();
        let last = total.div_ceil(size).max(1);
        let number = number.clamp(1, last);

        let separator = if address.contains('?') { '&' } else { '?' };
        let link = |number| format!("{address}{separator}page={number}");
        Self {
            items: all.into_iter().skip((number - 1) * size).take(size).collect(),
            first: (number - 1) * size + 1,
            total,
            previous: (number > 1).then(|| link(number - 1)),
            next: (number < last).then(|| link(number + 1)),
        }
    }
}
