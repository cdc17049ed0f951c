//! Divides the lines of a diff into parts that have a color. No text is changed, and the content of a string is never styled as
//! a marker.

/// These limits bound the size of a page.
const MAX_BYTES: usize = 24 << 10;
const MAX_LINES: usize = 400;
const MAX_PARTS: usize = 12;
/// The width of a sign such as `+`, with the space after it.
const SIGN_WIDTH: usize = 2;
/// Each phrase that is highlighted, with its CSS class.
const PHRASES: [(&str, &str); 5] = [
    ("# forces replacement", "forces"),
    ("(known after apply)", "placeholder"),
    ("(sensitive value)", "placeholder"),
    ("(write-only attribute)", "placeholder"),
    (" -> ", "arrow"),
];

/// The start of a diff, within [`MAX_BYTES`] and [`MAX_LINES`].
pub(crate) struct Excerpt<'a> {
    pub(crate) lines: Vec<Line<'a>>,
    /// Whether any text is omitted.
    pub(crate) is_cut: bool,
}

pub(crate) struct Line<'a> {
    /// A CSS class, which may be empty.
    pub(crate) class: &'static str,
    /// Each text with its CSS class.
    pub(crate) parts: Vec<(&'a str, &'static str)>,
}

pub(crate) fn excerpt(text: &str) -> Excerpt<'_> {
    let mut all = text[..text.floor_char_boundary(MAX_BYTES)].lines();
    let mut heredoc = None;
    Excerpt {
        lines: all
            .by_ref()
            .take(MAX_LINES)
            .map(|text| line(text, &mut heredoc))
            .collect(),
        is_cut: all.next().is_some() || text.len() > MAX_BYTES,
    }
}

/// Styles one line by its *sign*, which is the `+`, `-` or `~` that starts it.
///
/// `heredoc` carries state between lines: inside a heredoc, it is the column of that attribute's name. A real sign is then
/// two columns further right, and a `+` or `-` anywhere else is part of the string.
fn line<'a>(text: &'a str, heredoc: &mut Option<usize>) -> Line<'a> {
    let indent = text.len() - text.trim_start_matches(' ').len();
    let sign = text[indent..].split(' ').next().unwrap_or_default();
    // A heredoc ends at the first line that is neither empty nor indented further than its attribute.
    *heredoc = heredoc.filter(|column| indent > *column || sign.is_empty());

    let class = match sign {
        _ if heredoc.is_some_and(|column| indent != column + SIGN_WIDTH) => "",
        "+" => "added",
        "-" => "removed",
        "~" | "-/+" | "+/-" => "changed",
        "#" => "comment",
        _ => "",
    };
    let has_sign = !matches!(class, "" | "comment");

    let mut parts = Vec::new();
    let mut rest = text;
    if has_sign {
        let (start, others) = text.split_at(indent + sign.len());
        parts.push((start, "sign"));
        rest = others;
    }
    if heredoc.is_some() {
        parts.push((rest, ""));
        return Line { class, parts };
    }

    let syntax = without_strings(rest);
    if syntax.contains("<<-") {
        *heredoc = Some(if has_sign { indent + SIGN_WIDTH } else { indent });
    }
    highlight(rest, &syntax, &mut parts);
    Line { class, parts }
}

/// Divides the text after a line's sign into parts. `syntax` is that text without its strings.
fn highlight<'a>(mut rest: &'a str, syntax: &str, parts: &mut Vec<(&'a str, &'static str)>) {
    // The spaces that align the `=` signs become a part of their own, which the style sheet hides on a narrow screen.
    if let Some(end) = syntax.find(" = ") {
        let padded = &rest[..end];
        let name = padded.trim_end_matches(' ');
        if name.len() < padded.len() && !name.trim_start().contains(' ') {
            parts.extend([(name, ""), (&padded[name.len()..], "padding")]);
            rest = &rest[padded.len()..];
        }
    }

    while parts.len() < MAX_PARTS {
        let remaining_syntax = &syntax[syntax.len() - rest.len()..];
        let found = PHRASES
            .iter()
            .filter_map(|&(phrase, class)| Some((remaining_syntax.find(phrase)?, phrase, class)));
        let Some((index, phrase, class)) = found.min() else {
            break;
        };
        parts.extend([(&rest[..index], ""), (phrase, class)]);
        rest = &rest[index + phrase.len()..];
    }
    parts.push((rest, ""));
}

/// Replaces each byte of a quoted string or a non-ASCII character with `_`. A position that a search finds in the result is
/// therefore outside any string, and is also valid in `text`.
fn without_strings(text: &str) -> String {
    let mut blanked = String::with_capacity(text.len());
    let mut is_quoted = false;
    let mut is_escaped = false;
    for byte in text.bytes() {
        if byte == b'"' && !is_escaped {
            is_quoted = !is_quoted;
        }
        is_escaped = byte == b'\\' && !is_escaped;
        blanked.push(if is_quoted || !byte.is_ascii() {
            '_'
        } else {
            char::from(byte)
        });
    }
    blanked
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_and_heredocs_contain_no_markers() {
        let cases = [
            (
                r#"  ~ a = "é\" -> \\" -> "x # forces replacement""#,
                "changed sign arrow",
            ),
            (r#"  + "b  = <<-EOT" = "(sensitive value)""#, "added sign"),
            ("  ~ c = <<-EOT # forces replacement", "changed sign forces"),
            ("        - item # forces replacement", ""),
            ("", ""),
            ("        EOT -> null", ""),
            ("        # (1 unchanged attribute hidden)", ""),
            ("      - d   = (known after apply)", "removed sign"),
            ("    EOT -> (known after apply)", "arrow placeholder"),
        ];
        let text = cases.map(|case| case.0).join("\n");
        let classes = excerpt(&text).lines.into_iter().map(|line| {
            let all = [line.class]
                .into_iter()
                .chain(line.parts.iter().map(|part| part.1));
            Vec::from_iter(all.filter(|class| !class.is_empty())).join(" ")
        });
        assert_eq!(Vec::from_iter(classes), cases.map(|case| case.1));
    }

    #[test]
    fn the_parts_of_a_line_have_all_its_text() {
        let text = r#"  ~ id   = "a" -> (known after apply) # forces replacement"#;
        let Line { class, parts } = line(text, &mut None);
        assert_eq!(
            (class, String::from_iter(parts.iter().map(|part| part.0))),
            ("changed", text.to_owned())
        );
        assert!(parts.contains(&("# forces replacement", "forces")) && parts.contains(&("  ", "padding")));
        assert_eq!(
            [("a\n", 400), ("a\n", 401), ("é", 13_000)]
                .map(|(text, count)| excerpt(&text.repeat(count)).is_cut),
            [false, true, true]
        );
    }
}
