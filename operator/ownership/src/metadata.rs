//! Decodes the metadata of an object whose other fields may be malformed.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::api::ObjectMeta;
use serde::{Deserialize, Deserializer, de::Error};
use serde_json::value::RawValue;

/// Decodes only the metadata that the API server validates.
pub fn validated_metadata<'de, D: Deserializer<'de>>(deserializer: D) -> Result<ObjectMeta, D::Error> {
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
pub fn annotated_metadata<'de, D: Deserializer<'de>>(deserializer: D) -> Result<ObjectMeta, D::Error> {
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
