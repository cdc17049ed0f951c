//! Generates an expression from the input, and evaluates it with known, unknown and sensitive variables.
//!
//! The invariants are:
//!
//! - Evaluation terminates and does not panic.
//! - The result with unknown variables is consistent with the result once they are known.
//! - Marks do not change a value.
//! - Any part of the result that depends on a sensitive variable is sensitive.
//!
//! Cases in which Terraform itself violates an invariant are skipped, each with a comment. The marks of unknown results
//! are not checked. As in Terraform, a function call loses them if its arguments have dynamic types, and an unknown value
//! reveals nothing.

mod choices;
mod forms;
mod generator;
mod invariants;
mod variables;

use std::sync::atomic::{AtomicUsize, Ordering};

use ashlar_diag::{Sources, render};
use ashlar_eval::{MapScope, evaluate, format_value};
use ashlar_funcs::{EmptyContext, FileError, FileKind, FunctionContext};
use ashlar_syntax::{Expr, parse_expression};
use ashlar_value::{Marks, Type, Value, convert};

use choices::Choices;
use variables::{NAMES, Variables};

pub(crate) fn check(input: &[u8]) -> bool {
    let mut choices = Choices::new(input);
    let variables = Variables::generate(&mut choices);
    let text = generator::expression(&mut choices);
    Case::new(&text).check_invariants(&variables)
}

struct Case<'t> {
    text: &'t str,
    sources: Sources,
    expr: Expr,
}

impl<'t> Case<'t> {
    fn new(text: &'t str) -> Self {
        let mut sources = Sources::new();
        let file = sources.add("generated", text);
        let (expr, diags) = parse_expression(&sources, file);
        assert!(diags.is_empty(), "{text}\n{diags}");
        Self { text, sources, expr }
    }

    /// Returns `None` if evaluation reports an error.
    fn evaluate(&self, names: impl IntoIterator<Item = (&'static str, Value)>) -> Option<Value> {
        let scope = MapScope::with_caps(names, Budget(AtomicUsize::new(1 << 24)));
        let (value, diags) = evaluate(&self.expr, &scope);
        for diag in diags.iter() {
            drop(render(diag, &self.sources, ashlar_diag::Style::Plain, None));
        }
        (!diags.has_errors()).then_some(value)
    }

    fn check_invariants(&self, variables: &Variables) -> bool {
        let plain = |value: Value| value.unmark_deep().0;
        let known = self.evaluate(variables.known()).map(plain);
        let unknown = self.evaluate(variables.unknown()).map(plain);
        if let (Some(known), Some(unknown)) = (&known, &unknown)
            // As in Terraform, if one branch of a conditional fails or has a dynamic type, the other determines the type.
            && (!self.text.contains(" ? ") || !variables.has_dynamic_types() && invariants::may_become(&unknown.ty(), &known.ty()))
            // As in Terraform, `for` iterates over unknown set elements that may later turn out to be equal.
            && !(self.text.contains("for ") && self.text.contains("set"))
            // As in Terraform, `try` returns a partly unknown first argument although it may fail once it is known.
            && !self.text.contains("try(")
            // As in Terraform, `flatten` assumes that a marked value with a dynamic type is not a list.
            && !(self.text.contains("flatten(") && self.text.contains("sensitive("))
            && let Err(reason) = invariants::check_consistent(&convert_to_final_type(unknown, &known.ty(), variables), known)
        {
            panic!(
                "{}\nwith {variables:?}\nreturned {known:?}\nbut was planned as {unknown:?}: {reason}",
                self.text
            );
        }
        let Some(known) = known else { return false };
        drop(format_value(&known));
        // By design, `issensitive` depends on marks and `nonsensitive` removes them.
        if self.text.contains("sensitive(") {
            return true;
        }
        let marked = self.evaluate(variables.sensitive(variables.known()));
        let Some(marked) = marked else { return true };
        let plain = marked.clone().unmark_deep().0;
        // As in Terraform, a marked untyped null does not contribute to the type of a conditional.
        let untyped = self.text.contains(" ? ") && self.text.contains("null");
        assert!(
            plain == known || untyped,
            "{}\nwith {variables:?}\nreturned {known:?} without marks, but {plain:?} with marks",
            self.text
        );
        // As in Terraform, `can` and `try` drop marks when the result reveals only whether an argument failed.
        if self.text.contains("can(") || self.text.contains("try(") {
            return true;
        }
        for name in NAMES.into_iter().filter(|name| variables.is_sensitive(name)) {
            let Some(other) = self.evaluate(variables.changed(name)) else {
                continue;
            };
            if let Err(reason) = invariants::check_marked(&known, &other, &marked) {
                panic!(
                    "{}\nwith {variables:?}\nreturned {known:?}, and {other:?} with a different {name}, \
                     but the marked result is {marked:?}: {reason}",
                    self.text
                );
            }
        }
        true
    }
}

/// Converts a partly unknown result to its final type, if a variable had a dynamic type.
///
/// Like Terraform, Ashlar then infers the type of a collection from its other elements. For example, it plans `tomap({ a
/// = UNKNOWN, b = -1 })` with the number -1, which is converted if `a` turns out to be a string.
fn convert_to_final_type(unknown: &Value, ty: &Type, variables: &Variables) -> Value {
    match convert(unknown, ty) {
        Ok(value) if variables.has_dynamic_types() => value,
        _ => unknown.clone(),
    }
}

/// A function context with no file access and a memory limit in bytes.
struct Budget(AtomicUsize);

impl FunctionContext for Budget {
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
        Some("2026-01-02T03:04:05Z".to_owned())
    }

    fn plan_timestamp(&self) -> Option<String> {
        Some("2026-01-02T03:04:05Z".to_owned())
    }

    fn random(&self) -> Option<[u8; 16]> {
        None
    }

    fn grant(&self, bytes: usize) -> bool {
        self.0
            .try_update(Ordering::Relaxed, Ordering::Relaxed, |left| {
                left.checked_sub(bytes)
            })
            .is_ok()
    }
}

/// The mark of sensitive variables.
const MARK: Marks = Marks::SENSITIVE;
