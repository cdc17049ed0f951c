//! The task of a PlanRequest: accepts it, plans it, and deletes it when it expires.

use std::time::Duration;

use ashlar_api::{PULL_REQUEST_LABEL, Plan, PlanRequest, PlanRequestPhase, PlanRequestStatus};
use ashlar_controller_model::reporting::message::api_error;
use ashlar_controller_reconciler::cluster::requests::{
    api_errors::ignore_not_found, custom, identity::Identity,
};
use futures::{FutureExt, future::BoxFuture};
use jiff::Timestamp;
use kube::{
    ResourceExt,
    api::{DeleteParams, ListParams, Preconditions},
};

use super::{
    intake,
    planning::Planning,
    status::{expiry, save, status},
};
use crate::task::Task;

/// How long a rejected request remains, so that its client can read the cause.
const REJECTED_LIFETIME: Duration = Duration::from_secs(30);

pub fn serve(task: Task) -> BoxFuture<'static, ()> {
    async move {
        let mut planning = Planning::new(&task);
        let result = tokio::select! {
            () = task.stopped() => Ok(()),
            result = work(&task, &mut planning) => result,
        };
        planning.end().await;

        if let Err(error) = result.and(delete_diffs_if_gone(&task).await) {
            tracing::warn!(
                error = api_error(&error),
                "failed to process the PlanRequest; retrying"
            );
        }
    }
    .boxed()
}

/// Returns once it has deleted the request.
async fn work(task: &Task, planning: &mut Planning<'_>) -> kube::Result<()> {
    let Some(Accepted {
        expires_at,
        workspace,
        bytes,
    }) = accept(task).await?
    else {
        return Ok(());
    };

    let expired = ashlar_clock::sleep(remaining(expires_at));
    let plan = async {
        if let Some(workspace) = workspace {
            planning.run(workspace, expires_at, bytes).await?;
        }
        std::future::pending::<kube::Result<()>>().await
    };
    tokio::select! {
        biased;
        () = expired => {}
        result = plan => result?,
    }

    let params = DeleteParams::default().preconditions(Preconditions {
        uid: Some(task.uid.clone()),
        resource_version: None,
    });
    ignore_not_found(
        task.api::<Identity<PlanRequest>>()
            .delete(&task.name, &params)
            .await,
    )
}

fn remaining(time: Timestamp) -> Duration {
    time.duration_since(ashlar_clock::now())
        .try_into()
        .unwrap_or_default()
}

/// What remains to be done for a request.
struct Accepted {
    expires_at: Timestamp,
    /// The name of the Workspace, if this task has yet to plan it.
    workspace: Option<String>,
    /// The size of the request.
    bytes: usize,
}

/// Accepts or rejects the request, unless an earlier task has done so. Returns `None` if it is gone.
async fn accept(task: &Task) -> kube::Result<Option<Accepted>> {
    // Limits the number of large objects in memory.
    let _permit = task.services.previews.comparisons.admit(&task.namespace).await;
    let text = custom::get_text::<PlanRequest>(&task.context().client, &task.namespace, &task.name).await?;
    let bytes = text.as_ref().map_or(0, |text| text.len());
    let request = match text.map(|text| serde_json::from_str::<PlanRequest>(&text)) {
        Some(Ok(request)) if request.metadata.uid.as_ref() == Some(&task.uid) => request,
        Some(Err(_)) => {
            let message =
                "The operator cannot decode the request. Check its manifest, or update the operator.";
            return reject(task, message.to_owned()).await.map(Some);
        }
        _ => return Ok(None),
    };

    let mut accepted = Accepted {
        expires_at: expiry(&request),
        workspace: None,
        bytes,
    };
    let is_claimed = request
        .status
        .as_ref()
        .is_some_and(|status| status.shard != task.services.label_selector);
    if is_claimed || intake::is_for_other_shard(task, &request).await? {
        return Ok(Some(accepted));
    }

    match request.status.as_ref().map(|status| status.phase) {
        Some(PlanRequestPhase::Finished) => return Ok(Some(accepted)),
        Some(PlanRequestPhase::Rejected) => {
            accepted.expires_at = ashlar_clock::now() + REJECTED_LIFETIME;
            return Ok(Some(accepted));
        }
        Some(PlanRequestPhase::Accepted) => {}
        None => {
            if let Some(message) = intake::rejection(task, &request).await? {
                return reject(task, message).await.map(Some);
            }
            let spec = &request.spec;
            tracing::info!(
                requester = spec.requester,
                workspace = spec.workspace,
                "accepted a PlanRequest"
            );
            // A new Workspace belongs to no shard yet, so the first operator to write the status plans it.
            let status = status(task, PlanRequestPhase::Accepted, accepted.expires_at);
            save(task, &status, request.metadata.resource_version.as_deref()).await?;
        }
    }

    accepted.workspace = request.spec.workspace.filter(|_| request.spec.report.is_none());
    Ok(Some(accepted))
}

async fn reject(task: &Task, message: String) -> kube::Result<Accepted> {
    let expires_at = ashlar_clock::now() + REJECTED_LIFETIME;
    let status = PlanRequestStatus {
        message: Some(message),
        ..status(task, PlanRequestPhase::Rejected, expires_at)
    };
    save(task, &status, None).await?;
    Ok(Accepted {
        expires_at,
        workspace: None,
        bytes: 0,
    })
}

/// The garbage collector would delete the diffs too, but only after a delay, and not for an orphaning deletion.
async fn delete_diffs_if_gone(task: &Task) -> kube::Result<()> {
    let current = task.api::<PlanRequest>().get_metadata_opt(&task.name).await?;
    if current.is_some_and(|current| current.uid().as_ref() == Some(&task.uid)) {
        return Ok(());
    }

    let api = task.api::<Identity<Plan>>();
    let params = ListParams::default().labels(&format!("{PULL_REQUEST_LABEL}={}", task.uid));
    for plan in api.list(&params).await? {
        ignore_not_found(api.delete(&plan.name_any(), &DeleteParams::default()).await)?;
    }
    Ok(())
}
