//! Splits a format string into literal text and *verbs*, which are placeholders such as `%s` or `%-8.2f`.

use crate::support::scan::Scanner;

pub(super) enum Piece<'a> {
    Literal(&'a str),
    /// A verb, and the position of the value that it formats. The first value after the format string is number 1.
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
        if input.0.is_empty() {
            return None;
        }

        let offset = template.len() - input.0.len();
        let piece = if input.skip("%%") {
            Piece::Literal("%")
        } else if !input.skip("%") {
            Piece::Literal(input.take_while(|c| c != '%'))
        } else if let Some((verb, explicit_number)) = parse_verb(&mut input) {
            number = explicit_number.unwrap_or(number.saturating_add(1));
            Piece::Verb(verb, number)
        } else {
            Piece::Invalid
        };
        Some((offset, piece))
    })
}

/// Parses the text after a percent sign. Also returns the value's number if the verb selects one, as in `%[2]s`.
fn parse_verb<'a>(input: &mut Scanner<'a>) -> Option<(Verb<'a>, Option<usize>)> {
    let flags = input.take_while(|c| matches!(c, ' ' | '#' | '+' | '0' | '-'));
    let width = input.number().unwrap_or(0);
    let precision = input.skip(".").then(|| input.number().unwrap_or(0));

    let mut number = None;
    if input.skip("[") {
        let selected = input.unpadded_number()?;
        if selected == 0 || !input.skip("]") {
            return None;
        }
        number = Some(selected);
    }

    let letter = input.next_char().filter(char::is_ascii_alphabetic)?;
    let verb = Verb {
        flags,
        width,
        precision,
        letter,
    };
    Some((verb, number))
}
