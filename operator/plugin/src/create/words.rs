//! Splits paths and names into words, and looks words up in lists.

/// The runs of ASCII letters and digits, in lowercase.
pub(super) fn words(text: &str) -> Vec<String> {
    text.split(|character: char| !character.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_ascii_lowercase)
        .collect()
}

/// Whether a word is in a list that is separated by spaces.
pub(super) fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}
