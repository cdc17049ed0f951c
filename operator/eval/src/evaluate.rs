//! The evaluator: one pass over a tree, faults gathered, the value as known as it can be.
//!
//! Each form has a file of its own; here are the entry points, the local names and the dispatch. Recursion is bounded by
//! [`MAX_DEPTH`], so no expression can overflow the stack.

use std::{
    cell::{Cell, RefCell},
    collections::{BTreeMap, HashMap},
    rc::Rc,
    sync::Arc,
};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_funcs::{Caps, Timer};
use ashlar_syntax::{Expr, ExprKind, Literal, Step, Traversal};
use ashlar_value::{Dialect, Marks, Type, Value, convert::convert_described};

use crate::{
    Blame, ExprCache, Reference, Scope, access,
    budget::Constants,
    file_calls::FileCalls,
    finder,
    limits::{CLOCK_INTERVAL, start_timer},
    named,
};

/// How deep expressions may be nested; chains of one binary operator do not count.
pub(crate) const MAX_DEPTH: u32 = 400;

/// How many nodes one evaluation may visit, loops counted by their turns. Far beyond what configurations need; without
/// it a line of nested loops could take all time and memory.
const MAX_STEPS: u32 = if cfg!(test) { 200_000 } else { 50_000_000 };

/// What an element of a new collection takes, in bytes.
const ELEMENT: usize = 64;

const MEMORY: &str = "Module uses too much memory";

/// Evaluates an expression: first all its references, then itself. With errors the value is unknown where it is at
/// fault, and should not be used for more than checking types.
pub fn evaluate(expr: &Expr, scope: &dyn Scope) -> (Value, Diags) {
    evaluate_with(expr, scope, &[])
}

/// As [`evaluate`], then converts the value to `ty` (Terraform `EvalExpr`); a value that does not fit is an error that
/// blames the expression, and the result is unknown.
pub fn evaluate_as(expr: &Expr, ty: &Type, scope: &dyn Scope) -> (Value, Diags) {
    let (value, mut diags) = evaluate(expr, scope);
    match convert_described(&value, ty, Marks::NONE) {
        Ok(value) => (value, diags),
        Err(error) => {
            let detail = format!("The expression has the wrong type: {}.", error.message);
            let values = named(expr, scope, Blame::Content);
            diags.push(
                Diag::error("Incorrect value type", detail)
                    .at(expr.span)
                    .naming(values),
            );
            (Value::unknown(ty.without_optional()), diags)
        }
    }
}

/// As [`evaluate`], with names that hide those of the scope (iterators of `dynamic` blocks).
pub fn evaluate_with(expr: &Expr, scope: &dyn Scope, locals: &[(Arc<str>, Value)]) -> (Value, Diags) {
    let mut diags = Diags::new();
    let _timer = start_timer(scope.caps());
    let hidden: Vec<&str> = locals.iter().map(|(name, _)| &**name).collect();
    let Some(found) = resolve(&finder::traversals_without(expr, &hidden), scope, &mut diags) else {
        return (Value::dynamic(), diags);
    };
    let eval = Eval::new(Root::Module { scope, found }, Functions::All);
    let frame = Frame {
        parent: None,
        binding: Binding::List(locals),
    };
    let value = eval.expr(expr, &frame, &mut diags);
    eval.close(expr.span, &mut diags);
    (value, diags)
}

/// Evaluates part of a condition. Unlike [`evaluate`], it continues after an invalid reference in any of the `related`
/// expressions, and so reports the same follow-up errors as Terraform.
pub(crate) fn evaluate_tolerantly(expr: &Expr, related: &[&Expr], scope: &dyn Scope) -> (Value, Diags) {
    let _timer = start_timer(scope.caps());
    let (mut found, mut diags) = (Found::new(), Diags::new());
    let mut is_resolvable = true;
    let traversals = |owner| {
        finder::traversals(owner)
            .into_iter()
            .map(move |found| (owner, found))
    };
    for (owner, traversal) in related.iter().copied().flat_map(traversals) {
        let mut errors = Diags::new();
        let mut value = Some((Value::dynamic(), traversal.steps.len()));
        if let Some(Some(reference)) = errors.take(Reference::parse(traversal).map_err(Diags::from)) {
            errors.extend(scope.check(&reference));
            if errors.has_errors() {
                // A misplaced `self` hides only itself. Any other static error hides all names.
                let misplaced = crate::undeclared::no_self(&reference).summary;
                is_resolvable &= errors.iter().any(|error| error.summary == misplaced);
                value = None;
            } else if let Some(known) = errors.take(scope.lookup(&reference)) {
                value = Some((known, reference.consumed));
            }
        }
        found.extend(value.map(|value| (address(traversal), value)));
        if std::ptr::eq(owner, expr) {
            diags.extend(errors);
        }
    }
    if !is_resolvable {
        found.clear();
    }
    let eval = Eval::new(Root::Module { scope, found }, Functions::All);
    let value = eval.expr(expr, &Frame::EMPTY, &mut diags);
    eval.close(expr.span, &mut diags);
    (value, diags)
}

