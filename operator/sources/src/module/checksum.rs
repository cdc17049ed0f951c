//! The `checksum` parameter of a source: `TYPE:HEX`, `HEX`, or `file:URL` for a list in GNU or BSD format.

use std::fs::File;

use md5::Md5;
use sha1::Sha1;
use sha2::{Sha256, Sha512};

use crate::{
    error::{FetchError, Result, quoted},
    hash::hash_file,
};

/// The expected checksum of an archive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Checksum {
    algorithm: Algorithm,
    /// In lowercase.
    hex: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Algorithm {
    Md5,
    Sha1,
    Sha256,
    Sha512,
}

impl Checksum {
    /// Parses `TYPE:HEX` or `HEX`.
    pub(crate) fn parse(text: &str) -> Result<Self> {
        let (algorithm, hex) = match text.split_once(':') {
            Some((algorithm, hex)) => (Some(algorithm), hex),
            None => (None, text),
        };
        Self::new(algorithm, hex).ok_or_else(|| {
            FetchError::invalid(format!(
                "Invalid checksum {}. Use TYPE:HEX, where TYPE is md5, sha1, sha256 or sha512.",
                quoted(text)
            ))
        })
    }

    /// The length of `hex` determines the algorithm, which must agree with the `declared` one.
    fn new(declared: Option<&str>, hex: &str) -> Option<Self> {
        let (algorithm, name) = match hex.len() {
            32 => (Algorithm::Md5, "md5"),
            40 => (Algorithm::Sha1, "sha1"),
            64 => (Algorithm::Sha256, "sha256"),
            128 => (Algorithm::Sha512, "sha512"),
            _ => return None,
        };
        let is_valid = declared.is_none_or(|declared| declared.eq_ignore_ascii_case(name))
            && hex.bytes().all(|byte| byte.is_ascii_hexdigit());
        let hex = hex.to_ascii_lowercase();
        is_valid.then_some(Self { algorithm, hex })
    }

    /// Finds the entry for `file` in a checksum list.
    pub(crate) fn from_list(list: &str, file: &str) -> Option<Self> {
        list.lines().find_map(|line| {
            let words: Vec<&str> = line.split_whitespace().collect();
            let (algorithm, hex, name) = match &*words {
                [hex] => (None, *hex, file),
                // GNU format: `HEX *NAME`
                [hex, name] => (None, *hex, name.trim_start_matches(['*', '?'])),
                // BSD format: `ALGORITHM (NAME) = HEX`
                [algorithm, name, "=", hex] => {
                    (Some(*algorithm), *hex, name.strip_prefix('(')?.strip_suffix(')')?)
                }
                _ => return None,
            };
            let name = name.rsplit('/').next().unwrap_or(name);
            if name != file {
                return None;
            }
            Self::new(algorithm, hex)
        })
    }

    /// Verifies the file's checksum and rewinds the file.
    pub(crate) fn verify(&self, file: &mut File, address: &dyn std::fmt::Display) -> Result<()> {
        let actual = match self.algorithm {
            Algorithm::Md5 => hash_file::<Md5>(file),
            Algorithm::Sha1 => hash_file::<Sha1>(file),
            Algorithm::Sha256 => hash_file::<Sha256>(file),
            Algorithm::Sha512 => hash_file::<Sha512>(file),
        }?;
        if actual == self.hex {
            return Ok(());
        }
        Err(FetchError::changed(format!(
            "The package at {address} has checksum {actual}, but the source address requires {}. Verify the \
             package before you update the checksum.",
            self.hex
        )))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checksums_are_parsed() {
        let md5 = "d41d8cd98f00b204e9800998ecf8427e";
        for text in [
            md5.to_owned(),
            format!("md5:{md5}"),
            format!("MD5:{}", md5.to_uppercase()),
        ] {
            assert_eq!(Checksum::parse(&text).unwrap().hex, md5, "{text}");
        }
        for text in [
            "",
            "sha256:d41d",
            "crc32:00000000",
            &format!("sha1:{md5}"),
            &"g".repeat(40),
        ] {
            assert!(Checksum::parse(text).is_err(), "{text}");
        }
        let list = format!(
            "{} *other.zip\n{md5}  ./dir/m.zip\nMD5 (n.zip) = {md5}\n",
            "0".repeat(64)
        );
        assert_eq!(Checksum::from_list(&list, "m.zip").unwrap().hex, md5);
        assert_eq!(
            Checksum::from_list(&list, "n.zip").unwrap().algorithm,
            Algorithm::Md5
        );
        assert_eq!(
            Checksum::from_list(&list, "other.zip").unwrap().algorithm,
            Algorithm::Sha256
        );
        assert_eq!(Checksum::from_list(&list, "x.zip"), None);
        assert_eq!(Checksum::from_list(md5, "x.zip").unwrap().hex, md5);
    }

    #[test]
    fn files_are_checked() {
        let mut file = tempfile::tempfile().unwrap();
        std::io::Write::write_all(&mut file, b"abc").unwrap();
        for text in [
            "900150983cd24fb0d6963f7d28e17f72",
            "a9993e364706816aba3e25717850c26c9cd0d89d",
            "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
        ] {
            Checksum::parse(text).unwrap().verify(&mut file, &"x").unwrap();
        }
        let other = Checksum::parse(&"0".repeat(128)).unwrap();
        let error = other.verify(&mut file, &"x").unwrap_err();
        assert_eq!(error.kind, crate::FetchErrorKind::Changed);
    }
}
