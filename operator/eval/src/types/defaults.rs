//! Applies the defaults of optional attributes.
//!
//! Defaults replace missing and null attributes in known, non-null containers, before the value is converted.
//!
//! Behavior reference: HCL `ext/typeexpr/defaults.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{Data, Type, Value, convert, ops, unify};

/// The defaults of the optional attributes in a type, at any depth.
#[derive(Clone, Debug, PartialEq)]
pub struct Defaults(Box<Kind>);

#[derive(Clone, Debug, PartialEq)]
enum Kind {
    /// The defaults for every element of a list, set or map.
    Elements(Defaults),
    /// The defaults for the elements of a tuple, by index.
    Tuple(BTreeMap<usize, Defaults>),
    Object {
        /// The default values of the attributes.
        values: BTreeMap<Arc<str>, Value>,
        /// The defaults inside the types of the attributes.
        nested: BTreeMap<Arc<str>, Defaults>,
    },
}

impl Defaults {
    pub(crate) fn of_elements(element: Defaults) -> Self {
        Self(Box::new(Kind::Elements(element)))
    }

    pub(crate) fn of_tuple(children: BTreeMap<usize, Defaults>) -> Option<Self> {
        (!children.is_empty()).then(|| Self(Box::new(Kind::Tuple(children))))
    }

    pub(crate) fn of_object(
        values: BTreeMap<Arc<str>, Value>,
        nested: BTreeMap<Arc<str>, Defaults>,
    ) -> Option<Self> {
        if values.is_empty() && nested.is_empty() {
            return None;
        }
        Some(Self(Box::new(Kind::Object { values, nested })))
    }

    /// The value with defaults filled in. It may not have its final type yet; convert it afterwards.
    #[must_use]
    pub fn apply(&self, value: &Value) -> Value {
        let mut items = value.as_items().unwrap_or_default().to_vec();
        let mut entries = value.as_entries().cloned();
        let descend = |defaults: &Self, member: Option<&mut Value>| {
            if let Some(member) = member {
                *member = defaults.apply(member);
            }
        };

        match (&*self.0, &mut entries) {
            (Kind::Elements(nested), entries) => {
                let members = entries.iter_mut().flat_map(BTreeMap::values_mut);
                for member in members.chain(&mut items) {
                    *member = nested.apply(member);
                }
            }
            (Kind::Tuple(nested), _) => {
                for (index, nested) in nested {
                    descend(nested, items.get_mut(*index));
                }
            }
            (Kind::Object { values, nested }, Some(entries)) => {
                for (name, default) in values {
                    entries
                        .entry(name.clone())
                        .and_modify(|member| fall_back(member, default))
                        .or_insert_with(|| default.clone());
                }
                for (name, nested) in nested {
                    descend(nested, entries.get_mut(name));
                }
            }
            (Kind::Object { .. }, None) => {}
        }

        rebuild(value, items, entries.unwrap_or_default()).with_marks(value.marks())
    }

    /// Every default with its location, innermost step first. A step is an attribute name, or `None` for an element.
    ///
    /// For example, `object({ a = list(object({ b = optional(number, 1) })) })` has the default `1` at `[Some("b"),
    /// None, Some("a")]`.
    pub fn values(&self) -> Vec<(Vec<Option<&str>>, &Value)> {
        fn nested_values<'a>(
            nested: &'a Defaults,
            step: Option<&'a str>,
        ) -> Vec<(Vec<Option<&'a str>>, &'a Value)> {
            let mut values = nested.values();
            values.iter_mut().for_each(|(steps, _)| steps.push(step));
            values
        }

        match &*self.0 {
            Kind::Elements(nested) => nested_values(nested, None),
            Kind::Tuple(nested) => nested
                .values()
                .flat_map(|nested| nested_values(nested, None))
                .collect(),
            Kind::Object { values, nested } => {
                let own = values.iter().map(|(name, value)| (vec![Some(&**name)], value));
                let inner = nested
                    .iter()
                    .flat_map(|(name, nested)| nested_values(nested, Some(name)));
                own.chain(inner).collect()
            }
        }
    }
}

/// Replaces a null attribute with its default. If the default is not null, the attribute can never end up null, so an
/// unknown attribute is refined as not null.
fn fall_back(member: &mut Value, default: &Value) {
    match member.data() {
        Data::Null(_) => *member = default.clone(),
        Data::Unknown(..) if default.is_not_null() => *member = ops::refine_not_null(member.clone()),
        _ => {}
    }
}

/// Builds a container of the same kind as `original`, or a tuple or object if the members have no common type.
fn rebuild(original: &Value, items: Vec<Value>, entries: BTreeMap<Arc<str>, Value>) -> Value {
    let members = || unified(items.iter().chain(entries.values()));
    let collection = match original.data() {
        _ if items.is_empty() && entries.is_empty() => Some(original.clone()),
        Data::List(..) => members().and_then(ops::list_of),
        Data::Set(..) => members().and_then(ops::set_of),
        Data::Map(..) => {
            members().and_then(|members| ops::map_of(entries.keys().cloned().zip(members).collect()))
        }
        _ => None,
    };
    match collection {
        Some(collection) => collection,
        None if entries.is_empty() => Value::tuple(items),
        None => Value::object_of(entries),
    }
}

/// Converts values to their common type, if they have one.
pub(crate) fn unified<'v>(values: impl Iterator<Item = &'v Value> + Clone) -> Option<Vec<Value>> {
    let types: Vec<Type> = values.clone().map(Value::ty).collect();
    let ty = unify(&types)?;
    values.map(|value| convert(value, &ty).ok()).collect()
}
