//! The files of a PlanRequest, as a tar archive that is compressed with gzip and encoded as base64.
//!
//! An archive is unpacked only in memory, and can contain nothing but regular files with plain relative paths.

use std::{
    collections::BTreeMap,
    fmt,
    io::{self, Read},
};

use base64::{Engine, prelude::BASE64_STANDARD};
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use kube::KubeSchema;
use serde::{Deserialize, Serialize};

use crate::text::escape::escape_line;

/// The size limit of the compressed archive. With base64, it takes two thirds of the largest object that etcd accepts.
pub const MAX_UPLOAD_BYTES: usize = 768 << 10;
const MAX_UNPACKED_BYTES: u64 = 32 << 20;
const MAX_FILES: usize = 5000;
const MAX_PATH_BYTES: usize = 1024;

/// Local files.
#[derive(KubeSchema, Clone, Default, Deserialize, Serialize, PartialEq)]
pub struct Upload {
    /// A tar archive of regular files, compressed with gzip to at most 768 KiB, and encoded as base64.
    #[schemars(length(min = 1, max = 1_048_576))]
    pub archive: String,
    /// Directory of the root module in the archive.
    #[schemars(length(min = 1, max = 1024))]
    pub root: String,
    /// Files and directories that the archive has in full. A plan that reads any other path fails.
    #[schemars(length(min = 1, max = 1000), inner(length(min = 1, max = 1024)))]
    pub paths: Vec<String>,
}

/// One file of an [`Upload`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct UploadedFile {
    /// The file's bytes.
    pub content: Vec<u8>,
    /// Whether its owner may execute it.
    pub is_executable: bool,
}

/// Why files cannot be packed or unpacked.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum UploadError {
    /// The compressed archive has this many bytes.
    #[error("The upload has {} KiB after compression, and the limit is {} KiB.", .0 >> 10, MAX_UPLOAD_BYTES >> 10)]
    TooLarge(usize),
    /// The files are too large or too many.
    #[error("The upload exceeds the limit of {} MiB or {MAX_FILES} files before compression.", MAX_UNPACKED_BYTES >> 20)]
    TooLargeUnpacked,
    /// The entry with this path is a link, a device or similar.
    #[error("The upload's entry \"{0}\" is not a regular file. Replace links with their targets.")]
    NotAFile(String),
    /// This path could leave the archive, or occurs twice.
    #[error(
        "The upload's path \"{0}\" is invalid. Use distinct relative paths without \".\" or \"..\" segments."
    )]
    InvalidPath(String),
    /// The data is in another format.
    #[error("The upload is not a tar archive with gzip compression and base64 encoding.")]
    Corrupt,
}

impl fmt::Debug for Upload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Upload")
            .field("root", &self.root)
            .finish_non_exhaustive()
    }
}

impl UploadedFile {
    /// A file with this content.
    pub fn new(content: Vec<u8>, is_executable: bool) -> Self {
        Self {
            content,
            is_executable,
        }
    }
}

impl Upload {
    /// Fails if this many files, with this total size, are too much for an upload.
    pub fn check_size(count: usize, bytes: u64) -> Result<(), UploadError> {
        if count > MAX_FILES || bytes > MAX_UNPACKED_BYTES {
            return Err(UploadError::TooLargeUnpacked);
        }
        Ok(())
    }

    /// Packs `files`, whose keys are their paths.
    pub fn pack(
        files: &BTreeMap<String, UploadedFile>,
        root: String,
        paths: Vec<String>,
    ) -> Result<Self, UploadError> {
        let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
        for (path, file) in files {
            let mut header = tar::Header::new_gnu();
            header.set_size(file.content.len() as u64);
            header.set_mode(if file.is_executable { 0o755 } else { 0o644 });
            let appended = builder.append_data(&mut header, path, file.content.as_slice());
            appended.map_err(|_| invalid_path(path))?;
        }

        let compressed = builder.into_inner().and_then(GzEncoder::finish);
        let compressed = compressed.map_err(|_| UploadError::Corrupt)?;
        if compressed.len() > MAX_UPLOAD_BYTES {
            return Err(UploadError::TooLarge(compressed.len()));
        }
        Ok(Self {
            archive: BASE64_STANDARD.encode(compressed),
            root,
            paths,
        })
    }

