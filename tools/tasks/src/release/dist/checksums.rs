//! Checksum lists in the format of `sha256sum`.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use digest_io::IoWrapper;
use sha2::{Digest as _, Sha256};

/// Writes the checksums of `files` to `list`. All names are relative to `directory`.
pub(crate) fn write(directory: &Path, list: &str, files: &[&str]) -> Result<()> {
    let mut text = String::new();
    for file in files {
        text += &format!("{}  {file}\n", digest(&directory.join(file))?);
    }
    fs::write(directory.join(list), text).with_context(|| format!("cannot write {list}"))
}

/// Returns the files that `list` names. Fails if one is missing or has another checksum.
pub(crate) fn verify(directory: &Path, list: &str) -> Result<Vec<String>> {
    let text = fs::read_to_string(directory.join(list)).with_context(|| format!("cannot read {list}"))?;
    let mut files = Vec::new();
    for line in text.lines() {
        let (expected, file) = line
            .split_once("  ")
            .with_context(|| format!("invalid line in {list}: {line}"))?;
        ensure!(
            digest(&directory.join(file))? == expected,
            "{file} does not match its checksum in {list}"
        );
        files.push(file.to_owned());
    }
    Ok(files)
}

pub(crate) fn digest(file: &Path) -> Result<String> {
    let mut hasher = IoWrapper(Sha256::new());
    File::open(file)
        .and_then(|mut content| io::copy(&mut content, &mut hasher))
        .with_context(|| format!("cannot read {}", file.display()))?;
    Ok(hex::encode(hasher.0.finalize()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_modified_or_missing_file_fails_verification() {
        let temporary = tempfile::tempdir().unwrap();
        let directory = temporary.path();
        fs::write(directory.join("a b"), "abc").unwrap();
        write(directory, "SUMS", &["a b"]).unwrap();
        assert_eq!(
            fs::read_to_string(directory.join("SUMS")).unwrap(),
            "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  a b\n"
        );
        verify(directory, "SUMS").unwrap();
        let error = || verify(directory, "SUMS").unwrap_err().to_string();
        fs::write(directory.join("a b"), "abd").unwrap();
        assert_eq!(error(), "a b does not match its checksum in SUMS");
        fs::remove_file(directory.join("a b")).unwrap();
        assert!(error().starts_with("cannot read"));
    }
}
