//! Source files and byte ranges in them. Lines and columns are computed only for display.
//!
//! Behavior reference: HCL `pos_scanner.go`.

use std::sync::{Arc, OnceLock};

use unicode_segmentation::UnicodeSegmentation;

use crate::{encoding::length_in_file, json};

fn clamp(offset: usize) -> u32 {
    u32::try_from(offset).unwrap_or(u32::MAX)
}

/// Index of a file in its [`Sources`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FileId(pub u32);

/// A byte range `[start, end)` in one file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span {
    /// The file that contains the range.
    pub file: FileId,
    /// First byte.
    pub start: u32,
    /// First byte after the range; never before `start`.
    pub end: u32,
}

impl Span {
    /// Creates a span. It is empty if `end` is before `start`.
    pub fn new(file: FileId, start: usize, end: usize) -> Self {
        Self {
            file,
            start: clamp(start),
            end: clamp(end.max(start)),
        }
    }

    /// The smallest span that covers both, or `self` if they are in different files.
    #[must_use]
    pub fn to(self, other: Span) -> Span {
        if self.file != other.file {
            return self;
        }
        Span {
            file: self.file,
            start: self.start.min(other.start),
            end: self.end.max(other.end),
        }
    }

    /// The empty range at the end of this one.
    #[must_use]
    pub fn end_point(self) -> Span {
        Span {
            start: self.end,
            ..self
        }
    }
}

/// A position in a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LineColumn {
    /// Line, from 1.
    pub line: usize,
    /// Column in grapheme clusters, from 1.
    pub column: usize,
    /// Byte offset from the start of the file.
    pub byte: usize,
}

/// A span resolved to a file name, lines and columns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SourceRange {
    /// The name under which the file was added to [`Sources`].
    pub file: Arc<str>,
    /// The first position.
    pub start: LineColumn,
    /// The position after the range.
    pub end: LineColumn,
}

/// A source file.
#[derive(Clone, Debug)]
pub struct Source {
    /// The display name, relative to the root module.
    pub name: Arc<str>,
    /// The decoded content.
    pub text: Arc<str>,
    line_starts: Arc<[u32]>,
    /// See [`Self::set_column_breaks`]. Clones of the source share the offsets.
    column_breaks: Arc<OnceLock<Box<[u32]>>>,
}

impl Source {
    /// Sets the *column breaks*: the ascending byte offsets at which a token boundary splits a grapheme cluster. A cluster is
    /// normally one column, but HCL counts the columns of each token separately, so each break starts a new column.
    pub fn set_column_breaks(&self, column_breaks: Vec<u32>) {
        // A repeated call has the same offsets, because the text does not change.
        let _ = self.column_breaks.set(column_breaks.into_boxed_slice());
    }

    /// The byte offset at which each line starts.
    pub fn line_starts(&self) -> &[u32] {
        &self.line_starts
    }

    /// The text of 1-based `line` without its line break; empty beyond the end.
    pub fn line(&self, line: usize) -> &str {
        let Some(start) = line.checked_sub(1).and_then(|at| self.line_starts.get(at)) else {
            return "";
        };

        let end = self
            .line_starts
            .get(line)
            .map_or(self.text.len(), |next| *next as usize);
        self.text
            .get(*start as usize..end)
            .unwrap_or("")
            .trim_end_matches(['\n', '\r'])
    }

    /// Whether the file name ends in `.json`.
    pub fn is_json(&self) -> bool {
        self.name.ends_with(".json")
    }

    /// Converts an offset in the decoded text to an offset in the file. They differ after invalid UTF-8.
    pub fn byte_in_file(&self, byte: usize) -> usize {
        self.text.get(..byte).map_or(byte, length_in_file)
    }

    /// The 1-based line that contains a byte offset.
    pub fn line_of(&self, byte: usize) -> usize {
        self.line_starts
            .partition_point(|start| *start as usize <= byte)
            .max(1)
    }

    /// Computes the line and column that Terraform reports for a byte offset. An offset beyond the end or inside a
    /// character is moved back. See [`json`] for positions in JSON files.
    pub fn locate(&self, byte: usize) -> LineColumn {
        let mut byte = byte.min(self.text.len());
        let line = self.line_of(byte);
        let start = self.line_starts.get(line - 1).map_or(0, |start| *start as usize);
        if self.is_json() {
            let (extra_lines, column) = json::locate(self.text.get(start..).unwrap_or(""), byte - start);
            return LineColumn {
                line: line + extra_lines,
                column,
                byte,
            };
        }

        while !self.text.is_char_boundary(byte) {
            byte -= 1;
        }
        let mut rest = self.text.get(start..byte).unwrap_or("");
        // A byte order mark counts in offsets, but occupies no column.
        if line == 1 {
            rest = rest.strip_prefix('\u{feff}').unwrap_or(rest);
        }
        let column = 1 + self.count_columns(rest, byte);
        LineColumn { line, column, byte }
    }

