//! The decoding rules that JSON and MessagePack share: container structure, error paths and limits.
//!
//! Each decoder implements the required methods of [`Format`], and inherits the provided ones for containers. A *type
//! wrapper* is the pair of a type and a value that both encodings use where the declared type is `any`. The *budget*
//! ([`DecodeBudget`]) is the memory that the decoded value may still use.

use std::{borrow::Cow, collections::BTreeMap, fmt, sync::Arc};

use crate::{
    Data, Path, PathStep, Type, Value,
    decode_budget::{BudgetExceeded, DecodeBudget},
    ops,
    value::nfc,
};

/// The maximum nesting depth of encoded values and types.
pub(crate) const DEPTH_LIMIT: usize = 512;

/// An error in encoding or decoding a value.
#[derive(Clone, Debug, PartialEq)]
pub struct WireError {
    /// The path to the part that failed.
    pub path: Path,
    /// The reason. It never contains a value.
    pub message: String,
}

impl WireError {
    pub(crate) fn at(path: &[PathStep], message: impl Into<String>) -> Self {
        Self {
            path: path.iter().cloned().collect(),
            message: message.into(),
        }
    }
}

impl fmt::Display for WireError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for WireError {}

/// A [`WireError`] whose path grows as it propagates, so that successful decoding builds no path.
pub(crate) struct Failure(pub(crate) Box<WireError>);

pub(crate) type Decoded<T = Value> = Result<T, Failure>;

impl Failure {
    /// Converts the failure of a member to a failure of its container.
    pub(crate) fn under(mut self, step: PathStep) -> Self {
        self.0.path.0.insert(0, step);
        self
    }

    pub(crate) fn expected(description: &str) -> Self {
        format!("expected {description}").into()
    }
}

impl<M: Into<String>> From<M> for Failure {
    #[cold]
    fn from(message: M) -> Self {
        Self(Box::new(WireError::at(&[], message)))
    }
}

impl From<BudgetExceeded> for Failure {
    fn from(error: BudgetExceeded) -> Self {
        error.message().into()
    }
}

/// Names the kind of a type for [`Failure::expected`].
pub(crate) fn kind_name(ty: &Type) -> &'static str {
    match ty {
        Type::Bool => "a bool",
        Type::Number => "a number",
        Type::String => "a string",
        Type::List(_) => "a list",
        Type::Set(_) => "a set",
        Type::Map(_) => "a map",
        Type::Tuple(_) => "a tuple",
        Type::Object(_) => "an object",
        Type::Dynamic => r#"an object with "value" and "type""#,
    }
}

/// Returns the depth of a member or wrapped value. The limit bounds the recursion of the decoders.
pub(crate) fn descend(depth: usize) -> Decoded<usize> {
    if depth >= DEPTH_LIMIT {
        return Err("the value is nested too deeply".into());
    }
    Ok(depth + 1)
}

