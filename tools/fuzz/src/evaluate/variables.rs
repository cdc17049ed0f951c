//! Generates the variables that expressions refer to.

use ashlar_value::{Bound, Data, Number, Refinement, Type, Value, ops};
use std::sync::Arc;

use super::{MARK, choices::Choices};

/// The variable names. Each has a fixed type.
pub(crate) const NAMES: [&str; 9] = ["s", "n", "b", "ls", "ln", "ss", "ms", "o", "t"];

#[derive(Debug)]
struct Variable {
    name: &'static str,
    value: Value,
    /// An alternative value, used to find the parts of a result that depend on this variable.
    other: Value,
    /// A wholly or partly unknown version of `value`, or `None` if the variable is always known.
    unknown: Option<Value>,
    sensitive: bool,
}

/// The variables of one expression.
#[derive(Debug)]
pub(crate) struct Variables(Vec<Variable>);

impl Variables {
    pub(crate) fn generate(choices: &mut Choices<'_>) -> Self {
        let variable = |name| {
            let (value, other) = (value(name, choices), value(name, choices));
            let unknown = choices.flip().then(|| planned_value(&value, choices));
            let sensitive = choices.flip();
            Variable {
                name,
                value,
                other,
                unknown,
                sensitive,
            }
        };
        Self(NAMES.into_iter().map(variable).collect())
    }

    /// The final values.
    pub(crate) fn known(&self) -> Vec<(&'static str, Value)> {
        self.0
            .iter()
            .map(|variable| (variable.name, variable.value.clone()))
            .collect()
    }

    /// The planned values, some of which are wholly or partly unknown.
    pub(crate) fn unknown(&self) -> Vec<(&'static str, Value)> {
        let value = |variable: &Variable| variable.unknown.clone().unwrap_or_else(|| variable.value.clone());
        self.0
            .iter()
            .map(|variable| (variable.name, value(variable)))
            .collect()
    }

    /// The final values, with the alternative value for `name`.
    pub(crate) fn changed(&self, name: &str) -> Vec<(&'static str, Value)> {
        let value = |variable: &Variable| {
            if variable.name == name {
                variable.other.clone()
            } else {
                variable.value.clone()
            }
        };
        self.0
            .iter()
            .map(|variable| (variable.name, value(variable)))
            .collect()
    }

    /// Marks the values of the sensitive variables.
    pub(crate) fn sensitive(&self, values: Vec<(&'static str, Value)>) -> Vec<(&'static str, Value)> {
        let mark = |(name, value): (&'static str, Value)| {
            let value = if self.is_sensitive(name) {
                value.with_marks(MARK)
            } else {
                value
            };
            (name, value)
        };
        values.into_iter().map(mark).collect()
    }

    /// Whether any planned value has a dynamic type.
    pub(crate) fn has_dynamic_types(&self) -> bool {
        self.0.iter().any(|variable| {
            variable
                .unknown
                .as_ref()
                .is_some_and(|value| value.ty().has_dynamic())
        })
    }

    pub(crate) fn is_sensitive(&self, name: &str) -> bool {
        self.0
            .iter()
            .any(|variable| variable.name == name && variable.sensitive)
    }
}

const TEXTS: [&str; 12] = [
    "",
    "a",
    "b",
    "ab",
    "A b",
    "1",
    "-2.5",
    "true",
    "a,b,,c",
    "ä\u{301}x",
    "10.0.0.0/8",
    "%s ${x}",
];
const NUMBERS: [&str; 10] = [
    "0",
    "1",
    "2",
    "-1",
    "3",
    "0.5",
    "10",
    "-2.5",
    "1e30",
    "12345678901234567890",
];

fn text(choices: &mut Choices<'_>) -> Value {
    Value::string(choices.pick(&TEXTS))
}

fn number(choices: &mut Choices<'_>) -> Value {
    Number::parse(choices.pick(&NUMBERS)).map_or_else(|| Value::number(7), Value::number)
}

fn repeat<T>(choices: &mut Choices<'_>, generate: fn(&mut Choices<'_>) -> T) -> Vec<T> {
    (0..choices.below(4)).map(|_| generate(choices)).collect()
}

fn value(name: &str, choices: &mut Choices<'_>) -> Value {
    match name {
        "s" => text(choices),
        "n" => number(choices),
        "b" => Value::bool(choices.flip()),
        "ls" => Value::list(Type::String, repeat(choices, text)),
        "ln" => Value::list(Type::Number, repeat(choices, number)),
        "ss" => Value::set(Type::String, repeat(choices, text)),
        "ms" => Value::map(
            Type::String,
            repeat(choices, |choices| {
                (choices.pick(&["a", "b", "c d"]), text(choices))
            }),
        ),
        "o" => Value::object([
            ("a", text(choices)),
            ("b", number(choices)),
            ("c", Value::list(Type::String, repeat(choices, text))),
        ]),
        _ => Value::tuple(vec![text(choices), number(choices), Value::bool(choices.flip())]),
    }
}

/// Generates a planned value that is consistent with the final `value`.
fn planned_value(value: &Value, choices: &mut Choices<'_>) -> Value {
    let ty = value.ty();
    match choices.below(4) {
        0 => Value::unknown(ty),
        1 => Value::dynamic(),
        2 => ops::unknown_refined(ty, refinement(value, choices)),
        _ => partly_unknown(value, choices),
    }
}

fn refinement(value: &Value, choices: &mut Choices<'_>) -> Refinement {
    let mut known = Refinement::not_null();
    match value.data() {
        Data::String(text) => {
            let end = (0..=choices.below(4))
                .filter(|at| text.is_char_boundary(*at))
                .max();
            known.prefix = end
                .and_then(|end| text.get(..end))
                .filter(|text| !text.is_empty())
                .map(Arc::from);
        }
        Data::Number(number) => {
            let bound = || Bound {
                value: number.clone(),
                inclusive: true,
            };
            known.min = choices.flip().then(bound);
            known.max = choices.flip().then(bound);
        }
        Data::List(_, items) | Data::Set(_, items) => lengths(items.len(), &mut known, choices),
        Data::Map(_, entries) => lengths(entries.len(), &mut known, choices),
        _ => {}
    }
    known
}

fn lengths(length: usize, known: &mut Refinement, choices: &mut Choices<'_>) {
    let length = length as u64;
    known.length_min = choices
        .flip()
        .then(|| length.saturating_sub(choices.below(2) as u64));
    known.length_max = choices.flip().then(|| length + choices.below(2) as u64);
}

/// Replaces random elements with unknown values.
fn partly_unknown(value: &Value, choices: &mut Choices<'_>) -> Value {
    let mut part = |value: &Value| {
        if choices.flip() {
            Value::unknown(value.ty())
        } else {
            value.clone()
        }
    };
    match value.data() {
        Data::List(element, items) => Value::list(element.clone(), items.iter().map(part).collect()),
        Data::Set(element, items) => Value::set(element.clone(), items.iter().map(part).collect()),
        Data::Map(element, entries) => Value::map(
            element.clone(),
            entries.iter().map(|(key, value)| (key, part(value))),
        ),
        Data::Tuple(items) => Value::tuple(items.iter().map(part).collect()),
        Data::Object(attrs) => Value::object(attrs.iter().map(|(name, value)| (name.clone(), part(value)))),
        _ => part(value),
    }
}
