//! The package hashes in lock files and mirrors: `h1:` covers the files, and `zh:` covers the archive.
//!
//! A hash with another scheme is preserved for other tools, but never matches a package.
//!
//! Behavior reference: Terraform `internal/getproviders/hash.go`, and Go `golang.org/x/mod/sumdb/dirhash`.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File},
    io::{self, Seek},
    path::Path,
};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use digest_io::IoWrapper;
use sha2::{Digest, Sha256};

/// Bytes per read or write of a package's file. A provider can exceed a gigabyte.
pub(crate) const BUFFER_SIZE: usize = 128 << 10;
/// Without a limit, a deep package could use up the file descriptors.
pub(crate) const MAX_OPEN_DIRECTORIES: usize = 10;

/// A set of hashes in the form `SCHEME:VALUE`.
pub type Hashes = BTreeSet<String>;

/// Computes the `h1:` hash of a directory. `digest` returns the hexadecimal SHA-256 of a file.
pub(crate) fn dir_h1(dir: &Path, mut digest: impl FnMut(&Path) -> io::Result<String>) -> io::Result<String> {
    let root = fs::canonicalize(dir)?;

    let mut files = BTreeMap::new();
    for entry in walkdir::WalkDir::new(&root)
        .min_depth(1)
        .max_open(MAX_OPEN_DIRECTORIES)
    {
        let entry = entry?;
        if entry.file_type().is_dir() {
            continue;
        }
        let name = entry.path().strip_prefix(&root).ok().and_then(Path::to_str);
        let name = name.ok_or_else(|| io::Error::other("a file name is not valid UTF-8"))?;
        files.insert(name.to_owned(), digest(entry.path())?);
    }
    listing_h1(files.iter())
}

/// Computes the `h1:` hash of a zip archive without unpacking it to disk.
pub(crate) fn archive_h1(archive: &File) -> io::Result<String> {
    let mut zip = zip::ZipArchive::new(io::BufReader::new(archive))?;

    let mut files = BTreeMap::new();
    for index in 0..zip.len() {
        let entry = zip.by_index(index)?;
        if entry.is_file() {
            files.insert(entry.name().to_owned(), sha256(entry)?);
        }
    }
    listing_h1(files.iter())
}

/// Computes the `h1:` hash from the name and SHA-256 of each file, sorted by name.
///
/// Fails if a name contains a newline. Such a name could imitate further lines of the listing, and so give two
/// different packages one hash.
pub(crate) fn listing_h1<'a>(files: impl Iterator<Item = (&'a String, &'a String)>) -> io::Result<String> {
    let mut listing = Sha256::new();
    for (name, sum) in files {
        if name.contains('\n') {
            let name: String = name.chars().take(200).collect();
            let problem =
                format!("the package cannot be hashed, because the file name {name:?} contains a newline");
            return Err(io::Error::new(io::ErrorKind::InvalidData, problem));
        }
        listing.update(format!("{sum}  {name}\n"));
    }
    Ok(format!("h1:{}", BASE64_STANDARD.encode(listing.finalize())))
}

/// Computes the `zh:` hash of an archive, and rewinds the file.
pub(crate) fn archive_zh(file: &mut File) -> io::Result<String> {
    Ok(zh_from_hex(&file_sha256(file)?))
}

pub(crate) fn zh_from_hex(sum: &str) -> String {
    format!("zh:{}", sum.to_ascii_lowercase())
}

/// Computes the SHA-256 of a whole file, and rewinds it.
pub(crate) fn file_sha256(mut file: &File) -> io::Result<String> {
    file.rewind()?;
    let sum = sha256(file)?;
    file.rewind()?;
    Ok(sum)
}

/// Computes the BLAKE3 digest of a whole file.
pub(crate) fn file_blake3(mut file: &File) -> io::Result<String> {
    file.rewind()?;
    Ok(blake3::Hasher::new().update_reader(file)?.finalize().to_string())
}

