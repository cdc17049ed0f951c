//! Formats names, times and counts for people.

use std::fmt::{Debug, Display};

use jiff::Timestamp;

/// A hexadecimal number with this many digits is taken for a commit or a digest.
const MIN_HASH_DIGITS: usize = 40;
const SHORT_HASH_DIGITS: usize = 12;

/// Turns `AwaitingApproval` into `Awaiting approval`.
pub(crate) fn words(name: &str) -> String {
    let mut text = String::new();
    for character in name.chars() {
        match character.is_ascii_uppercase() && !text.is_empty() {
            true => text.extend([' ', character.to_ascii_lowercase()]),
            false => text.push(character),
        }
    }
    text
}

/// The name of an enum's variant, as words.
pub(crate) fn variant(value: impl Debug) -> String {
    words(&format!("{value:?}"))
}

pub(crate) fn count(number: impl Display, noun: &str) -> String {
    let number = number.to_string();
    format!("{number} {noun}{}", if number == "1" { "" } else { "s" })
}

/// The start of a digest or commit. A Flux revision keeps its branch.
pub(crate) fn short_hash(text: &str) -> String {
    let (prefix, hash) = text.rsplit_once(':').unwrap_or(("", text));
    match prefix.split_once('@') {
        Some((branch, _)) => format!("{branch}@{hash:.SHORT_HASH_DIGITS$}"),
        None => format!("{hash:.SHORT_HASH_DIGITS$}"),
    }
}

/// Shortens the digests and commits in a message.
pub(crate) fn with_short_hashes(message: &str) -> String {
    let is_separator = |character: char| !character.is_ascii_hexdigit();

    let mut text = String::new();
    for run in message.split_inclusive(is_separator) {
        let (digits, separator) = run.split_at(run.find(is_separator).unwrap_or(run.len()));
        text += if digits.len() < MIN_HASH_DIGITS {
            digits
        } else {
            &digits[..SHORT_HASH_DIGITS]
        };
        text += separator;
    }
    text
}

/// Indents JSON, and removes Terraform's escapes for `<`, `>` and `&`. Numbers keep all their digits.
pub(crate) fn readable_json(json: &str) -> String {
    serde_json::from_str::<serde_json::Value>(json)
        .map_or_else(|_| json.to_owned(), |value| format!("{value:#}"))
}

/// A type without the members of its objects and tuples, which the value shows.
pub(crate) fn short_type(ty: &str) -> String {
    match ty.split_once(['{', '[']) {
        Some((start, _)) => {
            let start = start.trim_end_matches('(');
            start.to_owned() + &")".repeat(start.matches('(').count())
        }
        None => ty.to_owned(),
    }
}

pub(crate) fn time(time: &Timestamp) -> String {
    time.strftime("%Y-%m-%d %H:%M UTC").to_string()
}

pub(crate) fn duration(millis: i64) -> String {
    match millis {
        ..1000 => format!("{} ms", millis.max(0)),
        1000..60_000 => format!("{:.1} s", millis as f64 / 1000.0),
        60_000..3_600_000 => format!("{} min {} s", millis / 60_000, millis / 1000 % 60),
        _ => format!("{} h {} min", millis / 3_600_000, millis / 60_000 % 60),
    }
}

/// Shortens text to `limit` characters.
pub(crate) fn clip(text: &str, limit: usize) -> String {
    match text.chars().nth(limit) {
        Some(_) => text.chars().take(limit.saturating_sub(1)).chain(['…']).collect(),
        None => text.to_owned(),
    }
}

/// Splits text where an address may wrap: between a dot and a name, and before a bracket. A break after `module.` or
/// within an email address would look like the end of a sentence.
pub(crate) fn address_segments(text: &str) -> Vec<&str> {
    let mut segments = Vec::new();
    let mut start = 0;
    let mut is_email = false;
    for (previous, (index, next)) in text.chars().zip(text.char_indices().skip(1)) {
        is_email = previous == '@' || (is_email && !previous.is_whitespace());
        let starts_name = previous == '.' && (next.is_alphabetic() || next == '_');
        if next == '[' || (starts_name && !is_email && !text[..index].ends_with("module.")) {
            segments.push(&text[start..index]);
            start = index;
        }
    }
    segments.push(&text[start..]);
    segments
}

#[cfg(test)]
mod tests {
    use askama::Template;

    use super::*;
    use crate::model::text;

    #[test]
    fn an_address_wraps_after_dots_and_before_brackets() {
        for expected in [
            "",
            "[",
            "module.é|[0].|a_b.|_c",
            "alice@example.com rejected a.|b",
            "a.|b|[10.0.0.1] took 1.5 s. Done.",
        ] {
            assert_eq!(address_segments(&expected.replace('|', "")).join("|"), expected);
        }
    }

    #[test]
    fn wrapped_text_is_escaped_and_retains_its_spaces() {
        #[derive(Template)]
        #[template(
            ext = "html",
            source = r#"{% import "parts.html" as parts -%}
                {% call parts::breakable(value) %}{% endcall %}{% call parts::shell(value) %}{% endcall %}"#
        )]
        struct Page {
            value: &'static str,
        }
        assert_eq!(
            Page { value: "--a  b.c<" }.render().unwrap(),
            r#"--a  b.<wbr>c&#60;<pre class="command"><span>--a</span> <span></span> <span>b.c&#60;</span></pre>"#
        );
    }

    #[test]
    fn values_are_readable() {
        assert_eq!(words("AwaitingApproval"), "Awaiting approval");
        assert_eq!(short_hash("main@sha1:0123456789abcdef"), "main@0123456789ab");
        assert_eq!(
            [5, 1500, 61_000, 3_660_000].map(duration),
            ["5 ms", "1.5 s", "1 min 1 s", "1 h 1 min"]
        );
        assert_eq!([clip("ééé", 3), clip("éééé", 3)], ["ééé", "éé…"]);
    }

    #[test]
    fn an_object_output_is_indented_and_has_a_short_type() {
        assert_eq!(
            readable_json(r#"{"a":123456789012345678901234567890}"#),
            "{\n  \"a\": 123456789012345678901234567890\n}"
        );
        assert_eq!(
            ["map(list(object({a=bool})))", "tuple([bool])", "set(string)"].map(short_type),
            ["map(list(object))", "tuple", "set(string)"]
        );
    }

    #[test]
    fn hashes_and_escapes_are_made_readable() {
        let message = format!("Applied sha256:{}. A faded café", "0f".repeat(32));
        assert_eq!(
            with_short_hashes(&message),
            "Applied sha256:0f0f0f0f0f0f. A faded café"
        );
        assert_eq!(
            readable_json(r#""\u003c \\u003c \\\u0026""#),
            r#""< \\u003c \\&""#
        );
    }
}
