//! Splits command output into redacted lines, and retains its end for error messages.
//!
//! The redactor matches only complete secrets, so the output must never be split inside one. The retained tail
//! therefore starts at a line boundary, and an overlong line is split at a position that no secret spans.

use std::collections::VecDeque;

/// Longer lines are emitted in pieces.
const MAX_LINE_BYTES: usize = 64 << 10;
/// The range that is searched for a safe split position. It is also the longest secret that the search detects.
const OVERLAP: usize = 16 << 10;
/// The amount of trailing output that an error includes.
const TAIL_BYTES: usize = 8 << 10;

/// Buffers the current line and the *tail*: the last [`TAIL_BYTES`] of the output.
pub(crate) struct LineBuffer<R, H> {
    redact: R,
    on_line: H,
    line: Vec<u8>,
    tail: VecDeque<u8>,
    /// Whether earlier output was dropped from the tail.
    is_truncated: bool,
}

impl<R: Fn(&str) -> String, H: Fn(&str)> LineBuffer<R, H> {
    pub(crate) fn new(redact: R, on_line: H) -> Self {
        Self {
            redact,
            on_line,
            line: Vec::new(),
            tail: VecDeque::new(),
            is_truncated: false,
        }
    }

    pub(crate) fn push(&mut self, bytes: &[u8]) {
        self.push_to_tail(bytes);

        for byte in bytes {
            match byte {
                b'\n' => self.emit_line(),
                byte => self.line.push(*byte),
            }
            if self.line.len() >= MAX_LINE_BYTES + OVERLAP {
                self.emit_piece();
            }
        }
    }

    /// Appends to the tail, and drops what exceeds [`TAIL_BYTES`] from its start.
    fn push_to_tail(&mut self, bytes: &[u8]) {
        let excess = (self.tail.len() + bytes.len()).saturating_sub(TAIL_BYTES);
        self.is_truncated |= excess > 0;
        self.tail.drain(..excess.min(self.tail.len()));

        let skipped = bytes.len().saturating_sub(TAIL_BYTES);
        self.tail.extend(bytes.iter().skip(skipped));
    }

    fn emit_line(&mut self) {
        let line = String::from_utf8_lossy(&self.line);
        (self.on_line)(&(self.redact)(line.trim_end_matches('\r')));
        self.line.clear();
    }

    /// Emits the start of an overlong line, up to a position where it is safe to split. A split is safe if redacting the two
    /// parts gives the same result as redacting the whole line. If no such position is found, the buffered text is dropped.
    fn emit_piece(&mut self) {
        let line = String::from_utf8_lossy(&self.line).into_owned();
        let redacted = (self.redact)(&line);

        // Try eight positions, going back from the length limit.
        let offsets = (0..OVERLAP)
            .step_by(OVERLAP / 8)
            .map(|back| MAX_LINE_BYTES - back);
        let split = offsets.map(|at| line.floor_char_boundary(at)).find_map(|at| {
            let (first, rest) = line.split_at_checked(at)?;
            let first = (self.redact)(first);
            let is_safe = redacted.strip_prefix(&*first)? == (self.redact)(rest);
            is_safe.then(|| (first, rest.to_owned()))
        });

        match split {
            Some((first, rest)) => {
                (self.on_line)(&first);
                self.line = rest.into_bytes();
            }
            None => {
                (self.on_line)("(part of a long line omitted)");
                self.line.clear();
            }
        }
    }

    /// Emits the last partial line, and returns the redacted tail.
    pub(crate) fn finish(mut self) -> String {
        if !self.line.is_empty() {
            self.emit_line();
        }

        let tail: Vec<u8> = self.tail.into();
        let tail = String::from_utf8_lossy(&tail);
        // A truncated tail can start in the middle of a secret, which the redactor would miss. Skip its first line.
        let complete_lines = if self.is_truncated {
            tail.split_once('\n')
                .map_or("(end of a long line omitted)", |(_, rest)| rest)
        } else {
            &*tail
        };
        (self.redact)(complete_lines)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    fn unredacted(text: &str) -> String {
        text.to_owned()
    }

    fn redacted(text: &str) -> String {
        text.replace("hunter2", "***")
    }

    #[test]
    fn emits_lines_and_returns_the_tail() {
        let lines = RefCell::new(Vec::new());
        let mut output = LineBuffer::new(unredacted, |line: &str| lines.borrow_mut().push(line.to_owned()));
        output.push(b"one\r\ntw");
        output.push(b"o\n\nthr\xffee");
        assert_eq!(output.finish(), "one\r\ntwo\n\nthr\u{fffd}ee");
        assert_eq!(lines.into_inner(), ["one", "two", "", "thr\u{fffd}ee"]);
    }

    #[test]
    fn lines_and_the_tail_are_bounded() {
        let lines = RefCell::new(Vec::new());
        let mut output = LineBuffer::new(unredacted, |line: &str| lines.borrow_mut().push(line.len()));
        for _ in 0..100 {
            output.push(&[b'x'; 10_000]);
        }
        assert_eq!(output.finish(), "(end of a long line omitted)");
        let lines = lines.into_inner();
        assert_eq!(lines.iter().sum::<usize>(), 1_000_000);
        assert_eq!(
            lines.iter().max(),
            Some(&MAX_LINE_BYTES.max(lines[lines.len() - 1]))
        );
    }

    #[test]
    fn splitting_never_reveals_part_of_a_secret() {
        for shift in 0..10 {
            let lines = RefCell::new(String::new());
            let mut output = LineBuffer::new(redacted, |line: &str| lines.borrow_mut().push_str(line));
            output.push("x".repeat(MAX_LINE_BYTES - shift).as_bytes());
            output.push(b"hunter2");
            output.push("y".repeat(2 * OVERLAP).as_bytes());
            output.push(b"\nlast\n");
            let tail = output.finish();
            assert_eq!(tail, "last\n");
            let emitted = lines.into_inner();
            assert!(
                !emitted.contains("hunter") && emitted.contains("x***y"),
                "{shift}"
            );
        }
        // A tail that begins within a secret.
        for shift in 0..10 {
            let mut output = LineBuffer::new(redacted, |_: &str| {});
            output.push(b"hunter2");
            output.push("z".repeat(TAIL_BYTES - 8 - shift).as_bytes());
            output.push(b"\nlast\n");
            assert!(!output.finish().contains("ter2"), "{shift}");
        }
    }
}
