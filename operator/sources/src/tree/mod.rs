//! Writes the entries of an untrusted package to a directory.
//!
//! Nothing is written outside the directory, and only regular files and directories are created. Limits apply to the
//! bytes written, not to declared sizes.
//!
//! | Module | Contents |
//! |---|---|
//! | `links` | Replaces symbolic links with copies, and finishes the tree |
//! | `omitted` | Marker files for entries that cannot be unpacked |
//! | `substitutions` | The record of those replacements and omissions |
//! | `digest` | The digest of a tree |
//! | `gitmodules` | Reads `.gitmodules` |

pub(crate) mod digest;
pub(crate) mod gitmodules;
mod links;
pub(crate) mod omitted;
pub(crate) mod substitutions;

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    io::{self, Read, Write},
    os::unix::fs::{OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
    time::Instant,
};

use sha2::{Digest, Sha256};

use self::{
    digest::FileEntry,
    omitted::{OMITTED_MARKER, OMITTED_NAMES_DIR},
    substitutions::Substitutions,
};
use crate::{
    error::{FetchError, Result, corrupt_package, quoted},
    limits::{Limits, file_count_error, format_bytes, timeout_error, unpacked_size_error},
};

/// The usual file system limit for one path component.
const MAX_NAME_BYTES: usize = 255;
const MAX_PATH_BYTES: usize = 4096;
/// The allowed average length of a path, which bounds the memory that the paths of a package occupy.
const MAX_AVERAGE_PATH_BYTES: usize = 512;

/// The description of a finished directory tree.
pub(crate) struct Tree {
    pub(crate) digest: String,
    pub(crate) substitutions: Substitutions,
}

/// Builds a directory tree and computes its digest.
pub(crate) struct TreeBuilder {
    dir: PathBuf,
    pub(crate) limits: Limits,
    deadline: Instant,
    files: BTreeMap<String, FileEntry>,
    dirs: BTreeSet<String>,
    /// The target of each symbolic link, by path.
    links: BTreeMap<String, String>,
    /// The symbolic links that could not be resolved safely.
    omitted_links: BTreeSet<String>,
    substitutions: Substitutions,
    /// The number of entries that count against the limit.
    entries: usize,
    /// The remaining budget for all paths and link targets.
    name_bytes_remaining: usize,
    /// The size of all files so far, in bytes.
    written: u64,
}

impl TreeBuilder {
    /// `dir` must exist and be empty.
    pub(crate) fn new(dir: &Path, limits: &Limits, deadline: Instant) -> Self {
        Self {
            dir: dir.to_owned(),
            limits: limits.clone(),
            deadline,
            files: BTreeMap::new(),
            dirs: BTreeSet::new(),
            links: BTreeMap::new(),
            omitted_links: BTreeSet::new(),
            substitutions: Substitutions::default(),
            entries: 0,
            name_bytes_remaining: limits
                .files
                .saturating_mul(MAX_AVERAGE_PATH_BYTES)
                .saturating_add(MAX_PATH_BYTES),
            written: 0,
        }
    }

    /// Creates a directory and its parents.
    pub(crate) fn add_dir(&mut self, path: &str) -> Result<()> {
        let path = self.normalize(path)?;
        if self.omit_invalid_name(&path)? {
            return Ok(());
        }
        // `create_dirs` counts only new directories, but repeated entries must count too.
        if path.is_empty() || self.dirs.contains(&path) {
            return self.count_entry();
        }
        self.create_dirs(&path)
    }

    /// Writes a file, and creates its parent directories.
    pub(crate) fn add_file(&mut self, path: &str, executable: bool, content: &mut dyn Read) -> Result<()> {
        let path = self.normalize(path)?;
        if path.is_empty() {
            return Err(FetchError::refused(
                "The package contains a file with an empty name.",
            ));
        }
        if self.omit_invalid_name(&path)? {
            return self.discard(content);
        }
        self.count_entry()?;
        self.reserve_path(&path)?;

        let target = self.dir.join(&path);
        let mut output = fs::OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(if executable { 0o755 } else { 0o644 })
            .open(&target)
            .map_err(|error| creation_failed(&path, &error))?;
        let digest = self.copy_content(&path, content, &mut output)?;
        self.files.insert(path, FileEntry { digest, executable });
        Ok(())
    }

