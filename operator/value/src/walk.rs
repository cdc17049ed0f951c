//! Traversals that track the path to each part of a value.

use std::{collections::BTreeMap, sync::Arc};

use crate::{Data, Marks, Path, PathStep, Value, ops::OpError};

impl Value {
    /// Visits the value and its nested values, parents first. `visit` returns whether to descend into the children.
    pub fn walk(&self, visit: &mut dyn FnMut(&Path, &Value) -> bool) {
        walk_at(self, &mut Path::root(), visit);
    }

    /// Rebuilds the value by applying `change` to each part, children first. Containers keep their marks. The new
    /// elements of a list, set or map must all have the same type, which becomes its element type.
    pub fn transform<E: From<OpError>>(
        &self,
        change: &mut dyn FnMut(&Path, Value) -> Result<Value, E>,
    ) -> Result<Value, E> {
        transform_at(self, &mut Path::root(), change)
    }

    /// Removes all marks and returns them with their paths, parents first. The marks of set members are on the set.
    pub fn unmark_deep_with_paths(self) -> (Value, Vec<(Path, Marks)>) {
        let mut marked_paths = Vec::new();
        if self.marks_deep().is_empty() {
            return (self, marked_paths);
        }

        self.walk(&mut |path, value| {
            if !value.marks().is_empty() {
                marked_paths.push((path.clone(), value.marks()));
            }
            !value.marks_deep().is_empty()
        });
        (self.unmark_deep().0, marked_paths)
    }

    /// Adds marks at the given paths. Nonexistent paths are ignored, and a path into a set marks the whole set.
    #[must_use]
    pub fn mark_paths(self, marks: &[(Path, Marks)]) -> Value {
        if marks.is_empty() {
            return self;
        }
        let marks: Vec<PathMarks<'_>> = marks
            .iter()
            .map(|(path, marks)| (path.0.as_slice(), *marks))
            .collect();
        mark_at(&self, &marks)
    }
}

fn walk_at(value: &Value, path: &mut Path, visit: &mut dyn FnMut(&Path, &Value) -> bool) {
    if !visit(path, value) {
        return;
    }

    let mut visit_child = |step: PathStep, item: &Value| {
        path.0.push(step);
        walk_at(item, path, visit);
        path.0.pop();
    };

    match value.data() {
        Data::List(_, items) | Data::Tuple(items) => {
            for (index, item) in items.iter().enumerate() {
                visit_child(index_step(index), item);
            }
        }
        Data::Set(_, items) => {
            for item in items.iter() {
                visit_child(PathStep::Index(item.clone()), item);
            }
        }
        Data::Map(_, entries) => {
            for (name, item) in entries.iter() {
                visit_child(PathStep::Index(Data::String(name.clone()).into()), item);
            }
        }
        Data::Object(attrs) => {
            for (name, item) in attrs.iter() {
                visit_child(PathStep::Attr(name.clone()), item);
            }
        }
        Data::Null(_) | Data::Unknown(..) | Data::Bool(_) | Data::Number(_) | Data::String(_) => {}
    }
}

fn index_step(index: usize) -> PathStep {
    PathStep::Index(Value::number(index))
}

fn transform_at<E: From<OpError>>(
    value: &Value,
    path: &mut Path,
    change: &mut dyn FnMut(&Path, Value) -> Result<Value, E>,
) -> Result<Value, E> {
    let mut visit_child = |step: PathStep, item: &Value| {
        path.0.push(step);
        let changed = transform_at(item, path, change);
        path.0.pop();
        changed
    };
    let mixed_types_error = || E::from(OpError::new("the transformed elements have different types"));

    let rebuilt = match value.data() {
        Data::List(_, items) if !items.is_empty() => {
            let items = items
                .iter()
                .enumerate()
                .map(|(index, item)| visit_child(index_step(index), item));
            crate::ops::list_of(items.collect::<Result<_, E>>()?).ok_or_else(mixed_types_error)?
        }
        Data::Set(_, items) if !items.is_empty() => {
            let items = items
                .iter()
                .map(|item| visit_child(PathStep::Index(item.clone()), item));
            crate::ops::set_of(items.collect::<Result<_, E>>()?).ok_or_else(mixed_types_error)?
        }
        Data::Map(_, entries) if !entries.is_empty() => {
            let entries = entries.iter().map(|(name, item)| {
                let step = PathStep::Index(Data::String(name.clone()).into());
                Ok((name.clone(), visit_child(step, item)?))
            });
            crate::ops::map_of(entries.collect::<Result<_, E>>()?).ok_or_else(mixed_types_error)?
        }
        Data::Tuple(items) => {
            let items = items
                .iter()
                .enumerate()
                .map(|(index, item)| visit_child(index_step(index), item));
            Value::tuple(items.collect::<Result<_, E>>()?)
        }
        Data::Object(attrs) => {
            let attrs = attrs
                .iter()
                .map(|(name, item)| Ok((name.clone(), visit_child(PathStep::Attr(name.clone()), item)?)));
            Value::object_of(attrs.collect::<Result<_, E>>()?)
        }
        other => Value::from(other.clone()),
    };
    change(path, rebuilt.with_marks(value.marks()))
}

