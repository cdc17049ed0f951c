//! Checks that filesystem functions return during apply what they returned during planning.
//!
//! The plan stores a hash of each result, in one of two classes. An *exact* result must never change, as in Terraform. An
//! *expected* result is one that Terraform or OpenTofu would not check: a failed call, an early read, or any call in the
//! OpenTofu dialect. It may change only through a file that is written while the apply runs.

use std::{
    collections::BTreeSet,
    fs,
    os::unix::fs::MetadataExt,
    path::Path,
    sync::{Arc, Mutex},
};

use ashlar_funcs::{Caps, FileCall, clean_path};
use ashlar_plan::{FunctionResults, Plan, lock};
use ashlar_value::{Dialect, Type, Value};

use crate::files::Files;

// These are hashed into stored plans.
const EXACT: &str = "exact";
const EXPECTED: &str = "expected";

/// A file's status change time, in seconds and nanoseconds. Unlike the modification time, `mv` and `cp -p` update it.
type ChangeTime = (i64, i64);

/// A function's name and arguments.
type Call = (&'static str, Vec<Arc<str>>);

/// The results of the filesystem functions in one run.
#[derive(Debug)]
pub struct FileResults {
    dialect: Dialect,
    results: Mutex<FunctionResults>,
    phase: Phase,
}

#[derive(Debug)]
enum Phase {
    /// Holds the calls with expected results. They are recorded at the end, after data sources have written their files.
    Plan(Mutex<BTreeSet<Call>>),
    /// Holds the start of the apply, if the filesystem could report it.
    Apply(Option<ChangeTime>),
}

impl FileResults {
    pub(crate) fn for_plan(dialect: Dialect) -> Arc<Self> {
        Arc::new(Self {
            dialect,
            results: Mutex::default(),
            phase: Phase::Plan(Mutex::default()),
        })
    }

    pub(crate) fn for_apply(plan: &Plan, scratch: &Path) -> Arc<Self> {
        // File times come from a coarser clock than the system time, so the start is read from a new file.
        let marker = tempfile::tempfile_in(scratch).and_then(|file| file.metadata());
        Arc::new(Self {
            dialect: plan.options.dialect,
            results: Mutex::new(plan.functions.clone()),
            phase: Phase::Apply(marker.ok().as_ref().map(change_time)),
        })
    }

    pub(crate) fn is_consistent(&self, files: &Files, call: FileCall<'_>) -> bool {
        let path = relative_path(files, call.args);
        let key = |class| key(class, call.function, &path, call.args);
        let result = call.result.map(comparable);
        let mut results = lock(&self.results);
        if let Some(matches) = results.matches_file(&key(EXACT), result.as_ref()) {
            return matches;
        }
        let is_exact = result.is_some() && !call.is_early && self.dialect == Dialect::Terraform;
        match &self.phase {
            Phase::Plan(_) if is_exact => {}
            Phase::Plan(expected) => drop(lock(expected).insert((call.function, call.args.to_vec()))),
            Phase::Apply(started) => {
                let differs =
                    |result: Option<&Value>| results.matches_file(&key(EXPECTED), result) == Some(false);
                let is_new = |path: &str| was_written_since(files, path, *started);
                let is_changed = differs(result.as_ref())
                    && match result.as_ref().and_then(Value::as_items) {
                        Some(names) => {
                            differs(Some(&select(names, |name| !is_new(&format!("{path}/{name}")))))
                        }
                        None => !is_new(&path),
                    };
                if is_changed {
                    return false;
                }
            }
        }
        if is_exact {
            results.record_file(&key(EXACT), result.as_ref());
        }
        true
    }

    /// Returns the results to store in the plan.
    pub(crate) fn finish(&self, files: &Files) -> FunctionResults {
        let mut results = lock(&self.results).clone();
        let Phase::Plan(expected) = &self.phase else {
            return results;
        };
        for (function, args) in &*lock(expected) {
            // The run has already been charged for this call.
            let files = Files {
                made: Arc::default(),
                ..files.clone()
            };
            let values: Vec<Value> = args.iter().map(Value::string).collect();
            let result = ashlar_funcs::find(function, self.dialect)
                .and_then(|builtin| ashlar_funcs::call(builtin, &values, &files).ok());
            let path = relative_path(&files, args);
            results.record_file(
                &key(EXPECTED, function, &path, args),
                result.as_ref().map(comparable).as_ref(),
            );
        }
        results
    }
}

fn key<'a>(class: &'a str, function: &'a str, path: &'a str, args: &'a [Arc<str>]) -> [&'a str; 4] {
    [
        class,
        function,
        path,
        args.get(1).map_or("", |pattern| &**pattern),
    ]
}

/// The call's path, relative to the root module if it is inside. A plan can be applied in a copy of its directory.
fn relative_path(files: &Files, args: &[Arc<str>]) -> String {
    let path = clean_path(args.first().map_or("", |path| &**path));
    if !path.starts_with('/') {
        return path;
    }
    let roots = [files.cwd().ok().map(Into::into), files.folder.canonicalize().ok()];
    let inner = roots
        .iter()
        .flatten()
        .find_map(|root| Path::new(&path).strip_prefix(root).ok());
    clean_path(inner.and_then(Path::to_str).unwrap_or(&path))
}

/// Removes marks, and removes from a `fileset` the files that the run itself maintains.
fn comparable(result: &Value) -> Value {
    let is_own =
        |part: &str| part == ".ashlar" || part.trim_start_matches('.').starts_with("terraform.tfstate");
    let (result, _) = result.clone().unmark_deep();
    match result.as_items() {
        Some(names) => select(names, |name| !name.split('/').any(is_own)),
        None => result,
    }
}

fn select(names: &[Value], is_wanted: impl Fn(&str) -> bool) -> Value {
    let wanted = names
        .iter()
        .filter(|name| name.as_str().is_some_and(|name| is_wanted(name)));
    Value::set(Type::String, wanted.cloned().collect::<Vec<_>>())
}

fn was_written_since(files: &Files, path: &str, started: Option<ChangeTime>) -> bool {
    let in_home = path.strip_prefix("~/").zip(files.home.as_ref());
    let path = in_home.map_or_else(|| files.folder.join(path), |(rest, home)| home.join(rest));
    let written = fs::metadata(path).ok().filter(fs::Metadata::is_file);
    written
        .zip(started)
        .is_some_and(|(file, started)| change_time(&file) >= started)
}

fn change_time(metadata: &fs::Metadata) -> ChangeTime {
    (metadata.ctime(), metadata.ctime_nsec())
}
