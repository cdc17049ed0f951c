//! A client that can do only what the signed-in user may, in each of the console's modes.

use std::sync::Arc;

use ashlar_client::user::{current_user, is_allowed};
use axum::http::{HeaderValue, Request, Response, header::AUTHORIZATION};
use k8s_openapi::{NamespaceResourceScope, api::authentication::v1::UserInfo};
use kube::{Api, Client, Resource, api::ListParams, client::Body};
use serde::de::DeserializeOwned;

use super::{read_only, user::User};
use crate::problem::{Problem, Result};

/// Sends requests to the API server on behalf of one user.
#[derive(Clone)]
pub(crate) struct Access {
    pub(crate) user: Arc<User>,
    base: Client,
    credentials: Credentials,
}

/// How the requests of an [`Access`] are authenticated.
#[derive(Clone)]
enum Credentials {
    /// The local console: the base client has the user's own credentials.
    Kubeconfig,
    /// The hosted console: the base client has no credentials, and each request gets the user's token as this header.
    Token(HeaderValue),
    /// The read-only console: the base client has the console's credentials, so each request first needs a
    /// SubjectAccessReview for the user.
    Console,
}

impl Access {
    pub(crate) fn with_kubeconfig(base: Client, user: User) -> Self {
        Self {
            user: Arc::new(user),
            base,
            credentials: Credentials::Kubeconfig,
        }
    }

    pub(crate) fn with_token(base: &Client, user: User, token: &str) -> Result<Self> {
        let header = HeaderValue::try_from(format!("Bearer {token}"));
        let mut header = header.map_err(|_| Problem::invalid("The token is malformed."))?;
        header.set_sensitive(true);
        Ok(Self {
            user: Arc::new(user),
            base: base.clone(),
            credentials: Credentials::Token(header),
        })
    }

    pub(crate) fn read_only(base: &Client, user: User) -> Self {
        Self {
            user: Arc::new(user),
            base: base.clone(),
            credentials: Credentials::Console,
        }
    }

    pub(crate) fn is_read_only(&self) -> bool {
        matches!(self.credentials, Credentials::Console)
    }

    /// Returns the user's name and groups as an approval would record them. This asks the API server, because a hosted
    /// session stores no groups. Returns `None` in a read-only console: it calls the API server with its own
    /// credentials, and so cannot learn the name under which the user would approve with kubectl.
    pub(crate) async fn approver(&self) -> Result<Option<UserInfo>> {
        if self.is_read_only() {
            return Ok(None);
        }
        Ok(Some(current_user(&self.client("default")).await?))
    }

    pub(super) async fn send(self, mut request: Request<Body>) -> kube::Result<Response<Body>> {
        match self.credentials {
            Credentials::Kubeconfig => {}
            Credentials::Token(header) => drop(request.headers_mut().insert(AUTHORIZATION, header)),
            Credentials::Console => {
                let attributes = read_only::attributes(request.method(), request.uri());
                read_only::authorize(&self.base, &self.user, attributes).await?;
            }
        }
        self.base.send(request).await
    }

    pub(crate) fn client(&self, namespace: &str) -> Client {
        let access = self.clone();
        Client::new(
            tower::service_fn(move |request| access.clone().send(request)),
            namespace,
        )
    }

    pub(crate) fn api<K>(&self, namespace: &str) -> Api<K>
    where
        K: Resource<DynamicType = (), Scope = NamespaceResourceScope>,
    {
        Api::default_namespaced(self.client(namespace))
    }

    /// Lists the objects in `namespace` that match the label selector `labels`.
    pub(crate) async fn list<K>(&self, namespace: &str, labels: &str) -> Result<Vec<K>>
    where
        K: Resource<DynamicType = (), Scope = NamespaceResourceScope>
            + Clone
            + std::fmt::Debug
            + DeserializeOwned,
    {
        let params = ListParams::default().labels(labels);
        Ok(self.api(namespace).list(&params).await?.items)
    }

    /// Whether RBAC allows the verb on one of Ashlar's resources. An empty namespace or name stands for all.
    pub(crate) async fn may(&self, verb: &str, resource: &str, namespace: &str, name: &str) -> Result<bool> {
        let attributes = read_only::ashlar_attributes(verb, resource, namespace, name);
        if self.is_read_only() {
            return Ok(read_only::review(&self.base, &self.user, attributes).await?);
        }
        Ok(is_allowed(&self.client("default"), attributes).await?)
    }
}
