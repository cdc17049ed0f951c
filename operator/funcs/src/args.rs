//! The interface through which an implementation reads its arguments, reserves memory and redacts its errors.
//!
//! `call` checks and converts the arguments of a built-in function, and passes them to its implementation as [`Args`].
//! By default, it also removes their *marks*, which flag a value as sensitive or ephemeral. `Args` retains the marks
//! separately, so an error message must quote an argument through [`Args::quote`] or [`Args::redact`].

use std::{cell::Cell, fmt::Display};

use ashlar_value::{Data, Marks, Number, Type, Value, convert::convert_described, describe};

use crate::{FuncError, FunctionContext};

/// The estimated overhead of one collection element in bytes, for [`Args::reserve`].
pub(crate) const ELEMENT_BYTES: usize = 64;

/// The checked and converted arguments of one call.
pub struct Args<'a> {
    values: &'a [Value],
    /// The marks that determine whether error messages may quote each argument.
    marks: &'a [Marks],
    context: &'a dyn FunctionContext,
    /// The number of bytes that this call has reserved.
    reserved: Cell<usize>,
}

impl<'a> Args<'a> {
    pub(crate) fn new(values: &'a [Value], marks: &'a [Marks], context: &'a dyn FunctionContext) -> Self {
        Self {
            values,
            marks,
            context,
            reserved: Cell::new(0),
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.values.len()
    }

    /// Returns an argument. The arity check guarantees one for each positional parameter.
    pub(crate) fn get(&self, index: usize) -> &'a Value {
        &self.values[index]
    }

    /// Returns the arguments starting at index `from`.
    pub(crate) fn rest(&self, from: usize) -> &'a [Value] {
        &self.values[from..]
    }

    /// Returns an argument that must be a known string.
    pub(crate) fn text(&self, index: usize) -> Result<&'a str, FuncError> {
        match self.get(index).data() {
            Data::String(text) => Ok(text),
            _ => Err(FuncError::argument(index, "a known string is required")),
        }
    }

    /// Returns an argument that must be a known number.
    pub(crate) fn number(&self, index: usize) -> Result<&'a Number, FuncError> {
        match self.get(index).data() {
            Data::Number(number) => Ok(number),
            _ => Err(FuncError::argument(index, "a known number is required")),
        }
    }

    /// Returns an argument that must be a known 64-bit integer.
    pub(crate) fn int(&self, index: usize) -> Result<i64, FuncError> {
        self.number(index)?.to_i64().ok_or_else(|| {
            FuncError::call(format!(
                "argument {} must be a whole number that fits in 64 bits",
                index + 1
            ))
        })
    }

    /// Like [`Args::int`], but returns `None` for an unknown argument.
    pub(crate) fn int_if_known(&self, index: usize) -> Result<Option<i64>, FuncError> {
        if self.get(index).is_known() {
            self.int(index).map(Some)
        } else {
            Ok(None)
        }
    }

    /// Returns a known number argument as a 64-bit float.
    pub(crate) fn float(&self, index: usize) -> Result<f64, FuncError> {
        let number = self.number(index)?;
        let float = number.to_f64();
        if float.is_infinite() && !number.is_infinite() {
            return Err(FuncError::call(format!(
                "a number between -{0:e} and {0:e} is required",
                f64::MAX
            )));
        }

        Ok(float)
    }

    /// Calls `body` with the first argument, which must be a string, or returns an unknown value of type `ty` if that
    /// argument is unknown. The result has the argument's marks.
    pub(crate) fn with_text(
        &self,
        ty: Type,
        body: impl FnOnce(&str) -> Result<Value, FuncError>,
    ) -> Result<Value, FuncError> {
        let input = self.get(0);
        let result = if input.is_known() {
            body(self.text(0)?)?
        } else {
            Value::unknown(ty)
        };
        Ok(result.with_marks(input.marks()))
    }

    /// The union of the arguments' top-level marks.
    pub(crate) fn shallow_marks(&self) -> Marks {
        self.values
            .iter()
            .fold(Marks::NONE, |marks, value| marks.union(value.marks()))
    }

    /// Charges memory to the run. A function whose result can be much larger than its arguments must call this before
    /// allocating.
    pub(crate) fn reserve(&self, bytes: usize) -> Result<(), FuncError> {
        self.reserved.set(self.reserved.get().saturating_add(bytes));
        if bytes == 0 || self.context.grant(bytes) {
            Ok(())
        } else {
            Err(FuncError::memory())
        }
    }

    /// Fails if the run is canceled, or if `expected` more time would exceed its limit. Slow functions must call this.
    pub(crate) fn check_time(&self, expected: std::time::Duration) -> Result<(), FuncError> {
        let Some(budget) = self.context.budget() else {
            return Ok(());
        };
        // The kind of this error does not matter: the evaluator replaces it with the error that the budget has
        // recorded, which `try` cannot suppress.
        budget.check_time(expected).map_err(|_| FuncError::memory())
    }

    /// Charges the part of the result's size that has not been reserved.
    pub(crate) fn charge(&self, result: &Value) -> Result<(), FuncError> {
        let size = usize::try_from(result.own_size()).unwrap_or(usize::MAX);
        self.reserve(size.saturating_sub(self.reserved.get()))
    }

    pub(crate) fn context(&self) -> &'a dyn FunctionContext {
        self.context
    }

    /// Formats text derived from an argument, or a placeholder if the argument is sensitive or ephemeral.
    pub(crate) fn redact(&self, index: usize, text: impl Display) -> String {
        describe::redacted(text, self.marks[index])
    }

    /// Converts an argument. An error names the part that failed.
    pub(crate) fn convert(&self, index: usize, ty: &Type) -> Result<Value, FuncError> {
        convert_described(self.get(index), ty, self.marks[index])
            .map_err(|error| FuncError::from(error).at(index))
    }

    /// An error for a first argument that is not in the given format. `reason` may quote the argument, so it is omitted
    /// if the argument is sensitive or ephemeral.
    pub(crate) fn malformed(&self, format: &str, reason: impl Display) -> FuncError {
        FuncError::call(match describe::placeholder(self.marks[0]) {
            Some(placeholder) => format!("invalid {format} {placeholder}"),
            None => format!("invalid {format}: {reason}"),
        })
    }

    /// Like [`Args::redact`], but quotes the text.
    pub(crate) fn quote(&self, index: usize, text: &str) -> String {
        describe::string(text, self.marks[index])
    }
}

/// Whether the value has no concrete type: an unknown value of unknown type, or a plain `null`.
pub(crate) fn is_dynamic(value: &Value) -> bool {
    matches!(
        value.data(),
        Data::Null(Type::Dynamic) | Data::Unknown(Type::Dynamic, _)
    )
}
