//! Unpacks untrusted provider archives.
//!
//! Nothing is written outside the target directory, and no link is created. The required space is computed from the
//! sizes that the zip file declares, before anything is written. No file may exceed its declared size.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, Read, Seek},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

use ashlar_sources::{Limits, check_zip};
use zip::{ZipArchive, result::ZipError};

use crate::hash::BUFFER_SIZE;

/// The maximum number of files and directories in a package.
const MAX_ENTRIES: usize = 10_000;

/// The maximum number of components in a path, including the file name.
const MAX_PATH_DEPTH: usize = 16;

/// The assumed block size of the file system. A file occupies whole blocks, and a directory occupies one.
const BLOCK_BYTES: u64 = 4096;

/// A failure to unpack a provider archive.
#[derive(Debug, thiserror::Error)]
pub enum UnpackError {
    /// The archive could not be read.
    #[error("failed to read the archive")]
    Read(#[source] io::Error),
    /// The archive is not a valid zip file.
    #[error("the archive is not a valid zip file")]
    Zip(#[source] ZipError),
    /// An entry leaves the package, is nested too deeply, or is neither a file nor a directory.
    #[error("archive entry {0:?} is not a regular file inside the package")]
    Entry(String),
    /// The archive has too many entries.
    #[error("the archive contains more than {MAX_ENTRIES} files and directories")]
    Many,
    /// An entry is larger than its declared size.
    #[error("archive entry {0:?} is larger than its declared size")]
    Larger(String),
    /// The package exceeds the unpack limit.
    #[error(
        "the package unpacks to {} MiB, but the limit is {} MiB. Increase the chart value \
         providers.limits.unpackedMiB, and cacheMiB if it is lower", mib(*.wanted), .most >> 20
    )]
    Large {
        /// The unpacked size, in bytes.
        wanted: u64,
        /// The limit, in bytes.
        most: u64,
    },
    /// The cache has too little free space.
    #[error(
        "the package unpacks to {} MiB, but the {} MiB provider cache has {} MiB in use. Wait for other \
         runs to finish, or increase the chart value providers.limits.cacheMiB",
        mib(*.wanted), .most >> 20, mib(*.taken)
    )]
    Full {
        /// The unpacked size, in bytes.
        wanted: u64,
        /// The cache's size limit, in bytes.
        most: u64,
        /// Bytes that cannot be freed.
        taken: u64,
    },
    /// The cache could not be written.
    #[error("failed to write to the cache directory {}", .0.display())]
    Write(PathBuf, #[source] io::Error),
}

fn mib(bytes: u64) -> u64 {
    bytes.div_ceil(1 << 20)
}

pub(super) fn size_on_disk(bytes: u64) -> u64 {
    bytes
        .max(1)
        .checked_next_multiple_of(BLOCK_BYTES)
        .unwrap_or(u64::MAX)
}

/// An archive whose entries have been validated.
pub(crate) struct ProviderZip<'a> {
    archive: ZipArchive<io::BufReader<&'a File>>,
    entries: Vec<ZipEntry>,
    size: u64,
}

struct ZipEntry {
    /// Relative to the package.
    path: PathBuf,
    /// The declared size of a file, or `None` for a directory.
    bytes: Option<u64>,
}

impl<'a> ProviderZip<'a> {
    pub(crate) fn open(mut file: &'a File) -> Result<Self, UnpackError> {
        let limits = Limits {
            files: MAX_ENTRIES,
            ..Limits::default()
        };
        check_zip(&mut file, &limits).map_err(|error| zip_error(io::Error::other(error.to_string())))?;

        file.rewind().map_err(UnpackError::Read)?;
        let mut archive = ZipArchive::new(io::BufReader::new(file)).map_err(UnpackError::Zip)?;
        if archive.len() > MAX_ENTRIES {
            return Err(UnpackError::Many);
        }

        let mut dirs = BTreeSet::new();
        let mut entries = Vec::new();
        let mut files = 0;
        let mut size = 0_u64;
        for index in 0..archive.len() {
            let entry = archive.by_index_raw(index).map_err(UnpackError::Zip)?;
            let is_supported = entry.is_dir() || entry.is_file();
            let path = match entry.enclosed_name() {
                Some(path) if is_supported && path.components().count() <= MAX_PATH_DEPTH => path,
                _ => return Err(UnpackError::Entry(truncated(entry.name()))),
            };
            let bytes = entry.is_file().then(|| entry.size());

            // Count every implied parent directory, and the entry itself if it is a directory.
            let file_count = usize::from(bytes.is_some());
            dirs.extend(path.ancestors().skip(file_count).map(Path::to_owned));
            files += file_count;
            // The set includes the root, which does not count.
            if dirs.len() + files > MAX_ENTRIES + 1 {
                return Err(UnpackError::Many);
            }

            size = size.saturating_add(bytes.map_or(0, size_on_disk));
            entries.push(ZipEntry { path, bytes });
        }

        let dirs = dirs.len().saturating_sub(1);
        size = size.saturating_add(BLOCK_BYTES * dirs as u64);
        Ok(Self {
            archive,
            entries,
            size,
        })
    }

    /// The disk space needed, according to the declared sizes.
    pub(crate) fn size(&self) -> u64 {
        self.size
    }

