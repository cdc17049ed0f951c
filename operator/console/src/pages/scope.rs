//! Finds the namespaces in which a user may list Workspaces. Kubernetes has no request for that.
//!
//! If the user has selected no namespace, a list covers the namespaces in `--namespaces`. Without that flag, it covers
//! the whole cluster. If the user may not list Workspaces cluster-wide, the console tries each namespace that it knows
//! of: the namespaces that the browser has opened before, the kubeconfig's default, and any that the user can list.
//!
//! A *fleet* is the watch that supplies the rows of one namespace, or of the whole cluster.

use std::collections::BTreeSet;

use ashlar_client::workspace::is_valid_name;
use axum::http::HeaderMap;
use futures::{StreamExt, TryStreamExt, stream};
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, ResourceExt, api::ListParams};

use super::state::{Console, check_name};
use crate::{
    auth::find_cookie,
    cluster::{access::Access, fleet::Fleet},
    model::{activity::RunSummary, summary::Summary},
    problem::{Problem, Result},
};

/// The cookie that lists the namespaces which this browser has opened. It is only a hint, because access to each
/// namespace is checked again.
const COOKIE: &str = "ashlar-namespaces";
const MAX_REMEMBERED: usize = 20;
const MAX_CANDIDATES: u32 = 100;
const CONCURRENT_REVIEWS: usize = 10;

/// The namespaces that a list covers, each with the watch of its Workspaces.
pub(super) struct Scope {
    pub(super) fleets: Vec<Fleet<Summary>>,
    /// The namespace of each fleet, which is empty for the whole cluster.
    pub(super) namespaces: Vec<String>,
    /// The namespaces that were found. Set only if the search was incomplete, so that the user may have access to others too.
    pub(super) found: Option<Vec<String>>,
}

impl Scope {
    fn of(fleet: Fleet<Summary>, namespace: &str) -> Self {
        Self {
            fleets: vec![fleet],
            namespaces: vec![namespace.to_owned()],
            found: None,
        }
    }
}

/// The Workspaces of `namespace`, or if it is empty, of every namespace that is known and readable.
pub(super) async fn open(
    console: &Console,
    access: &Access,
    headers: &HeaderMap,
    namespace: &str,
) -> Result<Scope> {
    if !namespace.is_empty() {
        check_name(namespace)?;
        let fleet = console.fleets.open(access, namespace).await?.ok_or_else(|| {
            Problem::forbidden(format!(
                "You may not list Workspaces in namespace {namespace}. The ClusterRole ashlar-viewer grants this permission."
            ))
        })?;
        return Ok(Scope::of(fleet, namespace));
    }

    let mut candidates: BTreeSet<_> = console.namespaces.iter().cloned().collect();
    let mut is_complete = true;
    if candidates.is_empty() {
        if let Some(fleet) = console.fleets.open(access, "").await? {
            return Ok(Scope::of(fleet, namespace));
        }

        // The user may not list Workspaces in all namespaces, so each known one is tried.
        candidates.extend(remembered(headers).map(str::to_owned));
        candidates.extend(console.default_namespace.clone());
        let api = Api::<Namespace>::all(access.client(""));
        match api
            .list_metadata(&ListParams::default().limit(MAX_CANDIDATES))
            .await
        {
            Ok(list) => {
                is_complete = list.metadata.continue_.as_ref().is_none_or(String::is_empty);
                candidates.extend(list.iter().map(ResourceExt::name_any));
            }
            Err(_) => is_complete = false,
        }
    }

    let opened = stream::iter(candidates).map(|namespace| async move {
        let fleet = console.fleets.open(access, &namespace).await?;
        Ok::<_, Problem>(fleet.map(|fleet| (namespace, fleet)))
    });
    let opened: Vec<_> = opened.buffered(CONCURRENT_REVIEWS).try_collect().await?;
    let (found, fleets): (Vec<_>, _) = opened.into_iter().flatten().unzip();
    Ok(Scope {
        fleets,
        namespaces: found.clone(),
        found: (!is_complete).then_some(found),
    })
}

/// The Runs of each of a scope's namespaces, if the user may list them.
pub(super) async fn open_runs(
    console: &Console,
    access: &Access,
    namespaces: Vec<String>,
) -> Result<Vec<Option<Fleet<RunSummary>>>> {
    let opened =
        stream::iter(namespaces).map(|namespace| async move { console.runs.open(access, &namespace).await });
    opened.buffered(CONCURRENT_REVIEWS).try_collect().await
}

fn remembered(headers: &HeaderMap) -> impl Iterator<Item = &str> {
    let names = find_cookie(headers, COOKIE).unwrap_or_default().split('_');
    names.filter(|name| is_valid_name(name)).take(MAX_REMEMBERED)
}

/// The header that adds `namespace` to the cookie, or `None` if it is empty or already there. The caller must have
/// validated the name.
pub(super) fn remember(headers: &HeaderMap, namespace: &str) -> Option<[(&'static str, String); 1]> {
    if namespace.is_empty() || remembered(headers).any(|name| name == namespace) {
        return None;
    }

    let mut names = vec![namespace];
    names.extend(remembered(headers));
    let cookie = format!(
        "{COOKIE}={}; Path=/; HttpOnly; SameSite=Lax; Max-Age=31536000",
        names.join("_")
    );
    Some([("set-cookie", cookie)])
}
