//! CEL values for the parts of a plan, including those that are unknown or masked.

use std::{
    any::Any,
    collections::HashMap,
    sync::{Arc, LazyLock},
};

use cel::common::{
    types::{
        CelBool, CelBytes, CelDouble, CelInt, CelList, CelMap, CelMapKey, CelNull, CelOptional, CelString,
        Type,
    },
    value::{StaticVal, Val},
};
use serde_json::Value as Json;

/// The text that replaces a sensitive value in the JSON of a Plan object.
const MASK: &str = "(sensitive value)";
/// How many bytes of a string add one unit to the cost of an evaluation, which is limited.
const BYTES_PER_UNIT: usize = 32;

pub(crate) type Value = Box<dyn Val>;

/// A value that an expression cannot use.
#[derive(Clone, Debug)]
pub(super) struct Unavailable {
    path: Arc<str>,
    pub(super) obstacle: Obstacle,
}

/// Why a value is unavailable.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Obstacle {
    Unknown,
    Masked,
    /// The plan's JSON lacks the field. For example, only the operator's plans have `change.cause`.
    Absent,
}

impl Unavailable {
    /// Why the value cannot be used, such as `change.after.id is known only after apply`.
    ///
    /// Do not change the wording: it must match `ashlar_status::released_text::rule_result`. The released functions
    /// `needs_masked_value` and `needs_unknown_value` receive only a `RuleResult`, so they find the cause by matching
    /// the end of this message.
    pub(super) fn message(&self) -> String {
        let cause = match self.obstacle {
            Obstacle::Unknown => "known only after apply",
            Obstacle::Masked => "masked as sensitive",
            Obstacle::Absent => "available only in the output of `kubectl ashlar plan -o json`",
        };
        format!("{} is {cause}", self.path)
    }
}

impl Val for Unavailable {
    fn get_type(&self) -> &Type {
        Self::cel_type()
    }

    fn cel_type() -> &'static Type {
        static TYPE: LazyLock<Type> = LazyLock::new(|| Type::new_opaque_type("unavailable"));
        &TYPE
    }

    fn clone_as_boxed<'v>(&self) -> Box<dyn Val + 'v> {
        Box::new(self.clone())
    }

    fn as_any(&self) -> Option<&dyn Any> {
        Some(self)
    }
}

impl StaticVal for Unavailable {}

pub(crate) fn object<'a>(members: impl IntoIterator<Item = (&'a str, Value)>) -> Value {
    let members = members
        .into_iter()
        .map(|(name, value)| (CelMapKey::String(CelString::from(name.to_owned())), value));
    Box::new(CelMap::from(members.collect::<HashMap<_, _>>()))
}

pub(crate) fn list(items: impl IntoIterator<Item = Value>) -> Value {
    Box::new(CelList::from(items.into_iter().collect::<Vec<_>>()))
}

/// Converts JSON that has no unknown or masked parts.
pub(crate) fn plain(json: &Json) -> Value {
    match json {
        Json::Null => Box::new(CelNull),
        Json::Bool(boolean) => Box::new(CelBool::from(*boolean)),
        Json::Number(number) => match number.as_i64() {
            Some(integer) => Box::new(CelInt::from(integer)),
            None => Box::new(CelDouble::from(number.as_f64().unwrap_or(f64::NAN))),
        },
        Json::String(text) => Box::new(CelString::from(text.clone())),
        Json::Array(items) => list(items.iter().map(plain)),
        Json::Object(members) => object(members.iter().map(|(name, member)| (&**name, plain(member)))),
    }
}

/// A value that this plan's JSON lacks.
pub(crate) fn absent(path: &str) -> Value {
    Box::new(Unavailable {
        path: path.into(),
        obstacle: Obstacle::Absent,
    })
}

/// Converts the attribute values in `json`, and replaces the unknown and sensitive ones with `Unavailable`.
///
/// `unknown` and both trees in `sensitive` have the shape of `json`, with `true` at the affected values. `sensitive`
/// has the flags from before and after the change, and a flag in either tree masks the value.
pub(crate) fn attributes(path: &str, json: &Json, unknown: &Json, sensitive: [&Json; 2]) -> Value {
    if let Some(obstacle) = obstacle_of(json, unknown, sensitive) {
        return Box::new(Unavailable {
            path: path.into(),
            obstacle,
        });
    }

    match json {
        Json::Array(items) => list(items.iter().enumerate().map(|(index, item)| {
            let sensitive = sensitive.map(|flags| &flags[index]);
            attributes(&format!("{path}[{index}]"), item, &unknown[index], sensitive)
        })),
        Json::Object(members) => {
            // An unknown attribute appears only in `unknown`.
            let omitted = unknown.as_object().into_iter().flatten();
            let omitted = omitted.filter(|(name, flag)| *flag == true && !members.contains_key(*name));
            object(members.iter().chain(omitted).map(|(name, _)| {
                let sensitive = sensitive.map(|flags| &flags[name]);
                let value = attributes(&format!("{path}.{name}"), &json[name], &unknown[name], sensitive);
                (&**name, value)
            }))
        }
        _ => plain(json),
    }
}

fn obstacle_of(json: &Json, unknown: &Json, sensitive: [&Json; 2]) -> Option<Obstacle> {
    let is_sensitive = sensitive.iter().any(|flag| *flag == true);

    // Test for the mask first: a masked collection is also flagged as unknown if any of its parts is unknown.
    if json == MASK {
        Some(Obstacle::Masked)
    } else if unknown == true {
        Some(Obstacle::Unknown)
    } else if is_sensitive && !json.is_null() {
        Some(Obstacle::Masked)
    } else {
        None
    }
}

/// Returns the value as an `Unavailable`, if it is one. For a CEL optional, this examines the content.
pub(super) fn as_unavailable<'a>(value: &'a (dyn Val + '_)) -> Option<&'a Unavailable> {
    match value.downcast_ref::<CelOptional>() {
        Some(optional) => as_unavailable(optional.inner()?),
        None => value.downcast_ref(),
    }
}

/// The result of visiting a whole value.
#[derive(Default)]
pub(crate) struct Contents {
    /// The cost of copying or comparing the value.
    pub(crate) size: u64,
    /// The unavailable part with the lowest path, so that messages do not depend on the order of a hash map.
    pub(super) unavailable: Option<Unavailable>,
}

impl Contents {
    pub(crate) fn of(value: &dyn Val) -> Self {
        let mut contents = Self::default();
        contents.visit(value);
        contents
    }

    fn visit(&mut self, value: &dyn Val) {
        self.size += 1;
        if let Some(text) = value.downcast_ref::<CelString>() {
            self.size += (text.inner().len() / BYTES_PER_UNIT) as u64;
        } else if let Some(bytes) = value.downcast_ref::<CelBytes>() {
            self.size += (bytes.inner().len() / BYTES_PER_UNIT) as u64;
        } else if let Some(items) = value.downcast_ref::<CelList>() {
            items.inner().iter().for_each(|item| self.visit(&**item));
        } else if let Some(members) = value.downcast_ref::<CelMap>() {
            #[expect(
                clippy::iter_over_hash_type,
                reason = "the result does not depend on the order"
            )]
            for (key, member) in members.inner() {
                self.visit(key.inner());
                self.visit(&**member);
            }
        } else if let Some(inner) = value.downcast_ref::<CelOptional>().and_then(CelOptional::inner) {
            self.visit(inner);
        } else if let Some(found) = value.downcast_ref::<Unavailable>()
            && self
                .unavailable
                .as_ref()
                .is_none_or(|first| found.path < first.path)
        {
            self.unavailable = Some(found.clone());
        }
    }
}
