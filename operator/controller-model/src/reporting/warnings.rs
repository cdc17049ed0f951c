//! The `status.warnings` list, which several kinds have.

use ashlar_api::{escape_line, truncate_to};

/// The size limit of `status.warnings`.
pub const MAX_WARNINGS: usize = 16;
const MAX_WARNING_BYTES: usize = 400;

/// Makes a text that can quote a spec safe for the status.
fn entry(text: &str) -> String {
    truncate_to(&escape_line(text), MAX_WARNING_BYTES)
}

/// The first distinct warnings.
pub fn bounded(texts: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut list = Vec::new();
    for text in texts {
        let text = entry(&text);
        if list.len() < MAX_WARNINGS && !list.contains(&text) {
            list.push(text);
        }
    }
    list
}

/// The message for an event about the warnings that are new, if there are any.
pub fn added(old: &[String], new: &[String]) -> Option<String> {
    let added: Vec<_> = new
        .iter()
        .filter(|text| !old.contains(text))
        .map(String::as_str)
        .collect();
    (!added.is_empty()).then(|| added.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_is_bounded_and_has_one_line_per_entry() {
        let list = bounded((0..100).map(|index| format!("{}\n{}", index / 2, "é".repeat(500))));
        assert_eq!(list.len(), MAX_WARNINGS);
        assert!(list[1].starts_with("1\\u000a") && list[1].len() <= MAX_WARNING_BYTES);
        assert_eq!(added(&list[1..], &list).as_ref(), Some(&list[0]));
        assert_eq!(added(&list, &list[1..]), None);
    }
}
