//! `for` expressions.
//!
//! Each element passes through the optional `if` and key clauses and is added to an `Output`. The marks of the
//! collection and of both clauses apply to the whole result. If a clause is unknown or invalid, the result is unknown,
//! but the remaining elements are still evaluated so that their errors are reported.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Expr, For};
use ashlar_value::{Marks, Type, Value, describe, ops};

use super::evaluator::Evaluator;
use super::resolve::{Binding, Frame};

/// The requirements on the value of a clause, and the wording of its errors.
struct Clause {
    ty: Type,
    /// Whether an unknown value of an unsuitable type is an error.
    checks_unknown: bool,
    subject: &'static str,
    expected: &'static str,
    summary: &'static str,
    null_summary: &'static str,
}

impl Clause {
    const KEY: Self = Self {
        ty: Type::String,
        checks_unknown: false,
        subject: "An object key",
        expected: "a string",
        summary: "Invalid object key",
        null_summary: "Invalid object key",
    };

    /// The `if` clause, for one element.
    const FILTER: Self = Self {
        ty: Type::Bool,
        checks_unknown: false,
        subject: "The 'if' clause",
        expected: "true or false",
        summary: "Invalid 'for' condition",
        null_summary: "Invalid 'for' condition",
    };

    /// Converts the value of the clause to its type. Null is always an error.
    fn check(&self, eval: &Evaluator<'_>, value: &Value) -> Result<Value, Diag> {
        let Self {
            subject, expected, ..
        } = self;
        match eval.convert(value, &self.ty) {
            _ if value.is_null() => Err(Diag::error(
                self.null_summary,
                format!("{subject} evaluated to null. Change it to produce {expected}."),
            )),
            Ok(value) => Ok(value),
            Err(_) if !value.is_known() && !self.checks_unknown => Ok(Value::dynamic()),
            Err(error) => Err(Diag::error(
                self.summary,
                format!("{subject} must be {expected}: {error}."),
            )),
        }
    }
}

/// The values produced so far. Values without a key form a tuple; values with a key form an object.
#[derive(Default)]
struct Output {
    unkeyed: Vec<Value>,
    keyed: BTreeMap<Arc<str>, Vec<Value>>,
    /// A clause was unknown or invalid, so the shape of the result is unknown.
    incomplete: bool,
}

impl Output {
    fn into_value(self, syntax: &For) -> Value {
        if self.incomplete {
            return Value::dynamic();
        }
        if syntax.key.is_none() {
            return Value::tuple(self.unkeyed);
        }

        let groups = self.keyed.into_iter();
        let attributes = if syntax.group {
            groups.map(|(key, group)| (key, Value::tuple(group))).collect()
        } else {
            // A repeated key has been reported, and its first value wins.
            groups
                .filter_map(|(key, group)| Some((key, group.into_iter().next()?)))
                .collect()
        };
        Value::object_of(attributes)
    }
}

/// The state of one evaluation.
struct Comprehension<'a, 'e> {
    eval: &'a Evaluator<'e>,
    syntax: &'a For,
    span: Span,
    diags: &'a mut Diags,
    marks: Marks,
    output: Output,
}

impl Evaluator<'_> {
    pub(crate) fn for_expr(&self, expr: &Expr, syntax: &For, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let (source, marks) = self.expr(&syntax.collection, frame, diags).unmark();
        let _redaction = self.redact(marks);
        let comprehension = Comprehension {
            eval: self,
            syntax,
            span: expr.span,
            diags,
            marks,
            output: Output::default(),
        };
        comprehension.run(&source, frame).unwrap_or_else(Value::dynamic)
    }
}

impl Comprehension<'_, '_> {
    /// Returns `None` if nothing is known about the result, not even its marks.
    fn run(mut self, source: &Value, frame: &Frame<'_>) -> Option<Value> {
        self.require_iterable(source)?;
        let filter_marks = self.check_filter(frame)?;
        if !source.is_known() {
            self.read_files_early(frame);
            return Some(Value::dynamic().with_marks(self.marks.union(filter_marks)));
        }

        for (key, value) in ops::elements(source) {
            let bindings = self.bindings(key, value);
            let reported = self.diags.len();
            let frame = frame.child(Binding::List(&bindings));
            let added = self.add_element(&frame);
            if added.is_none() {
                self.read_files_early(&frame);
            }

            self.eval.charge_diagnostics(reported, self.span, self.diags);
            if self.eval.is_exhausted() {
                return None;
            }
            self.output.incomplete |= added.is_none();
        }
        Some(self.output.into_value(self.syntax).with_marks(self.marks))
    }

