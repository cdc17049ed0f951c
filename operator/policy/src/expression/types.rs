//! The types and possible values of the built-in variables, as far as they are known without a plan.

use std::collections::BTreeSet;

pub(super) const ACTIONS: &[&str] = &[
    "create", "update", "delete", "replace", "read", "forget", "import", "move", "invoke",
];
const CAUSES: &[&str] = &["Configuration", "Drift", "Missing", "Request", "StateEdit"];
const MODES: &[&str] = &["managed", "data", "action"];

/// The kind of object that a string in a rule refers to, such as a resource type or a namespace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum NameKind {
    /// The type of a resource, data source or action. A final `*` matches any suffix.
    ResourceType,
    /// The full source address of a provider.
    Provider,
    /// A Kubernetes namespace.
    Namespace,
    /// A top-level attribute or block of a resource.
    Attribute,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Type {
    /// Nothing is known, so every use is accepted.
    Any,
    Null,
    Bool,
    Number,
    /// A number that is never negative.
    Count,
    Text(Values),
    /// One of these string literals.
    Literals(BTreeSet<String>),
    List(Box<Type>),
    /// The complete list of the actions of a change.
    Actions,
    /// The object before or after a change, which can be null.
    Resource,
    /// An object with the fields of the named CEL variable, such as `change`.
    Object(&'static str),
}

/// The possible values of a string.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Values {
    Any,
    /// One of a fixed set of strings. The fields are a noun for messages, such as "a mode", and the set.
    OneOf(&'static str, &'static [&'static str]),
    ModuleAddress,
    Names(NameKind),
}

impl Type {
    pub(super) fn of_field(variable: &str, field: &str) -> Self {
        match (variable, field) {
            ("plan", "changes") => Self::List(Box::new(Self::Object("change"))),
            (
                "plan",
                "creates" | "updates" | "deletes" | "replaces" | "reads" | "forgets" | "imports" | "moves"
                | "invokes" | "outputs" | "drift" | "missing" | "deferred",
            ) => Self::Count,
            ("plan", "undeclaredDestroy") => Self::Bool,
            ("workspace", "namespace") => Self::Text(Values::Names(NameKind::Namespace)),
            ("workspace", "name") | ("change", "address" | "name") => Self::Text(Values::Any),
            ("change", "module") => Self::Text(Values::ModuleAddress),
            ("change", "type") => Self::Text(Values::Names(NameKind::ResourceType)),
            ("change", "provider") => Self::Text(Values::Names(NameKind::Provider)),
            ("change", "mode") => Self::Text(Values::OneOf("a mode", MODES)),
            ("change", "cause") => Self::Text(Values::OneOf("a cause", CAUSES)),
            ("change", "before" | "after") => Self::Resource,
            ("change", "actions") => Self::Actions,
            _ => Self::Any,
        }
    }

    /// Returns `None` unless this is known to be a list.
    pub(super) fn element(&self) -> Option<Self> {
        match self {
            Self::List(element) => Some((**element).clone()),
            Self::Actions => Some(Self::Text(Values::OneOf("an action", ACTIONS))),
            _ => None,
        }
    }

    /// A type that covers the values of both types. Its size never exceeds the sum of their sizes, so a CEL macro that
    /// repeats the union cannot make a type grow exponentially.
    pub(super) fn union(self, other: Self) -> Self {
        match (self, other) {
            (Self::Literals(mut all), Self::Literals(more)) => {
                all.extend(more);
                Self::Literals(all)
            }
            (Self::List(one), Self::List(other)) => Self::List(Box::new(one.union(*other))),
            (one, other) if one == other => one,
            (Self::Number | Self::Count, Self::Number | Self::Count) => Self::Number,
            _ => Self::Any,
        }
    }

    /// Names the type in a message. Values with different nouns are never equal.
    pub(super) fn noun(&self) -> Option<&'static str> {
        Some(match self {
            Self::Any | Self::Resource => return None,
            Self::Null => "the null value",
            Self::Bool => "a bool",
            Self::Number | Self::Count => "a number",
            Self::Text(_) | Self::Literals(_) => "a string",
            Self::List(_) | Self::Actions => "a list",
            Self::Object(_) => "a map",
        })
    }
}

impl Values {
    /// Explains why no possible value equals `text`. Returns `None` if a value may equal it.
    pub(super) fn exclusion(self, text: &str) -> Option<String> {
        let (noun, advice) = match self {
            Self::OneOf(noun, values) if !values.contains(&text) => {
                (noun, format!("use one of {}", values.join(", ")))
            }
            Self::ModuleAddress if !text.is_empty() && !text.starts_with("module.") => (
                "a module address",
                "use module.NAME, or an empty string for the root module".to_owned(),
            ),
            Self::Names(NameKind::Provider)
                if text.split('/').count() != 3 || text.contains(char::is_uppercase) =>
            {
                (
                    "a provider address",
                    "use the full address in lowercase, such as registry.terraform.io/hashicorp/aws"
                        .to_owned(),
                )
            }
            Self::Names(_) if text.contains('*') => (
                "a name",
                "a comparison has no wildcards, so use startsWith".to_owned(),
            ),
            _ => return None,
        };
        Some(format!("{noun} is never {text:?}; {advice}"))
    }

    /// Explains why a call of the CEL string `function` with the argument `text` is false for every possible value.
    /// Returns `None` if the call can be true. `test` evaluates that call on one value.
    pub(super) fn mismatch(self, function: &str, text: &str, test: impl Fn(&str) -> bool) -> Option<String> {
        let begins_module = text.starts_with("module.") || "module.".starts_with(text);
        let (noun, advice) = match self {
            Self::OneOf(noun, values) if !values.iter().any(|value| test(value)) => {
                (noun, format!("its values are {}", values.join(", ")))
            }
            Self::ModuleAddress if function == "startsWith" && !begins_module => {
                ("a module address", "use module.NAME".to_owned())
            }
            Self::Names(_) if function != "matches" && text.contains('*') => {
                ("a name", "the argument has no wildcards".to_owned())
            }
            _ => return None,
        };
        Some(format!("{function}({text:?}) is never true for {noun}; {advice}"))
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{ChangeAction, ChangeCause};

    use super::*;
    use crate::document::VARIABLES;

    #[test]
    fn only_attribute_values_have_no_type() {
        for (variable, fields) in VARIABLES {
            for field in fields {
                let is_untyped = Type::of_field(variable, field).noun().is_none();
                assert_eq!(
                    is_untyped,
                    ["before", "after"].contains(field),
                    "{variable}.{field}"
                );
            }
        }
    }

    /// The error for an unknown variant lists all variants.
    #[test]
    fn the_possible_values_are_those_of_the_api() {
        for (error, values) in [
            (
                serde_json::from_str::<ChangeAction>("\"?\"").unwrap_err(),
                ACTIONS,
            ),
            (serde_json::from_str::<ChangeCause>("\"?\"").unwrap_err(), CAUSES),
        ] {
            let expected = format!("expected one of `{}` at", values.join("`, `"));
            assert!(error.to_string().contains(&expected), "{error}");
        }
    }
}
