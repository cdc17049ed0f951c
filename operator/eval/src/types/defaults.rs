//! Applies the defaults of optional attributes.
//!
//! Defaults replace missing and null attributes in known, non-null containers, before the value is converted.
//!
//! Behavior reference: HCL `ext/typeexpr/defaults.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{Data, Type, Value, convert, ops};

/// The defaults of the optional attributes in a type, at any depth.
#[derive(Clone, Debug, PartialEq)]
pub struct Defaults(Box<Kind>);

#[derive(Clone, Debug, PartialEq)]
enum Kind {
    /// The defaults for every element of a list, set or map.
    Elements(Defaults),
    /// The defaults for the elements of a tuple, by index.
    Tuple(BTreeMap<usize, Defaults>),
    /// The default values of an object's attributes, and the defaults nested in those attributes.
    Object(BTreeMap<Arc<str>, Value>, BTreeMap<Arc<str>, Defaults>),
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
        children: BTreeMap<Arc<str>, Defaults>,
    ) -> Option<Self> {
        (!values.is_empty() || !children.is_empty()).then(|| Self(Box::new(Kind::Object(values, children))))
    }

    /// The value with defaults filled in. It may not have its final type yet; convert it afterwards.
    #[must_use]
    pub fn apply(&self, value: &Value) -> Value {
        let completed = if let Some(items) = value.as_items() {
            let mut items = items.to_vec();
            self.complete_items(&mut items);
            Value::tuple(items)
        } else if let Some(entries) = value.as_entries() {
            let mut entries = entries.clone();
            self.complete_entries(&mut entries);
            Value::object_of(entries)
        } else {
            return value.clone();
        };
        collection_like(value, &completed)
            .unwrap_or(completed)
            .with_marks(value.marks())
    }

    /// Every default with its location, innermost step first. A step is an attribute name, or `None` for an element.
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
            Kind::Object(defaults, nested) => {
                let own = defaults.iter().map(|(name, value)| (vec![Some(&**name)], value));
                let inner = nested
                    .iter()
                    .flat_map(|(name, nested)| nested_values(nested, Some(name)));
                own.chain(inner).collect()
            }
        }
    }

    fn update<'v>(&self, slots: impl IntoIterator<Item = &'v mut Value>) {
        for slot in slots {
            *slot = self.apply(slot);
        }
    }

    fn complete_items(&self, items: &mut [Value]) {
        match &*self.0 {
            Kind::Elements(nested) => nested.update(items),
            Kind::Tuple(nested) => nested
                .iter()
                .for_each(|(index, nested)| nested.update(items.get_mut(*index))),
            Kind::Object(..) => {}
        }
    }

    /// Works top down, so that an inserted default is completed like any other attribute.
    fn complete_entries(&self, entries: &mut BTreeMap<Arc<str>, Value>) {
        match &*self.0 {
            Kind::Elements(nested) => nested.update(entries.values_mut()),
            Kind::Object(defaults, nested) => {
                for (name, default) in defaults {
                    let value = or_default(entries.remove(name), default);
                    entries.insert(name.clone(), value);
                }
                nested
                    .iter()
                    .for_each(|(name, nested)| nested.update(entries.get_mut(name)));
            }
            Kind::Tuple(_) => {}
        }
    }
}

/// An unknown attribute with a non-null default cannot be null, whatever its final value is.
fn or_default(input: Option<Value>, default: &Value) -> Value {
    let value = input
        .filter(|input| !input.is_null())
        .unwrap_or_else(|| default.clone());
    match value.data() {
        Data::Unknown(ty, _) if *ty != Type::Dynamic && default.is_not_null() => {
            let (value, marks) = value.unmark();
            ops::refine_not_null(value).with_marks(marks)
        }
        _ => value,
    }
}

/// Turns a tuple or object back into the kind of collection that `original` is, if its elements share a type.
fn collection_like(original: &Value, completed: &Value) -> Option<Value> {
    if matches!(original.data(), Data::Tuple(_) | Data::Object(_)) {
        return None;
    }
    let items: Vec<Value> = ops::elements(completed).map(|(_, item)| item).collect();
    if items.is_empty() {
        return Some(original.clone());
    }
    let (ty, items) = unify_items(&items)?;
    Some(match (original.data(), completed.as_entries()) {
        (_, Some(entries)) => Value::map_of(ty, entries.keys().cloned().zip(items).collect()),
        (Data::Set(..), _) => Value::set(ty, items),
        _ => Value::list(ty, items),
    })
}

/// Converts values to their common type, if they have one.
pub(crate) fn unify_items(items: &[Value]) -> Option<(Type, Vec<Value>)> {
    let types: Vec<Type> = items.iter().map(Value::ty).collect();
    let ty = ashlar_value::unify(&types)?;
    let items: Option<Vec<Value>> = items.iter().map(|item| convert(item, &ty).ok()).collect();
    Some((ty, items?))
}
