//! Requests to the API server that several commands share, and how long the commands wait for the operator.

use std::time::{Duration, Instant};

use anyhow::Context;
use ashlar_api::{Workspace, parse_duration};
pub(super) use ashlar_client::{
    error::{api_error, needs_role},
    user::current_user,
    workspace::{FIELD_MANAGER, current_ready, describe, is_working, read as workspace, ready},
};
use ashlar_diag::Diags;
use k8s_openapi::NamespaceResourceScope;
use kube::{Client, Resource, api::ListParams, core::Request};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::value::RawValue;

use crate::ui::Printer;

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// After waiting this long, a command prints that it is waiting.
pub(super) const QUIET_WAIT: Duration = Duration::from_secs(2);
/// How long a command waits for the operator to process an edit, before it shows the earlier status instead.
pub(super) const EDIT_TIMEOUT: Duration = Duration::from_secs(5);

/// The namespaces that a list covers.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Scope {
    /// The namespace of the context, or that of `--namespace`.
    Namespace,
    AllNamespaces,
}

impl Scope {
    /// The scope that the flag `--all-namespaces` selects.
    pub(super) fn from_flag(all_namespaces: bool) -> Self {
        if all_namespaces {
            Self::AllNamespaces
        } else {
            Self::Namespace
        }
    }
}

/// Converts the diagnostics of the state store.
pub(super) fn to_error(diags: Diags) -> anyhow::Error {
    anyhow::anyhow!("{diags}")
}

pub(super) fn parse_timeout(text: &str) -> Result<Duration, &'static str> {
    parse_duration(text).ok_or("expected a duration such as 30s or 5m")
}

/// Lists objects as JSON text, so that one that cannot be decoded does not hide the others.
pub(super) async fn list<K>(
    client: &Client,
    scope: Scope,
    params: &ListParams,
) -> anyhow::Result<Vec<Box<RawValue>>>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope>,
{
    #[derive(Deserialize)]
    struct List {
        items: Vec<Box<RawValue>>,
    }

    let namespace = (scope == Scope::Namespace).then(|| client.default_namespace());
    let request = Request::new(K::url_path(&(), namespace)).list(params)?;
    let response = client.request_text(request).await.map_err(api_error);
    let text = response.with_context(|| format!("Failed to list {}", K::plural(&())))?;

    let list: List = serde_json::from_str(&text)?;
    Ok(list.items)
}

/// Lists the objects that can be decoded.
pub(super) async fn list_decoded<K>(
    client: &Client,
    scope: Scope,
    params: &ListParams,
) -> anyhow::Result<Vec<K>>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + DeserializeOwned,
{
    let objects = list::<K>(client, scope, params).await?;
    Ok(objects.iter().filter_map(|object| decode(object)).collect())
}

pub(super) async fn workspaces(client: &Client, scope: Scope) -> anyhow::Result<Vec<Workspace>> {
    list_decoded(client, scope, &ListParams::default()).await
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
    let start = Instant::now();
    let mut is_reported = false;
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
