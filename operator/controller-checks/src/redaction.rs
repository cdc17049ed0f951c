//! Turns the log of a check's tool, such as a scanner, into plain text of limited size. The values of the Secrets that
//! the check uses are redacted. Pure.
//!
//! The Workspace's secrets need no redaction here, because the tool never receives them.

use std::collections::BTreeSet;

use aho_corasick::AhoCorasick;
use ashlar_api::escape_controls;
use ashlar_controller_model::reporting::message::REDACTED;
use base64::{Engine, prelude::BASE64_STANDARD_NO_PAD};

pub(crate) const MAX_OUTPUT_BYTES: usize = 64 << 10;
const TRUNCATED: &str = "\n(The output is truncated at 64 KiB.)\n";
/// Shorter values are not redacted, because they occur in almost any text.
const MIN_SECRET_BYTES: usize = 4;
/// A shorter part of an encoded secret would match unrelated text.
const MIN_EMBEDDED_BYTES: usize = 6;
const ESCAPE: char = '\u{1b}';
const BELL: char = '\u{7}';

/// Converts a log to the text that is published. A log of more than [`MAX_OUTPUT_BYTES`] gets a notice
/// that it is truncated.
pub(crate) fn output(log: &[u8], secrets: &BTreeSet<Vec<u8>>) -> String {
    let text = plain_text(log);
    // A truncated log can end within a multibyte character of a secret, which decodes to a replacement character.
    // Remove that character, so that the text ends with the start of the secret and `redact` recognizes it.
    let text = text.trim_end_matches(char::REPLACEMENT_CHARACTER);
    let mut text = escape_controls(&redact(text, secrets));

    if log.len().max(text.len()) > MAX_OUTPUT_BYTES {
        text.truncate(text.floor_char_boundary(MAX_OUTPUT_BYTES - TRUNCATED.len()));
        text += TRUNCATED;
    }
    text
}

/// Replaces the secrets, even if they overlap, are wrapped, or are cut off by the size limit or by log rotation.
pub(crate) fn redact(text: &str, secrets: &BTreeSet<Vec<u8>>) -> String {
    let patterns: BTreeSet<_> = secrets.iter().flat_map(|secret| forms(secret)).collect();
    let Some(ends) = match_ends(text.replace('\n', "").as_bytes(), &patterns) else {
        return REDACTED.to_owned();
    };

    // `offset` and `hidden_until` are positions in the text without its line breaks, as are the indexes of `ends`.
    let mut offset = 0;
    let mut hidden_until = 0;
    let mut redacted = String::new();
    for character in text.chars() {
        let is_break = character == '\n';
        if !is_break && ends[offset] > hidden_until {
            // A match that overlaps the previous one only extends its placeholder.
            if offset >= hidden_until {
                redacted += REDACTED;
            }
            hidden_until = ends[offset];
        }

        if offset >= hidden_until {
            redacted.push(character);
        }
        if !is_break {
            offset += character.len_utf8();
        }
    }
    redacted
}

/// For each offset, the end of the longest match that starts there, or 0. Returns `None` if the search is impossible.
fn match_ends(text: &[u8], patterns: &BTreeSet<String>) -> Option<Vec<usize>> {
    let mut ends = vec![0; text.len()];
    let automaton = AhoCorasick::new(patterns.iter().filter(|pattern| pattern.len() <= text.len())).ok()?;
    for occurrence in automaton.find_overlapping_iter(text) {
        ends[occurrence.start()] = occurrence.end().max(ends[occurrence.start()]);
    }

    // The text can end with the beginning of a secret, or begin with the end of one.
    for pattern in patterns.iter().map(String::as_bytes) {
        let lengths = || (MIN_SECRET_BYTES..=pattern.len().min(text.len())).rev();
        if let Some(length) = lengths().find(|length| text.ends_with(&pattern[..*length])) {
            ends[text.len() - length] = text.len();
        }
        if let Some(length) = lengths().find(|length| pattern.ends_with(&text[..*length])) {
            ends[0] = length.max(ends[0]);
        }
    }
    Some(ends)
}

