//! Decodes watched objects leniently, so that one invalid object does not fail a whole list.

use std::borrow::Cow;

use ashlar_api::FINALIZER;
use ashlar_ownership::metadata::annotated_metadata;
use kube::{Resource, api::ObjectMeta};
use serde::{
    Deserialize, Deserializer,
    de::{DeserializeOwned, Error},
};
use serde_json::value::RawValue;

/// An object that may fail to decode as `K`. `K` can be `Identity`, the type for an object's metadata alone. Only the
/// metadata is then requested from the API server.
#[derive(Clone, Debug)]
pub(super) struct Lenient<K> {
    pub(super) metadata: ObjectMeta,
    /// `None` if it cannot be decoded.
    pub(super) decoded: Option<K>,
}

impl<K> Lenient<K> {
    /// Whether the object is being deleted and no longer has the operator's finalizer, so that it waits only for other
    /// controllers.
    pub(super) fn is_finalized(&self) -> bool {
        let mut finalizers = self.metadata.finalizers.iter().flatten();
        self.metadata.deletion_timestamp.is_some() && !finalizers.any(|finalizer| finalizer == FINALIZER)
    }
}

impl<'de, K: DeserializeOwned> Deserialize<'de> for Lenient<K> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let raw = Box::<RawValue>::deserialize(deserializer)?;
        Ok(Self {
            metadata: metadata(raw.get()).map_err(D::Error::custom)?,
            decoded: serde_json::from_str(raw.get()).ok(),
        })
    }
}

/// Decodes only the annotations, the finalizers and the metadata that the API server validates.
fn metadata(json: &str) -> serde_json::Result<ObjectMeta> {
    #[derive(Deserialize)]
    struct Object {
        metadata: Box<RawValue>,
    }

    #[derive(Deserialize)]
    struct Finalizers {
        finalizers: Option<Vec<String>>,
    }

    let Object { metadata } = serde_json::from_str(json)?;
    let Finalizers { finalizers } = serde_json::from_str(metadata.get())?;
    let others = annotated_metadata(&mut serde_json::Deserializer::from_str(metadata.get()))?;
    Ok(ObjectMeta { finalizers, ..others })
}

impl<K: Resource> Resource for Lenient<K> {
    type DynamicType = K::DynamicType;
    type Scope = K::Scope;

    fn metadata_api() -> bool {
        K::metadata_api()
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

#[cfg(test)]
mod tests {
    use ashlar_api::Workspace;

    use super::*;

    #[test]
    fn the_metadata_of_an_undecodable_object_is_available() {
        for (finalizer, is_finalized) in [(FINALIZER, false), ("foregroundDeletion", true)] {
            let metadata = serde_json::json!({
                "name": "app", "deletionTimestamp": "2020-01-01T00:00:00Z", "finalizers": [finalizer],
            });
            let nested = "[".repeat(500) + &"]".repeat(500);
            let json = format!(r#"{{"metadata": {metadata}, "spec": {nested}}}"#);
            let object: Lenient<Workspace> = serde_json::from_str(&json).unwrap();
            assert!(object.decoded.is_none());
            assert_eq!(object.is_finalized(), is_finalized);
        }
    }
}
