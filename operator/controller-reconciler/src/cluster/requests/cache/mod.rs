//! Answers reads from memory while a watch shows that the object has not changed.
//!
//! Watches deliver only names and resource versions. The content comes from the responses to this process's own
//! requests, including its writes. A replica therefore holds only the objects that it uses, and always reads what it
//! has written. A read goes to the API server unless the cached response is known to be current. So does every request
//! of an impersonated user.
//!
//! Reconciles read through this cache. They bypass it for a deletion, for the confirmation of an apply, and when they
//! read again to verify a problem that a cached read showed. Writes use the store's `request_client`, which retries a
//! conflict in the API server's quota accounting.
//!
//! The cache wraps a `kube::Client`, so callers use the ordinary API. `path` parses the URL of a request, and `table`
//! decides whether a stored response is current.

mod path;
mod table;

use std::sync::Arc;

use ashlar_controller_model::kubernetes::impersonation::IMPERSONATE_USER;
use bytes::Bytes;
use http::{Method, Request, Response, StatusCode, header::ACCEPT};
use kube::{Client, Resource, client::Body, runtime::watcher};
use parking_lot::Mutex;

use self::{
    path::ApiPath,
    table::{Access, Change, Lookup, Table, Ticket, WatchId},
};

const NOT_FOUND: &str = r#"{"kind":"Status","status":"Failure","reason":"NotFound","code":404}"#;

#[derive(Clone, Default)]
pub struct ApiCache(Arc<Mutex<Table>>);

/// Passes the events of one watch to the cache. Dropping it stops the caching of that kind.
pub struct CacheFeed {
    cache: ApiCache,
    watch: WatchId,
}

/// How a client uses the cache.
#[derive(Clone, Copy, PartialEq)]
enum Usage {
    AnswerAndUpdate,
    UpdateOnly,
}

impl ApiCache {
    /// A client that may answer reads from the cache. Other clients' changes appear after the delay of a watch.
    pub fn cached(&self, client: &Client) -> Client {
        self.wrap(client, Usage::AnswerAndUpdate)
    }

    /// A client that sends every request to the API server, and keeps the cache up to date with the responses.
    pub fn uncached(&self, client: &Client) -> Client {
        self.wrap(client, Usage::UpdateOnly)
    }

    /// Starts to cache the collection at `url`. `is_complete` is false if the watch has a selector. An object that such
    /// a watch does not report may still exist.
    pub fn feed(&self, url: &str, is_complete: bool) -> CacheFeed {
        let collection = ApiPath::parse(url).unwrap_or_default();
        CacheFeed {
            cache: self.clone(),
            watch: self.0.lock().register(&collection, is_complete),
        }
    }

    fn wrap(&self, client: &Client, usage: Usage) -> Client {
        let cache = self.clone();
        let inner = client.clone();
        let send = move |request| cache.clone().send(inner.clone(), request, usage);
        Client::new(tower::service_fn(send), client.default_namespace())
    }

    async fn send(
        self,
        client: Client,
        mut request: Request<Body>,
        usage: Usage,
    ) -> kube::Result<Response<Body>> {
        let Some(path) = cacheable_path(&request) else {
            return client.send(request).await;
        };

        let method = request.method().clone();
        let access = if method == Method::GET {
            Access::Read
        } else {
            Access::Write
        };
        if access == Access::Read && usage == Usage::AnswerAndUpdate {
            let lookup = self.0.lock().lookup(&path);
            match lookup {
                Lookup::Found(body) => return respond(StatusCode::OK, body.into()),
                Lookup::Absent => {
                    return respond(StatusCode::NOT_FOUND, NOT_FOUND.as_bytes().to_vec().into());
                }
                // Drop any request for only the metadata. The whole object also answers it, and can be cached.
                Lookup::Unknown if path.name.is_some() => {
                    request.headers_mut().remove(ACCEPT);
                }
                Lookup::Unknown | Lookup::NotWatched => {}
            }
        }

        // A response with only the metadata cannot be stored.
        let is_whole = request
            .headers()
            .get(ACCEPT)
            .is_none_or(|accept| accept == "application/json");
        let is_status = request.uri().path().ends_with("/status");

        let ticket = self.0.lock().begin(path, access);
        let response = client.send(request).await?;
        match ticket {
            // A 404 for the status does not show that the object is absent. An older CRD may lack that subresource.
            Some(_) if is_status && response.status() == StatusCode::NOT_FOUND => Ok(response),
            Some(ticket) if is_whole && method != Method::DELETE => self.record(ticket, response).await,
            _ => Ok(response),
        }
    }

