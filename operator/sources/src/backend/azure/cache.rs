//! Reuses the responses of Entra ID and Resource Manager. A subscription has a small quota of management requests,
//! which the `azurerm` provider needs too.

use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_net::address::Address;
use bytes::Bytes;
use http::{HeaderValue, header};
use parking_lot::Mutex;
use serde_json::Value;

use crate::{backend::connection::Connection, error::Result, http::Request};

const MAX_AGE: Duration = Duration::from_secs(30 * 60);

/// Identifies a request. It includes the credentials, so other credentials never receive a cached response.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    url: String,
    authorization: Option<HeaderValue>,
    body: Bytes,
}

struct CachedResponse {
    document: Value,
    expiry: Instant,
}

/// The successful responses of one client. Clones share them.
#[derive(Clone, Default)]
pub(in crate::backend) struct ResponseCache(Arc<Mutex<BTreeMap<Key, CachedResponse>>>);

impl ResponseCache {
    pub(super) fn clear(&self) {
        self.0.lock().clear();
    }

    fn get(&self, key: &Key) -> Option<Value> {
        let mut responses = self.0.lock();
        let now = Instant::now();
        responses.retain(|_, response| now < response.expiry);
        responses.get(key).map(|response| response.document.clone())
    }

    fn insert(&self, key: Key, document: Value) {
        let expiry = Instant::now() + max_age(&document);
        self.0.lock().insert(key, CachedResponse { document, expiry });
    }
}

pub(super) struct CachedConnection<'a> {
    pub(super) connection: &'a Connection,
    pub(super) cache: &'a ResponseCache,
}

impl CachedConnection<'_> {
    /// Like [`Connection::json`].
    pub(super) async fn json(&self, address: &Address, request: Request, advice: &str) -> Result<Value> {
        let key = Key {
            url: address.with_userinfo(),
            authorization: request.headers.get(header::AUTHORIZATION).cloned(),
            body: request.body.clone(),
        };
        if let Some(document) = self.cache.get(&key) {
            return Ok(document);
        }

        let document = self.connection.json(address, request, advice).await?;
        self.cache.insert(key, document.clone());
        Ok(document)
    }
}

/// How long a response is reused. For a token, that is at most half of its `expires_in`, which can be a number or a string.
fn max_age(document: &Value) -> Duration {
    let lifetime = &document["expires_in"];
    let seconds = lifetime.as_u64().or_else(|| lifetime.as_str()?.parse().ok());
    seconds.map_or(MAX_AGE, |seconds| MAX_AGE.min(Duration::from_secs(seconds / 2)))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_token_is_renewed_before_it_expires() {
        for (lifetime, expected) in [
            (json!(600), 300),
            (json!("600"), 300),
            (json!(u64::MAX), 1800),
            (Value::Null, 1800),
        ] {
            assert_eq!(max_age(&json!({"expires_in": lifetime})).as_secs(), expected);
        }
    }
}
