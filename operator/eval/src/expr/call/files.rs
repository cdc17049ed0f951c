//! Reports calls of filesystem functions to the run, so that apply cannot use a file that changed after planning.
//!
//! The run compares each result with the one from planning. A changed result is an ordinary error, which an unused
//! branch of a conditional discards. `try` and `can` do not catch it, because their fallback was not planned either.
//!
//! Planning skips some expressions that apply evaluates, such as the body of a `for` over an unknown collection. There
//! would then be no planned result to compare with. The files that a skipped expression names are therefore read
//! anyway, as far as their paths are known. This is an *early* read.
//!
//! A repeated call reuses its result while its files are unchanged, and is then not reported again.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::Diags;
use ashlar_funcs::{Builtin, FileCall, FileWatch, FuncError, Purity};
use ashlar_syntax::{Expr, ExprKind};
use ashlar_value::{Mark, Marks, Type, Value, convert, describe};

use crate::expr::{
    evaluator::{Evaluator, FunctionSet},
    resolve::Frame,
};
use crate::reference::find::calls;
use crate::scope::cache::files::{Call, FileCache, FileRead, FileResult, ReadUsage, Slot};

type CallResult = Result<Value, Vec<FuncError>>;

/// The result of a call that has been reported to the run.
struct ReportedRead {
    result: CallResult,
    /// Identifies this version of the result: the cache replaces the `Arc` whenever the value changes. `None` if the
    /// result is not cached, or differs from the plan. See [`FileResult::revision`].
    revision: Option<Arc<Call>>,
}

