//! The interface through which functions access files, the clock, randomness and providers.
//!
//! The application implements [`FunctionContext`], so this crate performs no I/O. Planning and applying differ only in
//! the results of its methods: `None` makes the function's result unknown.
//!
//! A function reports a file as absent only if the source lacks it. If the run received only part of the source, an
//! access outside that part ends the run: see [`FunctionContext::check_available`].

use std::{fmt, sync::Arc};

use ashlar_addr::Provider;
use ashlar_diag::Span;
use ashlar_value::Value;

use crate::{Budget, FuncError};

/// A failed file access.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileError {
    /// The path does not exist.
    Absent,
    /// The file cannot be read. The message must not include its contents.
    Failed(String),
    /// Access to the path is denied, for the given reason.
    Refused(String),
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            FileError::Absent => f.write_str("no such file or directory"),
            FileError::Failed(reason) | FileError::Refused(reason) => f.write_str(reason),
        }
    }
}

/// The type of a file, after following symbolic links.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    /// A regular file.
    Regular,
    /// A directory.
    Directory,
    /// A device, pipe or socket. In a directory listing, also a broken link.
    Other,
}

/// Identifies one state of a file's contents or of a directory's entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileVersion([u64; 5]);

impl FileVersion {
    /// Combines numbers of which at least one differs after any change, such as an inode number and timestamps.
    pub fn new(parts: [u64; 5]) -> Self {
        Self(parts)
    }
}

/// A call of a filesystem function with known arguments.
#[derive(Clone, Copy)]
pub struct FileCall<'a> {
    /// The function's name. `templatefile` reads its template with `file`.
    pub function: &'static str,
    /// The path, followed by the pattern for `fileset`.
    pub args: &'a [Arc<str>],
    /// The result, or `None` if the call failed.
    pub result: Option<&'a Value>,
    /// Whether the file is read before its result is needed. An expression that depends on an unknown value is skipped
    /// while planning, but its files are still read, so that the apply can detect a change to them.
    pub is_early: bool,
    /// Whether messages must omit the arguments.
    pub is_sensitive: bool,
    /// The call in the configuration. Inside a template, this is the call that renders it.
    pub span: Option<Span>,
}

/// An access that a filesystem function is about to perform.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FileAccess<'a> {
    /// Reads the file at a path.
    Read(&'a str),
    /// Tests whether a path exists.
    Exists(&'a str),
    /// Finds the files that match a `fileset` pattern, which includes its directory.
    Search(&'a str),
}

/// The environment of a function call. Paths are normalized and have `~` expanded. Relative paths start at
/// [`Self::cwd`].
pub trait FunctionContext: Send + Sync {
    /// Reads an entire file.
    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError>;

    /// Returns the type of the file at a path.
    fn file_kind(&self, path: &str) -> Result<FileKind, FileError>;

    /// Lists the entries of a directory in any order. Broken links may be omitted.
    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError>;

    /// The version of a file or directory, after following symbolic links. Return a version only if every later change
    /// is certain to give a different one. With `None`, functions access the path again in each call.
    fn file_version(&self, _path: &str) -> Option<FileVersion> {
        None
    }

    /// The names of the symbolic links in a directory, or `None` if they are not known.
    fn list_links(&self, _path: &str) -> Option<Vec<String>> {
        None
    }

    /// Fails if the run received only part of the source, and the access could have a different result on the complete
    /// source.
    ///
    /// The error explains the cause and the remedy in whole sentences, without the path, which can be sensitive. It
    /// ends the run, so `try` cannot catch it.
    fn check_available(&self, _access: FileAccess<'_>) -> Result<(), String> {
        Ok(())
    }

    /// The absolute path of the working directory.
    fn cwd(&self) -> Result<String, FileError>;

    /// The value of `path.cwd`: the working directory before `-chdir`.
    fn original_cwd(&self) -> Result<String, FileError> {
        self.cwd()
    }

    /// Records the call, and returns whether its result agrees with earlier calls that had the same arguments. Those
    /// calls can belong to this run, or to the plan that it applies.
    fn is_consistent(&self, _call: FileCall<'_>) -> bool {
        true
    }

    /// The home directory, which replaces `~`.
    fn home(&self) -> Result<String, FileError>;

    /// The current UTC time in RFC 3339 format, in whole seconds. `None` while planning.
    fn timestamp(&self) -> Option<String>;

    /// The time of the plan, formatted like [`Self::timestamp`]. `None` while validating.
    fn plan_timestamp(&self) -> Option<String>;

    /// New random bytes for `uuid` and the salt of `bcrypt`. `None` while planning.
    fn random(&self) -> Option<[u8; 16]>;

    /// Calls a provider function. The arguments are unmarked and converted to the parameter types. They are null or
    /// unknown only if the parameter allows it.
    fn call_provider(&self, provider: &Provider, name: &str, args: &[Value]) -> Result<Value, FuncError> {
        let _ = (name, args);
        Err(FuncError::call(format!(
            "functions of provider {} are not available in this context",
            provider.for_display()
        )))
    }

    /// Reserves memory for new strings and collections, and returns false if that exceeds the limit. This prevents one
    /// Workspace from exhausting the memory of a shared process.
    ///
    /// An implementation should call [`Budget::reserve`]. Otherwise the memory of temporary values still counts after
    /// they are dropped.
    fn grant(&self, _bytes: usize) -> bool {
        true
    }

    /// The maximum size of one value in bytes. A part that occurs several times in the value counts each time, even if
    /// its memory is shared, because encoding or converting the value copies it.
    fn largest(&self) -> u64 {
        u64::MAX
    }

    /// The run's evaluation limits and their use so far. `None` means no limits.
    fn budget(&self) -> Option<Arc<Budget>> {
        None
    }
}

/// A context in which file access fails, and timestamps and random values are unknown.
#[derive(Clone, Copy, Debug, Default)]
pub struct EmptyContext;

impl EmptyContext {
    fn unavailable<T>() -> Result<T, FileError> {
        Err(FileError::Failed(
            "file access is not available in this context".to_owned(),
        ))
    }
}

impl FunctionContext for EmptyContext {
    fn read_file(&self, _path: &str) -> Result<Vec<u8>, FileError> {
        Self::unavailable()
    }

    fn file_kind(&self, _path: &str) -> Result<FileKind, FileError> {
        Self::unavailable()
    }

    fn list_dir(&self, _path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        Self::unavailable()
    }

    fn cwd(&self) -> Result<String, FileError> {
        Self::unavailable()
    }

    fn home(&self) -> Result<String, FileError> {
        Self::unavailable()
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
