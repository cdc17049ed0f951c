//! Explains syntax errors caused by a file's encoding, which the source snippet does not show.

use ashlar_diag::{Diag, Diags, display_text};

/// The syntax of a file.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Syntax {
    Native,
    Json,
}

/// Replaces the details of the diagnostics if the file is UTF-16, or JSON with a byte order mark. Summaries and
/// ranges are unchanged, because they match Terraform's.
pub(crate) fn explain(diags: Diags, text: &str, syntax: Syntax) -> Diags {
    let start: Vec<char> = display_text(&text[..text.floor_char_boundary(16)])
        .chars()
        .collect();
    let detail = match start[..] {
        // The two bytes of a UTF-16 byte order mark are invalid in UTF-8. Without one, every second byte of ASCII text is NUL.
        ['\u{fffd}', '\u{fffd}', '\0', ..]
        | ['\u{fffd}', '\u{fffd}', _, '\0', ..]
        | ['\0', '\t'..='~', '\0', ..]
        | ['\t'..='~', '\0', _, '\0', ..] => "The file is encoded as UTF-16. Save it as UTF-8.",
        ['\u{feff}', ..] if syntax == Syntax::Json => {
            "The file starts with a byte order mark, which JSON does not allow. Save it as UTF-8 without one."
        }
        _ => return diags,
    };

    diags.map(|diag| Diag {
        detail: detail.to_owned(),
        ..diag
    })
}

#[cfg(test)]
mod tests {
    use ashlar_diag::{Sources, decode};

    fn errors(name: &str, bytes: Vec<u8>) -> String {
        let mut sources = Sources::new();
        let file = sources.add(name, decode(name, bytes));
        crate::parse_file(&sources, file).1.to_string()
    }

    #[test]
    fn errors_mention_utf16() {
        for (name, text) in [("a.tf", "a = 1\n"), ("a.tfvars.json", "{\"a\": 1}")] {
            for text in [text.to_owned(), format!("\u{feff}{text}")] {
                for order in [u16::to_le_bytes, u16::to_be_bytes] {
                    let errors = errors(name, text.encode_utf16().flat_map(order).collect());
                    assert!(errors.contains("UTF-16"), "{text:?}: {errors}");
                }
            }
        }
    }

    #[test]
    fn a_byte_order_mark_is_named_only_where_it_is_the_cause() {
        let is_named = |name, text: &str| errors(name, text.into()).contains("byte order mark");
        assert!(is_named("a.tfvars.json", "\u{feff}{}"));
        assert!(is_named("a.tf", "a = 1\n\u{feff}b = 2\n"));
        assert!(!is_named("a.tf", "\u{feff}a = \n"));
    }
}
