//! A cursor for parsing format strings, regular expressions and replacement templates.

/// The text that has not been read yet. Copy the scanner to look ahead.
#[derive(Clone, Copy)]
pub(crate) struct Scanner<'a>(pub(crate) &'a str);

impl<'a> Scanner<'a> {
    pub(crate) fn next_char(&mut self) -> Option<char> {
        let c = self.0.chars().next()?;
        self.0 = &self.0[c.len_utf8()..];
        Some(c)
    }

    /// Skips `prefix`, and returns whether it was present.
    #[inline]
    pub(crate) fn skip(&mut self, prefix: &str) -> bool {
        let Some(rest) = self.0.strip_prefix(prefix) else {
            return false;
        };
        self.0 = rest;
        true
    }

    pub(crate) fn take_while(&mut self, accept: impl Fn(char) -> bool) -> &'a str {
        let end = self.0.find(|c| !accept(c)).unwrap_or(self.0.len());
        let (taken, rest) = self.0.split_at(end);
        self.0 = rest;
        taken
    }

    /// Returns the text before `delimiter` and skips both. Reads nothing if the delimiter is missing.
    pub(crate) fn take_until(&mut self, delimiter: &str) -> Option<&'a str> {
        let (taken, rest) = self.0.split_once(delimiter)?;
        self.0 = rest;
        Some(taken)
    }

    /// Reads a decimal number, which saturates on overflow.
    pub(crate) fn number(&mut self) -> Option<usize> {
        let digits = self.take_while(|c| c.is_ascii_digit());
        (!digits.is_empty()).then(|| digits.parse().unwrap_or(usize::MAX))
    }

    /// Like [`Scanner::number`], but a leading zero ends the number.
    pub(crate) fn unpadded_number(&mut self) -> Option<usize> {
        if self.skip("0") { Some(0) } else { self.number() }
    }

    /// Runs `parse`, and advances only if it succeeds.
    pub(crate) fn attempt<T>(&mut self, parse: impl FnOnce(&mut Self) -> Option<T>) -> Option<T> {
        let mut ahead = *self;
        let parsed = parse(&mut ahead)?;
        *self = ahead;
        Some(parsed)
    }
}