/// The texts that reveal a secret, without line breaks.
fn forms(secret: &[u8]) -> Vec<String> {
    let text = plain_text(secret);
    let mut forms = ashlar_runner::secret_forms(&String::from_utf8_lossy(secret));
    forms.extend(
        text.lines()
            .chain([text.as_str()])
            .map(|line| line.trim().to_owned()),
    );

    // `secret_forms` does not cover the encodings of binary and long values.
    if secret.len() >= MIN_SECRET_BYTES {
        forms.push(BASE64_STANDARD_NO_PAD.encode(secret));
        // Inside a longer text, base64 encodes the secret in groups of three bytes that can start at any of three offsets.
        let groups = (0..3).map(|offset| secret[offset..].as_chunks::<3>().0.as_flattened());
        let groups = groups.filter(|bytes| bytes.len() >= MIN_EMBEDDED_BYTES);
        forms.extend(groups.map(|bytes| BASE64_STANDARD_NO_PAD.encode(bytes)));
    }

    let forms = forms.iter().map(|form| form.replace(['\r', '\n'], ""));
    forms.filter(|form| form.len() >= MIN_SECRET_BYTES).collect()
}

/// Decodes a log, and removes the terminal's escape sequences, which could otherwise split a secret.
fn plain_text(bytes: &[u8]) -> String {
    let decoded = String::from_utf8_lossy(bytes)
        .replace("\r\n", "\n")
        .replace('\r', "\n");
    let mut pieces = decoded.split(ESCAPE);
    let first = pieces.next();
    first.into_iter().chain(pieces.map(after_sequence)).collect()
}

/// Skips the rest of a sequence whose escape character precedes `text`.
fn after_sequence(text: &str) -> &str {
    // An operating system command, such as a link, ends with a bell or with another sequence.
    if text.starts_with(']') {
        return text
            .find([BELL, '\n'])
            .map_or("", |end| text[end..].trim_start_matches(BELL));
    }

    // Any other sequence has parameter and intermediate bytes in these ranges, and then one final byte.
    let rest = match text.strip_prefix('[') {
        Some(parameters) => parameters.trim_start_matches(|character: char| (' '..='?').contains(&character)),
        None => text.trim_start_matches(|character: char| (' '..='/').contains(&character)),
    };
    rest.strip_prefix(|character: char| character.is_ascii_graphic())
        .unwrap_or(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn clean(log: impl AsRef<[u8]>, secrets: &[&str]) -> String {
        let secrets = secrets.iter().map(|secret| secret.as_bytes().to_vec()).collect();
        output(log.as_ref(), &secrets).replace(REDACTED, "#")
    }

    #[test]
    fn output_is_plain_text() {
        assert_eq!(
            clean(b"\x1b[1;31mFAIL\x1b(B\x1b[m \xff\0\r\n", &[]),
            "FAIL \u{fffd}\\u0000\n"
        );
        assert_eq!(
            clean("\x1b]8;;http://a\x1b\\link\x1b]8;;\x07.\x1b[", &[]),
            "link."
        );
        assert_eq!(clean("", &["hunter22"]), "");
    }

    #[test]
    fn every_form_of_a_secret_is_redacted() {
        let secrets = [
            "hunter22\n",
            "r22-é-overlap",
            "first line\r\nsecond line",
            r#"{"token": "t0k3n"}"#,
        ];
        for (log, expected) in [
            ("é hunter22\nb\n", "é #\nb\n"),
            ("a hun\x1b[1mter22 b", "a # b"),
            ("a hunter22-é-overlap b", "a # b"),
            ("1: first line\n2: second line\n", "1: #\n2: #\n"),
            ("a aHVudG\nVyMjI= b", "a #= b"),
            ("Bearer t0k3n.", "Bearer #."),
            ("ter22 and hunte", "# and #"),
        ] {
            assert_eq!(clean(log, &secrets), expected);
        }
        assert_eq!(clean(b"a r22-\xc3", &secrets), "a #");
        assert_eq!(
            output(b"a /////w==", &[vec![255; 4]].into()),
            format!("a {REDACTED}==")
        );
    }

    #[test]
    fn output_is_bounded_whether_redaction_shortens_or_lengthens_it() {
        for secret in ["CANARY", "CANARY-that-is-longer-than-its-replacement"] {
            let log = format!("{secret} ").repeat(10_000);
            let text = output(
                &log.as_bytes()[..=MAX_OUTPUT_BYTES],
                &[secret.as_bytes().to_vec()].into(),
            );
            assert!(text.len() <= MAX_OUTPUT_BYTES && text.ends_with(TRUNCATED) && !text.contains("CANA"));
        }
    }
}
