//! Defaults of optional attributes, and their application.
//!
//! They are put into a value before it is converted, wherever an attribute is missing or null inside known containers
//! that are not null. Rules: hcl `ext/typeexpr/defaults.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{Data, Type, Value, convert, ops, unify};

/// The defaults inside a type.
#[derive(Clone, Debug, PartialEq)]
pub struct Defaults(Box<Kind>);

#[derive(Clone, Debug, PartialEq)]
enum Kind {
    /// Of every element of a list, set or map.
    Elements(Defaults),
    /// Of the elements of a tuple.
    Tuple(BTreeMap<usize, Defaults>),
    /// Of an object's attributes: the values, and the defaults inside them.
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
        fn below<'a>(nested: &'a Defaults, step: Option<&'a str>) -> Vec<(Vec<Option<&'a str>>, &'a Value)> {
            let mut values = nested.values();
            values.iter_mut().for_each(|(steps, _)| steps.push(step));
            values
        }
        match &*self.0 {
            Kind::Elements(nested) => below(nested, None),
            Kind::Tuple(nested) => nested.values().flat_map(|nested| below(nested, None)).collect(),
            Kind::Object(defaults, nested) => {
                let own = defaults.iter().map(|(name, value)| (vec![Some(&**name)], value));
                let inner = nested.iter().flat_map(|(name, nested)| below(nested, Some(name)));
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
                .for_each(|(at, nested)| nested.update(items.get_mut(*at))),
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
fn or_default(given: Option<Value>, default: &Value) -> Value {
    let value = given
        .filter(|given| !given.is_null())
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
    let elements = || ops::elements(completed).map(|(_, element)| element);
    let types: Vec<Type> = elements().map(|element| element.ty()).collect();
    if types.is_empty() {
        return Some(original.clone());
    }
    let ty = unify(&types)?;
    let items: Vec<Value> = elements()
        .map(|element| convert(&element, &ty).ok())
        .collect::<Option<_>>()?;
    Some(match (original.data(), completed.as_entries()) {
        (_, Some(entries)) => Value::map_of(ty, entries.keys().cloned().zip(items).collect()),
        (Data::Set(..), _) => Value::set(ty, items),
        _ => Value::list(ty, items),
    })
}
