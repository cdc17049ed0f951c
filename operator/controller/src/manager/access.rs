//! Finds out whether this replica can list and watch the objects that it serves, for the metric `ashlar_problem_seconds`.
//!
//! The watches themselves cannot show that. An open watch outlasts the loss of its permission, a request that hangs
//! reports no error, and a watch that has recovered reports nothing until an object changes. So each *scope*, which is a
//! watched namespace or the whole cluster, is probed with requests of its own.

use std::{sync::Arc, time::Duration};

use ashlar_api::{Notifier, Repository, Workspace};
use ashlar_controller_model::reporting::message::api_error;
use ashlar_controller_reconciler::{
    cluster::{
        requests::{api_errors::ignore_not_found, identity::Identity},
        watches::trigger::{Scope, scoped_api},
    },
    workspace::context::Context,
};
use ashlar_controller_telemetry::problems::Unwatched;
use kube::{
    Client, Resource,
    api::{ListParams, WatchParams},
    core::NamespaceResourceScope,
};

use super::http::Readiness;

const INTERVAL: Duration = Duration::from_secs(30);
const RETRY: Duration = Duration::from_secs(5);

/// Runs until it is dropped. The caller reports the Workspaces as unwatched, and that lasts until they have been listed.
pub(super) async fn report(context: Arc<Context>, readiness: Arc<Readiness>, scope: Scope) {
    readiness.wait_for(&scope).await;

    let mut had_access = true;
    loop {
        let failure = probe_scope(&context.client, &scope).await.err();
        if let Some((_, error)) = failure.as_ref().filter(|_| had_access) {
            tracing::warn!(
                error,
                namespace = scope.as_deref(),
                "failed to list or watch the operator's objects"
            );
        }
        had_access = failure.is_none();

        let unwatched = failure.map(|(unwatched, _)| unwatched);
        context.metrics().problems.set_unwatched(scope.clone(), unwatched);
        ashlar_clock::sleep(if had_access { INTERVAL } else { RETRY }).await;
    }
}

async fn probe_scope(client: &Client, scope: &Scope) -> Result<(), (Unwatched, String)> {
    let failed = |unwatched| move |error| (unwatched, api_error(&error));

    probe::<Workspace>(client, scope)
        .await
        .map_err(failed(Unwatched::Workspaces))?;

    // If an older installation lacks the CRD of these kinds, it has no such objects either.
    ignore_not_found(probe::<Repository>(client, scope).await).map_err(failed(Unwatched::Integrations))?;
    ignore_not_found(probe::<Notifier>(client, scope).await).map_err(failed(Unwatched::Integrations))
}

/// Lists at most one object, and opens a watch that it closes immediately. The client's timeout limits both requests.
async fn probe<K>(client: &Client, scope: &Scope) -> kube::Result<()>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + std::fmt::Debug,
{
    let api = scoped_api::<Identity<K>>(client, scope);
    let list = api.list(&ListParams::default().limit(1)).await?;

    let version = list.metadata.resource_version.unwrap_or_default();
    api.watch(&WatchParams::default(), &version).await.map(drop)
}
