//! Separates the private lines of a PEM key from the lines that hold only its public key.
//!
//! The key is not parsed. Its format is recognized by a byte sequence near the start, and the lengths that follow give the
//! position of the public part. In DER, each value is a tag, a length and the content.
//!
//! `public_keys` calls this. A secret is redacted line by line, and some lines of a private key can also occur in its
//! public key, which is not secret. Knowing those lines lets the public key stay readable.

use std::ops::Range;

use base64::{Engine, prelude::BASE64_STANDARD};

/// The version of an RSA key, and the tag of a modulus whose length takes two bytes.
const RSA: &[u8] = &[2, 1, 0, 2, 0x82];
/// Like [`RSA`], for a key of less than 2048 bits, where the length of the modulus takes one byte.
const SHORT_RSA: &[u8] = &[2, 1, 0, 2, 0x81];
/// The version of an elliptic curve key, and the tag of its private scalar.
const EC: &[u8] = &[2, 1, 1, 4];
/// The header of one unencrypted key, up to the last two bytes of its public key's length.
const OPENSSH: &[u8] = b"openssh-key-v1\0\0\0\0\x04none\0\0\0\x04none\0\0\0\0\0\0\0\x01\0\0";
/// The headers above end within this many bytes, even inside PKCS #8.
const HEADER_BYTES: usize = 48;
/// In an OpenSSH key, the length of the private section and two check numbers separate the two copies of the public key.
const OPENSSH_GAP_BYTES: usize = 12;
const BITS_PER_BASE64_CHARACTER: usize = 6;

/// The Base64 lines of a private key that hold no private data. A key in an unknown format has none.
pub(super) fn public_lines<'a>(body: &[&'a str]) -> Vec<&'a str> {
    let key = BASE64_STANDARD.decode(body.concat()).unwrap_or_default();
    let Some(public) = public_bytes(&key) else {
        return Vec::new();
    };

    let mut lines = Vec::new();
    // A line is public if all of its bits are in the public range. Positions are counted in bits, because a Base64 line
    // need not end at a byte boundary.
    let mut start_bit = 0_usize;
    for line in body {
        // The last line can end with padding.
        let end_bit = (8 * key.len()).min(start_bit + BITS_PER_BASE64_CHARACTER * line.len());
        if start_bit >= 8 * public.start && end_bit <= 8 * public.end {
            lines.push(*line);
        }
        start_bit = end_bit;
    }
    lines
}

/// The part of a decoded private key that has its public key and no private data.
fn public_bytes(key: &[u8]) -> Option<Range<usize>> {
    let head = key.get(..HEADER_BYTES)?;
    let offset_after = |header: &[u8]| -> Option<usize> {
        Some(head.windows(header.len()).position(|bytes| bytes == header)? + header.len())
    };
    let one_byte_length = |at: usize| key.get(at).copied().map(usize::from);
    let two_byte_length = |at: usize| Some(one_byte_length(at)? * 256 + one_byte_length(at + 1)?);
    // The public exponent follows the modulus, and is the last public value of an RSA key.
    let through_exponent = |tag: usize| one_byte_length(tag + 1).map(|size| 0..tag + 2 + size);

    if let Some(at) = offset_after(OPENSSH) {
        // The format stores the public key twice, and the private data follows the second copy.
        let public_key_size = two_byte_length(at)?;
        Some(0..at + 2 + 2 * public_key_size + OPENSSH_GAP_BYTES)
    } else if let Some(at) = offset_after(RSA) {
        let modulus_end = at + 2 + two_byte_length(at)?;
        through_exponent(modulus_end)
    } else if let Some(at) = offset_after(SHORT_RSA) {
        let modulus_end = at + 1 + one_byte_length(at)?;
        through_exponent(modulus_end)
    } else {
        // The private scalar comes first, and everything after it is public.
        let at = offset_after(EC)?;
        let scalar_end = at + 1 + one_byte_length(at)?;
        Some(scalar_end..key.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Expands hexadecimal bytes, `pN` for N public bytes, and `sN` for N secret bytes of the value `secret`.
    fn key(layout: &str, secret: u8) -> String {
        let mut bytes: Vec<u8> = Vec::new();
        for part in layout.split(' ') {
            match part.split_at(1) {
                _ if part == "openssh" => bytes.extend_from_slice(OPENSSH),
                ("p", count) => bytes.extend((0..=u8::MAX).cycle().take(count.parse().unwrap())),
                ("s", count) => bytes.extend(std::iter::repeat_n(secret, count.parse().unwrap())),
                _ => bytes.extend(
                    (0..part.len())
                        .step_by(2)
                        .map(|at| u8::from_str_radix(&part[at..at + 2], 16).unwrap()),
                ),
            }
        }
        BASE64_STANDARD.encode(bytes)
    }

    fn wrap(text: &str) -> Vec<&str> {
        text.as_bytes()
            .chunks(64)
            .map(|line| std::str::from_utf8(line).unwrap())
            .collect()
    }

    #[test]
    fn a_line_is_public_only_if_it_does_not_depend_on_the_private_data() {
        let rsa = "308204a4 020100 02820101 p257 0203010001 s919";
        let wrapped_rsa = format!("308204be 020100 300d06092a864886f70d0101010500 048204a8 {rsa}");
        let wrapped_ec = "308187 020100 3013 p19 046d 306b 020101 0420 s32 p70";
        for (name, layout, expected) in [
            ("RSA 2048", rsa, 0..5),
            ("RSA 2048, PKCS #8", wrapped_rsa.as_str(), 0..6),
            ("RSA 2048, OpenSSH", "openssh 0117 p279 p12 p279 s665", 0..12),
            ("RSA 1024", "3082025c 020100 028181 p129 0203010001 s464", 0..3),
            ("P-256", "3077 020101 0420 s32 p82", 1..3),
            ("P-256, PKCS #8", wrapped_ec, 2..3),
            ("P-256, OpenSSH", "openssh 0068 p104 p12 p104 s48", 0..5),
            ("P-384", "3081a4 020101 0430 s48 p111", 2..4),
            ("P-521", "3081dc 020101 0442 s66 p149", 2..5),
            ("Ed25519", "302e 020100 300506032b6570 04220420 s32", 0..0),
            ("Ed25519, OpenSSH", "openssh 0033 p51 p12 p55 s32 p41", 0..3),
            ("encrypted", "s200", 0..0),
        ] {
            let (one, other) = (key(layout, 0), key(layout, u8::MAX));
            assert_eq!(public_lines(&wrap(&one)), wrap(&other)[expected], "{name}");
        }
    }
}
