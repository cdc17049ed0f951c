//! Reports calls of filesystem functions to the run, so that apply cannot use a file that changed after planning.
//!
//! A changed result is an ordinary error, which an unused branch of a conditional discards. `try` and `can` do not
//! catch it, because their fallback was not planned either. Where an unknown value makes planning skip an expression,
//! the files that it names are read early.

use std::{cell::Cell, collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diags, Span};
use ashlar_funcs::{Builtin, FileCall, FuncError, Purity};
use ashlar_syntax::{Expr, ExprKind};
use ashlar_value::{Mark, Marks, Type, Value, convert, describe};

use super::{errors::call_error, render::Template};
use crate::expr::{
    evaluator::{Evaluator, FunctionSet},
    resolve::Frame,
};
use crate::reference::find::calls;

/// Shared by an evaluation and the templates that it renders.
#[derive(Default)]
pub(crate) struct FileCalls {
    /// The number of calls whose result had changed.
    pub(crate) changed: Cell<usize>,
    /// See [`FileCall::is_early`].
    is_early: Cell<bool>,
    /// See [`FileCall::span`].
    span: Cell<Option<Span>>,
}

impl FileCalls {
    /// Starts a call, and returns whether it is the outermost one that can read files.
    pub(crate) fn enter(&self, builtin: &Builtin, span: Span) -> bool {
        let reads_files = builtin.purity == Purity::Files || builtin.name == "templatestring";
        let is_outermost = reads_files && self.span.get().is_none();
        if is_outermost {
            self.span.set(Some(span));
        }
        is_outermost
    }

    /// Ends a call, given the result of [`Self::enter`].
    pub(crate) fn leave(&self, is_outermost: bool) {
        if is_outermost {
            self.span.set(None);
        }
    }
}

impl Evaluator<'_> {
    /// Calls a built-in function with evaluated arguments.
    pub(crate) fn call_builtin(&self, builtin: &Builtin, args: &[Value]) -> Result<Value, Vec<FuncError>> {
        let result = ashlar_funcs::call_redacted(builtin, args, self.caps(), self.inherited.get());
        if builtin.purity != Purity::Files || !self.tracks_files() {
            return result;
        }
        let marks = args
            .iter()
            .map(Value::marks)
            .fold(self.inherited.get(), Marks::union);
        let text = |arg: &Value| convert(arg, &Type::String).ok()?.unmark().0.as_str().cloned();
        let texts: Option<Vec<Arc<str>>> = args.iter().map(text).collect();
        // An ephemeral path may differ in each run, and must not affect the plan.
        let Some(texts) = texts.filter(|_| !marks.contains(Mark::Ephemeral)) else {
            return result;
        };
        if self.caps().is_consistent(FileCall {
            function: builtin.name,
            args: &texts,
            result: result.as_ref().ok(),
            is_early: self.file_calls.is_early.get(),
            is_sensitive: !marks.is_empty(),
            span: self.file_calls.span.get(),
        }) {
            return result;
        }
        self.file_calls.changed.update(|count| count + 1);
        result?;
        let path = describe::string(&texts.join("/"), marks);
        Err(vec![call_error(format!(
            "inconsistent result: {path} changed after planning. Create a new plan. To read a file that the \
             run itself writes, use a data source with depends_on"
        ))])
    }

    /// Reads the text of a template, with the checks of the `file` function.
    pub(crate) fn read_template(&self, path: &Value, is_early: bool) -> Result<Value, FuncError> {
        let unavailable = || call_error("file access is not available in this context");
        let file = ashlar_funcs::find("file", self.dialect()).ok_or_else(unavailable)?;
        let read = || self.call_builtin(file, std::slice::from_ref(path));
        let result = if is_early {
            self.with_early_reads(read)
        } else {
            read()
        };
        result.map_err(|errors| errors.into_iter().next().unwrap_or_else(unavailable))
    }

    /// Reads the files that a skipped expression names, as far as their paths are known.
    pub(crate) fn read_early(&self, skipped: &Expr, frame: &Frame<'_>) {
        if self.tracks_files() && !self.file_calls.is_early.get() {
            self.with_early_reads(|| self.evaluate_file_calls(skipped, frame));
        }
    }

    /// Reads a template whose variables are unknown, and the files that it names.
    pub(crate) fn read_template_early(&self, path: &Value) {
        if !self.tracks_files() {
            return;
        }
        let Ok(text) = self.read_template(path, true) else {
            return;
        };
        // A template may include itself in OpenTofu, so this descends only one level.
        if self.functions == FunctionSet::All
            && let Some(text) = text.unmark().0.as_str()
            && let Ok(template) = Template::parse("", text, Marks::NONE)
        {
            let names = BTreeMap::new();
            let inner = self.for_template(&names, FunctionSet::TemplateFile);
            self.with_early_reads(|| inner.evaluate_file_calls(&template.expr, &Frame::EMPTY));
        }
    }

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
        // This finds the paths that come from the variables of an inner `for` expression or of a template.
        if reads_files {
            self.expr(skipped, frame, &mut Diags::new());
        }
    }

    fn with_early_reads<T>(&self, work: impl FnOnce() -> T) -> T {
        let before = self.file_calls.is_early.replace(true);
        let result = work();
        self.file_calls.is_early.set(before);
        result
    }

    fn tracks_files(&self) -> bool {
        self.scope().is_some_and(|scope| scope.tracks_files())
    }
}
