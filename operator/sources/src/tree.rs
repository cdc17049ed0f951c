//! A tree of files being made from a package, which may be hostile: nothing is written outside the folder, only plain files
//! and folders are made, and each limit holds for what really comes out.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    io::{Read, Write},
    os::unix::fs::{OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
    time::Instant,
};

use sha2::{Digest, Sha256};

use crate::{
    fault::Fault,
    limits::{Limits, bytes},
    omitted::{MARKER, NAMES},
};

/// Longest name of a file in bytes, as file systems have it, and longest path.
const LONGEST_NAME: usize = 255;
const LONGEST_PATH: usize = 4096;
/// Most bytes of a path on the average: many long ones would take much memory.
const USUAL_PATH: usize = 512;

/// Most links that lead to each other in a row, as Linux has it.
const MOST_HOPS: usize = 40;

/// A tree of files being made.
pub(crate) struct Tree {
    folder: PathBuf,
    limits: Limits,
    deadline: Instant,
    /// Files by path, with the SHA-256 of their content and whether they are programs.
    files: BTreeMap<String, Entry>,
    folders: BTreeSet<String>,
    links: BTreeMap<String, String>,
    /// The symbolic links that could not be resolved safely.
    omitted_links: BTreeSet<String>,
    entries: usize,
    /// Bytes that names may still come to, all together.
    names_left: usize,
    written: u64,
}

#[derive(Clone, PartialEq, Eq)]
struct Entry {
    digest: String,
    program: bool,
}

impl Tree {
    /// An empty tree in an empty folder.
    pub(crate) fn new(folder: &Path, limits: &Limits, deadline: Instant) -> Self {
        Self {
            folder: folder.to_owned(),
            limits: limits.clone(),
            deadline,
            files: BTreeMap::new(),
            folders: BTreeSet::new(),
            links: BTreeMap::new(),
            omitted_links: BTreeSet::new(),
            entries: 0,
            names_left: limits
                .files
                .saturating_mul(USUAL_PATH)
                .saturating_add(LONGEST_PATH),
            written: 0,
        }
    }

    /// Makes a folder, and those it is in.
    pub(crate) fn folder(&mut self, path: &str) -> Result<(), Fault> {
        let path = self.check(path)?;
        if self.omit_invalid_name(&path)? {
            return Ok(());
        }
        // One that is made is counted there.
        if path.is_empty() || self.folders.contains(&path) {
            return self.count();
        }
        self.make_folders(&path)
    }

    /// Makes a file.
    pub(crate) fn file(&mut self, path: &str, program: bool, content: &mut dyn Read) -> Result<(), Fault> {
        let path = self.check(path)?;
        if path.is_empty() {
            return Err(Fault::refused("The package contains a file with an empty name."));
        }
        if self.omit_invalid_name(&path)? {
            return self.discard(content);
        }
        self.count()?;
        if let Some((folder, _)) = path.rsplit_once('/') {
            self.make_folders(folder)?;
        }
        self.count_name(&path)?;
        if self.folders.contains(&path) || self.files.contains_key(&path) || self.links.contains_key(&path) {
            return Err(Fault::refused(format!(
                "The package contains {} twice.",
                shown(&path)
            )));
        }
        let target = self.folder.join(&path);
        let unwritable = |error: io::Error| Fault::local("Failed to unpack the package", &error);
        let mut output = fs::OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(if program { 0o755 } else { 0o644 })
            .open(&target)
            .map_err(|error| creation_failed(&path, &error))?;
        let mut digest = Sha256::new();
        let mut buffer = vec![0; 64 << 10];
        let mut size = 0u64;
        loop {
            let count = match content.read(&mut buffer) {
                Ok(0) => break,
                Ok(count) => count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(broken(error)),
            };
            let chunk = buffer.get(..count).unwrap_or_default();
            size += count as u64;
            self.written += count as u64;
            if size > self.limits.file_bytes {
                let limit = bytes(self.limits.file_bytes);
                let path = shown(&path);
                return Err(Fault::refused(format!(
                    "The package file {path} exceeds the limit of {limit} for one file."
                )));
            }
            if self.written > self.limits.unpacked_bytes {
                return Err(too_large(&self.limits));
            }
            if Instant::now() > self.deadline {
                return Err(too_slow(&self.limits));
            }
            digest.update(chunk);
            output.write_all(chunk).map_err(unwritable)?;
        }
        let digest = hex::encode(digest.finalize());
        self.files.insert(path, Entry { digest, program });
        Ok(())
    }