    /// Stores a response in the cache, and returns it with its body intact.
    async fn record(&self, ticket: Ticket, response: Response<Body>) -> kube::Result<Response<Body>> {
        let (parts, body) = response.into_parts();
        let body = body.collect_bytes().await?;
        if parts.status.is_success() {
            // Copy the body, because it can be a slice of a much larger receive buffer that the cache would keep alive.
            self.0.lock().found(ticket, Bytes::copy_from_slice(&body));
        } else if parts.status == StatusCode::NOT_FOUND {
            self.0.lock().not_found(&ticket);
        }
        Ok(Response::from_parts(parts, body.into()))
    }
}

/// Returns `None` for an impersonated request, and for one with parameters that can change the response.
fn cacheable_path(request: &Request<Body>) -> Option<ApiPath> {
    let mut parameters = request.uri().query().unwrap_or_default().split('&');
    let is_plain = parameters.all(|parameter| parameter.is_empty() || parameter.starts_with("fieldManager="));
    if !is_plain || request.headers().contains_key(IMPERSONATE_USER) {
        return None;
    }
    ApiPath::parse(request.uri().path())
}

fn respond(status: StatusCode, body: Body) -> kube::Result<Response<Body>> {
    Response::builder()
        .status(status)
        .body(body)
        .map_err(kube::Error::HttpError)
}

impl CacheFeed {
    /// Passes a watch event to the cache. Call this before the event triggers a reconcile.
    pub fn observe<K: Resource>(&self, event: &watcher::Result<watcher::Event<K>>) {
        let change = match event {
            Ok(watcher::Event::Init) => Change::ListStarted,
            Ok(watcher::Event::InitApply(object) | watcher::Event::Apply(object)) => {
                Change::Stored(object.meta())
            }
            Ok(watcher::Event::InitDone) => Change::ListEnded,
            Ok(watcher::Event::Delete(object)) => Change::Deleted(object.meta()),
            Err(_) => Change::Failed,
        };
        self.cache.0.lock().observe(&self.watch, change);
    }
}

impl Drop for CacheFeed {
    fn drop(&mut self) {
        // The cache does not trust a watch until its list has ended, and this list never ends.
        self.cache.0.lock().observe(&self.watch, Change::ListStarted);
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::PlanPolicy;
    use kube::Api;

    use super::*;
    use ashlar_controller_model::kubernetes::field_manager::post_params;

    #[tokio::test]
    async fn a_missing_status_subresource_does_not_hide_its_object() {
        let not_found = || async { (StatusCode::NOT_FOUND, NOT_FOUND) };
        let (cache, server) = (ApiCache::default(), axum::Router::new().fallback(not_found));
        let api = Api::<PlanPolicy>::all(cache.uncached(&Client::new(server, "default")));
        let mut policy = PlanPolicy::new("p", Default::default());
        policy.metadata.resource_version = Some("1".to_owned());
        let feed = cache.feed(api.resource_url(), true);
        for event in [
            watcher::Event::InitApply(policy.clone()),
            watcher::Event::InitDone,
        ] {
            feed.observe(&Ok(event));
        }
        assert!(api.replace_status("p", &post_params(), &policy).await.is_err());
        let collection = ApiPath::parse(api.resource_url()).unwrap();
        assert_eq!(cache.0.lock().lookup(&collection), Lookup::Unknown);
    }
}
