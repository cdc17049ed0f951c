//! The paths of a local state and its related files.

use std::{
    fs,
    path::{Path, PathBuf},
};

pub(super) const STATE: &str = "terraform.tfstate";

/// The location of a state file, which determines those of its backup, lock and journal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateFile {
    directory: PathBuf,
    pub(super) name: String,
}

impl StateFile {
    /// The state file at `path`, which can have any name.
    pub fn at(path: &Path) -> Self {
        let name = path.file_name().unwrap_or(STATE.as_ref());
        let directory = match path.parent() {
            Some(directory) if !directory.as_os_str().is_empty() => directory,
            _ => Path::new("."),
        };
        Self {
            directory: directory.to_owned(),
            name: name.to_string_lossy().into_owned(),
        }
    }

    /// The path of the state file.
    pub fn path(&self) -> PathBuf {
        self.directory.join(&self.name)
    }
}

/// The `terraform.tfstate` in a directory.
impl<P: AsRef<Path> + ?Sized> From<&P> for StateFile {
    fn from(directory: &P) -> Self {
        Self {
            directory: directory.as_ref().to_owned(),
            name: STATE.to_owned(),
        }
    }
}

/// The files that belong to one local state.
pub(super) struct Paths {
    pub(super) state: PathBuf,
    pub(super) backup: PathBuf,
    /// Describes the lock's holder, in Terraform's format.
    pub(super) lock_info: PathBuf,
    /// The directory of Ashlar's own files for this state.
    pub(super) data_dir: PathBuf,
    pub(super) journal: PathBuf,
    /// Holds the digest of the last plan whose apply started.
    pub(super) begun: PathBuf,
}

impl Paths {
    pub(super) fn of(StateFile { directory, name }: &StateFile) -> Self {
        let state = directory.join(name);
        // Resolve a symbolic link, so that saving replaces its target and not the link.
        let state = fs::canonicalize(&state).unwrap_or(state);

        // Several state files can share a directory, and each needs its own journal and lock.
        let data_dir = match &**name {
            STATE => directory.join(".ashlar"),
            _ => directory.join(".ashlar").join("states").join(name),
        };

        Self {
            backup: directory.join(format!("{name}.backup")),
            lock_info: directory.join(format!(".{name}.lock.info")),
            journal: data_dir.join("journal.jsonl"),
            begun: data_dir.join("begun"),
            state,
            data_dir,
        }
    }
}

/// Creates a directory for Ashlar's own files, with a `.gitignore` that excludes all of them.
pub fn create_ignored_directory(directory: &Path) -> std::io::Result<()> {
    fs::create_dir_all(directory)?;
    let ignore = directory.join(".gitignore");
    if !ignore.exists() {
        // Journals may hold secrets.
        fs::write(&ignore, "*\n")?;
    }
    Ok(())
}
