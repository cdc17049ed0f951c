//! Selects parts of a value. A selector that does not fit a value selects all of it, so it never omits a part that is used.

use ashlar_addr::InstanceKey;
use ashlar_syntax::{Literal, Step};
use ashlar_value::{Data, Path, PathStep, Value};

/// An attribute name, key or index. `None` selects every element.
pub(crate) type Key = Option<String>;

/// The keys that lead from a value to some of its parts. The empty selector selects the whole value.
pub(crate) type Selector = Vec<Key>;

pub(crate) fn of_steps(steps: &[Step]) -> Selector {
    let key = |step: &Step| match step {
        Step::Attr { name, .. } => Some(name.to_string()),
        Step::Index { key, .. } => of_literal(key),
    };
    steps.iter().map(key).collect()
}

/// The key for a literal index. A number in an unusual form, such as `1.0`, would not match the text of the index `1`,
/// so it selects every element.
fn of_literal(key: &Literal) -> Key {
    match key {
        Literal::String(text) => Some(text.to_string()),
        Literal::Number(text) if text.parse::<u64>().is_ok_and(|index| index.to_string() == **text) => {
            Some(text.to_string())
        }
        _ => None,
    }
}

pub(crate) fn of_path(path: &Path) -> Selector {
    let key = |step: &PathStep| match step {
        PathStep::Attr(name) => Some(name.to_string()),
        PathStep::Index(key) => match key.data() {
            Data::String(text) => Some(text.to_string()),
            Data::Number(index) => Some(index.to_string()),
            _ => None,
        },
    };
    path.0.iter().map(key).collect()
}

/// Returns the selected parts of `value`. A key unwraps one element, whereas `None` keeps the container and selects
/// within each element. The result retains the marks of the containers on the way.
pub(crate) fn select(value: &Value, selector: &[Key]) -> Value {
    let Some((key, rest)) = selector.split_first() else {
        return value.clone();
    };

    let selected = match (value.data(), key) {
        (Data::Object(entries) | Data::Map(_, entries), Some(key)) => {
            entries.get(key.as_str()).map(|entry| select(entry, rest))
        }
        (Data::Object(entries) | Data::Map(_, entries), None) => {
            let entries = entries.iter().map(|(name, entry)| (name, select(entry, rest)));
            Some(Value::shared_object(entries))
        }
        (Data::List(_, items) | Data::Tuple(items), Some(key)) => {
            let item = key.parse().ok().and_then(|index: usize| items.get(index));
            item.map(|item| select(item, rest))
        }
        (Data::List(_, items) | Data::Tuple(items), None) => Some(Value::tuple(
            items.iter().map(|item| select(item, rest)).collect(),
        )),
        _ => None,
    };
    selected.map_or_else(|| value.clone(), |part| part.with_marks(value.marks()))
}

/// Returns the part of `selector` that applies inside the instance `key`, or `None` if it selects another instance. If
/// the resource has `count` or `for_each`, the selector's first element is the instance key, which is removed.
pub(crate) fn within<'s>(key: &InstanceKey, selector: &'s [Key]) -> Option<&'s [Key]> {
    match (key, selector) {
        (InstanceKey::None, _) | (_, []) => Some(selector),
        (_, [None, rest @ ..]) => Some(rest),
        (InstanceKey::Int(index), [Some(name), rest @ ..]) => (index.to_string() == *name).then_some(rest),
        (InstanceKey::String(key), [Some(name), rest @ ..]) => (**key == **name).then_some(rest),
        (InstanceKey::Wildcard, _) => None,
    }
}
