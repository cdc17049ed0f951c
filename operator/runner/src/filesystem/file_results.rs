//! Prevents a file that was edited after planning from being applied.
//!
//! A plan stores hashes of the results of filesystem functions, such as `file` and `fileset`. There are two kinds:
//!
//! - The *final* result of a call is the one at the end of planning, after data sources have written their files. Every
//!   call has one.
//! - The *exact* result of a call is the one that an expression received. It is stored only for the calls that
//!   Terraform checks too. That excludes failed calls, all calls in the OpenTofu dialect, and *early* calls. A call is
//!   early if an unknown value makes the plan skip its expression, and the file is read only to detect a later edit.
//!
//! There are three checks:
//!
//! - Before the apply starts, [`check_files`] repeats every call of the plan, and compares it with the final result.
//! - During the plan and the apply, a call that has an exact result must return that result again.
//! - During the apply, a call that the plan never evaluated fails if its file changed between the plan and the apply.

use std::{
    collections::BTreeMap,
    fs,
    ops::Range,
    os::unix::fs::MetadataExt,
    path::Path,
    sync::Arc,
    time::{Duration, SystemTime, UNIX_EPOCH},
};

use ashlar_diag::{Diag, Diags, Sources, Span};
use ashlar_funcs::{FileCall, FunctionContext, clean_path};
use ashlar_plan::{CallSite, FunctionResults, LocalFiles, Plan};
use ashlar_port::StopFlag;
use ashlar_value::{Dialect, Type, Value};
use parking_lot::Mutex;

use super::{mode::RunMode, run_files::RunFiles};
use crate::settings::Settings;

// The labels of the two kinds of results. They are hashed into stored plans, so they must not change.
const EXACT: &str = "exact";
const FINAL: &str = "final";

/// The maximum number of changed results to report.
const MAX_ERRORS: usize = 10;

/// How far file timestamps can lag behind the system time: two ticks of the slowest kernel timer.
const FILE_TIME_LAG: Duration = Duration::from_millis(20);

/// A function's name and arguments. The path is normalized by [`relative_path`].
type Call = (String, Vec<String>);

/// The results of the filesystem functions in one run.
#[derive(Debug)]
pub struct FileResults {
    dialect: Dialect,
    results: Mutex<FunctionResults>,
    phase: Phase,
}

#[derive(Debug)]
enum Phase {
    /// Holds each distinct call so far.
    Plan(Mutex<BTreeMap<Call, CallUsage>>),
    /// Holds the interval between the plan and the apply, in Unix nanoseconds. A file whose timestamp is in this
    /// interval was edited after planning. `None` if the apply runs in a copy of the planned directory, because all
    /// files in a copy have new timestamps.
    Apply(Option<Range<i64>>),
}

/// How the configuration uses one call.
#[derive(Debug)]
struct CallUsage {
    /// The call's first location.
    span: Option<Span>,
    /// Whether the call is sensitive at any location.
    is_sensitive: bool,
}

impl FileResults {
    pub(crate) fn for_plan(dialect: Dialect) -> Arc<Self> {
        Arc::new(Self {
            dialect,
            results: Mutex::default(),
            phase: Phase::Plan(Mutex::default()),
        })
    }

    pub(crate) fn for_apply(plan: &Plan, directory: &Path) -> Arc<Self> {
        let local = plan.functions.local_files.as_ref();
        let local = local.filter(|local| local.directory_id == directory_id(directory));
        let interval = local.map(|local| local.planned_at..file_time_boundary());
        Arc::new(Self {
            dialect: plan.options.dialect,
            results: Mutex::new(plan.functions.clone()),
            phase: Phase::Apply(interval),
        })
    }

    /// Records a call. Returns `false` if its result contradicts an earlier one, or its file was edited after planning.
    pub(crate) fn is_consistent(&self, files: &RunFiles, file_call: FileCall<'_>) -> bool {
        let mut args = file_call.args.iter();
        let path = relative_path(files, args.next().map_or("", |path| &**path));
        let args = [path.clone()].into_iter().chain(args.map(ToString::to_string));
        let call: Call = (file_call.function.to_owned(), args.collect());
        let result = file_call.result.map(comparable);

        let mut results = self.results.lock();
        match &self.phase {
            Phase::Plan(calls) => {
                let mut calls = calls.lock();
                let usage = calls.entry(call.clone()).or_insert(CallUsage {
                    span: file_call.span,
                    is_sensitive: false,
                });
                usage.is_sensitive |= file_call.is_sensitive;
            }
            Phase::Apply(Some(interval)) => {
                let is_planned = results.matches_file(&key(FINAL, &call), None).is_some();
                if !is_planned && was_edited(files, &path, result.as_ref(), interval) {
                    return false;
                }
            }
            Phase::Apply(None) => {}
        }

        if let Some(matches) = results.matches_file(&key(EXACT, &call), result.as_ref()) {
            return matches;
        }
        let is_exact = result.is_some() && !file_call.is_early && self.dialect == Dialect::Terraform;
        if is_exact {
            results.record_file(&key(EXACT, &call), result.as_ref());
        }
        true
    }