/// Evaluates an expression that can refer only to `names` and cannot call functions.
pub fn evaluate_with_only(expr: &Expr, names: &BTreeMap<Arc<str>, Value>) -> (Value, Diags) {
    let mut diags = Diags::new();
    let eval = Eval::new(Root::Plain { names, scope: None }, Functions::None);
    let value = eval.expr(expr, &Frame::EMPTY, &mut diags);
    eval.close(expr.span, &mut diags);
    (value, diags)
}

/// Looks an expression's references up without evaluating it.
pub fn check_references(expr: &Expr, scope: &dyn Scope) -> Diags {
    let mut diags = Diags::new();
    let _ = resolve(&finder::traversals(expr), scope, &mut diags);
    diags
}

/// Evaluates an expression that may name nothing and call nothing (defaults of variables, values given as text).
pub fn evaluate_constant(expr: &Expr) -> (Value, Diags) {
    let mut diags = Diags::new();
    let eval = Eval::new(Root::Constant, Functions::None);
    // The constant can be the value of a sensitive variable, which is marked only afterwards.
    let _redaction = eval.redact(Marks::SENSITIVE);
    let value = eval.expr(expr, &Frame::EMPTY, &mut diags);
    eval.close(expr.span, &mut diags);
    (value, diags)
}

/// Evaluates a template with its own names and no others, as a part of the evaluation that calls for it: its steps and
/// its depth count on.
pub(crate) fn evaluate_plain(
    expr: &Expr,
    names: &BTreeMap<Arc<str>, Value>,
    caller: &Eval<'_>,
    functions: Functions,
) -> (Value, Diags) {
    let mut diags = Diags::new();
    let eval = caller.for_template(names, functions);
    let value = eval.expr(expr, &Frame::EMPTY, &mut diags);
    (value, diags)
}

/// The value of each traversal, by the traversal's address in the tree, and the steps it has taken already.
pub(crate) type Found = HashMap<usize, (Value, usize)>;

/// Looks all references up; `None` if that alone went wrong.
pub(crate) fn resolve(traversals: &[&Traversal], scope: &dyn Scope, diags: &mut Diags) -> Option<Found> {
    let mut references = Vec::with_capacity(traversals.len());
    for traversal in traversals {
        match Reference::parse(traversal) {
            Ok(Some(reference)) => references.push(reference),
            Ok(None) => {}
            Err(diag) => diags.push(diag),
        }
    }
    let mut checks = Diags::new();
    for reference in &references {
        checks.extend(scope.check(reference));
    }
    let stop = checks.has_errors();
    diags.extend(checks);
    if stop {
        return None;
    }
    let mut found = Found::with_capacity(references.len());
    let mut failed = diags.has_errors();
    for reference in &references {
        match scope.lookup(reference) {
            Ok(value) => {
                found.insert(address(reference.traversal), (value, reference.consumed));
            }
            Err(faults) => {
                failed = true;
                diags.extend(faults);
            }
        }
    }
    (!failed).then_some(found)
}

fn address(traversal: &Traversal) -> usize {
    std::ptr::from_ref(traversal) as usize
}

/// Where names that are not local come from.
pub(crate) enum Root<'a> {
    /// A module: typed references, resolved beforehand.
    Module { scope: &'a dyn Scope, found: Found },
    /// A template: plain names.
    Plain {
        names: &'a BTreeMap<Arc<str>, Value>,
        /// Of the module that renders it: its functions can be called.
        scope: Option<&'a dyn Scope>,
    },
    /// Nowhere.
    Constant,
}

/// Which functions may be called.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Functions {
    /// All.
    All,
    /// All but templates: inside a template of Terraform's `templatefile`.
    TemplateFile,
    /// All but templates and files: inside a template of Terraform's `templatestring`.
    TemplateString,
    /// None.
    None,
}

