//! A gzip (RFC 1952) writer whose output is byte for byte the same as Terraform's `base64gzip`.
//!
//! The result is stored in resource arguments, so any other valid compression would cause a planned change. RFC 1951
//! leaves several choices to the compressor. [`lz77`], [`block`] and [`huffman`] each list the choices that must agree
//! with the default level of Go's `compress/flate`.

mod block;
mod huffman;
mod lz77;

use self::block::Position;

/// Deflate, no flags, no modification time, unknown operating system.
const HEADER: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff];
const TOKENS_PER_BLOCK: usize = 1 << 14;

/// Compresses `input` into a single gzip member.
pub(crate) fn compress(input: &[u8]) -> Vec<u8> {
    let mut stream = block::BitStream::with_header(&HEADER);
    let mut tokens = lz77::tokens(input);
    let mut remaining = input;
    while !remaining.is_empty() {
        let batch: Vec<_> = tokens.by_ref().take(TOKENS_PER_BLOCK).collect();
        let batch_length = batch.iter().map(|token| token.length()).sum();
        let (covered, rest) = remaining.split_at(batch_length);
        stream.write_smallest(&batch, covered);
        remaining = rest;
    }

    // Terraform's streams end with a sync marker and an empty final block.
    stream.write_stored(&[], Position::Inner);
    stream.write_stored(&[], Position::Final);

    let mut crc = flate2::Crc::new();
    crc.update(input);
    let mut out = stream.into_bytes();
    out.extend(crc.sum().to_le_bytes());
    out.extend(crc.amount().to_le_bytes());
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, expected: &str) {
        assert_eq!(
            crate::families::encoding::base64(&compress(text.as_bytes())),
            expected,
            "{text:?}"
        );
    }

    #[test]
    fn output_matches_terraform() {
        check("", "H4sIAAAAAAAA/wAAAP//AQAA//8AAAAAAAAAAA==");
        check("port=80", "H4sIAAAAAAAA/yrILyqxtTAAAAAA//8BAAD//yrMHPIHAAAA");
        check(&"a".repeat(64), "H4sIAAAAAAAA/0qkEAAAAAD//wEAAP//VWW0iUAAAAA=");
        let lines: Vec<String> = (0..50).map(|i| format!("line {i}")).collect();
        check(
            &lines.join("\n"),
            "H4sIAAAAAAAA/zTQuQ0CAQwF0ZwqKIF/cGxBBEiI/kOk9TiayE+2v5/f+3q7nNHEk0w6uU8ek+fkNTkYXwZHQEISlLAEJjTBCc943r3wjGc84xnPeMYzXvCClz0UL3jBC17wghe84hWveN3P4RWveMUrXo8/AAAA//8BAAD//2B+70+FAQAA",
        );
    }
}
