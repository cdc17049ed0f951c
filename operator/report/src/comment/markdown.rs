//! Turns untrusted text into Markdown that the Git hosts display without interpreting it.
//!
//! The hosts find no mentions, references or links in code, so everything but plain words is put into a code span or a
//! fenced code block. A character that could end the span or block is written as `\uXXXX`, like a control character.
//! The usual alternative, a longer run of backticks as the delimiter, is not safe: older releases of GitLab find code
//! blocks with a regular expression instead of a parser.

use std::fmt::Display;

use ashlar_api::truncate_to;
use ashlar_api::{escape_controls, escape_line};

const MAX_NAME_CHARS: usize = 253;
const MAX_CODE_BYTES: usize = 500;
const MAX_PROSE_BYTES: usize = 1000;
/// The hosts link a word of this many hexadecimal digits to a commit.
const MIN_COMMIT_CHARS: usize = 7;

/// Replaces the characters that a Kubernetes name cannot have. The result is also safe in HTML and in a shell.
pub(super) fn plain_name(text: &str) -> String {
    let restrict = |character: char| match character {
        'a'..='z' | '0'..='9' | '-' | '.' => character,
        _ => '_',
    };
    text.chars().take(MAX_NAME_CHARS).map(restrict).collect()
}

/// A Kubernetes name as a code span.
pub(super) fn name(text: &str) -> String {
    code(&plain_name(text))
}

/// The start of a commit ID or a digest.
pub(super) fn short_hash(hash: &str) -> String {
    code(&format!("{:.12}", hash.strip_prefix("sha256:").unwrap_or(hash)))
}

/// A number with its noun, in the singular or the plural.
pub(super) fn count(number: impl Display, noun: &str) -> String {
    let number = number.to_string();
    format!("{number} {noun}{}", if number == "1" { "" } else { "s" })
}

/// Renders the first `limit` items, and counts the others.
pub(super) fn list<T>(items: &[T], limit: usize, render: impl Fn(&T) -> String) -> String {
    let shown = items
        .iter()
        .take(limit)
        .map(render)
        .collect::<Vec<_>>()
        .join(", ");
    match items.len().saturating_sub(limit) {
        0 => shown,
        others => format!("{shown} and {others} more"),
    }
}

/// A code span on one line, or nothing for blank text.
pub(super) fn code(text: &str) -> String {
    let text = escape_line(&truncate_to(text, MAX_CODE_BYTES)).replace('`', r"\u0060");
    match escape_comments(&text).trim() {
        "" => String::new(),
        text => format!("`{}`", truncate_to(text, MAX_CODE_BYTES)),
    }
}

/// Renders a message on one line, with everything but plain words in code spans. The caller must not put the result at
/// the start of a line, where text such as `1.` would begin a list.
pub(super) fn prose(text: &str) -> String {
    let text = truncate_to(text, MAX_PROSE_BYTES);
    let mut rest = text.trim();
    let mut words = Vec::new();
    while !rest.is_empty() {
        let (first, others) = rest.split_at(word_length(rest));
        words.push(word(first));
        rest = others.trim_start();
    }
    words.join(" ")
}

/// The length of the first word. A command, or text in backticks, counts as one word, so that it can be copied.
fn word_length(text: &str) -> usize {
    if text.starts_with("kubectl ") {
        return text.find(". ").map_or(text.len(), |end| end + 1);
    }

    let quoted_length = text.strip_prefix('`').and_then(|rest| rest.find('`'));
    let start = quoted_length.map_or(0, |length| length + "``".len());
    let length = text[start..].find(char::is_whitespace);
    length.map_or(text.len(), |length| start + length)
}

/// Puts a word into a code span, unless it is plain. Punctuation around the word stays outside the span.
fn word(text: &str) -> String {
    let rest = text.trim_start_matches('(');
    // In a word such as `f(x)`, the closing parenthesis is part of the word.
    let is_call = rest.contains('(');
    let core = rest.trim_end_matches(|last: char| ".,:;".contains(last) || (last == ')' && !is_call));
    if is_plain(core) {
        return text.to_owned();
    }

    let unquote = |quote: char| core.strip_prefix(quote)?.strip_suffix(quote);
    let span = code(unquote('`').or(unquote('"')).unwrap_or(core));
    let before = &text[..text.len() - rest.len()];
    let after = &rest[core.len()..];
    format!("{before}{span}{after}")
}

/// Whether a word is safe outside a code span, because no host turns it into a link.
///
/// A mixture of letters and digits is not plain, because it can be a reference such as `GH-1`. GitHub also links `www.`.
fn is_plain(word: &str) -> bool {
    let is_letters = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_alphabetic());
    let is_commit = word.len() >= MIN_COMMIT_CHARS && word.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_number = word.bytes().all(|byte| byte.is_ascii_digit());
    let is_link = word.to_ascii_lowercase().ends_with("www");
    (is_number || word.split(['-', '\'']).all(is_letters)) && !is_commit && !is_link
}

/// A table row. Pipes are escaped, because a pipe ends a cell even in a code span.
pub(super) fn row(cells: &[String]) -> String {
    let cells: Vec<_> = cells.iter().map(|cell| cell.replace('|', r"\u007c")).collect();
    format!("| {} |\n", cells.join(" | "))
}

/// A line of a code block, with its line feed.
///
/// GitLab runs a line that starts with a slash as a quick action, and also interprets other leading punctuation. A line
/// that starts with punctuation is therefore indented by a space, unless that character is a sign of the diff.
pub(super) fn fenced_line(line: &str) -> String {
    let mut line = escape_comments(&escape_controls(line));
    for (fence, escape) in [("```", r"\u0060"), ("~~~", r"\u007e")] {
        if line.trim_start().starts_with(fence) {
            line = line.replacen(&fence[..1], escape, 1);
        }
    }

    let is_markup = line.starts_with(|first: char| first.is_ascii_punctuation() && !"+-!.".contains(first));
    format!("{}{line}\n", if is_markup { " " } else { "" })
}

/// Escapes the start of HTML comments. The operator recognizes its own comment by an HTML comment, the marker, which
/// untrusted text must not be able to imitate.
fn escape_comments(text: &str) -> String {
    text.replace("<!--", r"\u003c!--")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_plain_words_are_outside_code_spans() {
        for (text, expected) in [
            ("It's read-only (since 2024).", "It's read-only (since 2024)."),
            ("Rule a/b matches c.d: no.", "Rule `a/b` matches `c.d`: no."),
            (
                "Ask @all about #1,\nGH-2 or www.",
                "Ask `@all` about `#1`, `GH-2` or `www`.",
            ),
            ("See defaced or 1234567", "See `defaced` or `1234567`"),
            ("Set `a = 1` in \"app\".", "Set `a = 1` in `app`."),
            (
                "Run: kubectl get -n a b. Then wait.",
                "Run: `kubectl get -n a b`. Then wait.",
            ),
            ("a`b [c](d) <!--", r"`a\u0060b` `[c](d)` `\u003c!--`"),
        ] {
            assert_eq!(prose(text), expected);
        }
    }

    #[test]
    fn a_fenced_line_neither_ends_the_fence_nor_runs_a_quick_action() {
        for (line, expected) in [
            ("/merge", " /merge\n"),
            ("\r/merge", " \\u000d/merge\n"),
            ("  ```", "  \\u0060``\n"),
            ("~~~", " \\u007e~~\n"),
            (">>>", " >>>\n"),
            ("-/+ resource", "-/+ resource\n"),
        ] {
            assert_eq!(fenced_line(line), expected);
        }
    }
}
