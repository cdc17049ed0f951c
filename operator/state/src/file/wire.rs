//! The serde types of the state file, version 4.
//!
//! Only these types define the file's field names and order. The crate's in-memory types, such as `State`, do not
//! implement serde traits.
//! Behavior reference: Terraform `internal/states/statefile/version4.go`.

use std::{borrow::Cow, collections::BTreeMap};

use ashlar_addr::ConfigResource;
use serde::{
    Deserialize, Serialize,
    de::{MapAccess, Visitor, value::MapAccessDeserializer},
    ser::SerializeSeq as _,
};
use serde_json::value::RawValue;

/// Unparsed JSON.
#[derive(Serialize)]
#[serde(transparent)]
pub(crate) struct Raw<'a>(pub(crate) Cow<'a, RawValue>);

impl<'de: 'a, 'a> Deserialize<'de> for Raw<'a> {
    fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        <&'de RawValue>::deserialize(from).map(|raw| Raw(Cow::Borrowed(raw)))
    }
}

impl<'a> Raw<'a> {
    pub(crate) fn text(&self) -> &str {
        self.0.get()
    }

    /// Validates and borrows JSON text.
    pub(crate) fn borrowed(json: &'a [u8]) -> Result<Self, serde_json::Error> {
        serde_json::from_slice(json)
    }

    /// Validates and copies JSON text.
    pub(crate) fn owned(json: Vec<u8>) -> Result<Self, serde_json::Error> {
        serde_json::from_slice::<&RawValue>(&json).map(|raw| Raw(Cow::Owned(raw.to_owned())))
    }
}

/// The fields that identify the format of a file.
#[derive(Deserialize)]
pub(crate) struct VersionFields<'a> {
    #[serde(borrow, default)]
    pub(crate) version: Option<Raw<'a>>,
    /// Present only if OpenTofu has encrypted the file.
    #[serde(borrow, default)]
    pub(crate) encryption_version: Option<Raw<'a>>,
}

impl<'a> VersionFields<'a> {
    /// Parses a JSON object. The derived implementation alone would also accept an array, such as `[4]`.
    pub(crate) fn parse(json: &'a [u8]) -> Result<Self, serde_json::Error> {
        struct ObjectOnly;
        impl<'de> Visitor<'de> for ObjectOnly {
            type Value = VersionFields<'de>;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Self::Value, A::Error> {
                VersionFields::deserialize(MapAccessDeserializer::new(map))
            }
        }

        let mut parser = serde_json::Deserializer::from_slice(json);
        let fields = serde::Deserializer::deserialize_map(&mut parser, ObjectOnly)?;
        parser.end()?;
        Ok(fields)
    }
}

