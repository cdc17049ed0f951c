//! Formats JSON: compact in memory, and indented in state files.
//!
//! Both forms match Go's `encoding/json` with HTML escaping, which Terraform uses. The input must be valid JSON. It is
//! processed byte by byte, without recursion or validation.

use std::io;

use ashlar_value::{Value, json};

/// The nesting limit. The size of indented output is quadratic in the depth, and real types stay far below this.
const MAX_DEPTH: usize = 128;

/// The size at which [`IndentedStream`] passes on its output.
const PIECE_BYTES: usize = 64 << 10;

/// Removes whitespace between tokens, and escapes `<`, `>`, `&`, U+2028 and U+2029. Returns `None` above the nesting
/// limit.
pub(crate) fn compact(text: &str) -> Option<Vec<u8>> {
    let mut writer = Writer {
        out: Vec::with_capacity(text.len()),
        ..Writer::default()
    };
    writer.push(text.as_bytes())?;
    Some(writer.out)
}

/// Whether JSON exceeds the nesting limit.
pub(crate) fn is_too_deep(json: &[u8]) -> bool {
    // Counting is much faster than parsing, and most objects have few brackets.
    let brackets = json.iter().filter(|byte| matches!(byte, b'[' | b'{'));
    brackets.count() > MAX_DEPTH && Writer::default().push(json).is_none()
}

/// Lays out JSON that arrives in pieces. A piece must not end inside a UTF-8 sequence.
#[derive(Default)]
struct Writer {
    out: Vec<u8>,
    is_indented: bool,
    depth: usize,
    in_string: bool,
    after_backslash: bool,
}

impl Writer {
    /// A writer that puts each element on its own line, with two spaces per level.
    fn indented() -> Self {
        Self {
            is_indented: true,
            ..Self::default()
        }
    }

    /// Returns `None` if the JSON nests too deeply.
    fn push(&mut self, mut json: &[u8]) -> Option<()> {
        while let [byte, rest @ ..] = json {
            if self.in_string {
                json = self.copy_string(json);
                continue;
            }

            json = rest;
            let old_depth = self.depth;
            match byte {
                b' ' | b'\t' | b'\n' | b'\r' => {
                    // Skip four spaces at a time, because indentation makes up much of a state file.
                    while let Some(rest) = json.strip_prefix(b"    ") {
                        json = rest;
                    }
                    continue;
                }
                b'[' | b'{' if old_depth == MAX_DEPTH => return None,
                b'[' | b'{' => self.depth += 1,
                b']' | b'}' => self.depth = old_depth.saturating_sub(1),
                b'"' => self.in_string = true,
                _ => {}
            }

            if self.is_indented {
                self.separate(*byte, old_depth.min(self.depth));
            }
            self.out.push(*byte);
        }
        Some(())
    }

    /// Writes the whitespace between the last token and the byte `next`, which is inside `level` brackets.
    fn separate(&mut self, next: u8, level: usize) {
        match (self.out.last(), next) {
            (Some(b'[' | b'{'), b']' | b'}') => {}
            (Some(b'[' | b'{' | b','), _) | (_, b']' | b'}') => {
                self.out.push(b'\n');
                self.out.resize(self.out.len() + 2 * level, b' ');
            }
            (Some(b':'), _) => self.out.push(b' '),
            _ => {}
        }
    }

    /// Copies part of a string, through its next special character. Returns the rest.
    fn copy_string<'j>(&mut self, json: &'j [u8]) -> &'j [u8] {
        let is_escaped = std::mem::take(&mut self.after_backslash);
        let length = if is_escaped { 0 } else { plain_length(json) };
        let (plain, rest) = json.split_at(length);
        self.out.extend_from_slice(plain);

        let (escape, rest): (&[u8], _) = match rest {
            [] => return rest,
            [b'<', rest @ ..] => (b"\\u003c", rest),
            [b'>', rest @ ..] => (b"\\u003e", rest),
            [b'&', rest @ ..] => (b"\\u0026", rest),
            [0xe2, 0x80, 0xa8, rest @ ..] => (b"\\u2028", rest),
            [0xe2, 0x80, 0xa9, rest @ ..] => (b"\\u2029", rest),
            [byte, rest @ ..] => {
                self.in_string = is_escaped || *byte != b'"';
                self.after_backslash = !is_escaped && *byte == b'\\';
                self.out.push(*byte);
                return rest;
            }
        };
        self.out.extend_from_slice(escape);
        rest
    }
}

/// Indents the JSON that is written to it, and passes the result to a sink in pieces.
pub(crate) struct IndentedStream<'a> {
    writer: Writer,
    sink: &'a mut dyn FnMut(&[u8]),
}

impl<'a> IndentedStream<'a> {
    pub(crate) fn new(sink: &'a mut dyn FnMut(&[u8])) -> Self {
        let writer = Writer::indented();
        Self { writer, sink }
    }

    /// Passes on the remaining output and a final newline.
    pub(crate) fn finish(mut self) {
        self.writer.out.push(b'\n');
        (self.sink)(&self.writer.out);
    }
}

