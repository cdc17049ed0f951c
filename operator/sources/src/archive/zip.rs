//! Unpacks zip archives.

use std::{
    cell::Cell,
    io::{self, Read, Seek, SeekFrom},
    rc::Rc,
};

use zip::ZipArchive;

use super::{
    decode_name, read_header,
    zip_directory::{central_directory_start, invalid_zip},
};
use crate::{
    error::{FetchError, Result, quoted},
    limits::{Limits, file_count_error},
    tree::TreeBuilder,
};

/// Rejects a zip file whose central directory is too large or ambiguous. Call this before opening it with the `zip`
/// crate.
pub fn check_zip(reader: &mut (impl Read + Seek), limits: &Limits) -> Result<()> {
    central_directory_start(reader, limits).map(drop)
}

pub(super) fn unzip(mut reader: impl Read + Seek, tree: &mut TreeBuilder) -> Result<()> {
    let limits = &tree.limits.clone();
    let masked_until = Rc::new(Cell::new(central_directory_start(&mut reader, limits)?));
    let reader = MaskedReader {
        inner: reader,
        position: 0,
        masked_until: masked_until.clone(),
    };
    let mut archive = ZipArchive::new(reader).map_err(invalid_zip)?;
    // The archive is open, so the entries before the central directory can now be revealed.
    masked_until.set(0);

    if archive.len() > limits.files {
        return Err(file_count_error(limits));
    }

    for index in 0..archive.len() {
        let mut entry = archive.by_index(index).map_err(invalid_zip)?;
        let path = entry.name().to_owned();
        if entry.is_dir() {
            tree.add_dir(&path)?;
        } else if entry.is_symlink() {
            let target = decode_name(&read_header(&mut entry)?)?;
            tree.add_link(&path, &target)?;
        } else if entry.is_file() {
            let executable = entry.unix_mode().unwrap_or(0o644) & 0o111 != 0;
            tree.add_file(&path, executable, &mut entry)?;
        } else {
            let path = quoted(&path);
            return Err(FetchError::refused(format!(
                "The package entry {path} is not a regular file, directory or symbolic link."
            )));
        }
    }
    Ok(())
}

/// Hides the data before the central directory while the archive is being opened.
///
/// `central_directory_start` has validated one central directory. If the `zip` crate rejects that directory, the crate
/// searches the whole file for another one. A directory found in that way would not have been validated.
struct MaskedReader<R> {
    inner: R,
    position: u64,
    /// Reads before this offset return zeros.
    masked_until: Rc<Cell<u64>>,
}

impl<R: Read + Seek> Read for MaskedReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let hidden = self.masked_until.get().saturating_sub(self.position);
        let count = if hidden == 0 {
            self.inner.read(buffer)?
        } else {
            let count = buffer.len().min(usize::try_from(hidden).unwrap_or(usize::MAX));
            buffer.iter_mut().take(count).for_each(|byte| *byte = 0);
            self.inner.seek(SeekFrom::Start(self.position + count as u64))?;
            count
        };
        self.position += count as u64;
        Ok(count)
    }
}

impl<R: Seek> Seek for MaskedReader<R> {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        self.position = self.inner.seek(to)?;
        Ok(self.position)
    }
}
