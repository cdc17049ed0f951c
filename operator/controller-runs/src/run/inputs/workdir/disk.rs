//! Writes, scans and removes directory trees. Providers can create arbitrary files in a tree, so a scan has size limits
//! and never follows a symbolic link.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File, Permissions},
    io::{self, Read, Write},
    num::NonZeroU32,
    os::unix::fs::{PermissionsExt, lchown, symlink},
    path::Path,
};

use ashlar_runner::{entry_names, open_beneath};
use rustix::fs::{AtFlags, FileType, readlinkat, statat};

use super::snapshot::{Changes, Entry, Snapshot};

/// Maximum number of entries that a plan may create.
const MAX_NEW_ENTRIES: usize = 50_000;
/// Maximum length in bytes of a new entry's relative path. It also bounds the depth.
const MAX_PATH: usize = 1024;
const DIRECTORY_MODE: u32 = 0o755;
/// The bits of a mode that a snapshot records.
const PERMISSION_BITS: u32 = 0o777;

/// Why the changes to a directory cannot be stored.
#[derive(Debug, thiserror::Error)]
pub enum ScanError {
    #[error(
        "they exceed the limit of {} MiB at {path:?}. Write smaller files, or ask an administrator to raise \
         work.planFilesMiB (--plan-files-mib)", limit >> 20
    )]
    TooLarge { path: String, limit: u64 },
    #[error(
        "there are more than {MAX_NEW_ENTRIES} new files and directories. Write temporary files to $TMPDIR instead"
    )]
    TooMany,
    #[error("a path in {0:?} is not UTF-8 or is longer than {MAX_PATH} bytes. Rename the file")]
    InvalidPath(String),
    #[error("{0:?} cannot be read: {1}")]
    Unreadable(String, io::Error),
}

/// Creates the directory `top` with `files` in it. Modes do not depend on the umask.
pub(super) fn write(top: &Path, files: &Snapshot, owner: Option<NonZeroU32>) -> io::Result<()> {
    create(top, &Entry::Directory, owner)?;
    for (path, entry) in &files.0 {
        // Never write through a link.
        if let Some((parent, _)) = path.rsplit_once('/')
            && files.0.get(parent) != Some(&Entry::Directory)
        {
            return Err(io::Error::other(format!(
                "{parent:?} is both a file and a directory"
            )));
        }
        create(&top.join(path), entry, owner)
            .map_err(|error| io::Error::other(format!("{path:?}: {error}")))?;
    }
    Ok(())
}

fn create(path: &Path, entry: &Entry, owner: Option<NonZeroU32>) -> io::Result<()> {
    match entry {
        Entry::Directory => {
            fs::create_dir(path)?;
            fs::set_permissions(path, Permissions::from_mode(DIRECTORY_MODE))?;
        }
        Entry::File { mode, content } => {
            let mut file = File::create_new(path)?;
            file.write_all(content)?;
            file.set_permissions(Permissions::from_mode(*mode))?;
        }
        Entry::Link(target) => symlink(target, path)?,
    }

    if let Some(id) = owner {
        lchown(path, Some(id.get()), Some(id.get()))?;
    }
    Ok(())
}

/// How a directory differs from a snapshot.
pub(super) struct Scan {
    pub(super) changes: Changes,
    /// Whether there are also differences that are not stored: pipes, sockets or directory modes.
    pub(super) has_other_changes: bool,
}

/// Compares the directory `top` with `initial`. New and modified entries may total `limit` bytes.
pub(super) fn scan(top: &Path, initial: &Snapshot, limit: u64) -> Result<Scan, ScanError> {
    let unreadable = |path: &str, error| ScanError::Unreadable(format!("./{path}"), error);
    let top = File::open(top).map_err(|error| unreadable("", error))?;
    let mut missing: BTreeSet<&String> = initial.0.keys().collect();
    let mut changes = BTreeMap::new();
    let mut remaining = limit;
    let mut visited = 0;
    let mut has_other_changes = false;

    let mut prefixes = vec![String::new()];
    while let Some(prefix) = prefixes.pop() {
        let directory = open_beneath(&top, Path::new(&prefix)).map_err(|error| unreadable(&prefix, error))?;
        has_other_changes |= !directory
            .metadata()
            .is_ok_and(|metadata| metadata.permissions().mode() & PERMISSION_BITS == DIRECTORY_MODE);

        for name in entry_names(&directory).map_err(|error| unreadable(&prefix, error))? {
            let invalid = || ScanError::InvalidPath(format!("./{prefix}"));
            let name = name.map_err(|error| unreadable(&prefix, error))?;
            let name = name.to_str().ok_or_else(invalid)?;
            let path = format!("{prefix}{name}");
            let before = initial.0.get(&path);
            if before.is_none() && path.len() > MAX_PATH {
                return Err(invalid());
            }
            visited += 1;
            if visited > initial.0.len() + MAX_NEW_ENTRIES {
                return Err(ScanError::TooMany);
            }

            // An unchanged file does not count against the limit, so read enough to compare it with `before`. The extra
            // byte reveals a file that is longer than both its earlier size and the remaining limit.
            let longest = remaining.max(before.map_or(0, Entry::size)) + 1;
            let Some(entry) = read(&directory, name, longest).map_err(|error| unreadable(&path, error))?
            else {
                has_other_changes = true;
                continue;
            };
            missing.remove(&path);
            if entry == Entry::Directory {
                prefixes.push(format!("{path}/"));
            }

            if before != Some(&entry) {
                if entry.size() > remaining {
                    return Err(ScanError::TooLarge { path, limit });
                }
                remaining -= entry.size();
                changes.insert(path, Some(entry));
            }
        }
    }

    changes.extend(missing.into_iter().map(|path| (path.clone(), None)));
    Ok(Scan {
        changes: Changes(changes),
        has_other_changes,
    })
}

