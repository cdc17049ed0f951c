//! Cleans up the Jobs of deleted Workspaces, and the reusable Jobs that have lost their Pod. No reconcile does so, because
//! they belong to no Workspace.
//!
//! Each Job communicates with the operator through a Secret that names its Workspace. A periodic *sweep* lists those
//! Secrets to find the Jobs.

use std::{sync::Arc, time::Duration};

use ashlar_controller_model::{
    reporting::message::api_error,
    run::job::{SECRET_TYPE, WORKSPACE_NAME},
};
use ashlar_controller_reconciler::workspace::context::Context;
use ashlar_controller_runs::executor::job::JobExecutor;
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, ResourceExt, api::ListParams, core::PartialObjectMeta};

const INTERVAL: Duration = Duration::from_secs(300);

/// Runs until it is dropped. The first sweep covers the Workspaces that were deleted while the operator was not running.
pub(in crate::manager) async fn sweep(context: Arc<Context>, jobs: Arc<JobExecutor>, api: Api<Secret>) {
    let params = ListParams::default()
        .fields(&format!("type={SECRET_TYPE}"))
        .match_any();
    loop {
        match api.list_metadata(&params).await {
            Ok(secrets) => {
                for secret in secrets {
                    discard_if_orphaned(&context, &secret).await;
                }
            }
            Err(error) => tracing::warn!(error = api_error(&error), "failed to list the Secrets of Jobs"),
        }
        if let Err(error) = jobs.sweep_reusable_jobs(&api).await {
            tracing::warn!(error = api_error(&error), "failed to clean up the reusable Jobs");
        }
        ashlar_clock::sleep(INTERVAL).await;
    }
}

async fn discard_if_orphaned(context: &Context, secret: &PartialObjectMeta<Secret>) {
    if let Some(namespace) = secret.namespace()
        && let Some(name) = secret.annotations().get(WORKSPACE_NAME)
        && context.ownership.owns(&namespace, name)
    {
        context
            .executor
            .discard_orphaned_job(&namespace, name, None)
            .await;
    }
}