/// One evaluation.
pub(crate) struct Eval<'a> {
    pub(crate) root: Root<'a>,
    pub(crate) functions: Functions,
    progress: Rc<Progress>,
    /// Marks that enclosing constructs removed from their input. See [`Eval::redact`].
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
    /// The cache for loops, if the scope has none.
    pub(crate) loop_cache: ExprCache,
}

/// Shared by an evaluation and the templates that it renders.
#[derive(Default)]
struct Progress {
    /// The current nesting of expressions.
    depth: Cell<u32>,
    /// The number of nodes visited.
    steps: Cell<u32>,
    /// Errors that `try` and `can` cannot suppress.
    refused: RefCell<Vec<Diag>>,
    /// The memory limit that stopped the evaluation, if any.
    out_of_memory: RefCell<Option<Diag>>,
}

/// Local names, innermost first.
pub(crate) struct Frame<'f> {
    pub(crate) parent: Option<&'f Frame<'f>>,
    pub(crate) binding: Binding<'f>,
}

/// What one frame binds.
pub(crate) enum Binding<'f> {
    /// Names with values; of equal names the last one counts.
    List(&'f [(Arc<str>, Value)]),
    /// The present element of a splat.
    Item(Value),
}

impl<'f> Frame<'f> {
    pub(crate) const EMPTY: Frame<'static> = Frame {
        parent: None,
        binding: Binding::List(&[]),
    };

    /// A frame inside this one.
    pub(crate) fn child<'c>(&'c self, binding: Binding<'c>) -> Frame<'c>
    where
        'f: 'c,
    {
        Frame {
            parent: Some(self),
            binding,
        }
    }

    pub(crate) fn name(&self, name: &str) -> Option<&Value> {
        let mut frame = Some(self);
        while let Some(here) = frame {
            if let Binding::List(list) = &here.binding
                && let Some((_, value)) = list.iter().rev().find(|(known, _)| &**known == name)
            {
                return Some(value);
            }
            frame = here.parent;
        }
        None
    }

    fn item(&self) -> Option<&Value> {
        let mut frame = Some(self);
        while let Some(here) = frame {
            if let Binding::Item(value) = &here.binding {
                return Some(value);
            }
            frame = here.parent;
        }
        None
    }
}

impl<'a> Eval<'a> {
    pub(crate) fn new(root: Root<'a>, functions: Functions) -> Self {
        let mut eval = Self {
            root,
            functions,
            progress: Rc::default(),
            inherited: Cell::default(),
            timer: None,
            work: Cell::new(CLOCK_INTERVAL),
            file_calls: Rc::default(),
            block_bytes: Cell::default(),
            total_work: Cell::default(),
            loop_cache: ExprCache::default(),
        };
        eval.timer = start_timer(eval.caps());
        eval
    }

