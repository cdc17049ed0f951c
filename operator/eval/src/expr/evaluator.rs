//! The state of an evaluation, and the dispatch on the kind of expression.
//!
//! The entry points in the parent module create an [`Evaluator`] for one expression, and the decoder creates one for a
//! whole block. [`Evaluator::expr`] tries the cache, and otherwise calls [`Evaluator::compute`], which applies the
//! limits and evaluates one node. The sibling modules add the methods for each kind of node.
//!
//! An error does not stop the evaluation. It is added to `diags`, and the failed part yields `Value::dynamic()`, an
//! unknown value of unknown type.

use std::{cell::Cell, collections::BTreeMap, rc::Rc, sync::Arc};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_funcs::{FunctionContext, Timer};
use ashlar_syntax::{Expr, ExprKind, Literal, Step, Traversal};
use ashlar_value::{Dialect, Marks, Value};

use super::accounting::{CLOCK_INTERVAL, Progress, diagnostic_bytes, start_timer};
use super::call::file_calls::FileCalls;
use super::resolve::{Frame, RootNames, address, resolve_references};
use crate::access;
use crate::scope::{Scope, cache::ExprCache, constant::ConstantContext, unknown_name};

/// Limits the nesting of expressions, so that no input can overflow the stack. Chains of binary operators do not count.
pub(crate) const MAX_DEPTH: u32 = 400;

/// Which functions may be called.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FunctionSet {
    All,
    /// Inside Terraform's `templatefile`: all except the template functions.
    TemplateFile,
    /// Inside Terraform's `templatestring`: all except the template and filesystem functions.
    TemplateString,
    None,
}

/// The state of one evaluation.
pub(crate) struct Evaluator<'a> {
    /// Resolves the names that no loop or `dynamic` block binds.
    pub(crate) root: RootNames<'a>,
    pub(crate) functions: FunctionSet,
    pub(super) progress: Rc<Progress>,
    /// The marks, such as sensitive, that enclosing constructs removed from their input. For example, a `for`
    /// expression unmarks its collection, but error messages must still hide the elements. See [`Evaluator::redact`].
    pub(crate) inherited: Cell<Marks>,
    /// Charges the time of this evaluation to the run's budget, if there is one.
    pub(crate) timer: Option<Timer>,
    /// The work done since the clock was last read. See [`CLOCK_INTERVAL`].
    pub(crate) work: Cell<u64>,
    pub(crate) file_calls: Rc<FileCalls>,
    /// The size of the block being decoded.
    pub(crate) block_bytes: Cell<u64>,
    /// The total work, in the units of [`CLOCK_INTERVAL`].
    pub(crate) total_work: Cell<u64>,
    /// Caches the results of expressions inside loops. It is used only if the scope provides no cache.
    pub(crate) loop_cache: ExprCache,
    /// The cache of the template that is being rendered.
    pub(crate) template_cache: Option<&'a ExprCache>,
}

impl<'a> Evaluator<'a> {
    pub(crate) fn new(root: RootNames<'a>, functions: FunctionSet) -> Self {
        let mut eval = Self {
            root,
            functions,
            progress: Rc::default(),
            inherited: Cell::default(),
            timer: None,
            // The first step reads the clock, so that even a short evaluation notices a time limit or a cancellation.
            work: Cell::new(CLOCK_INTERVAL),
            file_calls: Rc::default(),
            block_bytes: Cell::default(),
            total_work: Cell::default(),
            loop_cache: ExprCache::default(),
            template_cache: None,
        };
        eval.timer = start_timer(eval.caps());
        eval
    }

    /// Resolves `traversals` and creates an evaluator for the expressions that contain them. Returns `None` on error.
    pub(crate) fn for_module(
        traversals: &[&Traversal],
        scope: &'a dyn Scope,
        diags: &mut Diags,
    ) -> Option<Self> {
        let resolved = resolve_references(traversals, scope, diags)?;
        Some(Self::new(RootNames::Module { scope, resolved }, FunctionSet::All))
    }

