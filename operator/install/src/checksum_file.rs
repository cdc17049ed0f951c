//! Reads `SHA256SUMS`, which lists the checksums of all packages of a version. The caller verifies its signature.
//!
//! Behavior reference: Terraform `internal/getproviders/package_authentication.go`.

use crate::hash::{self, Hashes};

/// A checksum file that does not confirm a package's checksum.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ChecksumFileError {
    /// The package has no entry.
    #[error("{0:?} cannot be verified, because the checksum file omits it")]
    Missing(String),
    /// The package's entry is not a SHA-256 hash.
    #[error("the entry for {0:?} in the checksum file is not a SHA-256 hash")]
    Malformed(String),
    /// The entry differs from the checksum in the registry's response.
    #[error("the checksum file lists {listed} for the package, but the registry reports {told}")]
    Contradiction {
        /// The checksum in the file.
        listed: String,
        /// The checksum in the registry's response.
        told: String,
    },
}

/// Checks that the entry for `file` equals the checksum that the registry reported.
pub(crate) fn check(list: &[u8], file: &str, reported: &str) -> Result<(), ChecksumFileError> {
    let Some(entry) = entries(list).find(|entry| entry.file == Some(file.as_bytes())) else {
        return Err(ChecksumFileError::Missing(file.to_owned()));
    };
    match entry.sum {
        Some(sum) if sum.eq_ignore_ascii_case(reported) => Ok(()),
        Some(sum) => Err(ChecksumFileError::Contradiction {
            listed: sum.to_owned(),
            told: reported.to_owned(),
        }),
        None => Err(ChecksumFileError::Malformed(file.to_owned())),
    }
}

/// Returns the `zh:` hashes of all entries, or an empty set if any line is malformed.
pub(crate) fn hashes(list: &[u8]) -> Hashes {
    let hashes = entries(list).map(|entry| match (entry.sum, entry.file) {
        (Some(sum), Some(_)) => Some(hash::zh_from_hex(sum)),
        _ => None,
    });
    hashes.collect::<Option<_>>().unwrap_or_default()
}

/// A line that is not blank.
struct Entry<'a> {
    /// `None` if the first word is not a SHA-256 hash.
    sum: Option<&'a str>,
    file: Option<&'a [u8]>,
}

fn entries(list: &[u8]) -> impl Iterator<Item = Entry<'_>> {
    list.split(|byte| *byte == b'\n').filter_map(|line| {
        let mut words = line
            .split(u8::is_ascii_whitespace)
            .filter(|word| !word.is_empty());
        let sum = str::from_utf8(words.next()?).ok();
        Some(Entry {
            sum: sum.filter(|sum| hash::is_sha256_hex(sum)),
            file: words.next(),
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_checksum_must_match_the_entry_for_its_file() {
        let (a, b) = ("0a".repeat(32), "0b".repeat(32));
        let list = format!("{a}  a.zip\n{b}  b.zip\r\n\nshort c.zip\n");
        let check = |file: &str, reported: &str| super::check(list.as_bytes(), file, reported);
        assert_eq!(check("a.zip", &a.to_uppercase()), Ok(()));
        assert_eq!(check("b.zip", &b), Ok(()));
        assert!(matches!(
            check("a.zip", &b),
            Err(ChecksumFileError::Contradiction { .. })
        ));
        assert_eq!(
            check("c.zip", &a),
            Err(ChecksumFileError::Malformed("c.zip".to_owned()))
        );
        assert_eq!(
            check("d.zip", &a),
            Err(ChecksumFileError::Missing("d.zip".to_owned()))
        );
    }

    #[test]
    fn one_malformed_line_discards_all_hashes() {
        let (a, b) = ("0A".repeat(32), "0b".repeat(32));
        let parsed = hashes(format!("{a}  a.zip\n\n{b}  b.zip\n").as_bytes());
        assert_eq!(
            parsed.into_iter().collect::<Vec<_>>(),
            [hash::zh_from_hex(&a), hash::zh_from_hex(&b)]
        );
        for text in [
            format!("{a} a.zip\nhello world\n"),
            format!("{a}\n"),
            "\u{fffd}".to_owned(),
        ] {
            assert!(hashes(text.as_bytes()).is_empty(), "{text}");
        }
    }
}
