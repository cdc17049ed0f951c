//! Unpacks tar archives, including GNU long names and pax headers.

use std::io::{self, Read};

use tar::EntryType;

use super::{decode_name, read_header};
use crate::{
    error::{FetchError, Result, corrupt_package, quoted},
    limits::{Limits, unpacked_size_error},
    tree::TreeBuilder,
};

/// The space that a stream may use for the headers and padding of each entry.
const HEADER_BYTES_PER_ENTRY: u64 = 2048;
/// The space that it may use for other headers and for its trailer.
const EXTRA_BYTES: u64 = 1 << 20;

/// The values that extended headers set for the next entry.
#[derive(Default)]
struct Overrides {
    path: Option<String>,
    link: Option<String>,
    size: Option<u64>,
}

pub(super) fn untar(content: impl Read, tree: &mut TreeBuilder) -> Result<()> {
    let limits = &tree.limits.clone();
    // The limit applies to the whole stream, so that it also bounds entries that create no file.
    let header_bytes = (limits.files as u64).saturating_mul(HEADER_BYTES_PER_ENTRY);
    let limit = limits
        .unpacked_bytes
        .saturating_add(header_bytes)
        .saturating_add(EXTRA_BYTES);
    let mut archive = tar::Archive::new(LimitedReader {
        inner: content,
        remaining: limit,
        limits,
    });

    let mut overrides = Overrides::default();
    // Raw mode leaves extended headers to this loop, which limits their size.
    for entry in archive.entries().map_err(corrupt_package)?.raw(true) {
        let mut entry = entry.map_err(corrupt_package)?;
        match entry.header().entry_type() {
            EntryType::XGlobalHeader => {}
            EntryType::GNULongName => overrides.path = Some(decode_name(&read_header(&mut entry)?)?),
            EntryType::GNULongLink => overrides.link = Some(decode_name(&read_header(&mut entry)?)?),
            EntryType::XHeader => overrides.add_pax_header(&read_header(&mut entry)?)?,
            _ => add_entry(&mut entry, std::mem::take(&mut overrides), tree)?,
        }
    }
    Ok(())
}

impl Overrides {
    fn add_pax_header(&mut self, header: &[u8]) -> Result<()> {
        for (key, value) in parse_pax_records(header)? {
            match key {
                "path" => self.path = Some(decode_name(value)?),
                "linkpath" => self.link = Some(decode_name(value)?),
                "size" => self.size = decode_name(value)?.parse().ok(),
                key if key.starts_with("GNU.sparse.") => {
                    return Err(unsupported_entry(EntryType::GNUSparse, ""));
                }
                _ => {}
            }
        }
        Ok(())
    }
}

/// Adds a file, a directory or a symbolic link to `tree`.
fn add_entry(
    entry: &mut tar::Entry<'_, impl Read>,
    overrides: Overrides,
    tree: &mut TreeBuilder,
) -> Result<()> {
    let path = match overrides.path {
        Some(path) => path,
        None => decode_name(&entry.path_bytes())?,
    };
    let link = match overrides.link {
        Some(link) => link,
        None => decode_name(&entry.link_name_bytes().unwrap_or_default())?,
    };
    // With conflicting sizes, different tar readers would see different files.
    if overrides.size.is_some_and(|size| size != entry.size()) {
        return Err(FetchError::refused(format!(
            "The package is corrupt: the headers of {} specify two different sizes.",
            quoted(&path)
        )));
    }

    match entry.header().entry_type() {
        EntryType::Directory => tree.add_dir(&path),
        // Old archives mark a directory with a trailing slash.
        EntryType::Regular | EntryType::Continuous if path.ends_with('/') => tree.add_dir(&path),
        EntryType::Regular | EntryType::Continuous => {
            let executable = entry.header().mode().unwrap_or(0o644) & 0o111 != 0;
            tree.add_file(&path, executable, entry)
        }
        EntryType::Symlink => tree.add_link(&path, &link),
        kind => Err(unsupported_entry(kind, &path)),
    }
}

fn unsupported_entry(kind: EntryType, path: &str) -> FetchError {
    let description = match kind {
        EntryType::Link => "a hard link",
        EntryType::Char | EntryType::Block => "a device",
        EntryType::Fifo => "a pipe",
        EntryType::GNUSparse => "a sparse file",
        _ => "an entry of unknown type",
    };
    let path = quoted(path);
    FetchError::refused(format!(
        "The package entry {path} is {description}. Only regular files, directories and symbolic links are \
         supported."
    ))
}

/// Parses records of the form `LENGTH KEY=VALUE\n`.
fn parse_pax_records(mut header: &[u8]) -> Result<Vec<(&str, &[u8])>> {
    let malformed = || FetchError::refused("The package is corrupt: it has a malformed pax header.");
    let mut records = Vec::new();
    while !header.is_empty() {
        records.push(take_pax_record(&mut header).ok_or_else(malformed)?);
    }
    Ok(records)
}

/// Removes the first record from `header`, and returns its key and value. `LENGTH` counts the whole record.
fn take_pax_record<'a>(header: &mut &'a [u8]) -> Option<(&'a str, &'a [u8])> {
    let space = header.iter().position(|byte| *byte == b' ')?;
    let length: usize = str::from_utf8(header.get(..space)?).ok()?.parse().ok()?;
    let record = header.get(space + 1..length)?.strip_suffix(b"\n")?;
    let equals_sign = record.iter().position(|byte| *byte == b'=')?;
    let (key, value) = record.split_at(equals_sign);
    *header = header.get(length..)?;
    Some((str::from_utf8(key).ok()?, value.get(1..)?))
}

/// A reader that fails if the stream is longer than `remaining` bytes.
struct LimitedReader<'a, R> {
    inner: R,
    remaining: u64,
    limits: &'a Limits,
}

impl<R: Read> Read for LimitedReader<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        self.remaining = self
            .remaining
            .checked_sub(count as u64)
            .ok_or_else(|| io::Error::other(unpacked_size_error(self.limits)))?;
        Ok(count)
    }
}