    /// Notes a symbolic link; what it leads to takes its place in the end.
    pub(crate) fn link(&mut self, path: &str, target: &str) -> Result<(), Fault> {
        let path = self.check(path)?;
        if self.omit_invalid_name(&path)? {
            return Ok(());
        }
        self.count()?;
        if target.len() > LONGEST_PATH {
            return Err(Fault::refused(format!(
                "The target of symbolic link {} in the package is longer than {LONGEST_PATH} bytes.",
                shown(&path)
            )));
        }
        self.count_name(target)?;
        if let Some((folder, _)) = path.rsplit_once('/') {
            self.make_folders(folder)?;
        }
        self.count_name(&path)?;
        if self.folders.contains(&path) || self.files.contains_key(&path) || self.links.contains_key(&path) {
            return Err(Fault::refused(format!(
                "The package contains {} twice.",
                shown(&path)
            )));
        }
        self.links.insert(path, target.to_owned());
        Ok(())
    }

    /// Records that the entry `name` of `folder` is left out. The first message for a directory is retained.
    pub(crate) fn omit(&mut self, folder: &str, name: &str, message: &str) -> Result<(), Fault> {
        let marker = self.check(&format!("./{folder}/{MARKER}"))?;
        // A name that a file system cannot store is not recorded.
        if !name.contains(['\0', '/'])
            && let Ok(record) = self.check(&format!("./{folder}/{NAMES}/{name}"))
        {
            self.make_folders(&record)?;
        }
        if self.files.contains_key(&marker) {
            return self.count();
        }
        self.file(&marker, false, &mut message.as_bytes())
    }

    /// Omits a path that has a control character, and returns whether it did.
    fn omit_invalid_name(&mut self, path: &str) -> Result<bool, Fault> {
        let Some((before, _)) = path.split_once(char::is_control) else {
            return Ok(false);
        };
        let message = format!(
            "The package contains a path that includes a control character: {}. Rename it.",
            shown(path)
        );
        let folder = before.rsplit_once('/').map_or("", |(folder, _)| folder);
        let name = path.split('/').find(|name| name.contains(char::is_control));
        self.omit(folder, name.unwrap_or_default(), &message)?;
        Ok(true)
    }

    /// Reads the content of an omitted file, which still counts against the size limit.
    fn discard(&mut self, content: &mut dyn Read) -> Result<(), Fault> {
        let available = self.limits.unpacked_bytes.saturating_sub(self.written);
        let mut limited = content.take(available.saturating_add(1));
        self.written += io::copy(&mut limited, &mut io::sink()).map_err(broken)?;
        if self.written > self.limits.unpacked_bytes {
            return Err(too_large(&self.limits));
        }
        Ok(())
    }

    /// Omits a symbolic link. `problem` completes a sentence about it.
    fn omit_link(&mut self, path: &str, problem: &str) -> Result<(), Fault> {
        self.omitted_links.insert(path.to_owned());
        let message = format!(
            "The symbolic link {} {problem}. Remove the link, or replace it with a copy of its target.",
            shown(path)
        );
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        self.omit(folder, name, &message)
    }

    /// Takes in what lies in a folder of this machine, but entries with the names that are left out.
    pub(crate) fn copy_of(&mut self, folder: &Path, left_out: &[&str]) -> Result<(), Fault> {
        self.copy_folder(folder, "", left_out)
    }

