//! The files, time and randomness that functions can access during a run.
//!
//! A run of the operator is *confined*, which means that it reads nothing outside its source. Each path is resolved and
//! checked before it is opened, so neither `..` nor a symbolic link can escape. A local run can read any file, as in
//! Terraform.
//!
//! A confined run may receive only a part of its source, which its [`SourceView`] describes. A missing file may therefore
//! exist in the source and only have been left out. A function reports a file as absent only if the view covers its path.
//! For any other missing file, the run ends with an error.

use std::{
    fs::File,
    io::Read,
    path::{Component, Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::SystemTime,
};

use ashlar_addr::Provider;
use ashlar_funcs::{
    Budget, EmptyContext, FileAccess, FileCall, FileError, FileKind, FileVersion, FuncError, FunctionContext,
    clean_path,
};
use ashlar_value::Value;
use rustix::fs::{AtFlags, FileType, statat};

use super::{
    beneath::{entry_names, open_beneath},
    file_results::FileResults,
    mode::RunMode,
    paths,
    source_view::SourceView,
    version::file_version,
};
use crate::{host::timestamp, provider_functions::ProviderFunctions};

/// The largest file that a function can read in a confined run.
const MAX_FILE_BYTES: u64 = 64 << 20;

/// Gives functions access to files, the clock, randomness and provider functions during one run.
#[derive(Clone, Debug)]
pub struct RunFiles {
    /// The root module's directory, which is the base of relative paths.
    pub folder: PathBuf,
    /// Confines all reads to this directory, which contains `folder`. `None` in a local run.
    pub confines: Option<PathBuf>,
    /// The parts of the source that are present in the `confines` directory, in one of three forms:
    ///
    /// - An empty list means the whole source.
    /// - An encoded [`SourceView`](crate::SourceView). Access to a part that was left out ends the run.
    /// - A plain list of directories. Access outside them fails with an ordinary error, which `try` can catch.
    pub held: Vec<PathBuf>,
    /// The directory that `~` expands to.
    pub home: Option<PathBuf>,
    /// The value of `plantimestamp()`. Empty if it is unknown.
    pub plan_timestamp: String,
    /// Whether impure functions such as `timestamp()` and `uuid()` return known values, as they do during an apply.
    pub applying: bool,
    /// The total size in bytes of all strings and collections that the run has created. This total has no limit. The
    /// memory limit applies only to the values that are still in use, which `budget` counts.
    pub made: Arc<AtomicUsize>,
    /// The evaluation limits of the run.
    pub budget: Arc<Budget>,
    /// Calls provider functions. `None` until the providers are available.
    pub functions: Option<Arc<ProviderFunctions>>,
    /// The results of filesystem functions, in a plan or apply.
    pub results: Option<Arc<FileResults>>,
}

impl RunFiles {
    /// File access for a root module in `directory`, with the default limits and no clock or providers.
    pub(crate) fn new(directory: &Path, mode: &RunMode) -> Self {
        let (source_root, view, home) = match mode {
            RunMode::Local => (None, Vec::new(), std::env::home_dir()),
            RunMode::Confined { root, view } => (Some(root.clone()), view.clone(), None),
        };
        Self {
            folder: directory.to_owned(),
            confines: source_root,
            held: view,
            home,
            plan_timestamp: String::new(),
            applying: false,
            made: Arc::default(),
            budget: Arc::default(),
            functions: None,
            results: None,
        }
    }

    /// Access to the files below `directory` only, with the default limits and no clock or providers.
    pub fn confined_to(directory: &Path) -> Self {
        Self::new(directory, &RunMode::new(Some(directory.to_owned()), Vec::new()))
    }

    pub(crate) fn is_confined(&self) -> bool {
        self.confines.is_some()
    }

    /// The normalized form of `path` relative to the source, if the run is confined and the path stays inside.
    fn source_path(&self, path: &str) -> Option<String> {
        let source_root = self.confines.as_ref()?;
        let full = self.folder.join(path);
        let inner = full.strip_prefix(source_root).ok()?.to_str()?;
        stays_inside(source_root, &full).then(|| clean_path(inner))
    }

    /// Whether `path` is outside all directories in `held`. Always false unless `held` is a plain list of directories.
    fn is_outside_directories(&self, path: &str) -> bool {
        let is_listed = |inner: String| {
            let contains = |directory: &PathBuf| Path::new(&inner).starts_with(directory);
            self.held.iter().any(contains)
        };
        let is_plain_list = !self.held.is_empty() && !SourceView::is_encoded(&self.held);
        is_plain_list && !self.source_path(path).is_some_and(is_listed)
    }

    /// Opens a file or directory. In a confined run, this fails if part of the path is replaced with a symbolic link
    /// after `resolve` has checked it.
    fn open(&self, path: &str) -> Result<File, FileError> {
        let resolved = self.resolve(path)?;
        let Some(source_root) = &self.confines else {
            return File::open(resolved).map_err(access_error);
        };

        let top = source_root.canonicalize().map_err(access_error)?;
        let inner = resolved.strip_prefix(&top).map_err(|_| FileError::Absent)?;
        File::open(&top)
            .and_then(|top| open_beneath(&top, inner))
            .map_err(access_error)
    }

    fn open_directory(&self, path: &str) -> Result<File, FileError> {
        // The trailing dot makes anything but a directory fail immediately, including a named pipe.
        self.open(&Path::new(path).join(".").to_string_lossy())
    }

    /// The path to open. In a confined run it is canonical, and a path outside the source is an error.
    fn resolve(&self, path: &str) -> Result<PathBuf, FileError> {
        let full = self.folder.join(path);
        let Some(source_root) = &self.confines else {
            return Ok(full);
        };

        let outside = || {
            FileError::Refused(format!(
                "{path:?} is outside the Workspace's source. Use a relative path that stays inside the \
                 source, including through symbolic links. To give a provider a token or key, use \
                 spec.credentialFiles"
            ))
        };
        if !stays_inside(source_root, &full) {
            return Err(outside());
        }
        if self.is_outside_directories(path) {
            return Err(FileError::Refused(format!(
                "{path:?} is outside the directories that this run received"
            )));
        }

        let root = source_root.canonicalize().map_err(access_error)?;
        match full.canonicalize() {
            Ok(real) if real.starts_with(&root) => Ok(real),
            Ok(_) => Err(outside()),
            // Report a missing file as absent only if its nearest existing ancestor is inside the source. Otherwise, the
            // error would reveal whether a path outside the source exists.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                let existing_ancestor = full
                    .ancestors()
                    .skip(1)
                    .find_map(|directory| directory.canonicalize().ok());
                let is_inside = existing_ancestor.is_some_and(|directory| directory.starts_with(&root));
                // If the entry exists although `canonicalize` failed, it is a dangling link, whose target may be
                // outside.
                if is_inside && std::fs::symlink_metadata(&full).is_err() {
                    Err(FileError::Absent)
                } else {
                    Err(outside())
                }
            }
            Err(error) => Err(access_error(error)),
        }
    }
}

