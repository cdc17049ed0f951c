//! The layout language of `formatdate`.

use super::rfc3339::{CivilTime, Time};

/// The verbs that have a `strftime` equivalent.
const DIRECTIVES: &[(&str, &str)] = &[
    ("AA", "%p"),
    ("D", "%-d"),
    ("DD", "%d"),
    ("EEE", "%a"),
    ("EEEE", "%A"),
    ("H", "%-I"),
    ("HH", "%I"),
    ("M", "%-m"),
    ("MM", "%m"),
    ("MMM", "%b"),
    ("MMMM", "%B"),
    ("aa", "%P"),
    ("h", "%-H"),
    ("hh", "%H"),
    ("m", "%-M"),
    ("mm", "%M"),
    ("s", "%-S"),
    ("ss", "%S"),
];

pub(super) fn format(layout: &str, time: &Time) -> Result<String, String> {
    let civil = time.civil();
    let mut out = String::with_capacity(layout.len());
    let mut rest = layout;
    while let Some(first) = rest.chars().next() {
        if first == '\'' {
            rest = copy_quoted(&rest[1..], &mut out).ok_or("the format has an unclosed single quote")?;
        } else if first.is_ascii_alphabetic() {
            let count = rest.chars().take_while(|c| *c == first).count();
            let (verb, after) = rest.split_at(count);
            out.push_str(&format_verb(verb, time, &civil).ok_or_else(|| {
                format!("unknown date format sequence {verb:?}; enclose literal letters in single quotes")
            })?);
            rest = after;
        } else {
            out.push(first);
            rest = &rest[first.len_utf8()..];
        }
    }
    Ok(out)
}

/// Copies quoted text to `out`, starting after the opening quote, and returns the remaining layout. Two consecutive
/// quotes produce one, inside or outside quoted text.
fn copy_quoted<'a>(text: &'a str, out: &mut String) -> Option<&'a str> {
    if let Some(rest) = text.strip_prefix('\'') {
        out.push('\'');
        return Some(rest);
    }
    let mut text = text;
    loop {
        let (part, rest) = text.split_once('\'')?;
        out.push_str(part);
        match rest.strip_prefix('\'') {
            Some(rest) => {
                out.push('\'');
                text = rest;
            }
            None => return Some(rest),
        }
    }
}

fn format_verb(verb: &str, time: &Time, civil: &CivilTime) -> Option<String> {
    Some(match (verb, time.offset) {
        ("Z", 0) => "Z".to_owned(),
        ("ZZZ", 0) => "UTC".to_owned(),
        ("Z" | "ZZZZZ", _) => time.format_offset(":"),
        ("ZZZ" | "ZZZZ", _) => time.format_offset(""),
        ("YY", _) => format!("{:02}", civil.year % 100),
        ("YYYY", _) => format!("{:04}", civil.year),
        _ => {
            let (_, directive) = DIRECTIVES.iter().find(|(name, _)| *name == verb)?;
            civil.within_year.strftime(directive).to_string()
        }
    })
}