    fn copy_folder(&mut self, folder: &Path, prefix: &str, left_out: &[&str]) -> Result<(), Fault> {
        let unreadable = |error: io::Error| Fault::local("Failed to read a local source directory", &error);
        for entry in fs::read_dir(folder).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if left_out.contains(&&*name) {
                continue;
            }
            let path = if prefix.is_empty() {
                name
            } else {
                format!("{prefix}/{name}")
            };
            let kind = entry.file_type().map_err(unreadable)?;
            if kind.is_dir() {
                self.folder(&path)?;
                self.copy_folder(&entry.path(), &path, left_out)?;
            } else if kind.is_symlink() {
                let target = fs::read_link(entry.path()).map_err(unreadable)?;
                self.link(&path, &target.to_string_lossy())?;
            } else if kind.is_file() {
                let mode = entry.metadata().map_err(unreadable)?.permissions().mode();
                let mut content = fs::File::open(entry.path()).map_err(unreadable)?;
                self.file(&path, mode & 0o100 != 0, &mut content)?;
            }
        }
        Ok(())
    }

    /// Puts what links lead to in their places, and tells the digest of the whole.
    pub(crate) fn finish(mut self) -> Result<String, Fault> {
        let mut left = std::mem::take(&mut self.links);
        // Links may lead to links, and to folders that links are to be placed in; those that lead nowhere are left out:
        // reading them would fail as well.
        let mut patient = true;
        for _ in 0..MOST_HOPS {
            let before = left.len();
            for (path, target) in left.clone() {
                if self.place(&path, &target, &left, patient)? {
                    left.remove(&path);
                    patient = true;
                }
            }
            if left.is_empty() || (left.len() == before && !patient) {
                break;
            }
            patient = left.len() < before;
        }
        let mut hash = Sha256::new();
        for (path, entry) in &self.files {
            hash.update(line(&entry.digest, entry.program, path));
        }
        Ok(format!("sha256:{}", hex::encode(hash.finalize())))
    }

    /// Puts what a link leads to in its place; false if that is not there (yet). `patient`: not from a folder that others
    /// of those `left` are to be placed in.
    fn place(
        &mut self,
        path: &str,
        target: &str,
        left: &BTreeMap<String, String>,
        patient: bool,
    ) -> Result<bool, Fault> {
        let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
        let is_omitted = |target: &String| {
            let ends = target.match_indices('/').map(|(end, _)| end);
            ends.chain([target.len()])
                .filter_map(|end| target.get(..end))
                .any(|prefix| self.omitted_links.contains(prefix))
        };
        let Some(target) = resolve_link(folder, target).filter(|target| !is_omitted(target)) else {
            let problem = format!("points outside the package, through {}", shown(target));
            return self.omit_link(path, &problem).map(|()| true);
        };
        if let Some(entry) = self.files.get(&target).cloned() {
            self.copy(&target, path, entry)?;
            return Ok(true);
        }
        let inside = format!("{target}/");
        let found = target.is_empty() || self.folders.contains(&target);
        let waits = left
            .range(inside.clone()..)
            .next()
            .is_some_and(|(name, _)| name.starts_with(&inside));
        if found && waits && patient {
            return Ok(false);
        }
        if found {
            if target.is_empty() || path.starts_with(&inside) {
                let problem = "points to one of its parent directories, which creates a cycle";
                return self.omit_link(path, problem).map(|()| true);
            }
            self.make_folders(path)?;
            let below: Vec<(String, Entry)> = self
                .files
                .range(inside.clone()..)
                .take_while(|(name, _)| name.starts_with(&inside))
                .map(|(name, entry)| (name.clone(), entry.clone()))
                .collect();
            for (name, entry) in below {
                let rest = name.strip_prefix(&inside).unwrap_or(&name);
                self.count()?;
                self.copy(&name, &format!("{path}/{rest}"), entry)?;
            }
        }
        Ok(found)
    }

    fn copy(&mut self, from: &str, to: &str, entry: Entry) -> Result<(), Fault> {
        let source = self.folder.join(from);
        let mut content =
            fs::File::open(source).map_err(|error| Fault::local("Failed to unpack the package", &error))?;
        self.file(to, entry.program, &mut content)
    }

    /// The path in its shortest form; not if it leads elsewhere.
    fn check(&self, path: &str) -> Result<String, Fault> {
        let refuse = |why: &str| {
            let path = shown(path);
            Err(Fault::refused(format!(
                "The package contains a path that {why}: {path}."
            )))
        };
        if path.starts_with('/') {
            return refuse("is absolute");
        }
        if path.len() > LONGEST_PATH {
            return refuse("is longer than 4096 bytes");
        }
        let mut parts = Vec::new();
        for part in path.split('/') {
            match part {
                "" | "." => {}
                ".." => return refuse("points outside the package"),
                part if part.len() > LONGEST_NAME => return refuse("has a component longer than 255 bytes"),
                part => parts.push(part),
            }
        }
        if parts.len() > self.limits.path_depth {
            let limit = self.limits.path_depth;
            return Err(Fault::refused(format!(
                "The package path {} is nested deeper than the limit of {limit} directories.",
                shown(path)
            )));
        }
        Ok(parts.join("/"))
    }

    /// Counts something that takes a place among the files.
    pub(crate) fn count(&mut self) -> Result<(), Fault> {
        self.entries += 1;
        if self.entries > self.limits.files {
            let limit = self.limits.files;
            return Err(Fault::refused(format!(
                "The package exceeds the limit of {limit} files, directories and links."
            )));
        }
        Ok(())
    }

    fn count_name(&mut self, name: &str) -> Result<(), Fault> {
        let left = self.names_left.checked_sub(name.len());
        self.names_left = left.ok_or_else(|| {
            let limit = self.limits.files;
            Fault::refused(format!(
                "The combined length of the paths in the package exceeds the limit ({limit} entries of \
                 {USUAL_PATH} bytes)."
            ))
        })?;
        Ok(())
    }

    fn make_folders(&mut self, path: &str) -> Result<(), Fault> {
        let ends = path.char_indices().filter(|(_, c)| *c == '/').map(|(at, _)| at);
        for end in ends.chain([path.len()]) {
            let Some(folder) = path.get(..end).filter(|folder| !folder.is_empty()) else {
                continue;
            };
            if self.folders.contains(folder) {
                continue;
            }
            self.count()?;
            self.count_name(folder)?;
            if self.files.contains_key(folder) || self.links.contains_key(folder) {
                let path = shown(folder);
                return Err(Fault::refused(format!(
                    "The package contains {path} both as a directory and as a file or link."
                )));
            }
            fs::create_dir(self.folder.join(folder)).map_err(|error| creation_failed(folder, &error))?;
            self.folders.insert(folder.to_owned());
        }
        Ok(())
    }
}

