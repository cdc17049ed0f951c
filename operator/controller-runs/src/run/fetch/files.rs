//! File access for functions in a module's `source` and `version`, which are evaluated before a working directory exists.
//!
//! Paths mean the same as in the working directory, but the files are read from memory or from the source cache.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_config::source::clean;
use ashlar_controller_model::sources::{
    bundle::Bundle,
    path::{escapes, prefix},
};
use ashlar_funcs::{FileError, FileKind, FunctionContext};
use ashlar_runner::RunFiles;

use super::{
    collect::{Mount, find_mount},
    listing::Depth,
};

/// The files that functions can read before a working directory exists.
pub(crate) struct EarlyFiles {
    /// The directory of the root module, where relative paths start.
    root: String,
    /// The files that are held in memory. Each takes precedence over a cached file with the same path.
    in_memory: Option<Arc<Bundle>>,
    /// The downloaded packages in the source cache, each with the directory at which it appears.
    mounts: Vec<Mount>,
}

/// Where a path is stored, and its name there.
enum Location<'a> {
    Memory(&'a Bundle, String),
    Cache(Box<RunFiles>, String),
}

impl EarlyFiles {
    pub(super) fn new(root: &str, in_memory: Option<Arc<Bundle>>, mounts: Vec<Mount>) -> Self {
        Self {
            root: root.to_owned(),
            in_memory,
            mounts,
        }
    }

    pub(crate) fn of(bundle: &Bundle) -> Self {
        Self::new(&bundle.root, Some(Arc::new(bundle.clone())), Vec::new())
    }

    fn list_in_memory(&self, path: &str) -> Vec<(String, FileKind)> {
        let directory = clean(&format!("{}/{path}", self.root));
        let entries = self
            .in_memory
            .as_ref()
            .and_then(|bundle| list(bundle, &directory).ok());
        entries.unwrap_or_default()
    }

    /// Finds where `path` is stored. `depth` says how much of it the caller reads. For a cached path, that read is
    /// recorded, so that a later fetch notices if a new revision changes the path.
    fn locate(&self, path: &str, depth: Depth) -> Result<Location<'_>, FileError> {
        let full = clean(&format!("{}/{path}", self.root));
        if path.starts_with('/') || escapes(&full) {
            return Err(FileError::Refused(format!(
                "{path:?} is outside the Workspace's source. Use a relative path inside the source"
            )));
        }

        match (find_mount(&self.mounts, &full, depth), &self.in_memory) {
            (_, Some(bundle)) if bundle.files.contains_key(&full) => Ok(Location::Memory(bundle, full)),
            (Some((mount, inner)), _) => {
                let files = RunFiles::confined_to(&mount.content);
                Ok(Location::Cache(Box::new(files), inner.to_owned()))
            }
            (None, Some(bundle)) => Ok(Location::Memory(bundle, full)),
            (None, None) => Err(FileError::Absent),
        }
    }
}

fn list(bundle: &Bundle, directory: &str) -> Result<Vec<(String, FileKind)>, FileError> {
    let prefix = prefix(directory);
    let paths = bundle.files.keys().filter_map(|path| path.strip_prefix(&prefix));
    let entries: BTreeMap<_, _> = paths
        .map(|path| match path.split_once('/') {
            Some((name, _)) => (name.to_owned(), FileKind::Directory),
            None => (path.to_owned(), FileKind::Regular),
        })
        .collect();

    if entries.is_empty() && directory != "." {
        return Err(FileError::Absent);
    }
    Ok(entries.into_iter().collect())
}

impl FunctionContext for EarlyFiles {
    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        match self.locate(path, Depth::Entry)? {
            Location::Cache(files, path) => files.read_file(&path),
            Location::Memory(bundle, path) => Ok(bundle.files.get(&path).ok_or(FileError::Absent)?.to_vec()),
        }
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        match self.locate(path, Depth::Entry)? {
            Location::Cache(..) if !self.list_in_memory(path).is_empty() => Ok(FileKind::Directory),
            Location::Cache(files, path) => files.file_kind(&path),
            Location::Memory(bundle, path) if bundle.files.contains_key(&path) => Ok(FileKind::Regular),
            Location::Memory(bundle, path) => list(bundle, &path).map(|_| FileKind::Directory),
        }
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        match self.locate(path, Depth::Names)? {
            Location::Cache(files, inner) => {
                let extra = self.list_in_memory(path);
                match files.list_dir(&inner) {
                    Err(FileError::Absent) if !extra.is_empty() => Ok(extra),
                    cached => {
                        let entries: BTreeMap<_, _> = cached?.into_iter().chain(extra).collect();
                        Ok(entries.into_iter().collect())
                    }
                }
            }
            Location::Memory(bundle, path) => list(bundle, &path),
        }
    }

    fn cwd(&self) -> Result<String, FileError> {
        Err(FileError::Failed(
            "the working directory is not available while modules are fetched".to_owned(),
        ))
    }

    fn home(&self) -> Result<String, FileError> {
        Err(FileError::Failed("a Workspace has no home directory".to_owned()))
    }

    fn timestamp(&self) -> Option<String> {
        None
    }

    fn plan_timestamp(&self) -> Option<String> {
        None
    }

    fn random(&self) -> Option<[u8; 16]> {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(result: Result<Vec<u8>, FileError>) -> Result<String, FileError> {
        result.map(|bytes| String::from_utf8(bytes).unwrap())
    }

    #[test]
    fn only_files_of_the_source_and_its_modules_are_readable() {
        let fetched = tempfile::tempdir().unwrap();
        std::fs::write(fetched.path().join("env"), "fetched").unwrap();
        std::os::unix::fs::symlink("/etc", fetched.path().join("way-out")).unwrap();
        let mut bundle = Bundle::of_texts(
            [("a/env", "inline"), ("a/b/x", "x"), ("top", "t")]
                .map(|(path, text)| (path.to_owned(), text.to_owned()))
                .into(),
        );
        bundle.root = "a".to_owned();
        let mount = Mount {
            path: "a/.terraform/modules/m".to_owned(),
            content: fetched.path().to_owned(),
            ..Mount::default()
        };
        let files = EarlyFiles::new("a", Some(Arc::new(bundle)), vec![mount]);
        assert_eq!(text(files.read_file("env")), Ok("inline".to_owned()));
        assert_eq!(text(files.read_file("./b/../../top")), Ok("t".to_owned()));
        assert_eq!(
            text(files.read_file(".terraform/modules/m/env")),
            Ok("fetched".to_owned())
        );
        assert_eq!(files.read_file("lost"), Err(FileError::Absent));
        for outside in [
            "/etc/passwd",
            "../../etc/passwd",
            ".terraform/modules/m/way-out/passwd",
        ] {
            let is_denied = matches!(files.read_file(outside), Err(FileError::Refused(_)));
            assert!(is_denied, "{outside}");
        }
        assert_eq!(files.file_kind("b"), Ok(FileKind::Directory));
        assert_eq!(files.file_kind("b/x"), Ok(FileKind::Regular));
        let listed = files.list_dir(".").unwrap();
        assert_eq!(
            listed,
            [
                ("b".to_owned(), FileKind::Directory),
                ("env".to_owned(), FileKind::Regular)
            ]
        );
    }
}