/// The remaining steps of a path, and the marks for the value at its end.
type PathMarks<'p> = (&'p [PathStep], Marks);

/// Applies the marks whose path is empty, and passes the others to the corresponding children.
fn mark_at(value: &Value, marks: &[PathMarks<'_>]) -> Value {
    let mut own_marks = Marks::NONE;
    let mut nested: Vec<(&PathStep, PathMarks<'_>)> = Vec::new();
    for (path, path_marks) in marks {
        match path.split_first() {
            None => own_marks = own_marks.union(*path_marks),
            Some((step, rest)) => nested.push((step, (rest, *path_marks))),
        }
    }
    if nested.is_empty() {
        return value.clone().with_marks(own_marks);
    }

    let marked = match value.data() {
        Data::List(element, items) => Value::list(element.clone(), mark_items(items, &nested)),
        Data::Tuple(items) => Value::tuple(mark_items(items, &nested)),
        Data::Map(element, entries) => Value::map_of(element.clone(), mark_entries(entries, &nested)),
        Data::Object(attrs) => Value::object_of(mark_entries(attrs, &nested)),
        Data::Set(_, items) => {
            // Members cannot have marks, so the set receives them.
            for (step, (_, path_marks)) in &nested {
                if let PathStep::Index(key) = step
                    && items.contains(key)
                {
                    own_marks = own_marks.union(*path_marks);
                }
            }
            Value::from(value.data().clone())
        }
        other => Value::from(other.clone()),
    };
    marked.with_marks(value.marks()).with_marks(own_marks)
}

/// Marks the entries that the steps select.
fn mark_entries(
    entries: &BTreeMap<Arc<str>, Value>,
    nested: &[(&PathStep, PathMarks<'_>)],
) -> BTreeMap<Arc<str>, Value> {
    let mut by_name = BTreeMap::<&str, Vec<PathMarks<'_>>>::new();
    for (step, marks) in nested {
        let name = match step {
            PathStep::Attr(name) => Some(name),
            PathStep::Index(key) => key.as_str(),
        };
        if let Some(name) = name {
            by_name.entry(name).or_default().push(*marks);
        }
    }

    let mut entries = entries.clone();
    for (name, marks) in by_name {
        if let Some(item) = entries.get_mut(name) {
            *item = mark_at(item, &marks);
        }
    }
    entries
}

/// Marks the elements that the steps select.
fn mark_items(items: &[Value], nested: &[(&PathStep, PathMarks<'_>)]) -> Vec<Value> {
    let mut by_position = BTreeMap::<usize, Vec<PathMarks<'_>>>::new();
    for (step, marks) in nested {
        if let Some(index) = position(step) {
            by_position.entry(index).or_default().push(*marks);
        }
    }

    let mut items = items.to_vec();
    for (index, marks) in by_position {
        if let Some(item) = items.get_mut(index) {
            *item = mark_at(item, &marks);
        }
    }
    items
}

fn position(step: &PathStep) -> Option<usize> {
    match step {
        PathStep::Index(key) => key.as_number()?.to_i64()?.try_into().ok(),
        PathStep::Attr(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample() -> Value {
        Value::object([
            ("a", Value::string("x").with_marks(Marks::SENSITIVE)),
            (
                "l",
                Value::list(
                    crate::Type::Number,
                    vec![Value::number(1), Value::number(2).with_marks(Marks::EPHEMERAL)],
                ),
            ),
        ])
    }

    #[test]
    fn marks_can_be_removed_and_restored() {
        let (unmarked, marks) = sample().unmark_deep_with_paths();
        let paths: Vec<String> = marks.iter().map(|(path, _)| path.to_string()).collect();
        assert_eq!(paths, [".a", ".l[1]"]);
        assert!(unmarked.marks_deep().is_empty());
        assert_eq!(unmarked.mark_paths(&marks), sample());
    }

    #[test]
    fn transform_preserves_marks_and_updates_the_element_type() {
        let changed = sample().transform::<OpError>(&mut |_, value| match value.data() {
            Data::Number(number) => Ok(Value::string(number.to_string()).with_marks(value.marks())),
            _ => Ok(value),
        });
        let list = changed.unwrap().attr("l").unwrap();
        assert_eq!(list.ty(), crate::Type::list(crate::Type::String));
        assert_eq!(list.marks_deep(), Marks::EPHEMERAL);
    }

    #[test]
    fn a_path_into_a_set_marks_the_set() {
        let set = Value::set(crate::Type::Bool, vec![Value::bool(true)]);
        let path = Path::root().index(Value::bool(true));
        assert_eq!(
            set.clone().mark_paths(&[(path, Marks::SENSITIVE)]),
            set.with_marks(Marks::SENSITIVE)
        );
    }
}