    /// Copies the content of the file `path` within the size and time limits, and returns its SHA-256.
    fn copy_content(&mut self, path: &str, content: &mut dyn Read, output: &mut fs::File) -> Result<String> {
        let unwritable = |error: io::Error| FetchError::local("Failed to unpack the package", &error);
        let mut digest = Sha256::new();
        let mut buffer = vec![0; 64 << 10];
        let mut size = 0u64;
        loop {
            let count = match content.read(&mut buffer) {
                Ok(0) => break,
                Ok(count) => count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(corrupt_package(error)),
            };
            let chunk = buffer.get(..count).unwrap_or_default();

            size += count as u64;
            self.written += count as u64;
            if size > self.limits.file_bytes {
                let limit = format_bytes(self.limits.file_bytes);
                let path = quoted(path);
                return Err(FetchError::refused(format!(
                    "The package file {path} exceeds the limit of {limit} for one file."
                )));
            }
            if self.written > self.limits.unpacked_bytes {
                return Err(unpacked_size_error(&self.limits));
            }
            if Instant::now() > self.deadline {
                return Err(timeout_error(&self.limits));
            }

            digest.update(chunk);
            output.write_all(chunk).map_err(unwritable)?;
        }
        Ok(hex::encode(digest.finalize()))
    }

    /// Records a symbolic link, which [`Self::finish`] replaces with a copy of its target.
    pub(crate) fn add_link(&mut self, path: &str, target: &str) -> Result<()> {
        let path = self.normalize(path)?;
        if self.omit_invalid_name(&path)? {
            return Ok(());
        }

        self.count_entry()?;
        if target.len() > MAX_PATH_BYTES {
            return Err(FetchError::refused(format!(
                "The target of symbolic link {} in the package is longer than {MAX_PATH_BYTES} bytes.",
                quoted(&path)
            )));
        }
        self.count_name(target)?;
        self.reserve_path(&path)?;
        self.links.insert(path, target.to_owned());
        Ok(())
    }

    /// Records that the entry `name` of `dir` is left out, with the error `message`. The directory's marker file retains the
    /// message of its first omitted entry.
    pub(crate) fn omit(&mut self, dir: &str, name: &str, message: &str) -> Result<()> {
        let is_storable = name.len() <= MAX_NAME_BYTES && !name.contains(['\0', '/']);
        let path = join_path(dir, if is_storable { name } else { "" });
        self.substitutions
            .omitted
            .entry(path)
            .or_insert_with(|| message.to_owned());
        self.write_marker(dir, name, message)
    }

    /// Writes the files that describe an omitted entry; see [`omitted`].
    fn write_marker(&mut self, dir: &str, name: &str, message: &str) -> Result<()> {
        let marker = self.normalize(&format!("./{dir}/{OMITTED_MARKER}"))?;
        // A name that a file system cannot store is not recorded.
        if !name.contains(['\0', '/'])
            && let Ok(record) = self.normalize(&format!("./{dir}/{OMITTED_NAMES_DIR}/{name}"))
        {
            self.create_dirs(&record)?;
        }

        if self.files.contains_key(&marker) {
            return self.count_entry();
        }
        self.add_file(&marker, false, &mut message.as_bytes())?;
        self.substitutions.markers.insert(marker);
        Ok(())
    }

    /// Omits a path that has a control character, and returns whether it did.
    fn omit_invalid_name(&mut self, path: &str) -> Result<bool> {
        let Some((before, _)) = path.split_once(char::is_control) else {
            return Ok(false);
        };

        let message = format!(
            "The package contains a path that includes a control character: {}. Rename it.",
            quoted(path)
        );
        let (dir, _) = split_path(before);
        let name = path.split('/').find(|name| name.contains(char::is_control));
        self.omit(dir, name.unwrap_or_default(), &message)?;
        Ok(true)
    }

    /// Reads the content of an omitted file, which still counts against the size limit.
    fn discard(&mut self, content: &mut dyn Read) -> Result<()> {
        let available = self.limits.unpacked_bytes.saturating_sub(self.written);
        let mut limited = content.take(available.saturating_add(1));
        self.written += io::copy(&mut limited, &mut io::sink()).map_err(corrupt_package)?;
        if self.written > self.limits.unpacked_bytes {
            return Err(unpacked_size_error(&self.limits));
        }
        Ok(())
    }

