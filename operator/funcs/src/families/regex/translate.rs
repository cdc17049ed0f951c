//! Translates Go's RE2 syntax to that of the `regex` crate, and rejects the patterns that Go rejects.
//!
//! Punctuation is escaped and classes are written as explicit ranges, so the output cannot accidentally use syntax that
//! only the `regex` crate has. Group names are returned separately, because that crate restricts them differently.

use super::class;
use crate::support::scan::Scanner;

const MAX_REPETITIONS: usize = 1000;
const UNCLOSED_GROUP: &str = "missing closing parenthesis";

/// The grammatical role of a token.
#[derive(Clone, Copy)]
enum Role<'a> {
    Operand,
    /// A repetition operator, without its lazy mark.
    Repetition(&'a str),
    /// The start of a capture group, with its name.
    Capture(Option<&'a str>),
    /// The start of a group that does not capture.
    Open,
    Close,
    /// `|`, a change of flags or the start of the pattern.
    Separator,
    /// An empty quotation, which does not affect its neighbors.
    Empty,
}

/// A pattern in the syntax of the `regex` crate.
pub(super) struct Translated {
    pub(super) pattern: String,
    /// The names of the capture groups, in order.
    pub(super) groups: Vec<Option<String>>,
}

pub(super) fn translate(source: &str) -> Result<Translated, String> {
    let mut input = Scanner(source);
    let mut pattern = String::new();
    let mut groups = Vec::new();
    let mut previous = Role::Separator;
    let mut depth = 0_usize;
    let names_end = source
        .rfind(":]")
        .map_or(usize::MAX, |offset| source.len() - offset);

    while !input.0.is_empty() {
        let before = &source[..source.len() - input.0.len()];
        let locate = |reason: String| format!("at character {}: {reason}", before.chars().count() + 1);
        let (role, text) = token(&mut input, names_end).map_err(locate)?;

        match (previous, role) {
            (_, Role::Empty) => continue,
            (_, Role::Operand | Role::Separator) | (Role::Operand | Role::Close, Role::Repetition(_)) => {}
            (Role::Repetition(_), Role::Repetition(operator)) => {
                return Err(locate(format!(
                    "the repetition operator {operator} directly follows another repetition"
                )));
            }
            (_, Role::Repetition(operator)) => {
                return Err(locate(format!(
                    "missing expression before the repetition operator {operator}"
                )));
            }
            (_, Role::Capture(name)) => {
                groups.push(name.map(str::to_owned));
                depth += 1;
            }
            (_, Role::Open) => depth += 1,
            (_, Role::Close) if depth > 0 => depth -= 1,
            (_, Role::Close) => return Err(locate("unmatched closing parenthesis".to_owned())),
        }

        pattern.push_str(&text);
        previous = role;
    }

    if depth > 0 {
        return Err(UNCLOSED_GROUP.to_owned());
    }
    Ok(Translated { pattern, groups })
}

/// The tokens that have a fixed translation.
const FIXED: &[(&str, Role<'static>, &str)] = &[
    (".", Role::Operand, "."),
    ("^", Role::Operand, "^"),
    ("$", Role::Operand, "$"),
    (r"\A", Role::Operand, r"\A"),
    (r"\z", Role::Operand, r"\z"),
    (r"\b", Role::Operand, r"(?-u:\b)"),
    (r"\B", Role::Operand, r"(?-u:\B)"),
    (r"\Q\E", Role::Empty, ""),
    ("|", Role::Separator, "|"),
    ("(?)", Role::Separator, ""),
    (")", Role::Close, ")"),
];

/// Reads a token and returns its role and translation. [`class::bracketed`] describes `names_end`.
fn token<'a>(input: &mut Scanner<'a>, names_end: usize) -> Result<(Role<'a>, String), String> {
    if let Some(&(_, role, text)) = FIXED.iter().find(|(source, ..)| input.skip(source)) {
        return Ok((role, text.to_owned()));
    }

    let start = input.0;
    if let Some((min, max)) = input.attempt(repetition) {
        let operator = &start[..start.len() - input.0.len()];
        if min > max || max > MAX_REPETITIONS {
            return Err(format!(
                "the counts in {operator} must be in ascending order and at most {MAX_REPETITIONS}"
            ));
        }
        let lazy = if input.skip("?") { "?" } else { "" };
        return Ok((Role::Repetition(operator), [operator, lazy].concat()));
    }

    let operand = if input.skip("(") {
        return Ok(group(input)?);
    } else if input.skip("[") {
        class::bracketed(input, names_end)?
    } else if input.skip(r"\Q") {
        let quoted = input
            .take_until(r"\E")
            .unwrap_or_else(|| std::mem::take(&mut input.0));
        quoted.chars().map(class::literal).collect()
    } else {
        input
            .attempt(class::escaped)
            .unwrap_or_else(|| class::character(input).map(class::literal))?
    };
    Ok((Role::Operand, operand))
}

/// Reads a repetition operator, and returns its minimum and maximum counts. They are used only for validation, so a
/// count that is not written, as in `*` or `{2,}`, is replaced with any valid one.
fn repetition(input: &mut Scanner<'_>) -> Option<(usize, usize)> {
    match input.next_char()? {
        '*' | '+' | '?' => Some((0, 0)),
        '{' => {
            let min = input.unpadded_number()?;
            let max = if input.skip(",") {
                input.unpadded_number()
            } else {
                None
            };
            input.skip("}").then_some((min, max.unwrap_or(min)))
        }
        _ => None,
    }
}

/// Reads the name or flags after an opening parenthesis.
fn group<'a>(input: &mut Scanner<'a>) -> Result<(Role<'a>, String), &'static str> {
    let introducer = ["?<=", "?<!", "?<", "?P<", "?"]
        .into_iter()
        .find(|prefix| input.skip(prefix));
    match introducer {
        None => Ok((Role::Capture(None), "(".to_owned())),
        Some("?<=" | "?<!") => Err("lookbehind is not supported"),
        Some("?") => {
            let flags = input.take_while(|c| c != ':' && c != ')');
            match input.next_char().ok_or(UNCLOSED_GROUP)? {
                _ if flags.contains(|c| !"imsU-".contains(c)) => {
                    Err("lookahead and flags other than i, m, s and U are not supported")
                }
                ':' => Ok((Role::Open, format!("(?{flags}:"))),
                _ => Ok((Role::Separator, format!("(?{flags})"))),
            }
        }
        Some(_) => {
            let name = input.take_until(">").ok_or("missing > after the group name")?;
            if name.is_empty() || !name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') {
                return Err("a group name can contain only letters, digits and underscores");
            }
            Ok((Role::Capture(Some(name)), "(".to_owned()))
        }
    }
}