/// A whole state file. `R` is the type of the resource list. It reads or writes one [`Resource`] at a time, so that the
/// whole list is never in memory in this form.
#[derive(Serialize, Deserialize)]
pub(crate) struct File<'a, R> {
    pub(crate) version: u64,
    #[serde(borrow, default, deserialize_with = "nullable")]
    pub(crate) terraform_version: Cow<'a, str>,
    #[serde(default, deserialize_with = "nullable")]
    pub(crate) serial: u64,
    #[serde(borrow, default)]
    pub(crate) lineage: Option<Cow<'a, str>>,
    #[serde(borrow, default)]
    pub(crate) outputs: Option<BTreeMap<Cow<'a, str>, Output<'a>>>,
    pub(crate) resources: Option<R>,
    #[serde(default)]
    pub(crate) check_results: Option<Vec<CheckResult>>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Output<'a> {
    #[serde(borrow)]
    pub(crate) value: Raw<'a>,
    #[serde(rename = "type", borrow)]
    pub(crate) ty: Raw<'a>,
    #[serde(default, skip_serializing_if = "is_false", deserialize_with = "nullable")]
    pub(crate) sensitive: bool,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Resource<'a> {
    #[serde(
        borrow,
        default,
        skip_serializing_if = "str::is_empty",
        deserialize_with = "nullable"
    )]
    pub(crate) module: Cow<'a, str>,
    #[serde(borrow)]
    pub(crate) mode: Cow<'a, str>,
    #[serde(rename = "type", borrow)]
    pub(crate) kind: Cow<'a, str>,
    #[serde(borrow)]
    pub(crate) name: Cow<'a, str>,
    /// Empty if each instance stores its own provider address. OpenTofu only.
    #[serde(
        borrow,
        default,
        skip_serializing_if = "str::is_empty",
        deserialize_with = "nullable"
    )]
    pub(crate) provider: Cow<'a, str>,
    #[serde(borrow, default, deserialize_with = "nullable")]
    pub(crate) instances: Vec<Instance<'a>>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Instance<'a> {
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) index_key: Option<Raw<'a>>,
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) status: Option<Cow<'a, str>>,
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) deposed: Option<Cow<'a, str>>,
    /// Set if the provider configuration uses `for_each`. OpenTofu only.
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) provider: Option<Cow<'a, str>>,
    #[serde(default, deserialize_with = "nullable")]
    pub(crate) schema_version: u64,
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) attributes: Option<Raw<'a>>,
    /// Replaces `attributes` in an object from Terraform 0.11 or earlier that no provider has upgraded yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) attributes_flat: Option<BTreeMap<String, String>>,
    #[serde(borrow, default)]
    pub(crate) sensitive_attributes: Option<Vec<Vec<Step<'a>>>>,
    #[serde(default, deserialize_with = "nullable")]
    pub(crate) identity_schema_version: u64,
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) identity: Option<Raw<'a>>,
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) private: Option<Cow<'a, str>>,
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) dependencies: Option<Dependencies<'a>>,
    #[serde(default, skip_serializing_if = "is_false", deserialize_with = "nullable")]
    pub(crate) create_before_destroy: bool,
    /// Written by OpenTofu.
    #[serde(default, skip_serializing_if = "is_false", deserialize_with = "nullable")]
    pub(crate) skip_destroy: bool,
    /// Written by the operator; see `unconfirmed`.
    #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
    pub(crate) ashlar_unconfirmed_update: Option<Raw<'a>>,
}

/// A list of resource addresses. A list that is read from a file stays unparsed at first, so that a list that many
/// objects share is parsed only once.
pub(crate) enum Dependencies<'a> {
    Unparsed(&'a RawValue),
    Parsed(&'a [ConfigResource]),
}

impl<'de: 'a, 'a> Deserialize<'de> for Dependencies<'a> {
    fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        <&'de RawValue>::deserialize(from).map(Self::Unparsed)
    }
}

impl Serialize for Dependencies<'_> {
    fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let addresses = match self {
            Self::Unparsed(json) => return json.serialize(to),
            Self::Parsed(addresses) => *addresses,
        };

        let mut list = to.serialize_seq(Some(addresses.len()))?;
        let mut text = String::new();
        for address in addresses {
            text.clear();
            address.print_to(&mut text);
            list.serialize_element(&text)?;
        }
        list.end()
    }
}

/// One step of a path into the attributes.
#[derive(Serialize, Deserialize)]
pub(crate) struct Step<'a> {
    #[serde(rename = "type", borrow)]
    pub(crate) kind: Cow<'a, str>,
    #[serde(borrow)]
    pub(crate) value: Raw<'a>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct CheckResult {
    pub(crate) object_kind: String,
    pub(crate) config_addr: String,
    pub(crate) status: String,
    #[serde(default)]
    pub(crate) objects: Option<Vec<CheckedObject>>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct CheckedObject {
    pub(crate) object_addr: String,
    pub(crate) status: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "nullable")]
    pub(crate) failure_messages: Vec<String>,
}

/// Reads null as the default value, as Terraform does.
pub(crate) fn nullable<'de, D: serde::Deserializer<'de>, T: Deserialize<'de> + Default>(
    from: D,
) -> Result<T, D::Error> {
    Option::deserialize(from).map(Option::unwrap_or_default)
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde requires a reference")]
fn is_false(value: &bool) -> bool {
    !value
}
