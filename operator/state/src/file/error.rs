//! Errors about state files. A parse error names the encoding, the JSON syntax error, or the invalid field.
//!
//! Serde's messages can quote values, which may be secrets. Only field names and expected types are taken from them.

use std::collections::BTreeMap;

use ashlar_diag::Diag;
use serde_json::{Error, error::Category, value::RawValue};

pub(crate) const INVALID_FORMAT: &str = "Invalid state file format";
/// The most bytes of untrusted text that a diagnostic quotes. Real addresses and keys are shorter.
const MAX_QUOTED_BYTES: usize = 500;
/// Depth of the deepest structured field, `.resources[0].instances[0].sensitive_attributes[0][0].type`.
const MAX_DEPTH: usize = 8;
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

type Fields<'a> = BTreeMap<String, &'a RawValue>;

pub(crate) fn truncate(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_QUOTED_BYTES)]
}

pub(crate) fn encoding_error(subject: &str) -> Diag {
    Diag::error(
        "Failed to serialize state",
        format!(
            "Cannot encode {subject} as JSON. This is a bug in Ashlar. The stored state was not changed."
        ),
    )
}

/// Returns the diagnostic detail for an `error` from parsing `bytes`.
pub(crate) fn describe(bytes: &[u8], error: &Error) -> String {
    if let Some(encoding) = foreign_encoding(bytes) {
        return format!(
            "The state file is encoded as {encoding}. Convert it to UTF-8 without a byte order mark."
        );
    }
    if bytes.starts_with(&GZIP_MAGIC) {
        return "The state file is compressed with gzip. Decompress it first.".to_owned();
    }
    if bytes.trim_ascii().is_empty() {
        return "The state file is empty. Restore it from a backup.".to_owned();
    }

    let problem = match error.classify() {
        Category::Eof => "is truncated".to_owned(),
        _ if std::str::from_utf8(bytes).is_err() => "is not valid UTF-8".to_owned(),
        Category::Syntax | Category::Io => "is not valid JSON".to_owned(),
        Category::Data if !bytes.trim_ascii_start().starts_with(b"{") => "is not a JSON object".to_owned(),
        Category::Data => format!(
            "has an invalid structure{}: {}",
            locate(bytes, error),
            requirement(error)
        ),
    };
    format!(
        "The state file {problem} (line {}, column {}). Correct the file or restore it from a backup.",
        error.line(),
        error.column()
    )
}

fn foreign_encoding(bytes: &[u8]) -> Option<&'static str> {
    match bytes {
        [0xef, 0xbb, 0xbf, ..] => Some("UTF-8 with a byte order mark"),
        [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] | [b'{', 0, 0, 0, ..] | [0, 0, 0, b'{', ..] => {
            Some("UTF-32")
        }
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [b'{', 0, ..] | [0, b'{', ..] => Some("UTF-16"),
        _ => None,
    }
}

/// Describes the requirement that a field violates, without the value that serde's message quotes.
fn requirement(error: &Error) -> String {
    let message = error.to_string();
    let message = message
        .rsplit_once(" at line ")
        .map_or(&*message, |(text, _)| text);
    if message.starts_with("missing field") || message.starts_with("duplicate field") {
        return message.replace('`', "\"");
    }

    let expected = match message.rsplit(", expected ").next() {
        Some("u64") => "a non-negative whole number",
        Some("a boolean") => "true or false",
        Some("a string") => "a string",
        Some("a sequence") => "an array",
        _ => "an object",
    };
    format!("expected {expected}")
}

/// Returns " at PATH" for the innermost value that contains the error, with the resource name if there is one.
fn locate(bytes: &[u8], error: &Error) -> String {
    let lines = bytes
        .split_inclusive(|byte| *byte == b'\n')
        .take(error.line().saturating_sub(1));
    let offset = lines.map(<[u8]>::len).sum::<usize>() + error.column();

    // Raw values borrow from `bytes`, so their addresses give their offsets.
    let contains_error = |raw: &RawValue| {
        let start = raw.get().as_ptr().addr() - bytes.as_ptr().addr();
        (start..=start + raw.get().len()).contains(&offset)
    };

    let mut path = String::new();
    let mut resource = String::new();
    let mut current = bytes;
    for depth in 0..MAX_DEPTH {
        let Some((step, child)) = children(current).into_iter().find(|(_, raw)| contains_error(raw)) else {
            break;
        };
        if depth == 1
            && path == ".resources"
            && let Some(name) = resource_name(child)
        {
            resource = format!(" in resource {name}");
        }
        path.push_str(&step);
        current = child.get().as_bytes();
    }

    if path.is_empty() {
        path
    } else {
        format!("{resource} at {path}")
    }
}