    /// Copies a local directory to `prefix`, skipping entries with an `excluded` name at any depth.
    pub(crate) fn copy_dir(&mut self, dir: &Path, prefix: &str, excluded: &[&str]) -> Result<()> {
        let unreadable =
            |error: io::Error| FetchError::local("Failed to read a local source directory", &error);
        for entry in fs::read_dir(dir).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if excluded.contains(&&*name) {
                continue;
            }

            let path = join_path(prefix, &name);
            let kind = entry.file_type().map_err(unreadable)?;
            if kind.is_dir() {
                self.add_dir(&path)?;
                self.copy_dir(&entry.path(), &path, excluded)?;
            } else if kind.is_symlink() {
                let target = fs::read_link(entry.path()).map_err(unreadable)?;
                self.add_link(&path, &target.to_string_lossy())?;
            } else if kind.is_file() {
                let mode = entry.metadata().map_err(unreadable)?.permissions().mode();
                let mut content = fs::File::open(entry.path()).map_err(unreadable)?;
                self.add_file(&path, mode & 0o100 != 0, &mut content)?;
            }
        }
        Ok(())
    }

    /// Normalizes a relative path. Every entry passes this check, which rejects paths that leave the tree or exceed a
    /// limit.
    fn normalize(&self, path: &str) -> Result<String> {
        let reject = |reason: &str| {
            let path = quoted(path);
            Err(FetchError::refused(format!(
                "The package contains a path that {reason}: {path}."
            )))
        };
        if path.starts_with('/') {
            return reject("is absolute");
        }
        if path.len() > MAX_PATH_BYTES {
            return reject("is longer than 4096 bytes");
        }

        let mut parts = Vec::new();
        for part in path.split('/') {
            match part {
                "" | "." => {}
                ".." => return reject("points outside the package"),
                part if part.len() > MAX_NAME_BYTES => {
                    return reject("has a component longer than 255 bytes");
                }
                part => parts.push(part),
            }
        }
        if parts.len() > self.limits.path_depth {
            let limit = self.limits.path_depth;
            return Err(FetchError::refused(format!(
                "The package path {} is nested deeper than the limit of {limit} directories.",
                quoted(path)
            )));
        }
        Ok(parts.join("/"))
    }

    /// Counts one file, directory, link or submodule against the limit.
    pub(crate) fn count_entry(&mut self) -> Result<()> {
        self.entries += 1;
        if self.entries > self.limits.files {
            return Err(file_count_error(&self.limits));
        }
        Ok(())
    }

    /// Creates the parent directories of a new file or link, and rejects a duplicate path.
    fn reserve_path(&mut self, path: &str) -> Result<()> {
        if let Some((dir, _)) = path.rsplit_once('/') {
            self.create_dirs(dir)?;
        }
        self.count_name(path)?;
        if self.dirs.contains(path) || self.files.contains_key(path) || self.links.contains_key(path) {
            return Err(FetchError::refused(format!(
                "The package contains {} twice.",
                quoted(path)
            )));
        }
        Ok(())
    }

    /// Counts a path or a link target against the limit for their combined length.
    fn count_name(&mut self, name: &str) -> Result<()> {
        let remaining = self.name_bytes_remaining.checked_sub(name.len());
        self.name_bytes_remaining = remaining.ok_or_else(|| {
            let limit = self.limits.files;
            FetchError::refused(format!(
                "The combined length of the paths in the package exceeds the limit ({limit} entries of \
                 {MAX_AVERAGE_PATH_BYTES} bytes)."
            ))
        })?;
        Ok(())
    }

    fn create_dirs(&mut self, path: &str) -> Result<()> {
        for dir in parents(path).chain([path]) {
            if dir.is_empty() || self.dirs.contains(dir) {
                continue;
            }
            self.count_entry()?;
            self.count_name(dir)?;
            if self.files.contains_key(dir) || self.links.contains_key(dir) {
                let path = quoted(dir);
                return Err(FetchError::refused(format!(
                    "The package contains {path} both as a directory and as a file or link."
                )));
            }
            fs::create_dir(self.dir.join(dir)).map_err(|error| creation_failed(dir, &error))?;
            self.dirs.insert(dir.to_owned());
        }
        Ok(())
    }
}

/// The error for a file or directory that could not be created. Exact duplicates are rejected earlier, so "already exists"
/// means that the file system treats two different names as equal.
fn creation_failed(path: &str, error: &io::Error) -> FetchError {
    if error.kind() != io::ErrorKind::AlreadyExists {
        return FetchError::local("Failed to unpack the package", error);
    }
    FetchError::refused(format!(
        "The package contains {} and another path that differs only in case. Rename one of them, or move the \
         cache to a case-sensitive file system.",
        quoted(path)
    ))
}

/// Appends `name` to a path in the tree. The root is the empty path.
pub(crate) fn join_path(dir: &str, name: &str) -> String {
    if dir.is_empty() {
        name.to_owned()
    } else {
        format!("{dir}/{name}")
    }
}

/// The directories that contain a path in the tree, outermost first and without the root.
pub(crate) fn parents(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/')
        .filter_map(move |(end, _)| path.get(..end))
}

/// Splits a path into its directory, which is empty for the root, and its name.
pub(crate) fn split_path(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}

/// Whether `paths` has an entry below `dir`. Always false for the root.
pub(crate) fn has_directory<T>(paths: &BTreeMap<String, T>, dir: &str) -> bool {
    let prefix = format!("{dir}/");
    let first = paths.range(prefix.clone()..).next();
    first.is_some_and(|(path, _)| path.starts_with(&prefix))
}

#[cfg(test)]
mod tests;