    /// Returns the files by their paths. Also validates `root` and `paths`, in which `.` is the top directory.
    pub fn unpack(&self) -> Result<BTreeMap<String, UploadedFile>, UploadError> {
        let mut directories = self.paths.iter().chain([&self.root]);
        if let Some(path) = directories.find(|path| *path != "." && !is_plain(path)) {
            return Err(invalid_path(path));
        }

        let compressed = BASE64_STANDARD.decode(&self.archive);
        let compressed = compressed.map_err(|_| UploadError::Corrupt)?;
        // The limit covers the whole stream, so that it also bounds headers and long names.
        let header_bytes = MAX_FILES as u64 * 4096;
        let mut stream = GzDecoder::new(compressed.as_slice()).take(MAX_UNPACKED_BYTES + header_bytes);

        let files = read_files(&mut stream);
        if stream.limit() == 0 {
            return Err(UploadError::TooLargeUnpacked);
        }
        files
    }
}

fn read_files(stream: impl Read) -> Result<BTreeMap<String, UploadedFile>, UploadError> {
    let corrupt = |_: io::Error| UploadError::Corrupt;
    let mut files = BTreeMap::new();
    let mut bytes = 0_u64;

    for entry in tar::Archive::new(stream).entries().map_err(corrupt)? {
        let mut entry = entry.map_err(corrupt)?;
        let path = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        match entry.header().entry_type() {
            tar::EntryType::Regular => {}
            tar::EntryType::Directory => continue,
            _ => return Err(UploadError::NotAFile(shown(&path))),
        }
        if !is_plain(&path) || files.contains_key(&path) {
            return Err(invalid_path(&path));
        }

        bytes = bytes.saturating_add(entry.size());
        Upload::check_size(files.len() + 1, bytes)?;
        let is_executable = entry.header().mode().map_err(corrupt)? & 0o100 != 0;
        let mut content = Vec::new();
        entry.read_to_end(&mut content).map_err(corrupt)?;
        files.insert(path, UploadedFile::new(content, is_executable));
    }
    Ok(files)
}

fn is_plain(path: &str) -> bool {
    let is_name = |segment: &str| !matches!(segment, "" | "." | "..");
    path.len() <= MAX_PATH_BYTES && !path.contains('\0') && path.split('/').all(is_name)
}

fn invalid_path(path: &str) -> UploadError {
    UploadError::InvalidPath(shown(path))
}

fn shown(path: &str) -> String {
    escape_line(&format!("{path:.200}"))
}

#[cfg(test)]
mod tests {
    use tar::EntryType;

    use super::*;

    /// An upload with one entry, whose name is not validated.
    fn crafted(name: &str, kind: EntryType, size: u64) -> Upload {
        let mut header = tar::Header::new_old();
        header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
        header.set_entry_type(kind);
        header.set_size(size);
        header.set_mode(0o644);
        header.set_cksum();

        let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
        builder.append(&header, io::repeat(b'a').take(size)).unwrap();
        Upload {
            archive: BASE64_STANDARD.encode(builder.into_inner().unwrap().finish().unwrap()),
            root: ".".to_owned(),
            paths: vec![".".to_owned()],
        }
    }

    #[test]
    fn files_keep_their_paths_contents_and_modes() {
        let long = format!("{}/main.tf", "directory".repeat(20));
        let files = BTreeMap::from([
            (long, UploadedFile::new(vec![0, 255], false)),
            ("run.sh".to_owned(), UploadedFile::new(Vec::new(), true)),
        ]);

        let upload = Upload::pack(&files, ".".to_owned(), vec![".".to_owned()]).unwrap();

        assert_eq!(upload.unpack().unwrap(), files);
    }

    #[test]
    fn links_escaping_paths_and_huge_expansions_are_refused() {
        let with_root = |root: &str| Upload {
            root: root.to_owned(),
            ..crafted("a", EntryType::Regular, 1)
        };
        let garbage = Upload {
            archive: "YQ==".to_owned(),
            ..with_root(".")
        };

        for (upload, expected) in [
            (crafted("a", EntryType::Symlink, 0), "is not a regular file"),
            (crafted("a", EntryType::Link, 0), "is not a regular file"),
            (crafted("a/../../b", EntryType::Regular, 1), "is invalid"),
            (crafted("/etc/b", EntryType::Regular, 1), "is invalid"),
            (with_root("../a"), "is invalid"),
            (crafted("a", EntryType::Regular, 33 << 20), "exceeds the limit"),
            (garbage, "is not a tar archive"),
        ] {
            let error = upload.unpack().unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