impl Evaluator<'_> {
    /// Calls a filesystem function, and reports the call to the run.
    pub(super) fn call_file_function(&self, builtin: &Builtin, args: &[Value]) -> CallResult {
        let text = |arg: &Value| convert(arg, &Type::String).ok()?.unmark().0.as_str().cloned();
        let Some(texts) = args.iter().map(text).collect() else {
            // An unknown or invalid argument prevents any access.
            return ashlar_funcs::call_redacted(builtin, args, self.caps(), self.inherited.get());
        };

        let call = Call {
            function: builtin.name,
            args: texts,
        };
        self.read_and_report(builtin, &call, args).result
    }

    /// Repeats a call of a cached expression, and returns whether it has the same result.
    pub(crate) fn repeat_read(&self, read: &FileRead) -> bool {
        let call = &*read.revision;
        let Some(builtin) = ashlar_funcs::find(call.function, self.dialect()) else {
            return false;
        };

        let args: Vec<Value> = call.args.iter().map(Value::shared_string).collect();
        let _redaction = self.redact(read.marks);
        let repeat = || self.read_and_report(builtin, call, &args).revision;
        let revision = if read.is_early {
            self.with_early_reads(repeat)
        } else {
            repeat()
        };
        revision.is_some_and(|revision| Arc::ptr_eq(&revision, &read.revision))
    }

    pub(super) fn file_cache(&self) -> &FileCache {
        let shared = self.scope().and_then(|scope| scope.cache());
        shared.map_or(&self.file_calls.cache, |shared| &shared.files)
    }

    /// Makes a call, and has the run compare its result with the plan. Also adds the call to the *effects*, the log
    /// that determines whether the enclosing expression can be cached.
    fn read_and_report(&self, builtin: &Builtin, call: &Call, args: &[Value]) -> ReportedRead {
        let own_marks = args.iter().map(Value::marks).fold(Marks::NONE, Marks::union);
        let marks = own_marks.union(self.inherited.get());

        // The memory that the read allocates counts against the budget for as long as its result is in use.
        let reservations = self.reservations();
        let (result, stored) = self.read(builtin, call, args);
        let result = result.map(|value| value.with_marks(own_marks));
        if let Some(reservations) = reservations {
            reservations.assign(result.as_ref().ok(), 0);
        }

        let effects = &self.file_calls.effects;
        if !self.is_consistent(call, result.as_ref().ok(), marks, stored.as_deref()) {
            effects.add_unrepeatable();
            self.file_calls.changed.update(|count| count + 1);
            let path = describe::string(&call.args.join("/"), marks);
            let error = FuncError::call(format!(
                "inconsistent result: {path} changed after planning. Create a new plan. To read a file that the \
                 run itself writes, use a data source with depends_on"
            ));
            // A call that failed keeps its own error.
            let result = result.and(Err(vec![error]));
            return ReportedRead {
                result,
                revision: None,
            };
        }

        let revision = stored.map(|stored| stored.revision.clone());
        match revision.clone() {
            Some(revision) => effects.add_read(FileRead {
                revision,
                marks,
                is_early: self.file_calls.is_early.get(),
            }),
            None => effects.add_unrepeatable(),
        }
        ReportedRead { result, revision }
    }

    /// Calls the function, unless the cache has its current result. The result can lack the marks of the arguments. Also
    /// returns the cache's entry, if the call has one.
    fn read(&self, builtin: &Builtin, call: &Call, args: &[Value]) -> (CallResult, Option<Arc<FileResult>>) {
        let cache = self.file_cache();
        let context = self.caps();
        let inherited = self.inherited.get();

        match cache.look_up(self.budget(), call) {
            // The call has not been repeated often enough to be cached.
            Slot::Counted(_) => (
                ashlar_funcs::call_redacted(builtin, args, context, inherited),
                None,
            ),
            Slot::Stored(ref stored)
                if let (Some(value), Some(watch)) = (&stored.value, &stored.watch)
                    && watch.is_unchanged(context) =>
            {
                (Ok(value.clone()), Some(stored.clone()))
            }
            Slot::Stored(_) | Slot::Wanted => {
                let (result, watch) = FileWatch::call(builtin, args, context, inherited);
                let value = result.as_ref().ok().map(|value| value.clone().unmark().0);
                let stored = cache.store(self.budget(), call, value, watch);
                let result = match &stored.value {
                    Some(value) => Ok(value.clone()),
                    None => result,
                };
                (result, Some(stored))
            }
        }
    }

    /// Asks the run whether the result matches the plan. That comparison is expensive, because it examines the whole
    /// result. Once the run has accepted a cached result, it is therefore not asked again for the same `ReadUsage`.
    fn is_consistent(
        &self,
        call: &Call,
        result: Option<&Value>,
        marks: Marks,
        stored: Option<&FileResult>,
    ) -> bool {
        // An ephemeral path may differ in each run, and must not affect the plan.
        if !self.tracks_files() || marks.contains(Mark::Ephemeral) {
            return true;
        }

        let usage = ReadUsage {
            is_early: self.file_calls.is_early.get(),
            is_sensitive: !marks.is_empty(),
        };
        if stored.is_some_and(|stored| stored.accepted.lock().contains(&usage)) {
            return true;
        }

        let is_consistent = self.caps().is_consistent(FileCall {
            function: call.function,
            args: &call.args,
            result,
            is_early: usage.is_early,
            is_sensitive: usage.is_sensitive,
            span: self.file_calls.span.get(),
        });
        if is_consistent && let Some(stored) = stored {
            stored.accepted.lock().push(usage);
        }
        is_consistent
    }

    /// Reads the text of a template, with the checks of the `file` function.
    pub(crate) fn read_template(&self, path: &Value) -> Result<Value, FuncError> {
        let unavailable = || FuncError::call("file access is not available in this context");
        let file = ashlar_funcs::find("file", self.dialect()).ok_or_else(unavailable)?;

        let result = self.call_file_function(file, std::slice::from_ref(path));
        result.map_err(|errors| errors.into_iter().next().unwrap_or_else(unavailable))
    }

    /// Whether [`Self::read_early`] has any effect.
    pub(crate) fn reads_skipped_files(&self) -> bool {
        self.tracks_files() && !self.file_calls.is_early.get()
    }

    /// Reads the files that a skipped expression names, as far as their paths are known.
    pub(crate) fn read_early(&self, skipped: &Expr, frame: &Frame<'_>) {
        if self.reads_skipped_files() {
            self.with_early_reads(|| self.evaluate_file_calls(skipped, frame));
        }
    }

    /// Reads a template whose variables are unknown, and the files that it names.
    pub(crate) fn read_template_early(&self, path: &Value) {
        if !self.tracks_files() {
            return;
        }
        let Ok(text) = self.with_early_reads(|| self.read_template(path)) else {
            return;
        };

        // A template may include itself in OpenTofu, so this descends only one level.
        if self.functions == FunctionSet::All
            && let Some(text) = text.unmark().0.as_str()
            && let Ok(template) = self.parse_template("", text, Marks::NONE)
        {
            let names = BTreeMap::new();
            let inner = self.for_template(&names, FunctionSet::TemplateFile, &template.cache);
            self.with_early_reads(|| inner.evaluate_file_calls(&template.expr, &Frame::EMPTY));
        }
    }

    /// Evaluates the calls of filesystem functions in a skipped expression, and discards their results and errors.
    fn evaluate_file_calls(&self, skipped: &Expr, frame: &Frame<'_>) {
        let mut reads_files = false;
        for expr in calls(skipped) {
            let ExprKind::Call(call) = &expr.kind else {
                continue;
            };
            let builtin = ashlar_funcs::find(&call.name.name, self.dialect());
            let Some(builtin) = builtin.filter(|builtin| builtin.purity == Purity::Files) else {
                continue;
            };

            reads_files = true;
            let is_outermost = self.file_calls.enter(builtin, expr.span);
            match (builtin.name, call.args.first()) {
                ("templatestring", _) | (_, None) => {}
                ("templatefile", Some(path)) => {
                    self.read_template_early(&self.expr(path, frame, &mut Diags::new()));
                }
                _ => drop(self.expr(expr, frame, &mut Diags::new())),
            }
            self.file_calls.leave(is_outermost);
        }

        // A path can also come from the variables of an inner `for` expression or of a template. Only evaluating the
        // whole expression binds those variables.
        if reads_files {
            self.expr(skipped, frame, &mut Diags::new());
        }
    }

    /// Runs `work`, and reports the files that it reads as [early](FileCall::is_early).
    pub(super) fn with_early_reads<T>(&self, work: impl FnOnce() -> T) -> T {
        let before = self.file_calls.is_early.replace(true);
        let result = work();
        self.file_calls.is_early.set(before);
        result
    }

    fn tracks_files(&self) -> bool {
        self.scope().is_some_and(|scope| scope.tracks_files())
    }
}
