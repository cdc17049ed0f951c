//! The state of one analysis: the files that it can read, its limits, and the paths that it has found.
//!
//! The analysis (see the parent module) calls the real built-in functions, and [`Context`] is their environment. Once a
//! limit is exceeded, the analysis is *exhausted*: every further expression is unknown, and [`Uses::is_incomplete`] is
//! set.

use std::{
    collections::BTreeSet,
    rc::Rc,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use ashlar_funcs::{Budget, FileError, FileKind, FunctionContext, Timer, clean_path};

use super::values::{TOP, Text, Values, live_bytes};
use crate::scope::constant::ConstantContext;

// The evaluation limits of the process apply in addition to these.

/// Limits the memory that the analysis allocates.
const MAX_CREATED_BYTES: usize = 128 << 20;
/// Limits the time of the analysis, measured as the total size of its intermediate results.
const MAX_VISITED_BYTES: usize = 2 << 30;
/// Limits the size of one intermediate result.
const MAX_VALUE_BYTES: usize = 16 << 20;
/// What each step adds to the visited bytes, so that small results count too.
const STEP_BYTES: usize = 256;
/// Limits the number of [`Uses::local_arguments`].
const MAX_LOCAL_ARGUMENTS: usize = 20_000;
/// A longer argument is not considered a local path.
const MAX_LOCAL_ARGUMENT_BYTES: usize = 512;

/// How a configuration uses paths. A relative path is relative to the root module. An absolute path starts with
/// [`TOP`], the placeholder for the source's top directory.
#[derive(Debug, Default)]
pub struct Uses {
    /// The paths that functions read or test.
    pub files: BTreeSet<Arc<str>>,
    /// The patterns of `fileset`, including their directories.
    pub searches: BTreeSet<String>,
    /// The commands, and the arguments that may name a path outside the directory in which they start. Such an argument
    /// contains `..` or the absolute path of the source.
    pub arguments: BTreeSet<Argument>,
    /// The other arguments that could be paths. They cannot leave the root module's directory.
    pub local_arguments: BTreeSet<Arc<str>>,
    /// Whether a limit stopped the analysis.
    pub is_incomplete: bool,
}

impl Uses {
    /// Records an argument that could be a path inside the root module's directory. After [`MAX_LOCAL_ARGUMENTS`] of
    /// them, it records `.` instead, so that the whole directory counts as used.
    pub(super) fn add_local_argument(&mut self, text: &Text) {
        if self.local_arguments.len() >= MAX_LOCAL_ARGUMENTS {
            self.local_arguments.insert(".".into());
        } else if text.text.len() <= MAX_LOCAL_ARGUMENT_BYTES && !text.can_leave() {
            self.local_arguments.insert(text.text.clone());
        }
    }
}

/// A string that a provider or provisioner receives.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Argument {
    /// The value of the argument.
    pub text: Text,
    /// Whether it is executed in the working directory.
    pub is_command: bool,
    /// The values of the block's `working_dir` argument.
    pub directories: Rc<BTreeSet<Text>>,
}

/// What built-in functions can access during an analysis.
pub(super) struct Context<'a> {
    files: &'a dyn FunctionContext,
    /// The directory of the root module, relative to the source.
    root: &'a str,
    /// The bytes allocated so far. See [`MAX_CREATED_BYTES`].
    created: AtomicUsize,
    /// The total size of the intermediate results so far. Above [`MAX_VISITED_BYTES`], the analysis is exhausted.
    visited: AtomicUsize,
    timer: Option<Timer>,
}

impl<'a> Context<'a> {
    pub(super) fn new(files: &'a dyn FunctionContext, root: &'a str) -> Self {
        Self {
            files,
            root,
            created: AtomicUsize::new(0),
            visited: AtomicUsize::new(0),
            timer: ConstantContext.budget().map(Budget::start_timer),
        }
    }

    /// Checks the limits. Once one has been exceeded, the analysis stays exhausted.
    pub(super) fn is_exhausted(&self) -> bool {
        let memory = self.created.load(Ordering::Relaxed) + live_bytes();
        let exceeds = |budget: &Budget| {
            budget
                .check_memory(memory as u64)
                .and(budget.check_time(Duration::ZERO))
                .is_err()
        };

        if memory > MAX_CREATED_BYTES || self.timer.as_ref().map(Timer::budget).is_some_and(exceeds) {
            self.exhaust();
        }
        self.visited.load(Ordering::Relaxed) > MAX_VISITED_BYTES
    }

    pub(super) fn exhaust(&self) {
        self.visited.store(MAX_VISITED_BYTES + 1, Ordering::Relaxed);
    }

    /// Adds the size of an intermediate result to the visited bytes, and returns that result. Returns an unknown value
    /// instead if the result is too large or the analysis is exhausted.
    pub(super) fn visit(&self, values: Values) -> Values {
        if values.bytes() > MAX_VALUE_BYTES {
            self.exhaust();
        }
        if self.is_exhausted() {
            return Values::unknown();
        }

        self.visited
            .fetch_add(STEP_BYTES + values.bytes(), Ordering::Relaxed);
        values
    }

    pub(super) fn working_directory(&self) -> String {
        clean_path(&format!("{TOP}/{}", self.root))
    }

    /// Makes a path that starts with [`TOP`] relative to the root module.
    fn relative(&self, path: &str) -> String {
        match path.strip_prefix(TOP) {
            Some(rest) if self.root == "." => format!(".{rest}"),
            Some(rest) => format!("{}.{rest}", "../".repeat(self.root.split('/').count())),
            None => path.to_owned(),
        }
    }
}

impl FunctionContext for Context<'_> {
    fn grant(&self, bytes: usize) -> bool {
        self.created
            .fetch_add(bytes.min(MAX_CREATED_BYTES + 1), Ordering::Relaxed);
        !self.is_exhausted()
    }

    fn largest(&self) -> u64 {
        MAX_VALUE_BYTES as u64
    }

    fn budget(&self) -> Option<Arc<Budget>> {
        ConstantContext.budget()
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        self.files.read_file(&self.relative(path))
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        self.files.file_kind(&self.relative(path))
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        self.files.list_dir(&self.relative(path))
    }

    fn cwd(&self) -> Result<String, FileError> {
        Ok(self.working_directory())
    }

    fn home(&self) -> Result<String, FileError> {
        self.files.home()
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
