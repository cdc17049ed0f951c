//! The Terraform workspaces of a local root module. Each has its own state, and one is selected.
//!
//! The state of `default` is in the root module's directory. The others each have a subdirectory of
//! `terraform.tfstate.d`. Behavior reference: Terraform `internal/backend/local/backend.go`.

use std::{
    collections::BTreeSet,
    fs, io,
    path::{Path, PathBuf},
};

use ashlar_diag::{Diag, Diags};

use super::{StateFile, disk::DiskError};
use crate::workspace_name::is_workspace_name;

/// The name of the workspace that always exists.
pub const DEFAULT: &str = "default";
const WORKSPACE_DIR: &str = "terraform.tfstate.d";
const DATA_DIR: &str = ".terraform";
/// The file in the data directory that names the selected workspace.
const SELECTION_FILE: &str = "environment";
const SUMMARY: &str = "Error selecting workspace";

/// The workspaces of one root module.
#[derive(Clone, Debug)]
pub struct Workspaces {
    directory: PathBuf,
    /// The default workspace's state file, if the backend overrides its path.
    state: Option<PathBuf>,
    /// The parent of the other workspaces' directories.
    workspace_dir: PathBuf,
    data_dir: PathBuf,
}

impl Workspaces {
    /// The workspaces of the root module in `directory`.
    pub fn of(directory: &Path) -> Self {
        Self {
            directory: directory.to_owned(),
            state: None,
            workspace_dir: directory.join(WORKSPACE_DIR),
            data_dir: directory.join(DATA_DIR),
        }
    }

    /// Stores the selection in this directory instead of `.terraform`. A relative path starts at the root module.
    #[must_use]
    pub fn with_data_dir(mut self, data_dir: &Path) -> Self {
        self.data_dir = self.directory.join(data_dir);
        self
    }

    /// Applies the arguments of a `backend "local"` block. Relative paths start at the root module.
    #[must_use]
    pub fn with_backend_paths(mut self, path: Option<&Path>, workspace_dir: Option<&Path>) -> Self {
        self.state = path.map(|path| self.directory.join(path));
        if let Some(workspace_dir) = workspace_dir {
            self.workspace_dir = self.directory.join(workspace_dir);
        }
        self
    }

    /// The state of a workspace, for [`FileStore::open`](super::FileStore::open).
    pub fn state(&self, name: &str) -> StateFile {
        match &self.state {
            Some(path) if name == DEFAULT => StateFile::at(path),
            _ => StateFile::from(&self.directory(name)),
        }
    }

    /// The name of the selected workspace, or `default` if none was selected.
    pub fn selected(&self) -> Result<String, Diags> {
        let path = self.data_dir.join(SELECTION_FILE);
        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
            Err(error) => return Err(DiskError::new("read", &path, error).diags(SUMMARY)),
        };

        match text.trim() {
            "" => Ok(DEFAULT.to_owned()),
            name if is_workspace_name(name) => Ok(name.to_owned()),
            name => {
                let detail = format!(
                    "{} contains the invalid workspace name {name:?}. Run `ashlar workspace select \
                     default` to reset it.",
                    path.display()
                );
                Err(Diag::error("Invalid workspace name", detail).into())
            }
        }
    }

    /// Selects a workspace without checking that it exists.
    pub fn select(&self, name: &str) -> Result<(), Diags> {
        let path = self.data_dir.join(SELECTION_FILE);
        let written = fs::create_dir_all(&self.data_dir).and_then(|()| fs::write(&path, name));
        written.map_err(|error| DiskError::new("write", &path, error).diags(SUMMARY))
    }

    /// The names of all workspaces: `default` first, then the others in sorted order.
    pub fn all(&self) -> Result<Vec<String>, Diags> {
        let dir = &self.workspace_dir;
        let entries: Vec<_> = match fs::read_dir(dir).and_then(Iterator::collect) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(error) => return Err(DiskError::new("read", dir, error).diags("Failed to list workspaces")),
            Ok(entries) => entries,
        };

        let directories = entries.iter().filter(|entry| entry.path().is_dir());
        let names: BTreeSet<_> = directories
            .map(|entry| entry.file_name().display().to_string())
            .collect();
        Ok([DEFAULT.to_owned()].into_iter().chain(names).collect())
    }

    /// The directory of a workspace.
    pub fn directory(&self, name: &str) -> PathBuf {
        if name == DEFAULT {
            self.directory.clone()
        } else {
            self.workspace_dir.join(name)
        }
    }

    /// Creates a workspace without a state.
    pub fn create(&self, name: &str) -> Result<(), Diags> {
        let path = self.directory(name);
        fs::create_dir_all(&path)
            .map_err(|error| DiskError::new("create", &path, error).diags("Failed to create the workspace"))
    }

    /// Deletes a workspace and its state. The caller must check that the state can be discarded.
    pub fn remove(&self, name: &str) -> Result<(), Diags> {
        let path = self.directory(name);
        if path == self.directory {
            let detail = "Only workspaces created with `ashlar workspace new` can be deleted.";
            return Err(Diag::error("Cannot delete the default workspace", detail).into());
        }

        fs::remove_dir_all(&path)
            .map_err(|error| DiskError::new("remove", &path, error).diags("Failed to delete the workspace"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn workspaces_can_be_created_selected_and_removed() {
        let directory = tempfile::tempdir().unwrap();
        let workspaces = Workspaces::of(directory.path());
        assert_eq!(workspaces.selected().unwrap(), "default");
        assert_eq!(workspaces.all().unwrap(), ["default"]);
        assert_eq!(workspaces.directory("default"), directory.path());
        workspaces.create("b").unwrap();
        workspaces.create("a").unwrap();
        workspaces.select("b").unwrap();
        assert_eq!(workspaces.selected().unwrap(), "b");
        assert_eq!(workspaces.all().unwrap(), ["default", "a", "b"]);
        let text = fs::read_to_string(directory.path().join(".terraform/environment")).unwrap();
        assert_eq!(text, "b");
        workspaces.remove("a").unwrap();
        assert!(!directory.path().join("terraform.tfstate.d/a").exists());
        assert!(workspaces.remove("default").is_err());
        fs::write(directory.path().join(".terraform/environment"), "../x\n").unwrap();
        assert!(workspaces.selected().is_err());
    }

    #[test]
    fn a_name_must_not_need_url_escaping() {
        for (name, expected) in [
            ("blue", true),
            ("a-b_c.d~1", true),
            ("a@b:c+d=e&f$g", true),
            ("", false),
            ("a/b", false),
            ("a b", false),
            ("..", false),
            ("é", false),
            ("a%b", false),
        ] {
            assert_eq!(is_workspace_name(name), expected, "{name}");
        }
    }
}
