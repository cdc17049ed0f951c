//! Requests that several commands share.

use std::time::{Duration, Instant};

use anyhow::{Context, anyhow};
use ashlar_api::{Reason, WORKSPACE_LABEL, Workspace, WorkspaceStatus, parse_duration};
use k8s_openapi::{
    NamespaceResourceScope,
    api::authentication::v1::{SelfSubjectReview, UserInfo},
    apimachinery::pkg::apis::meta::v1::Condition,
};
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{ListParams, ObjectMeta, PostParams},
    core::Request,
};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::value::RawValue;

use crate::ui::Printer;

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A wait that is longer than this is reported.
pub(super) const QUIET_WAIT: Duration = Duration::from_secs(2);
pub(super) const FIELD_MANAGER: &str = "kubectl-ashlar";

pub(super) fn parse_timeout(text: &str) -> Result<Duration, &'static str> {
    parse_duration(text).ok_or("expected a duration such as 30s or 5m")
}

pub(super) async fn workspace(client: &Client, name: &str) -> anyhow::Result<Workspace> {
    Api::default_namespaced(client.clone())
        .get(name)
        .await
        .map_err(api_error)
        .with_context(|| {
            format!(
                "Failed to read the Workspace in namespace {:?}",
                client.default_namespace()
            )
        })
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

/// The Workspaces that can be decoded.
pub(super) async fn workspaces(client: &Client, all_namespaces: bool) -> anyhow::Result<Vec<Workspace>> {
    let objects = list::<Workspace>(client, all_namespaces, &ListParams::default()).await?;
    Ok(objects.iter().filter_map(|object| decode(object)).collect())
}

pub(super) fn decode<T: DeserializeOwned>(object: &RawValue) -> Option<T> {
    serde_json::from_str(object.get()).ok()
}

pub(super) fn ready(status: &WorkspaceStatus) -> Option<&Condition> {
    status
        .conditions
        .iter()
        .find(|condition| condition.type_ == "Ready")
}

/// `Ready`, if it describes the current spec.
pub(super) fn current_ready(workspace: &Workspace) -> Option<&Condition> {
    ready(workspace.status.as_ref()?)
        .filter(|ready| ready.observed_generation == workspace.metadata.generation)
}

/// Whether the operator has yet to process the spec, or is working towards a plan.
pub(super) fn is_working(workspace: &Workspace) -> bool {
    current_ready(workspace).is_none_or(|ready| {
        matches!(
            Reason::parse(&ready.reason),
            Some(Reason::Progressing | Reason::Fetching | Reason::Planning)
        )
    })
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

/// The reason and message of `Ready`, if it describes the current spec.
pub(super) fn describe(workspace: &Workspace) -> String {
    match current_ready(workspace) {
        Some(ready) => format!("{}: {}", ready.reason, ready.message),
        None => "The operator has not processed the current spec yet.".to_owned(),
    }
}

pub(super) fn api_error(error: kube::Error) -> anyhow::Error {
    match error {
        kube::Error::Api(status) if status.code == 404 && status.details.is_none() => {
            anyhow!("the API server does not know this kind; install or upgrade Ashlar's CRDs")
        }
        kube::Error::Api(status) => anyhow!("{}", status.message),
        error => anyhow!(error).context("The request to the API server failed"),
    }
}

/// Like [`api_error`], but names the chart's role that grants a missing permission.
pub(super) fn needs_role(role: &str) -> impl Fn(kube::Error) -> anyhow::Error {
    move |error| match &error {
        kube::Error::Api(status) if status.code == 403 && status.message.contains(" cannot ") => {
            anyhow!(
                "{}. The ClusterRole ashlar-{role} grants this permission.",
                status.message
            )
        }
        _ => api_error(error),
    }
}

pub(super) async fn current_user(client: &Client) -> anyhow::Result<UserInfo> {
    let review: SelfSubjectReview = Api::all(client.clone())
        .create(&PostParams::default(), &SelfSubjectReview::default())
        .await
        .map_err(api_error)
        .context("Failed to determine your username (check `kubectl auth whoami`)")?;
    Ok(review
        .status
        .and_then(|status| status.user_info)
        .unwrap_or_default())
}

/// A generated name, and the label that lets the operator prune the object.
pub(super) fn metadata_for(workspace: &Workspace) -> ObjectMeta {
    let prefix = format!("{:.50}", workspace.name_any());
    ObjectMeta {
        generate_name: Some(format!("{}-", prefix.trim_end_matches(['.', '-']))),
        labels: workspace
            .uid()
            .map(|uid| [(WORKSPACE_LABEL.to_owned(), uid)].into()),
        ..ObjectMeta::default()
    }
}
