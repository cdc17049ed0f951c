//! Maps offsets in parsed text to spans in its file. They differ if the text is the contents of a JSON string.
//!
//! The parser reads such a string after its escapes are decoded, but diagnostics must point into the file. In `"a\nb"`,
//! `b` is at offset 2 of the decoded text, and at offset 3 after the opening quote in the file.

use ashlar_diag::{FileId, Span, json::Escape};

/// The location of the parsed text in its file.
#[derive(Clone, Copy)]
pub(crate) struct Origin<'t> {
    file: FileId,
    /// The offset of the text in the file.
    start: u32,
    /// The escape sequences that were decoded in the text, in order.
    escapes: &'t [Escape],
    /// The parsed text, which is needed to move each position back by one character. Only
    /// [`Self::counted_from_quote`] sets it.
    shifted_text: Option<&'t str>,
}

impl<'t> Origin<'t> {
    /// The origin of a whole file.
    pub(crate) fn file(file: FileId) -> Self {
        Self::string(file, 0, &[])
    }

    /// The origin of a JSON string's contents. `start` is the offset after the opening quote.
    pub(crate) fn string(file: FileId, start: u32, escapes: &'t [Escape]) -> Self {
        Self {
            file,
            start,
            escapes,
            shifted_text: None,
        }
    }

    /// Counts positions from the opening quote, so that each is reported one character too early. This matches the
    /// positions that HCL reports for a reference or type in a JSON string.
    pub(crate) fn counted_from_quote(self, text: &'t str) -> Self {
        Self {
            shifted_text: Some(text),
            ..self
        }
    }

    fn file_offset(&self, mut offset: u32) -> u32 {
        if let Some(text) = self.shifted_text {
            let previous_char = text
                .get(..offset as usize)
                .and_then(|before| before.char_indices().next_back());
            match previous_char {
                Some((index, _)) => offset = u32::try_from(index).unwrap_or(offset),
                None => return self.start.saturating_sub(1),
            }
        }

        // Each escape is longer in the file than in the text. An escape's `shift` is the sum of those differences
        // for it and all earlier escapes.
        let preceding = self.escapes.partition_point(|escape| escape.end <= offset);
        let last = preceding.checked_sub(1).and_then(|last| self.escapes.get(last));
        offset
            .saturating_add(self.start)
            .saturating_add(last.map_or(0, |escape| escape.shift))
    }

    /// Converts a range of the text to a span in the file.
    #[inline]
    pub(crate) fn span(&self, start: u32, end: u32) -> Span {
        Span {
            file: self.file,
            start: self.file_offset(start),
            end: self.file_offset(end),
        }
    }
}