/// Whether every prefix of `path` stays inside `directory`, ignoring links. A path that left the directory and
/// re-entered it could probe for names outside.
fn stays_inside(directory: &Path, path: &Path) -> bool {
    let Ok(inner) = path.strip_prefix(directory) else {
        return false;
    };
    let depth = inner.components().try_fold(0_usize, |depth, part| match part {
        Component::Normal(_) => Some(depth + 1),
        Component::ParentDir => depth.checked_sub(1),
        Component::CurDir => Some(depth),
        Component::RootDir | Component::Prefix(_) => None,
    });
    depth.is_some()
}

fn access_error(error: std::io::Error) -> FileError {
    if error.kind() == std::io::ErrorKind::NotFound {
        FileError::Absent
    } else {
        FileError::Failed(error.to_string())
    }
}

fn directory_text(directory: &Path) -> Result<String, FileError> {
    let invalid = || FileError::Failed("the path of the working directory is not valid UTF-8".to_owned());
    directory.to_str().map(str::to_owned).ok_or_else(invalid)
}

impl FunctionContext for RunFiles {
    fn grant(&self, bytes: usize) -> bool {
        self.made.fetch_add(bytes, Ordering::Relaxed);
        self.budget.reserve(bytes as u64).is_ok()
    }

    fn call_provider(&self, provider: &Provider, name: &str, args: &[Value]) -> Result<Value, FuncError> {
        match &self.functions {
            Some(functions) => functions.call(provider, name, args),
            None => EmptyContext.call_provider(provider, name, args),
        }
    }

    fn largest(&self) -> u64 {
        self.budget.limits().value_bytes()
    }