    /// Repeats each call to obtain its final result, and returns all results to store in the plan.
    pub(crate) fn finish(
        &self,
        files: &RunFiles,
        sources: &Sources,
        may_be_applied: bool,
    ) -> FunctionResults {
        let mut results = self.results.lock().clone();
        let Phase::Plan(calls) = &self.phase else {
            return results;
        };

        // `local_files` detects files that change before the apply, so only a local plan that may be applied needs it.
        // A *confined* run, which can read only its source, stores its files with the plan.
        let planned_at = (may_be_applied && !files.is_confined()).then(file_time_boundary);

        let mut sites = BTreeMap::new();
        for (call, usage) in std::mem::take(&mut *calls.lock()) {
            let final_result = repeat(&call, self.dialect, files);
            results.record_file(&key(FINAL, &call), final_result.as_ref());
            sites.insert(call, usage.to_site(sources));
        }

        results.local_files = planned_at.map(|planned_at| LocalFiles {
            planned_at,
            directory_id: directory_id(&files.folder),
            calls: sites,
        });
        results
    }
}

impl CallUsage {
    fn to_site(&self, sources: &Sources) -> CallSite {
        let location = self.span.and_then(|span| {
            let source = sources.get(span.file)?;
            Some((source.name.to_string(), source.line_of(span.start as usize)))
        });
        CallSite {
            location,
            is_sensitive: self.is_sensitive,
        }
    }
}

