//! Inspects a Git checkout with the user's `git`. It neither changes the checkout nor contacts a remote.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, ensure};

use crate::plugin::generated::relative_path;

pub(super) struct Checkout {
    pub(super) root: PathBuf,
    /// Directory of the root module.
    pub(super) directory: PathBuf,
    /// The same directory, relative to `root`.
    pub(super) path: String,
    /// All files that Git tracks, relative to the root module.
    pub(super) tracked: BTreeSet<String>,
}

impl Checkout {
    pub(super) fn open(directory: &Path) -> anyhow::Result<Self> {
        let shown = directory.display();
        ensure!(
            directory.is_dir(),
            "{shown} is not a directory. Pass the directory of the root module."
        );
        let directory = directory.canonicalize()?;
        let root = git(&directory, &["rev-parse", "--show-toplevel"])?.with_context(|| {
            format!(
                "The directory {shown} is not in a usable Git checkout (check `git status`). The operator \
             fetches the module from Git, so commit and push it first."
            )
        })?;
        let root = Path::new(&root).canonicalize()?;
        let path = directory.strip_prefix(&root).ok().and_then(Path::to_str);
        let path = path
            .with_context(|| format!("The directory {shown} has no UTF-8 path inside the checkout."))?
            .to_owned();
        let files = git(&root, &["ls-files", "-z"])?.unwrap_or_default();
        let tracked = files
            .split_terminator('\0')
            .map(|file| relative_path(&path, file))
            .collect();
        Ok(Self {
            root,
            directory,
            path,
            tracked,
        })
    }

    /// Returns the output, or `None` if the command fails or prints nothing.
    pub(super) fn git(&self, arguments: &[&str]) -> Option<String> {
        git(&self.directory, arguments).ok().flatten()
    }

    pub(super) fn config(&self, key: &str) -> Option<String> {
        self.git(&["config", "--get", key])
    }

    pub(super) fn read(&self, file: &str) -> anyhow::Result<String> {
        fs::read_to_string(self.directory.join(file)).with_context(|| format!("Failed to read file {file}"))
    }

    /// Returns the path of a tracked file, relative to the root module. The current directory is searched second.
    pub(super) fn locate(&self, option: &str, file: &str) -> anyhow::Result<String> {
        let candidates = [self.directory.join(file), Path::new(".").join(file)];
        // An argument that names no file may be a credential.
        let found = candidates.iter().find(|path| path.is_file()).with_context(|| {
            format!(
                "A file in {option} was not found. Paths are relative to {}.",
                self.directory.display()
            )
        })?;
        // The file itself may be a link, which the Workspace should follow at each revision.
        let resolved = found
            .with_file_name("")
            .canonicalize()?
            .join(found.file_name().unwrap_or_default());
        let inside = resolved.strip_prefix(&self.root).ok().and_then(Path::to_str);
        inside
            .map(|path| relative_path(&self.path, path))
            .filter(|path| self.tracked.contains(path))
            .with_context(|| {
                format!("{option} {file}: this repository does not track the file, so the operator cannot read it. \
             Commit it if it has no secrets. Otherwise, pass its values with --vars-from, --env-from or \
             --backend-config NAME=VALUE.")
            })
    }
}

/// Git's own messages are discarded, because they can quote a URL.
fn git(directory: &Path, arguments: &[&str]) -> anyhow::Result<Option<String>> {
    let output = Command::new("git")
        .arg("--no-optional-locks")
        .args(arguments)
        .current_dir(directory)
        .output()
        .context("Failed to run git, which must be on your PATH")?;
    let text = String::from_utf8_lossy(&output.stdout)
        .trim_end_matches('\n')
        .to_owned();
    Ok(Some(text).filter(|text| output.status.success() && !text.is_empty()))
}