/// The path in the package of a link's target, or `None` if the target is outside.
fn resolve_link(folder: &str, target: &str) -> Option<String> {
    if target.starts_with('/') {
        return None;
    }
    let mut parts: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    for part in target.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop()?;
            }
            part => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

/// Duplicates are rejected earlier, so an existing entry has a name that this file system treats as equal.
fn creation_failed(path: &str, error: &io::Error) -> Fault {
    if error.kind() != io::ErrorKind::AlreadyExists {
        return Fault::local("Failed to unpack the package", error);
    }
    Fault::refused(format!(
        "The package contains {} and another path that differs only in case. Rename one of them, or move the \
         cache to a case-sensitive file system.",
        shown(path)
    ))
}

/// What stands for a file in the digest of its tree.
fn line(digest: &str, program: bool, path: &str) -> String {
    format!("{digest} {} {path}\n", if program { 'x' } else { '-' })
}

/// The digest of the tree of files in a folder, as a pin has it. Nothing but plain files and folders can be part
/// of it.
pub fn digest(folder: &Path) -> io::Result<String> {
    let mut files = BTreeMap::new();
    gather(folder, "", &mut files)?;
    let mut hash = Sha256::new();
    for (path, entry) in &files {
        hash.update(line(&entry.digest, entry.program, path));
    }
    Ok(format!("sha256:{}", hex::encode(hash.finalize())))
}

fn gather(folder: &Path, prefix: &str, files: &mut BTreeMap<String, Entry>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name().into_string();
        let name = name.map_err(|_| io::Error::other("a file name is not UTF-8"))?;
        let path = if prefix.is_empty() {
            name
        } else {
            format!("{prefix}/{name}")
        };
        let kind = entry.file_type()?;
        if kind.is_dir() {
            gather(&entry.path(), &path, files)?;
        } else if kind.is_file() {
            let mut hash = Sha256::new();
            io::copy(&mut fs::File::open(entry.path())?, &mut hash)?;
            let digest = hex::encode(hash.finalize());
            let program = entry.metadata()?.permissions().mode() & 0o100 != 0;
            files.insert(path, Entry { digest, program });
        } else {
            return Err(io::Error::other("an entry is not a regular file or directory"));
        }
    }
    Ok(())
}

pub(crate) fn too_large(limits: &Limits) -> Fault {
    let limit = bytes(limits.unpacked_bytes);
    Fault::refused(format!("The unpacked package exceeds the limit of {limit}."))
}

pub(crate) fn too_slow(limits: &Limits) -> Fault {
    let seconds = limits.time.as_secs_f64();
    Fault::unreachable(format!(
        "The download took longer than the limit of {seconds} seconds."
    ))
}

/// A fault that came through a reader stays what it was.
pub(crate) fn broken(error: io::Error) -> Fault {
    match error.get_ref().and_then(|inner| inner.downcast_ref::<Fault>()) {
        Some(fault) => fault.clone(),
        None => Fault::refused(format!("The package is corrupt: {error}.")),
    }
}

/// A name from a package, fit to be shown.
pub(crate) fn shown(name: &str) -> String {
    let short: String = name.chars().take(200).collect();
    format!("{short:?}")
}

#[cfg(test)]
mod tests;