    /// Counts the grapheme clusters of `text`, which ends at the byte offset `end`. No cluster spans a column break.
    fn count_columns(&self, text: &str, end: usize) -> usize {
        let breaks: &[u32] = self.column_breaks.get().map_or(&[], |breaks| breaks);
        let first = breaks.partition_point(|offset| *offset as usize <= end - text.len());

        let mut columns = 0;
        let mut rest = text;
        for offset in &breaks[first..] {
            let rest_start = end - rest.len();
            let length = (*offset as usize).checked_sub(rest_start);
            let Some((counted, after)) = length.and_then(|length| rest.split_at_checked(length)) else {
                break;
            };
            columns += counted.graphemes(true).count();
            rest = after;
        }
        columns + rest.graphemes(true).count()
    }
}

/// The source files of one run. Files are never removed, so a [`Span`] stays valid.
#[derive(Clone, Debug, Default)]
pub struct Sources {
    files: Vec<Source>,
}

impl Sources {
    /// Creates an empty set.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a file and returns its ID. Adding a name again creates a separate file.
    pub fn add(&mut self, name: impl Into<Arc<str>>, text: impl Into<Arc<str>>) -> FileId {
        let text: Arc<str> = text.into();
        let breaks = text.bytes().enumerate().filter(|(_, byte)| *byte == b'\n');
        let line_starts = std::iter::once(0)
            .chain(breaks.map(|(at, _)| clamp(at + 1)))
            .collect();

        self.files.push(Source {
            name: name.into(),
            text,
            line_starts,
            column_breaks: Arc::default(),
        });
        FileId(clamp(self.files.len() - 1))
    }

    /// The source with this id, if it was added here.
    pub fn get(&self, file: FileId) -> Option<&Source> {
        self.files.get(file.0 as usize)
    }

    /// All sources with their ids, in the order they were added.
    pub fn iter(&self) -> impl Iterator<Item = (FileId, &Source)> {
        (0..).map(FileId).zip(&self.files)
    }

    /// The text of a span, or `None` if the span is out of range.
    pub fn text(&self, span: Span) -> Option<&str> {
        self.get(span.file)?
            .text
            .get(span.start as usize..span.end as usize)
    }

    /// Resolves a span to lines and columns.
    pub fn resolve(&self, span: Span) -> Option<SourceRange> {
        let source = self.get(span.file)?;
        Some(SourceRange {
            file: source.name.clone(),
            start: source.locate(span.start as usize),
            end: source.locate(span.end as usize),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_column_break_splits_a_cluster() {
        let mut sources = Sources::new();
        let file = sources.add("a.tf", "a\n\"\u{301}x\"\n");
        let column = |sources: &Sources| sources.get(file).unwrap().locate(5).column;
        assert_eq!(column(&sources), 2);
        sources.get(file).unwrap().set_column_breaks(vec![3]);
        assert_eq!(column(&sources), 3);
    }

    #[test]
    fn columns_count_grapheme_clusters() {
        let mut sources = Sources::new();
        let file = sources.add("a.tf", "a\ne\u{301}x\n");
        let range = sources.resolve(Span::new(file, 5, 6)).unwrap();
        assert_eq!(
            (range.start.line, range.start.column, range.start.byte),
            (2, 2, 5)
        );
        assert_eq!(sources.get(file).unwrap().line(2), "e\u{301}x");
    }

    #[test]
    fn a_byte_order_mark_occupies_no_column() {
        let mut sources = Sources::new();
        let file = sources.add("a.tf", "\u{feff}ab");
        let range = sources.resolve(Span::new(file, 3, 4)).unwrap();
        assert_eq!((range.start.column, range.start.byte), (1, 3));
    }

    #[test]
    fn an_offset_beyond_the_end_is_moved_back() {
        let mut sources = Sources::new();
        let file = sources.add("a.tf", "ab");
        assert_eq!(sources.resolve(Span::new(file, 9, 12)).unwrap().end.column, 3);
    }
}