    fn budget(&self) -> Option<Arc<Budget>> {
        Some(self.budget.clone())
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        // Remote state and provisioners call this method without calling `check_available` first.
        self.check_available(FileAccess::Exists(path)).map_err(|reason| {
            let reason = reason.trim_end_matches('.');
            FileError::Refused(format!("{path:?} is not available to this run. {reason}"))
        })?;

        let file = self.open(path)?;
        if self.is_confined() && !file.metadata().map_err(access_error)?.is_file() {
            return Err(FileError::Failed("not a regular file".to_owned()));
        }
        let limit = if self.is_confined() {
            MAX_FILE_BYTES
        } else {
            u64::MAX
        };

        let mut bytes = Vec::new();
        file.take(limit.saturating_add(1))
            .read_to_end(&mut bytes)
            .map_err(access_error)?;
        if bytes.len() as u64 > limit {
            return Err(FileError::Failed(format!(
                "the file is larger than {MAX_FILE_BYTES} bytes"
            )));
        }
        Ok(bytes)
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        let metadata = std::fs::metadata(self.resolve(path)?).map_err(access_error)?;
        Ok(match metadata.file_type() {
            kind if kind.is_dir() => FileKind::Directory,
            kind if kind.is_file() => FileKind::Regular,
            _ => FileKind::Other,
        })
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        let mut entries = Vec::new();
        let directory = self.open_directory(path)?;
        for name in entry_names(&directory).map_err(access_error)? {
            // A name that is not valid UTF-8 cannot be a string value, so it is omitted.
            let Ok(name) = name.map_err(access_error)?.into_string() else {
                continue;
            };

            // A link has the kind of its target. A link that leaves a confined source is omitted.
            let inside = Path::new(path).join(&name);
            match self.file_kind(&inside.to_string_lossy()) {
                Err(FileError::Refused(_)) => {}
                kind => entries.push((name, kind.unwrap_or(FileKind::Other))),
            }
        }
        Ok(entries)
    }

    fn file_version(&self, path: &str) -> Option<FileVersion> {
        let now = SystemTime::now();
        file_version(&self.resolve(path).ok()?.metadata().ok()?, now)
    }

    fn list_links(&self, path: &str) -> Option<Vec<String>> {
        let mut links = Vec::new();
        let directory = self.open_directory(path).ok()?;
        for name in entry_names(&directory).ok()? {
            let name = name.ok()?;
            let entry = statat(&directory, &name, AtFlags::SYMLINK_NOFOLLOW).ok()?;
            if FileType::from_raw_mode(entry.st_mode) == FileType::Symlink {
                links.extend(name.into_string().ok());
            }
        }
        Some(links)
    }

    fn check_available(&self, access: FileAccess<'_>) -> Result<(), String> {
        let (FileAccess::Read(path) | FileAccess::Exists(path) | FileAccess::Search(path)) = access else {
            return Ok(());
        };

        // A local run has all files. In a confined run, `resolve` reports a path outside the source as an ordinary error.
        let Some(inner) = self.source_path(path) else {
            return Ok(());
        };

        let view = || SourceView::decode(&self.held);
        let metadata = self.resolve(path).ok().and_then(|path| path.metadata().ok());
        let result = match (access, metadata) {
            (FileAccess::Search(_), _) => view().map_or(Ok(()), |view| view.check_search(&inner)),
            (FileAccess::Read(_), Some(metadata)) if metadata.len() > MAX_FILE_BYTES => {
                return Err(format!(
                    "Functions cannot read files larger than {} MiB. Pass the path to a provider instead.",
                    MAX_FILE_BYTES >> 20
                ));
            }
            // The file exists, so the run received it.
            (_, Some(_)) => Ok(()),
            // The file is missing, but the source may have it.
            (_, None) => view().map_or(Ok(()), |view| view.check_absent(&inner)),
        };
        result.map_err(str::to_owned)
    }

    fn cwd(&self) -> Result<String, FileError> {
        if self.is_confined() {
            return directory_text(&self.folder);
        }
        directory_text(&paths::absolute(&self.folder).map_err(access_error)?)
    }

    fn original_cwd(&self) -> Result<String, FileError> {
        match paths::before_chdir(&self.folder) {
            Some(original) if !self.is_confined() => directory_text(original),
            _ => self.cwd(),
        }
    }

    fn is_consistent(&self, call: FileCall<'_>) -> bool {
        self.results
            .as_ref()
            .is_none_or(|results| results.is_consistent(self, call))
    }

    fn home(&self) -> Result<String, FileError> {
        let no_home = || FileError::Failed("no home directory is available".to_owned());
        let home = self.home.clone().ok_or_else(no_home)?;
        home.into_os_string().into_string().map_err(|_| no_home())
    }

    fn timestamp(&self) -> Option<String> {
        self.applying.then(timestamp)
    }

    fn plan_timestamp(&self) -> Option<String> {
        let is_known = !self.plan_timestamp.is_empty();
        is_known.then(|| self.plan_timestamp.clone())
    }

    fn random(&self) -> Option<[u8; 16]> {
        self.applying.then(rand::random)
    }
}

#[cfg(test)]
mod tests;
