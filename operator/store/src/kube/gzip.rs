//! Compresses a state as Terraform's backend does, and decompresses one with a size limit.

use std::io::{BufRead, Read, Write};

use flate2::{Compression, bufread::GzDecoder, write::GzEncoder};

pub(super) fn pack(bytes: &[u8]) -> Vec<u8> {
    let mut packed = GzEncoder::new(Vec::with_capacity(bytes.len() / 8), Compression::default());
    // Writing to memory does not fail.
    let written = packed.write_all(bytes);
    debug_assert!(written.is_ok());
    packed.finish().unwrap_or_default()
}

/// Unpacks a stream cut into pieces. It may end before the last piece: pieces after that are remains of an earlier,
/// larger state, which a crash kept from being removed.
pub(super) fn unpack(pieces: &[impl AsRef<[u8]>], largest: u64) -> Result<Vec<u8>, String> {
    let mut rest = Pieces {
        pieces: pieces.iter().map(AsRef::as_ref).collect(),
        at: 0,
    };
    let mut bytes = Vec::new();
    let read = GzDecoder::new(&mut rest)
        .take(largest.saturating_add(1))
        .read_to_end(&mut bytes);
    read.map_err(|error| format!("the gzip data is truncated or corrupt ({error})"))?;
    if bytes.len() as u64 > largest {
        return Err(format!(
            "the decompressed state is larger than {} MiB",
            largest >> 20
        ));
    }
    if rest.at != 0 {
        return Err("unexpected data follows the compressed state".to_owned());
    }
    Ok(bytes)
}

/// Pieces read one after the other; `at` is not 0 in the midst of one.
struct Pieces<'a> {
    pieces: std::collections::VecDeque<&'a [u8]>,
    at: usize,
}

impl Read for Pieces<'_> {
    fn read(&mut self, into: &mut [u8]) -> std::io::Result<usize> {
        let length = self.fill_buf()?.read(into)?;
        self.consume(length);
        Ok(length)
    }
}

impl BufRead for Pieces<'_> {
    fn fill_buf(&mut self) -> std::io::Result<&[u8]> {
        while self.pieces.front().is_some_and(|piece| piece.is_empty()) {
            self.pieces.pop_front();
        }
        Ok(self.pieces.front().map_or(&[], |piece| &piece[self.at..]))
    }

    fn consume(&mut self, amount: usize) {
        self.at += amount;
        if self.pieces.front().is_some_and(|piece| self.at >= piece.len()) {
            self.pieces.pop_front();
            self.at = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kube::names::MAX_STATE;

    fn check(pieces: &[&[u8]], want: Result<&[u8], &str>) {
        match (unpack(pieces, MAX_STATE), want) {
            (Ok(found), Ok(want)) => assert_eq!(found, want),
            (Err(found), Err(want)) => assert!(found.contains(want), "{found}"),
            (found, want) => panic!("{found:?} {want:?}"),
        }
    }

    #[test]
    fn a_stream_may_be_cut_anywhere_and_remains_are_ignored() {
        let bytes: Vec<u8> = (0..2000_u32)
            .flat_map(|number| number.wrapping_mul(2_654_435_761).to_be_bytes())
            .collect();
        let packed = pack(&bytes);
        check(&[&packed], Ok(&bytes));
        for cut in [1, 9, 10, 100, packed.len() - 8, packed.len() - 1] {
            let (a, b) = packed.split_at(cut);
            check(&[a, b], Ok(&bytes));
            check(&[a, &[], b, b"remains", b"more"], Ok(&bytes));
            check(&[a], Err("gzip"));
            check(&[b], Err("gzip"));
        }
        check(&[&packed, b"remains"], Ok(&bytes));
        check(&[&[packed.as_slice(), b"x"].concat()], Err("follows"));
        check(&[b""], Err("gzip"));
    }
}
