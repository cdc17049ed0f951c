//! The name and version of an object, which is all that a watch decodes.
//!
//! A list fails as a whole if one item fails to decode. Users control the spec and even `metadata.managedFields`, so
//! one malformed object could block the watch of all objects. Watches therefore skip both fields, and each object is
//! decoded separately when it is reconciled.

use std::{borrow::Cow, collections::BTreeMap, marker::PhantomData};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::{Resource, api::ObjectMeta};
use serde::{Deserialize, Deserializer, de::Error};
use serde_json::value::RawValue;

/// An object of kind `K`, reduced to the metadata that the API server validates.
#[derive(Clone, Debug, Deserialize)]
#[serde(bound = "")]
pub struct Identity<K> {
    #[serde(deserialize_with = "validated_metadata")]
    metadata: ObjectMeta,
    #[serde(skip)]
    kind: PhantomData<K>,
}

/// Decodes only the metadata that the API server validates.
pub(in crate::cluster) fn validated_metadata<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<ObjectMeta, D::Error> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Fields {
        name: Option<String>,
        namespace: Option<String>,
        uid: Option<String>,
        resource_version: Option<String>,
        generation: Option<i64>,
        creation_timestamp: Option<Time>,
        deletion_timestamp: Option<Time>,
        labels: Option<BTreeMap<String, String>>,
    }

    let fields = Fields::deserialize(deserializer)?;
    Ok(ObjectMeta {
        name: fields.name,
        namespace: fields.namespace,
        uid: fields.uid,
        resource_version: fields.resource_version,
        generation: fields.generation,
        creation_timestamp: fields.creation_timestamp,
        deletion_timestamp: fields.deletion_timestamp,
        labels: fields.labels,
        ..ObjectMeta::default()
    })
}

/// Like [`validated_metadata`], with the annotations.
pub(in crate::cluster) fn annotated_metadata<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<ObjectMeta, D::Error> {
    #[derive(Deserialize)]
    struct Annotations {
        annotations: Option<BTreeMap<String, String>>,
    }

    let raw = Box::<RawValue>::deserialize(deserializer)?;
    let Annotations { annotations } = serde_json::from_str(raw.get()).map_err(D::Error::custom)?;
    let metadata = validated_metadata(&*raw).map_err(D::Error::custom)?;
    Ok(ObjectMeta {
        annotations,
        ..metadata
    })
}

impl<K: Resource> Resource for Identity<K> {
    type DynamicType = K::DynamicType;
    type Scope = K::Scope;

    fn metadata_api() -> bool {
        true
    }

    fn kind(dynamic: &K::DynamicType) -> Cow<'_, str> {
        K::kind(dynamic)
    }

    fn group(dynamic: &K::DynamicType) -> Cow<'_, str> {
        K::group(dynamic)
    }

    fn version(dynamic: &K::DynamicType) -> Cow<'_, str> {
        K::version(dynamic)
    }

    fn plural(dynamic: &K::DynamicType) -> Cow<'_, str> {
        K::plural(dynamic)
    }

    fn meta(&self) -> &ObjectMeta {
        &self.metadata
    }

    fn meta_mut(&mut self) -> &mut ObjectMeta {
        &mut self.metadata
    }
}
