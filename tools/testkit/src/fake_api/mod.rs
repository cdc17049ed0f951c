//! A Kubernetes API server in memory, for tests of a controller's decisions.
//!
//! An [`ApiServer`] is a service that a `kube::Client` can call. A test stores objects with [`ApiServer::put`], gives a
//! clone of the server to `kube::Client::new`, and reads the results with [`ApiServer::list`].
//!
//! # Paths
//!
//! A test names an object or a collection by the part of its URL that follows the API version, such as
//! `namespaces/prod/secrets/db`, `planpolicies/p` or `runs`. A path without a namespace, such as `secrets/db`, refers to
//! the default namespace unless its resource is cluster-scoped. API groups and versions are ignored.
//!
//! # Requests
//!
//! | Feature | Behaviour |
//! |---|---|
//! | Resource versions | Each change has a new one. A write with another version, or a deletion whose preconditions fail, is a conflict |
//! | Finalizers | They turn a deletion into a `deletionTimestamp`. The object is removed with its last finalizer |
//! | Generation | It counts the changes outside `metadata` and the status subresource, and the start of a deletion |
//! | Status subresource | A write to it changes only the status, and every other write ignores the status |
//! | Lists | Label selectors, field selectors, pages, and requests for only the metadata |
//! | Other | JSON merge patches, dry runs, `generateName`, `stringData`, immutable objects, and the logs of Pods |
//!
//! The server has no watches, discovery, schemas, RBAC, admission, managed fields or garbage collection. It rejects
//! watches and other types of patches. [`ApiServer::intercept`] can imitate a policy. Everything else needs the real
//! control plane of [`crate::cluster`].

mod interference;
mod list;
mod path;
mod request;
mod resources;
mod selector;
mod service;
mod status;
mod store;
#[cfg(test)]
mod tests;
mod verbs;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use serde_json::Value;

use self::interference::Interference;
use self::store::{Store, merge};

pub use path::ApiPath;
pub use request::Request;
pub use status::Failure;

/// The server. Its clones share the objects.
///
/// The methods that read and write objects are for the test itself. They bypass the rules for requests, so they can
/// set any field, including the status, `uid` and `deletionTimestamp`. They panic if the test names an object wrongly.
#[derive(Clone)]
pub struct ApiServer {
    default_namespace: Arc<str>,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    store: Store,
    interference: Interference,
}

impl ApiServer {
    /// Creates a server without objects. A namespace does not need to exist.
    pub fn new(default_namespace: &str) -> Self {
        Self {
            default_namespace: default_namespace.into(),
            state: Arc::default(),
        }
    }

    /// Reads an object.
    pub fn get(&self, path: &str) -> Option<Value> {
        self.state().store.get(&self.path(path)).cloned()
    }

    /// The objects of a collection, sorted by name.
    pub fn list(&self, path: &str) -> Vec<Value> {
        let collection = self.path(path);
        let state = self.state();
        state
            .store
            .list(&collection)
            .map(|(_, object)| object.clone())
            .collect()
    }

    /// Creates or replaces an object.
    ///
    /// The server sets the resource version. It adds the name, namespace, UID and generation if they are missing.
    #[track_caller]
    pub fn put(&self, path: &str, object: Value) {
        let parsed = self.path(path);
        assert!(
            parsed.names(&object),
            "the path {path} contradicts the metadata {}",
            object["metadata"]
        );
        self.state().store.write(&parsed, object);
    }

    /// Applies a JSON merge patch to an existing object.
    #[track_caller]
    pub fn patch(&self, path: &str, patch: &Value) {
        let mut object = self.existing(path);
        if let Some(metadata) = object["metadata"].as_object_mut() {
            // The server counts the generation, unless the patch sets it.
            metadata.remove("generation");
        }

        merge(&mut object, patch);
        self.put(path, object);
    }

    /// Removes an existing object regardless of its finalizers.
    #[track_caller]
    pub fn remove(&self, path: &str) {
        self.existing(path);
        self.state().store.remove(&self.path(path));
    }

    /// Sets the text that a request for the log of this Pod returns.
    pub fn set_log(&self, pod: &str, text: &str) {
        self.state().store.set_log(self.path(pod), text);
    }

    /// The number of accepted writes and deletions so far, including the test's own and those that changed nothing.
    pub fn writes(&self) -> usize {
        self.state().store.history().len()
    }

    /// The object that each write or deletion in a collection concerned, oldest first.
    pub fn history(&self, path: &str) -> Vec<Value> {
        let collection = self.path(path);
        let state = self.state();
        let writes = state.store.history().iter();
        writes
            .filter(|(path, _)| collection.covers(path))
            .map(|(_, object)| object.clone())
            .collect()
    }

    #[track_caller]
    fn existing(&self, path: &str) -> Value {
        let object = self.get(path).unwrap_or_default();
        assert!(object.is_object(), "the object {path} does not exist");
        object
    }

    fn path(&self, text: &str) -> ApiPath {
        ApiPath::parse(text).or_namespace(&self.default_namespace)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