fn sha256(reader: impl io::Read) -> io::Result<String> {
    let mut hash = IoWrapper(Sha256::new());
    io::copy(&mut io::BufReader::with_capacity(BUFFER_SIZE, reader), &mut hash)?;
    Ok(hex::encode(hash.0.finalize()))
}

/// Whether `hash` is a well-formed `h1:` or `zh:` hash.
pub(crate) fn is_supported(hash: &str) -> bool {
    if let Some(sum) = hash.strip_prefix("zh:") {
        return is_sha256_hex(sum);
    }
    hash.strip_prefix("h1:")
        .and_then(|sum| BASE64_STANDARD.decode(sum).ok())
        .is_some_and(|sum| sum.len() == 32)
}

pub(crate) fn is_sha256_hex(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn path_sha256(path: &Path) -> io::Result<String> {
        file_sha256(&File::open(path)?)
    }

    #[test]
    fn the_directory_hash_matches_gos_dirhash() {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir(root.path().join("docs")).unwrap();
        fs::write(root.path().join("b"), "two\n").unwrap();
        fs::write(root.path().join("docs/a"), "one\n").unwrap();
        // sha256 of the two lines that `sha256sum b docs/a` writes.
        let want = Sha256::digest(
            "27dd8ed44a83ff94d557f9fd0412ed5a8cbca69ea04922d88c01184a07300a5a  b\n\
             2c8b08da5ce60398e1f19af0e5dccc744df274b826abe585eaba68c525434806  docs/a\n",
        );
        assert_eq!(
            dir_h1(root.path(), path_sha256).unwrap(),
            format!("h1:{}", BASE64_STANDARD.encode(want))
        );
    }

    #[test]
    fn a_name_with_a_newline_is_rejected() {
        // The first name would yield the same listing as two empty files, `a` and `b`.
        let forged = format!("a\n{}  b", hex::encode(Sha256::digest("")));
        for name in [&*forged, "a\nb/c"] {
            let root = tempfile::tempdir().unwrap();
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, "").unwrap();
            let mut zip = zip::ZipWriter::new(tempfile::tempfile().unwrap());
            zip.start_file(name, zip::write::SimpleFileOptions::default())
                .unwrap();
            for result in [
                dir_h1(root.path(), path_sha256),
                archive_h1(&zip.finish().unwrap()),
            ] {
                assert!(result.unwrap_err().to_string().contains("contains a newline"));
            }
        }
    }

    #[test]
    fn only_well_formed_h1_and_zh_hashes_are_supported() {
        let h1 = format!("h1:{}", BASE64_STANDARD.encode([7; 32]));
        for (hash, want) in [
            (&*h1, true),
            (&*zh_from_hex(&"AB".repeat(32)), true),
            ("h1:short", false),
            ("zh:12", false),
            ("h2:x", false),
            ("", false),
        ] {
            assert_eq!(is_supported(hash), want, "{hash}");
        }
    }

    #[test]
    fn an_archive_and_its_directory_are_hashed_in_byte_order() {
        let root = tempfile::tempdir().unwrap();
        let mut zip = zip::ZipWriter::new(tempfile::tempfile().unwrap());
        let options = zip::write::SimpleFileOptions::default();
        fs::create_dir(root.path().join("a")).unwrap();
        zip.add_directory("a", options).unwrap();
        for name in ["a/b", "a.b"] {
            fs::write(root.path().join(name), "").unwrap();
            zip.start_file(name, options).unwrap();
        }
        let empty = hex::encode(Sha256::digest(""));
        let sum = Sha256::digest(format!("{empty}  a.b\n{empty}  a/b\n"));
        let want = format!("h1:{}", BASE64_STANDARD.encode(sum));
        assert_eq!(dir_h1(root.path(), path_sha256).unwrap(), want);
        assert_eq!(archive_h1(&zip.finish().unwrap()).unwrap(), want);
    }
}
