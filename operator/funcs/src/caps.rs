//! What functions may reach outside the language: files, the time, randomness.
//!
//! The shell gives an implementation; tests and static checks use [`NoCaps`] or a table. Planning and applying differ
//! only in what these methods answer: a `None` makes the function's result unknown. Nothing here does IO itself.

use std::{fmt, sync::Arc};

use ashlar_addr::Provider;
use ashlar_diag::Span;
use ashlar_value::Value;

use crate::{Budget, Fault, FuncError};

/// Why a file could not be had.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CapsError {
    /// There is none at that path.
    Absent,
    /// It cannot be read; the text says why and names no content.
    Failed(String),
    /// It lies where nothing may be read; the text says so.
    Refused(String),
}

impl fmt::Display for CapsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CapsError::Absent => f.write_str("no such file or directory"),
            CapsError::Failed(why) | CapsError::Refused(why) => f.write_str(why),
        }
    }
}

/// What stands at a path, links followed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    /// An ordinary file.
    Regular,
    /// A folder.
    Directory,
    /// A device, pipe or socket. In a directory listing, also a broken link.
    Other,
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
    /// Whether the result is not needed until an unknown value is known.
    pub is_early: bool,
    /// Whether messages must omit the arguments.
    pub is_sensitive: bool,
    /// The call in the configuration. Inside a template, this is the call that renders it.
    pub span: Option<Span>,
}

/// What a filesystem function is about to do.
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

/// The outside as functions see it. Paths come cleaned and with `~` expanded; relative ones count from [`Caps::cwd`].
pub trait Caps: Send + Sync {
    /// The whole content of a file.
    fn read_file(&self, path: &str) -> Result<Vec<u8>, CapsError>;

    /// What stands at a path.
    fn file_kind(&self, path: &str) -> Result<FileKind, CapsError>;

    /// Names in a folder, in any order, with what stands there; a link that leads nowhere may be left out.
    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, CapsError>;

    /// Fails if the result could differ from that on the complete source, because the run received only part of it.
    ///
    /// The error explains the cause and the remedy in whole sentences, without the path, which can be sensitive. It
    /// ends the run, so `try` cannot catch it.
    fn check_available(&self, _access: FileAccess<'_>) -> Result<(), String> {
        Ok(())
    }

    /// The working folder, absolute: where relative paths begin.
    fn cwd(&self) -> Result<String, CapsError>;

    /// The value of `path.cwd`: the working directory before `-chdir`.
    fn original_cwd(&self) -> Result<String, CapsError> {
        self.cwd()
    }

    /// Records the call, and returns whether its result agrees with the earlier calls of this run and its plan.
    fn is_consistent(&self, _call: FileCall<'_>) -> bool {
        true
    }

    /// The home folder that `~` stands for.
    fn home(&self) -> Result<String, CapsError>;

    /// The present time as RFC 3339 text in UTC, whole seconds; `None` while it must stay unknown (planning).
    fn timestamp(&self) -> Option<String>;

    /// The time of the plan, in the same form; `None` while validating.
    fn plan_timestamp(&self) -> Option<String>;

    /// Fresh random bytes for `uuid` and the salt of `bcrypt`; `None` while results must stay unknown (planning).
    fn random(&self) -> Option<[u8; 16]>;

    /// Calls a function of a provider. The arguments are of its parameters' types, without marks, and neither null nor
    /// unknown where they may not be.
    fn call_provider(&self, provider: &Provider, name: &str, args: &[Value]) -> Result<Value, FuncError> {
        let _ = (name, args);
        Err(FuncError {
            fault: Fault::Call,
            arg: None,
            message: format!(
                "functions of provider {} are not available in this context",
                provider.for_display()
            ),
        })
    }

    /// May texts and collections of so many bytes more be made? Where workspaces share a process, none may use up all its
    /// memory.
    fn grant(&self, _bytes: usize) -> bool {
        true
    }

    /// How many bytes one value may take, if nothing in it were shared: what is made of a value can be so large.
    fn largest(&self) -> u64 {
        u64::MAX
    }

    /// The run's evaluation limits and their use so far. `None` means no limits.
    fn budget(&self) -> Option<Arc<Budget>> {
        None
    }
}

/// Nothing outside can be reached: files are refused, times and randomness unknown.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoCaps;

impl NoCaps {
    fn refused<T>() -> Result<T, CapsError> {
        Err(CapsError::Failed(
            "file access is not available in this context".to_owned(),
        ))
    }
}

impl Caps for NoCaps {
    fn read_file(&self, _path: &str) -> Result<Vec<u8>, CapsError> {
        Self::refused()
    }

    fn file_kind(&self, _path: &str) -> Result<FileKind, CapsError> {
        Self::refused()
    }

    fn list_dir(&self, _path: &str) -> Result<Vec<(String, FileKind)>, CapsError> {
        Self::refused()
    }

    fn cwd(&self) -> Result<String, CapsError> {
        Self::refused()
    }

    fn home(&self) -> Result<String, CapsError> {
        Self::refused()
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
