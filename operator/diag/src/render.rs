//! Formats a diagnostic in Terraform's layout: summary, location, source lines, values and detail. Nothing is redacted
//! here.

use crate::{Diag, ReferencedValue, Severity, SourceRange, Sources, display_text};

const MAX_SNIPPET_LINES: usize = 10;

// The parameters of ANSI escape sequences.
const BOLD: &str = "1";
const RED: &str = "31";
const YELLOW: &str = "33";
const GRAY: &str = "90";

/// Whether text contains ANSI colors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// No escape sequences.
    Plain,
    /// ANSI colors, with the subject of a diagnostic underlined.
    Colour,
}

impl Style {
    fn paint(self, code: &str, text: &str) -> String {
        match self {
            Self::Plain => text.to_owned(),
            Self::Colour => format!("\u{1b}[{code}m{text}\u{1b}[0m"),
        }
    }
}

/// Renders a diagnostic in a frame, with a final newline. `block` is the header of the enclosing block, if it is known.
pub fn render(diag: &Diag, sources: &Sources, style: Style, block: Option<&str>) -> String {
    let (color, _) = color_and_label(diag.severity);
    let [top, side, bottom] = ["╷", "│", "╵"].map(|part| style.paint(color, part));
    let body = lines(diag, sources, style, block).join(&format!("\n{side} "));
    format!("{top}\n{side} {body}\n{bottom}\n")
}

/// Like [`render`], but in the format of Terraform's `-no-color`: an empty line, then the text without a frame.
pub fn render_unframed(diag: &Diag, sources: &Sources, block: Option<&str>) -> String {
    format!("\n{}\n", lines(diag, sources, Style::Plain, block).join("\n"))
}

fn color_and_label(severity: Severity) -> (&'static str, &'static str) {
    match severity {
        Severity::Error => (RED, "Error: "),
        Severity::Warning => (YELLOW, "Warning: "),
    }
}

fn lines(diag: &Diag, sources: &Sources, style: Style, block: Option<&str>) -> Vec<String> {
    let (color, label) = color_and_label(diag.severity);
    let mut lines = vec![style.paint(&format!("{BOLD};{color}"), label) + &style.paint(BOLD, &diag.summary)];

    let mut location = Vec::new();
    if let Some(address) = &diag.address {
        location.push(format!("  with {address},"));
    }
    location.extend(snippet(diag, sources, style, block).unwrap_or_default());
    let detail = diag.detail.trim_end().lines().map(str::to_owned).collect();

    for section in [location, detail] {
        if !section.is_empty() {
            lines.push(String::new());
            lines.extend(section);
        }
    }
    lines
}

/// The file position, up to ten source lines, and the values that the expression refers to.
fn snippet(diag: &Diag, sources: &Sources, style: Style, block: Option<&str>) -> Option<Vec<String>> {
    let span = diag.primary_span()?;
    let source = sources.get(span.file)?;
    let range = sources.resolve(span)?;

    // Use physical line numbers, because those in `range` also count escaped line breaks in JSON strings.
    let first = source.line_of(span.start as usize);
    let last = source
        .line_of(span.end as usize)
        .clamp(first, first + MAX_SNIPPET_LINES - 1);
    let block = block.map(|block| format!(", in {block}")).unwrap_or_default();
    let mut lines = vec![format!("  on {} line {first}{block}:", range.file)];
    for number in first..=last {
        let text = match style {
            Style::Colour => &underline(source.line(number), number, &range, source.line_starts()),
            Style::Plain => source.line(number),
        };
        lines.push(format!("{number:>4}: {}", display_text(text)));
    }

    let values = diag.values.as_deref().unwrap_or_default();
    if !values.is_empty() {
        lines.push(format!("    {}", style.paint(GRAY, "├────────────────")));
    }
    for ReferencedValue { name, is } in values {
        let side = style.paint(GRAY, "│");
        let name = style.paint(BOLD, name);
        lines.push(format!("    {side} {name} {}", display_text(is)));
    }
    Some(lines)
}

/// Underlines the part of `line` that is inside `range`. `number` is the line's 1-based number, and `starts` has the byte
/// offset of each line in the file.
fn underline(line: &str, number: usize, range: &SourceRange, starts: &[u32]) -> String {
    let base = starts.get(number - 1).map_or(0, |start| *start as usize);
    let from = range.start.byte.saturating_sub(base).min(line.len());
    let to = range.end.byte.saturating_sub(base).min(line.len()).max(from);
    match (line.get(..from), line.get(from..to), line.get(to..)) {
        (Some(before), Some(subject), Some(after)) if !subject.is_empty() => {
            format!("{before}\u{1b}[4m{subject}\u{1b}[0m{after}")
        }
        _ => line.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Span;

    #[test]
    fn shows_location_source_and_detail() {
        let mut sources = Sources::new();
        let file = sources.add("main.tf", "locals {\n  a = var.b\n}\n");
        let diag = Diag::error(
            "Reference to undeclared input variable",
            "Declare it with a variable block.",
        )
        .at(Span::new(file, 15, 20))
        .with_values(vec![ReferencedValue {
            name: "var.b".to_owned(),
            is: "is 3".to_owned(),
        }]);
        let text = render(&diag, &sources, Style::Plain, Some("locals"));
        assert_eq!(
            text,
            "╷\n│ Error: Reference to undeclared input variable\n│ \n│   on main.tf line 2, in locals:\n│    2:   a = var.b\n│     ├────────────────\n│     │ var.b is 3\n│ \n│ Declare it with a variable block.\n╵\n"
        );
    }

    #[test]
    fn unframed_text_starts_a_line_with_the_severity() {
        let text = |diag: Diag| render_unframed(&diag, &Sources::new(), None);
        assert_eq!(text(Diag::warning("Summary", "")), "\nWarning: Summary\n");
        assert_eq!(
            text(Diag::error("Summary", "One.\n\nTwo.\n").or_address("a.b")),
            "\nError: Summary\n\n  with a.b,\n\nOne.\n\nTwo.\n"
        );
    }
}
