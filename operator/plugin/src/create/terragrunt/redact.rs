//! Finds the withheld parts of a rendered string by matching it against its template.
//!
//! A value is *public* if it comes from committed files. Any other value may be a secret, so it is *withheld*. For
//! example, the template `"https://${get_env("TOKEN")}@host"` shows that `abc` is the withheld part of
//! `https://abc@host`. `generate` and `source` use the result to print the public parts of a string, instead of
//! omitting all of it.
//!
//! The template becomes a regex with one group for each *piece*. A piece is a literal, a withheld value, or a
//! *computed* value, which is public but whose text only Terragrunt knows. The match must be unambiguous, because
//! otherwise a part of a secret could be taken for public text.

use std::ops::Range;

use regex::Regex;

use super::provenance::{Part, Provenance, Shape};

const MAX_PIECES: usize = 2000;
/// The regex flag that lets a value contain line breaks.
const MULTI_LINE_VALUES: &str = "(?s)";
const SINGLE_LINE_VALUES: &str = "";

pub(super) enum Segment<'a> {
    Public(&'a str),
    /// The interpolation, and the text that must not be printed.
    Withheld(Part, &'a str),
}

/// Splits rendered text into public and withheld segments. Returns `None` unless it is certain which characters are withheld.
pub(super) fn split<'a>(text: &'a str, provenance: &Provenance) -> Option<Vec<Segment<'a>>> {
    if provenance.is_public() {
        return Some(vec![Segment::Public(text)]);
    }
    [Conditions::Expand, Conditions::WithholdInline]
        .into_iter()
        .find_map(|conditions| align(text, provenance, conditions))
}

/// How a conditional expression in the template is matched.
#[derive(Clone, Copy, PartialEq)]
enum Conditions {
    /// Each of the two branches is matched piece by piece.
    Expand,
    /// The whole conditional counts as one withheld value, if a branch has a withheld part and neither branch has a
    /// line break. Any other conditional is expanded.
    WithholdInline,
}

/// One attempt of [`split`], with one way of matching conditional expressions.
fn align<'a>(text: &'a str, provenance: &Provenance, conditions: Conditions) -> Option<Vec<Segment<'a>>> {
    let mut pieces = Vec::new();
    let patterns = patterns(&Part::default(), provenance, conditions, &mut pieces)?;
    if !pieces.iter().any(|piece| matches!(piece, Piece::Withheld(_))) {
        return Some(vec![Segment::Public(text)]);
    }

    // A wrong match could attribute secret text to a computed piece, which is printed. Without computed pieces, only
    // literals are printed, so a wrong match reveals nothing. Two relaxations are then safe:
    // - Retry with the assumption that no value contains a line break.
    // - Accept an ambiguous match, if both patterns take the same branch of every conditional.
    let has_computed = pieces.iter().any(|piece| matches!(piece, Piece::Computed));
    let modes: &[&str] = if has_computed {
        &[MULTI_LINE_VALUES]
    } else {
        &[MULTI_LINE_VALUES, SINGLE_LINE_VALUES]
    };
    let ranges = modes.iter().find_map(|mode| {
        let first = piece_ranges(&format!("{mode}^{}$", patterns.first), text, pieces.len())?;
        let last = piece_ranges(&format!("{mode}^{}$", patterns.last), text, pieces.len())?;
        let has_same_branches = first
            .iter()
            .map(Option::is_some)
            .eq(last.iter().map(Option::is_some));
        (first == last || (has_same_branches && !has_computed)).then_some(first)
    })?;

    let segments = pieces.into_iter().zip(ranges).filter_map(|(piece, range)| {
        Some(match piece {
            Piece::Withheld(part) => Segment::Withheld(part, &text[range?]),
            Piece::Literal | Piece::Computed => Segment::Public(&text[range?]),
        })
    });
    Some(segments.collect())
}

/// The range that each piece matches. A piece in a branch that was not taken has none.
fn piece_ranges(pattern: &str, text: &str, count: usize) -> Option<Vec<Option<Range<usize>>>> {
    let found = Regex::new(pattern).ok()?.captures(text)?;
    let ranges = (0..count).map(|index| found.name(&format!("p{index}")).map(|piece| piece.range()));
    Some(ranges.collect())
}

enum Piece {
    Literal,
    /// A public value that only Terragrunt knows.
    Computed,
    Withheld(Part),
}

/// Two regexes that try all matches in opposite orders: `first` is lazy, and `last` is greedy with its alternatives reversed.
/// If they find the same match, there is no other.
#[derive(Default)]
struct Patterns {
    first: String,
    last: String,
}

/// Builds the patterns for a value, and appends its pieces. `part` is the interpolation that contains the value.
fn patterns(
    part: &Part,
    value: &Provenance,
    conditions: Conditions,
    pieces: &mut Vec<Piece>,
) -> Option<Patterns> {
    if let Some(text) = value.public_text() {
        let literal = regex::escape(text);
        return add_piece(Piece::Literal, &literal, &literal, pieces);
    }

    match &value.shape {
        Shape::Template(parts) => {
            let mut joined = Patterns::default();
            for part in parts.iter() {
                let next = patterns(part, &part.value, conditions, pieces)?;
                joined.first += &next.first;
                joined.last += &next.last;
            }
            Some(joined)
        }
        Shape::Choice(results)
            if !value.is_public() || results.iter().all(|result| result.text.is_some()) =>
        {
            let start = pieces.len();
            let yes = patterns(part, &results[0], conditions, pieces)?;
            let no = patterns(part, &results[1], conditions, pieces)?;

            let is_inline = !yes.first.contains('\n') && !no.first.contains('\n');
            let has_withheld = pieces[start..]
                .iter()
                .any(|piece| matches!(piece, Piece::Withheld(_)));
            if conditions == Conditions::WithholdInline && is_inline && has_withheld {
                pieces.truncate(start);
                return patterns(part, &Provenance::derived([value]), conditions, pieces);
            }
            Some(Patterns {
                first: format!("(?:{}|{})", yes.first, no.first),
                last: format!("(?:{}|{})", no.last, yes.last),
            })
        }
        _ => {
            let piece = if value.is_public() {
                Piece::Computed
            } else {
                Piece::Withheld(Part {
                    value: value.clone(),
                    ..part.clone()
                })
            };
            add_piece(piece, ".*?", ".*", pieces)
        }
    }
}

/// Appends a piece, and returns its group in both patterns. Returns `None` if there are too many pieces.
fn add_piece(piece: Piece, first: &str, last: &str, pieces: &mut Vec<Piece>) -> Option<Patterns> {
    let index = pieces.len();
    pieces.push(piece);
    (index < MAX_PIECES).then(|| Patterns {
        first: format!("(?P<p{index}>{first})"),
        last: format!("(?P<p{index}>{last})"),
    })
}
