//! The layout language of `formatdate`.

use super::rfc3339::{CivilTime, Time};
use crate::support::scan::Scanner;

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
    let mut output = String::with_capacity(layout.len());
    let mut scanner = Scanner(layout);
    let mut quoted = false;

    while let Some(first) = scanner.0.chars().next() {
        let run = scanner.take_while(|c| c == first);
        if first == '\'' {
            // Two quotes are one literal quote. A remaining one starts or ends the quoted text.
            output.push_str(&run[..run.len() / 2]);
            quoted ^= run.len() % 2 == 1;
        } else if quoted || !first.is_ascii_alphabetic() {
            output.push_str(run);
        } else {
            let text = format_verb(run, time, &civil).ok_or_else(|| {
                format!("unknown date format sequence {run:?}; enclose literal letters in single quotes")
            })?;
            output.push_str(&text);
        }
    }

    if quoted {
        return Err("the format has an unclosed single quote".to_owned());
    }
    Ok(output)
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
