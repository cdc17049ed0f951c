//! Quotes source lines without their literal values, for readers who may not see the source.

use std::ops::RangeInclusive;

use ashlar_diag::Source;

use crate::{
    lexer::{StartMode, tokens},
    token::{Kind, Token},
};

const MASK: &str = "…";
/// The length from which a number is masked. A shorter number is usually an index, a count or a port.
const MIN_MASKED_DIGITS: usize = 4;

/// Returns the 1-based `lines` of a file in native syntax, without comments. The text of strings and heredocs, and long
/// numbers, are masked unless `is_public` accepts them. Block labels are retained.
///
/// The file must parse. After a stray quote, the text of a string would count as code.
pub fn masked_lines(
    source: &Source,
    lines: RangeInclusive<usize>,
    is_public: impl Fn(&str) -> bool,
) -> Vec<String> {
    let offset = |index: usize| {
        source
            .line_starts()
            .get(index)
            .map_or(source.text.len(), |start| *start as usize)
    };
    let start = offset(lines.start().saturating_sub(1));
    let end = offset(*lines.end());
    let tokens = tokens(&source.text, StartMode::Code);

    // `text` has the source up to the offset `copied`, with its replacements.
    let mut text = String::new();
    let mut copied = start;
    for line in tokens.split_inclusive(|token| token.kind == Kind::Newline) {
        let header_length = block_header_length(line);
        for (index, token) in line.iter().enumerate() {
            let range = (token.start as usize).max(start)..(token.end as usize).min(end);
            // The range is empty for a token outside the requested lines.
            if range.is_empty() {
                continue;
            }
            let Some(lexeme) = source.text.get(range.clone()) else {
                continue;
            };

            let replacement = match token.kind {
                // A line comment is part of its line break.
                Kind::Comment | Kind::Newline => "",
                Kind::QuotedText if index < header_length => continue,
                Kind::Number if lexeme.len() < MIN_MASKED_DIGITS => continue,
                Kind::QuotedText | Kind::PlainText | Kind::Number if !is_public(lexeme.trim()) => MASK,
                _ => continue,
            };

            text.push_str(source.text.get(copied..range.start).unwrap_or_default());
            push_replaced(&mut text, lexeme, replacement);
            copied = range.end;
        }
    }

    text.push_str(source.text.get(copied..end).unwrap_or_default());
    text.lines().map(|line| line.trim_end().to_owned()).collect()
}

/// Replaces each non-blank line of a token, and retains its line breaks. Adjacent masks are merged.
fn push_replaced(text: &mut String, lexeme: &str, replacement: &str) {
    for line in lexeme.split_inclusive('\n') {
        if !line.trim().is_empty() && !text.ends_with(MASK) {
            text.push_str(replacement);
        }
        if line.ends_with('\n') {
            text.push('\n');
        }
    }
}

/// The number of tokens in the block type and labels that begin a line.
fn block_header_length(line: &[Token]) -> usize {
    let is_label = |token: &&Token| {
        matches!(
            token.kind,
            Kind::Ident | Kind::OpenQuote | Kind::QuotedText | Kind::CloseQuote
        )
    };
    let length = line.iter().take_while(is_label).count();

    let kind_at = |index: usize| line.get(index).map(|token| token.kind);
    match (kind_at(0), kind_at(length)) {
        (Some(Kind::Ident), Some(Kind::OpenBrace)) => length,
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;

    use super::*;

    #[test]
    fn literals_and_comments_are_hidden() {
        let text = "resource \"a\" \"b\" {\n  key = \"k3y-${var.c[0]}\" # was hunter2\n  pin = 123456\n  /* x\n y */\n  doc = <<E\nprivate\nE\n  zone = \"west\"\n}\nd \"e\" { f = \"g\\n$${h\" }\n";
        let mut sources = Sources::new();
        let file = sources.add("main.tf", text);
        let lines = |range| masked_lines(sources.get(file).unwrap(), range, |text| text == "west").join("\n");
        assert_eq!(
            lines(1..=20),
            "resource \"a\" \"b\" {\n  key = \"…${var.c[0]}\"\n  pin = …\n\n\n  doc = <<E\n…\nE\n  zone = \"west\"\n}\nd \"e\" { f = \"…\" }"
        );
        assert_eq!(lines(7..=7), "…");
        assert_eq!(lines(30..=31), "");
    }
}