    /// The evaluation of a template that this evaluation renders.
    pub(crate) fn for_template<'t>(
        &'t self,
        names: &'t BTreeMap<Arc<str>, Value>,
        functions: Functions,
    ) -> Eval<'t> {
        let scope = self.scope();
        Eval {
            progress: self.progress.clone(),
            inherited: self.inherited.clone(),
            file_calls: self.file_calls.clone(),
            ..Eval::new(Root::Plain { names, scope }, functions)
        }
    }

    /// Ends an evaluation: one that went on for too long is a fault, whatever became of it inside (`try` must not make a
    /// value of it).
    pub(crate) fn close(&self, span: Span, diags: &mut Diags) {
        self.charge_diagnostics(0, span, diags);
        if let Some(limit) = self.progress.out_of_memory.take() {
            // The error may have been repeated by enclosing expressions, or discarded by `try`.
            *diags = std::mem::take(diags)
                .into_iter()
                .filter(|diag| diag.summary != MEMORY && diag.summary != limit.summary)
                .chain([limit.clone()])
                .collect();
        } else if self.progress.steps.get() >= MAX_STEPS {
            let detail = format!(
                "Evaluation exceeded the limit of {MAX_STEPS} steps. Reduce the size or nesting of the loops."
            );
            diags.push(Diag::error("Expression takes too long", detail).at(span));
        }
        diags.extend(self.progress.refused.take());
    }

    /// A fault that nothing inside the expression can make good: `try` and `can` would decide by what Ashlar cannot do.
    pub(crate) fn refuse(&self, diag: Diag) {
        self.progress.refused.borrow_mut().push(diag);
    }

    /// The module's scope, of which a template sees the functions.
    pub(crate) fn scope(&self) -> Option<&dyn Scope> {
        match &self.root {
            Root::Module { scope, .. } => Some(*scope),
            Root::Plain { scope, .. } => *scope,
            Root::Constant => None,
        }
    }

    pub(crate) fn caps(&self) -> &dyn Caps {
        self.scope().map_or(&Constants, |scope| scope.caps())
    }

    pub(crate) fn dialect(&self) -> Dialect {
        self.scope()
            .map_or_else(Dialect::default, |scope| scope.dialect())
    }

    /// Stops the evaluation at a memory limit. Only the first limit reached is reported.
    pub(crate) fn exhaust(&self, limit: Diag, diags: &mut Diags) {
        if self.progress.steps.replace(MAX_STEPS) < MAX_STEPS {
            // The budget's error has the numbers and the name of the setting.
            let recorded = self.timer.as_ref().zip(limit.subject);
            let limit = recorded
                .and_then(|(timer, span)| timer.budget().error_at(span))
                .unwrap_or(limit);
            self.progress.out_of_memory.replace(Some(limit.clone()));
            diags.push(limit);
        }
    }

    /// Whether a step or memory limit has stopped the evaluation.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.progress.steps.get() >= MAX_STEPS
    }

    /// Accounts for a text or collection that was made. `false`, with a diagnostic, if it is one too many.
    pub(crate) fn charge(&self, bytes: usize, span: Span, diags: &mut Diags) -> bool {
        let granted = bytes == 0 || self.caps().grant(bytes);
        if !granted {
            let detail = "The strings and collections that this module creates exceed the memory limit. \
                Reduce their number or size.";
            self.exhaust(Diag::error(MEMORY, detail).at(span), diags);
        }
        granted
    }

    /// The value, unless copies or texts made of it could take all memory: parts that it shares count each time.
    fn bounded(&self, value: Value, span: Span, diags: &mut Diags) -> Value {
        if !self.check_value(&value, span, diags) {
            return Value::dynamic();
        }
        if self.timer.is_some() || value.weight() <= self.caps().largest() {
            return value;
        }

        let detail = "This value exceeds the size limit for a single value. Repeated elements count \
            each time they appear. Reduce the number or size of its elements.";
        self.exhaust(Diag::error(MEMORY, detail).at(span), diags);
        Value::dynamic()
    }

    /// Whether an error is waiting for [`Eval::close`].
    pub(crate) fn has_failed(&self) -> bool {
        self.is_exhausted() || !self.progress.refused.borrow().is_empty()
    }

    /// The value of any expression.
    pub(crate) fn expr(&self, expr: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let Some(cache) = self.cache_for(expr, frame) else {
            return self.compute(expr, frame, diags);
        };
        if let Some(value) = self.cached_result(cache, expr, frame) {
            return match self.take_step(expr.span, diags) {
                true => self.checked(value, expr, diags),
                false => Value::dynamic(),
            };
        }
        let (work_before, reported) = (self.total_work.get(), diags.len());
        let value = self.compute(expr, frame, diags);
        if diags.len() == reported {
            self.cache_result(cache, expr, frame, &value, self.total_work.get() - work_before);
        }
        value
    }

    /// Counts a step. Returns `false` if a limit has stopped the evaluation.
    fn take_step(&self, span: Span, diags: &mut Diags) -> bool {
        if self.is_exhausted() || !self.check_time(span, diags) {
            return false;
        }
        self.progress.steps.update(|steps| steps + 1);
        true
    }

    /// Like [`Eval::expr`], but only the subexpressions can come from a cache.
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
        let told = diags.len();
        let value = match &expr.kind {
            ExprKind::Literal(literal) | ExprKind::JsonScalar(literal) => self.literal(literal, expr.span),
            ExprKind::Traversal(traversal) => self.traversal(traversal, frame, diags),
            ExprKind::Relative { source, steps } => {
                let value = self.expr(source, frame, diags);
                Self::steps(value, steps, diags)
            }
            ExprKind::Index {
                collection,
                key,
                brackets,
            } => {
                let collection = self.expr(collection, frame, diags);
                let key = self.expr(key, frame, diags);
                access::index_redacted(&collection, &key, *brackets, self.inherited.get()).unwrap_or_else(
                    |diag| {
                        diags.push(diag);
                        Value::dynamic()
                    },
                )
            }
            ExprKind::Splat { source, each, marker } => self.splat(expr, source, each, *marker, frame, diags),
            ExprKind::Item => frame.item().cloned().unwrap_or_else(Value::dynamic),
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
        if diags.len() > told {
            self.name_values(expr, frame, told, diags);
        }
        if matches!(
            expr.kind,
            ExprKind::Tuple { .. } | ExprKind::Object { .. } | ExprKind::For(_) | ExprKind::Splat { .. }
        ) {
            let elements = value.as_items().map(<[Value]>::len);
            let elements = elements.or_else(|| value.as_entries().map(BTreeMap::len));
            let is_map = value.as_entries().is_some_and(|entries| !entries.is_empty());
            let overhead = if is_map { Value::MAP_OVERHEAD } else { 0 };
            self.charge(
                elements.unwrap_or(0).saturating_mul(ELEMENT) + overhead,
                expr.span,
                diags,
            );
        }
        self.checked(value, expr, diags)
    }

    /// Applies the limits on one value and its type to the result of an expression.
    fn checked(&self, value: Value, expr: &Expr, diags: &mut Diags) -> Value {
        let derives_type = match expr.kind {
            ExprKind::Conditional { .. } => true,
            ExprKind::Call(_) => {
                // A function can be slow even if its arguments and result are small.
                self.work.set(self.work.get().saturating_add(CLOCK_INTERVAL / 16));
                !value.is_known() || value.is_null()
            }
            _ => false,
        };
        if derives_type && !self.check_types(&value, expr.span, diags) {
            return Value::dynamic();
        }
        self.bounded(value, expr.span, diags)
    }

    /// Terraform accepts the numbers that are out of range here, so `try` must not recover from that error.
    fn literal(&self, literal: &Literal, span: Span) -> Value {
        access::literal(literal, span).unwrap_or_else(|error| {
            if self.progress.refused.borrow().is_empty() {
                self.refuse(error);
            }
            Value::dynamic()
        })
    }

    fn traversal(&self, traversal: &Traversal, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let root = &traversal.root;
        if let Some(value) = frame.name(&root.name) {
            return Self::steps(value.clone(), &traversal.steps, diags);
        }
        match &self.root {
            Root::Module { found, .. } => match found.get(&address(traversal)) {
                Some((value, consumed)) => Self::steps(
                    value.clone(),
                    traversal.steps.get(*consumed..).unwrap_or_default(),
                    diags,
                ),
                None => {
                    let detail = format!(
                        "The name {:?} is not available here. Correct any invalid references in this block first.",
                        &*root.name
                    );
                    diags.push(Diag::error("Unknown variable", detail).at(root.span));
                    Value::dynamic()
                }
            },
            Root::Plain { names, .. } => match names.get(&root.name) {
                Some(value) => Self::steps(value.clone(), &traversal.steps, diags),
                None => {
                    diags.push(unknown_name(&root.name, names.keys().map(|name| &**name)).at(root.span));
                    Value::dynamic()
                }
            },
            Root::Constant => {
                let detail = "This value must be a constant, so it cannot contain references. If you \
                    meant a string, enclose it in quotes.";
                diags.push(Diag::error("Variables not allowed", detail).at(root.span));
                Value::dynamic()
            }
        }
    }

    /// The value that a traversal begins with, and how many steps it has taken already.
    pub(crate) fn start(&self, traversal: &Traversal, frame: &Frame<'_>) -> Option<(Value, usize)> {
        if let Some(value) = frame.name(&traversal.root.name) {
            return Some((value.clone(), 0));
        }
        match &self.root {
            Root::Module { found, .. } => found.get(&address(traversal)).cloned(),
            Root::Plain { names, .. } => Some((names.get(&traversal.root.name)?.clone(), 0)),
            Root::Constant => None,
        }
    }

    fn steps(mut value: Value, steps: &[Step], diags: &mut Diags) -> Value {
        for step in steps {
            match access::step(&value, step) {
                Ok(next) => value = next,
                Err(diag) => {
                    diags.push(diag);
                    return Value::dynamic();
                }
            }
        }
        value
    }
}

fn unknown_name<'n>(name: &str, known: impl Iterator<Item = &'n str>) -> Diag {
    let hint = crate::suggest::hint(name, known);
    Diag::error(
        "Unknown variable",
        format!("The name {name:?} is not defined in this context.{hint}"),
    )
}

#[cfg(test)]
mod tests;
