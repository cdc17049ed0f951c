//! A decoded request.

use std::collections::BTreeMap;

use http::Method;
use http::header::{ACCEPT, CONTENT_TYPE, HeaderName};
use http::request::Parts;
use serde_json::Value;

use super::{ApiPath, Failure};
use crate::http::decode_query;

const MERGE_PATCH: &str = "application/merge-patch+json";

/// A request that the server has received.
pub struct Request {
    /// The HTTP method.
    pub method: Method,
    /// The collection, object or subresource.
    pub path: ApiPath,
    /// The object, the patch or the options of a deletion. Null if the request has no body.
    pub body: Value,
    parameters: BTreeMap<String, String>,
    /// Whether the client asks for only the metadata.
    pub(super) is_for_metadata: bool,
}

impl Request {
    pub(super) fn decode(head: &Parts, body: &[u8]) -> Result<Self, Failure> {
        let path = ApiPath::from_url(head.uri.path());
        let path = path.ok_or_else(|| Failure::unsupported(404, "discovery"))?;

        let header = |name: HeaderName| {
            let value = head.headers.get(name).and_then(|value| value.to_str().ok());
            value.unwrap_or_default()
        };
        if head.method == Method::PATCH && header(CONTENT_TYPE) != MERGE_PATCH {
            return Err(Failure::unsupported(415, header(CONTENT_TYPE)));
        }

        let body = match body {
            [] => Value::Null,
            text => serde_json::from_slice(text).map_err(|error| Failure::new(400, error.to_string()))?,
        };
        Ok(Self {
            method: head.method.clone(),
            path,
            body,
            parameters: decode_query(head.uri.query().unwrap_or_default()).collect(),
            is_for_metadata: header(ACCEPT).contains("as=PartialObjectMetadata"),
        })
    }

    /// Whether the server checks the request and responds, but stores nothing.
    pub fn is_dry_run(&self) -> bool {
        let is_in_options = self.method == Method::DELETE && !self.body["dryRun"].is_null();
        is_in_options || !self.parameter("dryRun").is_empty()
    }

    /// A parameter of the query, or the empty string.
    pub(super) fn parameter(&self, name: &str) -> &str {
        self.parameters.get(name).map_or("", String::as_str)
    }
}
