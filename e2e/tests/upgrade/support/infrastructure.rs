//! The external systems of several cases: a git server, and the directory in which providers store their objects.
//!
//! States and plans contain the path of the directory, so the recorder and the test must use the same one.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use ashlar_testkit::process::remove_directory;

use super::{
    Build, copy_files,
    git::{GitServer, OPERATOR_ADDRESS},
    list_files,
};

pub(crate) const DIRECTORY: &str = "/tmp/ashlar-upgrade";
/// The subdirectory for `local_file` resources.
pub(crate) const FILES: &str = "/tmp/ashlar-upgrade/files";
/// The subdirectory for `kiln_pot` resources.
pub(crate) const POTS: &str = "/tmp/ashlar-upgrade/objects/kiln_pot";

const SUBDIRECTORIES: [(&str, &str); 2] = [("files", FILES), ("pots", POTS)];
const REPOSITORIES: [&str; 2] = ["root", "child"];

/// The file of a `kiln_pot`, whose name ends with a serial number.
pub(crate) fn pot_file(name: &str) -> Result<PathBuf> {
    let prefix = format!("{POTS}/pot-{name}-");
    list_files(Path::new(POTS))?
        .into_iter()
        .find(|path| path.to_string_lossy().starts_with(&prefix))
        .with_context(|| format!("the pot {name} does not exist"))
}

/// The directory and the git server. The server's port also gives this process exclusive use of the directory.
///
/// `.config/nextest.toml` runs the tests that use it one at a time, so that none waits for the port.
pub(crate) struct Infrastructure {
    pub(crate) git: GitServer,
}

impl Infrastructure {
    pub(crate) fn new(build: &Build) -> Result<Self> {
        let git = GitServer::start(build, OPERATOR_ADDRESS)?;
        remove_directory(Path::new(DIRECTORY))?;
        std::fs::create_dir(DIRECTORY)?;
        Ok(Self { git })
    }

    /// The chart values that the case needs.
    pub(crate) fn chart_values() -> [String; 2] {
        [
            format!("writableFolders={{{DIRECTORY}}}"),
            "jobs.mode=optional,identity.serviceAccounts=optional".to_owned(),
        ]
    }

    pub(crate) fn save(&self, fixture: &Path) -> Result<()> {
        for (name, directory) in SUBDIRECTORIES {
            if Path::new(directory).exists() {
                copy_files(Path::new(directory), &fixture.join(name))?;
            }
        }
        REPOSITORIES
            .iter()
            .filter(|name| self.git.path(name).exists())
            .try_for_each(|name| self.git.save(name, fixture))
    }

    pub(crate) fn restore(&self, fixture: &Path) -> Result<()> {
        for (name, directory) in SUBDIRECTORIES {
            if fixture.join(name).exists() {
                copy_files(&fixture.join(name), Path::new(directory))?;
            }
        }
        REPOSITORIES
            .iter()
            .filter(|name| fixture.join(format!("{name}.bundle")).exists())
            .try_for_each(|name| self.git.restore(name, fixture))
    }
}

impl Drop for Infrastructure {
    fn drop(&mut self) {
        // The next run removes what remains.
        let _ = remove_directory(Path::new(DIRECTORY));
    }
}
