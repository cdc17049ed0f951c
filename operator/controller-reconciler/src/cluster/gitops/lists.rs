//! Lists the objects of another tool's kind in all namespaces, and shares the results between reconciles.
//!
//! These objects can be large and contain secrets. Each is reduced to a few fields as its page arrives, and none is logged.

use std::{convert::Infallible, sync::Arc};

use ashlar_controller_model::reporting::message::api_error;
use jiff::{SignedDuration, Timestamp};
use kube::{
    Client,
    api::ListParams,
    core::{ListMeta, Request},
};
use quick_cache::sync::Cache;
use serde::Deserialize;
use serde_json::{Value, value::RawValue};
use tokio::sync::Mutex;

const PAGE_SIZE: u32 = 50;
const MAX_CACHED_LISTS: usize = 1024;
/// A list of all objects is reused for one second per this many objects, which bounds the load on the API server.
const OBJECTS_PER_SECOND: usize = 10;
const MAX_REUSE_SECONDS: i64 = 300;
/// In place of a name, this selects all objects.
const ALL: &str = "";

/// The list is empty if the kind does not exist, or if the operator may not read it. The error is a message for the status.
type Objects<T> = Result<Arc<[T]>, String>;

/// The latest result of a query, and when its first request was sent. The lock is held during the requests.
type Latest<T> = Mutex<Option<(Timestamp, Objects<T>)>>;

/// The shared lists of one kind. `T` is an object after it was reduced.
pub(super) struct Lists<T> {
    api_version: &'static str,
    plural: &'static str,
    decode: fn(&Value) -> T,
    /// By the name of the objects, or [`ALL`].
    latest: Cache<String, Arc<Latest<T>>>,
}

#[derive(Deserialize)]
struct Page {
    #[serde(default)]
    metadata: ListMeta,
    items: Vec<Box<RawValue>>,
}

impl<T> Lists<T> {
    pub(super) fn new(api_version: &'static str, plural: &'static str, decode: fn(&Value) -> T) -> Self {
        Self {
            api_version,
            plural,
            decode,
            latest: Cache::new(MAX_CACHED_LISTS),
        }
    }

    /// The objects with this name. A cached result is used only if it was requested at or after `since`.
    pub(super) async fn named(&self, client: &Client, name: &str, since: Timestamp) -> Objects<T> {
        self.get(client, name, |_| since).await
    }

    /// All objects. A cached result is used only if it was requested at or after `since`, and is within the reuse
    /// period for a list of its size.
    pub(super) async fn all(&self, client: &Client, since: Timestamp) -> Objects<T> {
        let now = ashlar_clock::now();
        let oldest = |count: usize| {
            let seconds = i64::try_from(count / OBJECTS_PER_SECOND).unwrap_or(i64::MAX);
            since.max(now - SignedDuration::from_secs(seconds.min(MAX_REUSE_SECONDS)))
        };
        self.get(client, ALL, oldest).await
    }

    /// Returns the cached result if it is recent enough, and otherwise lists again. `oldest` receives the number of
    /// cached objects, and returns the earliest request time that is still acceptable.
    async fn get(&self, client: &Client, name: &str, oldest: impl Fn(usize) -> Timestamp) -> Objects<T> {
        let create = || Ok::<_, Infallible>(Arc::new(Mutex::new(None)));
        let Ok(entry) = self.latest.get_or_insert_with(name, create);

        let mut latest = entry.lock().await;
        if let Some((started, objects)) = &*latest {
            let count = objects.as_ref().map_or(0, |list| list.len());
            if *started >= oldest(count) {
                return objects.clone();
            }
        }

        let started = ashlar_clock::now();
        let objects: Objects<T> = match self.list(client, name).await {
            Ok(list) => Ok(list.into()),
            Err(error) if is_unreadable(&error) => Ok(Vec::new().into()),
            Err(error) => Err(format!(
                "Failed to list {} in {}: {}.",
                self.plural,
                self.api_version,
                api_error(&error)
            )),
        };
        *latest = Some((started, objects.clone()));
        objects
    }

    async fn list(&self, client: &Client, name: &str) -> kube::Result<Vec<T>> {
        let requests = Request::new(format!("/apis/{}/{}", self.api_version, self.plural));
        let mut params = ListParams {
            field_selector: (name != ALL).then(|| format!("metadata.name={name}")),
            limit: Some(PAGE_SIZE),
            ..ListParams::default()
        };

        let mut objects = Vec::new();
        loop {
            let request = requests.list(&params).map_err(kube::Error::BuildRequest)?;
            // `Client::request` would log a response that it cannot decode.
            let text = client.request_text(request).await?;
            let page: Page = serde_json::from_str(&text).map_err(kube::Error::SerdeError)?;

            for item in &page.items {
                // Decoding fails if an object is nested too deeply. Skip that object, so that one tenant cannot make
                // the list fail for all others.
                if let Ok(object) = serde_json::from_str::<Value>(item.get()) {
                    objects.push((self.decode)(&object));
                }
            }

            params.continue_token = page.metadata.continue_.filter(|token| !token.is_empty());
            if params.continue_token.is_none() {
                return Ok(objects);
            }
        }
    }
}

/// Whether the installation lacks the kind or the permission, so that a retry would not help.
pub(super) fn is_unreadable(error: &kube::Error) -> bool {
    matches!(error, kube::Error::Api(status) if matches!(status.code, 403 | 404))
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use axum::{
        Router,
        http::{StatusCode, Uri},
    };
    use serde_json::json;

    use super::*;

    #[tokio::test]
    async fn a_long_list_is_read_in_pages_and_reused_unless_it_is_too_old() {
        let requests = Arc::new(AtomicUsize::new(0));
        let counter = requests.clone();
        let handler = move |uri: Uri| {
            counter.fetch_add(1, Ordering::Relaxed);
            let is_first = !uri.query().unwrap_or_default().contains("continue=next");
            let items = vec![json!({}); 1500];
            let page = json!({"metadata": {"continue": is_first.then_some("next")}, "items": items});
            std::future::ready(page.to_string())
        };
        let client = Client::new(Router::new().fallback(handler), "default");
        let lists = Lists::new("example.com/v1", "things", Value::is_object);
        let start = ashlar_clock::now();
        for (since, expected) in [(start, 2), (start, 2), (Timestamp::MAX, 4)] {
            assert_eq!(lists.all(&client, since).await.unwrap().len(), 3000);
            assert_eq!(requests.load(Ordering::Relaxed), expected);
        }
    }

    #[tokio::test]
    async fn a_denied_lookup_is_reused() {
        let requests = Arc::new(AtomicUsize::new(0));
        let counter = requests.clone();
        let handler = move || {
            counter.fetch_add(1, Ordering::Relaxed);
            let status = json!({"status": "Failure", "code": 403});
            std::future::ready((StatusCode::FORBIDDEN, status.to_string()))
        };
        let client = Client::new(Router::new().fallback(handler), "default");
        let lists = Lists::new("example.com/v1", "things", Value::is_object);
        let start = ashlar_clock::now();
        for (since, expected) in [(start, 1), (start, 1), (Timestamp::MAX, 2)] {
            assert!(lists.named(&client, "a", since).await.unwrap().is_empty());
            assert_eq!(requests.load(Ordering::Relaxed), expected);
        }
    }
}
