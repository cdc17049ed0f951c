//! Lists the objects of a kind whose CRD or permissions may be missing in an older installation.

use std::{
    fmt::Debug,
    sync::atomic::{AtomicBool, Ordering},
};

use ashlar_controller_model::reporting::message::api_error;
use kube::{Api, Resource, api::ListParams};
use serde::de::DeserializeOwned;

pub(in crate::cluster) struct OptionalKind {
    /// Whether a missing permission is an error instead of an empty list. The first successful list sets this, so that
    /// revoking the permission later cannot hide existing objects.
    required: AtomicBool,
    warned: AtomicBool,
}

impl OptionalKind {
    pub(in crate::cluster) fn new(required: bool) -> Self {
        Self {
            required: required.into(),
            warned: false.into(),
        }
    }

    pub(in crate::cluster) async fn list<K>(&self, api: &Api<K>) -> Result<Vec<K>, String>
    where
        K: Resource<DynamicType = ()> + Clone + Debug + DeserializeOwned,
    {
        let plural = K::plural(&());
        match api.list(&ListParams::default()).await {
            Ok(list) => {
                self.required.store(true, Ordering::Relaxed);
                Ok(list.items)
            }
            Err(kube::Error::Api(status)) if status.code == 404 => Ok(Vec::new()),
            Err(kube::Error::Api(status)) if status.code == 403 && !self.required.load(Ordering::Relaxed) => {
                if !self.warned.swap(true, Ordering::Relaxed) {
                    tracing::warn!(
                        "the operator may not list {plural}, so they have no effect; update its RBAC rules"
                    );
                }
                Ok(Vec::new())
            }
            Err(error) => Err(format!("Failed to list {plural}: {}.", api_error(&error))),
        }
    }
}
