//! Translates the RE2 constructs that match one character: literals, escapes and classes.
//!
//! Terraform's patterns use Go's RE2 syntax, and `translate` calls this module to rewrite them for the `regex` crate.
//! The same text can differ in meaning: `\d` matches only ASCII digits in Go, but all Unicode digits in that crate, so
//! it becomes `[0-9]`.

use crate::support::scan::Scanner;

const UNCLOSED: &str = "unclosed character class";
const ASCII_CLASSES: [&str; 14] = [
    "alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space",
    "upper", "word", "xdigit",
];
const CONTROL_ESCAPES: [(&str, char); 6] = [
    ("a", '\x07'),
    ("t", '\t'),
    ("n", '\n'),
    ("v", '\x0b'),
    ("f", '\x0c'),
    ("r", '\r'),
];

/// Writes a character so that it has no special meaning, inside or outside brackets.
pub(super) fn literal(c: char) -> String {
    if c.is_ascii_alphanumeric() {
        c.to_string()
    } else {
        format!(r"\x{{{:x}}}", u32::from(c))
    }
}

/// Translates a class after its opening bracket.
///
/// `names_end` is the number of bytes from the pattern's last `:]` to its end, or `usize::MAX` if it has none. Once less
/// input remains, no `[:` can start a name such as `[:alpha:]`, so the search for its end is skipped.
pub(super) fn bracketed(input: &mut Scanner<'_>, names_end: usize) -> Result<String, String> {
    let negation = if input.skip("^") { "^" } else { "" };
    let mut members = String::new();
    // A closing bracket in the first position is a member.
    while members.is_empty() || !input.skip("]") {
        let class = input
            .attempt(|input| named(input, names_end))
            .or_else(|| input.attempt(escaped));
        members += &class.unwrap_or_else(|| range(input))?;
    }
    Ok(format!("[{negation}{members}]"))
}

/// Translates a class such as `[:alpha:]`, or returns `None` for another construct.
fn named(input: &mut Scanner<'_>, names_end: usize) -> Option<Result<String, String>> {
    if !input.skip("[:") || input.0.len() < names_end {
        return None;
    }

    let name = input.take_until(":]")?;
    let exists = ASCII_CLASSES.contains(&name.strip_prefix('^').unwrap_or(name));
    Some(if exists {
        Ok(format!("[:{name}:]"))
    } else {
        Err(format!("unknown character class {name:?}"))
    })
}

/// Translates `x-y` or a single character.
fn range(input: &mut Scanner<'_>) -> Result<String, String> {
    let first = character(input)?;
    if input.0.starts_with("-]") || !input.skip("-") {
        return Ok(literal(first));
    }

    match character(input)? {
        last if last < first => Err("a character range ends before it starts".to_owned()),
        last => Ok(format!("{}-{}", literal(first), literal(last))),
    }
}

/// Translates a class such as `\d` or `\pL`, or returns `None` for another construct.
pub(super) fn escaped(input: &mut Scanner<'_>) -> Option<Result<String, String>> {
    if !input.skip(r"\") {
        return None;
    }
    let letter = input.next_char()?;

    let negated = letter.is_ascii_uppercase();
    let members = match letter.to_ascii_lowercase() {
        'd' => "0-9",
        's' => r"\t\n\f\r ",
        'w' => "0-9A-Za-z_",
        'p' => return Some(property(input, negated)),
        _ => return None,
    };
    Some(Ok(format!("[{}{members}]", if negated { "^" } else { "" })))
}

/// Translates the name of a Unicode general category or script.
fn property(input: &mut Scanner<'_>, negated: bool) -> Result<String, String> {
    let written = match input.next_char().ok_or(UNCLOSED)? {
        '{' => input.take_until("}").ok_or(UNCLOSED)?.to_owned(),
        letter => letter.to_string(),
    };

    let name = written.strip_prefix('^').unwrap_or(&written);
    let escape = if negated == written.starts_with('^') {
        'p'
    } else {
        'P'
    };

    // The name is valid if the `regex` crate knows it as a general category or a script.
    let plain = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "_ -".contains(c));
    ["gc", "sc"]
        .into_iter()
        .map(|property| format!(r"\{escape}{{{property}={name}}}"))
        .find(|class| plain && ::regex::Regex::new(class).is_ok())
        .ok_or_else(|| format!("unknown character class {name:?}"))
}

/// Reads a literal or escaped character. Only a caller inside brackets can be at the end of the pattern.
pub(super) fn character(input: &mut Scanner<'_>) -> Result<char, String> {
    if !input.skip(r"\") {
        return Ok(input.next_char().ok_or(UNCLOSED)?);
    }

    let control = CONTROL_ESCAPES
        .iter()
        .find_map(|(letter, c)| input.skip(letter).then_some(*c));
    if let Some(c) = control.or_else(|| input.attempt(octal)) {
        return Ok(c);
    }

    match input.next_char().ok_or("trailing backslash")? {
        'x' => Ok(hexadecimal(input).ok_or("invalid hexadecimal escape")?),
        c if c.is_ascii() && !c.is_ascii_alphanumeric() => Ok(c),
        c => Err(format!("unknown escape character {c:?}")),
    }
}

/// Reads the digits of an octal escape: two or three digits, or a single 0. Any other single digit would be a
/// backreference, which RE2 does not support.
fn octal(input: &mut Scanner<'_>) -> Option<char> {
    fixed_width(input, 3, 8)
        .or_else(|| fixed_width(input, 2, 8))
        .or_else(|| input.skip("0").then_some('\0'))
}

fn hexadecimal(input: &mut Scanner<'_>) -> Option<char> {
    if input.skip("{") {
        code_point(input.take_until("}")?, 16)
    } else {
        fixed_width(input, 2, 16)
    }
}

fn fixed_width(input: &mut Scanner<'_>, width: usize, radix: u32) -> Option<char> {
    let (digits, rest) = input.0.split_at_checked(width)?;
    let c = code_point(digits, radix)?;
    input.0 = rest;
    Some(c)
}

fn code_point(digits: &str, radix: u32) -> Option<char> {
    // `from_str_radix` would accept a sign.
    if digits.starts_with('+') {
        return None;
    }
    char::from_u32(u32::from_str_radix(digits, radix).ok()?)
}
