//! Suggests a known name for a misspelled one.
//!
//! Behavior reference: HCL `didyoumean.go`.

/// The largest Levenshtein distance at which a name counts as similar.
const MAX_DISTANCE: usize = 2;

/// Returns the first known name within a Levenshtein distance of 2 from `input`.
pub fn suggest<'a>(input: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    // Comparing the lengths first keeps a very long input cheap.
    let length = input.chars().count();
    let is_similar = |name: &&str| {
        name.chars().count().abs_diff(length) <= MAX_DISTANCE
            && strsim::levenshtein(input, name) <= MAX_DISTANCE
    };
    known.into_iter().find(is_similar)
}

/// Returns a "Did you mean" sentence with a leading space, or an empty string if no name is similar.
pub(crate) fn did_you_mean<'a>(input: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    suggest(input, known).map_or_else(String::new, |name| format!(" Did you mean {name:?}?"))
}

#[cfg(test)]
mod tests {
    use super::suggest;

    #[test]
    fn suggests_only_similar_names() {
        assert_eq!(suggest("lenght", ["max", "length"]), Some("length"));
        assert_eq!(suggest("abc", ["xyz"]), None);
        assert_eq!(suggest("", ["ab"]), Some("ab"));
        assert_eq!(suggest("kitten", ["sitting"]), None);
    }
}
