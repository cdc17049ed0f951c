//! A CSV reader compatible with Go's `encoding/csv`. It rejects stray quotes, skips blank lines and normalizes line
//! endings to `\n`.

use std::{fmt, ops::Range};

/// A syntax error. The line and column count from 1.
#[derive(Debug, PartialEq)]
pub(super) struct CsvError {
    line: usize,
    column: usize,
    reason: &'static str,
}

impl fmt::Display for CsvError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}: {}", self.line, self.column, self.reason)
    }
}

/// Splits a text into records and fields at the delimiters outside quotes, then decodes each field. An error ends the
/// iteration.
pub(super) struct Records<'a> {
    text: &'a str,
    /// The byte range of the most recent record, including its line break.
    record: Range<usize>,
}

impl<'a> Records<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self { text, record: 0..0 }
    }

    /// The line on which the most recent record starts.
    pub(super) fn record_line(&self) -> usize {
        self.text[..self.record.start].split('\n').count()
    }

    fn error(&self, offset: usize, reason: &'static str) -> CsvError {
        let lines = self.text[..offset].rsplit('\n');
        CsvError {
            line: lines.clone().count(),
            column: lines.take(1).flat_map(str::chars).count() + 1,
            reason,
        }
    }

    fn fields(&self, record: &str) -> Result<Vec<String>, CsvError> {
        let record = record.strip_suffix('\n').unwrap_or(record);
        let record = record.strip_suffix('\r').unwrap_or(record);

        let mut start = self.record.start;
        let fields = record.split(outside_quotes(',')).map(|raw| {
            let field = decode(raw).map_err(|(offset, reason)| self.error(start + offset, reason));
            start += raw.len() + 1;
            field
        });
        fields.collect()
    }
}

impl Iterator for Records<'_> {
    type Item = Result<Vec<String>, CsvError>;

    fn next(&mut self) -> Option<Self::Item> {
        for record in self.text[self.record.end..].split_inclusive(outside_quotes('\n')) {
            self.record = self.record.end..self.record.end + record.len();
            if matches!(record, "\n" | "\r\n") {
                continue;
            }

            let fields = self.fields(record);
            if fields.is_err() {
                self.record.end = self.text.len();
            }
            return Some(fields);
        }
        None
    }
}

/// A pattern that matches `delimiter` after an even number of quotes.
fn outside_quotes(delimiter: char) -> impl FnMut(char) -> bool {
    let mut quoted = false;
    move |c| {
        quoted ^= c == '"';
        c == delimiter && !quoted
    }
}

/// Returns the content of a field, or an error with its byte offset in the field.
fn decode(raw: &str) -> Result<String, (usize, &'static str)> {
    match raw.split_once('"') {
        None => Ok(raw.to_owned()),
        // A doubled quote is an escaped quote. After each pair is replaced with two other bytes, the first remaining
        // quote is the closing one, and its offset is unchanged.
        Some(("", rest)) => match rest.replace("\"\"", "__").find('"') {
            Some(end) if end + 1 == rest.len() => Ok(rest[..end].replace("\"\"", "\"").replace("\r\n", "\n")),
            Some(end) => Err((
                end + 2,
                "expected a comma or a line break after the closing quote",
            )),
            None => Err((0, "a quoted field has no closing quote")),
        },
        Some(("\u{feff}", _)) => Err((0, "remove the byte order mark before the quoted field")),
        Some((before, _)) => Err((
            before.len(),
            "an unquoted field contains a quote; quote the whole field and double the inner quote",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, expected: &[&[&str]]) {
        let actual: Result<Vec<_>, _> = Records::new(text).collect();
        assert_eq!(actual.expect(text), expected, "{text:?}");
    }

    #[test]
    fn errors_have_a_line_and_column() {
        for (text, position) in [
            ("a\n\né,b\"", (3, 4)),
            ("a,\"b\r\nc\"d", (2, 3)),
            ("a,\"b\"\"\nc", (1, 3)),
            ("\u{feff}\"a\"", (1, 1)),
        ] {
            let error = Records::new(text).find_map(Result::err).expect(text);
            assert_eq!((error.line, error.column), position, "{text:?}");
        }
    }

    #[test]
    fn parsing_matches_go() {
        check("a,b\r\n1,2", &[&["a", "b"], &["1", "2"]]);
        check("\n\na\n\n,\n", &[&["a"], &["", ""]]);
        check("\"x\"\"y\",\"two\r\nlines\"\n", &[&["x\"y", "two\nlines"]]);
        check(" a , b \n", &[&[" a ", " b "]]);
        check("\"\"", &[&[""]]);
        for invalid in ["a\"b", "\"a\"b", "\"a", "\"a\n"] {
            assert!(
                Records::new(invalid).next().is_some_and(|record| record.is_err()),
                "{invalid:?}"
            );
        }
    }
}
