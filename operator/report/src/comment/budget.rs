//! Divides the size limit among the parts of a comment.

/// The size limit of a comment. GitHub accepts 65,536 characters, and the other hosts more.
pub(super) const MAX_BYTES: usize = 60_000;
/// The space for a sentence that reports an omission, and for [`CLOSING`].
pub(super) const NOTICE_BYTES: usize = 100;
pub(super) const CLOSING: &str = "\n</details>\n";
const SCREEN_COLUMNS: usize = 100;

/// Renders each part within an equal share of `budget`. What a small part does not use goes to the larger ones.
pub(super) fn share<T>(
    parts: &[T],
    mut budget: usize,
    size: impl Fn(&T) -> usize,
    render: impl Fn(&T, usize) -> String,
) -> Vec<String> {
    let mut smallest_first: Vec<_> = (0..parts.len()).collect();
    smallest_first.sort_by_cached_key(|index| size(&parts[*index]));

    let mut texts = vec![String::new(); parts.len()];
    for (done, index) in smallest_first.into_iter().enumerate() {
        let remaining_parts = parts.len() - done;
        texts[index] = render(&parts[index], budget / remaining_parts);
        budget = budget.saturating_sub(texts[index].len());
    }
    texts
}

/// A list or table that can be shortened. It is not shown if it has no items.
pub(super) struct Section {
    heading: String,
    /// The most important first. Each ends with a line feed.
    items: Vec<String>,
    closing: &'static str,
}

impl Section {
    pub(super) fn new(heading: &str, items: impl IntoIterator<Item = String>) -> Self {
        Self {
            heading: heading.to_owned(),
            items: items.into_iter().collect(),
            closing: "",
        }
    }

    pub(super) fn empty() -> Self {
        Self::new("", [])
    }

    pub(super) fn text(text: String) -> Self {
        Self::new("", [text])
    }

    /// Shows only `summary` until the reader expands it.
    pub(super) fn collapsed(self, summary: &'static str) -> Self {
        Self {
            heading: format!("<details><summary>{summary}</summary>\n\n{}", self.heading),
            closing: CLOSING,
            ..self
        }
    }

    /// The approximate number of lines on a screen.
    pub(super) fn height(&self) -> usize {
        let lines = self.items.iter().flat_map(|item| item.lines());
        lines.map(|line| line.len().div_ceil(SCREEN_COLUMNS)).sum()
    }

    /// The size of the whole section in bytes, including its leading line feed.
    pub(super) fn size(&self) -> usize {
        let items: usize = self.items.iter().map(String::len).sum();
        1 + self.heading.len() + items + self.closing.len()
    }

    /// Returns at most `budget` bytes, which start with an empty line.
    pub(super) fn render(&self, budget: usize) -> String {
        if self.items.is_empty() {
            return String::new();
        }

        let mut text = format!("\n{}", self.heading);
        if self.size() <= budget {
            text.extend(self.items.iter().map(String::as_str));
            return text + self.closing;
        }
        if text.len() + NOTICE_BYTES > budget {
            return String::new();
        }

        let mut omitted = 0_usize;
        for item in &self.items {
            if text.len() + item.len() + NOTICE_BYTES <= budget {
                text += item;
            } else {
                omitted += 1;
            }
        }
        format!("{text}\n_Omitted for size: {omitted} more._\n{}", self.closing)
    }
}
