//! Derives a client that acts as a ServiceAccount.

use http::{HeaderValue, Request};
use kube::{Client, client::Body};

pub const IMPERSONATE_USER: &str = "impersonate-user";

pub fn username(namespace: &str, account: &str) -> String {
    format!("system:serviceaccount:{namespace}:{account}")
}

/// Shares the connections of `client`. The API server adds the ServiceAccount's groups.
pub fn impersonate(client: &Client, namespace: &str, account: &str) -> Client {
    let client = client.clone();
    let user = username(namespace, account);

    let send = move |mut request: Request<Body>| {
        let client = client.clone();
        let header = HeaderValue::from_str(&user);
        async move {
            let user = header.map_err(|error| kube::Error::HttpError(error.into()))?;
            request.headers_mut().insert(IMPERSONATE_USER, user);
            client.send(request).await
        }
    };
    Client::new(tower::service_fn(send), namespace)
}
