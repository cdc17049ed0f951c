//! Reads and updates objects of any of Ashlar's kinds.

use ashlar_controller_model::kubernetes::field_manager::post_params;
use kube::{
    Client, Resource, ResourceExt,
    api::{GetParams, ListParams},
    core::{ListMeta, Request},
};
use serde::{
    Deserialize, Serialize,
    de::{DeserializeOwned, IgnoredAny},
};
use serde_json::value::RawValue;

const PAGE_SIZE: u32 = 200;

#[derive(Deserialize)]
struct Page {
    #[serde(default)]
    metadata: ListMeta,
    items: Vec<Box<RawValue>>,
}

impl Page {
    fn decode<K: DeserializeOwned>(&self) -> impl Iterator<Item = K> {
        let items = self.items.iter();
        items.filter_map(|item| serde_json::from_str(item.get()).ok())
    }
}

async fn read_page<K: Resource<DynamicType = ()>>(
    client: &Client,
    namespace: Option<&str>,
    params: &ListParams,
) -> kube::Result<Page> {
    let request = Request::new(K::url_path(&(), namespace)).list(params);
    client.request(request.map_err(kube::Error::BuildRequest)?).await
}

/// Skips the objects that cannot be decoded, so that one of them does not hide the others.
pub async fn list<K>(client: &Client, namespace: Option<&str>) -> kube::Result<Vec<K>>
where
    K: Resource<DynamicType = ()> + DeserializeOwned,
{
    let page = read_page::<K>(client, namespace, &ListParams::default()).await?;
    Ok(page.decode().collect())
}

/// Lists a namespace page by page, without the cache, and retains what `select` returns for each decodable object.
pub async fn scan<K, T>(
    client: &Client,
    namespace: &str,
    label_selector: Option<&str>,
    select: impl Fn(K) -> Option<T>,
) -> kube::Result<Vec<T>>
where
    K: Resource<DynamicType = ()> + DeserializeOwned,
{
    let params = ListParams {
        label_selector: label_selector.map(str::to_owned),
        ..ListParams::default()
    };
    let decode = move |text: &str| serde_json::from_str::<K>(text).ok().and_then(&select);
    scan_text::<K, T>(client, namespace, params, decode).await
}

/// Like [`scan`], but passes the JSON of every object to `select`.
pub async fn scan_text<K: Resource<DynamicType = ()>, T>(
    client: &Client,
    namespace: &str,
    mut params: ListParams,
    select: impl Fn(&str) -> Option<T>,
) -> kube::Result<Vec<T>> {
    params.limit = Some(PAGE_SIZE);

    let mut selected = Vec::new();
    loop {
        let page = read_page::<K>(client, Some(namespace), &params).await?;
        selected.extend(page.items.iter().filter_map(|item| select(item.get())));

        params.continue_token = page.metadata.continue_.filter(|token| !token.is_empty());
        if params.continue_token.is_none() {
            return Ok(selected);
        }
    }
}

/// Returns `None` if the object does not exist or cannot be decoded.
pub async fn get<K>(client: &Client, namespace: &str, name: &str) -> kube::Result<Option<K>>
where
    K: Resource<DynamicType = ()> + DeserializeOwned,
{
    let text = get_text::<K>(client, namespace, name).await?;
    Ok(text.and_then(|text| serde_json::from_str(&text).ok()))
}

/// The JSON of an object, or `None` if it does not exist.
pub async fn get_text<K: Resource<DynamicType = ()>>(
    client: &Client,
    namespace: &str,
    name: &str,
) -> kube::Result<Option<String>> {
    let request = Request::new(K::url_path(&(), Some(namespace)))
        .get(name, &GetParams::default())
        .map_err(kube::Error::BuildRequest)?;
    match client.request_text(request).await {
        Err(kube::Error::Api(status)) if status.code == 404 => Ok(None),
        text => text.map(Some),
    }
}

/// Fails with a conflict if the object has changed since it was read.
pub async fn replace_status<K>(client: &Client, mut object: K) -> kube::Result<()>
where
    K: Resource<DynamicType = ()> + Serialize,
{
    object.meta_mut().managed_fields = None;
    let body = serde_json::to_vec(&object).map_err(kube::Error::SerdeError)?;
    let request = Request::new(K::url_path(&(), object.namespace().as_deref()))
        .replace_subresource("status", &object.name_any(), &post_params(), body)
        .map_err(kube::Error::BuildRequest)?;

    let _: IgnoredAny = client.request(request).await?;
    Ok(())
}
