//! Validates the meta-arguments whose value decides what is planned, such as `count` or the `id` of an import.
//!
//! The code that uses an argument lists its *rules*, each of which is a defect to reject and a message. For example,
//! `count` rejects [`Defect::Negative`]. Only the first rule that the value violates is reported.

use ashlar_diag::Diags;
use ashlar_eval::{Scope, evaluate};
use ashlar_syntax::Expr;
use ashlar_value::{Data, Mark, Type, Value, convert};

/// A property that can make a value unusable.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Defect {
    Sensitive,
    Ephemeral,
    Null,
    Unknown,
    /// Unknown, or contains an unknown value at any depth.
    PartlyUnknown,
    /// Cannot be converted to the expected type.
    Inconvertible,
    EmptyString,
    Negative,
    /// A number that is not a 64-bit integer.
    NotInteger,
    /// Not a 32-bit integer.
    OutOfRange,
    /// Not a map, an object or a set.
    Unkeyed,
    /// Unknown, or a set with an unknown element.
    UnknownKeys,
    /// A non-empty set whose elements are not strings.
    NonStringKeys,
    /// A set that contains null.
    NullKey,
}

/// A defect and its message. `{}` is replaced with the offending type or the conversion error.
pub(crate) type Rule = (Defect, &'static str);

/// The evaluated value of a meta-argument.
pub(crate) struct Argument {
    /// The value, converted to the expected type unless there is a conversion error.
    pub(crate) value: Value,
    conversion_error: Option<String>,
}

impl Argument {
    /// Evaluates `expr`, and converts the result if a type is expected.
    pub(crate) fn evaluate(expr: &Expr, scope: &dyn Scope, ty: Option<&Type>) -> Result<Self, Diags> {
        Self::new(evaluate(expr, scope), ty)
    }

    /// Wraps the result of an evaluation, and converts it if a type is expected. If there are no errors, any warnings
    /// are discarded.
    pub(crate) fn new((value, diags): (Value, Diags), ty: Option<&Type>) -> Result<Self, Diags> {
        if diags.has_errors() {
            return Err(diags);
        }

        let (value, conversion_error) = match ty.map(|ty| convert(&value, ty)) {
            None => (value, None),
            Some(Ok(converted)) => (converted, None),
            Some(Err(error)) => (value, Some(error.message)),
        };
        Ok(Self {
            value,
            conversion_error,
        })
    }

    /// The first rule that the value violates, with its completed message.
    pub(crate) fn violation(&self, rules: &[Rule]) -> Option<(Defect, String)> {
        let &(defect, message) = rules.iter().find(|(defect, _)| self.has(*defect))?;
        let message = match (&self.conversion_error, self.value.ty()) {
            (Some(error), _) => message.replace("{}", error),
            (None, Type::Set(element)) => message.replace("{}", &element.friendly_name()),
            (None, ty) => message.replace("{}", &ty.friendly_name()),
        };
        Some((defect, message))
    }

    pub(crate) fn is_true(&self) -> bool {
        self.value.as_bool() == Some(true)
    }

    pub(crate) fn integer(&self) -> Option<i64> {
        self.value.as_number()?.to_i64()
    }

    fn has(&self, defect: Defect) -> bool {
        let value = &self.value;
        match (defect, value.data()) {
            (Defect::Sensitive, _) => value.marks().contains(Mark::Sensitive),
            (Defect::Ephemeral, _) => value.marks().contains(Mark::Ephemeral),
            (Defect::Null, _) => value.is_null(),
            (Defect::Inconvertible, _) => self.conversion_error.is_some(),
            (Defect::PartlyUnknown, _) => !value.is_wholly_known(),
            (Defect::EmptyString, data) => matches!(data, Data::String(text) if text.is_empty()),
            (Defect::NotInteger, data) => matches!(data, Data::Number(_)) && self.integer().is_none(),
            (Defect::Negative, _) => self.integer().is_some_and(i64::is_negative),
            (Defect::OutOfRange, _) => self.integer().is_none_or(|n| i32::try_from(n).is_err()),
            (Defect::UnknownKeys, Data::Set(..)) => !value.is_wholly_known(),
            (Defect::Unknown | Defect::UnknownKeys, _) => !value.is_known(),
            (Defect::NonStringKeys, Data::Set(ty, keys)) => *ty != Type::String && !keys.is_empty(),
            (Defect::NullKey, Data::Set(_, keys)) => keys.iter().any(Value::is_null),
            (Defect::NonStringKeys | Defect::NullKey, _) => false,
            (Defect::Unkeyed, _) => !matches!(
                value.ty(),
                Type::Map(_) | Type::Object(_) | Type::Set(_) | Type::Dynamic
            ),
        }
    }
}
