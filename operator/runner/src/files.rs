//! Files, time and randomness for functions, as one run sees them.
//!
//! In a cluster a run reads nothing outside its bundle, in which the module's folder lies: a path is resolved with all its
//! links before it is read, so neither `..` nor a link leads out. Locally files are read as Terraform does, relative to the working folder.

use std::{
    fs::File,
    io::Read,
    path::{Component, Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

use ashlar_addr::Provider;
use ashlar_funcs::{Budget, Caps, CapsError, FileAccess, FileCall, FileKind, FuncError, NoCaps, clean_path};
use ashlar_value::Value;

use crate::{
    beneath::{entry_names, open_beneath},
    file_results::FileResults,
    functions::ProviderFunctions,
    paths,
    source_view::SourceView,
};

/// Largest file a function reads in a confined run, in bytes.
const LARGEST: u64 = 64 << 20;

/// What functions reach in one run.
#[derive(Clone, Debug)]
pub struct Files {
    /// Where relative paths begin.
    pub folder: PathBuf,
    /// The folder outside of which nothing may be read, if there is one; `folder` lies in it.
    pub confines: Option<PathBuf>,
    /// The parts of the source that `confines` contains: an encoded [`SourceView`](crate::SourceView), or a list of
    /// directories outside which access fails with an ordinary error. Empty for the whole source.
    pub held: Vec<PathBuf>,
    /// What `~` stands for.
    pub home: Option<PathBuf>,
    /// When the plan was made.
    pub plan_timestamp: String,
    /// Is this an apply, so that `timestamp()` and `uuid()` have results?
    pub applying: bool,
    /// How many bytes of texts and collections the run has created.
    pub made: Arc<AtomicUsize>,
    /// The evaluation limits of the run.
    pub budget: Arc<Budget>,
    /// Functions of providers, once these are at hand.
    pub functions: Option<Arc<ProviderFunctions>>,
    /// The results of filesystem functions, in a plan or apply.
    pub results: Option<Arc<FileResults>>,
}

impl Files {
    /// The normalized form of `path` relative to the source, if the run is confined and the path stays inside.
    fn source_path(&self, path: &str) -> Option<String> {
        let (confines, full) = (self.confines.as_ref()?, self.folder.join(path));
        let inner = full.strip_prefix(confines).ok()?.to_str()?;
        stays_in(confines, &full).then(|| clean_path(inner))
    }

    /// Whether `held` is a list of directories, none of which contains `path`.
    fn is_outside_directories(&self, path: &str) -> bool {
        let is_listed = |inner: String| {
            let contains = |directory: &PathBuf| Path::new(&inner).starts_with(directory);
            self.held.iter().any(contains)
        };
        !self.held.is_empty()
            && !SourceView::is_encoded(&self.held)
            && !self.source_path(path).is_some_and(is_listed)
    }

    /// Opens a file or directory. In a confined run, a link that appears after `resolve` has checked the path is an error.
    fn open(&self, path: &str) -> Result<File, CapsError> {
        let resolved = self.resolve(path)?;
        let Some(confines) = &self.confines else {
            return File::open(resolved).map_err(failed);
        };
        let top = confines.canonicalize().map_err(failed)?;
        let inner = resolved.strip_prefix(&top).map_err(|_| CapsError::Absent)?;
        File::open(&top)
            .and_then(|top| open_beneath(&top, inner))
            .map_err(failed)
    }

    fn resolve(&self, path: &str) -> Result<PathBuf, CapsError> {
        let given = Path::new(path);
        let Some(confines) = &self.confines else {
            return Ok(self.folder.join(given));
        };
        let outside = || {
            CapsError::Refused(format!(
                "{path:?} is outside the Workspace's source. Use a relative path that stays inside the \
                 source, including through symbolic links"
            ))
        };
        let full = self.folder.join(given);
        if !stays_in(confines, &full) {
            return Err(outside());
        }
        if self.is_outside_directories(path) {
            return Err(CapsError::Refused(format!(
                "{path:?} is outside the directories that this run received"
            )));
        }
        let root = confines.canonicalize().map_err(failed)?;
        match full.canonicalize() {
            Ok(real) if real.starts_with(&root) => Ok(real),
            Ok(_) => Err(outside()),
            // Of what lies outside not even that it is missing is told.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                let there = full
                    .ancestors()
                    .skip(1)
                    .find_map(|folder| folder.canonicalize().ok());
                let inside = there.is_some_and(|folder| folder.starts_with(&root));
                if inside && std::fs::symlink_metadata(&full).is_err() {
                    Err(CapsError::Absent)
                } else {
                    Err(outside())
                }
            }
            Err(error) => Err(failed(error)),
        }
    }
}

/// Is a path inside of a folder, all the way as it is written? Of what lies outside not even a name can be tried then.
fn stays_in(folder: &Path, path: &Path) -> bool {
    let Ok(inner) = path.strip_prefix(folder) else {
        return false;
    };
    let mut depth = 0_usize;
    inner.components().all(|part| match part {
        Component::Normal(_) => {
            depth += 1;
            true
        }
        Component::ParentDir => match depth.checked_sub(1) {
            Some(above) => {
                depth = above;
                true
            }
            None => false,
        },
        Component::CurDir => true,
        Component::RootDir | Component::Prefix(_) => false,
    })
}

fn failed(error: std::io::Error) -> CapsError {
    if error.kind() == std::io::ErrorKind::NotFound {
        CapsError::Absent
    } else {
        CapsError::Failed(error.to_string())
    }
}

fn directory_text(directory: &Path) -> Result<String, CapsError> {
    let invalid = || CapsError::Failed("the path of the working directory is not valid UTF-8".to_owned());
    directory.to_str().map(str::to_owned).ok_or_else(invalid)
}

fn kind_of(kind: std::fs::FileType) -> FileKind {
    if kind.is_dir() {
        FileKind::Directory
    } else if kind.is_file() {
        FileKind::Regular
    } else {
        FileKind::Other
    }
}

impl Caps for Files {
    fn grant(&self, bytes: usize) -> bool {
        let total = self
            .made
            .fetch_add(bytes, Ordering::Relaxed)
            .saturating_add(bytes);
        self.budget.check_memory(total as u64).is_ok()
    }

    fn call_provider(&self, provider: &Provider, name: &str, args: &[Value]) -> Result<Value, FuncError> {
        match &self.functions {
            Some(functions) => functions.call(provider, name, args),
            None => NoCaps.call_provider(provider, name, args),
        }
    }

    fn largest(&self) -> u64 {
        self.budget.limits().value_bytes()
    }

    fn budget(&self) -> Option<Arc<Budget>> {
        Some(self.budget.clone())
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, CapsError> {
        // Remote state and provisioners read without the check that functions make.
        self.check_available(FileAccess::Exists(path)).map_err(|reason| {
            let reason = reason.trim_end_matches('.');
            CapsError::Refused(format!("{path:?} is not available to this run. {reason}"))
        })?;
        let file = self.open(path)?;
        if self.confines.is_some() && !file.metadata().map_err(failed)?.is_file() {
            return Err(CapsError::Failed("not a regular file".to_owned()));
        }
        let limit = if self.confines.is_some() {
            LARGEST
        } else {
            u64::MAX
        };
        let mut bytes = Vec::new();
        file.take(limit.saturating_add(1))
            .read_to_end(&mut bytes)
            .map_err(failed)?;
        if bytes.len() as u64 > limit {
            return Err(CapsError::Failed(format!(
                "the file is larger than {LARGEST} bytes"
            )));
        }
        Ok(bytes)
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, CapsError> {
        let metadata = std::fs::metadata(self.resolve(path)?).map_err(failed)?;
        Ok(kind_of(metadata.file_type()))
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, CapsError> {
        let mut found = Vec::new();
        // The trailing dot makes anything but a directory fail at once, including a named pipe.
        let directory = self.open(&Path::new(path).join(".").to_string_lossy())?;
        for name in entry_names(&directory).map_err(failed)? {
            let Ok(name) = name.map_err(failed)?.into_string() else {
                continue;
            };
            // A link counts as what it leads to; one that leads out of a confined bundle is left out.
            let inside = Path::new(path).join(&name);
            match self.file_kind(&inside.to_string_lossy()) {
                Err(CapsError::Refused(_)) => {}
                kind => found.push((name, kind.unwrap_or(FileKind::Other))),
            }
        }
        Ok(found)
    }

    fn check_available(&self, access: FileAccess<'_>) -> Result<(), String> {
        let (FileAccess::Read(path) | FileAccess::Exists(path) | FileAccess::Search(path)) = access else {
            return Ok(());
        };
        // A path outside the source is an ordinary error.
        let Some(inner) = self.source_path(path) else {
            return Ok(());
        };
        let view = || SourceView::decode(&self.held);
        let found = self.resolve(path).ok().and_then(|path| path.metadata().ok());
        let result = match (access, found) {
            (FileAccess::Search(_), _) => view().map_or(Ok(()), |view| view.check_search(&inner)),
            (FileAccess::Read(_), Some(found)) if found.len() > LARGEST => {
                return Err(format!(
                    "Functions cannot read files larger than {} MiB. Pass the path to a provider instead.",
                    LARGEST >> 20
                ));
            }
            (_, Some(_)) => Ok(()),
            (_, None) => view().map_or(Ok(()), |view| view.check_absent(&inner)),
        };
        result.map_err(str::to_owned)
    }

    fn cwd(&self) -> Result<String, CapsError> {
        let folder = if self.confines.is_some() {
            self.folder.clone()
        } else {
            paths::absolute(&self.folder).map_err(failed)?
        };
        directory_text(&folder)
    }

    fn original_cwd(&self) -> Result<String, CapsError> {
        let original = paths::before_chdir(&self.folder).filter(|_| self.confines.is_none());
        original.map_or_else(|| self.cwd(), directory_text)
    }

    fn is_consistent(&self, call: FileCall<'_>) -> bool {
        self.results
            .as_ref()
            .is_none_or(|results| results.is_consistent(self, call))
    }

    fn home(&self) -> Result<String, CapsError> {
        let none = || CapsError::Failed("no home directory is available".to_owned());
        let home = self.home.clone().ok_or_else(none)?;
        home.into_os_string().into_string().map_err(|_| none())
    }

    fn timestamp(&self) -> Option<String> {
        self.applying
            .then(|| jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string())
    }

    fn plan_timestamp(&self) -> Option<String> {
        Some(self.plan_timestamp.clone()).filter(|time| !time.is_empty())
    }

    fn random(&self) -> Option<[u8; 16]> {
        self.applying.then(rand::random)
    }
}

#[cfg(test)]
mod tests;