/// The members of a JSON object or array, each with its path step.
fn children(json: &[u8]) -> Vec<(String, &RawValue)> {
    if let Ok(fields) = serde_json::from_slice::<Fields<'_>>(json) {
        return fields
            .into_iter()
            .map(|(name, raw)| (format!(".{}", truncate(&name).escape_debug()), raw))
            .collect();
    }

    let items: Vec<&RawValue> = serde_json::from_slice(json).unwrap_or_default();
    items
        .into_iter()
        .enumerate()
        .map(|(index, raw)| (format!("[{index}]"), raw))
        .collect()
}

fn resource_name(resource: &RawValue) -> Option<String> {
    let fields: Fields<'_> = serde_json::from_str(resource.get()).ok()?;
    let text = |name: &str| serde_json::from_str::<String>(fields.get(name)?.get()).ok();
    let parts = [
        text("module"),
        text("mode").filter(|mode| mode == "data"),
        Some(text("type")?),
        Some(text("name")?),
    ];
    let parts: Vec<_> = parts.iter().flatten().map(|part| truncate(part)).collect();
    Some(format!("{:?}", parts.join(".")))
}

#[cfg(test)]
mod tests {
    #[track_caller]
    fn assert_reports(bytes: &[u8], expected: &str) {
        let diags = crate::read(bytes).unwrap_err();
        let detail = &diags.iter().next().unwrap().detail;
        assert!(
            detail.contains(expected) && !detail.contains("secret"),
            "{detail}"
        );
    }

    #[test]
    fn names_the_encoding() {
        let state = r#"{"version":4,"lineage":"l"}"#;
        let marked = format!("\u{feff}{state}");
        assert_reports(marked.as_bytes(), "UTF-8 with a byte order mark");
        for text in [state, &marked] {
            for order in [u16::to_le_bytes, u16::to_be_bytes] {
                assert_reports(&text.encode_utf16().flat_map(order).collect::<Vec<_>>(), "UTF-16");
            }
            for order in [u32::to_le_bytes, u32::to_be_bytes] {
                assert_reports(
                    &text.chars().map(u32::from).flat_map(order).collect::<Vec<_>>(),
                    "UTF-32",
                );
            }
        }
        assert_reports(b"{\"version\":4,\"lineage\":\"\xe9\"}", "not valid UTF-8");
        assert_reports(b"\x1f\x8b\x08", "gzip");
    }

    #[test]
    fn distinguishes_syntax_errors() {
        assert_reports(b" \n", "is empty");
        assert_reports(b"{\"version\":4", "is truncated");
        assert_reports(b"{\n<<<", "not valid JSON (line 2, column 1)");
        assert_reports(b"\"secret\"", "not a JSON object");
    }

    #[test]
    fn names_the_field_without_quoting_its_value() {
        for (field, expected) in [
            (
                r#""outputs":{"db":{"type":"string"}}"#,
                r#".outputs.db: missing field "value""#,
            ),
            (
                r#""outputs":{"a\n":{"value":"secret"}}"#,
                r#".outputs.a\n: missing field "type""#,
            ),
            (
                r#""outputs":{"db":"a, expected secret"}"#,
                ".outputs.db: expected an object",
            ),
            (r#""serial":{"secret":1}"#, ".serial: expected a non-negative"),
            (r#""lineage":[1]"#, ".lineage: expected a string"),
            (r#""resources": {}"#, ".resources: expected an array"),
            (
                r#""resources":[{"mode":"data","type":"t"}]"#,
                r#".resources[0]: missing field "name""#,
            ),
            (
                r#""lineage":"l","resources":[{"mode":"x","type":"t","name":"n"}]"#,
                r#"Resource "t.n""#,
            ),
            (
                r#""resources":[{"instances":[{},{"skip_destroy":"secret"}],"type":"t","name":"n"}]"#,
                r#""t.n" at .resources[0].instances[1].skip_destroy: expected true or false"#,
            ),
        ] {
            assert_reports(format!("{{\"version\":4,\r\n  {field}}}").as_bytes(), expected);
        }
    }
}
