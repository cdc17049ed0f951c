//! Records the paths that a filesystem function accessed, so that a later call can check cheaply that its result is
//! unchanged. A cache that relies on this check never hides a changed file.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{Marks, Value};
use parking_lot::Mutex;

use crate::{
    Budget, Builtin, FileAccess, FileError, FileKind, FileVersion, FuncError, FunctionContext, call_redacted,
    families::files::path,
};

/// The approximate size of a [`PathState`], excluding its path.
const PATH_STATE_BYTES: usize = 128;

/// The state of the files and directories that determine the result of one call.
#[derive(Debug, Default)]
pub struct FileWatch(BTreeMap<String, PathState>);

#[derive(Debug)]
enum PathState {
    /// The version of a file's contents, or of a directory's list of names.
    Version(FileVersion),
    /// The kind of file at a path. It is recorded for a symbolic link, and for a path that was expected to be a
    /// directory but is not one.
    Kind(Result<FileKind, FileError>),
}

impl FileWatch {
    /// Calls the function as [`call_redacted`] does, and also returns a *watch*: the state of the paths that it
    /// accessed. The watch is `None` if the only way to detect a changed result is to call the function again.
    pub fn call(
        builtin: &Builtin,
        args: &[Value],
        context: &dyn FunctionContext,
        inherited: Marks,
    ) -> (Result<Value, Vec<FuncError>>, Option<Self>) {
        // `fileexists` gets no watch, because repeating the call is as cheap as checking one.
        let watch = Mutex::new((builtin.name != "fileexists").then(Self::default));
        let recorder = Recorder { context, watch };

        let result = call_redacted(builtin, args, &recorder, inherited);
        // A failed call has no result to reuse.
        let watch = if result.is_ok() {
            recorder.watch.into_inner()
        } else {
            None
        };
        (result, watch)
    }

    /// Whether the call would still have the same result.
    pub fn is_unchanged(&self, context: &dyn FunctionContext) -> bool {
        self.0.iter().all(|(path, state)| match state {
            PathState::Version(version) => context.file_version(path) == Some(*version),
            PathState::Kind(kind) => context.file_kind(path) == *kind,
        })
    }

    /// The approximate size in bytes.
    pub fn size(&self) -> u64 {
        self.0
            .keys()
            .map(|path| (PATH_STATE_BYTES + path.len()) as u64)
            .sum()
    }

    /// Watches the version of `path`. Returns `None` if the path has no version.
    fn add_version(&mut self, context: &dyn FunctionContext, path: &str) -> Option<()> {
        let version = context.file_version(path)?;
        self.0.insert(path.to_owned(), PathState::Version(version));
        Some(())
    }

    /// Watches the names and kinds of a directory's entries. Symlinks are watched separately, because their target's
    /// kind can change while the directory does not.
    fn add_directory(&mut self, context: &dyn FunctionContext, directory: &str) -> Option<()> {
        if let Some(PathState::Version(_)) = self.0.get(directory) {
            return Some(());
        }

        let watched = match context.file_kind(directory) {
            Ok(FileKind::Directory) => {
                self.add_version(context, directory)?;
                let links = context.list_links(directory)?;
                links.iter().map(|name| path::join(directory, name)).collect()
            }
            _ => vec![directory.to_owned()],
        };

        for path in watched {
            let observe = |path: &String| PathState::Kind(context.file_kind(path));
            self.0.entry(path).or_insert_with_key(observe);
        }
        Some(())
    }
}

/// Observes each path before it is accessed, so that a change during the call invalidates the watch.
struct Recorder<'a> {
    context: &'a dyn FunctionContext,
    /// `None` if the call cannot be watched, for example because a path has no version.
    watch: Mutex<Option<FileWatch>>,
}

impl Recorder<'_> {
    /// Applies `add` to the watch. If `add` fails, the watch would be incomplete, so it is discarded.
    fn record(&self, add: impl FnOnce(&mut FileWatch) -> Option<()>) {
        let mut watch = self.watch.lock();
        if watch.as_mut().and_then(add).is_none() {
            *watch = None;
        }
    }
}

impl FunctionContext for Recorder<'_> {
    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        self.record(|watch| watch.add_version(self.context, path));
        self.context.read_file(path)
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        self.record(|watch| watch.add_directory(self.context, &path::dir(path)));
        self.context.file_kind(path)
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        self.record(|watch| watch.add_directory(self.context, path));
        self.context.list_dir(path)
    }

    fn check_available(&self, access: FileAccess<'_>) -> Result<(), String> {
        self.context.check_available(access)
    }

    fn cwd(&self) -> Result<String, FileError> {
        self.context.cwd()
    }

    fn home(&self) -> Result<String, FileError> {
        self.context.home()
    }

    fn timestamp(&self) -> Option<String> {
        self.context.timestamp()
    }

    fn plan_timestamp(&self) -> Option<String> {
        self.context.plan_timestamp()
    }

    fn random(&self) -> Option<[u8; 16]> {
        self.context.random()
    }

    fn grant(&self, bytes: usize) -> bool {
        self.context.grant(bytes)
    }

    fn budget(&self) -> Option<Arc<Budget>> {
        self.context.budget()
    }
}
