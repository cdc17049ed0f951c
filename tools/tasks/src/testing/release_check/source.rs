//! Identifies the code that is checked: the commit, and the content of every file that Git does not ignore.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::ErrorKind;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::SystemTime;

use anyhow::{Context, Result};
use ashlar_testkit::process;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::release::dist::checksums;

/// The identity of the code. It is the same in every checkout with this commit and these files.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Source {
    commit: String,
    /// A SHA-256 digest of the names and contents of the files.
    files: String,
}

/// The state of a checkout at one time.
pub(super) struct Snapshot {
    commit: String,
    files: BTreeMap<String, FileState>,
}

#[derive(PartialEq, Eq)]
struct FileState {
    content: Content,
    /// Reveals an edit that was reverted between two snapshots.
    modified: SystemTime,
}

#[derive(PartialEq, Eq, Serialize)]
enum Content {
    File {
        digest: String,
        is_executable: bool,
    },
    Link(PathBuf),
    /// A nested repository, whose files Git does not list.
    Directory,
}

impl Snapshot {
    pub(super) fn take(root: &Path) -> Result<Self> {
        let commit = git(root, "rev-parse HEAD")?.trim_end().to_owned();
        let names = git(root, "ls-files -z --cached --others --exclude-standard")?;

        let mut files = BTreeMap::new();
        for name in names.split_terminator('\0') {
            let state = FileState::read(&root.join(name)).with_context(|| format!("cannot read {name}"))?;
            if let Some(state) = state {
                files.insert(name.to_owned(), state);
            }
        }
        Ok(Self { commit, files })
    }

    pub(super) fn source(&self) -> Result<Source> {
        let contents = Vec::from_iter(self.files.iter().map(|(name, state)| (name, &state.content)));
        Ok(Source {
            commit: self.commit.clone(),
            files: hex::encode(Sha256::digest(serde_json::to_vec(&contents)?)),
        })
    }

    /// The names of the files that differ in `later`, preceded by `HEAD` if the commit differs.
    pub(super) fn changes<'a>(&'a self, later: &'a Self) -> Vec<&'a str> {
        let mut changes = Vec::new();
        if self.commit != later.commit {
            changes.push("HEAD");
        }

        let names = BTreeSet::from_iter(self.files.keys().chain(later.files.keys()));
        for name in names {
            if self.files.get(name) != later.files.get(name) {
                changes.push(name);
            }
        }
        changes
    }
}

impl FileState {
    /// Returns `None` for a tracked file that was deleted.
    fn read(path: &Path) -> Result<Option<Self>> {
        let metadata = match fs::symlink_metadata(path) {
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
                return Ok(None);
            }
            result => result?,
        };

        let content = if metadata.is_symlink() {
            Content::Link(fs::read_link(path)?)
        } else if metadata.is_dir() {
            Content::Directory
        } else {
            Content::File {
                digest: checksums::digest(path)?,
                is_executable: metadata.permissions().mode() & 0o100 != 0,
            }
        };
        Ok(Some(Self {
            content,
            modified: metadata.modified()?,
        }))
    }
}

/// Names the code of the checkout in `root`, for messages.
pub(super) fn describe(root: &Path) -> Result<String> {
    let commit = short_commit(root)?;
    let changes = git(root, "status --porcelain --untracked-files=normal")?;

    if changes.is_empty() {
        Ok(format!("commit {commit}"))
    } else {
        Ok(format!("commit {commit} with uncommitted changes"))
    }
}

/// The digits of the current commit that `ashlar --version` shows.
pub(super) fn short_commit(root: &Path) -> Result<String> {
    let commit = git(root, "rev-parse HEAD")?;
    Ok(format!("{commit:.12}"))
}

fn git(root: &Path, arguments: &str) -> Result<String> {
    let mut git = Command::new(process::need("git", "identify the code that is checked")?);
    process::output(git.current_dir(root).args(arguments.split(' ')))
}