/// Recursively lists the entries of the directories among `paths`, up to `count` in total. Skips unreadable
/// directories.
pub(crate) fn list_below<'a>(
    top: &Path,
    paths: impl Iterator<Item = &'a String>,
    count: usize,
) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let Ok(top) = File::open(top) else { return found };

    let mut pending: Vec<_> = paths.cloned().collect();
    while let Some(parent) = pending.pop() {
        let Ok(directory) = open_beneath(&top, Path::new(&parent)) else {
            continue;
        };
        let names = entry_names(&directory)
            .into_iter()
            .flatten()
            .map_while(Result::ok);
        for name in names
            .filter_map(|name| name.into_string().ok())
            .take(count - found.len())
        {
            let path = format!("{parent}/{name}");
            if path.len() <= MAX_PATH && found.insert(path.clone()) {
                pending.push(path);
            }
        }
    }
    found
}

/// Reads the files and links at `paths`, up to `limit` bytes and `count` entries in total. Skips an entry that is
/// unreadable or would exceed a limit. The returned flag is false if a limit caused an entry to be skipped.
pub(crate) fn read_files<'a>(
    top: &Path,
    paths: impl Iterator<Item = &'a String>,
    limit: u64,
    count: usize,
) -> (Changes, bool) {
    let Ok(top) = File::open(top) else {
        return (Changes::default(), true);
    };

    let mut remaining = limit;
    let mut all_fit = true;
    let mut files = paths.filter_map(|path| {
        let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
        let directory = open_beneath(&top, Path::new(parent)).ok()?;
        // Read one extra byte to detect a file that is too large.
        let entry = read(&directory, name, remaining + 1).ok()??;
        if entry.size() > remaining {
            all_fit = false;
            return None;
        }
        remaining -= entry.size();
        (entry != Entry::Directory).then(|| (path.clone(), Some(entry)))
    });

    let kept = Changes(files.by_ref().take(count).collect());
    let has_more = files.next().is_some();
    (kept, all_fit && !has_more)
}

/// Whether `path` is a file or link with a content that it does not have in `initial`.
pub(crate) fn is_written(top: &Path, path: &str, initial: &Snapshot) -> bool {
    // The limit is the initial size, so a file that does not fit has grown.
    let size = initial.0.get(path).map_or(0, Entry::size);
    let (file, fits) = read_files(top, [path.to_owned()].iter(), size, 1);
    !fits || file.new_contents(initial).count() > 0
}

/// Reads one entry, and at most `longest` bytes of a file. Sockets and pipes have no content to store and give `None`.
fn read(directory: &File, name: &str, longest: u64) -> io::Result<Option<Entry>> {
    let stat = statat(directory, name, AtFlags::SYMLINK_NOFOLLOW)?;
    Ok(match FileType::from_raw_mode(stat.st_mode) {
        FileType::Directory => Some(Entry::Directory),
        FileType::Symlink => {
            let target = readlinkat(directory, name, Vec::new())?;
            Some(Entry::Link(target.into_string().map_err(io::Error::other)?))
        }
        FileType::RegularFile => {
            let file = open_beneath(directory, Path::new(name))?;
            let mode = file.metadata()?.permissions().mode() & PERMISSION_BITS;

            let mut content = Vec::new();
            file.take(longest).read_to_end(&mut content)?;
            Some(Entry::File {
                mode,
                content: content.into(),
            })
        }
        _ => None,
    })
}

/// Removes a directory tree if it exists. A failure is only logged: one tenant's files must not stop other runs.
pub fn remove(top: &Path) {
    let removed = fs::remove_dir_all(top).or_else(|error| match error.kind() {
        io::ErrorKind::NotFound => Ok(()),
        // Root skips this step. It can remove read-only directories anyway, and must not change modes along paths that
        // another user controls.
        io::ErrorKind::PermissionDenied if !rustix::process::geteuid().is_root() => {
            make_writable(top).and_then(|()| fs::remove_dir_all(top))
        }
        _ => Err(error),
    });
    if let Err(error) = removed {
        tracing::warn!(%error, directory = %top.display(), "failed to remove a working directory");
    }
}

/// Makes a tree writable so that it can be removed. Some build tools leave read-only directories.
fn make_writable(top: &Path) -> io::Result<()> {
    let mut directories = vec![top.to_owned()];
    while let Some(directory) = directories.pop() {
        fs::set_permissions(&directory, Permissions::from_mode(0o700))?;
        for entry in fs::read_dir(directory)? {
            let entry = entry?;
            if entry.file_type()?.is_dir() {
                directories.push(entry.path());
            }
        }
    }
    Ok(())
}
