//! The characters that Terraform writes without an escape sequence.

use unicode_properties::{GeneralCategoryGroup, UnicodeGeneralCategory};

/// Whether `c` is a letter, mark, number, punctuation, symbol or the ASCII space, as in Go's `unicode.IsPrint`.
pub fn is_printable(c: char) -> bool {
    if c.is_ascii() {
        return !c.is_ascii_control();
    }
    !matches!(
        c.general_category_group(),
        GeneralCategoryGroup::Other | GeneralCategoryGroup::Separator
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_are_printable_but_formats_and_other_spaces_are_not() {
        assert!(" a\u{301}\u{fe0f}\u{3164}😀".chars().all(is_printable));
        assert!(
            !"\n\u{7f}\u{a0}\u{200b}\u{202e}\u{2028}\u{e000}"
                .chars()
                .any(is_printable)
        );
    }

    #[test]
    fn the_characters_are_those_of_earlier_releases() {
        assert_eq!(unicode_properties::UNICODE_VERSION, (17, 0, 0));
    }
}
