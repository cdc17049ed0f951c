//! The function context for *early evaluation*, which computes the values that are needed while modules are still being
//! loaded, such as their sources.
//!
//! Functions read files through the module resolver. If the resolver offers no file access, an expression that reads a
//! file is unknown instead of invalid.

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use ashlar_eval::ConstantContext;
use ashlar_funcs::{FileAccess, FileError, FileKind, FunctionContext};

/// Delegates file access to the resolver, or records that it was unavailable.
pub(crate) struct EarlyContext {
    /// Whether a function tried to access a file while `files` was `None`.
    needed_files: AtomicBool,
    files: Option<Arc<dyn FunctionContext>>,
}

impl EarlyContext {
    pub(crate) fn new(files: Option<Arc<dyn FunctionContext>>) -> Self {
        Self {
            needed_files: AtomicBool::new(false),
            files,
        }
    }

    /// Returns whether a function needed unavailable files, and resets that flag.
    pub(crate) fn take_needed_files(&self) -> bool {
        self.needed_files.swap(false, Ordering::Relaxed)
    }

    /// The original working directory, if it is known.
    pub(crate) fn known_cwd(&self) -> Option<String> {
        self.files.as_ref()?.original_cwd().ok()
    }

    /// Returns the resolver's files. Without them, it sets `needed_files` and returns a context in which access fails.
    fn filesystem(&self) -> &dyn FunctionContext {
        match self.files.as_deref() {
            Some(files) => files,
            None => {
                self.needed_files.store(true, Ordering::Relaxed);
                &ConstantContext
            }
        }
    }
}

impl FunctionContext for EarlyContext {
    fn grant(&self, bytes: usize) -> bool {
        ConstantContext.grant(bytes)
    }

    fn largest(&self) -> u64 {
        ConstantContext.largest()
    }

    fn budget(&self) -> Option<std::sync::Arc<ashlar_funcs::Budget>> {
        ConstantContext.budget()
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        self.filesystem().read_file(path)
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        self.filesystem().file_kind(path)
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        self.filesystem().list_dir(path)
    }

    fn check_available(&self, access: FileAccess<'_>) -> Result<(), String> {
        self.files
            .as_ref()
            .map_or(Ok(()), |files| files.check_available(access))
    }

    fn cwd(&self) -> Result<String, FileError> {
        self.filesystem().cwd()
    }

    fn home(&self) -> Result<String, FileError> {
        self.filesystem().home()
    }

    fn timestamp(&self) -> Option<String> {
        ConstantContext.timestamp()
    }

    fn plan_timestamp(&self) -> Option<String> {
        ConstantContext.plan_timestamp()
    }

    fn random(&self) -> Option<[u8; 16]> {
        ConstantContext.random()
    }
}