/// An encoding of values. It reads scalars and headers itself, and delegates container contents to the provided methods.
pub(crate) trait Format<'b> {
    /// Identifies the end of a container.
    type End: Copy;
    /// Whether an error path identifies a set member by its position. Otherwise, its key is an unknown value.
    const INDEXES_SETS: bool;

    fn budget(&mut self) -> &mut DecodeBudget;

    /// Whether another member follows the `count` already read.
    fn has_next(&mut self, count: usize, end: Self::End) -> Decoded<bool>;

    fn key(&mut self) -> Decoded<Cow<'b, str>>;

    /// Reads a value that is nested in `depth` containers and type wrappers.
    fn value(&mut self, ty: &Type, depth: usize) -> Decoded;

    /// Supplies the value of an attribute that an object omits.
    fn missing_attribute(ty: &Type) -> Decoded;

    fn string(&mut self, text: &str) -> Decoded {
        self.budget().text(text)?;
        let normalized = nfc(text);
        self.budget().resize(text.len(), normalized.len())?;
        Ok(Data::String(normalized).into())
    }

    /// Reads the members of a list, set or tuple. Space for `capacity` members is charged to the budget and allocated in
    /// advance.
    fn read_sequence(&mut self, ty: &Type, end: Self::End, capacity: usize, depth: usize) -> Decoded {
        self.budget().container()?;
        self.budget().elements(capacity)?;

        let mut items = Vec::with_capacity(capacity);
        while self.has_next(items.len(), end)? {
            let index = items.len();
            let member = match ty {
                Type::Tuple(types) => types.get(index).ok_or_else(|| tuple_length("many", types))?,
                _ => ty.element().unwrap_or(ty),
            };
            if index >= capacity {
                self.budget().elements(1)?;
            }
            let item = self.value(member, descend(depth)?).map_err(|failure| {
                let key = match ty {
                    Type::Set(_) if !Self::INDEXES_SETS => Value::unknown(member.clone()),
                    _ => Value::number(index),
                };
                failure.under(PathStep::Index(key))
            })?;
            items.push(item);
        }

        match ty {
            Type::Tuple(types) if items.len() < types.len() => Err(tuple_length("few", types)),
            Type::Tuple(_) => Ok(Value::tuple(items)),
            _ if items.is_empty() => Ok(Value::empty(ty)),
            Type::Set(_) => ops::set_of(items).ok_or_else(mixed_types),
            _ => ops::list_of(items).ok_or_else(mixed_types),
        }
    }

    /// Reads the members of a map or object.
    fn read_entries(&mut self, ty: &Type, end: Self::End, depth: usize) -> Decoded {
        self.budget().container()?;
        if let Type::Object(object) = ty {
            self.budget().attributes(object.attrs().len())?;
        }

        let mut entries = BTreeMap::new();
        let mut count = 0;
        while self.has_next(count, end)? {
            let (name, member) = self.member_name(ty, count)?;
            let value = self.value(member, descend(depth)?).map_err(|failure| {
                failure.under(match ty {
                    Type::Object(_) => PathStep::Attr(name.clone()),
                    _ => PathStep::Index(Data::String(name.clone()).into()),
                })
            })?;
            entries.insert(name, value);
            count += 1;
        }

        match ty {
            Type::Object(object) if entries.len() == object.attrs().len() => Ok(Value::object_of(entries)),
            Type::Object(object) => {
                for attr in object.attrs() {
                    entries
                        .entry(attr.name.clone())
                        .or_insert(Self::missing_attribute(&attr.ty)?);
                }
                Ok(Value::object_of(entries))
            }
            _ if entries.is_empty() => Ok(Value::empty(ty)),
            _ => ops::map_of(entries).ok_or_else(mixed_types),
        }
    }

    /// Reads the key at `index` in a map or object, and returns it with the type of its value.
    fn member_name<'t>(&mut self, ty: &'t Type, index: usize) -> Decoded<(Arc<str>, &'t Type)> {
        let key = self.key()?;
        let Type::Object(object) = ty else {
            self.budget().entry(index, &key)?;
            let normalized = nfc(&key);
            self.budget().resize(key.len(), normalized.len())?;
            return Ok((normalized, ty.element().unwrap_or(ty)));
        };

        match object.get_at(index, &key) {
            Some(attr) => Ok((attr.name.clone(), &attr.ty)),
            None => Err(format!("the object type has no attribute {key:?}").into()),
        }
    }
}

fn tuple_length(problem: &str, types: &[Type]) -> Failure {
    format!("the tuple has too {problem} elements (expected {})", types.len()).into()
}

fn mixed_types() -> Failure {
    "the elements have different types".into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{json, msgpack};

    /// Test threads have a 2 MiB stack.
    #[test]
    fn the_deepest_values_fit_the_stack() {
        let check = |wrap: fn(Type) -> Type, open: &str, close: &str, header: &[u8]| {
            let ty = (0..DEPTH_LIMIT).fold(Type::Bool, |ty, _| wrap(ty));
            let text = open.repeat(DEPTH_LIMIT) + "true" + &close.repeat(DEPTH_LIMIT);
            assert!(json::decode(text.as_bytes(), &ty).is_ok());
            assert!(json::decode_implied(text.as_bytes()).is_ok());
            assert!(msgpack::decode(&[header.repeat(DEPTH_LIMIT), vec![0xc3]].concat(), &ty).is_ok());
        };
        check(Type::set, "[", "]", b"\x91");
        check(|ty| Type::object([("a", ty)]), "{\"a\":", "}", b"\x81\xa1a");
    }
}
