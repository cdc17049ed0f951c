//! Failures, policies and concurrent changes with which a test disturbs requests.

use std::sync::{Arc, Mutex, PoisonError};

use serde_json::Value;

use super::{ApiPath, ApiServer, Failure, Request};

type Interceptor = dyn Fn(&ApiServer, &mut Request) -> Result<(), Failure> + Send + Sync;

#[derive(Clone, Default)]
pub(super) struct Interference {
    interceptors: Vec<Arc<Interceptor>>,
    /// Paths, with the status codes of their requests.
    failures: Vec<(ApiPath, u16)>,
}

impl ApiServer {
    /// Answers every request for this path, or below it, with a status code.
    ///
    /// The failure of a collection also affects a list across all namespaces.
    pub fn fail(&self, path: &str, code: u16) {
        self.state().interference.failures.push((self.path(path), code));
    }

    /// Like [`Self::fail`], as if RBAC denied the requests.
    pub fn deny(&self, path: &str) {
        self.fail(path, 403);
    }

    /// Ends the effect of [`Self::fail`] and [`Self::deny`].
    pub fn allow_all(&self) {
        self.state().interference.failures.clear();
    }

    /// Calls a function before each request. It can edit or reject the request, and read and write objects.
    pub fn intercept(
        &self,
        interceptor: impl Fn(&Self, &mut Request) -> Result<(), Failure> + Send + Sync + 'static,
    ) {
        self.state().interference.interceptors.push(Arc::new(interceptor));
    }

    /// Calls a function before the next request for this path or below it, to imitate a concurrent client.
    pub fn before_next(&self, path: &str, action: impl FnOnce(&Self) + Send + 'static) {
        let path = self.path(path);
        let pending = Mutex::new(Some(action));
        self.intercept(move |api, request| {
            let mut pending = pending.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some(action) = pending.take_if(|_| path.covers(&request.path)) {
                action(api);
            }
            Ok(())
        });
    }

    /// Acts as `OwnerReferencesPermissionEnforcement` does for a client that may not delete this object.
    pub fn deny_owner_changes(&self, path: &str) {
        let object = self.path(path);
        self.intercept(move |api, request| {
            let state = api.state();
            let Some(stored) = state.store.get(&object).filter(|_| request.path == object) else {
                return Ok(());
            };

            let requested = request.body["metadata"].get("ownerReferences");
            let sets_owners = request.method == http::Method::PUT || requested.is_some();
            if sets_owners && owners(&request.body) != owners(stored) {
                return Err(Failure::new(
                    403,
                    "cannot set an ownerRef on a resource you can't delete",
                ));
            }
            Ok(())
        });
    }

    /// Runs the interceptors, and then applies the failures.
    pub(super) fn interfere(&self, request: &mut Request) -> Result<(), Failure> {
        // An interceptor may use the server, so the lock must be free.
        let interference = self.state().interference.clone();
        for interceptor in &interference.interceptors {
            interceptor(self, request)?;
        }

        let mut newest_first = interference.failures.iter().rev();
        match newest_first.find(|(path, _)| path.covers(&request.path)) {
            Some((_, code)) => Err(Failure::new(
                *code,
                format!("injected failure for {}", request.path),
            )),
            None => Ok(()),
        }
    }
}

fn owners(object: &Value) -> &[Value] {
    object["metadata"]["ownerReferences"]
        .as_array()
        .map_or(&[], Vec::as_slice)
}
