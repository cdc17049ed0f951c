//! Keeps sensitive and ephemeral values out of diagnostics while their marks are removed.
//!
//! A `for` expression, a `dynamic` block and a template function remove the marks from their input and put them on
//! their result. While the body is evaluated, any value can derive from the unmarked input. Diagnostics therefore treat
//! all values as if they had the removed marks. These are called the *inherited* marks, and the evaluator stores them
//! in `inherited`.

use std::cell::Cell;

use ashlar_value::{
    Marks, Type, Value,
    convert::{ConvertError, convert_described},
};

use super::evaluator::Evaluator;

/// Restores the previously inherited marks when dropped.
#[must_use]
pub(crate) struct InheritedMarksGuard<'e> {
    inherited: &'e Cell<Marks>,
    previous: Marks,
}

impl Drop for InheritedMarksGuard<'_> {
    fn drop(&mut self) {
        self.inherited.set(self.previous);
    }
}

impl Evaluator<'_> {
    /// Applies `marks` to every value in a message until the guard is dropped.
    pub(crate) fn redact(&self, marks: Marks) -> InheritedMarksGuard<'_> {
        let previous = self.inherited.replace(self.inherited.get().union(marks));
        InheritedMarksGuard {
            inherited: &self.inherited,
            previous,
        }
    }

    /// Converts a value. An error names the offending part if that is safe.
    pub(crate) fn convert(&self, value: &Value, ty: &Type) -> Result<Value, ConvertError> {
        convert_described(value, ty, self.inherited.get())
    }
}
