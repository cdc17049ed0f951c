//! Passes the text of a plan to a sink, in pieces of whole lines.

/// A piece ends with the first line that reaches this size.
const PIECE_BYTES: usize = 64 << 10;

/// Buffers one piece. Every text that it receives must end with a newline.
pub(super) struct Writer<'s> {
    piece: String,
    sink: &'s mut dyn FnMut(&str),
}

impl<'s> Writer<'s> {
    pub(super) fn new(sink: &'s mut dyn FnMut(&str)) -> Self {
        Self {
            piece: String::new(),
            sink,
        }
    }

    pub(super) fn lines(&mut self, text: &str) {
        for line in text.split_inclusive('\n') {
            self.piece.push_str(line);
            if self.piece.len() >= PIECE_BYTES {
                self.flush();
            }
        }
    }

    /// Writes a blank line and `text`, to which it adds the final newline.
    pub(super) fn paragraph(&mut self, text: &str) {
        self.lines(&format!("\n{text}\n"));
    }

    /// Writes a title as a paragraph, and then the items. Without items, writes nothing and returns false.
    pub(super) fn section(&mut self, title: &str, items: impl Iterator<Item = String>) -> bool {
        let mut items = items.peekable();
        let has_items = items.peek().is_some();
        if has_items {
            self.paragraph(title);
            items.for_each(|item| self.lines(&item));
        }
        has_items
    }

    pub(super) fn flush(&mut self) {
        if !self.piece.is_empty() {
            (self.sink)(&self.piece);
            self.piece.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_text_is_split_between_lines() {
        let text = "123456789\n".repeat(20_000);
        let mut pieces = Vec::new();
        let mut sink = |piece: &str| pieces.push(piece.to_owned());
        let mut out = Writer::new(&mut sink);
        out.lines(&text);
        out.flush();
        out.flush();
        assert_eq!(
            Vec::from_iter(pieces.iter().map(String::len)),
            [65_540, 65_540, 65_540, 3_380]
        );
        assert!(pieces.concat() == text);
    }
}
