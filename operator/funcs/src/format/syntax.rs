//! Splits a format string into literal text and verbs.

use crate::scan::Scanner;

pub(super) enum Piece<'a> {
    Literal(&'a str),
    /// A verb and the number of its value, which is at least 1.
    Verb(Verb<'a>, usize),
    /// A percent sign that does not start a verb.
    Invalid,
}

pub(super) struct Verb<'a> {
    flags: &'a str,
    pub(super) width: usize,
    pub(super) precision: Option<usize>,
    pub(super) letter: char,
}

impl Verb<'_> {
    pub(super) fn has(&self, flag: u8) -> bool {
        self.flags.as_bytes().contains(&flag)
    }
}

/// Yields each piece with its byte offset.
pub(super) fn pieces(template: &str) -> impl Iterator<Item = (usize, Piece<'_>)> {
    let mut input = Scanner(template);
    let mut number = 0_usize;
    std::iter::from_fn(move || {
        let offset = template.len() - input.0.len();
        let piece = if input.skip("%%") {
            Piece::Literal("%")
        } else if input.skip("%") {
            parse_verb(&mut input).map_or(Piece::Invalid, |(verb, explicit)| {
                number = explicit.unwrap_or(number.saturating_add(1));
                Piece::Verb(verb, number)
            })
        } else {
            Piece::Literal(input.take_while(|c| c != '%'))
        };
        (offset < template.len()).then_some((offset, piece))
    })
}

fn parse_verb<'a>(input: &mut Scanner<'a>) -> Option<(Verb<'a>, Option<usize>)> {
    let flags = input.take_while(|c| matches!(c, ' ' | '#' | '+' | '0' | '-'));
    let width = input.number().unwrap_or(0);
    let precision = input.skip(".").then(|| input.number().unwrap_or(0));
    let number = if input.skip("[") {
        Some(
            input
                .unpadded_number()
                .filter(|number| *number > 0 && input.skip("]"))?,
        )
    } else {
        None
    };
    let letter = input.next_char().filter(char::is_ascii_alphabetic)?;
    let verb = Verb {
        flags,
        width,
        precision,
        letter,
    };
    Some((verb, number))
}
