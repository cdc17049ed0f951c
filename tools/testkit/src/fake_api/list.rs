//! Answers a request for a collection.

use serde_json::{Value, json};

use super::selector::Selector;
use super::store::Store;
use super::{ApiPath, Failure, Request};

/// Returns one page. Unlike the real server's, a later page shows the changes since the first.
pub(super) fn list(store: &Store, request: &Request) -> Result<Value, Failure> {
    if request.parameter("watch") == "true" {
        return Err(Failure::unsupported(405, "watches"));
    }

    let labels = Selector::parse(request.parameter("labelSelector"));
    let fields = Selector::parse(request.parameter("fieldSelector"));
    let previous = decode_token(request.parameter("continue"));
    let mut selected = store
        .list(&request.path)
        .filter(|(path, _)| **path > previous)
        .filter(|(_, object)| labels.matches_labels(object) && fields.matches_fields(object));

    let limit = match request.parameter("limit").parse() {
        Ok(0) | Err(_) => usize::MAX,
        Ok(limit) => limit,
    };
    let page: Vec<_> = selected.by_ref().take(limit).collect();

    let mut metadata = json!({"resourceVersion": store.version()});
    if let (Some((last, _)), Some(_)) = (page.last(), selected.next()) {
        metadata["continue"] = json!(encode_token(last));
    }

    let items = page.into_iter().map(|(_, object)| match request.is_for_metadata {
        true => metadata_only(object),
        false => object.clone(),
    });
    Ok(json!({"metadata": metadata, "items": Vec::from_iter(items)}))
}

pub(super) fn metadata_only(object: &Value) -> Value {
    json!({"apiVersion": "meta.k8s.io/v1", "kind": "PartialObjectMetadata", "metadata": object["metadata"]})
}

/// A continuation token is the path of the last object on the previous page.
fn encode_token(last: &ApiPath) -> String {
    let object = format!("{}/{}", last.resource, last.name.as_deref().unwrap_or_default());
    match &last.namespace {
        Some(namespace) => format!("namespaces/{namespace}/{object}"),
        None => object,
    }
}

/// The empty token precedes every path.
fn decode_token(token: &str) -> ApiPath {
    ApiPath::parse(token)
}
