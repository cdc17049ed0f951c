//! Formats names, times and counts for people.

use std::fmt::{Debug, Display};

use jiff::Timestamp;

/// A run of at least this many hexadecimal digits is assumed to be a commit or a digest.
const MIN_HASH_DIGITS: usize = 40;
const SHORT_HASH_DIGITS: usize = 12;

/// Turns `AwaitingApproval` into `Awaiting approval`.
pub(crate) fn words(name: &str) -> String {
    let mut text = String::new();
    for character in name.chars() {
        let starts_word = character.is_ascii_uppercase() && !text.is_empty();
        if starts_word {
            text.extend([' ', character.to_ascii_lowercase()]);
        } else {
            text.push(character);
        }
    }
    text
}

/// The name of an enum's variant, as words.
pub(crate) fn variant(value: impl Debug) -> String {
    words(&format!("{value:?}"))
}

/// A number with its noun, such as `1 change` or `2 changes`.
pub(crate) fn count(number: impl Display, noun: &str) -> String {
    let number = number.to_string();
    format!("{number} {noun}{}", if number == "1" { "" } else { "s" })
}

/// Shortens a digest or commit to 12 digits, and drops the name of its algorithm. A Flux revision keeps its branch:
/// `main@sha1:0123456789abcdef` becomes `main@0123456789ab`.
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
    // Each piece is a run of hexadecimal digits, which may be empty, and the character that ends the run.
    for piece in message.split_inclusive(is_separator) {
        let (digits, separator) = piece.split_at(piece.find(is_separator).unwrap_or(piece.len()));
        text += if digits.len() < MIN_HASH_DIGITS {
            digits
        } else {
            &digits[..SHORT_HASH_DIGITS]
        };
        text += separator;
    }
    text
}

/// Indents JSON. Parsing and printing it also turns escapes such as `\u003c`, which Terraform writes for `<`, `>` and `&`,
/// back into characters. Numbers keep all their digits, and text that is not JSON is returned unchanged.
pub(crate) fn readable_json(json: &str) -> String {
    serde_json::from_str::<serde_json::Value>(json)
        .map_or_else(|_| json.to_owned(), |value| format!("{value:#}"))
}

/// Omits the members of a type's objects and tuples, because the value next to the type already shows them.
/// For example, `map(list(object({a=bool})))` becomes `map(list(object))`.
pub(crate) fn short_type(ty: &str) -> String {
    let Some((before_members, _)) = ty.split_once(['{', '[']) else {
        return ty.to_owned();
    };

    // In the example, this is `map(list(object`, which has two parentheses left to close.
    let outer = before_members.trim_end_matches('(');
    outer.to_owned() + &")".repeat(outer.matches('(').count())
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

/// Shortens text to at most `limit` characters, of which the last is then an ellipsis.
pub(crate) fn clip(text: &str, limit: usize) -> String {
    let is_too_long = text.chars().nth(limit).is_some();
    if is_too_long {
        text.chars().take(limit.saturating_sub(1)).chain(['…']).collect()
    } else {
        text.to_owned()
    }
}

/// Splits text at the places where a browser may wrap a long resource address: between a dot and a name, and before a
/// bracket. For example, `module.net.aws_vpc.main[0]` becomes `module.net.`, `aws_vpc.`, `main` and `[0]`.
///
/// There is no split after `module.` or in the domain of an email address, where it would look like the end of a sentence.
pub(crate) fn address_segments(text: &str) -> Vec<&str> {
    let mut segments = Vec::new();
    let mut start = 0;
    let mut is_in_email_domain = false;
    // Visit each pair of adjacent characters. `index` is the position between them.
    for (previous, (index, next)) in text.chars().zip(text.char_indices().skip(1)) {
        // A domain lasts from `@` to the next whitespace.
        is_in_email_domain = previous == '@' || (is_in_email_domain && !previous.is_whitespace());

        let starts_name = previous == '.' && (next.is_alphabetic() || next == '_');
        let may_wrap_at_dot = starts_name && !is_in_email_domain && !text[..index].ends_with("module.");
        if next == '[' || may_wrap_at_dot {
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
