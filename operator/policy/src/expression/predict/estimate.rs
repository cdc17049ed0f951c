//! Describes the values that an expression can have for plans that do not exist yet.
//!
//! Namespace protection must know whether a `Deny` rule could stop the destroy of a Workspace, before that destroy is planned.
//! The parent module therefore evaluates the rule with these estimates in place of values.

use std::{collections::BTreeMap, rc::Rc};

use cel::common::{
    types::{CelBool, CelInt, CelList, CelNull, CelString},
    value::Val,
};
use serde_json::{Value as Json, json};

use crate::expression::value::{Value, list, plain};

/// All results that an expression can have. Every variant except `Inconclusive` guarantees that the expression does not fail.
#[derive(Clone, PartialEq)]
pub(crate) enum Estimate {
    /// The same value for every plan.
    Exact(Constant),
    /// Any value of one type.
    Any(Scalar),
    /// The attributes of a resource. Nothing is known about them, except that they are a map and not null.
    Attributes,
    /// A map with known keys, such as `plan` or `change`.
    Record(Rc<BTreeMap<&'static str, Estimate>>),
    /// A list of any length, including zero. Each element fits one of these estimates, none of which is `Inconclusive`.
    ListOf(Rc<[Estimate]>),
    /// Any value, or a failure.
    Inconclusive,
}

/// A known value, no part of which is masked or unknown.
#[derive(Clone)]
pub(crate) struct Constant(pub(super) Rc<dyn Val>);

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Scalar {
    Bool,
    Int,
    String,
}

impl Estimate {
    pub(crate) fn of_json(json: &Json) -> Self {
        Self::exact(plain(json))
    }

    pub(crate) fn record(fields: impl IntoIterator<Item = (&'static str, Self)>) -> Self {
        Self::Record(Rc::new(fields.into_iter().collect()))
    }

    /// A list of any length, each of whose elements fits one of `elements`.
    pub(crate) fn list_of(elements: impl IntoIterator<Item = Self>) -> Self {
        let mut distinct = Vec::new();
        for element in elements {
            if !distinct.contains(&element) {
                distinct.push(element);
            }
        }

        if distinct.contains(&Self::Inconclusive) {
            Self::Inconclusive
        } else if distinct.is_empty() {
            Self::exact(list([]))
        } else {
            Self::ListOf(distinct.into())
        }
    }

    pub(super) fn exact(value: Value) -> Self {
        Self::Exact(Constant(value.into()))
    }

    pub(super) fn of_bool(value: bool) -> Self {
        Self::exact(Box::new(CelBool::from(value)))
    }

    pub(super) fn as_exact(&self) -> Option<&(dyn Val + 'static)> {
        match self {
            Self::Exact(constant) => Some(&*constant.0),
            _ => None,
        }
    }

    /// Returns `None` unless this is always the same bool.
    pub(super) fn as_bool(&self) -> Option<bool> {
        let boolean = self.as_exact()?.downcast_ref::<CelBool>()?;
        Some(*boolean.inner())
    }

    pub(super) fn is_null(&self) -> bool {
        self.as_exact()
            .is_some_and(|value| value.downcast_ref::<CelNull>().is_some())
    }

    /// Returns `None` unless every possible value has the same scalar type.
    pub(super) fn scalar(&self) -> Option<Scalar> {
        match self {
            Self::Exact(constant) => Scalar::of(&*constant.0),
            Self::Any(scalar) => Some(*scalar),
            _ => None,
        }
    }

    /// Returns `None` unless this is a list. The elements of an exact list keep their order.
    pub(super) fn elements(&self) -> Option<Vec<Self>> {
        if let Self::ListOf(elements) = self {
            return Some(elements.to_vec());
        }
        let elements = self.as_exact()?.downcast_ref::<CelList>()?.inner();
        Some(elements.iter().cloned().map(Self::exact).collect())
    }

    /// Whether no part of the value can be masked or unknown.
    pub(super) fn is_fully_available(&self) -> bool {
        match self {
            Self::Exact(_) | Self::Any(_) => true,
            Self::Record(fields) => fields.values().all(Self::is_fully_available),
            Self::ListOf(elements) => elements.iter().all(Self::is_fully_available),
            Self::Attributes | Self::Inconclusive => false,
        }
    }

    /// An estimate that includes the results of both.
    pub(super) fn union(&self, other: &Self) -> Self {
        if self == other {
            return self.clone();
        }
        if let Some(scalar) = self.scalar()
            && other.scalar() == Some(scalar)
        {
            return Self::Any(scalar);
        }
        self.concatenation(other)
    }

    /// A list of any length, whose elements come from either list. It is inconclusive unless both estimates are lists.
    pub(super) fn concatenation(&self, other: &Self) -> Self {
        match (self.elements(), other.elements()) {
            (Some(first), Some(second)) => Self::list_of(first.into_iter().chain(second)),
            _ => Self::Inconclusive,
        }
    }
}

/// Two constants are equal only if one can replace the other. CEL's own equality does not ensure that, because it has
/// `1 == 1.0`.
impl PartialEq for Constant {
    fn eq(&self, other: &Self) -> bool {
        let scalar = Scalar::of(&*self.0);
        let have_same_type = scalar.is_some() && scalar == Scalar::of(&*other.0);
        Rc::ptr_eq(&self.0, &other.0) || (have_same_type && self.0.equals(&*other.0))
    }
}

impl Scalar {
    fn of(value: &dyn Val) -> Option<Self> {
        if value.downcast_ref::<CelBool>().is_some() {
            Some(Self::Bool)
        } else if value.downcast_ref::<CelInt>().is_some() {
            Some(Self::Int)
        } else if value.downcast_ref::<CelString>().is_some() {
            Some(Self::String)
        } else {
            None
        }
    }

    /// An arbitrary value of this type.
    pub(super) fn example(self) -> Estimate {
        Estimate::of_json(&match self {
            Self::Bool => json!(false),
            Self::Int => json!(0),
            Self::String => json!(""),
        })
    }
}
