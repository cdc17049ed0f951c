//! Lists the metadata of Secrets. Tenants can write those Secrets, so only the fields that the store needs are decoded.

use std::collections::BTreeMap;

use ::kube::{
    Client, Error, Resource,
    api::{ListParams, ObjectMeta},
    core::Request,
};
use k8s_openapi::api::core::v1::Secret;
use serde::Deserialize;

use super::request::{StoreResult, Verb, with_retries};

#[derive(Deserialize)]
struct List {
    items: Option<Vec<Item>>,
}

#[derive(Deserialize)]
struct Item {
    metadata: Metadata,
}

/// The decoded part of a Secret's metadata. It omits `managedFields`, with which the author of one Secret could make the
/// whole list fail to decode.
#[derive(Deserialize)]
struct Metadata {
    name: Option<String>,
    namespace: Option<String>,
    labels: Option<BTreeMap<String, String>>,
    annotations: Option<BTreeMap<String, String>>,
}

/// The names, namespaces, labels and annotations of the Secrets in one namespace, or in all.
pub(crate) async fn list_once(
    client: &Client,
    namespace: Option<&str>,
    params: &ListParams,
) -> Result<Vec<ObjectMeta>, Error> {
    let request = Request::new(Secret::url_path(&(), namespace))
        .list_metadata(params)
        .map_err(Error::BuildRequest)?;
    let list: List = client.request(request).await?;

    let items = list.items.unwrap_or_default();
    let secrets = items.into_iter().map(|Item { metadata }| ObjectMeta {
        name: metadata.name,
        namespace: metadata.namespace,
        labels: metadata.labels,
        annotations: metadata.annotations,
        ..ObjectMeta::default()
    });
    Ok(secrets.collect())
}

/// Like [`list_once`], for a label selector and with retries.
pub(crate) async fn list(client: &Client, namespace: &str, selector: &str) -> StoreResult<Vec<ObjectMeta>> {
    let params = ListParams::default().labels(selector);
    let object = format!("Secrets in {namespace}");
    with_retries(Verb::List, &object, || {
        list_once(client, Some(namespace), &params)
    })
    .await
}

pub(crate) fn label<'a>(object: &'a ObjectMeta, key: &str) -> Option<&'a str> {
    object.labels.as_ref()?.get(key).map(String::as_str)
}

pub(crate) fn annotation<'a>(object: &'a ObjectMeta, key: &str) -> Option<&'a str> {
    object.annotations.as_ref()?.get(key).map(String::as_str)
}

#[cfg(test)]
mod tests {
    use std::{convert::Infallible, future::ready};

    use ::kube::client::Body;

    use super::*;

    #[tokio::test]
    async fn deeply_nested_managed_fields_do_not_break_the_list() {
        let fields = r#"{"f:a":"#.repeat(500) + "{}" + &"}".repeat(500);
        let odd =
            format!(r#"{{"metadata": {{"name": "odd", "managedFields": [{{"fieldsV1": {fields}}}]}}}}"#);
        let body = format!(r#"{{"items": [{odd}, {{"metadata": {{"name": "plain"}}}}]}}"#);
        let server = tower::service_fn(move |_: http::Request<Body>| {
            ready(Ok::<_, Infallible>(http::Response::new(Body::from(
                body.clone().into_bytes(),
            ))))
        });
        let secrets = list(&Client::new(server, "team"), "team", "tfstate=true")
            .await
            .unwrap();
        let names = Vec::from_iter(secrets.into_iter().filter_map(|secret| secret.name));
        assert_eq!(names, ["odd", "plain"]);
    }
}
