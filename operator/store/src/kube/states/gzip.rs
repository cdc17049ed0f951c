//! Compresses a state as Terraform's backend does, and decompresses one with a size limit.

use std::{
    borrow::Cow,
    io::{self, Read, Write},
};

use flate2::{Compression, bufread::GzDecoder, write::GzEncoder};

/// A state of up to this size is decompressed directly into memory. A larger one is first decompressed only to count its
/// bytes, because the size in the gzip trailer could be forged.
const MAX_UNMEASURED_BYTES: u64 = 32 << 20;

pub(crate) fn compress(bytes: &[u8]) -> Vec<u8> {
    let mut compressed = GzEncoder::new(Vec::with_capacity(bytes.len() / 8), Compression::default());
    // Writing to memory does not fail.
    let _ = compressed.write_all(bytes);
    compressed.finish().unwrap_or_default()
}

/// Decompresses a stream that is split into pieces. Whole pieces after its end are ignored: a crash can leave parts of
/// an earlier, larger state.
pub(super) fn decompress(pieces: &[impl AsRef<[u8]>], max_bytes: u64) -> Result<Vec<u8>, String> {
    let pieces: Vec<&[u8]> = pieces.iter().map(AsRef::as_ref).collect();
    let stream = match pieces[..] {
        [only] => Cow::Borrowed(only),
        _ => Cow::Owned(pieces.concat()),
    };

    // Read the start of the state, and only count the remaining bytes.
    let mut rest = &*stream;
    let mut bytes = Vec::new();
    let corrupt = |error: io::Error| format!("the gzip data is truncated or corrupt ({error})");
    let mut decoder = GzDecoder::new(&mut rest).take(max_bytes.saturating_add(1));
    (&mut decoder)
        .take(MAX_UNMEASURED_BYTES)
        .read_to_end(&mut bytes)
        .map_err(corrupt)?;
    let skipped = io::copy(&mut decoder, &mut io::sink()).map_err(corrupt)?;
    if bytes.len() as u64 + skipped > max_bytes {
        return Err(format!(
            "the decompressed state is larger than {} MiB",
            max_bytes >> 20
        ));
    }

    // The unread input must consist of whole pieces, so its length must equal the total length of the last few pieces,
    // or be zero.
    let length_from = |index: usize| pieces[index..].iter().map(|piece| piece.len()).sum::<usize>();
    let ends_with_a_piece = (0..=pieces.len()).any(|index| length_from(index) == rest.len());
    if !ends_with_a_piece {
        return Err("unexpected data follows the compressed state".to_owned());
    }

    // A large state is now known to be within the limit, so read all of it.
    if skipped > 0 {
        bytes.clear();
        GzDecoder::new(&*stream)
            .read_to_end(&mut bytes)
            .map_err(corrupt)?;
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kube::names::MAX_STATE_BYTES;

    fn check(pieces: &[&[u8]], expected: Result<&[u8], &str>) {
        match (decompress(pieces, MAX_STATE_BYTES), expected) {
            (Ok(actual), Ok(expected)) => assert_eq!(actual, expected),
            (Err(actual), Err(expected)) => assert!(actual.contains(expected), "{actual}"),
            (actual, expected) => panic!("{actual:?} {expected:?}"),
        }
    }

    #[test]
    fn a_measured_state_is_read_completely_unless_it_exceeds_the_limit() {
        let size = MAX_UNMEASURED_BYTES + 2;
        let bytes = b"ab".repeat(size as usize / 2);
        let pieces = [compress(&bytes), b"remains".to_vec()];
        assert!(decompress(&pieces, size) == Ok(bytes));
        assert!(decompress(&pieces, size - 1).is_err_and(|error| error.contains("larger than")));
    }

    #[test]
    fn a_stream_can_be_split_anywhere_and_leftover_pieces_are_ignored() {
        let bytes: Vec<u8> = (0..2000_u32)
            .flat_map(|number| number.wrapping_mul(2_654_435_761).to_be_bytes())
            .collect();
        let compressed = compress(&bytes);
        check(&[&compressed], Ok(&bytes));
        for cut in [1, 9, 10, 100, compressed.len() - 8, compressed.len() - 1] {
            let (a, b) = compressed.split_at(cut);
            check(&[a, b], Ok(&bytes));
            check(&[a, &[], b, b"remains", b"more"], Ok(&bytes));
            check(&[a], Err("gzip"));
            check(&[b], Err("gzip"));
        }
        check(&[&compressed, b"remains"], Ok(&bytes));
        check(&[&[compressed.as_slice(), b"x"].concat()], Err("follows"));
        check(&[b""], Err("gzip"));
    }
}
