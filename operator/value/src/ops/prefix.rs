//! Finds the prefix of a string that cannot change when more text is appended.
//!
//! A template such as `"app-${unknown}"` has an unknown result, but its start is known and is recorded as a refinement.
//! Strings are normalized to Unicode NFC, so the unknown text can change the end of that start: `e` followed by a
//! combining acute accent becomes `é`. The safe prefix of `cafe` is therefore `caf`, whereas `app-` is safe as a whole.
//!
//! The result is sent to providers, so it must match go-cty's exactly, including the effects of Go's Unicode tables.
//!
//! Behavior reference: go-cty `ctystrings.SafeKnownPrefix`.

use std::ops::RangeInclusive;

use unicode_normalization::{
    IsNormalized, UnicodeNormalization,
    char::{canonical_combining_class, compose},
    is_nfc_quick,
};
use unicode_segmentation::UnicodeSegmentation;

use crate::value::nfc;

/// Characters that go-cty assumes never combine with the next character, so a prefix may end with one.
const DELIMITERS: &str = "\t !\"#$%&'()*+,-./:;?@[\\]^_{|}~";

/// The second characters of all compositions in NFC.
const COMPOSING_CHARS: &[RangeInclusive<u32>] = &[
    0x300..=0x304,
    0x306..=0x30c,
    0x30f..=0x30f,
    0x311..=0x311,
    0x313..=0x314,
    0x31b..=0x31b,
    0x323..=0x328,
    0x32d..=0x32e,
    0x330..=0x331,
    0x338..=0x338,
    0x342..=0x342,
    0x345..=0x345,
    0x653..=0x655,
    0x93c..=0x93c,
    0x9be..=0x9be,
    0x9d7..=0x9d7,
    0xb3e..=0xb3e,
    0xb56..=0xb57,
    0xbbe..=0xbbe,
    0xbd7..=0xbd7,
    0xc56..=0xc56,
    0xcc2..=0xcc2,
    0xcd5..=0xcd6,
    0xd3e..=0xd3e,
    0xd57..=0xd57,
    0xdca..=0xdca,
    0xdcf..=0xdcf,
    0xddf..=0xddf,
    0x102e..=0x102e,
    0x1161..=0x1161,
    0x11a8..=0x11a8,
    0x1b35..=0x1b35,
    0x3099..=0x309a,
    0x110ba..=0x110ba,
    0x11127..=0x11127,
    0x1133e..=0x1133e,
    0x11357..=0x11357,
    0x114b0..=0x114b0,
    0x114ba..=0x114ba,
    0x114bd..=0x114bd,
    0x115af..=0x115af,
    0x11930..=0x11930,
];

/// Normalizes text to NFC and removes the suffix that appended text could change.
///
/// If the last character takes part in normalization, its combining sequence is removed. Otherwise, the text is cut at
/// the first lone CR or LF, or before its last grapheme cluster unless that is a delimiter.
pub fn safe_prefix(text: &str) -> String {
    let text = nfc(text);
    let length = last_boundary(&text).unwrap_or_else(|| stable_clusters_end(&text));
    text[..length].to_owned()
}

/// The offset of the first lone CR or LF, or of the last grapheme cluster unless that is a delimiter.
fn stable_clusters_end(text: &str) -> usize {
    for (offset, cluster) in text.grapheme_indices(true) {
        let can_change = match cluster.as_bytes() {
            [b'\r' | b'\n'] => true,
            [byte] if DELIMITERS.as_bytes().contains(byte) => false,
            _ => offset + cluster.len() == text.len(),
        };
        if can_change {
            return offset;
        }
    }
    text.len()
}

/// The offset of the last combining sequence, or `None` if the last character takes no part in normalization.
fn last_boundary(text: &str) -> Option<usize> {
    let last = text.chars().next_back()?;
    if is_inert(last) {
        return None;
    }
    text.char_indices()
        .rev()
        .find(|(_, c)| starts_composition(*c))
        .map(|(offset, _)| offset)
}

/// Whether the character never composes with a preceding one.
fn starts_composition(c: char) -> bool {
    canonical_combining_class(c) == 0 && is_nfc_quick(std::iter::once(c)) != IsNormalized::Maybe
}

/// Whether normalization leaves the character unchanged in every context.
fn is_inert(c: char) -> bool {
    let mut composing = COMPOSING_CHARS
        .iter()
        .flat_map(Clone::clone)
        .filter_map(char::from_u32);
    starts_composition(c)
        && std::iter::once(c).nfd().eq([c])
        && !composing.any(|second| compose(c, second).is_some())
}

/// Truncates a prefix to at most `max_bytes`, with the same result as go-cty's MessagePack encoder.
///
/// If `max_bytes` falls between two characters, the result is the [`safe_prefix`] of the text before that position. If
/// it falls inside a character, that character is dropped. So is the preceding combining sequence, if it could compose
/// with more text.
pub(crate) fn shorten_prefix(prefix: &str, max_bytes: usize) -> String {
    let cut = &prefix[..prefix.floor_char_boundary(max_bytes)];
    if cut.len() == max_bytes {
        return safe_prefix(cut);
    }

    let length = last_boundary(cut).unwrap_or(cut.len());
    cut[..length].to_owned()
}

#[cfg(test)]
mod tests {
    use super::safe_prefix;

    #[test]
    fn prefix_consists_of_whole_normalized_clusters() {
        for (text, expected) in [
            ("", ""),
            ("a\r\n", "a"),
            ("a\rb-", "a"),
            ("a\r\nb-", "a\r\nb-"),
            ("\u{600}-", ""),
            ("e\u{301}-", "\u{e9}-"),
        ] {
            assert_eq!(safe_prefix(text), expected, "{text:?}");
        }
    }
}
