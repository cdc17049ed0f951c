//! Inspects the outermost level of a value, whether or not it is known.

use std::borrow::Cow;

use ashlar_value::{Data, Type, Value, ops};

/// The outermost level of a type. Unlike [`Value::ty`], it is available in constant time.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Shape<'a> {
    Dynamic,
    Primitive,
    List(&'a Type),
    Set(&'a Type),
    Map(&'a Type),
    Tuple,
    Object,
}

impl<'a> Shape<'a> {
    pub(crate) fn of(value: &'a Value) -> Self {
        match value.data() {
            Data::Bool(_) | Data::Number(_) | Data::String(_) => Self::Primitive,
            Data::List(element, _) => Self::List(element),
            Data::Set(element, _) => Self::Set(element),
            Data::Map(element, _) => Self::Map(element),
            Data::Tuple(_) => Self::Tuple,
            Data::Object(_) => Self::Object,
            Data::Null(ty) | Data::Unknown(ty, _) => match ty {
                Type::Dynamic => Self::Dynamic,
                Type::Bool | Type::Number | Type::String => Self::Primitive,
                Type::List(element) => Self::List(element),
                Type::Set(element) => Self::Set(element),
                Type::Map(element) => Self::Map(element),
                Type::Tuple(_) => Self::Tuple,
                Type::Object(_) => Self::Object,
            },
        }
    }

    pub(crate) fn is_sequence(self) -> bool {
        matches!(self, Self::List(_) | Self::Tuple)
    }

    pub(crate) fn is_mapping(self) -> bool {
        matches!(self, Self::Map(_) | Self::Object)
    }
}

/// Whether the value is a list, set or tuple that is unknown or has an unknown length.
pub(crate) fn is_opaque(value: &Value) -> bool {
    match value.data() {
        Data::Unknown(ty, _) => matches!(ty, Type::List(_) | Type::Set(_) | Type::Tuple(_)),
        Data::Set(..) => !ops::length(value).is_known(),
        _ => false,
    }
}

/// The elements of a list, set or tuple, if their number is certain.
///
/// An unknown tuple yields one unknown value for each element type. A function's implementation can therefore also run
/// on such a tuple, to compute the type of its result.
pub(crate) fn items(value: &Value) -> Option<Cow<'_, [Value]>> {
    match value.data() {
        Data::Unknown(Type::Tuple(types), _) => Some(types.iter().cloned().map(Value::unknown).collect()),
        _ if is_opaque(value) => None,
        _ => value.as_items().map(Cow::Borrowed),
    }
}

/// The type that all values convert to, which is dynamic if there are no values.
pub(crate) fn common_type<'a>(values: impl IntoIterator<Item = &'a Value>) -> Option<Type> {
    let types: Vec<Type> = values.into_iter().map(Value::ty).collect();
    match types.as_slice() {
        [] => Some(Type::Dynamic),
        types => ashlar_value::unify(types),
    }
}
