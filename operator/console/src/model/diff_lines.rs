//! Divides the lines of a diff into parts that have a color. No text is changed.

/// These limits bound the size of a page.
const MAX_BYTES: usize = 24 << 10;
const MAX_LINES: usize = 400;
const MAX_PARTS: usize = 12;
const PHRASES: [(&str, &str); 5] = [
    ("# forces replacement", "forces"),
    ("(known after apply)", "placeholder"),
    ("(sensitive value)", "placeholder"),
    ("(write-only attribute)", "placeholder"),
    (" -> ", "arrow"),
];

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
    Excerpt {
        lines: all.by_ref().take(MAX_LINES).map(line).collect(),
        is_cut: all.next().is_some() || text.len() > MAX_BYTES,
    }
}

fn line(mut rest: &str) -> Line<'_> {
    let sign = rest.trim_start().split(' ').next().unwrap_or_default();
    let class = match sign {
        "+" => "added",
        "-" => "removed",
        "~" | "-/+" | "+/-" => "changed",
        "#" => "comment",
        _ => "",
    };
    let mut parts = Vec::new();
    if !["", "comment"].contains(&class) {
        let (start, others) = rest.split_at(rest.len() - rest.trim_start().len() + sign.len());
        parts.push((start, "sign"));
        rest = others;
    }
    // A phone omits the spaces that align the values.
    if let Some((padded, _)) = rest.split_once(" = ") {
        let name = padded.trim_end_matches(' ');
        if name.len() < padded.len() && !name.trim_start().contains(' ') {
            parts.extend([(name, ""), (&padded[name.len()..], "padding")]);
            rest = &rest[padded.len()..];
        }
    }
    while parts.len() < MAX_PARTS
        && let Some((index, phrase, class)) = PHRASES
            .iter()
            .filter_map(|(phrase, class)| Some((rest.find(phrase)?, *phrase, *class)))
            .min()
    {
        parts.extend([(&rest[..index], ""), (phrase, class)]);
        rest = &rest[index + phrase.len()..];
    }
    parts.push((rest, ""));
    Line { class, parts }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_parts_of_a_line_have_all_its_text() {
        let text = r#"  ~ id   = "a" -> (known after apply) # forces replacement"#;
        let Line { class, parts } = line(text);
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
