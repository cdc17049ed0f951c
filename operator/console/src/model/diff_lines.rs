//! Divides the lines of a diff into parts that have a color. No text is changed.

const MAX_LINE_BYTES: usize = 2000;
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

pub(crate) fn excerpt(text: &str, max_lines: usize) -> Excerpt<'_> {
    let mut all = text.lines();
    let shown = Vec::from_iter(all.by_ref().take(max_lines));
    Excerpt {
        is_cut: all.next().is_some() || shown.iter().any(|text| text.len() > MAX_LINE_BYTES),
        lines: shown.into_iter().map(line).collect(),
    }
}

fn line(text: &str) -> Line<'_> {
    let (mut rest, omitted) = text.split_at(text.floor_char_boundary(MAX_LINE_BYTES));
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
    while let Some((index, phrase, class)) = PHRASES
        .iter()
        .filter_map(|(phrase, class)| Some((rest.find(phrase)?, *phrase, *class)))
        .min()
    {
        parts.extend([(&rest[..index], ""), (phrase, class)]);
        rest = &rest[index + phrase.len()..];
    }
    parts.push((rest, ""));
    parts.extend((!omitted.is_empty()).then_some((" (truncated)", "placeholder")));
    Line { class, parts }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_parts_of_a_line_have_all_its_text() {
        let text = r#"  ~ id = "a" -> (known after apply) # forces replacement"#;
        let Line { class, parts } = line(text);
        assert_eq!(
            (class, String::from_iter(parts.iter().map(|part| part.0))),
            ("changed", text.to_owned())
        );
        assert!(parts.contains(&("# forces replacement", "forces")));
        assert!(
            !excerpt("a\nb", 2).is_cut && excerpt("a\nb", 1).is_cut && excerpt(&"é".repeat(1001), 1).is_cut
        );
    }
}
