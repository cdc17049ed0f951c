//! Limits the evaluation of constants: defaults, variable files and module sources. They are evaluated while the
//! configuration is loaded, when no scope supplies a budget.

use std::{
    cell::{Cell, RefCell},
    sync::Arc,
};

use ashlar_funcs::{Budget, EmptyContext, FileError, FileKind, FunctionContext};

thread_local! {
    /// The bytes that remain of the limit that `with_budget` set. `None` means unlimited.
    static REMAINING_BYTES: Cell<Option<usize>> = const { Cell::new(None) };
    /// The budget that [`with_run_budget`] installed. If both limits are set, both apply.
    static BUDGET: RefCell<Option<Arc<Budget>>> = const { RefCell::new(None) };
}

/// Runs `work` with a limit on the total memory of the constants that it evaluates. The limit is thread-local, because
/// a configuration is loaded on one thread.
pub fn with_budget<T>(bytes: usize, work: impl FnOnce() -> T) -> T {
    struct Restore(Option<usize>);
    impl Drop for Restore {
        fn drop(&mut self) {
            REMAINING_BYTES.set(self.0);
        }
    }

    let _restore = Restore(REMAINING_BYTES.replace(Some(bytes)));
    work()
}

/// Like [`with_budget`], but applies all limits of `budget` to the constants that `work` evaluates.
pub fn with_run_budget<T>(budget: &Arc<Budget>, work: impl FnOnce() -> T) -> T {
    struct Restore(Option<Arc<Budget>>);
    impl Drop for Restore {
        fn drop(&mut self) {
            BUDGET.set(self.0.take());
        }
    }

    let _restore = Restore(BUDGET.replace(Some(budget.clone())));
    work()
}

/// The function context for constants. It applies this thread's budget, and has no files, clock or randomness.
pub struct ConstantContext;

impl FunctionContext for ConstantContext {
    fn grant(&self, bytes: usize) -> bool {
        let remaining = REMAINING_BYTES.get();
        REMAINING_BYTES.set(remaining.map(|remaining| remaining.saturating_sub(bytes)));
        if remaining.is_some_and(|remaining| bytes > remaining) {
            return false;
        }

        self.budget()
            .is_none_or(|budget| budget.reserve(bytes as u64).is_ok())
    }

    fn largest(&self) -> u64 {
        let limit = self
            .budget()
            .map_or(u64::MAX, |budget| budget.limits().value_bytes());
        REMAINING_BYTES
            .get()
            .map_or(limit, |remaining| limit.min(remaining as u64))
    }

    fn budget(&self) -> Option<Arc<Budget>> {
        BUDGET.with_borrow(Clone::clone)
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        EmptyContext.read_file(path)
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        EmptyContext.file_kind(path)
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        EmptyContext.list_dir(path)
    }

    fn cwd(&self) -> Result<String, FileError> {
        EmptyContext.cwd()
    }

    fn home(&self) -> Result<String, FileError> {
        EmptyContext.home()
    }

    fn timestamp(&self) -> Option<String> {
        EmptyContext.timestamp()
    }

    fn plan_timestamp(&self) -> Option<String> {
        EmptyContext.plan_timestamp()
    }

    fn random(&self) -> Option<[u8; 16]> {
        EmptyContext.random()
    }
}