    /// Reads the files that the key and value clauses name. If an unknown value causes those clauses to be skipped,
    /// the plan must still read their files, so that the apply can detect a change. See [`Evaluator::read_early`].
    fn read_files_early(&self, frame: &Frame<'_>) {
        for skipped in self.syntax.key.iter().chain([&self.syntax.value]) {
            self.eval.read_early(skipped, frame);
        }
    }

    fn report(&mut self, error: Diag, subject: &Expr) {
        self.diags.push(error.at(subject.span).with_context(self.span));
    }

    fn bindings(&self, key: Value, value: Value) -> Vec<(Arc<str>, Value)> {
        let mut bindings = Vec::with_capacity(2);
        if let Some(key_name) = &self.syntax.key_name {
            bindings.push((key_name.name.clone(), key));
        }
        bindings.push((self.syntax.value_name.name.clone(), value));
        bindings
    }

    /// Returns `None` unless the source is known to have an iterable type.
    fn require_iterable(&mut self, source: &Value) -> Option<()> {
        // Only a known container has a depth, and it is always iterable. Returning early avoids building its whole
        // type.
        if source.depth() > 0 {
            return Some(());
        }

        let ty = source.ty();
        let error = if source.is_null() {
            Diag::error(
                "Iteration over null value",
                "A for expression cannot iterate over null. Use an empty collection instead.",
            )
        } else if ty.is_primitive() {
            Diag::error(
                "Iteration over non-iterable value",
                format!(
                    "A for expression requires a collection, not a {}.",
                    ty.friendly_name()
                ),
            )
        } else {
            // An unknown value of unknown type is not an error, but nothing is known about the result either.
            return (ty != Type::Dynamic).then_some(());
        };
        self.report(error, &self.syntax.collection);
        None
    }

    /// Rejects an `if` clause that is invalid for every element, even if there are none. Returns the clause's marks.
    fn check_filter(&mut self, frame: &Frame<'_>) -> Option<Marks> {
        let Some(filter) = &self.syntax.condition else {
            return Some(Marks::NONE);
        };

        let bindings = self.bindings(Value::dynamic(), Value::dynamic());
        let start = self.diags.len();
        let value = self
            .eval
            .expr(filter, &frame.child(Binding::List(&bindings)), self.diags);

        let clause = Clause {
            checks_unknown: true,
            null_summary: "Condition is null",
            ..Clause::FILTER
        };
        self.accept(&clause, &value, filter);
        self.diags
            .since(start)
            .all(|diag| !diag.is_error())
            .then(|| value.marks())
    }

    /// Checks the value of a clause. Once the output is incomplete, further violations are not reported.
    fn accept(&mut self, clause: &Clause, value: &Value, expr: &Expr) -> Option<Value> {
        match clause.check(self.eval, value) {
            Err(error) if !self.output.incomplete => {
                self.report(error, expr);
                None
            }
            result => result.ok(),
        }
    }

    fn evaluate(&mut self, clause: &Clause, expr: &Expr, frame: &Frame<'_>) -> Option<Value> {
        let value = self.eval.expr(expr, frame, self.diags);
        if !value.is_null() {
            self.marks = self.marks.union(value.marks());
        }
        self.accept(clause, &value, expr)
    }

    /// Processes the element that `frame` binds. Returns `None` if a clause is unknown or invalid.
    ///
    /// The value clause is evaluated with `compute`, which bypasses the cache, so that each element counts towards the
    /// memory limit.
    fn add_element(&mut self, frame: &Frame<'_>) -> Option<()> {
        let syntax = self.syntax;
        if let Some(filter) = &syntax.condition {
            // An unknown condition of the wrong type is an error here only if the expression builds an object.
            let clause = Clause {
                checks_unknown: syntax.key.is_some(),
                ..Clause::FILTER
            };
            let is_included = self.evaluate(&clause, filter, frame)?.as_bool()?;
            if !is_included {
                return Some(());
            }
        }

        let Some(key_expr) = &syntax.key else {
            let value = self.eval.compute(&syntax.value, frame, self.diags);
            self.output.unkeyed.push(value);
            return Some(());
        };

        let key = self.evaluate(&Clause::KEY, key_expr, frame)?;
        let key = key.as_str()?;
        let group = self.output.keyed.entry(key.clone()).or_default();
        group.push(self.eval.compute(&syntax.value, frame, self.diags));
        if group.len() > 1 && !syntax.group {
            self.report_duplicate(key, key_expr);
        }
        Some(())
    }

    fn report_duplicate(&mut self, key: &str, expr: &Expr) {
        let key = describe::string(key, self.marks.union(self.eval.inherited.get()));
        let detail = format!(
            "More than one element produces the key {key}. Make the keys unique, or write KEY => VALUE... to \
             collect their values."
        );
        self.report(Diag::error("Duplicate object key", detail), expr);
    }
}
