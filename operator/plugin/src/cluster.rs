//! Requests to the API server that several commands share, and how long the commands wait for the operator.

use std::{
    sync::Once,
    time::{Duration, Instant},
};

use anyhow::Context;
use ashlar_api::{PullRequest, Workspace, parse_duration};
use ashlar_diag::Diags;
use k8s_openapi::NamespaceResourceScope;
use kube::{
    Client, Resource,
    api::{GetParams, ListParams},
    core::Request,
};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::value::RawValue;

use crate::{newer_fields, printer::Printer};

pub(crate) use ashlar_client::{
    error::{api_error, needs_role},
    user::current_user,
    workspace::{FIELD_MANAGER, current_ready, describe, is_working, ready},
};

pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// After waiting this long, a command prints that it is waiting.
pub(crate) const QUIET_WAIT: Duration = Duration::from_secs(2);
/// How long a command waits for the operator to process an edit, before it shows the earlier status instead.
pub(crate) const EDIT_TIMEOUT: Duration = Duration::from_secs(5);

/// The namespaces that a list covers.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Scope {
    /// The namespace of the context, or that of `--namespace`.
    Namespace,
    AllNamespaces,
}

impl Scope {
    /// The scope that the flag `--all-namespaces` selects.
    pub(crate) fn from_flag(all_namespaces: bool) -> Self {
        if all_namespaces {
            Self::AllNamespaces
        } else {
            Self::Namespace
        }
    }
}

/// Converts the diagnostics of the state store.
pub(crate) fn to_error(diags: Diags) -> anyhow::Error {
    anyhow::anyhow!("{diags}")
}

pub(crate) fn parse_timeout(text: &str) -> Result<Duration, &'static str> {
    parse_duration(text).ok_or("expected a duration such as 30s or 5m")
}

/// Fails if the Workspace does not exist.
pub(crate) async fn workspace(client: &Client, name: &str) -> anyhow::Result<Workspace> {
    let namespace = client.default_namespace();
    let request = Request::new(Workspace::url_path(&(), Some(namespace))).get(name, &GetParams::default())?;

    let response = client.request_text(request).await;
    response
        .and_then(|text| newer_fields::decode(&text).map_err(kube::Error::SerdeError))
        .map_err(api_error)
        .with_context(|| format!("Failed to read the Workspace in namespace {namespace:?}"))
}

/// Lists objects as JSON text, so that one that cannot be decoded does not hide the others.
pub(crate) async fn list<K>(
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

/// Lists the objects that can be decoded, and warns if there are others.
pub(crate) async fn list_decoded<K>(
    client: &Client,
    scope: Scope,
    params: &ListParams,
) -> anyhow::Result<Vec<K>>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + DeserializeOwned,
{
    let objects = list::<K>(client, scope, params).await?;
    Ok(objects
        .iter()
        .filter_map(|object| decode_or_warn(object))
        .collect())
}

/// The PullRequests with this number. One that cannot be decoded is an error, so that another is never taken for it.
pub(crate) async fn pull_requests(client: &Client, number: i64) -> anyhow::Result<Vec<PullRequest>> {
    with_number(
        &list::<PullRequest>(client, Scope::Namespace, &ListParams::default()).await?,
        number,
    )
}

fn with_number(objects: &[Box<RawValue>], number: i64) -> anyhow::Result<Vec<PullRequest>> {
    #[derive(Deserialize)]
    struct Object {
        spec: Spec,
    }
    #[derive(Deserialize)]
    struct Spec {
        number: i64,
    }

    let may_match =
        |object: &RawValue| decode::<Object>(object).is_none_or(|object| object.spec.number == number);
    let matching = objects.iter().filter(|object| may_match(object));
    matching
        .map(|object| {
            newer_fields::decode(object.get()).map_err(|error| api_error(kube::Error::SerdeError(error)))
        })
        .collect()
}

pub(crate) async fn workspaces(client: &Client, scope: Scope) -> anyhow::Result<Vec<Workspace>> {
    list_decoded(client, scope, &ListParams::default()).await
}

pub(crate) fn decode<T: DeserializeOwned>(object: &RawValue) -> Option<T> {
    serde_json::from_str(object.get()).ok()
}

/// Commands poll, so only the first failure is reported.
pub(crate) fn decode_or_warn<T: DeserializeOwned>(object: &RawValue) -> Option<T> {
    static WARNING: Once = Once::new();
    let warn = |error| {
        let reason = api_error(kube::Error::SerdeError(error));
        WARNING.call_once(|| Printer.note(&format!("Warning: the output is incomplete. {reason}.")));
    };
    newer_fields::decode(object.get()).map_err(warn).ok()
}

/// Returns the Workspace when it satisfies `is_done`, or at the timeout.
pub(crate) async fn wait_until(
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

#[cfg(test)]
mod tests {
    use serde_json::{json, value::to_raw_value};

    use super::*;

    #[test]
    fn a_pull_request_from_a_newer_operator_is_never_skipped() {
        let object = |repository: &str, number: i64, status| {
            let spec = json!({"repository": repository, "number": number});
            to_raw_value(&json!({"metadata": {}, "spec": spec, "status": status})).unwrap()
        };
        let objects = [
            object("a", 1, json!(null)),
            object("a", 2, json!(null)),
            object("b", 2, json!({"state": "Queued"})),
        ];

        assert_eq!(with_number(&objects, 1).unwrap().len(), 1);
        let error = with_number(&objects, 2).unwrap_err().to_string();
        assert!(error.contains("Update this program"), "{error}");
    }
}