    /// Creates the evaluator for a template. It shares this evaluator's step and depth counters, so recursion stays
    /// bounded.
    pub(crate) fn for_template<'t>(
        &'t self,
        names: &'t BTreeMap<Arc<str>, Value>,
        functions: FunctionSet,
        cache: &'t ExprCache,
    ) -> Evaluator<'t> {
        let scope = self.scope();
        Evaluator {
            progress: self.progress.clone(),
            inherited: self.inherited.clone(),
            file_calls: self.file_calls.clone(),
            template_cache: Some(cache),
            ..Evaluator::new(RootNames::Plain { names, scope }, functions)
        }
    }

    /// Records an error that `try` and `can` must not catch, because their result would then differ from that of
    /// Terraform or OpenTofu. [`Evaluator::finish`] reports it.
    pub(crate) fn report_uncatchable(&self, diag: Diag) {
        self.progress.uncatchable_errors.borrow_mut().push(diag);
    }

    /// The module's scope. A template uses it only for functions.
    pub(crate) fn scope(&self) -> Option<&dyn Scope> {
        match &self.root {
            RootNames::Module { scope, .. } => Some(*scope),
            RootNames::Plain { scope, .. } => *scope,
            RootNames::Constant => None,
        }
    }

    pub(crate) fn caps(&self) -> &dyn FunctionContext {
        self.scope().map_or(&ConstantContext, |scope| scope.caps())
    }

    pub(crate) fn dialect(&self) -> Dialect {
        self.scope()
            .map_or_else(Dialect::default, |scope| scope.dialect())
    }

    /// Evaluates a top-level expression and finishes the evaluation.
    pub(super) fn run(&self, expr: &Expr, frame: &Frame<'_>, mut diags: Diags) -> (Value, Diags) {
        let value = self.expr(expr, frame, &mut diags);
        self.finish(expr.span, &mut diags);
        (value, diags)
    }

    /// Like [`Evaluator::expr`], but returns `None` if the expression has errors.
    pub(crate) fn try_expr(&self, expr: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Option<Value> {
        let start = diags.len();
        let value = self.expr(expr, frame, diags);
        diags.since(start).all(|diag| !diag.is_error()).then_some(value)
    }

    /// Evaluates an expression, using the cache where possible.
    pub(crate) fn expr(&self, expr: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let Some(cache) = self.cache_for(expr, frame) else {
            return self.compute(expr, frame, diags);
        };
        if let Some(value) = self.cached_result(cache, expr, frame, diags) {
            return value;
        }

        let work_before = self.total_work.get();
        let reported = diags.len();
        let effects_before = self.file_calls.effects.position();
        let value = self.compute(expr, frame, diags);
        if diags.len() == reported {
            let work = self.total_work.get() - work_before;
            self.cache_result(cache, expr, frame, &value, work, effects_before);
        }
        value
    }

    /// Like [`Evaluator::expr`], but only the subexpressions can come from a cache.
    pub(crate) fn compute(&self, expr: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let depth = self.progress.depth.get();
        if depth >= MAX_DEPTH {
            let detail = format!(
                "Expressions can be nested at most {MAX_DEPTH} levels deep. Move parts of this \
                 expression into local values."
            );
            diags.push(Diag::error("Expression nested too deeply", detail).at(expr.span));
            return Value::dynamic();
        }
        if !self.take_step(expr.span, diags) {
            return Value::dynamic();
        }

        self.progress.depth.set(depth + 1);
        let reported = diags.len();
        let reservations = self.reservations();
        let value = match &expr.kind {
            ExprKind::Literal(literal) | ExprKind::JsonScalar(literal) => self.literal(literal, expr.span),
            ExprKind::Traversal(traversal) => self.traversal(traversal, frame, diags),
            ExprKind::Relative { source, steps } => {
                let value = self.expr(source, frame, diags);
                Self::apply_steps(value, steps, diags)
            }
            ExprKind::Index {
                collection,
                key,
                brackets,
            } => {
                let collection = self.expr(collection, frame, diags);
                let key = self.expr(key, frame, diags);
                or_report(
                    access::index_redacted(&collection, &key, *brackets, self.inherited.get()),
                    diags,
                )
            }
            ExprKind::Splat { source, each, marker } => self.splat(expr, source, each, *marker, frame, diags),
            ExprKind::Item => frame.splat_element().cloned().unwrap_or_else(Value::dynamic),
            ExprKind::Call(call) => self.call(expr, call, frame, diags),
            ExprKind::Conditional { condition, yes, no } => {
                self.conditional(expr, condition, yes, no, frame, diags)
            }
            ExprKind::Binary { .. } => self.binary(expr, frame, diags),
            ExprKind::Unary { op, operand, .. } => self.unary(expr, *op, operand, frame, diags),
            ExprKind::Parens(inner) | ExprKind::Wrap(inner) => self.expr(inner, frame, diags),
            ExprKind::Tuple { items, .. } => {
                Value::tuple(items.iter().map(|item| self.expr(item, frame, diags)).collect())
            }
            ExprKind::Object { items, .. } => self.object(items, frame, diags),
            ExprKind::For(for_) => self.for_expr(expr, for_, frame, diags),
            ExprKind::Template(parts) => self.template(expr, parts, frame, diags),
            ExprKind::Join(inner) => self.join(expr, inner, frame, diags),
            ExprKind::JsonString(string) => self.json_string(string, frame, diags),
            ExprKind::JsonObject(object) => self.json_object(object, frame, diags),
            ExprKind::Broken => Value::dynamic(),
        };
        self.progress.depth.set(depth);

        if diags.len() > reported {
            self.attach_values(expr, frame, reported, diags);
        }

        self.charge_collection(&value, expr, diags);
        let value = self.enforce_result_limits(value, expr, diags);
        if let Some(reservations) = reservations {
            reservations.assign(Some(&value), diagnostic_bytes(diags, reported) as u64);
        }
        value
    }

    /// Evaluates a literal. A number that is out of range yields an unknown value and an error that `try` cannot catch.
    /// Terraform accepts such a number. If `try` caught the error, it would silently return another value than
    /// Terraform.
    fn literal(&self, literal: &Literal, span: Span) -> Value {
        access::literal(literal, span).unwrap_or_else(|error| {
            if self.progress.uncatchable_errors.borrow().is_empty() {
                self.report_uncatchable(error);
            }
            Value::dynamic()
        })
    }

    fn traversal(&self, traversal: &Traversal, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        if let Some((value, consumed)) = self.root_value(traversal, frame) {
            return Self::apply_steps(value, traversal.steps.get(consumed..).unwrap_or_default(), diags);
        }

        let name = &*traversal.root.name;
        let error = match &self.root {
            RootNames::Module { .. } => {
                let detail = format!(
                    "The name {name:?} is not available here. Correct any invalid references in this block first."
                );
                Diag::error("Unknown variable", detail)
            }
            RootNames::Plain { names, .. } => unknown_name(name, names.keys().map(|name| &**name)),
            RootNames::Constant => {
                let detail = "This value must be a constant, so it cannot contain references. If you \
                    meant a string, enclose it in quotes.";
                Diag::error("Variables not allowed", detail)
            }
        };
        diags.push(error.at(traversal.root.span));
        Value::dynamic()
    }

    /// Returns the value that a traversal starts from, and the number of its steps that this value covers. For
    /// `var.a.b`, that is the value of `var.a`, which covers one step.
    pub(crate) fn root_value(&self, traversal: &Traversal, frame: &Frame<'_>) -> Option<(Value, usize)> {
        if let Some(value) = frame.lookup(&traversal.root.name) {
            return Some((value.clone(), 0));
        }
        match &self.root {
            RootNames::Module { resolved, .. } => resolved.get(&address(traversal)).cloned(),
            RootNames::Plain { names, .. } => Some((names.get(&traversal.root.name)?.clone(), 0)),
            RootNames::Constant => None,
        }
    }

    fn apply_steps(value: Value, steps: &[Step], diags: &mut Diags) -> Value {
        or_report(access::follow(value, steps), diags)
    }
}

/// Reports an error and substitutes an unknown value.
fn or_report(result: Result<Value, Diag>, diags: &mut Diags) -> Value {
    result.unwrap_or_else(|error| {
        diags.push(error);
        Value::dynamic()
    })
}