    /// Extracts into an existing, empty directory. After an error, the caller must remove the partial output.
    pub(crate) fn extract(mut self, target: &Path) -> Result<(), UnpackError> {
        for (index, ZipEntry { path, bytes }) in self.entries.iter().enumerate() {
            let path = target.join(path);
            let write_error = |error| UnpackError::Write(path.clone(), error);
            let Some(bytes) = *bytes else {
                fs::create_dir_all(&path).map_err(write_error)?;
                continue;
            };

            let entry = self.archive.by_index(index).map_err(UnpackError::Zip)?;
            if let Some(parent) = path.parent() {
                fs::create_dir_all(parent).map_err(write_error)?;
            }
            // The owner can always read the file, and only the owner can write it.
            let mode = (entry.unix_mode().unwrap_or(0o755) & 0o755) | 0o400;
            let mut output = fs::OpenOptions::new()
                .write(true)
                .create_new(true)
                .mode(mode)
                .open(&path)
                .map_err(write_error)?;

            let name = truncated(entry.name());
            // Read no more than the declared size. The archive may lie about it, and only that much space is reserved.
            let mut bounded = entry.take(bytes);
            let mut buffered = io::BufWriter::with_capacity(BUFFER_SIZE, &mut output);
            io::copy(&mut bounded, &mut buffered).map_err(zip_error)?;
            buffered
                .into_inner()
                .map_err(|error| write_error(error.into_error()))?;

            let has_more_data = bounded.into_inner().read(&mut [0]).map_err(zip_error)? > 0;
            if has_more_data {
                return Err(UnpackError::Larger(name));
            }

            // The caller renames the directory into the cache. Sync first, so that a cache entry is complete even after
            // a power failure.
            output.sync_all().map_err(write_error)?;
        }
        Ok(())
    }
}

fn zip_error(error: io::Error) -> UnpackError {
    UnpackError::Zip(ZipError::Io(error))
}

fn truncated(name: &str) -> String {
    name.chars().take(200).collect()
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use zip::{ZipWriter, write::SimpleFileOptions};

    use super::*;

    fn zip(build: impl FnOnce(&mut ZipWriter<File>)) -> File {
        let mut writer = ZipWriter::new(tempfile::tempfile().unwrap());
        build(&mut writer);
        writer.finish().unwrap()
    }

    /// Checks the reported size and the extracted top-level names, or the error.
    fn check(zip: &File, expected: Result<(u64, &[&str]), &str>) {
        let root = tempfile::tempdir().unwrap();
        let target = root.path().join("target");
        fs::create_dir(&target).unwrap();
        let extract = || {
            let packed = ProviderZip::open(zip)?;
            let size = packed.size();
            packed.extract(&target)?;
            Ok(size)
        };
        let got = extract().map_err(|error: UnpackError| error.to_string());
        let names: Vec<String> = {
            let entries = fs::read_dir(target).unwrap();
            let mut names: Vec<_> = entries
                .map(|entry| entry.unwrap().file_name().into_string().unwrap())
                .collect();
            names.sort();
            names
        };
        let got = got.as_ref().map(|size| (*size, names));
        let expected = expected.map(|(size, names)| (size, names.iter().map(ToString::to_string).collect()));
        assert_eq!(got.map_err(|error| &**error), expected);
        assert!(!root.path().join("evil").exists());
    }

    fn file(writer: &mut ZipWriter<File>, name: &str, content: &[u8]) {
        writer.start_file(name, SimpleFileOptions::default()).unwrap();
        writer.write_all(content).unwrap();
    }

    #[test]
    fn a_valid_archive_is_extracted() {
        let packed = zip(|writer| {
            file(writer, "terraform-provider-x", b"bin");
            let options = SimpleFileOptions::default();
            writer.add_directory("docs", options).unwrap();
            file(writer, "docs/a", b"a");
            file(writer, "docs/b", &[1; 5000]);
        });
        // `b` takes two blocks. The other two files and the directory take one each.
        check(&packed, Ok((5 * 4096, &["docs", "terraform-provider-x"])));
    }

    #[test]
    fn unsafe_entries_are_rejected() {
        check(
            &zip(|writer| file(writer, "../../evil", b"x")),
            Err("archive entry \"../../evil\" is not a regular file inside the package"),
        );
        check(
            &zip(|writer| {
                let options = SimpleFileOptions::default();
                writer.add_symlink("link", "/etc", options).unwrap()
            }),
            Err("archive entry \"link\" is not a regular file inside the package"),
        );
        let deep = "d/".repeat(MAX_PATH_DEPTH) + "f";
        let message = format!("archive entry {deep:?} is not a regular file inside the package");
        check(&zip(|writer| file(writer, &deep, b"x")), Err(&message));
    }

    #[test]
    fn the_size_is_the_uncompressed_size() {
        let bomb = zip(|writer| file(writer, "zeros", &vec![0; 50 << 20]));
        assert!(bomb.metadata().unwrap().len() < 100_000);
        assert_eq!(ProviderZip::open(&bomb).unwrap().size(), 50 << 20);
    }

    #[test]
    fn implied_directories_count_against_the_limit() {
        let many = zip(|writer| {
            for index in 0..2000 {
                file(writer, &format!("{index}/a/b/c/d/f"), b"");
            }
        });
        check(
            &many,
            Err("the archive contains more than 10000 files and directories"),
        );
    }

    #[test]
    fn a_file_larger_than_its_declared_size_is_rejected() {
        use std::os::unix::fs::FileExt;
        let bomb = zip(|writer| file(writer, "zeros", &[0; 5000]));
        let mut bytes = Vec::new();
        (&bomb).rewind().unwrap();
        (&bomb).read_to_end(&mut bytes).unwrap();
        let entry = bytes.windows(4).position(|four| four == b"PK\x01\x02").unwrap();
        let size = entry as u64 + 24;
        for (declared, is_rejected) in [(4999u32, true), (5000, false)] {
            bomb.write_all_at(&declared.to_le_bytes(), size).unwrap();
            match is_rejected {
                true => check(
                    &bomb,
                    Err("archive entry \"zeros\" is larger than its declared size"),
                ),
                false => check(&bomb, Ok((8192, &["zeros"]))),
            }
        }
    }
}
