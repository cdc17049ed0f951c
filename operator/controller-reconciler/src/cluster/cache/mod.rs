//! Answers reads from memory while a watch shows that the object has not changed.
//!
//! Watches deliver only names and resource versions. The content comes from this process's own requests, including its writes,
//! so a replica holds only the objects that it uses, and always reads what it has written. A read that the cache cannot vouch
//! for goes to the API server, as does every request of an impersonated user.

mod path;
mod table;

use std::sync::Arc;

use ashlar_controller_model::impersonation::IMPERSONATE_USER;
use bytes::Bytes;
use http::{Method, Request, Response, StatusCode, header::ACCEPT};
use kube::{Client, Resource, client::Body, runtime::watcher};
use parking_lot::Mutex;

use self::{
    path::ApiPath,
    table::{Change, Lookup, Table, Ticket, WatchId},
};

const NOT_FOUND: &str = r#"{"kind":"Status","status":"Failure","reason":"NotFound","code":404}"#;

#[derive(Clone, Default)]
pub struct ApiCache(Arc<Mutex<Table>>);

/// Passes the events of one watch to the cache. Dropping it stops the caching of that kind.
pub struct CacheFeed {
    cache: ApiCache,
    watch: WatchId,
}

impl ApiCache {
    /// A client that may answer reads from the cache. Other clients' changes appear after the delay of a watch.
    pub fn cached(&self, client: &Client) -> Client {
        self.wrap(client, true)
    }

    /// A client that sends every request to the API server, and keeps the cache up to date with the responses.
    pub fn uncached(&self, client: &Client) -> Client {
        self.wrap(client, false)
    }

    /// Starts to cache the collection at `url`. Without `is_complete`, the watch has a selector and cannot show absence.
    pub fn feed(&self, url: &str, is_complete: bool) -> CacheFeed {
        CacheFeed {
            cache: self.clone(),
            watch: self
                .0
                .lock()
                .register(&ApiPath::parse(url).unwrap_or_default(), is_complete),
        }
    }

    fn wrap(&self, client: &Client, may_answer: bool) -> Client {
        let (cache, inner) = (self.clone(), client.clone());
        let send = move |request| cache.clone().send(inner.clone(), request, may_answer);
        Client::new(tower::service_fn(send), client.default_namespace())
    }

    async fn send(
        self,
        client: Client,
        mut request: Request<Body>,
        may_answer: bool,
    ) -> kube::Result<Response<Body>> {
        let Some(path) = cacheable_path(&request) else {
            return client.send(request).await;
        };
        let method = request.method().clone();
        let is_read = method == Method::GET;
        if is_read && may_answer {
            let lookup = self.0.lock().lookup(&path);
            match lookup {
                Lookup::Found(body) => return respond(StatusCode::OK, body.into()),
                Lookup::Absent => {
                    return respond(StatusCode::NOT_FOUND, NOT_FOUND.as_bytes().to_vec().into());
                }
                // The whole object also answers a request for its metadata.
                Lookup::Unknown if path.name.is_some() => drop(request.headers_mut().remove(ACCEPT)),
                Lookup::Unknown | Lookup::NotWatched => {}
            }
        }
        let is_whole = request
            .headers()
            .get(ACCEPT)
            .is_none_or(|accept| accept == "application/json");
        let is_status = request.uri().path().ends_with("/status");
        let ticket = self.0.lock().begin(path, is_read);
        let response = client.send(request).await?;
        match ticket {
            // The object may exist, with an older CRD that has no status subresource.
            Some(_) if is_status && response.status() == StatusCode::NOT_FOUND => Ok(response),
            Some(ticket) if is_whole && method != Method::DELETE => self.record(ticket, response).await,
            _ => Ok(response),
        }
    }

    async fn record(&self, ticket: Ticket, response: Response<Body>) -> kube::Result<Response<Body>> {
        let (parts, body) = response.into_parts();
        let body = body.collect_bytes().await?;
        if parts.status.is_success() {
            // The response can be a slice of a much larger receive buffer.
            self.0.lock().found(ticket, Bytes::copy_from_slice(&body));
        } else if parts.status == StatusCode::NOT_FOUND {
            self.0.lock().not_found(&ticket);
        }
        Ok(Response::from_parts(parts, body.into()))
    }
}

fn cacheable_path(request: &Request<Body>) -> Option<ApiPath> {
    let mut parameters = request.uri().query().unwrap_or_default().split('&');
    let is_plain = parameters.all(|parameter| parameter.is_empty() || parameter.starts_with("fieldManager="));
    ApiPath::parse(request.uri().path())
        .filter(|_| is_plain && !request.headers().contains_key(IMPERSONATE_USER))
}

fn respond(status: StatusCode, body: Body) -> kube::Result<Response<Body>> {
    Response::builder()
        .status(status)
        .body(body)
        .map_err(kube::Error::HttpError)
}

impl CacheFeed {
    /// Call this before the event triggers a reconcile.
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
        self.cache.0.lock().observe(&self.watch, Change::ListStarted);
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::PlanPolicy;
    use kube::Api;

    use super::*;
    use ashlar_controller_model::field_manager::post_params;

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