impl io::Write for IndentedStream<'_> {
    fn write(&mut self, json: &[u8]) -> io::Result<usize> {
        self.writer.push(json).ok_or(io::ErrorKind::InvalidData)?;
        let out = &mut self.writer.out;
        if out.len() > PIECE_BYTES {
            // The last byte remains, because it determines the whitespace that follows.
            let end = out.len() - 1;
            (self.sink)(&out[..end]);
            out.drain(..end);
        }
        Ok(json.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// The number of bytes before the first quote, backslash or character that may need escaping.
fn plain_length(text: &[u8]) -> usize {
    // The byte 0xe2 starts U+2028 and U+2029.
    let is_special = |byte: &u8| {
        [b'"', b'\\', b'<', b'>', b'&', 0xe2]
            .iter()
            .fold(false, |any, special| any | (special == byte))
    };

    // `fold` has no early exit, unlike `any`, so the compiler can test all 16 bytes with vector instructions.
    let is_plain = |chunk: &&[u8; 16]| !chunk.iter().fold(false, |any, byte| any | is_special(byte));
    let skipped = text.as_chunks().0.iter().take_while(is_plain).count() * 16;
    let remaining = text[skipped..]
        .iter()
        .take_while(|byte| !is_special(byte))
        .count();
    skipped + remaining
}

/// Whether an output with this value stays within the nesting limit of a state file.
pub fn is_within_nesting_limit(value: &Value) -> bool {
    // The type is checked in place of the value, because its JSON nests at least as deeply. The added levels leave room
    // for the parts of the file that enclose an output.
    const ENCLOSING_LEVELS: usize = 8;
    let ty = json::type_to_json(&value.ty()).to_string();
    let wrapped = format!(
        "{}{ty}{}",
        "[".repeat(ENCLOSING_LEVELS),
        "]".repeat(ENCLOSING_LEVELS)
    );
    !is_too_deep(wrapped.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(json: &str, want_compact: &str, want_indented: &str) {
        assert_eq!(String::from_utf8(compact(json).unwrap()).unwrap(), want_compact);
        let characters = json.split_inclusive(|_| true).collect();
        for pieces in [vec![json], characters] {
            let mut writer = Writer::indented();
            for piece in pieces {
                writer.push(piece.as_bytes()).unwrap();
            }
            assert_eq!(String::from_utf8(writer.out).unwrap(), want_indented);
        }
    }

    #[test]
    fn both_forms_match_go() {
        check(" { } ", "{}", "{}");
        for length in 0..40 {
            let text = "x".repeat(length);
            let escaped = format!("\"{text}\\u003c{text}\"");
            check(&format!("\"{text}<{text}\""), &escaped, &escaped);
        }
        check(
            "[ [ ] , {\"a\" : 1.50 } ]",
            "[[],{\"a\":1.50}]",
            "[\n  [],\n  {\n    \"a\": 1.50\n  }\n]",
        );
        check("[[[1]]]", "[[[1]]]", "[\n  [\n    [\n      1\n    ]\n  ]\n]");
        check(
            "\"a,\\\" {<b>&\u{2028}\u{2029}\u{20ac}\\\\\"",
            "\"a,\\\" {\\u003cb\\u003e\\u0026\\u2028\\u2029\u{20ac}\\\\\"",
            "\"a,\\\" {\\u003cb\\u003e\\u0026\\u2028\\u2029\u{20ac}\\\\\"",
        );
    }

    #[test]
    fn deep_nesting_is_rejected() {
        assert!(compact(&"[".repeat(MAX_DEPTH)).is_some());
        assert!(compact(&"[".repeat(MAX_DEPTH + 1)).is_none());
        assert!(!is_too_deep("[".repeat(MAX_DEPTH).as_bytes()));
        assert!(is_too_deep("[".repeat(MAX_DEPTH + 1).as_bytes()));
        for shallow in [
            format!("[{}[]]", "{},".repeat(200)),
            format!("\"{}\"", "[".repeat(200)),
        ] {
            assert!(!is_too_deep(shallow.as_bytes()));
        }
    }

    #[test]
    fn encoded_values_are_already_compact() {
        let text = String::from_iter(
            (0..=0xff)
                .chain([0x2028, 0x2029, 0x20ac])
                .filter_map(char::from_u32),
        );
        let items = Value::tuple(vec![
            Value::string(&text),
            Value::number(1_usize),
            Value::bool(true),
        ]);
        let value = Value::object([(&*text, items)]);
        for ty in [value.ty(), ashlar_value::Type::Dynamic] {
            let json = json::encode(&value, &ty).unwrap();
            assert_eq!(compact(std::str::from_utf8(&json).unwrap()), Some(json));
        }
    }

    #[test]
    fn truncated_input_does_not_panic() {
        for text in ["\"", "\"\\", "\"a\\", "[", "{\"a"] {
            assert!(compact(text).is_some());
        }
    }
}
