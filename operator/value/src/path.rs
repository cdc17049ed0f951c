//! Paths into a value.

use std::{fmt, sync::Arc};

use crate::{Data, Number, Value, ops};

/// One step into a value.
#[derive(Clone, Debug, PartialEq)]
pub enum PathStep {
    /// An attribute of an object.
    Attr(Arc<str>),
    /// An element: a number for lists and tuples, a string for maps, the element itself for sets.
    Index(Value),
}

/// The location of a nested value within its root value.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Path(pub Vec<PathStep>);

impl Path {
    /// The empty path, which refers to the root value.
    pub fn root() -> Self {
        Self::default()
    }

    /// Returns the path extended by an attribute name.
    #[must_use]
    pub fn attr(&self, name: impl Into<Arc<str>>) -> Self {
        self.step(PathStep::Attr(name.into()))
    }

    /// Returns the path extended by an element key.
    #[must_use]
    pub fn index(&self, key: Value) -> Self {
        self.step(PathStep::Index(key))
    }

    /// Returns the path extended by one step.
    #[must_use]
    pub fn step(&self, step: PathStep) -> Self {
        let mut steps = Vec::with_capacity(self.0.len() + 1);
        steps.extend(self.0.iter().cloned());
        steps.push(step);
        Self(steps)
    }

    /// Whether the path is empty.
    pub fn is_root(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the part of `value` at this path, with the marks of its ancestors added. Unknown values are handled as
    /// in [`ops::index`]. In a set, a step selects the member that equals its key.
    pub fn apply(&self, value: &Value) -> Result<Value, ops::OpError> {
        let mut part = value.clone();
        for step in &self.0 {
            part = match (step, part.data()) {
                (PathStep::Attr(name), _) => ops::get_attr(&part, name)?,
                (PathStep::Index(key), Data::Set(_, items)) => {
                    if !items.contains(key) {
                        return Err(ops::OpError::new("the set does not contain this element"));
                    }
                    key.clone().with_marks(part.marks())
                }
                (PathStep::Index(key), _) => ops::index(&part, key)?,
            };
        }
        Ok(part)
    }

    /// Whether the path starts with `prefix`.
    pub fn starts_with(&self, prefix: &Path) -> bool {
        self.0.starts_with(&prefix.0)
    }
}

impl FromIterator<PathStep> for Path {
    fn from_iter<I: IntoIterator<Item = PathStep>>(iter: I) -> Self {
        Self(iter.into_iter().collect())
    }
}

impl From<i64> for PathStep {
    fn from(index: i64) -> Self {
        PathStep::Index(Value::number(Number::from(index)))
    }
}

/// Formats like Terraform's diagnostics: `.tags["a"]`, `.list[0]`. Marked keys and keys of other types print as
/// `[...]`.
impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for step in &self.0 {
            match step {
                PathStep::Attr(name) => write!(f, ".{name}")?,
                PathStep::Index(key) => match key.data() {
                    Data::Number(number) if key.marks().is_empty() => write!(f, "[{number}]")?,
                    Data::String(text) if key.marks().is_empty() => write!(f, "[{text:?}]")?,
                    _ => f.write_str("[...]")?,
                },
            }
        }
        Ok(())
    }
}
