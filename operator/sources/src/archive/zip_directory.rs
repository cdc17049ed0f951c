//! Locates and validates the central directory of a zip file before the `zip` crate loads it into memory.

use std::{
    fmt::Display,
    io::{Read, Seek, SeekFrom},
};

use crate::{
    error::{FetchError, Result, corrupt_package},
    limits::{Limits, file_count_error},
};

const MAX_DIRECTORY_BYTES: u64 = 64 << 20;
/// The size of the end of central directory record, excluding its comment.
const END_RECORD_BYTES: u64 = 22;
const ZIP64_LOCATOR_BYTES: u64 = 20;
const ZIP64_RECORD_BYTES: u64 = 56;
const MIN_ENTRY_BYTES: u64 = 46;

const MAX_COMMENT_BYTES: u64 = 0xffff;

const END_SIGNATURE: &[u8] = b"PK\x05\x06";
const ZIP64_LOCATOR_SIGNATURE: &[u8] = b"PK\x06\x07";
const ZIP64_END_SIGNATURE: &[u8] = b"PK\x06\x06";

pub(super) fn invalid_zip(reason: impl Display) -> FetchError {
    FetchError::refused(format!("The package is not a valid zip file: {reason}."))
}

/// Returns the offset of the central directory.
///
/// There must be exactly one end record, at the end of the file, so that all readers see the same entries. The
/// directory must fit in both the file and the limits.
pub(super) fn central_directory_start(reader: &mut (impl Read + Seek), limits: &Limits) -> Result<u64> {
    let (directory, end_offset) = read_end(reader)?;
    if directory.entries > limits.files as u64 {
        return Err(file_count_error(limits));
    }

    // The directory starts `size` bytes before its end. Its declared `offset` may be lower, because the offset does not
    // count data that precedes the archive.
    let is_valid_start = |start: &u64| {
        directory.offset <= *start
            && end_offset - start <= MAX_DIRECTORY_BYTES
            && directory.entries * MIN_ENTRY_BYTES <= directory.size
    };
    let start = directory.end.checked_sub(directory.size).filter(is_valid_start);
    let start = start.ok_or_else(|| invalid_zip("the central directory has an invalid offset or size"))?;

    let records = read_at(reader, start, end_offset - start)?;
    if records.windows(4).any(|window| window == END_SIGNATURE) {
        return Err(invalid_zip(
            "it has more than one end of central directory record",
        ));
    }

    reader.rewind().map_err(corrupt_package)?;
    Ok(start)
}

/// The location and size of the central directory, according to an end record.
struct CentralDirectory {
    entries: u64,
    size: u64,
    offset: u64,
    /// The offset at which the directory must end. This is the start of the ZIP64 end record if one is used, and
    /// otherwise the start of the ordinary end record.
    end: u64,
}

/// Reads the end of central directory record. Returns the directory, and the offset of that record (`end_offset`).
///
/// `end_offset` equals `directory.end`, except with ZIP64. The ZIP64 end record and its locator are then between them:
///
/// ```text
/// central directory | ZIP64 end record | ZIP64 locator | end record
///                   ^ directory.end                    ^ end_offset
/// ```
fn read_end(reader: &mut (impl Read + Seek)) -> Result<(CentralDirectory, u64)> {
    let length = reader.seek(SeekFrom::End(0)).map_err(corrupt_package)?;
    let tail_start = length.saturating_sub(END_RECORD_BYTES + MAX_COMMENT_BYTES);
    let tail = read_at(reader, tail_start, length - tail_start)?;
    let position = tail.windows(4).rposition(|window| window == END_SIGNATURE);
    let position = position.ok_or_else(|| invalid_zip("the end of central directory record is missing"))?;

    let record = tail.get(position..).unwrap_or_default();
    let end_offset = tail_start + position as u64;
    let entries_on_this_disk = read_le(record, 8, 2);
    let directory = CentralDirectory {
        entries: read_le(record, 10, 2),
        size: read_le(record, 12, 4),
        offset: read_le(record, 16, 4),
        end: end_offset,
    };
    let comment_bytes = read_le(record, 20, 2);
    if END_RECORD_BYTES + comment_bytes != record.len() as u64 {
        return Err(invalid_zip("it is truncated or has trailing data"));
    }
    if entries_on_this_disk != directory.entries {
        return Err(invalid_zip("multi-part archives are not supported"));
    }

    // A field with its maximum value may stand for a larger one in a ZIP64 record.
    let may_be_zip64 = directory.entries == 0xffff || directory.offset == 0xffff_ffff;
    if may_be_zip64 && let Some(zip64) = read_zip64_end(reader, end_offset)? {
        return Ok((zip64, end_offset));
    }
    Ok((directory, end_offset))
}

/// Reads the ZIP64 end record, which archives with more than 65,535 files or 4 GiB use.
fn read_zip64_end(reader: &mut (impl Read + Seek), end_offset: u64) -> Result<Option<CentralDirectory>> {
    let Some(locator_offset) = end_offset.checked_sub(ZIP64_LOCATOR_BYTES) else {
        return Ok(None);
    };
    let locator = read_at(reader, locator_offset, ZIP64_LOCATOR_BYTES)?;
    if !locator.starts_with(ZIP64_LOCATOR_SIGNATURE) {
        return Ok(None);
    }

    let record_offset = read_le(&locator, 8, 8);
    let record = read_at(reader, record_offset.min(locator_offset), ZIP64_RECORD_BYTES)?;
    // The record's length excludes its first 12 bytes: the signature and the length itself.
    let record_length = read_le(&record, 4, 8);
    let end = record_offset.saturating_add(12).saturating_add(record_length);
    if !record.starts_with(ZIP64_END_SIGNATURE) || end != locator_offset {
        return Err(invalid_zip(
            "the ZIP64 end of central directory record is invalid",
        ));
    }

    Ok(Some(CentralDirectory {
        entries: read_le(&record, 32, 8),
        size: read_le(&record, 40, 8),
        offset: read_le(&record, 48, 8),
        end: record_offset,
    }))
}

fn read_at(reader: &mut (impl Read + Seek), position: u64, count: u64) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    reader
        .seek(SeekFrom::Start(position))
        .and_then(|_| reader.take(count).read_to_end(&mut bytes))
        .map_err(corrupt_package)?;
    Ok(bytes)
}

/// Reads a little-endian integer, or returns 0 if it is out of bounds.
fn read_le(bytes: &[u8], position: usize, size: usize) -> u64 {
    let field = bytes.get(position..position + size).unwrap_or_default();
    field
        .iter()
        .rev()
        .fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}