/// Repeats a local plan's filesystem function calls in `directory`. Fails if a result has changed.
pub fn check_files(settings: &Settings, plan: &Plan, directory: &Path) -> Result<(), Diags> {
    let Some(local) = &plan.functions.local_files else {
        return Ok(());
    };

    let files = RunFiles {
        budget: settings.evaluation.apply_budget(&StopFlag::new()),
        ..RunFiles::new(directory, &RunMode::Local)
    };

    // Ignore an absolute path that does not exist if `directory` is a copy. In a copy, an expression such as
    // `abspath("../x")` no longer refers to the path that was planned.
    let is_copy = local.directory_id != directory_id(directory);
    let has_moved = |path: &Path| is_copy && path.is_absolute() && !path.exists();
    let changed = local.calls.iter().filter(|(call, _)| {
        let (_, args) = call;
        let result = repeat(call, plan.options.dialect, &files);
        let differs = plan.functions.matches_file(&key(FINAL, call), result.as_ref()) == Some(false);
        differs && !args.first().is_some_and(|path| has_moved(Path::new(path)))
    });

    let errors: Diags = changed
        .take(MAX_ERRORS)
        .map(|(call, site)| changed_error(call, site))
        .collect();
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

fn changed_error((function, args): &Call, site: &CallSite) -> Diag {
    let args = if site.is_sensitive {
        "(sensitive value)".to_owned()
    } else {
        let quoted: Vec<String> = args.iter().map(|arg| format!("{arg:?}")).collect();
        quoted.join(", ")
    };
    let location = match &site.location {
        Some((file, line)) => format!(" on {file} line {line}"),
        None => String::new(),
    };

    let detail = format!(
        "The call {function}({args}){location} returned an inconsistent result, so nothing was applied. \
         Undo the change or create a new plan."
    );
    Diag::error("File changed after planning", detail)
}

/// The key under which a plan stores a call's result. `class` is [`EXACT`] or [`FINAL`].
fn key<'a>(class: &'a str, (function, args): &'a Call) -> Vec<&'a str> {
    let args = args.iter().map(String::as_str);
    [class, function.as_str()].into_iter().chain(args).collect()
}

/// Repeats a call. Returns `None` if it fails.
fn repeat((function, args): &Call, dialect: Dialect, files: &RunFiles) -> Option<Value> {
    let args: Vec<Value> = args.iter().map(|arg| Value::string(arg.as_str())).collect();
    let builtin = ashlar_funcs::find(function, dialect)?;
    let reservations = files.budget.reservations();
    let result = ashlar_funcs::call(builtin, &args, files).ok();
    reservations.assign(result.as_ref(), 0);
    result.as_ref().map(comparable)
}

/// Normalizes a call's path, and makes it relative to the root module if it is inside. The call then has the same key if
/// the plan is applied in a copy of its directory.
fn relative_path(files: &RunFiles, path: &str) -> String {
    let path = clean_path(path);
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

/// Returns a result in the form that is hashed. It has no marks, and a `fileset` result omits the files that the run
/// itself maintains: the `.ashlar` directory and the local state files.
fn comparable(result: &Value) -> Value {
    let is_own =
        |part: &str| part == ".ashlar" || part.trim_start_matches('.').starts_with("terraform.tfstate");

    let (result, _) = result.clone().unmark_deep();
    let Some(names) = result.as_items() else {
        return result;
    };
    let others = names
        .iter()
        .filter(|name| name.as_str().is_some_and(|name| !name.split('/').any(is_own)));
    Value::set(Type::String, others.cloned().collect::<Vec<_>>())
}

/// Whether the file at `path`, or a file that `fileset` found there, has a timestamp in `interval`.
fn was_edited(files: &RunFiles, path: &str, result: Option<&Value>, interval: &Range<i64>) -> bool {
    let path = match (path.strip_prefix("~/"), &files.home) {
        (Some(rest), Some(home)) => home.join(rest),
        _ => files.folder.join(path),
    };

    // Check both timestamps, because either can miss an edit. `mv` and `cp -p` retain the modification time, and a later
    // `chmod` moves the change time past the interval. For a symbolic link, check both the link and its target.
    let is_edited = |path: &Path| {
        let entries = [fs::metadata(path), fs::symlink_metadata(path)];
        entries.iter().flatten().any(|entry| {
            let is_modified = entry
                .modified()
                .is_ok_and(|time| interval.contains(&nanoseconds(time)));
            is_modified || interval.contains(&change_time(entry))
        })
    };

    match result.and_then(Value::as_items) {
        Some(names) => names
            .iter()
            .filter_map(Value::as_str)
            .any(|name| is_edited(&path.join(&**name))),
        None => is_edited(&path),
    }
}

/// Returns an ID that distinguishes a directory from its copies, and stays the same if the directory is renamed. It
/// includes the creation time, because inode numbers are reused.
fn directory_id(directory: &Path) -> String {
    let id = |entry: fs::Metadata| format!("{}-{}", entry.ino(), entry.created().map_or(0, nanoseconds));
    fs::metadata(directory).map(id).unwrap_or_default()
}

/// Returns a time that separates the timestamps of earlier writes from those of writes after this call. File timestamps
/// lag behind the system time, so this sleeps until they have caught up.
fn file_time_boundary() -> i64 {
    let now = nanoseconds(SystemTime::now());
    std::thread::sleep(FILE_TIME_LAG);
    now
}

fn change_time(entry: &fs::Metadata) -> i64 {
    entry
        .ctime()
        .saturating_mul(1_000_000_000)
        .saturating_add(entry.ctime_nsec())
}

fn nanoseconds(time: SystemTime) -> i64 {
    let elapsed = time.duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(elapsed.as_nanos()).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// After an interrupted apply, the next plan may know a value that postponed a call in the approved plan.
    #[test]
    fn an_edit_is_detected_between_early_and_exact_reads() {
        let directory = tempfile::tempdir().unwrap();
        let files = RunFiles::confined_to(directory.path());
        let plan = |text: &str, is_early| {
            fs::write(directory.path().join("f"), text).unwrap();
            let results = FileResults::for_plan(Dialect::Terraform);
            let (args, result) = ([Arc::from("f")], Value::string(text));
            let call = FileCall {
                function: "file",
                args: &args,
                result: Some(&result),
                is_early,
                is_sensitive: false,
                span: None,
            };
            assert!(results.is_consistent(&files, call));
            results.finish(&files, &Sources::new(), true)
        };
        for is_early in [true, false] {
            let approved = plan("reviewed", is_early);
            assert!(plan("edited", !is_early).contradicts(&approved));
            assert!(!plan("reviewed", !is_early).contradicts(&approved));
        }
    }
}
