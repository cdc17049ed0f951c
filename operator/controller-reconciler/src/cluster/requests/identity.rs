//! The name and version of an object, which is all that a watch decodes.
//!
//! A list fails as a whole if one item fails to decode. Users control the spec and even `metadata.managedFields`, so
//! one malformed object could block the watch of all objects. Watches therefore skip both fields, and each object is
//! decoded separately when it is reconciled.

use std::{borrow::Cow, marker::PhantomData};

use ashlar_ownership::metadata::validated_metadata;
use kube::{Resource, api::ObjectMeta};
use serde::Deserialize;

/// An object of kind `K`, reduced to the metadata that the API server validates.
#[derive(Clone, Debug, Deserialize)]
#[serde(bound = "")]
pub struct Identity<K> {
    #[serde(deserialize_with = "validated_metadata")]
    metadata: ObjectMeta,
    #[serde(skip)]
    kind: PhantomData<K>,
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
