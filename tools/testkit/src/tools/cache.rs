//! Cache entries: directories that are complete or absent, named after a hash of their inputs.
//!
//! An entry is created under a lock in a draft directory and then renamed, so neither an interrupted build nor a
//! concurrent one leaves a partial entry. A finished entry never changes.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};
use sha2::{Digest as _, Sha256};

use crate::{layout, process};

/// The deadline of one download or build.
const INSTALL_TIMEOUT: Duration = Duration::from_secs(30 * 60);

/// A hash of the inputs of an entry.
pub(super) struct Key(Sha256);

impl Key {
    /// `recipe` describes the inputs that are not files.
    pub(super) fn new(recipe: &str) -> Self {
        let mut key = Self(Sha256::new());
        key.part(recipe.as_bytes());
        key
    }

    /// Each part is preceded by its length, so that moving bytes between two parts gives another key.
    fn part(&mut self, bytes: &[u8]) {
        self.0.update((bytes.len() as u64).to_le_bytes());
        self.0.update(bytes);
    }

    /// Adds a file's name and content.
    pub(super) fn file(&mut self, file: &Path) -> Result<()> {
        let content = fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
        self.part(file.file_name().unwrap_or_default().as_encoded_bytes());
        self.part(&content);
        Ok(())
    }

    /// Adds the Go sources and module files below a directory, sorted by name.
    pub(super) fn go_tree(&mut self, directory: &Path) -> Result<()> {
        for entry in sorted(directory)? {
            if entry.is_dir() {
                self.go_tree(&entry)?;
            } else if entry
                .extension()
                .is_some_and(|kind| ["go", "mod", "sum"].into_iter().any(|go| kind == go))
            {
                self.file(&entry)?;
            }
        }
        Ok(())
    }

    /// The key as text.
    pub(super) fn finish(self) -> String {
        hex::encode(&self.0.finalize()[..8])
    }
}

/// The paths in a directory, sorted.
pub(super) fn sorted(directory: &Path) -> Result<Vec<PathBuf>> {
    let read = || -> std::io::Result<Vec<PathBuf>> {
        fs::read_dir(directory)?
            .map(|entry| entry.map(|entry| entry.path()))
            .collect()
    };
    let mut paths = read().with_context(|| format!("cannot list {}", directory.display()))?;
    paths.sort();
    Ok(paths)
}

/// The directory that contains all entries.
pub(super) fn directory() -> Result<PathBuf> {
    Ok(layout::cache()?.join("tools"))
}

/// Runs a command that downloads or builds the entry `name`, with progress lines and a log.
pub(super) fn run_installer(name: &str, command: &mut Command) -> Result<()> {
    let label = format!("install {name}");
    process::logged(&label, command, &layout::log(&label)?, INSTALL_TIMEOUT)
}

/// The directory of the entry `name` with this key. If it does not exist, `fill` creates its content.
pub(super) fn entry(name: &str, key: &str, fill: impl FnOnce(&Path) -> Result<()>) -> Result<PathBuf> {
    entry_in(&directory()?, name, key, fill)
}

fn entry_in(
    directory: &Path,
    name: &str,
    key: &str,
    fill: impl FnOnce(&Path) -> Result<()>,
) -> Result<PathBuf> {
    let done = directory.join(format!("{name}-{key}"));
    if done.is_dir() {
        return Ok(done);
    }
    fs::create_dir_all(directory).with_context(|| format!("cannot create {}", directory.display()))?;
    let _lock = process::lock(&directory.join(format!("{name}.lock")), name)?;
    if done.is_dir() {
        return Ok(done);
    }
    let draft = directory.join(format!("{name}.draft"));
    process::remove_directory(&draft)?;
    fs::create_dir(&draft)?;
    fill(&draft)?;
    fs::rename(&draft, &done).with_context(|| format!("cannot rename {}", draft.display()))?;
    Ok(done)
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;

    #[test]
    fn a_key_distinguishes_the_boundaries_of_parts() {
        let key = |parts: &[&str]| {
            let mut key = Key::new("recipe");
            parts.iter().for_each(|part| key.part(part.as_bytes()));
            key.finish()
        };
        assert_eq!(key(&["ab", "c"]), key(&["ab", "c"]));
        assert_ne!(key(&["ab", "c"]), key(&["a", "bc"]));
        assert_eq!(key(&[]).len(), 16);
    }

    #[test]
    fn an_entry_is_complete_or_absent_and_filled_once() {
        let directory = tempfile::tempdir().unwrap();
        let fill = |text: &'static str| {
            move |draft: &Path| fs::write(draft.join("file"), text).context("cannot write the file")
        };
        let broken = entry_in(directory.path(), "tool", "1", |draft| {
            fill("half")(draft)?;
            bail!("no more")
        });
        assert!(broken.is_err() && !directory.path().join("tool-1").exists());
        let entry = entry_in(directory.path(), "tool", "1", fill("whole")).unwrap();
        assert_eq!(fs::read_to_string(entry.join("file")).unwrap(), "whole");
        let again = entry_in(directory.path(), "tool", "1", |_| {
            bail!("must not be filled again")
        })
        .unwrap();
        assert_eq!(again, entry);
        assert_ne!(
            entry_in(directory.path(), "tool", "2", fill("other")).unwrap(),
            entry
        );
    }
}
