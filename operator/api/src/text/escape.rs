//! Makes user text safe to print.

/// Escapes the characters that could hide or reorder text in a terminal. Valid JSON keeps its meaning.
pub fn escape_controls(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        let is_control = character.is_control() && !matches!(character, '\n' | '\t');
        if is_control || affects_layout(character) {
            escaped += &format!("\\u{:04x}", u32::from(character));
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// Whether the character changes the direction of text, or is Unicode's line or paragraph separator.
fn affects_layout(character: char) -> bool {
    matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Like [`escape_controls`], but also escapes line feeds and tabs, so that the text cannot imitate another line or column.
pub fn escape_line(text: &str) -> String {
    escape_controls(text)
        .replace('\n', "\\u000a")
        .replace('\t', "\\u0009")
}

/// Like [`escape_line`], for sentences that a user wrote: line breaks and tabs become spaces.
pub fn escape_prose(text: &str) -> String {
    let lines: Vec<_> = text
        .lines()
        .map(str::trim_ascii)
        .filter(|line| !line.is_empty())
        .collect();
    escape_controls(&lines.join(" ").replace('\t', " "))
}

/// Like [`escape_controls`], but also indents every line after the first, so that the text cannot start a line of its own.
///
/// Use it for a message that may span lines, after a prefix that is not user text.
pub fn escape_message(text: &str) -> String {
    escape_controls(text.trim_end_matches('\n')).replace('\n', "\n  ")
}

/// Shortens a text to `max_bytes`, including the ellipsis that marks the cut.
pub fn truncate_to(text: &str, max_bytes: usize) -> String {
    if text.len() <= max_bytes {
        return text.to_owned();
    }
    let end = text.floor_char_boundary(max_bytes - '…'.len_utf8());
    format!("{}…", &text[..end])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prose_becomes_one_line() {
        assert_eq!(escape_prose("No.\r\n\n  Ask\tme.\u{1b}\n"), r"No. Ask me.\u001b");
    }

    #[test]
    fn a_message_cannot_start_a_line() {
        for (text, expected) in [
            ("No.\nSucceeded.\nEnd.\n", "No.\n  Succeeded.\n  End."),
            ("\nSucceeded.", "\n  Succeeded."),
            ("a\rb\u{b}c\u{85}d\u{2028}e", r"a\u000db\u000bc\u0085d\u2028e"),
            ("a\n\u{1b}[2Db", "a\n  \\u001b[2Db"),
        ] {
            assert_eq!(escape_message(text), expected);
        }
    }
}
