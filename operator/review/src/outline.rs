//! Recognizes the structure of an object's diff by its indentation.
//!
//! The input is the text that a plan prints for one object, and `facts` uses the result to find the changed attributes.
//! An *item* is one attribute, nested block or comment with all of its lines. A line's *sign* is its leading `+`, `-`
//! or `~`.
//!
//! User text is quoted, or indented within a heredoc, so it cannot imitate a marker or an attribute.

use crate::address::unquoted;

/// The indentation of each level of nesting.
pub(crate) const INDENT: usize = 4;
pub(crate) const UNKNOWN: &str = "(known after apply)";
/// Marks a change that forces a replacement.
const FORCES: &str = " # forces replacement";
/// The starts of the texts that stand for a value that is not shown.
const PLACEHOLDERS: [&str; 5] = [
    "(sensitive",
    "(write-only",
    "(nested too deeply",
    "(configuration hidden",
    "(the provider's schema",
];

pub(crate) struct Line<'a> {
    pub(crate) text: &'a str,
    /// `+`, `-`, `~` or a space.
    pub(crate) sign: char,
    /// The text after the indentation and the sign.
    pub(crate) content: &'a str,
    /// Whether it is the content or the end of a heredoc.
    continues_heredoc: bool,
    /// Whether it ends a value that is known only after the apply.
    is_unknown: bool,
    /// Whether it has the [`FORCES`] marker.
    pub(crate) forces: bool,
    /// Whether it has one of the [`PLACEHOLDERS`].
    pub(crate) is_masked: bool,
}

impl<'a> Line<'a> {
    /// Splits the text after its sign. The markers are not read yet.
    fn new(text: &'a str) -> Self {
        let trimmed = text.trim_ascii_start();
        let (sign, content) = match trimmed.as_bytes() {
            [sign @ (b'+' | b'-' | b'~'), b' ', ..] => (char::from(*sign), &trimmed[2..]),
            _ => (' ', trimmed),
        };
        Self {
            text,
            sign,
            content,
            continues_heredoc: false,
            is_unknown: false,
            forces: false,
            is_masked: false,
        }
    }

    /// Sets the flags from the content, which must not be the text of a heredoc.
    fn read_markers(&mut self) {
        // The tests with `contains` are fast, and rule out most lines.
        let content = self.content;
        if content.contains('#') {
            self.forces = unquoted(content, ' ').any(|index| content[index..].starts_with(FORCES));
        }
        if content.contains('(') {
            let is_placeholder = |index: usize| {
                PLACEHOLDERS
                    .iter()
                    .any(|start| content[index..].starts_with(start))
            };
            self.is_masked = unquoted(content, '(').any(is_placeholder);

            let value = self
                .without_marker()
                .trim_end_matches(',')
                .trim_end_matches(FORCES);
            self.is_unknown = value.ends_with(UNKNOWN);
        }
    }

    /// The content without a final [`FORCES`] marker.
    fn without_marker(&self) -> &'a str {
        self.content.strip_suffix(FORCES).unwrap_or(self.content)
    }

    fn opens_heredoc(&self) -> bool {
        self.without_marker().trim_end_matches('_').ends_with("<<-EOT")
    }

    /// The offset at which the content starts.
    pub(crate) fn column(&self) -> usize {
        self.text.len() - self.content.len()
    }

    /// The name of an attribute or a block, and the rest: `= 1`, `{` or `"label" {`.
    pub(crate) fn split_name(&self) -> (&'a str, &'a str) {
        let end = unquoted(self.content, ' ').next().unwrap_or(self.content.len());
        (&self.content[..end], self.content[end..].trim_start())
    }

    /// Whether the line belongs to a value that an earlier line opened: it is in a heredoc, or starts with a closing
    /// bracket.
    fn continues_value(&self) -> bool {
        self.continues_heredoc || self.content.starts_with(['}', ']', ')'])
    }

    /// Whether the line is a comment that counts unchanged parts, such as `# (3 unchanged attributes hidden)`.
    pub(crate) fn is_count(&self) -> bool {
        let count = self.content.strip_prefix("# (");
        count.is_some_and(|count| count.starts_with(|first: char| first.is_ascii_digit()))
    }
}

/// Splits a diff into lines, and omits the empty ones. An empty line of a heredoc is indented, so it remains.
pub(crate) fn lines(body: &str) -> Vec<Line<'_>> {
    let mut lines = Vec::new();
    // The column of the line that opened the current heredoc. Its text is indented further.
    let mut heredoc_column = None;

    for text in body.lines().filter(|text| !text.is_empty()) {
        let mut line = Line::new(text);
        line.continues_heredoc = heredoc_column.is_some();
        if heredoc_column.is_none_or(|column| line.column() <= column) {
            line.read_markers();
            heredoc_column = line.opens_heredoc().then(|| line.column());
        }
        lines.push(line);
    }
    lines
}

/// Splits the content of a container into its attributes, blocks and comments.
pub(crate) fn items<'l, 'a>(lines: &'l [Line<'a>]) -> Vec<&'l [Line<'a>]> {
    let column = lines.first().map_or(0, Line::column);
    let items = lines.chunk_by(|_, next| next.column() > column || next.continues_value());
    items.collect()
}

/// A key for comparing items that ignores the old value of anything that becomes unknown. The key is never displayed.
/// Returns `None` if the item has no unknown value.
///
/// For example, `~ id = "a" -> (known after apply)` and `~ id = "b" -> (known after apply)` give the same result.
pub(crate) fn outcome(item: &[Line]) -> Option<String> {
    if !item.iter().any(|line| line.is_unknown) {
        return None;
    }

    // The marker of an unknown value is on its last line, so the lines are read backward.
    let mut parts = Vec::new();
    let mut rest = item.iter().rev();
    while let Some(line) = rest.next() {
        if !line.is_unknown {
            parts.push(line.text.to_owned());
            continue;
        }

        // Skip the old value, up to the line that opens it.
        let opening = if line.continues_value() {
            rest.find(|earlier| earlier.column() <= line.column())?
        } else {
            line
        };
        let (name, value) = opening.split_name();
        // An element of a list has no name, so its first word is part of the old value.
        let has_name = value.starts_with("= ") || value.starts_with(UNKNOWN);
        let name = if has_name { name } else { "" };
        parts.push(format!("{name} {UNKNOWN} {}", opening.forces || line.forces));
    }
    Some(parts.join("\n"))
}
