//! Requests that several commands share.

use std::time::{Duration, Instant};

use anyhow::Context;
use ashlar_api::{Workspace, parse_duration};
pub(super) use ashlar_client::{
    error::{api_error, needs_role},
    user::current_user,
    workspace::{FIELD_MANAGER, current_ready, describe, is_working, read as workspace, ready},
};
use k8s_openapi::NamespaceResourceScope;
use kube::{Client, Resource, api::ListParams, core::Request};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::value::RawValue;

use crate::ui::Printer;

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A wait that is longer than this is reported.
pub(super) const QUIET_WAIT: Duration = Duration::from_secs(2);

pub(super) fn parse_timeout(text: &str) -> Result<Duration, &'static str> {
    parse_duration(text).ok_or("expected a duration such as 30s or 5m")
}

/// Lists objects as JSON text, so that one that cannot be decoded does not hide the others.
pub(super) async fn list<K>(
    client: &Client,
    all_namespaces: bool,
    params: &ListParams,
) -> anyhow::Result<Vec<Box<RawValue>>>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope>,
{
    #[derive(Deserialize)]
    struct List {
        items: Vec<Box<RawValue>>,
    }
    let namespace = (!all_namespaces).then(|| client.default_namespace());
    let request = Request::new(K::url_path(&(), namespace)).list(params)?;
    let text = client.request_text(request).await.map_err(api_error);
    let list: List =
        serde_json::from_str(&text.with_context(|| format!("Failed to list {}", K::plural(&())))?)?;
    Ok(list.items)
}

/// Lists the objects that can be decoded.
pub(super) async fn list_decoded<K>(
    client: &Client,
    all_namespaces: bool,
    params: &ListParams,
) -> anyhow::Result<Vec<K>>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + DeserializeOwned,
{
    let objects = list::<K>(client, all_namespaces, params).await?;
    Ok(objects.iter().filter_map(|object| decode(object)).collect())
}

pub(super) async fn workspaces(client: &Client, all_namespaces: bool) -> anyhow::Result<Vec<Workspace>> {
    list_decoded(client, all_namespaces, &ListParams::default()).await
}

pub(super) fn decode<T: DeserializeOwned>(object: &RawValue) -> Option<T> {
    serde_json::from_str(object.get()).ok()
}

/// Returns the Workspace when it satisfies `is_done`, or at the timeout.
pub(super) async fn wait_until(
    client: &Client,
    name: &str,
    timeout: Duration,
    printer: &Printer,
    is_done: impl Fn(&Workspace) -> bool,
) -> anyhow::Result<Workspace> {
    let (start, mut is_reported) = (Instant::now(), false);
    loop {
        let workspace = workspace(client, name).await?;
        if is_done(&workspace) || start.elapsed() >= timeout {
            return Ok(workspace);
        }
        if !is_reported && start.elapsed() >= QUIET_WAIT {
            printer.note(&format!("Waiting for the operator to process Workspace {name}."));
            is_reported = true;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
